/**
 * Runs a command without a fault, and counts its requests. Then fails each request in turn, once
 * alone and once with all that follow. The idea is that of SQLite's tests of I/O errors.
 */
import { appendFileSync } from 'node:fs';
import type { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { buildProgram } from '#cli/args/parse';
import { seeded } from '#test/seeded';
import { isFull } from '#test/testSize';

/** True in the project `sweep`. `npm test` draws a sample. */
const isWhole = process.env['SWEEP'] === 'all';

export interface Fault {
  readonly name: string;
  /** The words that name this fault truthfully. */
  readonly cause: RegExp;
}

/** What the editor's user does while a request waits for its reply. The causes are failure codes. */
export const ACTIONS: readonly Fault[] = [
  { name: 'Stop', cause: /^cancelled: / },
  { name: 'Disconnect', cause: /^(?:cancelled|notConnected): / },
];

export interface Plan {
  readonly fault: string;
  /** The first request is 1. */
  readonly at: number;
  /** All later requests fail too. */
  readonly isLasting: boolean;
}

interface SeenRequest {
  readonly label: string;
  readonly isSpoiled: boolean;
}

/** The requests of one run. */
export class Requests {
  readonly seen: SeenRequest[] = [];
  onAction: ((name: string) => void) | undefined;

  constructor(readonly plan?: Plan) {}

  /** Counts a request. Returns the name of its fault, if it must fail. */
  next(label: string): string | undefined {
    const { fault, at = Infinity, isLasting = false } = this.plan ?? {};
    const n = this.seen.length + 1;
    const isSpoiled = isLasting ? n >= at : n === at;
    this.seen.push({ label, isSpoiled });
    const action = ACTIONS.find(({ name }) => name === fault);
    if (action && n === at) this.onAction?.(action.name);
    if (!isSpoiled) return undefined;
    return action ? 'silence' : fault;
  }
}

/** The texts have no times, ports or other things that differ between two runs. */
export interface Outcome {
  /** The exit code, or in the editor 1 for an error. Undefined if it never ended. */
  readonly code: number | undefined;
  readonly answer: string;
  readonly messages: string;
}

export interface Run extends Outcome {
  readonly requests: readonly SeenRequest[];
}

/** What a command must say if it goes on without a request, or why it need say nothing. */
export type Gap =
  | { readonly request: RegExp; readonly says: RegExp }
  | { readonly request: RegExp; readonly harmless: string };

export interface Case {
  /** Such as `get`, `token check` or `editor list`. */
  readonly command: string;
  readonly title: string;
  run(requests: Requests): Promise<Outcome>;
  /** Proves that the run without a fault does its job. */
  readonly shows: RegExp;
  /** The rows of the requested list. If one is missing, the command must fail. */
  rows?(answer: string): string[];
  /** The first gap that matches a request's label counts. */
  readonly gaps?: readonly Gap[];
  /** Words that explain a failure as well as its cause does. */
  readonly failsWith?: RegExp;
  /** Words that a run with a gap has not earned. */
  readonly allClear?: RegExp | undefined;
  /** The case stops the command, so its exit code says nothing. */
  readonly keepsRunning?: true;
  /** By default, all faults of the source. */
  readonly faults?: readonly string[];
  /** By default, a job of the editor gets all of `ACTIONS`. */
  readonly actions?: readonly string[];
  /** Another whole answer, for a fault that changes what is stored. */
  alsoRight?(plan: Plan): Promise<Outcome | undefined>;
}

export interface SweptSource {
  readonly name: string;
  readonly faults: readonly Fault[];
  readonly cases: readonly Case[];
  /** For each command that has no case, why. */
  readonly withoutCase: Readonly<Record<string, string>>;
  /** The runs with a fault that `npm test` draws for each case. A case with its own `faults` gets one. */
  readonly samplesPerCase: number;
}

const READ_NO_CLUSTER = {
  'token decode': 'it works on text',
  'token encode': 'it works on text',
  lsp: 'it leaves out all that connects',
  completion: 'it knows only the flags and the kubeconfig',
  demo: 'it runs another command, on an etcd of its own',
};

const EDITOR_JOBS = [
  'list',
  'tree',
  'completion',
  'measuring',
  'overview',
  'usage',
  'metrics',
  'audit',
  'compare',
].map((job) => `editor ${job}`);

/** All commands that the command line defines, and the editor's jobs. */
export function allCommands(): string[] {
  const options = { env: {}, version: '', width: 100, isDemo: false, canRead: () => false };
  const names = (command: Command): string[] =>
    command.commands.length === 0
      ? [command.name()]
      : command.commands.flatMap(names).map((name) => `${command.name()} ${name}`);
  const program = buildProgram({ ...options, isTerminal: false }, [], () => undefined);
  return [...program.commands.flatMap(names), ...EDITOR_JOBS];
}

const CRASH = /unexpected error|internal error|\bundefined\b|\bNaN\b|\[object |^\s+at .*:\d+/im;
const WRONG_USAGE = 2;

const linesOf = ({ answer, messages }: Outcome): string[] => `${answer}\n${messages}`.split('\n');

const isSame = (a: Outcome, b: Outcome): boolean =>
  a.code === b.code && a.answer === b.answer && a.messages === b.messages;

/** The requests that failed, and did not succeed later. */
function lostRequests({ requests }: Run): string[] {
  const isRepeated = (label: string, after: number): boolean =>
    requests.some((each, i) => i > after && each.label === label && !each.isSpoiled);
  return requests.flatMap(({ label, isSpoiled }, i) =>
    isSpoiled && !isRepeated(label, i) ? label : [],
  );
}

/** Returns what is wrong with a run that had this fault. */
export function judge(each: Case, fault: Fault, healthy: Run, run: Run): string | undefined {
  if (run.code === undefined) return 'it never ended';
  if (!run.requests.some(({ isSpoiled }) => isSpoiled)) return 'it sent too few requests';
  if (isSame(run, healthy)) return undefined;
  if (ACTIONS.includes(fault)) {
    return fault.cause.test(run.messages) ? undefined : 'it does not end as stopped';
  }

  const known = new Set(linesOf(healthy));
  const news = linesOf(run)
    .filter((line) => !known.has(line))
    .join('\n');
  if (CRASH.test(news)) return 'it shows a bug of its own';
  const [wanted = [], rows = []] = [healthy, run].map(({ answer }) => each.rows?.(answer));
  if (rows.some((row) => !wanted.includes(row))) return 'it has a wrong row';
  if (rows.length - new Set(rows).size > wanted.length - new Set(wanted).size) {
    return 'it repeats a row';
  }

  const namesCause = fault.cause.test(news);
  if (each.keepsRunning) {
    const hasRecovered = run.code === healthy.code && lostRequests(run).length === 0;
    if (hasRecovered && rows.length < wanted.length) return 'it went on without some rows';
    return namesCause ? undefined : 'it does not report the cause';
  }
  if (run.code !== 0 && each.failsWith?.test(news)) return undefined;
  if (run.code === WRONG_USAGE) return 'it blames the arguments';
  if (run.code !== 0 && namesCause) return undefined;
  if (run.code !== 0 && run.code !== healthy.code) return 'its error does not name the cause';
  if (run.code === 0 && rows.length < wanted.length) return 'rows are missing, with exit code 0';
  if (run.code === 0 && run.requests.every(({ isSpoiled }) => isSpoiled)) {
    return 'it read nothing, with exit code 0';
  }
  return judgeGaps(each, run, news, namesCause);
}

/** For a run that went on, and whose output differs. `news` has its new lines. */
function judgeGaps(each: Case, run: Run, news: string, namesCause: boolean): string | undefined {
  const gapOf = (label: string) => each.gaps?.find(({ request }) => request.test(label));
  const isSaid = (gap: Gap | undefined): boolean =>
    gap !== undefined && 'says' in gap && gap.says.test(news);
  const lost = lostRequests(run).filter((label) => !('harmless' in (gapOf(label) ?? {})));
  const unnamed = lost.find((label) => !isSaid(gapOf(label)));
  if (unnamed !== undefined) return `it does not name the gap of ${unnamed}`;
  if (lost.length > 0 && each.allClear?.test(`${run.answer}\n${run.messages}`)) {
    return 'it gives an all-clear';
  }
  const spoiled = run.requests.filter(({ isSpoiled }) => isSpoiled);
  if (namesCause || spoiled.some(({ label }) => isSaid(gapOf(label)))) return undefined;
  return 'its output differs, and does not say why';
}

/** Every fault at every request. At the last request, a lasting fault also fails the retries. */
function allPlans(faults: readonly Fault[], requests: number): Plan[] {
  return faults.flatMap(({ name }) =>
    Array.from({ length: requests }, (_, i) => i + 1).flatMap((at) =>
      [false, true].map((isLasting) => ({ fault: name, at, isLasting })),
    ),
  );
}

/**
 * Half of the plans. Each request still gets every fault, but either alone or lasting. That
 * alternates between the faults of a request, and between the requests of a fault.
 */
function halfOf(plans: readonly Plan[], faults: readonly Fault[]): Plan[] {
  return plans.filter(({ fault, at, isLasting }) => {
    const isOdd = (at + faults.findIndex(({ name }) => name === fault)) % 2 === 1;
    return isLasting === isOdd;
  });
}

function draw<T>(all: readonly T[], count: number, seed: number): T[] {
  const random = seeded(seed);
  const left = [...all];
  return all.slice(0, count).flatMap(() => left.splice(Math.floor(random() * left.length), 1));
}

async function runCase(each: Case, plan?: Plan): Promise<Run> {
  const requests = new Requests(plan);
  return { ...(await each.run(requests)), requests: [...requests.seen] };
}

/** Returns a text for each run that fails. */
async function sweepCase(source: SweptSource, each: Case, seed: number): Promise<string[]> {
  const log = (entry: object): void => {
    const file = process.env['SWEEP_LOG'];
    const line = JSON.stringify({ source: source.name, case: each.title, ...entry });
    if (file !== undefined) appendFileSync(file, `${line}\n`);
  };
  const healthy = await runCase(each);
  log({ run: healthy });
  expect(linesOf(healthy).join('\n')).toMatch(each.shows);
  expect(healthy.code).toBeDefined();
  expect(healthy.requests).not.toEqual([]);
  const faults = source.faults.filter(({ name }) => each.faults?.includes(name) ?? true);
  const plans = allPlans(faults, healthy.requests.length);
  const actions = ACTIONS.filter(
    ({ name }) => each.actions?.includes(name) ?? EDITOR_JOBS.includes(each.command),
  );
  // No later request is answered either, so a job that goes on reading never ends.
  const stops = allPlans(actions, healthy.requests.length).filter(({ isLasting }) => isLasting);
  const count = each.faults ? 1 : source.samplesPerCase;
  const sample = [...draw(plans, count, seed), ...draw(stops, 1, seed)];
  const canAlternate = faults.length > 1 && healthy.requests.length > 1;
  const swept = canAlternate && !isFull ? halfOf(plans, faults) : plans;
  const failures: string[] = [];
  for (const plan of isWhole ? [...swept, ...stops] : sample) {
    const run = await runCase(each, plan);
    const fault = [...faults, ...actions].find(({ name }) => name === plan.fault) as Fault;
    let failure = judge(each, fault, healthy, run);
    const other = failure === undefined ? undefined : await each.alsoRight?.(plan);
    if (other !== undefined && isSame(run, other)) failure = undefined;
    log({ plan, failure: failure ?? null, run });
    if (failure === undefined) continue;
    const where = `${plan.isLasting ? 'from' : 'at'} request ${plan.at}`;
    const label = run.requests[plan.at - 1]?.label ?? 'not sent';
    const output = `exit code ${run.code}\n${run.answer}${run.messages}`;
    failures.push(`${plan.fault} ${where} (${label}): ${failure}\n${output}`);
  }
  return failures;
}

const SHOWN_FAILURES = 10;

/** Defines the tests of one source. */
export function sweep(source: SweptSource): void {
  describe(`whatever fails on ${source.name}`, () => {
    it('every command has a case, or a reason for none', () => {
      const swept = new Set(source.cases.map(({ command }) => command));
      const excused = Object.keys({ ...READ_NO_CLUSTER, ...source.withoutCase });
      expect([...swept, ...excused].sort()).toEqual(allCommands().sort());
    });

    for (const [i, each] of source.cases.entries()) {
      it(`${each.title} gives the whole answer, or names the gap`, async () => {
        const seed = 1000 * Number(process.env['PROPERTY_SEED'] ?? 1) + i;
        const failures = await sweepCase(source, each, seed);
        expect(failures.slice(0, SHOWN_FAILURES), `${failures.length} runs failed`).toEqual([]);
      });
    }
  });
}
