/** Small Kustomize trees: a workload and its selectors in a base, and the layers that may change them. */
import * as fc from 'fast-check';
import { stringify } from 'yaml';
import type { Files } from '#test/lint/overlayTrees';

type Fields = Readonly<Record<string, unknown>>;

/** The kinds that the API server of the tests has, with their API version and resource. */
export const KINDS: Readonly<Record<string, readonly [string, string]>> = {
  Deployment: ['apps/v1', 'deployments'],
  StatefulSet: ['apps/v1', 'statefulsets'],
  DaemonSet: ['apps/v1', 'daemonsets'],
  ReplicaSet: ['apps/v1', 'replicasets'],
  ReplicationController: ['v1', 'replicationcontrollers'],
  Job: ['batch/v1', 'jobs'],
  CronJob: ['batch/v1', 'cronjobs'],
  Service: ['v1', 'services'],
  PodDisruptionBudget: ['policy/v1', 'poddisruptionbudgets'],
  NetworkPolicy: ['networking.k8s.io/v1', 'networkpolicies'],
  HorizontalPodAutoscaler: ['autoscaling/v2', 'horizontalpodautoscalers'],
};

const WORKLOADS = Object.keys(KINDS).slice(0, 7);
const WEB = { app: 'web' };

const mostly = <T>(usual: T, ...others: T[]): fc.Arbitrary<T> =>
  fc.oneof(
    { weight: 4, arbitrary: fc.constant(usual) },
    { weight: 1, arbitrary: fc.constantFrom(...others) },
  );

const yaml = (value: unknown): string => stringify(value, { aliasDuplicateObjects: false });

const nested = (path: string, value: unknown): Fields =>
  path.split('/').reduceRight((inner, key) => ({ [key]: inner }), value) as Fields;

function head(kind: string, metadata: Fields = {}): Fields {
  const other = kind === 'Node' || kind === 'Namespace' ? 'v1' : 'monitoring.coreos.com/v1';
  const [apiVersion = other] = KINDS[kind] ?? [];
  return { apiVersion, kind, metadata: { name: 'web', ...metadata } };
}

const templateOf = (kind: string): string =>
  kind === 'CronJob' ? 'spec/jobTemplate/spec/template' : 'spec/template';

function selectorOf(kind: string): string {
  if (kind === 'Service' || kind === 'ReplicationController') return 'spec/selector';
  return `spec/${kind === 'NetworkPolicy' ? 'podSelector' : 'selector'}/matchLabels`;
}

const labels = mostly<Fields>(
  WEB,
  { app: 'old' },
  { app: 'wbe' },
  { app: '_UNSET_' },
  { app: 1 },
  {},
  { tier: 'x' },
  { app: 'web', tier: 'x' },
);

const OWN = { labels: { team: 'a', app: 'web' }, annotations: { note: 'a' } };

function workload(kind: string): fc.Arbitrary<Fields> {
  const expression = (values: string[]): Fields => ({
    matchExpressions: [{ key: 'app', operator: 'In', values }],
  });
  const selector =
    kind === 'ReplicationController'
      ? labels
      : fc.oneof(
          { weight: 6, arbitrary: labels.map((matchLabels) => ({ matchLabels })) },
          { weight: 1, arbitrary: mostly(expression(['web']), expression([])) },
        );
  const term = mostly<Fields | undefined>(undefined, WEB, { app: '_UNSET_' });
  return fc.tuple(selector, labels, term).map(([selector, labels, matchLabels]) => {
    const terms = [{ topologyKey: 'zone', labelSelector: { matchLabels } }];
    const spec = {
      containers: [{ name: 'main', image: 'web' }],
      ...(kind.endsWith('Job') && { restartPolicy: 'Never' }),
      ...(matchLabels &&
        nested('affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution', terms)),
    };
    const template = { metadata: { labels }, spec };
    if (kind === 'CronJob') {
      return {
        ...head(kind, OWN),
        spec: { schedule: '@daily', jobTemplate: { spec: { template } } },
      };
    }
    return { ...head(kind, OWN), spec: kind === 'Job' ? { template } : { selector, template } };
  });
}

