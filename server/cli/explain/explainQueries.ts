/** Explains the queries of `explain`: the one in the arguments, or those of a file. */
import { maskSecrets } from '../../common/maskSecrets';
import { mapInTurns } from '../../common/turns';
import {
  explainRequestOfQuery,
  explainRequestOf,
  UNKNOWN_SERVER,
  type ExplainRequest,
  type ServerFacts,
} from '../../reports/explain/explainRequest';
import { explain } from '../../reports/explain/explain';
import type { Explanation } from '../../reports/explain/model';
import { refusedQuery } from '../../reports/explain/refusedQuery';
import { openQueries } from '../../language/openDocument';
import { DIAGNOSTICS, type Diagnostic } from '../../language/diagnostics';
import type { Query, QueryDocument } from '../../language/query/model';
import type { ExplainPlan } from '../args/plan';
import type { Context } from '../context';
import { usageError } from '../exit';
import { interruptible } from '../interruptible';
import { lintText } from '../lint/text';
import { readQueryFile } from '../run/readQueryFile';
import { chosenNames } from '../run/selectQueries';
import { shownName } from '../readText';

export interface Explained {
  /** Empty where it has none. */
  readonly name: string;
  readonly explanation: Explanation;
  readonly facts: ServerFacts;
  /** Absent of what is refused as it is written. */
  readonly asked?: ExplainRequest;
  /** Explains another request to the same server. */
  readonly explain?: (asked: ExplainRequest) => Explanation;
}

/** Asks for what is known of the server only once there is something to explain. */
export async function explainedQueries(
  plan: ExplainPlan,
  context: Context,
  facts: () => Promise<ServerFacts>,
): Promise<Explained[]> {
  const { subject } = plan;
  if (subject.kind === 'list') {
    const asked = explainRequestOf(subject.request);
    return [explainedList(asked, await facts())];
  }
  const file = subject.kind === 'file' ? subject.file : 'query.etcdlist';
  const text = subject.kind === 'file' ? await readQueryFile(file, context) : subject.text;
  const name = subject.kind === 'file' ? shownName(file) : 'the query';
  const options = { namespace: plan.namespace, root: plan.connection.root };
  const check = (): ((known: ServerFacts) => Explained)[] => {
    const document = openQueries({ uri: file, text }, options);
    const queries = chosenQueries(document, subject.kind === 'file' ? subject.names : [], name);
    const { diagnostics } = document.analyze();
    return queries.map((query) => {
      const explainBy = explainQuery(query, diagnostics, text, { name, context });
      return (known) => ({ ...explainBy(known), name: query.name ?? '' });
    });
  };
  const checked = await interruptible(check, context.signal, text.length);
  const known = await facts();
  return mapInTurns(checked, (explainBy) => explainBy(known), context);
}

const explainedList = (asked: ExplainRequest, facts: ServerFacts): Explained => ({
  name: '',
  explanation: explain(asked, facts),
  facts,
  asked,
  explain: (other) => explain(other, facts),
});

function chosenQueries(document: QueryDocument, names: readonly string[], file: string): Query[] {
  const queries = document.queries();
  if (queries.length === 0) throw usageError(`${file} has no queries`);
  if (names.length === 0) return [...queries];
  const wanted = chosenNames(queries, names, file);
  return queries.filter((_, index) => wanted.has(index));
}

interface Said {
  readonly name: string;
  readonly context: Context;
}

/** Throws `CliError` before any server is contacted if the query cannot be sent. */
function explainQuery(
  query: Query,
  diagnostics: readonly Diagnostic[],
  text: string,
  { name, context }: Said,
): (facts: ServerFacts) => Explained {
  const { request, sent, span, anchor } = query;
  if (request !== undefined) return (facts) => explainedList(explainRequestOfQuery(request), facts);
  const errors = errorsOf(diagnostics, query);
  const shown = text.slice(anchor.start, Math.min(span.end, anchor.start + LONGEST_LINE));
  const [line = ''] = shown.split(/[\r\n]/, 1);
  const written = { line: maskSecrets(line), errors, ...(sent && { sent }) };
  const refused = refusedQuery(written, UNKNOWN_SERVER);
  if (refused !== undefined) {
    return (facts) => ({ name: '', facts, explanation: refusedQuery(written, facts) ?? refused });
  }
  const said = lintText({ name, text, diagnostics: errors, omitted: {} }, 'error', context.style);
  if (said !== '') context.notes.line(said.trimEnd());
  throw usageError(`${name} cannot be explained: fix its errors first`);
}

const LONGEST_LINE = 200;

function errorsOf(diagnostics: readonly Diagnostic[], { span }: Query): Diagnostic[] {
  return diagnostics.filter(
    (found) =>
      DIAGNOSTICS[found.code].severity === 'error' &&
      found.span.start >= span.start &&
      found.span.start <= span.end,
  );
}
