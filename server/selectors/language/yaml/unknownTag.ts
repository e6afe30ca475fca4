/** Finds `!canary` without quotes, in which YAML reads the negation as a tag and drops it. */
import { isScalar, type Document } from 'yaml';
import { encodeText } from '#common/sourceText/encodeText';
import type { Span } from '#common/sourceText/span';
import { cellText, truncate } from '#common/text/escape';
import { spanFix, type CodeAction } from '../diagnostics';

/** A message quotes at most this many characters. */
const MAX_QUOTED = 200;

export interface UnknownTag {
  /** From the tag to the end of its value. */
  readonly span: Span;
  /** The tag, and the value that is left, as a message shows them. */
  readonly name: string;
  readonly value: string;
  /** It has the form `!Ref name`, which no selector has. */
  readonly isFunction: boolean;
  readonly fixes: readonly CodeAction[];
}

const CORE_PREFIX = 'tag:yaml.org,2002:';
const KNOWN_TAG = /^!!(?:str|null|bool|int|float|binary|timestamp)$/;

/** The tag of a scalar, unless YAML defines it. `text` is what was parsed. */
export function findUnknownTag(text: string, node: unknown): UnknownTag | undefined {
  if (!isScalar(node) || node.tag === undefined || !node.range) return undefined;

  const tag = node.tag.replace(CORE_PREFIX, '!!');
  const start = text.lastIndexOf(tag, node.range[0]);
  if (KNOWN_TAG.test(tag) || start < 0) return undefined;

  const written = text.slice(start, node.range[1]).trimEnd();
  const span = { start, end: start + written.length };

  // Go's parser ends a tag only at white space, so all of `!rare,app=mail` is the tag.
  const name = written.replace(/\s[^]*/, '');
  const value = written.slice(name.length).trim();

  // Quotes and anchors must not become part of the text.
  const quoted = /["'&]/.test(written) ? undefined : encodeText(written, 'yaml');
  return {
    span,
    name: cellText(truncate(name, MAX_QUOTED)),
    value: cellText(truncate(value, MAX_QUOTED)),
    isFunction: /^![^\s,]+\s+[^\s,]/.test(written),
    fixes: quoted === undefined ? [] : [spanFix('Add quotes', span, quoted)],
  };
}

/** No label key is longer. */
const MAX_TAG_LENGTH = 320;

/** Drops the errors about a comma directly after a tag, which Go's parser accepts. */
export function acceptCommasInTags(text: string, document: Document.Parsed): void {
  const followsTag = (at: number): boolean =>
    text[at] === ',' && /(?:^|\s)![^\s,]*$/.test(text.slice(Math.max(0, at - MAX_TAG_LENGTH), at));
  document.errors = document.errors.filter(({ pos }) => !followsTag(pos[0]));
}
