import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { DecodeError } from '#engine/kube/decode/errors';
import { decodeObject } from '#engine/kube/decode/object';
import { metadataFields, selectableFieldsOf } from '#engine/kube/fields/selectableFields';
import { concatBytes, utf8 } from '#common/cluster/bytes';
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import type * as counted from '#engine/kube/decode/object';
import { stepCounter } from '../../../support/countSteps';
import { encodeEnvelope, encodeObjectMeta } from '#test/objects/encode';
import { bySize, runs } from '#test/testSize';
import { damaged, jsonOf, type ObjectFixture, objects, protobufOf } from '../fixtures';
import type { StoredObject } from '#engine/kube/decode/storedObject';

const steps = stepCounter<typeof counted>('server/engine/kube/decode/object.ts');

function selectable(fixture: ObjectFixture) {
  return selectableFieldsOf(fixture, 'metadata.namespace' in fixture.fields);
}

function attributes(object: StoredObject) {
  return {
    apiVersion: object.apiVersion,
    kind: object.kind,
    name: object.metadata.name,
    namespace: object.metadata.namespace,
    uid: object.metadata.uid,
    labels: new Map(object.metadata.labels),
    fields: new Map(object.fields),
    creationTimestamp: object.metadata.creationTimestamp,
    deletionTimestamp: object.metadata.deletionTimestamp,
    generation: object.metadata.generation?.toString(),
  };
}

function expected(fixture: ObjectFixture) {
  return {
    apiVersion: fixture.apiVersion,
    kind: fixture.kind,
    name: fixture.name,
    namespace: fixture.namespace,
    uid: fixture.uid,
    labels: new Map(Object.entries(fixture.labels)),
    fields: new Map(Object.entries(fixture.fields)),
    creationTimestamp: fixture.creationTimestamp,
    deletionTimestamp: fixture.deletionTimestamp,
    generation: fixture.generation,
  };
}

/**
 * Decodes and reads every lazy part. Returns the message of a `DecodeError`; throws other errors.
 */
function outcome(value: Uint8Array, fixture: ObjectFixture): string | StoredObject {
  try {
    const object = decodeObject(value, selectable(fixture));
    expect(object.fields.has('metadata.name')).toBe(true);
    return object;
  } catch (error) {
    if (error instanceof DecodeError) return error.message;
    throw error;
  }
}

describe('objects written by upstream', () => {
  it.each(objects.map((fixture) => [`${fixture.kind} ${fixture.name}`, fixture] as const))(
    'reads the attributes of %s from protobuf and from JSON',
    (_, fixture) => {
      const want = expected(fixture);
      expect(attributes(decodeObject(protobufOf(fixture), selectable(fixture)))).toEqual(want);
      expect(attributes(decodeObject(jsonOf(fixture), selectable(fixture)))).toEqual(want);
    },
  );

  it('covers every kind with selectable fields of its own', () => {
    const kinds = new Set(objects.map((fixture) => fixture.kind));
    const wanted = ['Pod', 'Node', 'Event', 'Secret', 'Service', 'Namespace', 'ReplicaSet'];
    for (const kind of [...wanted, 'ReplicationController', 'Job', 'CertificateSigningRequest']) {
      expect(kinds).toContain(kind);
    }
  });
});

