import { describe, expect, it } from 'vitest';
import { addTotals } from '#protocol/costs/addTotals';
import type { Failure } from '#protocol/messages/errors';
import type { ListEvent, TotalEntry } from '#protocol/model';
import { answered, goingOn } from '#test/lists/answeredRun';
import { receiptTotal } from '#test/lists/receiptTotal';
import {
  canResume,
  freshRun,
  hasEnded,
  indexOfRow,
  mustListAgain,
  pastRun,
  progressOf,
  revisionAt,
  type Run,
} from '../../../../webview/panel/run/run';
import { afterDone, afterEvents, afterRefusal } from '../../../../webview/panel/run/runEvents';
import { saysServerGone } from '../../../../webview/panel/state/serverState';
import { runDetails } from '../../../../webview/panel/run/runDetails';
import { savedState } from '../../../../webview/panel/state/savedState';
import { initialState, reduce } from '../../../../webview/panel/state/state';
import { emptyQuery, setOptions } from '../../../../webview/panel/query/query';
import { ownReadsText, rowsText } from '../../../../webview/panel/run/totalsText';
import { planText } from '#test/planText';
import * as data from '../../support/data';

const fresh = (): Run => freshRun('a', emptyQuery, false);
const event = (seq: number, body: ListEvent['body'], listId = 'a'): ListEvent => ({
  listId,
  seq,
  body,
});
const rows = (seq: number, from: number, listId = 'a') =>
  event(seq, { kind: 'rows', rows: data.rows(from, 2) }, listId);

const after = (run: Run, event: ListEvent): Run => afterEvents(run, [event]);

describe('afterEvents', () => {
  it('gives the same result for a batch as for single events', () => {
    const batch = [
      event(0, { kind: 'request', request: data.request(1), done: false }),
      rows(1, 0),
      event(2, { kind: 'request', request: data.request(1), done: true }),
      event(3, { kind: 'request', request: data.request(2), done: false }),
      event(3, { kind: 'notice', text: 'twice' }),
      event(5, { kind: 'notice', text: 'once' }),
      rows(6, 9, 'b'),
    ];
    const run = afterEvents(fresh(), batch);
    expect(run).toEqual(batch.reduce(after, fresh()));
    expect(run.requests.map(({ n, ended }) => [n, ended])).toEqual([
      [1, true],
      [2, false],
    ]);
    expect(run).toMatchObject({ lost: 1, nextSeq: 6, rowCount: 2, notes: ['once'] });
  });

  it('appends rows and requests in order', () => {
    const run = [
      event(0, { kind: 'request', request: data.request(1), done: true }),
      rows(1, 0),
      rows(2, 2),
    ].reduce(after, fresh());
    expect(run.rowCount).toBe(4);
    expect(run.rowChunks.flat().map(({ name }) => name)).toEqual(
      data.rows(0, 4).map(({ name }) => name),
    );
    expect(progressOf(run)).toMatchObject({ requests: 1, fetched: 100, returned: 4 });
    expect(run.lost).toBe(0);
  });

  it('ignores events of another list', () => {
    const run = fresh();
    expect(after(run, rows(0, 0, 'b'))).toBe(run);
  });

  it('drops duplicate and late events, and counts gaps', () => {
    const run = [rows(0, 0), rows(0, 0), rows(3, 2), rows(1, 8)].reduce(after, fresh());
    expect(run.rowCount).toBe(4);
    expect(run.lost).toBe(2);
  });

  it('ignores events after the list has ended', () => {
    const run = afterDone(fresh(), 'a', data.done());
    expect(after(run, rows(0, 0))).toBe(run);
  });

  it('replaces a pending request with its result', () => {
    const pending = data.request(1, { keys: 0 });
    const run = [
      event(0, { kind: 'request', request: pending, done: false }),
      event(1, { kind: 'request', request: data.request(1), done: true }),
    ].reduce(after, fresh());
    expect(run.requests).toHaveLength(1);
    expect(run.requests[0]).toMatchObject({ keys: 100, ended: true });
  });

  it('excludes count requests from the fetched keys', () => {
    const counting = data.request(1, { operation: 'listWithCount', keys: 1 });
    const run = after(fresh(), event(0, { kind: 'request', request: counting, done: true }));
    expect(progressOf(run).fetched).toBe(0);
  });
});

