import { describe, expect, it } from 'vitest';
import { Collected } from '#client/queries/collected';
import { LastRuns, MAX_RUNS } from '#client/queries/lastRuns';
import { receiptText } from '#client/queries/receiptText';
import { MAX_ROWS, resultsText } from '#client/queries/resultText';
import type { TotalEntry } from '#protocol/model';
import { query, total } from '../support';
import { alone, done, fileOf, request, row, uri } from './support';
import { exactLane, servedPlan } from '#test/costPlans';

const at = new Date(2026, 10, 30, 11, 42, 7).getTime();
const later = new Date(2026, 10, 30, 23, 59).getTime();
const big: TotalEntry = {
  ...total,
  requests: 7,
  fetched: 12_700,
  examined: 9901,
  evaluated: 9901,
  returned: 100,
  continue: 'eyJ2',
  resourceVersion: '84213',
  naiveRequests: 100,
  durationMs: 312.4,
};

describe('receiptText', () => {
  it('shows the receipt and the time', () => {
    expect(receiptText({ at, connection: 7, total: big }, later)).toBe(
      '12,700 keys in 7 etcd requests · 100 rows · 312 ms · 11:42',
    );
  });

  it("tells the API server's figure from our run's", () => {
    const plan = servedPlan(exactLane({ keys: 0, scanned: 20_000 }));
    const run = { at, connection: 7, total: big, etcdCost: { lists: [], plan } };
    expect(receiptText(run, later)).toBe(
      'API server: 20,000 scanned · this run: 12,700 keys in 7 etcd requests · 100 rows · 312 ms · 11:42',
    );
  });

  it('gives the scan of our own watch cache, and not its 0 keys', () => {
    const cached = { ...big, servedBy: 'watchcache' } as const;
    expect(receiptText({ at, connection: 7, total: cached }, later)).toMatch(/^scanned 12,700 · /);
  });

  it('names the connection, as plain text', () => {
    const run = { at, connection: 7, connectionName: 'pr\nod', total };
    expect(receiptText(run, later)).toMatch(/ · 11:42 · pr\\nod$/);
  });

  it('adds the date for a run on another day', () => {
    const next = new Date(2026, 11, 1).getTime();
    expect(receiptText({ at, connection: 7, total }, next)).toMatch(
      /^2 keys in 1 etcd request · 1 row · 1\.0 ms · 2026-11-30 11:42$/,
    );
  });

  it('shows a failure on one line, and marks a stopped run', () => {
    const sentence = `A\u202e\n${'b'.repeat(200)}`;
    const failed = receiptText(
      { at, connection: 7, total, failure: { code: 'etcd', sentence } },
      later,
    );
    expect(failed).toMatch(/^Failed: A\\u202e\\nb{97}… · 11:42$/);
    const stopped = { code: 'cancelled', sentence: 'Stopped.' } as const;
    expect(receiptText({ at, connection: 7, total, failure: stopped }, later)).toMatch(
      /^Stopped · 2 keys in 1 etcd request /,
    );
    expect(receiptText({ at, connection: 7, failure: stopped }, later)).toBe('Stopped · 11:42');
  });
});

