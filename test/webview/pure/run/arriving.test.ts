/** The panel while a slow reply arrives. */
import { expect, it } from 'vitest';
import type { ListEvent, RequestEntry } from '#protocol/model';
import { toReceipt } from '../../../../webview/panel/export/exporters';
import { emptyQuery } from '../../../../webview/panel/query/query';
import {
  apiServerTable,
  etcdTable,
  type RequestTable,
} from '../../../../webview/panel/run/requestColumns';
import { freshRun, type Run } from '../../../../webview/panel/run/run';
import { afterEvents, afterRefusal } from '../../../../webview/panel/run/runEvents';
import { progressText } from '../../../../webview/panel/run/totalsText';
import { planText } from '#test/planText';
import { announcement } from '../../../../webview/panel/views/run/live';
import { started } from '../../support/served';

const request: RequestEntry = {
  n: 1,
  operation: 'list',
  endpoint: 'etcd:2379',
  serializable: false,
  startKey: '/registry/pods/',
  endKey: '/registry/pods0',
  limit: 500,
  revision: '0',
  keys: 0,
  matched: 0,
  bytes: 0,
  durationMs: 0,
  firstByteMs: 95,
};
const runWith = (body: ListEvent['body']): Run =>
  afterEvents(freshRun('a', emptyQuery, false), [{ listId: 'a', seq: 0, body }]);
const received = 6_200_000;
const fromEtcd = runWith({
  kind: 'request',
  request,
  done: false,
  arriving: { received, expected: 17_000_000 },
});
const page = { ...started(1), firstByteMs: 95 };
const served = runWith({ kind: 'page', page, done: false, arriving: { received } });

const cellTexts = <R>({ columns }: RequestTable<R>, request: R): string[] =>
  columns.map(({ text }) => text(request));

it('shows how much of a page is here', () => {
  expect(planText(fromEtcd)).toBe('0 keys · 1 request · 6.2 MB · measured → 0 objects · so far…');
  expect(progressText(fromEtcd, 3)).toBe('receiving 6.2 of 17.0 MB · running for 3 s');
  expect(cellTexts(etcdTable, fromEtcd.requests[0]!)).toContain('6.2 MB');
  expect(announcement(fromEtcd)).toBe(
    '1 request, receiving 6.2 of 17.0 MB, 0 keys fetched, 0 rows so far.',
  );
});

it('adds the bytes of earlier pages', () => {
  const first = { ...request, n: 0, bytes: 8_500_000, ended: true };
  expect(planText({ ...fromEtcd, requests: [first, ...fromEtcd.requests] })).toMatch(
    / · 14\.7 MB · measured → /,
  );
});

it('shows only the bytes received if the size is unknown', () => {
  expect(progressText(served, 0)).toBe('6.2 MB · so far');
  expect(cellTexts(apiServerTable, served.pages[0]!)).toEqual([
    '1',
    '100',
    '…',
    '–',
    '6.2 MB',
    '…',
    '',
  ]);
  const waiting = { ...started(1), ended: false };
  expect(cellTexts(apiServerTable, waiting)).toEqual(['1', '100', '…', '–', '…', '…', '']);
});

it.each([
  ['etcd', fromEtcd],
  ['an API server', served],
])('shows nothing as arriving from %s once the list has ended', (_, run) => {
  const stopped = afterRefusal(run, 'a', { code: 'cancelled', sentence: '' });
  expect(announcement(stopped)).not.toMatch(/receiv/);
});

it('exports the time to the first byte, and no progress', () => {
  for (const requests of [fromEtcd.requests, served.pages]) {
    expect(toReceipt(requests, null)).toMatch(/"firstByteMs":95}\n$/);
  }
});
