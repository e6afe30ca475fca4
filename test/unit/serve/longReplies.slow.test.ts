import { text as readText } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import * as limits from '#serve/limits';
import { names, serve, type Body } from './smallServer';

const MAPS = '/api/v1/namespaces/shop/configmaps';

it('fails on an unreadable object, also after the reply has begun', async () => {
  const { get, put, putMap, warnings } = await serve();
  put('configmaps/shop/z', 'damaged');
  expect(await get(MAPS)).toMatchObject({ code: 500, body: { kind: 'Status' } });
  putMap('large', { text: 'x'.repeat(limits.MAX_HELD_BYTES) });
  // The damaged object is in etcd's second reply.
  await expect(get(`${MAPS}?limit=4&fieldSelector=metadata.name!=a`)).rejects.toThrow('aborted');
  expect(warnings).toEqual([expect.stringContaining('cut off')]);
});

it('waits for a client that does not read', async () => {
  const { open, get, putMap, lists } = await serve();
  putMap('large', { text: 'x'.repeat(limits.MAX_HELD_BYTES) });
  const response = await open(MAPS);
  await get('/api');
  expect(lists).toEqual([]);
  expect(names(JSON.parse(await readText(response)) as Body)).toHaveLength(4);
  expect(lists).toHaveLength(1);
});

it('stays quiet on a past revision until its timeout', async () => {
  const { get } = await serve({ revision: 2n });
  expect((await get(`${MAPS}?watch=1&timeoutSeconds=1`)).body).toMatchObject({ type: 'ADDED' });
});
