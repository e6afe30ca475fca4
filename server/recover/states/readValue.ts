/** Decodes a stored state whole, or says why it cannot be created again. */
import type { KeyValue } from '#engine/etcd/interfaces';
import type { WantedForm } from '#engine/kube/convert/convert';
import { DecodeError, TransformError } from '#engine/kube/decode/errors';
import { isObject } from '#engine/kube/decode/jsonText';
import type { JsonObject, JsonValue } from '#engine/kube/decode/jsonValue';
import { decodeObject } from '#engine/kube/decode/object';
import { readByKey, type EncryptedStorage } from '#engine/kube/encryption/encryption';
import { metadataFields } from '#engine/kube/fields/selectableFields';
import { UNDECODED } from '#engine/kube/kinds/draft';
import { isMasked, toPrintable } from '#engine/kube/print/printable';
import { isSecret } from '#engine/kube/print/secrets';
import { itemTypeOf, type Resource } from '#engine/kube/resources/resources';
import { listAt, textAt } from '#engine/lists/targets/jsonFields';
import type { ListTarget } from '#engine/lists/targets/target';
import type { FoundObject } from '../found';

export type Content = Pick<FoundObject, 'kind' | 'value' | 'unreadable' | 'isSecret'>;

/** The resource that the user named, and the form in which its objects are printed. */
export type NamedResource = Pick<ListTarget, 'convert'> & { readonly form?: WantedForm };

export function readValue(
  { key, value: bytes, modRevision }: KeyValue,
  resource: Resource | undefined,
  storage: EncryptedStorage,
  { convert = (object) => object, form }: NamedResource = {},
): Content {
  try {
    const stored = convert(decodeObject(readByKey(storage, bytes, key), metadataFields(true)));
    const options = { ...form, key, modRevision, reveal: true };
    const { value, undecoded, damage } = toPrintable(stored, options);
    const known = { kind: stored.kind, isSecret: isSecret(stored) || isMasked(stored, key) };
    if (damage !== undefined) return { ...known, value: undefined, unreadable: 'damaged' };
    if (undecoded === 'unknown') return { ...known, value: undefined, unreadable: 'undecoded' };

    const version = textAt(value, 'apiVersion');
    if (
      resource?.custom === false &&
      version !== form?.apiVersion &&
      !isServed(version, resource)
    ) {
      return { ...known, value: undefined, unreadable: 'unconverted' };
    }

    return { ...known, value: undecoded ? (withoutRemovedFields(value) as JsonObject) : value };
  } catch (error) {
    if (!(error instanceof DecodeError || error instanceof TransformError)) throw error;

    const isEncrypted = error instanceof TransformError && !error.isCompression;
    return {
      kind: resource?.kind || (resource?.resource ?? ''),
      isSecret: resource?.resource === 'secrets',
      value: undefined,
      unreadable: isEncrypted ? 'encrypted' : 'damaged',
    };
  }
}

const isServed = (apiVersion: string, resource: Resource): boolean =>
  resource.versions.some(
    (version) => itemTypeOf({ ...resource, versions: [version] }).apiVersion === apiVersion,
  );

/** Drops the fields that only older releases had, as an API server does. */
function withoutRemovedFields(value: JsonValue): JsonValue {
  if (Array.isArray(value)) return listAt(value).map(withoutRemovedFields);
  if (!isObject(value)) return value;

  const kept = Object.entries(value).filter(
    ([name, each]) => name !== UNDECODED || !isObject(each),
  );
  return Object.fromEntries(kept.map(([name, each]) => [name, withoutRemovedFields(each)]));
}
