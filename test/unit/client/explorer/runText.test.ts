import { expect, it } from 'vitest';
import { runTexts, runTooltip } from '#client/explorer/runText';
import type { HistoryEntry } from '#protocol/model';
import { listEnding } from '#protocol/messages/failure';
import { query, total } from '../support';

const at = new Date(2026, 0, 2, 18, 31).getTime();
const entry: HistoryEntry = { at, connection: 'prod', query, requests: [], total };

it('keeps the options, the connection and the figures in the tooltip', () => {
  expect(runTexts(entry, [entry])).toEqual({ label: 'pods -l app=nginx', description: '' });
  expect(runTooltip(entry)).toBe(
    `pods -l app=nginx · limit ${query.limit}\nprod · 18:31\n1 row from 2 keys in 1 request.`,
  );
});

it.each([
  [{ limit: '7' }, 'limit 7'],
  [{ limit: '' }, 'no limit'],
  [{ readMode: 'stream' }, 'as stream'],
  [{ resourceVersion: '42' }, 'not older than 42'],
  [{ resourceVersionMatch: 'Exact' }, 'Exact'],
  [{ continueToken: 'abcdefghijkl' }, 'continued'],
  [{ serveFrom: 'watchCache' }, 'watch cache'],
  [{ skipUnreadable: true }, 'skips unreadable'],
] as const)('names %j after the resource if another run differs in it', (change, text) => {
  const changed = { ...entry, query: { ...query, ...change } };
  expect(runTexts(changed, [entry, changed]).label).toBe(`pods · ${text} · -l app=nginx`);
  expect(runTexts(changed, [changed]).label).toBe('pods -l app=nginx');
});

it.each<Record<string, string>>([
  { 'prod-eu': 'prod-eu', 'a\nb': 'a\\nb' },
  { 'prod: admin@kubernetes': 'prod…', 'staging: admin@kubernetes': 'staging…' },
  { 'kubernetes-admin@prod': '…@prod', 'kubernetes-admin@dev': '…@dev' },
  { 'eks-platform-eu-1': 'eks…-1', 'eks-platform-eu-2': 'eks…-2', demo: 'demo' },
  { 'production-eu': '…-eu', 'production-eu-2': '…-2' },
])('names what tells the connections apart after the resource: %j', (names) => {
  const runs = Object.keys(names).map((connection) => ({ ...entry, connection }));
  expect(runs.map((run) => runTexts(run, runs).label)).toEqual(
    Object.values(names).map((name) => `pods · ${name} · -l app=nginx`),
  );
});

it('compares options only with runs of the same selection and connection', () => {
  const all = { ...entry, follow: true };
  const beside = (other: HistoryEntry): string => runTexts(all, [all, other]).label;
  expect(beside(entry)).toBe('pods · all pages · -l app=nginx');
  expect(beside({ ...entry, connection: 'dev' })).toBe('pods · prod · -l app=nginx');
  expect(beside({ ...entry, query: { ...query, namespace: 'web' } })).toBe('pods -l app=nginx');
});

it('names the filter that Run again applies', () => {
  const filtered = { ...entry, view: { filter: '!Running', sort: null } };
  expect(runTooltip(filtered)).toContain(' · filter "!Running"\n');
});

it('puts the namespace last, unless it tells runs of the resource apart', () => {
  const shop = { ...entry, query: { ...query, namespace: 'shop' } };
  const nodes = { ...entry, query: { ...query, resource: 'nodes' } };
  expect(runTexts(shop, [shop, nodes])).toEqual({
    label: 'pods -l app=nginx',
    description: '-n shop',
  });
  expect(runTexts(shop, [shop, entry])).toEqual({
    label: 'pods -n shop -l app=nginx',
    description: '',
  });
});

it('shortens the prefix of recommended labels in the row, but not in the tooltip', () => {
  const labelSelector = 'app.kubernetes.io/name=cart,app.kubernetes.io/instance=eu,a.io/b=c';
  const run = { ...entry, query: { ...query, labelSelector } };
  expect(runTexts(run, [run]).label).toBe('pods -l …/name=cart,…/instance=eu,a.io/b=c');
  expect(runTooltip(run)).toContain(labelSelector);
});

it('calls a stopped list stopped, and keeps its figures', () => {
  const stopped = { ...entry, failure: { code: 'cancelled', sentence: 'Stopped.' } } as const;
  expect(listEnding(stopped.failure)).toBe('stopped');
  expect(runTooltip(stopped)).toMatch(/\nStopped after 1 row from 2 keys in 1 request\.$/);
});

it('gives the reason of a failed list', () => {
  const failed = { ...entry, failure: { code: 'etcd', sentence: 'No leader.' } } as const;
  expect(listEnding(failed.failure)).toBe('failed');
  expect(runTooltip(failed)).toMatch(/\nFailed: No leader\.$/);
});

it('shows a sample separately from the requests of the list', () => {
  const samples = { requests: 1, keys: 2, bytes: 900, durationMs: 3 };
  const lines = runTooltip({ ...entry, total: { ...total, requests: 2, samples } }).split('\n');
  expect(lines.slice(2)).toEqual([
    '1 row from 2 keys in 1 request.',
    'Not in these totals: 1 request to plan the read (2 keys, 900 B, 3.0 ms).',
  ]);
});

it('says in the tooltip that a run read a damaged snapshot', () => {
  expect(runTooltip({ ...entry, isDamaged: true })).toContain('read a damaged snapshot');
  expect(runTooltip(entry)).not.toContain('damaged');
});
