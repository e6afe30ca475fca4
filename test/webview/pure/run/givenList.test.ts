/** The filter and the sort of a list that a command opens in the panel. */
import { expect, it, vi } from 'vitest';
import { takeHandle } from '#protocol/messages/handle';
import { defaultQuery } from '#protocol/model';
import { listOfEntry, PLAIN_VIEW, type ListToRun } from '#protocol/queries/panelList';
import type { Controller } from '../../../../webview/panel/controller';
import { listeners } from '../../../../webview/panel/host/listeners';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { freshRun } from '../../../../webview/panel/run/run';
import type { Store } from '../../../../webview/panel/state/store';
import * as data from '../../support/data';

const pods = freshRun('a', emptyQuery, false);
const webPods = freshRun('a', { ...emptyQuery, labelSelector: 'app=web' }, false);
const stored = { filter: 'web', sort: null };
const repeats = listOfEntry({ ...data.history[0]!, query: defaultQuery, view: stored });

it.each([
  ["leaves the panel's view to the list on the screen", pods, {}, undefined],
  ['gives another list a plain view', webPods, {}, PLAIN_VIEW],
  ['gives the first list a plain view', null, {}, PLAIN_VIEW],
  ['gives a list from History its own view', webPods, { repeats }, stored],
])('%s', (_, run, given, view) => {
  const status = data.connected();
  const store = { state: { status, run }, dispatch: vi.fn() } as unknown as Store;
  const runGiven = vi.fn<(list: ListToRun) => void>();
  const controller = { lists: { runGiven }, explainer: { setClient: vi.fn() } };
  const { runQuery } = listeners(store, () => controller as unknown as Controller, vi.fn());
  runQuery({ handle: takeHandle(status), query: defaultQuery, follow: false, ...given });
  expect(runGiven.mock.calls.map(([list]) => list.view)).toEqual([view]);
});
