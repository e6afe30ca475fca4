/** Counts of a label index as text. The count of a sample is scaled up to all objects. */
import { cellText } from '#common/text/escape';
import { thousands } from '#common/text/numbers';
import { countRange } from '#common/text/countRange';
import { withDoubt } from '#common/text/sampleText';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import { formatCount } from '#engine/labelIndex/resourceNoun';

/** With fewer matches in a sample, an estimate may be wrong by a factor of ten. */
const MIN_MATCHES = 5;

/** Words an estimate from a sample, as `about 300` or `nearly all`. Undefined if the sample supports none. */
function estimateText(count: number, { coverage, isFair }: LabelIndex): string | undefined {
  if (!isFair || count < MIN_MATCHES || count >= coverage.objects) return undefined;

  const { likely, low, high, doubt } = withDoubt(countRange({ ...coverage, matched: count }));

  // Show only one digit of a doubtful estimate, unless rounding would leave the likely range.
  const rounded = (doubt ? [1, 2] : [2]).map((digits) => Number(likely.toPrecision(digits)));
  if (rounded.some((each) => each >= coverage.total) && !doubt) return 'nearly all';
  return `about ${thousands(rounded.find((each) => low <= each && each <= high) ?? likely)}`;
}

/** Words a count of matches without a noun: `1,204`; from a sample `about 300` or `3 of 500 sampled`. */
export function shortShare(count: number, index: LabelIndex): string {
  if (index.isExact) return thousands(count);

  const estimate = estimateText(count, index);
  if (estimate !== undefined) return estimate;

  const { objects } = index.coverage;
  const sampled = `${thousands(objects)} sampled`;
  if (count === objects) return `all ${sampled}`;
  if (count === 0) return `none of ${sampled}`;
  return `${thousands(count)} of ${sampled}`;
}

/** Words a count of matches: `1,204 of 4,210 Pods`; from a sample `about 300 Pods` or `3 of 500 sampled Pods`. */
export function matchShareText(count: number, index: LabelIndex): string {
  const all = index.isExact ? `of ${totalText(index)}` : index.resource.noun.plural;
  return `${shortShare(count, index)} ${all}`;
}

/** Whether a count says something about all objects. */
export function isCountKnown(count: number, index: LabelIndex): boolean {
  return index.isExact || estimateText(count, index) !== undefined;
}

const totalText = ({ coverage, resource }: LabelIndex): string =>
  formatCount(coverage.total, resource.noun);

/** The count for an inlay hint, such as `(7 Pods)`. A bare number would look like part of the value before it. */
export function inlayText(count: number, index: LabelIndex): string {
  return `(${countWithNoun(count, index)})`;
}

export const countWithNoun = (count: number, index: LabelIndex): string =>
  index.isExact ? formatCount(count, index.resource.noun) : matchShareText(count, index);

/** What a selector matches: `12 of 4,210 Pods in web`, `about 1,200 of 4,210 Pods in web`. */
export function matchText(count: number, index: LabelIndex): string {
  if (index.isExact) return exactText(count, index);

  if (index.isFair && !isCountKnown(count, index)) {
    return matchShareText(count, index) + placeText(index);
  }

  const share = estimateText(count, index) ?? 'an unknown number';
  return `${share} of ${totalText(index)}${placeText(index)}`;
}

/** The words for an exact count, such as `all 4,210 Pods` or `none of 4,210 Pods`. */
export function exactText(count: number, index: LabelIndex): string {
  const { total } = index.coverage;
  const place = placeText(index);
  if (total === 0) return `nothing: there are no ${missingObjects(index)}${place}`;
  if (count === total && total > 1) return `all ${totalText(index)}${place}`;
  return `${count === 0 ? 'none' : thousands(count)} of ${totalText(index)}${place}`;
}

/** Names the objects of an empty index. A custom resource gets its group, since another CRD may have the same kind. */
export const missingObjects = ({ resource }: LabelIndex): string =>
  resource.fullName ?? resource.noun.plural;

export function placeText({ resource: { namespace, namespaced } }: LabelIndex): string {
  if (!namespaced) return '';
  return namespace === undefined ? ' in all namespaces' : ` in ${cellText(namespace)}`;
}

export function coverageText(index: LabelIndex): string {
  const { objects, unreadable } = index.coverage;
  const left = unreadable === 0 ? '' : `; ${thousands(unreadable)} could not be read`;
  const read = `${thousands(objects)} of ${totalText(index)}${left}`;
  return index.isFair
    ? `Estimated from a sample of ${read}. Run the list for an exact count.`
    : `Read ${read}. They are not a random sample, so run the list to count the matches.`;
}
