/** The page's whole state, and how each message changes it. Pure: no DOM, no clock. */
import type { EtcdCost } from '#protocol/costs/etcdCost';
import type { Failure } from '#protocol/messages/errors';
import type { CheckResult, QueryProblem } from '#protocol/queries/check';
import type { KeptQuery } from '#protocol/queries/keptQuery';
import type { ErrorAdvice } from '#protocol/wording/errorAdvice';
import type {
  ColumnChoice,
  HistoryEntry,
  ListDone,
  ListEvent,
  ListQuery,
  ResourceEntry,
} from '#protocol/model';
import type { ConnectionStatus } from '#protocol/connections/status';
import type { PanelStart, PanelTab, SourceChoice } from '#protocol/messages/panel';
import { PLAIN_VIEW, type ListToRun, type RowView } from '#protocol/queries/panelList';
import { sameQuery } from '#protocol/queries/sameQuery';
import type { WatchCacheInfo } from '#protocol/connections/watchCache';
import { queryAfterEdit, queryAtStart, queryOnConnection } from '../query/demoExample';
import { withoutOldPosition } from '../query/leaveSource';
import { canPin, figuresOf, isPinned, resourceNamesOf } from '../run/pinnedRun';
import { emptyQuery, fullResourceName, sameSelection } from '../query/query';
import {
  clusterKey,
  continuedRun,
  freshRun,
  isOfOtherSource,
  isRunning,
  pastRun,
  type Continuation,
  type Run,
} from '../run/run';
import { pastedLabelsFor } from '../rows/labelColumns';
import { afterRename, withAddresses } from '../run/afterRename';
import { afterDone, afterEvents, afterRefusal } from '../run/runEvents';
import { restoredRuns, withKeptPin, type SavedState } from './savedState';
import { afterRecovery, afterServer } from './serverState';
import { intendedByEntry, isGone, isOpen, type IntendedSource } from '../query/sourceChoices';
import { nothingExplained, reduceExplain, type ExplainMessage } from '../explain/explainState';
import { emptyToken, isTokenMessage, reduceToken, type TokenMessage } from '../tokens/tokenState';
import type { KeptScreen, PanelState } from './panelState';
import { isOn, noWatch, type WatchState } from '../watch/watchState';

export type Message =
  | { readonly type: 'started'; readonly start: PanelStart }
  | { readonly type: 'status'; readonly status: ConnectionStatus }
  | { readonly type: 'connections'; readonly connections: readonly SourceChoice[] }
  | { readonly type: 'intended'; readonly intended: IntendedSource | null }
  | { readonly type: 'history'; readonly history: readonly HistoryEntry[] }
  | { readonly type: 'trusted'; readonly trusted: boolean }
  | { readonly type: 'resourcesSoFar'; readonly soFar: PanelState['resourcesSoFar'] }
  | { readonly type: 'resources'; readonly resources: readonly ResourceEntry[] }
  | { readonly type: 'namespaces'; readonly namespaces: readonly string[] }
  | { readonly type: 'edit'; readonly patch: Partial<ListQuery> }
  | { readonly type: 'checked'; readonly query: ListQuery; readonly result: CheckResult }
  | {
      readonly type: 'unmatched';
      readonly query: ListQuery;
      readonly problems: readonly QueryProblem[];
    }
  | { readonly type: 'more'; readonly open: boolean }
  | { readonly type: 'tab'; readonly tab: PanelTab }
  | { readonly type: 'request'; readonly n: number }
  | { readonly type: 'trail'; readonly trail: PanelState['trail'] }
  | { readonly type: 'view'; readonly patch: Partial<RowView> }
  | ({ readonly type: 'back'; readonly view: RowView } & KeptScreen)
  | { readonly type: 'pin'; readonly isOn: boolean }
  | { readonly type: 'pinToCompare' }
  | { readonly type: 'why' }
  | { readonly type: 'details'; readonly open: boolean }
  | ({ readonly type: 'run'; readonly at: number } & ListToRun & Continuation)
  | { readonly type: 'watchCaches'; readonly watchCaches: readonly WatchCacheInfo[] }
  | {
      readonly type: 'columnChoice';
      readonly resource: string;
      /** Null for none. */
      readonly choice: ColumnChoice | null;
    }
  | { readonly type: 'counting'; readonly on: boolean }
  | { readonly type: 'events'; readonly events: readonly ListEvent[] }
  | { readonly type: 'stopping' }
  | { readonly type: 'watch'; readonly patch: Partial<WatchState>; readonly run?: Run }
  | { readonly type: 'done'; readonly listId: string; readonly done: ListDone }
  | { readonly type: 'etcdCost'; readonly listId: string; readonly etcdCost: EtcdCost }
  | { readonly type: 'refused'; readonly listId: string; readonly failure: Failure }
  | { readonly type: 'past'; readonly entry: HistoryEntry }
  | { readonly type: 'server'; readonly recovered: boolean; readonly failure?: Failure }
  | { readonly type: 'trouble'; readonly failure: Failure | null }
  | { readonly type: 'pastedErrors'; readonly errors: readonly ErrorAdvice[] }
  | { readonly type: 'pastedLabels'; readonly keys: readonly string[] }
  | { readonly type: 'dropPastedLabel'; readonly key: string }
  | TokenMessage
  | ExplainMessage;

