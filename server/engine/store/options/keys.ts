/** Storage keys (rules K1 to K3). Upstream: `storage.PrepareKey`, `store.prepareKey`, `etcd3.New`. */
import { utf8 } from '#common/cluster/bytes';
import { goQuote } from '#common/go/goText';
import { normalizeRoot } from '#engine/kube/resources/resources';
import { StoreError } from '../errors';

function hasSegment(key: string, segment: string): boolean {
  return (
    key === segment ||
    key.startsWith(`${segment}/`) ||
    key.endsWith(`/${segment}`) ||
    key.includes(`/${segment}/`)
  );
}

const invalidKey = (message: string): StoreError => new StoreError({ code: 'invalidKey', message });

/**
 * Checks a storage path against its resource prefix and, for a recursive list, ends it in a slash.
 * The slash is added before the prefix is checked. Throws `StoreError` `invalidKey`.
 */
export function prepareKey(resourcePrefix: string, key: string, recursive: boolean): string {
  if (hasSegment(key, '..') || hasSegment(key, '.')) {
    throw invalidKey(`invalid key: ${goQuote(key)}`);
  }

  if (key === '' || key === '/') throw invalidKey(`empty key: ${goQuote(key)}`);

  const prepared = recursive && !key.endsWith('/') ? `${key}/` : key;
  if (!prepared.startsWith(resourcePrefix)) {
    const quoted = goQuote(resourcePrefix);
    throw invalidKey(`invalid key: ${goQuote(prepared)} lacks resource prefix: ${quoted}`);
  }

  return prepared;
}

/** The storage root with exactly one leading and one trailing slash, cleaned. */
export const storePathPrefix = (configured: string): string => normalizeRoot(configured);

/** Throws the error upstream's constructor gives for a resource prefix it cannot use. */
export function checkResourcePrefix(resourcePrefix: string): void {
  if (resourcePrefix === '') throw invalidKey('resourcePrefix cannot be empty');
  if (resourcePrefix === '/') throw invalidKey('resourcePrefix cannot be /');
  if (!resourcePrefix.startsWith('/')) throw invalidKey('resourcePrefix needs to start from /');
}

/** The etcd key of a prepared storage path, as text. */
export function etcdKeyText(pathPrefix: string, preparedKey: string): string {
  return pathPrefix + (preparedKey.startsWith('/') ? preparedKey.slice(1) : preparedKey);
}

export function etcdKey(pathPrefix: string, preparedKey: string): Uint8Array {
  return utf8(etcdKeyText(pathPrefix, preparedKey));
}

/** The etcd key of a storage path of this store. Throws as `prepareKey`. */
export function fullKey(
  {
    root,
    resourcePrefix,
    rawPrefix,
  }: {
    readonly root: string;
    readonly resourcePrefix: string;
    readonly rawPrefix?: Uint8Array | undefined;
  },
  key: string,
  recursive: boolean,
): Uint8Array {
  return rawPrefix ?? etcdKey(storePathPrefix(root), prepareKey(resourcePrefix, key, recursive));
}
