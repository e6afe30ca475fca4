/** Finds out what can be typed at a position of a selector, even if it is incomplete. */
import {
  lexLabelSelector,
  parseFieldSelectorDetailed,
  parseLabelSelectorDetailed,
  type FieldToken,
  type LabelToken,
  type LabelTokenKind,
  type Span,
} from '#engine/kube/selectors/index';
import { contains } from '#common/sourceText/span';
import type { CompletionContext } from '../model';

type Rest = Pick<CompletionContext, 'rest' | 'otherLabels'>;

export interface SelectorCursor extends Rest {
  readonly kind:
    'labelKey' | 'labelOperator' | 'labelValue' | 'fieldName' | 'fieldOperator' | 'fieldValue';
  /** The word that is replaced, in the selector's text. */
  readonly span: Span;
  /** The text before the cursor. */
  readonly typed: string;
  /** The key or field that the operator or value belongs to; empty for others. */
  readonly key: string;
  /** Keys of the other requirements, or the other values of the same list. */
  readonly alreadyUsed: readonly string[];
}

type Expected = 'key' | 'operator' | 'value' | 'open' | 'item' | 'nothing';

interface State {
  readonly expected: Expected;
  readonly key: string;
  /** Values of the list so far. */
  readonly items: readonly string[];
}

const START: State = { expected: 'key', key: '', items: [] };
const COMPARISONS: readonly LabelTokenKind[] = [
  'Equals',
  'DoubleEquals',
  'NotEquals',
  'GreaterThan',
  'LessThan',
];

/** Finds what a label selector expects at the cursor. Undefined where nothing can follow but a comma. */
export function labelCursorAt(text: string, at: number): SelectorCursor | undefined {
  const tokens = lexLabelSelector(text);
  let state = START;
  for (const token of tokens) {
    const { start, end } = token.span;
    const isTouched = isWord(token) && start <= at && at <= end;
    if (isTouched || at <= start || token.kind === 'EndOfString') {
      return cursorOf(text, at, isTouched ? token.span : { start: at, end: at }, state, tokens);
    }

    if (at < end) return undefined;

    state = next(state, token);
  }

  return undefined;
}

function isWord({ kind }: LabelToken): boolean {
  return kind === 'Identifier' || kind === 'In' || kind === 'NotIn';
}

/** The state after a token. Keeps going after what the parser would refuse: the rest of the text may be sound. */
function next(state: State, token: LabelToken): State {
  const { expected, key, items } = state;
  if (token.kind === 'Comma') return expected === 'item' ? state : START;

  // After a key, `!` can only begin `!=`.
  if (token.kind === 'DoesNotExist' && expected === 'key') return START;

  switch (expected) {
    case 'key':
      return { expected: 'operator', key: token.text, items: [] };
    case 'operator':
      return afterOperator(token, key);
    case 'open':
      return { ...state, expected: token.kind === 'OpenPar' ? 'item' : 'nothing' };
    case 'item':
      if (token.kind === 'ClosedPar') return { ...state, expected: 'nothing' };
      return { ...state, items: [...items.slice(-MAX_USED), token.text] };
    case 'value':
    case 'nothing':
      return { ...state, expected: 'nothing' };
  }
}

/** Longer lists are written by programs. */
const MAX_USED = 100;

function afterOperator(token: LabelToken, key: string): State {
  if (token.kind === 'In' || token.kind === 'NotIn') return { expected: 'open', key, items: [] };
  return { expected: COMPARISONS.includes(token.kind) ? 'value' : 'nothing', key, items: [] };
}

function cursorOf(
  text: string,
  at: number,
  span: Span,
  { expected, key, items }: State,
  tokens: readonly LabelToken[],
): SelectorCursor | undefined {
  const typed = text.slice(span.start, at);
  switch (expected) {
    case 'key':
      return { kind: 'labelKey', span, typed, key: '', alreadyUsed: otherKeys(tokens, span) };
    case 'operator':
      return { kind: 'labelOperator', span, typed, key, alreadyUsed: [] };
    case 'value':
      return { kind: 'labelValue', span, typed, key, alreadyUsed: [], ...labelRest(text, span) };
    case 'item':
      return {
        kind: 'labelValue',
        span,
        typed,
        key,
        alreadyUsed: [...items, ...laterValues(tokens, span)],
        ...labelRest(text, span),
      };
    case 'open':
    case 'nothing':
      return undefined;
  }
}

/** The valid requirements beside the one whose value is at `span`. */
function labelRest(text: string, { start, end }: Span): Rest {
  // The parser would stop at a half-typed value.
  const whole = `${text.slice(0, start)}x${text.slice(end)}`;
  const others = parseLabelSelectorDetailed(whole).requirements.flatMap(({ span, requirement }) =>
    requirement && !contains(span, start) ? { span, ...requirement } : [],
  );
  const otherLabels = others
    .filter(({ operator }) => operator === '=' || operator === '==')
    .map(({ key, values }) => [key, values[0] ?? ''] as const);
  return { rest: joinSpans(whole, others), otherLabels };
}

function joinSpans(text: string, parts: readonly { readonly span: Span }[]): string {
  return parts.map(({ span }) => text.slice(span.start, span.end)).join();
}

function otherKeys(tokens: readonly LabelToken[], { start }: Span): string[] {
  const keys = new Set<string>();
  let state = START;
  for (const token of tokens) {
    if (state.expected === 'key' && isWord(token) && token.span.start !== start) {
      keys.add(token.text);
    }

    state = next(state, token);
  }

  return [...keys];
}

/** The values that follow in the same list. */
function laterValues(tokens: readonly LabelToken[], { end }: Span): string[] {
  const items: string[] = [];
  for (const token of tokens) {
    if (token.span.start < end || token.kind === 'Comma') continue;
    if (!isWord(token) || items.length >= MAX_USED) break;

    items.push(token.text);
  }

  return items;
}

export function fieldCursorAt(text: string, at: number): SelectorCursor {
  const { tokens, requirements } = parseFieldSelectorDetailed(text);
  const { start, end } = termAt(tokens, at, text.length);
  const term = requirements.find(({ span }) => span.start === start);
  const operator = term?.operator?.span ?? { start: end, end: Infinity };
  if (at <= operator.start) {
    const others = requirements.filter((each) => each !== term).map(({ field }) => field.text);
    const span = { start, end: operator.start };
    return { kind: 'fieldName', span, typed: text.slice(start, at), key: '', alreadyUsed: others };
  }

  const key = term?.field.text ?? '';
  if (at < operator.end) {
    const typed = text.slice(operator.start, at);
    return { kind: 'fieldOperator', span: operator, typed, key, alreadyUsed: [] };
  }

  const span = { start: operator.end, end };
  const others = requirements.filter((each) => each !== term && each.operator);
  const typed = text.slice(operator.end, at);
  return { kind: 'fieldValue', span, typed, key, alreadyUsed: [], rest: joinSpans(text, others) };
}

/** The span of the field selector's term at an offset, between its commas. */
function termAt(tokens: readonly FieldToken[], at: number, length: number): Span {
  const commas = tokens.filter(({ kind }) => kind === 'Comma');
  const start = commas.findLast(({ span }) => span.end <= at)?.span.end ?? 0;
  return { start, end: commas.find(({ span }) => span.start >= at)?.span.start ?? length };
}
