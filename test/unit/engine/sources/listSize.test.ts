/** The sample before a large read. On a context, it asks with continue tokens that we made. */
import { Readable } from 'node:stream';
import { expect, it, vi } from 'vitest';
import { systemClock } from '#common/time/clock';
import type { EtcdReader } from '#engine/etcd/interfaces';
import { plainRequest } from '#engine/lists/request';
import { ApiServerSource } from '#engine/sources/apiServer/apiServerSource';
import { ApiServerStore } from '#engine/sources/apiServer/apiServerStore';
import { ClusterError } from '#engine/sources/apiServer/client/errors';
import { servedListSize, storedListSize } from '#engine/sources/listSize';
import { scriptedError } from '#test/etcd/scriptedEtcd';
import { object } from '#test/objects/kubeObjects';

/** The search for the place between `a-` and `a.` leads to the key `a/`. */
const NAMES = Array.from({ length: 160 }, (_, i) => `${i < 32 ? 'a-' : 'a.'}${100 + i}`);

interface Served {
  readonly pods?: readonly string[];
  readonly padding?: string;
  readonly counts?: boolean;
}

/** `onToken` gets the start of each token, and may throw in place of the server. */
async function sample(onToken: (start: string) => void, served: Served = {}) {
  const { pods = NAMES, padding, counts = true } = served;

  function get(path: string): Readable {
    const { searchParams } = new URL(path, 'http://127.0.0.1');
    const token = Buffer.from(searchParams.get('continue') ?? '', 'base64url').toString();
    const { start = '' } = JSON.parse(token || '{}') as { start?: string };
    if (token) onToken(start);

    const names = pods.filter((name) => name >= start);
    const limit = Number(searchParams.get('limit'));
    const items = names.slice(0, limit).map((name) => ({ ...object('v1 Pod', name), padding }));
    const left = names.length - items.length;
    const count = counts && { remainingItemCount: left };
    const metadata = left > 0 ? { continue: `after-${start}`, ...count } : {};
    return Readable.from([JSON.stringify({ kind: 'PodList', metadata, items })]);
  }

  const source = new ApiServerSource({ get, close: () => undefined }, systemClock, Infinity);
  const options = { signal: new AbortController().signal, notice: () => undefined };
  const list = await source.prepare(plainRequest('pods', 'shop', 0n), options);
  return servedListSize(new ApiServerStore(get, list), list, '', 13);
}

const failWith = (error: Error) => () => {
  throw error;
};

it('sends no token that ends in a slash or a dot, which a server refuses', async () => {
  const starts: string[] = [];
  await sample((start) => starts.push(start));
  expect(starts).toContain('a0');
  expect(starts.filter((start) => /[./]$/.test(start))).toEqual([]);
});

it('judges by the first objects if the server refuses our tokens', async () => {
  expect(await sample(failWith(new ClusterError('refused')))).toMatchObject({ keys: 160 });
});

it('reads no further object once it has 2 MB', async () => {
  const onToken = vi.fn();
  await sample(onToken, { padding: 'x'.repeat(1.1e6) });
  expect(onToken).toHaveBeenCalledOnce();
});

it('counts a short list itself if the server does not', async () => {
  const size = await sample(() => undefined, { pods: ['a', 'b', 'c'], counts: false });
  expect(size).toMatchObject({ keys: 3, isCounted: true });
});

it('gives no size once it is cancelled', async () => {
  const cancelled = AbortSignal.abort().reason as Error;
  await expect(sample(failWith(cancelled))).rejects.toBe(cancelled);
});

it('does not repeat a read that etcd has failed to answer', async () => {
  const error = scriptedError('unavailable');
  const range = vi.fn(() => Promise.reject(error));
  const etcd = { range, byteBudget: 1024 } as unknown as EtcdReader;
  const { signal } = new AbortController();
  const list = { etcd, keyPrefix: Buffer.from('/registry/pods/'), continueToken: '', signal };
  await expect(storedListSize(list)).rejects.toBe(error);
  expect(range).toHaveBeenCalledOnce();
});
