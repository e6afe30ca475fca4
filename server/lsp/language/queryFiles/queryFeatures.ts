/** Document symbols, folding, semantic tokens and formatting of query files. */
import {
  SemanticTokensBuilder,
  SymbolKind,
  type DocumentSymbol,
  type FoldingRange,
  type Range,
  type SemanticTokens,
  type TextEdit,
} from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import type { WorkerMethod, WorkerRequests } from '#selectors/language/worker/messages';
import type { Span } from '#engine/kube/selectors/index';
import type { SemanticTokenType } from '#selectors/language/query/model';
import type { DocumentWorker } from '../worker/documentWorker';
import type { HoverText } from '#protocol/messages/hover';

/** LSP's own names for them. */
const tokenTypes: SemanticTokenType[] = [
  'keyword',
  'type',
  'parameter',
  'property',
  'operator',
  'string',
  'number',
  'variable',
  'comment',
];

export const semanticTokensLegend = { tokenTypes, tokenModifiers: [] };

/** Asks the worker about a document. Undefined when there is no result, or the document has changed meanwhile. */
export async function currentResult<Q extends WorkerMethod>(
  worker: DocumentWorker,
  document: TextDocument,
  method: Q,
  params: WorkerRequests[Q]['params'],
  signal?: AbortSignal,
): Promise<WorkerRequests[Q]['result'] | undefined> {
  const { version } = document;
  const answer = await worker.request(document, method, params, signal);
  return answer.answered && document.version === version ? answer.value : undefined;
}

/** A query file's outline. Null, here and below, makes the editor ask other providers or keep what it shows. */
export async function documentSymbols(
  worker: DocumentWorker,
  document: TextDocument,
  signal?: AbortSignal,
): Promise<DocumentSymbol[] | null> {
  const symbols = await currentResult(worker, document, 'symbols', null, signal);
  if (symbols === undefined) return null;

  return symbols.map(({ name, detail, span, selectionSpan }) => ({
    // An editor refuses a symbol without a name.
    name: name === '' ? 'query' : name,
    detail,
    kind: SymbolKind.Function,
    range: rangeOf(document, span),
    selectionRange: rangeOf(document, selectionSpan),
  }));
}

export async function foldingRanges(
  worker: DocumentWorker,
  document: TextDocument,
  signal?: AbortSignal,
): Promise<FoldingRange[] | null> {
  const folds = await currentResult(worker, document, 'foldingRanges', null, signal);
  if (folds === undefined) return null;

  return folds.flatMap((span) => {
    const { start, end } = rangeOf(document, span);
    return end.line > start.line ? [{ startLine: start.line, endLine: end.line }] : [];
  });
}

export async function semanticTokens(
  worker: DocumentWorker,
  document: TextDocument,
  signal?: AbortSignal,
): Promise<SemanticTokens | null> {
  const marks = await currentResult(worker, document, 'semanticTokens', null, signal);
  if (marks === undefined) return null;

  const builder = new SemanticTokensBuilder();
  for (const { span, type } of marks) {
    const { line, character } = document.positionAt(span.start);
    builder.push(line, character, span.end - span.start, tokenTypes.indexOf(type), 0);
  }

  return builder.build();
}

export async function formatting(
  worker: DocumentWorker,
  document: TextDocument,
  signal?: AbortSignal,
): Promise<TextEdit[] | null> {
  const edits = await currentResult(worker, document, 'format', null, signal);
  return edits === undefined
    ? null
    : edits.map(({ span, text }) => ({ range: rangeOf(document, span), newText: text }));
}

export function rangeOf(document: TextDocument, { start, end }: Span): Range {
  return { start: document.positionAt(start), end: document.positionAt(end) };
}

export function hoverAt(document: TextDocument, span: Span, markdown: string): HoverText {
  return { contents: { kind: 'markdown', value: markdown }, range: rangeOf(document, span) };
}
