/** Starts, continues and stops the panel's lists. */
import { CancellationTokenSource } from 'vscode-jsonrpc';
import { isServed } from '#protocol/costs/served';
import {
  isStillOpen,
  takeHandle,
  type ConnectionHandle,
  type WithHandle,
} from '#protocol/messages/handle';
import type { PanelClient } from '#protocol/messages/panelRpc';
import type {
  Extent,
  HistoryEntry,
  ListDone,
  ListEvent,
  ListParams,
  ListQuery,
  Measure,
} from '#protocol/model';
import type { CheckResult } from '#protocol/queries/check';
import { checkThenList, type Clearance } from '#protocol/queries/checkThenList';
import type { ListToRun, PanelList } from '#protocol/queries/panelList';
import { attempt, failureOfError, reportOtherConnection, send } from '../host/failures';
import type { FocusTarget } from '../state/focusTarget';
import type { KeptScreen } from '../state/panelState';
import { emptyQuery, firstExtent } from '../query/query';
import type { QueryForm } from '../query/queryForm';
import type { Trail } from '../rows/trail';
import { hidesRun } from '../state/state';
import type { Store } from '../state/store';
import { connectionChanged, whyNoRun } from '../state/texts';
import type { Watcher } from '../watch/watcher';
import { canResume, isRunning, mustListAgain, type Run, type RunCause } from './run';
import { lacksToken, listOfRun, runInBar } from './shownList';
import { workOut } from './workOut';

/** The first list of a run, or one that continues it. `extent` counts the pages from here on. */
interface Start extends ListToRun {
  readonly cause: RunCause;
  readonly more?: ListParams['more'];
  readonly serverCounters?: ListParams['serverCounters'];
  /** Called when the list begins, instead of clearing the lists that Back returns to. */
  readonly onBegin?: () => void;
}

const FRESH = { cause: 'fresh' } as const;

export class ListRunner {
  private listNumber = 0;
  private counting = new CancellationTokenSource();
  private listing = new CancellationTokenSource();
  /** Grows whenever a run is abandoned or replaced, so that its late results can be ignored. */
  private runs = 0;
  /** The query for which the user pressed Try all kinds. Fetch all pages lists it again. */
  private triedInFull: ListQuery | undefined;
  private readonly session = crypto.randomUUID();

  constructor(
    private readonly store: Store,
    private readonly rpc: PanelClient,
    private readonly form: QueryForm,
    private readonly trail: Trail,
    private readonly watcher: Watcher,
    private readonly focus: (target: FocusTarget) => void,
  ) {}

  /** Runs the query of the query bar. If that is a past run's, reads as far as that run did. */
  run(over: Partial<ListQuery> = {}): Promise<void> {
    const { state } = this.store;
    const shown = runInBar(state);
    const query = { ...state.query, ...over };
    const extent = shown?.past ? listOfRun(shown).extent : firstExtent(query, state.status);
    return this.runList({ query, extent });
  }

  /** Runs the query on the open source, although it was meant for another. */
  runHere(): void {
    this.store.dispatch({ type: 'intended', intended: null });
    this.focus('query');
    void this.run();
  }

  /** Puts a list from the host into the query bar and runs it. */
  runGiven(list: ListToRun): Promise<void> {
    this.form.replace(list.query);
    return this.runList({ ...list, query: this.store.state.query });
  }

  runLink(list: ListToRun, onBegin: () => void): void {
    this.form.setLinked(list.query);
    void this.runList({ ...list, query: this.store.state.query, onBegin });
  }

  restore({ query, view }: PanelList, kept: KeptScreen): void {
    this.watcher.stop();
    this.stop();
    this.form.setLinked(query);
    this.store.dispatch({ type: 'back', ...kept, view });
    if (this.trail.takeWatch(query)) void this.watcher.start();
  }

  /** Runs a cheaper query that Explain suggested, and pins the run on the screen for comparison. */
  runCheaper(list: ListToRun): void {
    const { run } = this.store.state;
    const isCompared = run !== null && !hidesRun(this.store.state);
    if (isCompared) this.store.dispatch({ type: 'pinToCompare' });
    void this.runGiven(isCompared ? { ...list, view: this.trail.listOf(run).view } : list);
  }

  private async runList(list: Omit<Start, keyof typeof FRESH>): Promise<void> {
    if (!this.requireIntended() || !this.requireConnection()) return;

    // Copy the query, since runs are told apart by the identity of that object.
    await this.checkThenList({ ...list, query: { ...list.query }, ...FRESH });
  }

  /** Runs the shown list again, between two reads of the API server's metrics. */
  async runWithCounters(): Promise<void> {
    const { run } = this.store.state;
    if (!run || !this.requireConnection()) return;

    const list = { ...this.trail.listOf(run), query: { ...run.query } };
    await this.checkThenList({ ...list, ...FRESH, serverCounters: true });
  }

  /** Runs the shown list of every kind again, and goes on although the everyday kinds are refused. */
  async tryEveryKind(): Promise<void> {
    const { run } = this.store.state;
    if (!run || !this.requireConnection()) return;

    const list = { ...this.trail.listOf(run), query: { ...run.query } };
    this.triedInFull = list.query;
    await this.checkThenList({ ...list, ...FRESH });
  }

