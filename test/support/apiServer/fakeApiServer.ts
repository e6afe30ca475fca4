/** An HTTP server that stands in for an API server, and kubeconfigs that name it. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo, Server as NetServer, Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import type { Certificates } from '../network/certificates';

export type Handler = (request: IncomingMessage, response: ServerResponse, count: number) => void;

export interface FakeApiServer {
  readonly url: string;
  readonly requests: readonly IncomingMessage[];
  /** The connections that have carried a request. */
  readonly sockets: ReadonlySet<Socket>;
}

/** Listens on 127.0.0.1 until the test ends. Returns the port. */
export async function listen(server: Server | NetServer): Promise<number> {
  const sockets: Socket[] = [];
  server.on('connection', (socket: Socket) => sockets.push(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return (server.address() as AddressInfo).port;
}

/** With certificates it uses TLS, and asks for a client certificate. `count` starts at 1. */
export async function startFakeApiServer(
  handle: Handler,
  certificates?: Certificates,
): Promise<FakeApiServer> {
  const requests: IncomingMessage[] = [];
  const sockets = new Set<Socket>();
  const server =
    certificates === undefined
      ? createServer()
      : createTlsServer({
          ca: readFileSync(certificates.ca),
          cert: readFileSync(certificates.serverCert),
          key: readFileSync(certificates.serverKey),
          requestCert: true,
          rejectUnauthorized: false,
        });
  server.keepAliveTimeout = 0;
  server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    sockets.add(request.socket);
    handle(request, response, requests.push(request));
  });
  const url = `${certificates ? 'https' : 'http'}://127.0.0.1:${await listen(server)}`;
  return { url, requests, sockets };
}

/** A kubeconfig whose only context, `prod`, is the current one. */
export const kubeconfigText = (cluster: object, user: object = {}): string =>
  JSON.stringify({
    'current-context': 'prod',
    contexts: [{ name: 'prod', context: { cluster: 'c', user: 'u' } }],
    clusters: [{ name: 'c', cluster }],
    users: [{ name: 'u', user }],
  });
