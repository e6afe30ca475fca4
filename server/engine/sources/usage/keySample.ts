/**
 * A random sample of a range, drawn by position among its keys. Objects of one namespace are often
 * alike, and so are neighbours whose names start alike. Each such group has a share of its own.
 */
import {
  concatBytes,
  copyBytes,
  nextKey,
  startsWithBytes,
  utf8,
  utf8Lossy,
} from '#common/cluster/bytes';
import { seededRandom } from '#common/collections/seededRandom';
import { MAX_SIDE_BY_SIDE } from '#common/time/sideBySide';
import type { KeyValue } from '#engine/etcd/interfaces';
import { namespaceBytes } from './tally';

export interface KeySampleBudget {
  /** Maximum number of objects to read. Each takes one request. */
  readonly sampleObjects: number;
  /** `MIN_OBJECTS` are read even if they take more. */
  readonly sampleBytes: number;
  /** The sample ends before objects as large as its largest would exceed this, even with fewer than `MIN_OBJECTS`. */
  readonly maxSampleBytes?: number;
}

export interface SampledGroup {
  /** Undefined if the objects have none. */
  readonly namespace: string | undefined;
  readonly keys: number;
  readonly values: readonly KeyValue[];
}

interface Group extends SampledGroup {
  keys: number;
  /** Unread keys of the sample, in random order. */
  readonly drawn: Uint8Array[];
  readonly values: KeyValue[];
  requests: number;
  bytes: number;
}

/** Neighbours that begin with `prefix`. Until they have a group, their keys wait. */
interface Run {
  readonly prefix: Uint8Array;
  readonly waiting: Uint8Array[];
  group?: Group;
}

export const MIN_OBJECTS = 32;
const MIN_READS = 8;
/** A group of large objects gets up to this many times its share of the sample. */
const MAX_BOOST = 8;
const MIN_DRAWN = 16;
/** Shorter runs join the other keys of their namespace. The minimum grows with the runs found. */
const MIN_RUN = 5;
const RUNS_PER_DOUBLING = 100;
/** `-`, `.` and `/` end the first word of a name. */
const WORD_ENDS = [0x2d, 0x2e, 0x2f];

export class KeySample {
  private readonly groups: Group[] = [];
  /** The current namespace, with the group for its keys that are in no long run. */
  private others: { readonly prefix: Uint8Array; readonly group: Group } | undefined;
  private run: Run | undefined;
  private longRuns = 0;
  /** A fixed seed: the same data gives the same report. */
  private readonly randomBelow = seededRandom();

  /** `prefix` is that of the resource. */
  constructor(
    private readonly resource: { readonly prefix: Uint8Array; readonly namespaced: boolean },
    private readonly expectedKeys: number,
    private readonly budget: KeySampleBudget,
  ) {}

  /** Call it for every key, in key order. */
  add(key: Uint8Array): void {
    const run = this.run && startsWithBytes(key, this.run.prefix) ? this.run : this.startRun(key);
    if (run.group !== undefined) {
      this.addTo(run.group, key);
      return;
    }

    run.waiting.push(copyBytes(key));
    if (run.waiting.length < MIN_RUN * 2 ** Math.floor(this.longRuns / RUNS_PER_DOUBLING)) return;

    this.longRuns++;
    run.group = this.addGroup(this.others?.group.namespace);
    for (const waiting of run.waiting.splice(0)) this.addTo(run.group, waiting);
  }

