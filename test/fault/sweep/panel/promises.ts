/** What each control of the panel promises. A move acts, waits for the end, and checks the screen. */
import { expect } from 'vitest';
import type { HistoryEntry, ListQuery, ListRow } from '#protocol/model';
import { cheaperRun, chooseOffer } from '../../../../webview/panel/explain/cheaperRun';
import { explainText } from '../../../../webview/panel/query/paste';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { canPin, isPinned } from '../../../../webview/panel/run/pinnedRun';
import { hasNextPage, isElsewhere, isRunning } from '../../../../webview/panel/run/run';
import { historyEntries } from '../../../../webview/panel/views/query/history';
import { rowMenuEntries } from '../../../../webview/panel/views/rows/rowMenu';
import { Pinned } from '../../../../webview/panel/views/run/pinned';
import { RunOf } from '../../../../webview/panel/views/run/runOf';
import type { ClusterName } from './clusters';
import { pause, TICK_MS, type Editor } from './editor';
import { expectOneRecord } from './oneRecord';

const SETTLE_MS = 100 * TICK_MS;

export interface Visit {
  readonly editor: Editor;
  /** A revision of the etcd at which it had other Pods. */
  readonly oldRevision: string;
  /** The screens that Back must show, the latest last. */
  readonly left: Screen[];
  /** The filter and the sort that each run had last, by its entry's time. */
  readonly views: Map<number, Screen['view']>;
  /** The key of the selected row. */
  selected: string | undefined;
}

interface Move {
  /** How often it is drawn. Defaults to 1. */
  readonly weight?: number;
  /** Defaults to whenever a source is open. */
  readonly isOffered?: (editor: Editor, visit: Visit) => boolean;
  readonly act: (editor: Editor, visit: Visit) => unknown;
}

export const settle = (): Promise<void> => pause(SETTLE_MS);

const rowsOf = ({ state }: Editor): ListRow[] => state.run?.rowChunks.flat() ?? [];
const namesOf = (rows: readonly ListRow[]): string[] => rows.map(({ name }) => name);
const isComplete = ({ state: { run } }: Editor): boolean =>
  run?.phase === 'done' && run.total?.continue === '';
const hasRun = ({ state: { run, status } }: Editor): boolean =>
  run !== null && !run.past && !run.failure && !isElsewhere(run, status);
const hasRow = (editor: Editor): boolean => hasRun(editor) && rowsOf(editor).length > 0;
const hasMore = ({ state: { run, status, watch } }: Editor): boolean =>
  run !== null && hasNextPage(run, status, watch);
const showsPinnedRun = ({ state: { run, pinned } }: Editor): boolean =>
  run !== null && isPinned(run, pinned);
const isOnEtcd = ({ state: { status } }: Editor): boolean =>
  status.state === 'connected' && status.source.kind === 'etcd';

/** The texts and titles of a view. Components inside it are not drawn. */
function textOf(node: unknown): string {
  if (typeof node === 'string') return node;
  if (Array.isArray(node)) return node.map(textOf).join(' ');
  const { props } = (node ?? {}) as { props?: { children?: unknown } };
  return props ? textOf(props.children) : '';
}

function screenOf(editor: Editor) {
  const { run, view } = editor.state;
  return {
    query: run?.query,
    at: run?.at,
    rows: namesOf(rowsOf(editor)),
    view: { filter: view.filter, sort: view.sort },
  };
}
type Screen = ReturnType<typeof screenOf> & { readonly selected?: string | undefined };

/** The run has these many pages of a plain list of its query. */
async function expectPages(editor: Editor, pages: number): Promise<void> {
  const { query, failure } = editor.state.run!;
  expect(failure).toBeNull();
  const all = namesOf(await editor.plainRows(query));
  expect(namesOf(rowsOf(editor))).toEqual(all.slice(0, pages * (Number(query.limit) || Infinity)));
}

