/** When Alt+PageDown fetches a page, and when the panel leaves the key to VS Code. */
import { afterEach, expect, it, vi } from 'vitest';
import type { PanelState } from '../../../webview/panel/state/panelState';
import { emptyQuery } from '../../../webview/panel/query/query';
import { freshRun, type Run } from '../../../webview/panel/run/run';
import { initialState } from '../../../webview/panel/state/state';
import { Store } from '../../../webview/panel/state/store';
import { connectNextPage } from '../../../webview/panel/views/rows/nextPageKey';
import { noWatch } from '../../../webview/panel/watch/watchState';
import * as data from '../support/data';

afterEach(() => vi.unstubAllGlobals());

const status = data.connected() as Extract<PanelState['status'], { state: 'connected' }>;
const run: Run = {
  ...freshRun('a', emptyQuery, false, '', status.connectionNumber),
  phase: 'done',
  total: data.total({ continue: 'eyJ2' }),
};
const edited = { ...emptyQuery, labelSelector: 'app=web' };

it.each<[string, Partial<PanelState>, number, boolean]>([
  ['the rows', {}, 1, true],
  ['the rows, with an edited query', { query: edited }, 1, true],
  ['the Token tab', { tab: 'token' }, 1, true],
  ["Explain of the run's query", { tab: 'explain' }, 1, true],
  ['the last page', { run: { ...run, total: data.total({ continue: '' }) } }, 0, true],
  ['the rows that a watch brought', { watch: { ...noWatch, rows: [] } }, 0, true],
  ['a run of the history', { run: { ...run, past: true } }, 0, true],
  ['a run of an earlier connection', { status: data.connected('prod', false, 1) }, 0, true],
  ['Explain of another query', { tab: 'explain', query: edited }, 0, false],
  ['no run', { run: null }, 0, false],
])('Alt+PageDown acts only on a run in view: %s', (_, over, pages, isTaken) => {
  const page = new EventTarget();
  vi.stubGlobal('document', page);
  const state: PanelState = { ...initialState(), status, run, query: emptyQuery, ...over };
  const nextPage = vi.fn();
  connectNextPage({ store: new Store(state), lists: { nextPage } }, new AbortController().signal);
  const event = new Event('keydown', { cancelable: true });
  page.dispatchEvent(Object.assign(event, { key: 'PageDown', altKey: true }));
  expect(nextPage).toHaveBeenCalledTimes(pages);
  expect(event.defaultPrevented).toBe(isTaken);
});
