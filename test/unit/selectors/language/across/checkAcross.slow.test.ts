import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { withoutFilledIn } from '#selectors/language/kustomize/kustomizeContext';
import { ObjectIndex } from '#selectors/language/across/objectIndex';
import { Overlays } from '#selectors/language/kustomize/overlays';
import { Search } from '#selectors/language/across/search';
import type { Diagnostic } from '#selectors/language/diagnostics';
import { summarizeFile } from '#selectors/language/manifest/summaries/summarizeFile';
import { openDocument } from '#selectors/language/openDocument';
import { applyEdits } from '#common/sourceText/mappedText';
import { someOf } from '#test/testSize';
import { runRules } from '#selectors/language/across/runRules';
import { Builds } from '#selectors/language/kustomize/builds';
import { tempFolder } from '#test/tempFolder';

type Files = Readonly<Record<string, string>>;

function check(files: Files, index = new ObjectIndex()): (Diagnostic & { file: string })[] {
  const analyzed = Object.entries(files).map(([file, text]) => {
    const path = resolve('/repo', file);
    const analysis = openDocument({ uri: path, languageId: '', text })!.analyze();
    index.set(path, analysis.summary);
    return { file, path, analysis };
  });
  const builds = new Builds(index);
  return analyzed.flatMap(({ file, path, analysis }) =>
    builds
      .apply(runRules(analysis, { index, path }).diagnostics, path)
      .map((each) => ({ ...each, file })),
  );
}

const codes = (files: Files): string[] =>
  check(files)
    .filter(
      ({ code }) => !['common-labels', 'empty-selector', 'overlapping-workloads'].includes(code),
    )
    .map(({ file, code }) => `${file} ${code}`);

/** `name` may go on with more metadata. */
const object = (version: string, kind: string, name: string, spec = ''): string =>
  `---\napiVersion: ${version}\nkind: ${kind}\nmetadata: {name: ${name}}\nspec: {${spec}}\n`;

const workload = (name: string, labels: string, podSpec = ''): string =>
  object(
    'apps/v1',
    'Deployment',
    name,
    `selector: {matchLabels: {${labels}}},\n  template: {metadata: {labels: {${labels}}}, spec: {containers: [{name: a}], ${podSpec}}}`,
  );

const service = (name: string, labels: string): string =>
  object('v1', 'Service', name, `selector: {${labels}}`);

const selecting = (version: string, kind: string) => (name: string, labels: string) =>
  object(version, kind, name, `selector: {matchLabels: {${labels}}}`);

const budget = selecting('policy/v1', 'PodDisruptionBudget');
const monitor = selecting('monitoring.coreos.com/v1', 'ServiceMonitor');

const CART = workload('cart', 'app: cart');
const WITH_TIER = service('cart', 'app: cart, tier: api');

