/** Runs the LIST contract on the watch cache. The full size does so on every etcd. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '#engine/etcd/connect';
import type { EtcdReader } from '#engine/etcd/interfaces';
import type { WatchCache } from '#engine/store/cache/interfaces';
import { allEtcdVersions, sizedVersions } from '#test/etcd/etcdServer';
import { cacheRig, longBlockMs, shortBlockMs } from '#test/lists/cacheRig';
import { startSubject, subjectNames, type StoreSubject } from '#test/lists/storeSubjects';
import { listOptions } from '#test/lists/testStore';
import type { TestObject } from '#test/objects/testObjects';
import { waitFor } from '#test/waitFor';
import { listContract } from './listContract';

describe.each(subjectNames(sizedVersions(allEtcdVersions)))('%s', (name) => {
  let subject: StoreSubject;
  let reader: EtcdReader;
  let store: WatchCache<TestObject>;
  const started: WatchCache<TestObject>[] = [];
  let blockMs = longBlockMs;
  const newStore = async (): Promise<WatchCache<TestObject>> => {
    const { cache } = cacheRig({ etcd: reader, stream: true, blockTimeoutMs: () => blockMs });
    started.push(cache);
    await cache.start();
    return cache;
  };
  const shortenWaits = async (current: bigint): Promise<void> => {
    await waitFor(() => store.status().revision >= current);
    blockMs = shortBlockMs;
    onTestFinished(() => {
      blockMs = longBlockMs;
    });
  };
  beforeAll(async () => {
    // Own etcd: the contract compacts it and checks exact revisions.
    subject = await startSubject(name);
    reader = connect({ endpoints: [subject.endpoint] });
    store = await newStore();
  });
  afterAll(async () => {
    await Promise.all(started.map((cache) => cache.stop()));
    reader.close();
    await subject.stop();
  });

  listContract('watch cache', 'c', () => ({
    writer: subject.writer,
    store,
    newStore,
    shortenWaits,
  }));

  it('serves a consistent read from memory, except on etcd 3.4 before 3.4.31', async () => {
    await subject.writer.put('/registry/elsewhere/a', new Uint8Array(1));
    const { receipt } = await store.getList(listOptions());
    expect(receipt.total.servedBy ?? 'etcd').toBe(name === 'etcd 3.4' ? 'etcd' : 'watchcache');
  });

  it('serves resourceVersion 0 from memory without a request', async () => {
    const { receipt } = await store.getList(listOptions({ resourceVersion: '0' }));
    expect(receipt.total.servedBy).toBe('watchcache');
    expect(receipt.total.requests).toBe(0);
  });
});
