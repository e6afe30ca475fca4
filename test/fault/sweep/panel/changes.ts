/** A user of the panel on an etcd that changes: Pods come, go and grow, and old revisions expire. */
import { expect } from 'vitest';
import type { MvccStore } from '#engine/sources/demo/store/mvcc';
import type { ListQuery, ListRow } from '#protocol/model';
import { MAX_LIGHT_BYTES } from '#protocol/queries/unlimited';
import { object } from '#test/objects/kubeObjects';
import { cheaperRun } from '../../../../webview/panel/explain/cheaperRun';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { hasNextPage, isRunning } from '../../../../webview/panel/run/run';
import { historyEntries } from '../../../../webview/panel/views/query/history';
import { WatchSwitch } from '../../../../webview/panel/views/watch/watch';
import { isOn } from '../../../../webview/panel/watch/watchState';
import { compact, put, remove } from '../etcdCluster';
import { pause, type Editor } from './editor';
import { expectOneRecord } from './oneRecord';
import { labelFilter, stopped } from './promises';

/** Longer than a watch waits before it lists again. */
const SETTLE_MS = 5000;
const LARGE_PODS = 56;
const LARGE_TEXT = 'x'.repeat(500_000);
/** With these, there are more jobs than a list without a limit reads unasked. */
const LATE_SMALL_PODS = 45;
/** The proxy also counts the frames around the replies, and our small reads before a list. */
const OVERHEAD_BYTES = 200_000;

export const settle = (): Promise<void> => pause(SETTLE_MS);

/** The Pods of the namespaces `mail` and `jobs` at each revision. A name begins with the label `app`. */
export class Pods {
  private readonly writes: { revision: bigint; path: string; exists: boolean }[] = [];
  private added = 0;
  compacted = 0n;

  constructor(private readonly store: MvccStore) {
    for (let i = 10; i < 50; i++) this.put('mail', `${i % 3 === 0 ? 'web' : 'db'}-${i}`);
    for (let i = 10; i < 13; i++) this.put('jobs', `job-${i}`);
  }

  get hasLarge(): boolean {
    return this.at('jobs').length > LARGE_PODS;
  }

  /** The names that a list has at a revision. */
  matching({ namespace, labelSelector, contains = '' }: ListQuery, revision?: bigint): string[] {
    const app = labelSelector.replace('app=', '');
    return this.at(namespace, revision).filter((it) => it.startsWith(app) && it.includes(contains));
  }

  add(): void {
    this.put('mail', `${this.added % 2 === 0 ? 'db' : 'web'}-2${this.added++}a`);
  }

  deleteOne(): void {
    const names = this.at('mail');
    this.delete('mail', names[names.length >> 1] ?? '');
  }

  /** The large Pods follow the small ones. */
  grow(): void {
    for (let i = 0; i < LARGE_PODS; i++) this.put('jobs', `job-${20 + i}`, LARGE_TEXT);
    for (let i = 0; i < LATE_SMALL_PODS; i++) this.put('jobs', `job-${900 + i}`);
  }

  compact(): void {
    compact(this.store);
    this.compacted = this.store.revision;
  }

  private at(namespace: string, revision = this.store.revision): string[] {
    const past = this.writes.filter((write) => write.revision <= revision);
    const latest = new Map(past.map(({ path, exists }) => [path, exists]));
    const paths = [...latest.keys()].filter((it) => latest.get(it) && it.startsWith(namespace));
    return paths.map((path) => path.slice(namespace.length + 1)).sort();
  }

  private put(namespace: string, name: string, note = ''): void {
    const labels = { app: name.replace(/-.*/, '') };
    put(this.store, 'pods', object('v1 Pod', name, { note }, { namespace, labels }));
    this.writes.push({ revision: this.store.revision, path: `${namespace}/${name}`, exists: true });
  }

  private delete(namespace: string, name: string): void {
    const path = `${namespace}/${name}`;
    remove(this.store, `pods/${path}`);
    this.writes.push({ revision: this.store.revision, path, exists: false });
  }
}

interface Move {
  /** How often it is drawn. Defaults to 1. */
  readonly weight?: number;
  readonly isOffered?: (editor: Editor, pods: Pods) => boolean;
  readonly act: (editor: Editor, pods: Pods) => unknown;
  /** The cluster does it, and not the user. */
  readonly isChange?: boolean;
}

const namesOf = (rows: readonly ListRow[]): string[] => rows.map(({ name }) => name);
const hasRun = ({ state: { run } }: Editor): boolean => run !== null && !run.past;
const hasRow = (editor: Editor): boolean => hasRun(editor) && editor.state.run!.rowCount > 0;
const hasMore = ({ state: { run, status, watch } }: Editor): boolean =>
  run !== null && hasNextPage(run, status, watch);
const hasExpired = ({ state: { run } }: Editor): boolean => Boolean(run?.failure?.continueToken);
const continueAtLatest = ({ controller }: Editor): void => controller.lists.continueAtLatest();