export function initialState(saved?: SavedState): PanelState {
  const query = { ...emptyQuery, ...saved?.query };
  return {
    ready: false,
    trusted: true,
    status: { state: 'disconnected' },
    connections: [],
    // After a reload nothing is connected, so offer the source of the restored run.
    intended: saved?.run ? { ...intendedByEntry(saved.run.entry, []), isShown: true } : null,
    history: [],
    resources: [],
    resourcesSoFar: null,
    namespaces: [],
    query,
    example: 'due',
    check: null,
    unmatched: [],
    moreOpen: false,
    detailsOpen: saved?.details ?? false,
    request: null,
    tab: saved?.tab ?? 'rows',
    whyPresses: 0,
    ...restoredRuns(saved),
    isPinAutomatic: saved?.isPinAutomatic ?? false,
    view: saved?.run?.entry.view ?? PLAIN_VIEW,
    trail: [],
    watch: noWatch,
    token: emptyToken(saved),
    explain: nothingExplained,
    server: 'up',
    serverFailure: null,
    trouble: null,
    pastedErrors: [],
    counting: false,
    watchCaches: [],
    columnChoices: {},
    pastedLabels: null,
    connectionChanges: 0,
  };
}

type RunMessage = Extract<
  Message,
  { type: 'run' | 'events' | 'stopping' | 'done' | 'refused' | 'past' | 'back' | 'server' }
>;
type HostMessage = Extract<
  Message,
  {
    type:
      | 'columnChoice'
      | 'counting'
      | 'watch'
      | 'watchCaches'
      | 'started'
      | 'status'
      | 'connections'
      | 'history'
      | 'trusted'
      | 'resources'
      | 'resourcesSoFar'
      | 'namespaces';
  }
>;

export function reduce(state: PanelState, message: Message): PanelState {
  switch (message.type) {
    case 'edit':
      return edited(state, message.patch);
    case 'checked':
      return message.query === state.query ? { ...state, check: message.result } : state;
    case 'unmatched':
      return sameSelection(message.query, state.query)
        ? { ...state, unmatched: message.problems }
        : state;
    case 'intended':
      return { ...state, intended: unmet(message.intended, state.status) };
    case 'more':
      return { ...state, moreOpen: message.open };
    case 'tab':
      return { ...state, tab: message.tab };
    case 'why':
      return { ...state, tab: 'explain', whyPresses: state.whyPresses + 1 };
    case 'trail':
      return { ...state, trail: message.trail };
    case 'view':
      return { ...state, view: { ...state.view, ...message.patch } };
    case 'details':
      return { ...state, detailsOpen: message.open };
    case 'pin':
      return message.isOn ? withPin(state, false) : { ...state, pinned: null };
    case 'pinToCompare':
      return state.run && isPinned(state.run, state.pinned) ? state : withPin(state, true);
    case 'etcdCost':
      return withEtcdCost(state, message.listId, message.etcdCost);
    case 'request':
      return { ...state, tab: 'roundTrips', request: { n: message.n } };
    case 'trouble':
      // A copy counts as new, so a repeated failure is scrolled to and announced again.
      return { ...state, trouble: message.failure && { ...message.failure } };
    case 'pastedErrors':
      return { ...state, pastedErrors: message.errors, trouble: null };
    case 'pastedLabels':
      return { ...state, pastedLabels: { query: state.query, keys: message.keys } };
    case 'dropPastedLabel':
      return { ...state, pastedLabels: withoutLabel(state.pastedLabels, message.key) };
    default:
      return reduceHost(state, message);
  }
}

