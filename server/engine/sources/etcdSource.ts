/** Lists with our own engine. A snapshot and the demo are read like any other etcd. */
import { concatBytes, prefixEnd, utf8, utf8Lossy, utf8Strict } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { qualifiedName } from '#common/cluster/groupResource';
import { silentLog } from '#common/process/log';
import { isEtcdError } from '#engine/etcd/errors';
import { createFeatureChecker } from '#engine/etcd/features';
import { BUILT_IN, rootBytes } from '#engine/kube/resources/resources';
import {
  findTarget,
  prepareList,
  storeConfig,
  withoutValues,
  type ListEngine,
  type NonObjectCounts,
  type PreparedList,
} from '#engine/lists/prepare';
import { createStoreMetrics } from '#engine/ownMetrics/storeMetrics';
import type { Cannot } from '#protocol/connections/sources';
import { isStoreError } from '#engine/store/errors';
import { createStore } from '#engine/store/list/list';
import { isUnfiltered } from '#engine/store/items/predicate';
import { readKeys } from '#engine/store/reads/readPages';
import { SpanReader } from '#engine/store/reads/spanChunks';
import { isTransient } from '#engine/store/watch/watchErrors';
import { definitionNames, MAX_CRDS, type StorageRead } from '#engine/lists/targets/definitions';
import { discoverPrefixes, type StoredPrefix } from '#engine/lists/targets/discover';
import { findNamespaceRanges, isOfWholeNamespace } from '#engine/lists/targets/namespaceRanges';
import { toDiscoveredResource } from '#engine/lists/targets/storedKeys';
import { checkTokenOnEtcd } from '#engine/lists/targets/tokenOnEtcd';
import { RecentLists } from './recentLists';
import {
  MAX_NAMESPACES,
  type EtcdAccess,
  type ListedObject,
  type ReadObject,
  type ResourceNames,
  type Source,
} from './source';
import { countResources } from './storedResources';

export interface EtcdSource extends Source {
  readonly etcd: EtcdAccess;
}

export function etcdSource(
  parts: Omit<EtcdAccess, 'definitions' | 'servedBuiltIns'>,
  cannot: Cannot = {},
): EtcdSource {
  const etcd: EtcdAccess = { definitions: new Map(), servedBuiltIns: new Set(), ...parts };
  const { reader, root, definitions, servedBuiltIns } = etcd;
  const storage = (signal: AbortSignal): StorageRead => ({ etcd: reader, root, signal });
  const recentLists = new RecentLists(systemClock);

  // A watch cache waits for its own check of the versions, so it cannot share this one.
  const progressSupport = createFeatureChecker(systemClock);
  return {
    cannot,
    etcd,
    snapshot: etcd.snapshot,
    root,
    definitions,
    servedBuiltIns,
    byteBudget: reader.byteBudget,
    findTarget: (request, options) => findTarget(request, etcd, options),
    prepare: (request, options) => prepareList(request, etcd, options),
    open: (list, { engine = plainEngine(), keysOnly: wantsKeys = false }) => {
      const nonObjects: NonObjectCounts = { values: 0, encoded: 0 };
      const config = storeConfig(list, etcd, engine, nonObjects);
      const keysOnly = wantsKeys && isUnfiltered(list.options.predicate);
      const listing = {
        ...(keysOnly ? withoutValues(config) : config),
        spans: spansOf(list, root),
      };
      const store = recentLists.track(createStore(listing));
      const reading = { etcd: reader, isSnapshot: etcd.snapshot !== undefined, keysOnly };
      return Promise.resolve({ ...reading, store, config, nonObjects, servedFrom: 'etcd' });
    },
    async *watch(list, options) {
      const { watchEtcd } = await import('./etcdWatch');
      const isSnapshot = cannot.changes !== undefined;
      if (!isSnapshot) void progressSupport.checkAll(reader, options.signal);
      const config = { ...storeConfig(list, etcd, plainEngine()), progressSupport };
      const mayReplay = recentLists.limitReplay(options.mayReplay);
      yield* watchEtcd(config, list, { ...options, mayReplay }, isSnapshot);
    },
    isTransient: (error) => isStoreError(error) && isTransient(error.cause),
    readObject: (object, signal) => readObject(storage(signal), object),
    describeServer: async (signal) => {
      const { describeStoredServer } = await import('./describe/describeStoredServer');
      return describeStoredServer({ ...storage(signal), encryption: etcd.encryption });
    },
    measureUsage: async (options) => {
      const { explainUsage } = await import('./usage/cause/explainUsage');
      const usage = await explainUsage(etcd, options);
      const { snapshot } = etcd;
      if (snapshot === undefined) return usage;

      const { findWriteTime } = await import('./snapshot/writeTime');
      const { revision } = await reader.status(reader.currentEndpoint, { signal: options.signal });
      const writeTime = await findWriteTime({ etcd }, options.signal);
      const dated = { ...usage, backup: { snapshot, revision: String(revision), writeTime } };

      // The damage may have taken the Namespace, or a CRD.
      const unknown = { missingNamespace: undefined, withoutCrd: undefined };
      return snapshot.damage ? { ...dated, isDamaged: true, ...unknown } : dated;
    },
    checkToken: (token, search, signal) => checkTokenOnEtcd(storage(signal), token, search),
    resources: (signal, options) => countResources(storage(signal), options),
    resourceNames: async (signal, onPartial) => {
      const onFound = onPartial && ((soFar: StoredPrefix[]) => onPartial(toResourceNames(soFar)));

      // These are only suggestions: a name that follows a cut still works when it is typed.
      const { prefixes } = await discoverPrefixes(reader, rootBytes(root), signal, onFound);
      return toResourceNames(prefixes);
    },
    definitionNames: (signal) => definitionNames(storage(signal), MAX_CRDS),
    namespaces: (signal) => readNamespaces(storage(signal)),
    close: () => reader.close(),
  };
}

