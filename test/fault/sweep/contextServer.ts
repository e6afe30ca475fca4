/** An API server whose replies can fail. Its connections are in memory, so no byte is ever on its way. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { Agent, createServer, type RequestListener, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { Duplex } from 'node:stream';
import { afterAll, beforeAll } from 'vitest';
import { kubeconfigText } from '#test/apiServer/fakeApiServer';
import { tempFolder } from '#test/tempFolder';
import { ContextCluster, refusal, type Reply } from './contextCluster';
import type { Fault, Requests } from './sweep';

/** The `timeoutSeconds` of our watches. */
const WATCH_MS = 300_000;
const LOGIN_PAGE = '<!DOCTYPE html>\n<html><body><h1>Sign in</h1></body></html>\n';
const TOO_SLOW =
  /stood still|did not (?:finish|send|answer|arrive)|stopped answering|no answer|too slow|took too long/i;

interface ServerFault extends Fault {
  readonly spoil: (response: ServerResponse, healthy: () => Reply) => void;
}

function begin(response: ServerResponse, { status, type, body, isWatch }: Reply): void {
  const length = isWatch ? {} : { 'content-length': Buffer.byteLength(body) };
  response.writeHead(status, { 'content-type': type, ...length }).flushHeaders();
}

export function send(response: ServerResponse, reply: Reply): void {
  begin(response, reply);
  if (!reply.isWatch) return void response.end(reply.body);
  response.write(reply.body);
  const timer = setTimeout(() => response.end(), WATCH_MS);
  response.on('close', () => clearTimeout(timer));
}

const status = (code: number, reason: string, headers = {}): ServerFault => ({
  name: String(code),
  cause: new RegExp(`\\b${code}\\b`),
  spoil: (response) =>
    send(response.setHeaders(new Map(Object.entries(headers))), refusal(code, reason)),
});

export const FAULTS: readonly ServerFault[] = [
  status(503, 'ServiceUnavailable'),
  status(429, 'TooManyRequests', { 'retry-after': '1' }),
  status(401, 'Unauthorized'),
  {
    name: 'a cut reply',
    cause: /the connection was closed/,
    spoil(response, healthy) {
      const reply = healthy();
      begin(response, reply);
      response.write(reply.body.slice(0, reply.body.length / 2), () => response.destroy());
    },
  },
  { name: 'silence', cause: TOO_SLOW, spoil: () => undefined },
  {
    name: 'a trickle',
    cause: TOO_SLOW,
    spoil(response, healthy) {
      const reply = healthy();
      begin(response, reply);
      let sent = 0;
      const timer = setInterval(() => {
        if (sent < reply.body.length) response.write(reply.body.charAt(sent++));
        else if (!reply.isWatch) response.end();
      }, 1000);
      response.on('close', () => clearInterval(timer));
    },
  },
  {
    name: 'a login page',
    cause: /is not JSON|HTML|web page/,
    spoil: (response) => send(response, { status: 200, type: 'text/html', body: LOGIN_PAGE }),
  },
];

/** One end of a connection, with the methods of a socket that HTTP calls. */
class MemorySocket extends Duplex {
  peer: MemorySocket | undefined;
  readonly setKeepAlive = (): this => this;
  readonly setTimeout = (): this => this;
  readonly ref = (): this => this;
  readonly unref = (): this => this;

  override _read(): void {
    // The peer pushes what it writes.
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    process.nextTick(() => {
      this.peer?.push(chunk);
      done();
    });
  }

  override _final(done: () => void): void {
    this.hangUp();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.hangUp();
    done(error);
  }

  private hangUp(): void {
    this.peer?.push(null);
    this.peer = undefined;
  }
}

export interface ContextServer {
  /** For the files of the tests. */
  readonly folder: string;
  readonly kubeconfig: string;
  /** Starts a new cluster. Returns a function that closes its connections. */
  serve(requests: Requests, hidesMetrics?: boolean): () => void;
  /** Like `serve`, for a test that has its own cluster. */
  serveWith(listener: RequestListener): () => void;
}

/** Lasts for the tests of the file. Its port is bound only to keep other servers off it. */
export function useContextServer(): ContextServer {
  const folder = tempFolder();
  const kubeconfig = join(folder, 'config');
  const server = createServer({ keepAliveTimeout: 0 });
  const sockets: MemorySocket[] = [];
  const createConnection: unknown = Reflect.get(Agent.prototype, 'createConnection');
  const connectInMemory = (): MemorySocket => {
    const [near, far] = [new MemorySocket(), new MemorySocket()];
    [near.peer, far.peer] = [far, near];
    sockets.push(near, far);
    server.emit('connection', far);
    return near;
  };
  beforeAll(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    writeFileSync(kubeconfig, kubeconfigText({ server: `http://127.0.0.1:${port}` }));
    Object.assign(Agent.prototype, { createConnection: connectInMemory });
  });
  afterAll(() => {
    Object.assign(Agent.prototype, { createConnection });
    server.close();
  });
  const serveWith: ContextServer['serveWith'] = (listener) => {
    server.removeAllListeners('request').on('request', listener);
    return () => {
      for (const socket of sockets.splice(0)) socket.destroy();
    };
  };
  const serve: ContextServer['serve'] = (requests, hidesMetrics = false) => {
    const cluster = new ContextCluster(hidesMetrics);
    return serveWith(({ url = '' }, response) => {
      const name = requests.next(url);
      const healthy = (): Reply => cluster.reply(new URL(url, 'http://127.0.0.1'));
      const fault = FAULTS.find((each) => each.name === name);
      if (fault) fault.spoil(response, healthy);
      else send(response, healthy());
    });
  };
  return { folder, kubeconfig, serve, serveWith };
}
