/** Random workspaces, and what a user does in them. Names and labels are few, so that objects meet. */
import * as fc from 'fast-check';
import { stringify } from 'yaml';
import type { EditorSession } from './editorSession';

type Labels = Record<string, string>;

interface Metadata {
  readonly name: string;
  readonly namespace?: string | undefined;
  readonly labels?: Labels;
}

export const yamlOf = (value: unknown): string =>
  stringify(value, { aliasDuplicateObjects: false });

const manifest = (apiVersion: string, kind: string, metadata: Metadata, spec?: object): string =>
  yamlOf({ apiVersion, kind, metadata, spec });

export const deployment = (metadata: Metadata, labels: Labels, pod: object = {}): string =>
  manifest('apps/v1', 'Deployment', metadata, {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'c' }], ...pod } },
  });

export const service = (metadata: Metadata, selector: Labels): string =>
  manifest('v1', 'Service', metadata, { selector, ports: [{ name: 'http', port: 80 }] });

export const labelPatch = (name: string, labels: Labels): string =>
  manifest('apps/v1', 'Deployment', { name }, { template: { metadata: { labels } } });

const sometimes = <T>(value: fc.Arbitrary<T>) => fc.oneof(fc.constant(undefined), value);

const name = fc.constantFrom('orders', 'orders', 'billing');
const app = fc.constantFrom('orders', 'orders', 'ordres', 'billing');
const namespace = fc.constantFrom('shop', 'depot');
const labels = fc
  .tuple(app, fc.constantFrom<Labels>({}, {}, {}, { tier: 'front' }, { version: '1.2.3' }))
  .map(([value, more]): Labels => ({ app: value, ...more }));
const metadata = fc.record({ name, namespace: sometimes(namespace), labels });

const MONITORING = 'monitoring.coreos.com/v1';

type Kind = (metadata: Metadata, labels: Labels) => string;

export const budget: Kind = (it, matchLabels) =>
  manifest('policy/v1', 'PodDisruptionBudget', it, { minAvailable: 1, selector: { matchLabels } });

const OTHER_KINDS: readonly Kind[] = [
  (it, own) => deployment(it, own, { nodeSelector: own }),
  (it, own) => deployment(it, own, { containers: [{ name: 'c', ports: [{ containerPort: 80 }] }] }),
  (it, matchLabels) =>
    manifest('networking.k8s.io/v1', 'NetworkPolicy', it, {
      podSelector: { matchLabels },
      ingress: [{ from: [{ namespaceSelector: { matchLabels } }] }],
    }),
  (it, matchLabels) => manifest(MONITORING, 'ServiceMonitor', it, { selector: { matchLabels } }),
  (it, matchLabels) =>
    manifest(MONITORING, 'Prometheus', it, { serviceMonitorSelector: { matchLabels } }),
  (it) =>
    manifest('autoscaling/v2', 'HorizontalPodAutoscaler', it, {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'orders' },
    }),
  (it, own) => manifest('v1', 'Namespace', { name: it.namespace ?? 'shop', labels: own }),
  (it, own) => manifest('v1', 'Node', { name: it.name, labels: own }),
  (it) => manifest('v1', 'ConfigMap', { name: it.name }),
  (it, own) =>
    manifest('kustomize.toolkit.fluxcd.io/v1', 'Kustomization', it, {
      path: './plain',
      targetNamespace: it.namespace,
      patches: own.tier && [{ patch: labelPatch(it.name, own) }],
    }),
  (it, own) => `${deployment(it, own)}  broken: [\n`,
];

function objects(usual: Kind): fc.Arbitrary<string> {
  const kind = fc.oneof(fc.constant(usual), fc.constant(usual), fc.constantFrom(...OTHER_KINDS));
  const one = fc.tuple(kind, metadata, labels).map(([write, ...parts]) => write(...parts));
  return fc.array(one, { minLength: 1, maxLength: 2 }).map((all) => all.join('---\n'));
}

