import { expect, it } from 'vitest';
import { scriptedError, scriptedEtcd } from '#test/etcd/scriptedEtcd';
import { cacheRig } from '#test/lists/cacheRig';
import { listOptions } from '#test/lists/testStore';

it('refuses a resourceVersion that is no number, also before the cache is ready', async () => {
  const { cache } = cacheRig({ etcd: scriptedEtcd({}).reader });
  const options = listOptions({ resourceVersion: 'abc', resourceVersionMatch: 'NotOlderThan' });
  await expect(cache.getList(options)).rejects.toThrow('parsing "abc": invalid syntax');
});

it("passes on etcd's failure with its request, if the cache is not ready", async () => {
  const range = () => Promise.reject(scriptedError('unavailable'));
  const { cache } = cacheRig({ etcd: scriptedEtcd({ range }).reader });
  await expect(cache.getList(listOptions({ limit: 5n }))).rejects.toMatchObject({
    name: 'ListFailedError',
    message: expect.stringContaining('leader changed') as string,
    receipt: { requests: [{ n: 1, limit: 5n }] },
  });
});