describe('a Service', () => {
  it('gets the near miss, its place and a fix', () => {
    const text = service('cart', 'app: crat');
    const [found] = check({ 'a/service.yaml': text, 'a/web.yaml': CART });
    expect(found).toMatchObject({
      code: 'selects-no-pod',
      message:
        'This Service selects no Pod: Deployment cart (web.yaml:6) has app=cart instead of app=crat.',
      related: [{ path: resolve('/repo/a/web.yaml'), start: { line: 6, column: 25 } }],
    });
    expect(applyEdits(text, found!.fixes[0]!.edits)).toBe(service('cart', 'app: cart'));
  });

  it.each<[string, string, Files]>([
    ['a label too many', WITH_TIER, { 'a/w.yaml': CART }],
    ['a typo under another name', service('front', 'app: carts'), { 'a/w.yaml': CART }],
    [
      'a typo beside a templated workload',
      service('cart', 'app: crat'),
      { 'a/w.yaml': CART + workload('b', 'app: $B') },
    ],
    ['a suffix in its name', service('cart-svc', 'app: shop'), { 'a/w.yaml': CART }],
    ['a folder for each kind', WITH_TIER, { 'deployments/w.yaml': CART }],
    ['a Route', WITH_TIER + object('route.openshift.io/v1', 'Route', 'cart'), { 'a/w.yaml': CART }],
    ['an unrelated operator', WITH_TIER, { 'a/w.yaml': CART + object('x.io/v1', 'Queue', 'mail') }],
    [
      'a template in another label',
      WITH_TIER,
      { 'a/w.yaml': workload('cart', 'app: cart, v: $V') },
    ],
    [
      'a template in its other label',
      service('cart', 'app: crat, v: "${V}"'),
      { 'a/w.yaml': CART },
    ],
    [
      'its workload in another namespace',
      service('cart, namespace: one', 'app: cart'),
      { 'a/w.yaml': workload('cart, namespace: two', 'app: cart') },
    ],
    [
      'a match only in another environment',
      WITH_TIER,
      { 'a/w.yaml': CART, 'b/w.yaml': workload('cart', 'app: cart, tier: api') },
    ],
    [
      'its workload in a base',
      service('front', 'app: carts'),
      {
        'a/kustomization.yaml': 'resources: [s.yaml, ../x/base]\ncommonLabels: {team: a}',
        'x/base/kustomization.yaml': 'resources: [w.yaml]',
        'x/base/w.yaml': CART,
      },
    ],
  ])('is reported with %s', (_, text, others) => {
    expect(codes({ 'a/s.yaml': text, ...others })).toEqual(['a/s.yaml selects-no-pod']);
  });

  const overlay = (rest: string): Files => ({
    'a/w.yaml': CART,
    'a/kustomization.yaml': 'resources: [s.yaml, w.yaml]',
    'prod/kustomization.yaml': `resources: [../a]\n${rest}\n`,
  });
  const ADD_TIER = '[{op: add, path: /spec/template/metadata/labels/tier, value: api}]';

  it('reports only the labels that no patch adds', () => {
    const files = overlay(`patches: [{patch: '${ADD_TIER}'}]`);
    const [found] = check({ ...files, 'a/s.yaml': service('cart', 'app: crat, tier: api') });
    expect(found?.message).toMatch(/\) has app=cart instead of app=crat\.$/);
  });

  it("is reported if only another environment's overlay adds its label", () => {
    const files = (labels: string): Files => ({
      ...overlay('labels: [{pairs: {tier: api}, includeTemplates: true}]'),
      'dev/kustomization.yaml': `resources: [../a, s.yaml]\nlabels: [{pairs: {${labels}}, includeTemplates: true}]`,
      'dev/s.yaml': WITH_TIER,
    });
    expect(codes(files('tier: dev'))).toEqual(['dev/s.yaml selects-no-pod']);
    expect(codes(files('tier: api'))).toEqual([]);
  });

  it.each<[string, string, Files]>([
    [
      'a patch of Flux',
      WITH_TIER,
      {
        'a/w.yaml': CART,
        'flux/apps.yaml': `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nspec:\n  patches: [{patch: '${ADD_TIER}'}]`,
      },
    ],
    ['no workload in sight', WITH_TIER, {}],
    ['only unrelated workloads', service('db', 'app: db'), { 'a/w.yaml': CART }],
    ['a numbered sibling', service('b', 'app: cart2'), { 'a/w.yaml': workload('a', 'app: cart1') }],
    [
      'a match in another folder',
      WITH_TIER,
      { 'a/w.yaml': CART, 'b/w.yaml': workload('api', 'app: cart, tier: api') },
    ],
    [
      'an example of the same name that has its own Service',
      WITH_TIER,
      { 'b/w.yaml': CART + service('cart', 'app: cart') },
    ],
    [
      'a release of the same name',
      WITH_TIER,
      { 'a/w.yaml': CART + object('helm.toolkit.fluxcd.io/v2', 'HelmRelease', 'cart') },
    ],
    ['a templated value', WITH_TIER, { 'a/w.yaml': workload('cart', 'app: cart, tier: $T') }],
    ['a role set at run time', service('cart', 'app: cart, role: primary'), { 'a/w.yaml': CART }],
    ['a label of a controller', service('cart', 'app: cart, job-name: a'), { 'a/w.yaml': CART }],
    ['common labels', WITH_TIER, overlay('commonLabels: {tier: api}')],
    ['an inline patch', WITH_TIER, overlay(`patches: [{patch: '${ADD_TIER}'}]`)],
    [
      'a JSON patch',
      WITH_TIER,
      { ...overlay('patches: [{path: p.yaml}]'), 'prod/p.yaml': ADD_TIER },
    ],
    [
      'a patch of a component',
      WITH_TIER,
      {
        ...overlay('components: [../c]'),
        'c/kustomization.yaml': 'kind: Component\npatches: [{path: p.yaml}]',
        'c/p.yaml': workload('cart', 'tier: api'),
      },
    ],
    [
      'namespaces that Kustomize replaces',
      service('cart, namespace: one', 'app: cart'),
      { ...overlay('namespace: shop'), 'a/w.yaml': workload('cart, namespace: two', 'app: cart') },
    ],
  ])('is not reported with %s', (_, text, others) => {
    expect(codes({ 'a/s.yaml': text, ...others })).toEqual([]);
  });
});

describe('a ServiceMonitor', () => {
  const files = { 'w.yaml': CART, 's.yaml': service('cart, labels: {team: a}', 'app: cart') };

  it('gets a warning when it selects the labels of Pods', () => {
    const [found] = check({ ...files, 'm.yaml': monitor('cart', 'app: cart') });
    expect(found?.code).toBe('selects-no-service');
    expect(found?.message).toContain('Only Pods have these labels');
  });

  it('may select a Service here, or one that is not in the files', () => {
    const text = monitor('cart', 'team: a') + monitor('kubelet', 'k8s-app: kubelet');
    expect(codes({ ...files, 'm.yaml': text })).toEqual([]);
  });

  const exporter = (metadata: string, selector = 'app: till', port = 'stats'): string =>
    object('v1', 'Service', metadata, `selector: {${selector}}, ports: [{name: ${port}}]`);
  const scraper = (labels = 'app: till'): string =>
    object(
      'monitoring.coreos.com/v1',
      'ServiceMonitor',
      'scraper',
      `namespaceSelector: {matchNames: [shop]}, selector: {matchLabels: {${labels}}}, endpoints: [{port: stats}]`,
    );
  const IN_SHOP = 'exporter, namespace: shop';

  it('gets a warning when it selects by the selector of a Service without labels', () => {
    expect(check({ 'a.yaml': exporter(IN_SHOP) + scraper() })).toMatchObject([
      {
        code: 'selects-no-service',
        message:
          "This ServiceMonitor selects no Service: Service exporter (line 3) has no label app=till. A ServiceMonitor reads the Service's metadata.labels, not its selector.",
      },
    ]);
  });

  it.each<[string, Files]>([
    ['is in another file', { 's.yaml': exporter(IN_SHOP), 'm.yaml': scraper() }],
    ['has no namespace', { 's.yaml': exporter('exporter'), 'm.yaml': scraper() }],
    ['has other labels', { 'm.yaml': exporter(`${IN_SHOP}, labels: {team: a}`) + scraper() }],
    [
      'has one label, and the other in its selector',
      { 'm.yaml': exporter(`${IN_SHOP}, labels: {team: a}`) + scraper('app: till, team: a') },
    ],
    ['shares only the file', { 'm.yaml': exporter(IN_SHOP, 'run: x') + scraper() }],
    [
      'is named like the label',
      { 's.yaml': exporter('till-metrics', 'run: x'), 'm.yaml': scraper() },
    ],
  ])('gets a warning when the Service with its port %s', (_, given) => {
    expect(codes(given)).toEqual(['m.yaml selects-no-service']);
  });

  it.each<[string, Files]>([
    ['has another port', { 'm.yaml': exporter(IN_SHOP, 'app: till', 'web') + scraper() }],
    ['is in another namespace', { 'm.yaml': exporter('exporter, namespace: lab') + scraper() }],
    ['shares only the port', { 's.yaml': exporter(IN_SHOP, 'run: x'), 'm.yaml': scraper() }],
    [
      'is beside one that matches',
      { 'm.yaml': exporter(IN_SHOP) + exporter('other, labels: {app: till}') + scraper() },
    ],
    [
      'is beside an operator that may create another',
      { 'm.yaml': exporter(IN_SHOP) + scraper() + object('a.io/v1', 'Database', 'till') },
    ],
  ])('gets no warning when a Service without labels %s', (_, given) => {
    expect(codes(given)).toEqual([]);
  });
});

