/** Explains the queries of `explain`: the one in the arguments, or those of a file. */
import { maskSecrets } from '../../common/maskSecrets';
import { mapInTurns } from '../../common/turns';
import { withPlainSpaces } from '../../common/typography';
import {
  explainRequestOfQuery,
  explainRequestOf,
  type ExplainRequest,
} from '../../reports/serving/explainRequest';
import { explainErrors, type ExplainedError } from '../../reports/errorLines/explainErrors';
import { UNKNOWN_SERVER, type ServerFacts } from '../../reports/facts/serverFacts';
import { explain } from '../../reports/explain/explain';
import type { Explanation } from '../../reports/serving/model';
import { notAList, whyNoResource, whyNotStored } from '../../reports/explain/notAList';
import { requestLine } from '../../reports/serving/requestText';
import { findResource, KNOWN_ROOTS } from '../../kube/resources/resources';
import { refusedQuery } from '../../reports/explain/refusedQuery';
import { MAX_REQUEST_LENGTH } from '../../language/query/options';
import { openQueries } from '../../language/openDocument';
import { DIAGNOSTICS, type Diagnostic } from '../../language/diagnostics';
import type { Query, QueryDocument, QueryRequest } from '../../language/query/model';
import { splitShell } from '../../common/shell/splitCommand';
import type { ListRequest } from '../../lists/request';
import { listOfWords } from '../args/explain';
import type { ExplainPlan } from '../args/plan';
import type { ClusterInputs } from '../clusterInputs';
import { warn, type Context } from '../context';
import { usageError } from '../exit';
import { interruptible } from '../interruptible';
import { lintText } from '../lint/text';
import { requestAdvice } from '../requestAdvice';
import { ignoredContextFlags, readContextNamespace } from '../run/queryContext';
import { readQueryFile } from '../run/readQueryFile';
import { findQueryIndexes } from '../run/selectQueries';
import { shownName, STDIN } from '../readText';
import { startsErrorOrLog, unknownError } from './unknownError';

export interface Explained {
  /** Empty for an unnamed query. */
  readonly name: string;
  readonly explanation: Explanation;
  readonly facts: ServerFacts;
  /** Absent if the query is refused as written, or its resource is not stored. */
  readonly asked?: ExplainRequest;
  /** Explains another request to the same server. */
  readonly explain?: (asked: ExplainRequest) => Explanation;
}

export interface ExplainedInput {
  /** Empty if the text has only errors. */
  readonly queries: readonly Explained[];
  /** The errors that a pasted text states. */
  readonly errors: readonly ExplainedError[];
}

/** Contacts a server only once there is something to explain. */
export async function explainQueries(
  plan: ExplainPlan,
  context: Context,
  inputs: Pick<ClusterInputs, 'facts' | 'source'>,
): Promise<ExplainedInput> {
  const { subject } = plan;
  const explainRequest = async (request: ListRequest): Promise<ExplainedInput> => {
    const asked = requireResource(explainRequestOf(request));
    for (const text of requestAdvice(request)) warn(context, text);
    return { queries: [explainList(asked, await inputs.facts())], errors: [] };
  };
  if (subject.kind === 'list') return explainRequest(subject.request);
  const file = subject.kind === 'file' ? subject.file : STDIN;
  const given = subject.kind === 'file' ? await readQueryFile(file, context) : subject.text;
  // In a query, a no-break space may be the mistake that the user is looking for.
  const isLog = file === STDIN && startsErrorOrLog(given);
  const text = isLog ? withPlainSpaces(given) : given;
  const errors =
    file === STDIN
      ? await interruptible(() => explainErrors(text), context.signal, text.length)
      : [];
  // An error may begin with a resource: `pods "web" is forbidden`.
  const words = file === STDIN && !isLog && errors.length === 0 ? argumentWords(text) : undefined;
  if (words !== undefined) return explainRequest(listOfWords(words));
  const name = subject.kind === 'file' ? shownName(file) : 'the query';
  const namespace =
    plan.namespace ??
    (plan.connection.context && (await readContextNamespace(await inputs.source())));
  const options = { namespace, root: plan.connection.root };
  const check = (): ((known: ServerFacts) => Explained)[] => {
    const document = openQueries({ uri: file, text }, options);
    if (document.queries().length === 0) {
      if (errors.length > 0) return [];
      if (isLog) throw unknownError(text);
    }
    const queries = chooseQueries(document, subject.kind === 'file' ? subject.names : [], name);
    const { diagnostics } = document.analyze();
    const clusters = queries.flatMap(({ sent }) => sent?.cluster ?? []);
    const ignored = ignoredContextFlags(clusters, plan.connection);
    if (hasLoneKubeconfig(queries, diagnostics, text)) ignored.add('--kubeconfig');
    for (const flags of ignored) {
      warn(
        context,
        `ignoring ${flags} in ${name}: to ask that cluster, start with explain ${flags}`,
      );
    }
    return queries.flatMap((query) => {
      const explainer = explainQuery(query, diagnostics, text, context);
      if (explainer !== undefined) {
        return (known: ServerFacts) => ({ ...explainer(known), name: query.name ?? '' });
      }
      if (errors.length > 0) return [];
      const isError = isLog || (file === STDIN && startsErrorOrLog(text.slice(query.anchor.start)));
      if (isError && query.sent === undefined) throw unknownError(text);
      const shown = { name, text, diagnostics: blockingErrors(diagnostics, query), omitted: {} };
      const report = lintText(shown, 'error', context.style);
      if (report !== '') context.notes.line(report.trimEnd());
      throw usageError(`${name} cannot be explained: fix its errors first`);
    });
  };
  const explainers = await interruptible(check, context.signal, text.length);
  if (explainers.length === 0) return { queries: [], errors };
  const known = await inputs.facts();
  return {
    queries: await mapInTurns(explainers, (explainer) => explainer(known), context),
    errors,
  };
}

