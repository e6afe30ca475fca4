import { describe, expect, it, onTestFinished } from 'vitest';
import { Etcd3 } from 'etcd3';
import {
  etcdMissing,
  etcdVersions,
  sizedVersions,
  startEtcd,
  type EtcdVersion,
} from '#test/etcd/etcdServer';
import { kineMissing, startKine } from '#test/etcd/kineServer';
import { follow, openEtcd } from '#test/lists/followedList';
import { object } from '#test/objects/kubeObjects';

const keyOf = (name: string, namespace = 'shop'): string =>
  `/registry/configmaps/${namespace}/${name}`;

function entry(name: string, app: string, namespace = 'shop', padding = 0): [string, string] {
  const metadata = { namespace, labels: { app }, annotations: { padding: '.'.repeat(padding) } };
  return [
    keyOf(name, namespace),
    JSON.stringify(object('v1 ConfigMap', name, undefined, metadata)),
  ];
}

const web = { labelSelector: 'app=web' };

async function onEtcd(version: EtcdVersion = '3.7') {
  const etcd = await startEtcd(version);
  onTestFinished(() => etcd.stop());
  const { writer } = etcd;
  const source = await openEtcd({ endpoints: [etcd.url] });
  return { etcd, writer, source, remove: (key: string) => writer.delete(key) };
}

async function onKine() {
  const kine = await startKine();
  onTestFinished(() => kine.stop());
  const client = new Etcd3({ hosts: kine.url });
  onTestFinished(() => client.close());
  // kine deletes only in the transactions that an API server sends.
  const remove = async (text: string) => {
    const key = Buffer.from(text);
    const { mod_revision } = (await client.kv.range({ key })).kvs[0]!;
    await client.kv.txn({
      compare: [{ key, target: 'Mod', result: 'Equal', mod_revision }],
      success: [{ request_delete_range: { key } }],
      failure: [{ request_range: { key } }],
    });
  };
  return { writer: kine.writer, source: await openEtcd({ endpoints: [kine.url] }), remove };
}

describe.each([...sizedVersions(etcdVersions), 'kine' as const])('on %s', (server) => {
  const isMissing = server === 'kine' ? kineMissing() : etcdMissing(server);
  const start = () => (server === 'kine' ? onKine() : onEtcd(server));

  it.skipIf(isMissing)('follows a selector, a namespace, a name, a prefix and a key', async () => {
    const { source, writer, remove } = await start();
    await writer.put(...entry('a', 'web'));
    const selected = await follow(source, { ...web, namespace: 'shop' });
    const named = await follow(source, { namespace: 'shop', name: 'a' });
    const key = await follow(source, { resource: keyOf('a') });
    const prefix = await follow(source, { resource: '/registry/configmaps/shop2' });
    const raw = await follow(source, { resource: `"${keyOf('ab')}"` });
    const everything = await follow(source, { resource: '/' });
    await writer.put(...entry('ab', 'db'));
    await writer.put(...entry('c', 'web', 'shop2'));
    await writer.put(...entry('ab', 'web'));
    await writer.put(...entry('ab', 'web', 'shop', 1));
    const left = await writer.put(...entry('ab', 'db'));
    await remove(keyOf('ab'));
    await remove(keyOf('a'));
    await expect
      .poll(selected.events)
      .toEqual(['ADDED ab', 'MODIFIED ab', 'DELETED ab', 'DELETED a']);
    expect(selected.changes[2]!.item.modRevision).toBe(left);
    expect(selected.cost).toMatchObject({ read: 6, matched: 4 });
    expect(selected.kinds()).toEqual(['watching']);
    await expect.poll(named.events).toEqual(['DELETED a']);
    await expect.poll(key.events).toEqual(['DELETED a']);
    await expect.poll(prefix.events).toEqual(['ADDED c']);
    await expect.poll(() => everything.changes.length).toBe(7);
    await expect
      .poll(raw.events)
      .toEqual(['ADDED ab', 'MODIFIED ab', 'MODIFIED ab', 'MODIFIED ab', 'DELETED ab']);
  });

  it.skipIf(isMissing)('lists again if a change or its previous value is compacted', async () => {
    const { source, writer, remove } = await start();
    const old = await writer.put(...entry('a', 'web'));
    await writer.put(...entry('b', 'web'));
    const recent = await writer.put(...entry('c', 'web'));
    await remove(keyOf('a'));
    await writer.compact(recent + 1n);
    await writer.put(...entry('d', 'web'));
    for (const revision of [old, recent]) {
      const seen = await follow(source, web, { revision });
      await expect
        .poll(() => seen.kinds().slice(-4))
        .toEqual(['expired', 'listing', 'listed', 'watching']);
      await seen.equalsFreshList();
    }
  });
});

describe.skipIf(etcdMissing('3.7'))('a followed list', () => {
  it('says that etcd was killed, and equals a fresh list afterwards', async () => {
    const { source, etcd, writer } = await onEtcd();
    const seen = await follow(source, web);
    for (const app of ['web', 'db']) {
      await writer.bulkLoad(
        Array.from({ length: 300 }, (_, i) => entry(`n${i}`, i % 3 ? app : 'web')),
      );
      await etcd.kill();
      await seen.reaches('broken');
      await etcd.restart();
      await writer.delete(keyOf(app === 'web' ? 'n0' : 'n3'));
      await seen.reaches('watching');
      await seen.equalsFreshList();
    }
    expect(seen.cost?.read).toBe(602);
  });

  it('says that etcd hangs, and catches up when it answers again', async () => {
    const { source, etcd, writer } = await onEtcd();
    const seen = await follow(source);
    await seen.reaches('watching');
    await etcd.pause();
    await seen.reaches('broken');
    expect(seen.states[1]).toMatchObject({ error: { message: 'it stopped answering' } });
    etcd.resume();
    await writer.put(...entry('a', 'web'));
    await expect.poll(seen.events).toEqual(['ADDED a']);
    await seen.reaches('watching');
  });

  it('waits for a slow reader, and lists again if etcd compacts meanwhile', async () => {
    const { source, writer } = await onEtcd();
    const seen = await follow(source);
    let release = (): void => undefined;
    seen.gate = new Promise((resolve) => (release = resolve));
    await writer.put(...entry('first', 'web'));
    await expect.poll(seen.events).toEqual(['ADDED first']);
    const entries = Array.from({ length: 1500 }, (_, i) =>
      entry(`n${i % 50}`, 'web', 'shop', 20_000),
    );
    await writer.compact(await writer.bulkLoad(entries, { putsPerTxn: 1 }));
    const readMeanwhile = seen.cost?.read;
    release();
    expect(readMeanwhile).toBe(1);
    await seen.equalsFreshList();
    expect(seen.kinds()).toContain('expired');
  });
});