const patch = fc.oneof(
  fc.tuple(name, labels).map((parts) => labelPatch(...parts)),
  app.map((value) =>
    yamlOf([{ op: 'replace', path: '/spec/template/metadata/labels/app', value }]),
  ),
  name.map((it) => manifest('apps/v1', 'Deployment', { name: it }, { replicas: 2 })),
  name.map((it) => `$patch: delete\n${manifest('apps/v1', 'Deployment', { name: it })}`),
);

function kustomization(fields: object): fc.Arbitrary<string> {
  const label = fc.record({
    pairs: fc.oneof(labels, fc.constant({ env: 'live' })),
    includeSelectors: fc.boolean(),
    includeTemplates: fc.boolean(),
  });
  return fc
    .record({ namespace: sometimes(namespace), labels: sometimes(fc.tuple(label)) })
    .map((drawn) => yamlOf({ ...fields, ...drawn }));
}

const patches = [{ path: 'patch.yaml', target: { kind: 'Deployment' } }];

const FILES = {
  'plain/app.yaml': objects(deployment),
  'plain/more.yaml': objects(deployment),
  'plain/service.yaml': objects(service),
  'plain/budget.yaml': objects(budget),
  'plain/limit.yaml': objects(budget),
  'far/service.yaml': objects(service),
  'far/pods.etcdlist': app.map((it) => `list pods -l app=${it}\n`),
  'base/app.yaml': objects(deployment),
  'base/service.yaml': objects(service),
  'base/kustomization.yaml': kustomization({ resources: ['app.yaml', 'service.yaml'] }),
  'dev/kustomization.yaml': kustomization({ resources: ['../base'], components: ['../part'] }),
  'part/kustomization.yaml': kustomization({ kind: 'Component', patches }),
  'part/patch.yaml': patch,
  'prod/kustomization.yaml': kustomization({ resources: ['../base', 'budget.yaml'], patches }),
  'prod/budget.yaml': objects(budget),
  'prod/patch.yaml': patch,
};

export const drawnFiles: fc.Arbitrary<Record<string, string>> = fc.record(FILES);

const file = fc.constantFrom(...Object.keys(FILES));
const folder = fc.constantFrom('plain', 'far', 'base', 'dev', 'prod', 'v1.2');
const newText = fc.oneof(
  ...Object.entries(FILES).map(([at, text]) => fc.tuple(fc.constant(at), text)),
);

const edit =
  (change: (text: string, word: string) => string) =>
  (editor: EditorSession, at: string, word: string): void =>
    editor.type(at, change(editor.textOf(at) ?? '', word));

const ACTIONS = {
  type: edit((_, text) => text),
  comment: edit((text) => `# A note\n${text}`),
  relabel: edit((text, value) => text.replace(/(?<=(?:app|value): )\w+/g, value)),
  write: (editor, at, text) => editor.write(at, text),
  rename: (editor, at, to) => editor.rename(at, to),
  remove: (editor, at) => editor.remove(at),
  saveAll: (editor) => editor.openTexts.forEach((_, at) => editor.save(at)),
  closeAll: (editor) => editor.openTexts.forEach((_, at) => editor.close(at)),
} satisfies Record<string, (editor: EditorSession, at: string, text: string) => void>;

export type Step = readonly [keyof typeof ACTIONS, ...string[]];

const step = (action: Step[0], weight: number, parts: fc.Arbitrary<string[]> = fc.tuple()) => ({
  weight,
  arbitrary: parts.map((all): Step => [action, ...all]),
});

export const drawnStep: fc.Arbitrary<Step> = fc.oneof(
  step('comment', 4, fc.tuple(file)),
  step('relabel', 4, fc.tuple(file, app)),
  step('type', 3, newText),
  step('write', 4, newText),
  step('saveAll', 2),
  step('closeAll', 3),
  step('remove', 1, fc.tuple(fc.oneof(file, file, folder))),
  step(
    'rename',
    1,
    fc.tuple(
      file,
      folder.map((it) => `${it}/moved.yaml`),
    ),
  ),
  step('rename', 1, fc.tuple(folder, fc.oneof(fc.constant('v1.2'), folder))),
);

export function perform(editor: EditorSession, [action, at = '', text = '']: Step): void {
  ACTIONS[action](editor, at, text);
}
