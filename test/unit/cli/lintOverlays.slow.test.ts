/** What `lint` and the editor make of a base with its overlays. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { checkFile } from '#selectors/checks/checkFile';
import { findSelected } from '#selectors/language/across/checkAcross';
import { offeredLabels } from '#selectors/language/across/offeredLabels';
import { openDocument } from '#selectors/language/openDocument';
import { WorkspaceObjects } from '#lsp/language/workspace/workspaceObjects';
import { codes, lint, withOverlay, type Files } from '#test/lint/overlayTrees';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

/** Opens one of the files in a workspace of all of them. */
function inEditor(files: Files, name: string) {
  const root = tempFolder(files);
  const open = (at: string) =>
    openDocument({
      uri: pathToFileURL(join(root, at)).href,
      languageId: 'yaml',
      text: files[at]!,
    })!;
  const objects = new WorkspaceObjects();
  for (const at of Object.keys(files)) objects.setSaved(join(root, at), open(at).analyze().summary);
  return { objects, document: open(name), place: { index: objects.index, path: join(root, name) } };
}

const oven = (label = 'bakery'): string => `apiVersion: apps/v1
kind: Deployment
metadata: {name: oven, labels: {heat: electric}}
spec:
  selector: {matchLabels: {app: bakery}}
  template: {metadata: {labels: {app: ${label}}}, spec: {containers: [{name: a, image: a}]}}
`;
const budget = (spec: string): string =>
  `{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: oven, labels: {tier: hot}}, spec: ${spec}}`;
const expression = (operator: string): string =>
  `{selector: {matchExpressions: [{key: app, operator: ${operator}, values: [bakery]}]}}`;
const policy = (spec: string): string =>
  `apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: door}\nspec: ${spec}\n`;

describe('an invalid operator in a base', () => {
  const BASE = budget(expression('in'));
  const OPERATOR = '/spec/selector/matchExpressions/0/operator';
  const patch = (target: string, path = OPERATOR, value = 'In'): string =>
    `patches: [{target: ${target}, patch: '[{op: replace, path: ${path}, value: ${value}}]'}]`;

  it.each([
    patch('{kind: Deployment}'),
    patch('{name: ove}'),
    patch('{name: oven}', OPERATOR.replace('operator', 'values/-')).replace('replace', 'add'),
    patch('{name: oven}', OPERATOR.replace('operator', 'key')),
    `namePrefix: a-\n${patch('{name: a-oven}')}`,
    `labels: [{pairs: {env: prod}}]\n${patch('{labelSelector: env=prod}')}`,
    patch('{namespace: town}'),
    patch('{labelSelector: tier=cold}'),
    patch('{name: oven}', '/spec/minAvailable'),
    patch('{name: oven}', OPERATOR.replace('0', '1')),
    `patches: [{patch: '${budget('{selector: {matchLabels: {a: b}}}')}'}]`,
    'replacements: [{targets: [{select: {name: oven}, fieldPaths: [spec.minAvailable]}]}]',
    'labels: [{pairs: {app: bakery}, includeSelectors: true}]',
  ])('is an error with %s', async (overlay) => {
    expect(await codes(withOverlay(BASE, overlay))).toEqual(['operator']);
  });

  it.each([
    patch('{kind: PodDisruptionBudget}'),
    patch('{name: "ov.*"}'),
    patch('{labelSelector: tier=hot}'),
    patch('{name: oven}', '/spec/selector', '{matchLabels: {a: b}}'),
    `patches: [{patch: '${budget(expression('In'))}'}]`,
    `patches: [{patch: '${budget('{$patch: delete}')}'}]`,
    `namePrefix: a-\n${patch('{name: a-oven}').replace('patches', 'patchesJson6902')}`,
  ])('is not reported with %s', async (overlay) => {
    expect(await codes(withOverlay(BASE, overlay))).toEqual([]);
  });

  it.each([
    'transformers: [t.yaml]',
    patch('{annotationSelector: a=b}'),
    'replacements: [{targets: [{select: {name: oven}, fieldPaths: ["spec.selector.matchExpressions.[key=other].operator"]}]}]',
    patch('{name: oven}', OPERATOR, 'notin'),
    patch('{name: oven}', OPERATOR, 'Exists'),
    patch('{name: oven}', '/spec/selector', '{matchLabels: {a: b c}}'),
    `patches: [{patch: '${budget(expression('Exists'))}'}]`,
    `${patch('{name: oven}')}\n${patch('{name: oven}', OPERATOR, 'notin').replace('patches', 'patchesJson6902')}`,
    patch('{name: "(o+)+x"}'),
    'patches: [{path: ../base/all.yaml.patch}]',
  ])('is a warning with %s', async (overlay) => {
    const outside = { 'base/all.yaml.patch': budget(expression('In')) };
    expect(await codes(withOverlay(BASE, overlay, outside))).toEqual(['probably-invalid']);
  });

  it.each(['probably-invalid', 'operator'])(
    'is a warning that a comment with %s silences',
    async (code) => {
      const base = `# etcd-list-ignore ${code}\n${BASE}`;
      expect(await codes(withOverlay(base, 'transformers: [t.yaml]'))).toEqual([]);
    },
  );

  it('is a warning that --ignore operator silences', async () => {
    const root = tempFolder(withOverlay(BASE, 'transformers: [t.yaml]'));
    const { stdout, stderr } = await runCommand([
      'lint',
      '--ignore',
      'operator',
      '-o',
      'json',
      root,
    ]);
    expect(JSON.parse(stdout)).toMatchObject({ findings: [] });
    expect(stderr).not.toContain('operator');
  });

  it('is repaired by the name that a base gives the object', async () => {
    const renamed = { 'base/kustomization.yaml': 'resources: [all.yaml]\nnamePrefix: big-' };
    expect(await codes(withOverlay(BASE, patch('{name: big-oven}'), renamed))).toEqual([]);
  });

  it('is repaired by a component', async () => {
    const part = { 'part/kustomization.yaml': `kind: Component\n${patch('{name: oven}')}` };
    expect(await codes(withOverlay(BASE, 'components: [../part]', part))).toEqual([]);
  });

  it('is an error if a second overlay does not repair it', async () => {
    const test = { 'test/kustomization.yaml': 'resources: [../base]' };
    const all = { ...test, 'kustomization.yaml': 'resources: [prod, test]' };
    for (const more of [test, all]) {
      expect(await codes(withOverlay(BASE, patch('{name: oven}'), more))).toEqual(['operator']);
    }
  });

  it('follows a patch file in the editor when that is saved', async () => {
    const more = { 'prod/fix.yaml': budget('{minAvailable: 1}') };
    const files = withOverlay(BASE, 'patches: [{path: fix.yaml}]', more);
    const { objects, document, place } = inEditor(files, 'base/all.yaml');
    const check = async () =>
      (await checkFile(document.analyze(), objects.knownAt(place))).diagnostics;
    expect(await check()).toMatchObject([{ code: 'operator' }]);
    const [before, fix] = [objects.versionAt(place), join(place.path, '../../prod/fix.yaml')];
    writeFileSync(fix, budget(expression('In')));
    objects.setSaved(fix, objects.index.summaryOf(fix));
    expect(objects.versionAt(place)).not.toBe(before);
    expect(await check()).toEqual([]);
  });
});

