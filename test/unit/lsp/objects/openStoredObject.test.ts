import { expect, it } from 'vitest';
import { takeHandle } from '#protocol/messages/handle';
import type { HistorySubject } from '#protocol/messages/historyParams';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { compressed } from '#test/objects/compressed';
import { connectTo, refusalOf, useServer } from '#test/processes/lspClient';

const server = useServer();

const pod = (name: string, color: string) =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: 'a', name, labels: { color } },
  });
const keyOf = (name: string): string => `/registry/pods/a/${name}`;

it('refuses to open an object that was listed over another connection', async () => {
  const [one, other] = [await startDemoEtcd(), await startDemoEtcd()];
  server.after(() => Promise.all([one.stop(), other.stop()]));
  for (const etcd of [one, other]) {
    etcd.store.put(Buffer.from(keyOf('x')), Buffer.from(pod('x', 'red')));
  }
  const client = await server.start();
  const before = await connectTo(client, one.endpoint);
  const handle = takeHandle(before);
  const key = Buffer.from(keyOf('x')).toString('hex');
  const params = { key, revision: '', resource: 'pods', reveal: true };
  const open = () => client.request('etcdList/openObject', { ...params, handle });
  expect(await open()).toMatchObject({ historyKey: key });
  // The new connection even has the same name.
  await connectTo(client, other.endpoint);
  const calls = other.calls.length;
  expect((await refusalOf(open())).failure).toEqual({
    code: 'badRequest',
    sentence:
      'The connection changed: this action began on "test", which was closed or reopened since. Try again. If you started from an object or a history, open that again first.',
  });
  const subject = { resource: 'pods', key };
  const history = client.request('etcdList/history', {
    handle,
    subject,
    limit: 20,
    confirmed: false,
  });
  expect((await refusalOf(history)).failure.sentence).toContain('The connection changed');
  expect(other.calls).toHaveLength(calls);
});

it('opens a compressed object, and masks one that is damaged', async () => {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  const key = Buffer.from(keyOf('x'));
  const open = (value: Uint8Array) => {
    etcd.store.put(key, value);
    const params = { key: key.toString('hex'), revision: '', resource: 'pods', reveal: false };
    return client.request('etcdList/openObject', params);
  };
  const value = compressed(Buffer.from(pod('x', 'red')));
  expect((await open(value)).text).toContain('color: red');
  expect((await open(value.subarray(0, -1))).warning).toBe(
    'This object is damaged: storage compression frame failed its checksum. Its value is masked.',
  );
});

it('masks Secrets under any key, also inside a list or a damaged value', async () => {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  const item = { kind: 'Secret', data: { password: 'hunter2' } };
  const list = JSON.stringify({ apiVersion: 'v1', kind: 'SecretList', items: [item] });
  const key = Buffer.from('/registry/example.com/things/a');
  for (const value of [list, list.slice(0, -1)]) {
    etcd.store.put(key, Buffer.from(value));
    const open = (reveal: boolean) =>
      client.request('etcdList/openObject', {
        key: key.toString('hex'),
        revision: '',
        resource: '',
        reveal,
      });
    const shown = await open(false);
    expect(shown).toMatchObject({ masked: true });
    expect(JSON.stringify(shown)).not.toContain('hunter2');
    expect(await open(true)).toMatchObject({
      masked: false,
      text: expect.stringContaining('hunter2') as string,
    });
  }
});

async function connected() {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  const put = (key: string, value: string | Buffer) =>
    etcd.store.put(Buffer.from(key), Buffer.from(value));
  const open = (key: string, more: object = {}) =>
    client.request('etcdList/openObject', {
      key: Buffer.from(key).toString('hex'),
      revision: '',
      resource: 'pods',
      reveal: false,
      ...more,
    });
  return { client, store: etcd.store, put, open };
}

const sentenceOf = async (request: Promise<unknown>): Promise<string> =>
  (await refusalOf(request)).failure.sentence;

