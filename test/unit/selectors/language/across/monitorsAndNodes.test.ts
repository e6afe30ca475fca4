import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { checkFile } from '#selectors/checks/checkFile';
import { ObjectIndex } from '#selectors/language/across/objectIndex';
import { openDocument } from '#selectors/language/openDocument';
import { check } from './support';
import { runRules } from '#selectors/language/across/runRules';

type Files = Readonly<Record<string, string>>;

async function messages(files: Files | string): Promise<string[]> {
  const index = new ObjectIndex();
  const texts = typeof files === 'string' ? { 'all.yaml': files } : files;
  const analyzed = Object.entries(texts).map(([file, text]) => {
    const path = resolve('/repo', file);
    const analysis = openDocument({ uri: path, languageId: '', text })!.analyze();
    index.set(path, analysis.summary);
    return { path, analysis };
  });
  const checked = await Promise.all(
    analyzed.map(({ path, analysis }) => checkFile(analysis, { place: { index, path } })),
  );
  return checked
    .flatMap(({ diagnostics }) => diagnostics)
    .filter(({ code }) => code === 'no-prometheus' || code === 'selects-no-node')
    .map(({ message }) => message.replace(/ \([^)]*\)/, ''));
}

const object = (version: string, kind: string, metadata: string, spec = ''): string =>
  `---\napiVersion: ${version}\nkind: ${kind}\nmetadata: {${metadata}}\nspec: {${spec}}\n`;
const monitoring = (kind: string, metadata: string, spec = ''): string =>
  object('monitoring.coreos.com/v1', kind, metadata, spec);
const prometheus = (spec: string, name = 'main', kind = 'Prometheus'): string =>
  monitoring(kind, `name: ${name}, namespace: tower`, spec);
const monitor = (labels = '', kind = 'PodMonitor'): string =>
  monitoring(kind, `name: kiln, namespace: shop, labels: {${labels}}`);
const wants = (labels: string, field = 'podMonitor'): string =>
  `${field}Selector: {matchLabels: {${labels}}}, ${field}NamespaceSelector: {}`;
const looksIn = (labels: string): string =>
  `podMonitorSelector: {}, podMonitorNamespaceSelector: {matchLabels: {${labels}}}`;
const namespace = (labels: string): string =>
  object('v1', 'Namespace', `name: shop, labels: {${labels}}`);
const MAIN = prometheus(wants('release: tower'));

describe('a monitor that no Prometheus selects', () => {
  it.each([
    ['ServiceMonitor', 'serviceMonitor', 'Prometheus'],
    ['PodMonitor', 'podMonitor', 'PrometheusAgent'],
    ['Probe', 'probe', 'Prometheus'],
    ['ScrapeConfig', 'scrapeConfig', 'PrometheusAgent'],
    ['PrometheusRule', 'rule', 'ThanosRuler'],
  ])('names the label that a %s lacks', async (kind, field, server) => {
    const text = prometheus(wants('release: tower', field), 'main', server);
    expect(await messages(text + monitor('app: kiln', kind))).toEqual([
      `No ${server} here selects this ${kind}. ${server} main asks for release=tower.`,
    ]);
    expect(await messages(text + monitor('release: tower', kind))).toEqual([]);
  });

  it.each([
    [MAIN + monitor('release: old'), 'asks for release=tower instead of release=old.'],
    [prometheus('replicas: 1') + monitor(), 'has no podMonitorSelector, and so selects none.'],
    [
      prometheus('podMonitorSelector: {}') + monitor(),
      'skips the namespace shop: it has no podMonitorNamespaceSelector.',
    ],
    [
      prometheus(looksIn('team: a')) + namespace('team: b') + monitor(),
      'skips the namespace shop: see its podMonitorNamespaceSelector.',
    ],
    [prometheus(looksIn('kubernetes.io/metadata.name: a')) + monitor(), 'skips the namespace shop'],
    [
      prometheus('replicas: 1', 'a') + prometheus(wants('x: a, z: b'), 'b') + MAIN + monitor(),
      'Prometheus main asks for release=tower.',
    ],
  ])('says why (case %#)', async (text, why) => {
    expect(await messages(text)).toEqual([expect.stringContaining(why)]);
  });

  const kustomization = (more: string): string => `resources: [all.yaml]\n${more}\n`;
  const labelled = kustomization('labels: [{pairs: {release: tower}}]');
  const flux = 'commonMetadata: {labels: {release: tower}}';
  const besides = (version: string, kind: string, spec = 'replicas: 1'): Files => ({
    'all.yaml': MAIN + monitor(),
    'other/it.yaml': object(version, kind, 'name: it', spec),
  });

  it.each<[string, Files | string]>([
    ['there is no Prometheus', monitor()],
    ['the Prometheus is a snippet', monitoring('Prometheus', '', 'replicas: 1') + monitor()],
    ['a ThanosRuler reads no monitors', prometheus('', 'main', 'ThanosRuler') + monitor()],
    ['another Prometheus selects it', MAIN + prometheus(wants(''), 'all') + monitor()],
    [
      'it shares the namespace',
      prometheus('podMonitorSelector: {}').replace('tower', 'shop') + monitor(),
    ],
    ['its Namespace is unknown', prometheus(looksIn('team: a')) + monitor()],
    ['its Namespace matches', prometheus(looksIn('team: a')) + namespace('team: a') + monitor()],
    [
      'it names no namespace',
      prometheus('podMonitorSelector: {}') + monitoring('PodMonitor', 'name: a'),
    ],
    ['its label is a template', MAIN + monitor('release: "{{ .Release.Name }}"')],
    ['the selector is a template', prometheus(wants('release: "${NAME}"')) + monitor()],
    ['Argo CD adds the label', prometheus(wants('app.kubernetes.io/instance: a')) + monitor()],
    ['the Prometheus is far', { 'examples/a.yaml': MAIN, 'app/b.yaml': monitor() }],
    ['a far one selects it', { 'a/a.yaml': prometheus(wants('')), 'b/b.yaml': MAIN + monitor() }],
    ['an overlay adds the label', { 'all.yaml': MAIN + monitor(), 'kustomization.yaml': labelled }],
    [
      'an overlay patches',
      {
        'all.yaml': MAIN + monitor(),
        'kustomization.yaml': kustomization('patches: [{path: a.yaml}]'),
      },
    ],
    [
      'an overlay has a chart',
      {
        'all.yaml': MAIN + monitor(),
        'kustomization.yaml': kustomization(
          'kind: Kustomization\napiVersion: kustomize.config.k8s.io/v1beta1\nhelmCharts: [{name: a}]',
        ),
      },
    ],
    ['Flux adds the label', besides('kustomize.toolkit.fluxcd.io/v1', 'Kustomization', flux)],
    ['a HelmRelease may install one', besides('helm.toolkit.fluxcd.io/v2', 'HelmRelease')],
    ['a VMAgent may read it', besides('operator.victoriametrics.com/v1beta1', 'VMAgent')],
    ['a collector may read it', besides('opentelemetry.io/v1beta1', 'OpenTelemetryCollector')],
    ['Alloy may read it', MAIN + monitor() + object('v1', 'Pod', 'name: alloy')],
  ])('is not reported if %s', async (_, files) => {
    expect(await messages(files)).toEqual([]);
  });

  it('is reported if an overlay adds only other labels', async () => {
    const overlay = labelled.replace('release', 'team');
    const files = { 'all.yaml': MAIN + monitor(), 'kustomization.yaml': overlay };
    expect(await messages(files)).toHaveLength(1);
  });

  it('has no quick fix', () => {
    expect(check({ 'a.yaml': MAIN + monitor() }).map(({ fixes }) => fixes)).toEqual([[]]);
  });
});

