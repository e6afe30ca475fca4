/** The panel's strips, from the requests of the real engine. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compareBytes } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import type { EtcdReader } from '#engine/etcd/interfaces';
import type { RequestRecord } from '#engine/store/interfaces';
import { type OpenRequest, ReceiptBuilder } from '#engine/store/receipt/receipt';
import { requestToJson, totalToJson } from '#engine/store/receipt/receiptForm';
import { trackRequestDetails } from '#lsp/lists/requestDetails';
import { defaultQuery, type QueryCommands, type RequestDetails } from '#protocol/model';
import { scriptedEtcd, scriptedValue } from '#test/etcd/scriptedEtcd';
import { receiptTotal } from '#test/lists/receiptTotal';
import { listOptions, testStore } from '#test/lists/testStore';
import { listDone, ScriptedRun } from '#test/lists/scriptedRun';
import { keyRangeOf } from '../../../../webview/panel/chart/keyRange';
import { continuedRun, freshRun, type Run } from '../../../../webview/panel/run/run';
import { afterDone, afterEvents } from '../../../../webview/panel/run/runEvents';

const nameAt = (index: number): string => `p${String(index).padStart(3, '0')}`;

function etcdWith(matches: readonly boolean[]): EtcdReader {
  const all = matches.map((isMatch, index) =>
    scriptedValue(`/registry/pods/${nameAt(index)}`, new Map([['app', isMatch ? 'web' : 'db']])),
  );
  const range: EtcdReader['range'] = ({ key, limit = 0n }) => {
    const rest = all.filter((kv) => compareBytes(kv.key, key) >= 0);
    const kvs = rest.slice(0, Number(limit));
    const [count, more] = [BigInt(rest.length), kvs.length < rest.length];
    return Promise.resolve({ kvs, count, more, revision: 9n, bytes: 1, endpoint: '' });
  };
  return scriptedEtcd({ range }).reader;
}

/** Reads one page. Also returns the run after each update of a request. */
async function readPage(etcd: EtcdReader, begun: Run): Promise<{ live: Run[]; ended: Run }> {
  const { listId, query, total, record } = begun;
  const server = new ScriptedRun({
    listId,
    query,
    follow: false,
    confirmed: false,
    more: record ? { run: record } : undefined,
  });
  server.beginList();
  const live: Run[] = [];
  const options = { ...query, limit: BigInt(query.limit), continueToken: total?.continue ?? '' };
  const { receipt } = await testStore({ etcd }).getList(listOptions(options), {
    onRequest: (record, state) => {
      const request = requestToJson(record, Number);
      const body = server.take({ kind: 'request', request, done: state === 'done' });
      live.push(afterEvents(live.at(-1) ?? begun, [{ listId, seq: live.length, body }]));
    },
  });
  const commands = {} as QueryCommands;
  const done = server.endList(listDone({ total: totalToJson(receipt.total, Number), commands }));
  return { live, ended: afterDone(live.at(-1)!, listId, done) };
}

it('splits the range into parts that add up, and that agree with the receipt and the token', async () => {
  const objects = fc.array(
    fc.nat(3).map((n) => n === 0),
    { minLength: 1, maxLength: 60, size: 'max' },
  );
  const selectors = fc.constantFrom('app=web', 'app=none', '');
  await fc.assert(
    fc.property(
      objects,
      fc.integer({ min: 1, max: 9 }),
      selectors,
      async (matches, limit, labelSelector) => {
        const etcd = etcdWith(matches);
        let run = freshRun('a', { ...defaultQuery, labelSelector, limit: String(limit) }, false);
        let evaluatedBefore = 0;
        for (;;) {
          const { live, ended } = await readPage(etcd, run);
          for (const { evaluated, unused, unread } of live.map((each) => keyRangeOf(each)!)) {
            expect(evaluated + unused + (unread ?? matches.length)).toBe(matches.length);
            expect(Math.min(unused, evaluated - evaluatedBefore)).toBeGreaterThanOrEqual(0);
            evaluatedBefore = evaluated;
          }
          const { evaluated, unused, refetched, matched, unread } = keyRangeOf(ended)!;
          const total = receiptTotal(ended.total);
          expect([evaluated, evaluated + unused + refetched, matched]).toEqual([
            total.examined,
            total.fetched,
            total.returned,
          ]);
          expect(total.continue === '').toBe(unused + unread! === 0);
          if (total.continue === '') break;
          expect(atob(total.continue)).toContain(nameAt(evaluated - 1));
          run = continuedRun(ended, {
            listId: 'a',
            extent: 1,
            cause: 'nextPage',
          });
        }
      },
    ),
    { numRuns: 50 },
  );
});

