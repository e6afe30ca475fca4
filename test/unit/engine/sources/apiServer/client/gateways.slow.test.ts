/** A context behind a gateway that redirects, resets connections or speaks only HTTP/2. No kubectl is there. */
import { readFileSync } from 'node:fs';
import { createSecureServer } from 'node:http2';
import { createServer } from 'node:https';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import timers from 'node:timers/promises';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { GetOptions } from '#engine/sources/apiServer/client/kubectl';
import {
  kubeconfigText,
  listen,
  startFakeApiServer,
  type Handler,
} from '#test/apiServer/fakeApiServer';
import { makeCertificates } from '#test/network/certificates';
import { tempFolder } from '#test/tempFolder';
import { openClient } from './support';

const certificates = makeCertificates();
afterAll(() => {
  certificates.remove();
});

function open(server: string) {
  const cluster = { server, 'certificate-authority': certificates.ca };
  const folder = tempFolder({ config: kubeconfigText(cluster, { token: 'abc', as: 'ida' }) });
  const client = openClient('prod', { kubeconfig: join(folder, 'config'), env: { PATH: folder } });
  return (path = '/api', options?: GetOptions) => text(client.get(path, options));
}

async function serve(handle: Handler) {
  const server = await startFakeApiServer(handle, certificates);
  return { ...server, get: open(server.url) };
}

/** Redirects the first `times` requests, and then answers with the path. */
const redirecting =
  (location: string, times = 1, status = 302): Handler =>
  ({ url }, response, count) =>
    count > times
      ? response.end(url)
      : response.writeHead(status, { location }).end('<a>moved</a>');

describe('a redirect', () => {
  it.each([301, 302, 303, 307, 308])('%i is followed as the same user', async (status) => {
    const { get, requests, sockets } = await serve(redirecting('/new/api?limit=1', 1, status));

    expect(await get('/api?limit=1', { accept: 'a/b' })).toBe('/new/api?limit=1');
    expect(requests[1]?.headers).toMatchObject({
      accept: 'a/b',
      authorization: 'Bearer abc',
      'impersonate-user': 'ida',
    });
    expect(sockets.size).toBe(1);
  });

  it('is relative to the path that was asked last', async () => {
    const { url } = await serve(redirecting('next/', 2));
    expect(await open(`${url}/clusters/prod`)()).toBe('/clusters/prod/next/next/');
  });

  it('may name the whole URL of the same server', async () => {
    const { get } = await serve((request, response, count) =>
      redirecting(`https://${request.headers.host}/new`)(request, response, count),
    );
    expect(await get()).toBe('/new');
  });

  it('is followed ten times, and not eleven', async () => {
    expect(await (await serve(redirecting('/new', 10))).get()).toBe('/new');

    const { get, requests } = await serve(redirecting('/new', 11));
    await expect(get()).rejects.toThrow('302 Found: redirects are not followed more than 10 times');
    expect(requests).toHaveLength(11);
  });

  it('takes no token to another port', async () => {
    const other = await serve((_, response) => response.end());
    const { get } = await serve(redirecting(`${other.url}/api`));

    await expect(get()).rejects.toThrow('302 Found: redirects are not followed to another server');
    expect(other.requests).toEqual([]);
  });

  it.each([
    ['https://localhost:PORT/api', 'to another server'],
    ['//localhost:PORT/api', 'to another server'],
    ['http://127.0.0.1:PORT/api', 'to another server'],
    ['https://', 'without a valid Location'],
    ['', 'without a valid Location'],
  ])('to "%s" is refused', async (location, why) => {
    const { get, requests } = await serve((request, response, count) => {
      const port = String(request.socket.localPort);
      redirecting(location.replace('PORT', port))(request, response, count);
    });

    await expect(get()).rejects.toThrow(`redirects are not followed ${why}`);
    expect(requests).toHaveLength(1);
  });

  it.each([200, 401])('is the error if it ends in a web page with status %i', async (status) => {
    const { get } = await serve(({ url }, response) => {
      if (url === '/api') response.writeHead(302, { location: '/login' }).end();
      else response.writeHead(status, { 'content-type': 'text/html; charset=utf-8' }).end('<html>');
    });

    await expect(get()).rejects.toMatchObject({
      status: 302,
      message:
        "cannot read /api in context prod: 302 Found: redirects are not followed to a web page: check the server's URL",
    });
  });

  it("keeps the API server's refusal at its end", async () => {
    const { get } = await serve(({ url }, response) => {
      if (url === '/api') response.writeHead(307, { location: '/new' }).end();
      else response.writeHead(410).end('{"reason":"Expired"}');
    });
    await expect(get()).rejects.toMatchObject({ status: 410, reason: 'Expired' });
  });
});

