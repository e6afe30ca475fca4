/** Continue tokens and other untrusted text as Markdown. */
import { cellText, truncate } from '#common/text/escape';
import { isFromWatchCache, tokenPosition } from '#common/text/tokenPosition';
import type { CutToken } from './cutTokens';
import type { TokenExplanation } from './explainContinueToken';

/** Longest text of one field; hovers are read, not scrolled. */
const MAX_SHOWN_LENGTH = 400;

/** Makes untrusted text safe to show: one line, with no Markdown, HTML, automatic links or hidden characters. */
export function escapeMarkdown(text: string): string {
  const short = truncate(text, MAX_SHOWN_LENGTH);
  return cellText(short.replace(/\s+/g, ' ')).replace(
    /[&<>\\`*_{}[\]()#+\-.!|~@:/"'$]/g,
    (character) => `&#${character.charCodeAt(0)};`,
  );
}

/** What a hover says beside the token's own facts, each empty where it is not known. */
export interface TokenContext {
  /** The kind of the listed objects, such as `Pod`. */
  readonly kind: string;
  /** The namespace of the list, which its tokens leave out. */
  readonly namespace: string;
  /** Sentences about the token's scope and revision. */
  readonly remarks: readonly string[];
}

/** Where the list continues, in one line. */
export function tokenMarkdown(
  { verdict, start, upstreamError, resourceVersion, advice }: TokenExplanation,
  context: TokenContext,
): string {
  if (verdict !== 'ok') {
    const refusal = `The API server refuses this continue token: ${escapeMarkdown(upstreamError)}`;
    return advice === undefined ? refusal : `${escapeMarkdown(advice)} ${refusal}`;
  }

  const { where, key } = tokenPosition(start);
  const position = `${where} ${objectText(key, context)}`;
  const remarks = resourceVersion.startsWith('-') ? [LATEST, ...context.remarks] : context.remarks;
  const sentence = `Continues ${position} at ${revisionText(resourceVersion)}.`;
  const sentences = isFromWatchCache(start)
    ? [sentence, 'A watch cache made this token.']
    : [sentence];
  return [...sentences, ...remarks.map(escapeMarkdown)].join(' ');
}

const LATEST = 'Such a token comes with 410 Gone: later pages may not match the earlier ones.';

/** Says that the token is cut off, and what can still be read. */
export function cutTokenMarkdown(
  { length, resourceVersion, key, isKeyWhole }: CutToken,
  context: Omit<TokenContext, 'remarks'>,
): string {
  const sentence = `This continue token is cut off at ${length} characters.`;
  if (resourceVersion === '') return `${sentence} Its revision and start key are missing.`;

  const revision = revisionText(resourceVersion);
  if (key === '') return `${sentence} It continues at ${revision}. Its start key is missing.`;

  const namespace = key.includes('/') ? '' : context.namespace;
  const object = objectText(isKeyWhole ? key : `${key}…`, { ...context, namespace });
  return `${sentence} It continues after ${object} at ${revision}.`;
}

function objectText(key: string, { kind, namespace }: Omit<TokenContext, 'remarks'>): string {
  const name = escapeMarkdown(namespace === '' ? key : `${namespace}/${key}`);
  return kind === '' ? name : `${escapeMarkdown(kind)} ${name}`;
}

function revisionText(resourceVersion: string): string {
  return resourceVersion.startsWith('-')
    ? 'the latest revision'
    : `revision ${escapeMarkdown(resourceVersion)}`;
}
