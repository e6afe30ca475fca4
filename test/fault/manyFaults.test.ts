/**
 * Runs lists while etcd fails in many ways. Each must return all rows or an error message. `FAULTS`
 * and `FAULTS_SEED` set the length and seed. Prints the outcomes per fault.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { etcdMissing } from '#test/etcd/etcdServer';
import { runCommand } from '#test/processes/inProcess';
import { waitFor } from '#test/waitFor';
import { startSecureCluster, type SecureCluster, type Member } from './secureCluster';
import { Random } from '../referee/random';

const count = Number(process.env['FAULTS'] ?? 8);
const seed = Number(process.env['FAULTS_SEED'] ?? 1);
const pods = 2000;

/** Every third Pod is selected by `app=web`. */
const pod = (i: number): [string, string] => {
  const name = `p${String(i).padStart(5, '0')}`;
  const metadata = { name, namespace: 'web', labels: { app: i % 3 === 0 ? 'web' : 'db' } };
  const spec = { nodeName: 'n'.repeat(400) };
  return [
    `/registry/pods/web/${name}`,
    JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata, spec }),
  ];
};
const nameOf = (i: number): string => `pod/p${String(i).padStart(5, '0')}\n`;
const numbers = Array.from({ length: pods }, (_, i) => i);
const all = numbers.map(nameOf).join('');
const selected = numbers
  .filter((i) => i % 3 === 0)
  .map(nameOf)
  .join('');

const reads: readonly (readonly [string, readonly string[], string])[] = [
  ['pages', ['--limit=50', '--follow', '--stream=off'], all],
  ['one read', ['--chunk-size=0', '--stream=off'], all],
  ['stream', ['--chunk-size=0', '--stream=on'], all],
  ['selector', ['-l', 'app=web', '--limit=20', '--follow'], selected],
  ['watch cache', ['--serve-from=watch-cache', '--chunk-size=0'], all],
];

type Fault = (cluster: SecureCluster, member: Member, random: Random) => Promise<void>;

/** Each fault leaves a working cluster. */
const faults: Readonly<Record<string, Fault>> = {
  'connections cut': (_, { proxy }) => {
    proxy.cut();
    return Promise.resolve();
  },
  'all connections cut': ({ members }) => {
    for (const { proxy } of members) proxy.cut();
    return Promise.resolve();
  },
  'member stalls': async (_, { proxy }, random) => {
    proxy.stall();
    await delay(random.below(1500));
    await proxy.heal();
  },
  'member killed': async (_, { etcd }) => {
    await etcd.kill();
    await etcd.restart();
  },
  'leader changes': async (cluster) => {
    const { etcd } = await cluster.leader();
    await etcd.pause();
    await delay(1200);
    etcd.resume();
  },
  compaction: async ({ members }) => {
    const [{ etcd }] = members as [Member];
    const revision = await waitFor(() => etcd.writer.put('/other', String(Math.random())));
    await etcd.writer.compact(revision);
  },
  'token expires': () => delay(1100),
  'disk full': async (cluster, { etcd }) => {
    const { header } = (await cluster.ask(etcd, 'maintenance/status')) as {
      header: { member_id: string };
    };
    const alarm = { memberID: header.member_id, alarm: 'NOSPACE' };
    await cluster.ask(etcd, 'maintenance/alarm', { action: 'ACTIVATE', ...alarm });
    await delay(50);
    await cluster.ask(etcd, 'maintenance/alarm', { action: 'DEACTIVATE', ...alarm });
  },
};

interface Outcome {
  readonly fault: string;
  readonly end: string;
}

/** Counts the outcomes of each fault. */
function table(outcomes: readonly Outcome[]): string {
  const lines = Object.keys(faults).map((fault) => {
    const ends = new Map<string, number>();
    for (const { fault: name, end } of outcomes) {
      if (name === fault) ends.set(end, (ends.get(end) ?? 0) + 1);
    }
    const parts = [...ends].sort().map(([end, times]) => `${times} ${end}`);
    return `${fault.padEnd(20)} ${parts.join(', ')}`;
  });
  return lines.join('\n');
}

const version = '3.7';

describe(`three members of etcd ${version}`, () => {
  it.skipIf(etcdMissing(version))(
    `return all rows or an error through ${String(count)} faults (seed ${String(seed)})`,
    { timeout: 120_000 + count * 90_000 },
    async () => {
      const cluster = await startSecureCluster(version);
      onTestFinished(() => cluster.stop());
      const { members, ca, password } = cluster;
      await members[0]!.etcd.writer.bulkLoad(numbers.map(pod));
      const endpoints = members.map(({ proxy }) => `https://${proxy.endpoint}`).join(',');
      const connection = [`--endpoints=${endpoints}`, `--cacert=${ca}`, '--user=root'];
      const env = { ETCDCTL_PASSWORD: password };
      const random = new Random(seed);
      const outcomes: Outcome[] = [];
      const names = Object.keys(faults);
      for (let i = 0; i < count; i++) {
        const fault = names[i % names.length]!;
        const [read, flags, expected] = reads[random.below(reads.length)]!;
        for (const { proxy } of members) proxy.slow(2_000_000 + random.below(20_000_000));
        const listing = runCommand(['get', 'pods', '-o', 'name', ...flags, ...connection], { env });
        await delay(random.below(250));
        await faults[fault]!(cluster, members[random.below(members.length)]!, random);
        const { code, stdout, stderr } = await listing;
        const what = `${String(i)}: ${read}, ${fault}, exit code ${String(code)}\n${stderr}`;
        if (code === 0) expect(stdout, what).toBe(expected);
        else {
          expect(expected.startsWith(stdout), what).toBe(true);
          expect(stderr, what).toMatch(/^error: \S/m);
        }
        const end = code === 0 ? 'complete' : `error ${String(code)} (${read})`;
        outcomes.push({ fault, end });
        for (const { proxy } of members) await proxy.heal();
        await cluster.leader();
      }
      const complete = outcomes.filter(({ end }) => end === 'complete');
      expect(complete.length).toBeGreaterThan(count / 2);
      console.log(`etcd ${version}, seed ${String(seed)}:\n${table(outcomes)}`);
    },
  );
});
