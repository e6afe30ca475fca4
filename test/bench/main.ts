/** Measures the chosen groups of cases, and prints their table. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { cpus, tmpdir, totalmem, type } from 'node:os';
import { join, resolve } from 'node:path';
import { Argument, Command, InvalidArgumentError } from 'commander';
import { dist } from '#test/processes/programs';
import { table, type Row } from '../../generate/docs/markdown';
import { far, FAR_HEAD } from './farCases';
import { heap, HEAP_HEAD } from './heapCases';
import { audit, charts, editor, lint, start } from './fileCases';
import { kinds } from './kindsCase';
import { isOlder, measure, TIME, type Case, type Figures } from './measure';
import { panel } from './panelCases';
import { serve } from './serveCases';
import { context, json, lists, search, selectors, snapshots, yaml } from './serverCases';
import { watch } from './watchCase';
import { workspace, WORKSPACE_HEAD } from './workspaceCases';

type Group = (scale: number, dir: string) => Iterable<Case> | AsyncIterable<Case>;

const GROUPS: Readonly<Record<string, Group>> = {
  start,
  lists,
  json,
  yaml,
  context,
  search,
  kinds,
  audit,
  snapshots,
  serve,
  lint,
  charts,
  selectors,
  editor,
  panel,
  watch,
};

/** These have other columns, and so a table each. */
const OWN_TABLES = [
  { name: 'far', head: FAR_HEAD, measureRows: far, textColumns: 1 },
  { name: 'heap', head: HEAP_HEAD, measureRows: heap, textColumns: 3 },
  { name: 'workspace', head: WORKSPACE_HEAD, measureRows: workspace, textColumns: 1 },
];
const NAMES = [...Object.keys(GROUPS), ...OWN_TABLES.map(({ name }) => name)];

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
  const { ours, peers, since } = subject;
  if (checkout === undefined || 'run' in ours) return subject;
  if (since !== undefined && isOlder(checkout, since)) return subject;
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

interface Options {
  readonly scale: number;
  readonly rounds: number;
  readonly baseline?: string | undefined;
  readonly skip?: string | undefined;
}

/** A run is long, so each row is shown at once, and a group that fails does not stop the next. */
export async function measureGroups(
  groups: readonly (readonly [string, Group])[],
  { scale, rounds, baseline }: Options,
): Promise<{ rows: Row[]; failed: string[] }> {
  const rows: Row[] = [];
  const failed: string[] = [];
  for (const [name, group] of groups) {
    const dir = mkdtempSync(join(tmpdir(), 'etcd-list-bench-'));
    try {
      for await (const each of group(scale, dir)) {
        console.error(`Measuring ${each.name}`);
        const subject = withBaseline(each, baseline);
        const row = resultRow(subject, await measure(subject, rounds, dir));
        console.error(`  ${row.slice(1).join(' | ')}`);
        rows.push(row);
      }
    } catch (error) {
      console.error(`${name}: ${error instanceof Error ? error.message : String(error)}`);
      failed.push(name);
    } finally {
      rmSync(dir, { recursive: true });
    }
  }
  return { rows, failed };
}

async function collectRows(
  measureRows: typeof workspace,
  { scale, baseline, skip }: Options,
): Promise<Row[]> {
  const dir = mkdtempSync(join(tmpdir(), 'etcd-list-bench-'));
  const rows: Row[] = [];
  try {
    for await (const row of measureRows(scale, dir, baseline, skip)) {
      console.error(row.join(' | '));
      rows.push(row);
    }
    return rows;
  } finally {
    rmSync(dir, { recursive: true });
  }
}

export async function runBench(argv: readonly string[]): Promise<void> {
  const command = new Command('npm run bench --')
    .addArgument(new Argument('[groups...]', 'Default: all').choices(NAMES))
    .option('--scale <n>', 'Make all inputs n times as large, such as 0.1', positive, 1)
    .option('--rounds <n>', 'Measured runs of each side', whole, 3)
    .option('--baseline <folder>', 'Also measure this built checkout, such as the last release')
    .option('--skip <text>', 'Skip the cases of the group workspace whose name contains this')
    .parse(argv, { from: 'user' });
  const options = command.opts<Options>();
  const { baseline } = options;
  if (!existsSync(TIME)) throw new Error(`${TIME} is missing: install GNU time`);
  if (baseline !== undefined && !existsSync(join(baseline, 'dist'))) {
    throw new Error(`${baseline} has no dist folder: run npm run build there`);
  }
  const names = command.args.length > 0 ? command.args : NAMES;
  const groups = names
    .filter((name) => name in GROUPS)
    .map((name) => [name, GROUPS[name]!] as const);
  const { rows, failed } = await measureGroups(groups, options);
  console.log(machine());
  if (groups.length > 0) console.log(`\n${table(HEAD, rows, 3)}`);
  for (const { name, head, measureRows, textColumns } of OWN_TABLES) {
    if (!names.includes(name)) continue;
    console.log(`\n${table(head, await collectRows(measureRows, options), textColumns)}`);
  }
  if (failed.length > 0) throw new Error(`these groups failed: ${failed.join(' ')}`);
}
