/** Sends GET requests to the API server of a context, with one login and one connection. */
import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { addAbortSignal, pipeline } from 'node:stream';
import { setTimeout } from 'node:timers/promises';
import { createGunzip } from 'node:zlib';
import * as v from 'valibot';
import type { Clock } from '../common/clock';
import { cellText } from '../common/text/escape';
import type { ContextSettings } from './contextSettings';
import type { Deadline } from './deadline';
import { ClusterError, NeedsKubectlError, StatusError } from './errors';
import { logIn, type Login } from './login';
import { shortOutput, type ProgramOptions } from './runProgram';

/** As in client-go, for replies with `Retry-After`. */
const MAX_RETRIES = 10;
const MAX_MESSAGE_LENGTH = 1000;

/** Errors of the network. After any other error, kubectl may still connect: it has other TLS rules and CAs. */
const NETWORK_ERRORS: ReadonlyMap<string, string> = new Map([
  ['ECONNREFUSED', 'connection refused'],
  ['ECONNRESET', 'the connection was closed'],
  ['EPIPE', 'the connection was closed'],
  ['ETIMEDOUT', 'the connection timed out'],
  ['EHOSTUNREACH', 'no route to the host'],
  ['ENETUNREACH', 'no route to the host'],
  ['ENOTFOUND', 'unknown host'],
  ['EAI_AGAIN', 'unknown host'],
]);

const text = v.fallback(v.string(), '');
const StatusBody = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    reason: text,
    message: text,
    metadata: v.fallback(v.object({ continue: text }), { continue: '' }),
  }),
);

export interface HttpCall {
  readonly deadline: Deadline;
  /** For a login plugin. */
  readonly options: ProgramOptions;
}

export class HttpTransport {
  private readonly server: URL;
  private login: Promise<Login> | undefined;
  private agent: Login['agent'] | undefined;
  /** The server has accepted the current login. */
  private isAccepted = false;
  private hasAnswered = false;

  constructor(
    private readonly settings: ContextSettings,
    private readonly options: { readonly canPrompt: boolean; readonly clock: Clock },
  ) {
    this.server = new URL(settings.cluster.server);
  }

  /** Throws `ClusterError`. */
  async *get(path: string, call: HttpCall): AsyncGenerator<Uint8Array> {
    const { deadline } = call;
    try {
      const response = await this.sendWithRetries(path, call);
      const body = readBody(response, deadline.signal);
      if (response.statusCode !== 200) {
        throw statusError(this.cannotRead(path), response, await shortOutput(body));
      }
      this.isAccepted = true;
      yield* body;
    } catch (error) {
      deadline.signal.throwIfAborted();
      throw error instanceof ClusterError ? error : this.connectionError(path, error as Error);
    }
  }

  /** The next request opens a new connection. */
  disconnect(): void {
    const idle = Object.values(this.agent?.freeSockets ?? {}).flatMap((sockets) => sockets ?? []);
    for (const socket of idle) socket.destroy();
  }

  close(): void {
    this.agent?.destroy();
  }

  private async sendWithRetries(path: string, call: HttpCall): Promise<IncomingMessage> {
    const { signal } = call.deadline;
    for (let retries = 0; ; retries++) {
      const response = await this.send(path, await this.currentLogin(call), signal);
      this.hasAnswered = true;
      const isLoginStale = response.statusCode === 401 && this.isAccepted;
      const seconds = isLoginStale ? 0 : retryAfterSeconds(response);
      if (seconds === undefined || retries === MAX_RETRIES) return response;
      await shortOutput(readBody(response, signal));
      if (isLoginStale) this.login = undefined;
      await setTimeout(seconds * 1000, undefined, { signal });
    }
  }

