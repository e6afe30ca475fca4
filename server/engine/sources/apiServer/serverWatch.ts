/** One watch request to an API server, which sends one JSON event on each line. */
import { text } from 'node:stream/consumers';
import { maskMessage } from '#common/secrets/maskSecrets';
import { cellText } from '#common/text/escape';
import type { Clock } from '#common/time/clock';
import type { JsonValue } from '#engine/kube/decode/jsonValue';
import { wholeList } from '#engine/lists/followList';
import type { PreparedList } from '#engine/lists/prepare';
import { listAt, textAt, valueAt } from '#engine/lists/targets/jsonFields';
import type { StoredValue } from '#engine/lists/targets/target';
import { API_SERVER_PING_MS, unlessHung } from '#engine/store/watch/watchHangs';
import type { ListWatchEvent, ListWatchOptions } from '#engine/store/watch/watchList';
import { getJson, isGet, parseReply, requestPath } from './apiPath';
import { listError } from './apiServerStore';
import { requireObject } from './replyForms';
import {
  ClusterError,
  KubeconfigChangedError,
  MayLogInError,
  refusesCertificate,
  StatusError,
} from './client/errors';
import type { GetPath } from './client/kubectl';
import { resourceVersionOf, servedItem } from './servedItem';

const WATCH_SECONDS = 300;
/** The server should have ended the watch by now, so its connection is dead. */
const MAX_SILENT_PINGS = (WATCH_SECONDS * 1000) / API_SERVER_PING_MS + 1;
/** Pings come sooner, so the wall clock moves this far between two only if our process did not run. */
const SLEEP_MS = 3 * API_SERVER_PING_MS;

export interface WatchedServer {
  readonly get: GetPath;
  /** Starts no login. */
  readonly getWithOldLogin: GetPath;
  readonly clock: Clock;
}

export async function* watchServer(
  server: WatchedServer,
  list: PreparedList,
  options: ListWatchOptions,
  byteBudget: number,
): AsyncGenerator<ListWatchEvent<StoredValue>, void> {
  try {
    const resourceVersion = String(await startRevision(server.get, list, options.afterRevision));
    const listPath = requestPath(list.target, {
      ...wholeList(list).request,
      limit: 0n,
      resourceVersion,
    });
    const path = `${listPath}&watch=true&allowWatchBookmarks=true&timeoutSeconds=${WATCH_SECONDS}`;
    for await (const line of readLines(server, path, options, byteBudget)) {
      const event = parseEvent(parseReply(line, path), list, path);
      if (event.type !== 'BOOKMARK') options.onRead?.(Buffer.byteLength(line), true);
      yield event;
    }
  } catch (error) {
    throw error instanceof StatusError ? listError(error, list, '') : error;
  }
}

/** Chooses the revision to watch from. A get returns that of the object's last change, which may have long expired. */
async function startRevision(get: GetPath, list: PreparedList, known: bigint): Promise<bigint> {
  if (!isGet(list.request)) return known;

  const reply = await getJson(get, requestPath(list.target, wholeList(list).request));
  const isUnchanged = listAt(reply, 'items').some((item) => resourceVersionOf(item) === known);
  return isUnchanged ? resourceVersionOf(reply) : known;
}

/** Yields the lines of a watch's reply. Drops a last line that was cut off: the next watch sends it again. */
async function* readLines(
  { get, getWithOldLogin, clock }: WatchedServer,
  path: string,
  { onOpened }: ListWatchOptions,
  byteBudget: number,
): AsyncGenerator<string, void> {
  const stop = new AbortController();
  let isOpen = false;
  let silentPings = 0;
  let awakeAt = clock.now();
  const onStream = (): void => {
    isOpen = true;
    awakeAt = clock.now();
    onOpened?.();
  };

  const ping = async (): Promise<void> => {
    // Until the watch is open, the request's own timeout applies, and a login may take its time.
    if (!isOpen) return;

    // After a sleep, the ping may get a new connection, which says nothing about that of the watch.
    if (clock.now() - awakeAt > SLEEP_MS) {
      throw new ClusterError('the computer may have slept', { kind: 'unreachable' });
    }

    awakeAt = clock.now();

    silentPings++;
    const isOverdue = silentPings > MAX_SILENT_PINGS;
    if (!isOverdue && (await answers(getWithOldLogin))) return;

    throw new ClusterError('the API server stopped answering', { kind: 'unreachable' });
  };

  const pieces = get(path, { signal: stop.signal, onStream })[Symbol.asyncIterator]();
  let unfinished = '';
  try {
    for (;;) {
      // The time that our reader takes is no sleep.
      awakeAt = clock.now();
      const piece = await unlessHung(pieces.next(), API_SERVER_PING_MS, ping);
      if (piece.done === true) return;

      silentPings = 0;
      const [first = '', ...others] = piece.value.split('\n');
      const lines = [unfinished + first, ...others];
      unfinished = lines.pop() ?? '';
      yield* lines.filter((line) => line !== '');
      if (unfinished.length > byteBudget) {
        throw new ClusterError('a watch event is larger than the byte budget', {
          kind: 'overBudget',
        });
      }
    }
  } finally {
    stop.abort();
    await pieces.return?.();
  }
}

/**
 * Pings the API server, and returns false if the watch must be dead. The ping keeps its old
 * connection, which dies with the watch's when the network changes.
 */
const answers = (get: GetPath): Promise<boolean> =>
  text(get('/version', { silenceMs: API_SERVER_PING_MS, connection: 0 })).then(
    () => true,
    (error: unknown) => !showsOutage(error),
  );

function showsOutage(error: unknown): boolean {
  // A changed kubeconfig stops the ping before it is sent, which says nothing about the server.
  if (error instanceof KubeconfigChangedError) return false;

  // Not sent either. kubectl checks its own HTTP/2 connection, and ends after 45 s of silence.
  if (error instanceof MayLogInError) return false;

  // Only a server that lives can refuse the old credentials: with a 401, or in the TLS handshake.
  if (error instanceof StatusError) return error.status >= 500;
  return !refusesCertificate(error);
}

function parseEvent(
  event: JsonValue,
  { target }: PreparedList,
  path: string,
): ListWatchEvent<StoredValue> {
  const type = textAt(event, 'type');
  const object = valueAt(event, 'object') ?? null;
  if (type === 'BOOKMARK') return { type, revision: resourceVersionOf(object) };

  if (type === 'ADDED' || type === 'MODIFIED' || type === 'DELETED') {
    return { type, item: servedItem(requireObject(object, path), target) };
  }

  if (type !== 'ERROR') throw new ClusterError(`the reply to ${cellText(path)} is not a watch`);

  const upstream = cellText(maskMessage(textAt(object, 'message')));
  throw new StatusError(`the API server ended the watch: ${upstream}`, {
    status: Number(valueAt(object, 'code')),
    reason: cellText(textAt(object, 'reason')),
    upstream,
    continueToken: '',
  });
}
