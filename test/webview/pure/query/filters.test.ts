/** The panel names each filter of the table, and keeps it on every source. */
import { expect, it } from 'vitest';
import { FILTERS, type Filters } from '#common/text/listFilters';
import { emptyQuery, resetUnsupported } from '../../../../webview/panel/query/query';
import type { Run } from '../../../../webview/panel/run/run';
import { selectorsOf } from '../../../../webview/panel/run/runPages';
import { filterName } from '../../../../webview/panel/run/runPages';
import { connected } from '../../support/data';
import { onContext } from '../../support/served';

const runWith = (filters: Partial<Filters>) => ({ query: { ...emptyQuery, ...filters } }) as Run;

it.each(FILTERS)('names $flag in its sentences', ({ name, noun }) => {
  const run = runWith({ [name]: 'a=b' });
  expect(filterName(run)).toBe(noun);
  expect(selectorsOf(run)).toEqual([expect.stringContaining('a=b')]);
});

it('trims a selector, quotes a search, and names the search first', () => {
  const run = runWith({ labelSelector: ' a=b ', fieldSelector: ' ', contains: ' x' });
  expect(selectorsOf(run)).toEqual(['a=b', 'the text " x"']);
  expect(filterName(run)).toBe('content');
});

it.each(FILTERS)('keeps $flag on etcd and on a context', ({ name }) => {
  const { query } = runWith({ [name]: 'a=b' });
  expect(resetUnsupported(query, connected())).toStrictEqual({});
  expect(resetUnsupported(query, onContext())).toStrictEqual({});
});