describe("a Pod label that does not match its workload's selector", () => {
  const ERROR = ['template-labels'];
  const selector = (app: string): string => `selector: {matchLabels: {app: ${app}}}`;
  const pods = (app: string): string => `template: {metadata: {labels: {app: ${app}}}}`;
  const merge = (...specs: string[]): string =>
    `patches: [${specs.map((spec) => `{patch: '{kind: Deployment, metadata: {name: oven}, spec: {${spec}}}'}`).join()}]`;
  const replace = (labels: string): string =>
    `patches: [{target: {name: oven}, patch: '[{op: replace, path: /spec/template/metadata/labels, value: ${labels}}]'}]`;

  it.each([
    [merge(selector('bakery')), ERROR],
    [merge(pods('mill')), ERROR],
    [merge(pods('null')), ERROR],
    [merge(pods('bakery'), pods('mill')), ERROR],
    [merge(`${selector('shop')}, ${pods('bakery')}`), ERROR],
    [replace('{tier: hot}'), ['template-labels']],
    ['labels: [{pairs: {app: mill}, includeTemplates: true}]', ERROR],
    [merge(selector('null')), ['probably-invalid']],
    [merge(pods('bakery')), []],
    [merge(selector('shop')), []],
    [merge(selector('mill'), pods('mill')), []],
    [merge('$patch: delete').replace('spec: {$patch: delete}', '$patch: delete'), []],
    [replace('bakery').replace('labels,', 'labels/app,'), []],
    ['labels: [{pairs: {app: mill}, includeSelectors: true}]', []],
  ])('is compared again after %s', async (overlay, wanted) => {
    expect(await codes(withOverlay(oven('shop'), overlay))).toEqual(wanted);
  });

  it('is compared with an expression', async () => {
    const base = oven('shop').replace(selector('bakery'), expression('In').slice(1, -1));
    expect(await codes(withOverlay(base, merge(pods('mill'))))).toEqual(ERROR);
    expect(await codes(withOverlay(base, merge(pods('bakery'))))).toEqual([]);
  });

  it('stays an error if the patch repairs only one of two labels', async () => {
    const base = oven('shop').replace('app: bakery', 'app: bakery, tier: hot');
    expect(await codes(withOverlay(base, merge(pods('bakery'))))).toEqual(ERROR);
  });
});

