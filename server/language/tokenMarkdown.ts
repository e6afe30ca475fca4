/** Continue tokens and other untrusted text as Markdown. */
import { cellText } from '../kube/print/cellText';
import type { TokenExplanation } from './explainContinueToken';

/** Longest text of one field; hovers are read, not scrolled. */
const LONGEST = 400;

/** Untrusted text: no Markdown, no HTML, no links out of bare addresses, nothing hidden, one line. */
export function escapeMarkdown(text: string): string {
  const short = text.length > LONGEST ? `${text.slice(0, LONGEST)}…` : text;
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
  /** Whether etcd still has the revision, as a sentence. */
  readonly validity: string;
}

/** Where the list continues, in one line. */
export function tokenMarkdown(
  { verdict, start, upstreamError, resourceVersion }: TokenExplanation,
  { kind, namespace, validity }: TokenContext,
): string {
  if (verdict !== 'ok') {
    return `The API server refuses this continue token: ${escapeMarkdown(upstreamError)}`;
  }
  const isAfter = start.endsWith(END_OF_KEY);
  const key = isAfter ? start.slice(0, -END_OF_KEY.length) : start;
  const name = escapeMarkdown(namespace === '' ? key : `${namespace}/${key}`);
  const object = kind === '' ? name : `${escapeMarkdown(kind)} ${name}`;
  const revision = resourceVersion.startsWith('-')
    ? 'the latest revision'
    : `revision ${escapeMarkdown(resourceVersion)}`;
  const sentence = `Continues ${isAfter ? 'after' : 'at'} ${object} at ${revision}.`;
  return validity === '' ? sentence : `${sentence} ${escapeMarkdown(validity)}`;
}

/** The next key after an object's own, as `escapeText` shows it. */
const END_OF_KEY = String.raw`\x00`;
