import { expect, it, onTestFinished, vi } from 'vitest';
import { defaultQuery } from '#protocol/model';
import type { Run } from '../../../../webview/panel/run/run';
import { initialState } from '../../../../webview/panel/state/state';
import { GridColumns } from '../../../../webview/panel/views/rows/gridColumns';
import * as data from '../../support/data';

function stubPage(): void {
  onTestFinished(() => void vi.unstubAllGlobals());
  const context = { measureText: () => ({ width: 10 }) };
  vi.stubGlobal('document', { createElement: () => ({ getContext: () => context }) });
  vi.stubGlobal('getComputedStyle', () => ({}));
  vi.stubGlobal(
    'ResizeObserver',
    class {
      observe(): void {}
    },
  );
}

it.each([
  ['/pay/', true],
  ['pods', false],
])('has LEASE in the menu of %s: %s', (resource, isOffered) => {
  stubPage();
  const grid = new GridColumns(
    {} as never,
    { clientWidth: 0 } as HTMLElement,
    () => {},
    () => [],
  );
  const run: Partial<Run> = {
    query: { ...defaultQuery, resource },
    columns: { resource, headers: [] },
  };
  grid.update({ ...initialState(), run: run as Run });
  expect(grid.entries().some((entry) => entry?.text === 'LEASE')).toBe(isOffered);
});

it('keeps the width that a watch gave a column when something else changes', () => {
  stubPage();
  const style = new Map<string, string>();
  const element: unknown = { clientWidth: 3000, style: { setProperty: style.set.bind(style) } };
  const grid = new GridColumns(
    {} as never,
    element as HTMLElement,
    () => {},
    () => [],
  );
  const run: Partial<Run> = {
    query: defaultQuery,
    columns: { resource: 'pods', headers: [] },
    rowChunks: [data.rows(0, 1)],
  };
  const columnChoices = { pods: { widths: [], labels: ['app'] } };
  const state = { ...initialState(), run: run as Run, columnChoices };
  grid.update(state);
  const narrow = style.get('--columns');
  grid.fit([data.row(0, { labels: [['app', 'a-value-that-is-longer-than-its-key']] })]);
  const wide = style.get('--columns');
  expect(wide).not.toBe(narrow);
  grid.update({ ...state, moreOpen: true });
  expect(style.get('--columns')).toBe(wide);
});
