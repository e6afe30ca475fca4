import { expect, it } from 'vitest';
import { startSavedDemo } from '#test/backups/savedDemo';
import { follow, openEtcd, openForTest } from '#test/lists/followedList';
import { object } from '#test/objects/kubeObjects';

const keyOf = (name: string): string => `/registry/configmaps/shop/${name}`;
const configMap = (name: string, app = 'web'): string =>
  JSON.stringify(object('v1 ConfigMap', name, undefined, { namespace: 'shop', labels: { app } }));

async function start() {
  const etcd = await startSavedDemo();
  etcd.put(keyOf('a'), configMap('a'));
  return { ...etcd, source: await openEtcd({ endpoints: [etcd.endpoint] }) };
}

it('follows a selector, and one object by its name', async () => {
  const { source, put, remove } = await start();
  const selected = await follow(source, { labelSelector: 'app=web' });
  const named = await follow(source, { namespace: 'shop', name: 'a' });
  for (const app of ['db', 'web', 'web', 'db']) put(keyOf('ab'), configMap('ab', app));
  remove(keyOf('a'));
  await expect
    .poll(() => selected.events())
    .toEqual(['ADDED ab', 'MODIFIED ab', 'DELETED ab', 'DELETED a']);
  await expect.poll(() => named.events()).toEqual(['DELETED a']);
  expect(selected.cost).toMatchObject({ read: 5, matched: 4 });
});

it('ends at an unreadable object, or counts it as absent if asked to skip it', async () => {
  const { source, put } = await start();
  const strict = await follow(source);
  const skipping = await follow(source, { skipUnreadable: true });
  put(keyOf('a'), 'k8s\0broken');
  put(keyOf('a'), configMap('a'));
  await expect.poll(() => strict.error).toMatchObject({ code: 'undecodable' });
  await expect.poll(() => skipping.events()).toEqual(['DELETED a', 'ADDED a']);
  expect(skipping.skipped).toEqual([keyOf('a')]);
});

it('lists again if its revision is compacted', async () => {
  const { source, put, compact } = await start();
  put(keyOf('b'), configMap('b'));
  compact(put(keyOf('c'), configMap('c')));
  const seen = await follow(source, {}, { revision: 2n });
  await expect
    .poll(() => seen.kinds().slice(-4))
    .toEqual(['expired', 'listing', 'listed', 'watching']);
  await seen.equalsFreshList();
});

it('stays quiet on a snapshot', async () => {
  const source = await openForTest({
    kind: 'snapshot',
    path: (await start()).save(),
    root: '/registry',
    encryption: undefined,
    byteBudget: 1e6,
    signal: new AbortController().signal,
  });
  const seen = await follow(source, {}, { revision: 0n });
  await expect.poll(() => seen.kinds()).toEqual(['listing', 'listed', 'watching']);
  await seen.equalsFreshList();
});