describe('an invalid label value', () => {
  const service = (app: string): string =>
    `{apiVersion: v1, kind: Service, metadata: {name: oven}, spec: {selector: {app: ${app}}}}`;

  it.each([
    ['patches: [{path: good.yaml}, {path: bad.yaml}]', ['label-value']],
    ['patches: [{path: bad.yaml}, {path: good.yaml}]', []],
    ['patches: [{path: bad.yaml}]\npatchesStrategicMerge: [good.yaml]', ['label-value']],
    ['patches: [{path: bad.yaml}]\ncomponents: [../part]', ['label-value']],
    [
      'patches: [{path: bad.yaml, target: {kind: Service}}, {path: good.yaml}]',
      ['probably-invalid'],
    ],
  ])('in a patch is repaired only by later steps: %j', async (overlay, wanted) => {
    const more = {
      'prod/good.yaml': service('good'),
      'prod/bad.yaml': service('bad value'),
      'part/kustomization.yaml': 'kind: Component\ncommonLabels: {app: good}',
    };
    expect(await codes(withOverlay(service('a'), overlay, more))).toEqual(wanted);
  });

  it.each([
    [
      "patches: [{target: {name: oven}, patch: '[{op: add, path: /spec/replicas, value: 2}]'}]",
      ['label-value'],
    ],
    ['commonLabels: {env: prod}', []],
    ['labels: [{pairs: {env: prod}}]', ['probably-invalid']],
  ])('in commonLabels is followed through %s', async (overlay, wanted) => {
    const base = {
      'base/kustomization.yaml': 'resources: [all.yaml]\ncommonLabels: {env: SET ME}',
    };
    const found = await codes(withOverlay(oven(), overlay, base));
    expect(found.filter((code) => code !== 'common-labels')).toEqual(wanted);
  });

  it('is not excused where an alias copies it', async () => {
    const base =
      'apiVersion: v1\nkind: Service\nmetadata: {name: a, labels: &l {app: b c}}\nspec: {selector: *l}';
    const { findings } = await lint(withOverlay(base, 'labels: [{pairs: {app: t}}]'));
    expect(findings.map(({ code }) => code)).toEqual(['probably-invalid']);
    expect(findings[0]!.message).toMatch(
      /^Invalid, unless Kustomize .* build\. "b c" is not a valid/,
    );
  });

  it('is not excused by another item of a merged list', async () => {
    const spread = (key: string, app: string): string =>
      `{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {topologySpreadConstraints: [{topologyKey: ${key}, labelSelector: {matchLabels: {app: ${app}}}}]}}`;
    const overlay = `patches: [{patch: '${spread('host', 'a')}'}]`;
    expect(await codes(withOverlay(spread('zone', 'b c'), overlay))).toContain('probably-invalid');
  });
});

it('never offers to copy the typo of a Pod template into a selector', async () => {
  const service =
    'apiVersion: v1\nkind: Service\nmetadata: {name: oven}\nspec: {selector: {app: bakery}}';
  const overlay = "patches: [{target: {name: oven}, patch: '[{op: add, path: /spec/replicas}]'}]";
  const files = withOverlay(`${oven('bakerry')}---\n${service}`, overlay);
  const { findings } = await lint(files);
  expect(findings.map(({ code, fixes }) => [code, fixes[0]])).toEqual([
    ['template-labels', undefined],
    ['selects-no-pod', undefined],
  ]);
  const { objects, document, place } = inEditor(files, 'base/all.yaml');
  const { inWorkspace } = await checkFile(document.analyze(), objects.knownAt(place));
  expect(new Set(inWorkspace?.values())).toEqual(new Set(['unmet']));
});

describe('a label that an overlay adds', () => {
  const files = (stage: string): Files => ({
    ...withOverlay(oven(), ''),
    'prod/kustomization.yaml':
      'resources: [../base, door.yaml]\nlabels: [{pairs: {stage: production}, includeTemplates: true}]',
    'prod/door.yaml': policy(`{podSelector: {matchLabels: {stage: ${stage}}}}`),
    'test/kustomization.yaml':
      'resources: [../base]\nlabels: [{pairs: {stage: test}, includeTemplates: true}]',
  });

  it('is checked for typos', async () => {
    expect(await codes(files('production'))).toEqual([]);
    expect((await lint(files('prodution'))).findings).toMatchObject([
      { code: 'selects-no-pod', fixes: ['Did you mean production?'] },
    ]);
  });

  it('is completed and followed in its own overlay', () => {
    const all = files('production');
    const { document, place } = inEditor(all, 'prod/door.yaml');
    const context = document.completionContextAt(all['prod/door.yaml']!.indexOf('duction'))!;
    expect(offeredLabels(context, [place]).map(({ text }) => text)).toEqual(['production']);
    const selected = findSelected(place, document.analyze().selectors[0]!);
    expect(selected.map(({ object }) => object.name)).toEqual(['oven']);
  });
});

