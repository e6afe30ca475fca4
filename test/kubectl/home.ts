/** Writes the home folder in which one client runs, and chooses its variables. */
import { chmodSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { deadEndpoint } from '#test/network/ports';
import { tempFolder } from '#test/tempFolder';
import { bundle, root } from './certificates';
import { NAMESPACE } from './recordingServer';
import { EXEC_API, pluginUser, type ProxySetup, type Setup } from './setup';

export interface Ports {
  readonly server: number;
  readonly proxy: number | undefined;
}

export interface Home {
  readonly folder: string;
  readonly env: Readonly<Record<string, string>>;
}

/** The plugin and kubectl each add a line to their file whenever they start. */
export const LOGINS_FILE = 'logins';
export const KUBECTLS_FILE = 'kubectls';
/** Has the files that a Pod has in `/var/run`. */
export const POD_FOLDER = 'pod';

const PLUGIN = `#!/bin/sh
echo >>"$HOME/${LOGINS_FILE}"
cat "$HOME/credential.json"
exit "\${EXIT_CODE:-0}"
`;

function kubectlScript(kubectl: string, { wrapperKubeconfig }: Setup): string {
  const lines = ['#!/bin/sh', `echo >>"$HOME/${KUBECTLS_FILE}"`];
  if (wrapperKubeconfig) lines.push(`export KUBECONFIG="$HOME/${wrapperKubeconfig}"`);
  return [...lines, `exec '${kubectl}' "$@"`, ''].join('\n');
}

function proxyAddress({ account }: ProxySetup, port: number | undefined): string {
  if (account === undefined) return `127.0.0.1:${port}`;
  return `${account.split(':').map(encodeURIComponent).join(':')}@127.0.0.1:${port}`;
}

function kubeconfigText(setup: Setup, address: string, ports: Ports): string {
  const { authorities = [root], user = pluginUser(), proxy } = setup;
  const cluster: Record<string, unknown> = { server: address };
  if (authorities.length > 0) cluster['certificate-authority-data'] = btoa(bundle(authorities));
  if (proxy && proxy.variable === undefined) {
    cluster['proxy-url'] = `${proxy.scheme}://${proxyAddress(proxy, ports.proxy)}`;
  }
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'work',
    contexts: [{ name: 'work', context: { cluster: 'company', user: 'me', ...setup.context } }],
    clusters: [{ name: 'company', cluster: { ...cluster, ...setup.cluster } }],
    users: [{ name: 'me', user }],
  });
}

/** Without a kubeconfig, kubectl would ask whatever listens on localhost:8080. */
const defaultServer = `http://${await deadEndpoint()}`;

/** Nothing but the PATH comes from the developer's own variables. */
export function writeHome(setup: Setup, ports: Ports, kubectl: string): Home {
  const address = setup.address?.(ports.server) ?? `https://127.0.0.1:${ports.server}`;
  const credential = {
    apiVersion: `${EXEC_API}/v1`,
    kind: 'ExecCredential',
    status: { token: 'from-the-plugin' },
    ...setup.credential,
  };
  const files: Record<string, string> = {
    'bin/kubectl': kubectlScript(kubectl, setup),
    '.kube/login': PLUGIN,
    '.kube/root.pem': root.pem,
    'credential.json': JSON.stringify(credential),
    'no-roots/empty.pem': '',
    [LOGINS_FILE]: '',
    [KUBECTLS_FILE]: '',
  };
  const env: Record<string, string> = {
    SSL_CERT_FILE: 'no-roots/empty.pem',
    SSL_CERT_DIR: 'no-roots',
    KUBERNETES_MASTER: defaultServer,
  };
  if (setup.isInPod) {
    const account = `${POD_FOLDER}/secrets/kubernetes.io/serviceaccount`;
    files[`${account}/token`] = 'of-the-service-account';
    files[`${account}/ca.crt`] = root.pem;
    files[`${account}/namespace`] = NAMESPACE;
    env['KUBERNETES_SERVICE_HOST'] = '127.0.0.1';
    env['KUBERNETES_SERVICE_PORT'] = String(ports.server);
  } else {
    files[setup.wrapperKubeconfig ?? '.kube/config'] = kubeconfigText(setup, address, ports);
  }
  if (setup.proxy?.variable) env[setup.proxy.variable] = proxyAddress(setup.proxy, ports.proxy);

  const folder = tempFolder({ ...files, ...setup.files?.(address) });
  for (const script of ['bin/kubectl', '.kube/login']) chmodSync(join(folder, script), 0o755);
  const PATH = [join(folder, 'bin'), process.env['PATH']].join(delimiter);
  return { folder, env: { ...env, PATH, HOME: folder, TMPDIR: folder, ...setup.env } };
}
