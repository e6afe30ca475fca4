import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { latin1, prefixEnd, utf8 } from '#common/cluster/bytes';
import { systemClock as clock } from '#common/time/clock';
import { connect } from '#engine/etcd/connect';
import { isEtcdError } from '#engine/etcd/errors';
import type { EtcdReader, RangeRequest } from '#engine/etcd/interfaces';
import { openSnapshot } from '#engine/sources/snapshot/openSnapshot';
import { saveSnapshot } from '#test/backups/saveSnapshot';
import {
  allEtcdVersions,
  etcdMissing,
  sizedVersions,
  startEtcd,
  type RunningEtcd,
} from '#test/etcd/etcdServer';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const folder = tempFolder();
const file = join(folder, 'etcd.db');

const { signal } = new AbortController();
const open = () => openSnapshot(file, { clock, signal, byteBudget: 2 ** 30 });
const below = (prefix: string) => ({ key: utf8(prefix), rangeEnd: prefixEnd(utf8(prefix)) });

async function answer(reader: EtcdReader, request: RangeRequest) {
  try {
    const { kvs, count, more, revision } = await reader.range(request);
    const rows = kvs.map((kv) => [latin1(kv.key), latin1(kv.value), kv.modRevision, kv.version]);
    return { rows, count, more, revision };
  } catch (error) {
    if (isEtcdError(error)) return error.code;
    throw error;
  }
}

const anyKey = fc.nat(23).map((i) => `/r/${i % 3}/${i}`);
const anyStep = fc.record({
  kind: fc.constantFrom('put', 'put', 'txn', 'txn', 'delete', 'delete', 'deletePrefix'),
  key: anyKey,
  keys: fc.uniqueArray(anyKey, { minLength: 2, maxLength: 8 }),
  bytes: fc.constantFrom(0, 20, 900, 5000),
});

describe.each(sizedVersions(allEtcdVersions))('the past in a snapshot of etcd %s', (version) => {
  it.skipIf(etcdMissing(version))('equals the live etcd at each revision', async () => {
    const etcd = await startEtcd(version);
    const { writer } = etcd;
    const live = connect({ endpoints: [etcd.url], clock });
    try {
      let compacted = 0n;
      const rounds = await fc.sample(fc.array(anyStep, { minLength: 25, maxLength: 25 }), {
        numRuns: 3,
      });
      for (const [round, steps] of rounds.entries()) {
        for (const [i, { kind, key, keys, bytes }] of steps.entries()) {
          const value = new Uint8Array(bytes).fill(i);
          if (kind === 'put') await writer.put(key, value);
          else if (kind === 'txn') await writer.txn(keys.map((each) => [each, value]));
          else if (kind === 'delete') await writer.delete(key);
          else await writer.deletePrefix(key.slice(0, '/r/0/'.length));
        }
        const latest = await writer.put('/r/1/1', 'last');
        if (round > 0) {
          compacted = (compacted + latest) / 2n;
          await writer.compact(compacted);
        }
        await saveSnapshot(etcd.url, file);
        const saved = await open();
        for (let revision = 1n; revision <= latest + 1n; revision++) {
          const one = { key: utf8('/r/1/1') };
          for (const keys of [
            below('/'),
            { ...below('/r/1/'), limit: 2n },
            one,
            { ...one, countOnly: true },
          ]) {
            const request = { ...keys, revision };
            expect(await answer(saved, request)).toEqual(await answer(live, request));
          }
        }
        const stored: unknown[] = [];
        await saved.visitRevisions(below('/r/1/'), (each) => {
          if (each.revision > compacted) {
            stored.push([each.key, each.revision, each.isDeletion, latin1(each.read().value)]);
          }
        });
        saved.close();
        const watched: unknown[] = [];
        for await (const { events } of live.watch({
          ...below('/r/1/'),
          startRevision: compacted + 1n,
        })) {
          for (const { type, kv } of events) {
            watched.push([latin1(kv.key), kv.modRevision, type === 'delete', latin1(kv.value)]);
          }
          if (events.at(-1)?.kv.modRevision === latest) break;
        }
        expect(stored).toEqual(watched);
      }
    } finally {
      live.close();
      await etcd.stop();
    }
  });
});

