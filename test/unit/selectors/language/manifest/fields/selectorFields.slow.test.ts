import { describe, expect, it } from 'vitest';
import {
  type SelectorForm,
  BUILT_IN_TABLE,
  CUSTOM_TABLE,
  fieldsOfWrittenKind,
  findKind,
  type FieldTree,
} from '#selectors/language/manifest/fields/selectorFields';
import { requireOrSkip } from '#test/requireOrSkip';
import { apiModule, GoTypes, META, type Field, type Kind } from '../goTypes';
import { analyseYaml } from '../support';

const fieldsOfKind = (apiVersion: string, kind: string): FieldTree =>
  fieldsOfWrittenKind({ versions: [{ apiVersion, group: undefined }], kinds: [kind] });

const CORE = 'k8s.io.api.core.v1';

/** The selector types, and the form that each is read in. */
const SELECTORS: ReadonlyMap<string, SelectorForm> = new Map<string, SelectorForm>([
  [`${META}.LabelSelector`, 'object'],
  [`${META}.LabelSelectorRequirement`, 'requirements'],
  [`${CORE}.NodeSelector`, 'nodes'],
  [`${CORE}.NodeSelectorTerm`, 'term'],
  [`${CORE}.TopologySelectorTerm`, 'topology'],
]);

interface Found {
  readonly path: string;
  readonly form: SelectorForm;
}

/** Every selector or labels field below a type. */
function placesIn(types: GoTypes, type: string, above: string, around: readonly string[]): Found[] {
  return types.fields(type).flatMap((field): Found[] => {
    const path = above === '' ? field.name : `${above}.${field.name}`;
    const form = formOf(field);
    if (form === 'requirements' || form === 'keys') return [{ path, form }];
    const item = field.isList ? `${path}[]` : path;
    if (form === 'labels') return [{ path: `${item}.labels`, form }];
    if (form !== undefined) return [{ path: item, form }];
    return around.includes(field.type)
      ? []
      : placesIn(types, field.type, item, [...around, field.type]);
  });
}

function formOf({ name, type }: Field): SelectorForm | undefined {
  if (type === `${META}.ObjectMeta`) return 'labels';
  if (type === 'map<string,string>') return /selector$/i.test(name) ? 'map' : undefined;
  if (/^(?:mis)?matchLabelKeys$/.test(name)) return 'keys';
  if (name === 'topologyKey') return 'key';
  return SELECTORS.get(type);
}

/** The table rows for a kind. */
function rowsIn(node: FieldTree, above = ''): Found[] {
  const below = [...node.fields].flatMap(([name, child]) =>
    rowsIn(child, above === '' ? name : `${above}.${name}`),
  );
  const items = node.items === undefined ? [] : rowsIn(node.items, `${above}[]`);
  const own = node.rule === undefined ? [] : [{ path: above, form: node.rule.form }];
  return [...own, ...below, ...items];
}

const apiVersionOf = ({ group, version }: Kind): string =>
  group === 'core' ? version : `${group}/${version}`;

const text = ({ path, form }: Found): string => `${path} ${form}`;

/** The field at a path of a type; undefined if there is none. */
function fieldAt(types: GoTypes, type: string, path: string): Field | undefined {
  let at: Field | undefined;
  let within = type;
  for (const step of path.split('.')) {
    const name = step.replace('[]', '');
    at =
      within === `${META}.ObjectMeta` && name === 'labels'
        ? { name, type: 'map<string,string>', isList: false }
        : types.fields(within).find((field) => field.name === name);
    if (at === undefined || (step.endsWith('[]') && !at.isList)) return undefined;
    within = at.type;
  }
  return at;
}

function fits(form: SelectorForm, field: Field, path: string): boolean {
  const isList = field.isList && !path.endsWith('[]');
  switch (form) {
    case 'map':
    case 'labels':
      return field.type === 'map<string,string>';
    case 'labelText':
    case 'fieldText':
    case 'key':
      return field.type === 'string' && !isList;
    case 'keys':
      return field.type === 'string' && isList;
    case 'requirements':
      return field.type === `${META}.LabelSelectorRequirement` && isList;
    default:
      return SELECTORS.get(field.type) === form && !isList;
  }
}

const dir = apiModule();
const read = dir === undefined ? undefined : new GoTypes(dir);

