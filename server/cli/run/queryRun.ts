/** Runs queries in order; a query can continue the list of an earlier one. */
import { cellText } from '#common/text/escape';
import { queryCostTable, type QueryCostRow } from '#protocol/costs/queryCosts';
import { queryCostLeaders } from '#protocol/costs/queryLeaders';
import { NOT_CHECKED } from '#protocol/queries/queryFiles';
import type { QueryRequest } from '#selectors/language/query/model';
import type { RunPlan } from '../args/run';
import { getInSession, type ListSummary, type SharedByLists } from '../commands/get';
import { note, printHeldNotes, type Context } from '../context';
import { describeError, reportError } from '../errors/describeError';
import { ExitCode, usageError } from '../exit';
import { withJqCommand } from '../notes/jqCommand';
import { compactJson } from '#engine/kube/print/json';
import { UserServer } from '../receipts/userServer';
import type { CommandSession } from '../sources/session';
import { demoWords } from '../terminal/shell';
import type { SelectedQuery } from './selectQueries';
import { queryOutput, type QueryOutput } from './queryOutput';
import { planForQuery, continueArgs } from './planForQuery';
import { queryHeading, headingText, headingTitle, type Heading } from './heading';

export interface QueryRunParts {
  readonly plan: RunPlan;
  readonly context: Context;
  readonly session: CommandSession;
  readonly text: string;
  readonly queries: readonly SelectedQuery[];
}

type Outcome = ({ readonly kind: 'done' } & ListSummary) | { readonly kind: 'failed' | 'skipped' };

export class QueryRun {
  private readonly frame: QueryOutput;
  private readonly outcomes = new Map<number, Outcome>();
  private readonly shared: SharedByLists;
  private exitCode: ExitCode = ExitCode.done;

  constructor(private readonly parts: QueryRunParts) {
    const { plan, context, queries, session } = parts;
    const userServer = new UserServer(session.source, plan, context);
    const isRanked = queries.length > 1;
    this.shared = { userServer, formatNotes: new Set(), areQueries: true, isRanked };
    this.frame = queryOutput(plan.format, queries.length, context);
  }

  /** The exit code is the first failure's. Rejects when the work is stopped. */
  async run(): Promise<ExitCode> {
    const { plan, context, queries } = this.parts;
    for (const query of queries) {
      context.signal.throwIfAborted();
      const outcome = await this.runOne(query);
      printHeldNotes(context);
      this.outcomes.set(query.index, outcome);
      if (outcome.kind === 'failed' && !plan.keepGoing) break;

      // After a line such as `kubectx`, the later queries are meant for another cluster.
      if (query.changesTarget || query.stopReason !== undefined) break;
    }

    const isComplete = this.exitCode === ExitCode.done || plan.keepGoing;
    await (isComplete ? this.frame.end() : this.frame.stop());
    if (queries.length > 1) for (const line of this.closingLines()) context.notes.line(line);
    return this.exitCode;
  }

  private async runOne(query: SelectedQuery): Promise<Outcome> {
    const { plan, text } = this.parts;
    const heading = queryHeading(query, text, plan);
    this.printHeading(heading);
    const { request, stopReason, problem = NOT_CHECKED } = query;
    if (request === undefined || stopReason !== undefined) {
      await this.frame.begin(heading);
      await this.fail(usageError(stopReason ?? problem), this.parts.context);
      return { kind: 'failed' };
    }

    const from = this.resolveToken(request);
    if ('why' in from) return this.skip(heading, from.why);
    return this.list(request, heading, from.token);
  }

  /** Prints to standard error, so that the heading also labels the query's receipt. */
  private printHeading(heading: Heading): void {
    const { plan, context } = this.parts;
    if (plan.receipt === 'json') {
      const { name, request, line } = heading;
      const members = { ...(name === '' ? {} : { name }), request, line };
      context.notes.line(compactJson({ type: 'query', ...members }));
      return;
    }

    if (this.outcomes.size > 0) context.notes.line('');
    context.notes.line(context.style.bold(cellText(headingText(heading))));
  }

