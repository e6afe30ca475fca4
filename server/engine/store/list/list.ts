/**
 * Runs a LIST against etcd: validates the options, chooses pages or a stream, appends each chunk,
 * and builds the result and its receipt.
 *
 * Upstream: `store.GetList` in `pkg/storage/etcd3/store.go`.
 */
import { appendChunk } from './appendChunk';
import { chooseChunks } from './chooseChunks';
import type { ListChunk, ReadRange } from '../reads/chunks';
import { emptyPage, inconsistentReply } from '../errorTexts';
import { failList, finalizeList, refuseList } from './finalize';
import { guardUnlimitedRead } from '../reads/guard';
import type { ListHooks, ListOptions, ListResult, ListStore } from '../interfaces';
import { checkResourcePrefix } from '../options/keys';
import { acceptList, type ListRun, type StoreConfig } from './listRun';
import { customPageSizer } from '../reads/pageSizing';
import { ReceiptBuilder } from '../receipt/receipt';
import { checkMinimumVersion } from '../options/resourceVersion';

export type { StoreConfig } from './listRun';

/** Creates the store that lists one resource from etcd. Throws `StoreError` `invalidKey` for an unusable prefix. */
export function createStore<T>(config: StoreConfig<T>): ListStore<T> {
  if (config.rawPrefix === undefined) checkResourcePrefix(config.resourcePrefix);
  return {
    getList: (options, hooks = {}) => getList(config, options, hooks),
  };
}

/** Reads chunk after chunk, until the result has `limit` objects or no keys are left. */
async function getList<T>(
  config: StoreConfig<T>,
  options: ListOptions,
  hooks: ListHooks<T>,
): Promise<ListResult<T>> {
  const receipt = new ReceiptBuilder(config.clock, hooks.onRequest);
  const { limit } = options.predicate;

  // Start at the key and revision in the continue token; without a token, at the first key.
  const run = acceptOrRefuse(config, options, hooks, receipt);
  try {
    const chunks = await openChunks(config, run);

    // Each turn takes a stream's next message, or reads the next page: `pagedChunks` doubles its size.
    for await (const chunk of chunks) {
      recordChunk(run, chunk);
      const stoppedInChunk = await appendMatches(run, chunk);
      await flushItems(run);
      run.position.hasMore = chunk.hasMore || stoppedInChunk;
      const isFull = limit > 0n && BigInt(run.progress.returned) >= limit;
      if (isFull || !chunk.hasMore) {
        receipt.markComplete();
        break;
      }
    }

    // The result gets a continue token if keys are left.
    return finalizeList(run);
  } catch (error) {
    throw failList(run, error);
  } finally {
    recordMetrics(config, run);
  }
}

function acceptOrRefuse<T>(
  config: StoreConfig<T>,
  options: ListOptions,
  hooks: ListHooks<T>,
  receipt: ReceiptBuilder,
): ListRun<T> {
  try {
    return acceptList(config, options, hooks, receipt);
  } catch (error) {
    throw refuseList(receipt, options.predicate.limit, error);
  }
}

type Chunks = AsyncIterable<ListChunk>;

async function openChunks<T>(config: StoreConfig<T>, run: ListRun<T>): Promise<Chunks> {
  const { options, read, position, continueKey } = run;
  const range = { revision: position.revision, limit: options.predicate.limit, continueKey };
  const open = (part: ReadRange): Promise<Chunks> => openRange(config, run, part);
  return config.spans && options.recursive ? config.spans.chunks(read, range, open) : open(range);
}

async function openRange<T>(
  config: StoreConfig<T>,
  run: ListRun<T>,
  range: ReadRange,
): Promise<Chunks> {
  const { options, hooks, read, progress } = run;
  const { limit } = options.predicate;
  const { settings = {} } = options;
  const { chunks, streamed } = await chooseChunks({
    read,
    range,
    options,
    mode: settings.stream ?? 'auto',
    openStream: settings.openStream ?? false,
    customSize: customPageSizer(settings.pageSizing ?? 'doubling', limit, progress),
    gate: config.gates.etcdRangeStream,
    support: config.streamSupport,
    log: config.log,
    onFallback: hooks.onFallback,
    beforeUnlimitedRead: config.guardUnlimitedReads
      ? () => guardUnlimitedRead(read, range, settings.measured)
      : undefined,
  });
  run.streamed = streamed;
  return chunks;
}

/** Counts a chunk and checks its revision (rules O4, P3, P9). */
function recordChunk<T>(run: ListRun<T>, chunk: ListChunk): void {
  const { position } = run;
  run.progress.fetched += chunk.kvs.length;
  if (chunk.revision !== undefined) {
    // A list at the latest revision learns it from the first reply. All later ones must have the same.
    if (position.revision === 0n) {
      checkMinimumVersion(run.options.resourceVersion, chunk.revision);
      position.revision = chunk.revision;
    } else if (chunk.revision !== position.revision) {
      const [got, wanted] = [String(chunk.revision), String(position.revision)];
      throw inconsistentReply(
        `etcd returned revision ${got} for a list read at revision ${wanted}`,
      );
    }
  }

  if (chunk.kvs.length === 0 && chunk.hasMore) {
    throw emptyPage();
  }

  position.count = chunk.count;
  position.hasReply = true;
}

/**
 * Decodes a chunk's objects, keeps those that match, and counts them in the receipt. Resolves to
 * whether the limit stopped it before the chunk's end.
 */
async function appendMatches<T>(run: ListRun<T>, chunk: ListChunk): Promise<boolean> {
  const before = run.progress.returned;
  try {
    return await appendChunk(run.append, chunk.kvs, run.progress, () => flushItems(run));
  } finally {
    const { returned, fetched, examined } = run.progress;
    chunk.request?.matched(returned - before, fetched - examined);
  }
}

/** Hands the pending matches to the hook `onItems`, or adds them to the result if there is no hook. */
async function flushItems<T>(run: ListRun<T>): Promise<void> {
  const batch = run.progress.pending.splice(0);
  run.progress.inflatedBytes = 0;
  if (batch.length === 0) return;

  if (run.hooks.onItems === undefined) {
    for (const item of batch) run.items.push(item);
  } else {
    const { clock, receipt } = run.read;
    const startedAt = clock.monotonic();
    try {
      await run.hooks.onItems(batch);
    } finally {
      receipt.outputMs += clock.monotonic() - startedAt;
    }
  }
}

function recordMetrics<T>(config: StoreConfig<T>, run: ListRun<T>): void {
  const { metrics, groupResource, clock } = config;
  const { fetched, evaluatedForMetrics, returned } = run.progress;
  const counts = { fetched, evaluated: evaluatedForMetrics, returned };
  metrics.recordList(groupResource, 'etcd', '', counts);
  const seconds = (clock.monotonic() - run.startedAt) / 1000;
  metrics.recordListDuration(groupResource, run.streamed, seconds);
}
