/** Makes a run of lists that a test has written, each counting from zero, as the language server does. */
import { RunRecorder } from '#lsp/lists/runRecorder';
import { toRunRecord } from '#protocol/costs/storedRun';
import {
  defaultQuery,
  type ListDone,
  type ListEvent,
  type ListParams,
  type ListTotal,
} from '#protocol/model';

type Body = ListEvent['body'];

/** A test gives `totals` at the end of a page, with those of its own list. */
export type ScriptedBody = Body | { readonly kind: 'totals'; readonly total: ListTotal };

/** The answer for a run of one list. */
export function listDone(
  given: Pick<ListDone, 'total' | 'commands'> & Partial<ListDone>,
): ListDone {
  const { total, failure } = given;
  const entry = { at: 0, connection: 'prod', query: defaultQuery, requests: [], ...given };
  const run = toRunRecord(entry);
  const whole = { complete: total, resume: run.tokens[0] ?? null };
  const skipped = given.unreadable && { skipped: given.unreadable.length };
  return { ...run, pagesRead: 1, ...(!failure && whole), ...skipped, ...given };
}

export class ScriptedRun {
  readonly recorder: RunRecorder;
  private lastPage: ListTotal | undefined;

  constructor(
    params: ListParams,
    origin: ConstructorParameters<typeof RunRecorder>[1] = { at: 0, connection: 'prod' },
  ) {
    this.recorder = new RunRecorder(params, origin);
  }

  /** Where the next list begins. Undefined for the run's first. */
  beginList(): { continueToken: string; rows: number } | undefined {
    const { recorder } = this;
    recorder.beginList();
    this.lastPage = undefined;
    const continueToken = recorder.nextToken;
    const rows = recorder.soFar?.total.returned ?? 0;
    return continueToken === undefined ? undefined : { continueToken, rows };
  }

  /** The event that the client gets. */
  take(body: ScriptedBody): Body {
    const { recorder } = this;
    if (body.kind === 'totals') {
      recorder.endPage((this.lastPage = body.total));
      return { kind: 'totals', ...recorder.soFar! };
    }

    if (body.kind === 'request') {
      return { ...body, request: recorder.addRequest(body.request, body.done, body.details) };
    }

    if (body.kind === 'page') {
      return { ...body, page: recorder.addServedPage(body.page, body.done) };
    }
    if (body.kind === 'notice') recorder.addNote(body.text, body);
    if (body.kind === 'columns') recorder.setResource(body.columns.resource, body.columns.kind);
    return body;
  }

  /** Ends a list with its own answer, and returns that of the run. */
  endList({ total, failure, unreadable, commands, otherRoots, damage }: ListDone): ListDone {
    const { recorder } = this;
    recorder.addUnreadable(unreadable);
    if (!failure && this.lastPage?.continue !== total.continue) recorder.endPage(total);
    recorder.endList(total, failure !== undefined);
    return {
      ...recorder.end(failure),
      commands,
      ...(otherRoots && { otherRoots }),
      ...(damage && { damage }),
    };
  }
}

/** The events and the answer of a request whose only list has these events and this answer. */
export function scriptedAnswer(
  params: Pick<ListParams, 'listId' | 'query' | 'follow' | 'more'>,
  bodies: readonly ScriptedBody[],
  done: ListDone,
): { events: ListEvent[]; done: ListDone } {
  const { at, connection, source } = done;
  const origin = { at, connection, ...(source && { source }) };
  const run = new ScriptedRun({ ...params, confirmed: false }, origin);
  run.beginList();
  const events = bodies.map((body, seq) => ({ listId: params.listId, seq, body: run.take(body) }));
  return { events, done: run.endList(done) };
}
