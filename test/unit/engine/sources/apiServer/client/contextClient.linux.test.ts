/** Both transports of a context, with a fake API server, credential plugin and kubectl. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { createServer, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { connect, createServer as createTcpServer, type Socket } from 'node:net';
import { delimiter, dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { TLSSocket } from 'node:tls';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  ContextClient,
  findContexts,
  type ClientOptions,
} from '#engine/sources/apiServer/client/contextClient';
import { openContextSource } from '#engine/sources/apiServer/apiServerSource';
import { Deadline } from '#engine/sources/apiServer/client/deadline';
import type { GetOptions } from '#engine/sources/apiServer/client/kubectl';
import {
  KubeconfigChangedError,
  LoginCancelledError,
} from '#engine/sources/apiServer/client/errors';
import type { ShowLogin } from '#engine/sources/apiServer/client/loginWait';
import { systemClock } from '#common/time/clock';
import { isOutage } from '#lsp/connections/contextConnection';
import {
  kubeconfigText,
  listen,
  startFakeApiServer,
  type Handler,
} from '#test/apiServer/fakeApiServer';
import { CONFIG_VIEW } from '#test/apiServer/fakeKubectl';
import { makeCertificates } from '#test/network/certificates';
import { tempFolder } from '#test/tempFolder';
import { waitFor } from '#test/waitFor';

let home = '';
beforeEach(() => {
  home = tempFolder();
});

function write(name: string, content: string): string {
  const path = join(home, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content, { mode: 0o755 });
  return path;
}

const useConfig = (cluster: object, user?: object) =>
  write('.kube/config', kubeconfigText(cluster, user));

/** Returns the arguments of each run so far. */
function script(name: string, body: string): () => string[] {
  const log = `${write(name, `#!/bin/sh\necho "$*" >> "$0.log"\n${body}\n`)}.log`;
  return () => (existsSync(log) ? readFileSync(log, 'utf8').split('\n').slice(0, -1) : []);
}

const kubectl = (server = 'https://cluster.test', version = 'v1.34.0') =>
  script(
    'bin/kubectl',
    `case "$1 $2" in
'config view') printf 'server=${server}' ;;
'config current-context') echo k3s ;;
'config get-contexts') echo k3s ;;
version*) echo '{"clientVersion": {"gitVersion": "${version}"}}' ;;
*) printf 'kubectl %s KUBERC=%s' "$*" "$KUBERC" ;;
esac`,
  );

const limit = (value: number) => ({ value, text: `${value}`, advice: 'Raise it' });
const options = (change: Partial<ClientOptions> = {}): ClientOptions => ({
  clock: manualClock(),
  signal: new AbortController().signal,
  stdin: 'ignore',
  canPrompt: false,
  timeout: limit(0),
  byteBudget: limit(1e6),
  ...change,
  env: { HOME: home, PATH: join(home, 'bin'), ...change.env },
});

/** Moves only when a test advances it, so that a busy machine cannot end a pause between logins. */
function manualClock() {
  const clock = { ms: Date.UTC(2020, 0), now: () => clock.ms, monotonic: () => clock.ms };
  return clock;
}

function connectTo(context: string, all: ClientOptions): ContextClient {
  const client = new ContextClient(context, all);
  onTestFinished(() => {
    client.close();
  });
  return client;
}

function open(change?: Partial<ClientOptions>, context = 'prod') {
  const client = connectTo(context, options(change));
  return (path = '/api', how: GetOptions = {}) => text(client.get(path, how));
}

const echo: Handler = (request, response) => response.end(request.url);

async function serve(handle = echo) {
  const server = await startFakeApiServer(handle);
  useConfig({ server: server.url });
  return server;
}

describe('a direct read', () => {
  it('keeps the path of the URL, and sends GETs over one connection', async () => {
    const { url, requests, sockets } = await startFakeApiServer(echo);
    useConfig({ server: `${url}/clusters/prod/` });
    const get = open();
    expect(await get('/api?limit=1')).toBe('/clusters/prod/api?limit=1');
    expect(await get('/metrics')).toBe('/clusters/prod/metrics');
    expect(requests.map(({ method }) => method)).toEqual(['GET', 'GET']);
    expect(sockets.size).toBe(1);
    await get('/metrics', { connection: 1 });
    expect(sockets.size).toBe(2);
  });

  it('sends no credentials over http://', async () => {
    const { url, requests } = await startFakeApiServer(echo);
    useConfig({ server: url }, { token: 'secret' });
    await open()();
    expect(requests[0]?.headers).not.toHaveProperty('authorization');
  });

  it('unpacks gzip, and counts the unpacked bytes against the budget', async () => {
    const { requests } = await serve((_, response) =>
      response.setHeader('Content-Encoding', 'gzip').end(gzipSync('é'.repeat(500))),
    );
    expect(await open({ byteBudget: limit(1000) })()).toBe('é'.repeat(500));
    expect(requests[0]?.headers['accept-encoding']).toBe('gzip');
    await expect(open({ byteBudget: limit(999) })()).rejects.toThrow('more than 999. Raise it');
  });

  it('throws the fields of a Status', async () => {
    const status = { reason: 'Expired', message: 'too\x1b old', metadata: { continue: 'next' } };
    await serve((_, response) => response.writeHead(410).end(JSON.stringify(status)));
    await expect(open()('/api/v1/pods?continue=old')).rejects.toMatchObject({
      message: 'cannot read /api/v1/pods in context prod: 410 Expired: too\\x1b old',
      status: 410,
      reason: 'Expired',
      upstream: 'too\\x1b old',
      continueToken: 'next',
    });
  });

  it("passes on the server's warnings as text", async () => {
    const hidden = Buffer.from('299 - "é\x9b2J"').toString('latin1');
    const Warning = ['299 - "a, \\"b\\"", 299 proxy "c"', '110 - "stale"', hidden];
    await serve((_, response) => response.writeHead(200, { Warning }).end());
    const warnings: string[] = [];
    await open({ onWarning: (each) => warnings.push(each) })();
    expect(warnings).toEqual(['a, "b"', 'c', 'é\\x9b2J']);
  });

  it('obeys Retry-After ten times', async () => {
    const { requests } = await serve((_, response, count) =>
      response.writeHead(count === 13 ? 200 : 429, { 'Retry-After': '0' }).end('done'),
    );
    const get = open();
    await expect(get()).rejects.toMatchObject({ status: 429 });
    expect(requests).toHaveLength(11);
    expect(await get()).toBe('done');
  });

  it('sends a request with noRetries once', async () => {
    const { requests } = await serve((_, response) =>
      response.writeHead(429, { 'Retry-After': '0' }).end(),
    );
    await expect(open()('/api', { noRetries: true })).rejects.toMatchObject({ status: 429 });
    expect(requests).toHaveLength(1);
  });

  it('connects again if the server closes the idle connection', async () => {
    await serve((request, response, count) =>
      count === 2 ? request.socket.destroy() : response.end('ok'),
    );
    const get = open();
    expect([await get(), await get()]).toEqual(['ok', 'ok']);
  });

  it.each([{}, { 'Content-Encoding': 'gzip' }])('fails if a reply breaks off: %j', async (head) => {
    await serve((request, response) =>
      response.writeHead(200, head).write(gzipSync('{}'), () => request.socket.destroy()),
    );
    await expect(open()()).rejects.toThrow('the connection was closed');
  });

  it.each<[string, Handler]>([
    ['before its headers', () => undefined],
    ['in its body', (_, response) => response.write('{"items":')],
  ])('times out if the reply stalls %s', async (_, handle) => {
    await serve((request, response, count) =>
      (count === 1 ? echo : handle)(request, response, count),
    );
    // On a busy machine, even the first login can take the whole time.
    const changing = { ...options() };
    const { get } = connectTo('prod', changing);
    await text(get('/api'));

    changing.timeout = limit(100);
    await expect(text(get('/api'))).rejects.toThrow(
      'reading /api in context prod stood still for 100. Raise it',
    );
  });

  it('closes the connection when it is cancelled', async () => {
    const { requests } = await serve(() => undefined);
    const stop = new AbortController();
    const reply = open({ signal: stop.signal })();
    const { socket } = await waitFor(() => requests[0]);
    stop.abort(new Error('stopped'));
    await expect(reply).rejects.toThrow('stopped');
    await waitFor(() => socket.destroyed);
  });
});

