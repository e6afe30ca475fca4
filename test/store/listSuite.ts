/**
 * LIST tests that run on every etcd, with streaming on and off. A recording proxy between the
 * engine and etcd counts the requests.
 */
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { nextKey, utf8, utf8Lossy } from '#common/cluster/bytes';
import { connect } from '#engine/etcd/connect';
import type { EtcdReader } from '#engine/etcd/interfaces';
import { rangeRequest } from '#engine/etcd/rpc/codecs';
import { encodeContinue } from '#engine/store/tokens/continueToken';
import type { ListResult } from '#engine/store/interfaces';
import { overriding } from '#test/etcd/readerOverride';
import { startRecordingProxy, type RecordingProxy } from '#test/etcd/recordingProxy';
import { canStream, type StoreSubject } from '#test/lists/storeSubjects';
import { listOptions, testStore, type ListInput, type TestStore } from '#test/lists/testStore';
import { startFaultProxy } from '#test/network/faultProxy';
import { encodeTestObject, testDecoder, type TestObject } from '#test/objects/testObjects';
import { waitFor } from '#test/waitFor';
import { failureOf, listContract } from './listContract';

export interface SuiteRig {
  readonly subject: StoreSubject;
  readonly proxy: RecordingProxy;
  readonly reader: EtcdReader;
}

const big = 'big';
/** Enough for pages to reach 10,000 keys and stay there. */
const bigCount = 16_000;
const nameOf = (i: number): string => `pod-${String(i).padStart(6, '0')}`;
const keyOf = (namespace: string, i: number): string => `/registry/pods/${namespace}/${nameOf(i)}`;

/** Every 100th object has `rate=1`, every 1000th `rare=yes`, and the last 50 `late=yes`. */
function bigObject(i: number): Uint8Array {
  const labels = new Map<string, string>();
  if (i % 100 === 0) labels.set('rate', '1');
  if (i % 1000 === 0) labels.set('rare', 'yes');
  if (i >= bigCount - 50) labels.set('late', 'yes');
  return encodeTestObject({ name: nameOf(i), namespace: big, labels });
}

/** Loads the data for the read-only tests. Tests that write use their own namespaces. */
export async function loadSuite({ writer }: StoreSubject): Promise<void> {
  const entries = Array.from(
    { length: bigCount },
    (_, i) => [keyOf(big, i), bigObject(i)] as const,
  );
  await writer.bulkLoad(entries);
}

async function loadSmall({ writer }: StoreSubject, namespace: string, count: number) {
  for (let i = 0; i < count; i++) {
    const labels = new Map(i % 2 === 0 ? [['even', 'yes']] : []);
    await writer.put(keyOf(namespace, i), encodeTestObject({ name: nameOf(i), namespace, labels }));
  }
}

const keysOf = (result: ListResult<TestObject>): string[] =>
  result.items.map((item) => utf8Lossy(item.key));

/** Whether an unfiltered list uses RangeStream on this rig. */
const streams = ({ subject }: SuiteRig, stream: boolean): boolean =>
  stream && subject.hasRangeStream;

interface Case {
  readonly rig: () => SuiteRig;
  readonly stream: boolean;
  readonly store: () => TestStore;
}

type Lister = (
  input: ListInput,
  hooks?: Parameters<TestStore['getList']>[1],
) => Promise<ListResult<TestObject>>;

function lister({ rig, store }: Case): Lister {
  return (input, hooks) => {
    rig().proxy.clear();
    return store().getList(listOptions(input), hooks);
  };
}

/** `[start, limit]` of each Range or RangeStream that went over the wire. */
function wire(rig: SuiteRig): [string, number][] {
  return rig.proxy.calls.map((call) => {
    const request = rangeRequest.decode(call.requests[0] ?? new Uint8Array(0));
    return [utf8Lossy(request.key), Number(request.limit)];
  });
}

export function listSuite(name: string, stream: boolean, getRig: () => SuiteRig): void {
  describe(`${name}, stream ${stream ? 'on' : 'off'}`, () => {
    let store: TestStore;
    const one: Case = { rig: getRig, stream, store: () => store };
    const list = lister(one);
    beforeAll(async () => {
      store = testStore({ etcd: getRig().reader, stream });
      if (!stream || getRig().subject.hasRangeStream) return;
      // The first list on an old server learns that it has no stream.
      const { receipt } = await list({ key: '/pods/none' });
      expect(receipt.total).toMatchObject({ requests: 2, refusedStreams: 1 });
      expect(getRig().proxy.methods()).toEqual(['RangeStream', 'Range']);
    });

    listContract('store', stream ? 's' : 'p', () => ({
      writer: getRig().subject.writer,
      store,
      newStore: () => Promise.resolve(store),
    }));
    pagingCases(one, list);
    unfilteredCases(one, list);
    versionCases(one, list);
    compactionCases(one);
    cancelCases(one);
    if (stream && canStream(name)) leavingCase(one);
    receiptCases(one, list);
  });
}

