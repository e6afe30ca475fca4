/**
 * What the language side knows of a document: plain data with UTF-16 offsets, which may cross to
 * another thread. `features` makes an editor's answers of it, the command line prints it.
 */
import type { Operator, Span } from '../kube/selectors';
import type { Diagnostic, CodeAction, OmittedCounts } from './diagnostics';
import type { QueryDocument } from './query/model';
import type { KnownCustomResource } from './query/options';
import type { TextEncoding } from './text/encodeText';

/** Which objects a selector selects from. */
export interface SelectorTarget {
  /** As kubectl names it, such as `pods` or `deployments.apps`; undefined if unknown. */
  readonly resource: string | undefined;
  /** Undefined for all namespaces, or if unknown. */
  readonly namespace: string | undefined;
}

/** One requirement as it stands in the document. */
export interface SelectorRequirement {
  readonly kind: 'label' | 'field';
  /** All of it. */
  readonly span: Span;
  readonly key: string;
  readonly operator: Operator;
  readonly values: readonly string[];
  /** Where the key stands; absent where it cannot be replaced alone. */
  readonly keyLocation?: TextLocation;
  /** Where the values stand, one for each in their order; absent where they cannot be replaced alone. */
  readonly valueLocations?: readonly TextLocation[];
}

/** A key or value that can be replaced. */
export interface TextLocation {
  readonly span: Span;
  /** How another is written in its place. */
  readonly encoding: TextEncoding;
}

/** What an empty or an absent selector means where it stands; `own` is the namespace that it is in. */
export type EmptyMeaning = 'all' | 'none' | 'own' | 'refused' | 'filled' | 'unknown';

/** One selector of a document. */
export interface SelectorInfo {
  /** How it is written: as one text, as `matchLabels` and `matchExpressions`, as a plain map, or as terms for nodes. */
  readonly form: 'text' | 'object' | 'map' | 'terms';
  readonly span: Span;
  /** Where a lens stands: at the key or text that begins it. */
  readonly anchor: Span;
  readonly target: SelectorTarget;
  readonly requirements: readonly SelectorRequirement[];
  /**
   * What it selects, as texts that kubectl takes; undefined while it has errors or holds parts that
   * a template fills in. Several are alternatives, as terms for nodes are.
   */
  readonly alternatives:
    readonly { readonly labels: string; readonly fields: string }[] | undefined;
  /** Whether all of it was read: without errors, and nothing in it that a template fills in. */
  readonly isComplete: boolean;
  readonly emptyMeaning: EmptyMeaning;
}

/** What is known of a document after it was gone over. */
export interface DocumentAnalysis {
  readonly diagnostics: readonly Diagnostic[];
  /** Beside them, where there are very many. */
  readonly omitted: OmittedCounts;
  readonly selectors: readonly SelectorInfo[];
  /** Selectors that were looked at: more than `sites` where there are very many. */
  readonly selectorCount: number;
}

export const EMPTY_ANALYSIS: DocumentAnalysis = {
  diagnostics: [],
  omitted: {},
  selectors: [],
  selectorCount: 0,
};

/** Called now and then in long work; throws when nobody waits for its result any more. */
export type ThrowIfCancelled = () => void;

export type CompletionKind =
  | 'labelKey'
  | 'labelOperator'
  | 'labelValue'
  | 'fieldName'
  | 'fieldOperator'
  | 'fieldValue'
  | 'resource'
  | 'namespace'
  | 'flag'
  | 'choice';

/** A place where something may be completed. */
export interface CompletionContext {
  readonly kind: CompletionKind;
  /** What is replaced, from the first character of the word to its last, behind the cursor too. */
  readonly span: Span;
  /** What of it stands before the cursor, decoded. */
  readonly typed: string;
  readonly target: SelectorTarget;
  /** The key whose value or operator is asked for; empty for others. */
  readonly key: string;
  /** What stands in the same list already, and needs no second offer. */
  readonly alreadyUsed: readonly string[];
  /** What may stand there: of flags and choices, and of fields and operators where the place knows. */
  readonly choices: readonly CompletionChoice[];
  /** How an offer is written there. */
  readonly encoding: TextEncoding;
  /** Put behind an offer as it is, such as the colon that a key of a map lacks; absent for nothing. */
  readonly suffix?: string;
  /** The schema of query documents, by which other extensions complete, says the same. */
  readonly isInSchema?: boolean;
}

export interface CompletionChoice {
  readonly text: string;
  /** One short line. */
  readonly detail: string;
}

/** A document that is looked at again and again while it changes. */
export interface LanguageDocument {
  /** Parts that did not change are not parsed again. */
  update(text: string): void;
  analyze(): DocumentAnalysis;
  completionContextAt(offset: number): CompletionContext | undefined;
  selectorAt(offset: number): SelectorInfo | undefined;
  /** Other ways to write the selector at an offset, each of which means the same. */
  codeActionsAt(offset: number): readonly CodeAction[];
  /** The custom resources that a manifest defines. */
  definitions?(): readonly KnownCustomResource[];
  /** Call it when the known custom resources change. */
  invalidate?(): void;
  /** Of a document of queries. */
  readonly queryDocument?: QueryDocument;
}
