/** What manifests and query files have in common for the editor and for lint. */
import type { CodeAction } from './diagnostics';
import type { QueryDocument } from './query/model';
import type { KnownCustomResource } from './query/options';
import type { SelectorInfo, CompletionContext } from './model';
import type { DocumentAnalysis } from './documentAnalysis';

/** An open document that is analyzed again after each change. */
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
  readonly queryDocument?: QueryDocument;
}
