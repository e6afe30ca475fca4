/** `history` on real etcds and their snapshots. Each test has its own etcd, to compact and count. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Etcd3 } from 'etcd3';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { History } from '#protocol/history';
import { etcdMissing, etcdVersions, startEtcd, type EtcdVersion } from '../support/etcdServer';
import { saveSnapshot } from '../support/saveSnapshot';
import { seeded } from '../support/seeded';
import { runCommand } from './inProcess';

const MAPS = '/registry/configmaps/';

const object = (name: string, data: object, metadata = {}, kind = 'ConfigMap'): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind,
    metadata: { name, namespace: 'shop', ...metadata },
    data,
  });

async function start(version: EtcdVersion = '3.7') {
  const etcd = await startEtcd(version);
  const dir = mkdtempSync(join(tmpdir(), 'history-'));
  onTestFinished(async () => {
    await etcd.stop();
    rmSync(dir, { recursive: true });
  });
  const live = `--endpoints=${etcd.url}`;
  const sources = async (): Promise<string[]> => {
    await saveSnapshot(etcd.url, join(dir, 'saved.db'));
    return [live, `--snapshot=${join(dir, 'saved.db')}`];
  };
  return { url: etcd.url, writer: etcd.writer, live, sources };
}

const run = (words: string, source: string) => runCommand(['history', ...words.split(' '), source]);

async function history(words: string, source: string): Promise<History> {
  const { stdout, stderr, code } = await run(`${words} -ojson`, source);
  expect(code, stderr).toBe(0);
  return JSON.parse(stdout) as History;
}

describe.each(etcdVersions)('etcd %s', (version) => {
  if (etcdMissing(version)) return;

  it("equals etcd's own watch after random writes and compactions", async () => {
    const { url, writer, sources } = await start(version);
    const client = new Etcd3({ hosts: url });
    onTestFinished(() => client.close());
    const watched: { revision: string; key: string; type: string }[] = [];
    const watcher = await client.watch().prefix('/').create();
    watcher.on('data', ({ events }) => {
      for (const { type, kv } of events) {
        const put = kv.create_revision === kv.mod_revision ? 'created' : 'changed';
        const key = kv.key.toString();
        watched.unshift({ revision: kv.mod_revision, key, type: type === 'Put' ? put : 'deleted' });
      }
    });
    const random = seeded(Number(process.env['PROPERTY_SEED'] ?? 1));
    const keys = ['shop/a', 'shop/ab', 'shop/b', 'shop2/a'].map((name) => MAPS + name);
    let oldest = 1;
    // The first round is longer than the first step of a live search.
    for (const writes of [650, 30, 3]) {
      for (let i = 0; i < writes; i++) {
        const [key, dice] = [keys[Math.floor(random() * keys.length)]!, random()];
        const value = object('a', { n: String(i) });
        if (dice < 0.7) await writer.put(key, value);
        else if (dice < 0.8) await writer.txn(keys.toReversed().map((each) => [each, value]));
        else if (dice < 0.95) await writer.delete(key);
        else await writer.deletePrefix(`${MAPS}shop/`);
      }
      const latest = await writer.put('/other', 'end');
      await expect.poll(() => watched[0]?.revision).toBe(String(latest));
      const kept = watched.filter((e) => Number(e.revision) > oldest && e.key.startsWith(MAPS));
      const expected = new Map([
        ['cm', kept.slice(0, 20)],
        ['cm --limit=0', kept],
        ['cm -n shop --limit=0', kept.filter(({ key }) => key.includes('/shop/'))],
        [`${MAPS} --deleted --limit=0`, kept.filter(({ type }) => type === 'deleted')],
      ]);
      for (const key of keys) {
        const own = kept.filter((each) => each.key === key);
        const first = watched.find((each) => each.key === key && Number(each.revision) <= oldest);
        if (first && first.type !== 'deleted') own.push(first);
        expected.set(`${key} --limit=0 --yes`, own).set(`${key} --limit=1`, own.slice(0, 1));
      }
      for (const source of await sources()) {
        for (const [words, changes] of expected) {
          const found = await history(words, source);
          expect(found, `${words} ${source}`).toMatchObject({
            changes,
            oldestRevision: String(oldest),
          });
        }
      }
      oldest = Number(latest) - Math.floor(random() * Math.min(writes, 5));
      if (writes > 3) await writer.compact(BigInt(oldest));
    }
    await watcher.cancel();
  });
});

describe.skipIf(etcdMissing('3.7'))('history', () => {
  it('names a writer only if its entry of managedFields shows the write', async () => {
    const { writer, sources } = await start();
    const time = '2026-01-01T10:00:00Z';
    const entry = (manager: string, ...names: string[]) => {
      const fieldsV1 = { 'f:data': Object.fromEntries(names.map((name) => [`f:${name}`, {}])) };
      return { manager, operation: 'Update', time, fieldsV1 };
    };
    const put = (data: object, ...managedFields: object[]) =>
      writer.put(`${MAPS}shop/a`, object('a', data, { managedFields }));
    await put({ a: '1', b: '1' }, entry('helm', 'a', 'b'));
    await put({ a: '1', b: '2' }, entry('helm', 'a'), entry('edit', 'b'));
    await put({ a: '1', b: '3' }, entry('helm', 'a'), entry('edit', 'b'));
    await put({ b: '3' }, entry('helm'), entry('edit', 'b'));
    await put({ b: '3', c: '1' }, entry('helm'), entry('edit', 'b', 'c'));
    await writer.delete(`${MAPS}shop/a`);
    for (const source of await sources()) {
      expect((await run('cm a -n shop', source)).stdout.split('\n')).toEqual([
        'REVISION   CHANGE    TIME                   WRITER      FIELDS',
        '7          deleted   <unknown>              <unknown>',
        `6          changed   ${time}   edit        data.c`,
        '5          changed   <unknown>              <unknown>   data.a',
        '4          changed   <unknown>              <unknown>   data.b',
        `3          changed   ${time}   edit        data.b`,
        `2          created   ${time}   helm`,
        '',
      ]);
    }
  });

  it('does not report an old time of managedFields as the time of a write', async () => {
    const { writer, live } = await start();
    const put = (manager: string, time: string, fieldsV1: object) => {
      const managedFields = [{ manager, operation: 'Apply', time, fieldsV1 }];
      return writer.put(`${MAPS}shop/a`, object('a', { a: '1' }, { managedFields }));
    };
    const [lastYear, today] = ['2025-01-01T10:00:00Z', '2026-01-01T10:00:00Z'];
    await put('restore', today, { 'f:data': {} });
    // The restore tool puts back the entries of its backup.
    await put('helm', lastYear, { 'f:data': {} });
    // An apply that changes no value gains fields, and keeps its time.
    await put('helm', lastYear, { 'f:data': { 'f:a': {} } });
    const { changes } = await history('cm a -n shop', live);
    expect(changes.map((change) => [change.writer, change.time])).toEqual([
      ['helm', undefined],
      [undefined, undefined],
      ['restore', today],
    ]);
  });

  it('selects by the labels before or after, and prints a command for the last state', async () => {
    const { writer, sources } = await start();
    const labels = { app: 'web' };
    await writer.put(`${MAPS}shop/a`, object('a', { last: 'words' }, { labels }));
    await writer.put(`${MAPS}shop/ab`, object('ab', {}, { labels }));
    await writer.put(`${MAPS}shop/ab`, object('ab', {}));
    await writer.put(`${MAPS}shop/ab`, object('ab', { other: 'words' }));
    await writer.put(`${MAPS}shop/c`, 'k8s:enc:aescbc:v1:key1:abc');
    await writer.delete(`${MAPS}shop/a`);
    for (const source of await sources()) {
      const changes = ['7', '4', '3', '2'].map((revision) => ({ revision }));
      expect(await history('cm -l app=web', source)).toMatchObject({ changes, unreadable: 1 });
      for (const target of ['cm', '/registry/ -n shop']) {
        const { stderr } = await run(`${target} --deleted`, source);
        const [, command = ''] = /of shop\/a: etcd-list (.*)/.exec(stderr) ?? [];
        const { stdout } = await runCommand(command.replaceAll("'", '').split(' '));
        expect(stdout.match(/\w+: words/g), stderr).toEqual(['last: words']);
      }
    }
  });

  it('masks Secrets in a diff, and names the entry that changed', async () => {
    const { writer, live } = await start();
    for (const password of ['hush', 'hushhush']) {
      const secret = object('db', { password, user: 'hush' }, {}, 'Secret');
      await writer.put('/registry/secrets/shop/db', secret);
      await writer.put('/registry/secrets/shop/torn', secret.slice(0, -1));
      await writer.put('/registry/secrets/shop/foreign', object('foreign', { [password]: '' }));
    }
    const { stdout } = await run('secrets --diff', live);
    expect(stdout).toContain(
      '-  password: (masked)\n+  password: (masked, changed)\n   user: (masked)\n',
    );
    const json = await history('secrets --diff', live);
    expect(json.changes.flatMap(({ fields }) => fields ?? [])).toEqual([
      'data',
      'value',
      'data.password',
    ]);
    expect(stdout + JSON.stringify(json)).not.toContain('hush');
    const storage = await runCommand(['resources', '--storage', '--yes', '-ojson', live]);
    expect(storage.stdout).toContain('shop/torn');
    expect(storage.stdout + storage.stderr).not.toContain('hush');
    expect((await run('secrets --diff --show-secrets', live)).stdout).toContain(
      '+  password: hushhush',
    );
  });

  it('shows the control characters of keys and values as text', async () => {
    const { writer, live } = await start();
    for (const n of '12') await writer.put(`${MAPS}shop/\x1b`, object('a', { '\x1b': `\x1b${n}` }));
    await writer.delete(`${MAPS}shop/\x1b`);
    for (const words of ['cm', 'cm --diff']) {
      const { stdout, stderr } = await run(words, live);
      expect(stdout).toContain('shop/\\x1b');
      expect(stdout + stderr).not.toContain('\x1b');
    }
  });

  it('says that a context has no history', async () => {
    const { code, stderr } = await run('pods', '--context=prod');
    expect(code).toBe(2);
    expect(stderr).toContain('an API server has no history');
  });
});
