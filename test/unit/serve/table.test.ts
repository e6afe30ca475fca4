import { expect, it } from 'vitest';
import { serve, TABLE } from './smallServer';

it('shows the age of an object', async () => {
  const { get, put } = await serve();
  const creationTimestamp = new Date(Date.now() - 100.5 * 24 * 3600_000).toISOString();
  const metadata = { name: 'old', namespace: 'shop', creationTimestamp };
  put('configmaps/shop/old', { apiVersion: 'v1', kind: 'ConfigMap', metadata });
  const { body } = await get('/api/v1/namespaces/shop/configmaps/old', TABLE);
  expect(body.rows[0]?.cells).toEqual(['old', 0, '100d']);
});