describe('two budgets', () => {
  const [one, two] = [budget('one', 'app: cart'), budget('two', 'app: cart')];
  const base = { 'base/w.yaml': CART, 'base/kustomization.yaml': 'resources: [w.yaml]' };
  const overlay = (name: string, text: string, rest = ''): Files => ({
    [`${name}/b.yaml`]: text,
    [`${name}/kustomization.yaml`]: `resources: [../base, b.yaml]\n${rest}`,
  });

  it('are reported once in a file, and in each of two files', () => {
    expect(codes({ 'a.yaml': CART + one + two })).toEqual(['a.yaml overlapping-budgets']);
    expect(codes({ 'a.yaml': CART + one, 'b.yaml': budget('all', '') })).toEqual([
      'a.yaml overlapping-budgets',
      'b.yaml overlapping-budgets',
    ]);
  });

  it('are reported in a base and its overlay', () => {
    const files = { ...base, 'base/w.yaml': CART + one, ...overlay('prod', two, 'namespace: p') };
    expect(codes(files)).toHaveLength(2);
  });

  const withOne = { ...base, 'base/w.yaml': CART + one };
  const DELETE =
    '{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: one}, $patch: delete}';
  const RELABEL = '[{op: replace, path: /spec/selector/matchLabels/app, value: old}]';

  it.each<[string, Files]>([
    [
      'an overlay that deletes one with a file',
      { ...withOne, ...overlay('prod', two, 'patches: [{path: p.yaml}]'), 'prod/p.yaml': DELETE },
    ],
    [
      'an overlay that deletes one inline',
      { ...withOne, ...overlay('prod', two, `patches: [{patch: '${DELETE}'}]`) },
    ],
    [
      'an overlay that changes a selector',
      {
        ...withOne,
        ...overlay('prod', two, `patches: [{target: {name: two}, patch: '${RELABEL}'}]`),
      },
    ],
    ['alternative overlays', { ...base, ...overlay('dev', one), ...overlay('prod', two) }],
    [
      'overlays for two namespaces of one cluster',
      {
        ...base,
        ...overlay('dev', one, 'namespace: dev'),
        ...overlay('prod', two, 'namespace: prod'),
        'kustomization.yaml': 'resources: [dev, prod]',
      },
    ],
    ['two folders', { 'a/a.yaml': CART + one, 'b/a.yaml': CART + two }],
    ['alternative files', { 'a.yaml': CART + one, 'b.yaml': CART + two }],
    ['two namespaces', { 'a.yaml': CART + one + budget('two, namespace: b', 'app: cart') }],
    [
      'a conditional template',
      { 'a.yaml': CART + one, 'b.yaml': `{{- if .Values.b }}\n${two.slice(4)}{{- end }}\n` },
    ],
  ])('are not reported in %s', (_, files) => {
    expect(codes(files)).toEqual([]);
  });
});