const twoRows = (from: number) => ({ kind: 'rows', rows: data.rows(from, 2) }) as const;
const oneRequest = { kind: 'request', request: data.request(1), done: true } as const;
const etcd = { code: 'etcd', sentence: 'Etcd is gone.' } as const;
const ofTwo = (over: Partial<TotalEntry> = {}, failure?: Failure) =>
  data.done({
    total: data.total({ requests: 1, returned: 2, ...over }),
    ...(failure && { failure }),
  });
const firstPage = (): Run => answered(fresh(), [oneRequest, twoRows(0)], ofTwo());

describe('an interrupted list', () => {
  /** A whole page of two rows, and two rows of the next. */
  function broken(failure: Failure): Run {
    const { total } = ofTwo({ continue: 'T1' });
    const bodies = [oneRequest, twoRows(0), { kind: 'totals', total }, twoRows(2)] as const;
    const end = ofTwo({ requests: 2, returned: 4, continue: '' }, failure);
    return answered(freshRun('a', emptyQuery, true), bodies, end);
  }

  it('resumes after its last complete page, and reads the partial page again', () => {
    expect(canResume(broken(etcd))).toBe(true);
    expect(broken(etcd)).toMatchObject({ resume: { token: 'T1', rows: 2 }, interrupted: [2] });
    const resumed = goingOn(broken(etcd), 'resume');
    expect(resumed.rowChunks.flat()).toEqual(data.rows(0, 2));
    expect(resumed).toMatchObject({ rowCount: 2, requestOffset: 1, failure: null });
    const again = answered(resumed, [twoRows(2)], ofTwo({ continue: 'T2' }));
    expect(again.rowChunks.flat()).toEqual(data.rows(0, 4));
    expect(again.total).toMatchObject({ returned: 4, fetched: 25_400 });
    expect(again).toMatchObject({ resume: { token: 'T2', rows: 4 }, extent: 2 });
  });

  it('cuts a chunk that holds rows of two pages', () => {
    const run = broken(etcd);
    const record = { ...run.record!, resume: { token: 'T1', rows: 3 } };
    const resumed = goingOn({ ...run, record }, 'resume');
    expect(resumed.rowChunks.map((chunk) => chunk.length)).toEqual([2, 1]);
  });

  it('can resume after Stop, and after a failed next page', () => {
    expect(canResume(broken({ ...etcd, code: 'cancelled' }))).toBe(true);
    const failed = afterRefusal(goingOn(firstPage(), 'nextPage'), 'a+', etcd);
    expect(canResume(failed)).toBe(true);
    expect(failed.resume).toEqual({ token: data.total().continue, rows: 2 });
  });

  it('cannot resume before its first page, after a 410, or with rows missing', () => {
    expect(canResume(afterRefusal(fresh(), 'a', etcd))).toBe(false);
    expect(canResume(broken(data.expired))).toBe(false);
    expect(canResume({ ...broken(etcd), rowCount: 1 })).toBe(false);
  });

  it('must list again only if it was stopped without a token', () => {
    const stop = { ...etcd, code: 'cancelled' } as const;
    const inFirstPage = answered(fresh(), [twoRows(0)], ofTwo({ continue: '' }, stop));
    const afterLastPage = { ...inFirstPage, complete: data.total({ continue: '' }) };
    const others = [
      afterLastPage,
      { ...inFirstPage, past: true },
      broken(stop),
      broken(data.expired),
    ];
    expect(mustListAgain(inFirstPage)).toBe(true);
    expect(others.filter(mustListAgain)).toEqual([]);
  });
});

