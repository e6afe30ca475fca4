/** What a reload keeps of the run and the pin, and when a pin ends. */
import { describe, expect, it } from 'vitest';
import { defaultQuery, ListTotal, RequestEntry } from '#protocol/model';
import { WorkedOut } from '#protocol/costs/served';
import type { ListDone, ListEvent, ListQuery } from '#protocol/model';
import { chartContent } from '../../../../webview/panel/chart/chartContent';
import { rowsText } from '../../../../webview/panel/run/totalsText';
import { outcome } from '../../../../webview/panel/views/query/history';
import {
  cautions,
  figuresOf,
  figureTexts,
  isPinned,
  oldFiguresText,
} from '../../../../webview/panel/run/pinnedRun';
import { freshRun, type Run } from '../../../../webview/panel/run/run';
import { runDetails } from '../../../../webview/panel/run/runDetails';
import { answered } from '#test/lists/answeredRun';
import { KEPT_TEXTS, MAX_SAVED_RUN_LENGTH, savedRun } from '../../../../webview/panel/run/savedRun';
import { readSaved, savedState } from '../../../../webview/panel/state/savedState';
import { initialState, reduce } from '../../../../webview/panel/state/state';
import { planText } from '#test/planText';
import { whyRun } from '../../../../webview/panel/run/whyRun';
import * as data from '../../support/data';
import { firstPageCost, page, servedDone } from '../../support/served';
import type { PanelState } from '../../../../webview/panel/state/panelState';

const at = new Date(2026, 5, 1, 14, 5).getTime();
const query = { ...defaultQuery, labelSelector: 'app=nginx' };

function ran(bodies: ListEvent['body'][], done: ListDone, over: Partial<ListQuery> = {}): Run {
  const started = { ...freshRun('a', { ...query, ...over }, false, 'prod'), at };
  return answered(started, bodies, { ...done, at });
}

const requestEvent = (...given: Parameters<typeof data.request>) =>
  ({ kind: 'request', request: data.request(...given), done: true }) as const;

const doubling = ran(data.pageEvents(), data.done());
const chunkSizes = [10, 40, 50].map((keys) => ({ keys, matched: 1 }));
const samples = { requests: 1, keys: 100, bytes: 195_000, durationMs: 4.2 };
const stream = ran(
  [
    requestEvent(1, { sample: true }),
    { ...requestEvent(2, { operation: 'listStream', chunks: 3 }), details: { chunkSizes } },
  ],
  data.done({ total: data.total({ requests: 2, samples, streamed: true, continue: '' }) }),
);
const served: Run = {
  ...ran([{ kind: 'page', page: page(1), done: true }], servedDone()),
  etcdCost: firstPageCost,
  isWorkingOut: false,
};
const stopped = ran(
  data.pageEvents(3),
  data.done({ total: data.total({ requests: 3 }), failure: { code: 'cancelled', sentence: '' } }),
);

const stateOf = (run: Run | null, pinned?: Run): PanelState => ({
  ...initialState(),
  run,
  pinned: pinned ? figuresOf(pinned) : null,
});

const open = (saved: unknown): PanelState =>
  initialState(
    readSaved({ getState: () => saved, setState: () => undefined, postMessage: () => undefined }),
  );

const reload = (state: PanelState): PanelState =>
  open(JSON.parse(JSON.stringify(savedState(state))));

const shown = (run: Run) => ({
  sentence: planText(run),
  details: runDetails(run),
  why: whyRun(run),
  chart: chartContent(run)?.summary,
  figures: figureTexts(figuresOf(run)),
});