/** Without `--context`, the flag names no cluster and only has a diagnostic. */
function hasLoneKubeconfig(
  queries: readonly Query[],
  diagnostics: readonly Diagnostic[],
  text: string,
): boolean {
  return diagnostics.some(
    ({ span: { start } }) =>
      text.startsWith('--kubeconfig', start) &&
      queries.some(({ sent, span }) => !sent?.cluster && span.start <= start && start < span.end),
  );
}

/**
 * Treats a single line such as `pods -l app=web` or `/registry/pods/` as command-line arguments.
 */
function argumentWords(text: string): string[] | undefined {
  const line = text.trim();
  const [word = ''] = line.split(/\s/, 1);
  const isPrefix = KNOWN_ROOTS.some((root) => word.startsWith(root));
  const isResource = /^[a-z][\w.-]*$/i.test(word) && findResource(word) !== undefined;
  if (!(isPrefix || isResource) || line.includes('\n') || line.length > MAX_REQUEST_LENGTH)
    return undefined;
  return splitShell(line, 0, line.length).words.map((each) => each.text.text);
}

function requireResource(asked: ExplainRequest): ExplainRequest {
  const why = whyNoResource(asked.resource);
  if (why !== undefined) throw usageError(why);
  return asked;
}

function explainList(asked: ExplainRequest, facts: ServerFacts): Explained {
  const why = whyNotStored(asked.resource);
  if (why !== undefined) {
    return { name: '', facts, explanation: notAList(requestLine(asked), 'otherServer', why) };
  }
  const explanation = explain(asked, facts);
  return { name: '', explanation, facts, asked, explain: (other) => explain(other, facts) };
}

function chooseQueries(document: QueryDocument, names: readonly string[], file: string): Query[] {
  const queries = document.queries();
  if (queries.length === 0) throw usageError(`${file} has no queries`);
  if (names.length === 0) return [...queries];
  const wanted = findQueryIndexes(queries, names, file);
  return queries.filter((_, index) => wanted.has(index));
}

/** Undefined if the query cannot be sent. */
function explainQuery(
  query: Query,
  diagnostics: readonly Diagnostic[],
  text: string,
  context: Context,
): ((facts: ServerFacts) => Explained) | undefined {
  const { sent, span, anchor } = query;
  const all = query.request === undefined ? queryErrors(diagnostics, query) : [];
  const errors = blockingErrors(all, query);
  const request = query.request ?? (all.length > 0 && errors.length === 0 ? sent : undefined);
  if (request !== undefined) {
    const asked = requireResource(explainRequestOfQuery(request));
    printAdvice(request, context);
    return (facts) => explainList(asked, facts);
  }
  const excerpt = text.slice(anchor.start, Math.min(span.end, anchor.start + MAX_LINE_LENGTH));
  const [line = ''] = excerpt.split(/[\r\n]/, 1);
  const written = { line: maskSecrets(line), errors, ...(sent && { sent }) };
  const refused = refusedQuery(written, UNKNOWN_SERVER);
  if (refused === undefined) return undefined;
  if (sent) printAdvice(sent, context);
  return (facts) => ({ name: '', facts, explanation: refusedQuery(written, facts) ?? refused });
}

const MAX_LINE_LENGTH = 200;

function printAdvice(query: QueryRequest, context: Context): void {
  const continueToken = query.continue.kind === 'token' ? query.continue.token : '';
  for (const text of requestAdvice({ ...query, continueToken })) warn(context, text);
}

/** Nothing is run here, so a watch or a delete is no error. */
const blockingErrors = (diagnostics: readonly Diagnostic[], query: Query): Diagnostic[] =>
  queryErrors(diagnostics, query).filter(({ reason }) => reason !== 'notRun');

function queryErrors(diagnostics: readonly Diagnostic[], { span }: Query): Diagnostic[] {
  return diagnostics.filter(
    (diagnostic) =>
      DIAGNOSTICS[diagnostic.code].severity === 'error' &&
      diagnostic.span.start >= span.start &&
      diagnostic.span.start <= span.end,
  );
}
