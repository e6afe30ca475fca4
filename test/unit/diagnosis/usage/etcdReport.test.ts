import { expect, it } from 'vitest';
import { etcdReport } from '#diagnosis/usage/etcdReport';
import { etcdUsage, resourceUsage } from '../../../support/etcdUsage';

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
