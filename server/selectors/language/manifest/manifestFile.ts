/**
 * A YAML file: manifests, kustomizations, CI files and others that hold selectors. Start here to follow a
 * manifest to its diagnostics.
 */
import type { Span } from '#engine/kube/selectors/index';
import { summarizeFile } from './summaries/summarizeFile';
import { UNREAD_OBJECT } from './summaries/summary';
import {
  diagnostic,
  type Diagnostic,
  type CodeAction,
  sumCounts,
  limitDiagnostics,
} from '../diagnostics';
import { sum } from '#common/collections/sum';
import { HAS_FIELD_SELECTOR, indexByName, type CustomResourcesByName } from '../knownResources';
import type { CompletionContext, SelectorInfo, SelectorRequirement } from '../model';
import { yamlDocumentAt, splitYamlDocuments, type YamlDocument } from '../yaml/splitDocuments';
import { multilineTemplates, normalizeLineBreaks } from '../yaml/templates';
import { analyzeYamlDocument, type YamlDocumentAnalysis } from './analyzeDocument';
import { narrowestAt } from './fields/selectorInfo';
import type { KnownCustomResource } from '../query/options';
import { customFieldsOf } from '../query/checks/resolveResource';
import { codeActionsInDocument } from './editing/codeActions';
import { completionContextInDocument } from './editing/completion';
import { customDefinitions } from './fields/customDefinitions';
import { dumpItems } from './dumpItems';
import { COST_OF_ALIASED_VALUE, COST_OF_DOCUMENT, FILE_TOO_LARGE, MANIFEST_LIMITS } from './limits';
import {
  firstLine,
  withoutLongBody,
  isKubeObject,
  textToParse,
  type ManifestOptions,
} from './prefilter';
import type { DocumentAnalysis } from '../documentAnalysis';

/** A document in which something may be found, and what was. */
interface AnalyzedDocument {
  readonly document: YamlDocument;
  readonly analysis: YamlDocumentAnalysis;
}

export class ManifestFile {
  private text: string;
  private options: ManifestOptions;
  private ownDefinitions: readonly KnownCustomResource[] | undefined;
  private resourcesByName: CustomResourcesByName | undefined;
  /** Analyses by the text of their document. */
  private cache = new Map<string, YamlDocumentAnalysis>();
  private lastAnalysis: DocumentAnalysis | undefined;
  private hiddenTemplates: readonly Span[] | undefined;

  constructor(text: string, options: ManifestOptions = {}) {
    this.text = normalizeLineBreaks(text);
    const fields = (resource: string) => customFieldsOf(resource, this.customResources());
    this.options = { fields, isManifest: isKubeObject(this.text), ...options };
  }

  definitions(): readonly KnownCustomResource[] {
    return (this.ownDefinitions ??= customDefinitions(this.text));
  }

  /** Definitions in this file override all others. */
  private customResources(): CustomResourcesByName {
    return (this.resourcesByName ??= indexByName([
      ...this.definitions(),
      ...(this.options.customResources?.() ?? []),
    ]));
  }

  invalidate(): void {
    this.resourcesByName = undefined;
    if (!HAS_FIELD_SELECTOR.test(this.text)) return;

    this.cache.clear();
    this.lastAnalysis = undefined;
  }

  /** Documents of the stream whose text stays the same are not parsed again. */
  update(changed: string): void {
    const text = normalizeLineBreaks(changed);
    if (text === this.text) return;

    const hadDefinitions = this.ownDefinitions !== undefined && this.ownDefinitions.length > 0;
    this.text = text;
    this.ownDefinitions = undefined;
    this.resourcesByName = undefined;

    // A definition decides which field selectors are valid, also in the other documents.
    if (hadDefinitions || (HAS_FIELD_SELECTOR.test(text) && this.definitions().length > 0)) {
      this.cache.clear();
    }

    const isManifest = isKubeObject(text);

    // `isManifest` decides whether a syntax error in any of the documents is an error.
    if (isManifest !== this.options.isManifest) this.cache.clear();
    this.options = { ...this.options, isManifest };
    this.lastAnalysis = undefined;
    this.hiddenTemplates = undefined;
  }

  analyze(): DocumentAnalysis {
    return (this.lastAnalysis ??= this.analyzeFile());
  }

  selectorAt(offset: number): SelectorInfo | undefined {
    return narrowestAt(this.analyze().selectors, offset);
  }

  /** Parses only the document at the offset. */
  completionContextAt(offset: number): CompletionContext | undefined {
    const { document } = this.limits();
    const chunk = this.documentAt(offset);
    if (chunk === undefined || withoutLongBody(chunk.text).length > document) return undefined;

    const context = completionContextInDocument(chunk.text, offset - chunk.start, this.options);
    return context && withShiftedSpan(context, chunk.start);
  }

  /** Other ways to write the selector at an offset. */
  codeActionsAt(offset: number): CodeAction[] {
    this.analyze();
    const whole = this.documentAt(offset);
    const items = whole && dumpItems(whole, this.limits().document);
    const document = items ? [...items].findLast(({ start }) => start <= offset) : whole;
    const selectors = document === undefined ? undefined : this.cache.get(document.text)?.selectors;
    if (document === undefined || selectors === undefined) return [];

    const { text, start } = document;
    const actions = codeActionsInDocument(text, offset - start, selectors, this.options);
    return actions.map((fix) => shiftCodeAction(fix, start));
  }

