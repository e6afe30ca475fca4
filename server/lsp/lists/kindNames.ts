import { findResource } from '../../kube/resources/resources';
import type { KindNames } from '../../protocol/model';
import type { ListTarget } from '../../lists/targets/target';

/** `Pod` and `Pods`. Undefined for a prefix, and for a custom resource without a definition. */
export function kindNames(
  target: Pick<ListTarget, 'kind' | 'name' | 'groupResource' | 'objectKind'>,
): KindNames | undefined {
  if (target.kind !== 'objects') return undefined;
  const one = target.objectKind ?? findResource(target.name)?.resource.kind ?? '';
  if (one === '') return undefined;
  // The resource's name has the plural's spelling, and the kind has its capitals.
  const plural = target.groupResource.resource;
  let shared = 0;
  while (shared < one.length && one[shared]?.toLowerCase() === plural[shared]) shared++;
  return { one, many: one.slice(0, shared) + plural.slice(shared) };
}