const SELECTING: Readonly<Record<string, (labels: Fields) => Fields>> = {
  Service: (selector) => ({ selector, ports: [{ name: 'http', port: 80 }] }),
  PodDisruptionBudget: (matchLabels) => ({ selector: { matchLabels }, minAvailable: 1 }),
  NetworkPolicy: (matchLabels) => ({ podSelector: { matchLabels } }),
  ServiceMonitor: (matchLabels) => ({ selector: { matchLabels }, endpoints: [{ port: 'http' }] }),
};

function neighbour(kind: string, spec: Fields): Fields {
  return { ...head(kind, { ...OWN, name: 'other' }), spec };
}

/** Objects with which a selector may select too much. */
const neighbours = (kind: string): fc.Arbitrary<Fields[]> =>
  fc.constantFrom<Fields>(WEB, { app: 'mail' }, { ...WEB, tier: 'z' }).chain((labels) => {
    const template = (restartPolicy: string): Fields => ({
      metadata: { labels },
      spec: { restartPolicy, containers: [{ name: 'main', image: 'other' }] },
    });
    const scaleTargetRef = { apiVersion: KINDS[kind]![0], kind, name: 'web' };
    return fc.subarray(
      [
        neighbour('Job', { template: template('Never') }),
        neighbour('Deployment', {
          selector: { matchLabels: labels },
          template: template('Always'),
        }),
        neighbour('Service', SELECTING['Service']!(labels)),
        neighbour('PodDisruptionBudget', SELECTING['PodDisruptionBudget']!(labels)),
        neighbour('HorizontalPodAutoscaler', { scaleTargetRef, maxReplicas: 3 }),
      ],
      { maxLength: 2 },
    );
  });

const setField = (kind: string, path: string, value: unknown): Change => ({
  fields: { patches: [{ target: { kind }, patch: yaml([{ op: 'add', path, value }]) }] },
});

/** A kustomization's fields, and the files that they name. */
interface Change {
  readonly fields: Fields;
  readonly files?: Files;
}

function target(kind: string): fc.Arbitrary<Fields> {
  const [version, group = ''] = String(head(kind)['apiVersion']).split('/').reverse();
  const more = fc.constantFrom<Fields>(
    {},
    { group, version },
    { group: 'example.com' },
    { version: 'v2' },
    { name: 'web' },
    { name: 'w.*' },
    { name: 'a-web' },
    { name: 'other' },
    { namespace: 'default' },
    { namespace: 'shop' },
    { labelSelector: 'team=a' },
    { labelSelector: 'team!=a' },
    { labelSelector: 'tier=x' },
    { annotationSelector: 'note=a' },
    { annotationSelector: 'note=b' },
  );
  return more.map((fields) => ({ kind, ...fields }));
}

/** Sets, removes or replaces labels in one map of an object, or deletes the object. */
function patch(kind: string): fc.Arbitrary<Change> {
  const maps = ['metadata/labels'];
  if (!kind.endsWith('Job')) maps.push(selectorOf(kind), selectorOf(kind));
  if (WORKLOADS.includes(kind)) {
    maps.push(...Array<string>(3).fill(`${templateOf(kind)}/metadata/labels`));
  }
  const values = fc.constantFrom('web', 'web', 'new', 'x');
  return patchOf(kind, fc.tuple(fc.constantFrom(...maps), mostly('app', 'tier', 'team'), values));
}

function patchOf(
  kind: string,
  label: fc.Arbitrary<[map: string, key: string, value: string]>,
): fc.Arbitrary<Change> {
  const content = label.chain(([map, key, value]) =>
    fc.constantFrom<Fields | Fields[]>(
      nested(`${map}/${key}`, value),
      nested(`${map}/${key}`, value),
      nested(`${map}/${key}`, null),
      nested(map, { $patch: 'replace', [key]: value }),
      { $patch: 'delete' },
      [{ op: 'add', path: `/${map}/${key}`, value }],
      [{ op: 'replace', path: `/${map}/${key}`, value }],
      [{ op: 'remove', path: `/${map}/${key}` }],
      [{ op: 'add', path: `/${map}`, value: { [key]: value } }],
    ),
  );
  const form = fc.constantFrom('inline', 'file', 'old');
  return fc
    .tuple(content, target(kind), fc.boolean(), form, fc.nat())
    .map(([content, target, hasTarget, form, n]) => {
      const isJson = Array.isArray(content);
      const metadata = (content as Fields)['metadata'] as Fields | undefined;
      const text = yaml(isJson ? content : { ...content, ...head(kind, metadata) });
      const path = `patch-${n}.yaml`;
      const aimed = isJson || hasTarget ? { target } : {};
      if (form === 'inline') return { fields: { patches: [{ patch: text, ...aimed }] } };
      const files = { [path]: text };
      if (form === 'file') return { fields: { patches: [{ path, ...aimed }] }, files };
      const named = { path, target: { name: 'web', ...target } };
      return {
        fields: isJson ? { patchesJson6902: [named] } : { patchesStrategicMerge: [path] },
        files,
      };
    });
}