describe('anti-affinity', () => {
  const avoiding = (labels: string): string =>
    workload(
      'cart',
      'app.kubernetes.io/name: cart, tier: api',
      `affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{podAffinityTerm: {topologyKey: a, labelSelector: {matchLabels: {${labels}}}}}]}}`,
    );

  it.each(['app: cart', 'app.kubernetes.io/name: crat'])('misses its own Pods with %s', (term) => {
    const text = avoiding(term);
    const [found] = check({ 'a.yaml': text });
    expect(found?.code).toBe('selects-no-pod');
    expect(found?.message).toContain('has app.kubernetes.io/name=cart instead');
  });

  const ofChart = (own: string, term: string): string =>
    avoiding(term).replaceAll('app.kubernetes.io/name: cart, tier: api', own);

  it.each([
    ['app: blue-queue, release: blue', 'app: queue, release: blue'],
    ['app: queue, release: blue, role: broker', 'app: blue-queue, release: blue, role: broker'],
    ['app: queue-blue, release: blue', 'app: queue, release: blue'],
    ['app: queue-eu, release: queue-eu', 'app: queue, release: queue-eu'],
    ['part: blue-queue-api, app.kubernetes.io/instance: blue', 'part: queue-api'],
    ['app: queue, role: broker', 'app: queue-broker, role: broker'],
    ['app: queue', 'app: cart-queue'],
    ['app: queue', 'part: cart'],
    ['app: mill, component: grinder', 'unit: grinder'],
    ['app: mill', 'unit: mill'],
    ['app: mill, component: grinder', 'app.kubernetes.io/component: grinder'],
  ])('misses its own Pods with %s, if it has another of their names: %s', (own, term) => {
    const text = ofChart(own, term);
    const found = check({ 'a.yaml': text });
    expect(found.map(({ code }) => code)).toEqual(['selects-no-pod']);
    expect(found[0]?.fixes).toEqual([]);
    expect(codes({ 'a.yaml': text, 'b.yaml': workload('other', term) })).toEqual([]);
  });

  it.each([
    ['app: queue, traced: "true"', 'noisy: "true"'],
    ['app: queue, shard: "1"', 'rack: "1"'],
    ['app: queue-backup', 'app: queue'],
    ['app: queue-sentinel, release: blue', 'app: queue, release: blue'],
    ['app: queue-backup, release: queue-backup', 'app: queue'],
    ['app: queue, release: blue', 'app: blue, release: blue'],
    ['app: queue, release: queue-eu', 'app: queue, release: queue'],
    ['app: web-cache, tier: web', 'app: cache, tier: web'],
    ['app: backup, target: db', 'app: db'],
    ['app: exporter, target: db', 'cluster: db'],
    ['app: shop, backend: db', 'app: shop-db'],
    ['app: backup, instance: db', 'cluster: db'],
    ['app: backup, app.kubernetes.io/instance: db', 'cluster: db'],
    ['app: backup, component: db', 'app: db'],
    ['app: mill, component: web', 'cnpg.io/cluster: mill'],
    ['app: shop-queue', 'part-of: shop'],
    ['app: blue-queue, release: blue', 'app: blue-search, release: blue'],
    ['app: blue-queue, release: blue', 'app: queue, release: green'],
    ['app: blue-queue, release: blue, role: a', 'app: queue, release: blue, role: b'],
  ])('with %s may avoid %s', (own, term) => {
    expect(codes({ 'a.yaml': ofChart(own, term) })).toEqual([]);
  });

  it('may ask for its own component under a key that other Pods have', () => {
    const text = ofChart('app: mill, component: grinder', 'unit: grinder');
    expect(codes({ 'a.yaml': text, 'b.yaml': workload('other', 'unit: sieve') })).toEqual([]);
  });

  it('may name the Pods of an operator', () => {
    const files = { 'a.yaml': ofChart('app: blue-queue, release: blue', 'app: queue') };
    const queue = '{apiVersion: example.com/v1, kind: Broker, metadata: {name: queue}, spec: {}}';
    expect(codes(files)).toEqual(['a.yaml selects-no-pod']);
    expect(codes({ ...files, 'b.yaml': queue })).toEqual([]);
  });

  it('may name another workload', () => {
    expect(codes({ 'a.yaml': avoiding('app: db') })).toEqual([]);
    expect(codes({ 'a.yaml': avoiding('app.kubernetes.io/name: cart, tier: db') })).toEqual([]);
    const files = { 'a.yaml': avoiding('app: cart'), 'b.yaml': workload('old', 'app: cart') };
    expect(codes(files)).toEqual([]);
  });
});

it.each([
  ['cart', 'helm.sh/chart: cart-1.2.0', 1],
  ['cart', 'app.kubernetes.io/version: "{{ .Chart.AppVersion }}"', 1],
  ['cart', 'chart: "{{ .Chart.Name }}"', 0],
  ['cart', 'version: v1', 0],
  ['cart-1-2-0', 'app.kubernetes.io/version: 1.2.0', 0],
])('counts versions in the selector of %s with %s', (name, label, count) => {
  const found = codes({ 'a.yaml': workload(name, label) });
  expect(found).toEqual(Array.from({ length: count }, () => 'a.yaml version-in-selector'));
});

describe('a version in a selector', () => {
  const at = (version: string, app = 'cart'): string =>
    `app: ${app}, app.kubernetes.io/version: ${version}`;
  const chart = (version: string): string => `app: cart, helm.sh/chart: cart-${version}`;
  /** Only the Pods have the version. */
  const running = (name: string, labels: string): string =>
    workload(name, labels).replace(labels, labels.split(',')[0]!);
  const [OLD, NEW] = [at('1.0.0'), at('2.0.0')];

  it.each([
    ['two versions', NEW, workload('cart-a', OLD), workload('cart-b', NEW)],
    ['a canary', OLD, running('cart', OLD), running('cart-next', NEW)],
    ['the version at the end of the name', NEW, '', running('cart-v2-0-0', NEW)],
    ['one namespace', NEW, workload('a, namespace: p', OLD), workload('b, namespace: p', NEW)],
    [
      'slots that it does not select by',
      NEW,
      running('cart-blue', `${OLD}, slot: blue`),
      running('cart-green', `${NEW}, slot: green`),
    ],
  ])('is meant with %s', (_, selector, first, second) => {
    const own = service('cart', selector);
    expect(codes({ 'a.yaml': own + first + second })).toEqual([]);
    expect(codes({ 'a.yaml': own, 'one/b.yaml': first, 'two/b.yaml': second })).toEqual([]);
  });

  const moved = (folder: string, text: string): Files => ({
    [`${folder}/kustomization.yaml`]: `namespace: ${folder}\nresources: [a.yaml]`,
    [`${folder}/a.yaml`]: text,
  });
  const [BLUE, GREEN] = [`${OLD}, slot: blue`, `${NEW}, slot: green`];
  it.each<[string, number, Files]>([
    [
      'the workloads are in two namespaces',
      3,
      {
        'a.yaml':
          service('cart', NEW) +
          workload('cart-prod, namespace: prod', OLD) +
          workload('cart-staging, namespace: staging', NEW),
      },
    ],
    [
      'Kustomize moves them to two namespaces',
      2,
      { ...moved('prod', workload('cart-a', OLD)), ...moved('test', workload('cart-b', NEW)) },
    ],
    [
      'only another namespace runs two versions',
      1,
      {
        'a.yaml': service('cart, namespace: prod', NEW) + running('cart, namespace: prod', NEW),
        'b.yaml': running('a, namespace: test', OLD) + running('b, namespace: test', NEW),
      },
    ],
    [
      'another label chooses the slot',
      3,
      { 'a.yaml': service('cart', GREEN) + workload('blue', BLUE) + workload('green', GREEN) },
    ],
    ['a lone name ends in v2', 1, { 'a.yaml': service('cart', NEW) + running('cart-v2', NEW) }],
    ['a lone name ends in green', 1, { 'a.yaml': service('cart', NEW) + running('a-green', NEW) }],
  ])('is reported if %s', (_, count, files) => {
    expect(codes(files).map((each) => each.split(' ')[1])).toEqual(
      new Array(count).fill('version-in-selector'),
    );
  });

  it.each([
    ['another application', NEW, running('db', at('1.0.0', 'db'))],
    ['a workload of the same version', NEW, running('cart-worker', NEW)],
    ['a workload without a version', NEW, running('cart-worker', 'app: cart')],
    ['its copy for another environment', NEW, running('cart', OLD)],
    ['another version of the chart', chart('2.0.0'), running('cart-old', chart('1.0.0'))],
  ])('is reported beside %s', (_, labels, other) => {
    const files = {
      'a.yaml': service('cart', labels) + workload('cart', labels),
      'b/b.yaml': other,
    };
    expect(codes(files)).toEqual(['a.yaml version-in-selector', 'a.yaml version-in-selector']);
  });
});