describe('a node selector', () => {
  const node = (value: string, version = 'v1'): string =>
    object(version, 'Node', `name: hand, labels: {pool: "${value}"}`);
  const pod = (spec: string): string => object('v1', 'Pod', 'name: kiln', spec);
  const asks = (value: string): string => pod(`nodeSelector: {pool: "${value}"}`);
  const term = (values: string): string =>
    `{matchExpressions: [{key: pool, operator: In, values: [${values}]}]}`;
  const requires = (terms: string): string =>
    pod(
      `affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [${terms}]}}}`,
    );

  it.each([
    ['', 'true'],
    ['true', ''],
    ['wroker', 'worker'],
    ['Linux', 'linux'],
    ['high_memory', 'high-memory'],
    ['compte-2', 'compute-2'],
    ['workers', 'worker'],
  ])('is reported for "%s" if a Node has "%s"', async (wanted, value) => {
    expect(await messages(node(value) + asks(wanted))).toEqual([
      `No Node matches now, so these Pods cannot run until one does: Node hand has pool="${value}" instead of "${wanted}". Their pool may be scaled to zero.`,
    ]);
  });

  it.each([
    ['pool-2', 'pool-3'],
    ['poola', 'poolb'],
    ['eu-west-1a', 'eu-west-1b'],
    ['eastus', 'westus'],
    ['gpu-pool', 'cpu-pool'],
    ['m5a.large', 'm5.large'],
    ['m5.xlarge', 'm5.large'],
    ['xxlarge', 'xlarge'],
    ['arm64', 'amd64'],
    ['windows', 'linux'],
    ['false', 'true'],
  ])('is not reported for %s beside its sibling %s', async (wanted, value) => {
    expect(await messages(node(value) + asks(wanted))).toEqual([]);
  });

  it('is reported in a required affinity only if no term matches', async () => {
    const counts = [term('wroker'), term('wroker, worker'), `${term('wroker')}, ${term('worker')}`];
    const found = await Promise.all(counts.map((it) => messages(node('worker') + requires(it))));
    expect(found.map(({ length }) => length)).toEqual([1, 0, 0]);
  });

  it.each<[string, Files | string]>([
    ['another Node matches', node('true') + node('') + asks('')],
    ['no Node has the key', node('true') + pod('nodeSelector: {gpu: ""}')],
    ['the Node is a custom resource', node('true', 'longhorn.io/v1beta2') + asks('')],
    ['the Node is a far example', { 'a/a.yaml': node('true'), 'b/b.yaml': asks('') }],
  ])('is not reported if %s', async (_, files) => {
    expect(await messages(files)).toEqual([]);
  });

  it('has no quick fix, since its pool may be scaled to zero', () => {
    const found = check({ 'a.yaml': node('batchcpu') + asks('batchgpu') });
    expect(found).toMatchObject([{ code: 'selects-no-node', fixes: [] }]);
  });
});

it('counts a Prometheus and a Node that were read from a cluster at any distance', () => {
  const analyze = (text: string) =>
    openDocument({ uri: 'a.yaml', languageId: '', text })!.analyze();
  const far = analyze(MAIN + object('v1', 'Node', 'name: hand, labels: {pool: worker}')).summary!;
  const stored = { controller: undefined, resource: 'any' };
  const own = analyze(monitor() + object('v1', 'Pod', 'name: a', 'nodeSelector: {pool: wroker}'));
  const index = new ObjectIndex();
  const path = resolve('/repo/a.yaml');
  index.set(path, own.summary);
  index.set(resolve('/tower/a'), { ...far, objects: far.objects.map((it) => ({ ...it, stored })) });
  const { diagnostics } = runRules(own, { index, path });
  expect(diagnostics.map(({ code }) => code)).toEqual(['no-prometheus', 'selects-no-node']);
});
