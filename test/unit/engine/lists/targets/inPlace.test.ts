/** The decoder that every list of a resource uses. */
import { describe, expect, it } from 'vitest';
import { hasDefaultLabels } from '#engine/kube/decode/defaults';
import { BUILT_IN, findResource, itemTypeOf } from '#engine/kube/resources/resources';
import { builtInTarget } from '#engine/lists/targets/target';
import { storedPods } from '#test/objects/storedPods';

const decoderOf = (name: string, readsFields = false) => {
  const found = findResource(name);
  if (found === undefined) throw new Error(`there is no resource ${name}`);
  const target = builtInTarget(found, '/registry');
  return target.decoder({ readsFields, onNonObject: () => undefined });
};

describe('objects of an unfiltered list', () => {
  it('are decoded in place for every built-in resource without default labels', () => {
    const without = BUILT_IN.filter(({ custom }) => !custom)
      .filter(({ resource, group }) => {
        const name = group === '' ? resource : `${resource}.${group}`;
        return decoderOf(name).inPlace === undefined;
      })
      .map(itemTypeOf);
    expect(without.length).toBeGreaterThan(0);
    expect(without.filter((type) => !hasDefaultLabels(type))).toEqual([]);
  });

  it('have the same value and metadata in place as when fully decoded', () => {
    const decoder = decoderOf('pods');
    for (const [key, value] of storedPods(20)) {
      const context = { key: Buffer.from(key), modRevision: 1n };
      const decoded = decoder.decode(decoder.transform(value, context), context);
      expect(decoder.inPlace?.isSurelyValid(value, 0, value.length)).toBe(true);
      const made = decoder.inPlace?.make(value, 0, value.length);
      expect(made?.value).toEqual(value);
      expect(made?.object?.metadata).toEqual(decoded.object?.metadata);
    }
  });

  it('are not decoded in place when their fields are needed', () => {
    expect(decoderOf('pods', true).inPlace).toBeUndefined();
  });
});
