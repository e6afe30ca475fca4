/**
 * Finds out from the stored data which API server uses an etcd. kubeadm, kOps, RKE2 and Talos run it
 * as a Pod, which shows its version and flags. Elsewhere, a Node shows the oldest possible version.
 */
import { prefixEnd, concatBytes, startsWithBytes, utf8 } from '#common/cluster/bytes';
import { isEtcdError } from '#engine/etcd/errors';
import type { CallOptions, KeyValue } from '#engine/etcd/interfaces';
import { DecodeError, TransformError } from '#engine/kube/decode/errors';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { decodeObject } from '#engine/kube/decode/object';
import { readByKey } from '#engine/kube/encryption/encryption';
import { metadataFields } from '#engine/kube/fields/selectableFields';
import { compactJson } from '#engine/kube/print/json';
import { toPrintable } from '#engine/kube/print/printable';
import { rootBytes } from '#engine/kube/resources/resources';
import type { StorageRead } from '#engine/lists/targets/definitions';
import { textAt } from '#engine/lists/targets/jsonFields';
import type { ServerDescription } from '#engine/store/cache/versions/serverDescription';
import { isTransient } from '#engine/store/watch/watchErrors';
import { ImportError } from '../import/importedConnection';
import { describeManifest } from './describeManifest';

/** Control planes have up to five API servers, and a few more while machines are replaced. */
const MAX_PODS = 10n;
/** Every kube-apiserver writes this key when it first starts. */
const NODE_PORTS_KEY = 'ranges/servicenodeports';

/**
 * Describes the API server of an etcd, with at most three small requests. Empty if they are refused,
 * or their objects are unreadable. Throws `EtcdError` for an error that may pass.
 */
export async function describeStoredServer(from: StorageRead): Promise<ServerDescription> {
  try {
    const pods = await readBelow(from, 'pods/kube-system/kube-apiserver-', MAX_PODS);
    const servers = pods.flatMap((pod) => describePod(from, pod) ?? []);
    const server = oldestServer(servers);
    if (behavesLike(server) !== '') return server;
    if (pods.length === 0 && !(await hasNodePorts(from))) return { hasNoApiServer: true };

    // A Pod whose image has only a digest still shows the flags.
    return { ...server, ...(await readNodeVersion(from)) };
  } catch (error) {
    return ignoreRefusal(from, error);
  }
}

function ignoreRefusal({ signal }: StorageRead, error: unknown): ServerDescription {
  signal.throwIfAborted();
  if (isEtcdError(error) && !isTransient(error)) return {};

  throw error;
}

async function hasNodePorts(from: StorageRead): Promise<boolean> {
  const ports = { key: keyOf(from, NODE_PORTS_KEY), keysOnly: true };
  const { kvs } = await from.etcd.range(ports, callOptions(from));
  return kvs.length > 0;
}

async function readNodeVersion(from: StorageRead): Promise<ServerDescription> {
  try {
    const [node] = await readBelow(from, 'minions/', 1n);
    const kubelet = textAt(node && decode(from, node), 'status', 'nodeInfo', 'kubeletVersion');
    const minVersion = /^v?(1\.\d\d)\b/.exec(kubelet)?.[1];
    return minVersion === undefined ? {} : { minVersion };
  } catch (error) {
    return ignoreRefusal(from, error);
  }
}

/** A version rarely changes, so these reads need not wait for a leader. */
const callOptions = ({ signal }: StorageRead): CallOptions => ({ signal, serializable: true });

const keyOf = ({ root }: StorageRead, path: string): Uint8Array =>
  concatBytes(rootBytes(root), utf8(path));

async function readBelow(
  from: StorageRead,
  path: string,
  limit: bigint,
): Promise<readonly KeyValue[]> {
  const key = keyOf(from, path);

  // kine can end a range only with its directory. For another end, we would read all of that.
  const directory = keyOf(from, path.slice(0, path.lastIndexOf('/') + 1));
  const rangeEnd = prefixEnd(from.etcd.mayBeKine ? directory : key);
  const { kvs } = await from.etcd.range({ key, rangeEnd, limit }, callOptions(from));
  return kvs.filter((stored) => startsWithBytes(stored.key, key));
}

/** Undefined for an object that is damaged or cannot be decrypted. */
function decode(from: StorageRead, { key, value, modRevision }: KeyValue): JsonObject | undefined {
  const { root, encryption } = from;
  try {
    const object = decodeObject(readByKey({ root, encryption }, value, key), metadataFields(true));
    return toPrintable(object, { key, modRevision }).value;
  } catch (error) {
    if (error instanceof DecodeError || error instanceof TransformError) return undefined;

    throw error;
  }
}

/** Undefined for a Pod that is unreadable, or only has a similar name. */
function describePod(from: StorageRead, stored: KeyValue): ServerDescription | undefined {
  const pod = decode(from, stored);
  try {
    const server = pod && describeManifest(compactJson(pod));
    return server && Object.keys(server).length > 0 ? server : undefined;
  } catch (error) {
    if (error instanceof ImportError) return undefined;

    throw error;
  }
}

const behavesLike = ({ emulatedVersion, version }: ServerDescription): string =>
  (emulatedVersion ?? version ?? '').replace(/^v/, '');

/** During an upgrade, a list may reach any server. The oldest one reads the most from etcd. */
function oldestServer(servers: readonly ServerDescription[]): ServerDescription {
  const sorted = servers
    .filter((server) => behavesLike(server) !== '')
    .sort((a, b) => behavesLike(a).localeCompare(behavesLike(b), 'en', { numeric: true }));
  const [oldest, newest] = [sorted[0], sorted.at(-1)];
  if (oldest === undefined || newest === undefined) return servers[0] ?? {};

  const areAlike = behavesLike(oldest) === behavesLike(newest);
  return areAlike ? oldest : { ...oldest, newestVersion: behavesLike(newest) };
}
