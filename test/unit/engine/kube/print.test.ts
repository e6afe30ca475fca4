import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { parse, stringify } from 'yaml';
import { concatBytes, utf8 } from '#common/cluster/bytes';
import { cellText } from '#common/text/escape';
import { DecodeError } from '#engine/kube/decode/errors';
import { parseJsonObject } from '#engine/kube/decode/jsonText';
import { decodeObject } from '#engine/kube/decode/object';
import { metadataFields } from '#engine/kube/fields/selectableFields';
import { compactJson, indentedJson } from '#engine/kube/print/json';
import { toPrintable, UNDECODED_WARNING } from '#engine/kube/print/printable';
import { MASK } from '#engine/kube/print/secrets';
import { encodeEnvelope, encodeObjectMeta } from '#test/objects/encode';
import { runs } from '#test/testSize';
import { jsonOf, objects, protobufOf } from './fixtures';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import type { StoredObject } from '#engine/kube/decode/storedObject';

const modRevision = 9007199254740995n;

function print(value: Uint8Array, reveal = false, key = '/registry/things/a', asStored = false) {
  const options = { modRevision, reveal, key: utf8(key), asStored };
  return toPrintable(decodeObject(value, metadataFields(true), undefined, 'metadata'), options);
}

function fixture(kind: string, name: string) {
  return objects.find((object) => object.kind === kind && object.name === name)!;
}

function metadataOf(value: JsonObject): Record<string, unknown> {
  return value['metadata'] as Record<string, unknown>;
}

describe('protobuf objects', () => {
  it.each(objects.map((object) => [`${object.kind} ${object.name}`, object] as const))(
    'print %s as upstream does',
    (_, object) => {
      // The fixtures come from upstream's encoder, which adds no defaults.
      const printed = print(protobufOf(object), true, undefined, true);
      const upstream = parseJsonObject(jsonOf(object));
      const metadata = { ...metadataOf(upstream), resourceVersion: String(modRevision) };
      expect(printed).toEqual({ value: { ...upstream, metadata } });
    },
  );

  it('show fields of other kinds by number, nested ones too', () => {
    const spec = field(2, concatBytes(field(3, utf8('10.2.0.1')), field(1, field(3, utf8('x')))));
    const { value, warning } = print(encodeEnvelope('example.com/v1', 'Odd', spec));
    expect(Object.keys(value)).toEqual(['apiVersion', 'kind', 'metadata', 'x-undecoded']);
    expect(warning).toBe(UNDECODED_WARNING);
    expect(value['x-undecoded']).toEqual({ '2': { '1': { '3': 'x' }, '3': '10.2.0.1' } });
  });

  it('show integers exactly, text as text, other bytes as base64', () => {
    const data = new BinaryWriter();
    data.tag(2, WireType.Varint).int64('9223372036854775807');
    data.tag(3, WireType.Varint).int64(-1);
    data.tag(4, WireType.LengthDelimited).string('hi');
    data.tag(4, WireType.LengthDelimited).string('two\nlines');
    data.tag(5, WireType.LengthDelimited).bytes(Uint8Array.of(0xff, 0xfe));
    data.tag(6, WireType.Bit32).fixed32(7);
    data.tag(7, WireType.Bit64).fixed64(8);
    data.tag(8, WireType.LengthDelimited).string('\ntext');
    const raw = concatBytes(field(1, encodeObjectMeta({ name: 'a' })), data.finish());
    const { value } = print(encodeEnvelope('example.com/v1', 'Odd', raw));
    expect(value['x-undecoded']).toEqual({
      '2': '9223372036854775807',
      '3': -1,
      '4': ['hi', 'two\nlines'],
      '5': '//4=',
      '6': 7,
      '7': 8,
      '8': '\ntext',
    });
  });

  it('keep unknown metadata fields under x-undecoded', () => {
    const meta = concatBytes(encodeObjectMeta({ name: 'a' }), field(77, utf8('x')));
    for (const kind of ['ConfigMap', 'Odd']) {
      const { value } = print(encodeEnvelope('v1', kind, field(1, meta)));
      expect(metadataOf(value)['x-undecoded']).toEqual({ '77': 'x' });
    }
  });

  it('say where metadata is damaged, and keep what was read', () => {
    const owner = field(13, concatBytes(field(1, utf8('Job')), Uint8Array.of(0x18)));
    const meta = concatBytes(encodeObjectMeta({ name: 'a' }), owner, field(14, utf8('hold')));
    const stored = encodeEnvelope('v1', 'Odd', field(1, encodeObjectMeta({ name: 'a' })));
    const object = decodeObject(stored, metadataFields(true));
    const bytes = encodeEnvelope('v1', 'Odd', field(1, meta));
    const damaged: StoredObject = {
      apiVersion: 'v1',
      kind: 'Odd',
      encoding: 'protobuf',
      metadata: object.metadata,
      fields: object.fields,
      value: bytes,
    };
    const { value, damage } = toPrintable(damaged, { modRevision, key: utf8('/a') });
    expect(damage).toBe(
      'metadata.ownerReferences[0].name: proto: wrong wireType = 0 for field Name',
    );
    expect(value['x-damaged']).toEqual([damage]);
    expect(metadataOf(value)).toMatchObject({ finalizers: ['hold'] });
  });

  it('print or throw a DecodeError, whatever the bytes', async () => {
    const nest = (depth: number): Uint8Array => {
      let bytes: Uint8Array = Uint8Array.of(8, 1);
      for (let i = 0; i < depth; i++) bytes = field(2, bytes);
      return bytes;
    };
    print(encodeEnvelope('v1', 'Deep', nest(3000)));
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), fc.boolean(), (bytes, inMeta) => {
        const raw = inMeta ? field(1, bytes) : bytes;
        for (const kind of ['Pod', 'Secret']) {
          try {
            indentedJson(print(encodeEnvelope('v1', kind, raw)).value);
          } catch (error) {
            expect(error).toBeInstanceOf(DecodeError);
          }
        }
      }),
      runs(200, 2000),
    );
  });
});