describe.skipIf(requireOrSkip('k8s.io/api', dir, 'install Go, which downloads it'))(
  'the table of selector fields',
  () => {
    const types = read!;

    it('reads the types of all groups', () => {
      expect(types.kinds.length).toBeGreaterThan(150);
      expect(types.kinds.map(({ kind }) => kind)).toContain('Deployment');
      expect(
        fieldAt(types, `${CORE}.Pod`, 'spec.volumes[].ephemeral.volumeClaimTemplate')?.type,
      ).toBe(`${CORE}.PersistentVolumeClaimTemplate`);
    });

    it('takes no field after an empty selector for a label', () => {
      const texts = types.kinds.flatMap((kind) =>
        rowsIn(fieldsOfKind(apiVersionOf(kind), kind.kind)).flatMap(({ path, form }) => {
          const spec = /^(.*\bspec)\.\w+$/.exec(path)?.[1];
          if (spec === undefined || (form !== 'map' && form !== 'object')) return [];
          const steps = path.split('.').map((step, i) => `${'    '.repeat(i)}${step}:`);
          const nested = steps.join('\n').replace(/\[\]:\n( *) {2}/g, ':\n$1- ');
          const head = `apiVersion: ${apiVersionOf(kind)}\nkind: ${kind.kind}\n${nested}\n`;
          const indent = '    '.repeat(steps.length - 1);
          const fields = types.fields(fieldAt(types, kind.type, spec)?.type ?? '');
          return fields.map(({ name }) => `${head}${indent}${name}: a\n`);
        }),
      );
      const isReported = (each: string): boolean =>
        analyseYaml(each).diagnostics.some(({ advice }) => advice?.startsWith('Indent'));
      expect(texts.length).toBeGreaterThan(100);
      expect(texts.filter(isReported)).toEqual([]);
      const withLabel = new Set(texts.map((each) => each.replace(/\w+: a\n$/, 'tier: a\n')));
      expect([...withLabel].filter((each) => !isReported(each))).toEqual([]);
    });

    it.each(
      (read?.kinds ?? []).map((kind) => [`${apiVersionOf(kind)} ${kind.kind}`, kind] as const),
    )('has every selector and labels field of %s', (_name, kind) => {
      const known = new Set(rowsIn(fieldsOfKind(apiVersionOf(kind), kind.kind)).map(text));
      const places = placesIn(types, kind.type, '', [kind.type]);
      expect(places.map(text)).toContain('metadata.labels labels');
      expect(places.map(text).filter((place) => !known.has(place))).toEqual([]);
    });

    it.each(BUILT_IN_TABLE.map((row) => [`${row.group} ${row.kind}`, row] as const))(
      'has no field that %s lacks',
      (_name, { group, kind, rules }) => {
        const same = types.kinds.filter(
          (each) => each.kind === kind && (group === each.group || group === apiVersionOf(each)),
        );
        expect(same, 'a kind of k8s.io/api').not.toEqual([]);
        const lacking = rules.filter(({ path, form }) =>
          same.every(({ type }) => {
            const field = fieldAt(types, type, path);
            return field === undefined || !fits(form, field, path);
          }),
        );
        expect(lacking.map(({ path, form }) => text({ path, form }))).toEqual([]);
      },
    );
  },
);

describe('the rows of the table', () => {
  const all = [...BUILT_IN_TABLE, ...CUSTOM_TABLE];

  it('list each kind and each of its paths once', () => {
    const kinds = all.map(({ group, kind }) => `${group} ${kind}`);
    expect(new Set(kinds).size).toBe(kinds.length);
    for (const { rules } of all) {
      const paths = rules.map(({ path }) => path);
      expect(new Set(paths).size).toBe(paths.length);
    }
  });

  it('define what an empty selector means wherever one is reported', () => {
    for (const row of all.flatMap(({ rules }) => rules)) {
      if (row.options.kindInError !== undefined) expect(row.emptyMeaning).toBe('refused');
      if (row.options.isSurprising === true) {
        expect(['all', 'none', 'spread']).toContain(row.emptyMeaning);
      }
    }
  });

  it('are found by group, by version where it matters, and by a group wildcard', () => {
    const meaning = (apiVersion: string): string | undefined =>
      fieldsOfKind(apiVersion, 'PodDisruptionBudget').fields.get('spec')?.fields.get('selector')
        ?.rule?.emptyMeaning;
    expect([meaning('policy/v1'), meaning('policy/v1beta1')]).toEqual(['all', 'none']);
    expect(findKind('constraints.gatekeeper.sh/v1beta1', 'K8sAnything')).toBeDefined();
    expect(findKind('apps/v1', 'Nothing')).toBeUndefined();
    expect(rowsIn(fieldsOfKind('apps/v1', 'Nothing'))).toEqual([
      { path: 'metadata.labels', form: 'labels' },
    ]);
  });
});