it('reports a version that Kustomize adds to selectors', () => {
  const labels = (flag: string): Files => ({
    'kustomization.yaml': `labels: [{pairs: {app.kubernetes.io/version: 1.2.0}, ${flag}: true}]`,
  });
  expect(codes(labels('includeSelectors'))).toEqual(['kustomization.yaml version-in-selector']);
  expect(codes(labels('includeTemplates'))).toEqual([]);
});

it('remarks on a namespace label "name" unless a Namespace has it', () => {
  const peer = 'ingress: [{from: [{namespaceSelector: {matchLabels: {name: edge}}}]}]';
  const text = object('networking.k8s.io/v1', 'NetworkPolicy', 'a', peer);
  const withNamespace = (name: string): Files => ({
    'a/p.yaml': text,
    'b/n.yaml': object('v1', 'Namespace', name),
  });
  const [found] = check(withNamespace('other'));
  expect(found?.code).toBe('namespace-name-label');
  expect(found?.fixes).toEqual([]);
  expect(codes(withNamespace('edge, labels: {name: edge}'))).toEqual([]);
  expect(codes(withNamespace('$N, labels: {name: $N}'))).toEqual([]);
});

describe('the index', () => {
  it('says which files do not fit', () => {
    const found = check({ 'w.yaml': CART, 's.yaml': WITH_TIER }, new ObjectIndex(6));
    expect(found).toMatchObject([{ file: 's.yaml', code: 'not-checked' }]);
  });

  it('follows an edit without reading all kustomizations again', () => {
    const index = new ObjectIndex();
    const built = () => [...index.builtBy(resolve('/repo/kustomization.yaml'))];
    check(
      { 'kustomization.yaml': 'resources: [w.yaml]\npatches: [p.yaml]', 'w.yaml': CART },
      index,
    );
    const { overlays } = index;
    expect(built()).toMatchObject([{ object: { name: 'cart' } }]);
    check({ 'w.yaml': workload('shop', 'app: shop') }, index);
    expect(built()).toMatchObject([{ object: { name: 'shop' } }]);
    expect(index.overlays).toBe(overlays);
    check({ 'p.yaml': CART }, index);
    expect(index.overlays).toBe(overlays);
    expect(overlays.changesBy(resolve('/repo/kustomization.yaml')).patches).toHaveLength(1);
  });

  const app = (name: string, labels: string, selector = labels): string =>
    workload(name, labels) + service(name, selector) + budget(name, labels);

  const sharing: [string, (i: number) => Files][] = [
    [
      'a label',
      (i) => ({ [`${i}.yaml`]: app(`a${i}`, `all: a, app: a${i}`, `all: a, app: b${i}`) }),
    ],
    ['all labels, in folders', (i) => ({ [`${i}/a.yaml`]: app('a', 'app: a') })],
    ['all labels, in namespaces', (i) => ({ [`${i}.yaml`]: app(`a, namespace: n${i}`, 'app: a') })],
    [
      'all labels, in overlays',
      (i) => ({
        [`${i}/a.yaml`]: app(`a${i}`, 'app: a'),
        [`${i}/kustomization.yaml`]: `namespace: n${i}\nresources: [a.yaml]`,
      }),
    ],
  ];

  it.each(someOf(sharing, 4))('takes linear work when all files share %s', (_, make) => {
    const steps = (length: number): number => {
      const count = vi.spyOn(Search.prototype, 'count');
      const numbers = Array.from({ length }, (_, i) => i);
      const root = {
        'kustomization.yaml': `resources: [${numbers.join()}]`.replace(/\d+/g, '"$&"'),
      };
      check(numbers.reduce<Files>((all, i) => ({ ...all, ...make(i) }), root));
      const { length: calls } = count.mock.calls;
      count.mockRestore();
      return calls;
    };
    expect(steps(150)).toBeLessThan(steps(50) * 4);
  });
});

