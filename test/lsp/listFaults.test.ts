import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ListEvent } from '#protocol/model';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { startRecordingProxy, type RecordedCall } from '#test/etcd/recordingProxy';
import { sharedEtcd, type SharedEtcd } from '#test/etcd/sharedEtcd';
import { startFaultProxy } from '#test/network/faultProxy';
import {
  connectTo,
  hasGaps,
  list,
  rowsOf,
  useServer,
  type Client,
} from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';
import { waitFor } from '#test/waitFor';

const server = useServer();

const pod = (name: string, extra: object = {}) =>
  JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'a', name, ...extra } });

const connectBelow = (client: Client, endpoint: string, root: string) =>
  client.request('etcdList/connect', { connection: { name: 'test', endpoints: [endpoint], root } });

async function withPods(count: number): Promise<RunningEtcd> {
  // Own etcd: the callers kill, pause or compact it.
  const etcd = await startEtcd('3.7');
  server.after(() => etcd.stop());
  await etcd.writer.bulkLoad(podEntries('/registry', count));
  return etcd;
}

/** Pods of about 1 KiB each. */
function podEntries(root: string, count: number): [string, string][] {
  const annotations = { filler: 'x'.repeat(900) };
  return Array.from({ length: count }, (_, i) => {
    const name = `p-${String(i).padStart(6, '0')}`;
    return [`${root}/pods/a/${name}`, pod(name, { annotations })];
  });
}

const rowCounts = (events: readonly ListEvent[]) =>
  events.flatMap(({ body }) => (body.kind === 'rows' ? body.rows.length : []));

const CANCEL = 8;

