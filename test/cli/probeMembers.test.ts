/** `probe` on three real members. */
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { saveSnapshot } from '#test/backups/saveSnapshot';
import { etcdMissing, makeDataDir, startEtcd } from '#test/etcd/etcdServer';
import { startFaultProxy } from '#test/network/faultProxy';
import { reservePorts } from '#test/network/ports';
import { findProgram } from '#test/processes/findProgram';
import { runCommand } from '#test/processes/inProcess';
import { requireOrSkip } from '#test/requireOrSkip';
import { waitFor } from '#test/waitFor';

const isMissing =
  etcdMissing('3.5') || requireOrSkip('etcdctl', findProgram('etcdctl'), 'install etcd-client');

/** The members reach each other through proxies. */
async function startMembers() {
  const dir = makeDataDir();
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  const peers = (await reservePorts(3)).map((port) => `127.0.0.1:${port}`);
  const proxies = await Promise.all(peers.map((peer) => startFaultProxy(peer)));
  for (const proxy of proxies) onTestFinished(() => proxy.close());
  const cluster = proxies.map(({ endpoint }, i) => `m${i}=http://${endpoint}`).join(',');
  const identity = (i: number): string[] => [
    `--name=m${i}`,
    `--data-dir=${join(dir, `m${i}`)}`,
    `--initial-advertise-peer-urls=http://${proxies[i]!.endpoint}`,
    `--initial-cluster=${cluster}`,
  ];
  const timing = ['--heartbeat-interval=100', '--election-timeout=1000'];
  const members = await Promise.all(
    peers.map((peer, i) =>
      startEtcd('3.5', {
        extraArgs: [...identity(i), ...timing, `--listen-peer-urls=http://${peer}`],
      }),
    ),
  );
  for (const member of members) onTestFinished(() => member.stop());
  const endpoints = members.map(({ endpoint }) => endpoint).join(',');
  const probe = () => runCommand(['probe', `--endpoints=${endpoints}`, '--serializable']);
  return { dir, members, proxies, identity, endpoints, probe };
}

const rowsOf = (table: string): string[][] =>
  table
    .split('\n')
    .slice(1, 4)
    .map((line) => line.split(/ {3,}/));
const countRevisions = (table: string): number => new Set(rowsOf(table).map((row) => row[2])).size;

describe.skipIf(isMissing)('probe', () => {
  it('fails for a member that was restored from an older snapshot', async () => {
    const { dir, members, identity, endpoints, probe } = await startMembers();
    const { writer, url } = members[0]!;
    await writer.put('/registry/a', '1');
    await saveSnapshot(url, join(dir, 'old.db'));
    await writer.put('/registry/a', '2');
    // Otherwise a member that lacks this write could win the vote of the restored one, and drop it.
    await expect.poll(async () => countRevisions((await probe()).stdout)).toBe(1);
    await Promise.all(members.map((member) => member.kill()));
    rmSync(join(dir, 'm2'), { recursive: true });
    execFileSync('etcdctl', ['snapshot', 'restore', join(dir, 'old.db'), ...identity(2)], {
      stdio: 'pipe',
    });
    await Promise.all(members.map((member) => member.restart()));
    const { code, stdout, stderr } = await probe();
    expect([code, countRevisions(stdout)]).toEqual([1, 2]);
    expect(stderr).toContain('warning: the members hold different data');
    // The member applied the first write twice.
    expect(stderr).toContain(`4 on ${members[2]!.endpoint}`);

    for (const command of ['doctor', 'usage', 'overview']) {
      const { stdout: report } = await runCommand([command, `--endpoints=${endpoints}`]);
      expect(report, command).toMatch(/^(?:✕ t|T)he members hold different data/);
    }
  });

  it('does not warn of a busy cluster, or of a member that lags', async () => {
    const { members, proxies, probe } = await startMembers();
    const stop = new AbortController();
    const writing = members.map(async ({ writer }) => {
      while (!stop.signal.aborted) await writer.put('/registry/busy', 'x').catch(() => undefined);
    });
    try {
      for (let uneven = 0; uneven < 3;) {
        const { stdout, stderr } = await probe();
        expect(stderr).toBe('');
        if (countRevisions(stdout) > 1) uneven++;
      }
    } finally {
      stop.abort();
      await Promise.all(writing);
    }

    const follower = rowsOf((await probe()).stdout).findIndex((row) => row[5] === 'follower');
    const [lagging, { writer }] = [members[follower]!, members[(follower + 1) % 3]!];
    await lagging.pause();
    // More than the sockets can buffer.
    for (let i = 0; i < 16; i++) {
      await waitFor(() => writer.put('/registry/large', 'x'.repeat(1e6)), {
        timeoutMs: 60_000,
        what: 'a write',
      });
    }
    for (const proxy of proxies) proxy.stall();
    lagging.resume();
    const { stdout, stderr } = await probe();
    expect(countRevisions(stdout)).toBeGreaterThan(1);
    expect(stderr).toBe('');
  });
});

describe.skipIf(isMissing)('probe on single etcds', () => {
  async function startSingle(extraArgs: string[] = []) {
    const etcd = await startEtcd('3.5', { extraArgs });
    onTestFinished(() => etcd.stop());
    return etcd;
  }
  const probe = async (...endpoints: string[]): Promise<string> =>
    (await runCommand(['probe', `--endpoints=${endpoints.join(',')}`])).stderr;

  it('warns of different cluster IDs, but not of two ways to one member', async () => {
    const [one, other] = [await startSingle(), await startSingle()];
    expect(await probe(one.endpoint, other.endpoint)).toContain(`clusters: ${one.endpoint} to `);
    const proxy = await startFaultProxy(one.endpoint);
    onTestFinished(() => proxy.close());
    expect(await probe(one.endpoint, proxy.endpoint)).toBe('');
  });

  it('warns of equal IDs with different revisions, in either order', async () => {
    const peer = `http://127.0.0.1:${(await reservePorts(1))[0]}`;
    const identity = [
      '--name=m',
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=m=${peer}`,
    ];
    const [one, other] = [await startSingle(identity), await startSingle(identity)];
    await one.writer.put('a', 'b');
    expect(await probe(one.endpoint, other.endpoint)).toContain('have the same member ID');
    expect(await probe(other.endpoint, one.endpoint)).toContain('have the same member ID');
  });
});