describe('a pin', () => {
  const compared = reduce(stateOf(doubling), { type: 'pinToCompare' });
  const own = reduce(stateOf(doubling), { type: 'pin', isOn: true });
  const resources = [
    { name: 'pods.metrics.k8s.io', kind: 'PodMetrics', namespaced: true, stored: false },
    { name: 'pods', kind: 'Pod', shortNames: ['po'], namespaced: true, stored: true },
  ];
  const pinAfter = (state: PanelState, change: Partial<ListQuery>) =>
    reduce(
      { ...state, resources },
      {
        type: 'run',
        cause: 'fresh',
        listId: 'b',
        at,
        extent: 1,
        query: { ...query, ...change },
      },
    ).pinned;

  it.each(['events', 'pods.metrics.k8s.io'])('of Compare ends with a run of %s', (resource) => {
    expect(pinAfter(compared, { resource })).toBeNull();
    expect(pinAfter(reload(compared), { resource })).toBeNull();
    const { entry } = savedRun(ran([], data.done(), { resource }))!;
    expect(reduce(compared, { type: 'past', entry }).pinned).toBeNull();
  });

  it.each([{ namespace: 'web' }, { limit: '5' }, { resource: 'po' }, { resource: 'Pod ' }])(
    'of Compare stays for a run with %j',
    (change) => {
      expect(pinAfter(compared, change)).toMatchObject({ keys: 12_700 });
    },
  );

  it('of Compare stays for the full name that the server gave an alias', () => {
    const columns = { resource: 'deployments.apps', headers: [] };
    const run = { ...doubling, query: { ...query, resource: 'deploy' }, columns };
    const state = reduce(stateOf(run), { type: 'pinToCompare' });
    for (const resource of ['deploy', 'deployments.apps']) {
      expect(pinAfter(state, { resource })).toMatchObject({ keys: 12_700 });
    }
  });

  it.each([
    ['the user made it', own],
    ['the user made it before Compare', reduce(own, { type: 'pinToCompare' })],
    ['the user made it after Compare', reduce(compared, { type: 'pin', isOn: true })],
    ['the user made it before a reload', reload(own)],
    ['an earlier release stored it', open({ query, tokenText: '', pinned: savedRun(doubling) })],
  ])('stays for another resource if %s', (_, state) => {
    expect(pinAfter(state, { resource: 'events' })).toMatchObject({ keys: 12_700 });
  });
});

