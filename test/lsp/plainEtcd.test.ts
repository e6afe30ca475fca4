/** Keys that Kubernetes did not write, on real servers. */
import * as fc from 'fast-check';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { toHex, utf8 } from '#common/cluster/bytes';
import { rawPrefixWord } from '#common/cluster/rawPrefix';
import { MAX_LEVEL_ENTRIES } from '#protocol/messages/explorer';
import type { ListQuery } from '#protocol/model';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { kineMissing, startKine } from '#test/etcd/kineServer';
import { runCommand } from '#test/processes/inProcess';
import {
  connectTo,
  list,
  query,
  rowsOf,
  startClient,
  useServer,
  type Client,
} from '#test/processes/lspClient';

const PARTS = ['a', '/', '/', '.', '..', '\0', '\xff', '\xc3\xa9', '%2f', '\\x41', '"', ' ', '\n'];
const oddKey = fc
  .array(fc.constantFrom(...PARTS), { minLength: 1, maxLength: 5 })
  .map((parts) => Buffer.from(parts.join(''), 'latin1'));
const oddKeys = fc.uniqueArray(oddKey, { minLength: 20, maxLength: 40, selector: toHex });
const hexOf = (...keys: string[]): string[] => keys.map((key) => toHex(utf8(key)));

async function listedKeys(client: Client, asked: Partial<ListQuery>): Promise<string[]> {
  client.events.splice(0);
  const done = await list(client, asked, { follow: true, confirmed: true });
  expect(done.failure).toBeUndefined();
  return rowsOf(client).map(({ key }) => key);
}

