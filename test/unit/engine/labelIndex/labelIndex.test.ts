import { readFileSync } from 'node:fs';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  fieldSelectorOf,
  isOperator,
  labelSelectorOf,
  nothingLabels,
  parseFieldSelector,
  parseLabelSelector,
  type FieldRequirement,
  type LabelRequirement,
} from '#engine/kube/selectors/index';
import { LabelIndexBuilder } from '#engine/labelIndex/labelIndex';
import { runs } from '#test/testSize';
import {
  indexOf,
  pods,
  times,
  type Given,
  type Texts,
} from '../../selectors/language/stored/support';

/** The cases of a topic, which come from Kubernetes' own tests and sources. */
function vectors(topic: string): unknown {
  const file = new URL(`../../../vectors/${topic}.json`, import.meta.url);
  return (JSON.parse(readFileSync(file, 'utf8')) as { readonly cases: unknown }).cases;
}

const others: Given[] = [{ labels: { x: 'other', y: '5' } }, { fields: { x: 'other' } }, {}];

describe('an index matches as upstream Kubernetes does', () => {
  interface LabelCase {
    readonly id: string;
    readonly input: {
      readonly selector?: string;
      readonly requirements?: readonly {
        readonly key: string;
        readonly operator: string;
        readonly values?: readonly string[] | null;
      }[];
      readonly labels: Texts | null;
    };
    readonly expect: { readonly match: boolean };
  }

  it('for label selectors', () => {
    let checked = 0;
    for (const { id, input, expect: right } of vectors('label-match') as readonly LabelCase[]) {
      const requirements = (input.requirements ?? []).flatMap(
        ({ key, operator, values }): LabelRequirement[] =>
          isOperator(operator) ? [{ key, operator, values: values ?? [] }] : [],
      );
      if (requirements.length < (input.requirements?.length ?? 0)) continue;
      const label =
        input.selector === undefined
          ? labelSelectorOf(requirements)
          : parseLabelSelector(input.selector);
      const object = { labels: input.labels ?? {} };
      const without = indexOf(others).countMatches([{ label, field: undefined }]);
      const index = indexOf([others[0]!, object, ...others.slice(1)]);
      const matched = index.countMatches([{ label, field: undefined }]) - without;
      expect(`${id}: ${matched}`).toBe(`${id}: ${right.match ? 1 : 0}`);
      checked++;
    }
    expect(checked).toBeGreaterThan(90);
  });

  interface FieldCase {
    readonly id: string;
    readonly input: { readonly call: string; readonly selector: string; readonly fields?: Texts };
    readonly expect: { readonly match?: boolean };
  }

  it('for field selectors', () => {
    let checked = 0;
    for (const { id, input, expect: right } of vectors('field-match') as readonly FieldCase[]) {
      if (input.call !== 'match') continue;
      const field = parseFieldSelector(input.selector);
      const selections = [{ label: undefined, field }];
      const without = indexOf(others).countMatches(selections);
      const matched = indexOf([...others, { fields: input.fields ?? {} }]).countMatches(selections);
      expect(`${id}: ${matched - without}`).toBe(`${id}: ${right.match === true ? 1 : 0}`);
      checked++;
    }
    expect(checked).toBeGreaterThan(20);
  });
});

const key = fc.constantFrom('a', 'b', 'example.com/c', '__proto__');
const value = fc.constantFrom('', 'x', 'y', '1', '-5', '9', '007', 'constructor');
const texts = fc.dictionary(key, value, { maxKeys: 3 });
const objects = fc.array(fc.record({ labels: texts, fields: texts }), { maxLength: 70 });
const requirement: fc.Arbitrary<LabelRequirement> = fc.oneof(
  fc.record({
    key,
    operator: fc.constantFrom('in', 'notin'),
    values: fc.uniqueArray(value, { minLength: 1, maxLength: 3 }),
  }),
  fc.record({
    key,
    operator: fc.constantFrom('=', '==', '!=', 'gt', 'lt'),
    values: fc.tuple(value),
  }),
  fc.record({ key, operator: fc.constantFrom('exists', '!'), values: fc.constant([]) }),
);
const fieldRequirement: fc.Arbitrary<FieldRequirement> = fc.record({
  field: key,
  operator: fc.constantFrom('=', '!='),
  value,
});
const selection = fc.record({
  label: fc.option(
    fc.array(requirement, { maxLength: 3 }).map((all) => labelSelectorOf(all)),
    { nil: undefined },
  ),
  field: fc.option(
    fc.array(fieldRequirement, { maxLength: 3 }).map((all) => fieldSelectorOf(all)),
    { nil: undefined },
  ),
});