function pagingCases(one: Case, list: Lister): void {
  const { rig } = one;

  it('doubles pages: 1 % at limit 100 takes 7 pages and 12,700 keys', async () => {
    const result = await list({ key: '/pods/big', limit: 100n, labelSelector: 'rate=1' });
    expect(wire(rig()).map(([, limit]) => limit)).toEqual([100, 200, 400, 800, 1600, 3200, 6400]);
    const { fetched, examined, returned, naiveRequests } = result.receipt.total;
    expect({ fetched, examined, returned, naiveRequests }).toEqual({
      fetched: 12_700,
      examined: 9_901,
      returned: 100,
      naiveRequests: 100,
    });
    expect(result.remainingItemCount).toBeNull();
  });

  it('stops growing at 10,000 keys a page', async () => {
    const result = await list({ key: '/pods/big', limit: 5001n, labelSelector: 'rare=yes' });
    expect(wire(rig()).map(([, limit]) => limit)).toEqual([5001, 10_000, 10_000]);
    expect(result.items).toHaveLength(16);
    expect(result.receipt.total.naiveRequests).toBe(4);
  });

  it('keeps a limit above 10,000 unchanged', async () => {
    await list({ key: '/pods/big', limit: 15_000n, labelSelector: 'late=yes' });
    expect(wire(rig()).map(([, limit]) => limit)).toEqual([15_000, 15_000]);
  });

  it('fetches no further page once the limit is reached', async () => {
    await list({ key: '/pods/big', limit: 1n, labelSelector: 'rate=1' });
    expect(wire(rig())).toEqual([['/registry/pods/big/', 1]]);
  });

  it('starts each page right after the last key of the previous one', async () => {
    await list({ key: '/pods/big', limit: 2n, labelSelector: 'rate=1' });
    const starts = wire(rig()).map(([start]) => start);
    expect(starts.slice(0, 3)).toEqual([
      '/registry/pods/big/',
      `${keyOf(big, 1)}\0`,
      `${keyOf(big, 5)}\0`,
    ]);
  });

  it('pins later pages to the first page’s revision during writes', async () => {
    const { subject, proxy, reader } = rig();
    let written = 0n;
    const writing = pausedBefore(2, async () => {
      written = await subject.writer.put('/other', utf8('x'));
    });
    proxy.clear();
    const result = await testStore({ etcd: writing(reader), stream: one.stream }).getList(
      listOptions({ key: '/pods/big', limit: 2n, labelSelector: 'rate=1' }),
    );
    const revisions = proxy.calls.map(
      (call) => rangeRequest.decode(call.requests[0] ?? new Uint8Array(0)).revision,
    );
    expect(revisions.length).toBeGreaterThan(2);
    expect(revisions[0]).toBe(0n);
    expect(new Set(revisions.slice(1))).toEqual(new Set([result.resourceVersion]));
    expect(written).toBeGreaterThan(result.resourceVersion);
  });
}

function unfilteredCases(one: Case, list: Lister): void {
  const { rig, stream } = one;
  const method = (): string => (streams(rig(), stream) ? 'RangeStream' : 'Range');

  it('reads an unfiltered page with one request and counts the rest', async () => {
    const result = await list({ key: '/pods/big', limit: 500n });
    expect(rig().proxy.methods()).toEqual([method()]);
    expect(result.items).toHaveLength(500);
    expect(result.remainingItemCount).toBe(BigInt(bigCount - 500));
    expect(result.receipt.total.streamed).toBe(streams(rig(), stream));
  });

  it('reads everything with one request when there is no limit', async () => {
    const result = await list({ key: '/pods/big' });
    expect(rig().proxy.methods()).toEqual([method()]);
    expect(result.items).toHaveLength(bigCount);
    expect(result.continueToken).toBe('');
    expect(result.remainingItemCount).toBeNull();
  });

  it('filters an unlimited list in a single request', async () => {
    const result = await list({ key: '/pods/big', labelSelector: 'late=yes' });
    expect(rig().proxy.methods()).toEqual([method()]);
    expect(keysOf(result)).toEqual(
      Array.from({ length: 50 }, (_, i) => keyOf(big, bigCount - 50 + i)),
    );
    expect(result.receipt.total.evaluated).toBe(bigCount);
  });

  it('pages a filtered list with a limit, even if the server can stream', async () => {
    await list({ key: '/pods/big', limit: 10n, labelSelector: 'rate=1' });
    expect(new Set(rig().proxy.methods())).toEqual(new Set(['Range']));
  });

  it('passes rows to onItems chunk by chunk and keeps none', async () => {
    const sizes: number[] = [];
    const result = await list(
      { key: '/pods/big', labelSelector: 'rate=1' },
      {
        onItems: (items) => {
          sizes.push(items.length);
        },
      },
    );
    expect(sizes.reduce((a, b) => a + b)).toBe(bigCount / 100);
    expect(result.items).toEqual([]);
    expect(sizes.length > 1).toBe(streams(rig(), stream));
  });

  it('reads a single key with Range, even when streaming is on', async () => {
    const result = await list({ key: `/pods/big/${nameOf(7)}`, recursive: false, limit: 3n });
    expect(rig().proxy.methods()).toEqual(['Range']);
    expect(keysOf(result)).toEqual([keyOf(big, 7)]);
    const [only] = rig().proxy.calls;
    const request = rangeRequest.decode(only?.requests[0] ?? new Uint8Array(0));
    expect(request.rangeEnd).toHaveLength(0);
    expect(request.limit).toBe(1n);
  });
}

