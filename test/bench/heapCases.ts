/** etcd's peak heap during our own reads, when it holds many large objects. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fillWithLargeObjects, heapMb } from '#test/etcd/etcdMemory';
import { startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { startSlowLink } from '#test/network/slowLink';
import { dist } from '#test/processes/programs';
import type { Row } from '../../generate/docs/markdown';
import { completeLabel, inEditor, inTerminal, type Job } from './farCases';
import { runSide } from './measure';
import { etcdctl } from './peers';

export const HEAP_HEAD = ['case', 'etcd', 'objects', "etcd's peak heap, MB", 'trips', 'kB'];

const OBJECTS = 900;
const OBJECT_BYTES = 500_000;
/** The delay keeps one trip apart from the next. */
const LINK = { roundTripMs: 10, megabits: 10_000 };
const POLL_MS = 50;

const LAYOUTS = {
  Secrets: { type: 'v1 Secret', paths: ['secrets'] },
  '10 custom resources': {
    type: 'scan.example.com/v1 Report',
    paths: Array.from({ length: 10 }, (_, i) => `scan.example.com/report${i}s`),
  },
};

const keysOnly = (path: string): string => `get /registry/${path}/ --prefix --keys-only`;

const inEtcdctl =
  (words: string): Job =>
  async ({ link, dir }) => {
    // Its default of 5 s can be too short for etcd to load all values.
    const flags = [`--endpoints=${link.endpoint}`, '--command-timeout=60s'];
    const command = [etcdctl(), ...words.split(' '), ...flags] as const;
    const { outputFile } = await runSide({ name: 'etcdctl', command }, dir);
    return readFileSync(outputFile, 'utf8');
  };

const jobsFor = (path: string): Record<string, Job> => ({
  'the tree': inEditor(async (ask) => `${(await ask('etcdList/storedResources', null)).length}`),
  'expanding a resource': inEditor(async (ask) => {
    const prefix = `/registry/${path}/`;
    return `${(await ask('etcdList/storedNamespaces', { prefix })).namespaces.length}`;
  }),
  'first completion of a label': inEditor((ask) =>
    completeLabel(ask, path.split('/').toReversed().join('.')),
  ),
  '`get --keys-only`': inTerminal(keysOnly(path), (output) => output),
  'the same with etcdctl': inEtcdctl(keysOnly(path)),
  '`usage`': inTerminal('usage -ojson', (output) => output),
  '`recover -n --yes`': inTerminal('recover -n shop --yes', (output) => output),
});

/** Raft's log keeps the large writes in memory. A restart loads only those after its last snapshot. */
async function dropRaftLog(etcd: RunningEtcd): Promise<void> {
  for (let i = 0; i < 50; i++) await etcd.writer.put('/other', `${i}`);
  await etcd.kill();
  await etcd.restart();
}

/** Returns the peak heap, the trips and the kB. */
async function measureJob(job: Job, folder: string, dir: string, etcd: RunningEtcd) {
  // Collects the garbage of the last job. Pooled buffers go in the second round.
  for (let i = 0; i < 2; i++) await (await fetch(`${etcd.url}/debug/pprof/heap?gc=1`)).blob();
  const link = await startSlowLink(etcd.endpoint, LINK);
  const done = new AbortController();
  let peak = 0;
  let before = { ...link.count };
  const polling = (async () => {
    while (!done.signal.aborted) {
      peak = Math.max(peak, await heapMb(etcd));
      await sleep(POLL_MS);
    }
  })();
  try {
    const build = { name: 'etcd-list', dist: folder, sizesInTurn: false };
    await job({ build, link, dir, startCounting: () => (before = { ...link.count }) });
    const { trips, bytes } = link.count;
    peak = Math.max(peak, await heapMb(etcd));
    return [peak, trips - before.trips, (bytes - before.bytes) / 1000].map(Math.round);
  } finally {
    done.abort();
    await Promise.all([polling, link.close()]);
  }
}

/** With a baseline, each of its figures follows ours in parentheses. */
export async function* heap(scale: number, dir: string, baseline?: string): AsyncGenerator<Row> {
  for (const version of ['3.6', '3.7'] as const) {
    for (const [objects, layout] of Object.entries(LAYOUTS)) {
      const etcd = await startEtcd(version, {
        extraArgs: ['--enable-pprof', '--snapshot-count=10'],
      });
      try {
        const count = Math.ceil(OBJECTS * scale);
        await fillWithLargeObjects(etcd, { ...layout, count, bytes: OBJECT_BYTES });
        // Or `recover` would replay the writes, to look for deletions.
        await etcd.writer.compact(await etcd.writer.put('/other', ''));
        await dropRaftLog(etcd);
        for (const [name, job] of Object.entries(jobsFor(layout.paths[0]!))) {
          const now = await measureJob(job, dist, dir, etcd);
          const old = baseline && (await measureJob(job, resolve(baseline, 'dist'), dir, etcd));
          const cells = now.map((cell, i) => (old ? `${cell} (${old[i]})` : `${cell}`));
          yield [name, version, objects, ...cells];
        }
      } finally {
        await etcd.stop();
      }
    }
  }
}
