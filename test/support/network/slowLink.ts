/** A TCP proxy with the delay and the bandwidth of a distant network. It counts trips and bytes. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { reservePort } from './ports';

export interface LinkShape {
  readonly roundTripMs: number;
  /** Per second, towards the clients. All connections share it. */
  readonly megabits: number;
}

export interface LinkCount {
  /** The longest chain of requests in which each was sent after a reply to the one before. */
  trips: number;
  /** Delivered to the clients. */
  bytes: number;
}

export interface SlowLink {
  readonly endpoint: string;
  readonly count: Readonly<LinkCount>;
  close(): Promise<void>;
}

const PREFACE_BYTES = 24;
const FRAME_HEADER_BYTES = 9;
const HEADERS_FRAME = 1;

/** Reads a client's side of HTTP/2, and says of each chunk whether a request begins in it. */
function requestFinder(): (chunk: Buffer) => boolean {
  let unread = Buffer.alloc(0);
  let nextFrame = PREFACE_BYTES;
  return (chunk) => {
    unread = Buffer.concat([unread, chunk]);
    let hasRequest = false;
    while (nextFrame + FRAME_HEADER_BYTES <= unread.length) {
      unread = unread.subarray(nextFrame);
      hasRequest ||= unread[3] === HEADERS_FRAME;
      nextFrame = FRAME_HEADER_BYTES + unread.readUIntBE(0, 3);
    }
    return hasRequest;
  };
}

/** Runs each action at its time, in the order given. */
function delayLine(): (at: number, action: () => void) => void {
  let last = Promise.resolve();
  return (at, action) => {
    last = last.then(async () => {
      const waitMs = at - performance.now();
      if (waitMs > 0) await sleep(waitMs);
      action();
    });
  };
}

/** `target` is `host:port`. Trips are counted only without TLS. */
export async function startSlowLink(
  target: string,
  { roundTripMs, megabits }: LinkShape,
): Promise<SlowLink> {
  const { hostname: host, port: targetPort } = new URL(`tcp://${target}`);
  const count: LinkCount = { trips: 0, bytes: 0 };
  const sockets = new Set<Socket>();
  const [toServer, toClient] = [delayLine(), delayLine()];
  const oneWayMs = roundTripMs / 2;
  let busyUntil = 0;

  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ host, port: Number(targetPort), noDelay: true });
    const beginsRequest = requestFinder();
    let tripAtServer = 0;
    client.on('data', (chunk: Buffer) => {
      const trip = beginsRequest(chunk) ? count.trips + 1 : 0;
      toServer(performance.now() + oneWayMs, () => {
        tripAtServer = Math.max(tripAtServer, trip);
        server.write(chunk);
      });
    });
    server.on('data', (chunk: Buffer) => {
      const trip = tripAtServer;
      busyUntil = Math.max(busyUntil, performance.now()) + (chunk.length * 8) / (megabits * 1000);
      toClient(busyUntil + oneWayMs, () => {
        count.trips = Math.max(count.trips, trip);
        count.bytes += chunk.length;
        client.write(chunk);
      });
    });
    client.on('close', () => toServer(performance.now() + oneWayMs, () => server.end()));
    server.on('close', () => toClient(performance.now() + oneWayMs, () => client.end()));
    // An error is always followed by `close`.
    for (const socket of [client, server]) sockets.add(socket.on('error', () => undefined));
  });
  const port = await reservePort();
  await once(proxy.listen(port, '127.0.0.1'), 'listening');

  return {
    endpoint: `127.0.0.1:${port}`,
    count,
    close: async () => {
      for (const socket of sockets) socket.destroy();
      await once(proxy.close(), 'close');
    },
  };
}