describe.skipIf(etcdMissing('3.7'))('a list', () => {
  const pods = 1500;
  /** Shared, so tests must not write to it. */
  let etcd: SharedEtcd;
  beforeAll(async () => {
    etcd = sharedEtcd('3.7');
    await etcd.writer.bulkLoad(podEntries(etcd.root, pods));
  });
  afterAll(() => {
    etcd.close();
  });

  it.each([
    ['a stream', { readMode: 'stream' }, 'RangeStream'],
    ['pages', { readMode: 'pages', limit: '50' }, 'Range'],
    ['one unlimited page', { readMode: 'pages' }, 'Range'],
  ] as const)('cancels the etcd call when it is stopped during %s', async (_, asked, method) => {
    // Slow the link so that the call is still running when the list is stopped.
    const slow = await startFaultProxy(etcd.endpoint);
    server.after(() => slow.close());
    const proxy = await startRecordingProxy(slow.endpoint);
    server.after(() => proxy.close());
    const client = await server.start();
    await connectBelow(client, proxy.endpoint, etcd.root);
    proxy.clear();
    slow.slow(100_000);
    const source = new CancellationTokenSource();
    const running = list(client, asked, { follow: true, confirmed: true }, source.token);
    const call = await waitFor<RecordedCall | undefined>(() =>
      proxy.calls.find((each) => each.method === method && each.endedAt === undefined),
    );
    await waitFor(() => slow.passed('toClient') > 20_000);
    source.cancel();
    const done = await running;
    expect(done.failure).toMatchObject({ code: 'cancelled', sentence: 'Stopped.' });
    expect(done.total.error?.code).toBe('cancelled');
    expect(done.total.returned).toBe(rowsOf(client).length);
    const reset = await waitFor(() =>
      proxy.calls.find(({ clientReset }) => clientReset !== undefined),
    );
    expect(reset.clientReset).toBe(CANCEL);
    expect(call.method).toBe(method);
    const calls = proxy.calls.length;
    expect(await client.request('etcdList/status', null)).toMatchObject({ state: 'connected' });
    expect(proxy.calls).toHaveLength(calls);
    slow.slow(Infinity);
    client.events.splice(0);
    expect((await list(client, asked, { confirmed: true })).failure).toBeUndefined();
    expect(hasGaps(client.events)).toBe(false);
  });

  it('leaves no call open when it is stopped right away', async () => {
    const silent = await startFaultProxy(etcd.endpoint);
    server.after(() => silent.close());
    const proxy = await startRecordingProxy(silent.endpoint);
    server.after(() => proxy.close());
    const client = await server.start();
    await connectBelow(client, proxy.endpoint, etcd.root);
    proxy.clear();
    silent.stall('toClient');
    const source = new CancellationTokenSource();
    const running = list(client, {}, {}, source.token);
    source.cancel();
    const done = await running;
    expect(done.failure?.code).toBe('cancelled');
    expect(done.total.returned).toBe(0);
    await waitFor(() => proxy.calls.every(({ clientReset }) => clientReset === CANCEL));
  });

  it('can be stopped without affecting concurrent lists', async () => {
    const client = await server.start();
    await connectBelow(client, etcd.endpoint, etcd.root);
    const source = new CancellationTokenSource();
    const [one, two, three] = await Promise.all([
      list(client, { limit: '7' }, { listId: 'one', follow: true }, source.token),
      list(client, { readMode: 'stream' }, { listId: 'two' }),
      list(client, { limit: '400', readMode: 'pages' }, { listId: 'three', follow: true }),
      waitFor(() => rowsOf(client, 'one').length > 0).then(() => {
        source.cancel();
      }),
    ]);
    expect(one.failure?.code).toBe('cancelled');
    expect([two.failure, three.failure]).toEqual([undefined, undefined]);
    expect([two.total.returned, three.total.returned]).toEqual([pods, pods]);
    expect(rowsOf(client, 'one').length).toBe(one.total.returned);
    expect(hasGaps(client.events)).toBe(false);
    expect(Math.max(...rowCounts(client.events))).toBeLessThanOrEqual(500);
    for (const id of ['one', 'two', 'three']) {
      const keys = rowsOf(client, id).map(({ key }) => key);
      expect(keys).toEqual([...new Set(keys)].sort());
    }
  });

  it('refuses an unlimited read over the byte budget, and gives the estimated size', async () => {
    const proxy = await startRecordingProxy(etcd.endpoint);
    server.after(() => proxy.close());
    const client = await server.start({ byteBudgetMiB: 1 });
    await connectBelow(client, proxy.endpoint, etcd.root);
    proxy.clear();
    const done = await list(client, { readMode: 'pages' });
    expect(done.failure).toMatchObject({ code: 'overBudget' });
    expect(done.failure?.sentence).toMatch(
      /^Reading 1,500 keys at once would be about [\d.]+ MB, more than the byte budget of 1 MiB: use smaller pages, or raise etcdList\.byteBudgetMiB and connect again\.$/,
    );
    expect(rowsOf(client)).toEqual([]);
    // Only a count and a sample, not the full read.
    expect(proxy.methods()).toEqual(['Range', 'Range']);
    expect(proxy.calls.flatMap(({ replyLengths }) => replyLengths).every((n) => n < 200_000)).toBe(
      true,
    );
    const forced = await list(client, { readMode: 'pages' }, { confirmed: true });
    expect(forced.failure).toMatchObject({ code: 'overBudget' });
    expect(forced.failure?.sentence).toMatch(
      /1 MiB(?: are allowed\))?: .*raise etcdList\.byteBudgetMiB/,
    );
    await client.notify('etcdList/settings', { byteBudgetMiB: 64 });
    await connectBelow(client, proxy.endpoint, etcd.root);
    const allowed = await list(client, { readMode: 'pages' });
    expect(allowed.failure).toBeUndefined();
    expect(allowed.total.returned).toBe(pods);
  });
});