describe('a long-lived client', () => {
  it('cancels one request, and finishes the others', async () => {
    const waiting: ServerResponse[] = [];
    await serve((_, response, count) => (count > 2 ? response.end('c') : waiting.push(response)));
    const get = open();
    const stop = new AbortController();
    const [first, second] = [get('/a', { signal: stop.signal }), get('/b')];
    await waitFor(() => waiting.length === 2);
    stop.abort(new Error('stopped'));
    await expect(first).rejects.toThrow('stopped');
    for (const response of waiting) response.end('b');
    expect([await second, await get('/c')]).toEqual(['b', 'c']);
  });

  it('sends an Accept header for one request', async () => {
    await serve(({ headers }, response) => response.end(headers.accept));
    const get = open();
    expect([await get('/a', { accept: 'a/b' }), await get()]).toEqual([
      'a/b',
      'application/json, */*',
    ]);
  });

  it('reads its limits for each request', async () => {
    await serve(({ url }, response) => url !== '/stall' && response.end('12345'));
    const changing = { ...options(), byteBudget: limit(4) };
    const { get } = connectTo('prod', changing);
    await expect(text(get('/api'))).rejects.toMatchObject({ kind: 'overBudget' });
    changing.byteBudget = limit(5);
    expect(await text(get('/api'))).toBe('12345');
    changing.timeout = limit(20);
    await expect(text(get('/stall'))).rejects.toMatchObject({ kind: 'timeout' });
  });

  it('reads again after the server was unreachable', async () => {
    await serve(({ socket }, response, count) =>
      count === 1 ? socket.destroy() : response.end('ok'),
    );
    const get = open();
    await expect(get('/api', { noRetries: true })).rejects.toMatchObject({ kind: 'unreachable' });
    expect(await get()).toBe('ok');
  });

  it.each([
    [{}, 900, 1],
    [{}, 1100, 2],
    [{ connection: 0 }, 60_000, 1],
    [{ connection: 0 }, 91_000, 2],
  ])('with %j and after a sleep of %i ms, uses %i connections', async (how, sleepMs, count) => {
    const { sockets, requests } = await serve();
    let now = Date.UTC(2020, 0);
    const get = open({ clock: { now: () => now, monotonic: () => 0 } });
    await get();
    now += sleepMs;
    await get('/api', how);
    expect([sockets.size, requests.length]).toEqual([count, 2]);
  });

  it('replaces only its own connection after a pause, and goes by its own last answer', async () => {
    const { requests } = await serve();
    const clock = manualClock();
    const get = open({ clock });
    for (const pauseMs of [0, 60_000]) {
      clock.ms += pauseMs;
      await get();
      await get('/metrics', { connection: 10 });
    }
    for (const pauseMs of [60_000, 60_000]) {
      clock.ms += pauseMs;
      await get();
    }
    await get('/metrics', { connection: 10 });
    const [first, second, third] = requests.filter(({ url }) => url === '/metrics');
    expect(second?.socket).toBe(first?.socket);
    expect(third?.socket).not.toBe(first?.socket);
  });

  it('ends the connections of all numbers when it is closed', async () => {
    const { sockets } = await serve();
    const client = connectTo('prod', options());
    for (const connection of [0, 1]) await text(client.get('/api', { connection }));
    client.close();
    await expect.poll(() => [...sockets].map(({ closed }) => closed)).toEqual([true, true]);
  });

  it('keeps the connection after a slow reply, and after a refusal', async () => {
    const { sockets } = await serve(({ url }, response) =>
      response.writeHead(url === '/refused' ? 403 : 200).end('body'),
    );
    const clock = manualClock();
    const get = open({ clock });
    await expect(get('/refused')).rejects.toMatchObject({ status: 403 });
    await get('/slow', { onReply: () => (clock.ms += 5000) });
    await get();
    expect(sockets.size).toBe(1);
  });

  it('reports the size of a reply only if it is announced and not packed', async () => {
    await serve(({ url }, response) => {
      if (url === '/chunked') response.write('abc');
      if (url === '/gzip') response.setHeader('Content-Encoding', 'gzip');
      response.end(url === '/gzip' ? gzipSync('abc') : 'abc');
    });
    const get = open();
    const sizes: unknown[] = [];
    for (const path of ['/plain', '/chunked', '/gzip']) {
      await get(path, { onReply: (size) => sizes.push(size) });
    }
    expect(sizes).toEqual([3, undefined, undefined]);
  });

  it('ends its requests when it is closed', async () => {
    const { requests } = await serve(() => undefined);
    const client = connectTo('prod', options());
    const reply = text(client.get('/api'));
    await waitFor(() => requests[0]);
    client.close();
    await expect(reply).rejects.toMatchObject({ name: 'AbortError' });
    await expect(text(client.get('/api'))).rejects.toMatchObject({ name: 'AbortError' });
    expect(requests).toHaveLength(1);
  });
});

