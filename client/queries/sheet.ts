/** Runs the queries of one file and writes their results as they arrive. */
import { cellText } from '#common/text/escape';
import { joined } from '#common/text/sentences';
import { wrapText } from '#common/text/wrapText';
import type { Failure, FailureCode } from '#protocol/messages/errors';
import { isStillOpen, type ConnectionHandle } from '#protocol/messages/handle';
import type { ListDone } from '#protocol/model';
import { listBytes } from '#protocol/costs/listCost';
import { measuredPlan } from '#protocol/costs/measuredPlan';
import { queryCostTable, type QueryCostRow } from '#protocol/costs/queryCosts';
import { queryCostLeaders, wrapLeaders, type LeadingLine } from '#protocol/costs/queryLeaders';
import { isServed, lacksKinds } from '#protocol/costs/served';
import { NOT_CHECKED } from '#protocol/queries/queryFiles';
import { listText } from '#protocol/wording/queryText';
import type { Shown } from '../common/notices';
import { failureOfRequest } from '../common/failure';
import type { EditorAccess } from '../status/access';
import { Collected } from './collected';
import { continued, type ContinuedOutcome } from './continued';
import type { LastRun } from '../common/lastRun';
import type { LastRuns } from './lastRuns';
import type { Lists, QueryListOptions } from './lists';
import type { NamedContexts } from './namedContexts';
import { headOf, queryNameOf, skippedText, runnable, type EditorQueryFile } from './place';
import type { QueryLink } from '../results/queryLinks';
import type { ResultPage } from '../results/resultDocuments';
import { MAX_ROWS, resultsText } from './resultText';
import { runWarnings } from './runWarnings';
import type { RunMarks } from './runMarks';

/** Milliseconds between two writes at least. */
const PAUSE_MS = 100;
/** How many characters of a line fit in an editor beside the query file and the side bar, at 1,280 px. */
const VISIBLE_COLUMNS = 48;

export interface SheetParts extends Shown {
  readonly file: EditorQueryFile;
  readonly access: Pick<EditorAccess, 'facts'>;
  readonly contexts: Pick<NamedContexts, 'require'>;
  readonly lists: Pick<Lists, 'run'>;
  readonly runs: Pick<LastRuns, 'put'>;
  readonly marks: Pick<RunMarks, 'mark'>;
  /** All queries run on this connection, or fail: tokens and confirmations do not carry over. */
  readonly handle: ConnectionHandle;
  /** Every query runs, in order, so the results begin with a table of them. */
  readonly isWholeFile?: boolean;
  readonly now: () => number;
  readonly show: ResultPage['show'];
}

const OWN_STATUSES = [400, 403, 404, 410];
/** The failure codes that match `OWN_STATUSES`, for etcd and for our own checks. */
const OWN_CODES: readonly FailureCode[] = [
  'badRequest',
  'notFound',
  'expired',
  'expiredWithContinue',
];

/** Whether a failure concerns only its query. A server that times out or throttles needs no more lists. */
function failsAlone({ status, code, mustConnectAgain, replacedSnapshot }: Failure): boolean {
  if (mustConnectAgain || replacedSnapshot) return false;
  return status === undefined ? OWN_CODES.includes(code) : OWN_STATUSES.includes(status);
}

export type RunFailure = Pick<Failure, 'sentence' | 'replacedSnapshot' | 'needs'>;

type StepOutcome = ContinuedOutcome | 'endsRun';

export class Sheet {
  private readonly results: Collected[] = [];
  /** The queries that ended without a whole list, unless the user stopped them. */
  private readonly states = new Map<number, 'failed' | 'skipped' | 'not run'>();
  private nextWrite = -Infinity;
  private delayedWrite: NodeJS.Timeout | undefined;
  private isFinished = false;
  /** A sentence about the queries that were not run; empty for none. */
  private rest = '';
  /** The failure that ended the run. */
  private failure: (RunFailure & { readonly index: number }) | undefined;

  constructor(private readonly parts: SheetParts) {}

