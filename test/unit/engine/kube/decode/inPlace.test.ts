import { describe, expect, it } from 'vitest';
import { Random } from '#engine/sources/demo/seed/seedRandom';
import { inPlaceOf } from '#engine/kube/decode/wireObject';
import { decodeObject } from '#engine/kube/decode/object';
import { selectableFieldsOf } from '#engine/kube/fields/selectableFields';
import { storedPods } from '#test/objects/storedPods';
import { bySize } from '#test/testSize';
import type { StoredObject } from '#engine/kube/decode/storedObject';

const item = { apiVersion: 'v1', kind: 'Pod' };
const selectable = selectableFieldsOf({ group: '', resource: 'pods' }, true);
const reader = inPlaceOf(item, selectable)!;

const pods = [...storedPods(20)].map(([, value]) => value);

/** Reads the value in place from the middle of a larger buffer. */
function inPlace(value: Uint8Array): StoredObject | undefined {
  const message = Buffer.concat([Buffer.from('before'), value, Buffer.from('behind')]);
  const [start, end] = [6, 6 + value.length];
  return reader.isSurelyValid(message, start, end) ? reader.make(message, start, end) : undefined;
}

const partsOf = ({ apiVersion, kind, encoding, metadata, fields, value }: StoredObject) => ({
  apiVersion,
  kind,
  encoding,
  metadata,
  fields: new Map(fields),
  value,
});

describe('an object read in place', () => {
  it('equals the decoded object', () => {
    for (const value of pods) {
      const object = inPlace(value);
      expect(partsOf(object!)).toEqual(partsOf(decodeObject(value, selectable, item)));
    }
  });

  it('is a plain Uint8Array, whose slice() copies instead of sharing the reply', () => {
    const value = inPlace(pods[0]!)!.value;
    expect(Buffer.isBuffer(value)).toBe(false);
    expect(value.slice().buffer).not.toBe(value.buffer);
  });

  it('falls back to the decoder or equals its result, whichever byte is damaged', () => {
    const random = new Random(7);
    let left = 0;
    const tries = bySize(600, 6000);
    for (let i = 0; i < tries; i++) {
      const value = Uint8Array.from(pods[i % pods.length]!);
      // Most of a Pod is its spec, which the in-place reader does not inspect.
      const at = random.below(i % 2 === 0 ? 900 : value.length);
      value[at] = random.below(256);
      const damaged = i % 5 === 0 ? value.subarray(0, random.below(value.length)) : value;
      const object = inPlace(damaged);
      if (object === undefined) left++;
      else expect(object.metadata).toEqual(decodeObject(damaged, selectable, item).metadata);
    }
    expect(left).toBeGreaterThan(tries / 10);
    expect(left).toBeLessThan((tries * 9) / 10);
  });

  it.each([
    ['empty', new Uint8Array(0)],
    ['JSON', Buffer.from('{"kind":"Pod","apiVersion":"v1"}')],
    ['encrypted', Buffer.from('k8s:enc:aescbc:v1:key:…')],
    ['the magic alone', Buffer.from('k8s\0')],
  ])('falls back to the decoder when it is %s', (_name, value) => {
    expect(inPlace(value)).toBeUndefined();
  });

  it('falls back to the decoder for another type, or a type with default labels', () => {
    const events = inPlaceOf({ apiVersion: 'v1', kind: 'Event' }, selectable);
    expect(events!.isSurelyValid(pods[0]!, 0, pods[0]!.length)).toBe(false);
    expect(inPlaceOf({ apiVersion: 'batch/v1', kind: 'Job' }, selectable)).toBeUndefined();
  });
});
