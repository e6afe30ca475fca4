/** Runs the queries of one file and writes their results as they arrive. */
import { joined } from '#common/text/sentences';
import type { ConnectionHandle } from '#protocol/handle';
import type { ListDone } from '#protocol/model';
import { queryCostTable, type QueryCostRow } from '#protocol/queryCosts';
import { queryText } from '#protocol/queryText';
import { serverWork } from '#protocol/serverWork';
import type { Shown } from '../common/notices';
import { failureOfRequest } from '../lsp/failure';
import { Collected } from './collected';
import { continued, type ContinuedOutcome } from './continued';
import type { LastRun, LastRuns } from './lastRuns';
import type { Lists, QueryListOptions } from './lists';
import type { NamedContexts } from './namedContexts';
import { headOf, skippedText, runnable, type EditorQueryFile } from './place';
import { MAX_ROWS, resultsText } from './resultText';
import type { RunMarks } from './runMarks';

/** Milliseconds between two writes at least. */
const PAUSE_MS = 100;

export interface SheetParts extends Shown {
  readonly file: EditorQueryFile;
  readonly contexts: Pick<NamedContexts, 'require'>;
  readonly lists: Pick<Lists, 'run'>;
  readonly runs: Pick<LastRuns, 'put'>;
  readonly marks: Pick<RunMarks, 'mark'>;
  /** All queries run on this connection, or fail: tokens and confirmations do not carry over. */
  readonly handle: ConnectionHandle;
  /** Every query runs, in order, so the results begin with a table of them. */
  readonly isWholeFile?: boolean;
  readonly now: () => number;
  readonly show: (text: string) => void;
}

export class Sheet {
  private readonly results: Collected[] = [];
  private readonly skipped = new Set<number>();
  private nextWrite = -Infinity;
  /** A sentence about the queries that were not run; empty for none. */
  private rest = '';
  private failure: { readonly index: number; readonly sentence: string } | undefined;

  constructor(private readonly parts: SheetParts) {}

  /** Never rejects: a failure goes into the results and is marked on its query. */
  async step(
    index: number,
    outcomeOf: (index: number) => ContinuedOutcome | undefined,
  ): Promise<ContinuedOutcome | 'failed'> {
    const { file, token } = this.parts;
    if (token.isCancellationRequested) return 'failed';
    const shown = this.results.reduce((sum, { rows }) => sum + rows.length, 0);
    const collected = new Collected(this.headline(index), MAX_ROWS - shown);
    this.results.push(collected);
    try {
      const one = runnable({ file, index });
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
      this.skipped.add(index);
      return 'nothingLeft';
    } catch (error) {
      const failure = failureOfRequest(error);
      collected.end(failure.sentence);
      return this.noted(index, { ...this.ended(), failure });
    } finally {
      this.write();
    }
  }

  private async run(
    options: Pick<QueryListOptions, 'query' | 'follow'>,
    collected: Collected,
  ): Promise<ListDone> {
    const { lists, token, report, handle } = this.parts;
    collected.start(options.query);
    this.write();
    const done = await lists.run(
      { ...options, handle },
      (body) => {
        collected.take(body);
        if (this.write()) report(collected.progress);
      },
      token,
    );
    collected.done(done);
    if (done.workOut) {
      // The rows do not wait for it.
      this.finish();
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
  private noted(index: number, run: LastRun): LastRun | 'failed' {
    const { file, runs, marks } = this.parts;
    const { failure, total } = run;
    const isCancelled = failure?.code === 'cancelled';
    const request = file.queries[index]?.request;
    if (request && (total !== undefined || !isCancelled)) runs.put(file.uri, request, run);
    if (failure === undefined) return run;
    if (!isCancelled) {
      marks.mark({ file, index }, failure);
      this.failure = { index, sentence: failure.sentence };
    }
    return 'failed';
  }

  private headline(index: number): string {
    const { request } = this.parts.file.queries[index] ?? {};
    const text = request
      ? `${queryText(request.query)}${request.follow ? ' (all pages)' : ''}`
      : '';
    return joined([
      headOf(this.parts.file, index),
      text,
      request?.context ?? this.parts.handle.name,
    ]);
  }

  /** The error of the failed query and the queries skipped after it, if any. */
  get failed(): string | undefined {
    if (this.failure === undefined) return undefined;
    const { index, sentence } = this.failure;
    const said = `${headOf(this.parts.file, index)}: ${sentence}`;
    return this.rest === '' ? said : `${said} ${this.rest}`;
  }

  /** The queries from `index` on were not run: this stands below the last that was. */
  notRun(index: number): void {
    this.rest = skippedText(this.parts.file, index);
  }

  /** Writes what was not written yet. */
  finish(): void {
    this.nextWrite = -Infinity;
    this.write();
  }

  /** Only a query that is done gets figures: a part would pass for the whole. */
  private costRows(): QueryCostRow[] {
    return this.parts.file.queries.map(({ label, anchor, request }, index): QueryCostRow => {
      const row = { line: anchor.start.line + 1, label };
      const result = this.results[index];
      if (result === undefined) return { ...row, state: 'not run' };
      const { total, etcdCost, rowCount: rows, bytes, ending } = result;
      if (result.isRunning) return { ...row, state: 'running' };
      if (this.skipped.has(index)) return { ...row, state: 'skipped' };
      if (this.failure?.index === index) return { ...row, state: 'failed' };
      if (!total || !request || ending !== '') return { ...row, state: 'stopped' };
      return { ...row, state: 'done', rows, bytes, ...serverWork(total, request.query, etcdCost) };
    });
  }

  /** Rewrites the document, throttled to a tenth of the time. Returns whether it wrote. */
  private write(): boolean {
    const { show, now, isWholeFile } = this.parts;
    const begun = now();
    if (begun < this.nextWrite) return false;
    const costs = isWholeFile ? [...queryCostTable(this.costRows()), ''] : [];
    const text = [...costs, resultsText(this.results, begun)].join('\n');
    show(this.rest === '' ? text : `${text}\n${this.rest}\n`);
    this.nextWrite = begun + Math.max(PAUSE_MS, 9 * (now() - begun));
    return true;
  }
}