/** Makes a move, and checks the questions and the screen. */
export async function makeMove(move: Move, editor: Editor, pods: Pods): Promise<void> {
  const { sent } = editor.clusters.etcd;
  const [bytesBefore, questionsBefore] = [sent!.bytes, editor.questions.length];
  await move.act(editor, pods);
  await settle();

  const questions = editor.questions.slice(questionsBefore);

  if (move.isChange) expect(questions, 'a running watch never asks').toEqual([]);
  else if (!editor.hasAgreed) {
    const unasked = sent!.beforeLastPage - bytesBefore;
    expect(unasked, 'bytes before a request without consent').toBeLessThan(
      MAX_LIGHT_BYTES + OVERHEAD_BYTES,
    );
  }

  if (questions.some((text) => text.endsWith('Read the rest?'))) {
    expect(sent!.bytes - bytesBefore, 'bytes before a question').toBeGreaterThan(MAX_LIGHT_BYTES);
  }

  expect(questions.length, 'questions about one read').toBeLessThanOrEqual(1);
  if (!pods.hasLarge) expect(questions, 'questions about small Pods').toEqual([]);
  expect(editor.state.counting, 'still counting').toBe(false);
  checkRows(editor, pods);
  expectOneRecord(editor);
}

function checkRows({ state: { run, watch } }: Editor, pods: Pods): void {
  if (!run || run.past) return;

  expect(isRunning(run)).toBe(false);
  if (isOn(watch)) {
    expect(watch.status.kind).toBe('watching');
    expect(namesOf(watch.rows ?? []), 'the rows of a watch').toEqual(pods.matching(run.query));
    return;
  }

  if (run.failure) {
    expect(run.failure.status, run.failure.sentence).toBe(410);
    expect(pods.compacted, 'a reason for 410 Gone').toBeGreaterThan(0n);
    return;
  }

  const rows = namesOf(run.rowChunks.flat());
  expect(rows, 'no row twice').toEqual([...new Set(rows)].sort());

  // After Continue at the latest revision, the rows are of several revisions.
  if (run.snapshots.length > 0) return;

  const all = pods.matching(run.query, BigInt(run.total!.resourceVersion!));
  expect(rows).toEqual(
    run.phase === 'done' && run.total!.continue === '' ? all : all.slice(0, rows.length),
  );
}

const list = (query: Partial<ListQuery>, weight = 1): Move => ({
  weight,
  act: ({ controller }) => {
    controller.form.edit({ ...emptyQuery, contains: '', ...query });
    controller.lists.runHere();
  },
});

const change = (act: (pods: Pods) => void, weight: number): Move => ({
  weight,
  isChange: true,
  act: (_, pods) => act(pods),
});

/** Presses Run on a past run, after the button that connects to its source. */
async function repeat({ controller, clusters }: Editor): Promise<void> {
  if (controller.store.state.status.state !== 'connected') {
    await controller.connect({ source: clusters.etcd.source });
    await settle();
  }

  controller.lists.runHere();
}

const fromHistory = (index: number): Move => ({
  weight: 2,
  isOffered: ({ state }) => state.history.length > index,
  act: (editor) => {
    historyEntries(editor.controller)[index]!.act();
    return repeat(editor);
  },
});

export const CHANGING_MOVES: Readonly<Record<string, Move>> = {
  run: list({ namespace: 'mail', limit: '7' }, 2),
  'run with a selector': list({ namespace: 'mail', limit: '4', labelSelector: 'app=web' }),
  search: list({ namespace: 'mail', limit: '3', contains: 'web-' }),
  'run on jobs': list({ namespace: 'jobs', limit: '2' }, 3),
  'run on jobs without a limit': list({ namespace: 'jobs', limit: '' }),
  'search in jobs': list({ namespace: 'jobs', limit: '2', contains: 'job-94' }),
  'next page': { weight: 4, isOffered: hasMore, act: (it) => it.controller.lists.nextPage() },
  'fetch all': {
    weight: 5,
    isOffered: hasMore,
    act: ({ controller }) => void controller.lists.fetchAllPages(),
  },
  'run again': { weight: 2, isOffered: hasRun, act: (it) => it.controller.lists.startAgain() },
  'continue at the latest revision': { weight: 8, isOffered: hasExpired, act: continueAtLatest },
  'stop continuing': stopped(hasExpired, continueAtLatest, 0),
  'filter by a label': {
    weight: 2,
    isOffered: (editor) => hasRow(editor) && labelFilter(editor) !== undefined,
    act: (editor) => labelFilter(editor)!.act(),
  },
  back: {
    weight: 4,
    isOffered: ({ state }) => state.trail.length > 0,
    act: ({ controller }) => controller.trail.back(),
  },
  'run in larger pages': {
    isOffered: hasRow,
    act: async (editor) => {
      const { store, lists } = editor.controller;
      store.dispatch({ type: 'why' });
      await settle();
      const way = cheaperRun('largerPages', editor.state);
      if (way) lists.runCheaper(way);
      store.dispatch({ type: 'tab', tab: 'rows' });
    },
  },
  'repeat the last run': fromHistory(0),
  'repeat an earlier run': fromHistory(1),
  reload: {
    isOffered: hasRun,
    act: async (editor) => {
      await editor.reloadWindow();
      await settle();
      await repeat(editor);
    },
  },
  watch: {
    weight: 5,
    isOffered: hasRow,
    act: (editor) => (WatchSwitch(editor).props as unknown as { onClick(): void }).onClick(),
  },
  'agree from now on': { act: (editor) => (editor.agrees = true) },
  'decline from now on': { weight: 2, act: (editor) => (editor.agrees = false) },
  'a Pod is added': change((pods) => pods.add(), 3),
  'a Pod is deleted': change((pods) => pods.deleteOne(), 2),
  'etcd is compacted': change((pods) => pods.compact(), 4),
  'the jobs grow': { ...change((pods) => pods.grow(), 1), isOffered: (_, pods) => !pods.hasLarge },
};
