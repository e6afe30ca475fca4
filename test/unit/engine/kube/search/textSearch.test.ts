import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { concatBytes, utf8 } from '#common/cluster/bytes';
import type { WantedForm } from '#engine/kube/convert/convert';
import { decodeObject } from '#engine/kube/decode/object';
import { metadataFields } from '#engine/kube/fields/selectableFields';
import { jsonText } from '#engine/kube/print/json';
import { toPrintable } from '#engine/kube/print/printable';
import { StoredText } from '#engine/kube/search/storedText';
import { TextSearch } from '#engine/kube/search/textSearch';
import { objectDecoder } from '#engine/store/items/objectDecoder';
import { encodeEnvelope } from '#test/objects/encode';
import { storedPods } from '#test/objects/storedPods';
import { runs } from '#test/testSize';
import { jsonOf, objects, protobufOf } from '../fixtures';

const KEY = utf8('/registry/things/web/a');
const fields = metadataFields(true);

function field(number: number, ...parts: (Uint8Array | string)[]): Uint8Array {
  const content = concatBytes(...parts.map((one) => (typeof one === 'string' ? utf8(one) : one)));
  return new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(content).finish();
}

const entry = (number: number, key: string, value: Uint8Array | string): Uint8Array =>
  field(number, field(1, key), field(2, value));
const metadata = field(1, field(1, 'a'));
const pod = (...container: Uint8Array[]): Uint8Array =>
  encodeEnvelope('v1', 'Pod', concatBytes(metadata, field(2, field(2, ...container))));
const widget = (spec: string): Uint8Array =>
  utf8(`{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"a"},"spec":${spec}}`);

/** As a list does: the test of the bytes first, then the search. */
function foundIn(value: Uint8Array, text: string, form: WantedForm = {}): string {
  const search = new TextSearch(text, form);
  const object = decodeObject(value, fields);
  const selectors = { label: undefined, field: undefined, search };
  const type = { apiVersion: object.apiVersion, kind: object.kind };
  const rejects = objectDecoder(fields, false, type).rejecter?.(selectors);
  return rejects?.(value, 0, value.length) ? '' : search.foundIn({ object, value }, KEY);
}

const ENCODED: readonly (readonly [string, Uint8Array, string, string])[] = [
  ['a \\u escape', widget('"a\\u0026b"'), 'a&b', 'spec'],
  ['an escaped quote', widget('"say \\"hi\\""'), 'say "hi"', 'spec'],
  ['an escaped slash', widget('"x\\/y"'), 'x/y', 'spec'],
  [
    'a quantity',
    pod(field(8, entry(1, 'memory', field(1, '1.5Gi')))),
    '1536Mi',
    'spec.containers[0].resources.limits.memory',
  ],
  [
    'a time',
    encodeEnvelope('v1', 'Pod', field(1, field(8, Uint8Array.of(8, 60)))),
    '1970-01-01T00:01',
    'metadata.creationTimestamp',
  ],
  [
    'base64',
    encodeEnvelope('v1', 'ConfigMap', concatBytes(metadata, entry(3, 'logo', 'hello'))),
    'aGVsbG8=',
    'binaryData.logo',
  ],
  [
    'JSON inside protobuf',
    encodeEnvelope('apps/v1', 'ControllerRevision', field(2, field(1, '{"x":"a\\u003cb"}'))),
    'a<b',
    'data.x',
  ],
  [
    'a byte that is not UTF-8',
    pod(field(2, Uint8Array.of(0x78, 0xff))),
    'x\ufffd',
    'spec.containers[0].image',
  ],
  [
    'a value that a conversion adds',
    encodeEnvelope('v1', 'PersistentVolumeClaim', metadata),
    'Pending',
    'status.phase',
  ],
];

