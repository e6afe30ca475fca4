/** Prepares a file's query for the Explain tab, and says in a hover how it would be served. */
import type { TextDocument } from 'vscode-languageserver-textdocument';
import {
  explainRequestOfQuery,
  type ExplainRequest,
  type ServerFacts,
} from '../../reports/explain/explainRequest';
import { estimateOf } from '../../reports/explain/estimate';
import type { Estimate, StoredKeys } from '../../reports/explain/estimateModel';
import { indexedKeys } from '../../reports/explain/estimateSample';
import { costLine } from '../../reports/explain/estimateText';
import { explain } from '../../reports/explain/explain';
import { likelyPath, type Explanation } from '../../reports/explain/model';
import { refusedQuery } from '../../reports/explain/refusedQuery';
import { mostLikelyText, servedLine } from '../../reports/explain/explanationText';
import { parseFieldSelector, parseLabelSelector, SelectorError } from '../../kube/selectors';
import { DIAGNOSTICS } from '../../language/diagnostics';
import type { Selection } from '../../language/stored/labelIndex';
import { isAboutOpenCluster, type StoredLabels } from '../../language/stored/storedLabels';
import type { Query, QueryRequest } from '../../language/query/model';
import { activeFilters } from '../../lists/request';
import type { HoverText, TextPosition } from '../../protocol/model';
import type { QueryToExplain } from '../../protocol/queryToExplain';
import { badRequest } from '../failures';
import type { OpenDocuments, HoverOther } from '../hover';
import type { Router } from '../router';
import type { DocumentWorker } from './documentWorker';
import { fileContextOf } from './fileContext';
import { fileRequestOf, knownMatch } from './fileQueries';
import { currentResult, rangeOf } from './queryFeatures';

export interface ExplainParts {
  readonly worker: DocumentWorker;
  readonly documents: OpenDocuments;
  /** What is known of the API server; sends no request. */
  readonly facts: () => Promise<ServerFacts>;
  /** Labels that were read already. */
  readonly stored: Pick<StoredLabels, 'index' | 'isFrom'>;
}

export function registerExplain(router: Router, parts: ExplainParts): void {
  router.handle('etcdList/explain', async ({ uri, version, index }) => {
    const document = parts.documents.get(uri);
    if (document?.version !== version) return null;
    const query = (await currentResult(parts.worker, document, 'queries', null))?.[index];
    if (query === undefined) return null;
    if (query.request === undefined) return refusedToExplain(parts, document, query);
    const counts =
      isAboutOpenCluster(query.request, parts.stored) &&
      countsInIndex(explainRequestOfQuery(query.request), parts);
    return { ...toExplain(query.request), ...(counts && { counts }) };
  });
}

function toExplain(request: QueryRequest): QueryToExplain {
  // An API server gets a named object, whether or not the client minds a missing one.
  const { query } = fileRequestOf({ ...request, mayBeMissing: false });
  return { query, inFile: fileContextOf(request) };
}

/** Throws the API server's answer if the query bar cannot hold the fault. */
async function refusedToExplain(
  parts: ExplainParts,
  document: TextDocument,
  query: Query,
): Promise<QueryToExplain | null> {
  const refusal = await refusalOf(parts, document, query);
  if (refusal === undefined) return null;
  const { sent } = query;
  if (sent !== undefined && knownMatch(sent) !== undefined) {
    const { trail } = explain(explainRequestOfQuery(sent), await parts.facts());
    if (likelyPath(trail).end.way === 'refused') return toExplain(sent);
  }
  throw badRequest(mostLikelyText(refusal));
}

/** Undefined when the labels were not read yet. */
function countsInIndex(asked: ExplainRequest, { stored }: ExplainParts): QueryToExplain['counts'] {
  const known = keysInIndex(asked, stored);
  if (known === undefined) return undefined;
  const { matches } = known;
  const keys = String(known.keys);
  if (matches.kind !== 'share' || activeFilters(asked).length === 0) return { keys };
  // A sample without a match does not show that nothing matches.
  if (matches.share.likely === 0 && matches.counted !== true) return { keys };
  return { keys, matchRate: `${Number((100 * matches.share.likely).toPrecision(4))}%` };
}

