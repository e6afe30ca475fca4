import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { openEtcd } from '../../support/followedList';
import { serve } from './smallServer';

it('sends bookmarks only to a client that allows them', async () => {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  const source = await openEtcd({ endpoints: [etcd.endpoint] });
  async function* watch() {
    yield await Promise.resolve({ type: 'BOOKMARK', revision: 9n } as const);
  }
  const { open, get } = await serve({ source: { ...source, watch } });
  const path = '/api/v1/configmaps?watch=1&resourceVersion=1';
  expect(await text(await open(path))).toBe('');
  expect((await get(`${path}&allowWatchBookmarks=true`)).body).toMatchObject({
    type: 'BOOKMARK',
    object: { metadata: { resourceVersion: '9' } },
  });
});

it('warns that it ignores shardSelector', async () => {
  const { get } = await serve();
  const sharded = await get('/api/v1/configmaps?shardSelector=x');
  expect(sharded.warning).toContain('shardSelector is ignored');
  expect(sharded.body.items).toHaveLength(3);
  expect((await get('/api/v1/configmaps?shardSelector=')).warning).toBe('');
});
