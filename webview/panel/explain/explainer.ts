/** Sends the Explain tab's requests. Only Measure reads from etcd. */
import { takeHandle } from '#protocol/messages/handle';
import type { SentParams } from '#protocol/messages/lsp';
import type { ListEstimate } from '#protocol/costs/estimate';
import type {
  ExplainedList,
  ExplainParams,
  GivenCost,
  ListSummary,
} from '#protocol/messages/explain';
import type { ConnectionStatus } from '#protocol/connections/status';
import { listCost } from '#protocol/costs/listCost';
import type { ListQuery } from '#protocol/model';
import type {
  FileContext,
  QueryClient,
  RequestInLog,
  QueryToExplain,
} from '#protocol/queries/queryToExplain';
import { sameQuery } from '#protocol/queries/sameQuery';
import { joinEtcdPages, joinPageServers, type EtcdCost } from '#protocol/costs/etcdCost';
import { isServed, type ServedTotal } from '#protocol/costs/served';
import type { ExplainState } from './explainState';
import { failureOfError } from '../host/failures';
import type { PanelClient } from '#protocol/messages/panelRpc';
import { Latest } from '../host/latest';
import { figuresOf } from '../run/pinnedRun';
import { completePages, wholeEtcdCost, type Run } from '../run/run';
import type { Store } from '../state/store';
import { hasSeveralLists } from '../run/whyRun';
import { givenByRun, givenByTotal } from './estimateFromRun';
import type { PanelState } from '../state/panelState';

/** The inputs of an answer. */
interface Subject {
  readonly query: ListQuery;
  readonly given: GivenCost;
  readonly connectionChanges: number;
  readonly inFile: FileContext | undefined;
  readonly inLog: RequestInLog | undefined;
  readonly run: ExplainParams['run'];
}

type Question = SentParams<'etcdList/explainList'>;

export class Explainer {
  private readonly questions: Latest<Question, ExplainedList>;
  /** The subject of the last request. */
  private asked: Subject | undefined;
  private isUnanswered = false;
  /** etcd's versions and RangeStream support at the last request. */
  private known = '';
  private filledFrom: Run | null = null;
  private measured: { readonly subject: Subject; readonly estimate: ListEstimate } | undefined;
  /** What a command opened. Its file or log holds until the query is edited or a list runs. */
  private opened: (QueryToExplain & { readonly listId: string | undefined }) | undefined;
  /** Who sends a query from a file or a paste. Unlike `opened`, it still holds after a run of that query. */
  private sender: { readonly query: ListQuery; readonly inFile: FileContext } | undefined;

  constructor(
    private readonly store: Store,
    rpc: PanelClient,
    delayMs: number,
  ) {
    this.questions = new Latest<Question, ExplainedList>(
      delayMs,
      (params, token) => rpc.call('explain', params, token),
      ({ query, inLog, measure }, received) => {
        const answer = this.withMeasurement(received, measure);
        store.dispatch({ type: 'explained', query, inLog, answer });
      },
      (error) => {
        // If only the sample failed, the explanation is still valid.
        this.isUnanswered = !store.state.explain.measuring;
        store.dispatch({ type: 'explainFailed', failure: failureOfError(error) });
      },
    );
  }

  dispose(): void {
    this.questions.cancel();
  }

  /**
   * Requests an explanation while the tab is shown, if its inputs have changed since the last one.
   * This reads nothing from etcd.
   */
  changed(state: PanelState, previous?: PanelState): void {
    // If the run fills in the inputs, the state changes, and this method is called again.
    if (state.tab !== 'explain' || this.fillFromRun(state)) return;

    const isOpened = previous?.tab !== 'explain';
    const isKnown = this.asked !== undefined && isSame(this.asked, this.subjectOf(state));
    if (!isKnown || (isOpened && this.isUnanswered)) this.ask(state, false, isOpened);
    else if (this.hasNewFacts(state)) this.ask(state, false, true);
  }

  /** A run replaces the summary of a measurement. The estimate stays, to be compared with the run. */
  private withMeasurement(answer: ExplainedList, isMeasurement: boolean): ExplainedList {
    const { asked: subject, measured } = this;
    const { estimate } = answer;
    const lacksEstimate = !isMeasurement && !estimate;
    if (lacksEstimate && measured && subject && !subject.run?.served) {
      const isOnlyRun = isSame(subject, { ...measured.subject, run: subject.run });
      if (isOnlyRun) return { ...answer, estimate: measured.estimate };
    }

    this.measured = isMeasurement && subject && estimate ? { subject, estimate } : undefined;
    return answer;
  }