  /** `get` is given the size of a similar object, if one was read. It returns undefined for a deleted key. */
  async read(
    get: (key: Uint8Array, bytes?: number) => Promise<KeyValue | undefined>,
  ): Promise<SampledGroup[]> {
    const { sampleObjects, sampleBytes, maxSampleBytes = Infinity } = this.budget;
    this.endRun();
    let [requests, bytes, largestBytes] = [0, 0, 1];
    const readOne = async ({ group, key }: Draw): Promise<void> => {
      const kv = await get(key, group.values[0]?.value.length);
      if (kv === undefined) return;

      group.values.push(kv);
      group.bytes += keySizeOf(kv);
      bytes += keySizeOf(kv);
      largestBytes = Math.max(largestBytes, keySizeOf(kv));
    };

    while (requests < sampleObjects && (bytes < sampleBytes || requests < MIN_OBJECTS)) {
      // Half of the budget is for a first look into each group, however small.
      const explores = requests < sampleObjects / 2 && bytes < sampleBytes / 2;
      const meanBytes = bytes / Math.max(1, requests);

      // The next objects may be much larger, so a round plans for a quarter of the bytes left.
      const fitting = (sampleBytes - bytes) / (4 * Math.max(1, meanBytes));
      const reads = Math.max(MIN_READS, Math.min(MAX_SIDE_BY_SIDE, requests, fitting));
      const affordable = Math.floor((maxSampleBytes - bytes) / largestBytes);
      const draws = this.draw(
        Math.min(reads, sampleObjects - requests, affordable),
        meanBytes,
        explores && requests > 0,
      );
      if (draws.length === 0) break;

      await Promise.all(draws.map(readOne));
      requests += draws.length;
    }

    return this.groups.filter(({ keys }) => keys > 0);
  }

  /**
   * Picks up to `count` keys to read, favouring groups with many bytes and few reads. `explores` puts
   * unread ones first.
   */
  private draw(count: number, meanBytes: number, explores: boolean): Draw[] {
    const priority = ({ keys, requests, bytes, values }: Group): number => {
      // The overall mean counts as one more object, so an unread group has a size too.
      const mean = (bytes + meanBytes + 1) / (values.length + 1);
      const due = (keys * (mean + meanBytes)) / (requests + 1);
      return explores && requests === 0 ? due * Number.MAX_SAFE_INTEGER : due;
    };

    const draws: Draw[] = [];
    while (draws.length < count) {
      let group: Group | undefined;
      let highest = 0;
      for (const candidate of this.groups) {
        const due = candidate.drawn.length > 0 ? priority(candidate) : 0;
        if (due > highest) [group, highest] = [candidate, due];
      }

      const key = group?.drawn.pop();
      if (group === undefined || key === undefined) break;

      group.requests++;
      draws.push({ group, key });
    }

    return draws;
  }

  private startRun(key: Uint8Array): Run {
    this.endRun();
    if (this.others === undefined || !startsWithBytes(key, this.others.prefix)) {
      if (this.others !== undefined) this.trim(this.others.group);
      const { prefix, namespaced } = this.resource;
      const name = namespaced ? namespaceBytes(key, prefix.length) : undefined;
      const own = name === undefined ? prefix : concatBytes(prefix, name, utf8('/'));
      this.others = { prefix: own, group: this.addGroup(name && utf8Lossy(name)) };
    }

    const from = this.others.prefix.length;
    const end = key.findIndex((byte, i) => i >= from && WORD_ENDS.includes(byte));
    const prefix = end < 0 ? nextKey(key) : copyBytes(key.subarray(0, end + 1));
    return (this.run = { prefix, waiting: [] });
  }

  private endRun(): void {
    const { run, others } = this;
    if (run === undefined || others === undefined) return;

    for (const key of run.waiting.splice(0)) this.addTo(others.group, key);
    if (run.group !== undefined) this.trim(run.group);
  }

  private addGroup(namespace: string | undefined): Group {
    const group = { namespace, keys: 0, drawn: [], values: [], requests: 0, bytes: 0 };
    this.groups.push(group);
    return group;
  }

  /** Counts a key in its group, which keeps a shuffled random sample of at most `sampleObjects` keys. */
  private addTo(group: Group, key: Uint8Array): void {
    const { drawn } = group;
    const position = this.randomBelow(++group.keys);
    const { sampleObjects } = this.budget;
    if (position >= sampleObjects) return;

    const displaced = drawn[position];
    if (displaced !== undefined && drawn.length < sampleObjects) drawn.push(displaced);
    drawn[position] = copyBytes(key);
  }

  /** Keeps the memory of a complete group in proportion to its share. */
  private trim({ drawn, keys }: Group): void {
    const share = (MAX_BOOST * this.budget.sampleObjects * keys) / this.expectedKeys;
    drawn.splice(Math.max(MIN_DRAWN, Math.ceil(share)));
  }
}

interface Draw {
  readonly group: Group;
  readonly key: Uint8Array;
}

export const keySizeOf = ({ key, value }: KeyValue): number => key.length + value.length;