describe('a reload', () => {
  it.each(Object.entries({ doubling, stream, served, stopped }))(
    'restores the figures and the chart of a %s run and its pin, also a second time',
    (_, before) => {
      const { run, pinned } = reload(reload(stateOf(before, before)));
      expect(shown(before).chart).toBeDefined();
      expect(shown(run!)).toEqual(shown(before));
      expect(isPinned(run!, pinned)).toBe(true);
      expect(run).toMatchObject({ rowChunks: [], tokens: [], query });
    },
  );

  it('keeps the note on mixed revisions, but no other, since that may name a key', () => {
    const mixed = { kind: 'notice', text: 'mixed', mixesRevisions: true } as const;
    const state = stateOf(ran([mixed, { kind: 'notice', text: 'PRIVATE' }], data.done()));
    expect(state.run?.notes).toEqual(['PRIVATE']);
    expect(JSON.stringify(savedState(state))).not.toContain('PRIVATE');
    expect(reload(state).run?.revisionsNote).toBe('mixed');
  });

  it('keeps the number of skipped objects', () => {
    const unreadable = [{ key: '/registry/pods/web/broken', reason: 'damaged' }];
    const before = ran(
      data.pageEvents(),
      data.done({ unreadable: [...unreadable, ...unreadable, ...unreadable] }),
    );
    const { run } = reload(reload(stateOf(before)));
    expect(run).toMatchObject({ skipped: 3, unreadable: [] });
    expect(whyRun(run!)).toMatch(/^Unreadable objects were read and then skipped\./);
  });

  it('keeps that the snapshot was damaged, but not the text about it', () => {
    const before = { ...doubling, record: { ...doubling.record!, isDamaged: true as const } };
    const state = stateOf({ ...before, damage: 'PRIVATE' }, before);
    expect(JSON.stringify(savedState(state))).not.toContain('PRIVATE');
    const { run, pinned } = reload(state);
    expect(run?.damage).toBe('This run read a damaged snapshot, so rows may be missing.');
    expect(rowsText(run!)).toBe('100 rows · some may be missing · from history (prod)');
    expect(outcome(run!.entry!, at)).toMatch(/ · damaged snapshot$/);
    expect(cautions(pinned!, figuresOf(doubling))).toEqual([
      'The pinned run read a damaged snapshot.',
    ]);
    expect(reload(stateOf(doubling)).run?.damage).toBeUndefined();
  });

  it('keeps that a page was read twice', () => {
    const resumed = { ...doubling, record: { ...doubling.record!, interrupted: [1, 2] } };
    const { run, pinned } = reload(reload(stateOf(resumed, resumed)));
    expect(cautions(pinned!, figuresOf(doubling)).join()).toContain('interrupted page again');
    expect(run).toMatchObject({ interrupted: [1, 2], requestOffset: 7 });
  });

  it('does not take the interrupted last page of a stopped run for a repeated one', () => {
    const before = { ...stopped, record: { ...stopped.record!, interrupted: [2, 3] } };
    expect(reload(stateOf(before)).run?.requestOffset).toBe(1);
  });

  it('marks the run and the pin with their times', () => {
    const { run, pinned } = reload(
      stateOf(doubling, { ...stream, record: { ...stream.record!, at: at - 86_400_000 } }),
    );
    expect(oldFiguresText(run, pinned, at)).toBe(
      'Old figures: read at 14:05. The pinned run was read at 2026-05-31 14:05.',
    );
    expect(oldFiguresText(doubling, figuresOf(stream), at)).toBe('');
  });

  it('keeps the pin, but no run that has failed or is still running', () => {
    for (const run of [
      freshRun('b', query, false),
      ran([], data.done({ failure: data.expired })),
    ]) {
      expect(reload(stateOf(run, doubling))).toMatchObject({ run: null, pinned: { keys: 12_700 } });
    }
  });

  it('stores no row, key, token or error message', () => {
    const error = { code: 'replyTooLarge', message: 'PRIVATE' };
    const run = ran(
      [
        requestEvent(1, { startKey: 'PRIVATE', endKey: { hex: 'PRIVATE' }, error }),
        { kind: 'rows', rows: [data.row(1, { name: 'PRIVATE' })] },
        { kind: 'notice', text: 'PRIVATE' },
      ],
      data.done({
        total: data.total({ continue: 'PRIVATE', error }),
        unreadable: [{ key: 'PRIVATE', reason: 'PRIVATE' }],
      }),
      { continueToken: 'PRIVATE' },
    );
    const saved = savedState(stateOf(run, run));
    expect(saved.pinned?.entry.requests).toHaveLength(1);
    expect(JSON.stringify(saved)).not.toContain('PRIVATE');
  });

  it('keeps the totals of a long run, with its first and last requests', () => {
    const events = Array.from({ length: 5000 }, (_, index) => requestEvent(index + 1));
    const long = ran(events, data.done({ total: data.total({ requests: 5000 }) }));
    const { run } = reload(stateOf(long));
    expect(planText(run!)).toBe(planText(long));
    expect(chartContent(run!)?.summary).toContain('200 of 5,000 requests');
  });

  it('drops a run whose query is too long', () => {
    const labelSelector = 'a'.repeat(MAX_SAVED_RUN_LENGTH);
    expect(savedRun(ran([], data.done(), { labelSelector }))).toBeUndefined();
  });

  const entry = savedRun(doubling)?.entry;
  it.each([
    5,
    {},
    { entry: { ...entry, at: 1e300 } },
    { entry: { ...entry, total: null } },
    { entry: { ...entry, requests: [{ n: '1' }] } },
    { entry: { ...entry, connection: 'a'.repeat(MAX_SAVED_RUN_LENGTH) } },
  ])('ignores damaged run %#, and still restores the query', (run) => {
    const state = open({ query, tokenText: '', run, pinned: run });
    expect(state).toMatchObject({ query, run: null, pinned: null });
  });

  it('derives no pages from counters that are absurd', () => {
    const etcd = { requests: 1e12, fetched: 1e15, returned: 100 };
    const run = ran([], servedDone({ counts: { etcd, otherLists: 0 } }));
    expect(reload(stateOf(run, run)).pinned?.pages).toEqual([]);
  });
});

it("keeps a run on a context with the API server's work, but not that server's name", () => {
  const run = { ...ran([], data.done()), isWorkingOut: false, etcdCost: firstPageCost };
  const { yours } = firstPageCost.plan!;
  expect(savedRun(run)?.entry.etcdCost?.plan?.yours).toEqual({ ...yours, server: '' });
});

/** The names of a schema's members that allow only some texts. */
function choiceMembers(schema: unknown, name = ''): string[] {
  if (typeof schema !== 'object' || schema === null) return [];

  const { type, entries = {}, ...parts } = schema as Record<string, object | undefined>;
  if ((type as unknown) === 'picklist') return [name];

  const inner = [parts['wrapped'], parts['item'], parts['pipe'], parts['options']].flat();
  return [
    ...Object.entries(entries).flatMap(([key, member]) => choiceMembers(member, key)),
    ...inner.flatMap((each) => choiceMembers(each, name)),
  ];
}

it('keeps every text that has fixed choices, since a placeholder would make the run invalid', () => {
  const names = [RequestEntry, ListTotal, WorkedOut].flatMap((schema) => choiceMembers(schema));
  expect(names).toContain('servedBy');
  expect(names.filter((name) => !KEPT_TEXTS.has(name))).toEqual([]);
});
