import { expect, it } from 'vitest';
import { runText, runTooltip } from '#client/explorer/runText';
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
