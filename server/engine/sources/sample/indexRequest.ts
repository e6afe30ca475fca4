import { customFieldTransform } from '#engine/kube/fields/fieldLabels';
import { findResource } from '#engine/kube/resources/resources';
import { resourceNoun } from '#engine/labelIndex/resourceNoun';
import type { IndexedResource } from '#engine/labelIndex/labelIndex';
import type { ListTarget } from '#engine/lists/targets/target';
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
  { name, groupResource, namespaced, fieldTransform, objectKind }: ListTarget,
  namespace: string,
  source: Pick<Source, 'etcd'>,
): IndexedResource {
  const kind = objectKind ?? findResource(name)?.resource.kind ?? '';
  return {
    noun: resourceNoun(kind, groupResource.resource),
    namespace: namespace === '' ? undefined : namespace,
    namespaced,
    // An API server's sample has only metadata, so other fields get no counts.
    fieldTransform: source.etcd ? fieldTransform : customFieldTransform(namespaced, []),
  };
}
