import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo } from 'node:net';

/**
 * A port of 127.0.0.1 that refuses connections until a server asks for it by number, and again after
 * that server stops. A port that is merely free could go to the next server that asks for any port. So
 * this one is the local port of an idle connection, which stays open until the process exits.
 */
export async function reservePort(): Promise<number> {
  const peer = createServer((socket) => socket.unref()).listen(0, '127.0.0.1');
  await once(peer, 'listening');
  const { port } = peer.address() as AddressInfo;
  // Only a socket that was bound before it connects lets a server share its port.
  const holder = connect({ host: '127.0.0.1', port, localAddress: '0.0.0.0' });
  await Promise.all([once(holder, 'connect'), once(peer, 'connection')]);
  peer.close();
  holder.unref();
  return (holder.address() as AddressInfo).port;
}

export function reservePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, reservePort));
}

/** An address where nothing listens. */
export async function deadEndpoint(): Promise<string> {
  return `127.0.0.1:${await reservePort()}`;
}