function field(number: number, bytes: Uint8Array): Uint8Array {
  return new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(bytes).finish();
}

describe('JSON objects', () => {
  it.each(['', '{}'])('get the type of their resource when %j has none', (text) => {
    const pod = { apiVersion: 'v1', kind: 'Pod' };
    const object = decodeObject(utf8(text), metadataFields(true), pod);
    const { value } = toPrintable(object, { modRevision: 5n, key: utf8('/registry/pods/a/b') });
    expect(value).toEqual({ ...pod, metadata: { resourceVersion: '5' } });
  });

  it('print whole, with the revision as resourceVersion and no warning', () => {
    const text =
      '{"apiVersion":"example.com/v1","kind":"W","metadata":{"name":"a"},"big":9007199254740993,"f":1.5}';
    const { value, warning } = print(utf8(text));
    expect(warning).toBeUndefined();
    expect(metadataOf(value)).toEqual({ name: 'a', resourceVersion: '9007199254740995' });
    expect(indentedJson(value)).toContain('"big": 9007199254740993');
    expect(stringify(value)).toContain('big: 9007199254740993');
  });

  it('print as JSON.stringify does', async () => {
    await fc.assert(
      fc.property(fc.json(), (text) => {
        const value = JSON.parse(text) as JsonObject;
        expect(indentedJson(value)).toBe(JSON.stringify(value, null, 2));
        expect(compactJson(value)).toBe(JSON.stringify(value));
        expect(compactJson([1n, value])).toBe(JSON.stringify([1, value]));
      }),
    );
  });

  it('refuse nesting that is too deep to print', () => {
    const deep = `{"apiVersion":"v1","kind":"W","a":${'['.repeat(9000)}${']'.repeat(9000)}}`;
    expect(() => print(utf8(deep))).toThrow('nested too deeply');
  });

  it('keep keys named __proto__', () => {
    const text =
      '{"apiVersion":"v1","kind":"W","metadata":{"labels":{"__proto__":"x"}},"__proto__":{"a":1}}';
    const { value } = print(utf8(text));
    expect(Object.getPrototypeOf(value)).toBe(Object.prototype);
    expect(parse(stringify(value))).toHaveProperty(['metadata', 'labels']);
    expect(indentedJson(value)).toContain('"__proto__": {');
  });
});

describe('secrets', () => {
  const leaks = [
    'PRIVATE',
    'hunter2',
    'c2VjcmV0',
    Buffer.from('PRIVATE').toString('base64'),
    'AAH/',
  ];

  it.each(['token', 'plain'])('hide the values of %s in both forms', (name) => {
    const secret = fixture('Secret', name);
    for (const value of [protobufOf(secret), jsonOf(secret)]) {
      const text = indentedJson(print(value).value);
      for (const leak of leaks) expect(text).not.toContain(leak);
      expect(text).toContain(MASK);
      expect(text).toContain(name === 'token' ? 'tls.key' : 'password');
      const shown = indentedJson(print(value, true).value);
      expect(shown).not.toContain(MASK);
    }
  });

  it('reveal them when asked', () => {
    const shown = indentedJson(print(protobufOf(fixture('Secret', 'token')), true).value);
    expect(shown).toContain(Buffer.from('PRIVATE').toString('base64'));
    expect(shown).toContain('c2VjcmV0');
  });

  it('keep their type and the names of values and annotations', () => {
    const { value } = print(protobufOf(fixture('Secret', 'token')));
    expect(value).toMatchObject({ type: 'kubernetes.io/tls', data: { 'tls.key': MASK } });
    expect(metadataOf(value)['annotations']).toMatchObject({ note: MASK });
    expect(metadataOf(value)['managedFields']).toHaveLength(1);
  });

  it.each([
    '{"apiVersion":"v1","kind":"Secret","data":"oops-secret"}',
    '{"apiVersion":"v1","kind":"Secret","Data":{"a":"oops-secret"}}',
    '{"apiVersion":"v1","kind":"Secret","data":{"a":{"b":"oops-secret"}}}',
  ])('hide malformed data: %s', (text) => {
    expect(indentedJson(print(utf8(text)).value)).not.toContain('oops-secret');
  });

  it('report only the path of a damaged field, unless revealed', () => {
    const raw = concatBytes(field(1, encodeObjectMeta({ name: 'a' })), field(2, utf8('\x0a\x7fk')));
    const object = decodeObject(
      encodeEnvelope('v1', 'Secret', raw),
      metadataFields(true),
      undefined,
      'metadata',
    );
    const options = { modRevision, key: utf8('/registry/secrets/a/a') };
    expect(toPrintable(object, options).damage).toBe('data: damaged');
    expect(toPrintable(object, { ...options, reveal: true }).damage).toBe('data: unexpected EOF');
  });

  it.each(['v1', 'v2'])('never show damaged protobuf data in version %s', (apiVersion) => {
    const entry = field(2, concatBytes(Uint8Array.of(0x0a, 0x7f), utf8('oops-secret')));
    const number = new BinaryWriter().tag(4, WireType.Varint).int32(5150).finish();
    const raw = concatBytes(
      field(1, encodeObjectMeta({ name: 'a' })),
      entry,
      number,
      field(9, utf8('oops-secret')),
    );
    const text = indentedJson(print(encodeEnvelope(apiVersion, 'Secret', raw)).value);
    expect(text).not.toContain('oops-secret');
    expect(text).not.toContain('5150');
  });
});

