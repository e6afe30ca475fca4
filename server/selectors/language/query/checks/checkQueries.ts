/** Checks the queries of a file in order, because one may use the continue token of an earlier one. */
import { maskSecrets } from '#common/secrets/maskSecrets';
import { startsWithCurlyQuote } from '#common/input/typography';
import type { Span } from '#engine/kube/selectors/index';
import {
  type Diagnostic,
  type CodeAction,
  limitDiagnostics,
  diagnostic,
  isIgnored,
} from '../../diagnostics';
import { shownMessage } from '../../firstSentence';
import type { SelectorInfo } from '../../model';
import { textActions, type SelectorText } from '../../selectors/rewriteSelector';
import { append } from '../append';
import { checkRequest, isError, type CheckedRequest } from './checkRequest';
import type { CursorContext } from '../editor/completion';
import type { SemanticToken, Query } from '../model';
import { MAX_QUERY_DIAGNOSTICS, type QueryFileOptions } from '../options';
import type { ParsedRequest, WordAtCursor } from '../parsedRequest';
import { QueryNames, type WrittenName } from '../references';
import { contains } from '#common/sourceText/span';
import type { DocumentAnalysis } from '../../documentAnalysis';

export interface ParsedQuery extends Pick<Query, 'changesTarget' | 'stopReason' | 'listEnd'> {
  readonly span: Span;
  readonly anchor: Span;
  readonly line: number;
  readonly names: readonly WrittenName[];
  readonly title?: string;
  /** Undefined if the text is not a request in any known form. */
  readonly request: ParsedRequest | undefined;
  readonly diagnostics: readonly Diagnostic[];
}

/** A run leaves out this part of a query, so its rows may not be those that the author saw. */
function changesRows(found: Diagnostic): boolean {
  const { reason } = found;
  if (reason === 'notApplied') return true;

  // Each front end has its own output, and its own words for a watch.
  return isIgnored(found) && reason !== 'outputFlag' && reason !== 'watchFlag';
}

/** Says why a query cannot run. `text` is its file. */
function problemOf(errors: readonly Diagnostic[], text: string): string | undefined {
  // A shell splits words inside curly quotes, so the other errors follow from them.
  if (errors.some(({ span }) => startsWithCurlyQuote(text.charAt(span.start)))) {
    return 'Curly quotes are not allowed here: replace them with plain quotes.';
  }

  return errors[0] && maskSecrets(shownMessage(errors[0], text));
}

class CheckedQueries {
  readonly diagnostics: Diagnostic[] = [];
  readonly selectors: SelectorInfo[] = [];
  readonly queries: Query[] = [];
  readonly semanticTokens: SemanticToken[] = [];
  private readonly names = new QueryNames();
  private readonly checked: (CheckedRequest | undefined)[] = [];

  constructor(
    private readonly text: string,
    private readonly parsed: readonly ParsedQuery[],
    options: QueryFileOptions,
  ) {
    const named = parsed.map(({ names }, index) => this.names.declare(index, names));
    parsed.forEach((unit, index) => {
      options.throwIfCancelled?.();
      this.check(unit, index, named[index] ?? [], options);
    });
  }

  selectorAt(offset: number): SelectorInfo | undefined {
    const checked = this.checked[this.indexAt(offset)];
    return checked?.selectorSpans.some((span) => contains(span, offset))
      ? checked.selector
      : undefined;
  }

  requestAt(offset: number): ParsedRequest | undefined {
    return this.parsed[this.indexAt(offset)]?.request;
  }

  wordAt(offset: number): (CursorContext & { readonly place: WordAtCursor }) | undefined {
    const index = this.indexAt(offset);
    const place = this.parsed[index]?.request?.wordAt(offset);
    const checked = this.checked[index];
    if (place === undefined || checked === undefined) return undefined;

    const { target, fieldNames } = checked;
    return { place, target, fieldNames, names: this.names.namesBefore(index) };
  }

