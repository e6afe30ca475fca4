/**
 * Estimates each list, runs it, and compares the estimate with the receipt. All cases run on the
 * embedded etcd, streamed ones also on a real etcd. Prints a table of the results.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { prefixEnd, utf8 } from '#common/cluster/bytes';
import { exactly, type Figure } from '#common/text/estimatedFigure';
import { connect } from '#engine/etcd/connect';
import type { EtcdReader } from '#engine/etcd/interfaces';
import {
  compareWithReceipt,
  actualCost,
  type ComparedFigure,
  type ActualCost,
} from '#protocol/costs/compareWithReceipt';
import { UNKNOWN_SERVER, type ServerFacts } from '#explain/facts/serverFacts';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import { estimateOf } from '#explain/answer/estimate/estimate';
import type { EstimateRow, StoredKeys } from '#explain/cost/estimateModel';
import { measuredKeys } from '#explain/answer/estimate/estimateSample';
import { explain } from '#explain/answer/explain';
import { decodeContinue } from '#engine/store/tokens/continueToken';
import { nextOptions } from '#engine/lists/pages';
import type { TotalRecord } from '#engine/store/interfaces';
import { totalToJson } from '#engine/store/receipt/receiptForm';
import { spreadSample } from '#engine/samples/spreadSample';
import { Totals } from '#engine/lists/totals';
import {
  embeddedName,
  sharedSubject,
  subjectNames,
  type SharedSubject,
} from '#test/lists/storeSubjects';
import { listOptions, testStore } from '#test/lists/testStore';
import { encodeTestObject, testDecoder } from '#test/objects/testObjects';

const KEYS = 30_000;
const PER_NAMESPACE = 1000;

/** A deterministic pseudo-random number below 1. */
function noise(i: number): number {
  const state = Math.imul(i, 0x6d2b79f5);
  let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
  mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
  return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
}

const RANDOM = ['r0', 'r1', 'r2', 'r3', 'r4', 'r5', 'r6', 'r7'];

/** The labels of the i-th key, counted from 1. */
function labelsOf(i: number): Map<string, string> {
  const is = (yes: boolean): string => (yes ? 'y' : 'n');
  return new Map([
    ['half', is(i % 2 === 0)],
    ['tenth', is(i % 10 === 0)],
    ['percent', is(i % 100 === 0)],
    ['mille', is(i % 1000 === 0)],
    // Each sampled list has its own label, so that one sample does not decide them all.
    ...RANDOM.map((name, n): [string, string] => [name, is(noise(i + n * 1e6) < 0.03)]),
    ['rare', is(noise(i + 1e7) < 0.002)],
    ['front', is(i <= 600)],
    ['middle', is(i > 20_000 && i <= 20_300)],
    ['team', `t${Math.floor((i - 1) / PER_NAMESPACE) % 10}`],
  ]);
}

/** Objects have equal sizes unless `varied` is set. */
function entry(prefix: string, i: number, varied: boolean): readonly [string, Uint8Array] {
  const number = String(i).padStart(5, '0');
  const namespace = `ns${String(Math.floor((i - 1) / PER_NAMESPACE)).padStart(2, '0')}`;
  const name = `web-${number}`;
  const padding = 'x'.repeat(varied ? 100 + Math.floor(1500 * noise(i)) : 400);
  const labels = labelsOf(i).set('padding', padding);
  return [`${prefix}${namespace}/${name}`, encodeTestObject({ name, namespace, labels })];
}

interface Case {
  readonly title: string;
  readonly selector?: string;
  readonly limit: number;
  /** A namespace to list. */
  readonly within?: string;
  readonly varied?: boolean;
  readonly streams?: boolean;
  readonly toEnd?: boolean;
  /** Estimates the second page, from the first page's token. */
  readonly second?: boolean;
  /** The known share of matches, each the last key of its block. Sampled if not given. */
  readonly share?: number;
  /** The sample covers every object, so the estimate must be exact. */
  readonly exact?: boolean;
}

