/** The diagnostics of a document: those of its text, and selectors that match no stored object. */
import type { Span } from '#common/sourceText/span';
import {
  diagnostic,
  type Diagnostic,
  type LimitedDiagnostics,
  type Severities,
} from '#selectors/language/diagnostics';
import { isMissExplained } from '#selectors/language/across/rules/probablyMisspelled';
import type { StoredLabels } from '#selectors/language/stored/storedLabels';
import { whyNoMatch } from '#selectors/language/stored/whyNoMatch';
import type { SelectorInfo } from '#selectors/language/model';
import type { AnalysisResult } from './analysisCache';
import type { NoResultReason } from '../worker/documentWorker';
import { storedIndex, type MatchCounts } from '../cluster/matchCounts';
import type { DocumentAnalysis } from '#selectors/language/documentAnalysis';

export const FIRST_CHARACTER: Span = { start: 0, end: 1 };

/** Reasons that the user can act on. */
const reasons: Readonly<Partial<Record<NoResultReason, string>>> = {
  tooLong: 'Not checked: analyzing this document took more than ten seconds.',
  ended: 'Not checked: this document is too large or nested too deeply.',
  fault: 'Not checked because of an internal error. See the log.',
};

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

/** A document's own diagnostics, plus those from the cluster's labels that were read already. Sends no request. */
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

  const { omitted, selectors, selectorCount } = result.value;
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
  const own = withoutRejudged(result.value, some, parts);
  return { diagnostics: [...own, ...compared, ...cut], omitted };
}

/** The diagnostics that touch the given range. */
export function diagnosticsAt(
  result: AnalysisResult,
  parts: DiagnosticsSources,
  range: Span,
): Diagnostic[] {
  if (!result.answered) return [];

  const near = result.value.selectors
    .slice(0, MAX_COMPARED_SELECTORS)
    .filter(({ span, anchor }) => touches(span, range) || touches(anchor, range));
  const ofCluster = near.flatMap((selector) => noMatchDiagnostics(selector, result.value, parts));
  const own = withoutRejudged(result.value, near, parts);
  return [...own, ...ofCluster].filter(({ span }) => touches(span, range));
}

export const touches = (a: Span, b: Span): boolean => a.start <= b.end && a.end >= b.start;

/** Drops the typos found from the workspace where stored labels are known, since `whyNoMatch` then decides. */
function withoutRejudged(
  { diagnostics, inWorkspace }: DocumentAnalysis,
  selectors: readonly SelectorInfo[],
  { stored }: DiagnosticsSources,
): Diagnostic[] {
  const typos = selectors.flatMap((selector) =>
    selector.requirements
      .map((each) => inWorkspace?.get(each))
      // A verdict that is an object is the diagnostic of a typo.
      .filter((verdict) => typeof verdict === 'object' && storedIndex(selector, stored)),
  );
  return diagnostics.filter((each) => !typos.includes(each));
}

function noMatchDiagnostics(
  selector: SelectorInfo,
  { diagnostics, inWorkspace, matchedInCluster }: DocumentAnalysis,
  { stored, counts, severities }: DiagnosticsSources,
): Diagnostic[] {
  const index = storedIndex(selector, stored);
  if (index === undefined || isMissExplained(selector, diagnostics, severities?.())) return [];

  // A workload counts even while it has no Pods.
  if (matchedInCluster?.includes(selector.anchor.start)) return [];

  // A Service may have that code already, as a remark.
  return whyNoMatch(selector, index, inWorkspace, counts.of(selector, index)).filter(
    ({ code }) =>
      code !== 'selects-nothing' ||
      !diagnostics.some((it) => it.code === code && touches(it.span, selector.anchor)),
  );
}
