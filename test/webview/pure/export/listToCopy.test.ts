/** `test/cluster/copiedCommands.test.ts` runs such commands. */
import { expect, it } from 'vitest';
import type { ListQuery, QueryCommands } from '#protocol/model';
import { formDifference } from '#protocol/queries/copyForms';
import { listToCopy } from '../../../../webview/panel/export/listToCopy';
import type { PanelState } from '../../../../webview/panel/state/panelState';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { freshRun, type Run } from '../../../../webview/panel/run/run';
import { initialState } from '../../../../webview/panel/state/state';
import { noWatch } from '../../../../webview/panel/watch/watchState';
import * as data from '../../support/data';

type Form = keyof QueryCommands;

/** A list with the limit 30, which has 100 rows in all. */
function after(rowCount: number, query: Partial<ListQuery> = {}, over: Partial<Run> = {}): Run {
  const token = rowCount < 100 ? 'more' : '';
  const total = data.total({ returned: rowCount, continue: token, resourceVersion: '50' });
  const run = freshRun('a', { ...emptyQuery, limit: '30', ...query }, false);
  const isContinued = rowCount > Number(run.query.limit || Infinity);
  const pages = isContinued ? Math.ceil(rowCount / Number(run.query.limit)) : 1;
  const extent = over.follow || (isContinued && token === '') ? 'all' : pages;
  return { ...run, phase: 'done', rowCount, total, isContinued, extent, ...over };
}

const ONE = 'in one request';
const UNFILTERED = 'first request to etcd, before filtering';
const cached = { serveFrom: 'watchCache', resourceVersion: '0' } as const;

it.each<[Form, Run, Partial<ListQuery>, string]>([
  ['etcdList', after(30), { limit: '30' }, ''],
  ['etcdList', after(60), { limit: '60' }, ONE],
  ['etcdList', after(100), { limit: '30' }, ''],
  ['queryFile', after(100), { limit: '30' }, ''],
  [
    'etcdList',
    after(60, {}, { phase: 'stopped' }),
    { limit: '60' },
    `${ONE}, including the part that was not read`,
  ],
  ['kubectl', after(60), { limit: '30' }, 'all pages'],
  ['kubectl', after(100), { limit: '30' }, ''],
  ['kubectl', after(100, { limit: '200' }), { limit: '200' }, ''],
  ['kubectl', after(100, { limit: '' }), { limit: '' }, ''],
  ['kubectl', after(60, { continueToken: 'a' }), { limit: '60' }, ONE],
  ['kubectlRaw', after(100), { limit: '', resourceVersionMatch: '' }, ONE],
  ['kubectlRaw', after(100, { limit: '200' }), { limit: '200' }, ''],
  ['kubectlRaw', after(100, { limit: '' }, { follow: true }), { limit: '' }, ''],
  ['apiPath', after(100, { resourceVersion: '50' }), { resourceVersionMatch: 'Exact' }, ONE],
  ['apiPath', after(100, cached, { isContinued: false, extent: 1 }), { limit: '' }, ONE],
  ['apiPath', after(100, { ...cached, limit: '200' }), { limit: '200' }, ''],
  ['apiPath', after(60, { serveFrom: 'watchCache' }), { limit: '60' }, ONE],
  [
    'apiPath',
    after(100, { resourceVersion: '0' }, { isContinued: false, extent: 1 }),
    { limit: '30' },
    '',
  ],
  ['etcdctl', after(60, { namespace: 'shop' }), { limit: '60' }, ONE],
  ['etcdctl', after(30, { resource: '/registry/' }), { limit: '30' }, ''],
  ['etcdctl', after(60, { labelSelector: 'app=web' }), { limit: '30' }, UNFILTERED],
  ['etcdctl', after(30, { resource: '/registry/', namespace: 'shop' }), {}, UNFILTERED],
  ['etcdctl', after(30, { continueToken: 'a' }), {}, 'with the previous key'],
])('fits the list to %s, and names the difference: case %#', (form, run, query, difference) => {
  expect(listToCopy(run, initialState(), form)).toMatchObject({ query, difference });
});

it.each<[Partial<PanelState>, boolean, string]>([
  [{ view: { filter: 'web', sort: null } }, false, 'without Filter'],
  [{ view: { filter: '', sort: { column: 'name', descending: true } } }, false, 'unsorted'],
  [{ watch: { ...noWatch, rows: [] } }, true, 'at revision 50'],
])('names what only the screen has: %j', (screen, follow, difference) => {
  const run = after(30, { resourceVersion: '50' });
  const state = { ...initialState(), ...screen };
  expect(listToCopy(run, state, 'etcdList')).toMatchObject({ follow, difference });
});

it('says that the path of a query that follows its tokens has only the first page', () => {
  expect(formDifference('apiPath', { ...emptyQuery, limit: '500' }, true)).toBe('first page only');
});
