import { expect, it } from 'vitest';
import { etcdReport } from '#diagnosis/usage/etcdReport';
import { etcdUsage, resourceUsage, totals } from '#test/reports/etcdUsage';

const prefix = '/registry/Other/';
const namespaces = Array.from({ length: 103 }, (_, i) => `n${i}`);
const database = { endpoint: 'a:1', sizeBytes: 5e6, quotaBytes: undefined, oldBytes: undefined };
const usage = etcdUsage([resourceUsage(prefix, 103_000, namespaces)], {
  databases: [2e6, 0].map((inUseBytes) => ({ ...database, inUseBytes })),
  silent: ['b:1'],
  history: { kind: 'unknown', reason: 'compacted' },
});
const page = { top: 'page' } as const;

it('adds up the smallest namespaces, and lists those of an unknown resource by prefix', () => {
  const rows = etcdReport(usage, page).tables[0]?.rows[0]?.children ?? [];
  expect(rows[0]?.item?.list).toEqual({ resource: `${prefix}n0/`, namespace: '' });
  expect(rows.slice(100).map(({ cells }) => cells.slice(0, 4).map(({ text }) => text))).toEqual([
    ['3 smaller namespaces', '600', '3.0 kB', '–'],
  ]);
});

it('says how to free space, unless the server does not report the size in use', () => {
  expect(etcdReport(usage, page).databases.map(({ text }) => text)).toEqual([
    expect.stringMatching(
      /2\.0 MB in use\. Defragmentation frees about 3\.0 MB\..*compaction frees\.$/,
    ),
    'Database of a:1: 5.0 MB.',
  ]);
});

it('does not count the lost pages of a damaged snapshot as free space', () => {
  const [database] = etcdReport({ ...usage, isDamaged: true }, page).databases;
  expect(database?.text).not.toContain('Defragmentation');
});

it("does not state a resource's count from a damaged snapshot", () => {
  const sizes = { ...totals(200, 1000), large: { objects: 0, examples: 0, bytes: 0 } };
  const group = { ...sizes, huge: sizes.large, resource: 'pods', namespace: '', isOutside: false };
  const pods = etcdUsage([resourceUsage('pods', 1000)], { isNarrowed: true, groups: [group] });
  expect(etcdReport(pods, page).verdict[0]).toContain('pods has 200 objects');
  expect(etcdReport({ ...pods, isDamaged: true }, page).verdict.join()).not.toContain('200');
});

it('does not take keys under other roots for history, and names members that did not answer', () => {
  const { notes, databases } = etcdReport({ ...usage, otherKeys: 900 }, page);
  expect(notes).toContain('Database of b:1: no answer.');
  expect(databases[0]?.text).not.toContain('compaction');
});

it('marks the figures of a sample as estimated', () => {
  const sampled = etcdUsage([{ ...resourceUsage('pods', 4e7, [], 1e7), marginBytes: 4e6 }]);
  const cells = etcdReport(sampled, page).tables[0]?.rows[0]?.cells.slice(1) ?? [];
  expect(cells.map(({ text, certainty }) => [text, certainty])).toEqual([
    ['200', 'measured'],
    ...['40.0 MB ± 10 %', '~10.0 MB', '100 %', '~200.0 kB', '≥ 20.0 kB'].map((text) => [
      text,
      'estimated',
    ]),
  ]);
});

it('gives the objects of an opened row their share of the whole report', () => {
  const object = { key: '/a', resource: 'pods', namespace: 'web', name: 'a', isOutside: false };
  const narrowed = etcdUsage([resourceUsage('pods', 1e6)], {
    largestObjects: [{ ...object, bytes: 5e5 }],
  });
  const [row] = etcdReport(narrowed, { ...page, wholeBytes: 1e7 }).objects;
  expect(row?.cells.map(({ text }) => text)).toEqual(['a', '', '500.0 kB', '–', '5.0 %', '', '']);
});

it('shows the most rewritten objects once with --verbose, however small they are', () => {
  const object = { resource: 'leases', namespace: 'a', name: 'b', key: '/registry/leases/a/b' };
  const mostRewritten = [{ ...object, writes: 90, bytes: 900, isDeleted: false, isOutside: false }];
  const quiet = etcdUsage([resourceUsage('pods', 4e7)], { mostRewritten });
  const titles = (top: number | undefined, isVerbose: boolean): unknown[] =>
    etcdReport(quiet, { top, isVerbose }).tables.map(({ title }) => title);
  expect(titles(undefined, false)).toEqual(['Resources']);
  expect(titles(undefined, true)).toEqual(['Resources', 'Most rewritten objects']);
  expect(titles(3, true)).toEqual(titles(undefined, true));
});

it.each([
  [[], 'nothing'],
  [['spec.replicas', 'status.replicas'], 'spec.replicas, status.replicas'],
  [['status.conditions', 'status.replicas', 'spec.paused'], 'status.conditions and 2 more'],
  [['metadata.annotations.example.com/last-seen'], 'metadata.anno…ions.example.com/last-seen'],
])('never joins parts of two changed fields: %j', (fields, text) => {
  const object = { resource: 'pods', namespace: 'a', name: 'b', key: '/registry/pods/a/b', fields };
  const mostRewritten = [{ ...object, writes: 9, bytes: 900, isDeleted: false, isOutside: false }];
  const { tables } = etcdReport(etcdUsage([resourceUsage('pods', 4e7)], { mostRewritten }), {
    top: 3,
  });
  const table = tables.find(({ title }) => title === 'Most rewritten objects');
  expect(table?.rows[0]?.cells.at(-1)?.text).toBe(text);
});

it("names a snapshot's revision and the time of its newest write on the page", () => {
  const snapshot = { hasChecksum: true, isDataFile: false };
  const backup = { snapshot, revision: '12345', writeTime: Date.parse('2026-03-04T05:06:07Z') };
  expect(etcdReport({ ...usage, backup }, page).notes[0]).toBe(
    "The data is at revision 12345, and the snapshot's newest write is from 2026-03-04 05:06:07 UTC.",
  );
});

it.each([
  [[resourceUsage('pods', 900)], 'no longer exists, but etcd still stores objects in it'],
  [[{ ...resourceUsage('pods', 0, [], 900), keys: 0 }], 'no longer exists'],
  [[], 'does not exist'],
])('says that a namespace once existed only if it left something (%#)', (resources, words) => {
  const narrowed = etcdUsage(resources, { isNarrowed: true, missingNamespace: 'shop' });
  expect(etcdReport(narrowed, page).notes).toContain(`The namespace shop ${words}.`);
});