it('says "No further matches" when the list began at a token', () => {
  const total = data.total({ continue: '' });
  const ended = (continueToken: string): Run =>
    afterDone(freshRun('a', { ...emptyQuery, continueToken }, true), 'a', data.done({ total }));
  expect(rowsText(ended(''))).toBe('No rows');
  expect(rowsText(ended('T'))).toBe('No further matches');
});

it('does not call a run complete if an earlier page may have skipped keys', () => {
  const skipped = data.total({ counted: 7, mayHaveSkipped: true });
  const total = addTotals(skipped, data.total({ counted: 2, continue: '' }), '100');
  const run: Run = { ...fresh(), phase: 'done', rowCount: 3, total };
  expect(rowsText(run)).toBe('3 rows · some may be missing');
  expect(rowsText({ ...run, past: true })).toContain('some may be missing');
  expect(runDetails(run)).toContainEqual(['Counted', '9 keys']);
});

it('says that a run from history did not reach the end of its list', () => {
  const entry = data.history[0]!;
  const text = (over: Partial<typeof entry>): string => rowsText(pastRun({ ...entry, ...over }));
  expect(text({})).toBe('3 rows · more may follow · from history (prod)');
  expect(text({ failure: { code: 'cancelled', sentence: '' } })).toContain('rows · stopped · from');
  expect(text({ failure: data.expired })).toContain('rows · failed · from');
  expect(text({ total: { ...entry.total, continue: '' } })).toBe('3 rows · from history (prod)');
});

it('treats each opening of a history entry as a new list', () => {
  const [first, second] = [pastRun(data.history[0]!), pastRun(data.history[0]!)];
  expect(hasEnded(second, first)).toBe(true);
  expect(hasEnded(second, second)).toBe(false);
});

it('counts the bytes of all requests of a past run', () => {
  const entry = data.history[0]!;
  expect(progressOf(pastRun({ ...entry, bytes: 5_000_000 })).bytes).toBe(5_000_000);
  expect(progressOf(pastRun(entry)).bytes).toBe(390_000);
});

describe('a sample before a list without a limit', () => {
  const samples = { requests: 1, keys: 100, bytes: 2000, durationMs: 12 };
  const requests = [
    data.request(1, { keys: 100, bytes: 2000, durationMs: 12, sample: true }),
    data.request(2, { keys: 300, bytes: 7000, durationMs: 30 }),
  ];
  const total = data.total({ requests: 2, fetched: 300, returned: 1, durationMs: 42, samples });
  const kind = { one: 'Pod', many: 'Pods' };
  const apart = 'Not in these totals: 1 request to plan the read (100 keys, 2.0 kB, 12 ms).';
  const cost = '300 keys · 1 request · 7.0 kB · measured → 1 Pod · 30 ms';

  it('is shown separately during and after the list', () => {
    const running = afterEvents(fresh(), [
      event(0, { kind: 'columns', columns: { resource: 'pods', headers: [], kind } }),
      ...requests.map((request) => event(request.n, { kind: 'request', request, done: true })),
    ]);
    expect([planText(running), ownReadsText(running)]).toEqual([
      '300 keys · 1 request · 7.0 kB · measured → 0 Pods · so far…',
      apart,
    ]);
    const done = afterDone(running, 'a', data.done({ total }));
    expect([planText(done), ownReadsText(done)]).toEqual([cost, apart]);
    expect(ownReadsText(fresh())).toBe('');
  });

  it('is shown separately in a past run whose requests were dropped', () => {
    const past = pastRun({ ...data.history[0]!, requests: [], total, bytes: 9000, kind });
    expect([planText(past), ownReadsText(past)]).toEqual([cost, apart]);
  });

  it('is summed over the lists of a run', () => {
    expect(receiptTotal(addTotals(total, data.total(), '')).samples).toEqual(samples);
    expect(receiptTotal(addTotals(total, total, '')).samples).toMatchObject({
      requests: 2,
      bytes: 4000,
    });
  });
});

it('counts the last page of our own run, which has no token', () => {
  const whole = answered(goingOn(firstPage(), 'nextPage'), [], ofTwo({ continue: '' }));
  expect(planText(whole)).toContain(' · 2 pages · ');
});

