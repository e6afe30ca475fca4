/** Says why a selector matches nothing, from the labels of the cluster and of the workspace. */
import { cellText } from '#common/text/escape';
import { thousands } from '#common/text/numbers';
import { ADVICE } from '../advice';
import { diagnostic, type Diagnostic } from '../diagnostics';
import type { SelectorInfo, SelectorRequirement } from '../model';
import { isSlip } from '../selectors/typos';
import { valueListAdvice } from '../selectors/valueLists';
import { matchText, placeText } from './countText';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import { countMatches, countRequirement } from './selectorHover';
import { findMisspellings, misspellingFixes, type Misspelling } from './similarLabels';
import type { WorkspaceVerdicts } from '../documentAnalysis';

/**
 * Explains why a selector matches nothing, by the labels of the cluster and the workspace. Empty if
 * something matches, or if only a sample has no match and nothing looks misspelled. A label that either
 * source has is no typo.
 */
export function whyNoMatch(
  selector: SelectorInfo,
  index: LabelIndex | undefined,
  inWorkspace: WorkspaceVerdicts = new Map(),
  count = index && countMatches(selector, index),
): Diagnostic[] {
  if (count !== undefined && count > 0) return [];

  const isUnstored = (each: SelectorRequirement): boolean =>
    !(index && countRequirement(each, selector, index));
  const unknown = selector.requirements.filter(
    (each) => inWorkspace.get(each) !== 'met' && isUnstored(each),
  );
  const localTypo = (each: SelectorRequirement): Diagnostic[] => {
    const verdict = inWorkspace.get(each);
    return typeof verdict === 'object' ? [verdict] : [];
  };

  if (index === undefined || count === undefined) return unknown.flatMap(localTypo);

  const list = selector.form === 'text' ? listAdvice(selector, index) : undefined;
  if (list !== undefined) return [diagnostic('selects-nothing', list, selector.anchor)];

  const misspellings = findMisspellings({ ...selector, requirements: unknown }, index);
  const typos = unknown.flatMap((requirement) => {
    const local = localTypo(requirement);
    const stored = misspellings
      .filter((each) => each.requirement === requirement)
      .map((each) => (index.isExact ? each : withoutSiblings(each)))
      .flatMap((each) => misspellingDiagnostic(each, selector, index));

    // The cluster's fixes have counts, so they win unless they are only a loose guess.
    const isClose = stored.some(({ code }) => code === 'probably-misspelled');
    return isClose || local.length === 0 ? stored : local;
  });
  if (typos.length > 0 || !index.isExact || selector.requirements.length === 0) return typos;

  const message = `This selector matches ${matchText(0, index)}.`;
  return [diagnostic('selects-nothing', message, selector.anchor)];
}

/** Suggests `in` for several values of one key. A word alone counts only if it is a stored value, and no stored key. */
function listAdvice({ requirements }: SelectorInfo, index: LabelIndex): string | undefined {
  const isValue = (key: string, word: string): boolean =>
    index.labelKeys.indexOf(word) < 0 && (index.labelValues(key)?.countOf(word) ?? 0) > 0;
  const labels = requirements.filter(({ kind }) => kind === 'label');

  // `app=a,app=b` is a contradiction, whose warning has the advice.
  if (valueListAdvice(labels).size > 0) return undefined;

  const [advice] = valueListAdvice(labels, isValue).values();
  return advice && `${noObjectText(index)} matches this selector. ${advice}`;
}

/** Drops suggestions that differ only in numbers: a sample that has `node-16` may just lack `node-17`. */
function withoutSiblings(found: Misspelling): Misspelling {
  const pattern = (text: string): string => text.replace(/\d+/g, '0');
  const similar = found.similar.filter(({ text }) => pattern(text) !== pattern(found.text));
  return { ...found, similar };
}

function misspellingDiagnostic(
  misspelling: Misspelling,
  selector: SelectorInfo,
  index: LabelIndex,
): Diagnostic[] {
  const { requirement, part, text, similar, place } = misspelling;
  const [best] = similar;
  if (best === undefined) return [];

  const what = part === 'key' ? `the label ${text}` : `${requirement.key}=${text}`;
  const message = `${noObjectText(index)} has ${cellText(what)}. ${ADVICE.spelling(cellText(best.text))}`;
  const fixes = misspellingFixes(misspelling, selector, index);
  const code = isSlip(text, best.text) ? 'probably-misspelled' : 'selects-nothing';
  const found = diagnostic(code, message, place?.span ?? requirement.span, fixes);
  return [{ ...found, anchor: selector.anchor }];
}

/** The start of a message about a miss: `No Pod`, `No Pod in web`, or `No Pod in a sample of 500`. */
function noObjectText(index: LabelIndex): string {
  const { resource, coverage, isExact } = index;
  const sample = isExact ? '' : ` in a sample of ${thousands(coverage.objects)}`;
  const place = resource.namespace === undefined ? '' : placeText(index);
  return `No ${resource.noun.singular}${sample}${place}`;
}
