/** Counts of a label index as text: exact, or as a share of a sample. */
import { cellText } from '../../common/text/escape';
import { thousands } from '../../common/text/numbers';
import type { LabelIndex } from './labelIndex';
import { formatCount } from './resourceNoun';

/** `1,204 of 4,210 Pods`, or `about 28 % of a sample of 500`. */
export function shareText(count: number, index: LabelIndex): string {
  const { coverage, resource, isExact } = index;
  if (isExact) return `${thousands(count)} of ${formatCount(coverage.total, resource.noun)}`;
  return `${percentText(count, coverage.objects)} of a sample of ${thousands(coverage.objects)}`;
}

/** `1,204`, or `about 28 %` of a sample: for places where there is room for no more. */
export function shortShare(count: number, { coverage, isExact }: LabelIndex): string {
  return isExact ? thousands(count) : percentText(count, coverage.objects);
}

/** `(7 Pods)`, or `(about 28 % of sampled Pods)`. A bare number would look like part of the value before it. */
export function inlayText(count: number, { coverage, resource, isExact }: LabelIndex): string {
  if (isExact) return `(${formatCount(count, resource.noun)})`;
  if (count === 0) return `(no sampled ${resource.noun.plural})`;
  const share = count === coverage.objects ? 'all' : `${percentText(count, coverage.objects)} of`;
  return `(${share} sampled ${resource.noun.plural})`;
}

/** What a selector matches: `12 of 4,210 Pods in web`, `about 3 % (16 of a sample of 500 Pods) in web`. */
export function matchText(count: number, index: LabelIndex): string {
  return `${matchedText(count, index)}${placeText(index)}`;
}

function matchedText(count: number, { coverage, resource, isExact }: LabelIndex): string {
  const { objects, total } = coverage;
  if (isExact) {
    const all = formatCount(total, resource.noun);
    if (total === 0) return `nothing: there are no ${resource.noun.plural}`;
    if (count === 0) return `none of ${all}`;
    return count === total && total > 1 ? `all ${all}` : `${thousands(count)} of ${all}`;
  }
  const sample = `a sample of ${formatCount(objects, resource.noun)}`;
  if (count === 0) return `none of ${sample}`;
  if (count === objects) return `all of ${sample}`;
  return `${percentText(count, objects)} (${thousands(count)} of ${sample})`;
}

export function placeText({ resource: { namespace, namespaced } }: LabelIndex): string {
  if (!namespaced) return '';
  return namespace === undefined ? ' in all namespaces' : ` in ${cellText(namespace)}`;
}

/** Never `0 %` of what was seen, nor `100 %` where some were not. */
function percentText(count: number, objects: number): string {
  if (count === 0) return 'none';
  if (count === objects) return 'all';
  const percent = Math.round((100 * count) / objects);
  if (percent < 1) return 'less than 1 %';
  return percent > 99 ? 'more than 99 %' : `about ${percent} %`;
}

/** What the counts rest on, as one sentence. */
export function coverageText({ coverage, resource, isExact }: LabelIndex): string {
  const { objects, total, unreadable, startingPoints } = coverage;
  if (isExact) return `Counted over all ${formatCount(total, resource.noun)}.`;
  const read = `From a sample: ${thousands(objects)} of ${formatCount(total, resource.noun)}`;
  const where = startingPoints > 1 ? `read from ${startingPoints} places` : 'the first';
  const left = unreadable === 0 ? '' : `; ${thousands(unreadable)} could not be read`;
  return `${read}, ${where} in the order of their keys${left}.`;
}

/** `4,010 Pods carry`, `1 Pod carries`, `about 95 % of a sample of 500 Pods carry`. */
export function objectsWithText(count: number, index: LabelIndex, verb: 'carry' | 'have'): string {
  const { coverage, resource, isExact } = index;
  const singular = verb === 'carry' ? 'carries' : 'has';
  if (isExact) return `${formatCount(count, resource.noun)} ${count === 1 ? singular : verb}`;
  const { objects } = coverage;
  return `${percentText(count, objects)} of a sample of ${formatCount(objects, resource.noun)} ${verb}`;
}
