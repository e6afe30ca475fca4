/** `history` on real etcds and their snapshots. Each test has its own etcd, to compact and count. */
import { join } from 'node:path';
import { Etcd3 } from 'etcd3';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { History } from '#protocol/reports/history';
import { saveSnapshot } from '#test/backups/saveSnapshot';
import {
  etcdMissing,
  etcdVersions,
  sizedVersions,
  startEtcd,
  type EtcdVersion,
} from '#test/etcd/etcdServer';
import { runCommand } from '#test/processes/inProcess';
import { seeded } from '#test/seeded';
import { tempFolder } from '#test/tempFolder';

const MAPS = '/registry/configmaps/';

const object = (name: string, data: object): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name, namespace: 'shop' },
    data,
  });

async function start(version: EtcdVersion) {
  const etcd = await startEtcd(version);
  const dir = tempFolder();
  onTestFinished(async () => {
    await etcd.stop();
  });
  const sources = async (): Promise<string[]> => {
    await saveSnapshot(etcd.url, join(dir, 'saved.db'));
    return [`--endpoints=${etcd.url}`, `--snapshot=${join(dir, 'saved.db')}`];
  };
  return { url: etcd.url, writer: etcd.writer, sources };
}

const run = (words: string, source: string) => runCommand(['history', ...words.split(' '), source]);

async function history(words: string, source: string): Promise<History> {
  const { stdout, stderr, code } = await run(`${words} -ojson`, source);
  expect(code, stderr).toBe(0);
  return JSON.parse(stdout) as History;
}

const versions = sizedVersions(etcdVersions);

describe.each(versions)('etcd %s', (version) => {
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