describe('a selector that matches the wrong thing', () => {
  const pods = (labels: string): string =>
    `template: {metadata: {labels: {${labels}}}, spec: {containers: [{name: a}]}}`;
  const job = object('batch/v1', 'Job', 'backup', pods('app: cart, role: backup'));
  const cronJob = object(
    'batch/v1',
    'CronJob',
    'backup',
    `jobTemplate: {spec: {${pods('app: cart')}}}`,
  );
  const limited = (limit: string, more = ''): string =>
    object(
      'policy/v1',
      'PodDisruptionBudget',
      'cart',
      `${limit}, selector: {matchLabels: {app: cart}, ${more}}`,
    );
  const without = (key: string): string =>
    `matchExpressions: [{key: ${key}, operator: DoesNotExist}]`;

  it.each<[string, string[], Files]>([
    [
      'a percentage',
      ['a.yaml budget-selects-job'],
      { 'a.yaml': CART + job + limited('minAvailable: 50%') },
    ],
    [
      'maxUnavailable',
      ['a.yaml budget-selects-job'],
      { 'a.yaml': limited('maxUnavailable: 1'), 'b.yaml': CART + cronJob },
    ],
    ['the number 0', [], { 'a.yaml': CART + job + limited('minAvailable: 0') }],
    ['a templated number', [], { 'a.yaml': CART + job + limited('minAvailable: "{{ .n }}"') }],
    [
      'a number and a hook that has ended',
      [],
      {
        'a.yaml':
          CART +
          job.replace('name: backup', '$&, annotations: {helm.sh/hook: pre-install}') +
          limited('minAvailable: 1'),
      },
    ],
    [
      'a number',
      ['a.yaml budget-selects-job'],
      { 'a.yaml': CART + job + limited('minAvailable: 1') },
    ],
    [
      'the same name, as alternatives have',
      [],
      {
        'a.yaml': CART + limited('maxUnavailable: 1'),
        'b.yaml': job.replace('name: backup', 'name: cart'),
      },
    ],
    [
      'the same name in one file',
      ['a.yaml budget-selects-job'],
      { 'a.yaml': CART + job.replace('name: backup', 'name: cart') + limited('maxUnavailable: 1') },
    ],
    [
      'a patch',
      [],
      {
        'a.yaml': CART + job + limited('maxUnavailable: 1'),
        'kustomization.yaml': 'resources: [a.yaml]\npatches: [{path: p.yaml}]',
      },
    ],
    ['only the Job', [], { 'a.yaml': job + limited('maxUnavailable: 0') }],
    [
      "the Job's own label left out",
      [],
      { 'a.yaml': CART + job + limited('maxUnavailable: 1', without('role')) },
    ],
    [
      "the controller's label left out",
      [],
      { 'a.yaml': CART + job + limited('maxUnavailable: 1', without('job-name')) },
    ],
    [
      'a Job in another folder',
      [],
      { 'a.yaml': CART + limited('maxUnavailable: 1'), 'b/b.yaml': job },
    ],
  ])('judges a budget and a Job with %s', (_, expected, files) => {
    expect(codes(files)).toEqual(expected);
  });

  const ADMIN = workload('cart-internal', 'app: admin');
  const COPIED = service('cart-internal', 'app: cart');
  const OWN = service('cart-svc', 'app: cart');
  it.each<[string, string[], string]>([
    ["its sibling's Pods", ['a.yaml selects-other-workload'], CART + OWN + ADMIN + COPIED],
    [
      "its sibling's Pods, beside a headless one",
      ['a.yaml selects-other-workload'],
      CART + OWN + ADMIN + COPIED + service('cart-internal-headless', 'app: admin'),
    ],
    [
      'its next version',
      [],
      CART +
        workload('cart-green', 'app: new') +
        service('cart-green', 'app: new') +
        service('cart', 'app: new'),
    ],
    ['a second port of one workload', [], CART + OWN + COPIED],
    ['Pods that have no other Service', [], CART + ADMIN + COPIED],
    [
      'a proxy in front of its workload',
      [],
      CART + OWN + ADMIN + COPIED + service('direct', 'app: admin'),
    ],
  ])('judges a Service that selects %s', (_, expected, text) => {
    expect(codes({ 'a.yaml': text })).toEqual(expected);
  });

  const labelled = (metadata: string): string =>
    object('v1', 'Service', `cart, labels: {app: cart}${metadata}`);
  const looking = (where: string): string =>
    object(
      'monitoring.coreos.com/v1',
      'ServiceMonitor',
      'cart',
      `namespaceSelector: {${where}}, selector: {matchLabels: {app: cart}}`,
    );
  const own = (where: string): string => looking(where).replace('cart', 'cart, namespace: ops');
  const IN_SHOP = labelled(', namespace: shop');
  const moved = (namespace: string): Files => ({
    'kustomization.yaml': `namespace: ${namespace}\nresources: [a.yaml]`,
  });
  it.each<[string, number, Files]>([
    ['another namespace', 1, { 'a.yaml': IN_SHOP + looking('matchNames: [default]') }],
    [
      'the namespace before Kustomize moves it',
      1,
      { 'a.yaml': IN_SHOP + looking('matchNames: [shop]'), ...moved('prod') },
    ],
    [
      'the namespace after that',
      0,
      { 'a.yaml': IN_SHOP + looking('matchNames: [prod]'), ...moved('prod') },
    ],
    [
      'its namespace among others',
      0,
      { 'a.yaml': IN_SHOP + looking('matchNames: [default, shop]') },
    ],
    ['any namespace', 0, { 'a.yaml': IN_SHOP + looking('any: true, matchNames: [default]') }],
    [
      'one, if Kustomize moves it to a placeholder',
      0,
      { 'a.yaml': IN_SHOP + looking('matchNames: [prod]'), ...moved('${NS}') },
    ],
    ['a placeholder', 0, { 'a.yaml': IN_SHOP + looking('matchNames: [$NS]') }],
    [
      'one, if the Service names none',
      0,
      { 'a.yaml': labelled('') + looking('matchNames: [default]') },
    ],
    [
      'the namespace of a second Service',
      0,
      { 'a.yaml': IN_SHOP + looking('matchNames: [b]'), 'b/b.yaml': labelled(', namespace: b') },
    ],
    ['an empty list of names', 1, { 'a.yaml': IN_SHOP + own('matchNames: []') }],
    ['no names', 1, { 'a.yaml': IN_SHOP + own('') }],
    ['not any namespace', 1, { 'a.yaml': IN_SHOP + own('any: false') }],
    ['its own namespace', 0, { 'a.yaml': labelled(', namespace: ops') + own('matchNames: []') }],
    ['any, with no names', 0, { 'a.yaml': IN_SHOP + own('any: true, matchNames: []') }],
    ['any, if a template says so', 0, { 'a.yaml': IN_SHOP + own('any: "{{ .Values.any }}"') }],
    ...[
      'namespaceSelector:\n    {{- toYaml .Values.where | nindent 4 }}',
      'namespaceSelector:\n    matchNames:\n    {{- toYaml .Values.names | nindent 4 }}',
      'namespaceSelector:\n    any: false\n    {{- toYaml .Values.where | nindent 4 }}',
    ].map((where): [string, number, Files] => [
      JSON.stringify(where),
      0,
      {
        'a.yaml': `${IN_SHOP}---\napiVersion: monitoring.coreos.com/v1\nkind: ServiceMonitor\nmetadata: {name: cart, namespace: ops}\nspec:\n  selector: {matchLabels: {app: cart}}\n  ${where}\n`,
      },
    ]),
  ])('judges a monitor that looks in %s', (_, warnings, files) => {
    expect(codes(files)).toEqual(new Array(warnings).fill('a.yaml selects-no-service'));
  });

  const flux = (spec: string): string =>
    object('kustomize.toolkit.fluxcd.io/v1', 'Kustomization', 'apps', spec);
  const argo = (spec: string, kind = 'Application'): string =>
    object('argoproj.io/v1alpha1', kind, 'apps', spec);
  it.each([
    [flux('targetNamespace: prod'), 0],
    [flux('path: ./apps'), 1],
    [flux('path: ./apps/, targetNamespace: prod'), 0],
    [flux('path: ./, targetNamespace: prod'), 0],
    [flux('path: ./infra/certs, targetNamespace: prod'), 1],
    [flux('path: ./app, targetNamespace: prod'), 1],
    [flux('path: ./apps/cart, targetNamespace: prod'), 1],
    [argo('source: {path: apps, kustomize: {namespace: prod}}'), 0],
    [argo('source: {path: "{{ .path }}", kustomize: {namespace: prod}}'), 0],
    [argo('sources: [{path: apps}, {path: infra, kustomize: {namespace: prod}}]'), 1],
    [argo('source: {kustomize: {namespace: prod}}'), 0],
    [argo('sources: [{path: a}, {kustomize: {namespace: prod}}]'), 0],
    [argo('template: {spec: {source: {kustomize: {namespace: prod}}}}', 'ApplicationSet'), 0],
    [argo('source: {path: a}, destination: {namespace: prod}'), 1],
    [object('helm.toolkit.fluxcd.io/v2', 'HelmRelease', 'apps', 'targetNamespace: prod'), 1],
  ])('reports another namespace only if nothing may replace it: %j', (applier, warnings) => {
    const elsewhere = [
      IN_SHOP + looking('matchNames: [prod]'),
      IN_SHOP + own(''),
      workload('cart, namespace: shop', 'app: cart') + service('cart, namespace: ops', 'app: cart'),
    ];
    for (const text of elsewhere) {
      expect(codes({ 'apps/a.yaml': text, 'cluster/b.yaml': applier })).toHaveLength(warnings);
    }
  });

  it('follows the path of Flux to a base, and to the object that is missed', () => {
    const files = {
      'base/a.yaml': workload('cart, namespace: shop', 'app: cart'),
      'base/b.yaml': service('cart, namespace: ops', 'app: cart'),
      'prod/kustomization.yaml': 'resources: [../base/a.yaml]',
    };
    const applying = (path: string) =>
      codes({ ...files, 'flux.yaml': flux(`path: ${path}, targetNamespace: ops`) });
    expect(applying('./test')).toEqual(['base/b.yaml selects-no-pod']);
    expect(applying('./prod')).toEqual([]);
  });

  describe.each(['one/r', 'apps/r', 'apps'])('in a checkout at %s', (checkout) => {
    it.each([
      ['flux.yaml', 'apps', 'services', [], 1],
      ['flux.yaml', 'apps', 'services', ['.git'], 1],
      ['flux.yaml', 'apps', 'teams/apps', [], 1],
      ['flux.yaml', 'apps', 'teams/apps', ['.git'], 1],
      ['clusters/prod/flux.yaml', 'apps', 'apps/cart', [], 0],
      ['k8s/cart/flux.yaml', 'k8s/cart/app', 'k8s/cart/app', [], 0],
      ['example/flux.yaml', 'apps', 'example/apps', ['.git'], 0],
      ['apps/flux.yaml', 'apps', 'apps', ['.git'], 0],
      ['flux.yaml', 'apps', 'apps/module', ['.git', 'apps/module/.git'], 0],
      ['fleet/flux.yaml', 'apps', 'cart/apps', ['fleet/.git', 'cart/.git'], 0],
    ])('resolves the path in %s, %s, for %s with %j', (applier, path, folder, gits, warnings) => {
      const top = tempFolder();
      for (const git of gits) mkdirSync(resolve(top, checkout, git), { recursive: true });
      const files = {
        [resolve(top, checkout, applier)]: flux(`path: ./${path}, targetNamespace: prod`),
        [resolve(top, checkout, folder, 'a.yaml')]: IN_SHOP + own(''),
      };
      expect(codes(files)).toHaveLength(warnings);
    });
  });

  it('follows a path that holds the Flux object itself, if the project has files outside it', () => {
    const applier = flux('path: ./apps, targetNamespace: prod');
    const files = { 'apps/a.yaml': IN_SHOP + own(''), 'apps/flux.yaml': applier };
    expect(codes({ ...files, 'infra/a.yaml': workload('dns', 'app: dns') })).toEqual([]);
  });

  const FILL = '[{op: add, path: /spec/namespaceSelector/matchNames/-, value: shop}]';
  const MISSING = monitor('cart, namespace: ops', 'app: cart');
  const patched = (patch: string, file = ''): Files => ({
    'kustomization.yaml': `resources: [a.yaml]\npatches: [${patch}]`,
    'p.yaml': file,
  });
  const byFlux = `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nspec:\n  patches: [{patch: '${FILL}'}]\n`;
  it.each<[string, number, string, Files]>([
    ['an inline patch fills its list', 0, own('matchNames: []'), patched(`{patch: '${FILL}'}`)],
    ['an unread patch may fill its list', 0, own('matchNames: []'), patched('{path: b.yaml}')],
    ['a patch may set any', 0, own('any: false'), patched('{path: b.yaml}')],
    ['Flux fills its list', 0, own('matchNames: []'), { 'flux.yaml': byFlux }],
    ['nothing is patched', 1, own('matchNames: []'), patched('')],
    ['a patch changes something else', 1, MISSING, patched('{path: p.yaml}', CART)],
  ])('judges the namespace of a monitor if %s', (_, warnings, text, others) => {
    const index = new ObjectIndex();
    const diagnostics = check({ 'a.yaml': IN_SHOP + text, ...others }, index).filter(
      ({ file, code }) => file === 'a.yaml' && code === 'selects-no-service',
    );
    const analysis = { diagnostics, omitted: {} };
    const left = withoutFilledIn(analysis, index.overlays, resolve('/repo/a.yaml'));
    expect(left.diagnostics).toHaveLength(warnings);
  });

  it('drops a warning about the namespace once a kustomization outside the index moves it', () => {
    const left = (text: string, kustomization: string): number => {
      const summary = summarizeFile(
        kustomization,
        { fileName: 'kustomization.yaml', folder: resolve('/repo') },
        [],
      )!;
      const overlays = new Overlays(new Map([[resolve('/repo/kustomization.yaml'), { summary }]]));
      const analysis = { diagnostics: check({ 'a.yaml': text }), omitted: {} };
      return withoutFilledIn(analysis, overlays, resolve('/repo/a.yaml')).diagnostics.length;
    };
    for (const text of [IN_SHOP + looking('matchNames: [prod]'), IN_SHOP + own('')]) {
      expect(left(text, 'resources: [a.yaml]')).toBe(1);
      expect(left(text, 'resources: [a.yaml]\nnamespace: prod')).toBe(0);
    }
  });

  it.each([
    ['VMServiceScrape', 'endpoints: []', 1],
    ['Alerts', 'selector: {}', 1],
    ['Database', 'selector: {}, replicas: 2', 0],
  ])(
    'beside a %s of the same name with %s, gives %d warnings for a Service in another file',
    (kind, spec, warnings) => {
      const text = monitor('cart', 'app: cart, tier: api') + object('a.io/v1', kind, 'cart', spec);
      expect(codes({ 'a.yaml': text, 'b.yaml': labelled('') })).toHaveLength(warnings);
      const withPods = text + labelled('') + workload('cart', 'app: cart, tier: api');
      expect(codes({ 'a.yaml': withPods })).toEqual(['a.yaml selects-no-service']);
    },
  );

  it.each([
    ['helm.sh/chart: cart-1.2.3', ['a.yaml version-in-selector']],
    ['app.kubernetes.io/version: 1.2.3', ['a.yaml version-in-selector']],
    ['version: 1.2.3', []],
  ])('judges a Service that selects by %s', (label, expected) => {
    expect(codes({ 'a.yaml': service('cart', label) })).toEqual(expected);
  });
});

