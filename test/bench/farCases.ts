/** The reads around a list, through a slow link. Trips hardly vary, so each side runs once. */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { thousands } from '#common/text/numbers';
import type { LspRequest, LspRequests } from '#protocol/messages/lsp';
import { allocatedMb } from '#test/etcd/etcdMemory';
import { startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { startSlowLink, type SlowLink } from '#test/network/slowLink';
import { dist } from '#test/processes/programs';
import { waitFor } from '#test/waitFor';
import type { Row } from '../../generate/docs/markdown';
import { DELETED_NAMESPACE, fillFarCluster } from './farCluster';
import { startServer } from './languageClient.mjs';
import { isOlder, runSide } from './measure';

const LINK = { roundTripMs: 80, megabits: 50 };
const PODS = 20_000;
const DEFINITIONS = 250;
/** The resources that the tree shows before its row "More". */
const SHOWN_ROWS = 12;
const IDLE_SECONDS = 10;
const TICKS_PER_SECOND = 100;

export const FAR_HEAD = [
  'case',
  'trips',
  'MB',
  'seconds',
  "etcd's CPU seconds",
  'MB that etcd allocates',
];

interface Build {
  readonly name: string;
  readonly dist: string;
  /** Up to 0.9.0, the tree asks for one size after the other. */
  readonly sizesInTurn: boolean;
}

interface Setting {
  readonly build: Build;
  readonly link: SlowLink;
  readonly dir: string;
  /** Leaves out what has happened so far. */
  readonly startCounting: () => void;
}

/** Returns an answer that is the same for every build. */
export type Job = (setting: Setting) => Promise<string>;

type Ask = <M extends LspRequest>(
  method: M,
  params: LspRequests[M]['params'],
) => Promise<LspRequests[M]['result']>;

export const inTerminal =
  (words: string, answer: (output: string) => string): Job =>
  async ({ build, link, dir }) => {
    const args = [join(build.dist, 'cli/main.js'), ...words.split(' ')];
    const command = [process.execPath, ...args, `--endpoints=${link.endpoint}`] as const;
    const { outputFile } = await runSide({ name: build.name, command }, dir);
    return answer(readFileSync(outputFile, 'utf8'));
  };

export const inEditor =
  (job: (ask: Ask, setting: Setting) => Promise<string>): Job =>
  async (setting) => {
    const { build, link, dir } = setting;
    const options = { trusted: true, byteBudgetMiB: 512, deadlineSeconds: 60 };
    const { rpc, stop } = await startServer(join(build.dist, 'server/main.js'), dir, options);
    const ask: Ask = (method, params) => rpc.sendRequest(method, params);
    try {
      await ask('etcdList/connect', { connection: { name: 'far', endpoints: [link.endpoint] } });
      await ask('etcdList/probe', null);
      setting.startCounting();
      return await job(ask, setting);
    } finally {
      stop();
    }
  };

export async function completeLabel(ask: Ask, resource: string): Promise<string> {
  const place = { resource, namespace: '', text: 'version=', offset: 8 };
  return waitFor(async () => {
    const { items } = await ask('etcdList/completeSelector', { ...place, field: 'labelSelector' });
    return items
      .map(({ label }) => label)
      .toSorted()
      .join();
  });
}

async function sizeRows(ask: Ask, { build, startCounting }: Setting): Promise<string> {
  const rows = (await ask('etcdList/storedResources', null)).slice(0, SHOWN_ROWS);
  startCounting();
  const sizes = [];
  for (const { prefix } of rows) {
    sizes.push(ask('etcdList/storedSize', { prefix }));
    if (build.sizesInTurn) await sizes.at(-1);
  }
  return `${(await Promise.all(sizes)).filter(({ bytes }) => bytes > 0).length} sizes`;
}

const asItIs = (output: string): string => output;

const JOBS: Readonly<Record<string, Job>> = {
  'the tree': inEditor(async (ask) => JSON.stringify(await ask('etcdList/storedResources', null))),
  "the tree's sizes": inEditor(sizeRows),
  "the panel's resource names": inEditor(async (ask) =>
    JSON.stringify(await ask('etcdList/resources', null)),
  ),
  'first completion of a label': inEditor((ask) => completeLabel(ask, 'pods')),
  '`get deploy -n X`': inTerminal('get deploy -n team-00 -oname', asItIs),
  '`resources`': inTerminal('resources', asItIs),
  '`usage`': inTerminal('usage -ojson', (output) => {
    return `${(JSON.parse(output) as { total: { objects: number } }).total.objects} objects`;
  }),
  '`recover -n --yes`': inTerminal(`recover -n ${DELETED_NAMESPACE} --yes`, (output) => {
    return String(output.match(/^kind: .*/gm)?.toSorted());
  }),
};

/** User and system time. */
function cpuSecondsOf(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ');
  return (Number(fields[13]) + Number(fields[14])) / TICKS_PER_SECOND;
}

/** The share of a core that etcd uses without any request. */
async function idleLoadOf({ pid }: RunningEtcd): Promise<number> {
  const before = cpuSecondsOf(pid);
  await sleep(IDLE_SECONDS * 1000);
  return (cpuSecondsOf(pid) - before) / IDLE_SECONDS;
}

interface Measured {
  readonly answer: string;
  /** In the order of `FAR_HEAD`. */
  readonly cells: readonly string[];
}

async function measureJob(
  job: Job,
  { build, dir }: Pick<Setting, 'build' | 'dir'>,
  etcd: RunningEtcd,
  idleLoad: number,
): Promise<Measured> {
  const link = await startSlowLink(etcd.endpoint, LINK);
  const read = () => ({ ...link.count, ms: performance.now(), cpu: cpuSecondsOf(etcd.pid) });
  try {
    const allocatedBefore = await allocatedMb(etcd);
    let before = read();
    const answer = await job({ build, link, dir, startCounting: () => (before = read()) });
    const after = read();
    const seconds = (after.ms - before.ms) / 1000;
    const cells = [
      thousands(after.trips - before.trips),
      ((after.bytes - before.bytes) / 1e6).toFixed(2),
      seconds.toFixed(1),
      Math.max(0, after.cpu - before.cpu - idleLoad * seconds).toFixed(2),
      thousands(Math.round((await allocatedMb(etcd)) - allocatedBefore)),
    ];
    return { answer, cells };
  } finally {
    await link.close();
  }
}

/** With a baseline, each of its figures follows ours in parentheses. */
export async function* far(scale: number, dir: string, baseline?: string): AsyncGenerator<Row> {
  const ours: Build = { name: 'etcd-list', dist, sizesInTurn: false };
  const old: Build | undefined =
    baseline === undefined
      ? undefined
      : {
          name: 'baseline',
          dist: resolve(baseline, 'dist'),
          sizesInTurn: isOlder(baseline, '0.9.1'),
        };
  // etcd's own timers, since the tests' quick ones keep it busy.
  const etcd = await startEtcd('3.7', {
    extraArgs: ['--heartbeat-interval=100', '--election-timeout=1000'],
  });
  try {
    await fillFarCluster(etcd.writer, Math.ceil(PODS * scale), Math.ceil(DEFINITIONS * scale));
    const idleLoad = await idleLoadOf(etcd);
    for (const [name, job] of Object.entries(JOBS)) {
      const now = await measureJob(job, { build: ours, dir }, etcd, idleLoad);
      const before = old && (await measureJob(job, { build: old, dir }, etcd, idleLoad));
      if (before && before.answer !== now.answer) throw new Error(`${name}: the answers differ`);
      yield [name, ...now.cells.map((cell, i) => (before ? `${cell} (${before.cells[i]})` : cell))];
    }
  } finally {
    await etcd.stop();
  }
}
