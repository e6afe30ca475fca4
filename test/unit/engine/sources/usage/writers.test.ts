/** Who wrote an object, and the count of these writers. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { originOfValue } from '#engine/sources/usage/cause/origins';
import { UsageTotals } from '#engine/sources/usage/cause/totals';
import { WriterTally } from '#engine/sources/usage/cause/writerTally';
import { encodeEnvelope } from '#test/objects/encode';
import { messageField, varintField } from '#test/objects/wire';

interface Entry {
  readonly manager: string;
  readonly subresource?: string;
  readonly fieldsV1?: object;
}

const field = (number: number, ...parts: (Uint8Array | string)[]): Uint8Array =>
  messageField(number, Buffer.concat(parts.map((part) => Buffer.from(part))));

const wireEntry = ({ manager, subresource = '', fieldsV1 }: Entry): Uint8Array =>
  field(
    17,
    field(1, manager),
    field(2, 'Update'),
    field(3, 'v1'),
    ...(fieldsV1 ? [field(7, field(1, JSON.stringify(fieldsV1)))] : []),
    field(8, subresource),
  );

function metadataOf(value: Uint8Array, resource = 'crates.acme.example') {
  const place = { resource, prefix: '', namespace: 'yard', name: 'a', isOutside: false };
  return originOfValue(place, value).metadata;
}

const writerOfWire = (...entries: Uint8Array[]) =>
  metadataOf(encodeEnvelope('v1', 'Any', field(1, ...entries)))?.writer;

describe('the writer of an object', () => {
  const fields = (count: number) =>
    Object.fromEntries(Array.from({ length: count }, (_, i) => [`f:n${i}`, {}]));
  const entry = (manager: string, part: string, count: number, subresource = ''): Entry => ({
    manager,
    subresource,
    fieldsV1: { [`f:${part}`]: fields(count) },
  });
  const maker = entry('maker', 'spec', 3);

  it.each([
    ['an annotator', [entry('scheduler', 'metadata', 9), maker], 'maker'],
    ['a kubelet', [entry('kubelet', 'status', 9, 'status'), maker], 'maker'],
    ['an autoscaler', [entry('scaler', 'spec', 9, 'scale'), maker], 'maker'],
    ['a status without a subresource', [entry('operator', 'status', 9), maker], 'maker'],
    ['an editor of fewer fields', [entry('editor', 'spec', 2), maker], 'maker'],
    ['an editor of as many fields', [maker, entry('editor', 'spec', 3)], 'maker'],
    ['one with two entries', [maker, entry('helm', 'spec', 2), entry('helm', 'data', 2)], 'helm'],
    [
      'quotes and braces in a name',
      [{ manager: 'keyed', fieldsV1: { 'f:metadata': { 'k:{"a":"}}"}': fields(9) } } }, maker],
      'maker',
    ],
    [
      'content after the metadata',
      [maker, { manager: 'late', fieldsV1: { 'f:metadata': {}, 'f:spec': fields(4) } }],
      'late',
    ],
    ['only metadata', [entry('first', 'metadata', 1), entry('later', 'metadata', 9)], 'first'],
    ['an entry without fields', [{ manager: 'empty' }, maker], 'maker'],
    ['an entry without a name', [entry('', 'spec', 9), maker], 'maker'],
    ['only a subresource', [entry('kubelet', 'status', 9, 'status')], undefined],
    ['no manager', [], undefined],
    ['a very long name', [entry('m'.repeat(500), 'spec', 1)], `${'m'.repeat(128)}…`],
  ])('is the same in JSON and protobuf, beside %s', (_, managedFields, writer) => {
    const json = utf8(JSON.stringify({ metadata: { managedFields, uid: '1' }, spec: {} }));
    expect(metadataOf(json)?.writer).toBe(writer);
    expect(writerOfWire(...managedFields.map(wireEntry))).toBe(writer);
  });

  it('is read from an entry that applies, and past a field of another type', () => {
    expect(writerOfWire(field(17, field(1, 'argo'), varintField(1, 7), field(2, 'Apply')))).toBe(
      'argo',
    );
  });

  it('is found beside an empty field set', () => {
    const empty = field(17, field(1, 'empty'), field(2, 'Update'), field(7));
    expect(writerOfWire(empty, wireEntry(maker))).toBe('maker');
  });

  it.each([
    ['lacks its operation', field(17, field(1, 'hunter2'))],
    ['has a name after its operation', field(17, field(2, 'Update'), field(1, 'hunter2'))],
    ['has the next field in its name', field(17, field(1, 'm\x12hunter2'), field(2, 'Update'))],
  ])('is unknown if its entry %s', (_, damaged) => {
    expect(writerOfWire(damaged)).toBeUndefined();
  });
});

describe('the metadata of a custom object', () => {
  const managedFields = [{ manager: 'maker' }];
  const ownerReferences = [{ kind: 'Dock', name: 'north', uid: '2' }];
  const metadata = { managedFields, ownerReferences, uid: '1' };

  it.each([
    ['sorted fields', { metadata, spec: {} }],
    ['nothing after it', { metadata }],
    [
      'labels after its managers',
      { metadata: { managedFields, labels: { a: 'b' }, ownerReferences } },
    ],
    ['that word in a field before it', { data: { managedFields: 'x' }, metadata }],
  ])('is read with %s', (_, object) => {
    expect(metadataOf(utf8(JSON.stringify(object)))).toMatchObject({
      writer: 'maker',
      owners: [{ name: 'north' }],
    });
  });

  it('is read without parsing what follows it, unless the value is cut off', () => {
    const start = `{"metadata":${JSON.stringify(metadata)},"spec":`;
    expect(metadataOf(utf8(`${start}no JSON}`))?.writer).toBe('maker');
    expect(metadataOf(utf8(`${start}"cut off`))).toBeUndefined();
  });
});

it('finds no value or entry of a damaged Secret in the names of its writers', async () => {
  const [name, value] = ['privatename', 'hunter2hunter2hunter2'];
  const entry = (number: number) => field(number, field(1, name), field(2, value));
  const managers = ['login', 'annotator'].map((manager) =>
    wireEntry({ manager, fieldsV1: { 'f:data': { [`f:${name}`]: {} } } }),
  );
  const secret = Buffer.concat([
    field(1, field(1, 'a'), entry(12), ...managers),
    entry(2),
    entry(2),
  ]);
  const change = fc.tuple(fc.nat(secret.length - 1), fc.nat(255));
  const damages = await fc.sample(fc.array(change, { minLength: 1, maxLength: 3 }), {
    numRuns: 20_000,
  });

  const writers = new Set<string | undefined>();
  for (const damage of damages) {
    const damaged = Buffer.from(secret);
    for (const [at, byte] of damage) damaged[at] = byte;
    writers.add(metadataOf(encodeEnvelope('v1', 'Secret', damaged), 'secrets')?.writer);
  }

  expect(writers).toContain('login');
  expect([...writers].filter((writer) => /hunter|private/.test(writer ?? ''))).toEqual([]);
});

describe('the count of the writers', () => {
  it('is exact for 32 writers, the most bytes first', () => {
    const tally = new WriterTally();
    for (let i = 0; i < 64; i++) tally.add(`m${i % 32}`, 1, 10 + (i % 32));
    expect(tally.counts[0]).toEqual({ writer: 'm31', objects: 2, bytes: 82, isLowerBound: false });
    expect(tally.counts.filter(({ isLowerBound }) => !isLowerBound)).toHaveLength(32);
  });

  it('keeps the writers of most objects and of most bytes among 10,000, even if they come late', () => {
    const tally = new WriterTally();
    for (let i = 0; i < 3200; i++) tally.add(`early-${i % 32}`, 1, 1000);
    for (let i = 0; i < 10_000; i++) {
      tally.add(`once-${i}`, 1, 1000);
      if (i % 4 === 0) tally.add('drip', 1, 10);
      if (i % 1000 === 0) tally.add('bulk', 1, 1_000_000);
    }

    const { counts } = tally;
    expect(counts).toHaveLength(32);
    expect(counts[0]).toMatchObject({ writer: 'bulk', objects: 10, isLowerBound: true });
    expect(counts.find(({ writer }) => writer === 'drip')?.objects).toBeGreaterThan(2400);
  });

  it('is kept for resources and families, but not for each namespace', () => {
    const totals = new UsageTotals('/registry');
    const value = utf8(JSON.stringify({ metadata: { managedFields: [{ manager: 'maker' }] } }));
    totals.addObject({ key: utf8('/registry/configmaps/yard/day-1'), value }, 1);
    totals.addHistory({
      key: '/registry/configmaps/yard/day-2',
      bytes: 9,
      oldWrites: 1,
      isDeleted: true,
      writer: 'maker',
    });

    const [whole, inYard] = [totals.group('configmaps'), totals.group('configmaps', 'yard')];
    const [family] = totals.families.sorted();
    const sums = [whole?.live, family?.live, family?.deleted, inYard?.live, inYard?.deleted];
    expect(sums.map((sum) => sum?.writers?.counts.length)).toEqual([1, 1, 1, undefined, undefined]);
  });
});
