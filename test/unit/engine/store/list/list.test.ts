import type { ReplySize } from '#engine/etcd/errors';
import { describe, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import type { Log } from '#common/process/log';
import type { RangeReply, RangeRequest } from '#engine/etcd/interfaces';
import { DecodeError } from '#engine/kube/decode/errors';
import { ListFailedError, type RequestRecord } from '#engine/store/interfaces';
import { overriding } from '#test/etcd/readerOverride';
import { scriptedError, scriptedEtcd, scriptedValue } from '#test/etcd/scriptedEtcd';
import { listOptions, testStore } from '#test/lists/testStore';
import { testDecoder } from '#test/objects/testObjects';

const even = new Map([['even', 'yes']]);
const key = (i: number): string => `/registry/pods/ns/pod-${i}`;
const value = (i: number) => scriptedValue(key(i), i % 2 === 0 ? even : new Map());

function reply(kvs: readonly number[], count: number, revision = 9n): RangeReply {
  return {
    kvs: kvs.map(value),
    count: BigInt(count),
    more: kvs.length < count,
    revision,
    bytes: 100 * kvs.length,
    endpoint: 'script:1',
  };
}

/** Answers Range calls with these replies in order, and records the requests. */
function paged(replies: readonly RangeReply[]) {
  const requests: RangeRequest[] = [];
  const range = (request: RangeRequest): Promise<RangeReply> => {
    const next = replies[requests.push(request) - 1];
    return next === undefined
      ? Promise.reject(scriptedError('unavailable'))
      : Promise.resolve(next);
  };
  return { ...scriptedEtcd({ range, streams: [[scriptedError('unimplemented')]] }), requests };
}

async function failureOf(list: Promise<unknown>): Promise<ListFailedError> {
  const outcome = await list.catch((error: unknown) => error);
  if (outcome instanceof ListFailedError) return outcome;
  throw new Error(`expected a failed list, got ${String(outcome)}`);
}

function recordingLog(): Log & { readonly lines: string[] } {
  const lines: string[] = [];
  const add = (line: string): void => {
    lines.push(line);
  };
  return { lines, debug: add, info: add, warn: add };
}

/** An etcd whose replies exceed the byte budget above 10 keys. */
function largeObjects(count = 40, replySize?: ReplySize) {
  const stored = Array.from({ length: count }, (_, i) => 100 + i);
  const asked: (bigint | undefined)[] = [];
  const range = (request: RangeRequest): Promise<RangeReply> => {
    const limit = request.countOnly === true ? 0 : Number(request.limit);
    asked.push(request.limit);
    if (limit > 10) return Promise.reject(scriptedError('replyTooLarge').with({ replySize }));
    const left = stored.filter((i) => Buffer.compare(utf8(key(i)), request.key) >= 0);
    return Promise.resolve(reply(left.slice(0, limit), left.length));
  };
  return { ...scriptedEtcd({ range, streams: [] }), asked };
}

describe('a paged list', () => {
  it('passes on the objects of one reply in parts if they inflate a lot', async () => {
    const keys = Array.from({ length: 100 }, (_, i) => 100 + i);
    const padding = new Uint8Array(1024 * 1024);
    const decoder: ReturnType<typeof testDecoder> = {
      ...testDecoder(),
      transform: () => padding,
      decode: (_, item) => testDecoder().decode(value(0).value, item),
    };
    const batches: number[] = [];
    const store = testStore({ etcd: paged([reply(keys, 100)]).reader, decoder });
    await store.getList(listOptions({ limit: 500n }), {
      onItems: (items) => {
        batches.push(items.length);
      },
    });
    expect(batches).toEqual([33, 33, 33, 1]);
  });

  it('halves the page when a reply exceeds the byte budget', async () => {
    const { reader, asked } = largeObjects();
    const options = listOptions({ limit: 15n, labelSelector: 'even=yes' });
    const { items, receipt } = await testStore({ etcd: reader }).getList(options);
    expect(items).toHaveLength(15);
    expect(asked).toEqual([15n, 7n, 7n, 7n, 7n, 7n]);
    expect(receipt.requests[0]).toMatchObject({ error: { code: 'replyTooLarge' } });
  });

  it('shrinks the page in one step if etcd names the size of its reply', async () => {
    const { reader, asked } = largeObjects(40, { bytes: 4000, limitBytes: 1000 });
    await testStore({ etcd: reader }).getList(listOptions({ limit: 40n }));
    expect(asked).toEqual([40n, 10n, 10n, 10n, 10n]);
  });

  it('keeps the remaining count correct after halving a page', async () => {
    const { reader } = largeObjects();
    const list = await testStore({ etcd: reader }).getList(listOptions({ limit: 15n }));
    expect(list.items).toHaveLength(15);
    expect(list.remainingItemCount).toBe(25n);
  });

  it('fails when an empty page claims that more keys remain', async () => {
    const { reader } = paged([reply([], 3)]);
    const failed = await failureOf(testStore({ etcd: reader }).getList(listOptions()));
    expect(failed.message).toBe(
      'no results were found, but etcd indicated there were more values remaining',
    );
    expect(failed.cause.code).toBe('inconsistentReply');
  });

  it('fails instead of looping when an endpoint repeats a page', async () => {
    const { reader } = paged([reply([1], 9), reply([1, 3], 9), reply([1, 3], 9)]);
    const options = listOptions({ limit: 9n, labelSelector: 'even=yes' });
    const failed = await failureOf(testStore({ etcd: reader }).getList(options));
    expect(failed.message).toBe('etcd returned keys from before the start of the page');
    expect(failed.cause.code).toBe('inconsistentReply');
    expect(failed.receipt.total.requests).toBe(3);
  });

  it('reports the requested revision for an exact read, not etcd’s current one', async () => {
    const { reader } = paged([reply([0], 1, 50n)]);
    const options = { resourceVersion: '7', resourceVersionMatch: 'Exact' };
    const result = await testStore({ etcd: reader }).getList(listOptions(options));
    expect(result.resourceVersion).toBe(7n);
  });

  it('continues after the last key examined when the limit is reached inside a page', async () => {
    const { reader, requests } = paged([reply([0, 1], 9), reply([2, 3, 4, 5], 7)]);
    const result = await testStore({ etcd: reader }).getList(
      listOptions({ limit: 2n, labelSelector: 'even=yes' }),
    );
    expect(requests.map((request) => request.limit)).toEqual([2n, 4n]);
    expect(result.items.map((item) => item.object.name)).toEqual(['pod-0', 'pod-2']);
    const json = Buffer.from(result.continueToken, 'base64url').toString();
    expect(json).toBe('{"v":"meta.k8s.io/v1","rv":9,"start":"ns/pod-2\\u0000"}');
    expect(result.receipt.total).toMatchObject({ fetched: 6, examined: 3, evaluated: 3 });
  });

  it('calls onRequest as each request starts and ends', async () => {
    const { reader } = paged([reply([0, 1], 4), reply([2, 3], 2)]);
    const told: [number, string, number][] = [];
    await testStore({ etcd: reader }).getList(
      listOptions({ limit: 2n, labelSelector: 'even=yes' }),
      {
        onRequest: (record, state) => {
          if (state !== 'progress') told.push([record.n, state, record.matched]);
        },
      },
    );
    expect(told).toEqual([
      [1, 'started', 0],
      [1, 'done', 1],
      [2, 'started', 0],
      [2, 'done', 1],
    ]);
  });

  it('copies selected keys out of the reply’s buffer', async () => {
    const { reader } = paged([reply([0, 1], 2)]);
    const result = await testStore({ etcd: reader }).getList(
      listOptions({ labelSelector: 'even=yes' }),
    );
    expect(result.items[0]?.key.buffer.byteLength).toBe(key(0).length);
  });

  it('passes on a consumer’s error unchanged', async () => {
    const { reader } = paged([reply([0], 1)]);
    const consumer = testStore({ etcd: reader }).getList(listOptions(), {
      onItems: () => Promise.reject(new RangeError('mine')),
    });
    await expect(consumer).rejects.toThrow(RangeError);
  });

  it('returns a receipt with totals when etcd fails', async () => {
    const { reader } = paged([reply([0, 1], 4)]);
    const failed = await failureOf(
      testStore({ etcd: reader }).getList(listOptions({ limit: 2n, labelSelector: 'even=yes' })),
    );
    expect(failed.cause).toMatchObject({ code: 'etcd', message: 'etcdserver: leader changed' });
    const { requests, total } = failed.receipt;
    expect(requests.map((request) => request.error?.code)).toEqual([undefined, 'unavailable']);
    expect(total).toMatchObject({ requests: 2, fetched: 2, returned: 1, resourceVersion: 9n });
    expect(total.error).toEqual({ code: 'unavailable', message: 'etcdserver: leader changed' });
  });
});

describe('a streamed list', () => {
  it('falls back to pages, logs that once, and leaves the refusal out of the metrics', async () => {
    const { reader, requests, streamsOpened } = paged([reply([0], 1), reply([0], 1)]);
    const log = recordingLog();
    const store = testStore({ etcd: reader, stream: true, log });
    const first = await store.getList(listOptions());
    const second = await store.getList(listOptions());
    expect(first.receipt.requests.map((r) => [r.operation, r.refused, r.keys])).toEqual([
      ['listStream', true, 0],
      ['list', undefined, 1],
    ]);
    expect(second.receipt.requests).toHaveLength(1);
    expect(streamsOpened()).toBe(1);
    expect(requests).toHaveLength(2);
    expect(log.lines).toEqual([
      'etcd server does not support RangeStream for pods; falling back to paginated list',
    ]);
    const text = await store.metrics.registry.metrics();
    expect(text).not.toContain('listStream');
    expect(text).toContain('etcd_requests_total{operation="list",group="",resource="pods"} 2');
  });

  it('tries RangeStream every time when set to on, and reports each fallback', async () => {
    const { reader, streamsOpened } = paged([reply([0], 1), reply([0], 1)]);
    const store = testStore({ etcd: reader });
    const notices: string[] = [];
    for (let i = 0; i < 2; i++) {
      await store.getList(listOptions({ settings: { stream: 'on' } }), {
        onFallback: (reason) => {
          notices.push(reason);
        },
      });
    }
    expect(streamsOpened()).toBe(2);
    expect(notices).toHaveLength(2);
  });

  it('fails instead of falling back when forced', async () => {
    const { reader, requests } = paged([reply([0], 1)]);
    const failed = await failureOf(
      testStore({ etcd: reader }).getList(listOptions({ settings: { stream: 'force' } })),
    );
    expect(failed.cause.code).toBe('streamUnsupported');
    expect(requests).toHaveLength(0);
    expect(failed.receipt.requests[0]).toMatchObject({ refused: true });
  });

  it('is not used for a filtered list with a limit, even when forced', async () => {
    const { reader, streamsOpened } = paged([reply([0], 1)]);
    await testStore({ etcd: reader }).getList(
      listOptions({ limit: 1n, labelSelector: 'even=yes', settings: { stream: 'force' } }),
    );
    expect(streamsOpened()).toBe(0);
  });

  it('updates a single request record with each message', async () => {
    const chunk = (i: number, revision?: bigint) => ({
      kvs: [value(i)],
      count: revision === undefined ? 0n : 3n,
      more: false,
      ...(revision === undefined ? {} : { revision }),
    });
    const { reader } = scriptedEtcd({ streams: [[chunk(0), chunk(1), chunk(2, 5n)]] });
    const seen: RequestRecord[] = [];
    const result = await testStore({ etcd: reader, stream: true }).getList(listOptions(), {
      onRequest: (record) => {
        seen.push(record);
      },
    });
    expect(result.receipt.requests).toHaveLength(1);
    expect(result.receipt.requests[0]).toMatchObject({ chunks: 3, keys: 3, matched: 3 });
    expect(new Set(seen.map((record) => record.chunks))).toEqual(new Set([0, 1, 2, 3]));
  });
});

describe('a list with an unreadable object', () => {
  const decoder = testDecoder({
    onDecode: (item) => {
      if (String.fromCharCode(item.key.at(-1) ?? 0) === '1') throw new DecodeError('bad bytes');
    },
  });

  it('fails with the decoder’s message and the key', async () => {
    const { reader } = paged([reply([0, 1, 2], 3)]);
    const store = testStore({ etcd: reader, decoder });
    const failed = await failureOf(store.getList(listOptions()));
    expect(failed.message).toBe('bad bytes');
    expect(failed.cause).toMatchObject({ code: 'undecodable', key: utf8(key(1)) });
    expect(failed.items).toHaveLength(1);
    expect(failed.receipt.total).toMatchObject({ examined: 2, evaluated: 1 });
    expect(await store.metrics.registry.metrics()).toContain(
      'apiserver_storage_decode_errors_total{group="",resource="pods"} 1',
    );
  });

  it('leaves the failed chunk out of the evaluated metric, as upstream does', async () => {
    const { reader } = paged([reply([0], 3), reply([2, 1], 2)]);
    const store = testStore({ etcd: reader, decoder });
    await failureOf(store.getList(listOptions()));
    const text = await store.metrics.registry.metrics();
    const value = (name: string) =>
      Number(
        new RegExp(`^apiserver_storage_list_${name}_objects_total.* (\\d+)$`, 'm').exec(text)?.[1],
      );
    expect(['fetched', 'evaluated', 'returned'].map(value)).toEqual([3, 1, 2]);
  });

  it('returns it beside the readable rows when set to skip', async () => {
    const { reader } = paged([reply([0, 1, 2], 3)]);
    const result = await testStore({ etcd: reader, decoder }).getList(
      listOptions({ settings: { unreadable: 'skip' } }),
    );
    expect(result.items.map((item) => item.object.name)).toEqual(['pod-0', 'pod-2']);
    expect(result.unreadable.map((item) => item.error.message)).toEqual(['bad bytes']);
    expect(result.receipt.total).toMatchObject({ examined: 3, evaluated: 2, returned: 2 });
  });

  it('fails with upstream’s aggregated error when the gate is on', async () => {
    const { reader } = paged([reply([0, 1, 2], 3)]);
    const failed = await failureOf(
      testStore({ etcd: reader, decoder, aggregate: true }).getList(listOptions()),
    );
    expect(failed.cause).toMatchObject({
      code: 'storeRead',
      status: 500,
      reason: 'StorageReadError',
    });
    expect(failed.message).toBe(
      'failed to read one or more pods from the storage: StorageError: corrupt object, Code: 7, ' +
        'Key: /registry/pods/ns/pod-1, ResourceVersion: 0, ' +
        'AdditionalErrorMsg: object not decodable revision=1: bad bytes',
    );
  });
});

describe('the size guard for unlimited reads', () => {
  it('counts and samples first, and refuses a read over the budget', async () => {
    const { reader, requests } = paged([reply([], 1000), reply([0, 1], 1000)]);
    const etcd = overriding(reader, { byteBudget: 50_000 });
    const failed = await failureOf(testStore({ etcd, guard: true }).getList(listOptions()));
    expect(requests).toHaveLength(2);
    expect(requests[0]).toMatchObject({ countOnly: true });
    expect(requests[1]).toMatchObject({ limit: 100n });
    expect(failed.cause.code).toBe('overBudget');
    expect(failed.message).toContain('reading 1000 keys at once would be about 100000 bytes');
  });

  it('samples fewer keys when 100 already exceed the budget', async () => {
    const { reader, asked } = largeObjects(400);
    const etcd = overriding(reader, { byteBudget: 1_000 });
    const failed = await failureOf(testStore({ etcd, guard: true }).getList(listOptions()));
    expect(asked).toEqual([undefined, 100n, 50n, 25n, 12n, 6n]);
    expect(failed.message).toContain('reading 400 keys at once would be about 40000 bytes');
  });

  it('allows a small read after one count', async () => {
    const { reader, requests } = paged([reply([], 2), reply([0, 1], 2)]);
    const etcd = overriding(reader, { byteBudget: 50_000 });
    const result = await testStore({ etcd, guard: true }).getList(listOptions());
    expect(requests).toHaveLength(2);
    expect(result.receipt.requests.map((request) => request.operation)).toEqual([
      'listWithCount',
      'list',
    ]);
  });

  it('skips lists with a limit and single keys', async () => {
    const { reader, requests } = paged([reply([0], 1), reply([0], 1)]);
    const store = testStore({ etcd: overriding(reader, { byteBudget: 1 }), guard: true });
    await store.getList(listOptions({ limit: 5n }));
    await store.getList(listOptions({ key: '/pods/ns/pod-0', recursive: false }));
    expect(requests).toHaveLength(2);
  });
});

describe('an aborted list', () => {
  it('yields to the event loop, and stops before the next decode', async () => {
    const many = Array.from({ length: 2_000 }, (_, i) => i);
    const { reader } = paged([reply(many, many.length)]);
    const abort = new AbortController();
    let decoded = 0;
    const decoder = testDecoder({
      onDecode: () => {
        decoded++;
      },
    });
    // Each object seems to take a millisecond, so the page takes many turns of the event loop.
    const clock = { now: () => decoded, monotonic: () => decoded };
    const running = testStore({ etcd: reader, decoder, clock }).getList(listOptions(), {
      signal: abort.signal,
      onRequest: (_, state) => {
        if (state === 'progress') {
          setImmediate(() => {
            abort.abort();
          });
        }
      },
    });
    const failed = await failureOf(running);
    expect(failed.cause.code).toBe('cancelled');
    expect(failed.receipt.total.error?.message).toBe('the list was cancelled');
    expect(decoded).toBeLessThan(many.length);
  });

  it.each([
    ['page', false],
    ['stream', true],
  ])('counts the key at which a %s stops as unused', async (_, stream) => {
    const whole = reply([0, 1, 2, 3, 4], 5);
    const { reader } = scriptedEtcd({ streams: [[whole]], range: () => Promise.resolve(whole) });
    const abort = new AbortController();
    let decoded = 0;
    const decoder = testDecoder({
      onDecode: () => {
        if (++decoded === 2) abort.abort();
      },
    });
    const store = testStore({ etcd: reader, decoder, stream });
    const { receipt } = await failureOf(store.getList(listOptions(), { signal: abort.signal }));
    expect(receipt.total).toMatchObject({ streamed: stream, examined: 2, evaluated: 2 });
    expect(receipt.requests).toMatchObject([{ keys: 5, matched: 2, unused: 3 }]);
  });

  it('fails as a timeout when the signal timed out', async () => {
    const { reader } = paged([reply([0], 1)]);
    const failed = await failureOf(
      testStore({ etcd: reader }).getList(listOptions(), {
        signal: AbortSignal.abort(new DOMException('late', 'TimeoutError')),
      }),
    );
    expect(failed.cause.code).toBe('timeout');
  });
});

it.each([
  ['', 'resourcePrefix cannot be empty'],
  ['/', 'resourcePrefix cannot be /'],
  ['pods', 'resourcePrefix needs to start from /'],
])('refuses to create a store with the resource prefix "%s"', (resourcePrefix, message) => {
  expect(() => testStore({ etcd: scriptedEtcd({}).reader, resourcePrefix })).toThrow(message);
});

it('names a learner as the reason for pages in place of a stream', async () => {
  const learner = scriptedError('unavailable', 'etcdserver: rpc not supported for learner');
  const { reader } = scriptedEtcd({
    streams: [[learner]],
    range: () => Promise.resolve(reply([1], 1)),
  });
  const reasons: string[] = [];
  const store = testStore({ etcd: reader, stream: true });
  await store.getList(listOptions(), { onFallback: (reason) => reasons.push(reason) });
  expect(reasons).toEqual([expect.stringMatching(/^an etcd learner does not support RangeStream/)]);
  await expect(store.getList(listOptions({ settings: { stream: 'force' } }))).rejects.toThrow(
    'a learner',
  );
});

it('counts no keys before an unlimited read if there is no byte budget', async () => {
  const { reader, requests } = paged([reply([1, 2], 2)]);
  const { items } = await testStore({ etcd: reader, guard: true }).getList(listOptions());
  expect([reader.byteBudget, items.length, requests.length]).toEqual([-1, 2, 1]);
});
