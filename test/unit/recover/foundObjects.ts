import { objectOf } from '#engine/kube/convert/edit';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import type { FoundObject } from '#recover/found';

/** An object of the namespace `shop`, as `findObjects` gives it. */
export function found(
  kind: string,
  name: string,
  body: JsonObject = {},
  rest: Partial<FoundObject> = {},
): FoundObject {
  const namespace =
    rest.namespace ?? (['Namespace', 'PersistentVolume'].includes(kind) ? '' : 'shop');
  const metadata = { name, ...(namespace && { namespace }), ...objectOf(body['metadata']) };
  return {
    group: '',
    resource: `${kind.toLowerCase()}s`,
    kind,
    namespace,
    name,
    isCustom: false,
    reason: 'namespace',
    value: { kind, ...body, metadata },
    isSecret: kind === 'Secret',
    revision: 7,
    ...rest,
  };
}
