import { expect, it } from 'vitest';
import { cacheRig } from '../../../../support/cacheRig';
import { scriptedEtcd } from '../../../../support/scriptedEtcd';
import { listOptions } from '../../../../support/testStore';

it('refuses a resourceVersion that is no number, also before the cache is ready', async () => {
  const { cache } = cacheRig({ etcd: scriptedEtcd({}).reader });
  const options = listOptions({ resourceVersion: 'abc', resourceVersionMatch: 'NotOlderThan' });
  await expect(cache.getList(options)).rejects.toThrow('parsing "abc": invalid syntax');
});