/** What must be true after every move. */
export async function checkScreen(visit: Visit): Promise<void> {
  const { editor } = visit;
  const { run, pinned, history } = editor.state;
  expectOneRecord(editor);
  if (!run || !hasRun(editor)) return;
  expect(isRunning(run)).toBe(false);

  const all = namesOf(await editor.plainRows(run.query));
  const rows = namesOf(rowsOf(editor));
  expect(rows).toEqual(isComplete(editor) ? all : all.slice(0, rows.length));
  if (rows.length < all.length) expect(hasMore(editor), 'Next page is enabled').toBe(true);

  const [, revision] = / at (\d+)/.exec(textOf(RunOf(editor))) ?? [];
  if (revision && run.phase === 'done') {
    expect(run.total?.resourceVersion, 'the revision in the label').toBe(revision);
  }

  if (pinned && textOf(Pinned(editor)).includes('Difference')) {
    const totals = [pinned.run, run].map(({ phase, total }) => (phase === 'done' ? total : null));
    expect(totals, 'compared runs have ended').not.toContain(null);

    // A list with more to read must not have fewer rows than the other one.
    const most = Math.max(...totals.map((total) => total!.returned));
    const unfinished = totals.filter((total) => total!.continue !== '');
    for (const total of unfinished) expect(total!.returned, 'compared rows').toBe(most);
  }

  if (pinned && pinned.run.source?.id !== run.source?.id) {
    expect(textOf(Pinned(editor))).toContain(`· ${pinned.run.connection}`);
  }

  // A list that was stopped on its way has its cost like any other.
  if (isComplete(editor) && !run.query.contains) {
    expect(run.etcdCost?.plan, 'the plan').toBeDefined();
  }

  const entry = history.find(({ at }) => at === run.at);
  if (run.phase === 'done') expect(entry?.total.returned, 'rows in History').toBe(rows.length);
  if (entry) visit.views.set(entry.at, screenOf(editor).view);
}

function type({ controller }: Editor, query: Partial<ListQuery>): void {
  controller.form.edit({ ...emptyQuery, namespace: 'shop', contains: '', ...query });
  controller.lists.runHere();
}

const list = (query: Partial<ListQuery>, isOld = false): Move => ({
  ...(isOld && { isOffered: isOnEtcd }),
  act: async (editor, { oldRevision }) => {
    type(editor, { ...query, resourceVersion: isOld ? oldRevision : '' });
    await settle();
    await expectPages(editor, 1);
  },
});

/** Presses Stop this many ticks after the list has begun. */
export const stopped = (
  isOffered: ((editor: Editor) => boolean) | undefined,
  start: (editor: Editor) => void,
  ticks: number,
) => ({
  ...(isOffered && { isOffered }),
  act: async (editor: Editor) => {
    const before = editor.state.run?.listId;
    start(editor);
    for (let i = 0; i < 100 && editor.state.run?.listId === before; i++) await pause(TICK_MS);
    await pause(ticks * TICK_MS);
    editor.controller.lists.stop();
  },
});

/** A move that leads to another list, from which Back returns. */
const leaving = (isOffered: Move['isOffered'], act: Move['act']): Move => ({
  weight: 3,
  ...(isOffered && { isOffered }),
  act: async (editor, visit) => {
    const screen = { ...screenOf(editor), selected: visit.selected };
    await act(editor, visit);
    await settle();
    expect(editor.state.run?.query, 'another list').not.toEqual(screen.query);
    expect(editor.state.trail.length, 'Back is offered').toBeGreaterThan(0);
    visit.left.push(screen);
    visit.selected = undefined;
  },
});

export const labelFilter = (editor: Editor) =>
  rowMenuEntries(rowsOf(editor).slice(0, 1), editor.controller, () => undefined).find((entry) =>
    entry?.text.startsWith('Filter by app='),
  );

/** Presses Run on a past run, after the button that connects to its source. */
async function repeat(editor: Editor, { source, total, failure }: HistoryEntry): Promise<void> {
  const { controller } = editor;
  const { query } = editor.state.run!;
  if (editor.state.intended) await controller.connect({ source: source! });
  await settle();
  await controller.lists.run();
  await settle();
  expect(editor.state.run).toMatchObject({ past: false, source });
  expect({ ...editor.state.run?.query }).toEqual({ ...emptyQuery, ...query });
  if (!failure) expect(rowsOf(editor), 'the rows of the entry').toHaveLength(total.returned);
}

const fromHistory = (index: number): Move => ({
  weight: 2,
  isOffered: ({ state }) => state.history.length > index,
  act: async (editor, { views }) => {
    const entry = editor.state.history.toSorted((a, b) => b.at - a.at)[index]!;
    historyEntries(editor.controller)[index]!.act();
    await repeat(editor, entry);
    expect(editor.state.tab, 'the tab after History').toBe('rows');
    if (views.has(entry.at)) expect(screenOf(editor).view).toEqual(views.get(entry.at));
  },
});

