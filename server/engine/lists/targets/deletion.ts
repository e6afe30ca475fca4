/** Reads whether an object is being deleted, and what holds it. */
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { listAt, textAt } from './jsonFields';

/** The finalizers that hold an object. Undefined unless it is being deleted. `object` must be masked already. */
export function holdingFinalizers(object: JsonObject | undefined): string[] | undefined {
  if (textAt(object, 'metadata', 'deletionTimestamp') === '') return undefined;

  // A Namespace has more in its spec.
  const parts = textAt(object, 'kind') === 'Namespace' ? ['metadata', 'spec'] : ['metadata'];
  return parts
    .flatMap((part) => listAt(object, part, 'finalizers'))
    .filter((name) => typeof name === 'string');
}