describe.skipIf(etcdMissing('3.7'))('a list on an etcd that fails', () => {
  it.each([
    ['pages', { readMode: 'pages', limit: '5' }],
    ['a stream', { readMode: 'stream' }],
  ] as const)('reports a failure during %s, keeps the rows and recovers', async (_, asked) => {
    const etcd = await withPods(1500);
    const slow = await startFaultProxy(etcd.endpoint);
    server.after(() => slow.close());
    const client = await server.start();
    await connectTo(client, slow.endpoint);
    slow.slow(150_000);
    const running = list(client, asked, { follow: true, confirmed: true });
    await waitFor(() => rowsOf(client).length > 0);
    await etcd.kill();
    slow.cut();
    const done = await running;
    expect(done.failure?.code).toBe('etcd');
    expect(done.failure?.sentence).toMatch(/cannot be reached .*: check the/);
    expect(done.total.returned).toBe(rowsOf(client).length);
    expect(done.total.returned).toBeLessThan(1500);
    await slow.heal();
    await etcd.restart();
    client.events.splice(0);
    const again = await waitFor(async () => {
      const answer = await list(client, { limit: '5' });
      return answer.failure === undefined ? answer : undefined;
    });
    expect(again.total.returned).toBe(5);
  });

  it('times out when etcd hangs', async () => {
    const etcd = await withPods(10);
    const client = await server.start({ deadlineSeconds: 3600 });
    await connectTo(client, etcd.endpoint);
    await client.notify('etcdList/settings', { deadlineSeconds: 1 });
    await etcd.pause();
    const done = await list(client, { readMode: 'pages', limit: '5' });
    etcd.resume();
    expect(done.failure?.code).toBe('timeout');
    expect(done.failure?.sentence).toMatch(/try again, or raise .*etcdList\.deadlineSeconds/);
  });

  it('offers a working continue token after a compaction', async () => {
    const etcd = await withPods(30);
    const client = await server.start();
    await connectTo(client, etcd.endpoint);
    const first = await list(client, { limit: '10' });
    await etcd.writer.put('/registry/pods/a/p-000020a', pod('p-000020a'));
    await etcd.writer.compact(await etcd.writer.revision());
    const gone = await list(client, { limit: '10', continueToken: first.total.continue });
    expect(gone.failure).toMatchObject({
      code: 'expiredWithContinue',
      status: 410,
      upstream: expect.stringContaining('continue parameter is too old') as string,
      sentence: expect.stringMatching(/ Run the list again from its first page\.$/) as string,
    });
    expect(rowsOf(client)).toHaveLength(10);
    const rest = await list(
      client,
      { limit: '10', continueToken: gone.failure?.continueToken ?? '' },
      { follow: true },
    );
    expect(rest.failure).toBeUndefined();
    expect(rest.total.returned).toBe(21);
    expect(new Set(rowsOf(client).map(({ key }) => key)).size).toBe(31);
    const old = await list(client, { resourceVersion: '2', resourceVersionMatch: 'Exact' });
    expect(old.failure).toMatchObject({ code: 'expired', status: 410 });
    expect(old.failure?.sentence).toMatch(/Run the list again\.$/);
  });
});