function versionCases(one: Case, list: Lister): void {
  const { rig, stream } = one;

  it('rejects a future revision, and reads the current one for the error', async () => {
    const current = await rig().subject.writer.revision();
    const failed = await failureOf(
      list({
        key: '/pods/big',
        resourceVersion: '4611686018427387904',
        resourceVersionMatch: 'Exact',
      }),
    );
    expect(failed.message).toBe(
      `Timeout: Too large resource version: 4611686018427387904, current: ${String(current)}`,
    );
    expect(failed.cause.code).toBe('tooLargeResourceVersion');
    expect(failed.receipt.requests.map((request) => request.operation)).toEqual([
      streams(rig(), stream) ? 'listStream' : 'list',
      'getCurrentResourceVersion',
    ]);
    expect(wire(rig()).at(-1)).toEqual(['/registry/pods/', 1]);
  });

  it('rejects a reply older than requested, without another read', async () => {
    const failed = await failureOf(
      list({
        key: '/pods/none',
        resourceVersion: '4611686018427387904',
        resourceVersionMatch: 'NotOlderThan',
      }),
    );
    expect(failed.message).toMatch(/^Timeout: Too large resource version: 4611686018427387904, /);
    expect(failed.receipt.requests).toHaveLength(1);
  });

  it('makes no request and records no metric for invalid options', async () => {
    const before = await one.store().metrics.registry.metrics();
    const failed = await failureOf(list({ continueToken: 'garbled!' }));
    expect(failed.cause.code).toBe('badRequest');
    expect(failed.receipt.total.requests).toBe(0);
    expect(rig().proxy.calls).toHaveLength(0);
    expect(await one.store().metrics.registry.metrics()).toBe(before);
  });
}

function compactionCases({ rig, stream, store }: Case): void {
  const namespace = `compact-${stream ? 's' : 'p'}`;

  it('starts the recovery token at the internal page that failed', async () => {
    const { writer } = rig().subject;
    await loadSmall(rig().subject, namespace, 8);
    const revision = await writer.revision();
    const prefix = utf8(`/registry/pods/${namespace}/`);
    const start = encodeContinue(nextKey(utf8(keyOf(namespace, 0))), prefix, revision);
    const paused = pausedBefore(2, async () => {
      await writer.put('/other', utf8('w'));
      await writer.compact(await writer.revision());
    });
    const failed = await failureOf(
      testStore({ etcd: paused(rig().reader), stream }).getList(
        listOptions({
          key: `/pods/${namespace}`,
          limit: 2n,
          labelSelector: 'even=yes',
          continueToken: start,
        }),
      ),
    );
    const token = failed.cause.continueToken ?? '';
    expect(failed.cause.status).toBe(410);
    expect(Buffer.from(token, 'base64url').toString()).toBe(
      '{"v":"meta.k8s.io/v1","rv":-1,"start":"pod-000002\\u0000"}',
    );
    const rest = listOptions({
      key: `/pods/${namespace}`,
      labelSelector: 'even=yes',
      continueToken: token,
    });
    expect(keysOf(await store().getList(rest))).toEqual([keyOf(namespace, 4), keyOf(namespace, 6)]);
  });
}

/** Wraps a reader to run `work` before its n-th Range. */
function pausedBefore(n: number, work: () => Promise<void>) {
  return (reader: EtcdReader): EtcdReader => {
    let calls = 0;
    return overriding(reader, {
      range: async (request, options) => {
        if (++calls === n) await work();
        return reader.range(request, options);
      },
    });
  };
}

/** Only for streams: a page's call has ended before the consumer sees its rows. */
function leavingCase({ rig, stream }: Case): void {
  it('ends the etcd call when the consumer fails in the middle of a stream', async () => {
    const { proxy, reader } = rig();
    proxy.clear();
    const running = testStore({ etcd: reader, stream }).getList(listOptions({ key: '/pods/big' }), {
      onItems: () => {
        throw new Error('consumer gave up');
      },
    });
    await expect(running).rejects.toThrow('consumer gave up');
    await expect.poll(() => proxy.calls[0]?.clientReset).toBe(cancelCode);
  });
}

