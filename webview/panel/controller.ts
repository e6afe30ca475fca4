/** Turns user actions into requests to the host and changes of the state. */
import { CancellationTokenSource } from 'vscode-jsonrpc';
import {
  isStillOpen,
  takeHandle,
  type ConnectionHandle,
  type WithHandle,
} from '#protocol/messages/handle';
import type { CheckResult } from '#protocol/queries/check';
import { checkThenList, type Clearance } from '#protocol/queries/checkThenList';
import type { LinkName } from '#protocol/messages/links';
import type {
  ColumnChoice,
  HistoryEntry,
  ListDone,
  ListEvent,
  ListParams,
  ListQuery,
  Measure,
} from '#protocol/model';
import type { PanelRequest, PanelRequests } from '#protocol/messages/panel';
import {
  storedView,
  type Extent,
  type ListToRun,
  type PanelList,
  type RowView,
} from '#protocol/queries/panelList';
import type { QueryToExplain } from '#protocol/queries/queryToExplain';
import { sameQuery } from '#protocol/queries/sameQuery';
import { isServed } from '#protocol/costs/served';
import { readsRest, weightOf } from '#protocol/queries/unlimited';
import { estimateRest } from './explain/estimateFromRun';
import { attempt, failureOfError, reportOtherConnection } from './failures';
import { Explainer } from './explain/explainer';
import type { PanelClient } from '#protocol/messages/panelRpc';
import { TokenInspector } from './tokens/inspector';
import { Latest } from './latest';
import { countRefreshes, NameSuggestions } from './query/names';
import { Outputs } from './export/outputs';
import {
  handleOfRun,
  canResume,
  hasEnded,
  indexOfRow,
  isRunning,
  revisionAt,
  type Run,
  type RunCause,
  type Continuation,
} from './run/run';
import { RowSummaries } from './rows/rowSummaries';
import { lacksToken, listOfRun, runInBar } from './run/shownList';
import { workOut } from './run/workOut';
import { SelectorHelp } from './query/selectorHelp';
import { hidesRun } from './state';
import { emptyQuery, sameSelection } from './query/query';
import type { Store } from './store';
import { connectionChanged, whyNoRun } from './texts';
import type { KeptScreen, PanelState } from './panelState';
import { Trail } from './rows/trail';
import { Watcher } from './watch/watcher';
import type { WatchedRow } from './watch/watchState';

const debounceMs = 150;

/**
 * The labels field, the connection menu, the banner's first action, or the field with a problem.
 * `start` is the labels field too, but waits until the page has the focus.
 */
export type FocusTarget = 'query' | 'start' | 'connections' | 'banner' | CheckResult;

/** The first list of a run, or one that continues it. `extent` counts the pages from here on. */
interface Start extends ListToRun, Pick<Continuation, 'cause' | 'continueToken'> {
  readonly serverCounters?: ListParams['serverCounters'];
  /** Takes the place of ending the trail. */
  readonly onBegin?: () => void;
}

const FRESH = { cause: 'fresh', continueToken: '' } as const;

export class Controller {
  readonly inspector: TokenInspector;
  readonly explainer: Explainer;
  readonly names: NameSuggestions;
  readonly outputs: Outputs;
  readonly selectors: SelectorHelp;
  readonly summaries: RowSummaries;
  readonly trail: Trail;
  readonly watcher: Watcher;
  private readonly checks: Latest<ListQuery, CheckResult>;
  private listNumber = 0;
  private counting = new CancellationTokenSource();
  private listing = new CancellationTokenSource();
  /** Grows whenever a run is abandoned or replaced, so that its late results can be ignored. */
  private runs = 0;
  private readonly session = crypto.randomUUID();

