/** What a user does in the panel, as commands of fast-check. No action waits for its result. */
import * as fc from 'fast-check';
import type { ListQuery } from '#protocol/model';
import type { PanelState } from '../../../../webview/panel/state/panelState';
import { canPin } from '../../../../webview/panel/run/pinnedRun';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { hasNextPage, isRunning, type Run } from '../../../../webview/panel/run/run';
import { WatchSwitch } from '../../../../webview/panel/views/watch/watch';
import { NAMES, type ClusterName } from './clusters';
import { pause, TICK_MS, type Editor } from './editor';

/** What the user sees, and has done so far. */
export interface User {
  readonly sees: () => PanelState;
  readonly taken: Set<string>;
  /** The run that was shown at each Copy. */
  readonly copies: Run[];
}

interface Action {
  /** How often it is drawn. Defaults to 1. */
  readonly weight?: number;
  /** Defaults to always. */
  readonly isOffered?: (state: PanelState) => boolean;
  readonly act: (editor: Editor, user: User) => unknown;
}

const list = (query: Partial<ListQuery>): Action => ({
  weight: 2,
  act: ({ controller }) => {
    controller.form.edit({ ...emptyQuery, namespace: 'shop', ...query });
    controller.lists.runHere();
  },
});

const open = (name: ClusterName): Action => ({
  act: ({ controller, clusters }) => void controller.connect({ source: clusters[name].source }),
});

const hasMore = ({ run, status, watch }: PanelState): boolean =>
  run !== null && hasNextPage(run, status, watch);
const isOpen = ({ status }: PanelState): boolean => status.state === 'connected';
const hasRow = ({ run }: PanelState): boolean => (run?.rowCount ?? 0) > 0;

/** Tries every command of the run and of a row. Each is called by its index in `copies`. */
export function copyAll({ controller: { outputs }, state }: Editor, { copies }: User): void {
  const { run } = state;
  if (!run) return;
  const nextName = (): string => String(copies.push(run) - 1);
  for (const which of ['kubectl', 'kubectlRaw', 'etcdctl', 'etcdList'] as const) {
    void outputs.copyCommand(which, nextName());
  }
  const [row] = run.rowChunks.flat();
  if (!row) return;
  const query = { ...run.query, fieldSelector: `metadata.name=${row.name}` };
  void outputs.copyCommandOf(query, 'kubectl', nextName());
}

export const ACTIONS: Readonly<Record<string, Action>> = {
  run: list({ limit: '2' }),
  'run with a selector': list({ limit: '1', labelSelector: 'app=web' }),
  'run without a limit': list({ limit: '' }),
  'run in all namespaces': { ...list({ limit: '4', namespace: '' }), weight: 1 },
  'run on Deployments': { ...list({ resource: 'deployments' }), weight: 1 },
  'run again': { act: ({ controller }) => controller.lists.startAgain() },
  stop: {
    weight: 16,
    isOffered: ({ run, counting }) => isRunning(run) || counting,
    act: ({ controller }) => controller.lists.stop(),
  },
  'go on after Stop': {
    weight: 16,
    isOffered: (state) => state.run?.phase === 'stopped' && hasMore(state),
    act: ({ controller }) => controller.lists.nextPage(),
  },
  'next page': {
    weight: 5,
    isOffered: hasMore,
    act: ({ controller }) => controller.lists.nextPage(),
  },
  'fetch all': {
    weight: 5,
    isOffered: hasMore,
    act: ({ controller }) => void controller.lists.fetchAllPages(),
  },
  watch: {
    weight: 5,
    isOffered: hasRow,
    act: (editor) => (WatchSwitch(editor).props as unknown as { onClick(): void }).onClick(),
  },
  'follow a link': {
    weight: 3,
    isOffered: hasRow,
    act: ({ controller, state: { run } }) => {
      const link = run?.query.resource === 'pods' ? 'events' : 'pods';
      void controller.rows.followLink(link, run!.rowChunks.flat()[0]!);
    },
  },
  back: {
    weight: 6,
    isOffered: ({ trail }) => trail.length > 0,
    act: ({ controller }) => controller.trail.back(),
  },
  pin: {
    isOffered: ({ run }) => canPin(run),
    act: ({ controller }) => controller.store.dispatch({ type: 'pin', isOn: true }),
  },
  explain: { act: ({ controller }) => controller.store.dispatch({ type: 'tab', tab: 'explain' }) },
  measure: {
    weight: 3,
    isOffered: ({ tab, status, explain }) =>
      tab === 'explain' && status.state === 'connected' && !explain.measuring,
    act: ({ controller }) => controller.explainer.measure(),
  },
  'stop measuring': {
    weight: 6,
    isOffered: ({ explain }) => explain.measuring,
    act: ({ controller }) => controller.explainer.stop(),
  },
  'inspect the token': {
    weight: 2,
    isOffered: ({ run }) => (run?.tokens.length ?? 0) > 0,
    act: ({ controller }) => controller.store.dispatch({ type: 'tab', tab: 'token' }),
  },
  copy: { weight: 2, isOffered: ({ run }) => run !== null, act: copyAll },
  'run a query file': { weight: 2, isOffered: isOpen, act: ({ file }) => file.runAll() },
  'run a query in the panel': { isOffered: isOpen, act: ({ file }) => file.runInPanel() },
  'copy a query': { isOffered: isOpen, act: ({ file }) => file.copy() },
  'show the first run of the history': {
    isOffered: ({ history }) => history.length > 0,
    act: ({ controller, state }) => controller.lists.showPast(state.history.at(-1)!),
  },
  ...Object.fromEntries(NAMES.map((name) => [`open ${name}`, open(name)])),
  disconnect: { act: ({ controller }) => void controller.connect('disconnect') },
  'reload the page': { act: (editor) => editor.reloadPage() },
  'reload the window': { act: (editor) => editor.reloadWindow() },
};

export type Step = fc.AsyncCommand<User, Editor>;

/** The user acts, and then waits for this many ticks. */
export function step(name: string, ticks: number): Step {
  const { isOffered = () => true, act } = ACTIONS[name]!;
  return {
    check: (user) => user.sees().ready && isOffered(user.sees()),
    run: async (user, editor) => {
      user.taken.add(name);
      await act(editor, user);
      // Acting between two ticks keeps the order of actions and messages the same in each run.
      await pause(Math.max(1, (ticks + 0.5) * TICK_MS - (Date.now() % TICK_MS)));
    },
    toString: () => `step('${name}', ${ticks})`,
  };
}

/** Enough for any action to end. */
export const LONG = 50;

const waits = fc.noBias(fc.constantFrom(LONG, LONG, LONG, 0, 1, 1, 2, 2, 3, 3, 4, 6));

export const sequences = fc.commands(
  Object.entries(ACTIONS).flatMap(([name, { weight = 1 }]) =>
    Array.from({ length: weight }, () => waits.map((ticks) => step(name, ticks))),
  ),
  { maxCommands: 140, size: 'max' },
);
