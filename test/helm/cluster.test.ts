/** `lint --helm` compares a release with the cluster. */
import { expect, it } from 'vitest';
import { deployment, namespace, service, startFakeCluster } from '../support/fakeCluster';
import { METADATA } from './charts';
import { describeHelm, folderWith, lintHelm } from './support';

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
});