it('shows the figures of a stopped past run, and no failure', () => {
  const failure = { code: 'cancelled', sentence: 'Stopped.' } as const;
  const past = pastRun({ ...data.history[0]!, failure });
  expect(past.failure).toBeNull();
  expect(planText(past)).toMatch(/ keys · .* · stopped$/);
  expect(pastRun({ ...data.history[0]!, failure: { ...failure, code: 'etcd' } }).phase).toBe(
    'failed',
  );
});

describe('the next page', () => {
  const gone = (): Run => {
    const expired = ofTwo({ returned: 0, resourceVersion: null }, data.expired);
    return answered(goingOn(firstPage(), 'nextPage'), [oneRequest], expired);
  };

  it('appends rows, continues the request numbers and sums the totals', () => {
    const later = goingOn(gone(), 'laterSnapshot');
    const ended = answered(later, [oneRequest, twoRows(2)], ofTwo({ resourceVersion: '9' }));
    expect(ended.rowCount).toBe(4);
    expect(ended.requests.map(({ n }) => n)).toEqual([1, 2, 3]);
    expect(ended.total).toMatchObject({ requests: 3, fetched: 38_100, resourceVersion: '9' });
    expect(ended.snapshots).toEqual([{ at: 2, revision: '9', before: '84213' }]);
    const revisions = ended.rowChunks
      .flat()
      .map((row) => revisionAt(ended, indexOfRow(ended, row)));
    expect(revisions).toEqual(['84213', '84213', '9', '9']);
  });

  it('keeps the revision of its rows when the next page fails before its read', () => {
    expect(revisionAt(gone(), 0)).toBe('84213');
    const later = goingOn(gone(), 'laterSnapshot');
    const snapshots = [{ at: 2, revision: '9', before: '84213' }];
    const total = data.total({ resourceVersion: '9' });
    const running = after(later, event(0, { kind: 'totals', total, snapshots }, later.listId));
    expect([0, 2].map((index) => revisionAt(running, index))).toEqual(['84213', '9']);
  });

  it('uses the new revision when none of the rows of the later one were kept', () => {
    const later = goingOn(gone(), 'laterSnapshot');
    const broken = answered(
      later,
      [twoRows(2)],
      ofTwo({ resourceVersion: '9', continue: '' }, etcd),
    );
    const ended = answered(
      goingOn(broken, 'resume'),
      [twoRows(2)],
      ofTwo({ resourceVersion: '12' }),
    );
    expect([0, 2].map((index) => revisionAt(ended, index))).toEqual(['84213', '12']);
  });

  it('counts fixed pages over all examined objects, like the receipt of a followed list', () => {
    const half = data.total({ examined: 150, naiveRequests: 2 });
    expect(receiptTotal(addTotals(half, half, '100')).naiveRequests).toBe(3);
    expect(receiptTotal(addTotals(half, half, '')).naiveRequests).toBeNull();
  });
});