it('says whether a listed object was changed, deleted or compacted since', async () => {
  const { store, put, open } = await connected();
  const [changed, deleted] = [keyOf('changed'), keyOf('deleted')];
  put(changed, pod('changed', 'old'));
  put(deleted, pod('deleted', 'old'));
  const listed = { revision: '3' };
  expect((await open(changed, listed)).warning).toBe('');
  expect(await sentenceOf(open(deleted, { revision: '2' }))).toContain(
    'deleted at revision 2: it was',
  );
  put(changed, pod('changed', 'new'));
  store.delete(Buffer.from(deleted));
  expect((await open(changed, listed)).warning).toBe(
    'Changed since it was listed: its latest revision is 4.',
  );
  expect((await open(deleted, listed)).warning).toBe('Deleted since it was listed.');
  const exact = { ...listed, needsRevision: true };
  expect((await open(deleted, exact)).warning).toBe('');
  store.compact(5n);
  expect(await sentenceOf(open(changed, exact))).toContain(
    'is compacted, so etcd no longer has it',
  );
  expect(await sentenceOf(open(deleted, listed))).toContain(
    'Revision 3 is compacted, and there is no object',
  );
});

it.each([
  [{ key: '' }, 'must be an etcd key in hex'],
  [{ key: 'abc' }, 'must be an etcd key in hex'],
  [{ key: 'zz' }, 'must be an etcd key in hex'],
  [{ revision: '-1' }, 'must be a revision in digits'],
  [{ revision: '9223372036854775808' }, 'must be a revision in digits'],
])('refuses to open %j', async (params, sentence) => {
  const { open } = await connected();
  expect(await sentenceOf(open(keyOf('x'), params))).toContain(sentence);
});

it('opens an object by name, only in its own cluster and resource', async () => {
  const { client, put } = await connected();
  put(keyOf('x'), pod('x', 'red'));
  put(
    '/registry/minions/n1',
    JSON.stringify({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'n1' } }),
  );
  const named = { cluster: 'test', resource: 'pods', namespace: 'a', name: 'x' };
  const open = (more: object = {}) =>
    client.request('etcdList/openNamedObject', { ...named, ...more });
  expect((await open()).text).toContain('color: red');
  expect((await open({ resource: 'nodes', namespace: '', name: 'n1' })).text).toContain(
    'kind: Node',
  );
  expect(await sentenceOf(open({ name: 'y' }))).toBe('pods a/y is no longer stored.');
  expect(await sentenceOf(open({ cluster: 'prod' }))).toBe(
    'This object is stored in prod: connect to it first.',
  );
  expect((await open({ source: { kind: 'etcd', id: 'test' } })).text).toContain('color: red');
  expect(await sentenceOf(open({ source: { kind: 'snapshot', id: '/old/test' } }))).toBe(
    'This object is stored in another connection named test: connect to that one first.',
  );
  for (const more of [{ namespace: '..' }, { name: 'a/x' }]) {
    expect(await sentenceOf(open(more))).toContain('must be those of an object');
  }
});

it.each([
  ['{"port":80}', 'json', '{\n  "port": 80\n}'],
  ['{"id":9007199254740993}', 'json', '{"id":9007199254740993}'],
  ['on: {', 'txt', 'on: {'],
  ['a\0b', 'yaml', 'a\0b'],
])("opens another program's value %j as %s", async (value, extension, text) => {
  const { put, open } = await connected();
  put('config/a', value);
  expect(await open('config/a', { resource: 'config/' })).toMatchObject({
    title: `config/a.${extension}`,
    text,
  });
});

it('shows only the first 64 KiB of a binary value', async () => {
  const { put, open } = await connected();
  put('blob', Buffer.alloc(64 * 1024 + 5, 0xff));
  expect((await open('blob')).text.split('\n').slice(2047)).toEqual([
    'f'.repeat(64),
    '… 5 bytes more',
    '',
  ]);
});

it('returns the history of one key, and the deletions of a namespace', async () => {
  const { client, store, put } = await connected();
  for (const color of ['old', 'new']) put(keyOf('x'), pod('x', color));
  store.delete(Buffer.from(keyOf('x')));
  const typesOf = async (subject: HistorySubject) => {
    const { changes } = await client.request('etcdList/history', {
      subject,
      limit: 20,
      confirmed: false,
    });
    return changes.map(({ type }) => type);
  };
  const key = Buffer.from(keyOf('x')).toString('hex');
  expect(await typesOf({ resource: '', key })).toEqual(['deleted', 'changed', 'created']);
  expect(await typesOf({ resource: 'pods', namespace: 'a' })).toEqual(['deleted']);
  expect(await typesOf({ resource: 'pods', namespace: 'b' })).toEqual([]);
});
