/** Prepares a file's query for the Explain tab, and says in a hover how it would be served. */
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { isEveryKind, isKeyPrefix } from '#common/text/keyPrefix';
import { explainRequestOfQuery, type ExplainRequest } from '#explain/ways/explainRequest';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { withoutWebTokens } from '#common/secrets/webTokens';
import { escapeMarkdown } from '#selectors/language/tokenMarkdown';
import { findBasis } from '#explain/answer/measure/basis';
import { indexedKeys, type Indexed } from '#explain/answer/estimate/estimateSample';
import { explain } from '#explain/answer/explain';
import { likelyPath, type Explanation } from '#explain/ways/model';
import { whyNotServed } from '#explain/answer/notAList';
import { refusedQuery } from '#explain/answer/refusedQuery';
import { mostLikelyText } from '#explain/answer/explanationText';
import { summarize } from '#explain/answer/summary/summary';
import { isAboutOpenCluster, type StoredLabels } from '#selectors/language/stored/storedLabels';
import type { Query, QueryRequest } from '#selectors/language/query/model';
import { activeFilters } from '#engine/lists/request';
import type { HoverText, TextPosition } from '#protocol/model';
import type { QueryToExplain } from '#protocol/queries/queryToExplain';
import { NO_COST_PLAN } from '#protocol/wording/kindsText';
import { badRequest } from '../../editor/failures';
import type { HoverDocuments, HoverOther } from '../features/hover';
import type { Router } from '../../requests/router';
import type { DocumentWorker } from '../worker/documentWorker';
import { fileContextOf } from '../../queries/fileContext';
import { fileRequestOf, knownMatch } from '../../queries/fileRequest';
import { currentResult, hoverAt } from './queryFeatures';
import { isError } from '#selectors/language/diagnostics';
import { contains } from '#common/sourceText/span';
import { findOtherFilter } from '#common/text/listFilters';
import { countMatches } from '#selectors/language/stored/selectorHover';

export interface ExplainParts {
  /** False if the editor shows no Explain above a query. */
  readonly hasExtension?: boolean;
  readonly worker: DocumentWorker;
  readonly documents: HoverDocuments;
  /** What is known of the API server; sends no request. */
  readonly facts: () => Promise<ServerFacts>;
  /** Labels that were read already. */
  readonly stored: Pick<StoredLabels, 'index' | 'isFrom'> &
    Partial<Pick<StoredLabels, 'isMetadataOnly'>>;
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
    return { ...toExplain(query.request, query, document), ...(counts && { counts }) };
  });
}

function toExplain(request: QueryRequest, written: Query, document: TextDocument): QueryToExplain {
  // An API server gets a named object, whether or not the client minds a missing one.
  const { query } = fileRequestOf({ ...request, mayBeMissing: false });
  return { query, inFile: fileContextOf(request, written, document.getText()) };
}

/**
 * Prepares a query that the API server would refuse for the Explain tab; null for any other. Throws
 * the API server's answer if the query bar cannot hold the fault.
 */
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
    if (likelyPath(trail).end.way === 'refused') return toExplain(sent, query, document);
  }

  throw badRequest(mostLikelyText(refusal));
}

/** A query's key count and match rate, from the label index. Undefined when the labels were not read yet. */
function countsInIndex(asked: ExplainRequest, { stored }: ExplainParts): QueryToExplain['counts'] {
  const known = matchesInIndex(asked, stored);
  if (known === undefined) return undefined;

  const { objects, matched, isFair = true } = known;
  const keys = String(known.keys);
  if (activeFilters(asked).length === 0 || objects === 0) return { keys };

  const sample = { objects, matched, isFair };

  // The field has room for one rate, which not every sample gives.
  if (objects < known.keys && (matched === 0 || !isFair)) return { keys, sample };
  return { keys, matchRate: `${Number(((100 * matched) / objects).toPrecision(4))}%`, sample };
}

const MAX_LINE_LENGTH = 200;