describe('damaged protobuf', () => {
  it('fails with the upstream error, or reads the same name as upstream', () => {
    let failures = 0;
    for (const [index, cut, at, byte, error, name] of damaged) {
      const fixture = objects[index]!;
      const whole = protobufOf(fixture);
      if (cut === 0) whole[at] = byte;
      const value = cut === 0 ? whole : whole.slice(0, cut);
      let got: string;
      try {
        got = `name ${decodeObject(value, metadataFields(true), fixture).metadata.name}`;
      } catch (thrown) {
        got = (thrown as Error).message;
        failures++;
      }
      const lossy = Buffer.from(name).toString();
      // Our messages replace invalid UTF-8 bytes with U+FFFD.
      const text = error.replace(/\\x[89a-f]./g, '\ufffd');
      expect(got, JSON.stringify([index, cut, at, byte])).toBe(
        text === '' ? `name ${lossy}` : text,
      );
    }
    expect(failures).toBeGreaterThan(400);
  });

  it('gives an object or a DecodeError at every truncation', () => {
    for (const fixture of objects) {
      const value = protobufOf(fixture);
      for (let length = 0; length < value.length; length++) {
        outcome(value.subarray(0, length), fixture);
      }
    }
    expect(outcome(protobufOf(objects[0]!).subarray(0, 4), objects[0]!)).toBe('empty body');
    expect(outcome(new Uint8Array(), objects[0]!)).toBe('empty data');
  });

  const magics = [[0x6b, 0x38, 0x73, 0], [0xd9, 0xd9, 0xf7], [0x7b], [], [...utf8('k8s:enc:')]];
  it('throws only DecodeError, whatever follows the magic bytes', async () => {
    const some = fc.uint8Array({ maxLength: 300 });
    await fc.assert(
      fc.property(
        fc.constantFrom(...magics),
        some,
        fc.constantFrom(...objects),
        (magic, rest, fixture) => {
          outcome(concatBytes(Uint8Array.from(magic), rest), fixture);
          outcome(encodeEnvelope('v1', fixture.kind, rest), fixture);
        },
      ),
      runs(300, 3000),
    );
  });
});

describe('protobuf merge rules', () => {
  const field = (number: number, bytes: Uint8Array) =>
    new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(bytes).finish();

  it('merges repeated messages, replaces scalars, merges maps by key', () => {
    const first = encodeObjectMeta({
      name: 'a',
      namespace: 'n',
      labels: [
        ['x', '1'],
        ['y', '2'],
      ],
    });
    const second = new BinaryWriter().tag(1, WireType.LengthDelimited).string('b').finish();
    const entry = new BinaryWriter().tag(1, WireType.LengthDelimited).string('x').finish();
    const raw = concatBytes(field(1, first), field(1, concatBytes(second, field(11, entry))));
    const { metadata } = decodeObject(encodeEnvelope('v1', 'ConfigMap', raw), metadataFields(true));
    expect(metadata.name).toBe('b');
    expect(metadata.namespace).toBe('n');
    expect([...metadata.labels]).toEqual([
      ['x', ''],
      ['y', '2'],
    ]);
  });

  it('keeps the first element of a list whose message comes in several parts', () => {
    const ip = (text: string) => field(3, field(12, field(1, utf8(text))));
    const raw = concatBytes(ip('10.0.0.1'), field(3, field(1, utf8('Running'))), ip('10.0.0.2'));
    const pods = selectableFieldsOf({ group: '', resource: 'pods' }, true);
    const { fields } = decodeObject(encodeEnvelope('v1', 'Pod', raw), pods);
    expect(fields.get('status.podIP')).toBe('10.0.0.1');
  });

  it('skips unknown fields and groups', () => {
    const group = Uint8Array.of(0xa3, 0x06, 0x08, 0x01, 0xa4, 0x06);
    const raw = concatBytes(group, field(1, encodeObjectMeta({ name: 'a' })), field(99, utf8('z')));
    const object = decodeObject(encodeEnvelope('v1', 'ConfigMap', raw), metadataFields(true));
    expect(object.metadata.name).toBe('a');
  });
});

describe('an object that does not name its type', () => {
  const pod = { apiVersion: 'v1', kind: 'Pod' };
  const read = (value: Uint8Array, item?: typeof pod) =>
    decodeObject(value, metadataFields(true), item);
  const untyped: [string, Uint8Array][] = [
    ['an empty value', new Uint8Array()],
    [
      'protobuf without a kind',
      Uint8Array.of(0x6b, 0x38, 0x73, 0, 10, 4, 10, 2, 0x76, 0x31, 18, 0),
    ],
    ['an empty JSON object', utf8('{}')],
    ['JSON with a version alone', utf8('{"apiVersion":"v1"}')],
  ];

  it.each(untyped)('gets the item type of a built-in list: %s', (_, value) => {
    expect(read(value, pod)).toMatchObject(pod);
    expect(read(value, pod).fields.get('metadata.name')).toBe('');
    expect(() => read(value)).toThrow(DecodeError);
  });

  it('keeps its labels', () => {
    const text = '{"apiVersion":"v1","metadata":{"name":"untyped","labels":{"app":"web"}}}';
    expect([...read(utf8(text), pod).metadata.labels]).toEqual([['app', 'web']]);
  });
});

