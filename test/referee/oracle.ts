/** The client of the oracle, a program that runs Kubernetes' own code and exchanges JSON lines. */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { requireOrSkip } from '#test/requireOrSkip';
import { findOracle, requirePinned } from '../programs/oracle/binary.mjs';
import type { GraftPlan } from './plans/plan';

/** For `describe.skipIf(…)`. */
export function oracleMissing(): boolean {
  return requireOrSkip('the oracle', findOracle(), 'it is built where Go is there');
}

/** A map as a list, since a key may be named `__proto__`. */
export type Pairs = readonly (readonly [string, string])[];

export interface PodInput {
  readonly namespace: string;
  readonly name: string;
  readonly labels?: Pairs;
  readonly annotations?: Pairs;
  readonly uid?: string;
  readonly node?: string;
  readonly phase?: string;
  readonly hostNetwork?: boolean;
  readonly ip?: string;
  readonly ips?: readonly string[];
  /** Bytes of padding. */
  readonly padding?: number;
  readonly json?: boolean;
  /** Extra protobuf fields, see `GraftPlan`. Not for JSON. */
  readonly grafts?: readonly GraftPlan[];
}

/** One write. `key` and `raw` are base64. */
export interface Change {
  readonly key: string;
  readonly delete?: boolean;
  readonly pod?: PodInput;
  /** In thousandths: how much of the value to keep, and where in its metadata to xor a byte. */
  readonly damage?: { readonly keep?: number; readonly at?: number; readonly xor?: number };
  readonly raw?: string;
  /** Joins the transaction of the previous write. */
  readonly together?: boolean;
}

export interface ListAsk {
  readonly root: string;
  readonly resourcePrefix: string;
  /** The gate `EtcdRangeStream`. */
  readonly stream: boolean;
  /** The gate `AllowUnsafeMalformedObjectDeletion`. */
  readonly aggregate: boolean;
  /** Forgets whether this etcd has RangeStream. */
  readonly forget: boolean;
  readonly key: string;
  readonly recursive: boolean;
  readonly resourceVersion: string;
  readonly match: string;
  readonly limit: string;
  readonly labelSelector: string;
  readonly fieldSelector: string;
  readonly shardSelector?: string;
  readonly continue: string;
  /** Items without their labels. */
  readonly brief: boolean;
  /** Lists through upstream's watch cache. */
  readonly cached?: boolean;
  /** Keeps the metrics of earlier lists. */
  readonly keep?: boolean;
  /** The etcd read, counted from 1, before which `changes` are applied. 0 means never. */
  readonly disturb: number;
  readonly changes: readonly Change[];
  /** Compacts all history after the changes. */
  readonly compact: boolean;
}

export interface Cause {
  readonly reason?: string;
  readonly message?: string;
  readonly field?: string;
}

export interface ListAnswer {
  readonly items: readonly string[];
  readonly resourceVersion: string;
  readonly continue: string;
  readonly remaining: number | null;
  readonly error: {
    readonly kind: string;
    readonly message: string;
    readonly code?: number;
    readonly reason?: string;
    readonly causes?: readonly Cause[];
    readonly continue?: string;
    readonly retryAfter?: number;
  } | null;
  readonly requests: readonly { readonly method: string; readonly message: string }[];
  /** Values that could not be read; `key` is base64. */
  readonly failures: readonly {
    readonly key: string;
    readonly step: 'transform' | 'decode';
    /** Whether the value had protobuf's magic bytes, or no bytes at all. */
    readonly protobuf: boolean;
  }[];
  /** Upstream's metrics for this list, one per line. */
  readonly metrics: readonly string[];
}

export interface Parsed {
  readonly text?: string;
  readonly empty?: boolean;
  readonly matches?: readonly boolean[];
  /** Base64, like `error`. */
  readonly key?: string;
  readonly revision?: string;
  readonly error?: string;
}

/** One stored object, and how upstream's serializers and kubectl show it. */
export interface Shown extends Reading {
  /** Base64. */
  readonly value: string;
  readonly yaml: string;
  /** Whether upstream's decoder rejects the bytes. `error` may also come from printing. */
  readonly undecodable: boolean;
  /** The answers of the older releases that have the kind, and may have fields that were removed since. */
  readonly older?: readonly Reading[];
}

/** What one release makes of a stored object. */
export interface Reading {
  /** On one line, with sorted members and no HTML escaping. */
  readonly json: string;
  /** Empty unless upstream refuses the bytes. */
  readonly error: string;
}

