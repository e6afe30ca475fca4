import { expect, it } from 'vitest';
import { keepLastQuery, readLastQuery } from '#client/panel/lastQuery';
import { FakeMemory, FakeServer, query } from '../support';
import { setup } from './setup';

it('restores the last query in the next page', async () => {
  const { ask, start } = await setup(new FakeServer({}));
  expect(start.keptQuery).toBeUndefined();
  const kept = { query: { ...query, labelSelector: 'tier in (web' }, example: 'due' } as const;
  await ask('keepQuery', kept);
  expect((await ask('ready', null)).keptQuery).toEqual(kept);
});

it('stores no credential and no continue token', async () => {
  const part = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url');
  const typed = {
    resource: 'https://me:s3cret@cluster.test',
    namespace: 'web',
    labelSelector: `${part({ alg: 'RS256' })}.${part({ sub: 'me' })}.c2ln`,
    fieldSelector: 'Bearer s3cret',
    continueToken: 's3cret',
  };
  const memory = new FakeMemory();
  await keepLastQuery(memory, { query: { ...query, ...typed }, example: 'due' });
  const emptied = { resource: '', labelSelector: '', fieldSelector: '', continueToken: '' };
  expect(memory.get('etcdList.query')).toEqual({
    query: { ...query, ...emptied, namespace: 'web' },
    example: 'due',
  });
});

it('ignores a stored value of another form', async () => {
  const memory = new FakeMemory();
  await memory.update('etcdList.query', { query: { resource: 5 } });
  expect(readLastQuery(memory)).toBeUndefined();
});
