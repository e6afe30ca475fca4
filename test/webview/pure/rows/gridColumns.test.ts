import { expect, it, onTestFinished, vi } from 'vitest';
import { defaultQuery } from '#protocol/model';
import type { Run } from '../../../../webview/panel/run/run';
import { initialState } from '../../../../webview/panel/state';
import { GridColumns } from '../../../../webview/panel/views/rows/gridColumns';

it.each([
  ['/pay/', true],
  ['pods', false],
])('has LEASE in the menu of %s: %s', (resource, isOffered) => {
  onTestFinished(() => void vi.unstubAllGlobals());
  vi.stubGlobal('document', { createElement: () => ({ getContext: () => null }) });
  vi.stubGlobal(
    'ResizeObserver',
    class {
      observe(): void {}
    },
  );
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