describe('a list item that a branch of a template begins', () => {
  const policy = (between: string, after: string): Files => ({
    'a.yaml': `apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: a}
spec:
  podSelector:
    matchExpressions:
      {{- if .Values.old }}
      - key: team
      ${between}
      - key: group
      {{- end }}
${after}`,
  });

  it.each(['{{- else }}', '{{- end }}\n      {{- if not .Values.old }}'])(
    'may go on after %s',
    (between) => {
      expect(codes(policy(between, '        operator: Exists\n'))).toEqual([]);
    },
  );

  it.each([
    '        {{- if .Values.b }}\n        operator: Exists\n        {{- else }}\n        operator: DoesNotExist\n        {{- end }}\n',
    '        {{- toYaml .Values.rest | nindent 8 }}\n',
  ])('may go on in another template: %s', (after) => {
    expect(codes(policy('{{- else }}', after))).toEqual([]);
  });

  it('is not judged by the kind of the other arm', () => {
    const arms = [CART, object('batch/v1', 'CronJob', 'cart')].map((each) => each.slice(4));
    expect(
      codes({ 'a.yaml': `{{- if .Values.a }}\n${arms.join('{{- else }}\n')}{{- end }}\n` }),
    ).toEqual([]);
  });

  it('still needs an operator if nothing follows', () => {
    expect(codes(policy('{{- else }}', '  ingress: []\n'))).toContain('a.yaml operator');
  });
});

it('leaves the index unchanged by an edit that moves no label or selector', () => {
  const pod = (image: string): string =>
    `apiVersion: v1\nkind: Pod\nmetadata: {name: a, labels: {app: a}}\nspec: {containers: [{name: a, image: ${image}}]}\n`;
  const index = new ObjectIndex();
  check({ 'pod.yaml': pod('web') }, index);
  const { version } = index;
  check({ 'pod.yaml': pod('web-next') }, index);
  expect(index.version).toBe(version);
});