  /** Fills in the inputs from the run, unless typed or measured. True if the state changed. */
  private fillFromRun({ run, query, explain }: PanelState): boolean {
    if (explain.givenBy === 'user' || explain.measuring || isMeasured(explain)) return false;

    const source = run && sameQuery(run.query, query) ? run : null;
    if (source === this.filledFrom) return false;

    this.filledFrom = source;
    const given = source ? givenByRun(source) : undefined;
    if (!given && explain.givenBy === 'nobody') return false;

    this.store.dispatch({ type: 'givenByRun', given });
    return true;
  }

  /** Call this after the Kubernetes version or the feature gates change. */
  again(): void {
    this.asked = undefined;
    this.measured = undefined;
    this.store.dispatch({ type: 'explainStale' });
    this.changed(this.store.state);
  }

  /** Whether more is known about etcd now. False if a refresh would discard a measurement. */
  private hasNewFacts({ status, explain }: PanelState): boolean {
    const isProbing = status.state === 'connected' && status.probing;
    if (isProbing || isMeasured(explain) || explain.measuring) return false;
    return this.known !== etcdFacts(status);
  }

  /** Shows the tab for a command's query, with its counts in place of all earlier inputs. */
  open(opened: QueryToExplain): void {
    const { store } = this;
    const { query, run } = store.state;
    const { inFile, inLog, isExample = false } = opened;
    const shownRun = run && sameQuery(run.query, query) ? run : null;

    // A run has counted what the stored labels only estimate, and what an example makes up.
    const isCounted = isExample ? shownRun !== null : runInFile(opened, store.state) !== undefined;
    const counts = isCounted ? undefined : opened.counts;
    this.opened = { ...opened, query, listId: run?.listId };

    // Only a later run replaces the command's counts, its log or its newer run.
    const outweighsRun = (counts ?? inLog) !== undefined || hasNewerRun(opened, store.state);
    this.filledFrom = outweighsRun ? shownRun : null;
    store.dispatch({ type: 'givenByCommand', counts, isExample });
    this.setClient(inFile?.client);
    store.dispatch({ type: 'tab', tab: 'explain' });
  }

  /** Remembers who sends the query that is now in the query bar. */
  setClient(client: QueryClient | undefined): void {
    const { query } = this.store.state;
    this.sender = client && { query, inFile: { continues: null, isWatch: false, client } };
    this.changed(this.store.state);
  }

  /** Who sends the query of the query bar, if its file or its pasted command said so. */
  get client(): QueryClient | undefined {
    return this.senderContext(this.store.state.query)?.client;
  }

  private senderContext(query: ListQuery): FileContext | undefined {
    const { sender } = this;
    return sender && sameQuery(sender.query, query) ? sender.inFile : undefined;
  }

  private subjectOf(state: PanelState): Subject {
    const { query, explain, connectionChanges } = state;
    const opened = this.stillOpened(state);
    const { inFile = this.senderContext(query), inLog } = opened ?? {};
    const shown = opened && hasNewerRun(opened, state) ? undefined : runOf(state);

    // An earlier run may be of another cluster than the log.
    const run = inLog ? undefined : (shown ?? (opened && runInFile(opened, state)));
    return { query, given: explain.given, connectionChanges, inFile, inLog, run };
  }

  private stillOpened({ query, run }: PanelState): QueryToExplain | undefined {
    const { opened } = this;
    if (opened === undefined || opened.listId !== run?.listId) return undefined;
    return sameQuery(opened.query, query) ? opened : undefined;
  }

  give(patch: Partial<GivenCost>): void {
    this.store.dispatch({ type: 'givenCost', patch });
  }

  /** Reads a bounded sample from etcd. */
  measure(): void {
    // Clear the figures that a run or a command filled in, so that the sample takes their place.
    if (this.store.state.explain.givenBy !== 'user' && this.store.state.explain.given.keys !== '') {
      this.store.dispatch({ type: 'givenByRun', given: undefined });
    }

    this.store.dispatch({ type: 'explaining', measuring: true });
    this.ask(this.store.state, true, true);
  }

  stop(): void {
    if (this.store.state.explain.measuring) this.questions.stop();
  }

  /** Sets `follow`, so that the estimate also covers Fetch all pages. */
  private ask(state: PanelState, measure: boolean, now: boolean): void {
    this.known = etcdFacts(state.status);
    if (!measure && state.explain.measuring) {
      this.store.dispatch({ type: 'explaining', measuring: false });
    }

    this.asked = this.subjectOf(state);
    this.isUnanswered = false;
    const { query, given, inFile, inLog, run } = this.asked;
    const optional = { ...(inFile && { inFile }), ...(inLog && { inLog }), ...(run && { run }) };
    const handle = measure ? takeHandle(state.status) : undefined;
    this.questions.request({ query, follow: true, measure, given, handle, ...optional }, now);
  }
}

/** An estimate without a given number of keys can only come from a sample. */
const isMeasured = ({ answer, given }: ExplainState): boolean =>
  answer?.estimate !== undefined && given.keys === '';

