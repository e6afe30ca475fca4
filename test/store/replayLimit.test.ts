/** How far back watches go on a real etcd, and what works behind its gRPC proxy. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { progressIsSound } from '#engine/etcd/features';
import { plainRequest } from '#engine/lists/request';
import type { History } from '#protocol/reports/history';
import { allEtcdVersions, etcdMissing, sizedVersions, startEtcd } from '#test/etcd/etcdServer';
import { startGrpcProxy } from '#test/etcd/grpcProxy';
import { follow, openEtcd } from '#test/lists/followedList';
import { startFaultProxy } from '#test/network/faultProxy';
import { runCommand } from '#test/processes/inProcess';
import { PATIENT, runningWatch } from '../unit/cli/runningWatch';

const APP = { resource: '/app/' };

const versions = sizedVersions(allEtcdVersions);

describe.each(versions)('on etcd %s', (version) => {
  const test = it.skipIf(etcdMissing(version));

  async function start() {
    const etcd = await startEtcd(version);
    onTestFinished(() => etcd.stop());
    const { writer } = etcd;
    const first = await writer.put('/app/a', '1');
    const others = Array.from({ length: 5001 }, (_, i) => [`/other/${i}`, ''] as const);
    const passLimit = () => writer.bulkLoad(others, { putsPerTxn: 1, concurrency: 32 });
    return { etcd, writer, first, passLimit };
  }

  async function breakable(target: string) {
    const link = await startFaultProxy(target);
    onTestFinished(() => link.close());
    return link;
  }

  test('lists again in place of a start beyond the limit', async () => {
    const { etcd, writer, first, passLimit } = await start();
    await writer.put('/app/b', '1');
    await passLimit();
    const source = await openEtcd({ endpoints: [etcd.url] });
    const seen = await follow(source, APP, { revision: first });
    await seen.reaches('watching');
    expect(seen.kinds()).toEqual(['expired', 'listing', 'listed', 'watching']);
    expect(seen.events()).toEqual([]);
    // Only the refusal of a served watch expires a list.
    expect((await follow(source, { ...APP, resourceVersion: `${first}` })).revision).toBe(first);
  });

  test('lists again in place of a resume beyond the limit, also with --yes', async () => {
    const { etcd, writer, first, passLimit } = await start();
    const link = await breakable(etcd.endpoint);
    const named = [`--resource-version=${first}`, '--resource-version-match=Exact', '--yes'];
    const words = ['/app/', '--watch-only', '-oname', `--endpoints=${link.endpoint}`, ...named];
    const { stdout, stderr } = await runningWatch(words);
    await writer.put('/app/b', '1');
    await expect.poll(stdout, PATIENT).toContain('/app/b');
    await link.refuse();
    link.cut();
    await writer.put('/app/c', '1');
    await writer.put('/app/c', '2');
    await passLimit();
    await link.heal();
    await expect.poll(stderr, PATIENT).toMatch(/410 Gone.*watching again/s);
    expect(stdout()).toBe('/app/b\n/app/c\n');
  });

  test('keeps a quiet watch recent, if progress is reliable', async () => {
    const { etcd, writer, first, passLimit } = await start();
    const link = await breakable(etcd.endpoint);
    const source = await openEtcd({ endpoints: [link.endpoint] });
    const { reader } = source.etcd!;
    const isSound = progressIsSound((await reader.status(reader.currentEndpoint)).version);
    const stop = new AbortController();
    onTestFinished(() => stop.abort());
    const options = { signal: stop.signal, notice: () => undefined };
    const list = await source.prepare(plainRequest('/app/', '', 500n), options);
    const events = source.watch(list, { ...options, afterRevision: first });
    let reached = 0n;
    const types: string[] = [];
    const ended = (async () => {
      for await (const event of events) {
        if (event.type === 'BOOKMARK') reached = event.revision;
        else if (types.push(event.type) === 2) return 'resumed';
      }
      return 'ended';
    })().catch((error: unknown) => error);
    await writer.put('/app/b', '1');
    await expect.poll(() => types, PATIENT).toEqual(['ADDED']);
    const latest = await passLimit();
    if (isSound) await expect.poll(() => reached, PATIENT).toBe(latest);
    await link.refuse();
    link.cut();
    await writer.put('/app/c', '1');
    await link.heal();
    expect(await ended).toEqual(isSound ? 'resumed' : expect.objectContaining({ status: 410 }));
  });

  test('finds deletions behind the gRPC proxy', async () => {
    const { etcd, writer } = await start();
    await writer.delete('/app/a');
    await writer.put('/other', '1');
    const proxy = await startGrpcProxy(version, etcd.endpoint);
    const words = ['history', '/app/', '--deleted', '-ojson', '--endpoints', proxy];
    const { code, stdout, stderr } = await runCommand(words);
    expect(code, stderr).toBe(0);
    const { changes } = JSON.parse(stdout) as History;
    expect(changes).toMatchObject([{ key: '/app/a', type: 'deleted' }]);
  });

  test("resumes behind the gRPC proxy, which joins it to another client's watch", async () => {
    const { etcd, writer } = await start();
    const proxy = await startGrpcProxy(version, etcd.endpoint);
    const link = await breakable(proxy);
    const seen = await follow(await openEtcd({ endpoints: [link.endpoint] }), APP);
    await seen.reaches('watching');
    const other = await follow(await openEtcd({ endpoints: [proxy] }), APP);
    await other.reaches('watching');
    link.cut();
    await expect.poll(seen.kinds, PATIENT).toContain('broken');
    await seen.reaches('watching');
    await writer.put('/app/b', '1');
    await expect.poll(seen.events, PATIENT).toEqual(['ADDED b']);
    expect(seen.kinds()).not.toContain('expired');
  });
});
