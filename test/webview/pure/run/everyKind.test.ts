/** A list of every kind on a context, in the panel: what starts it, and what is said of its gaps. */
import { expect, it } from 'vitest';
import { kindsIn } from '#protocol/costs/served';
import { PanelClient, type PanelListeners } from '#protocol/messages/panelRpc';
import type { ListEvent, ListQuery } from '#protocol/model';
import type { KindsGap } from '#protocol/queries/kindsSearched';
import { allColumns } from '#protocol/rows/columns';
import { Controller } from '../../../../webview/panel/controller';
import { toNdjson } from '../../../../webview/panel/export/exporters';
import { hasCommand, Outputs } from '../../../../webview/panel/export/outputs';
import { emptyQuery, firstExtent } from '../../../../webview/panel/query/query';
import { didSameJob, figuresOf, runLabel } from '../../../../webview/panel/run/pinnedRun';
import { hasNextPage, isCutOff, progressOf } from '../../../../webview/panel/run/run';
import { restoredRun, savedRun } from '../../../../webview/panel/run/savedRun';
import { objectsText, rowsText } from '../../../../webview/panel/run/totalsText';
import { initialState } from '../../../../webview/panel/state/state';
import { Store } from '../../../../webview/panel/state/store';
import { rowMenuEntries } from '../../../../webview/panel/views/rows/rowMenu';
import { announcement } from '../../../../webview/panel/views/run/live';
import { Pinned } from '../../../../webview/panel/views/run/pinned';
import * as data from '../../support/data';
import { FORBIDDEN, kindRows, serveEveryKind } from '../../support/everyKind';
import { stubFrames } from '../../support/frames';
import { ScriptedHost } from '../../support/host';
import { onContext } from '../../support/served';

stubFrames();

const resource = '/registry/';

async function listed(gaps: readonly KindsGap[], over: Partial<ListQuery> = {}, yes = true) {
  const store = new Store(initialState());
  const listEvents = (events: readonly ListEvent[]) => store.dispatch({ type: 'events', events });
  const host = new ScriptedHost((message) => rpc.receive(message));
  const listeners = { listEvents } as PanelListeners;
  const rpc: PanelClient = new PanelClient((message) => host.receive(message), listeners);
  serveEveryKind(host, gaps);
  host.handlers.confirmUnlimited = () => Promise.resolve({ yes });
  const controller = new Controller(store, rpc, () => undefined);
  await controller.start();
  await controller.lists.run({ resource, ...over });
  return { controller, host, state: store.state, run: store.state.run! };
}

it.each([{ contains: 'db' }, { limit: '' }])(
  'neither measures nor asks in advance for %j',
  async (over) => {
    const { host } = await listed([], over, false);
    const count = (method: Parameters<typeof host.called>[0]) => host.called(method).length;
    expect(count('list')).toBe(1);
    expect(count('measure') + count('confirmUnlimited') + count('etcdCost')).toBe(0);
  },
);

it('reads past the default limit only for a selector in one namespace of a context', async () => {
  const narrow = { ...emptyQuery, resource, namespace: 'shop', labelSelector: 'a=b' };
  expect((await listed([], narrow)).run.follow).toBe(true);
  expect(firstExtent(narrow, data.connected())).toBe(1);
  for (const over of [
    { limit: '5' },
    { namespace: '' },
    { labelSelector: '' },
    { resource: 'po' },
  ]) {
    expect(firstExtent({ ...narrow, ...over }, onContext())).toBe(1);
  }
});

it('lists again for Fetch all pages, and has no next page even after Stop', async () => {
  const { controller, host, run, state } = await listed([{ ...FORBIDDEN, why: 'limit' }]);
  await controller.lists.fetchAllPages();
  expect(host.called('list')).toMatchObject([{ follow: false }, { follow: true }]);

  const stopped = { ...run, phase: 'stopped', total: null, complete: null } as const;
  expect(isCutOff(stopped)).toBe(true);
  expect(hasNextPage(stopped, state.status, state.watch)).toBe(false);
  expect(isCutOff((await listed([FORBIDDEN])).run)).toBe(false);
});