describe.skipIf(etcdMissing('3.7'))('an etcd without Kubernetes', () => {
  let etcd: RunningEtcd;
  let client: Client;
  beforeAll(async () => {
    etcd = await startEtcd('3.7');
    client = await startClient();
    await connectTo(client, etcd.endpoint);
  });
  afterAll(async () => {
    await client.stop();
    await etcd.stop();
  });
  beforeEach(() => etcd.writer.deleteAll());

  const store = (keys: readonly (string | Uint8Array)[]) =>
    etcd.writer.bulkLoad(keys.map((key) => [key, 'v'] as const));
  const run = (...args: string[]) => runCommand([...args, '--endpoints', etcd.endpoint]);

  it('lists exactly the keys of any prefix, in pages of any size', async () => {
    const limits = fc.constantFrom('1', '2', '7', '');
    const modes = fc.constantFrom('pages', 'stream');
    const property = fc.property(oddKeys, limits, modes, async (keys, limit, readMode) => {
      await etcd.writer.deleteAll();
      await store(keys);
      const prefixes = keys.slice(0, 4).map((key, length) => key.subarray(0, length));
      for (const prefix of prefixes) {
        const wanted = keys
          .map(toHex)
          .filter((key) => key.startsWith(toHex(prefix)))
          .sort();
        expect(
          await listedKeys(client, { resource: rawPrefixWord(prefix), limit, readMode }),
        ).toEqual(wanted);
      }
    });
    await fc.assert(property, { numRuns: 25 });
  });

  it("pages through the keys of etcd's own range below a path outside the root", async () => {
    const limits = fc.constantFrom('1', '2', '7');
    const modes = fc.constantFrom('pages', 'stream');
    const property = fc.property(oddKeys, limits, modes, async (keys, limit, readMode) => {
      await etcd.writer.deleteAll();
      await store(['/app', '/app0', ...keys.map((key) => Buffer.concat([utf8('/app/'), key]))]);
      const range = { key: btoa('/app/'), range_end: btoa('/app0'), keys_only: true };
      const url = `http://${etcd.endpoint.replace('http://', '')}/v3/kv/range`;
      const reply = await fetch(url, { method: 'POST', body: JSON.stringify(range) });
      const { kvs } = (await reply.json()) as { kvs: { key: string }[] };
      expect(await listedKeys(client, { resource: '/app', limit, readMode })).toEqual(
        kvs.map(({ key }) => toHex(Buffer.from(key, 'base64'))),
      );
    });
    await fc.assert(property, { numRuns: 15 });
  });

  it('takes / and a relative prefix without quotes, and keeps the rules of a storage path', async () => {
    await store(['/a/x', '/ab', 'config/a', 'configs']);
    expect(await listedKeys(client, { resource: '/' })).toEqual(hexOf('/a/x', '/ab'));
    expect(await listedKeys(client, { resource: 'config/' })).toEqual(hexOf('config/a'));
    expect(await listedKeys(client, { resource: '/a' })).toEqual(hexOf('/a/x'));
  });

  it('continues after an odd key with the token of a 410', async () => {
    await store(['a//b', 'a//c']);
    const asked = { resource: '""', limit: '1' };
    const { total } = await list(client, asked);
    await etcd.writer.compact(await etcd.writer.put('a//d', 'v'));
    const { failure } = await list(client, { ...asked, continueToken: total.continue });
    const continueToken = failure?.continueToken ?? '';
    expect(await listedKeys(client, { ...asked, continueToken })).toEqual(hexOf('a//c', 'a//d'));
  });

  it('stays in its prefix with a token that climbs out', async () => {
    await store(['a', 'b/x', 'c']);
    const fields = { v: 'meta.k8s.io/v1', rv: -1, start: '..%2fa' };
    const continueToken = Buffer.from(JSON.stringify(fields)).toString('base64url');
    expect(await listedKeys(client, { resource: 'b/', continueToken })).toEqual(hexOf('b/x'));
  });

  it.each(['""', '"/"', '"/reg"', '"/registry/s\\x65cre"', '"/registry/secrets/web/"'])(
    'masks Secrets below %s',
    async (prefix) => {
      const data = { password: 'aHVudGVy' };
      const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login' }, data };
      await etcd.writer.put('/registry/secrets/web/login', JSON.stringify(secret));
      await etcd.writer.put('/registry/secrets/web/damaged', JSON.stringify(data));
      const keys = await listedKeys(client, { resource: prefix });
      expect(keys).toHaveLength(2);
      const shown: unknown[] = [client.events];
      for (const key of keys) {
        shown.push(
          await client.request('etcdList/openObject', {
            key,
            resource: prefix,
            revision: '',
            reveal: false,
          }),
        );
      }
      for (const format of ['json', 'yaml', 'wide']) {
        const { stdout } = await run('get', prefix, '-o', format);
        expect(stdout).toContain('login');
        shown.push(stdout);
      }
      expect(JSON.stringify(shown)).not.toContain(data.password);
    },
  );

  it('does not call its keys those of another program', async () => {
    await etcd.writer.bulkLoad(
      Array.from({ length: 30 }, (_, i) => [`/app/${i}`, 'v'.repeat(500_000)] as const),
    );
    const { stdout } = await run('usage');
    expect(stdout).toContain('/app/');
    expect(stdout).not.toContain('etcd of its own');
    await store(['/registry/pods/web/a']);
    expect((await run('usage')).stdout).toMatch(/etcd\s+of\s+its\s+own/);
  });

  it('writes the commands of a raw prefix', async () => {
    const commands = (resource: string) => client.request('etcdList/commands', query({ resource }));
    expect((await commands('"foo"')).etcdctl).toContain('etcdctl get --prefix foo ');
    expect((await commands('config/')).queryFile).toContain(`list '"config/"'`);
    expect((await commands('"\\xff"')).etcdctl).toBe('');
  });

  it.each([
    ['{"port":80}', 'json', '{\n  "port": 80\n}'],
    ['{"id":9007199254740993}', 'json', '{"id":9007199254740993}'],
    ['{"kind":"cat"}', 'json', '{\n  "kind": "cat"\n}'],
    ['on: {', 'txt', 'on: {'],
    ['', 'txt', ''],
  ])('opens the value %s as %s', async (value, extension, text) => {
    await etcd.writer.put('config/a', value);
    const params = {
      key: toHex(utf8('config/a')),
      resource: 'config/',
      revision: '',
      reveal: false,
    };
    expect(await client.request('etcdList/openObject', params)).toMatchObject({
      title: `config/a.${extension}`,
      text,
      warning: '',
    });
  });

  const level = (prefix: string) => client.request('etcdList/keyLevel', { prefix });

  async function leavesBelow(prefix: string): Promise<string[]> {
    const leaves: string[] = [];
    for (const { resource, keys } of (await level(prefix)).entries) {
      const below = keys === undefined ? [resource] : await leavesBelow(resource);
      expect(below).toHaveLength(keys ?? 1);
      leaves.push(...below);
    }
    return leaves;
  }

  it('reaches each key outside the root once, level by level, with exact counts', async () => {
    const property = fc.property(oddKeys, async (odd) => {
      const keys = [...odd, ...Array.from({ length: 150 }, (_, i) => utf8(`/many/${i}`))];
      await etcd.writer.deleteAll();
      await store([...keys, '/registry/pods/web/a']);
      expect(await leavesBelow('')).toEqual(
        keys.sort((a, b) => Buffer.compare(a, b)).map(rawPrefixWord),
      );
    });
    await fc.assert(property, { numRuns: 10 });
  });

  it('counts the keys that do not fit in a level', async () => {
    await store(Array.from({ length: MAX_LEVEL_ENTRIES + 230 }, (_, i) => `key${i}`));
    const { entries, keysLeft } = await level('');
    expect([entries.length, keysLeft]).toEqual([MAX_LEVEL_ENTRIES, 230]);
  });
});

describe.skipIf(kineMissing())('kine', () => {
  const server = useServer();

  it('lists raw prefixes', async () => {
    const kine = await startKine();
    server.after(() => kine.stop());
    const keys = ['/app/a', '/app/b', 'config/a', 'foo'];
    for (const key of keys) await kine.writer.put(key, 'v');
    const client = await server.start();
    await connectTo(client, kine.url);
    for (const prefix of ['/ap', '/', 'config/', 'fo', '']) {
      for (const readMode of ['pages', 'stream'] as const) {
        const listed = await listedKeys(client, { resource: `"${prefix}"`, limit: '1', readMode });
        // kine stores a few keys of its own.
        expect(
          listed.filter((key) => hexOf(...keys).includes(key)),
          prefix,
        ).toEqual(hexOf(...keys.filter((key) => key.startsWith(prefix))));
      }
    }
  });
});
