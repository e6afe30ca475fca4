/** Joins the parts that act for the user, and keeps them in step with the connection and the query. */
import type { PanelRequest, PanelRequests } from '#protocol/messages/panel';
import type { PanelClient } from '#protocol/messages/panelRpc';
import { storedView } from '#protocol/queries/panelList';
import type { QueryToExplain } from '#protocol/queries/queryToExplain';
import { Explainer } from './explain/explainer';
import { Outputs } from './export/outputs';
import { attempt, send } from './host/failures';
import type { FocusTarget } from './state/focusTarget';
import type { PanelState } from './state/panelState';
import { countRefreshes, NameSuggestions } from './query/names';
import { QueryForm } from './query/queryForm';
import { RowActions } from './rows/rowActions';
import { Trail } from './rows/trail';
import { ListRunner } from './run/listRunner';
import { hasEnded, isRunning, type Run } from './run/run';
import { pinToKeep } from './state/savedState';
import type { Store } from './state/store';
import { TokenInspector } from './tokens/inspector';
import { Watcher } from './watch/watcher';

const debounceMs = 150;

/** Whether the run has just read the open source. One from the history has not. */
const hasListed = (run: Run, previous: Run | null): boolean =>
  run.phase === 'done' && !run.past && hasEnded(run, previous);

export class Controller {
  readonly form: QueryForm;
  readonly lists: ListRunner;
  readonly rows: RowActions;
  readonly inspector: TokenInspector;
  readonly explainer: Explainer;
  readonly names: NameSuggestions;
  readonly outputs: Outputs;
  readonly trail: Trail;
  readonly watcher: Watcher;

  constructor(
    readonly store: Store,
    private readonly rpc: PanelClient,
    readonly focus: (target: FocusTarget) => void,
  ) {
    this.names = new NameSuggestions(store, rpc);
    this.watcher = new Watcher(store, rpc, () => this.lists.fetchAllPages());
    this.trail = new Trail(store, rpc, {
      run: (list, onBegin) => this.lists.runLink(list, onBegin),
      restore: (list, kept) => this.lists.restore(list, kept),
    });
    this.form = new QueryForm(store, rpc, this.trail, debounceMs);
    this.lists = new ListRunner(store, rpc, this.form, this.trail, this.watcher, focus);
    this.rows = new RowActions(store, rpc, this.trail);
    this.outputs = new Outputs(store, rpc);
    this.inspector = new TokenInspector(store, rpc, debounceMs);
    this.explainer = new Explainer(store, rpc, debounceMs);
    store.subscribe((state, previous) => {
      if (previous?.ready) this.refreshAfterChange(state, previous);
      if (state.ready) this.keepQuery(state, previous);
      if (state.ready) this.keepPin(state, previous);
      if (previous) this.keepView(state, previous);
    });
  }

  private keepQuery({ query, example }: PanelState, previous: PanelState | null): void {
    if (previous?.ready && query === previous.query && example === previous.example) return;

    this.rpc.call('keepQuery', { query, example }).catch(() => undefined);
  }

  private keepPin(state: PanelState, previous: PanelState | null): void {
    const keptBefore = previous?.ready ? previous.pinned : null;
    if (state.pinned === keptBefore) return;

    this.rpc.call('keepPin', { pin: pinToKeep(state) }).catch(() => undefined);
  }

  /** Sends the filter and the sort to the run's entry in the history, which exists once it has ended. */
  private keepView({ run, view }: PanelState, previous: PanelState): void {
    if (!run || run.past || isRunning(run)) return;

    const { filter, sort } = view;
    const isChanged = filter !== previous.view.filter || sort !== previous.view.sort;
    if (!isChanged && !(storedView(view) && hasEnded(run, previous.run))) return;

    this.rpc
      .call('keepView', { listId: run.listId, view: { filter, sort } })
      .catch(() => undefined);
  }

  /** Refreshes the check, the token and Explain after the connection or the query changes. */
  private refreshAfterChange(state: PanelState, previous: PanelState): void {
    const isOther = state.connectionChanges !== previous.connectionChanges;
    const isRefreshed = countRefreshes(state.status) > countRefreshes(previous.status);
    const { resource, namespace } = previous.query;
    if (previous.run && !state.run) this.watcher.stop();
    if (state.run && hasListed(state.run, previous.run)) this.names.noteListed(state.run);
    if (isOther) this.form.selectors.cancel();
    const hasOldProblems = isRefreshed && Boolean(state.check?.problems.length);
    if (isOther || hasOldProblems) this.form.checkNow();
    if (isRefreshed && state.unmatched.length > 0) this.form.selectors.checkMatches(true);
    if (isOther || state.query.resource !== resource || state.query.namespace !== namespace) {
      this.inspector.askAgain();
    }

    this.inspector.changed(state, previous);
    this.explainer.changed(state, previous);
  }

  /** Cancels debounced requests. */
  dispose(): void {
    this.form.dispose();
    this.inspector.dispose();
    this.explainer.dispose();
  }

  async start(): Promise<void> {
    const start = await attempt(this.store, () => this.rpc.call('ready', null));
    if (!start) return;

    this.store.dispatch({ type: 'started', start });
    this.form.checkNow();
    this.inspector.askAgain();
    this.explainer.changed(this.store.state);
  }

  explainGiven(given: QueryToExplain): void {
    this.form.replace(given.query);
    this.explainer.open(given);
  }

  /**
   * Asks the host to change the connection. Ignores the response: a status notification may already
   * be newer.
   */
  async connect(
    how: 'choose' | 'snapshot' | 'add' | 'disconnect' | PanelRequests['connect']['params'],
  ): Promise<void> {
    const { rpc } = this;

    // The query is the next step, and the button that was pressed may go away.
    if (how !== 'disconnect') this.focus('query');
    await attempt<unknown>(this.store, () => {
      if (how === 'choose') return rpc.call('chooseConnection', null);
      if (how === 'snapshot') return rpc.call('openSnapshot', null);
      if (how === 'add') return rpc.call('addConnection', null);
      if (how === 'disconnect') return rpc.call('disconnect', null);
      return rpc.call('connect', how);
    });
  }

  /** Connects to the same source with another storage root, and runs the list again. */
  async useRoot(root: string): Promise<void> {
    const { status } = this.store.state;
    if (status.state !== 'connected') return;

    await this.connect({ source: status.source, root });
    this.lists.startAgain();
  }

  /** Asks the host for something that has no result here, and shows its failure. */
  send<M extends PanelRequest>(method: M, params: PanelRequests[M]['params']): void {
    send(this.store, this.rpc, method, params);
  }
}
