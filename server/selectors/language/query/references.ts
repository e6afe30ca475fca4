/** Names of queries, and `{{name.continue}}`, which uses the continue token of an earlier query. */
import { nearest } from '#common/input/nearest';
import { cellText } from '#common/text/escape';
import type { Span } from '#engine/kube/selectors/index';
import { diagnostic, type Diagnostic, changeFixes, replaceValue, spanFix } from '../diagnostics';
import type { SelectorTarget } from '../model';
import type { ShellCommand } from '#common/shell/splitCommand';
import type { ShellWord } from '#common/shell/words';
import type { TextEncoding } from '#common/sourceText/encodeText';
import { verbatimText } from '#common/sourceText/mappedText';
import type { ContinueSource, QueryRequest } from './model';
import { hasLimit } from './paging';
import { valueSpan, type OptionValue } from './parsedRequest';

export interface WrittenName {
  readonly text: string;
  readonly span: Span;
}

/** What later queries need to know about an earlier one. */
export interface CheckedQuery {
  readonly request: QueryRequest;
  readonly target: SelectorTarget;
}

/** Names that are offered or compared. */
const MAX_NAMES = 200;
/** Comparing names takes time. */
const MAX_SEARCHES = 1_000;
const IDENTIFIER = /^[A-Za-z_][A-Za-z0-9_-]{0,99}$/;
const REFERENCE = /^\{\{[ \t]*([^{}]{1,200}?)[ \t]*\}\}$/;

/** Maps names to queries. If a name is repeated, the first query has it. */
export class QueryNames {
  private readonly indexes = new Map<string, number>();
  private readonly byIndex = new Map<number, string>();
  private readonly inOrder: string[] = [];
  /** For each query, the number of names before it. */
  private readonly namedBefore: number[] = [];
  private searches = 0;
  private readonly checked: (CheckedQuery | undefined)[] = [];

  /** Called for all queries in order, before any is checked. */
  declare(index: number, parts: readonly WrittenName[]): Diagnostic[] {
    this.namedBefore[index] = this.inOrder.length;
    const [part, second] = parts;
    if (part === undefined) return [];

    const diagnostics: Diagnostic[] = [];
    if (!IDENTIFIER.test(part.text)) {
      const message =
        'A name begins with a letter or _, and has up to 100 letters, digits, _ and -.';
      diagnostics.push(diagnostic('query', message, part.span));
    } else if (this.indexes.has(part.text)) {
      const message = `Duplicate name: an earlier query is already named ${part.text}.`;
      diagnostics.push(diagnostic('query', message, part.span));
    } else {
      this.indexes.set(part.text, index);
      this.byIndex.set(index, part.text);
      this.inOrder.push(part.text);
    }

    if (second !== undefined) {
      diagnostics.push(
        diagnostic('query', 'Duplicate name: this query already has one.', second.span),
      );
    }

    return diagnostics;
  }

  /** Called for each query in order, when it was checked; undefined for one with errors. */
  addChecked(finished: CheckedQuery | undefined): void {
    this.checked.push(finished);
  }

  nameOf(index: number): string | undefined {
    return this.byIndex.get(index);
  }

  /** Earlier names that are similar. Returns none after `MAX_SEARCHES` calls. */
  private similarNames(name: string, index: number): string[] {
    this.searches++;
    return this.searches > MAX_SEARCHES ? [] : nearest(name, this.namesBefore(index));
  }

  /** The names of the earlier queries; only the last ones if there are very many. */
  namesBefore(index: number): string[] {
    const end = this.namedBefore[index] ?? 0;
    return this.inOrder.slice(Math.max(0, end - MAX_NAMES), end);
  }

  /** The query that a reference names; undefined with a diagnostic where there is none to take from. */
  resolve(
    reference: string,
    stated: OptionValue,
    index: number,
    diagnostics: Diagnostic[],
  ): ContinueSource | undefined {
    const span = valueSpan(stated);
    const name = /^(.*?)[ \t]*\.[ \t]*continue$/.exec(reference)?.[1];
    if (name === undefined) {
      const message = `You can only use the continue token of another query: write {{name.continue}}.`;
      diagnostics.push(diagnostic('query', message, span));
      return undefined;
    }

    const at = this.indexes.get(name);
    if (at !== undefined && at < index) return { kind: 'query', name, index: at };

    const value = { ...stated.text, encoding: referenceEncoding(stated.text.encoding) };
    const similar = this.similarNames(name, index);
    const fixes = changeFixes(similar, (near) => replaceValue(value, referenceTo(near)));
    diagnostics.push(diagnostic('query', referenceProblem(name, at, index), span, fixes));
    return undefined;
  }

  /** Warns if the query that `here` continues leaves no token, or lists something else. */
  checkSource(here: CheckedQuery, span: Span): Diagnostic[] {
    const from = here.request.continue;
    if (from.kind !== 'query') return [];

    const source = this.checked[from.index];
    const problem = source && sourceProblem(source, here);
    return problem === undefined
      ? []
      : [diagnostic('no-effect', `"${from.name}" ${problem}.`, span)];
  }
}