function otherChange(kind: string): fc.Arbitrary<Change> {
  const podLabels = { path: `${templateOf(kind)}/metadata/labels`, create: true, kind };
  const replacement = (map: string): Change => {
    const fieldPaths = [`${map.replaceAll('/', '.')}.app`];
    const targets = [{ select: { kind }, fieldPaths, options: { create: true } }];
    return {
      fields: {
        replacements: [{ source: { kind, name: 'web', fieldPath: 'metadata.name' }, targets }],
      },
    };
  };
  const transformer = { apiVersion: 'builtin', kind: 'LabelTransformer', metadata: { name: 'a' } };
  const pairs = fc.constantFrom<Fields>(WEB, WEB, { app: 'new' }, { tier: 'x' });
  const labelled = pairs.chain((pairs) =>
    fc.constantFrom<Fields>(
      { commonLabels: pairs },
      { commonlabels: pairs },
      { labels: [{ pairs }] },
      { labels: [{ pairs, includeTemplates: true }] },
      { labels: [{ pairs, includeSelectors: true }] },
      { labels: [{ Pairs: pairs, includeselectors: true }] },
    ),
  );
  return fc.oneof(
    { weight: 4, arbitrary: labelled.map((fields) => ({ fields })) },
    {
      weight: 3,
      arbitrary: fc.constantFrom<Change>(
        setField('Deployment', '/spec/replicas', 3),
        setField('PodDisruptionBudget', '/spec/minAvailable', 0),
        { fields: { namespace: 'shop' } },
        { fields: { namePrefix: 'a-' } },
        { fields: { images: [{ name: 'web', newTag: 'v2' }] } },
        { fields: { commonAnnotations: { note: 'b' } } },
      ),
    },
    fc.constantFrom<Change>(
      { fields: { labels: [{ pairs: WEB, fields: [podLabels] }] } },
      replacement(podLabels.path),
      replacement(selectorOf(kind)),
      {
        fields: { transformers: ['transformer.yaml'] },
        files: {
          'transformer.yaml': yaml({ ...transformer, labels: WEB, fieldSpecs: [podLabels] }),
        },
      },
    ),
  );
}

/** Joins the lists of the changes. Of other fields, the last one counts. */
function folder(name: string, own: Fields, changes: readonly Change[]): Files {
  const fields = new Map(Object.entries(own));
  for (const [key, value] of changes.flatMap((it) => Object.entries(it.fields))) {
    const old = fields.get(key);
    fields.delete(key === 'commonLabels' ? 'commonlabels' : key.replace('nlabels', 'nLabels'));
    fields.set(key, Array.isArray(old) ? old.concat(value) : value);
  }
  const files = changes.flatMap((it) => Object.entries(it.files ?? {}));
  files.push(['kustomization.yaml', yaml(Object.fromEntries(fields))]);
  return Object.fromEntries(files.map(([file, text]) => [`${name}/${file}`, text]));
}

const COMPONENT = { apiVersion: 'kustomize.config.k8s.io/v1alpha1', kind: 'Component' };