it('tries all kinds also for Fetch all pages, but not for the next Run', async () => {
  const { controller, host } = await listed([{ ...FORBIDDEN, why: 'limit' }]);
  await controller.lists.tryEveryKind();
  await controller.lists.fetchAllPages();
  await controller.lists.run({ resource });
  const consents = host.called('list').map((params) => 'triesEveryKind' in (params as object));
  expect(consents).toEqual([false, true, true, false]);
});

it('is complete without a gap, and counts each request once', async () => {
  const { run } = await listed([]);
  expect(rowsText(run)).toBe('2 rows · complete');
  expect(progressOf(run)).toMatchObject({ requests: 9, bytes: 230_000 });
  expect(didSameJob(figuresOf(run), figuresOf(run))).toBe(true);
});

it('counts objects, not keys', async () => {
  expect(objectsText(2, (await listed([])).run)).toBe('2 objects');
});

it('shows a gap in the footer, to a screen reader, beside a pin and after a reload', async () => {
  const { run, state } = await listed([FORBIDDEN]);
  const [partial, whole] = [figuresOf(run), figuresOf((await listed([])).run)];
  expect(rowsText(run)).toBe('2 rows · some may be missing');
  expect(announcement(run)).toContain('5 of 7 kinds were not fully searched');
  expect(runLabel(run, state.status)).toContain('some kinds not searched');
  expect([didSameJob(partial, whole), didSameJob(whole, partial)]).toEqual([false, false]);

  const restored = restoredRun(savedRun(run)!);
  expect(kindsIn(restored.total)).toEqual(kindsIn(run.total));
  expect(rowsText(restored)).toContain('some may be missing');
});

it('names a gap in either run as the reason not to compare them', async () => {
  const [partial, whole] = [await listed([FORBIDDEN]), await listed([])];
  for (const [before, { state, controller }] of [
    [partial, whole],
    [whole, partial],
  ] as const) {
    const view = Pinned({ state: { ...state, pinned: figuresOf(before.run) }, controller });
    expect(view?.props).toHaveProperty(
      'children.0.props.children',
      'The runs are not compared, because one did not search every kind.',
    );
  }
});

it.each([
  [resource, 'done', 'all-kinds.csv'],
  [resource, 'stopped', 'all-kinds.incomplete.csv'],
  [resource, 'failed', 'all-kinds.incomplete.csv'],
  ['pods', 'stopped', 'pods.incomplete.csv'],
  ['pods', 'done', 'pods.csv'],
] as const)('exports a list of %s that is %s as %s', async (name, phase, suggestedName) => {
  const { host, run, state } = await listed([]);
  const ended = { ...run, phase, query: { ...run.query, resource: name } };
  const rpc: PanelClient = new PanelClient((message) => host.receive(message), {} as never);
  new Outputs(new Store({ ...state, run: ended }), rpc).export('csv', { rows: [], columns: [] });
  await expect.poll(() => host.called('export')).toMatchObject([{ suggestedName }]);
});

it('exports KIND but no size, under a name that shows a gap', async () => {
  const { controller, host, run } = await listed([FORBIDDEN]);
  const table = { rows: kindRows, columns: allColumns(run.columns, true) };
  expect(toNdjson(kindRows)).toMatch(/"size":\d/);
  controller.outputs.export('csv', table);
  controller.outputs.export('ndjson', table);
  await expect
    .poll(() => host.called('export'))
    .toMatchObject([
      {
        text: expect.stringContaining(',,Deployment.apps') as string,
        suggestedName: 'all-kinds.incomplete.csv',
      },
      { text: expect.stringContaining('"size":null,"KIND":"ConfigMap"') as string },
    ]);
});

it('offers only the links of a row’s kind, and no kubectl command', async () => {
  const { controller, run } = await listed([]);
  const [ofConfigMap, ofDeployment] = kindRows.map((row) =>
    rowMenuEntries([row], controller, () => undefined).map((entry) => entry?.text),
  );
  expect(ofConfigMap).toContain('Show Events');
  expect(ofConfigMap?.join()).not.toMatch(/Pods|kubectl/);
  expect(ofDeployment).toContain('Show ReplicaSets');
  expect([hasCommand(run, 'apiPath'), hasCommand(run, 'etcdList')]).toEqual([false, true]);
});
