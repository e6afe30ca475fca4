/** Compares the prefilter with the decoder, for every resource with its own selectable fields. */
import { describe, expect, it } from 'vitest';
import { concatBytes, utf8 } from '#common/cluster/bytes';
import { Random } from '#engine/sources/demo/seed/seedRandom';
import { attributesOf, decodeObject, readFields } from '#engine/kube/decode/object';
import { hasFastPath } from '#engine/kube/decode/plainEnvelope';
import { prefilterFor } from '#engine/kube/decode/prefilterPlan';
import { FIELD_TABLE } from '#engine/kube/fields/fieldTable';
import type { FieldRule } from '#engine/kube/fields/rule';
import { selectableFieldsOf } from '#engine/kube/fields/selectableFields';
import { findResource } from '#engine/kube/resources/resources';
import { parseFieldSelector, parseLabelSelector } from '#engine/kube/selectors/index';
import { matchesAttributes } from '#engine/store/items/predicate';
import { encodeEnvelope, encodeObjectMeta } from '#test/objects/encode';
import { messageField, varintField } from '#test/objects/wire';
import { bySize } from '#test/testSize';

const words = ['', 'a', 'b', 'Always', '10.0.0.1'];
const values = [...words, 'true', 'false', '0', '300', '-1'];
const keys = ['app', 'tier', ''];

function leaf(random: Random, number: number, type: FieldRule['type']): Uint8Array {
  // Sometimes uses the wrong wire type, to simulate damage.
  const isText = (type === 'text') !== (random.below(60) === 0);
  if (isText) return messageField(number, utf8(words[random.below(words.length)] ?? ''));
  return varintField(number, [0, 1, 2, 300, 0xffffffff][random.below(5)] ?? 0);
}

/** One occurrence of the field inside its parent messages. The decoder merges several of them. */
function part(random: Random, { type, sources }: FieldRule): Uint8Array {
  const { wire } = sources[random.below(sources.length)] ?? { wire: [] };
  const [last = 1, ...above] = wire.toReversed();
  const bytes = random.below(8) === 0 ? new Uint8Array() : leaf(random, last, type);
  return above.reduce((inside, number) => messageField(number, inside), bytes);
}

/** A label entry, sometimes reversed, without a value or with two values. */
function labelEntry(random: Random): Uint8Array {
  const key = messageField(1, utf8(keys[random.below(keys.length)] ?? ''));
  const value = messageField(2, utf8(words[random.below(words.length)] ?? ''));
  const parts = [[key, value], [value, key], [key], [key, value, value]];
  const common = random.below(4) > 0;
  return messageField(11, concatBytes(...(common ? [key, value] : (parts[random.below(4)] ?? []))));
}

function metadata(random: Random): Uint8Array {
  const name = encodeObjectMeta({ name: words[random.below(words.length)] ?? '', namespace: 'n' });
  const entries = Array.from({ length: random.below(4) }, () => labelEntry(random));
  return messageField(1, concatBytes(name, ...entries));
}

function shuffled(random: Random, parts: Uint8Array[]): Uint8Array[] {
  return parts
    .map((bytes) => [random.below(1_000_000), bytes] as const)
    .toSorted(([a], [b]) => a - b)
    .map(([, bytes]) => bytes);
}

function object(random: Random, rules: readonly FieldRule[]): Uint8Array {
  const parts = [metadata(random)];
  if (random.below(6) === 0) parts.push(metadata(random));
  for (let n = random.below(6); n > 0; n--) {
    const rule = rules[random.below(rules.length)];
    if (rule) parts.push(part(random, rule));
  }
  if (random.below(8) === 0) parts.push(messageField(77, utf8('unknown')));
  return concatBytes(...shuffled(random, parts));
}

/** A kind that the descriptor lacks and the real kind, if the prefilter supports them. */
function itemsOf(group: string, resource: string) {
  const apiVersion = group === '' ? 'v1' : `${group}/v1`;
  const real = { apiVersion, kind: findResource(resource)!.resource.kind };
  return [{ apiVersion, kind: `Other${real.kind}` }, real].filter(hasFastPath);
}

const cases = FIELD_TABLE.flatMap(({ resource, groups, namespaced, forms }) =>
  forms
    .filter(
      ({ rules }) =>
        rules.length > 0 && rules.every(({ sources }) => sources.every(({ wire }) => wire.length)),
    )
    .flatMap(({ group, rules }) =>
      itemsOf(group, resource).map((item) => ({
        name: `${item.apiVersion} ${item.kind}`,
        rules,
        item,
        selectable: selectableFieldsOf({ group: groups[0] ?? '', resource }, namespaced),
      })),
    ),
);

describe('the prefilter never rejects what decoding selects or cannot read', () => {
  it('has enough resources to test', () => {
    expect(cases.length).toBeGreaterThan(8);
  });

  it.each(cases)('for $name', ({ rules, item, selectable }) => {
    const random = new Random(7);
    const found = { selected: 0, 'not selected': 0, unreadable: 0, rejected: 0 };
    for (let i = 0; i < bySize(200, 2000); i++) {
      const rule = rules[random.below(rules.length)];
      const operator = random.below(2) === 0 ? '=' : '!=';
      const field =
        random.below(4) === 0
          ? ''
          : `${rule?.name}${operator}${values[random.below(values.length)]}`;
      const label = ['', 'app=a', 'app!=a', '!tier', 'app in (a,b)'][random.below(5)] ?? '';
      const selectors = { label: parseLabelSelector(label), field: parseFieldSelector(field) };
      const value = encodeEnvelope(item.apiVersion, item.kind, object(random, rules));
      const read = (): 'selected' | 'not selected' | 'unreadable' => {
        try {
          const decoded = decodeObject(value, selectable, item);
          if (field !== '') readFields(decoded);
          return matchesAttributes(selectors, attributesOf(decoded)) ? 'selected' : 'not selected';
        } catch {
          return 'unreadable';
        }
      };
      const verdict = read();
      found[verdict]++;
      const quick = prefilterFor(selectors, { selectable, readsFields: field !== '', item });
      if (quick?.rejects(value, 0, value.length) !== true) continue;
      found.rejected++;
      const bytes = Buffer.from(value).toString('hex');
      expect([label, field, bytes, verdict]).toEqual([label, field, bytes, 'not selected']);
    }
    expect(Math.min(...Object.values(found))).toBeGreaterThan(bySize(0, 20));
  });
});
