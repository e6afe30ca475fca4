/** Turns user actions into requests to the host and changes of the state. */
import { CancellationTokenSource } from 'vscode-jsonrpc';
import type { CheckResult } from '../server/protocol/check';
import type {
  ColumnChoice,
  HistoryEntry,
  ListDone,
  ListEvent,
  ListQuery,
  Row,
} from '../server/protocol/model';
import type { PanelRequests } from '../server/protocol/panel';
import type { QueryToExplain } from '../server/protocol/queryToExplain';
import { sameQuery } from '../server/protocol/sameQuery';
import { fillsCacheText, readsAll, weightOf } from '../server/protocol/unlimited';
import { attempt, failureOf, reportOtherConnection } from './failures';
import { Explainer } from './explainer';
import type { PanelClient } from '../server/protocol/panelRpc';
import { Inspector } from './inspector';
import { Latest } from './latest';
import { Names } from './names';
import { Outputs } from './outputs';
import { canResume, indexOfRow, isRunning, revisionAt, type Cause, type Continuation } from './run';
import { SelectorHelp } from './selectorHelp';
import type { PanelState } from './state';
import { emptyQuery, sameSelection } from './query';
import type { Store } from './store';
import { whyNoRun } from './texts';

const debounceMs = 150;

type Start = Omit<Continuation, 'listId'> & { readonly query: ListQuery };

export class Controller {
  readonly inspector: Inspector;
  readonly explainer: Explainer;
  readonly names: Names;
  readonly outputs: Outputs;
  readonly selectors: SelectorHelp;
  private readonly checks: Latest<ListQuery, CheckResult>;
  private listNumber = 0;
  private counting = new CancellationTokenSource();
  private listing = new CancellationTokenSource();
  private runs = 0;
  private readonly session = crypto.randomUUID();

  constructor(
    readonly store: Store,
    private readonly rpc: PanelClient,
    /** Puts the focus on the field that a problem is about. */
    private readonly showProblem: (check: CheckResult) => void,
  ) {
    this.checks = new Latest(
      debounceMs,
      (query, token) => rpc.call('check', query, token),
      (query, result) => {
        store.dispatch({ type: 'checked', query, result });
      },
      // A failed check is ignored: running the query reports the same problem.
      () => undefined,
    );
    this.names = new Names(store, rpc);
    this.selectors = new SelectorHelp(store, rpc);
    this.outputs = new Outputs(store, rpc);
    this.inspector = new Inspector(store, rpc, debounceMs);
    this.explainer = new Explainer(store, rpc, debounceMs);
    store.subscribe((state, previous) => {
      if (previous?.ready) this.refreshAfterChange(state, previous);
      if (state.ready) this.keepQuery(state, previous);
    });
  }

  private keepQuery({ query, example }: PanelState, previous: PanelState | null): void {
    if (previous?.ready && query === previous.query && example === previous.example) return;
    this.rpc.call('keepQuery', { query, example }).catch(() => undefined);
  }

