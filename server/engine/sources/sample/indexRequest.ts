import { customFieldTransform } from '#engine/kube/fields/fieldLabels';
import { resourceNoun } from '#engine/labelIndex/resourceNoun';
import type { IndexedResource } from '#engine/labelIndex/labelIndex';
import { kindOf, type ListTarget } from '#engine/lists/targets/target';
import type { SampleShape } from '#engine/samples/sampleRange';
import type { Source } from '../source';

export interface IndexRequest {
  readonly target: ListTarget;
  readonly resource: IndexedResource;
  readonly size: Pick<SampleShape, 'objects' | 'exactUpTo'> & Partial<SampleShape>;
  readonly signal: AbortSignal;
  /** Called with the number of keys of each reply. */
  readonly onExamined: (keys: number) => void;
}

export function indexedResource(
  target: ListTarget,
  namespace: string,
  source: Pick<Source, 'etcd'>,
): IndexedResource {
  const { groupResource, namespaced, fieldTransform } = target;
  return {
    noun: resourceNoun(kindOf(target), groupResource.resource),
    fullName: target.objectKind === undefined ? undefined : target.name,
    namespace: namespace === '' ? undefined : namespace,
    namespaced,
    // An API server's sample has only metadata, so other fields get no counts.
    fieldTransform: source.etcd ? fieldTransform : customFieldTransform(namespaced, []),
  };
}
