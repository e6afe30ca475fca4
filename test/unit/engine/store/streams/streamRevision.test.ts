/** Simulates a broken stream, with random puts and deletes before and after it. */
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '#common/time/clock';
import { utf8 } from '#common/cluster/bytes';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { Random } from '#engine/sources/demo/seed/seedRandom';
import { connect } from '#engine/etcd/connect';
import { createStoreMetrics } from '#engine/ownMetrics/storeMetrics';
import { ReceiptBuilder } from '#engine/store/receipt/receipt';
import { findStreamRevision } from '#engine/store/streams/streamRevision';
import { bySize } from '#test/testSize';

it('resumes at a revision that is not older and has the received keys unchanged', async () => {
  const demo = await startDemoEtcd();
  const { store, endpoint } = demo;
  const etcd = connect({ endpoints: [endpoint] });
  onTestFinished(async () => {
    etcd.close();
    await demo.stop();
  });
  const context = {
    etcd,
    keyPrefix: utf8('/'),
    resourceKey: utf8('/'),
    signal: undefined,
    groupResource: { group: '', resource: 'pods' },
    clock: systemClock,
    metrics: createStoreMetrics(),
    receipt: new ReceiptBuilder(systemClock),
  };
  const random = new Random(5);
  const write = (): void => {
    const key = utf8(`/${random.below(12)}`);
    if (random.below(3) === 0) store.delete(key);
    else store.put(key, utf8('x'));
  };
  const part = { key: utf8('/'), rangeEnd: utf8('/5') };
  const partAt = async (revision: bigint) => {
    const { kvs } = await etcd.range({ ...part, revision, keysOnly: true });
    return kvs.map(({ key, modRevision }) => `${Buffer.from(key).toString()} ${modRevision}`);
  };
  let found = 0;
  const tries = bySize(30, 300);
  for (let i = 0; i < tries; i++) {
    for (let n = random.below(8); n >= 0; n--) write();
    const { revision } = store;
    const came = await partAt(revision);
    for (let n = random.below(8); n > 0; n--) write();
    const newest = came.reduce((last, each) => Math.max(last, Number(each.split(' ')[1])), 0);
    const received = { keys: came.length, newest: BigInt(newest) };
    const chosen =
      came.length === 0 ? undefined : await findStreamRevision(context, part, received);
    if (chosen === undefined) continue;
    found++;
    expect(chosen).toBeGreaterThanOrEqual(revision);
    expect(await partAt(chosen)).toEqual(came);
  }
  expect(found).toBeGreaterThan(tries * 0.8);
});
