/** Answers a get, a list or a watch. */
import { systemClock } from '#common/time/clock';
import { goQuote } from '#common/go/goText';
import { Turns } from '#common/time/turns';
import { MAX_TIMER_MS } from '#engine/etcd/limits';
import { DecodeError } from '#engine/kube/decode/errors';
import { compactJson } from '#engine/kube/print/json';
import { keyText } from '#engine/kube/print/keyText';
import { NotFoundError } from '#engine/lists/errors';
import type { ListNotice } from '#engine/lists/notices';
import type { PreparedList } from '#engine/lists/prepare';
import { runList, type ListHandlers, type Page } from '#engine/lists/run';
import { emptyRootSentence } from '#engine/notices/requestFailures';
import { unreadableReason } from '#engine/notices/storeFailures';
import type { EtcdSource } from '#engine/sources/etcdSource';
import { asError, type UnreadableObject } from '#engine/store/errors';
import type { Receipt, RequestRecord } from '#engine/store/interfaces';
import { itemError } from '#engine/store/items/itemErrors';
import { parseRequestedVersion } from '#engine/store/options/resourceVersion';
import type { FeedOptions } from '#engine/store/watch/watchInterfaces';
import type { WatchQuery } from './apiRequest';
import type { ServeOptions } from './model';
import type { Reply } from './reply';
import type { Item, ReplyBody } from './replyBody';
import { StatusError, toStatusError } from './status';

export interface Read extends Pick<ServeOptions, 'engine' | 'remedies'> {
  readonly source: EtcdSource;
  readonly list: PreparedList;
  readonly body: ReplyBody;
  readonly reply: Reply;
  readonly notice: (notice: ListNotice) => void;
  readonly report: (receipt: Receipt, error: Error | undefined) => void;
}

export async function sendObject(read: Read): Promise<void> {
  try {
    await writeItems(read, (text) => `${text}\n`);
  } catch (error) {
    if (!(error instanceof NotFoundError)) throw error;

    const { group, resource: kind } = read.list.target.groupResource;
    const details = { name: error.object, ...(group && { group }), kind };
    throw new StatusError(404, `${error.resource} ${goQuote(error.object)} not found`, { details });
  }

  await read.reply.flush();
}

export async function sendList(read: Read): Promise<void> {
  const { reply, body } = read;
  await reply.write(body.listStart());
  let isFirst = true;
  const page = await writeItems(read, (text) => {
    const separated = isFirst ? text : `,${text}`;
    isFirst = false;
    return separated;
  });
  await reply.write(`${body.listEnd(page, read.list.options.predicate.shard)}\n`);
  await reply.flush();
}

const eventLine = (type: string, object: string): string =>
  `{"type":"${type}","object":${object}}\n`;

const INITIAL_EVENTS_END = { annotations: { 'k8s.io/initial-events-end': 'true' } };

/** Sends the initial events, if any. Returns the revision that the changes follow. */
export async function beginWatch(read: Read, watch: WatchQuery): Promise<bigint> {
  const { source, list, reply, body } = read;
  let revision = parseRequestedVersion(list.request.resourceVersion);
  if (watch.sendsInitialEvents) {
    revision = (await writeItems(read, (text) => eventLine('ADDED', text))).resourceVersion;
    if (watch.sendsBookmarks) {
      await reply.write(eventLine('BOOKMARK', body.bookmark(revision, INITIAL_EVENTS_END)));
    }
  } else if (revision === 0n) {
    // Watch from now on. Any read returns etcd's current revision.
    ({ revision } = await source.etcd.reader.range(
      { key: list.keyPrefix },
      { signal: reply.signal },
    ));
  }

  await reply.flush();
  return revision;
}

export async function sendChanges(
  read: Read,
  watch: WatchQuery,
  afterRevision: bigint,
): Promise<void> {
  const { source, list, reply, body, remedies } = read;
  const { signal } = reply;

  // A timeout of 0 means none.
  const timeoutMs = Math.min(watch.timeoutSeconds * 1000 || Infinity, MAX_TIMER_MS);
  const timeout = setTimeout(() => reply.end(), Math.max(timeoutMs, 0));
  const onUnreadable = list.request.skipUnreadable ? warnSkipped.bind(undefined, read) : undefined;
  const options = { afterRevision, signal, onUnreadable, ...resumeOnce() };
  try {
    for await (const event of source.watch(list, options)) {
      const isBookmark = event.type === 'BOOKMARK';
      if (isBookmark && !watch.sendsBookmarks) continue;

      const text = isBookmark ? body.bookmark(event.revision) : itemText(read, event.item);
      if (text !== undefined) await reply.write(eventLine(event.type, text));
    }
  } catch (error) {
    await reply.write(eventLine('ERROR', compactJson(toStatusError(error, remedies).body)));
  } finally {
    clearTimeout(timeout);
  }
}

/** Fails a watch that the first attempt cannot resume: a client takes silence for "no changes". */
function resumeOnce(): Pick<FeedOptions, 'onOpened' | 'onInterrupted'> {
  let isBroken = false;
  return {
    onOpened: () => (isBroken = false),
    onInterrupted: ({ error }) => {
      if (isBroken) throw error;

      isBroken = true;
    },
  };
}

/** Runs the list, writes each object to the reply, and returns the last page. */
async function writeItems(read: Read, frame: (text: string) => string): Promise<Page> {
  const { source, list, reply, engine, notice } = read;
  const { signal } = reply;
  const requests: RequestRecord[] = [];
  const turns = new Turns(systemClock);
  const handlers: ListHandlers = {
    notice,
    request: (record, state) => {
      if (state === 'done') requests.push(record);
    },
    rows: async (items) => {
      for (const item of items) {
        if (turns.due()) await turns.give();
        const text = itemText(read, item);
        if (text !== undefined) await reply.write(frame(text));
      }
    },
    page: ({ unreadable }) => {
      for (const object of unreadable) warnSkipped(read, object);
      return Promise.resolve();
    },
  };
  const opened = await source.open(list, { signal, ...(engine && { engine }) });
  const { last, error, totals, emptyRoot } = await runList(list, handlers, { ...opened, signal });
  if (emptyRoot !== undefined) reply.warn(emptyRootSentence(emptyRoot, read.remedies));
  const { total } = totals;
  if (list.request.name === undefined && total) read.report({ requests, total }, error);
  if (last === undefined) throw asError(error);
  return last;
}

/** An object's text for the reply. Undefined if it is skipped: some damage shows only when it is printed. */
function itemText(read: Read, item: Item): string | undefined {
  try {
    return read.body.item(item);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;

    const failed = { key: item.key, modRevision: item.modRevision, error };
    if (!read.list.request.skipUnreadable) throw itemError({ ...failed, step: 'decode' });

    warnSkipped(read, failed);
    return undefined;
  }
}

function warnSkipped({ reply, remedies }: Read, { key, error }: UnreadableObject): void {
  const reason = unreadableReason(error, remedies);
  reply.warn(`${keyText(key)} cannot be read and was skipped: ${reason}`);
}