async function refusalOf(
  { worker, facts }: ExplainParts,
  document: TextDocument,
  { span, anchor, sent }: Query,
): Promise<Explanation | undefined> {
  const analysis = await currentResult(worker, document, 'analyze', null);
  if (analysis === undefined) return undefined;

  const errors = analysis.diagnostics.filter((it) => isError(it) && contains(span, it.span.start));
  const end = Math.min(span.end, anchor.start + MAX_LINE_LENGTH);
  const [line = ''] = document
    .getText()
    .slice(anchor.start, end)
    .split(/[\r\n]/, 1);
  const written = { line, errors, ...(sent && { sent }) };
  const refused = refusedQuery(written, await facts());
  if (refused !== undefined) return refused;

  throw badRequest('Fix the errors in this query first.');
}

/** Wraps a hover provider, so that it falls back to the hover that explains a query. */
export function withQueryHover(parts: ExplainParts, hover: HoverOther): HoverOther {
  return async (document, position, signal) =>
    (await hover(document, position, signal)) ?? hoverQuery(parts, document, position);
}

/** The hover for the first word of a query; null anywhere else. */
export async function hoverQuery(
  parts: Omit<ExplainParts, 'documents'>,
  document: TextDocument,
  position: TextPosition,
): Promise<HoverText | null> {
  const offset = document.offsetAt(position);
  const queries = await currentResult(parts.worker, document, 'queries', null);
  const query = queries?.find(({ anchor }) => contains(anchor, offset));
  if (query?.request === undefined) return null;

  const isOfContext = query.request.cluster !== undefined || parts.stored.isMetadataOnly === true;
  if (isOfContext && isEveryKind(query.request)) {
    return hoverAt(document, query.anchor, NO_COST_PLAN);
  }

  const asked = explainRequestOfQuery(query.request);
  const stored = isAboutOpenCluster(query.request, parts.stored) ? parts.stored : undefined;
  const explainer = parts.hasExtension === false ? '`etcd-list explain`' : '_Explain_ above it';
  return hoverAt(document, query.anchor, hoverText(asked, await parts.facts(), stored, explainer));
}

function hoverText(
  asked: ExplainRequest,
  facts: ServerFacts,
  stored: ExplainParts['stored'] | undefined,
  explainer: string,
): string {
  const why = whyNotServed(asked);
  if (why !== undefined) return escapeMarkdown(why);

  const indexed = stored && matchesInIndex(asked, stored);
  const basis = findBasis(asked, facts, indexed && indexedKeys(indexed));
  const summary = summarize({ explanation: explain(asked, facts), facts, asked, basis });
  const { answer, toTheEnd } = summary;
  const texts = [answer, summary.basis, ...toTheEnd].filter((text) => text !== '');

  // Escaping cuts a long text, and an answer with a case for each version is long.
  const clauses = texts.flatMap((text) => withoutWebTokens(text).split(/(?<=[.;]) /));
  const escaped = clauses.map(escapeMarkdown);
  return `${escaped.join(' ')} ${explainer} shows the costs.`;
}

/** Counts a query's keys from the labels that were already read; undefined without them. */
function matchesInIndex(
  asked: ExplainRequest,
  stored: Pick<StoredLabels, 'index'>,
): Indexed | undefined {
  const { resource, namespace, from, named } = asked;

  // The index has only labels and fields. A shard's share is applied later.
  const otherFilter = findOtherFilter({ ...asked, shardSelector: undefined });
  if (named || otherFilter || isKeyPrefix(resource) || from.kind !== 'beginning') return undefined;

  const index = stored.index(resource, namespace === '' ? undefined : namespace);
  if (index === undefined) return undefined;

  const alternatives = [{ labels: asked.labelSelector, fields: asked.fieldSelector }];
  const matched = countMatches({ alternatives }, index);
  if (matched === undefined) return undefined;

  const { objects, total, unreadable, startingPoints } = index.coverage;
  return {
    keys: total,
    objects,
    places: startingPoints,
    matched,
    // The objects that we cannot read may be just those that match.
    isFair: index.isFair && unreadable === 0,
  };
}
