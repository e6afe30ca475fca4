import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { concatBytes, utf8 } from '#common/cluster/bytes';
import { decodeObject } from '#engine/kube/decode/object';
import { metadataFields } from '#engine/kube/fields/selectableFields';
import { kindShape, knownKinds, shapeOf, tableText } from '#engine/kube/kinds/shapes';
import { jsonText, type Layout } from '#engine/kube/print/json';
import { withoutManagedFields } from '#engine/kube/print/managedFields';
import { planMembers } from '#engine/kube/print/memberPlan';
import { type PrintOptions, toPrintable } from '#engine/kube/print/printable';
import { WireJson } from '#engine/kube/print/wireJson';
import { encodeEnvelope } from '#test/objects/encode';
import { storedPods } from '#test/objects/storedPods';
import { runs } from '#test/testSize';
import { objects, protobufOf } from './fixtures';

const printers = new Map<Layout, WireJson>([
  [4, new WireJson(4)],
  ['compact', new WireJson('compact')],
]);

const decode = (value: Uint8Array) =>
  decodeObject(value, metadataFields(true), undefined, 'metadata');

/** Whether the object is printed from its bytes. Fails if that differs from printing its value. */
function isPrinted(value: Uint8Array, choice: Partial<PrintOptions> = {}, object = decode(value)) {
  const options = { modRevision: 7n, key: utf8('/registry/things/a'), ...choice };
  return [...printers].every(([layout, printer]) => {
    const text = printer.print(object, options);
    if (text === undefined) return false;
    const { value: whole, ...notes } = toPrintable(object, options);
    const shown = options.dropsManagedFields ? withoutManagedFields(whole) : whole;
    expect(text).toBe(jsonText(shown, layout, 'kubectl'));
    expect(notes).toEqual({});
    return true;
  });
}

function field(number: number, ...parts: (Uint8Array | string)[]): Uint8Array {
  const content = concatBytes(...parts.map((one) => (typeof one === 'string' ? utf8(one) : one)));
  return new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(content).finish();
}

const name = field(1, 'a');
const label = (key: string, value = 'x') => field(11, field(1, key), field(2, value));
const pod = (...fields: Uint8Array[]) => encodeEnvelope('v1', 'Pod', concatBytes(...fields));
const withFieldSet = (text: string) => pod(field(1, name, field(17, field(7, field(1, text)))));

const stored = [...objects.map(protobufOf), ...[...storedPods(2)].map(([, value]) => value)];