  private documentAt(offset: number): YamlDocument | undefined {
    return yamlDocumentAt(this.text, offset, this.limits().document, this.templates());
  }

  private templates(): readonly Span[] {
    return (this.hiddenTemplates ??= multilineTemplates(this.text));
  }

  private limits() {
    return { ...MANIFEST_LIMITS, ...this.options.limits };
  }

  private analyzeFile(): DocumentAnalysis {
    const { diagnosticsPerFile, selectorsPerFile } = this.limits();
    const parts: AnalyzedDocument[] = [];
    const skipped = this.analyzeDocuments(parts);

    // Keyed by the new texts, so that the old file can be freed.
    this.cache = new Map(parts.map(({ document, analysis }) => [document.text, analysis]));
    const diagnostics = parts.flatMap(({ document, analysis }) =>
      analysis.diagnostics.map((each) => shiftDiagnostic(each, document.start)),
    );
    const selectors = parts.flatMap(({ document, analysis }) =>
      analysis.selectors.map((each) => shiftSelector(each, document.start)),
    );
    const limited = limitDiagnostics([...diagnostics, ...skipped], diagnosticsPerFile);
    const summary = summarizeFile(this.text, this.options, [
      ...parts.map(({ document, analysis }) => ({
        offset: document.start,
        objects: analysis.summaries,
      })),
      ...skipped.map(({ span }) => ({ offset: span.start, objects: [UNREAD_OBJECT] })),
    ]);
    const templatedSelectors = sum(parts.map(({ analysis }) => analysis.templatedSelectors));
    return {
      diagnostics: limited.diagnostics,
      omitted: sumCounts([limited.omitted, ...parts.map(({ analysis }) => analysis.omitted)]),
      selectors: selectors.slice(0, selectorsPerFile),
      selectorCount: selectors.length,
      ...(summary && { summary }),
      ...(templatedSelectors > 0 && {
        summary: { objects: [], editedKeys: [], ...summary, templatedSelectors },
      }),
    };
  }

  /** The documents of the stream, with the items of a dump in its place. */
  private *documents(): Generator<YamlDocument & { readonly isItem?: boolean }> {
    for (const document of splitYamlDocuments(this.text, this.templates())) {
      const items = dumpItems(document, this.limits().document);
      if (items === undefined) yield document;
      else for (const item of items) yield { ...item, isItem: true };
    }
  }

  /** Fills `parts` up to the limit of the file, and returns the diagnostic about the rest. */
  private analyzeDocuments(parts: AnalyzedDocument[]): Diagnostic[] {
    const limits = this.limits();
    let left = limits.file;
    for (const document of this.documents()) {
      this.options.throwIfCancelled?.();
      const head = textToParse(document.text, this.options);
      if (head === '') continue;

      // A user who names a dump waits for it, so only the number of its items is limited.
      const isFree = head.length > limits.document || (document.isItem && this.options.isNamed);
      left -= COST_OF_DOCUMENT + (isFree ? 0 : head.length);
      if (left < 0) {
        const span = shiftSpan(firstLine(document.text), document.start);
        return [diagnostic('not-checked', FILE_TOO_LARGE, span)];
      }

      const known = this.cache.get(document.text);
      const analysis = known ?? analyzeYamlDocument(document.text, copyText(head), this.options);
      left -= analysis.aliasedValues * COST_OF_ALIASED_VALUE;

      // Keep the finished analyses after a cancellation.
      this.cache.set(document.text, analysis);
      parts.push({ document, analysis });
    }

    return [];
  }
}

/** Copies a string, since a slice would keep the whole file in memory. */
function copyText(text: string): string {
  return Buffer.from(text, 'utf16le').toString('utf16le');
}

// From offsets of a YAML document to offsets of the file.

function shiftSpan({ start, end }: Span, by: number): Span {
  return { start: start + by, end: end + by };
}

export function shiftDiagnostic(found: Diagnostic, by: number): Diagnostic {
  return {
    ...found,
    span: shiftSpan(found.span, by),
    ...(found.anchor && { anchor: shiftSpan(found.anchor, by) }),
    fixes: found.fixes.map((fix) => shiftCodeAction(fix, by)),
  };
}

function shiftCodeAction(fix: CodeAction, by: number): CodeAction {
  return { ...fix, edits: fix.edits.map((edit) => withShiftedSpan(edit, by)) };
}

function shiftSelector(selector: SelectorInfo, by: number): SelectorInfo {
  // Sharing the requirements with the summary leaves less to copy between threads.
  if (by === 0) return selector;

  return {
    ...selector,
    span: shiftSpan(selector.span, by),
    anchor: shiftSpan(selector.anchor, by),
    requirements: selector.requirements.map((requirement) => shiftRequirement(requirement, by)),
  };
}

function shiftRequirement(requirement: SelectorRequirement, by: number): SelectorRequirement {
  const { span, keyLocation, valueLocations } = requirement;
  return {
    ...requirement,
    span: shiftSpan(span, by),
    ...(keyLocation && { keyLocation: withShiftedSpan(keyLocation, by) }),
    ...(valueLocations && {
      valueLocations: valueLocations.map((part) => withShiftedSpan(part, by)),
    }),
  };
}

function withShiftedSpan<T extends { readonly span: Span }>(value: T, by: number): T {
  return { ...value, span: shiftSpan(value.span, by) };
}
