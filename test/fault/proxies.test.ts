import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { Socket } from 'node:net';
import { Client, credentials, status } from '@grpc/grpc-js';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connect as connectReader } from '#engine/etcd/connect';
import { etcdMissing, startEtcd } from '#test/etcd/etcdServer';
import type { RunningEtcd } from '#test/etcd/etcdServer';
import { EtcdWriter } from '#test/etcd/etcdWriter';
import { decodeRange } from '#test/etcd/rangeRequest';
import { startRecordingProxy } from '#test/etcd/recordingProxy';
import type { RecordingProxy } from '#test/etcd/recordingProxy';
import { sharedEtcd } from '#test/etcd/sharedEtcd';
import { startFaultProxy } from '#test/network/faultProxy';
import type { FaultProxy } from '#test/network/faultProxy';
import { waitFor } from '#test/waitFor';

const raw = (message: Buffer): Buffer => message;
const rangePath = '/etcdserverpb.KV/Range';
const watchPath = '/etcdserverpb.Watch/Watch';

describe.skipIf(etcdMissing('3.7'))('recording proxy', () => {
  async function ownEtcd(): Promise<RunningEtcd> {
    const etcd = await startEtcd('3.7');
    onTestFinished(() => etcd.stop());
    return etcd;
  }

  async function setUp(endpoint: string): Promise<{ proxy: RecordingProxy; client: Client }> {
    const proxy = await startRecordingProxy(endpoint);
    const client = new Client(proxy.endpoint, credentials.createInsecure(), {
      'grpc.max_receive_message_length': -1,
    });
    onTestFinished(async () => {
      client.close();
      await proxy.close();
    });
    return { proxy, client };
  }

  function unary(client: Client, path: string, request: Buffer): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      client.makeUnaryRequest(path, raw, raw, request, (error, reply) => {
        if (error) reject(error);
        else resolve(reply ?? Buffer.alloc(0));
      });
    });
  }

  it('records methods and request messages, in order', async () => {
    const etcd = sharedEtcd('3.7');
    const { proxy } = await setUp(etcd.endpoint);
    const writer = new EtcdWriter({ endpoint: `http://${proxy.endpoint}` });
    const direct = connectReader({ endpoints: [etcd.endpoint] });
    onTestFinished(() => {
      for (const each of [writer, direct, etcd]) each.close();
    });
    const key = `${etcd.root}/a`;
    const written = await writer.put(key, 'b');
    const current = await writer.revision();
    const stored = await direct.range({ key: Buffer.from(key) });
    expect(written).toBe(stored.kvs[0]?.modRevision);
    expect(current).toBeGreaterThanOrEqual(written);
    expect(current).toBeLessThanOrEqual(stored.revision);
    expect(proxy.methods()).toEqual(['Put', 'Range']);
    expect(proxy.calls[0]).toMatchObject({ path: '/etcdserverpb.KV/Put', status: status.OK });
    expect(decodeRange(proxy.calls[1]!.requests[0]!)).toMatchObject({
      key: Buffer.of(0),
      countOnly: true,
      keysOnly: false,
      otherFields: [],
    });
    proxy.clear();
    expect(proxy.methods()).toEqual([]);
  });

  it('forwards replies of many megabytes, and error statuses', async () => {
    const etcd = sharedEtcd('3.7');
    onTestFinished(() => {
      etcd.close();
    });
    const { proxy, client } = await setUp(etcd.endpoint);
    const value = 'v'.repeat(100_000);
    await etcd.writer.bulkLoad(
      Array.from({ length: 100 }, (_, i) => [`${etcd.root}/${i}`, value] as const),
    );
    const field = (tag: number, text: string) => Buffer.of(tag, text.length, ...Buffer.from(text));
    const [key, rangeEnd] = [field(0x0a, `${etcd.root}/`), field(0x12, `${etcd.root}0`)];
    const reply = await unary(client, rangePath, Buffer.concat([key, rangeEnd]));
    expect(reply.length).toBeGreaterThan(10_000_000);
    expect(proxy.calls[0]?.replyLengths).toEqual([reply.length]);

    await expect(unary(client, '/etcdserverpb.KV/Nonsense', Buffer.alloc(0))).rejects.toMatchObject(
      {
        code: status.UNIMPLEMENTED,
      },
    );
    // Revision 2^35 is in the future. The error text arrives in the trailers.
    await expect(
      unary(client, rangePath, Buffer.from('0a012f20808080808001', 'hex')),
    ).rejects.toMatchObject({
      code: status.OUT_OF_RANGE,
      details: 'etcdserver: mvcc: required revision is a future revision',
    });
    expect(proxy.calls.map((call) => call.status)).toEqual([0, 12, 11]);
  });

  it('forwards and records a cancellation', async () => {
    // Own etcd: the test reads its metrics.
    const etcd = await ownEtcd();
    const { proxy, client } = await setUp(etcd.endpoint);
    const call = client.makeBidiStreamRequest(watchPath, raw, raw);
    call.on('error', () => undefined);
    call.write(Buffer.from('0a050a032f612f', 'hex'));
    await once(call, 'data');
    expect(proxy.calls[0]?.endedAt).toBeUndefined();
    call.cancel();
    await expect.poll(() => proxy.calls[0]?.endedAt).toBeTruthy();
    expect(proxy.calls[0]).toMatchObject({
      method: 'Watch',
      clientReset: 8,
      serverReset: undefined,
    });
    await waitFor(async () => {
      const metrics = await (await fetch(`${etcd.metricsUrl}/metrics`)).text();
      return /grpc_server_handled_total\{grpc_code="(Canceled|OK)",grpc_method="Watch".*\} 1/.test(
        metrics,
      );
    });
  });

  it('fails the client’s call when the server dies', async () => {
    // Own etcd: the test kills it.
    const etcd = await ownEtcd();
    const { client } = await setUp(etcd.endpoint);
    const call = client.makeBidiStreamRequest(watchPath, raw, raw);
    const failed = new Promise((resolve) => call.once('error', resolve));
    call.write(Buffer.from('0a050a032f612f', 'hex'));
    await once(call, 'data');
    await etcd.kill();
    expect(await failed).toMatchObject({ code: status.UNAVAILABLE });
  });
});

