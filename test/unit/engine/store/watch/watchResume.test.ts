import { expect, it } from 'vitest';
import { scriptedError, scriptedEtcd } from '#test/etcd/scriptedEtcd';
import { takeTold, testFeeds } from '#test/lists/testFeed';
import { batch, created, scriptedWatches } from '../../scriptedWatch';

it('expires if it needs previous values, and etcd has compacted its revision', async () => {
  const { watch } = scriptedWatches([{ steps: [batch([created('/registry/pods/a', 7n)])] }]);
  const range = () => Promise.reject(scriptedError('compacted', 'revision has been compacted'));
  const feeds = testFeeds({ etcd: scriptedEtcd({ watch, range }).reader, sound: true });
  const first = (previousValues: boolean) =>
    takeTold(feeds.open({ afterRevision: 5n, previousValues }), 1);
  expect(await first(false)).toEqual(['created a@7']);
  await expect(first(true)).rejects.toMatchObject({ code: 'expired' });
});
