/** Counts the objects of a resource by stored version and encryption key. Reads every value. */
import { utf8Lossy } from '#common/cluster/bytes';
import { qualifiedName } from '#common/cluster/groupResource';
import type { KeyValue } from '#engine/etcd/interfaces';
import { encryptionKeyOf } from '#engine/kube/decode/encoding';
import { DecodeError, TransformError } from '#engine/kube/decode/errors';
import { NameEndings } from '#engine/kube/decode/keyName';
import { decodeObject } from '#engine/kube/decode/object';
import { readByKey } from '#engine/kube/encryption/encryption';
import { metadataFields } from '#engine/kube/fields/selectableFields';
import { keyText } from '#engine/kube/print/keyText';
import {
  itemTypeOf,
  normalizeRoot,
  resourceOfOwner,
  resourceOfPrefix,
  rootBytes,
} from '#engine/kube/resources/resources';
import { readCrd, type StorageRead } from '#engine/lists/targets/definitions';
import { rangeOfPrefix, type StoredPrefix } from '#engine/lists/targets/discover';
import type { StoredForm } from '#engine/lists/targets/storedForm';
import { requireVersion } from '#engine/lists/targets/target';
import { readValuePages } from '#engine/store/reads/readPages';

export const MAX_NAMED_KEYS = 1000;
const MAX_PAGE = 5000;
/** OpenShift's own API servers store their resources here, under names without a group. */
export const OPENSHIFT_ROOT = '/openshift.io/';

/** Counts all keys, and names the first ones. */
export class NamedKeys {
  count = 0;
  readonly items: { readonly key: string; readonly reason: string }[] = [];

  add({ key }: KeyValue, reason: string): void {
    this.count++;
    if (this.count <= MAX_NAMED_KEYS) this.items.push({ key: keyText(key), reason });
  }
}

export interface StoredCount extends StoredForm {
  objects: number;
  /** Of those that were not decrypted. */
  readonly nameEndings: NameEndings;
}

export interface ResourceStorage {
  /** For an unknown resource, its prefix. */
  readonly resource: string;
  readonly isCustom: boolean;
  /** Undefined without a readable definition. */
  readonly storageVersion: string | undefined;
  readonly stored: readonly StoredCount[];
  readonly notInStorageVersion: NamedKeys;
  readonly unreadable: NamedKeys;
}

/**
 * Counts a prefix's objects by stored version and encryption key, and notes the unreadable ones.
 * Undefined if the prefix belongs to no resource, and has nothing encrypted.
 */
export async function countStorage(
  from: StorageRead,
  prefix: StoredPrefix,
  onPage: (resource: string) => void,
): Promise<ResourceStorage | undefined> {
  const { root, encryption } = from;
  const owner = prefix.isKey
    ? undefined
    : resourceOfOwner(resourceOfPrefix(utf8Lossy(prefix.prefix)));
  const { key: start, rangeEnd: end } = rangeOfPrefix(rootBytes(root), prefix);
  const resource = owner ? qualifiedName(owner) : keyText(start);
  const isCustom = owner?.custom ?? false;
  const versions = isCustom ? await definedVersions(from, resource) : [];
  const storageVersion = versions.find(({ storage }) => storage)?.apiVersion;
  const defined = new Set(versions.map(({ apiVersion }) => apiVersion));
  const fields = metadataFields(true);
  const itemType = owner && !isCustom ? itemTypeOf(owner) : undefined;
  const [notInStorageVersion, unreadable] = [new NamedKeys(), new NamedKeys()];

  const isOpenShift = normalizeRoot(root) === OPENSHIFT_ROOT;

  const checkVersion = (kv: KeyValue): string | undefined => {
    let apiVersion: string | undefined;
    try {
      const plain = readByKey({ root, encryption }, kv.value, kv.key);
      const object = decodeObject(plain, fields, itemType);
      apiVersion = object.apiVersion;
      if (storageVersion !== undefined && apiVersion !== storageVersion) {
        notInStorageVersion.add(kv, `stored as ${apiVersion}`);
      }

      requireVersion(object, defined);
    } catch (error) {
      if (!(error instanceof DecodeError || error instanceof TransformError)) throw error;

      // Without a resource and its group, we cannot tell which providers apply.
      if (owner === undefined || (isOpenShift && error instanceof TransformError)) return undefined;

      if (error instanceof DecodeError) unreadable.add(kv, error.message);

      // In these two cases, nothing suggests that the API server lacks the key too.
      else if (!['noConfig', 'kms'].includes(error.reason)) unreadable.add(kv, error.sentence);
    }

    return apiVersion;
  };

  const counts = new Map<string, StoredCount>();
  for await (const { kvs } of readValuePages({ ...from, start, end }, MAX_PAGE)) {
    for (const kv of kvs) {
      const key = encryptionKeyOf(kv.value, encryption?.keyNames);
      const form = { apiVersion: checkVersion(kv), encryption: key };
      const id = JSON.stringify(form);
      const count = counts.get(id) ?? { ...form, objects: 0, nameEndings: new NameEndings() };
      counts.set(id, count);
      count.objects++;
      if (key && !form.apiVersion) count.nameEndings.add(kv.value, key.provider, key.keyName);
    }

    onPage(resource);
  }

  const stored = [...counts.values()].sort((a, b) => b.objects - a.objects);
  if (!owner && !isOpenShift && stored.every((each) => each.encryption === undefined)) {
    return undefined;
  }

  return { resource, isCustom, storageVersion, stored, notInStorageVersion, unreadable };
}

async function definedVersions(
  from: StorageRead,
  resource: string,
): Promise<{ apiVersion: string; storage: boolean }[]> {
  try {
    const { group = '', versions = [] } = (await readCrd(from, resource)) ?? {};
    return versions.map(({ name, storage }) => ({ apiVersion: `${group}/${name}`, storage }));
  } catch (error) {
    if (error instanceof DecodeError) return [];

    throw error;
  }
}
