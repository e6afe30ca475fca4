/** Which sample describes which rows. */
import type { StoredKeys } from '#explain/cost/estimateModel';
import { hasSelector, type RequestShape } from '../count/requestShape';
import type { TallyRow } from '../count/row';

/** The samples by `sampleKey`. */
export type Samples = ReadonlyMap<string, StoredKeys>;

/** Whether a row's requests may differ in the values of their selectors, so that none stands for the others. */
export const hasManySelectors = ({ labelSelector, fieldSelector }: RequestShape): boolean =>
  labelSelector.includes('*') || fieldSelector.includes('*');

/** A key that is equal for lists that one sample describes, such as all pages of a list. */
export function sampleKey({ shape }: TallyRow, namespace: string): string {
  const { resource, labelSelector, fieldSelector, limit, resourceVersion } = shape;
  if (hasManySelectors(shape) || !hasSelector(shape)) return `${resource} ${namespace}`;

  // The watch cache ignores the limit of a list with resourceVersion=0.
  const sent = resourceVersion === '0' ? '0' : limit;
  return `${resource} ${namespace} ${sent} ${labelSelector}\n${fieldSelector}`;
}

/** What a sample says about a row. Without the row's selector, it knows only the range. */
export function sampleOf(
  samples: Samples,
  row: TallyRow,
  namespace: string,
): StoredKeys | undefined {
  const stored = samples.get(sampleKey(row, namespace));
  if (stored === undefined || !hasManySelectors(row.shape)) return stored;
  return { ...stored, matches: { kind: 'unknown' }, matchSizes: 'unknown' };
}
