/** A request as it is written, before it is checked. */
import type { FilterName } from '#common/text/listFilters';
import type { Span } from '#engine/kube/selectors/index';
import { withReason, type Diagnostic } from '../diagnostics';
import { isTrueParameter } from '#engine/kube/goNumbers';
import type { CompletionChoice } from '../model';
import type { TextEncoding } from '#common/sourceText/encodeText';
import { type MappedText, documentSpan } from '#common/sourceText/mappedText';
import type { SemanticToken, QueryForm, QueryRequest, RequestRemarks } from './model';

export interface OptionValue {
  readonly text: MappedText;
  /** The flag, parameter or member that states it. */
  readonly anchor: Span;
}

/** Options of a request, named as in `ListOptions`. */
export type RequestOption =
  | 'namespace'
  | FilterName
  | 'limit'
  | 'resourceVersion'
  | 'resourceVersionMatch'
  | 'continue'
  | 'watch'
  | 'sendInitialEvents'
  | 'timeoutSeconds';

export type QueryOptions = ReadonlyMap<RequestOption, OptionValue>;

export type RequestedResource =
  /** A resource as kubectl names it. */
  | {
      readonly kind: 'word';
      readonly resource: OptionValue;
      readonly name: OptionValue | undefined;
    }
  /** A resource in the path of an API request. */
  | {
      readonly kind: 'path';
      /** Empty for the core group. */
      readonly group: string;
      readonly version: string;
      readonly resource: OptionValue;
      readonly name: OptionValue | undefined;
    }
  /** With `isRaw`, the text is taken as etcdctl takes it. */
  | { readonly kind: 'prefix'; readonly prefix: OptionValue; readonly isRaw?: true };

export interface WordAtCursor {
  readonly kind: 'labels' | 'fields' | 'namespace' | 'resource' | 'token' | 'choice' | 'flag';
  /** The current text. A completion replaces all of it, except in selectors. */
  readonly text: MappedText;
  /** How to escape a replacement for this span; undefined if it cannot be replaced. */
  encodingOf(span: Span): TextEncoding | undefined;
  readonly choices?: readonly CompletionChoice[];
  /** Options that the request already has. */
  readonly alreadyUsed?: readonly string[];
  /** The schema of query documents says the same. */
  readonly isInSchema?: boolean;
  /** Appended to the completion. */
  readonly suffix?: string;
}

export interface ParsedRequest
  extends
    RequestRemarks,
    Partial<Pick<QueryRequest, 'paging' | 'readMode' | 'skipUnreadable' | 'mayBeMissing'>> {
  readonly form: QueryForm;
  readonly anchor: Span;
  readonly span: Span;
  /** Undefined if the resource cannot be parsed; a diagnostic says why. */
  readonly resource: RequestedResource | undefined;
  readonly options: QueryOptions;
  /** The part of a URL before its API path. May be empty. */
  readonly server?: MappedText;
  readonly allNamespaces?: boolean;
  /** Without a namespace it reads the current one, as kubectl does, instead of all. */
  readonly usesCurrentNamespace?: boolean;
  /** Absent leaves it to the option `limit`, as the API server reads it. */
  readonly pageSize?: bigint | undefined;
  readonly cluster?: QueryRequest['cluster'];
  readonly diagnostics: readonly Diagnostic[];
  readonly semanticTokens: readonly SemanticToken[];
  wordAt(offset: number): WordAtCursor | undefined;
}

export interface ParsedRequestAndEnd {
  readonly request: ParsedRequest;
  /** The offset after the request. */
  readonly end: number;
}

/** Marks a request as a DELETE, which `errors` keep from being run. That of a collection can still be explained. */
export function asDelete(request: ParsedRequest, errors: readonly Diagnostic[]): ParsedRequest {
  const { resource, diagnostics } = request;
  if (resource?.kind !== 'path' || resource.name !== undefined) {
    return { ...request, diagnostics: [...diagnostics, ...errors] };
  }

  const notRun = errors.map((error) => withReason('notRun', error));
  return { ...request, deleteCollection: true, diagnostics: [...diagnostics, ...notRun] };
}

/** The span to underline for an option: its value, or its flag or key if the value is empty. */
export function valueSpan({ text, anchor }: OptionValue): Span {
  const span = documentSpan(text);
  return span.end > span.start ? span : anchor;
}

export function optionText(options: QueryOptions, name: RequestOption): string {
  return options.get(name)?.text.text ?? '';
}

export function isTrueOption(stated: OptionValue | undefined): boolean {
  return stated !== undefined && isTrueParameter(stated.text.text);
}

/** A value without a flag or key of its own. */
export const bareValue = (text: MappedText): OptionValue => ({ text, anchor: documentSpan(text) });