describe.skipIf(etcdMissing('3.6'))('get', () => {
  let etcd: RunningEtcd;
  let before: bigint;
  const put = (path: string, apiVersion: string, kind: string, rest = {}) => {
    const [name, namespace] = path.split('/').reverse();
    const object = { apiVersion, kind, metadata: { name, namespace }, ...rest };
    return etcd.writer.put(`/registry/${path}`, JSON.stringify(object));
  };

  beforeAll(async () => {
    etcd = await startEtcd('3.6');
    await put('secrets/shop/plain', 'v1', 'Secret', { data: { pin: 'MTIzNA==' } });
    await put('configmaps/other/settings', 'v1', 'ConfigMap');
    await put('configmaps/shop/settings', 'v1', 'ConfigMap');
    for (const namespace of ['shop', 'other']) {
      await etcd.writer.put(`/registry/secrets/${namespace}/locked`, 'k8s:enc:aescbc:v1:one:0123');
    }
    await put(
      'apiextensions.k8s.io/customresourcedefinitions/ovens.bake.io',
      'apiextensions.k8s.io/v1',
      'CustomResourceDefinition',
      {
        metadata: { name: 'ovens.bake.io' },
        spec: {
          group: 'bake.io',
          scope: 'Namespaced',
          names: { plural: 'ovens', singular: 'oven', kind: 'Oven', shortNames: ['ov'] },
          versions: [{ name: 'v1', served: true, storage: true }],
        },
      },
    );
    await put('bake.io/ovens/shop/a', 'bake.io/v1', 'Oven');
    before = await put('bake.io/ovens/shop/b', 'bake.io/v1', 'Oven');
    await etcd.writer.deletePrefix('/registry/bake.io/');
    await etcd.writer.deletePrefix('/registry/apiextensions.k8s.io/');
    await etcd.writer.compact(3n);
    await saveSnapshot(etcd.url, file);
  });
  afterAll(() => etcd.stop());

  it('begins at a compaction that was scheduled and has not finished', async () => {
    const unfinished = join(folder, 'unfinished.db');
    const withoutChecksum = readFileSync(file, 'latin1').slice(0, -32);
    writeFileSync(
      unfinished,
      withoutChecksum.replaceAll('finishedCompactRev', 'finishedCompactXXX'),
      'latin1',
    );
    const { stderr } = await runCommand(['get', 'cm', '--revision=2', `--snapshot=${unfinished}`]);
    expect(stderr).toContain('only revisions 3 to 11');
  });

  describe.each(['etcd', 'a snapshot'])('on %s', (source) => {
    const get = (args: string) =>
      runCommand([
        'get',
        ...args.split(' '),
        source === 'etcd' ? `--endpoints=${etcd.url}` : `--snapshot=${file}`,
      ]);

    it('pages through a custom resource whose definition was deleted', async () => {
      const args = `ov --revision ${before} --limit 1 -o name`;
      const first = await get(args);
      const second = await get(`${args} ${/--continue=[\w-]+/.exec(first.stderr)?.[0]}`);
      expect([first.stdout, second.stdout]).toEqual(['oven.bake.io/a\n', 'oven.bake.io/b\n']);
    });

    it.each(['oven b -n shop', '/registry/bake.io/ovens/shop/b'])(
      'prints the deleted %s',
      async (object) => {
        expect((await get(`${object} --revision ${before} -o yaml`)).stdout).toContain('name: b');
      },
    );

    it.each(['secret plain -n shop', 'ov'])(
      'gives 410 for %s before the compaction',
      async (what) => {
        const { code, stderr } = await get(`${what} --revision 2`);
        expect(code).toBe(3);
        expect(stderr).toContain(source === 'etcd' ? 'compacted' : 'only revisions 3 to 11');
      },
    );

    it('lists a whole namespace with its encrypted objects, and says that Secrets are masked', async () => {
      const table = await get('/registry/ -n shop');
      expect(table.stdout.match(/\/registry\S+/g)).toEqual([
        '/registry/configmaps/shop/settings',
        '/registry/secrets/shop/locked',
        '/registry/secrets/shop/plain',
      ]);
      expect(table.stderr).not.toContain('--show-secrets');
      expect((await get('/registry/ -n shop -o yaml')).stderr).toContain('--show-secrets');
      expect((await get('/registry/configmaps/ -o json')).stderr).not.toContain('--show-secrets');
    });

    it('does not match labels against an encrypted object of the namespace', async () => {
      const { stdout, stderr } = await get('/registry/ -n shop -l !app');
      expect(stdout.match(/(?<=shop\/)\w+/g)).toEqual(['settings', 'plain']);
      expect(stderr).toContain('encrypted');
    });
  });
});
