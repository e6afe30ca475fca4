/** A proxy in front of the demo's etcd that spoils the calls that the sweep chooses. */
import { once } from 'node:events';
import { connect, createServer } from 'node:http2';
import type { ClientHttp2Stream, IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { latin1 } from '#common/cluster/bytes';
import { rangeRequest } from '#engine/etcd/rpc/codecs';
import { HEADER_BYTES } from '#engine/etcd/streamDecoder';
import type { DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { compact } from './etcdCluster';
import type { Fault, Requests } from './sweep';

export const FAULTS: Fault[] = [
  { name: 'error', cause: /etcdserver: request timed out/ },
  { name: 'compaction', cause: /compact|410 Gone|resource version|too old/ },
  { name: 'cut reply', cause: /Connection dropped|RST_STREAM|ECONNRESET/ },
  // The editor drops a connection that answers no ping, and says that etcd cannot be reached.
  { name: 'silence', cause: /no answer within|stopped sending|cannot be reached/ },
];

const GRPC = { ':status': 200, 'content-type': 'application/grpc' };
/** Not "leader changed": we repeat such a read, so a single fault would leave no gap. */
const REFUSAL = { ...GRPC, 'grpc-status': '14', 'grpc-message': 'etcdserver: request timed out' };

/** Such as `Range /registry/pods/ keys`. */
function describeCall(method: string, frame: Buffer): string {
  if (!method.startsWith('Range')) return method;
  const { key, keysOnly, countOnly } = rangeRequest.decode(frame.subarray(HEADER_BYTES));
  const content = keysOnly ? 'keys' : 'values';
  const what = countOnly ? 'count' : content;
  return `${method} ${latin1(key).replaceAll('\0', '\\0')} ${what}`;
}

function forward(back: ClientHttp2Stream, front: ServerHttp2Stream): void {
  let trailers: IncomingHttpHeaders = {};
  back.on('response', (headers) => {
    if (front.closed || front.destroyed) return;
    const endStream = 'grpc-status' in headers;
    front.respond(headers, { endStream, waitForTrailers: !endStream });
    if (!endStream) back.pipe(front);
  });
  back.on('trailers', (headers: IncomingHttpHeaders) => (trailers = headers));
  front.on('wantTrailers', () => front.sendTrailers(trailers));
}

/** Drops the connection before the last bytes of a reply, or in the first message that follows a watch's start. */
function forwardPart(back: ClientHttp2Stream, front: ServerHttp2Stream, isWatch: boolean): void {
  let held = Buffer.alloc(0);
  const cut = (): void => {
    const { session } = front;
    if (!front.destroyed) front.write(held.subarray(0, -5), () => session?.destroy());
  };
  front.respond(GRPC);
  if (isWatch) {
    back.once('data', (created: Buffer) => {
      const end = HEADER_BYTES + created.readUInt32BE(1);
      front.write(created.subarray(0, end));
      held = Buffer.from(created.subarray(end));
      const cutIn = (next: Buffer): void => {
        held = Buffer.from(next);
        cut();
      };
      if (held.length > 0) cut();
      else back.once('data', cutIn);
    });
  } else back.on('data', (next: Buffer) => (held = Buffer.concat([held, next]))).on('end', cut);
}

export async function startEtcdProxy(etcd: DemoEtcd, requests: Requests) {
  const session = connect(`http://${etcd.endpoint}`).on('error', () => undefined);
  const sessions = [session as { destroy(): void }];
  const server = createServer().on('session', (each) => sessions.push(each));
  server.on('stream', (front: ServerHttp2Stream, headers) => {
    front.on('error', () => undefined);
    front.once('data', (first: Buffer) => {
      const method = headers[':path']?.split('/').at(-1) ?? '';
      const label = describeCall(method, first);
      // We ask for the leader only to explain a fault of another call, which is reported in any case.
      const asksForLeader = method === 'MemberList' && 'hasleader' in headers;
      const fault = asksForLeader ? undefined : requests.next(label);
      if (fault === 'error') front.respond(REFUSAL, { endStream: true });
      if (fault === 'error' || fault === 'silence' || session.destroyed) return;
      if (fault === 'compaction') compact(etcd.store);
      const back = session.request(headers, { endStream: false }).on('error', () => undefined);
      back.write(first);
      front.on('close', () => back.destroy()).pipe(back);
      // Most calls survive a compaction.
      back.once('data', () => {
        if (fault === 'compaction' && method !== 'Watch') {
          requests.seen.push({ label, isSpoiled: false });
        }
      });
      if (fault === 'cut reply') forwardPart(back, front, method === 'Watch');
      else forward(back, front);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    endpoint: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    close: (): void => {
      server.close();
      for (const each of sessions) each.destroy();
    },
  };
}