describe('an object whose type differs from the item type of the list', () => {
  const item = { apiVersion: 'apps/v1', kind: 'Deployment' };
  const read = (apiVersion: string, kind: string) =>
    decodeObject(encodeEnvelope(apiVersion, kind, new Uint8Array()), metadataFields(true), item);

  it('may have another version', () => {
    expect(read('apps/v1beta1', 'Deployment').apiVersion).toBe('apps/v1beta1');
    expect(read('extensions/v1beta1', 'Deployment').apiVersion).toBe('extensions/v1beta1');
  });

  it('is unreadable when it has another kind, as an API server cannot convert it', () => {
    const text = 'a StatefulSet is stored in place of a Deployment';
    expect(() => read('apps/v1', 'StatefulSet')).toThrow(new DecodeError(text));
  });
});

describe('JSON', () => {
  const read = (text: string) => decodeObject(utf8(text), metadataFields(true));
  const head = '"apiVersion":"example.com/v1","kind":"Widget"';
  const builtIn = '"apiVersion":"v1","kind":"ConfigMap"';

  it('reads a built-in type from keys in any case, using the last one', () => {
    const text = '{"apiVersion":"apps/v1","KIND":"ConfigMap","ApiVersion":"v1","kind":null}';
    expect(read(text)).toMatchObject({ apiVersion: 'v1', kind: 'ConfigMap' });
  });

  it('reads a custom type only from the exact keys', () => {
    expect(() => read('{"apiVersion":"example.com/v1","Kind":"Widget"}')).toThrow(
      "'kind' is missing",
    );
    expect(() => read('{"ApiVersion":"example.com/v1","kind":"Widget"}')).toThrow(
      "'apiVersion' is missing",
    );
    expect(() => read(`{${head},"KIND":1}`)).toThrow('kind must be a string');
    expect(read(`{${head},"ApiVersion":"v1","KIND":"Pod"}`)).toMatchObject({
      apiVersion: 'example.com/v1',
      kind: 'Widget',
    });
  });

  it('keeps int64 exact, uses the last duplicate, and allows __proto__ as a label', () => {
    const { metadata } = read(
      ` {${head},"metadata":{"name":"a","name":"b","generation":9223372036854775807,` +
        '"labels":{"__proto__":"p","constructor":"c"}}}',
    );
    expect(metadata.generation).toBe(9223372036854775807n);
    expect(metadata.name).toBe('b');
    expect(metadata.namespace).toBe('');
    expect([...metadata.labels]).toEqual([
      ['__proto__', 'p'],
      ['constructor', 'c'],
    ]);
  });

  it.each([
    ['"metadata":{"name":"a","labels":{"app":"web"}},"metadata":{"namespace":"x"}', 'a x app=web'],
    [
      '"metadata":{"name":"a","name":null,"labels":{"app":"web"},"labels":{"b":"1"}}',
      'a app=web b=1',
    ],
    ['"metadata":{"name":"a","labels":{"app":"web"},"labels":null}', 'a'],
    [
      '"metadata":{"name":"a","labels":{"app":"web"}},"metadata":{"labels":null,"labels":{"b":"1"}}',
      'a b=1',
    ],
    ['"metadata":{"name":"a","labels":{"app":"web"}},"metadata":{"labels":null,"labels":{}}', 'a'],
    ['"metadata":{"name":"a"},"metadata":null,"metadata":{"namespace":"x"}', 'a x'],
    ['"metadata":{"name":"a","labels":{"app":"web","app":null}}', 'a app='],
    ['"metadata" : {"name":"a"}, "metadata" : null', 'a'],
    ['"metadata":{"name":"a","name":"b"},"data":{"x":"\\":"}', 'b'],
  ])('merges duplicate members of a built-in kind as Go does: %s', (members, text) => {
    const { metadata } = read(`{${builtIn},${members}}`);
    const labels = [...metadata.labels].map((label) => label.join('='));
    const parts = [metadata.name, metadata.namespace, ...labels];
    expect(parts.filter((part) => part !== '').join(' ')).toBe(text);
  });

  it.each([
    ['"podIPs":[{"ip":"1"}],"podIPs":null', ''],
    ['"podIPs":[{"ip":"1"}],"podIPs":[{}]', '1'],
    ['"podIPs":[{"ip":"1"}],"podIPs":[null]', '1'],
    ['"podIPs":[{"ip":"1"}],"podIPs":[],"podIPs":[{}]', ''],
    ['"podIPs":[{"ip":"2"},{"ip":"1"}],"podIPs":[{"ip":"3"}],"podIPs":[{},{}]', '3'],
    ['"podIPs":[{"ip":"1"}]},"status":{"podIPs":[],"podIPs":[{}]', ''],
    ['"podIPs":[{"ip":"1"}]},"status":{"podIPs":null,"podIPs":[{}]', ''],
    ['"podIPs":[{"ip":"1"}]},"status":{"podIPs":[{"ip":"2"}],"podIPs":[{}]', '2'],
  ])('decodes a duplicate list into the existing elements: %s', (status, ip) => {
    const pods = selectableFieldsOf({ group: '', resource: 'pods' }, true);
    const text = `{"apiVersion":"v1","kind":"Pod","status":{${status}}}`;
    expect(decodeObject(utf8(text), pods).fields.get('status.podIP')).toBe(ip);
  });

  it.each([
    `{${builtIn},"data":{"p":TOPSECRET}}`,
    `{${builtIn},"data":{"p":"TOPSECRET}}`,
    `{${builtIn},"data":{"p":"TOPSECRET\\q"}}`,
    `{${builtIn},"data":{"p":"TOPSECRET\n"}}`,
    `{${builtIn},"data":{"p":9${'0'.repeat(400)}}}`,
    'TOPSECRET',
  ])('does not quote the content in an error: %j', (text) => {
    expect(() => read(text)).toThrow(/^(malformed JSON: [a-z ]+|the value has no .*: it is text)$/);
    try {
      read(text);
    } catch (error) {
      expect(inspect(error, { depth: 9 })).not.toMatch(/TOPS|544f5053|90{10}/);
    }
  });

  it.each([
    ['"metadata":5,"metadata":{}', /metadata must be an object/],
    ['"metadata":{},"metadata":[],"metadata":{}', /metadata must be an object/],
    ['"metadata":{"name":5,"name":"a"}', /metadata\.name must be a string/],
    ['"metadata":{"labels":{"a":5,"a":"b"}}', /labels\["a"\] must be a string/],
    ['"metadata":{"labels":{"a":5},"labels":null}', /labels\["a"\] must be a string/],
    ['"metadata":{"labels":[],"labels":{"a":"b"}}', /metadata\.labels must be an object/],
    ['"metadata":{"generation":1.5,"generation":1}', /generation must be a 64-bit integer/],
    ['"kind":5,"kind":"Pod"', /kind must be a string/],
    ['"spec":5,"spec":{}', /spec has the wrong type/],
    ['"spec":{"nodeName":5},"spec":{"nodeName":"a"}', /spec\.nodeName has the wrong type/],
    ['"status":{"podIPs":[{"ip":5}]},"status":{"podIPs":[{"ip":"1"}]}', /ip has the wrong type/],
    ['"spec":5', /spec has the wrong type/],
    ['"status":{"podIPs":["1"]}', /status\.podIPs\.0 has the wrong type/],
  ])(
    'refuses a value of the wrong type, even if a duplicate replaces it: %s',
    (members, message) => {
      const pods = selectableFieldsOf({ group: '', resource: 'pods' }, true);
      const text = `{"apiVersion":"v1","kind":"Pod",${members}}`;
      expect(() => decodeObject(utf8(text), pods)).toThrow(message);
      expect(() => decodeObject(utf8(text), pods)).toThrow(DecodeError);
    },
  );

  it('decodes duplicate members in linear time', () => {
    const textOf = (count: number): string => {
      const labels = Array.from({ length: count }, (_, i) => `"k${i}":"v"`).join(',');
      const again = Array.from({ length: count }, () => '"metadata":{"labels":{}}').join(',');
      const values = Array.from({ length: 5 * count }, (_, i) => `"a":${i}`).join(',');
      const depth = count / 2;
      const deep = `${'{"b":'.repeat(depth)}{${values}}${'}'.repeat(depth)}`;
      return `{${builtIn},"more":${deep},"metadata":{"labels":{${labels}}},${again}}`;
    };
    const count = bySize(500, 9_000);
    expect(read(textOf(count)).metadata.labels.size).toBe(count);
    const stepsFor = (size: number): number =>
      steps(({ decodeObject: decode }) => decode(utf8(textOf(size)), metadataFields(true)));
    expect(stepsFor(2 * count)).toBeLessThan(2.5 * stepsFor(count));
  });

  it('uses the last duplicate in a custom resource, even in a k8s.io group', () => {
    for (const apiVersion of ['example.com/v1', 'gateway.networking.k8s.io/v1']) {
      const type = `"apiVersion":"${apiVersion}","kind":"Gateway"`;
      const text = `{${type},"metadata":{"name":"a","labels":{"a":"b"}},"metadata":{"name":"b"}}`;
      expect(read(text).metadata).toMatchObject({ name: 'b', labels: new Map() });
      const malformed = `{${type},"metadata":{"name":"a","labels":{"a":1}}}`;
      expect(read(malformed).metadata).toMatchObject({ name: 'a', labels: new Map() });
    }
    const own = '"apiVersion":"networking.k8s.io/v1","kind":"Ingress"';
    expect(() => read(`{${own},"metadata":{"labels":{"a":1}}}`)).toThrow(DecodeError);
  });

  it('does not take metadata from a prototype', () => {
    const { metadata } = read(`{${head},"__proto__":{"metadata":{"name":"evil"}}}`);
    expect(metadata.name).toBe('');
  });

  it.each([
    [`{${builtIn},"metadata":{"labels":{"a":1}}}`, /metadata\.labels\["a"\] must be a string/],
    [`{${head},"metadata":[]}`, /metadata must be an object/],
    [`{${builtIn},"metadata":{"generation":1.5}}`, /generation must be a 64-bit integer/],
    [`{${builtIn},"metadata":{"generation":9223372036854775808}}`, /64-bit integer/],
    [`{${builtIn},"metadata":{"generation":-9223372036854775888}}`, /64-bit integer/],
    [`{${builtIn},"metadata":{"creationTimestamp":"yesterday"}}`, /RFC 3339/],
    [`{${head}`, /^malformed JSON: /],
    ['{"apiVersion":"v1"}', /'kind' is missing/],
    ['{"kind":"Pod"}', /'apiVersion' is missing/],
  ])('refuses %s', (text, message) => {
    expect(() => read(text)).toThrow(DecodeError);
    expect(() => read(text)).toThrow(message);
  });

  it('drops malformed members of a custom resource, as upstream does, and keeps the others', () => {
    const { metadata } = read(
      `{${head},"metadata":{"name":"a","namespace":5,"labels":{"a":1,"b":"x"},"generation":1.5}}`,
    );
    expect(metadata).toMatchObject({ name: 'a', namespace: '', labels: new Map() });
    expect(metadata.generation).toBeUndefined();
  });

  it.each([
    ['-9223372036854775808', -9223372036854775808n],
    ['-9223372036854775888', undefined],
    ['1e18', 1000000000000000000n],
    ['1e21', undefined],
  ])('reads the generation %s of a custom resource as %s', (number, generation) => {
    const { metadata } = read(`{${head},"metadata":{"generation":${number}}}`);
    expect(metadata.generation).toBe(generation);
  });

  it('reads a null label as an empty value, as Go does', () => {
    const { metadata } = read(`{${head},"metadata":{"labels":{"a":null,"b":"x"}}}`);
    expect([...metadata.labels]).toEqual([
      ['a', ''],
      ['b', 'x'],
    ]);
  });

  it('refuses nesting deeper than Kubernetes accepts, without crashing', () => {
    const deep = '[1234567890123456789'.padStart(200_000, '[') + ']'.repeat(199_981);
    expect(() => read(`{${head},"x":${deep}}`)).toThrow(DecodeError);
  });
});

describe('encodings that cannot be read', () => {
  it.each([
    [Uint8Array.of(0xd9, 0xd9, 0xf7, 1), /CBOR, but not an object/],
    [Uint8Array.of(1, 2, 3), /starts with 010203/],
    [utf8('k8s:enc:aescbc:v1:key1:xx'), /encrypted by aescbc/],
  ])('are named in the error', (value, message) => {
    expect(() => decodeObject(value, metadataFields(true))).toThrow(message);
  });
});