const open = (name: ClusterName): Move => ({
  act: ({ controller, clusters }) => controller.connect({ source: clusters[name].source }),
});

const cheaper = (name: string): Move => ({
  weight: 2,
  isOffered: hasRow,
  act: async (editor) => {
    const { controller } = editor;
    controller.store.dispatch({ type: 'why' });
    await settle();
    const way = cheaperRun(name, editor.state) ?? chooseOffer(editor.state.run!);
    const [rows, wasDone] = [namesOf(rowsOf(editor)), editor.state.run?.phase === 'done'];
    if (way) controller.lists.runCheaper(way);
    await settle();
    if (wasDone) expect(namesOf(rowsOf(editor)), 'the rows of a cheaper way').toEqual(rows);
    controller.store.dispatch({ type: 'tab', tab: 'rows' });
  },
});

const arrange = (view: Partial<Screen['view']>): Move => ({
  isOffered: hasRow,
  act: ({ controller }) => controller.rows.arrange(view),
});

const fetchAll = ({ controller }: Editor): void => void controller.lists.fetchAllPages();

export const MOVES: Readonly<Record<string, Move>> = {
  run: { ...list({ limit: '2' }), weight: 3 },
  'run with a selector': list({ limit: '1', labelSelector: 'app=web' }),
  'run without a limit': list({ limit: '' }),
  'run the default query': {
    isOffered: ({ state }) => state.status.state === 'connected',
    act: list({ namespace: '' }).act,
  },
  search: list({ limit: '2', contains: 'web' }),
  paste: {
    isOffered: ({ state }) => state.status.state === 'connected',
    act: async (editor) => {
      // These have remarks that are no part of a query, and must not stay in the query bar.
      for (const command of ['kubectl get pods --sort-by=.metadata.name', 'kubectl get dials']) {
        await explainText(editor.controller, editor.rpc, command);
        await settle();
      }

      editor.controller.store.dispatch({ type: 'trouble', failure: null });
      await explainText(
        editor.controller,
        editor.rpc,
        'kubectl get pods -n shop -l app=db --chunk-size=3',
      );
      await settle();
      expect(editor.state.trouble).toBeNull();
      editor.controller.lists.runHere();
      await settle();
      const pasted = { resource: 'pods', namespace: 'shop', labelSelector: 'app=db', limit: '3' };
      expect(editor.state.run?.query).toMatchObject({ ...pasted, resourceVersion: '' });
      expect(editor.state.run?.query.contains ?? '', 'the text of an earlier search').toBe('');
    },
  },
  'run on Deployments': list({ resource: 'deployments' }),
  'run at an old revision': list({ limit: '2' }, true),
  'run at an old revision without a limit': list({ limit: '' }, true),
  'run on old Deployments': list({ resource: 'deployments' }, true),
  'return to the latest revision': {
    isOffered: ({ state }) => state.query.resourceVersion !== '',
    act: async ({ controller }) => {
      controller.form.edit({ resourceVersion: '' });
      controller.lists.runHere();
      await settle();
      const { run } = controller.store.state;
      expect(run).toMatchObject({ phase: 'done', query: { resourceVersion: '' } });
    },
  },
  'run again': {
    isOffered: (editor) => hasRun(editor) && editor.state.run?.phase === 'done',
    act: async (editor) => {
      const { rows, view } = screenOf(editor);
      editor.controller.lists.startAgain();
      await settle();
      expect(screenOf(editor)).toMatchObject({ rows, view });
    },
  },
  'next page': {
    weight: 8,
    isOffered: hasMore,
    act: async (editor) => {
      const { rowCount, query, phase } = editor.state.run!;
      const pages = rowCount / (Number(query.limit) || Infinity);
      editor.controller.lists.nextPage();
      await settle();

      // Stop may come between the last row of a page and its end. The last page may be short.
      const isRepeated = phase === 'stopped' && rowsOf(editor).length === rowCount;
      await expectPages(editor, isRepeated ? Math.max(1, Math.ceil(pages)) : Math.floor(pages) + 1);
      expect(editor.state.run?.phase).toBe('done');
    },
  },
  'fetch all': {
    weight: 4,
    isOffered: hasMore,
    act: async (editor) => {
      fetchAll(editor);
      await settle();
      await expectPages(editor, Infinity);
    },
  },
  'stop a first page': stopped(undefined, (editor) => type(editor, { limit: '2' }), 1),
  'stop a next page': stopped(hasMore, ({ controller }) => controller.lists.nextPage(), 1),
  'stop fetching all': { ...stopped(hasMore, fetchAll, 4), weight: 3 },
  filter: arrange({ filter: 'web' }),
  sort: arrange({ sort: { column: 'name', descending: true } }),
  select: {
    isOffered: hasRow,
    act: (editor, visit) => (visit.selected = rowsOf(editor).at(-1)?.key),
  },
  'follow a link': leaving(hasRow, async (editor) => {
    const { query, total } = editor.state.run!;
    const isOld = query.resourceVersion === total?.resourceVersion;
    const name = query.resource === 'pods' ? 'events' : 'pods';
    await editor.controller.rows.followLink(name, rowsOf(editor)[0]!);
    await settle();
    if (isOld) expect(editor.state.run?.total?.resourceVersion).toBe(query.resourceVersion);
  }),
  'filter by a label': leaving(
    (editor) => hasRow(editor) && labelFilter(editor) !== undefined,
    async (editor) => {
      const { view } = screenOf(editor);
      const { extent } = editor.controller.trail.listOf(editor.state.run!);
      labelFilter(editor)!.act();
      await settle();
      expect(screenOf(editor).view, 'the filter and the sort').toEqual(view);
      await expectPages(editor, extent === 'all' ? Infinity : extent);
      const terms = editor.state.query.labelSelector.split(',');
      expect(terms).toEqual([...new Set(terms)]);
    },
  ),
  back: {
    weight: 10,
    isOffered: ({ state }) => state.trail.length > 0,
    act: async (editor, visit) => {
      const { selected, ...screen } = visit.left.pop()!;
      editor.controller.trail.back();
      await settle();
      expect(screenOf(editor)).toEqual(screen);
      expect(editor.state.query).toEqual(screen.query);
      expect(editor.state.view.selected).toBe(selected);
      visit.selected = selected;
    },
  },
  'repeat the last run': fromHistory(0),
  'repeat an earlier run': fromHistory(1),
  pin: {
    weight: 2,
    isOffered: ({ state }) => canPin(state.run),
    act: ({ controller }) => controller.store.dispatch({ type: 'pin', isOn: true }),
  },
  'run in larger pages': cheaper('largerPages'),
  'run in pages': {
    ...cheaper('pages'),
    // Explain suggests pages only for a list without a limit.
    isOffered: (editor) => hasRow(editor) && editor.state.run?.query.limit === '',
  },
  'run in one namespace': cheaper('oneNamespace'),
  'compare ways to read': {
    isOffered: (editor) => isOnEtcd(editor) && hasRow(editor) && isComplete(editor),
    act: async (editor) => {
      editor.controller.lists.compare();
      await settle();
      const { query, toTheEnd } = editor.compared.at(-1)!;
      const compared = toTheEnd ? Infinity : Number(query.limit) || Infinity;
      expect(compared).toBeGreaterThanOrEqual(rowsOf(editor).length);
    },
  },
  'copy the command': {
    isOffered: (editor) => hasRow(editor) && isComplete(editor),
    act: async (editor) => {
      const { rowCount, query } = editor.state.run!;
      void editor.controller.outputs.copyCommand('etcdList', 'command');
      await settle();
      const hasSeveralPages = rowCount > (Number(query.limit) || Infinity);
      if (hasSeveralPages) expect(editor.copied.get('command')).toContain('--follow');
    },
  },
  'open the etcd': open('etcd'),
  'open the context': open('admin'),
  reload: {
    isOffered: (editor) => hasRun(editor) && editor.state.run?.phase === 'done',
    act: async (editor) => {
      const { source, total } = editor.state.run!;
      const { view } = screenOf(editor);
      const { tab } = editor.state;
      const wasPinned = showsPinnedRun(editor);
      await editor.reloadWindow();
      await settle();
      if (wasPinned) expect(showsPinnedRun(editor), 'the run is still the pinned one').toBe(true);
      await repeat(editor, { source, total } as HistoryEntry);
      expect(editor.state.tab, 'the tab after a reload').toBe(tab);
      expect(screenOf(editor).view).toEqual(view);
    },
  },
};
