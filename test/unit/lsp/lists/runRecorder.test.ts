/** The record of a run. `test/webview/pure/run/run.test.ts` has how it goes on after Stop and 410 Gone. */
import { expect, it } from 'vitest';
import { RunRecorder } from '#lsp/lists/runRecorder';
import { extentOf, toHistoryEntry, toRunRecord } from '#protocol/costs/storedRun';
import { maxRequests } from '#protocol/messages/keptRequests';
import type { ListParams, RequestEntry } from '#protocol/model';
import { servedTotal } from '#test/costPlans';
import { query, total } from '../../client/support';

const stopped = { code: 'cancelled', sentence: 'Stopped.' } as const;

function recorder(over: Partial<ListParams> = {}, at = 1): RunRecorder {
  const params = { listId: 'a', query, follow: false, confirmed: false, ...over };
  const run = new RunRecorder(params, { at, connection: `at ${at}` });
  run.beginList();
  return run;
}

function endOnePage(run: RunRecorder, token = 'T') {
  run.endPage({ ...total, continue: token });
  run.endList({ ...total, continue: token }, false);
  return run.end(undefined);
}

it('counts the bytes of all replies, and keeps the first and the last requests', () => {
  const run = recorder();
  for (let n = 1; n <= maxRequests + 50; n++) {
    for (const isDone of [false, true]) run.addRequest({ n, bytes: 1000 } as RequestEntry, isDone);
  }
  const { bytes, requests } = endOnePage(run);
  expect(bytes).toBe((maxRequests + 50) * 1000);
  expect([requests.length, requests[0]?.n, requests.at(-1)?.n]).toEqual([
    maxRequests,
    1,
    maxRequests + 50,
  ]);
});

it('keeps the time, the name, the notes and the skipped objects of a run that goes on', () => {
  const read = (run: RunRecorder) => {
    run.addNote('of each page');
    run.addNote('reading', { isProgress: true });
    run.addNote('mixed', { mixesRevisions: true });
    run.addUnreadable([{ key: '/a', reason: 'damaged' }]);
    return endOnePage(run);
  };
  const first = read(recorder());
  const second = read(recorder({ more: { run: first } }, 2));
  const notes = { notes: ['of each page'], revisionsNote: 'mixed' };
  const kept = { at: 1, connection: 'at 1', skipped: 2, pagesRead: 2, isContinued: true, ...notes };
  expect(first.isContinued).toBe(false);
  expect(second).toMatchObject(kept);
  expect(toRunRecord(toHistoryEntry(second))).toMatchObject({
    ...kept,
    unreadable: [],
  });
});

it.each([false, true])(
  'refuses to go on without a token, at the latest revision: %s',
  (atLatest) => {
    const run = endOnePage(recorder(), '');
    expect(() => recorder({ more: { run, atLatest } })).toThrow('no token');
  },
);

it.each([
  ['', 3],
  ['text', 1],
])('repeats three stopped pages with few rows and the text %j as %i', (contains, extent) => {
  const run = recorder({ follow: true, query: { ...query, limit: '100', contains } });
  for (const token of ['A', 'B', 'C']) run.endPage({ ...total, returned: 7, continue: token });
  expect(extentOf(run.end(stopped))).toBe(extent);
});

it('stores only the last notes of a run that has one for each page', () => {
  const run = recorder();
  for (let page = 1; page <= 30; page++) run.addNote(`page ${page}`);
  const { notes } = toHistoryEntry(endOnePage(run));
  expect([notes?.length, notes?.at(-1)]).toEqual([20, 'page 30']);
});

it('keeps the kind, and each request to an API server once', () => {
  const run = recorder();
  const kind = { one: 'Pod', many: 'Pods' };
  run.setResource('pods', kind);
  const page = { n: 1, limit: 0, rows: 1, bytes: 500, durationMs: 1 };
  for (const isDone of [false, true]) run.addServedPage(page, isDone);
  expect(endOnePage(run)).toMatchObject({ kind, pages: [page], bytes: 500 });
});

it('marks the requests of an interrupted page in a list through an API server', () => {
  const run = recorder();
  run.endList({ ...servedTotal(), requests: 1 }, true);
  expect(run.end(stopped).interrupted).toEqual([1]);
});

it('marks no request as interrupted if the list succeeds', () => {
  const run = recorder();
  run.endPage({ ...total, requests: 1 });
  run.endList({ ...total, requests: 2 }, false);
  expect(run.end(undefined).interrupted).toEqual([]);
});

it('shows no token for a stored run that reached its end', () => {
  expect(toRunRecord(toHistoryEntry(endOnePage(recorder(), ''))).tokens).toEqual([]);
});