export interface SampleAsk {
  readonly apiVersion: string;
  readonly kind: string;
  readonly seed: number;
  readonly count: number;
  readonly resourceVersion: string;
}

/** Mean bytes of one object, as in `heapAnswer` of `test/programs/oracle/heap.go`. */
interface Heap {
  readonly stored: number;
  readonly metadataJson: number;
  readonly typed: number;
  readonly unstructured: number;
  readonly metadata: number;
  readonly fieldSets: number;
}

interface Answer {
  readonly failure?: string;
  readonly versions?: readonly string[];
  readonly revision: string;
  readonly list?: ListAnswer;
  readonly parsed?: Parsed;
  readonly shown?: readonly Shown[];
  readonly heap?: Heap;
  readonly text?: string;
}

interface Waiting {
  readonly op: string;
  readonly resolve: (answer: Answer) => void;
  readonly reject: (error: Error) => void;
}

/** The comparison itself broke. Neither side was wrong, and later results do not count. */
export class RefereeFault extends Error {
  override readonly name = 'RefereeFault';
}

export interface OracleOptions {
  readonly binary?: string | undefined;
  /** The timeout for one answer. */
  readonly patienceMs?: number;
  /** Describes the health of the oracle's etcd, for error messages. */
  readonly etcdState?: () => Promise<string>;
}

/** Longer than upstream's own timeouts, so only a hang exceeds it. */
const usualPatienceMs = 120_000;
const stopMs = 10_000;

/** The line of stderr that explains why the process exited, skipping library warnings. */
function lastWords(text: string): string {
  const lines = text.split('\n').filter((line) => line.trim() !== '' && !line.startsWith('{'));
  const why = lines.find((line) => /^(?:panic|fatal error|oracle): /.test(line)) ?? lines.at(-1);
  return why === undefined ? '' : `: ${why.slice(0, 300)}`;
}

export class Oracle {
  private readonly waiting: Waiting[] = [];
  /** The tail of its stderr. */
  private errors = '';
  private said: string | undefined;
  private ended: RefereeFault | undefined;
  private patience: NodeJS.Timeout | undefined;

  private constructor(
    private readonly child: ChildProcessWithoutNullStreams,
    private readonly patienceMs: number,
    private readonly etcdState: () => Promise<string>,
  ) {
    createInterface({ input: child.stdout }).on('line', (line) => {
      this.take(line);
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.errors = (this.errors + text).slice(-100_000);
    });
    child.stdin.on('error', () => undefined);
    child.on('close', (code, signal) => {
      clearTimeout(this.patience);
      const how = `the oracle ended (${String(code ?? signal)})${lastWords(this.errors)}`;
      this.ended ??= new RefereeFault(this.said ?? how);
      for (const { reject } of this.waiting.splice(0)) reject(this.ended);
    });
  }

  /**
   * Starts the oracle, connected to an etcd (`host:port`) if one is given. Rejects if it was not
   * built with the pinned modules.
   */
  static async start(endpoint?: string, options: OracleOptions = {}): Promise<Oracle> {
    const { binary = findOracle(), patienceMs = usualPatienceMs } = options;
    const { etcdState = () => Promise.resolve('') } = options;
    if (binary === undefined) throw new RefereeFault('there is no oracle');
    const child = spawn(binary, [], { stdio: ['pipe', 'pipe', 'pipe'] });
    await once(child, 'spawn');
    const oracle = new Oracle(child, patienceMs, etcdState);
    try {
      const { versions = [] } = await oracle.ask({ op: 'versions' });
      requirePinned(versions);
      if (endpoint !== undefined) await oracle.ask({ op: 'connect', endpoint });
    } catch (error) {
      await oracle.stop();
      if (error instanceof RefereeFault) throw error;
      throw new RefereeFault(error instanceof Error ? error.message : String(error));
    }
    return oracle;
  }

  get pid(): number | undefined {
    return this.child.pid;
  }

  /** Every method rejects with `RefereeFault` if the oracle has exited or failed. */
  async apply(entries: readonly Change[]): Promise<bigint> {
    return BigInt((await this.ask({ op: 'apply', entries })).revision);
  }

  async compact(revision: bigint): Promise<void> {
    await this.ask({ op: 'compact', revision: String(revision) });
  }

  /** Deletes every key below `/NAME/`, and forgets the stores that read them. */
  async erase(name: string): Promise<void> {
    await this.ask({ op: 'erase', text: name });
  }

  async revision(): Promise<bigint> {
    return BigInt((await this.ask({ op: 'revision' })).revision);
  }

