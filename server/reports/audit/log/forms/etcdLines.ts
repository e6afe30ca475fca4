/**
 * Reads etcd's warnings of slow requests and slow writes to disk: JSON, or the text of etcd 3.4.
 * Upstream: `etcdserver/txn/util.go` and `storage/wal/wal.go`.
 */
import { utf8, utf8Lossy } from '../../../../common/bytes';
import { discoverNextProbe, resourceOfPrefix } from '../../../../kube/resources/resources';
import { readEtcdOperation, readEtcdResult } from '../../../../kube/logLines/etcdLine';
import type { LoggedRequest } from '../loggedRequest';
import { textOf, unescapeText, type Fields } from './fields';
import { parseGoDuration, parseTime } from './times';

/** The verb of a slow write to disk. */
export const DISK_SYNC = 'fdatasync';

/** The verb of a range without values. */
export const KEYS_ONLY = 'keys';

const QUOTED = String.raw`"([^"\\]*(?:\\.[^"\\]*)*)"`;
const SLOW_REQUEST = new RegExp(
  String.raw`^[^"]*request ${QUOTED} with result ${QUOTED} took too long \(([^)]+)\)`,
);
const SLOW_SYNC = /^[^"]*sync duration of ([^\s,]+), expected less than/;
/** The first one, since a container runtime puts a time with a zone before etcd's own. */
const TIME = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)?/;

export function fromEtcdLine(line: string): LoggedRequest | undefined {
  const [, request = '', result = '', took] = SLOW_REQUEST.exec(line) ?? [];
  const sync = SLOW_SYNC.exec(line)?.[1];
  if (took === undefined && sync === undefined) return undefined;
  return fromEtcdJson({
    msg: took === undefined ? 'slow fdatasync' : 'apply request took too long',
    ts: TIME.exec(line)?.[0],
    took: took ?? sync,
    request: unescapeText(request),
    [result.startsWith('error:') ? 'error' : 'response']: result,
  });
}

export function fromEtcdJson(entry: Fields): LoggedRequest | undefined {
  const isSync = entry.msg === 'slow fdatasync';
  if (!isSync && entry.msg !== 'apply request took too long') return undefined;
  const endedAt = parseTime(entry.ts);
  return {
    ...(isSync ? { verb: DISK_SYNC, uri: '/wal' } : requestOf(textOf(entry.request))),
    id: '',
    stage: 'ResponseComplete',
    hasQuery: true,
    objectRef: undefined,
    user: '',
    agent: isSync ? 'etcd' : '',
    address: '',
    receivedAt: endedAt === undefined ? undefined : endedAt - (parseGoDuration(entry.took) ?? 0),
    stageAt: endedAt,
    code: entry.error === undefined ? 200 : 500,
    slowLog: 'etcd',
    returned: readEtcdResult(textOf(entry.response)),
  };
}

/** The request of the Kubernetes API that reads or writes the same keys. */
function requestOf(text: string): Pick<LoggedRequest, 'verb' | 'uri'> {
  const { verb = 'apply', key, prefix, limit } = readEtcdOperation(text);
  const uri =
    (key === undefined ? undefined : pathOf(prefix ?? key, prefix !== undefined)) ?? '/other';
  return { verb, uri: verb === 'list' && limit !== undefined ? `${uri}?limit=${limit}` : uri };
}

function pathOf(key: string, isPrefix: boolean): string | undefined {
  const root = /^\/[^/]+\//.exec(key)?.[0] ?? '/';
  const probe = discoverNextProbe(utf8(root), utf8(key));
  if (probe === undefined) return undefined;
  const prefix = utf8Lossy(probe.prefix);
  const owner = resourceOfPrefix(prefix);
  if (owner.type !== 'resource') return undefined;
  const { group, resource, versions } = owner.resource;
  const parts = key
    .slice(root.length + prefix.length)
    .split('/')
    .filter((part) => part !== '');
  const name = isPrefix ? [] : parts.splice(-1);
  return [
    group === '' ? '/api' : `/apis/${group}`,
    // A key does not show the version of a custom resource.
    versions[0] ?? 'v1',
    ...parts.slice(0, 1).map((namespace) => `namespaces/${namespace}`),
    resource,
    ...name,
  ].join('/');
}
