/** Failover and authentication around each call. */
import { setMaxListeners } from 'node:events';
import { status } from '@grpc/grpc-js';
import type { Clock } from '#common/clock';
import type { Log } from '#common/log';
import { MAX_TIMER_MS } from './limits';
import type { ReadMethod } from './allowList';
import { attemptError, cancelledError, deadlineError, isStopped, type Attempt } from './attempt';
import { createAuthenticator, type AuthConfig, type Authenticator } from './authenticator';
import type { Lane } from './client';
import { isEtcdError, isLearnerRefusal, type EtcdError } from './errors';
import type { CallOptions, ConnectionObserver, PingOptions } from './interfaces';
import { decodeReply } from './replies';
import { authenticateRequest, authenticateResponse, memberListRequest } from './rpc/codecs';
import { unaryCall } from './unaryCall';

/** The connections to one endpoint; streams have their own, since a stalled one fills its window. */
export interface EndpointLanes {
  readonly name: string;
  readonly calls: Lane;
  readonly streams: Lane;
  readonly watches: Lane;
  /** A connection that is open only during a ping. */
  readonly pings: Lane;
}

export interface SessionOptions {
  readonly endpoints: readonly EndpointLanes[];
  readonly auth: AuthConfig | undefined;
  /** Evaluated at the start of each call. */
  readonly deadlineMs: () => number;
  readonly connectTimeoutMs: number;
  readonly clock: Clock;
  readonly log: Log;
}

export interface CallPlan {
  readonly method: ReadMethod;
  readonly lane: 'calls' | 'streams' | 'watches' | 'pings';
  readonly options: CallOptions | undefined;
  /** Asks this endpoint alone. */
  readonly only?: EndpointLanes;
}

type Work<T> = (attempt: Attempt) => Promise<T>;

interface Running {
  readonly plan: CallPlan;
  /** Monotonic milliseconds at which the whole call must be over. */
  readonly endsAt: number;
  readonly totalMs: number;
}

export class Session {
  readonly #options: SessionOptions;
  readonly #auth: Authenticator | undefined;
  #current = 0;
  readonly #hasAnswered = new Set<EndpointLanes>();
  #observer: ConnectionObserver | undefined;
  readonly #closing = new AbortController();

  constructor(options: SessionOptions) {
    this.#options = options;
    const { auth } = options;
    // Every running call adds a listener, so many listeners are not a leak.
    setMaxListeners(0, this.#closing.signal);
    this.#auth = auth && createAuthenticator(() => this.#authenticate(auth));
  }

  get current(): EndpointLanes {
    const { endpoints } = this.#options;
    const current = endpoints[this.#current];
    if (current === undefined) throw new Error('a session needs an endpoint');
    return current;
  }

  /** Makes the next call start at another endpoint, after this one failed in mid-stream. */
  leave(name: string): void {
    if (this.current.name !== name) return;
    this.#current = (this.#current + 1) % this.#options.endpoints.length;
  }

  /** The call's total timeout in milliseconds, capped at the longest timer. */
  totalMs(options: CallOptions | undefined): number {
    const ms = options?.deadlineMs ?? this.#options.deadlineMs();
    return ms > 0 ? Math.min(ms, MAX_TIMER_MS) : 0;
  }

  observe(observer: ConnectionObserver): void {
    this.#observer = observer;
    for (const { name, calls, streams, watches } of this.#options.endpoints) {
      for (const lane of [calls, streams, watches]) {
        lane.observe(() => observer.closed(name));
      }
    }
  }

  close(): void {
    this.#closing.abort();
    for (const { calls, streams, watches } of this.#options.endpoints) {
      for (const lane of [calls, streams, watches]) lane.close();
    }
  }

  /** etcd and kine list their members from memory, whereas Status may wait for the database. */
  async ping(endpoint: EndpointLanes, { deadlineMs, newConnection }: PingOptions): Promise<void> {
    const lane = newConnection ? 'pings' : 'calls';
    const plan: CallPlan = { method: 'memberList', lane, options: undefined };
    const endsAt = this.#options.clock.monotonic() + deadlineMs;
    const attempt = this.#attempt({ plan, endsAt, totalMs: deadlineMs }, endpoint, undefined);
    try {
      await unaryCall(attempt, memberListRequest.encode({ linearizable: false }));
    } catch (error) {
      if (!isEtcdError(error, 'deadline')) throw error;
      // Report `unavailable`, not `deadline`: no setting raises this timeout.
      throw attemptError(attempt, 'unavailable', 'it stopped answering', { cause: error });
    } finally {
      if (newConnection) endpoint.pings.close();
    }
  }

  /** Runs `work` on one endpoint after another, and once more when the token is refused. */
  async run<T>(plan: CallPlan, work: Work<T>): Promise<T> {
    const totalMs = this.totalMs(plan.options);
    const running = { plan, totalMs, endsAt: this.#options.clock.monotonic() + totalMs };
    const auth = this.#auth;
    if (auth === undefined) return this.#pass(running, undefined, work);
    const token = await this.#await(running, this.current, () => auth.token());
    try {
      return await this.#pass(running, token, work);
    } catch (error) {
      if (!wantsRenewal(error, plan)) throw error;
    }
    const renewed = await this.#await(running, this.current, () => auth.renew(token));
    try {
      return await this.#pass(running, renewed, work);
    } catch (error) {
      throw isEtcdError(error, 'userEmpty') ? asInvalidToken(error) : error;
    }
  }

  /** Tries each endpoint at most once, starting with the one that answered last. */
  async #pass<T>(running: Running, token: string | undefined, work: Work<T>): Promise<T> {
    const { only } = running.plan;
    const { endpoints } = this.#options;
    const failures: EtcdError[] = [];
    // Read the index once: other calls may move to another endpoint meanwhile.
    const first = this.#current;
    for (let i = 0; i < (only ? 1 : endpoints.length); i++) {
      const at = (first + i) % endpoints.length;
      const endpoint = only ?? endpoints[at];
      if (endpoint === undefined) break;
      try {
        return await this.#tryOne(running, endpoint, token, work);
      } catch (error) {
        if (!movesOn(error)) {
          if (!only) this.#answered(at, error);
          throw error;
        }
        failures.push(error);
        this.#options.log.debug(`${endpoint.name} is unavailable: ${error.message}`);
      }
    }
    throw unitedFailure(failures);
  }

  async #tryOne<T>(
    running: Running,
    endpoint: EndpointLanes,
    token: string | undefined,
    work: Work<T>,
  ): Promise<T> {
    const { only, method } = running.plan;
    const observer = this.#observer;
    // The observer's own calls name their endpoint, and may need to log in.
    const check =
      only || method === 'authenticate' ? undefined : observer?.beforeCall(endpoint.name);
    if (check !== undefined) {
      // The call may end before it waits for the check.
      check.catch(() => undefined);
      await this.#await(running, endpoint, () => check);
    }
    const attempt = this.#attempt(running, endpoint, token);
    const endWait = observer?.waiting(endpoint.name);
    try {
      const result = await work(attempt);
      this.#hasAnswered.add(endpoint);
      if (!only) this.#current = this.#options.endpoints.indexOf(endpoint);
      return result;
    } catch (error) {
      if (!isEtcdError(error)) throw error;
      if (error.message.startsWith('etcdserver:')) this.#hasAnswered.add(endpoint);
      observer?.failed(error);
      throw error;
    } finally {
      endWait?.();
    }
  }

  /** An endpoint that refuses is alive: the next call starts there. A silent one proves nothing. */
  #answered(at: number, error: unknown): void {
    if (!isEtcdError(error, 'deadline') && !isEtcdError(error, 'cancelled')) this.#current = at;
  }