const mapOf = (given: Texts): Map<string, string> => new Map(Object.entries(given));

describe('an index', () => {
  it('counts the same objects as matching each one', async () => {
    await fc.assert(
      fc.property(objects, fc.array(selection, { maxLength: 3 }), (all, selections) => {
        const naive = all.filter(({ labels, fields }) =>
          selections.some(
            ({ label, field }) =>
              (label?.matches(mapOf(labels)) ?? true) && (field?.matches(mapOf(fields)) ?? true),
          ),
        );
        expect(indexOf(all).countMatches(selections)).toBe(naive.length);
      }),
      runs(50, 500),
    );
  });

  it('counts a single requirement as its selector would', async () => {
    await fc.assert(
      fc.property(objects, requirement, fieldRequirement, (all, label, field) => {
        const index = indexOf(all);
        const labelled = all.filter(({ labels }) =>
          labelSelectorOf([label]).matches(mapOf(labels)),
        );
        const fielded = all.filter(({ fields }) => fieldSelectorOf([field]).matches(mapOf(fields)));
        expect(index.countLabelMatches(label)).toBe(labelled.length);
        expect(index.countFieldMatches(field)).toBe(fielded.length);
      }),
    );
  });

  it('knows keys and values with their counts', async () => {
    await fc.assert(
      fc.property(objects, (all) => {
        const index = indexOf(all);
        const keys = new Map<string, number>();
        const values = new Map<string, number>();
        for (const [name, text] of all.flatMap(({ labels }) => Object.entries(labels))) {
          keys.set(name, (keys.get(name) ?? 0) + 1);
          values.set(`${name}=${text}`, (values.get(`${name}=${text}`) ?? 0) + 1);
        }
        expect(index.labelKeys.all).toEqual([...keys.keys()].sort());
        for (const [name, count] of keys) expect(index.labelKeys.countOf(name)).toBe(count);
        const found = index.labelKeys.all.flatMap((name) => {
          const known = index.labelValues(name);
          return (known?.all ?? []).map(
            (text) => [`${name}=${text}`, known?.countOf(text)] as const,
          );
        });
        expect(new Map(found)).toEqual(values);
        expect(index.pairs).toBe(
          all.reduce(
            (sum, { labels, fields }) =>
              sum + Object.keys(labels).length + Object.keys(fields).length,
            0,
          ),
        );
      }),
    );
  });

  it('matches nothing for the nothing selector or no alternatives', () => {
    const index = indexOf(times(40, { labels: { a: 'x' } }));
    expect(index.countMatches([{ label: nothingLabels, field: undefined }])).toBe(0);
    expect(index.countMatches([])).toBe(0);
    expect(index.countMatches([{ label: undefined, field: undefined }])).toBe(40);
  });

  it('is exact when it covers every object', () => {
    expect(indexOf(times(3, {})).isExact).toBe(true);
    expect(indexOf([]).isExact).toBe(true);
    expect(indexOf(times(3, {}), { total: 4 }).isExact).toBe(false);
  });

  it('copies sliced strings, so that their parents can be garbage collected', () => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc') as () => void;
    const long = 'x'.repeat(500_000);
    const count = 50;
    /** V8 keeps long strings in the large object space. */
    const longTexts = (): number => {
      collect();
      const space = getHeapSpaceStatistics().find(
        (each) => each.space_name === 'large_object_space',
      );
      return Math.round(space!.space_used_size / long.length);
    };
    const before = longTexts();
    const builder = new LabelIndexBuilder();
    for (let i = 0; i < count; i++) {
      const value = `${long}${i}-abcdefghijklmnop`.slice(long.length);
      builder.add({ labels: new Map([['key', value]]), fields: new Map() });
    }
    const index = builder.build(pods, { total: count, unreadable: 0, startingPoints: 1 });
    expect(longTexts() - before).toBeLessThan(count / 2);
    expect(index.labelValues('key')?.size).toBe(count);
  });
});
