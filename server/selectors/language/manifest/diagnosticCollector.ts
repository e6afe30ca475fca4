/**
 * Collects the diagnostics and selectors of one YAML document. Leaves out what a template or broken YAML
 * may change.
 */
import type { Span } from '#engine/kube/selectors/index';
import {
  diagnostic,
  type Diagnostic,
  type DiagnosticCode,
  type CodeAction,
  type Omission,
  type DiagnosticLevel,
} from '../diagnostics';
import { DIAGNOSTICS } from '../rules';
import type { SelectorInfo, SelectorRequirement } from '../model';
import type { YamlNode, YamlTree, YamlValue } from '../yaml/yamlTree';
import type { FieldPath, ID_PARTS } from '../kustomize/patchEdits';

export interface LabelDiagnostic extends Diagnostic {
  /** The key of the label that is wrong. Kustomize may replace it. */
  readonly label?: string;
  readonly mismatches?: readonly Mismatch[];
  readonly faults?: readonly Fault[] | undefined;
}

/** A requirement of a workload's selector, and the `label` of its Pods that does not meet it. */
type Mismatch = SelectorRequirement & { readonly label: string | undefined };

/** The object that has an error. A change of any of the `paths` may repair it. */
export interface Fault extends Record<(typeof ID_PARTS)[number], string | undefined> {
  readonly labels: ReadonlyMap<string, string>;
  readonly paths: readonly FieldPath[];
  /** No change of the `paths` is sure to be enough. */
  readonly isUnsure?: boolean;
  /** The value is a boolean to kubectl, but a string to Kustomize, which quotes it. */
  readonly isQuotedByBuild?: boolean;
  /** The file is right, until a kustomization adds its label at one of the `paths`. */
  readonly isAddedLabel?: boolean;
  /** With it, the `paths` are those of the requirement and of the label. */
  readonly mismatch?: Mismatch;
}

export class DiagnosticCollector {
  readonly diagnostics: Diagnostic[] = [];
  readonly selectors: SelectorInfo[] = [];
  /** Numbers of diagnostics over the limit, by code. */
  readonly omitted: Partial<Record<DiagnosticCode, number>> = {};
  private readonly reported = new Set<string>();
  private readonly readNodes = new Set<YamlNode>();
  /** By severity, with a separate count for `not-checked`. */
  private readonly counts = new Map<DiagnosticLevel | 'not-checked', number>();

  /** True within `guess`. */
  isGuessing = false;

  /** Keeps `limit` diagnostics of each severity, and counts the rest. */
  constructor(
    readonly tree: YamlTree,
    private readonly limit: number,
  ) {}

  /** Skips the diagnostic if its span overlaps a template or follows a syntax error. */
  add(
    span: Span,
    code: DiagnosticCode,
    message: string,
    fixes: readonly CodeAction[] = [],
    advice?: string,
  ): void {
    const found = diagnostic(code, message, span, fixes);
    this.push(advice === undefined ? found : { ...found, advice });
  }

  /** Like `add`, for something that the object lacks. */
  addOmission(
    omission: Omission,
    ...[span, code, message, fixes]: Parameters<DiagnosticCollector['add']>
  ): void {
    this.push({ ...diagnostic(code, message, span, fixes), omission });
  }

  /** Like `add`, for one label. */
  addForLabel(
    label: string,
    ...[span, code, message, fixes]: Parameters<DiagnosticCollector['add']>
  ): void {
    this.push({ ...diagnostic(code, message, span, fixes), label });
  }

  /** Runs checks of what only looks like a selector. Their errors become warnings. */
  guess(check: () => void): void {
    this.isGuessing = true;
    check();
    this.isGuessing = false;
  }

  /** Like `add`, for a whole diagnostic. */
  push(found: LabelDiagnostic): void {
    const { tree } = this;
    const span = found.anchor ?? found.span;

    // In Helm values, null removes a default, and the chart may add the rest.
    if (this.isGuessing && found.omission) return;
    if (tree.isExhausted || span.end > tree.validUntil || tree.overlapsTemplate(span)) return;
    if (!this.isFirst(found.code, span)) return;

    const isDoubtful = this.isGuessing && DIAGNOSTICS[found.code].severity === 'error';
    const code = isDoubtful ? 'probably-invalid' : found.code;
    if (this.isWithinLimit(code)) this.diagnostics.push({ ...found, code });
  }

  /** Adds the diagnostic only if no template or syntax error can change the value. */
  addIfCertain(value: YamlValue, ...found: Parameters<DiagnosticCollector['add']>): void {
    if (this.tree.isCertain(value)) this.add(...found);
  }

  /** Reports an unchecked part, even inside a template. */
  addNotChecked(span: Span, message: string): void {
    if (this.isFirst('unseen', span) && this.isWithinLimit('not-checked')) {
      this.diagnostics.push(diagnostic('not-checked', message, span));
    }
  }

  private isWithinLimit(code: DiagnosticCode): boolean {
    const kind = code === 'not-checked' ? code : DIAGNOSTICS[code].severity;
    const count = this.counts.get(kind) ?? 0;
    if (count >= this.limit) this.omitted[code] = (this.omitted[code] ?? 0) + 1;
    else this.counts.set(kind, count + 1);
    return count < this.limit;
  }

  /** Remembers a text that is a selector: however often aliases lead to it, it is read once. */
  wasAlreadyRead(node: YamlNode): boolean {
    const isKnown = this.readNodes.has(node);
    this.readNodes.add(node);
    return isKnown;
  }

  /** Adds a selector once, however often it is found. */
  addSelector(selector: SelectorInfo): void {
    if (!this.tree.isExhausted && this.isFirst('selector', selector.span)) {
      this.selectors.push(selector);
    }
  }

  /** An anchored value is met again wherever an alias leads to it. */
  private isFirst(what: string, { start, end }: Span): boolean {
    const { size } = this.reported;
    return this.reported.add(`${what} ${start} ${end}`).size > size;
  }
}