it('times an arriving reply, and its decoding', () => {
  let ms = 0;
  const clock = { ...systemClock, now: () => ms, monotonic: () => ms };
  const track = trackRequestDetails(clock);
  const seen: unknown[] = [];
  const receipt = new ReceiptBuilder(clock, (record: RequestRecord, state) => {
    const details = track(record, state);
    if (details ?? state === 'arriving') seen.push([record.n, record.durationMs, details]);
  });
  const where = {
    endpoint: '',
    serializable: false,
    startKey: new Uint8Array(),
    endKey: undefined,
  };
  const begin = () => receipt.begin({ ...where, operation: 'list', limit: 1n, revision: 0n });
  const answered = begin();
  ms = 10;
  answered.onBytes({ received: 1 });
  ms = 30;
  answered.reply({ kvs: [], bytes: 5, endpoint: '' });
  ms = 37;
  answered.matched(1);
  answered.done();
  begin().done();
  expect(seen).toEqual([
    [1, 10, undefined],
    [1, 30, { decodeMs: 7 }],
  ]);
});

describe('the details of each request', () => {
  /** A receipt whose newest details are kept by the number of their request. */
  function trackedReceipt() {
    const time = { ms: 0 };
    const clock = { ...systemClock, monotonic: () => time.ms };
    const track = trackRequestDetails(clock);
    const details: Record<number, RequestDetails | undefined> = {};
    const receipt = new ReceiptBuilder(clock, (record, state) => {
      details[record.n] = structuredClone(track(record, state));
    });
    const range = { startKey: new Uint8Array(), endKey: undefined, limit: 0n, revision: 0n };
    const begin = (operation: RequestRecord['operation']) =>
      receipt.begin({ ...range, endpoint: '', serializable: false, operation });
    return { time, details, begin };
  }

  function reply(request: OpenRequest, keys: number): void {
    const kvs = Array.from({ length: keys }, (_, index) => scriptedValue(nameAt(index), new Map()));
    request.reply({ kvs, bytes: 10 + keys, endpoint: '' });
  }

  it('have the keys and the matches of each chunk of a stream, while it runs', () => {
    const { details, begin } = trackedReceipt();
    const stream = begin('listStream');
    expect(details[1]).toEqual({ chunkSizes: [] });
    reply(stream, 3);
    stream.matched(1);
    stream.matched(1);
    expect(details[1]).toEqual({ chunkSizes: [{ keys: 3, matched: 2 }] });
    reply(stream, 2);
    reply(stream, 5);
    stream.matched(4);
    stream.done();
    expect(details[1]?.chunkSizes).toEqual([
      { keys: 3, matched: 2 },
      { keys: 2, matched: 0 },
      { keys: 5, matched: 4 },
    ]);
  });

  it('have no chunk for a message without keys', () => {
    const { details, begin } = trackedReceipt();
    const stream = begin('listStream');
    reply(stream, 2);
    reply(stream, 0);
    stream.done();
    expect(details[1]).toEqual({ chunkSizes: [{ keys: 2, matched: 0 }] });
  });

  it('do not give a stream the chunks of the stream before it', () => {
    const { details, begin } = trackedReceipt();
    for (const keys of [4, 1]) {
      const stream = begin('listStream');
      reply(stream, keys);
      stream.matched(1);
      stream.done();
    }
    expect(details).toEqual({
      1: { chunkSizes: [{ keys: 4, matched: 1 }] },
      2: { chunkSizes: [{ keys: 1, matched: 1 }] },
    });
  });

  it('time the decoding of each page from its own reply, and only once it is done', () => {
    const { time, details, begin } = trackedReceipt();
    for (const [index, decodeMs] of [7, 2].entries()) {
      const page = begin('list');
      time.ms += 100;
      reply(page, 2);
      time.ms += decodeMs;
      page.matched(1);
      expect(details[index + 1]).toBeUndefined();
      page.done();
    }
    expect(details).toEqual({ 1: { decodeMs: 7 }, 2: { decodeMs: 2 } });
  });
});