const CASES: readonly Case[] = [
  { title: 'no selector, limit 500', limit: 500, share: 1 },
  { title: 'no selector, limit 500, streamed', limit: 500, share: 1, streams: true },
  { title: 'no selector, one read', limit: 0, share: 1 },
  { title: 'no selector, streamed', limit: 0, share: 1, streams: true },
  { title: 'no selector, limit 7000, to the end', limit: 7000, share: 1, toEnd: true },
  { title: '50 % match, limit 100', selector: 'half=y', limit: 100, share: 0.5 },
  { title: '10 % match, limit 100', selector: 'tenth=y', limit: 100, share: 0.1 },
  { title: '10 % match, limit 1', selector: 'tenth=y', limit: 1, share: 0.1 },
  { title: '1 % match, limit 100', selector: 'percent=y', limit: 100, share: 0.01 },
  {
    title: '1 % match, limit 100, to the end',
    selector: 'percent=y',
    limit: 100,
    share: 0.01,
    toEnd: true,
  },
  { title: '1 % match, limit 12000', selector: 'percent=y', limit: 12_000, share: 0.01 },
  { title: '1 % match, one read', selector: 'percent=y', limit: 0, share: 0.01 },
  { title: '1 % match, streamed', selector: 'percent=y', limit: 0, share: 0.01, streams: true },
  { title: '0.1 % match, limit 10', selector: 'mille=y', limit: 10, share: 0.001 },
  { title: '0.1 % match, limit 100', selector: 'mille=y', limit: 100, share: 0.001 },
  { title: 'none matches, limit 100', selector: 'half=z', limit: 100, share: 0 },
  { title: 'random 3 %, limit 100', selector: 'r0=y', limit: 100 },
  { title: 'random 3 %, limit 500', selector: 'r1=y', limit: 500, varied: true },
  { title: 'random 3 %, limit 100, to the end', selector: 'r2=y', limit: 100, toEnd: true },
  { title: 'random 3 %, one read', selector: 'r3=y', limit: 0, varied: true },
  { title: 'random 3 %, streamed', selector: 'r4=y', limit: 0, streams: true },
  { title: 'random 0.2 %, limit 20', selector: 'rare=y', limit: 20 },
  { title: '2 % side by side in front, limit 100', selector: 'front=y', limit: 100 },
  { title: '1 % side by side, limit 100', selector: 'middle=y', limit: 100 },
  { title: '10 % by namespace, limit 100', selector: 'team=t7', limit: 100 },
  { title: 'sizes that vary, no selector, limit 2000', limit: 2000, varied: true },
  { title: 'second page, random 3 %, limit 100', selector: 'r5=y', limit: 100, second: true },
  { title: 'one namespace, random 3 %, limit 5', selector: 'r6=y', limit: 5, within: 'ns04/' },
  {
    title: 'small, read whole, limit 5',
    selector: 'r7=y',
    limit: 5,
    within: 'ns30/',
    exact: true,
  },
];

interface Outcome {
  readonly title: string;
  readonly on: string;
  readonly row: EstimateRow;
  readonly held: readonly ComparedFigure[];
  /** The chunks of the last list's first request. */
  readonly chunks: number | undefined;
}

class Bench {
  readonly outcomes: Outcome[] = [];
  private constructor(
    readonly subject: SharedSubject,
    readonly etcd: EtcdReader,
  ) {}

  static async start(name: string, cases: readonly Case[]): Promise<Bench> {
    const subject = await sharedSubject(name);
    for (const varied of new Set(cases.map((one) => one.varied === true))) {
      const prefix = `${subject.root}/${varied ? 'varied' : 'same'}/`;
      const numbers = Array.from({ length: KEYS + 300 }, (_, i) => i + 1);
      await subject.writer.bulkLoad(numbers.map((i) => entry(prefix, i, varied)));
    }
    return new Bench(subject, connect({ endpoints: [subject.endpoint] }));
  }

  async stop(): Promise<void> {
    this.etcd.close();
    await this.subject.stop();
  }

  async run(one: Case): Promise<Outcome> {
    const { varied = false, streams = false, selector = '', limit, toEnd = false } = one;
    const resource = varied ? 'varied' : 'same';
    const store = testStore({
      etcd: this.etcd,
      root: this.subject.root,
      resourcePrefix: `/${resource}/`,
      stream: streams,
    });
    const first = listOptions({
      key: `/${resource}/${one.within ?? ''}`,
      limit: BigInt(limit),
      labelSelector: selector,
    });
    const before = one.second === true ? await store.getList(first) : undefined;
    const token = before?.continueToken ?? '';
    const options = before === undefined ? first : nextOptions(first, token);

    const stored = await this.stored(one, resource, token);
    const asked = askedBy(one);
    const facts = factsOf(streams);
    const estimate = estimateOf(asked, explain(asked, facts), stored)!;
    const row = estimate.rows.find(({ name }) => name === (toEnd ? 'toEnd' : 'asked'))!;

    const totals = new Totals(BigInt(limit));
    let bytes = 0;
    let chunks: number | undefined;
    for (let next = options; ;) {
      const { receipt, continueToken } = await store.getList(next);
      totals.add(receipt.total);
      for (const request of receipt.requests) if (!request.sample) bytes += request.bytes;
      chunks = receipt.requests[0]?.chunks;
      if (!toEnd || continueToken === '') break;
      next = nextOptions(next, continueToken);
    }
    const spent = actualCost(totalToJson(totals.total as TotalRecord, Number), bytes);
    const on = this.subject.name;
    const outcome = { title: one.title, on, row, held: compareWithReceipt(row, spent), chunks };
    this.outcomes.push(outcome);
    return outcome;
  }

