/** Turns a list request into engine options. */
import type { Clock } from '#common/time/clock';
import type { Log } from '#common/process/log';
import type { EtcdReader } from '#engine/etcd/interfaces';
import { detectEncoding } from '#engine/kube/decode/encoding';
import type { Encryption } from '#engine/kube/encryption/encryption';
import { TextSearch } from '#engine/kube/search/textSearch';
import { pathSegmentNameErrors } from '#engine/kube/selectors/index';
import type { StoreMetrics } from '#engine/ownMetrics/storeMetrics';
import type { FeatureGates, ListOptions, StreamSupport } from '#engine/store/interfaces';
import { etcdKey, prepareKey, storePathPrefix } from '#engine/store/options/keys';
import type { StoreConfig } from '#engine/store/list/list';
import { narrowedOptions } from '#engine/store/options/narrow';
import { isUnfiltered } from '#engine/store/items/predicate';
import { storedCatalog } from './targets/catalog';
import type { Crd } from './targets/crd';
import { decryptedTarget } from './targets/decryptedTarget';
import { withKeyNamespaces } from './targets/keyNamespaces';
import { definitionName } from './targets/matchCrds';
import { resolveResource } from './targets/resolveResource';
import {
  prefixTarget,
  allowingDamage,
  wantedForm,
  type ListTarget,
  type StoredValue,
} from './targets/target';
import { RequestError } from './errors';
import type { ListNotice } from './notices';
import {
  isPrefix,
  namespaceAsSelector,
  optionProblems,
  parseFilters,
  parseShard,
  type ListRequest,
} from './request';
import type { Lookup } from './targets/lookup';

/** An open connection, and the resources that earlier lists looked up. */
export interface ListConnection {
  readonly reader: EtcdReader;
  /** Storage root, such as `/registry`. */
  readonly root: string;
  readonly encryption: Encryption | undefined;
  readonly features: StreamSupport;
  /** Definitions of custom resources that were read, by `PLURAL.GROUP`. */
  readonly definitions: Map<string, Crd>;
  /** Optional built-in resources that this cluster serves. */
  readonly servedBuiltIns: Set<string>;
  /** Whether another file now has the path of the open snapshot. */
  readonly isReplaced?: (() => Promise<boolean>) | undefined;
}

export interface PrepareOptions {
  readonly signal: AbortSignal;
  readonly notice: (notice: ListNotice) => void;
  /** Fail on objects that cannot be decrypted; otherwise list them by etcd key. */
  readonly needsContent?: boolean;
  /** The resource's own columns are shown. An API server needs one more request for them. */
  readonly needsColumns?: boolean;
  /** Return an object even if only its metadata can be read. */
  readonly allowDamaged?: boolean;
}

export interface PreparedList {
  readonly request: ListRequest;
  readonly target: ListTarget;
  readonly options: ListOptions;
  /** The list's prefix in etcd, to which its tokens are relative. */
  readonly keyPrefix: Uint8Array;
}

/** Checks a request, and finds its resource and keys. May read custom resources' definitions. Throws `RequestError`. */
export async function prepareList(
  request: ListRequest,
  connection: ListConnection,
  options: PrepareOptions,
): Promise<PreparedList> {
  checkListRequest(request);
  if (request.continueToken === '' && (await connection.isReplaced?.())) {
    options.notice({ kind: 'snapshotReplaced' });
  }

  const found = await findTarget(request, connection, options);

  // A search counts the objects that it cannot decrypt, and returns none of them.
  const needsContent = options.needsContent === true && !request.contains;
  const target = decryptedTarget(found, connection, needsContent);
  return listForTarget(request, options.allowDamaged === true ? allowingDamage(target) : target);
}

/**
 * Checks what does not depend on the resource, in the API server's order. Throws `RequestError`.
 */
export function checkListRequest(request: ListRequest): void {
  parseFilters(request);
  const problems = optionProblems(request);
  if (problems.length > 0) throw new RequestError({ kind: 'options', problems });
}

export function findTarget(
  request: Pick<ListRequest, 'resource' | 'namespace'>,
  { reader: etcd, root, encryption, definitions, servedBuiltIns }: ListConnection,
  { signal, notice }: Pick<PrepareOptions, 'signal' | 'notice'>,
): Promise<ListTarget> {
  return resolveTarget(request, {
    catalog: storedCatalog({ etcd, root, encryption, signal }),
    root,
    servedBuiltIns,
    known: definitions.values(),
    onDefinition: (definition) => definitions.set(definitionName(definition), definition),
    notice,
  });
}

/** Finds the resource or key prefix that a request names, in any catalog. Throws `RequestError` and `TargetError`. */
export async function resolveTarget(
  request: Pick<ListRequest, 'resource' | 'namespace' | 'isNamespaceAssumed'>,
  lookup: Omit<Lookup, 'notice'> & Pick<PrepareOptions, 'notice'>,
): Promise<ListTarget> {
  const { resource: word, namespace, isNamespaceAssumed } = request;
  if (word === '') throw new RequestError({ kind: 'noResource' });

  // "/" alone is a valid prefix.
  const isBlankPrefix = word !== '/' && /^[/\s]*$/.test(word);
  if (isBlankPrefix) throw new RequestError({ kind: 'emptyPrefix' });
  if (isPrefix({ resource: word })) return prefixTarget(word, lookup.root);

  const target = await resolveResource(word, lookup);
  if (!target.namespaced && namespace !== '' && !isNamespaceAssumed) {
    lookup.notice({ kind: 'notNamespaced', name: target.name });
  }

  return target;
}