describe('a search', () => {
  it.each(ENCODED)('finds %s, which the stored bytes lack', (_, value, text, path) => {
    expect(Buffer.from(value).includes(text)).toBe(false);
    expect(foundIn(value, text)).toBe(path);
  });

  it('rules out decoded protobuf without printing it, unless its bytes may have the text', () => {
    const object = decodeObject(pod(field(2, 'postgres')), fields);
    const isAbsent = (text: string) => new StoredText(text, {}).isAbsentFrom(object);
    expect(['mariadb', 'postgres', btoa('postgres')].map(isAbsent)).toEqual([true, false, false]);
  });

  it('finds the kind of an object that is stored without one', () => {
    const value = utf8('{"metadata":{"name":"a"}}');
    const object = decodeObject(value, fields, { apiVersion: 'v1', kind: 'Pod' });
    expect(new TextSearch('Pod', {}).foundIn({ object, value }, KEY)).toBe('kind');
  });

  it('names the field in the version that is printed', () => {
    const event = encodeEnvelope('v1', 'Event', concatBytes(metadata, field(4, 'Back-off')));
    expect(foundIn(event, 'Back-off')).toBe('message');
    expect(foundIn(event, 'Back-off', { group: 'events.k8s.io' })).toBe('note');
  });

  it('matches the keys of maps, but no field names or field sets', () => {
    const [, value] = [...storedPods(1)][0]!;
    expect(foundIn(value, 'io/instance')).toBe('metadata.labels["app.kubernetes.io/instance"]');
    expect(foundIn(value, 'containers')).toBe('');
    expect(foundIn(value, 'f:spec')).toBe('');
    expect(foundIn(widget('{"hosts":{"db.example":5432}}'), 'db.ex')).toBe(
      'spec.hosts["db.example"]',
    );
    for (const text of ['543', 'metadata', 'name', 'kind', '0']) {
      expect(foundIn(widget('5432'), text)).toBe('');
    }
  });

  it('finds a number that equals the text, however it is stored', () => {
    const port = pod(field(6, new BinaryWriter().tag(3, WireType.Varint).int32(5432).finish()));
    expect(foundIn(port, '5432')).toBe('spec.containers[0].ports[0].containerPort');
    expect(foundIn(port, '543')).toBe('');
    expect(foundIn(widget('[1, 5.432e3]'), '5432')).toBe('spec[1]');
    for (const text of ['-7', '0.5', '9007199254740993']) {
      expect(foundIn(widget(text), text)).toBe('spec');
    }
    expect(foundIn(widget('true'), 'true')).toBe('');
  });

  it('rules out JSON that lacks a number or a text without printing it', () => {
    const isAbsent = (spec: string, text: string) =>
      new StoredText(text, {}).isAbsentFrom(decodeObject(widget(spec), fields));
    expect([isAbsent('"5e3"', '5000'), isAbsent('5e3', 'redis')]).toEqual([true, true]);
  });

  it('finds no number in a masked value', () => {
    const value = utf8('{"apiVersion":"v1","kind":"Secret","data":{"pin":5432},"pin":5432}');
    const object = decodeObject(value, fields, undefined, 'metadata');
    expect(new TextSearch('5432', {}).foundIn({ object, value }, KEY)).toBe('');
  });

  it('names a real field before the last-applied annotation and managedFields', () => {
    const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': 'old new' };
    const metadata = { annotations, managedFields: [{ manager: 'helm new' }] };
    const value = utf8(JSON.stringify({ apiVersion: 'a.io/v1', kind: 'A', metadata, spec: 'new' }));
    expect(foundIn(value, 'new')).toBe('spec');
    expect(foundIn(value, 'old')).toContain('last-applied-configuration');
  });

  it('skips the field sets of an object that is stored as JSON', () => {
    const managedFields = [{ manager: 'helm', fieldsV1: { 'f:spec': {} } }];
    const value = utf8(
      JSON.stringify({ apiVersion: 'a.io/v1', kind: 'A', metadata: { managedFields } }),
    );
    expect(foundIn(value, 'f:spec')).toBe('');
    expect(foundIn(value, 'helm')).toBe('metadata.managedFields[0].manager');
  });

  it("finds an escaped default in a definition's schema, but no field name there", () => {
    const property = field(
      29,
      field(1, 'hosts'),
      field(2, field(24, field(1, field(8, field(1, '"a\\u003cb"'))))),
    );
    const spec = field(2, field(7, field(4, field(1, property))));
    const value = encodeEnvelope('apiextensions.k8s.io/v1', 'CustomResourceDefinition', spec);
    expect(foundIn(value, 'a<b')).toBe(
      'spec.versions[0].schema.openAPIV3Schema.properties.hosts.items.default',
    );
    expect(foundIn(value, 'default')).toBe('');
  });

  it('finds the text of an unknown field, but not its number', () => {
    const value = pod(field(900, 'sidecar.example'));
    expect(foundIn(value, 'sidecar.ex')).toBe('spec.containers[0].x-undecoded.900');
    expect(foundIn(value, '900')).toBe('');
  });

  it("counts another kind under a Secret's key as masked, and a damaged object as damaged", () => {
    const search = new TextSearch('hidden', {});
    const matches = (value: Uint8Array, key: Uint8Array): boolean =>
      search.matches({ object: decodeObject(value, fields, undefined, 'metadata'), value }, key);
    expect(matches(widget('"hidden"'), utf8('/registry/secrets/web/a'))).toBe(false);
    expect(matches(pod(field(1, 'hidden'), Uint8Array.of(18, 9)), KEY)).toBe(false);
    expect(search.takeUnsearched()).toEqual({ masked: 1, encrypted: 0, damaged: 1 });
  });

  it.each(['10.0.0.1', 'postgres'])(
    'drops a valid object without %s by its bytes, but no damaged one',
    (text) => {
      const search = new TextSearch(text, {});
      const decoder = objectDecoder(fields, false, { apiVersion: 'v1', kind: 'Pod' });
      const rejects = decoder.rejecter!({ label: undefined, field: undefined, search })!;
      const values = [pod(field(2, 'nginx')), pod(field(2, text)), pod(Uint8Array.of(18, 9))];
      expect(values.map((value) => rejects(value, 0, value.length))).toEqual([true, false, false]);
    },
  );
});