  private async stored(one: Case, resource: string, token: string): Promise<StoredKeys> {
    const prefix = utf8(`${this.subject.root}/${resource}/${one.within ?? ''}`);
    if (one.share !== undefined) return this.given(one.share, prefix);
    const start = token === '' ? prefix : decodeContinue(token, prefix).key;
    const sample = await spreadSample({
      etcd: this.etcd,
      decoder: testDecoder(),
      predicate: listOptions({ labelSelector: one.selector ?? '' }).predicate,
      start,
      end: prefixEnd(prefix),
      signal: new AbortController().signal,
    });
    expect(sample.cost.keys).toBeLessThanOrEqual(sample.keys + 500);
    return measuredKeys(sample);
  }

  /** Assumes that all objects under the prefix have the same size. */
  private async given(share: number, key: Uint8Array): Promise<StoredKeys> {
    const { bytes, count } = await this.etcd.range({ key, rangeEnd: prefixEnd(key), limit: 100n });
    return {
      keys: Number(count),
      bytesPerKey: exactly(bytes / 100),
      matches: { kind: 'share', share: exactly(share), clustered: false },
      source: { kind: 'given' },
    };
  }
}

function askedBy({ selector = '', limit, toEnd = false, streams = false }: Case): ExplainRequest {
  return {
    resource: 'events',
    namespace: '',
    labelSelector: selector,
    fieldSelector: '',
    limit: BigInt(limit),
    resourceVersion: '',
    resourceVersionMatch: '',
    from: { kind: 'beginning' },
    named: false,
    toEnd,
    stream: streams ? 'auto' : 'off',
    watch: false,
  };
}

const factsOf = (answer: boolean): ServerFacts => ({
  ...UNKNOWN_SERVER,
  rangeStream: { answer, because: 'the test says so' },
});

const COUNTS: readonly (keyof ActualCost)[] = ['requests', 'keys', 'examined', 'returned'];

const subjects = [embeddedName, ...subjectNames().filter((name) => name === 'etcd 3.7')];

describe.each(subjects)('estimates on %s', (name) => {
  const cases = name === embeddedName ? CASES : CASES.filter(({ streams }) => streams);
  let bench: Bench;
  beforeAll(async () => {
    bench = await Bench.start(name, cases);
  });
  afterAll(async () => {
    console.log(tableOf(bench.outcomes));
    await bench.stop();
  });

  it.each(cases)('$title', async (one) => {
    const { row, held, chunks } = await bench.run(one);
    for (const figure of held) expect(figure, figure.column.name).toMatchObject({ isWithin: true });
    if (one.share === undefined && one.exact !== true) return;
    const counts = held.filter(({ column }) => COUNTS.includes(column.name));
    for (const { column, estimate, receipt } of counts) {
      expect(exactly(receipt), column.name).toEqual(estimate);
    }
    expect(row.isPartial).toBe(false);
    if (one.streams && one.limit === 0) expect(row.cost.chunks?.likely).toBe(chunks);
  });
});

/** A Markdown table with one row per list. */
function tableOf(outcomes: readonly Outcome[]): string {
  const figure = ({ low, high }: Figure): string =>
    low === high ? grouped(low) : `${grouped(low)} to ${grouped(high)}`;
  const cells = outcomes.map(({ title, held }) => {
    const [requests, keys, , , bytes] = held;
    return [
      title,
      figure(requests!.estimate),
      grouped(requests!.receipt),
      figure(keys!.estimate),
      grouped(keys!.receipt),
      `${megabytes(bytes!.estimate.low)} to ${megabytes(bytes!.estimate.high)}`,
      megabytes(bytes!.receipt),
    ];
  });
  const head = ['list', 'requests', 'run', 'keys', 'run', 'MB', 'run'];
  const line = (row: readonly string[]): string => `| ${row.join(' | ')} |`;
  const rule = head.map((_, i) => (i === 0 ? '---' : '---:'));
  return [`\n${outcomes[0]?.on ?? ''}`, line(head), line(rule), ...cells.map(line)].join('\n');
}

const grouped = (value: number): string => value.toString().replace(/\B(?=(\d{3})+(?!\d))/g, ',');
const megabytes = (bytes: number): string => (bytes / 1e6).toFixed(2);