function spansOf(list: PreparedList, root: string): SpanReader | undefined {
  if (!isOfWholeNamespace(list, root)) return undefined;

  const { keyPrefix, request } = list;
  return new SpanReader((etcd, signal) =>
    findNamespaceRanges({ etcd, signal }, keyPrefix, request.namespace),
  );
}

function plainEngine(): ListEngine {
  const gates = { etcdRangeStream: false, allowUnsafeMalformedObjectDeletion: false };
  const metrics = createStoreMetrics();
  return { clock: systemClock, log: silentLog, metrics, gates, guardUnlimitedReads: true };
}

/** Reads a listed object at its revision, or else at the latest: a list can stay open past the next compaction. */
async function readObject(
  { etcd, signal }: StorageRead,
  { key, revision }: ListedObject,
): Promise<ReadObject> {
  try {
    const { kvs } = await etcd.range({ key, revision }, { signal });
    return { stored: kvs[0], compacted: false };
  } catch (error) {
    if (!isEtcdError(error, 'compacted')) throw error;

    const { kvs } = await etcd.range({ key }, { signal });
    return { stored: kvs[0], compacted: true };
  }
}

function toResourceNames(prefixes: readonly StoredPrefix[]): ResourceNames {
  const storedPrefixes = new Set(prefixes.map(({ prefix }) => utf8Lossy(prefix)));
  const others = prefixes.flatMap((prefix) => toDiscoveredResource(prefix) ?? []);
  return {
    stored: new Set(BUILT_IN.filter(({ prefix }) => storedPrefixes.has(prefix)).map(qualifiedName)),
    others: new Map(others.map((resource) => [qualifiedName(resource), resource])),
  };
}

async function readNamespaces({ etcd, root, signal }: StorageRead): Promise<string[]> {
  const key = concatBytes(rootBytes(root), utf8('namespaces/'));
  const kvs = await readKeys({ etcd, start: key, end: prefixEnd(key), signal }, MAX_NAMESPACES);
  return kvs.flatMap((kv) => utf8Strict(kv.key.subarray(key.length)) ?? []);
}