describe('a reset connection', () => {
  const resetting =
    (times: number): Handler =>
    ({ socket }, response, count) =>
      count > times ? response.end('ok') : socket.destroy();

  it('is replaced, and each try is announced', async () => {
    const { get, requests } = await serve(resetting(2));
    let sends = 0;

    expect(await get('/api', { onSend: () => sends++ })).toBe('ok');
    expect(requests).toHaveLength(3);
    expect(sends).toBe(3);
  });

  it('is replaced ten times', async () => {
    const { get, requests } = await serve(resetting(Infinity));

    await expect(get()).rejects.toMatchObject({ kind: 'unreachable' });
    expect(requests).toHaveLength(11);
  });

  /** A server that resets every request but `/up`. Pauses end at once. */
  async function serveOnlyUp() {
    const pause = vi.spyOn(timers, 'setTimeout').mockResolvedValue(undefined);
    syncBuiltinESMExports();
    onTestFinished(() => {
      pause.mockRestore();
      syncBuiltinESMExports();
    });
    const { get } = await serve(({ socket, url }, response) =>
      url === '/up' ? response.end('ok') : socket.destroy(),
    );
    const pausesOfFailure = async (options?: GetOptions) => {
      pause.mockClear();
      await expect(get('/api', options)).rejects.toMatchObject({ kind: 'unreachable' });
      return pause.mock.calls.map(([ms]) => ms);
    };

    return { get, pausesOfFailure };
  }

  it('is replaced after a second only while the server seems to be up', async () => {
    const { get, pausesOfFailure } = await serveOnlyUp();

    expect(await pausesOfFailure()).toEqual(Array(10).fill(100));
    await get('/up');
    expect(await pausesOfFailure()).toEqual(Array(10).fill(1000));
    expect(await pausesOfFailure()).toEqual(Array(10).fill(100));
  });

  it.each([
    [60_000, 1000],
    [5000, 250],
    [1900, 100],
  ])('with a timeout of %i ms is replaced after %i ms', async (silenceMs, pauseMs) => {
    const { get, pausesOfFailure } = await serveOnlyUp();
    await get('/up');
    expect(await pausesOfFailure({ silenceMs })).toEqual(Array(10).fill(pauseMs));
  });

  it.each([{ noRetries: true }, { connection: 0 }])('fails a request with %j', async (options) => {
    const { get } = await serve(resetting(1));
    await expect(get('/api', options)).rejects.toThrow('the connection was closed');
  });

  it('is not replaced once the reply has begun', async () => {
    const { get, requests } = await serve(({ socket }, response) =>
      response.write('{"items":[{}', () => socket.destroy()),
    );

    await expect(get()).rejects.toThrow('the connection was closed');
    expect(requests).toHaveLength(1);
  });
});

describe('a gateway with only HTTP/2 is handed to kubectl', () => {
  it('if it answers 403 without ALPN', async () => {
    const cert = readFileSync(certificates.serverCert);
    const key = readFileSync(certificates.serverKey);
    const get = open(`https://127.0.0.1:${await listen(createSecureServer({ cert, key }))}`);
    await expect(get()).rejects.toThrow(/ALPN Protocol.*, and kubectl/);
  });

  it.each([426, 464, 505])('if it answers %i', async (status) => {
    const { get } = await serve((_, response) => response.writeHead(status).end());
    await expect(get()).rejects.toThrow(new RegExp(`${status}.*, and kubectl`));
  });

  it.each([400, 403, 502])('and one that answers %i is not', async (status) => {
    const { get } = await serve((_, response) => response.writeHead(status).end());
    await expect(get()).rejects.toMatchObject({ status });
  });
});

describe('a gateway that serves HTTP/1.1 needs no kubectl', () => {
  it('if it lists only h2 in ALPN', async () => {
    const cert = readFileSync(certificates.serverCert);
    const key = readFileSync(certificates.serverKey);
    const server = createServer({ cert, key, ALPNProtocols: ['h2'] }, (_, response) =>
      response.end('ok'),
    );
    expect(await open(`https://127.0.0.1:${await listen(server)}`)()).toBe('ok');
  });

  it.each([426, 464, 505])('if it answers %i for one path', async (status) => {
    const { get } = await serve(({ url }, response) =>
      response.writeHead(url === '/api' ? 200 : status).end('ok'),
    );
    expect(await get('/api')).toBe('ok');
    await expect(get('/metrics')).rejects.toMatchObject({ status });
  });

  it.each([
    [403, '{"reason":"Forbidden","message":"ALPN-test is forbidden"}'],
    [400, 'ALPN'],
  ])('if a %i only mentions ALPN', async (status, body) => {
    const { get } = await serve((_, response) => response.writeHead(status).end(body));
    await expect(get()).rejects.toMatchObject({ status });
  });
});