  /** A login that failed is not repeated, so the user is asked once. */
  private async currentLogin({ deadline, options }: HttpCall): Promise<Login> {
    const login = await this.login;
    if (login !== undefined && login.expiresAt > this.options.clock.now()) return login;
    this.disconnect();
    this.isAccepted = false;
    if (this.options.canPrompt) deadline.pause();
    this.login = logIn(this.settings, { ...options, canPrompt: this.options.canPrompt });
    const renewed = await this.login.finally(() => {
      // The next request has time of its own.
      if (deadline.hasExpired) this.login = undefined;
    });
    deadline.resume();
    this.agent = renewed.agent;
    return renewed;
  }

  private async send(path: string, login: Login, signal: AbortSignal): Promise<IncomingMessage> {
    const { protocol, pathname } = this.server;
    const request = (protocol === 'https:' ? httpsRequest : httpRequest)(this.server, {
      ...login.options,
      method: 'GET',
      path: pathname.replace(/\/$/, '') + path,
      headers: {
        Accept: 'application/json, */*',
        'User-Agent': 'etcd-list',
        ...(!this.settings.cluster['disable-compression'] && { 'Accept-Encoding': 'gzip' }),
        ...Object.fromEntries(Object.entries(login.options.headers ?? {})),
      },
    });
    // Later errors also end the response, which reports them.
    request.on('error', () => undefined).end();
    try {
      const [response] = (await once(request, 'response', { signal })) as [IncomingMessage];
      return response;
    } catch (error) {
      request.destroy();
      // The server may close an idle connection just as we use it.
      if (request.reusedSocket && !signal.aborted) return this.send(path, login, signal);
      throw error;
    }
  }

  private cannotRead(path: string): string {
    return cellText(`cannot read ${path.replace(/\?.*/s, '')} in context ${this.settings.name}`);
  }

  private connectionError(path: string, cause: NodeJS.ErrnoException): ClusterError {
    const known = NETWORK_ERRORS.get(cause.code ?? '');
    const proxy = this.settings.cluster['proxy-url'] === '' ? '' : ' through its proxy';
    const why = known ?? cellText(cause.message.trim());
    const message = `${this.cannotRead(path)} from ${this.server.host}${proxy}: ${why}`;
    const isFinal = this.hasAnswered || (known !== undefined && proxy === '');
    return new (isFinal ? ClusterError : NeedsKubectlError)(message, { cause });
  }
}

function readBody(response: IncomingMessage, signal: AbortSignal): AsyncIterable<Uint8Array> {
  const isGzip = response.headers['content-encoding'] === 'gzip';
  // The last stream of a pipeline gets its errors.
  const body = isGzip
    ? pipeline(response, createGunzip({ chunkSize: 64 * 1024 }), () => undefined)
    : response;
  return addAbortSignal(signal, body);
}

function retryAfterSeconds({ statusCode = 0, headers }: IncomingMessage): number | undefined {
  const seconds = headers['retry-after'] ?? '';
  // Before a 504 the server has waited already, as for a revision that it has not reached.
  const mayRetry = statusCode === 429 || (statusCode >= 500 && statusCode !== 504);
  return mayRetry && /^\d{1,5}$/.test(seconds) ? Number(seconds) : undefined;
}

function statusError(what: string, response: IncomingMessage, body: string): StatusError {
  const { statusCode: status = 0, statusMessage = '', headers } = response;
  const parsed = v.safeParse(StatusBody, body);
  const plain = headers['content-type']?.startsWith('text/plain') === true ? body.trim() : '';
  const { reason, message, metadata } = parsed.success
    ? parsed.output
    : { reason: '', message: plain, metadata: { continue: '' } };
  const upstream = cellText(message.slice(0, MAX_MESSAGE_LENGTH));
  const title = cellText(`${status} ${reason || statusMessage}`.trim());
  const isRedirect = status >= 300 && status < 400;
  const detail = isRedirect ? "redirects are not followed: check the server's URL" : upstream;
  const parts = [what, title, ...(detail === '' || detail === reason ? [] : [detail])];
  return new StatusError(parts.join(': '), {
    status,
    reason: cellText(reason),
    upstream,
    continueToken: cellText(metadata.continue),
  });
}