  async list(list: ListAsk): Promise<ListAnswer> {
    const answer = await this.ask({ op: 'list', list });
    if (answer.list === undefined) throw new RefereeFault('an answer without a list');
    return answer.list;
  }

  /** Upstream's `/metrics` text for the lists so far. */
  async scrape(): Promise<string> {
    return (await this.ask({ op: 'scrape' })).text ?? '';
  }

  /** Stops the watch caches that served earlier lists. */
  async endCaches(): Promise<void> {
    await this.ask({ op: 'uncache' });
  }

  /** Parses a selector and matches it against each set. */
  parseSelector(op: 'labels' | 'fields', text: string, sets: readonly Pairs[]): Promise<Parsed> {
    return this.parse({ op, text, sets });
  }

  parseToken(text: string, prefix: string): Promise<Parsed> {
    return this.parse({ op: 'token', text, prefix: Buffer.from(prefix).toString('base64') });
  }

  /** Random objects of a kind. */
  async sample(kinds: SampleAsk): Promise<readonly Shown[]> {
    return (await this.ask({ op: 'sample', kinds })).shown ?? [];
  }

  /** Decodes stored values, valid or not. `item` is the type of their resource. */
  async open(
    values: readonly Uint8Array[],
    resourceVersion: string,
    item?: { readonly apiVersion: string; readonly kind: string; readonly custom: boolean },
  ): Promise<readonly Shown[]> {
    const base64 = values.map((value) => Buffer.from(value).toString('base64'));
    const kinds = { values: base64, resourceVersion, ...item };
    return (await this.ask({ op: 'open', kinds })).shown ?? [];
  }

  /** Decodes stored values of one kind into an informer's indexer, and measures its heap. */
  async heap(values: readonly Uint8Array[], custom: boolean): Promise<Heap> {
    const base64 = values.map((value) => Buffer.from(value).toString('base64'));
    const { heap } = await this.ask({ op: 'heap', kinds: { values: base64, custom, count: 2000 } });
    if (heap === undefined) throw new RefereeFault('an answer without a heap');
    return heap;
  }

  /** Reads YAML as kubectl does and returns one line of JSON. Rejects if kubectl would. */
  async readYaml(text: string): Promise<string> {
    return (await this.ask({ op: 'yaml', text })).text ?? '';
  }

  parseQuantity(text: string): Promise<Parsed> {
    return this.parse({ op: 'quantity', text });
  }

  async stop(): Promise<void> {
    if (this.ended !== undefined) return;
    const gone = once(this.child, 'close');
    this.child.stdin.end();
    const kill = setTimeout(() => this.child.kill('SIGKILL'), stopMs);
    await gone;
    clearTimeout(kill);
  }

  /** After an invalid line, later answers cannot be matched to their requests. */
  private take(line: string): void {
    const answer = readAnswer(line);
    if (answer === undefined) {
      this.giveUp(`what the oracle said is no answer: ${line.slice(0, 200)}`);
      return;
    }
    this.waiting.shift()?.resolve(answer);
    this.watch();
  }

  /** Restarts the timeout for the oldest pending request. */
  private watch(): void {
    clearTimeout(this.patience);
    const [first] = this.waiting;
    if (first === undefined) return;
    this.patience = setTimeout(() => {
      const seconds = String(this.patienceMs / 1000);
      this.giveUp(`the oracle did not answer '${first.op}' within ${seconds} s`);
    }, this.patienceMs);
  }

  private giveUp(why: string): void {
    this.said ??= why;
    this.child.kill('SIGKILL');
  }

  private async parse(question: Record<string, unknown>): Promise<Parsed> {
    const answer = await this.ask(question);
    if (answer.parsed === undefined) throw new RefereeFault('an answer without a verdict');
    return answer.parsed;
  }

  private async ask(question: Record<string, unknown>): Promise<Answer> {
    if (this.ended !== undefined) throw this.ended;
    const answer = await new Promise<Answer>((resolve, reject) => {
      this.waiting.push({ op: String(question['op']), resolve, reject });
      if (this.waiting.length === 1) this.watch();
      this.child.stdin.write(`${JSON.stringify(question)}\n`);
    });
    if (answer.failure === undefined) return answer;
    const state = await this.etcdState();
    throw new RefereeFault(`the oracle: ${answer.failure}${state === '' ? '' : `; ${state}`}`);
  }
}

/** Undefined if the line is not a JSON object. */
function readAnswer(line: string): Answer | undefined {
  try {
    const value: unknown = JSON.parse(line);
    return typeof value === 'object' && value !== null && !Array.isArray(value)
      ? (value as Answer)
      : undefined;
  } catch {
    return undefined;
  }
}