/** The strings and numbers of the printed JSON, with their paths. */
function printedStrings(json: unknown, path = ''): (readonly [string, string | number | bigint])[] {
  if (/^\.metadata\.resourceVersion$|\.fieldsV1$/.test(path)) return [];
  if (typeof json === 'number' || typeof json === 'bigint') return [[path.slice(1), json]];
  if (typeof json === 'string') return [[path.slice(1), json.replace(/\(masked\)$/, '')]];
  if (Array.isArray(json)) return json.flatMap((each, i) => printedStrings(each, `${path}[${i}]`));
  return Object.entries(json ?? {}).flatMap(([name, each]) =>
    printedStrings(each, path + (/^[\w-]+$/.test(name) ? `.${name}` : `[${JSON.stringify(name)}]`)),
  );
}

describe('a search and the printed JSON', () => {
  const values = [
    ...objects.flatMap((each) => [protobufOf(each), jsonOf(each)]),
    ...[...storedPods(2)].map(([, value]) => value),
    ...ENCODED.map(([, value]) => value),
  ];
  const printed = values.map((value) => {
    const whole = toPrintable(decodeObject(value, fields), { key: KEY, modRevision: 7n }).value;
    const text = jsonText(whole, 'compact', 'kubectl');
    // JSON.parse would round integers above 2^53.
    return { value, strings: printedStrings(parse(text, { intAsBigInt: true })) };
  });
  const anyPrinted = fc.constantFrom(...printed);

  it('agree on any part of any string, in its own object and in another', async () => {
    const property = fc.property(
      anyPrinted,
      anyPrinted,
      fc.tuple(fc.nat(), fc.nat(), fc.integer({ min: 1, max: 30 })),
      (own, other, [index, start, length]) => {
        const texts = own.strings.map(([, text]) => String(text)).filter((text) => text !== '');
        const whole = texts[index % texts.length]!;
        const text = whole.slice(start % whole.length).slice(0, length);
        for (const { value, strings } of [own, other]) {
          const paths = strings
            .filter(([, each]) =>
              typeof each === 'string' ? each.includes(text) : String(each) === text,
            )
            .map(([path]) => path);
          const inValue =
            paths.find((path) => !/managedFields|last-applied/.test(path)) ?? paths[0] ?? '';
          const found = foundIn(value, text);
          if (found === inValue) continue;
          // Otherwise, the text is in a key that comes first.
          const [, name, quoted] = /(?:([\w-]+)|\[("(?:[^"\\]|\\.)*")\])$/.exec(found) ?? [];
          expect(name ?? JSON.parse(quoted ?? '""')).toContain(text);
        }
      },
    );
    await fc.assert(property, runs(500, 10_000));
  });

  it('agree on any part of the base64 of a binary field, known or not', async () => {
    const anyBytes = fc.uint8Array({ maxLength: 20 });
    const property = fc.property(anyBytes, fc.nat(), fc.nat(15), (rest, start, length) => {
      // With this first byte, the bytes are neither text nor a message.
      const bytes = Uint8Array.of(0xff, ...rest);
      const whole = Buffer.from(bytes).toString('base64');
      const text = whole.slice(start % whole.length).slice(0, length + 1);
      const map = encodeEnvelope('v1', 'ConfigMap', entry(3, 'logo', bytes));
      for (const value of [pod(field(90, bytes)), pod(field(900, bytes)), map]) {
        expect(foundIn(value, text)).not.toBe('');
      }
    });
    await fc.assert(property, runs(300, 10_000));
  });

  it('agree on any text in a custom resource, however JSON escapes it', async () => {
    const anyText = fc.string({ unit: 'grapheme', minLength: 1 });
    const escape = (unit: string): string =>
      `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
    const property = fc.property(anyText, fc.boolean(), (text, escapesAll) => {
      const json = escapesAll ? `"${text.split('').map(escape).join('')}"` : JSON.stringify(text);
      expect(foundIn(widget(json), text)).not.toBe('');
    });
    await fc.assert(property, runs(200, 5000));
  });
});

it('finds a text in the key of a plain value, but prefers the value', () => {
  const search = new TextSearch('web', {});
  const find = (value: string) => search.foundIn({ object: undefined, value: utf8(value) }, KEY);
  expect([find('a'), find('web')]).toEqual(['key', 'value']);
});