  /** Refreshes the check, the token and Explain after the connection or the query changes. */
  private refreshAfterChange(state: PanelState, previous: PanelState): void {
    const isOther = state.connectionNumber !== previous.connectionNumber;
    const { resource, namespace } = previous.query;
    if (isOther) this.selectors.cancel();
    if (isOther) this.checks.request(state.query, true);
    if (isOther || state.query.resource !== resource || state.query.namespace !== namespace)
      this.inspector.askAgain();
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

  /** A change by the user. */
  edit(patch: Partial<ListQuery>): void {
    const before = this.store.state.query;
    this.setQuery(patch);
    if (!sameSelection(before, this.store.state.query)) this.selectors.checkMatches();
  }

  private setQuery(patch: Partial<ListQuery>): void {
    this.store.dispatch({ type: 'edit', patch });
    this.checks.request(this.store.state.query);
  }

  /** Puts a query from the host into the query bar and runs it. */
  runGiven(query: ListQuery, follow: boolean): void {
    this.setQuery({ ...emptyQuery, ...query });
    void this.run(follow);
  }

  explainGiven(given: QueryToExplain): void {
    this.setQuery({ ...emptyQuery, ...given.query });
    this.explainer.open(given);
  }

  /** Runs the query of the query bar. */
  async run(follow = false, over: Partial<ListQuery> = {}): Promise<void> {
    if (!this.requireConnection()) return;
    const query = { ...this.store.state.query, ...over };
    await this.check({ query, follow, cause: 'fresh', continueToken: '' });
  }

  async continueList(cause: Cause, follow: boolean, continueToken: string): Promise<void> {
    const { run } = this.store.state;
    if (run && this.requireConnection())
      await this.check({ query: run.query, follow, cause, continueToken });
  }

  /** Shows an error if there is no connection. The current rows stay. */
  private requireConnection(): boolean {
    const sentence = whyNoRun(this.store.state);
    if (sentence === '') return true;
    this.store.dispatch({ type: 'trouble', failure: { code: 'notConnected', sentence } });
    return false;
  }

  private async check(start: Start): Promise<void> {
    this.endCounting();
    const runNumber = this.runs;
    const check = await this.attempt(() => this.rpc.call('check', start.query));
    if (
      !check ||
      runNumber !== this.runs ||
      (start.cause !== 'fresh' && reportOtherConnection(this.store))
    )
      return;
    this.show(start.query, check);
    if (start.cause === 'fresh' && check.problems.some(({ severity }) => severity === 'error')) {
      this.refuse(start, check);
    } else if (check.fillsCache) await this.runUnlimited(start, runNumber, true);
    else if (check.unlimited) await this.runUnlimited(start, runNumber);
    else await this.list(start, false);
  }

  /** Shows the result of the check, unless the query has changed since. */
  private show(checked: ListQuery, result: CheckResult): void {
    const { query } = this.store.state;
    if (sameQuery(checked, query)) this.store.dispatch({ type: 'checked', query, result });
  }

  private refuse({ query }: Start, check: CheckResult): void {
    this.store.dispatch({ type: 'edit', patch: query });
    this.store.dispatch({ type: 'checked', query: this.store.state.query, result: check });
    this.showProblem(check);
  }

  /** Counts the keys and asks for confirmation. A failed count is shown as a failed list. */
  private async runUnlimited(start: Start, runNumber: number, fillsCache = false): Promise<void> {
    this.store.dispatch({ type: 'counting', on: true });
    try {
      const confirmed = await this.agreed(start.query, fillsCache, () => runNumber === this.runs);
      if (runNumber !== this.runs) return;
      this.store.dispatch({ type: 'counting', on: false });
      if (confirmed !== undefined) await this.list(start, confirmed, true);
    } catch (error) {
      if (runNumber !== this.runs) return;
      this.store.dispatch({ type: 'counting', on: false });
      const listId = this.begin(start);
      this.store.dispatch({ type: 'refused', listId, failure: failureOf(error) });
    }
  }

  /** Undefined if the user declines; otherwise whether the server may skip its size check. */
  private async agreed(
    query: ListQuery,
    fillsCache: boolean,
    wanted: () => boolean,
  ): Promise<boolean | undefined> {
    this.counting = new CancellationTokenSource();
    const measure = await this.rpc.call('measure', query, this.counting.token);
    if (!wanted()) return undefined;
    const weight = weightOf(measure);
    // No need to ask: the server refuses a resource that is too large for the cache.
    if (fillsCache && weight === 'tooHeavy') return true;
    if (!fillsCache && weight !== 'heavy') return weight === 'light';
    const text = fillsCache ? fillsCacheText(query, measure) : readsAll(query, measure);
    const { yes } = await this.rpc.call('confirmUnlimited', { text, fillsCache });
    return yes ? true : undefined;
  }

  private begin(start: Start): string {
    this.stop();
    this.listing = new CancellationTokenSource();
    const listId = `${this.session}-${++this.listNumber}`;
    this.store.dispatch({ type: 'run', listId, ...start });
    return listId;
  }

  private async list(start: Start, confirmed: boolean, measured = false): Promise<void> {
    const before = this.store.state.run?.listId ?? '';
    const listId = this.begin(start);
    const { query, follow, continueToken } = start;
    const rows = this.store.state.run?.rowsBefore ?? 0;
    const position = continueToken === '' ? undefined : { continueToken, listId: before, rows };
    try {
      const how = { confirmed, measured, acknowledged: true, cells: true };
      const connectionNumber = this.store.state.run?.connectionNumber ?? null;
      const origin = position && connectionNumber !== null && { connectionNumber };
      const params = { listId, query, position, follow, ...how, ...origin };
      const done = await this.rpc.call('list', params, this.listing.token);
      this.store.dispatch({ type: 'done', listId, done });
      this.checkAfterList(done);
    } catch (error) {
      this.store.dispatch({ type: 'refused', listId, failure: failureOf(error) });
    }
  }

  private checkAfterList({ failure }: ListDone): void {
    const { check, query, run } = this.store.state;
    // The list may have read the definition that a warning was about.
    if (check?.problems.length) this.checks.request(query, true);
    if (!failure && run?.rowCount === 0) this.selectors.checkMatches(true);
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

  /** Ends the etcd call of the running list, if there is one, and what is being counted. */
  stop(): void {
    this.endCounting();
    const { run } = this.store.state;
    if (!isRunning(run) || run.phase === 'stopping') return;
    this.store.dispatch({ type: 'stopping' });
    this.listing.cancel();
  }

  nextPage(follow: boolean): void {
    const token = this.store.state.run?.total?.continue ?? '';
    if (token !== '') void this.continueList('nextPage', follow, token);
  }

  /** After a 410 that offered a token: its rows are of a later snapshot. */
  continueAtLatest(): void {
    const { run } = this.store.state;
    const token = run?.failure?.continueToken;
    if (run && token) void this.continueList('laterSnapshot', run.follow, token);
  }

  /** Continues an interrupted list after its last complete page. */
  resume(): void {
    const { run } = this.store.state;
    if (!run?.resume || !canResume(run)) return;
    void this.continueList('resume', run.follow, run.resume.token);
  }

  /** The same query from its first page, at the latest revision. */
  startAgain(over: Partial<ListQuery> = {}): void {
    if (!this.requireConnection()) return;
    const { state } = this.store;
    const { skipUnreadable, ...query } = {
      ...emptyQuery,
      ...(state.run?.query ?? state.query),
      ...over,
    };
    this.setQuery(query);
    // Skipping applies to this run only, so it does not go into the query bar.
    void this.run(state.run?.follow ?? false, { skipUnreadable });
  }

  showPast(entry: HistoryEntry): void {
    this.stop();
    this.store.dispatch({ type: 'past', entry });
    this.checks.request(this.store.state.query, true);
  }

  /** Ignores the response: a status notification may already be newer. */
  async connect(
    how: 'demo' | 'add' | 'disconnect' | PanelRequests['connect']['params'],
  ): Promise<void> {
    const { rpc } = this;
    await this.attempt(() => {
      if (how === 'demo') return rpc.call('connectDemo', null);
      if (how === 'add') return rpc.call('addConnection', null);
      if (how === 'disconnect') return rpc.call('disconnect', null);
      return rpc.call('connect', how);
    });
  }

  /** Connects to the same etcd with another storage root, and runs the list again. */
  async useRoot(root: string): Promise<void> {
    const { status } = this.store.state;
    if (status.state !== 'connected') return;
    await this.connect({ name: status.name, root });
    this.startAgain();
  }

  open(row: Row): void {
    const { run } = this.store.state;
    if (!run || reportOtherConnection(this.store)) return;
    const params = {
      row,
      revision: revisionAt(run, indexOfRow(run, row)),
      resource: run.query.resource,
      ...(run.connectionNumber !== null && { connectionNumber: run.connectionNumber }),
    };
    void this.attempt(() => this.rpc.call('openObject', params));
  }

  /** The host opens the comparison's page, which asks before it reads. */
  compare(): void {
    if (!this.requireConnection()) return;
    const { query } = this.store.state;
    void this.attempt(() => this.rpc.call('compare', query));
  }

  /** Adds the label to the selector and lists again. */
  filterByLabel(label: string): void {
    const { run, query } = this.store.state;
    const { labelSelector } = run?.query ?? query;
    const all = labelSelector.trim() === '' ? [] : [labelSelector];
    this.startAgain({ labelSelector: [...all, label].join(','), continueToken: '' });
  }

  /** Null restores the default columns. */
  chooseColumns(resource: string, choice: ColumnChoice | null): void {
    this.store.dispatch({ type: 'columnChoice', resource, choice });
    void this.attempt(() => this.rpc.call('keepColumns', { resource, choice }));
  }

  stopWatchCache(resource: string): void {
    void this.attempt(() => this.rpc.call('stopWatchCache', { resource }));
  }

  openSetting(id: string): void {
    void this.attempt(() => this.rpc.call('openSetting', { id }));
  }

  showLog(): void {
    void this.attempt(() => this.rpc.call('showLog', null));
  }

  /** The result arrives as a `trusted` notification. */
  manageTrust(): void {
    void this.attempt(() => this.rpc.call('manageTrust', null));
  }

  private attempt<T>(action: () => Promise<T>): Promise<T | undefined> {
    return attempt(this.store, action);
  }
}
