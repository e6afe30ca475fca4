import { pluralKind } from '../../kube/resources/pluralKind';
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
  return { one, many: pluralKind(one, target.groupResource.resource) };
}