  /** Never rejects: a failure goes into the results and is marked on its query. */
  async step(
    index: number,
    outcomeOf: (index: number) => ContinuedOutcome | undefined,
  ): Promise<StepOutcome> {
    const { file, token } = this.parts;
    if (token.isCancellationRequested) return 'endsRun';

    const shown = this.results.reduce((sum, { rows }) => sum + rows.length, 0);
    const collected = new Collected(this.headline(index), MAX_ROWS - shown);
    this.results.push(collected);
    try {
      const { request, stopReason } = file.queries[index] ?? {};
      if (this.parts.isWholeFile && stopReason) return this.stop(index, collected, stopReason);
      if (!request) return this.refuse(index, collected);

      collected.warnings = runWarnings(file.queries, index, this.parts.handle.name);
      const one = runnable({ file, index });
      const { continueOf } = one.request;
      if (continueOf !== null && this.hasNoToken(continueOf)) {
        collected.end(
          `Not run: it needs the token of ${queryNameOf({ file, index: continueOf })}, which has no result.`,
        );
        this.states.set(index, 'not run');
        return this.ended();
      }

      this.parts.contexts.require(one.request, this.parts.handle);
      const next = continued(one, outcomeOf);
      if (next.kind === 'query') {
        const { follow } = one.request;
        const done = await this.run({ query: next.query, follow }, collected);
        const { total, failure } = done;
        const { etcdCost } = collected;
        return this.noted(index, { ...this.ended(), total, etcdCost, ...(failure && { failure }) });
      }

      collected.end(next.sentence);
      this.states.set(index, 'skipped');
      return 'nothingLeft';
    } catch (error) {
      const failure = failureOfRequest(error);
      collected.end(failure.sentence);
      return this.noted(index, { ...this.ended(), failure });
    } finally {
      this.write();
    }
  }

  /** Passes over a line that cannot run. It needs no mark, since its error has one. */
  private refuse(index: number, collected: Collected): StepOutcome {
    const { problem = NOT_CHECKED, changesTarget } = this.parts.file.queries[index] ?? {};
    if (changesTarget) return this.stop(index, collected, problem);

    collected.end(problem);
    this.states.set(index, 'not run');
    return this.ended();
  }

  /** Ends the run: after a command such as `kubectx`, the queries are meant for another cluster or namespace. */
  private stop(index: number, collected: Collected, sentence: string): StepOutcome {
    collected.end(sentence);
    this.states.set(index, 'not run');
    this.failure = { index, sentence };
    return 'endsRun';
  }

  private hasNoToken(index: number): boolean {
    const state = this.states.get(index);
    return state === 'failed' || state === 'not run';
  }

  private async run(
    options: Pick<QueryListOptions, 'query' | 'follow'>,
    collected: Collected,
  ): Promise<ListDone> {
    const { lists, token, handle } = this.parts;
    collected.query = options.query;
    this.write();
    const done = await lists.run(
      { ...options, handle },
      (body) => {
        collected.take(body);
        this.write();
      },
      token,
    );
    collected.done(done);
    if (done.workOut) {
      // Through an API server it takes further requests, for which the rows do not wait.
      if (isServed(done.total)) this.writeNow();

      // It fails only if the connection has ended, which the next query reports.
      collected.etcdCost = await done.workOut().catch(() => undefined);
    }

    return done;
  }

  private ended(): LastRun {
    const { number, name } = this.parts.handle;
    return { at: this.parts.now(), connection: number, connectionName: name };
  }

  /** Records the run, unless the user cancelled it before it started. */
  private noted(index: number, run: LastRun): StepOutcome {
    const { file, runs, marks, isWholeFile, handle, access } = this.parts;
    const { failure, total } = run;
    const isCancelled = failure?.code === 'cancelled';
    if (total !== undefined || !isCancelled) runs.put({ file, index }, run);
    if (failure === undefined) return run;
    if (isCancelled) return 'endsRun';

    marks.mark({ file, index }, failure);
    this.states.set(index, 'failed');

    // After a switch of the connection, every later query would be refused too.
    const isConnected = isStillOpen(handle, access.facts().status);
    if (isWholeFile && isConnected && failsAlone(failure)) return run;

    this.failure = { ...failure, index };
    return 'endsRun';
  }

  private headline(index: number): string {
    const { request } = this.parts.file.queries[index] ?? {};
    const text = request
      ? listText({ query: request.query, extent: request.follow ? 'all' : 1 })
      : '';
    return joined([
      headOf(this.parts.file, index),
      text,
      request?.context ?? this.parts.handle.name,
    ]);
  }

