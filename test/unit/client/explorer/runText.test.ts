import { expect, it } from 'vitest';
import { runDescription, runText, runTitle, runTooltip } from '#client/explorer/runText';
import type { HistoryEntry } from '#protocol/model';
import { query, total } from '../support';

const at = new Date(2026, 0, 2, 18, 31).getTime();
const entry: HistoryEntry = { at, connection: 'prod', query, requests: [], total };

it('shows the keys read and the rows returned', () => {
  expect(runText(entry)).toBe('2 → 1 · 18:31');
  expect(runTooltip(entry)).toBe(
    'pods -l app=nginx\nprod · 18:31\n1 row from 2 keys in 1 request.',
  );
});

it.each([
  [{ limit: '7' }, 'limit 7'],
  [{ limit: '' }, 'no limit'],
  [{ readMode: 'stream' }, 'as stream'],
  [{ resourceVersion: '42' }, 'at 42'],
  [{ resourceVersionMatch: 'Exact' }, 'Exact'],
  [{ continueToken: 'abcdefghijkl' }, 'token …efghijkl'],
  [{ serveFrom: 'watchCache' }, 'watch cache'],
  [{ skipUnreadable: true }, 'skips unreadable'],
] as const)('begins the title with %j if another run differs in it', (change, text) => {
  const changed = { ...entry, query: { ...query, ...change } };
  expect(runTitle(changed, [entry, changed])).toBe(`${text} · pods -l app=nginx`);
  expect(runTitle(changed, [changed])).toBe('pods -l app=nginx');
});

it('names the connection first only if it tells runs with one title apart', () => {
  const other = { ...entry, connection: 'dev', follow: true };
  expect(runTitle(other, [entry, other])).toBe('all pages · pods -l app=nginx');
  expect(runDescription(other, [entry, other])).toBe('dev · 2 → 1 · 18:31');
  const nodes = { ...other, query: { ...query, resource: 'nodes' } };
  expect(runDescription(entry, [entry, nodes])).toBe('2 → 1 · 18:31 · prod');
});

it('calls a stopped list stopped, and keeps its figures', () => {
  const stopped = { ...entry, failure: { code: 'cancelled', sentence: 'Stopped.' } } as const;
  expect(runText(stopped)).toBe('stopped · 2 → 1 · 18:31');
  expect(runTooltip(stopped)).toMatch(/\nStopped after 1 row from 2 keys in 1 request\.$/);
});

it('gives the reason of a failed list', () => {
  const failed = { ...entry, failure: { code: 'etcd', sentence: 'No leader.' } } as const;
  expect(runText(failed)).toBe('failed · 18:31');
  expect(runTooltip(failed)).toMatch(/\nFailed: No leader\.$/);
});

it('shows a sample separately from the requests of the list', () => {
  const samples = { requests: 1, keys: 2, bytes: 900, durationMs: 3 };
  const lines = runTooltip({ ...entry, total: { ...total, requests: 2, samples } }).split('\n');
  expect(lines.slice(2)).toEqual([
    '1 row from 2 keys in 1 request.',
    'Not counted: 1 request to estimate the size first (2 keys, 900 B, 3.0 ms).',
  ]);
});
