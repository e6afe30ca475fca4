/** Reads the request in the first line of a trace. */
import {
  isStorageTrace,
  readTraceFields,
  traceKindOf,
  type TraceLine,
} from '#engine/kube/logLines/traceLine';
import type { LoggedRequest } from '../loggedRequest';
import { requestOfUri } from './pathRef';
import { parseGoDuration, parseTime } from './times';

/** Reads a request from a trace's first line. `path` replaces its URL. The verb is empty if the line lacks it. */
export function fromTraceHeader(header: TraceLine, path?: string): LoggedRequest {
  const fields = readTraceFields(header.text);
  const name = header.title ?? header.step ?? '';
  const kind = traceKindOf(name);

  // A watch has the method GET, and its query is not logged.
  const stated = kind?.verb === 'watch' ? undefined : (fields.get('verb') ?? fields.get('method'));
  const method = stated || kind?.verb || '';
  const { verb, uri, objectRef } = requestOfUri(method, path ?? fields.get('url') ?? '');
  const receivedAt = parseTime(header.startedAt);
  const ms = parseGoDuration(header.total);
  return {
    id: fields.get('audit-id') ?? '',
    stage: 'ResponseComplete',
    verb,
    uri,
    hasQuery: false,
    objectRef,
    user: '',
    agent: fields.get('user-agent') ?? '',
    address: fields.get('client') ?? '',
    isOwn: isOwnTrace(name, fields),
    receivedAt,
    stageAt: receivedAt === undefined || ms === undefined ? undefined : receivedAt + ms,
    code: undefined,
    slowLog: 'trace',
  };
}

function isOwnTrace(name: string, fields: ReadonlyMap<string, string>): boolean {
  // The watch cache fills itself as an informer does.
  if (name.startsWith('Reflector ')) {
    return fields.get('name')?.startsWith('storage/cacher.go:') === true;
  }

  // The server gives each client's request an audit ID, even if it keeps no audit log.
  return fields.get('audit-id') === '' && isStorageTrace(name);
}
