/** Imports a connection from the static Pod manifest of etcd or of an API server. */
import { posix } from 'node:path';
import { runDirectly, type RunStep } from '../common/turns';
import { clientCertificateIn, type CertificatePair } from './clientCertificate';
import {
  checkedEndpoints,
  ImportError,
  isPlainText,
  quoted,
  type FileExists,
  type ImportedConnection,
} from './importedConnection';
import { podContainers, type PodContainer } from './podFlags';

const WANTED = 'Choose the etcd.yaml or kube-apiserver.yaml of /etc/kubernetes/manifests.';

/** Throws `ImportError`. */
export async function connectionFromManifest(
  text: string,
  exists: FileExists,
  runStep: RunStep = runDirectly,
): Promise<ImportedConnection> {
  const containers = await runStep(() => podContainers(text));
  const apiServer = containers.find((container) => container.flag('etcd-servers') !== undefined);
  if (apiServer !== undefined) return fromApiServer(apiServer, exists);
  const etcd = containers.find((container) => clientUrls(container) !== undefined);
  if (etcd !== undefined) return fromEtcd(etcd, exists);
  if (containers.some((container) => container.flag('config-file') !== undefined)) {
    throw new ImportError(
      `This etcd reads its settings from --config-file. Choose the kube-apiserver.yaml beside it.`,
    );
  }
  throw new ImportError(
    containers.length === 0
      ? `The file has no Pod with containers. ${WANTED}`
      : `No container has the flags of etcd or of an API server. ${WANTED}`,
  );
}

async function fromApiServer(
  container: PodContainer,
  exists: FileExists,
): Promise<ImportedConnection> {
  const file = (name: string): string | undefined => {
    const path = container.flag(name);
    return path === undefined ? undefined : container.hostPath(path);
  };
  const endpoints = urls(container.flag('etcd-servers') ?? '');
  const ca = file('etcd-cafile');
  const [cert, key] = [file('etcd-certfile'), file('etcd-keyfile')];
  const own = cert === undefined || key === undefined ? undefined : { cert, key };
  const overrides = container.flag('etcd-servers-overrides');
  if (overrides !== undefined) checkedEndpoints([overrides]);
  const root = container.flag('etcd-prefix');
  const encryption = file('encryption-provider-config');
  const hasEncryption = encryption !== undefined && (await exists(encryption));
  return {
    name: nameOf(container),
    endpoints,
    ...(root !== undefined && { root }),
    ...(isPlainText(endpoints) ? {} : await certificates(ca, own, exists, ['healthcheck-client'])),
    ...(hasEncryption && { encryptionConfig: encryption }),
    notes: [
      ...(overrides === undefined
        ? []
        : [`Some resources are in another etcd (--etcd-servers-overrides): ${quoted(overrides)}.`]),
      ...(encryption === undefined || hasEncryption
        ? []
        : [`Encrypted objects cannot be read: the file ${quoted(encryption)} is not here.`]),
    ],
  };
}

async function fromEtcd(container: PodContainer, exists: FileExists): Promise<ImportedConnection> {
  const file = (name: string): string | undefined => {
    const path = setting(container, name);
    return path === undefined ? undefined : container.hostPath(path);
  };
  const endpoints = urls(clientUrls(container) ?? '');
  const name = setting(container, 'name') ?? nameOf(container);
  if (isPlainText(endpoints)) return { name, endpoints, notes: [] };
  const [cert, key] = [file('cert-file'), file('key-file')];
  // The CA that signs clients signs the server too, as kubeadm and most others do it.
  const ca = file('trusted-ca-file');
  const own = cert === undefined || key === undefined ? undefined : { cert, key };
  return { name, endpoints, ...(await certificates(ca, own, exists)), notes: [] };
}

/** Other machines reach the advertised addresses; those it listens at may be of this node alone. */
function clientUrls(container: PodContainer): string | undefined {
  return setting(container, 'advertise-client-urls') ?? setting(container, 'listen-client-urls');
}

/** etcd takes each flag as a variable, too. */
function setting(container: PodContainer, flag: string): string | undefined {
  const variable = `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`;
  return container.flag(flag) ?? container.variable(variable);
}

const ANY_ADDRESS = /^(https?:\/\/)(?:0\.0\.0\.0|\[::\])(?=:|$)/i;

const urls = (text: string): readonly string[] =>
  checkedEndpoints(
    text
      .split(',')
      .map((url) => url.trim().replace(ANY_ADDRESS, '$1127.0.0.1'))
      .filter((url) => url !== ''),
  );

const nameOf = ({ podName }: PodContainer): string =>
  podName.replace(/^(?:kube-apiserver|etcd)-/, '');

/** kubeadm's certificate for health checks is preferred: nobody else uses it. */
async function certificates(
  ca: string | undefined,
  own: CertificatePair | undefined,
  exists: FileExists,
  names?: readonly string[],
): Promise<Partial<CertificatePair> & { readonly ca?: string }> {
  if (ca === undefined) return { ...own };
  const preferred = await clientCertificateIn(posix.dirname(ca), exists, names);
  return { ca, ...(preferred ?? own) };
}