const withoutLabel = (pasted: PanelState['pastedLabels'], key: string): typeof pasted =>
  pasted && { ...pasted, keys: pasted.keys.filter((each) => each !== key) };

const withPin = (state: PanelState, isPinAutomatic: boolean): PanelState =>
  canPin(state.run) ? { ...state, pinned: figuresOf(state.run), isPinAutomatic } : state;

/** The pin that remains when the panel shows a run of `query`. */
function pinBeside(state: PanelState, query: ListQuery): PanelState['pinned'] {
  const { pinned, isPinAutomatic, resources } = state;
  if (!pinned || !isPinAutomatic) return pinned;

  const names = resourceNamesOf(pinned.run, resources);
  return names.includes(fullResourceName(query, resources)) ? pinned : null;
}

function withEtcdCost(state: PanelState, listId: string, etcdCost: EtcdCost): PanelState {
  const { run, pinned, trail } = state;
  const worked = (before: Run): Run => ({ ...before, etcdCost, isWorkingOut: false });
  return {
    ...state,
    run: run?.listId === listId ? worked(run) : run,
    trail: trail.map(({ kept, ...step }) => ({
      ...step,
      kept: kept?.run.listId === listId ? { ...kept, run: worked(kept.run) } : kept,
    })),
    pinned: pinned?.run.listId === listId ? figuresOf(worked(pinned.run)) : pinned,
  };
}

/** The messages for a tab's own part of the state. */
type TabMessage = TokenMessage | ExplainMessage;

function reduceHost(state: PanelState, message: HostMessage | RunMessage | TabMessage): PanelState {
  switch (message.type) {
    case 'started':
      return afterStart(state, message.start);
    case 'status':
      return afterStatus(state, message.status);
    case 'connections':
      return { ...state, ...withConnection(state, { ...state, ...message }) };
    case 'columnChoice':
      return { ...state, columnChoices: withChoice(state.columnChoices, message) };
    case 'counting':
      return { ...state, counting: message.on };
    case 'watch':
      return {
        ...state,
        run: message.run ?? state.run,
        watch: { ...state.watch, ...message.patch },
      };
    case 'watchCaches':
      return { ...state, watchCaches: message.watchCaches };
    case 'history':
      return { ...state, history: message.history };
    case 'trusted':
      return { ...state, trusted: message.trusted };
    case 'resources':
      return { ...state, resources: message.resources };
    case 'resourcesSoFar':
      return { ...state, resourcesSoFar: message.soFar };
    case 'namespaces':
      return { ...state, namespaces: message.namespaces };
    default:
      return reduceRun(state, message);
  }
}

function withChoice(
  choices: PanelState['columnChoices'],
  { resource, choice }: Pick<Extract<Message, { type: 'columnChoice' }>, 'resource' | 'choice'>,
): PanelState['columnChoices'] {
  const others = Object.entries(choices).filter(([name]) => name !== resource);
  return Object.fromEntries(choice === null ? others : [...others, [resource, choice]]);
}

const interrupted: Failure = {
  code: 'cancelled',
  sentence: 'The panel was reloaded, which stopped the list. Its requests are in History.',
};

function afterStart(restored: PanelState, given: PanelStart): PanelState {
  const { interrupted: isCut, keptQuery, keptPin, formerNames: _, ...start } = given;
  const state = withAddresses(withKeptPin(restored, keptPin), given);
  const query = queryAtStart(state.query, keptQuery, start.status);
  const trouble = isCut ? interrupted : null;
  const intended = afterChoice(state.intended, start.status);
  const connection = withConnection(state, start);
  const kept = withoutOtherRun(state, start.status);
  return { ...kept, ...start, ...query, ...connection, intended, trouble, ready: true };
}

function reduceRun(state: PanelState, message: RunMessage | TabMessage): PanelState {
  const { run } = state;
  switch (message.type) {
    case 'run':
      return begun(state, message);
    case 'past':
      return {
        ...edited(state, { ...emptyQuery, ...message.entry.query }),
        run: pastRun(message.entry),
        view: message.entry.view ?? PLAIN_VIEW,
        pastedLabels: null,
        pinned: pinBeside(state, message.entry.query),
        watch: noWatch,
        intended: intendedByPast(state, message.entry),
        tab: 'roundTrips',
      };
    case 'back':
      return returned(state, message);
    case 'server':
      return afterServer(state, message.recovered, message.failure);
    case 'events':
      return run ? { ...state, run: afterEvents(run, message.events) } : state;
    case 'stopping':
      return isRunning(run) ? { ...state, run: { ...run, phase: 'stopping' } } : state;
    case 'done':
      return run ? { ...state, run: afterDone(run, message.listId, message.done) } : state;
    case 'refused':
      return run ? { ...state, run: afterRefusal(run, message.listId, message.failure) } : state;
    default:
      return isTokenMessage(message)
        ? { ...state, token: reduceToken(state.token, message) }
        : { ...state, explain: reduceExplain(state.explain, message) };
  }
}