/** The properties of the connected etcd that affect the explanation. */
function etcdFacts(status: ConnectionStatus): string {
  if (status.state !== 'connected') return '';

  const { members, rangeStream, kubernetesVersion } = status;
  return [rangeStream.answer, kubernetesVersion, ...members.map(({ version }) => version)].join(
    ' ',
  );
}

/** The shown run's figures for an Explain request. Undefined if they do not apply to the query. */
function runOf({ run: shown, query, explain, status }: PanelState): ExplainParams['run'] {
  const run = shown && completePages(shown);
  const total = run?.total;
  if (!run || !total || run.phase !== 'done' || !sameQuery(run.query, query)) return undefined;

  const isWhole = total.continue === '';
  const pace = !isWhole && run.tokens.length === 1 && { firstPageMs: listCost(total).durationMs };
  const { keys } = figuresOf(run);
  const figures = { ...pace, ...(keys !== undefined && { keys }) };
  if (!isServed(total)) {
    const isWalk = isWhole && hasSeveralLists(run, total);
    if (explain.givenBy === 'run') return { isWalk, ...figures };

    const hasTyped = explain.givenBy === 'user' && explain.given.keys !== '';
    const given = !hasTyped && isComparable(run, status) && givenByRun(run);
    return given ? { isWalk, given, ...figures } : undefined;
  }

  return isComparable(run, status)
    ? { ...servedRun(total, wholeEtcdCost(run)), ...figures }
    : undefined;
}

/** The figures of the run that a query file has made, while its connection is open. */
function runInFile(
  { query, inFile, lastRun }: QueryToExplain,
  { status }: PanelState,
): ExplainParams['run'] {
  // A file runs only the list of a watch.
  if (!lastRun || inFile?.isWatch) return undefined;

  const { connectionNumber, total, etcdCost } = lastRun;
  if (takeHandle(status).number !== connectionNumber) return undefined;

  const pace = total.continue !== '' && { firstPageMs: listCost(total).durationMs };
  if (isServed(total)) return { ...servedRun(total, etcdCost), ...pace };

  const isWalk = total.continue === '' && inFile?.client?.toEnd === true;
  const given = givenByTotal(total, query);
  return given && { isWalk, given, ...pace };
}

/** Whether a file's run has read a later revision than the run that the panel shows. */
function hasNewerRun(opened: QueryToExplain, state: PanelState): boolean {
  const inFile = Number(opened.lastRun?.total.resourceVersion);
  const shown = Number(state.run?.total?.resourceVersion);
  return inFile > shown && runInFile(opened, state) !== undefined;
}

/** A run through an API server, with etcd's pages if they were inferred. */
function servedRun(
  total: ServedTotal,
  cost: EtcdCost | undefined,
): NonNullable<ExplainParams['run']> {
  const { lists = [] } = cost ?? {};
  const etcd = joinEtcdPages(lists);
  const workedOut = etcd
    ? { etcd, ...joinPageServers(lists), ownRequests: [] }
    : lists.find(({ why }) => why !== undefined);
  const served = workedOut ? { ...total, workedOut } : total;
  return { isWalk: total.continue === '' && total.requests > 1, served };
}

/** Whether Explain may use a run's figures: it began at the first object, on the open connection. */
const isComparable = ({ query, connectionNumber }: Run, status: ConnectionStatus): boolean =>
  query.continueToken === '' &&
  status.state === 'connected' &&
  status.connectionNumber === connectionNumber;

/**
 * Says what an estimate is based on, and how to supply missing counts. A run does not always show the
 * counts: it may have mixed revisions, or read a watch cache.
 */
export function basisText({ basis, needsCounts }: ListSummary, state: PanelState): string {
  if (!needsCounts) return basis;

  const { run, query, status, explain } = state;
  const isDone = run?.phase === 'done' && sameQuery(run.query, query) && !explain.inLog;
  const advice =
    isDone && isComparable(run, status)
      ? 'This run does not show the figures: enter them below.'
      : 'The figures are unknown: run the list, or enter them below.';
  return `${basis} ${advice}`.trim();
}

const sameRun = (a: ExplainParams['run'], b: ExplainParams['run']): boolean =>
  a?.isWalk === b?.isWalk &&
  JSON.stringify(a?.served) === JSON.stringify(b?.served) &&
  a?.keys === b?.keys &&
  a?.firstPageMs === b?.firstPageMs &&
  JSON.stringify(a?.given) === JSON.stringify(b?.given);

function isSame(a: Subject, b: Subject): boolean {
  const isOfSame = a.given === b.given && a.connectionChanges === b.connectionChanges;
  const isFromSame = a.inFile === b.inFile && a.inLog === b.inLog;
  return isOfSame && isFromSame && sameRun(a.run, b.run) && sameQuery(a.query, b.query);
}
