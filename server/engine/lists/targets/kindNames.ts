import { pluralKind } from '#engine/kube/resources/pluralKind';
import { kindOf, type ListTarget } from './target';

export function kindNames(
  target: Pick<ListTarget, 'kind' | 'name' | 'groupResource' | 'objectKind'>,
): { readonly one: string; readonly many: string } | undefined {
  if (target.kind !== 'objects') return undefined;

  const one = kindOf(target);
  if (one === '') return undefined;
  return { one, many: pluralKind(one, target.groupResource.resource) };
}
