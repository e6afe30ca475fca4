import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { valueAt } from './jsonFields';

/**
 * When a deletion began, in ms since 1970. `markedAt` is the object's `deletionTimestamp`, which is
 * the end of its grace period.
 */
export function deletionStart(markedAt: number, object: JsonObject | undefined): number {
  const grace = valueAt(object, 'metadata', 'deletionGracePeriodSeconds');
  const start = new Date(markedAt - 1000 * (typeof grace === 'number' ? grace : 0)).getTime();

  // A grace period can be longer than any date reaches back.
  return Number.isNaN(start) ? markedAt : start;
}