/** The name that `{{name.continue}}` takes its token from; undefined for any other text. */
export function referenceIn(text: string): string | undefined {
  return text.length > 300 ? undefined : REFERENCE.exec(text)?.[1];
}

/** Whether a text that is no reference was meant as one. No token has a brace. */
export function hasStrayBrace(text: string): boolean {
  return /^[\w.{} -]*$/.test(text) && /[{}]/.test(text);
}

export function referenceTo(name: string): string {
  return `{{${name}.continue}}`;
}

/** The encoding in which to write `{{name.continue}}`, which needs no shell quoting. */
export function referenceEncoding(writing: TextEncoding | undefined): TextEncoding | undefined {
  return writing === 'shell' ? 'plain' : writing;
}

function referenceProblem(name: string, at: number | undefined, index: number): string {
  const shown = cellText(name);
  if (at === undefined) return `No earlier query is named "${shown}".`;

  return at === index
    ? `A query cannot continue from itself.`
    : `"${shown}" is a later query: use the token of an earlier one.`;
}

function sourceProblem(source: CheckedQuery, here: CheckedQuery): string | undefined {
  const { paging, limit } = source.request;
  if (paging === 'toEnd') {
    return 'reads to the end and leaves no token: nothing is left for this one';
  }

  if (!hasLimit(limit)) return 'has no limit and leaves no token: nothing is left for this one';
  if (!isSameList(source, here)) return 'lists something else, so this query cannot continue it';
  return undefined;
}

/** Whether two queries list the same prefix, however they name it. A token's start key is relative to that prefix. */
function isSameList(a: CheckedQuery, b: CheckedQuery): boolean {
  if (a.request.resource === b.request.resource) {
    return a.request.namespace === b.request.namespace;
  }

  return (
    a.target.resource !== undefined &&
    a.target.resource === b.target.resource &&
    a.target.namespace === b.target.namespace
  );
}

// `{{ name.continue }}` with spaces, which end a shell word or a URL.

const SPACED_REFERENCE = /\{\{[ \t]*[\w.-]{1,200}[ \t]*\}\}$/;
/** A reference splits into at most `{{`, its content and `}}`. */
const MAX_WORDS = 3;

export function removeSpacesDiagnostic(text: string, span: Span): Diagnostic {
  const put = text.slice(span.start, span.end).replace(/[ \t]/g, '');
  const fix = spanFix('Remove spaces', span, put);
  return diagnostic('query', `Remove the spaces: write ${put}.`, span, [fix]);
}

/** The end of a reference with spaces that begins at this offset, if there is one. */
export function spacedReferenceEnd(
  text: string,
  start: number,
  lineEnd: number,
): number | undefined {
  if (!text.startsWith('{{', start)) return undefined;

  const shown = text.slice(start, Math.min(lineEnd, start + 300));
  const whole = /^\{\{[^{}]*\}\}/.exec(shown)?.[0] ?? '';
  return /[ \t]/.test(whole) && SPACED_REFERENCE.test(whole) ? start + whole.length : undefined;
}

/** Joins the words of each reference that spaces have split. */
export function joinReferences(
  text: string,
  shell: ShellCommand,
): { readonly shell: ShellCommand; readonly diagnostics: readonly Diagnostic[] } {
  const words: ShellWord[] = [];
  const diagnostics: Diagnostic[] = [];
  for (let at = 0; at < shell.words.length;) {
    const parts = shell.words.slice(at, at + MAX_WORDS);
    const joined = parts.length > 1 ? joinWords(text, parts) : undefined;
    const word = joined?.word ?? parts[0];
    if (word !== undefined) words.push(word);
    if (joined !== undefined) diagnostics.push(removeSpacesDiagnostic(text, joined.reference));
    at += joined?.count ?? 1;
  }

  return { shell: { ...shell, words }, diagnostics };
}

interface Joined {
  readonly word: ShellWord;
  readonly reference: Span;
  readonly count: number;
}

function joinWords(text: string, parts: readonly ShellWord[]): Joined | undefined {
  const [first] = parts;
  if (first === undefined || !first.text.text.includes('{{')) return undefined;

  const count = parts.findIndex((word) => word.text.text.endsWith('}}')) + 1;
  const own = parts.slice(0, count);
  if (count < 2 || own.some(({ quoted }) => quoted.length > 0)) return undefined;

  const span = { start: first.span.start, end: own.at(-1)?.span.end ?? first.span.end };
  const written = text.slice(span.start, span.end);
  const index = SPACED_REFERENCE.exec(written)?.index;
  if (index === undefined) return undefined;

  const mapped = verbatimText(written, span.start, 'shell');
  const word = { text: mapped, span, quoted: [], isCertain: true };
  return { word, reference: { start: span.start + index, end: span.end }, count };
}