describe.skipIf(etcdMissing('3.7'))('stored values', () => {
  let etcd: SharedEtcd;
  beforeAll(() => {
    etcd = sharedEtcd('3.7');
  });
  afterAll(() => {
    etcd.close();
  });

  const hostile = {
    __proto__: 'polluted',
    constructor: '<img src=x onerror=alert(1)>',
    app: '[x](command:evil) \u001b[31m\u202e\n',
  };
  /** Replaces all stored values and connects. */
  const entries = async (client: Client, values: [string, string | Uint8Array][]) => {
    await etcd.writer.deletePrefix(`${etcd.root}/`);
    await etcd.writer.bulkLoad(values, { putsPerTxn: 1 });
    await connectBelow(client, etcd.endpoint, etcd.root);
  };

  it('keeps markup, control characters and unusual label names unchanged', async () => {
    const client = await server.start();
    const name = '<b onclick=x>&"\'\u0007';
    const json = `{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":"a","name":${JSON.stringify(name)},"labels":{${Object.entries(
      hostile,
    )
      .map(([key, value]) => `${JSON.stringify(key)}:${JSON.stringify(value)}`)
      .join(',')},"__proto__":"polluted"}}}`;
    await entries(client, [[`${etcd.root}/pods/a/odd`, json]]);
    for (const asked of [{}, { labelSelector: 'constructor' }, { labelSelector: 'toString!=x' }]) {
      client.events.splice(0);
      const done = await list(client, asked);
      expect(done.failure).toBeUndefined();
      const [row] = rowsOf(client);
      expect(row?.name).toBe(name);
      expect([...(row?.labels ?? [])].sort()).toEqual(
        [
          ['__proto__', 'polluted'],
          ['app', hostile.app],
          ['constructor', hostile.constructor],
        ].sort(),
      );
      const { queryFile, ...oneLiners } = done.commands;
      for (const text of Object.values(oneLiners)) expect(text).not.toMatch(/\p{Cc}/u);
      expect(queryFile).toMatch(/^### \P{Cc}+\nlist \P{Cc}+\n$/u);
    }
    client.events.splice(0);
    expect((await list(client, { labelSelector: 'hasOwnProperty' })).total.returned).toBe(0);
    const opened = await client.request('etcdList/openObject', {
      key: rowsOf(client)[0]?.key ?? Buffer.from(`${etcd.root}/pods/a/odd`).toString('hex'),
      revision: '',
      resource: 'pods',
      reveal: false,
    });
    expect(opened.text).toContain('"__proto__": "polluted"');
    expect(opened.text).toContain('<img src=x onerror=alert(1)>');
    expect(opened.text.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Cf}]/u);
  });

  it.each([
    ['noise', Uint8Array.of(0xff, 0xfe, 0, 1, 2)],
    ['plain text', 'hello'],
    ['truncated JSON', '{"apiVersion":"v1","kind":"Pod","meta'],
    ['a JSON array', '[1,2,3]'],
    ['truncated protobuf', Uint8Array.of(0x6b, 0x38, 0x73, 0, 0x0a, 0xff)],
  ])('fails with the key, or skips it, when a value is %s', async (_, value) => {
    const client = await server.start();
    await entries(client, [
      [`${etcd.root}/pods/a/1`, pod('1')],
      [`${etcd.root}/pods/a/2`, value],
      [`${etcd.root}/pods/a/3`, pod('3')],
    ]);
    const done = await list(client);
    expect(done.failure).toMatchObject({ code: 'unreadable', key: `${etcd.root}/pods/a/2` });
    expect(done.failure?.sentence).toMatch(
      new RegExp(
        String.raw`^${etcd.root}/pods/a/2 cannot be read: .+; skip unreadable objects to list the others\.$`,
      ),
    );
    client.events.splice(0);
    const skipping = await list(client, { skipUnreadable: true });
    expect(skipping.failure).toBeUndefined();
    expect(rowsOf(client).map(({ name }) => name)).toEqual(['1', '3']);
    expect(skipping.unreadable.map(({ key }) => key)).toEqual([`${etcd.root}/pods/a/2`]);
    const opened = await client.request('etcdList/openObject', {
      key: Buffer.from(`${etcd.root}/pods/a/2`).toString('hex'),
      revision: '',
      resource: 'pods',
      reveal: false,
    });
    expect(opened.warning).not.toBe('');
  });

  it('lists encrypted objects by key, and fails when a selector needs their content', async () => {
    const client = await server.start();
    await entries(client, [[`${etcd.root}/pods/a/1`, 'k8s:enc:aescbc:v1:key1:\u0001\u0002']]);
    const listed = await list(client);
    expect([listed.failure, rowsOf(client)]).toMatchObject([
      undefined,
      [{ namespace: 'a', name: '1', labels: [], created: '' }],
    ]);
    const advice = 'Add "encryptionConfig" to the connection in etcdList.connections';
    const notices = client.events.flatMap(({ body }) => (body.kind === 'notice' ? body.text : []));
    expect(notices).toEqual([`This object is encrypted by aescbc (key1). ${advice} to read them.`]);
    const selected = await list(client, { labelSelector: 'app=web' });
    expect(selected.failure?.sentence).toContain(
      `${etcd.root}/pods/a/1 cannot be read: encrypted by aescbc (key1). ${advice} to read it;`,
    );
  });

  it('decrypts objects with the encryption config of the connection', async () => {
    const vectors = new URL('../unit/engine/kube/encryption.json', import.meta.url);
    const { configs, reads } = JSON.parse(readFileSync(vectors, 'utf8')) as {
      readonly configs: { readonly cbc: string };
      readonly reads: readonly { readonly key: string; readonly stored: string }[];
    };
    const [written] = reads;
    const folder = tempFolder();
    const encryptionConfig = join(folder, 'encryption.yaml');
    writeFileSync(encryptionConfig, configs.cbc);
    const client = await server.start();
    const key = written!.key.replace('/registry', etcd.root);
    await entries(client, [[key, Buffer.from(written!.stored, 'base64')]]);
    const connection = {
      name: 'encrypted',
      endpoints: [etcd.endpoint],
      root: etcd.root,
      encryptionConfig,
    };
    await client.request('etcdList/connect', { connection });
    const done = await list(client, { resource: 'secrets', labelSelector: '!app' });
    expect([done.failure, done.total.returned]).toEqual([undefined, 1]);
    expect(done.commands.etcdList).toContain(`--encryption-config=${encryptionConfig}`);
    writeFileSync(encryptionConfig, configs.cbc.replace('aescbc', 'aescbd'));
    const refused = client.request('etcdList/connect', { connection });
    await expect(refused).rejects.toThrow(/of encryptionConfig is refused, line 6: /);
  });
});
