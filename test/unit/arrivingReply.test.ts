/** The bytes of a slow reply, on their way from etcd or an API server to each front end. */
import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { requestLine } from '#cli/receipts/receiptJson';
import { compactJson } from '#engine/kube/print/json';
import { runningText } from '#cli/receipts/receiptText';
import { ServerReceipt } from '#cli/receipts/serverReceipt';
import { contextAddress } from '#cli/sources/session';
import { Collected } from '#client/queries/collected';
import { resultsText } from '#client/queries/resultText';
import { arrivingText, type Arriving } from '#common/text/arrivingText';
import type { CallOptions, EtcdReader } from '#engine/etcd/interfaces';
import { plainRequest } from '#engine/lists/request';
import { runList } from '#engine/lists/run';
import { ApiServerSource } from '#engine/sources/apiServer/apiServerSource';
import type { GetPath } from '#engine/sources/apiServer/client/kubectl';
import type { OpenOptions } from '#engine/sources/source';
import type { RequestRecord, RequestState } from '#engine/store/interfaces';
import { ListEventSender } from '#lsp/lists/listEventSender';
import type { ListEvent, RequestEntry } from '#protocol/model';
import type { OnServedPage } from '#protocol/costs/served';
import { scriptedError, scriptedEtcd, scriptedValue } from '#test/etcd/scriptedEtcd';
import { listOptions, testStore } from '#test/lists/testStore';
import { keptContext } from './cli/support';

const SIX_OF_17 = { received: 6_200_000, expected: 17_000_000 };
const PAGE = { n: 1, limit: 500, rows: 0, bytes: 0, durationMs: 0 };

function manualClock() {
  const clock = { ms: 0, now: () => clock.ms, monotonic: () => clock.ms };
  return clock;
}

it.each<[Arriving | undefined, string]>([
  [SIX_OF_17, 'receiving 6.2 of 17.0 MB'],
  [{ received: 620_000, expected: 17_000_000 }, 'receiving 620.0 kB of 17.0 MB'],
  [{ received: 6_200_000 }, '6.2 MB received'],
  [undefined, ''],
])('words %j as "%s"', (arriving, text) => {
  expect(arrivingText(arriving)).toBe(text);
});

describe('a list from etcd', () => {
  const kvs = () => [scriptedValue('/registry/pods/ns/a', new Map())];
  const reply = () => ({
    kvs: kvs(),
    revision: 9n,
    count: 1n,
    more: false,
    bytes: 5,
    endpoint: 'e',
  });

  /** Each reply is 5 pieces of 1 MB, 100 ms apart. */
  async function list(way: 'page' | 'stream' | 'stream, then page') {
    const clock = manualClock();
    let lastCall: CallOptions | undefined;
    const receive = (call: CallOptions | undefined, expected?: number): void => {
      lastCall = call;
      for (let i = 1; i <= 5; i++) {
        clock.ms += 100;
        call?.onBytes?.({ received: i * 1e6, expected });
      }
    };
    const etcd: EtcdReader = {
      ...scriptedEtcd({}).reader,
      range: (_, call) => (receive(call, 5e6), Promise.resolve(reply())),
      async *rangeStream(_, call) {
        if (way !== 'stream') await Promise.reject(scriptedError('replyTooLarge'));
        receive(call);
        yield reply();
      },
    };
    const updates: [RequestState, RequestRecord][] = [];
    const { receipt } = await testStore({ etcd, clock, stream: way !== 'page' }).getList(
      listOptions({ limit: way === 'page' ? 500n : 0n }),
      { onRequest: (record, state) => updates.push([state, record]) },
    );
    const texts = updates.flatMap(([state, record]) =>
      state === 'arriving' ? [runningText(record)] : [],
    );
    return { updates, texts, receipt, receiveMore: () => receive(lastCall) };
  }

  it('reports the first byte, and then the bytes at most 4 times a second', async () => {
    const { texts, receipt } = await list('page');
    expect(texts).toEqual([
      'request 1: list, a page of 500 …',
      'request 1: list, a page of 500, receiving 4.0 of 5.0 MB …',
    ]);
    expect(compactJson(requestLine(receipt.requests[0]!))).toMatch(
      /"durationMs":500,"firstByteMs":100}$/,
    );
  });

  it('stops showing the bytes of a page when it is here', async () => {
    const { updates } = await list('page');
    const [, decoding] = updates.find(([state]) => state === 'progress')!;
    expect(decoding.arriving).toBeUndefined();
  });

  it('reports the bytes of a stream until it ends, and none that come later', async () => {
    const { texts, updates, receiveMore } = await list('stream');
    expect(texts.at(-1)).toBe('request 1: listStream, all keys, 4.0 MB received, 0 keys so far …');
    receiveMore();
    const [state, record] = updates.at(-1)!;
    expect([state, record.firstByteMs, record.arriving]).toEqual(['done', 100, undefined]);
  });

  it('gives the first byte to the page that replaces a failed stream', async () => {
    const { receipt } = await list('stream, then page');
    expect(receipt.requests.map(({ firstByteMs }) => firstByteMs)).toEqual([undefined, 100]);
    expect(compactJson(requestLine(receipt.requests[0]!))).not.toContain('firstByteMs');
  });
});

