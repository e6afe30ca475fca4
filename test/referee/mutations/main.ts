/**
 * Checks mutated inputs in a worker, because an input may hang or exhaust memory. The main thread
 * compares some of the results with the oracle.
 */
import { parseArgs } from 'node:util';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { Oracle } from '../oracle';
import { type Samples, sampleObjects, samplesWith } from './samples';
import { trialOf } from './trials';

interface Work {
  readonly samples: Samples;
  readonly seed: number;
  readonly from: number;
  readonly to: number;
  /** The number of the input being checked. */
  readonly at: Int32Array;
}

/** A worker's result for one input, or its failure. */
interface Report {
  readonly number: number;
  readonly ours?: string;
  readonly fault?: string;
}

/** Every 101st input goes to the oracle. The number is coprime with the number of kinds. */
const ASKED = 101;
/** CPU time, because the machine may be busy. */
const MAX_MS = 20_000;
const MAX_FAULTS = 20;

function judgeAll({ samples, seed, from, to, at }: Work): void {
  // Most inputs throw, and capturing the stack takes longer than the check. `--case` shows it.
  if (to - from > 1) Error.stackTraceLimit = 0;
  for (let number = from; number < to; number++) {
    at[0] = number;
    try {
      const ours = trialOf(samples, seed, number).ours();
      if (number % ASKED === 0) parentPort?.postMessage({ number, ours });
    } catch (error) {
      const fault = error instanceof Error ? (error.stack ?? error.message) : String(error);
      parentPort?.postMessage({ number, fault });
    }
  }
}

class Run {
  private readonly faults: string[] = [];
  private readonly asked = new Map<string, number>();
  private waiting: Promise<void>[] = [];

  constructor(
    private readonly samples: Samples,
    private readonly seed: number,
    private readonly oracle: Oracle,
  ) {}

  /** Resolves to true if every input passed. */
  async judge(from: number, to: number): Promise<boolean> {
    let next = from;
    while (next < to && this.faults.length < MAX_FAULTS) next = await this.work(next, to);
    await Promise.all(this.waiting);
    for (const [kind, count] of this.asked) console.log(`${kind}: ${count} compared with upstream`);
    return this.faults.length === 0;
  }

  /** Resolves to the next input's number, which skips an input that killed the worker. */
  private work(from: number, to: number): Promise<number> {
    const at = new Int32Array(new SharedArrayBuffer(4));
    at[0] = from;
    const { samples, seed } = this;
    const worker = new Worker(__filename, { workerData: { samples, seed, from, to, at } });
    let [seen, since, isHanging] = [from, process.cpuUsage(), false];
    const watchdog = setInterval(() => {
      const { user } = process.cpuUsage(since);
      if (at[0] !== seen) [seen, since] = [at[0]!, process.cpuUsage()];
      else if (user > MAX_MS * 1000) {
        isHanging = true;
        void worker.terminate();
      }
    }, 1000);
    worker.on('message', (report: Report) => {
      this.take(report);
      if (this.faults.length >= MAX_FAULTS) void worker.terminate();
    });
    return new Promise((resolve) => {
      worker.on('error', (error: Error) => {
        this.note(at[0]!, `ended the thread: ${error.message}`);
      });
      worker.on('exit', (code) => {
        clearInterval(watchdog);
        if (isHanging) this.note(at[0]!, `took more than ${MAX_MS} ms`);
        resolve(code === 0 ? to : at[0]! + 1);
      });
    });
  }

  private take({ number, ours, fault }: Report): void {
    if (ours === undefined) this.note(number, fault ?? '');
    else this.waiting.push(this.ask(number, ours));
  }

  private async ask(number: number, ours: string): Promise<void> {
    const { kind, upstream } = trialOf(this.samples, this.seed, number);
    if (upstream === undefined) return;
    const theirs = await upstream(this.oracle, ours);
    this.asked.set(kind, (this.asked.get(kind) ?? 0) + 1);
    if (theirs !== ours) this.note(number, `ours: ${ours}\nupstream: ${theirs}`);
  }

  private note(number: number, what: string): void {
    const { kind, input } = trialOf(this.samples, this.seed, number);
    const fault = `--seed ${this.seed} --case ${number}: ${kind} ${input.slice(0, 4000)}\n${what}\n`;
    this.faults.push(fault);
    console.log(fault);
  }
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      count: { type: 'string', default: '100000' },
      seed: { type: 'string', default: String(Math.floor(Math.random() * 2 ** 31)) },
      case: { type: 'string' },
    },
  });
  const [count, seed] = [Number(values.count), Number(values.seed)];
  const from = Number(values.case ?? 0);
  const to = values.case === undefined ? count : from + 1;
  console.log(`mutations: --count ${count} --seed ${seed}`);
  const began = performance.now();
  const oracle = await Oracle.start();
  const samples = await samplesWith(await sampleObjects(oracle, seed), seed);
  const isSound = await new Run(samples, seed, oracle).judge(from, to);
  await oracle.stop();
  const seconds = Math.round((performance.now() - began) / 1000);
  console.log(`mutations: ${to - from} inputs in ${seconds} s: ${isSound ? 'no fault' : 'FAULTS'}`);
  if (!isSound) process.exitCode = 1;
}

if (isMainThread) void main();
else judgeAll(workerData as Work);
