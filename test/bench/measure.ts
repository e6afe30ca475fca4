/** Runs the sides of a case in turns, each as a whole process under GNU time. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

/** Reduces a side's output, which is in a file, to a line that can be compared. */
export type Answer = (file: string, stderr: string) => string | Promise<string>;

export interface Side {
  readonly name: string;
  readonly command: readonly [string, ...string[]];
  readonly input?: string;
  /** Default: 0. A linter that reports an error exits with 1. */
  readonly exitCode?: number;
  /** Absent for a side that does another job, such as a floor. */
  readonly answer?: Answer;
  /** It writes its own seconds to standard error, to leave out its start and its pauses. */
  readonly isSelfTimed?: true;
}

/** A side that is already running, such as the panel in VS Code. It measures its own time. */
export interface TimedSide {
  readonly name: string;
  readonly run: () => Promise<{ readonly seconds: number; readonly answer: string }>;
}

export interface Case {
  readonly name: string;
  readonly ours: Side | TimedSide;
  /** The least that any program would have to do, if a plain tool does just that. */
  readonly floor?: Side;
  readonly peers: readonly (Side | TimedSide)[];
  /** The right answer, if the input tells it. */
  readonly expected?: string;
  /** The first release that can run it. An older baseline is left out. */
  readonly since?: string;
}

export interface Figures {
  readonly seconds: number;
  /** User and system time of all threads. NaN for a side that measures its own time. */
  readonly cpuSeconds: number;
  /** NaN for a `TimedSide`. */
  readonly peakBytes: number;
}

export interface Run extends Figures {
  /** The next run overwrites it. */
  readonly outputFile: string;
  readonly stderr: string;
}

export const TIME = '/usr/bin/time';

/** The output goes to a file in `dir`, so that no reader slows the side. */
export async function runSide(side: Side, dir: string): Promise<Run> {
  const [outputFile, usageFile] = [join(dir, 'output'), join(dir, 'usage')];
  const output = openSync(outputFile, 'w');
  // In one home, two builds would replace each other's compile cache at each turn.
  const home = join(dir, 'homes', side.name);
  mkdirSync(home, { recursive: true });
  // NODE_EXTRA_CA_CERTS and the like would change what a start costs.
  const env = { PATH: process.env['PATH'], HOME: home };
  const started = performance.now();
  const child = spawn(TIME, ['-q', '-f', '%U %S %M', '-o', usageFile, ...side.command], {
    env,
    stdio: ['pipe', output, 'pipe'],
  });
  closeSync(output);
  child.stdin?.on('error', () => undefined).end(side.input);
  const [stderr] = await Promise.all([text(child.stderr!), once(child, 'exit')]);
  const seconds = side.isSelfTimed ? Number(stderr) : (performance.now() - started) / 1000;
  if (child.exitCode !== (side.exitCode ?? 0)) {
    throw new Error(`${side.name} failed: ${stderr.trim().slice(-500)}`);
  }
  const [user = 0, system = 0, kiB = 0] = readFileSync(usageFile, 'utf8').split(' ').map(Number);
  const cpuSeconds = side.isSelfTimed ? NaN : user + system;
  return { seconds, cpuSeconds, peakBytes: kiB * 1024, outputFile, stderr };
}

const sidesOf = ({ ours, floor, peers }: Case): (Side | TimedSide)[] =>
  floor === undefined ? [ours, ...peers] : [ours, floor, ...peers];

/** Runs each side once, and fails unless there are at least two answers and all are the same. */
async function warmUp(subject: Case, dir: string): Promise<void> {
  const { name, expected } = subject;
  const answers = new Map(expected === undefined ? [] : [['expected', expected]]);
  for (const side of sidesOf(subject)) {
    if ('run' in side) {
      answers.set(side.name, (await side.run()).answer);
      continue;
    }
    const { outputFile, stderr } = await runSide(side, dir);
    if (side.answer) answers.set(side.name, await side.answer(outputFile, stderr));
  }
  if (answers.size < 2) throw new Error(`${name}: there is no answer to compare with`);
  if (new Set(answers.values()).size > 1) {
    const lines = [...answers].map(([side, answer]) => `\n  ${side}: ${answer}`);
    throw new Error(`${name}: the answers differ:${lines.join('')}`);
  }
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
}

async function measureSide(side: Side | TimedSide, dir: string): Promise<Figures> {
  if (!('run' in side)) return await runSide(side, dir);
  return { seconds: (await side.run()).seconds, cpuSeconds: NaN, peakBytes: NaN };
}

/** Medians, in the order ours, floor, peers. The warm-up does not count. */
export async function measure(subject: Case, rounds: number, dir: string): Promise<Figures[]> {
  await warmUp(subject, dir);
  const sides = sidesOf(subject);
  const runs = sides.map((): Figures[] => []);
  for (let round = 0; round < rounds; round++) {
    for (const [i, side] of sides.entries()) runs[i]!.push(await measureSide(side, dir));
  }
  return runs.map((all) => ({
    seconds: median(all.map(({ seconds }) => seconds)),
    cpuSeconds: median(all.map(({ cpuSeconds }) => cpuSeconds)),
    peakBytes: median(all.map(({ peakBytes }) => peakBytes)),
  }));
}

export function isOlder(checkout: string, release: string): boolean {
  const text = readFileSync(join(checkout, 'package.json'), 'utf8');
  const { version } = JSON.parse(text) as { version: string };
  return version.localeCompare(release, 'en', { numeric: true }) < 0;
}
