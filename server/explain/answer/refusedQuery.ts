/** Explains a query file's query that the API server would refuse. */
import { cellText } from '#common/text/escape';
import { counted } from '#common/text/numbers';
import type { Diagnostic } from '#selectors/language/diagnostics';
import type { Query } from '#selectors/language/query/model';
import { explainRequestOfQuery } from '#explain/ways/explainRequest';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { explain } from './explain';
import {
  likelyPath,
  refusedWith,
  type Explanation,
  type ServingOutcome,
  type Step,
} from '#explain/ways/model';
import { notAList } from './notAList';
import { SOURCES } from '#explain/ways/upstreamSources';

export interface WrittenQuery extends Pick<Query, 'sent'> {
  readonly line: string;
  readonly errors: readonly QueryError[];
}

export interface QueryError extends Pick<Diagnostic, 'reason'> {
  readonly code: string;
  /** Upstream's text, if any. */
  readonly message: string;
}

/** The API server's reply to a query with errors; undefined when it cannot be sent. */
export function refusedQuery(
  { line, sent, errors }: WrittenQuery,
  facts: ServerFacts,
): Explanation | undefined {
  const [only] = errors.length === 1 ? errors : [];
  if (only?.reason === 'countOnly') {
    return notAList('COUNT of etcd keys', 'etcdCount', only.message);
  }

  if (only?.reason === 'notStored') return notAList(cellText(line), 'otherServer', only.message);

  const refusals = errors.filter(({ code }) => !NO_REQUEST.has(code));
  const [first] = refusals;
  if (first === undefined || refusals.length < errors.length) return undefined;

  const more = refusals.length - 1;
  const notes = more === 0 ? [] : [`${counted(more, 'more error')} in this query.`];
  const explained = sent && explain(explainRequestOfQuery(sent), facts);
  if (explained !== undefined && likelyPath(explained.trail).end.way === 'refused') {
    return { ...explained, notes: [...explained.notes, ...notes] };
  }

  // Not the path of a list.
  return {
    request: cellText(line),
    notes,
    trail: { steps: [stepOf(first)], end: endOf(first) },
    alternatives: [],
  };
}

/** Errors of queries that cannot be sent at all. */
const NO_REQUEST: ReadonlySet<string> = new Set(['query', 'not-a-string', 'read-as-other']);

/** Texts of `ValidateListOptions` of storage; all others are of the handler before it. */
const OF_STORAGE =
  /^(?:invalid continue token: |invalid resource version: |specifying resource version is not)/;

function stepOf({ code, message }: QueryError): Step {
  if (OF_STORAGE.test(message)) {
    const text = 'Storage refuses the options before it decides between cache and etcd.';
    return { rule: 'O1', source: SOURCES.validate, text };
  }

  const text = 'The API server refuses the request before it reaches storage.';
  return { rule: code === 'unsupported-field' ? 'F1' : 'O5', source: SOURCES.decode, text };
}

/** The refusal for a query's error. It quotes the server's message, except for an unknown path, where it is ours. */
function endOf({ message, reason }: QueryError): ServingOutcome {
  if (reason === 'notFound') {
    return { way: 'refused', text: cellText(message) };
  }

  return refusedWith({ message });
}