describe('JSON straight from stored bytes', () => {
  it('prints what API servers wrote, with and without managedFields', () => {
    const left = stored.filter((value) => {
      const options = { reveal: true, asStored: true };
      return (
        !isPrinted(value, options) || !isPrinted(value, { ...options, dropsManagedFields: true })
      );
    });
    expect(left.map((value) => decode(value).kind)).toEqual([]);
  });

  it('drops the empty clusterName of 1.24, and the empty status of a policy of 1.27', () => {
    const metadata = field(1, name, field(15));
    const policy = concatBytes(metadata, field(3));
    expect(isPrinted(pod(metadata))).toBe(true);
    expect(isPrinted(encodeEnvelope('networking.k8s.io/v1', 'NetworkPolicy', policy))).toBe(true);
  });

  it.each([
    [15, 'east', /^An older Kubernetes release wrote/],
    [15, field(1, 'a'), /^An older Kubernetes release wrote/],
    [99, '', /Newer API servers store them/],
  ])('leaves field %i of the metadata to the reader that warns of it', (number, text, warning) => {
    const value = pod(field(1, name, field(number, text)));
    const printed = toPrintable(decode(value), { modRevision: 7n, key: utf8('/registry/pods/a') });
    expect(isPrinted(value)).toBe(false);
    expect(printed.warning).toMatch(warning);
    expect(printed.value).toHaveProperty(['metadata', 'x-undecoded', String(number)]);
  });

  it('prints a changed object as its value is printed, or not at all', async () => {
    const change = fc.tuple(fc.nat(), fc.oneof(fc.nat(3), fc.nat(255)));
    const changes = fc.array(change, { minLength: 1, maxLength: 3 });
    const counts = { printed: 0, left: 0 };
    await fc.assert(
      fc.property(fc.constantFrom(...stored), changes, fc.boolean(), (whole, bytes, drops) => {
        const value = whole.slice();
        const { apiVersion, kind, metadata, encoding, fields } = decode(whole);
        for (const [at, byte] of bytes) value[at % value.length] = byte;
        const object = { apiVersion, kind, metadata, encoding, fields, value };
        counts[isPrinted(value, { dropsManagedFields: drops }, object) ? 'printed' : 'left']++;
      }),
      runs(1000, 10_000),
    );
    expect(Math.min(counts.printed, counts.left)).toBeGreaterThan(100);
  });

  it('escapes texts, and replaces bytes that are not UTF-8', () => {
    for (const text of ['"', '\\', '\n', '\x7f', 'é\u202e😀', Uint8Array.of(0xff, 0xc3)]) {
      expect(isPrinted(pod(field(1, name, field(2, text))))).toBe(true);
    }
  });

  it('finds a byte that needs an escape at any place in a text', () => {
    for (let byte = 0; byte < 256; byte++) {
      for (let at = 0; at < 5; at++) {
        const text = Buffer.from('~ !#]').fill(byte, at, at + 1);
        expect(isPrinted(pod(field(1, name, field(2, text))))).toBe(true);
      }
    }
  });

  it('prints texts of any length', () => {
    for (const length of [127, 128, 256, 16_384, 1_000_000]) {
      expect(isPrinted(pod(field(1, name, field(2, 'x'.repeat(length)))))).toBe(true);
    }
  });

  it.each([
    ['no metadata', pod(field(2))],
    ['an unknown field', pod(field(1, name), field(99, 'x'))],
    ['a message in two parts', pod(field(1, name), field(1, label('b')))],
    ['fields out of order', pod(field(2), field(1, name))],
    ['a list in two parts', pod(field(1, field(14, 'x'), field(17), field(14, 'y')))],
    ['unsorted labels', pod(field(1, name, label('b'), label('a')))],
    ['a repeated label', pod(field(1, name, label('a'), label('a', 'y')))],
    ['a label without a value', pod(field(1, name, field(11, field(1, 'a'))))],
    [
      'a wrong quantity',
      pod(field(1, name), field(2, field(32, field(1, 'cpu'), field(2, field(1, 'x'))))),
    ],
    ['too many elements', pod(field(1, name), field(2, Buffer.alloc(400_000, field(2))))],
  ])('leaves an object with %s to the general printer', (_, value) => {
    expect(isPrinted(value)).toBe(false);
    expect(isPrinted(stored.at(-1)!)).toBe(true);
  });

  it('leaves whatever is masked or converted to the general printer', () => {
    const of = (apiVersion: string, kind: string) =>
      encodeEnvelope(apiVersion, kind, field(1, name));
    expect(isPrinted(of('v1', 'Secret'))).toBe(false);
    expect(isPrinted(of('v1', 'Secret'), { reveal: true })).toBe(true);
    expect(isPrinted(of('v1', 'ConfigMap'), { key: utf8('/registry/secrets/a/a') })).toBe(false);
    expect(isPrinted(of('v1', 'Event'), { group: 'events.k8s.io' })).toBe(false);
    expect(isPrinted(of('v1', 'Event'))).toBe(true);
    expect(isPrinted(of('apps/v1', 'StatefulSet'))).toBe(false);
  });

  it('prints any field set as its value is printed', async () => {
    const letters = fc.string({ unit: fc.constantFrom(...'ab1!#"\\é:'.split('')), maxLength: 3 });
    const names = fc.oneof(
      fc.constantFrom('.', '9', '10', 'x-undecoded', '__proto__'),
      ...Array.from({ length: 9 }, () => letters.map((text) => `f:${text}`)),
    );
    const { set } = fc.letrec<{ set: string }>((tie) => ({
      set: fc.oneof(
        { maxDepth: 3 },
        fc.constant('{}'),
        fc
          .array(fc.tuple(names, tie('set')), { maxLength: 3 })
          .map((all) => `{${all.map(([key, inner]) => `${JSON.stringify(key)}:${inner}`).join()}}`),
      ),
    }));
    const damage = fc.tuple(fc.nat(60), fc.nat(1), fc.constantFrom('', ...'{}",: '.split('')));
    await fc.assert(
      fc.property(set, damage, (text, [at, cut, added]) => {
        expect(isPrinted(withFieldSet(text))).toBe(true);
        expect(isPrinted(withFieldSet(text.slice(0, at) + added + text.slice(at + cut)))).toBe(
          true,
        );
      }),
      runs(500, 5000),
    );
    const deep = `${'{"f:a":'.repeat(300)}{}${'}'.repeat(300)}`;
    for (const text of ['', '{', '{}{}', deep]) expect(isPrinted(withFieldSet(text))).toBe(true);
  });

  it('finds ObjectMeta in every kind, and no stored kind or apiVersion', () => {
    const odd = knownKinds().filter((type) => {
      const at = type.lastIndexOf('/');
      const { members } = planMembers(kindShape(type.slice(0, at), type.slice(at + 1))!);
      const named = (wanted: string) => members.find((member) => member.name === wanted)?.field;
      const metadata = named('metadata')?.type;
      const isUsual = typeof metadata === 'object' && metadata.message === 'meta.v1.ObjectMeta';
      return !isUsual || named('kind') !== undefined || named('apiVersion') !== undefined;
    });
    expect(odd).toEqual([]);
  });

  it('finds no message with two members of one name', () => {
    const messages = tableText().match(/^[^/:\n]+(?=: )/gm)!;
    const repeating = messages.filter((message) => {
      const names = planMembers(shapeOf({ message })).members.map((member) => member.name);
      return new Set(names).size < names.length;
    });
    expect(messages.length).toBeGreaterThan(500);
    expect(repeating).toEqual([]);
  });
});
