/** Arriving bytes are a sign of life, and an idle connection is tested before it is used. */
import { once } from 'node:events';
import { createServer, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { silentLog } from '#common/process/log';
import { connect, type ConnectionConfig } from '#engine/etcd/connect';
import { errorText } from '#engine/etcd/errors';
import type { ArrivingBytes, CallOptions, ConnectionObserver } from '#engine/etcd/interfaces';
import { methods } from '#engine/etcd/rpc/methods';
import { startFaultProxy } from '#test/network/faultProxy';
import { waitFor } from '#test/waitFor';

const key = utf8('/a');
const PIECE_BYTES = 8192;
const PIECES = 100;
const HOUR_MS = 3_600_000;

/** A message with one field that etcd does not have, so it is valid as any reply. */
const LARGE = Buffer.alloc(PIECES * PIECE_BYTES);
LARGE.writeUInt32BE(LARGE.length - 5, 1);
const FIELD_BYTES = LARGE.length - 9;
LARGE.set([0x7a, FIELD_BYTES | 0x80, (FIELD_BYTES >> 7) | 0x80, FIELD_BYTES >> 14], 5);
const EMPTY = Buffer.alloc(5);

function begin(stream: ServerHttp2Stream, status = 200): void {
  stream.respond(
    { ':status': status, 'content-type': 'application/grpc' },
    { waitForTrailers: true },
  );
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
}

function answer(stream: ServerHttp2Stream): void {
  begin(stream);
  stream.end(EMPTY);
}

function refuse(stream: ServerHttp2Stream): void {
  const headers = { 'content-type': 'application/grpc', 'grpc-status': '12' };
  stream.respond(headers, { endStream: true });
}

/** What a call has come to so far. */
function track(call: Promise<unknown> | undefined): { outcome: string } {
  const state = { outcome: 'waiting' };
  void call?.then(
    () => (state.outcome = 'answered'),
    (error: unknown) => (state.outcome = errorText(error)),
  );
  return state;
}

/** A server whose replies the test writes piece by piece. */
async function start(config: Partial<ConnectionConfig> = {}) {
  const calls: { path: string | undefined; stream: ServerHttp2Stream }[] = [];
  const sessions: ServerHttp2Session[] = [];
  let pings = 0;
  const server = createServer();
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    stream.on('error', () => undefined).resume();
    calls.push({ path: headers[':path'], stream });
  });
  server.on('session', (session) => {
    sessions.push(session.on('ping', () => pings++));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const proxy = await startFaultProxy(`127.0.0.1:${(server.address() as AddressInfo).port}`);
  const log = { ...silentLog, info: vi.fn() };
  const reader = connect({ endpoints: [proxy.endpoint], deadlineMs: 10_000, log, ...config });
  const observer = {
    closed: vi.fn(),
    answered: vi.fn(),
    failed: vi.fn(),
    waiting: vi.fn(() => () => undefined),
    beforeCall: vi.fn(() => undefined),
  } satisfies ConnectionObserver;
  reader.observe?.(observer);
  onTestFinished(async () => {
    reader.close();
    await proxy.close();
    for (const session of sessions) session.destroy();
    server.close();
  });
  let taken = 0;
  const nextCall = async (): Promise<ServerHttp2Stream> => {
    const { stream } = await waitFor(() => calls[taken], { intervalMs: 1 });
    taken++;
    return stream;
  };
  const open = {
    range: (options?: CallOptions) => reader.range({ key }, options),
    rangeStream: (options?: CallOptions) =>
      reader.rangeStream({ key }, options)[Symbol.asyncIterator]().next(),
    watch: (options?: CallOptions) => reader.watch({ key, startRevision: 1n }, options).opened,
  };

  /** Starts a call whose large reply arrives at one piece a second. */
  async function startLarge(method: keyof typeof open) {
    const seen: ArrivingBytes[] = [];
    const call = track(open[method]({ onBytes: (bytes) => seen.push(bytes) }));
    const stream = await nextCall();
    begin(stream);
    let sent = 0;
    const sendFor = async (seconds: number, bytes = PIECE_BYTES): Promise<void> => {
      for (let second = 0; second < seconds; second++) {
        stream.write(LARGE.subarray(sent, (sent += bytes)));
        const isHere = () => seen.at(-1)?.received === sent || call.outcome !== 'waiting';
        await waitFor(isHere, { intervalMs: 1 });
        vi.advanceTimersByTime(1000);
      }
    };
    const finish = (): Promise<string> => {
      stream.end(LARGE.subarray(sent));
      return outcomeOf(call);
    };
    return { call, seen, sendFor, finish };
  }

  async function read(): Promise<void> {
    const reply = open.range();
    answer(await nextCall());
    await reply;
  }
  return {
    reader,
    log,
    observer,
    proxy,
    calls,
    sessions,
    nextCall,
    open,
    startLarge,
    read,
    pings: () => pings,
  };
}

const outcomeOf = (call: { outcome: string }): Promise<string> =>
  waitFor(() => (call.outcome === 'waiting' ? '' : call.outcome), { intervalMs: 1 });

beforeEach(() => {
  vi.useFakeTimers({
    toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date'],
  });
});
afterEach(() => void vi.useRealTimers());

it.each(['range', 'rangeStream'] as const)('reports when a %s is sent', async (method) => {
  const { open, nextCall } = await start();
  const onSent = vi.fn();
  // The first call has to connect, and the second does not.
  for (const count of [1, 2]) {
    const call = track(open[method]({ onSent }));
    const stream = await nextCall();
    expect(onSent).toHaveBeenCalledTimes(count);
    answer(stream);
    await outcomeOf(call);
  }
});

it('does not report a call as sent that found no connection', async () => {
  const { open, proxy } = await start();
  await proxy.refuse();
  const onSent = vi.fn();
  await expect(open.range({ onSent })).rejects.toMatchObject({ code: 'unavailable' });
  expect(onSent).not.toHaveBeenCalled();
});

describe('a reply that is arriving', () => {
  it.each([
    ['range', LARGE.length],
    ['rangeStream', undefined],
  ] as const)('reports its bytes, and does not time out: %s', async (method, expected) => {
    const { startLarge, observer, proxy } = await start();
    const { seen, sendFor, finish } = await startLarge(method);
    await sendFor(20);
    expect(observer.answered).toHaveBeenCalledWith(proxy.endpoint, undefined);
    expect(await finish()).toBe('answered');
    expect(seen.at(-1)).toEqual({ received: LARGE.length, expected });
  });

  it('survives the timeout and the keepalive at 4 kB within each timeout', async () => {
    const { startLarge, proxy } = await start();
    const { sendFor, finish } = await startLarge('range');
    // The server gets no ping, so it answers none.
    proxy.stall('toServer');
    await sendFor(60, 512);
    expect(await finish()).toBe('answered');
  });

  it.each(['range', 'rangeStream'] as const)('times out at a trickle: %s', async (method) => {
    const { call, sendFor } = await (await start()).startLarge(method);
    await sendFor(2);
    await sendFor(11, 300);
    expect(await outcomeOf(call)).toBe('less than 4 kB arrived in 10000 ms');
  });

  it('starts the timeout again at each small message of a stream', async () => {
    const { reader, nextCall } = await start();
    const chunks = reader.rangeStream({ key })[Symbol.asyncIterator]();
    let chunk = track(chunks.next());
    const stream = await nextCall();
    begin(stream);
    for (let sent = 0; sent < 3; sent++) {
      await vi.advanceTimersByTimeAsync(6000);
      stream.write(EMPTY);
      expect(await outcomeOf(chunk)).toBe('answered');
      chunk = track(chunks.next());
    }
  });

  it.each(['range', 'rangeStream'] as const)('times out once it stops: %s', async (method) => {
    const { call, sendFor } = await (await start()).startLarge(method);
    await sendFor(3);
    vi.advanceTimersByTime(10_000);
    expect(await outcomeOf(call)).toBe('less than 4 kB arrived in 10000 ms');
  });

  it.each(['range', 'rangeStream'] as const)('ends at a total timeout: %s', async (method) => {
    const { call, sendFor } = await (await start({ isDeadlineTotal: true })).startLarge(method);
    await sendFor(10);
    expect(await outcomeOf(call)).toBe('the answer took longer than 10000 ms');
  });

  it("is no sign of etcd if it is a proxy's error page", async () => {
    const { open, nextCall, observer } = await start();
    const call = track(open.range());
    const stream = await nextCall();
    stream.respond({ ':status': 502 });
    stream.end('Bad gateway');
    expect(await outcomeOf(call)).toContain('HTTP status code 502');
    expect(observer.answered).not.toHaveBeenCalled();
  });
});

describe('behind another reply', () => {
  it('a call, a ping and the keepalive wait', async () => {
    const { reader, proxy, open, nextCall, startLarge, read } = await start();
    await read();
    const { sendFor } = await startLarge('rangeStream');
    const watch = reader.watch({ key, startRevision: 1n });
    await nextCall();
    const queued = [track(open.range()), track(reader.ping?.(proxy.endpoint, 5000))];
    const streams = [await nextCall(), await nextCall()];
    proxy.stall('toServer');
    await sendFor(45);
    expect([watch.isQueued?.(), watch.isQueued?.()]).toEqual([true, false]);
    for (const stream of streams) answer(stream);
    expect(await Promise.all(queued.map(outcomeOf))).toEqual(['answered', 'answered']);
  });

  it.each([
    ['range', 'waiting'],
    ['watch', 'no answer within 10000 ms'],
  ] as const)(
    'in bursts at 64 kbit/s on the same connection, a %s: %s',
    async (method, outcome) => {
      const { open, nextCall, startLarge } = await start();
      const { sendFor } = await startLarge(method);
      const call = track(open[method]());
      await nextCall();
      for (let burst = 0; burst < 15; burst++) {
        await sendFor(1, 2 * PIECE_BYTES);
        await vi.advanceTimersByTimeAsync(1000);
      }
      expect(call.outcome).toBe(outcome);
    },
  );

  it('a new connection waits', async () => {
    const { proxy, open, nextCall, startLarge } = await start();
    const { sendFor } = await startLarge('watch');
    proxy.stall('toServer');
    const call = track(open.range());
    await waitFor(() => proxy.accepted === 2);
    await sendFor(8);
    expect(call.outcome).toBe('waiting');
    await proxy.heal();
    answer(await nextCall());
    expect(await outcomeOf(call)).toBe('answered');
  });

  it('a call times out beside a busy watch, but a ping does not', async () => {
    const { reader, proxy, open, nextCall, startLarge } = await start();
    const { sendFor } = await startLarge('watch');
    const call = track(open.range());
    await nextCall();
    const ping = track(reader.ping?.(proxy.endpoint, 5000));
    await nextCall();
    await sendFor(10);
    expect(await outcomeOf(call)).toBe('no answer within 10000 ms');
    expect(ping.outcome).toBe('waiting');
  });
});

describe('an idle connection', () => {
  const sleep = (ms: number): void => void vi.setSystemTime(Date.now() + ms);

  it('gets one ping for each answer, and none between calls in a row', async () => {
    const { read, open, nextCall, pings, proxy } = await start();
    await read();
    await read();
    expect(pings()).toBe(0);
    sleep(1500);
    track(open.range());
    await nextCall();
    // etcd would close the connection after a few pings without an answer between them.
    sleep(1500);
    await read();
    expect([pings(), proxy.accepted]).toEqual([1, 1]);
  });

  it.each([answer, refuse])('is replaced before a request is sent on it (%#)', async (reply) => {
    const { read, open, nextCall, calls, observer, proxy } = await start();
    await read();
    // On a port without RangeStream, the connection for streams has only seen a refusal.
    const probe = track(open.rangeStream());
    refuse(await nextCall());
    await outcomeOf(probe);
    proxy.forget();
    sleep(HOUR_MS);
    observer.beforeCall.mockClear();
    const reads = [track(open.range()), track(open.range())];
    await vi.advanceTimersByTimeAsync(1000);
    reply(await nextCall());
    answer(await nextCall());
    answer(await nextCall());
    expect(await Promise.all(reads.map(outcomeOf))).toEqual(['answered', 'answered']);
    const paths = calls.slice(2).map(({ path }) => path);
    expect(paths).toEqual([methods.memberList, methods.range, methods.range]);
    // The observer learns of both connections before it is asked whether the call may start.
    const closings = observer.closed.mock.invocationCallOrder;
    expect(closings).toHaveLength(2);
    expect(closings[1]).toBeLessThan(observer.beforeCall.mock.invocationCallOrder[0]!);
  });

  it('is replaced, and logged, if a new connection gets no answer either', async () => {
    const { read, open, nextCall, proxy, log } = await start();
    await read();
    proxy.stall();
    sleep(HOUR_MS);
    const call = track(open.range());
    await vi.advanceTimersByTimeAsync(1000);
    await waitFor(() => proxy.accepted === 2);
    await vi.advanceTimersByTimeAsync(3000);
    await waitFor(() => proxy.accepted === 3);
    await proxy.heal();
    answer(await nextCall());
    expect(await outcomeOf(call)).toBe('answered');
    expect(log.info.mock.calls).toEqual([
      [`Replacing the connection to ${proxy.endpoint}: it did not answer a ping.`],
    ]);
  });

  it.each([0, 1])('is still idle after we cancel a call that got %i bytes', async (bytes) => {
    const { read, open, nextCall, pings } = await start();
    await read();
    const [stop, onBytes] = [new AbortController(), vi.fn()];
    const call = track(open.range({ signal: stop.signal, onBytes }));
    const stream = await nextCall();
    if (bytes > 0) {
      begin(stream);
      stream.write(LARGE.subarray(0, bytes));
      await waitFor(() => onBytes.mock.calls.length > 0);
    }
    sleep(HOUR_MS);
    stop.abort();
    await outcomeOf(call);
    await read();
    expect(pings()).toBe(1);
  });

  it('is not pinged once it has closed', async () => {
    const { read, proxy, observer } = await start();
    await read();
    proxy.cut();
    await waitFor(() => observer.closed.mock.calls.length > 0);
    sleep(HOUR_MS);
    await read();
    expect(proxy.accepted).toBe(2);
  });
});

describe('a connection on which a call waits in silence', () => {
  it('is replaced once if only a new one answers, and a call waits for that', async () => {
    const { reader, read, open, nextCall, proxy, log } = await start();
    await read();
    proxy.forget();
    const tests = [1, 2].map(() => track(reader.testConnection?.(proxy.endpoint)));
    const call = track(open.range());
    await vi.advanceTimersByTimeAsync(1000);
    answer(await nextCall());
    answer(await nextCall());
    for (const each of [...tests, call]) expect(await outcomeOf(each)).toBe('answered');
    expect([proxy.accepted, log.info.mock.calls.length]).toEqual([3, 1]);
  });

  it('is kept if the reply begins during the test', async () => {
    const { reader, read, startLarge, nextCall, proxy, log } = await start();
    await read();
    const { sendFor } = await startLarge('range');
    const test = track(reader.testConnection?.(proxy.endpoint));
    await nextCall();
    await sendFor(1);
    answer(await nextCall());
    expect(await outcomeOf(test)).toBe('answered');
    expect(log.info).not.toHaveBeenCalled();
  });

  it('is not replaced while it is still being opened', async () => {
    const { reader, proxy, log } = await start();
    proxy.stall();
    const test = track(reader.testConnection?.(proxy.endpoint));
    await vi.advanceTimersByTimeAsync(4000);
    expect(await outcomeOf(test)).toBe('it stopped answering');
    expect(log.info).not.toHaveBeenCalled();
  });
});