describe('a timeout of 10 minutes', () => {
  const MINUTE = 60_000;

  /** The test writes the replies, and moves the time. */
  async function slowServer(isTotal = false) {
    const responses = new Map<string | undefined, ServerResponse>();
    const { requests } = await serve(({ url }, response) => responses.set(url, response));
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
    onTestFinished(() => void vi.useRealTimers());
    const clock = manualClock();
    const timeout = { ...limit(10 * MINUTE), isTotal };
    const client = connectTo('prod', options({ clock, timeout }));
    const start = async (path: string, how: GetOptions = {}) => {
      const seen = { hasHeaders: false, length: 0 };
      const onReply = (): void => void (seen.hasHeaders = true);
      const read = async (): Promise<string> => {
        for await (const piece of client.get(path, { ...how, onReply })) {
          seen.length += piece.length;
        }
        return 'complete';
      };
      const outcome = read().catch((error: unknown) => (error as Error).message);
      const response = await waitFor(() => responses.get(path));
      const send = async (length: number): Promise<void> => {
        const wanted = seen.length + length;
        response.write('x'.repeat(length));
        await Promise.race([outcome, waitFor(() => seen.hasHeaders && seen.length === wanted)]);
      };
      return { send, outcome, end: () => (response.end(), outcome) };
    };
    const pass = (minutes: number): void => {
      clock.ms += minutes * MINUTE;
      vi.advanceTimersByTime(minutes * MINUTE);
    };
    return { start, pass, requests };
  }

  it('does not end a reply whose headers and body keep arriving', async () => {
    const { start, pass } = await slowServer();
    const reply = await start('/pods');
    for (const length of [0, 4096, 4096, 4096]) {
      pass(6);
      await reply.send(length);
    }
    expect(await reply.end()).toBe('complete');
  });

  it.each([
    [1, /stood still/],
    [2048, /^complete$/],
  ])('needs 4 kB within the timeout: %d bytes every 4 minutes', async (length, outcome) => {
    const { start, pass } = await slowServer();
    const reply = await start('/pods');
    await reply.send(4096);
    for (let i = 0; i < 4; i++) {
      pass(4);
      await reply.send(length);
    }
    expect(await reply.end()).toMatch(outcome);
  });

  it('names the 429s if the time ends between the retries', async () => {
    const { pass } = await slowServer();
    const server = await serve((_, response, count) =>
      count < 3 ? response.writeHead(429, { 'Retry-After': '0' }).end('busy') : undefined,
    );
    const reply = open({ timeout: { ...limit(MINUTE), text: '60 s' } })();
    const failed = expect(reply).rejects.toMatchObject({
      status: 429,
      message:
        'cannot read /api in context prod: 429 Too Many Requests: busy (refused 2 times in 60 s)',
    });
    await waitFor(() => server.requests[2]);
    pass(1);
    await failed;
  });

  it('does not blame a 429 for a later reply that stalls', async () => {
    const { pass } = await slowServer();
    await serve((_, response, count) =>
      count === 1 ? response.writeHead(429, { 'Retry-After': '0' }).end() : response.write('{'),
    );
    let hasBegun = false;
    const reply = open({ timeout: limit(MINUTE) })('/api', { onReply: () => (hasBegun = true) });
    const failed = expect(reply).rejects.toThrow('stood still');
    await waitFor(() => hasBegun);
    pass(1);
    await failed;
  });

  it('ends a reply that stops arriving, and does not send the request again', async () => {
    const { start, pass, requests } = await slowServer();
    await (await start('/first')).end();
    const reply = await start('/pods');
    await reply.send(10);
    pass(10);
    expect(await reply.outcome).toMatch(/^reading \/pods in context prod stood still for/);
    expect(requests).toHaveLength(2);
  });

  it('ends a reply that keeps arriving if it limits the whole request', async () => {
    const { start, pass } = await slowServer(true);
    const reply = await start('/pods');
    pass(6);
    await reply.send(4096);
    pass(6);
    expect(await reply.end()).toMatch(/did not finish in/);
  });

  it.each<[string, number, GetOptions, RegExp]>([
    ['does not count the wait behind a large reply', 100_000, {}, /^complete$/],
    ['counts the wait beside a small reply', 10_000, {}, /stood still/],
    ['counts the wait beside a busy watch', 100_000, { onStream: () => undefined }, /stood still/],
  ])('%s', async (_, length, how, outcome) => {
    const { start, pass } = await slowServer();
    const [other, waiting] = [await start('/pods', how), await start('/version')];
    pass(6);
    await other.send(length);
    pass(6);
    expect(await waiting.end()).toMatch(outcome);
  });

  it('does not return to a watch when an event arrives', async () => {
    const { start, pass } = await slowServer();
    const watch = await start('/pods', { onStream: () => undefined });
    await watch.send(10);
    pass(60);
    expect(await watch.end()).toBe('complete');
  });

  it('gives way to the shorter silence of one request', async () => {
    const { start, pass } = await slowServer(true);
    const ping = await start('/version', { silenceMs: 2 * MINUTE });
    pass(2);
    expect(await ping.end()).toMatch(/stood still for 120 s/);
  });
});

it('does not count paused time against a deadline', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const clock = { ...systemClock, monotonic: () => Date.now() };
  const deadline = new Deadline(100, new AbortController().signal, clock);
  vi.advanceTimersByTime(60);
  deadline.pause();
  vi.advanceTimersByTime(1000);
  deadline.resume();
  vi.advanceTimersByTime(39);
  expect(deadline.hasExpired).toBe(false);
  vi.advanceTimersByTime(1);
  expect(deadline.signal.aborted).toBe(true);
});

describe('the kubeconfig', () => {
  it('skips missing files of KUBECONFIG, and lets the first file win', async () => {
    const { url } = await startFakeApiServer(echo);
    const files = ['a', 'b'].map((name) =>
      write(name, kubeconfigText({ server: `${url}/${name}` })),
    );
    const env = { KUBECONFIG: [join(home, 'missing'), ...files].join(delimiter) };
    expect(await open({ env }, '.')()).toBe('/a/api');
    expect(await open({ env, kubeconfig: files[1] })()).toBe('/b/api');
  });

  it('asks kubectl for the contexts only if it has none', async () => {
    const calls = kubectl();
    expect(await findContexts(options())).toEqual({ names: ['k3s'], current: 'k3s' });
    useConfig({ server: 'https://cluster.test' });
    expect(await findContexts(options())).toEqual({ names: ['prod'], current: 'prod' });
    expect(calls()).toHaveLength(2);
  });

  it('gives no contexts and no error if it is missing and kubectl is missing or fails', async () => {
    const onStderr = vi.fn();
    expect(await findContexts(options())).toEqual({ names: [], current: '' });
    script('bin/kubectl', 'echo "permission denied" >&2; exit 1');
    expect(await findContexts(options({ onStderr }))).toEqual({ names: [], current: '' });
    expect(onStderr).not.toHaveBeenCalled();
  });

  it('fails with a config error if the file is broken', async () => {
    write('.kube/config', 'contexts: [');
    await expect(findContexts(options())).rejects.toMatchObject({ kind: 'config' });
  });

  it('finds a context that was added after a request failed', async () => {
    const get = open();
    await expect(get()).rejects.toMatchObject({ kind: 'config' });
    await serve();
    expect(await get()).toBe('/api');
  });

  it('keeps the context that was current at the first request', async () => {
    const { url } = await serve();
    const client = connectTo('.', options());
    await text(client.get('/api'));
    useConfig({ server: `${url}/other` });
    expect([await text(client.get('/api')), client.name, client.server]).toEqual([
      '/api',
      'prod',
      url,
    ]);
  });

  it.each(['prod', '.'])('has no default server for %s', async (context) => {
    await expect(open({}, context)()).rejects.toThrow('found no kubeconfig');
  });

  it('does not quote a broken file', async () => {
    write('.kube/config', 'users: [token: "hunter2');
    await expect(open()()).rejects.toThrow(
      /^\S+ cannot be read as a kubeconfig \(line 1\), and kubectl was/,
    );
  });
});