/** Asks at once if Run is disabled for lack of a connection, or the run's own connection is gone. */
function intendedByPast(state: PanelState, entry: HistoryEntry): IntendedSource | null {
  const intended = intendedByEntry(entry, state.connections);
  const isShown = state.status.state === 'disconnected' || isGone(intended.source, state);
  return unmet({ ...intended, isShown }, state.status);
}

/** Shows the screen that a link left. Its watch is off until it has started again. */
function returned(
  state: PanelState,
  { run, watch, view }: KeptScreen & { view: RowView },
): PanelState {
  return {
    ...state,
    run,
    view,
    watch: { ...watch, status: isOn(watch) ? noWatch.status : watch.status, incoming: [] },
    pinned: pinBeside(state, run.query),
    trouble: null,
    pastedErrors: [],
  };
}

type Begin = Extract<Message, { type: 'run' }>;

function begun(state: PanelState, message: Begin): PanelState {
  // Back returns from a link to the pasted columns.
  const isOtherList = message.cause === 'fresh' && state.trail.length === 0;
  const endsPaste = isOtherList && pastedLabelsFor(state, message.query).length === 0;
  return {
    ...state,
    // A failed count also starts a run, so the server may still be down.
    server: state.server === 'gone' ? 'gone' : 'up',
    trouble: null,
    pastedErrors: [],
    counting: false,
    tab: message.cause === 'nextPage' ? state.tab : tabForNewList(state),
    run: started(state, message),
    pastedLabels: endsPaste ? null : state.pastedLabels,
    view: message.cause === 'fresh' ? viewOfNewList(state, message) : state.view,
    pinned: pinBeside(state, message.query),
    watch: message.cause === 'fresh' ? noWatch : state.watch,
  };
}

/** A typed query of the same resource keeps the filter. It keeps the sort only if it has not changed. */
function viewOfNewList({ run, view, resources }: PanelState, begin: Begin): RowView {
  if (begin.view) return begin.view;

  // A change of source clears the run.
  const nameOfResource = (query: ListQuery): string => fullResourceName(query, resources);
  if (!run || nameOfResource(run.query) !== nameOfResource(begin.query)) return PLAIN_VIEW;

  return { filter: view.filter, sort: sameQuery(run.query, begin.query) ? view.sort : null };
}

function started({ run, status }: PanelState, message: Begin): Run {
  if (message.cause === 'fresh' || !run) {
    const { listId, query, extent, at } = message;
    const fresh = { ...freshRun(listId, query, extent === 'all', nameOf(status)), extent, at };
    if (status.state !== 'connected') return fresh;

    const { connectionNumber, source, cannot, damage, writeTime } = status;

    // A source that cannot report its requests to etcd is an API server.
    const served = cannot.receipt !== undefined;
    const cluster = clusterKey(status);
    return { ...fresh, connectionNumber, source, cluster, served, damage, writeTime };
  }

  return continuedRun(run, message);
}

/** The tab to show when a list starts. It leaves the Continue token tab, except by that tab's own Next page. */
function tabForNewList({ tab, run }: PanelState): PanelTab {
  // History opens the Requests tab only because a past run has no rows.
  const isOpenedByHistory = tab === 'roundTrips' && run?.past === true;
  return tab === 'token' || isOpenedByHistory ? 'rows' : tab;
}

/** Applies an edit of the query. Keeps the last check until the next arrives, so that nothing flickers while typing. */
function edited(state: PanelState, patch: Partial<ListQuery>): PanelState {
  const start = dropsToken(state, patch) ? { continueToken: '' } : {};

  // A match is invalid without a version, and a link may have set it.
  const match: Partial<ListQuery> =
    patch.resourceVersion === '' ? { resourceVersionMatch: '' } : {};

  // A query that a user edits is a list again.
  const edit: Partial<ListQuery> = { ...start, ...match, named: undefined, ...patch };
  const { query, example } = queryAfterEdit(state, edit);
  const unmatched = sameSelection(query, state.query) ? state.unmatched : [];
  return { ...state, query, example, unmatched };
}

