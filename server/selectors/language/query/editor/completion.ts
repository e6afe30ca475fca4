/** Turns the word at the cursor into a completion context. */
import type { CompletionContext, SelectorTarget, CompletionKind } from '../../model';
import { fieldCursorAt, labelCursorAt } from '../../selectors/completion';
import { offsetInText, documentSpan } from '#common/sourceText/mappedText';
import type { WordAtCursor } from '../parsedRequest';
import { referenceTo } from '../references';

export interface CursorContext {
  readonly target: SelectorTarget;
  /** Fields that the resource can be selected by, where they are known. */
  readonly fieldNames: readonly string[];
  /** Names of the queries before this one. */
  readonly names: readonly string[];
}

export function completionContext(
  place: WordAtCursor,
  offset: number,
  context: CursorContext,
): CompletionContext | undefined {
  switch (place.kind) {
    case 'labels':
    case 'fields':
      return selectorContext(place, offset, context);
    case 'token':
      return referenceContext(place, offset, context);
    case 'namespace':
    case 'resource':
    case 'choice':
    case 'flag':
      return wordContext(place.kind, place, offset, context);
  }
}

/** Offers the tokens of earlier queries, as far as they fit the text behind the cursor. */
function referenceContext(
  place: WordAtCursor,
  offset: number,
  context: CursorContext,
): CompletionContext | undefined {
  const found = wordContext('choice', place, offset, context);
  if (found === undefined) return undefined;

  const closing = place.text.text.slice(found.typed.length);
  const choices = context.names
    .map((name) => ({ text: referenceTo(name), detail: `the token that ${name} ended with` }))
    .filter(({ text }) => text.endsWith(closing));

  // A brace that the user has not opened belongs to something else.
  const isOpened = found.typed.split('{').length >= closing.split('}').length;
  return isOpened ? { ...found, closing, choices } : found;
}

/** The context for a completion that replaces the whole word at the cursor. */
function wordContext(
  kind: CompletionKind,
  place: WordAtCursor,
  offset: number,
  { target }: CursorContext,
): CompletionContext | undefined {
  const { text, choices = [], alreadyUsed = [] } = place;
  const typed = text.text.slice(0, offsetInText(text, offset));
  const span = text.text === '' ? { start: offset, end: offset } : documentSpan(text);
  return finishContext(place, offset, { kind, span, typed, target, key: '', alreadyUsed, choices });
}

function selectorContext(
  place: WordAtCursor,
  offset: number,
  { target, fieldNames }: CursorContext,
): CompletionContext | undefined {
  const { text } = place;
  const at = offsetInText(text, offset);
  const isLabel = place.kind === 'labels';
  const context = isLabel ? labelCursorAt(text.text, at) : fieldCursorAt(text.text, at);
  if (context === undefined) return undefined;

  const { start, end } = context.span;
  const span = start === end ? { start: offset, end: offset } : text.toDocument(context.span);
  const names = context.kind === 'fieldName' ? fieldNames : [];
  const choices = names.map((text) => ({ text, detail: '' }));
  return finishContext(place, offset, { ...context, span, target, choices });
}

/** Adds the encoding to a completion's context. Undefined if nothing can be written, or the cursor is outside. */
function finishContext(
  place: WordAtCursor,
  offset: number,
  context: Omit<CompletionContext, 'encoding'>,
): CompletionContext | undefined {
  const { start, end } = context.span;
  const encoding = place.encodingOf(context.span);
  if (encoding === undefined || offset < start || offset > end) return undefined;

  const { isInSchema, suffix } = place;
  return {
    ...context,
    encoding,
    ...(isInSchema !== undefined && { isInSchema }),
    ...(suffix !== undefined && { suffix }),
  };
}
