/** `lint --helm` and the editor compare a release with the cluster. */
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { PublishDiagnosticsParams } from 'vscode-languageserver/node';
import { deployment, namespace, service, startFakeCluster } from '#test/apiServer/fakeCluster';
import { useServer } from '#test/processes/lspClient';
import { below, METADATA } from './charts';
import { describeHelm, folderWith, lintHelm } from './support';

const server = useServer();

const CHART = {
  'Chart.yaml': METADATA,
  'values.yaml': 'tier: web\nwatched: false\nselectTier: false\n',
  'templates/deployment.yaml': `apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-cart
spec:
  selector:
    matchLabels:
      app: {{ .Release.Name }}
      {{- if .Values.selectTier }}
      tier: {{ .Values.tier }}
      {{- end }}
  template:
    metadata:
      labels:
        app: {{ .Release.Name }}
        tier: {{ .Values.tier }}
    spec:
      containers: [{ name: main, image: none }]
`,
};

const inDefault = { namespace: 'default' };
const STORED = [
  namespace('default'),
  namespace('shop'),
  deployment('blue-cart', { app: 'blue' }, { tier: 'web' }, inDefault),
  service('front', { tier: 'web' }, inDefault),
];

describeHelm('a chart and a cluster', (helm) => {
  async function lint(...args: string[]) {
    const { kubeconfig } = await startFakeCluster(STORED);
    return lintHelm(helm, [folderWith(CHART), '--kubeconfig', kubeconfig, ...args]);
  }

  it("count only the render with the user's values", async () => {
    expect((await lint('--release=blue')).found).toEqual([]);
    const { found, code } = await lint('--release=blue', '--set=selectTier=true');
    expect(found).toEqual([expect.stringMatching(/^deployment.yaml:\d+ immutable-selector$/)]);
    expect(code).toBe(1);
  });

  it('show the stored Service that a value breaks', async () => {
    const { findings } = await lint('--release=blue', '--set=tier=edge');
    expect(findings).toMatchObject([{ code: 'breaks-selector', cluster: 'prod' }]);
  });

  it('have no twins in another namespace, or without the name of the release', async () => {
    expect((await lint('--release=blue', '-n', 'shop', '--set=selectTier=true')).found).toEqual([]);
    const { found, stderr } = await lint('--set=selectTier=true');
    expect(found).toEqual([]);
    expect(stderr).toContain('add --helm --release NAME');
  });

  it('are compared in the editor if the project file names the release', async () => {
    const { kubeconfig } = await startFakeCluster(STORED);
    vi.stubEnv('KUBECONFIG', kubeconfig).stubEnv('PATH', dirname(helm));
    onTestFinished(() => void vi.unstubAllEnvs());
    const root = folderWith({
      ...below('cart', { ...CHART, 'values.yaml': 'tier: web\nselectTier: true\n' }),
      '.etcd-list.yaml': 'charts:\n  cart: { release: blue, namespace: default }\n',
    });
    const client = await server.start({ initialize: false });
    const uri = pathToFileURL(join(root, 'cart/templates/deployment.yaml')).href;
    let shown: unknown[] = [];
    client.rpc.onRequest('client/registerCapability', () => null);
    client.rpc.onRequest('workspace/workspaceFolders', () => [{ uri: pathToFileURL(root).href }]);
    client.rpc.onNotification('textDocument/publishDiagnostics', (p: PublishDiagnosticsParams) => {
      if (p.uri === uri) shown = p.diagnostics.map(({ code }) => code);
    });
    await client.rpc.sendRequest('initialize', {
      processId: null,
      rootUri: null,
      capabilities: { workspace: { workspaceFolders: true } },
      initializationOptions: { trusted: true },
    });
    await client.request('etcdList/connectContext', { context: 'prod' });
    const text = CHART['templates/deployment.yaml'];
    const textDocument = { uri, languageId: 'helm', version: 1, text };
    await client.notify('textDocument/didOpen', { textDocument });
    await expect.poll(() => shown, { timeout: 120_000 }).toEqual(['immutable-selector']);
  });
});