describe('a list through an API server', () => {
  const PIECES = ['{"kind":"PodList",', '"items":[]', '}'];

  async function list(options: Pick<OpenOptions, 'onServedPage' | 'countsCost'>) {
    const clock = manualClock();
    const connections: (number | undefined)[] = [];
    const get: GetPath = async function* (path, how) {
      connections.push(how?.connection);
      how?.onReply?.(PIECES.join('').length);
      for await (const piece of Readable.from(path === '/metrics' ? [] : PIECES)) {
        clock.ms += 200;
        yield piece as string;
      }
    };
    const source = new ApiServerSource({ get, close: () => undefined }, clock, Infinity);
    const { signal } = new AbortController();
    const notice = (): void => undefined;
    const prepared = await source.prepare(plainRequest('pods', '', 500n), { signal, notice });
    const opened = await source.open(prepared, { ...options, signal });
    const done = (): Promise<void> => Promise.resolve();
    const handlers = { rows: done, page: done, request: notice, notice };
    expect((await runList(prepared, handlers, { ...opened, signal })).error).toBeUndefined();
    return connections;
  }

  it('reports that a page waits, arrives, is here and is done', async () => {
    const calls: Parameters<OnServedPage>[] = [];
    await list({ onServedPage: (...call) => calls.push(call) });
    expect(
      calls.map(([{ firstByteMs, bytes }, done, arriving]) => [firstByteMs, bytes, done, arriving]),
    ).toEqual([
      [undefined, 0, false, undefined],
      [200, 0, false, undefined],
      [200, 0, false, { received: 29, expected: 29 }],
      [200, 29, false, undefined],
      [200, 29, true, undefined],
    ]);
  });

  it('keeps the connection on which it read the counters', async () => {
    expect(await list({ countsCost: true })).toEqual([undefined, 0]);
    expect(await list({})).toEqual([undefined]);
  });

  it('shows the bytes in the terminal, and clears them afterwards', () => {
    const { context, statuses } = keptContext();
    const notes = { ...context.notes, clearStatus: () => void statuses.push('') };
    const listed = { plan: { request: {} } } as ConstructorParameters<typeof ServerReceipt>[0];
    const { onPage } = new ServerReceipt(listed, { ...context, notes });
    onPage(PAGE, false, { received: 6_200_000 });
    onPage(PAGE, true);
    expect(statuses).toEqual(['request 1: 6.2 MB received …', '']);
  });

  it.each([true, false])(
    'limits the whole request if --command-timeout is given: %s',
    (isGiven) => {
      const plan = { name: 'prod', kubeconfig: undefined, commandTimeoutMs: 1, byteBudget: 1 };
      const { client } = contextAddress(
        { ...plan, unusedFlags: [], isTimeoutGiven: isGiven },
        keptContext().context,
      );
      expect(client.timeout.isTotal).toBe(isGiven);
    },
  );
});

it.each<[string, (events: ListEventSender, arriving?: Arriving) => void]>([
  [
    'etcd',
    (events, arriving) => events.request({ n: 1 } as RequestEntry, 'arriving', {}, arriving),
  ],
  ['an API server', (events, arriving) => events.page(PAGE, false, arriving)],
])("shows the bytes from %s in a query file's progress and results", async (_, update) => {
  const collected = new Collected('pods', 10);
  const take = (batch: readonly ListEvent[]): Promise<void> => {
    for (const { body } of batch) collected.take(body);
    return Promise.resolve();
  };
  const events = new ListEventSender('a', take, manualClock());
  update(events, SIX_OF_17);
  expect(collected.progress).toBe('0 rows · 1 request · receiving 6.2 of 17.0 MB');
  expect(resultsText([collected], 0)).toContain('0 rows · running · receiving 6.2 of 17.0 MB');
  update(events);
  await events.drain();
  expect(collected.progress).toBe('0 rows · 1 request');
});