describe('LastRuns', () => {
  const inFile = (uri: string) => ({ file: { ...fileOf(request()), uri }, index: 0 });

  it('keys a run by its file and its request', () => {
    const runs = new LastRuns();
    const changed: string[] = [];
    runs.changed.on((each) => changed.push(each));
    expect(runs.has(uri)).toBe(false);
    runs.put(alone(request()), { at, connection: 7, total });
    expect([runs.has(uri), runs.has('file:///b')]).toEqual([true, false]);
    expect(changed).toEqual([uri]);
    // The order of the members does not matter.
    const { resource, ...rest } = request().query;
    expect(runs.of(alone({ ...request(), query: { ...rest, resource } }))).toEqual({
      at,
      connection: 7,
      total,
    });
    for (const other of [
      request({ follow: true }),
      request({ continueOf: 0 }),
      request({ context: 'staging' }),
      request({ kubeconfig: 'other.yaml' }),
      request({}, { limit: '5' }),
    ]) {
      expect(runs.of(alone(other))).toBeUndefined();
    }
    expect(runs.of(inFile('file:///b'))).toBeUndefined();
  });

  it.each([
    [uri, 'file:///a/r.etcdlist', 'file:///a/r.etcdlist'],
    ['file:///a', 'file:///b', 'file:///b/q.etcdlist'],
    ['file:///a/q', 'file:///a/r', uri],
  ])('follows the rename of %s to %s', (from, to, now) => {
    const runs = new LastRuns();
    runs.put(inFile(uri), { at, connection: 7 });
    runs.rename(from, to);
    expect(runs.of(inFile(now))).toEqual({ at, connection: 7 });
    expect(runs.has(uri)).toBe(now === uri);
  });

  it('drops the oldest run at the limit', () => {
    const runs = new LastRuns();
    const numbered = (limit: number) => request({}, { limit: String(limit) });
    for (let limit = 0; limit < MAX_RUNS; limit += 1) {
      runs.put(alone(numbered(limit)), { at, connection: 7 });
    }
    runs.put(alone(numbered(0)), { at: 1, connection: 7 });
    runs.put(alone(numbered(MAX_RUNS)), { at, connection: 7 });
    expect(runs.of(alone(numbered(0)))).toEqual({ at: 1, connection: 7 });
    expect(runs.of(alone(numbered(1)))).toBeUndefined();
    expect(runs.of(alone(numbered(2)))).toEqual({ at, connection: 7 });
  });
});

const now = Date.parse('2026-11-30T02:00:00Z');

function collected(title = 'first · pods · demo') {
  const all = new Collected(title, MAX_ROWS);
  all.query = { ...request().query, limit: '100' };
  return { all, text: () => resultsText([all], now) };
}

const entry = (n: number, bytes: number) =>
  ({ kind: 'request', done: true, request: { n, bytes } }) as never;

