/**
 * Lists that use a cache index. Objects outside the index count neither as fetched nor as
 * remaining. Upstream: `Indexers` of `pkg/registry/core/pod`, `GetByIndexSnapshot` in
 * `pkg/storage/cacher/store`.
 */
import { TransformError } from '../../kube/decode/errors';
import type { GroupResource, ItemDecoder, ListItem, Predicate } from '../interfaces';
import { matcherIndex } from '../predicate';
import { readAttributes, type CachedItem } from './cachedItem';
import { YieldingLoop, type LoopParts } from './yieldingLoop';

export interface IndexedItems<T> {
  readonly items: readonly CachedItem<T>[];
  /** The index's name in metrics; empty for none. */
  readonly index: string;
}

/** Only Pods and ResourceSlices have an index, by node name. */
export function indexFieldsOf({ group, resource }: GroupResource): readonly string[] {
  const isIndexed = ['/pods', 'resource.k8s.io/resourceslices'].includes(`${group}/${resource}`);
  return isIndexed ? ['spec.nodeName'] : [];
}

export interface IndexAsk<T> extends LoopParts {
  readonly decoder: Pick<ItemDecoder<T>, 'attributes'>;
  readonly predicate: Pick<Predicate, 'label' | 'field'>;
  /** The resource's indexed fields. */
  readonly indexFields: readonly string[];
}

/** Narrows a range by the first indexed field that the selector pins. Yields to the event loop. */
export async function byIndex<T>(
  ask: IndexAsk<T>,
  items: readonly CachedItem<T>[],
): Promise<IndexedItems<T>> {
  const { decoder, predicate, indexFields } = ask;
  const { label, field } = predicate;
  const [match] = matcherIndex({ label, field, indexFields, indexLabels: [], namespace: '' });
  if (match === undefined) return { items, index: '' };
  const name = match.index.slice('f:'.length);
  const found: CachedItem<T>[] = [];
  const loop = new YieldingLoop(ask);
  const valueIn = ({ object }: ListItem<T>): string | undefined => valueOf(decoder, object, name);
  for (const item of items) {
    if (readAttributes(item, valueIn) === match.value) found.push(item);
    if (loop.shouldYield()) await loop.yield();
  }
  return { items: found, index: match.index };
}

/** Undefined where the fields cannot be read. */
function valueOf<T>(
  decoder: Pick<ItemDecoder<T>, 'attributes'>,
  object: T,
  name: string,
): string | undefined {
  try {
    return decoder.attributes(object).fields.get(name) ?? '';
  } catch (error) {
    if (error instanceof TransformError) throw error;
    return undefined;
  }
}