/** Whether an edit clears the query's token. One that was run belongs to that list, so a changed query starts over. */
function dropsToken({ query, run }: PanelState, patch: Partial<ListQuery>): boolean {
  const names = Object.keys(patch) as (keyof ListQuery)[];
  return (
    run?.query.continueToken === query.continueToken &&
    names.some((name) => patch[name] !== query[name])
  );
}

function withConnection(
  state: PanelState,
  from: { readonly status: ConnectionStatus; readonly connections?: readonly SourceChoice[] },
): Pick<PanelState, 'status' | 'connections'> {
  const { status } = from;
  const known = from.connections ?? state.connections;
  const isKnown = known.some(({ source }) => isOpen(source, status));

  // The menu must offer the open source, so an unknown one is added. It always has the demo.
  if (status.state !== 'connected' || status.isDemo || isKnown) {
    return { status, connections: known };
  }

  const { source, name } = status;
  return { status, connections: [...known, { source, name, detail: '' }] };
}

const unmet = (intended: IntendedSource | null, status: ConnectionStatus): IntendedSource | null =>
  intended && isOpen(intended.source, status) ? null : intended;

/**
 * The source that the query is still meant for after the connection changes. Choosing a connection
 * settles where an earlier run repeats. A pasted command still names its own.
 */
const afterChoice = (
  intended: IntendedSource | null,
  status: ConnectionStatus,
): IntendedSource | null =>
  intended?.by === 'history' && status.state === 'connected' ? null : unmet(intended, status);

/** Clears a run of another source than the open one, so that its figures are not taken for this one's. A pin stays. */
function withoutOtherRun(state: PanelState, status: ConnectionStatus): PanelState {
  const { run, tab, token } = state;
  if (!run || !isOfOtherSource(run, status)) return state;

  // The first steps are under Results. A tab with the user's own token or query stays open.
  const hasOwnInput = hidesRun(state) || (tab === 'token' && token.text !== '');
  return { ...state, run: null, watch: noWatch, tab: hasOwnInput ? tab : 'rows' };
}

/** The query on a new connection. One that was meant for this source gets no example or other namespace. */
function queryForSource(state: PanelState, status: ConnectionStatus): KeptQuery {
  const { intended, query, example } = state;
  if (status.state !== 'connected' || !intended || !isOpen(intended.source, status)) {
    return queryOnConnection(state, status);
  }

  if (intended.usesContextNamespace) {
    const namespace = status.contextNamespace ?? query.namespace;
    return { query: { ...query, namespace }, example: 'contextNamespace' };
  }

  const isOwn = example === 'shown' ? status.isDemo : example !== 'contextNamespace';
  return { query, example: isOwn ? example : 'due' };
}

/** Applies a new status, and drops the run and the suggestions that came from another cluster. */
function afterStatus(before: PanelState, status: ConnectionStatus): PanelState {
  const isConnected = status.state === 'connected';
  const same =
    isConnected &&
    before.status.state === 'connected' &&
    status.connectionNumber === before.status.connectionNumber;
  const state = same ? afterRename(before, status) : withoutOtherRun(before, status);
  const stored = same
    ? {}
    : {
        connectionChanges: state.connectionChanges + 1,
        ...queryForSource({ ...state, query: withoutOldPosition(before, status) }, status),
        trail: [],
        unmatched: [],
        namespaces: [],
        resources: state.resources.map((resource) => ({ ...resource, stored: false })),
        resourcesSoFar: null,
      };

  // The notice that a switch cancelled a list can appear before the new connection is open.
  const isAboutSwitch = isConnected && state.trouble?.code === 'cancelled';
  const staysClosed = before.status.state === 'disconnected' && status.state === 'disconnected';
  return {
    // Only a server that runs has a connection.
    ...(isConnected && state.server === 'gone' ? afterRecovery(state) : state),
    ...stored,
    ...withConnection(state, { status }),
    intended: same ? state.intended : afterChoice(state.intended, status),
    pastedErrors: same || staysClosed ? state.pastedErrors : [],
    trouble: same || isAboutSwitch ? state.trouble : null,
  };
}

/** Whether to hide the run's cost, because the Explain tab is about a query that differs from the run's. */
export function hidesRun({ tab, run, query, counting }: PanelState): boolean {
  return tab === 'explain' && run !== null && !counting && !sameQuery(run.query, query);
}

export function nameOf(status: ConnectionStatus): string {
  return status.state === 'disconnected' ? '' : status.name;
}
