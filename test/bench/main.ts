/** Measures the chosen groups of cases, and prints one table. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { cpus, tmpdir, totalmem, type } from 'node:os';
import { join, resolve } from 'node:path';
import { Argument, Command, InvalidArgumentError } from 'commander';
import { table, type Row } from '../../generate/docs/markdown';
import { dist } from '../support/programs';
import { audit, charts, editor, lint, start } from './fileCases';
import { measure, TIME, type Case, type Figures } from './measure';
import { panel } from './panelCases';
import { context, json, lists, snapshots, yaml } from './serverCases';

type Group = (scale: number, dir: string) => Iterable<Case> | AsyncIterable<Case>;

const GROUPS: Readonly<Record<string, Group>> = {
  start,
  lists,
  json,
  yaml,
  context,
  audit,
  snapshots,
  lint,
  charts,
  editor,
  panel,
};

const HEAD = [
  'case',
  'floor',
  'peers',
  'seconds',
  'CPU seconds',
  'peak MB',
  '÷ floor',
  '÷ peers',
  'CPU ÷ peers',
  "peers' peak MB",
];

/** Empty for a figure that was not measured. */
const fixed = (value: number, digits = 2): string =>
  Number.isNaN(value) ? '' : value.toFixed(digits);

const megabytes = ({ peakBytes }: Figures): string => fixed(peakBytes / 1e6, 0);

export function resultRow({ name, floor, peers }: Case, figures: readonly Figures[]): Row {
  const [ours, ...others] = figures as [Figures, ...Figures[]];
  const ofPeers = floor === undefined ? others : others.slice(1);
  const ratio = (other: Figures, of: keyof Figures): string => fixed(ours[of] / other[of]);
  return [
    name,
    floor?.name ?? '',
    peers.map((peer) => peer.name).join(', '),
    fixed(ours.seconds),
    fixed(ours.cpuSeconds),
    megabytes(ours),
    floor === undefined ? '' : ratio(others[0]!, 'seconds'),
    ofPeers.map((peer) => ratio(peer, 'seconds')).join(', '),
    Number.isNaN(ours.cpuSeconds)
      ? ''
      : ofPeers.map((peer) => ratio(peer, 'cpuSeconds')).join(', '),
    ofPeers.map(megabytes).join(', '),
  ];
}

/** Adds our command, as another checkout has built it, as the last peer. Its answer may differ. */
export function withBaseline(subject: Case, checkout: string | undefined): Case {
  const { ours, peers } = subject;
  if (checkout === undefined || 'run' in ours) return subject;
  const [program, ...args] = ours.command;
  const moved = args.map((arg) => arg.replace(dist, () => resolve(checkout, 'dist')));
  const command = [program, ...moved] as const;
  const { exitCode = 0, isSelfTimed } = ours;
  const baseline = { name: 'baseline', command, exitCode, ...(isSelfTimed && { isSelfTimed }) };
  return { ...subject, peers: [...peers, baseline] };
}

function positive(text: string): number {
  if (/^\d*\.?\d+$/.test(text) && Number(text) > 0) return Number(text);
  throw new InvalidArgumentError('Give a number above 0.');
}

function whole(text: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Give a whole number above 0.');
}

const machine = (): string =>
  `${cpus().length} × ${cpus()[0]?.model.trim()}, ${Math.round(totalmem() / 2 ** 30)} GiB, ${type()}, Node.js ${process.versions.node}`;

export async function runBench(argv: readonly string[]): Promise<void> {
  const command = new Command('npm run bench --')
    .addArgument(new Argument('[groups...]', 'Default: all').choices(Object.keys(GROUPS)))
    .option('--scale <n>', 'Make all inputs n times as large, such as 0.1', positive, 1)
    .option('--rounds <n>', 'Measured runs of each side', whole, 3)
    .option('--baseline <folder>', 'Also measure this built checkout, such as the last release')
    .parse(argv, { from: 'user' });
  const { scale, rounds, baseline } = command.opts<{
    scale: number;
    rounds: number;
    baseline?: string;
  }>();
  if (!existsSync(TIME)) throw new Error(`${TIME} is missing: install GNU time`);
  const dir = mkdtempSync(join(tmpdir(), 'etcd-list-bench-'));
  const rows: Row[] = [];
  try {
    for (const group of command.args.length > 0 ? command.args : Object.keys(GROUPS)) {
      for await (const each of GROUPS[group]!(scale, dir)) {
        console.error(`Measuring ${each.name}`);
        const subject = withBaseline(each, baseline);
        rows.push(resultRow(subject, await measure(subject, rounds, dir)));
      }
    }
  } finally {
    rmSync(dir, { recursive: true });
  }
  console.log(`${machine()}\n\n${table(HEAD, rows, 3)}`);
}