/** The folder to build is `overlay`. */
export const randomBuild: fc.Arbitrary<Files> = fc
  .tuple(fc.constantFrom(...WORKLOADS), fc.subarray(Object.keys(SELECTING)))
  .chain(([kind, others]) => {
    const patches = fc.constantFrom(kind, kind, ...others).chain(patch);
    const selecting = others.map((other) =>
      // The API server of the tests cannot refuse a monitor, since it lacks that kind.
      labels
        .filter(({ app }) => other in KINDS || app !== 1)
        .map((it) => ({ ...head(other, OWN), spec: SELECTING[other]!(it) })),
    );
    return fc
      .record({
        objects: fc.tuple(workload(kind), ...selecting),
        more: neighbours(kind),
      })
      .chain(({ objects, more }) =>
        tree([...objects, ...more], fc.oneof(patches, otherChange(kind))),
      );
  });

const teamLabels = mostly('bakers', 'bakres', 'cooks').map((team) => ({ team }));

/** A rule that needs a Prometheus, and a workload that needs a Node. */
const placedObjects = fc
  .record({
    rule: teamLabels,
    node: teamLabels,
    space: teamLabels,
    nodeSelector: fc.option(teamLabels, { nil: undefined }),
    ruleSelector: mostly<Fields | undefined>({ matchLabels: { team: 'bakers' } }, {}, undefined),
    ruleNamespaceSelector: fc.constantFrom<Fields | undefined>(
      undefined,
      {},
      { matchLabels: { team: 'bakers' } },
      { matchLabels: { 'kubernetes.io/metadata.name': 'default' } },
    ),
  })
  .map(({ rule, node, space, nodeSelector, ...selectors }): Fields[] => {
    const spec = { nodeSelector, containers: [{ name: 'main', image: 'web' }] };
    const template = { metadata: { labels: WEB }, spec };
    return [
      { ...head('Prometheus', { namespace: 'default' }), spec: { replicas: 1, ...selectors } },
      head('PrometheusRule', { namespace: 'default', labels: rule }),
      head('Namespace', { name: 'default', labels: space }),
      head('Node', { labels: node }),
      { ...head('Deployment'), spec: { selector: { matchLabels: WEB }, template } },
    ];
  });

const newTeam = fc.constantFrom('bakers', 'bakres');

const placingChange: fc.Arbitrary<Change> = fc.oneof(
  fc
    .constantFrom<[string, string]>(
      ['Prometheus', 'spec/ruleSelector/matchLabels'],
      ['PrometheusRule', 'metadata/labels'],
      ['Namespace', 'metadata/labels'],
      ['Node', 'metadata/labels'],
      ['Deployment', 'spec/template/spec/nodeSelector'],
    )
    .chain(([kind, map]) =>
      patchOf(kind, fc.tuple(fc.constant(map), mostly('team', 'tier'), newTeam)),
    ),
  newTeam.chain((team) =>
    fc.constantFrom<Change>(
      { fields: { labels: [{ pairs: { team } }] } },
      { fields: { commonLabels: { team } } },
      { fields: { namespace: 'shop' } },
      { fields: { namePrefix: 'a-' } },
      setField('Prometheus', '/spec/replicas', 2),
      setField('PrometheusRule', '/metadata/namespace', 'shop'),
    ),
  ),
);

export const randomBuildWithNodes: fc.Arbitrary<Files> = placedObjects.chain((objects) =>
  tree(objects, placingChange),
);

function tree(objects: readonly Fields[], change: fc.Arbitrary<Change>): fc.Arbitrary<Files> {
  const layer = (maxLength: number) => fc.array(change, { maxLength });
  const layers = fc.record({
    base: layer(1),
    middle: fc.option(layer(2), { freq: 2 }),
    part: fc.option(layer(2), { freq: 2 }),
    overlay: layer(3),
  });
  return layers.map(({ base, middle, part, overlay }) => {
    const names = objects.map(({ kind }: Fields, i) => `${String(kind).toLowerCase()}-${i}.yaml`);
    const top = {
      resources: [middle ? '../middle' : '../base'],
      ...(part && { components: ['../part'] }),
    };
    return {
      ...Object.fromEntries(names.map((name, i) => [`base/${name}`, yaml(objects[i])])),
      ...folder('base', { resources: names }, base),
      ...(middle && folder('middle', { resources: ['../base'] }, middle)),
      ...(part && folder('part', COMPONENT, part)),
      ...folder('overlay', top, overlay),
    };
  });
}