  /** The error that ended the run and the queries skipped after it, if any. */
  get failed(): RunFailure | undefined {
    if (this.failure === undefined) return undefined;

    const { index, sentence } = this.failure;
    const said = `${headOf(this.parts.file, index)}: ${sentence}`;
    return { ...this.failure, sentence: this.rest === '' ? said : `${said} ${this.rest}` };
  }

  /** Notes that the queries from `index` on were not run. The note follows the last result. */
  notRun(index: number): void {
    this.rest = skippedText(this.parts.file, index);
  }

  /** Writes what was not written yet. */
  finish(): void {
    this.isFinished = true;
    this.writeNow();
  }

  private writeNow(): void {
    this.nextWrite = -Infinity;
    this.write();
  }

  /** Only a query that is done gets figures: a part would pass for the whole. */
  private costRows(): QueryCostRow[] {
    return this.parts.file.queries.map(({ label, anchor, request }, index): QueryCostRow => {
      const row = { line: anchor.start.line + 1, label, resource: request?.query.resource };
      const result = this.results[index];
      if (result === undefined) return { ...row, state: 'not run' };

      const { run, etcdCost, ending } = result;
      if (result.isRunning) return { ...row, state: 'running' };

      const state = this.states.get(index);
      if (state !== undefined) return { ...row, state };
      if (!run || ending !== '') return { ...row, state: 'stopped' };

      const { total } = run;
      if (lacksKinds(total)) return { ...row, state: 'incomplete' };

      const form = result.allKinds?.form;
      const bytes = listBytes(run);
      const plan = etcdCost?.plan ?? measuredPlan({ total, state: 'done', bytes, form });
      return { ...row, state: 'done', plan, kept: total.returned };
    });
  }

  /** The lines above the table. They name the costliest queries only once all have run. */
  private leadingLines(rows: readonly QueryCostRow[]): LeadingLine[] {
    if (!this.isFinished) {
      return [{ text: `Running query ${this.results.length} of ${rows.length}…` }];
    }

    const leaders = queryCostLeaders(rows, 'etcdList.kubernetesVersion');
    const lines = wrapLeaders(leaders, VISIBLE_COLUMNS);
    if (this.failure === undefined) return lines;

    const { index, sentence } = this.failure;
    const ending = [
      `The run ended at line ${rows[index]?.line}:`,
      ...wrapText(cellText(sentence), '  ', '  ', VISIBLE_COLUMNS),
    ];
    return [...lines, ...ending.map((text) => ({ text }))];
  }

  /** The leaders and the table, with their links. */
  private costs(): { lines: string[]; links: QueryLink[] } {
    if (!this.parts.isWholeFile) return { lines: [], links: [] };

    const rows = this.costRows();
    const leading = this.leadingLines(rows);
    const above = [...leading.map(({ text }) => text), ''];
    const lines = [...above, ...queryCostTable(rows), ''];

    const { uri, version } = this.parts.file;
    const toExplain = leading.flatMap(({ leader }, row) =>
      leader ? { row, explains: { uri, version, index: rows.indexOf(leader) } } : [],
    );
    const firstRow = above.length + 1;
    const toFile = rows.map(({ line }, index) => ({ row: firstRow + index, shows: { uri, line } }));
    return { lines, links: [...toExplain, ...toFile] };
  }

  /** Rewrites the document and the progress, throttled to a tenth of the time. */
  private write(): void {
    const { show, report, now } = this.parts;
    const begun = now();
    clearTimeout(this.delayedWrite);
    if (begun < this.nextWrite) {
      // No other write may follow for long, as while a query waits for the user's answer.
      this.delayedWrite = setTimeout(() => this.writeNow(), this.nextWrite - begun);
      return;
    }

    const { lines, links } = this.costs();
    const text = [...lines, resultsText(this.results, begun)].join('\n');
    show(this.rest === '' ? text : `${text}\n${this.rest}\n`, links);

    const running = this.results.find(({ isRunning }) => isRunning);
    const whose = this.parts.isWholeFile ? `query ${this.results.length} · ` : '';
    if (running) report(`${whose}${running.progress}`);

    // Waiting nine times as long as this write took keeps writing to a tenth of the time.
    this.nextWrite = begun + Math.max(PAUSE_MS, 9 * (now() - begun));
  }
}