describe('the labelSelector of a patch', () => {
  const files = (selector: string): Files =>
    withOverlay(
      oven(),
      `patches: [{path: p.yaml, target: {kind: Deployment, labelSelector: ${selector}}}]`,
    );

  it('is checked for typos', async () => {
    expect(await codes(files('heat=electric'))).toEqual([]);
    expect(await codes(files('heat=gas'))).toEqual([]);
    expect((await lint(files('heat=eletric'))).findings).toMatchObject([
      { code: 'probably-misspelled', fixes: ['Did you mean electric?'] },
    ]);
  });

  it.each([
    ['patches', 0],
    ['patchesJson6902', 1],
  ])('in %s finds %i objects by a label of its own kustomization', (field, count) => {
    const overlay = `labels: [{pairs: {env: prod}}]\n${field}: [{path: p.yaml, target: {labelSelector: env=prod}}]`;
    const { document, place } = inEditor(withOverlay(oven(), overlay), 'prod/kustomization.yaml');
    expect(findSelected(place, document.analyze().selectors.at(-1)!)).toHaveLength(count);
  });

  it("is completed and followed by the workload's own labels", () => {
    const [all, name] = [files('heat=electric'), 'prod/kustomization.yaml'];
    const { document, place } = inEditor(all, name);
    const context = document.completionContextAt(all[name]!.indexOf('eat='))!;
    expect(offeredLabels(context, [place]).map(({ text }) => text)).toEqual(['heat']);
    const selected = findSelected(place, document.analyze().selectors[0]!);
    expect(selected.map(({ object }) => object.name)).toEqual(['oven']);
  });
});

describe('a peer that an overlay adds a label to', () => {
  const MILL = '{matchLabels: {kubernetes.io/metadata.name: mill}}';
  const FLOUR = '{matchLabels: {app: flour}}';
  const files = (namespaces: string, pods: string, where = 'includeSelectors'): Files =>
    withOverlay(
      `${oven()}---\n${policy(`{podSelector: {}, ingress: [{from: [{namespaceSelector: ${namespaces}, podSelector: ${pods}}]}]}`)}`,
      `namespace: town\nlabels: [{pairs: {team: bread}, ${where}: true}]`,
    );

  it.each([MILL, '{}'])('gets a warning in the namespaces %s', async (namespaces) => {
    const { findings } = await lint(files(namespaces, FLOUR));
    expect(findings.filter(({ severity }) => severity === 'warning')).toMatchObject([
      {
        code: 'selects-no-pod',
        message: expect.stringContaining('adds team=bread to this peer') as string,
      },
    ]);
  });

  it('gets one warning that names all added labels', async () => {
    const all = files(MILL, FLOUR);
    const overlay = all['prod/kustomization.yaml']!.replace(
      'team: bread',
      'team: bread, crew: day',
    );
    const { findings } = await lint({ ...all, 'prod/kustomization.yaml': overlay });
    expect(findings.filter(({ severity }) => severity === 'warning')).toMatchObject([
      { message: expect.stringContaining('adds team=bread and crew=day to this peer') as string },
    ]);
  });

  it.each([
    [MILL, FLOUR, 'includeTemplates'],
    [MILL, '{matchExpressions: [{key: app, operator: Exists}]}', undefined],
    [MILL.replace('mill', 'town'), FLOUR, undefined],
    ['{matchLabels: {a: b}}', '{matchLabels: {app: bakery}}', undefined],
  ])('gets none in %s with %s and %s', async (namespaces, pods, where) => {
    expect(await codes(files(namespaces, pods, where))).toEqual([]);
  });
});

it('suggests --enable-helm if a base has a chart', async () => {
  const chart = { 'base/kustomization.yaml': 'resources: [all.yaml]\nhelmCharts: [{name: a}]' };
  const { hidden } = await lint(withOverlay(oven(), 'transformers: [t.yaml]', chart));
  expect(hidden.commands).toEqual([
    expect.stringMatching(/^kubectl kustomize --enable-helm .*prod/),
  ]);
});

it.each([
  ['app', 1],
  ['team', 0],
])('advises a build only if an overlay replaces a label in selectors: %s', async (key, builds) => {
  const base = 'apiVersion: v1\nkind: Pod\nmetadata: {name: web, labels: {app: web}}\n';
  const overlay = `labels: [{pairs: {${key}: shop}, includeSelectors: true}]`;
  expect((await lint(withOverlay(base, overlay))).hidden.commands).toHaveLength(builds);
});
