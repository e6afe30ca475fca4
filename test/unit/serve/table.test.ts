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

it('shows when a Role was created, as the API server does', async () => {
  const { get, put } = await serve();
  const creationTimestamp = '2026-01-02T03:04:05Z';
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  put('roles/shop/a', {
    apiVersion,
    kind: 'Role',
    metadata: { name: 'a', namespace: 'shop', creationTimestamp },
  });
  expect((await get(`/apis/${apiVersion}/roles`, TABLE)).body.rows[0]?.cells).toEqual([
    'a',
    creationTimestamp,
  ]);
});

it('marks the default StorageClass', async () => {
  const { get, put } = await serve();
  const apiVersion = 'storage.k8s.io/v1';
  for (const name of ['false', 'true']) {
    const annotations = { 'storageclass.kubernetes.io/is-default-class': name };
    put(`storageclasses/${name}`, {
      apiVersion,
      kind: 'StorageClass',
      metadata: { name, annotations },
    });
  }
  const { rows } = (await get(`/apis/${apiVersion}/storageclasses`, TABLE)).body;
  expect(rows.map(({ cells }) => cells[0])).toEqual(['false', 'true (default)']);
});

it('sorts FlowSchemas by their precedence', async () => {
  const { get, put } = await serve();
  const apiVersion = 'flowcontrol.apiserver.k8s.io/v1';
  for (const [name, matchingPrecedence] of Object.entries({ a: 900, b: 10 })) {
    put(`flowschemas/${name}`, {
      apiVersion,
      kind: 'FlowSchema',
      metadata: { name },
      spec: { matchingPrecedence },
    });
  }
  const { rows } = (await get(`/apis/${apiVersion}/flowschemas`, TABLE)).body;
  expect(rows.map(({ cells }) => cells[0])).toEqual(['b', 'a']);
});