/**
 * Prepares a list whose target is already resolved. Throws `RequestError`, and `StoreError` for an
 * invalid key.
 */
export function listForTarget(request: ListRequest, target: ListTarget): PreparedList {
  if (target.kind === 'values' && request.namespace !== '') return listInNamespace(request, target);

  const options = listOptions(request, target);
  return { request, target, options, keyPrefix: keyPrefixOf(target, options.key) };
}

/** Prepares a list of a key prefix in one namespace, which becomes a field selector. */
function listInNamespace(request: ListRequest, target: ListTarget): PreparedList {
  const selecting = namespaceAsSelector(request);

  // Other selectors need the object itself.
  const keysSuffice =
    !request.shardSelector && isUnfiltered(parseFilters(request, target.fieldTransform));
  return { ...listForTarget(selecting, keysSuffice ? withKeyNamespaces(target) : target), request };
}

/** Builds the store's options for a key prefix, for a resource, or for one named object. */
function listOptions(request: ListRequest, target: ListTarget): ListOptions {
  const { name, namespace, limit, continueToken } = request;
  const { resourceVersion, resourceVersionMatch } = request;
  const version = { resourceVersion, resourceVersionMatch };
  const { contains, resource } = request;
  const predicate = {
    ...parseFilters(request, target.fieldTransform),
    shard: parseShard(request),
    ...(contains ? { search: new TextSearch(contains, wantedForm(resource, target)) } : {}),
    limit,
    continueToken,
  };
  const { path: resourcePath, namespaced } = target;
  if (target.kind === 'values') {
    const { rawPrefix, isOutsideRoot = false } = target;
    const isRaw = rawPrefix !== undefined;
    return { key: resourcePath, recursive: true, isRaw, isOutsideRoot, predicate, ...version };
  }

  if (name === undefined) {
    return narrowedOptions({ resourcePath, namespaced, namespace, predicate }, version);
  }

  const unlimited = { ...predicate, limit: 0n };
  return {
    key: objectPath(target, namespace, name),
    recursive: false,
    predicate: unlimited,
    ...version,
  };
}

function objectPath(target: ListTarget, namespace: string, name: string): string {
  const reason = pathSegmentNameErrors(name)[0];
  if (reason !== undefined) throw new RequestError({ kind: 'invalidName', name, reason });
  if (!target.namespaced) return `${target.path}/${name}`;
  if (namespace !== '') return `${target.path}/${namespace}/${name}`;

  throw new RequestError({ kind: 'noNamespace', resource: target.name, name });
}

/** The etcd key prefix of a target, or of the storage path `key` in it. Throws `StoreError` `invalidKey`. */
export const keyPrefixOf = (target: ListTarget, key = target.path): Uint8Array =>
  target.rawPrefix ?? etcdKey(storePathPrefix(target.root), prepareKey(target.path, key, true));

/** Shared by all lists of a process. */
export interface ListEngine {
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: StoreMetrics;
  readonly gates: FeatureGates;
  /** Count the keys before a list without a limit is read, and refuse one above the byte budget. */
  readonly guardUnlimitedReads: boolean;
}

/** Counts values that are not objects, so no selector matches them. */
export interface NonObjectCounts {
  values: number;
  /** How many of these values are encrypted or CBOR. */
  encoded: number;
}

/** Configures the store that serves the list. Its decoder updates `nonObjects`. */
export function storeConfig(
  { target, options }: PreparedList,
  { reader, features }: Pick<ListConnection, 'reader' | 'features'>,
  engine: ListEngine,
  nonObjects: NonObjectCounts = { values: 0, encoded: 0 },
): StoreConfig<StoredValue> {
  const onNonObject = ({ value }: StoredValue): void => {
    nonObjects.values++;
    const { kind } = detectEncoding(value);
    if (kind === 'encrypted' || kind === 'cbor') nonObjects.encoded++;
  };

  return {
    ...engine,
    etcd: reader,
    streamSupport: features,
    root: target.root,
    resourcePrefix: target.path,
    rawPrefix: target.rawPrefix,
    groupResource: target.groupResource,
    decoder: target.decoder({
      readsFields: options.predicate.field?.empty() === false,
      onNonObject,
    }),
  };
}

/** Makes a store read only keys, so that its rows have no objects. Use it only for a list without a filter. */
export function withoutValues(config: StoreConfig<StoredValue>): StoreConfig<StoredValue> {
  const decoder: StoreConfig<StoredValue>['decoder'] = {
    transform: (value) => value,
    decode: (value) => ({ object: undefined, value }),
    attributes: (stored) => config.decoder.attributes(stored),
  };
  return { ...config, decoder, keysOnly: true };
}