describe('fault proxy', () => {
  /** A client of an echo server behind the proxy. */
  async function setUp(): Promise<{ proxy: FaultProxy; dial: () => Socket }> {
    const echo = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.pipe(socket);
    }).listen(0, '127.0.0.1');
    await once(echo, 'listening');
    const address = echo.address() as { port: number };
    const proxy = await startFaultProxy(`127.0.0.1:${address.port}`);
    onTestFinished(async () => {
      await proxy.close();
      echo.close();
    });
    const dial = (): Socket => {
      const socket = connect(Number(proxy.endpoint.split(':')[1]), '127.0.0.1');
      onTestFinished(() => {
        socket.destroy();
      });
      return socket;
    };
    return { proxy, dial };
  }

  it('forwards bytes both ways, and closes connections on a cut', async () => {
    const { proxy, dial } = await setUp();
    const socket = dial();
    socket.write('hello');
    expect(String((await once(socket, 'data'))[0])).toBe('hello');
    const closed = once(socket, 'close');
    proxy.cut();
    await closed;
    await expect.poll(() => proxy.open).toBe(0);
    const again = dial();
    again.write('again');
    expect(String((await once(again, 'data'))[0])).toBe('again');
    expect(proxy.accepted).toBe(2);
  });

  it('cuts after a number of bytes', async () => {
    const { proxy, dial } = await setUp();
    proxy.cutAfter(1000);
    const socket = dial();
    let got = 0;
    socket.on('data', (chunk: Buffer) => {
      got += chunk.length;
    });
    const closed = once(socket, 'close');
    socket.write(Buffer.alloc(5000));
    await closed;
    expect(got).toBe(1000);
    expect(proxy.passed('toClient')).toBe(1000);
  });

  it('stalls one direction until healed', async () => {
    const { proxy, dial } = await setUp();
    proxy.stall('toClient');
    const socket = dial();
    let got = '';
    socket.on('data', (chunk: Buffer) => {
      got += chunk.toString();
    });
    socket.write('held');
    await expect.poll(() => proxy.passed('toServer')).toBe(4);
    expect(got).toBe('');
    await proxy.heal();
    await expect.poll(() => got).toBe('held');
  });

  it('limits the transfer rate', async () => {
    const { proxy, dial } = await setUp();
    // At this rate it would take minutes.
    proxy.slow(20);
    const socket = dial();
    let got = 0;
    socket.on('data', (chunk: Buffer) => {
      got += chunk.length;
    });
    socket.write(Buffer.alloc(10_000));
    await expect.poll(() => got).toBeGreaterThan(0);
    expect(got).toBeLessThan(10_000);
    await proxy.heal();
    await expect.poll(() => got).toBe(10_000);
  });

  it('refuses connections until healed', async () => {
    const { proxy, dial } = await setUp();
    await proxy.refuse();
    const refused = dial();
    const error = await new Promise((resolve) => refused.once('error', resolve));
    expect(error).toMatchObject({ code: 'ECONNREFUSED' });
    await proxy.heal();
    const socket = dial();
    socket.write('hello');
    expect(String((await once(socket, 'data'))[0])).toBe('hello');
  });
});