describe('the end of a list', () => {
  it('does not treat Stop as a failure', () => {
    const failure = { code: 'cancelled', sentence: 'Stopped.' } as const;
    expect(afterDone(fresh(), 'a', data.done({ failure }))).toMatchObject({
      phase: 'stopped',
      failure: null,
    });
    expect(afterRefusal(fresh(), 'a', failure).phase).toBe('stopped');
  });

  it('leaves no request pending, even if its reply never arrives', () => {
    const pending = event(0, { kind: 'request', request: data.request(1), done: false });
    const run = afterRefusal(after(fresh(), pending), 'a', { code: 'internal', sentence: 'Gone.' });
    expect(run.requests).toEqual([{ ...data.request(1), ended: true }]);
    expect(runDetails(run)).toEqual([['Evaluated', 'unknown']]);
  });

  it('counts the RangeStream check separately from the requests', () => {
    const stream = { ...data.request(1), operation: 'listStream', refused: true } as const;
    const asked = afterEvents(fresh(), [
      event(0, { kind: 'request', request: stream, done: true }),
      event(1, { kind: 'request', request: data.request(2), done: true }),
    ]);
    const apart = 'Not in these totals: 1 request to check for RangeStream.';
    expect(planText(asked)).toContain(' · 1 request · ');
    expect(ownReadsText(asked)).toBe(apart);
    const { total } = data.done();
    const first = { ...total, requests: 2, refusedStreams: 1 };
    const both = addTotals(first, { ...total, requests: 3 }, '');
    expect(both).toMatchObject({ requests: 5, refusedStreams: 1 });
    const done = afterDone(asked, 'a', data.done({ total: first }));
    expect(planText(done)).toContain(' · 1 request · ');
    expect(ownReadsText(done)).toBe(apart);
  });

  it('gives the reason for a cancellation unless the user pressed Stop', () => {
    const failure = { code: 'cancelled', sentence: 'The connection was closed.' } as const;
    expect(afterRefusal(fresh(), 'a', failure).notes).toEqual([failure.sentence]);
    const stopping: Run = { ...fresh(), phase: 'stopping' };
    expect(afterRefusal(stopping, 'a', failure).notes).toEqual([]);
  });

  it('of an older list does not end the newer one', () => {
    const run = freshRun('b', emptyQuery, false);
    expect(afterDone(run, 'a', data.done())).toBe(run);
    expect(afterRefusal(run, 'a', data.expired)).toBe(run);
  });

  it('keeps the rows when it fails', () => {
    const run = afterDone(after(fresh(), rows(0, 0)), 'a', data.done({ failure: data.expired }));
    expect(run).toMatchObject({ phase: 'failed', rowCount: 2, failure: data.expired });
  });
});