/** Undefined when the labels were not read yet. */
function estimateInIndex(
  asked: ExplainRequest,
  explanation: Explanation,
  { stored }: Pick<ExplainParts, 'stored'>,
): Estimate | undefined {
  const keys = keysInIndex(asked, stored);
  return keys && estimateOf(asked, explanation, keys);
}

/** Empty without an estimate. */
function costSentence(estimate: Estimate | undefined): string {
  const rows = estimate?.rows ?? [];
  const row = rows.find(({ name }) => name === 'atEtcd') ?? rows[0];
  if (row === undefined || row.way === 'watchCache') return '';
  return ` From etcd it takes ${costLine(row)}, by labels that were read before.`;
}

const LONGEST_LINE = 200;

async function refusalOf(
  { worker, facts }: ExplainParts,
  document: TextDocument,
  { span, anchor, sent }: Query,
): Promise<Explanation | undefined> {
  const analysis = await currentResult(worker, document, 'analyze', null);
  if (analysis === undefined) return undefined;
  const errors = analysis.diagnostics.filter(
    ({ code, span: { start } }) =>
      DIAGNOSTICS[code].severity === 'error' && start >= span.start && start <= span.end,
  );
  const end = Math.min(span.end, anchor.start + LONGEST_LINE);
  const [line = ''] = document
    .getText()
    .slice(anchor.start, end)
    .split(/[\r\n]/, 1);
  const written = { line, errors, ...(sent && { sent }) };
  const refused = refusedQuery(written, await facts());
  if (refused !== undefined) return refused;
  throw badRequest('Fix the errors in this query first.');
}

/** The given hover, or that of the query. */
export function withQueryHover(parts: ExplainParts, hover: HoverOther): HoverOther {
  return async (document, position, signal) =>
    (await hover(document, position, signal)) ?? hoverQuery(parts, document, position);
}

/** On the first word of a query; null anywhere else. */
export async function hoverQuery(
  parts: Omit<ExplainParts, 'documents'>,
  document: TextDocument,
  position: TextPosition,
): Promise<HoverText | null> {
  const offset = document.offsetAt(position);
  const queries = await currentResult(parts.worker, document, 'queries', null);
  const query = queries?.find(({ anchor }) => anchor.start <= offset && offset <= anchor.end);
  if (query?.request === undefined) return null;
  const asked = explainRequestOfQuery(query.request);
  const explanation = explain(asked, await parts.facts());
  const cost = isAboutOpenCluster(query.request, parts.stored)
    ? costSentence(estimateInIndex(asked, explanation, parts))
    : '';
  const value = `${servedLine(explanation)}.${cost} _Explain_ above it tells why.`;
  return {
    contents: { kind: 'markdown', value },
    range: rangeOf(document, query.anchor),
  };
}

/** How many keys the query reads, by labels that were read already; undefined without them. */
function keysInIndex(
  asked: ExplainRequest,
  stored: Pick<StoredLabels, 'index'>,
): StoredKeys | undefined {
  const { resource, namespace, from, named } = asked;
  if (named || resource.startsWith('/') || from.kind !== 'beginning') return undefined;
  const index = stored.index(resource, namespace === '' ? undefined : namespace);
  if (index === undefined) return undefined;
  const selection = selectionOf(asked, index.resource.fieldTransform);
  if (selection === undefined) return undefined;
  const { objects, total, unreadable, startingPoints } = index.coverage;
  const matched = index.countMatches([selection]);
  return indexedKeys({
    keys: total,
    objects: objects + unreadable,
    places: startingPoints,
    matched,
  });
}

/** Undefined for invalid selectors. */
function selectionOf(
  { labelSelector, fieldSelector }: ExplainRequest,
  transform: Parameters<typeof parseFieldSelector>[1],
): Selection | undefined {
  try {
    return {
      label: parseLabelSelector(labelSelector),
      field: parseFieldSelector(fieldSelector, transform),
    };
  } catch (error) {
    if (error instanceof SelectorError) return undefined;
    throw error;
  }
}