describe('an object of another kind that may hold a Secret', () => {
  const meta = { name: 'a', namespace: 'web', labels: { l: 'hunter2' } };
  const json = (kind: string, namespace = 'web'): Uint8Array =>
    utf8(
      JSON.stringify({
        apiVersion: 'v1',
        kind,
        metadata: { ...meta, namespace },
        data: { password: 'hunter2' },
        type: 'hunter2',
        hunter: ['hunter2', 5],
      }),
    );
  const protobuf = encodeEnvelope(
    'v1',
    'Opaque',
    concatBytes(
      field(1, encodeObjectMeta({ ...meta, labels: Object.entries(meta.labels) })),
      field(3, utf8('hunter2')),
    ),
  );

  it.each([
    '/registry/secrets/web/a',
    '/registry/example.com/secrets/web/a',
    '/registry/secrets/a',
    '/other/store/secrets/web/a',
  ])('is masked except for its name and namespace under %s', (key) => {
    for (const value of [json('ConfigMap'), json('secret'), protobuf]) {
      const shown = print(value, false, key).value;
      expect(indentedJson(shown)).not.toContain('hunter2');
      expect(metadataOf(shown)).toMatchObject({ name: 'a', namespace: 'web', labels: MASK });
      expect(indentedJson(print(value, true, key).value)).toContain('hunter2');
    }
  });

  it.each(['SecretList', 'List'])('is masked under any key if it is a %s', (kind) => {
    const raw = concatBytes(field(1, new Uint8Array()), field(2, utf8('hunter2')));
    const items = [{ kind: 'Secret', data: { password: 'hunter2' } }];
    const list = utf8(JSON.stringify({ apiVersion: 'v1', kind, metadata: {}, items }));
    for (const value of [list, encodeEnvelope('v1', kind, raw)]) {
      const key = '/registry/example.com/things/web/a';
      const shown = print(value, false, key).value;
      expect(shown).toMatchObject({ kind });
      expect(indentedJson(shown)).not.toContain('hunter2');
      if (value === list) expect(indentedJson(print(value, true, key).value)).toContain('hunter2');
    }
  });

  it('is not masked only because its namespace is named secrets', () => {
    const value = json('ConfigMap', 'secrets');
    expect(indentedJson(print(value, false, '/registry/secrets/secrets/a').value)).not.toContain(
      'hunter2',
    );
    expect(indentedJson(print(value, false, '/registry/secrets/a').value)).not.toContain('hunter2');
    const shown = print(value, false, '/registry/configmaps/secrets/a').value;
    expect(indentedJson(shown)).toContain('hunter2');
    const foreign = print(json('ConfigMap'), false, '/registry/configmaps/secrets/a').value;
    expect(indentedJson(foreign)).not.toContain('hunter2');
  });
});

describe('cellText', () => {
  it.each([
    ['plain ü 漢 😀', 'plain ü 漢 😀'],
    ['a\nb\tc\r', 'a\\nb\\tc\\r'],
    ['\x1b[31mred', '\\x1b[31mred'],
    ['\u009b31m', '\\x9b31m'],
    ['abc\u202edcb', 'abc\\u202edcb'],
    ['\u2028\u2066\u200b', '\\u2028\\u2066\\u200b'],
    ['\ud800', '\\ud800'],
    ['\u{e0041}', '\\u{e0041}'],
    ['\0', '\\x00'],
  ])('%j', (text, shown) => {
    expect(cellText(text)).toBe(shown);
  });
});
