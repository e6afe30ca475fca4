/** Reads whether an object is being deleted, and what holds it. */
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { listAt, textAt, valueAt } from './jsonFields';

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

/** The finalizers that hold an object. Undefined unless it is being deleted. `object` must be masked already. */
export function holdingFinalizers(object: JsonObject | undefined): string[] | undefined {
  if (textAt(object, 'metadata', 'deletionTimestamp') === '') return undefined;

  // A Namespace has more in its spec.
  const parts = textAt(object, 'kind') === 'Namespace' ? ['metadata', 'spec'] : ['metadata'];
  return parts
    .flatMap((part) => listAt(object, part, 'finalizers'))
    .filter((name) => typeof name === 'string');
}
