import { expect, it } from 'vitest';
import type { HistoryEntry, ListQuery } from '#protocol/model';
import { listOfEntry, type Extent } from '#protocol/queries/panelList';
import { listText } from '#protocol/wording/queryText';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { runLabel } from '../../../../webview/panel/run/pinnedRun';
import { freshRun, hasNextPage, pastRun } from '../../../../webview/panel/run/run';
import { NOT_KEPT, runInBar, shownList } from '../../../../webview/panel/run/shownList';
import { initialState } from '../../../../webview/panel/state/state';
import { noWatch } from '../../../../webview/panel/watch/watchState';
import * as data from '../../support/data';

const entryOf = (over: Partial<HistoryEntry>, query: Partial<ListQuery> = {}): HistoryEntry => ({
  at: data.now,
  connection: 'prod',
  query: { ...emptyQuery, limit: '10', ...query },
  requests: [],
  total: read(10),
  ...over,
});

const read = (returned: number, token = 'more') =>
  data.total({ returned, continue: token, resourceVersion: '50' });

const stopped = { code: 'cancelled', sentence: '' } as const;
const failed = { code: 'etcd', sentence: 'No leader.' } as const;

it.each<[string, Extent, Partial<HistoryEntry>]>([
  ['a first page', 1, {}],
  ['a list that fits one page', 1, { total: read(3, '') }],
  ['Next page twice', 3, { total: read(30), isContinued: true }],
  ['a page that the server cut short', 3, { total: read(25), isContinued: true }],
  ['Next page until the end', 'all', { total: read(25, ''), isContinued: true }],
  ['a list that followed its tokens', 'all', { total: read(3, ''), follow: true }],
  ['a stop in the third page', 2, { total: read(25, ''), follow: true, failure: stopped }],
  ['a stop in the first page', 1, { total: read(0, ''), failure: stopped }],
  ['a failure while fetching all', 'all', { total: read(25), follow: true, failure: failed }],
  ['a failure in the third page', 2, { total: read(25), isContinued: true, failure: failed }],
])('repeats %s with the extent %s', (_, extent, over) => {
  expect(listOfEntry(entryOf(over)).extent).toBe(extent);
});

it.each<[Partial<ListQuery>, string]>([
  [{ resourceVersion: '50' }, 'pods limit 10 at 50'],
  [{ resourceVersion: '50', limit: '', resourceVersionMatch: 'Exact' }, 'pods at 50'],
  [{ resourceVersion: '50', limit: '' }, 'pods not older than 50'],
  [{ resourceVersion: '50', named: true }, 'pods limit 10 not older than 50'],
  [
    { resourceVersion: '50', resourceVersionMatch: 'NotOlderThan' },
    'pods limit 10 not older than 50',
  ],
  // It was continued at the latest revision.
  [{ resourceVersion: '40' }, 'pods limit 10 not older than 40'],
  [{ resourceVersion: '0' }, 'pods limit 10 at any revision'],
])('labels a list of revision 50 that asked for %j', (query, label) => {
  expect(listText(listOfEntry(entryOf({}, query)))).toBe(label);
});

it('labels an entry with its pages and its filter', () => {
  const entry = entryOf({ total: read(30), view: { filter: '!web', sort: null } });
  expect(listText(listOfEntry(entry))).toBe('pods limit 10 (3 pages, filter "!web")');
});

it('does not say "at" of rows that a watch keeps current', () => {
  const run = pastRun(entryOf({}, { resourceVersion: '50' }));
  const state = { ...initialState(), watch: { ...noWatch, rows: [] } };
  expect(listText(shownList(run, state))).toBe('pods limit 10 not older than 50');
});

it("names a pin's stream, and its source unless that is open", () => {
  const run = pastRun(
    entryOf({ total: data.total({ streamed: true, continue: '' }) }, { limit: '' }),
  );
  expect(runLabel(run, data.connected('prod'))).toBe('pods (streamed)');
  expect(runLabel(run, data.connected('staging'))).toBe('pods (streamed) · prod');
  expect(runLabel(run, { state: 'disconnected' })).toBe('pods (streamed) · prod');
});

it('finds a restored run in the query bar, although it has lost its token', () => {
  const run = pastRun(entryOf({}, { continueToken: NOT_KEPT }));
  const query = { ...run.query, continueToken: 'eyJ2' };
  expect(runInBar({ ...initialState(), run, query })).toBe(run);
  expect(runInBar({ ...initialState(), run, query: { ...query, limit: '7' } })).toBeUndefined();
});

it('has no next page if Stop came just after the last one', () => {
  const run = { ...freshRun('a', emptyQuery, true, 'prod'), phase: 'stopped' } as const;
  expect(hasNextPage(run, data.connected(), noWatch)).toBe(true);
  expect(hasNextPage({ ...run, complete: read(25, '') }, data.connected(), noWatch)).toBe(false);
});
