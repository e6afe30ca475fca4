/** The diagnostics of a document: those of its text, and selectors that match no stored object. */
import { contains, type Span } from '../../common/sourceText/span';
import {
  diagnostic,
  DIAGNOSTICS,
  type Diagnostic,
  type DiagnosticCode,
  type DiagnosticLevel,
  type LimitedDiagnostics,
} from '../../language/diagnostics';
import type { StoredLabels } from '../../language/stored/storedLabels';
import { whyNoMatch } from '../../language/stored/whyNoMatch';
import type { SelectorInfo } from '../../language/model';
import type { AnalysisResult } from './analysisCache';
import type { NoResultReason } from './documentWorker';
import { storedIndex, type MatchCounts } from './matchCounts';
import type { DocumentAnalysis } from '../../language/documentAnalysis';

export const FIRST_CHARACTER: Span = { start: 0, end: 1 };

/** Reasons that the user can act on. */
const reasons: Readonly<Partial<Record<NoResultReason, string>>> = {
  tooLong: 'Not checked: analyzing this document took more than ten seconds.',
  ended: 'Not checked: this document is too large or nested too deeply.',
  fault: 'Not checked because of an internal error. See the log.',
};

/** From the settings; codes that are not named keep their own severity. */
export type Severities = Readonly<Partial<Record<DiagnosticCode, DiagnosticLevel | 'off'>>>;

/** A setting for `selects-nothing` also counts for its cases that have a code of their own. */
export function lspSeverityOf(
  severities: Severities,
  code: DiagnosticCode,
  doubted?: DiagnosticCode,
): DiagnosticLevel | 'off' {
  // What a build may repair follows the setting for its error, but does not become an error by it.
  if (doubted && ![undefined, 'error'].includes(severities[doubted]))
    return lspSeverityOf(severities, doubted);
  const isCase = code === 'selects-no-pod' || code === 'probably-misspelled';
  const general = isCase ? severities['selects-nothing'] : undefined;
  return severities[code] ?? general ?? DIAGNOSTICS[code].severity;
}

/** Selectors that are compared with stored objects. Each may take milliseconds of the main thread. */
export const MAX_COMPARED_SELECTORS = 1_000;

export const NOT_COMPARED =
  'Selectors are not compared with stored objects from here on: there are too many.';

export const NO_MORE_HOVERS = 'No hovers after this selector: there are too many.';

export interface DiagnosticsSources {
  readonly stored: StoredLabels;
  readonly counts: MatchCounts;
  readonly severities?: () => Severities;
}

/** Uses the labels that were read already; reads nothing from etcd. */
export async function documentDiagnostics(
  result: AnalysisResult,
  parts: DiagnosticsSources,
  isWanted?: () => boolean,
): Promise<LimitedDiagnostics> {
  if (!result.answered) {
    const reason = reasons[result.why];
    const diagnostics = reason ? [diagnostic('not-checked', reason, FIRST_CHARACTER)] : [];
    return { diagnostics, omitted: {} };
  }
  const { diagnostics, omitted, selectors, selectorCount } = result.value;
  const some = selectors.slice(0, MAX_COMPARED_SELECTORS);
  const compared: Diagnostic[] = [];
  await parts.counts.prepare(some, parts.stored, isWanted, (selector) => {
    compared.push(...noMatchDiagnostics(selector, result.value, parts));
  });
  const rest = selectors
    .slice(MAX_COMPARED_SELECTORS)
    .find((selector) => storedIndex(selector, parts.stored));
  const cut = rest === undefined ? [] : [diagnostic('not-checked', NOT_COMPARED, rest.anchor)];
  const last = selectorCount > selectors.length ? selectors.at(-1) : undefined;
  if (last !== undefined) cut.push(diagnostic('not-checked', NO_MORE_HOVERS, last.anchor));
  return { diagnostics: [...diagnostics, ...compared, ...cut], omitted };
}

/** The diagnostics that touch the given range. */
export function diagnosticsAt(
  result: AnalysisResult,
  parts: DiagnosticsSources,
  range: Span,
): Diagnostic[] {
  if (!result.answered) return [];
  const { diagnostics, selectors } = result.value;
  const near = selectors
    .slice(0, MAX_COMPARED_SELECTORS)
    .filter(({ span, anchor }) => touches(span, range) || touches(anchor, range));
  const ofCluster = near.flatMap((selector) => noMatchDiagnostics(selector, result.value, parts));
  return [...diagnostics, ...ofCluster].filter(({ span }) => touches(span, range));
}

export const touches = (a: Span, b: Span): boolean => a.start <= b.end && a.end >= b.start;

/** Diagnostics that say already why their selector matches nothing. */
const EXPLAINS_NO_MATCH: ReadonlySet<DiagnosticCode> = new Set<DiagnosticCode>([
  'selects-no-pod',
  'selects-no-service',
  'selects-no-namespace',
  'namespace-name-label',
  'template-labels',
  'probably-invalid',
  'contradiction',
  'field-as-label',
]);

export function isMissExplained(
  selector: SelectorInfo,
  diagnostics: readonly Diagnostic[],
  severities: Severities = {},
): boolean {
  return diagnostics.some(
    ({ code, span, anchor = span }) =>
      (contains(selector.span, anchor.start) || anchor.start === selector.anchor.start) &&
      EXPLAINS_NO_MATCH.has(code) &&
      lspSeverityOf(severities, code) !== 'off',
  );
}

function noMatchDiagnostics(
  selector: SelectorInfo,
  { diagnostics, inWorkspace }: DocumentAnalysis,
  { stored, counts, severities }: DiagnosticsSources,
): Diagnostic[] {
  if (isMissExplained(selector, diagnostics, severities?.())) return [];
  const index = storedIndex(selector, stored);
  return whyNoMatch(selector, index, inWorkspace, index && counts.of(selector, index));
}
