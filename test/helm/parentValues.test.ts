/** `lint --helm` with faults that the values cause or hide. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { below, deployment, LABELS, METADATA, service, WRONG, type Files } from './charts';
import { describeHelm, lintHelm, ovenWith, packed } from './support';

const WITH_POD_LABELS = {
  'templates/deployment.yaml': deployment({
    labels: `${LABELS}\n        {{- toYaml .Values.podLabels | nindent 8 }}`,
  }),
  'templates/service.yaml': service(WRONG),
};
const withTier = (tier: string): Files => ({
  ...WITH_POD_LABELS,
  'values.yaml': `storage:\n  tier: ${tier}\npodLabels:\n  team: bakers\n  tier: ${tier}`,
});
const parent = (folder: string, name: string, at: string, values = ''): Files =>
  below(folder, {
    'Chart.yaml': `${METADATA.replace('oven', folder)}dependencies: [{name: ${name}, version: 1.2.0, repository: 'file://${at}'}]`,
    'values.yaml': values,
  });
const COLD = 'oven: {podLabels: {tier: cold}}';

describeHelm('a file:// dependency', (helm) => {
  it.each([
    ['parent', parent('shop', 'oven', '../oven', COLD)],
    [
      'grandparent',
      {
        ...parent('shop', 'oven', '../oven'),
        ...parent('mall', 'shop', '../shop', `shop: {${COLD}}`),
      },
    ],
  ])("gets its %s's values", async (_, charts) => {
    const root = ovenWith(withTier('hot'), charts);
    const file = join(root, 'oven/templates/service.yaml');
    expect((await lintHelm(helm, [root])).allFindings).toMatchObject([
      { code: 'selects-no-pod', related: [{ file }] },
    ]);
  });

  it.each([
    [[], 1],
    [['--ignore=selects-no-pod'], 0],
  ])("counts a selector that its parent's values break, with %j", async (flags, withFinding) => {
    const root = ovenWith(withTier('hot'), parent('shop', 'oven', '../oven', COLD));
    expect(await lintHelm(helm, [root, ...flags])).toMatchObject({ coverage: { withFinding } });
  });

  it('has its own fault reported once', async () => {
    const root = ovenWith(withTier('cold'), parent('shop', 'oven', '../oven'));
    const { found, notes } = await lintHelm(helm, [root]);
    expect([found.length, notes]).toEqual([1, []]);
  });
});

describeHelm('a wrong label in podLabels', (helm) => {
  it('is linked in values.yaml', async () => {
    const root = ovenWith(withTier('cold'));
    const { findings, message } = await lintHelm(helm, [root]);
    const file = join(root, 'oven/values.yaml');
    expect(findings[0]?.related?.at(-1)).toMatchObject({ file, start: { line: 5 } });
    expect(message).toContain(`tier=cold is set in ${join('..', 'values.yaml')}:5.`);
  });

  it('is linked in a file of --values', async () => {
    const root = ovenWith(withTier('hot'), { 'eu.yaml': 'podLabels: {tier: "cold"}' });
    const file = join(root, 'eu.yaml');
    const { findings } = await lintHelm(helm, [root, '--values', file]);
    expect(findings[0]?.related?.at(-1)).toMatchObject({ file });
  });
});

describeHelm('a near miss in a packed subchart', (helm) => {
  it('is named by its archive, and the path inside it', async () => {
    const archive = await packed({
      'queue/Chart.yaml': 'apiVersion: v2\nname: queue\nversion: 0.1.0\n',
      'queue/templates/pod.yaml':
        'apiVersion: v1\nkind: Pod\nmetadata: {name: q, labels: {app: broker}}',
    });
    const root = ovenWith({
      'charts/queue-0.1.0.tgz': archive,
      'templates/front.yaml': service('app: brokre', '-front'),
    });
    const { findings, message } = await lintHelm(helm, [root]);
    expect(message).toContain('Pod q (templates/pod.yaml:3 in ../charts/queue-0.1.0.tgz)');
    expect(findings[0]?.related?.[0]).toMatchObject({
      file: join(root, 'oven/charts/queue-0.1.0.tgz'),
      message: 'Labels of Pod q (templates/pod.yaml:3)',
    });
  });
});

describeHelm('an invalid label in a chart whose fail we cannot satisfy', (helm) => {
  it.each([
    ['{{ .Chart.Name }}+{{ .Chart.Version }}', 'probably-invalid'],
    ['{{ .Values.trays.top.size }}-tray', 'not-checked'],
  ])('%s gets %s', async (value, code) => {
    const root = ovenWith({
      'values.yaml': 'trays: {top: {size: ""}}',
      'templates/check.yaml':
        '{{ range $tray := .Values.trays }}{{ if not $tray.size }}{{ fail "Set a size." }}{{ end }}{{ end }}',
      'templates/deployment.yaml': deployment({ labels: `${LABELS}\n        a: ${value}` }),
    });
    expect((await lintHelm(helm, [root])).findings).toMatchObject([{ code }]);
    const ignoring = await lintHelm(helm, [root, '--ignore=label-value']);
    expect(ignoring.findings.map((each) => each.code)).not.toContain('probably-invalid');
  });
});