function cancelCases({ rig, stream }: Case): void {
  it('stops between rows when aborted', async () => {
    const { proxy, reader } = rig();
    proxy.clear();
    const abort = new AbortController();
    let decoded = 0;
    const decoder = testDecoder({
      onDecode: () => {
        if (++decoded === 5000) abort.abort();
      },
    });
    const store = testStore({ etcd: reader, stream, decoder });
    const failed = await failureOf(
      store.getList(listOptions({ key: '/pods/big' }), { signal: abort.signal }),
    );
    expect(decoded).toBe(5000);
    expect(failed.cause.code).toBe('cancelled');
    expect(failed.message).toContain('Code: 6');
    expect(failed.message).toContain('request did not complete within requested timeout');
    expect(failed.receipt.total.error?.code).toBe('cancelled');
    // An unlimited Range has ended before its rows are decoded.
    if (streams(rig(), stream)) {
      await expect.poll(() => proxy.calls[0]?.clientReset).toBe(cancelCode);
    }
  });

  it('cancels the Range in flight when aborted during a later page', async () => {
    const slow = await startFaultProxy(rig().subject.endpoint);
    const proxy = await startRecordingProxy(slow.endpoint);
    const reader = connect({ endpoints: [proxy.endpoint] });
    onTestFinished(async () => {
      reader.close();
      await proxy.close();
      await slow.close();
    });
    const stalling = pausedBefore(3, () => {
      slow.stall('toClient');
      return Promise.resolve();
    });
    const abort = new AbortController();
    const failing = failureOf(
      testStore({ etcd: stalling(reader), stream }).getList(
        listOptions({ key: '/pods/big', limit: 100n, labelSelector: 'late=yes' }),
        { signal: abort.signal },
      ),
    );
    await waitFor(() => proxy.calls[2]?.requests.length === 1, { timeoutMs: 60_000 });
    expect(proxy.calls[2]?.endedAt).toBeUndefined();
    abort.abort();
    const failed = await failing;
    expect(failed.cause.code).toBe('cancelled');
    expect(failed.receipt.requests.map(({ error }) => error?.code)).toEqual([
      undefined,
      undefined,
      'cancelled',
    ]);
    await expect.poll(() => proxy.calls[2]?.clientReset).toBe(cancelCode);
    expect(proxy.methods()).toEqual(['Range', 'Range', 'Range']);
  });
}

/** HTTP/2's CANCEL error code. */
const cancelCode = 8;

function receiptCases(one: Case, list: Lister): void {
  const { rig } = one;

  it('returns a receipt that matches the recorded requests', async () => {
    const result = await list({ key: '/pods/big', limit: 10n, labelSelector: 'rate=1' });
    const { requests, total } = result.receipt;
    const { calls } = rig().proxy;
    expect(requests.map((request) => request.bytes)).toEqual(
      calls.map((call) => call.replyLengths.reduce((a, b) => a + b, 0)),
    );
    expect(total.requests).toBe(calls.length);
    expect(total.fetched).toBe(requests.reduce((sum, request) => sum + request.keys, 0));
    expect(total.returned).toBe(requests.reduce((sum, request) => sum + request.matched, 0));
    expect(total.largestReplyBytes).toBe(Math.max(...requests.map((request) => request.bytes)));
  });

  it('records metrics under upstream’s names, on failure too', async () => {
    const metrics = testStore({ etcd: rig().reader, stream: one.stream });
    await metrics.getList(listOptions({ key: '/pods/big', limit: 10n, labelSelector: 'rate=1' }));
    await failureOf(
      metrics.getList(
        listOptions({ key: '/pods/big', resourceVersion: '1', resourceVersionMatch: 'Exact' }),
      ),
    );
    const text = await metrics.metrics.registry.metrics();
    const labels = 'group="",resource="pods"';
    expect(text).toContain(`apiserver_storage_list_total{${labels},storage="etcd",index=""} 2`);
    expect(text).toContain(
      `apiserver_storage_list_fetched_objects_total{${labels},storage="etcd",index=""} 1270`,
    );
    expect(text).toContain(
      `apiserver_storage_list_evaluated_objects_total{${labels},storage="etcd"} 901`,
    );
    expect(text).toContain(
      `apiserver_storage_list_returned_objects_total{${labels},storage="etcd"} 10`,
    );
    const failing = streams(rig(), one.stream) ? 'listStream' : 'list';
    expect(text).toContain(
      `etcd_request_errors_total{operation="${failing}",${labels},reason="OutOfRange"} 1`,
    );
  });
}