  constructor(
    readonly store: Store,
    private readonly rpc: PanelClient,
    readonly focus: (target: FocusTarget) => void,
  ) {
    this.checks = new Latest(
      debounceMs,
      (query, token) => rpc.call('check', query, token),
      (query, result) => store.dispatch({ type: 'checked', query, result }),
      // A failed check is ignored: running the query reports the same problem.
      () => undefined,
    );
    this.names = new NameSuggestions(store, rpc);
    this.selectors = new SelectorHelp(store, rpc);
    this.watcher = new Watcher(store, rpc, () => this.fetchAllPages());
    this.trail = new Trail(store, rpc, {
      run: (list, onBegin) => this.runLink(list, onBegin),
      restore: (list, kept) => this.restore(list, kept),
    });
    this.summaries = new RowSummaries(rpc);
    this.outputs = new Outputs(store, rpc);
    this.inspector = new TokenInspector(store, rpc, debounceMs);
    this.explainer = new Explainer(store, rpc, debounceMs);
    store.subscribe((state, previous) => {
      if (previous?.ready) this.refreshAfterChange(state, previous);
      if (state.ready) this.keepQuery(state, previous);
      if (previous) this.keepView(state, previous);
    });
  }

  private keepQuery({ query, example }: PanelState, previous: PanelState | null): void {
    if (previous?.ready && query === previous.query && example === previous.example) return;

    this.rpc.call('keepQuery', { query, example }).catch(() => undefined);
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

  /** Notes the filter or the sort that the user chose. */
  arrange(patch: Partial<RowView>): void {
    this.store.dispatch({ type: 'view', patch });
  }

  /** Refreshes the check, the token and Explain after the connection or the query changes. */
  private refreshAfterChange(state: PanelState, previous: PanelState): void {
    const isOther = state.connectionNumber !== previous.connectionNumber;
    const isRefreshed = countRefreshes(state.status) > countRefreshes(previous.status);
    const { resource, namespace } = previous.query;
    if (previous.run && !state.run) this.watcher.stop();
    if (isOther) this.selectors.cancel();
    const hasOldProblems = isRefreshed && Boolean(state.check?.problems.length);
    if (isOther || hasOldProblems) this.checks.request(state.query, true);
    if (isRefreshed && state.unmatched.length > 0) this.selectors.checkMatches(true);
    if (isOther || state.query.resource !== resource || state.query.namespace !== namespace) {
      this.inspector.askAgain();
    }

    this.inspector.changed(state, previous);
    this.explainer.changed(state, previous);
  }

  /** Cancels debounced requests. */
  dispose(): void {
    this.checks.cancel();
    this.selectors.cancel();
    this.inspector.dispose();
    this.explainer.dispose();
  }

  async start(): Promise<void> {
    const start = await this.attempt(() => this.rpc.call('ready', null));
    if (!start) return;

    this.store.dispatch({ type: 'started', start });
    this.checks.request(this.store.state.query, true);
    this.inspector.askAgain();
    this.explainer.changed(this.store.state);
  }

  /** Applies the user's change to the query. */
  edit(patch: Partial<ListQuery>): void {
    const { query: before, intended } = this.store.state;
    const isOtherResource = (patch.resource ?? before.resource) !== before.resource;
    this.setQuery({ ...(isOtherResource && this.trail.clearSelectors()), ...patch });

    // It is no longer the query that ran elsewhere.
    if (intended?.by === 'history' && !sameQuery(before, this.store.state.query)) {
      this.store.dispatch({ type: 'intended', intended: null });
    }

    if (intended?.usesContextNamespace && patch.namespace !== undefined) {
      this.store.dispatch({
        type: 'intended',
        intended: { ...intended, usesContextNamespace: false },
      });
    }

    if (!sameSelection(before, this.store.state.query)) this.selectors.checkAfterEdit(patch);
  }

  private setQuery(patch: Partial<ListQuery>): void {
    this.store.dispatch({ type: 'edit', patch });
    this.checks.request(this.store.state.query);
  }

  private replaceQuery(query: ListQuery): void {
    this.store.dispatch({ type: 'intended', intended: null });
    this.setQuery({ ...emptyQuery, ...query });
  }

  /** Runs the query on the open source, although it was meant for another. */
  runHere(): void {
    this.store.dispatch({ type: 'intended', intended: null });
    this.focus('query');
    void this.run();
  }

  /** Puts a list from the host into the query bar and runs it. */
  runGiven(list: ListToRun): Promise<void> {
    this.replaceQuery(list.query);
    return this.runList({ ...list, query: this.store.state.query });
  }

  /** A link within the context's namespace does not make that namespace the user's own choice. */
  private setLinkedQuery(query: ListQuery): void {
    const { namespace, ...rest } = { ...emptyQuery, ...query };
    this.store.dispatch({ type: 'intended', intended: null });
    this.setQuery(namespace === this.store.state.query.namespace ? rest : { ...rest, namespace });
  }

  private runLink(list: ListToRun, onBegin: () => void): void {
    this.setLinkedQuery(list.query);
    void this.runList({ ...list, query: this.store.state.query, onBegin });
  }

  private restore({ query, view }: PanelList, kept: KeptScreen): void {
    this.watcher.stop();
    this.stop();
    this.setLinkedQuery(query);
    this.store.dispatch({ type: 'back', ...kept, view });
    if (this.trail.takeWatch(query)) void this.watcher.start();
  }

  /** Runs a cheaper way beside the run on the screen. */
  runCheaper(list: ListToRun): void {
    const { run } = this.store.state;
    const isCompared = run !== null && !hidesRun(this.store.state);
    if (isCompared) this.store.dispatch({ type: 'pinToCompare' });
    void this.runGiven(isCompared ? { ...list, view: this.trail.listOf(run).view } : list);
  }

  explainGiven(given: QueryToExplain): void {
    this.replaceQuery(given.query);
    this.explainer.open(given);
  }

  /** Runs the query of the query bar. If that is a past run's, reads as far as that run did. */
  run(over: Partial<ListQuery> = {}): Promise<void> {
    const { state } = this.store;
    const shown = runInBar(state);
    const extent = shown?.past ? listOfRun(shown).extent : 1;
    return this.runList({ query: { ...state.query, ...over }, extent });
  }

  private async runList(list: Omit<Start, keyof typeof FRESH>): Promise<void> {
    if (!this.requireIntended() || !this.requireConnection()) return;

    // A run is known by the identity of its query.
    await this.checkThenList({ ...list, query: { ...list.query }, ...FRESH });
  }

  /** Runs the shown list again, between two reads of the API server's metrics. */
  async runWithCounters(): Promise<void> {
    const { run } = this.store.state;
    if (!run || !this.requireConnection()) return;

    const list = { ...this.trail.listOf(run), query: { ...run.query } };
    await this.checkThenList({ ...list, ...FRESH, serverCounters: true });
  }

  private async continueList(
    cause: RunCause,
    extent: Extent,
    continueToken: string,
  ): Promise<void> {
    const { run } = this.store.state;
    if (!run || !this.requireConnection()) return;

    const counters = isServed(run.total) && run.total.counts && { serverCounters: true };
    await this.checkThenList({ query: run.query, extent, cause, continueToken, ...counters });
  }

  /** Asks the user to choose if the query is meant for another source. */
  private requireIntended(): boolean {
    const { intended } = this.store.state;
    if (!intended) return true;

    this.store.dispatch({ type: 'intended', intended: { ...intended, isShown: true } });
    this.focus('banner');
    return false;
  }

  /** Says why nothing can run, and offers the connections if none is open. The current rows stay. */
  private requireConnection(): boolean {
    const sentence = whyNoRun(this.store.state);
    if (sentence === '') return true;

    this.store.dispatch({ type: 'trouble', failure: { code: 'notConnected', sentence } });
    const { status, server } = this.store.state;
    if (status.state === 'disconnected' && server !== 'gone') this.focus('connections');
    return false;
  }

  /**
   * Checks the query, counts and asks first if the list may be large, and runs it. A failed count
   * is shown as a failed list.
   */
  private async checkThenList(start: Start): Promise<void> {
    this.endCounting();
    const { store, runs } = this;
    const handle = takeHandle(store.state.status);
    const isNewest = (): boolean => runs === this.runs;
    const isWanted = (): boolean => isNewest() && isStillOpen(handle, store.state.status);
    try {
      const ended = await checkThenList(start.query, {
        check: () => this.check(start, isNewest),
        measure: () => this.measure({ ...start.query, handle }),
        confirm: (text, fillsCache) => this.confirm({ ...start.query, handle }, text, fillsCache),
        isWanted,
        list: (clearance) => this.list(start, clearance, handle),
      });
      if (ended.end === 'invalid') this.refuse(start, ended.check);
      else if (ended.end !== 'listed' && isNewest()) {
        this.endCounting();
        if (!isStillOpen(handle, store.state.status)) {
          store.dispatch({ type: 'trouble', failure: connectionChanged });
        }
      }
    } catch (error) {
      if (!isNewest()) return;

      const listId = this.begin(start);
      store.dispatch({ type: 'refused', listId, failure: failureOfError(error) });
    }
  }

  /** Checks a query before it runs. Undefined if the check failed, or the run is no longer wanted. */
  private async check(start: Start, isNewest: () => boolean): Promise<CheckResult | undefined> {
    const check = await this.attempt(() => this.rpc.call('check', start.query));
    const isFresh = start.cause === 'fresh';
    if (!check || !isNewest() || (!isFresh && reportOtherConnection(this.store))) return undefined;

    this.show(start.query, check);

    // The query of a later page has run already: it was confirmed, and is not in the query bar to be fixed.
    return isFresh ? check : { ...check, problems: [], unlimited: false };
  }

  /** Shows the result of the check, unless the query has changed since. */
  private show(checked: ListQuery, result: CheckResult): void {
    const { query } = this.store.state;
    if (sameQuery(checked, query)) this.store.dispatch({ type: 'checked', query, result });
  }

  /** Puts an invalid query into the query bar, and focuses the field with the problem. */
  private refuse({ query }: Start, check: CheckResult): void {
    this.store.dispatch({ type: 'edit', patch: query });
    this.store.dispatch({ type: 'checked', query: this.store.state.query, result: check });
    this.focus(check);
  }

  private measure(query: WithHandle<ListQuery>): Promise<Measure> {
    this.store.dispatch({ type: 'counting', on: true });
    this.counting = new CancellationTokenSource();
    return this.rpc.call('measure', query, this.counting.token);
  }

  private async confirm(
    { resource, handle }: WithHandle<ListQuery>,
    text: string,
    fillsCache = false,
  ): Promise<boolean> {
    return (await this.rpc.call('confirmUnlimited', { text, resource, fillsCache, handle })).yes;
  }

  /** Stops the running list, and shows a new one as running. Returns its id. */
  private begin({ query, extent, view, cause, continueToken, onBegin }: Start): string {
    if (cause === 'fresh') {
      if (onBegin) onBegin();
      else this.trail.endUnlessAt(query);
      this.watcher.stop();
    }

    this.stop();
    this.listing = new CancellationTokenSource();
    const listId = `${this.session}-${++this.listNumber}`;
    const how = { follow: extent === 'all', cause, continueToken, ...(view && { view }) };
    this.store.dispatch({ type: 'run', listId, at: Date.now(), query, ...how });
    return listId;
  }

  private async list(start: Start, clearance: Clearance, handle: ConnectionHandle): Promise<void> {
    const before = this.store.state.run?.listId ?? '';
    const listId = this.begin(start);
    const { runs } = this;
    const { query, extent, continueToken, serverCounters } = start;
    const rows = this.store.state.run?.rowsBefore ?? 0;
    const position = continueToken === '' ? undefined : { continueToken, listId: before, rows };
    try {
      const how = { ...clearance, acknowledged: true, cells: true, serverCounters };
      const params = { listId, query, position, follow: extent === 'all', handle, ...how };
      const done = await this.rpc.call('list', params, this.listing.token);
      this.store.dispatch({ type: 'done', listId, done });
      const { run } = this.store.state;
      if (run?.listId !== listId) return;

      // Stop may have come too late to end this page, but it ends the later ones.
      const token = done.failure || runs !== this.runs ? '' : done.total.continue;
      if (extent !== 'all' && extent > 1 && token !== '') {
        const rest = { extent: extent - 1, cause: 'nextPage', continueToken: token } as const;
        await this.list({ ...start, ...rest }, { confirmed: false, measured: false }, handle);
        return;
      }

      // No API server reports its requests to etcd, so they are worked out afterwards.
      if (run.isWorkingOut) void workOut(this.store, this.rpc, listId);
      this.checkAfterList(done);
    } catch (error) {
      this.store.dispatch({ type: 'refused', listId, failure: failureOfError(error) });
    }
  }

  /**
   * Follows up on an ended list: checks its warnings again, looks for typos if nothing matched, and
   * starts a pending watch.
   */
  private checkAfterList({ failure }: ListDone): void {
    const { check, query, run } = this.store.state;

    // The list may have read the definition that a warning was about.
    if (check?.problems.length) this.checks.request(query, true);

    // A Deployment gives its Pods the labels that it selects, so they cannot be misspelled.
    const isOfDeployment = this.trail.stepOf(query)?.next?.name === 'replicaSets';
    if (!failure && run?.rowCount === 0 && !isOfDeployment) this.selectors.checkMatches(true);
    if (run?.phase === 'done' && this.trail.takeWatch(run.query)) void this.watcher.start();
  }

  /** Acknowledges a batch. The server pauses a list when the page falls behind. */
  taken(events: readonly ListEvent[]): void {
    const last = events.at(-1);
    if (!last) return;

    const { listId, seq } = last;
    this.rpc.call('taken', { listId, seq }).catch(() => undefined);
  }

  /** Abandons a run that is still being checked or counted. */
  private endCounting(): void {
    this.runs += 1;
    if (!this.store.state.counting) return;

    this.store.dispatch({ type: 'counting', on: false });
    this.counting.cancel();
  }

  /** Ends the running list, if there is one, and what is being counted. */
  stop(): void {
    this.endCounting();
    const { run } = this.store.state;
    if (!isRunning(run) || run.phase === 'stopping') return;

    this.store.dispatch({ type: 'stopping' });
    this.listing.cancel();
  }

  nextPage(): void {
    const { run } = this.store.state;
    if (run) void this.readOn(run, 1);
  }

  /** Continues a run after its last whole page. */
  private async readOn(run: Run, extent: Extent): Promise<void> {
    const { phase, resume, total } = run;
    if (resume?.token && canResume(run)) await this.continueList('resume', extent, resume.token);
    else if (phase === 'done' && total?.continue) {
      await this.continueList('nextPage', extent, total.continue);
    } else if (phase === 'stopped' && this.requireConnection()) {
      // It has no whole page.
      await this.checkThenList({ ...this.trail.listOf(run), extent, ...FRESH });
    }
  }

  /** Fetches the remaining pages. Asks first if the rest is large, as a list without a limit does. */
  async fetchAllPages(): Promise<void> {
    const { run } = this.store.state;
    if (!run) return;

    this.endCounting();
    const { runs } = this;
    const query = { ...run.query, handle: handleOfRun(run) };
    let rest = estimateRest(run);

    // An API server does not count the rest of a list with a selector. If it counts nothing, we go on.
    if (!rest && run.served) rest = await this.measure(query).catch(() => undefined);
    if (runs !== this.runs) return;

    this.store.dispatch({ type: 'counting', on: false });
    if (!this.requireConnection() || reportOtherConnection(this.store, run)) return;

    if (rest && weightOf({ ...rest, budget: -1 }) === 'heavy') {
      const text = readsRest(run.query, rest, !run.served);
      if (!(await this.attempt(() => this.confirm(query, text)))) return;
    }

    if (runs === this.runs) await this.readOn(run, 'all');
  }

  /** Continues with the token that a 410 offered. The new rows come from a later snapshot. */
  continueAtLatest(): void {
    const { run } = this.store.state;
    const token = run?.failure?.continueToken;
    if (run && token) void this.continueList('laterSnapshot', run.follow ? 'all' : 1, token);
  }

  /** Runs the list again from its first page, at the latest revision. */
  startAgain(over: Partial<ListQuery> = {}): void {
    if (!this.requireConnection()) return;

    const { state } = this.store;
    const { skipUnreadable, ...query } = {
      ...emptyQuery,
      ...(state.run && !lacksToken(state.run) ? state.run.query : state.query),
      ...over,
    };
    const shown = state.run ? this.trail.listOf(state.run) : { extent: 1 };
    if (state.run && !state.run.past) this.store.dispatch({ type: 'intended', intended: null });

    // Skipping applies to this run only, so it does not go into the query bar.
    this.setQuery(over.skipUnreadable === false ? { ...query, skipUnreadable } : query);
    void this.runList({ ...shown, query: { ...this.store.state.query, skipUnreadable } });
  }

  showPast(entry: HistoryEntry): void {
    this.watcher.stop();
    this.stop();
    this.trail.endUnlessAt(entry.query);
    this.store.dispatch({ type: 'past', entry });
    this.checks.request(this.store.state.query, true);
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
    await this.attempt<unknown>(() => {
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
    this.startAgain();
  }

  open(row: WatchedRow): void {
    const object = this.listedObject(row);
    if (object) this.send('openObject', object);
  }

  showRecovery(row: WatchedRow): void {
    const object = this.listedObject(row);
    if (object) this.send('showRecovery', object);
  }

  async followLink(name: LinkName, row: WatchedRow): Promise<void> {
    const object = this.listedObject(row);
    if (object) await this.trail.follow(name, object);
  }

  summarize(row: WatchedRow, isAsked = false): void {
    const object = this.listedObject(row);
    if (object) this.summaries.select(object, isAsked);
  }

  /**
   * Identifies a row's object at the revision shown. Shows an error and returns undefined if the
   * row came from another connection.
   */
  private listedObject(row: WatchedRow): PanelRequests['openObject']['params'] | undefined {
    const { run, watch } = this.store.state;
    if (!run || reportOtherConnection(this.store)) return undefined;

    return {
      row,
      revision: row.change
        ? row.version
        : (watch.listRevision ?? revisionAt(run, indexOfRow(run, row))),
      resource: run.query.resource,
      handle: handleOfRun(run),
    };
  }

  showHistory({ key }: WatchedRow): void {
    const { run } = this.store.state;
    if (!run || reportOtherConnection(this.store)) return;

    this.send('showHistory', { resource: run.query.resource, key, handle: handleOfRun(run) });
  }

  /** The host opens the comparison's page, which asks before it reads. */
  compare(): void {
    if (!this.requireIntended() || !this.requireConnection()) return;

    const { state } = this.store;
    const shown = runInBar(state);
    const toTheEnd = shown !== undefined && listOfRun(shown).extent === 'all';
    this.send('compare', { query: state.query, toTheEnd });
  }

  /** Adds the label to the selector, and lists again. Back returns. */
  filterByLabel(label: string): void {
    const { run } = this.store.state;
    if (!run) return;

    const { query, extent, view } = this.trail.listOf(run);
    const labelSelector =
      query.labelSelector.trim() === '' ? label : `${query.labelSelector},${label}`;
    this.trail.goTo(
      { ...query, labelSelector, continueToken: '', named: undefined },
      { extent, view },
    );
  }

  /** Null restores the default columns. */
  chooseColumns(resource: string, choice: ColumnChoice | null): void {
    this.store.dispatch({ type: 'columnChoice', resource, choice });
    this.send('keepColumns', { resource, choice });
  }

  /** Asks the host for something that has no result here, and shows its failure. */
  send<M extends PanelRequest>(method: M, params: PanelRequests[M]['params']): void {
    void this.attempt(() => this.rpc.call(method, params));
  }

  private attempt<T>(action: () => Promise<T>): Promise<T | undefined> {
    return attempt(this.store, action);
  }
}