  /** The index of the query at an offset, or -1. */
  private indexAt(offset: number): number {
    return this.parsed.findLastIndex(({ span }) => contains(span, offset));
  }

  private check(
    unit: ParsedQuery,
    index: number,
    named: readonly Diagnostic[],
    options: QueryFileOptions,
  ): void {
    const { request: parsed } = unit;

    // Suggestions are skipped for diagnostics beyond the limit.
    const suggests = this.diagnostics.length < MAX_QUERY_DIAGNOSTICS;
    const context = { options: { ...options, suggests }, names: this.names, index };
    const checked = parsed && checkRequest(parsed, context);
    const own = [...named, ...unit.diagnostics];
    const request = own.some(isError) ? undefined : checked?.request;
    this.names.addChecked(request && checked && { request, target: checked.target });
    append(this.diagnostics, own);
    append(this.diagnostics, checked?.diagnostics ?? []);
    this.checked.push(checked);
    const name = this.names.nameOf(index);
    const { span, anchor, line, title, changesTarget, stopReason, listEnd } = unit;
    const place = { span, anchor, line, ...(title && { title }), ...(listEnd && { listEnd }) };
    const { sent, unresolved } = checked ?? {};
    const errors = [...own, ...(checked?.diagnostics ?? [])].filter(isError);
    const problem = problemOf(errors, this.text);
    const warnings = (checked?.diagnostics ?? []).filter(changesRows).map(({ message }) => message);
    this.queries.push({
      name,
      form: parsed?.form,
      ...place,
      request,
      ...(sent && { sent }),
      ...(unresolved && { unresolved }),
      ...(problem !== undefined && { problem }),
      ...(changesTarget && { changesTarget }),
      ...(stopReason && { stopReason }),
      ...(warnings.length > 0 && { warnings }),
    });
    if (checked === undefined) return;

    this.selectors.push(checked.selector);
    append(this.semanticTokens, checked.semanticTokens);
  }
}

/** What both kinds of query file answer from their checked queries. */
export abstract class CheckedQueryFile {
  /** Diagnostics about text that exceeds a limit. */
  protected readonly limits: Diagnostic[] = [];
  /** The marks of lines that belong to no query. */
  protected otherLines: readonly Diagnostic[] = [];
  private checkedQueries: CheckedQueries | undefined;

  constructor(
    protected readonly text: string,
    private readonly options: QueryFileOptions = {},
  ) {}

  protected abstract parseQueries(): readonly ParsedQuery[];

  protected get checked(): CheckedQueries {
    return (this.checkedQueries ??= new CheckedQueries(
      this.text,
      this.parseQueries(),
      this.options,
    ));
  }

  /** Limits the diagnostics, but always keeps those about unchecked text. */
  analyze(): DocumentAnalysis {
    const { diagnostics, selectors } = this.checked;
    const all = [...this.limits, ...diagnostics, ...this.otherLines];
    const reported = limitDiagnostics(all, MAX_QUERY_DIAGNOSTICS);
    return { ...reported, selectors, selectorCount: selectors.length };
  }

  queries(): readonly Query[] {
    return this.checked.queries;
  }

  isComplete(): boolean {
    return this.limits.length === 0;
  }

  selectorAt(offset: number): SelectorInfo | undefined {
    return this.checked.selectorAt(offset);
  }

  codeActionsAt(offset: number): CodeAction[] {
    const texts = selectorTexts(this.checked.requestAt(offset));
    return texts.flatMap((selector) => textActions(selector, this.text, offset));
  }

  protected addLimit(message: string, span: Span): void {
    this.limits.push(diagnostic('not-checked', message, span));
  }
}

function selectorTexts(request: ParsedRequest | undefined): SelectorText[] {
  const labels = request?.options.get('labelSelector');
  const fields = request?.options.get('fieldSelector');
  return [
    ...(labels === undefined ? [] : [{ kind: 'label', text: labels.text } as const]),
    ...(fields === undefined ? [] : [{ kind: 'field', text: fields.text } as const]),
  ];
}