  #attempt(running: Running, endpoint: EndpointLanes, token: string | undefined): Attempt {
    const { plan, endsAt, totalMs } = running;
    const attempt: Attempt = {
      lane: endpoint[plan.lane],
      method: plan.method,
      token,
      signal: plan.options?.signal,
      closed: this.#closing.signal,
      timeoutMs: endsAt - this.#options.clock.monotonic(),
      connectTimeoutMs: this.#options.connectTimeoutMs,
      observer: this.#observer,
      hasAnswered: this.#hasAnswered.has(endpoint),
    };
    if (isStopped(attempt)) throw cancelledError(attempt);
    if (attempt.timeoutMs <= 0) throw deadlineError(attempt, totalMs);
    return attempt;
  }

  /** Waits for work that calls share, but no longer than this call's own limits. */
  #await<T>(running: Running, endpoint: EndpointLanes, ask: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const attempt = this.#attempt(running, endpoint, undefined);
      const onAbort = (): void => {
        settle();
        reject(cancelledError(attempt));
      };
      const timer = setTimeout(() => {
        settle();
        reject(deadlineError(attempt, running.totalMs));
      }, attempt.timeoutMs);
      const signals = [attempt.signal, attempt.closed];
      const settle = (): void => {
        clearTimeout(timer);
        for (const signal of signals) signal?.removeEventListener('abort', onAbort);
      };
      for (const signal of signals) signal?.addEventListener('abort', onAbort, { once: true });
      ask().then(resolve, reject).finally(settle);
    });
  }

  async #authenticate({ username, password }: AuthConfig): Promise<string | undefined> {
    const request = authenticateRequest.encode({ name: username, password });
    const plan: CallPlan = { method: 'authenticate', lane: 'calls', options: undefined };
    const totalMs = this.totalMs(undefined);
    const running = { plan, totalMs, endsAt: this.#options.clock.monotonic() + totalMs };
    try {
      return await this.#pass(running, undefined, async (attempt) => {
        const reply = await unaryCall(attempt, request);
        return decodeReply(authenticateResponse, reply, attempt).token;
      });
    } catch (error) {
      // Like etcd's client, accept a user even if the server has authentication off.
      if (isEtcdError(error) && error.message === 'etcdserver: authentication is not enabled') {
        return undefined;
      }
      throw error;
    }
  }
}

/** Whether to try another endpoint: this one was not reached, or cannot serve for now. */
function movesOn(error: unknown): error is EtcdError {
  return (
    isEtcdError(error) &&
    (error.grpcCode === status.UNAVAILABLE ||
      error.message === 'etcdserver: not capable' ||
      isLearnerRefusal(error))
  );
}

/**
 * A watch's refusal is in its first message, and before 3.5 an expired token reads there as
 * "permission denied".
 */
function wantsRenewal(error: unknown, plan: CallPlan): boolean {
  if (!isEtcdError(error) || error.method === 'authenticate') return false;
  if (error.code === 'invalidAuthToken' || error.code === 'userEmpty') return true;
  return plan.method === 'watch' && error.code === 'permissionDenied';
}

function asInvalidToken(error: EtcdError): EtcdError {
  return error.with({ code: 'invalidAuthToken', cause: error });
}

/** The most informative of the endpoints' failures, with all of them as its cause. */
function unitedFailure(failures: readonly EtcdError[]): EtcdError {
  const telling = failures.find((one) => one.code !== 'unavailable') ?? failures[0];
  if (telling === undefined) throw new Error('no endpoint was tried');
  if (failures.length === 1) return telling;
  return telling.with({ cause: new AggregateError(failures, 'every endpoint failed') });
}