describe('kubectl', () => {
  it.each([
    ['https://gateway.test/clusters/a/', 'v1.33.4+k3s1', '/clusters/a/api'],
    ['https://gateway.test/clusters/a', 'v1.34.0', '/api'],
    ['https://gateway.test:6443/', 'unknown', '/api'],
  ])('reads %s with %s as %s, without kuberc', async (server, version, path) => {
    kubectl(server, version);
    expect(await open({}, '.')()).toBe(`kubectl --context=k3s get --raw ${path} KUBERC=off`);
  });

  it.each([
    ['https://gateway.test/clusters/a', 'may drop it and read another cluster'],
    ['', 'context prod names no server'],
  ])('sends nothing that may reach another cluster than "%s"', async (server, message) => {
    const calls = kubectl(server, 'unknown');
    await expect(open()()).rejects.toThrow(message);
    expect(calls().join()).not.toContain('--raw');
  });

  it('gets the file of --kubeconfig', async () => {
    kubectl();
    const kubeconfig = write('empty', '');
    expect(await open({ kubeconfig })()).toContain(`--kubeconfig=${kubeconfig}`);
  });

  it('looks up the name and the URL once for concurrent requests', async () => {
    const calls = kubectl('https://ann:hunter2@cluster.test:6443');
    const client = connectTo('.', options());
    await Promise.all([text(client.get('/a')), text(client.get('/b'))]);
    expect([client.name, client.server]).toEqual(['k3s', 'https://cluster.test:6443']);
    expect(calls().filter((call) => call.startsWith('config'))).toHaveLength(2);
  });

  it.each([
    ['The connection to the server a.test was refused', 'unreachable'],
    ['Unable to connect to the server: getting credentials: exec: failed', 'login'],
    ['Error in configuration: context was not found', 'config'],
    ['something else', 'other'],
  ])('gives "%s" the kind %s', async (line, kind) => {
    script('bin/kubectl', `${CONFIG_VIEW}\necho "${line}" >&2; exit 1`);
    const message = `kubectl could not read /api in context prod: ${line}`;
    await expect(open()()).rejects.toMatchObject({ kind, message });
  });

  it('keeps the cause of a failure, although empty lines follow it', async () => {
    script('bin/kubectl', `${CONFIG_VIEW}\nprintf 'No session.\\nLog in\\n\\n\\n' >&2; exit 1`);
    const message = 'kubectl could not read /api in context prod: No session. Log in';
    await expect(open()()).rejects.toMatchObject({ message });
  });

  it('names a missing credential plugin, although advice follows the error', async () => {
    const cause =
      'Unable to connect to the server: getting credentials: exec: executable sso not found';
    const lines = [cause, '', 'It is not installed.', '', 'To learn more, see:', 'the manual'];
    script('bin/kubectl', `${CONFIG_VIEW}\necho "${lines.join('\n')}" >&2; exit 1`);
    const message = `kubectl could not read /api in context prod: ${cause}. To learn more, see: the manual`;
    await expect(open()()).rejects.toMatchObject({ kind: 'login', message });
  });

  it('shows an error without the password of a URL', async () => {
    const line = 'error: invalid proxy-url ftp://ann:hunter2@proxy.test/a@b';
    script('bin/kubectl', `${CONFIG_VIEW}\necho "${line}" >&2; exit 1`);
    const lines: string[] = [];
    const get = open({ onStderr: (each) => lines.push(each) });
    await expect(get()).rejects.toThrow('kubectl could not read');
    expect(lines).toEqual(['error: invalid proxy-url ftp://***@proxy.test/a@b']);
  });

  it("passes on the server's warnings apart from its other lines", async () => {
    script('bin/kubectl', `${CONFIG_VIEW}\necho 'Warning: old\nother' >&2; exit 1`);
    const [warnings, lines]: [string[], string[]] = [[], []];
    const get = open({ onWarning: (it) => warnings.push(it), onStderr: (it) => lines.push(it) });
    await expect(get()).rejects.toThrow('kubectl could not read');
    expect([warnings, lines]).toEqual([['old'], ['other']]);
  });

  it('throws the status that it prints', async () => {
    script('bin/kubectl', 'echo "Error from server (Expired): too old" >&2; exit 1');
    await expect(open()()).rejects.toMatchObject({ status: 410, upstream: 'too old' });
  });

  const exec = { apiVersion: 'client.authentication.k8s.io/v1', command: 'login' };
  it.each([
    ['an auth-provider', { 'auth-provider': { name: 'oidc' } }],
    ['an unknown field of its user', { 'only-for-kubectl': true }],
    ['a plugin that does not start', { exec }],
  ])('reads a context with %s', async (_, user) => {
    kubectl();
    useConfig({ server: (await startFakeApiServer(echo)).url.replace('http', 'https') }, user);
    expect(await open()()).toMatch(/^kubectl /);
  });

  it('decides whether a plugin may run if kuberc has a policy', async () => {
    kubectl();
    const logins = script('bin/login', '');
    useConfig({ server: (await startFakeApiServer(echo)).url.replace('http', 'https') }, { exec });
    write('.kube/kuberc', 'kind: Preference\ncredentialPluginPolicy: DenyAll\n');
    expect(await open()()).toMatch(/ KUBERC=$/);
    expect(logins()).toEqual([]);
  });
});

