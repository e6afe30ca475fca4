/**
 * Counts of a label index as text. A sample gets no percentage: it is a few runs of adjacent keys, and
 * one that hits the Pods of a workload counts them many times too often.
 */
import { cellText } from '../../common/text/escape';
import { thousands } from '../../common/text/numbers';
import type { LabelIndex } from './labelIndex';
import { formatCount } from './resourceNoun';

/** `1,204 of 4,210 Pods`, or `10 of 500 sampled`. */
export function shareText(count: number, index: LabelIndex): string {
  const { coverage, resource, isExact } = index;
  if (isExact) return `${thousands(count)} of ${formatCount(coverage.total, resource.noun)}`;
  return `${partText(count, coverage.objects)} sampled`;
}

/** `1,204`, or `10 of 500 sampled`. */
export function shortShare(count: number, index: LabelIndex): string {
  return index.isExact ? thousands(count) : shareText(count, index);
}

/** `(7 Pods)`, or `(10 of 500 sampled Pods)`. A bare number would look like part of the value before it. */
export function inlayText(count: number, { coverage, resource, isExact }: LabelIndex): string {
  if (isExact) return `(${formatCount(count, resource.noun)})`;
  if (count === 0) return `(no sampled ${resource.noun.plural})`;
  const part = count === coverage.objects ? 'all' : partText(count, coverage.objects);
  return `(${part} sampled ${resource.noun.plural})`;
}

/** What a selector matches: `12 of 4,210 Pods in web`, `16 of a sample of 500 Pods in web`. */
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
  return `${thousands(count)} of ${sample}`;
}

export function placeText({ resource: { namespace, namespaced } }: LabelIndex): string {
  if (!namespaced) return '';
  return namespace === undefined ? ' in all namespaces' : ` in ${cellText(namespace)}`;
}

/** `10 of 500`, `none of 500`, `all 500`. */
function partText(count: number, objects: number): string {
  if (count === objects) return `all ${thousands(objects)}`;
  return `${count === 0 ? 'none' : thousands(count)} of ${thousands(objects)}`;
}

/** What the counts rest on. */
export function coverageText({ coverage, resource, isExact }: LabelIndex): string {
  const { objects, total, unreadable, startingPoints } = coverage;
  if (isExact) return `Counted over all ${formatCount(total, resource.noun)}.`;
  const read = `From a sample: ${thousands(objects)} of ${formatCount(total, resource.noun)}`;
  const where = startingPoints > 1 ? `read from ${startingPoints} places` : 'the first';
  const left = unreadable === 0 ? '' : `; ${thousands(unreadable)} could not be read`;
  return `${read}, ${where} in the order of their keys${left}. Adjacent objects are often alike, so the share among all may differ a lot.`;
}
