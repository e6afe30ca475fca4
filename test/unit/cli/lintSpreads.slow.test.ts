/** A selector that must match its own Pods counts as matched only after a comparison with them. */
import { basename } from 'node:path';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

interface Report {
  coverage: Record<string, number>;
  gaps: { reason: string }[];
  findings: { file: string; code: string; message: string }[];
}

const object = (name: string, spec: object, kind = 'Deployment'): string =>
  stringify({
    apiVersion: kind === 'Job' ? 'batch/v1' : 'apps/v1',
    kind,
    metadata: { name },
    spec,
  });

const constraint = (labelSelector: object, topologyKey = 'zone') => ({
  topologyKey,
  labelSelector,
});
const byApp = (app: string) => constraint({ matchLabels: { app } });
const byList = (app: string) =>
  constraint({ matchExpressions: [{ key: 'app', operator: 'In', values: [app] }] });

const workload = (app: string, spreads?: object[], kind?: string): string => {
  const spec = { containers: [{ name: 'c', image: 'c' }], topologySpreadConstraints: spreads };
  const template = { metadata: { labels: { app, id: app } }, spec };
  const selector = { matchLabels: { id: app } };
  return object(app, { selector, manualSelector: kind === 'Job' || undefined, template }, kind);
};

const spreading = (...topologySpreadConstraints: object[]): string =>
  object('oven', { template: { spec: { topologySpreadConstraints } } });
const relabelling = (app: string): string =>
  object('oven', { template: { metadata: { labels: { app } } } });

const OVEN = workload('oven');
const SPREAD_OVEN = workload('oven', [byApp('oven')]);
const PATCHED = { patches: [{ path: 'patch.yaml' }] };
const inline = (patch: string, target?: object) => ({ patches: [{ patch, target }] });
const jsonPatch = (app: string): string =>
  stringify([
    { op: 'add', path: '/spec/template/spec/topologySpreadConstraints', value: [byApp(app)] },
  ]);

/** Lints a build of `oven` and `mixer`. Returns the files with findings, and the states other than `matched`. */
async function lint(oven: string, patch: string, overlay: object = PATCHED) {
  const root = tempFolder({
    'apps.yaml': `${workload('mixer')}---\n${oven}`,
    'patch.yaml': patch,
    'kustomization.yaml': stringify({ resources: ['apps.yaml'], ...overlay }),
  });
  const { stdout } = await runCommand(['lint', '-o', 'json', root]);
  const { coverage, findings } = JSON.parse(stdout) as Report;
  const states = Object.keys(coverage).filter((it) => it !== 'matched' && coverage[it] !== 0);
  return { outcome: [...findings.map(({ file }) => basename(file)), ...states].join(), findings };
}

it('says what the Pods of the build have instead', async () => {
  const { findings } = await lint(OVEN, spreading(byApp('mixer')));
  expect(findings).toMatchObject([{ code: 'selects-no-pod' }]);
  expect(findings[0]?.message).toMatch(/spread constraint .* has app=oven instead of app=mixer\.$/);
});

const IN_PATCH = 'patch.yaml,withFinding';
const IN_BASE = 'apps.yaml,withFinding';
const SETS_APP = { ...PATCHED, labels: [{ pairs: { app: 'bakery' }, includeSelectors: true }] };
const FLUX = stringify({
  apiVersion: 'kustomize.toolkit.fluxcd.io/v1',
  kind: 'Kustomization',
  metadata: { name: 'bakery' },
  spec: inline(jsonPatch('oven'), { name: 'oven' }),
});
const thenInline = (patch: string) => ({ patches: [...PATCHED.patches, { patch }] });