  /** Hands the run's record back to the language server, which reads on from there. */
  private async continueList(cause: RunCause, extent: Extent): Promise<void> {
    const { run } = this.store.state;
    if (!run?.record || !this.requireConnection()) return;

    const counters = isServed(run.total) && run.total.counts && { serverCounters: true };
    const more = { run: run.record, atLatest: cause === 'laterSnapshot' };
    await this.checkThenList({ query: run.query, extent, cause, more, ...counters });
  }

  /**
   * Checks the query, counts and asks first if the list is one large read, and runs it. A failed count
   * is shown as a failed list.
   */
  private async checkThenList(start: Start): Promise<void> {
    this.endCounting();
    const { store, runs } = this;
    const handle = takeHandle(store.state.status);
    const isNewest = (): boolean => runs === this.runs;
    const { resource } = start.query;
    try {
      const ended = await checkThenList(start.query, {
        isWanted: () => isNewest() && isStillOpen(handle, store.state.status),
        check: () => this.check(start, isNewest),
        measure: () => this.measure({ ...start.query, handle }),
        confirm: async (text, fillsCache) =>
          (await this.rpc.call('confirmUnlimited', { text, resource, fillsCache, handle })).yes,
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
    const check = await attempt(this.store, () => this.rpc.call('check', start.query));
    const isFresh = start.cause === 'fresh';
    if (!check || !isNewest() || (!isFresh && reportOtherConnection(this.store))) return undefined;

    this.form.showCheck(start.query, check);

    // The query of a later page has run already: it was confirmed, and is not in the query bar to be fixed.
    return isFresh ? check : { ...check, problems: [], unlimited: false };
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

  /** Stops the running list, and shows a new one as running. Returns its id. */
  private begin({ query, extent, view, cause, onBegin }: Start): string {
    if (cause === 'fresh') {
      if (onBegin) onBegin();
      else this.trail.endUnlessAt(query);
      this.watcher.stop();
    }

    this.stop();
    this.listing = new CancellationTokenSource();
    const listId = `${this.session}-${++this.listNumber}`;
    const how = { extent, cause, ...(view && { view }) };
    this.store.dispatch({ type: 'run', listId, at: Date.now(), query, ...how });
    return listId;
  }

  private async list(start: Start, clearance: Clearance, handle: ConnectionHandle): Promise<void> {
    const listId = this.begin(start);
    const { query, extent, more, serverCounters } = start;
    try {
      const how = { ...clearance, acknowledged: true, cells: true, asks: true, serverCounters };
      const pages = extent === 'all' || extent === 1 ? undefined : extent;
      const params = { listId, query, more, follow: extent === 'all', pages, handle, ...how };
      const consent = query === this.triedInFull && { triesEveryKind: true };
      const done = await this.rpc.call('list', { ...params, ...consent }, this.listing.token);
      this.store.dispatch({ type: 'done', listId, done });
      const { run } = this.store.state;
      if (run?.listId !== listId) return;

      // No API server reports its requests to etcd, so they are inferred afterwards.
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
    if (check?.problems.length) this.form.checkNow();

    // Nobody typed the name in a link, and a Deployment gives its Pods the labels that it selects.
    const { isLink, next } = this.trail.stepOf(query) ?? {};
    const isUntyped = isLink && (query.labelSelector === '' || next?.name === 'replicaSets');
    if (!failure && run?.rowCount === 0 && !isUntyped) this.form.selectors.checkMatches(true);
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
    if (canResume(run)) await this.continueList('resume', extent);
    else if (run.phase === 'done' && run.resume) await this.continueList('nextPage', extent);
    else if (mustListAgain(run) && this.requireConnection()) {
      await this.checkThenList({ ...this.trail.listOf(run), extent, ...FRESH });
    }
  }

  async fetchAllPages(): Promise<void> {
    const { run } = this.store.state;
    if (run && this.requireConnection() && !reportOtherConnection(this.store, run)) {
      await this.readOn(run, 'all');
    }
  }

  /** Continues with the token that a 410 offered. The new rows come from a later snapshot. */
  continueAtLatest(): void {
    const { run } = this.store.state;
    if (run?.failure?.continueToken) {
      void this.continueList('laterSnapshot', run.follow ? 'all' : 1);
    }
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
    this.form.set(over.skipUnreadable === false ? { ...query, skipUnreadable } : query);
    void this.runList({ ...shown, query: { ...this.store.state.query, skipUnreadable } });
  }

  showPast(entry: HistoryEntry): void {
    this.watcher.stop();
    this.stop();
    this.trail.endUnlessAt(entry.query);
    this.store.dispatch({ type: 'past', entry });
    this.form.checkNow();
  }

  /** The host opens the comparison's page, which asks before it reads. */
  compare(): void {
    if (!this.requireIntended() || !this.requireConnection()) return;

    const { state } = this.store;
    const shown = runInBar(state);
    const toTheEnd = shown !== undefined && listOfRun(shown).extent === 'all';
    send(this.store, this.rpc, 'compare', { query: state.query, toTheEnd });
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
}