describe('the state', () => {
  const started = reduce(initialState(), { type: 'started', start: data.start() });
  const running = reduce(started, {
    type: 'run',
    at: 0,
    listId: 'a',
    query: emptyQuery,
    extent: 1,
    cause: 'fresh',
  });

  it('reports that a page reload stopped the list', () => {
    const start = { ...data.start(), interrupted: true };
    const state = reduce(initialState(), { type: 'started', start });
    expect(state.trouble?.sentence).toMatch(/stopped the list/);
    expect(started.trouble).toBeNull();
  });

  it('names the options set under ⋯, and how to clear them', () => {
    expect(setOptions(emptyQuery)).toEqual([]);
    const query = { ...emptyQuery, continueToken: 'eyJ2', skipUnreadable: true };
    const options = setOptions({ ...query, limit: '0' });
    const texts = ['continue token', 'skip unreadable objects'];
    expect(options.map(({ text }) => text)).toEqual(texts);
    expect(options[0]?.clear).toEqual({ continueToken: '' });
  });

  it('ignores a check of an outdated query', () => {
    const edited = reduce(started, { type: 'edit', patch: { labelSelector: 'a=b' } });
    const result = data.check(edited.query);
    const late = reduce(edited, { type: 'checked', query: started.query, result });
    expect(late.check).toBeNull();
    expect(reduce(edited, { type: 'checked', query: edited.query, result }).check).toBe(result);
  });

  it('fails the running list when the server is gone, and keeps its rows', () => {
    const withRows = reduce(running, { type: 'events', events: [rows(0, 0)] });
    const gone = reduce(withRows, { type: 'server', recovered: false });
    expect(gone.server).toBe('gone');
    expect(gone.run).toMatchObject({ phase: 'failed', rowCount: 2 });
    expect(saysServerGone(gone)).toBe(true);
    const failure = { code: 'internal', sentence: 'It was given up.' } as const;
    const givenUp = reduce(gone, { type: 'server', recovered: false, failure });
    expect(givenUp.run?.failure).toBe(failure);
    for (const message of [
      { type: 'server', recovered: true },
      { type: 'status', status: data.connected() },
    ] as const) {
      const recovered = reduce(givenUp, message);
      expect(recovered).toMatchObject({ server: 'up', serverFailure: null });
      expect(recovered.run?.failure?.sentence).toMatch(/restarted/);
    }
  });

  it('needs no banner for a list that fails because the server no longer starts', () => {
    const failure = { code: 'internal', sentence: 'It was given up.', isUnanswered: true } as const;
    const gone = reduce(running, { type: 'server', recovered: false, failure });
    expect(saysServerGone({ ...gone, run: { ...gone.run!, failure: { ...failure } } })).toBe(true);
  });

  it('reports a server crash separately when the list had already ended', () => {
    const done = reduce(running, { type: 'done', listId: 'a', done: data.done() });
    const gone = reduce(done, { type: 'server', recovered: false });
    expect(saysServerGone(gone)).toBe(false);
    expect(reduce(gone, { type: 'server', recovered: true }).server).toBe('recovered');
  });

  it('does not fail a list that started before the recovery notification', () => {
    const gone = reduce(running, { type: 'server', recovered: false });
    const connected = reduce(gone, { type: 'status', status: data.connected() });
    const again = reduce(connected, {
      type: 'run',
      at: 0,
      listId: 'b',
      query: emptyQuery,
      extent: 1,
      cause: 'fresh',
    });
    const recovered = reduce(again, { type: 'server', recovered: true });
    expect(recovered).toMatchObject({ server: 'up', run: { listId: 'b', phase: 'running' } });
  });

  it('marks the server as recovered once there is a connection', () => {
    const failure = { code: 'internal', sentence: 'It was not started again.' } as const;
    const off = reduce(started, { type: 'status', status: { state: 'disconnected' } });
    const gone = reduce(off, { type: 'server', recovered: false, failure });
    expect(gone.serverFailure).toBe(failure);
    expect(reduce(gone, { type: 'status', status: data.connected() }).server).toBe('recovered');
  });

  it("remembers a new connection, and forgets the previous cluster's namespaces", () => {
    const named = reduce(started, { type: 'namespaces', namespaces: ['web'] });
    const other = reduce(named, { type: 'status', status: data.connected('new') });
    expect(other.connections.map(({ name }) => name)).toEqual(['prod', 'staging', 'new']);
    expect(other.namespaces).toEqual([]);
    const probed = reduce(named, { type: 'status', status: data.connected() });
    expect(probed.namespaces).toEqual(['web']);
    const anew = reduce(named, { type: 'status', status: data.connected('prod', false, 1) });
    expect(anew.namespaces).toEqual([]);
  });

  it('is saved and restored without rows', () => {
    const saved = savedState(reduce(running, { type: 'tab', tab: 'token' }));
    expect(Object.keys(saved)).toEqual([
      'query',
      'tab',
      'tokenText',
      'details',
      'run',
      'pinned',
      'isPinAutomatic',
    ]);
    expect(initialState(saved)).toMatchObject({ tab: 'token', run: null });
  });

  it('shows a past run without rows', () => {
    const entry = data.history[0]!;
    const state = reduce(running, { type: 'past', entry });
    expect(state.query).toEqual(entry.query);
    expect(state.run).toMatchObject({ past: true, rowCount: 0, total: entry.total });
  });
});

it('drops a note of progress when the list ends, and keeps the other notes', () => {
  const run = afterEvents(fresh(), [
    event(0, { kind: 'notice', text: 'reading', isProgress: true }),
    event(1, { kind: 'notice', text: 'found' }),
  ]);
  expect(run).toMatchObject({ progressNote: 'reading', notes: ['found'] });
  const ended = afterRefusal(run, 'a', { code: 'etcd', sentence: 'Gone.' });
  expect(ended).toMatchObject({ progressNote: undefined, notes: ['found'] });
});

it('keeps the note on mixed revisions apart, so that a watch can end it', () => {
  const notice = event(0, { kind: 'notice', text: 'mixed', mixesRevisions: true });
  expect(afterEvents(fresh(), [notice])).toMatchObject({ revisionsNote: 'mixed', notes: [] });
});

it('shows a note once, although each page brings it', () => {
  const notes = [0, 1].map((seq) => event(seq, { kind: 'notice', text: 'old' }));
  expect(afterEvents(fresh(), notes).notes).toEqual(['old']);
});
