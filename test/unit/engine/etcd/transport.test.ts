/** The question whether an endpoint speaks HTTP/2 without TLS, which decides the advice to use http://. */
import { once } from 'node:events';
import { createServer as createHttp2Server } from 'node:http2';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { addressOf, openHttp2, openTcp, speaksPlainHttp2 } from '#engine/etcd/transport';
import { tempFolder } from '#test/tempFolder';

const { signal } = new AbortController();
const TIMEOUT_MS = 60_000;

async function listen(server: Server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return addressOf({ name: `127.0.0.1:${(server.address() as AddressInfo).port}` });
}

const hangingUp = () => createServer((socket) => socket.destroy());

it('tells a server of plain HTTP/2 from one that hangs up', async () => {
  expect(await speaksPlainHttp2(await listen(createHttp2Server()), TIMEOUT_MS, signal)).toBe(true);
  expect(await speaksPlainHttp2(await listen(hangingUp()), TIMEOUT_MS, signal)).toBe(false);
});

it('opens the path of a unix:// endpoint, and no port', async () => {
  const path = join(tempFolder({}), 'missing.sock');
  const opening = openTcp(addressOf({ name: `unix://${path}` }), signal);
  await expect(opening).rejects.toMatchObject({ syscall: 'connect', address: path });
});

it('fails for a socket that has closed already, instead of waiting for its end', async () => {
  const socket = await openTcp(await listen(hangingUp()), signal);
  await once(socket.resume(), 'close');
  await expect(openHttp2(socket, signal)).rejects.toHaveProperty('code');
});
