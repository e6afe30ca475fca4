import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { reservePort, reservePorts } from '#test/network/ports';

/** Starts a server on the port, or on any port for 0, and stops it again. Returns the port that it had. */
async function listenBriefly(port: number): Promise<number> {
  const server = createServer().listen(port, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return address.port;
}

it('refuses connections to a reserved port, before and after a server uses it', async () => {
  const port = await reservePort();
  const tryToConnect = () => once(connect(port, '127.0.0.1'), 'connect');
  await expect(tryToConnect()).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  expect(await listenBriefly(port)).toBe(port);
  await expect(tryToConnect()).rejects.toMatchObject({ code: 'ECONNREFUSED' });
});

it('gives no reserved port to a server that asks for any port', async () => {
  const reserved = await reservePorts(100);
  // On Linux, about a dozen of these would be among 100 ports that are merely free.
  const given: number[] = [];
  while (given.length < 1000) given.push(await listenBriefly(0));
  expect(given.filter((port) => reserved.includes(port))).toEqual([]);
});