describe('the results document', () => {
  it('shows the rows, receipt and token of each list', () => {
    const { all, text } = collected();
    all.take({ kind: 'rows', rows: [row('a'), row('bcd', 'longer')] });
    // A later update of a request replaces the earlier one.
    for (const bytes of [10, 1000, 2000]) all.take(entry(1, bytes));
    all.take(entry(2, 500));
    expect(all.progress).toBe('2 rows · 2 requests');
    expect(text()).toContain('2 rows · running');
    all.done(done({ total: big, bytes: 2500 }));
    expect(text()).toBe(`### first · pods · demo

NAMESPACE  NAME   AGE    SIZE  LABELS     REVISION
web        a     120m  2.0 kB  app=nginx     84213
longer     bcd   120m  2.0 kB  app=nginx     84213

2 rows · more may follow
12,700 fetched : 9,901 evaluated : 100 returned   127 keys read per object returned
7 requests · 2.5 kB · 312 ms · revision 84213
with a fixed page size of 100, this list would take 100 requests
continue: eyJ2
`);
    const two = resultsText([all, new Collected('Query 2', 0)], now);
    expect(two.split('\n\n\n')[1]).toBe('### Query 2\n\n0 rows · running\n');
  });

  it.each([
    [
      ['READY', 'STATUS', 'IP'],
      ['0/1', 'Error', '10.0.0.1'],
      /^NAME +READY +STATUS +AGE .*\na +0\/1 +Error /m,
    ],
    [
      ['REASON', 'OBJECT', 'MESSAGE'],
      ['Failed', 'pod/a', 'no image'],
      /^REASON +OBJECT +MESSAGE\nFailed +pod\/a +no image$/m,
    ],
  ])("shows the panel's default columns of %j", (headers, cells, shown) => {
    const { all, text } = collected();
    all.query = { ...query, namespace: 'web' };
    all.take({ kind: 'columns', columns: { resource: 'any', headers, wide: ['IP'] } });
    all.take({ kind: 'rows', rows: [{ ...row('a'), cells }] });
    expect(text()).toMatch(shown);
  });

  it('warns of a damaged snapshot, and does not call its rows complete', () => {
    const { all, text } = collected();
    all.take({ kind: 'rows', rows: [row('a')] });
    all.done(done({ total: { ...big, continue: '' }, damage: 'It is damaged.' }));
    expect(text()).toContain('\n1 row · some may be missing\nWarning: It is damaged.\n');
  });

  it('compares with fixed pages only if etcd served a whole range', () => {
    for (const over of [
      { servedBy: 'watchcache' },
      { servedBy: 'mixed' },
      { error: { code: 'x', message: 'y' } },
    ] as const) {
      const { all, text } = collected();
      all.done(done({ total: { ...big, ...over } }));
      expect(text()).not.toContain('fixed page');
    }
    const { all, text } = collected();
    all.done(done({ total, requests: [{ n: 1, bytes: 9, endKey: null } as never] }));
    expect(text()).not.toContain('fixed page');
  });

  it('omits an empty namespace column, and escapes control characters', () => {
    const { all, text } = collected('Query 1 · a\u202eb');
    all.take({ kind: 'rows', rows: [row('n\u202e\nm', ''), row(`${'x'.repeat(5000)}y`, '')] });
    all.done(
      done({
        notes: ['read by pages\n'],
        unreadable: [{ key: '/registry/a\u0000', reason: 'unknown' }],
        total,
      }),
    );
    const lines = text().split('\n');
    expect(lines[0]).toBe('### Query 1 · a\\u202eb');
    expect(lines[2]).toMatch(/^NAME +AGE/);
    expect(lines[3]).toMatch(/^n\\u202e\\nm /);
    expect(lines[4]).toMatch(/^x{100}… +120m/);
    expect(text()).toContain('Note: read by pages\\n\nSkipped 1 unreadable object:\n');
    expect(text()).toContain('\n  /registry/a\\x00: unknown\n');
    expect(text()).toContain('\n2 rows · some may be missing\n');
  });

  it('counts the skipped objects that the server did not name', () => {
    const { all, text } = collected();
    const unreadable = [{ key: '/registry/a', reason: 'unknown' }];
    all.done(done({ unreadable, skipped: 201, total }));
    expect(text()).toContain(
      'Skipped 201 unreadable objects:\n  /registry/a: unknown\n  and 200 more\n',
    );
  });

  it('says why a list ended early', () => {
    const failed = collected();
    const failure = { code: 'etcd', sentence: 'etcd does not answer.' } as const;
    const error = { code: 'x', message: 'y' };
    failed.all.done(done({ failure, total: { ...total, error } }));
    expect(failed.text()).toMatch(/\nNo result\netcd does not answer\.\n2 fetched/);
    const left = collected();
    left.all.end('Nothing is left.');
    expect(left.text()).toBe('### first · pods · demo\n\nNo result\nNothing is left.\n');
    left.all.take({ kind: 'rows', rows: [row('a')] });
    expect(left.text()).toContain('\n1 row · incomplete\n');
  });

  it('shows only the first rows of a very long list', () => {
    const { all, text } = collected();
    const many = Array.from({ length: MAX_ROWS }, (_, i) => row(`p${i}`));
    for (const rows of [many, [row('last')], [row('last')]]) all.take({ kind: 'rows', rows });
    all.done(done());
    expect(
      text()
        .split('\n')
        .filter((line) => line.startsWith('web ')),
    ).toHaveLength(MAX_ROWS);
    expect(text()).toContain(
      '10,002 rows · complete · only the first 10,000 shown; run it in the panel to see or export all rows',
    );
    expect(text()).not.toContain('last');
  });
});