  private resolveToken(request: QueryRequest): { token: string } | { why: string } {
    const source = request.continue;
    if (source.kind === 'none') return { token: '' };
    if (source.kind === 'token') return { token: source.token };

    const previous = this.outcomes.get(source.index);
    if (previous?.kind === 'done') {
      if (previous.token !== '') return { token: previous.token };
      if (previous.lacksKinds) return { why: 'a list of every kind has no token' };
      return { why: `${source.name} ended without a token, so nothing is left to read` };
    }

    const what = previous?.kind === 'failed' ? 'failed' : 'was skipped';
    return { why: `${source.name} ${what}, so there is no token to continue from` };
  }

  private async skip(heading: Heading, why: string): Promise<Outcome> {
    await this.frame.skipped(heading, why);
    note(this.parts.context, `${headingTitle(heading)} is skipped: ${why}`);
    return { kind: 'skipped' };
  }

  private async list(request: QueryRequest, heading: Heading, token: string): Promise<Outcome> {
    const { plan, session } = this.parts;
    const get = planForQuery(request, token, plan);
    const rows = await this.frame.begin(heading);
    const context = {
      ...this.parts.context,
      rows,
      invocation: { ...this.invocation(continueArgs(get, plan)), list: get.request },
    };
    if (request.watch) note(context, WATCH_NOTE);
    try {
      const listed = await getInSession(session, get, context, this.shared);
      await this.frame.done();
      return { kind: 'done', ...listed };
    } catch (error) {
      context.signal.throwIfAborted();
      await this.fail(withJqCommand(error, get, context), context);
      return { kind: 'failed' };
    }
  }

  private async fail(error: unknown, context: Context): Promise<void> {
    const exitCode = reportError(error, context);
    if (this.exitCode === ExitCode.done) this.exitCode = exitCode;
    if (this.parts.plan.keepGoing) await this.frame.failed(describeError(error).text);
  }

  /** A printed command continues one list, not the whole file. */
  private invocation(words: readonly string[]): Context['invocation'] {
    const { invocation } = this.parts.context;
    return {
      ...invocation,
      typedArgv: invocation.argv,
      argv: [...demoWords(invocation), ...words],
    };
  }

  /** A terminal scrolls, so the costliest queries come last. */
  private closingLines(): string[] {
    const { queries, text, plan } = this.parts;
    if (plan.receipt !== 'text') return [this.summary()];

    const rows = queries.map((query): QueryCostRow => {
      const outcome = this.outcomes.get(query.index);
      const isRanked = outcome?.kind === 'done' && !outcome.lacksKinds;
      const label = query.name ?? query.title ?? queryHeading(query, text, plan).request;
      return {
        line: query.line + 1,
        label,
        resource: query.request?.resource,
        state: this.stateOf(query),
        ...(isRanked && { plan: outcome.cost, kept: outcome.kept }),
      };
    });
    const leaders = queryCostLeaders(rows, '--kubernetes-version').map(({ text }) => text);
    return ['', ...queryCostTable(rows), this.summary(), '', ...leaders];
  }

  /** A line that cannot run sets the exit code, but is no list that failed. */
  private stateOf({ index, request }: SelectedQuery): QueryCostRow['state'] {
    const outcome = this.outcomes.get(index);
    if (request === undefined || outcome === undefined) return 'not run';
    return outcome.kind === 'done' && outcome.lacksKinds ? 'incomplete' : outcome.kind;
  }

  private summary(): string {
    const states = this.parts.queries.map((query) => this.stateOf(query));
    const parts = STATES.flatMap((state) => {
      const count = states.filter((each) => each === state).length;
      return count > 0 ? [`${count} ${state}`] : [];
    });
    return `${states.length} queries: ${parts.join(', ')}`;
  }
}

const STATES = ['done', 'incomplete', 'failed', 'skipped', 'not run'] as const;

const WATCH_NOTE = 'this is a watch: only its initial list is read';