it.each<[string, string, string, string, object?]>([
  [
    'its own Pods',
    '',
    OVEN,
    spreading(byApp('oven'), constraint({ matchLabels: { app: 'oven' } }, 'host')),
  ],
  ['other Pods', IN_PATCH, OVEN, spreading(byApp('mixer'))],
  ['what Flux may replace', 'notChecked', `${OVEN}---\n${FLUX}`, spreading(byApp('mixer'))],
  ['a placeholder', 'notChecked', OVEN, spreading(byApp('__APP__'))],
  ['an invalid value', IN_PATCH, OVEN, spreading(byApp('a b'))],
  ['its own Pods by an expression', '', OVEN, spreading(byList('oven'))],
  ['other Pods by an expression', IN_PATCH, OVEN, spreading(byList('mixer'))],
  ["a controller's label", '', OVEN, spreading(constraint({ matchLabels: { 'job-name': 'a' } }))],
  ['a label that the build replaces on both sides', '', OVEN, spreading(byApp('mixer')), SETS_APP],
  [
    'a label that a later patch writes',
    '',
    OVEN,
    spreading(byApp('hot')),
    thenInline(relabelling('hot')),
  ],
  [
    'what a later patch may replace',
    'notChecked',
    OVEN,
    spreading(byApp('mixer')),
    thenInline(spreading(byApp('oven'))),
  ],
  ['Pods whose workload no file has', 'notChecked', '', spreading(byApp('mixer'))],
  [
    'Pods that the target may miss',
    'notChecked',
    OVEN,
    spreading(byApp('oven')),
    { patches: [{ path: 'patch.yaml', target: { name: 'oven', annotationSelector: 'a' } }] },
  ],
  ['other Pods, inline', 'kustomization.yaml', OVEN, '', inline(spreading(byApp('mixer')))],
  [
    'other Pods, in JSON',
    'kustomization.yaml',
    OVEN,
    '',
    inline(jsonPatch('mixer'), { name: 'oven' }),
  ],
  ['its own Pods, in JSON', '', OVEN, '', inline(jsonPatch('oven'), { name: 'oven' })],
])('a patch that spreads by %s gives "%s"', async (_, outcome, oven, patch, overlay) => {
  expect(await lint(oven, patch, overlay)).toMatchObject({ outcome });
});

it.each<[string, string, string, string, object?]>([
  ['no patch', '', SPREAD_OVEN, '', {}],
  ['a patch that relabels the Pods', IN_BASE, SPREAD_OVEN, relabelling('mixer')],
  ['a patch that may replace it', 'notChecked', SPREAD_OVEN, spreading(byApp('oven'))],
  [
    'a miss of its own',
    IN_BASE,
    workload('oven', [constraint({ matchLabels: { app: 'a', id: 'b' } })]),
    '',
    {},
  ],
])('a constraint in the base with %s gives "%s"', async (_, outcome, oven, patch, overlay) => {
  expect(await lint(oven, patch, overlay)).toMatchObject({ outcome });
});

it.each(['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'Job'])(
  'does not count the patched selector of a %s as matched by the Pods of another workload',
  async (kind) => {
    const patch = object(
      'oven',
      { selector: { matchLabels: { id: 'mixer' } }, manualSelector: kind === 'Job' || undefined },
      kind,
    );
    const { outcome } = await lint(workload('oven', undefined, kind), patch);
    expect(outcome).toMatch(kind === 'Job' ? /^notChecked$/ : /^patch\.yaml,withFinding/);
  },
);

it.each([
  ['a whole workload', SPREAD_OVEN, { matched: 3 }],
  ['a patch without its base', spreading(byApp('mixer')), { matched: 1, notChecked: 1 }],
  ['a miss that is ignored', workload('oven', [byApp('mixer')]), { matched: 2, unmatched: 1 }],
  [
    'a custom kind',
    stringify({
      apiVersion: 'monitoring.coreos.com/v1',
      kind: 'Prometheus',
      spec: { topologySpreadConstraints: [byApp('mixer')] },
    }),
    { matched: 1, formOnly: 1 },
  ],
])('counts the constraint of %s outside a build', async (_, text, coverage) => {
  const root = tempFolder({ 'a.yaml': `${workload('mixer')}---\n${text}` });
  const { stdout } = await runCommand(['lint', '-o', 'json', '--ignore=selects-no-pod', root]);
  expect(JSON.parse(stdout)).toMatchObject({ coverage });
});

it('blames the template, not a patch, if the labels of the Pods are placeholders', async () => {
  const root = tempFolder({ 'a.yaml': workload('__APP__', [byApp('oven')]) });
  const { stdout } = await runCommand(['lint', '-o', 'json', '--verbose', root]);
  const { gaps } = JSON.parse(stdout) as Report;
  expect(gaps.map(({ reason }) => reason)).toEqual(['template', 'template']);
});
