/** Counts what a label selector without matches would match without each term. It picks no culprit. */
import { sum } from '#common/collections/sum';
import type { TermCount } from '#common/text/termText';
import { maskOverrun } from '#engine/kube/print/secrets';
import {
  labelSelectorOf,
  parseLabelSelectorDetailed,
  requirementText,
  type LabelRequirement,
} from '#engine/kube/selectors/index';
import type { LabelIndex, SelectorPair } from '#engine/labelIndex/labelIndex';
import type { Diagnostic } from '../diagnostics';
import type { SelectorInfo } from '../model';

const MAX_VALUES = 3;
/** The work grows with the square of the terms, and nobody reads a longer table. */
const MAX_TERMS = 30;

/** Whether "Did you mean" says all that the counts would. `reasons` are those of `whyNoMatch`. */
export function isAnsweredBySpelling(
  { requirements }: SelectorInfo,
  reasons: readonly Diagnostic[],
): boolean {
  return requirements.length === 1 && reasons.some(({ fixes }) => fixes.length > 0);
}

/** One count for each term, in the user's order. Empty for a sample, or if the selector has matches. */
export function countTerms(labelSelector: string, index: LabelIndex): TermCount[] {
  const { requirements } = parseLabelSelectorDetailed(labelSelector);
  const terms = requirements.flatMap(({ requirement }) => requirement ?? []);
  if (!index.isExact || index.coverage.total === 0 || terms.length > MAX_TERMS) return [];
  if (index.countMatches([selectorOf(terms)]) > 0) return [];

  return terms.map((term, at) => countWithout(term, terms.toSpliced(at, 1), index));
}

function selectorOf(terms: readonly LabelRequirement[]): SelectorPair {
  return { label: labelSelectorOf(terms), field: undefined };
}

function countWithout(
  term: LabelRequirement,
  others: readonly LabelRequirement[],
  index: LabelIndex,
): TermCount {
  const among = selectorOf(others);
  const matches = index.countMatches([among]);
  const found = index.labelValues(term.key, among);

  // The label of a damaged Secret may run on into its data.
  const labelled = (found?.all ?? []).map((value) => ({
    value: maskOverrun(value),
    count: found?.countOf(value) ?? 0,
  }));
  const unlabelled = { value: null, count: matches - sum(labelled.map(({ count }) => count)) };
  const values = [...labelled, unlabelled]
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.count - a.count);

  return {
    term: requirementText(term),
    matches,
    values: values.slice(0, MAX_VALUES),
    moreValues: Math.max(0, values.length - MAX_VALUES),
  };
}