describe('over TLS', () => {
  const certificates = makeCertificates();
  afterAll(() => {
    certificates.remove();
  });

  const whoAmI: Handler = ({ headers, socket }, response) =>
    response.end(
      socket instanceof TLSSocket && socket.authorized
        ? 'certificate'
        : (headers.authorization ?? 'nobody'),
    );

  async function serveTls(user: object, handle = whoAmI, cluster: object = {}) {
    const server = await startFakeApiServer(handle, certificates);
    useConfig({ server: server.url, 'certificate-authority': certificates.ca, ...cluster }, user);
    return server;
  }

  const exec = { apiVersion: 'client.authentication.k8s.io/v1', command: './login' };
  const plugin = (status: object, before = '') =>
    script('.kube/login', `${before}\nprintf %s '${JSON.stringify({ status })}'`);

  it.each([
    [{}, 'nobody'],
    [{ token: 'abc', exec }, 'Bearer abc'],
    [{ tokenFile: 'token' }, 'Bearer from-file'],
    [{ username: 'a', password: 'b' }, 'Basic YTpi'],
    [
      { 'client-certificate': certificates.clientCert, 'client-key': certificates.clientKey },
      'certificate',
    ],
  ])('logs in, case %#', async (user, who) => {
    write('.kube/token', 'from-file\n');
    const { requests } = await serveTls(user);
    expect(await open()()).toBe(who);
    expect(requests[0]?.headers).not.toHaveProperty('impersonate-user');
  });

  it.each([
    ['has a line break', { token: 'abc\n' }],
    [
      'does not belong',
      { 'client-certificate': certificates.clientCert, 'client-key': certificates.serverKey },
    ],
  ])('says that a credential %s', async (why, user) => {
    await serveTls(user);
    const reply = open()();
    await expect(reply).rejects.toThrow(why);
    await expect(reply).rejects.toMatchObject({ kind: 'login' });
  });

  it.each(['ann', 'Zoé', 'Łucja'])('impersonates %s, in UTF-8', async (as) => {
    const { requests } = await serveTls({ token: 'abc', as });
    await open()();
    const sent = String(requests[0]?.headers['impersonate-user']);
    expect(Buffer.from(sent, 'latin1').toString()).toBe(as);
  });

  it('accepts a plugin that prints YAML', async () => {
    const yaml = 'status:\\n  token: abc\\n  expirationTimestamp: 2001-01-01T00:00:00Z\\n';
    const logins = script('.kube/login', `printf '${yaml}'`);
    await serveTls({ exec });
    const get = open();
    expect([await get(), await get()]).toEqual(['Bearer abc', 'Bearer abc']);
    expect(logins()).toHaveLength(2);
  });

  it.each([{ 'certificate-authority': certificates.wrongCa }, { 'tls-server-name': 'other.test' }])(
    'sends nothing to a server that it cannot verify, case %#',
    async (cluster) => {
      const { requests } = await serveTls({ token: 'abc' }, whoAmI, cluster);
      await expect(open()()).rejects.toThrow(/cert.*, and kubectl was not found/);
      expect(requests).toEqual([]);
    },
  );

  it('points to the certificate authority if it does not know the signer', async () => {
    await serveTls({}, whoAmI, { 'certificate-authority': certificates.wrongCa });
    await expect(open()()).rejects.toThrow("(check the cluster's certificate-authority)");
  });

  it('runs a plugin once, on the first read, and shows its prompt', async () => {
    const logins = plugin({ token: 'abc' }, 'printf "$GREETING $KUBERNETES_EXEC_INFO" >&2');
    const env = [{ name: 'GREETING', value: 'Code?' }];
    const { url, sockets } = await serveTls({
      exec: { ...exec, args: ['-x'], env, provideClusterInfo: true, interactiveMode: 'Always' },
    });
    let stderr = '';
    const get = open({ canPrompt: true, onStderr: (line) => (stderr += line) });
    expect(logins()).toEqual([]);
    expect([await get(), await get()]).toEqual(['Bearer abc', 'Bearer abc']);
    expect([logins(), sockets.size]).toEqual([['-x'], 1]);
    const ca = readFileSync(certificates.ca, 'base64');
    expect(JSON.parse(stderr.replace('Code? ', ''))).toEqual({
      kind: 'ExecCredential',
      apiVersion: exec.apiVersion,
      spec: { interactive: true, cluster: { server: url, 'certificate-authority-data': ca } },
    });
  });

  it("uses a plugin's certificate, and renews it when it has expired", async () => {
    const logins = plugin({
      clientCertificateData: readFileSync(certificates.clientCert, 'utf8'),
      clientKeyData: readFileSync(certificates.clientKey, 'utf8'),
      expirationTimestamp: '2001-01-01T00:00:00Z',
    });
    await serveTls({ exec });
    const get = open();
    expect([await get(), await get()]).toEqual(['certificate', 'certificate']);
    expect(logins()).toHaveLength(2);
  });

  it('logs in again once if the server stops accepting a token', async () => {
    const logins = plugin({ token: 'abc' });
    await serveTls({ exec }, (_, response, count) =>
      response.writeHead(count === 1 ? 200 : 401).end(),
    );
    const get = open();
    await get();
    await expect(get()).rejects.toMatchObject({ status: 401 });
    expect(logins()).toHaveLength(2);
  });

  it.each([
    ['echo "session expired" >&2; exit 1', /login failed: session expired$/],
    ['echo "a: [hunter2"; exit', /login printed no token and no certificate$/],
    ['echo hunter2; exit', /login printed no token and no certificate$/],
  ])('repeats a login that failed only after a pause: %s', async (before, message) => {
    const logins = plugin({}, before);
    await serveTls({ exec });
    const clock = manualClock();
    const get = open({ clock });
    await Promise.all([get(), get()].map((reply) => expect(reply).rejects.toThrow(message)));
    await expect(get()).rejects.toThrow(message);
    await expect(get()).rejects.toMatchObject({ kind: 'login' });
    expect(logins()).toHaveLength(1);
    plugin({ token: 'abc' });
    clock.ms += 3000;
    expect(await get()).toBe('Bearer abc');
  });

  it('continues a login when the request that started it is cancelled', async () => {
    const logins = plugin({ token: 'abc' }, 'until [ -e "$HOME/go" ]; do /bin/sleep 0.01; done');
    await serveTls({ exec });
    const get = open();
    const stop = new AbortController();
    const [first, second] = [get('/a', { signal: stop.signal }), get('/b')];
    await waitFor(() => logins().length === 1);
    stop.abort(new Error('stopped'));
    await expect(first).rejects.toThrow('stopped');
    write('go', '');
    expect([await second, logins().length]).toEqual(['Bearer abc', 1]);
  });

  it('stops a login that nobody waits for, and starts another for the next request', async () => {
    const logins = plugin(
      { token: 'abc' },
      '[ -e "$HOME/go" ] || { echo waiting >&2; exec /bin/sleep 600; }',
    );
    await serveTls({ exec });
    const stop = new AbortController();
    const get = open({
      onStderr: () => {
        stop.abort(new Error('stopped'));
      },
    });
    await expect(get('/a', { signal: stop.signal })).rejects.toThrow('stopped');
    write('go', '');
    expect([await get(), logins().length]).toEqual(['Bearer abc', 2]);
  });

  it('logs in once for all requests that get a 401 together', async () => {
    const logins = plugin({ token: 'old' });
    await serveTls({ exec }, ({ headers }, response, count) =>
      response.writeHead(count === 1 || headers.authorization === 'Bearer new' ? 200 : 401).end(),
    );
    const get = open();
    await get();
    plugin({ token: 'new' });
    await Promise.all([get(), get(), get()]);
    expect(logins()).toHaveLength(2);
  });

  it('reads a token file again after a minute', async () => {
    write('.kube/token', 'old');
    await serveTls({ tokenFile: 'token' });
    const clock = manualClock();
    const get = open({ clock });
    await get();
    write('.kube/token', 'new');
    expect(await get()).toBe('Bearer old');
    clock.ms += 60_000;
    expect(await get()).toBe('Bearer new');
  });

  it('does not fall back to a kubectl that has another server for the context', async () => {
    const calls = kubectl('https://other.test');
    const token = write('.kube/token', 'old');
    await serveTls({ tokenFile: 'token' });
    const clock = manualClock();
    const get = open({ clock });
    await get();
    rmSync(token);
    clock.ms += 60_000;
    await expect(get()).rejects.toThrow('kubectl has another server for it');
    expect(calls().join()).not.toContain('--raw');
  });

  it('replaces a token that the server never accepted', async () => {
    write('.kube/token', 'old');
    await serveTls({ tokenFile: 'token' }, ({ headers }, response) =>
      response.writeHead(headers.authorization === 'Bearer new' ? 200 : 401).end('ok'),
    );
    const clock = manualClock();
    const get = open({ clock });
    await expect(get()).rejects.toMatchObject({ status: 401, kind: 'login' });
    write('.kube/token', 'new');
    expect(await get()).toBe('ok');
  });

  describe('with a kubeconfig that changes', () => {
    const old = { token: 'old' };
    const renewed = { token: 'new' };
    const needsKubectl = { 'only-for-kubectl': true };
    const certificate = {
      'client-certificate': certificates.clientCert,
      'client-key': certificates.clientKey,
    };

    /** Accepts only the new token and the certificate. */
    async function start(user: object = old) {
      const { url, requests } = await startFakeApiServer(({ headers, socket }, response) => {
        if (
          headers.authorization === 'Bearer new' ||
          (socket instanceof TLSSocket && socket.authorized)
        ) {
          response.end('ok');
        } else if (headers.authorization) response.writeHead(401).end();
        else response.writeHead(403).end('User "system:anonymous" cannot get this');
      }, certificates);
      write('.kube/ca', readFileSync(certificates.ca, 'utf8'));
      const change = (next: object, cluster: object = {}) =>
        useConfig({ server: url, 'certificate-authority': 'ca', ...cluster }, next);
      const file = change(user);
      return {
        url,
        file,
        change,
        sent: () => requests.map(({ headers }) => headers.authorization),
      };
    }

    it.each<[string, object, object, GetOptions?]>([
      ['a new token', old, renewed],
      ['a new token for a watch', old, renewed, { onStream: () => undefined }],
      ['a certificate after a refusal as anonymous', {}, certificate],
      ['a new plugin', old, { exec }],
      ['a repaired token', { token: 'a\nb' }, renewed],
    ])('uses %s at once', async (_, before, after, how = {}) => {
      plugin(renewed);
      const { change } = await start(before);
      const get = open();
      await expect(get()).rejects.toThrow('cannot read /api');
      change(after);
      expect(await get('/api', how)).toBe('ok');
    });

    it('retries only once, even if the credentials keep changing', async () => {
      write('.kube/token', '0');
      const { requests } = await serveTls({ tokenFile: 'token' }, (_, response, count) => {
        write('.kube/token', `${count}`);
        response.writeHead(401).end();
      });
      await expect(open()()).rejects.toMatchObject({ status: 401 });
      expect(requests).toHaveLength(2);
    });

    it('does not run a plugin again at once if its token was never accepted', async () => {
      const logins = plugin(old);
      await start({ exec });
      await expect(open()()).rejects.toMatchObject({ status: 401 });
      expect(logins()).toHaveLength(1);
    });

    it('sends no new token until the file has the first cluster again', async () => {
      const calls = kubectl();
      const { url, file, change, sent } = await start();
      const get = open();
      await expect(get()).rejects.toMatchObject({ status: 401 });
      for (const edit of [
        () => change(renewed, { server: `${url}/other` }),
        () => change(renewed, { 'proxy-url': url }),
        () => change(renewed, { 'tls-server-name': 'other.test' }),
        () => change(renewed, { 'insecure-skip-tls-verify': true }),
        () => [change(renewed), write('.kube/ca', readFileSync(certificates.wrongCa, 'utf8'))],
        () => change(renewed, { 'certificate-authority': undefined }),
        () => change(renewed, { server: `${url}/other`, 'certificate-authority': 'missing' }),
        () => writeFileSync(file, 'contexts: [{name: other}]'),
      ]) {
        edit();
        await expect(get()).rejects.toThrow(KubeconfigChangedError);
      }
      expect([sent(), calls()]).toEqual([['Bearer old', 'Bearer old'], []]);
      change(renewed, {
        'certificate-authority': undefined,
        'certificate-authority-data': readFileSync(certificates.ca, 'base64'),
        extensions: [{ name: 'info', extension: { updated: 'today' } }],
      });
      expect(await get()).toBe('ok');
    });

    it.each<[string, (file: string) => unknown]>([
      ['the file is missing', (file) => rmSync(file)],
      ['the file is empty', (file) => writeFileSync(file, '')],
      ['the file is half written', (file) => writeFileSync(file, 'contexts: [')],
      ["only the authority's file is missing", () => undefined],
    ])('keeps its last token while %s, and starts no new client', async (_, edit) => {
      write('.kube/token', 'new');
      const { file, sent } = await start({ tokenFile: 'token' });
      const clock = manualClock();
      const client = connectTo('prod', options({ clock }));
      const get = () => text(client.get('/api'));
      await get();
      const saved = [file, join(home, '.kube/ca')].map(
        (path) => [path, readFileSync(path)] as const,
      );
      write('.kube/token', 'other');
      rmSync(join(home, '.kube/ca'));
      edit(file);
      clock.ms += 60_000;
      expect(await get()).toBe('ok');
      expect(sent()).toEqual(['Bearer new', 'Bearer new']);
      await expect(open({ pinned: client.pinned })()).rejects.toThrow(KubeconfigChangedError);

      for (const [path, content] of saved) writeFileSync(path, content);
      clock.ms += 60_000;
      await expect(get()).rejects.toMatchObject({ status: 401 });
      expect(sent().at(-1)).toBe('Bearer other');
    });

    it('sends no token if the file goes missing before the first login', async () => {
      const { file, sent } = await start({ tokenFile: 'token' });
      const get = open();
      await expect(get()).rejects.toThrow();
      write('.kube/token', 'new');
      rmSync(file);
      await expect(get()).rejects.toThrow(KubeconfigChangedError);
      expect(sent()).toEqual([]);
    });

    it("renews the token of a Pod's service account while the file is missing", async () => {
      const path = 'var/run/secrets/kubernetes.io/serviceaccount/token';
      const { file } = await start({ tokenFile: write(path, 'old') });
      const get = open();
      await expect(get()).rejects.toMatchObject({ status: 401 });
      write(path, 'new');
      rmSync(file);
      expect(await get()).toBe('ok');
    });

    const pem = (...paths: string[]) => paths.map((path) => readFileSync(path, 'utf8')).join('');
    const { ca, wrongCa, clientCert } = certificates;

    it.each([
      [
        'accepts an authority with other line ends',
        pem(ca),
        `# ours\n${pem(ca).replaceAll('\n', '\r\n')}`,
        /^ok$/,
      ],
      ['accepts a second authority', pem(ca), pem(wrongCa, ca), /^ok$/],
      ['accepts a bundle that lost an authority', pem(wrongCa, ca), pem(ca), /^ok$/],
      [
        'refuses a bundle that only shares an authority',
        pem(ca, wrongCa),
        pem(clientCert, wrongCa),
        /another cluster/,
      ],
    ])('%s', async (_, before, after, expected) => {
      const { change } = await start();
      write('.kube/ca', before);
      const get = open();
      await expect(get()).rejects.toMatchObject({ status: 401 });
      write('.kube/ca', after);
      change(renewed);
      expect(await get().catch(String)).toMatch(expected);
    });

    it("blames a changed kubeconfig for a plugin's failed handshake, but not a missing one", async () => {
      plugin(renewed);
      const { file, change } = await start({ exec });
      write('.kube/ca', pem(wrongCa));
      const get = open();
      await expect(get()).rejects.toThrow("check the cluster's certificate-authority");
      rmSync(file);
      await expect(get()).rejects.toThrow("check the cluster's certificate-authority");
      change({ exec }, { 'certificate-authority': ca });
      await expect(get()).rejects.toThrow('may now be another cluster');
    });

    it('asks to connect again if the server has moved to an added authority', async () => {
      const next = makeCertificates();
      onTestFinished(() => next.remove());
      const pair = (from: typeof next) => ({
        cert: pem(from.serverCert),
        key: pem(from.serverKey),
      });
      const server = createTlsServer(pair(certificates), (_, response) => {
        response.writeHead(200, { connection: 'close' }).end('ok');
      });
      const url = `https://127.0.0.1:${await listen(server)}`;
      useConfig({ server: url, 'certificate-authority': write('ca', pem(ca)) }, old);
      const client = connectTo('prod', options());
      await text(client.get('/api'));
      server.setSecureContext(pair(next));
      await expect(text(client.get('/api'))).rejects.toMatchObject({ kind: 'unreachable' });
      write('ca', pem(ca, next.ca));
      await expect(text(client.get('/api'))).rejects.toThrow(KubeconfigChangedError);
      kubectl(url);
      expect(await open({ pinned: client.pinned })()).toMatch(/^kubectl /);
      // Without a certificate, the handshake fails for another reason.
      server.setSecureContext({});
      await expect(text(client.get('/api'))).rejects.toMatchObject({ kind: 'unreachable' });
    });

    it('accepts a slash after the address', async () => {
      const { url, change } = await start();
      const get = open();
      await expect(get()).rejects.toMatchObject({ status: 401 });
      change(renewed, { server: `${url}/` });
      expect(await get()).toBe('ok');
    });

    it('accepts a renamed user only while it has the last credentials', async () => {
      const { change } = await start();
      const rename = (file: string) =>
        writeFileSync(file, readFileSync(file, 'utf8').replaceAll('"u"', '"ann"'));
      const client = connectTo('prod', options());
      await client.readContext();
      const file = change(renewed);
      await text(client.get('/api'));
      rename(file);
      expect(await open({ pinned: client.pinned })()).toBe('ok');
      rename(change({ token: 'other' }));
      await expect(open({ pinned: client.pinned })()).rejects.toThrow('another user');
    });

    it.each([
      ['accepts the same token', renewed, /^ok$/],
      ['accepts the same plugin of PATH', { exec: { ...exec, command: 'login' } }, /^ok$/],
      ["refuses another folder's plugin", { exec }, /another user/],
      ['refuses credentials that it cannot compare', { tokenFile: 'missing' }, /another user/],
    ])('%s in an earlier file', async (_, user, expected) => {
      const { file } = await start(user);
      const env = { KUBECONFIG: join(home, 'earlier') + delimiter + file };
      const client = connectTo('prod', options({ env }));
      await client.readContext();
      write('earlier', JSON.stringify({ users: [{ name: 'u', user }] }));
      expect(await client.requireSameCluster().then(() => 'ok', String)).toMatch(expected);
    });

    it.each([
      ['impersonates a user', renewed, { as: 'admin' }],
      ['impersonates other groups', { ...renewed, 'as-groups': ['dev'] }, { 'as-groups': ['ops'] }],
      [
        "changes its plugin's environment",
        { exec: { ...exec, command: 'login' } },
        { exec: { ...exec, command: 'login', env: [{ name: 'PROFILE', value: 'admin' }] } },
      ],
      ["reads another folder's token file", { tokenFile: 'token' }, {}],
    ])('refuses a copied user that %s', async (_, user, changed) => {
      const { file } = await start(user);
      writeFileSync(join(dirname(file), 'token'), 'own');
      write('token', 'other');
      const env = { KUBECONFIG: join(home, 'earlier') + delimiter + file };
      const client = connectTo('prod', options({ env }));
      await client.readContext();
      write('earlier', JSON.stringify({ users: [{ name: 'u', user: { ...user, ...changed } }] }));
      await expect(client.requireSameCluster()).rejects.toThrow('another user');
    });

    /** Lists Pods once, and gets a 403. Each later read returns its token, or its error. */
    async function startForbidden(user: object) {
      const { url, requests } = await serveTls(user, ({ headers }, response, count) =>
        count === 1
          ? response.writeHead(403).end('{"reason":"Forbidden"}')
          : response.end(headers.authorization),
      );
      const source = openContextSource('prod', options());
      onTestFinished(() => source.close());
      const read = (from = source) =>
        text(from.getter(options().signal)('/api/v1/pods')).catch(String);
      expect(await read()).toContain('403');
      expect(requests).toHaveLength(1);
      const change = (next: object, server = url) =>
        useConfig({ server, 'certificate-authority': ca }, next);
      return { url, change, read, readUnasked: () => read(source.automatic()) };
    }

    it.each<[string, object, object]>([
      ['token', old, renewed],
      ['token in the same file', { tokenFile: 'token' }, { tokenFile: 'token' }],
      ['plugin', old, { exec }],
    ])('repeats a forbidden read only with a new %s', async (_, before, after) => {
      plugin(renewed);
      write('.kube/token', 'old');
      const { change, readUnasked } = await startForbidden(before);
      expect(await readUnasked()).toContain('403');
      write('.kube/token', 'new');
      change(after);
      expect(await readUnasked()).toBe('Bearer new');
    });

    it('keeps its login after a 403 unless it can read a new one, and starts no plugin', async () => {
      const logins = plugin(old);
      const { url, change, read } = await startForbidden({ exec });
      for (const edit of [
        () => change({ exec }),
        () => change({ exec: { provideClusterInfo: false, env: null, ...exec } }),
        () => change({ exec, extensions: [{ name: 'used', extension: 'today' }] }),
        () => change({ tokenFile: 'missing' }),
        () => change({ tokenFile: write('empty', '') }),
        () => change(renewed, `${url}/other`),
        () => rmSync(change(renewed)),
      ]) {
        edit();
        expect(await read()).toBe('Bearer old');
      }
      expect(logins()).toHaveLength(1);
    });

    it('repeats a forbidden read through kubectl once for new credentials', async () => {
      const refuse = 'echo "Error from server (Forbidden): pods is forbidden: no" >&2; exit 1';
      const calls = script('bin/kubectl', `${CONFIG_VIEW}\n${refuse}`);
      const { change } = await start(needsKubectl);
      const get = openContextSource('prod', options()).automatic().getter(options().signal);
      const counts: number[] = [];
      for (const user of [old, old, renewed, renewed]) {
        change({ ...needsKubectl, ...user });
        await expect(text(get('/api/v1/pods'))).rejects.toMatchObject({ status: 403 });
        counts.push(calls().filter((call) => call.includes('--raw')).length);
      }
      expect(counts).toEqual([1, 1, 2, 2]);
    });

    it("does not send another cluster's token file when its own has expired", async () => {
      write('.kube/token', 'new');
      const { url, change, sent } = await start({ tokenFile: 'token' });
      const clock = manualClock();
      const get = open({ clock });
      await get();
      write('.kube/token', 'other');
      change({ tokenFile: 'token' }, { server: `${url}/other` });
      clock.ms += 60_000;
      await expect(get()).rejects.toThrow(KubeconfigChangedError);
      expect(sent()).toEqual(['Bearer new']);
    });

    it('does not return to its last settings if the file of another cluster is removed', async () => {
      const user = { tokenFile: write('token', 'new') };
      const { url, file, change, sent } = await start(user);
      const clock = manualClock();
      const get = open({ clock });
      await get();
      write('token', 'other');
      change(user, { server: `${url}/other` });
      clock.ms += 60_000;
      await expect(get()).rejects.toThrow('another cluster');
      rmSync(file);
      await expect(get()).rejects.toThrow('missing or empty');
      expect(sent()).toEqual(['Bearer new']);
      write('token', 'new');
      change(user);
      await get();
      rmSync(file);
      clock.ms += 60_000;
      expect(await get()).toBe('ok');
    });

    it('keeps the name and namespace, also for a later client', async () => {
      const { file, change } = await start();
      const first = connectTo('.', options());
      await first.readContext();
      const config = JSON.parse(readFileSync(change(renewed), 'utf8')) as object;
      const contexts = [{ name: 'prod', context: { cluster: 'c', user: 'u', namespace: 'web' } }];
      writeFileSync(file, JSON.stringify({ ...config, contexts, 'current-context': 'other' }));
      for (const client of [first, connectTo('prod', options({ pinned: first.pinned }))]) {
        expect([await text(client.get('/api')), client.name, client.namespace]).toEqual([
          'ok',
          'prod',
          undefined,
        ]);
      }
    });

    it('starts no kubectl for another cluster', async () => {
      const calls = kubectl();
      const { url, change } = await start(needsKubectl);
      const get = open();
      await get();
      change({ ...needsKubectl, ...renewed });
      await get();
      change(needsKubectl, { server: `${url}/other` });
      await expect(get()).rejects.toThrow(KubeconfigChangedError);
      expect(calls().filter((call) => call.includes('--raw'))).toHaveLength(2);
    });

    it('drops the reply if the file changed while kubectl started', async () => {
      const { file } = await start(needsKubectl);
      script('bin/kubectl', `${CONFIG_VIEW}\necho {} > "${file}"; echo rows`);
      await expect(open()()).rejects.toThrow(KubeconfigChangedError);
    });

    it('reads a pipe only once', async () => {
      const { file } = await start(renewed);
      const kubeconfig = `${file}.pipe`;
      execFileSync('mkfifo', [kubeconfig]);
      const [reply] = await Promise.all([
        open({ kubeconfig })(),
        writeFile(kubeconfig, readFileSync(file)),
      ]);
      expect(reply).toBe('ok');
    });

    it('keeps waiting for a silent plugin that replaces a token', async () => {
      const logins = plugin(renewed, UNTIL_GO);
      const { change } = await start();
      const get = open({ showLogin: recordNotices().showLogin, timeout: limit(600_000) });
      await expect(get()).rejects.toMatchObject({ status: 401 });
      change({ exec });
      vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
      onTestFinished(() => void vi.useRealTimers());
      const reply = get();
      await waitFor(() => logins()[0] !== undefined);
      vi.advanceTimersByTime(600_000);
      write('go', '');
      expect(await reply).toBe('ok');
    });
  });

  const PROMPT = 'echo "Enter the code X1" >&2';
  const UNTIL_GO = 'until [ -e "$HOME/go" ]; do /bin/sleep 0.01; done';

  function recordNotices() {
    const seen = { lines: [] as string[], open: 0, cancel: (): void => undefined };
    const showLogin: ShowLogin = (cancel) => {
      seen.open++;
      seen.cancel = cancel;
      return {
        add: (line) => void seen.lines.push(line),
        end: () => {
          seen.open--;
        },
      };
    };
    return { seen, showLogin };
  }

  /** Lets the timeout pass once the login waits, and then lets the login finish. */
  async function outwait(change: Partial<ClientOptions>, isWaiting: () => boolean) {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
    onTestFinished(() => void vi.useRealTimers());
    const get = open({ ...change, timeout: limit(600_000) });
    const first = get();
    await waitFor(() => isWaiting() || undefined);
    const second = get();
    await vi.advanceTimersByTimeAsync(1);
    vi.advanceTimersByTime(600_000);
    vi.useRealTimers();
    write('go', '');
    return Promise.all([first, second]);
  }

  it('keeps waiting once a plugin has printed a message, without a terminal', async () => {
    plugin({ token: 'abc' }, `${PROMPT}; ${UNTIL_GO}`);
    await serveTls({ exec });
    const lines: string[] = [];
    const replies = await outwait({ onStderr: (line) => lines.push(line) }, () => lines.length > 0);
    expect([replies, lines]).toEqual([['Bearer abc', 'Bearer abc'], ['Enter the code X1']]);
  });

  it('keeps waiting for a silent plugin while a notice can cancel it', async () => {
    const logins = plugin({ token: 'abc' }, UNTIL_GO);
    await serveTls({ exec });
    const { seen, showLogin } = recordNotices();
    const replies = await outwait({ showLogin }, () => logins().length > 0 && seen.open === 1);
    expect([replies, seen.open]).toEqual([['Bearer abc', 'Bearer abc'], 0]);
  });

  it('ends all requests when the login is cancelled, and does not ask again at once', async () => {
    const logins = plugin({}, `${PROMPT}; exec /bin/sleep 600`);
    await serveTls({ exec });
    const { seen, showLogin } = recordNotices();
    const get = open({ showLogin });
    const replies = [get(), get()].map((each) => expect(each).rejects.toThrow(LoginCancelledError));
    await waitFor(() => seen.lines[0]);
    seen.cancel();
    await Promise.all(replies);
    await expect(get()).rejects.toThrow(LoginCancelledError);
    expect([seen.lines, seen.open, logins().length]).toEqual([['Enter the code X1'], 0, 1]);
  });

  it('shows the message of a plugin that kubectl runs, and keeps waiting', async () => {
    const login = `echo "Warning: old" >&2; ${PROMPT}; ${UNTIL_GO}`;
    script('bin/kubectl', `${CONFIG_VIEW}\n${login}\nprintf ok`);
    const { seen, showLogin } = recordNotices();
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
    onTestFinished(() => void vi.useRealTimers());
    const reply = open({ showLogin, timeout: limit(600_000) })();
    await waitFor(() => seen.lines[0]);
    vi.advanceTimersByTime(600_000);
    write('go', '');
    expect([await reply, seen.lines, seen.open]).toEqual(['ok', ['Enter the code X1'], 0]);
  });

  it('times out after a message if the timeout also limits the login', async () => {
    plugin({}, `${PROMPT}; exec /bin/sleep 600`);
    await serveTls({ exec });
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
    onTestFinished(() => void vi.useRealTimers());
    const lines: string[] = [];
    const onStderr = (line: string) => void lines.push(line);
    const reply = open({
      onStderr,
      limitsLogin: true,
      timeout: { ...limit(600_000), isTotal: true },
    })();
    const failed = expect(reply).rejects.toThrow('did not finish in 600');
    await waitFor(() => lines[0]);
    vi.advanceTimersByTime(600_000);
    await failed;
  });

  it('times out on a silent plugin, without a terminal', async () => {
    const runs = plugin({}, 'exec /bin/sleep 600');
    await serveTls({ exec });
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
    onTestFinished(() => void vi.useRealTimers());
    const failed = expect(open({ timeout: limit(600_000) })()).rejects.toThrow(
      'cannot read /api in context prod: the login did not finish in 600000. Raise it',
    );
    await waitFor(() => runs().length > 0);
    vi.advanceTimersByTime(600_000);
    await failed;
  });

  it('treats a silent server as an outage, but not a plugin that waits', async () => {
    const runs = plugin({}, 'exec /bin/sleep 600');
    let wasAsked = false;
    const isDown = async (user: object, hasStalled: () => boolean): Promise<unknown> => {
      await serveTls(user, () => (wasAsked = true));
      vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
      const result = open({ timeout: limit(600_000) })().catch(isOutage);
      await waitFor(() => hasStalled() || undefined);
      vi.advanceTimersByTime(600_000);
      vi.useRealTimers();
      return result;
    };
    expect(await isDown({ exec }, () => runs().length > 0)).toBe(false);
    expect(await isDown({ token: 'a' }, () => wasAsked)).toBe(true);
  });

  function tunnel(socket: Socket, port: number): void {
    const upstream = connect(port, '127.0.0.1').on('error', () => socket.destroy());
    socket
      .on('error', () => upstream.destroy())
      .pipe(upstream)
      .pipe(socket);
  }

  it('goes through an HTTP proxy', async () => {
    const targets: string[] = [];
    const proxy = createServer().on('connect', ({ url = '' }, socket: Socket) => {
      targets.push(`https://${url}`);
      socket.write('HTTP/1.1 200 OK\r\n\r\n');
      tunnel(socket, Number(url.split(':')[1]));
    });
    const cluster = { 'proxy-url': `http://127.0.0.1:${await listen(proxy)}` };
    const { url } = await serveTls({ token: 'abc' }, whoAmI, cluster);
    const get = open();
    expect([await get(), await get()]).toEqual(['Bearer abc', 'Bearer abc']);
    expect(targets).toEqual([url]);
  });

  it('goes through a SOCKS proxy', async () => {
    let tunnels = 0;
    const proxy = createTcpServer((socket) => {
      socket.once('data', () => {
        socket.write(Uint8Array.of(5, 0));
        socket.once('data', (request: Buffer) => {
          tunnels++;
          socket.write(Uint8Array.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0));
          tunnel(socket, request.readUInt16BE(request.length - 2));
        });
      });
    });
    const cluster = { 'proxy-url': `socks5://127.0.0.1:${await listen(proxy)}` };
    await serveTls({ token: 'abc' }, whoAmI, cluster);
    const get = open();
    expect([await get(), await get()]).toEqual(['Bearer abc', 'Bearer abc']);
    expect(tunnels).toBe(1);
  });
});
