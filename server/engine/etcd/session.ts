/** Failover and authentication around each call. */
import { setMaxListeners } from 'node:events';
import { status } from '@grpc/grpc-js';
import { after, type Clock } from '#common/time/clock';
import type { Log } from '#common/process/log';
import { Silence } from '#common/time/silence';
import { MAX_TIMER_MS } from './limits';
import type { ReadMethod } from './allowList';
import {
  attemptError,
  cancelledError,
  deadlineError,
  isStopped,
  limitWait,
  type Attempt,
} from './attempt';
import { createAuthenticator, type AuthConfig, type Authenticator } from './authenticator';
import type { Lane } from './client';
import { isEtcdError, isLearnerRefusal, isNoLeader, type EtcdError } from './errors';
import type { CallOptions, ConnectionObserver } from './interfaces';
import { explainTimeout, findNoLeader } from './leader';
import { decodeReply } from './replies';
import { authenticateRequest, authenticateResponse, memberListRequest } from './rpc/codecs';
import { addressOf, MAX_HANDSHAKE_REPEATS, speaksPlainHttp2 } from './transport';
import { unaryCall } from './unaryCall';

/** The connections to one endpoint; streams have their own, since a stalled one fills its window. */
export interface EndpointLanes {
  readonly name: string;
  readonly calls: Lane;
  readonly streams: Lane;
  readonly watches: Lane;
  /** One more lane, which the caller must close. */
  readonly openSpare: () => Lane;
}

const allLanes = ({ calls, streams, watches }: EndpointLanes): Lane[] => [calls, streams, watches];

/** The connections whose traffic may delay a call. Not that of watches: if busy, a hung call would never time out. */
export const readLanes = ({ calls, streams }: EndpointLanes): Lane[] => [calls, streams];

/** How long a test waits for the old connection before it tries a new one too. */
const OLD_CONNECTION_MS = 1000;
const NEW_CONNECTION_MS = 3000;
const MAX_ELECTION_RETRIES = 3;

export interface SessionOptions {
  readonly endpoints: readonly EndpointLanes[];
  readonly auth: AuthConfig | undefined;
  /** Evaluated at the start of each call. */
  readonly deadlineMs: () => number;
  readonly isDeadlineTotal: boolean;
  readonly connectTimeoutMs: number;
  readonly clock: Clock;
  readonly log: Log;
}

export interface CallPlan {
  readonly method: ReadMethod;
  readonly lane: 'calls' | 'streams' | 'watches';
  readonly options: CallOptions | undefined;
  /** Asks this endpoint alone. */
  readonly only?: EndpointLanes;
  /** The call cannot succeed on a member without a leader. */
  readonly needsLeader?: boolean;
}

type Work<T> = (attempt: Attempt) => Promise<T>;

interface Running {
  readonly plan: CallPlan;
  readonly limitMs: number;
  /** Undefined if the limit is a total. */
  readonly silence: Silence | undefined;
  /** Monotonic milliseconds at which a total limit is reached. */
  readonly endsAt: number;
  readonly awaitsLeader?: boolean;
}

export class Session {
  readonly #options: SessionOptions;
  readonly #auth: Authenticator | undefined;
  #current = 0;
  readonly #hasAnswered = new Set<EndpointLanes>();
  readonly #tests = new Map<Lane, Promise<void>>();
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

  observe(observer: ConnectionObserver): void {
    this.#observer = observer;
    for (const lane of this.#options.endpoints.flatMap(allLanes)) {
      lane.observe(() => observer.closed(lane.endpoint));
    }
  }

  close(): void {
    this.#closing.abort();
    for (const lane of this.#options.endpoints.flatMap(allLanes)) lane.close();
  }

  /** etcd and kine list their members from memory, whereas Status may wait for the database. */
  async ping(endpoint: EndpointLanes, deadlineMs: number, lane = endpoint.calls): Promise<void> {
    const plan: CallPlan = { method: 'memberList', lane: 'calls', options: { deadlineMs } };
    const attempt = this.#attempt(this.#start(plan, false), endpoint, undefined);
    const ping = { ...attempt, lane, queuedBehind: allLanes(endpoint), observer: undefined };
    try {
      await unaryCall(ping, memberListRequest.encode({ linearizable: false }));
    } catch (error) {
      if (!isEtcdError(error, 'deadline')) throw error;

      // Report `unavailable`, not `deadline`: no setting raises this timeout.
      throw attemptError(ping, 'unavailable', 'it stopped answering', { cause: error });
    }
  }

  testConnection(endpoint: EndpointLanes): Promise<void> {
    const { calls } = endpoint;
    const deadlineMs = OLD_CONNECTION_MS + NEW_CONNECTION_MS;
    return this.#tests.get(calls) ?? this.#test(endpoint, calls, this.ping(endpoint, deadlineMs));
  }

  /** Waits for work that calls share, but no longer than the plan's own limits. */
  waitFor<T>(plan: CallPlan, shared: Promise<T>): Promise<T> {
    return this.#await(this.#start(plan), this.current, () => shared);
  }

  /** Runs `work` on one endpoint after another, and once more when the token is refused. */
  async run<T>(plan: CallPlan, work: Work<T>): Promise<T> {
    const running = this.#start(plan);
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
      // A user is configured, so etcd's "user name is empty" means that it refused the new token.
      throw isEtcdError(error, 'userEmpty') ? asInvalidToken(error) : error;
    }
  }

  #start(plan: CallPlan, isTotal = this.#options.isDeadlineTotal): Running {
    const ms = plan.options?.deadlineMs ?? this.#options.deadlineMs();
    const limitMs = ms > 0 ? Math.min(ms, MAX_TIMER_MS) : 0;
    const silence = isTotal ? undefined : new Silence(limitMs);
    return { plan, limitMs, silence, endsAt: this.#options.clock.monotonic() + limitMs };
  }

  /** Tries the endpoints. If none has a leader, tries them again and waits for an election. */
  async #pass<T>(running: Running, token: string | undefined, work: Work<T>): Promise<T> {
    try {
      return await this.#tryEach(running, token, work);
    } catch (error) {
      if (!running.plan.needsLeader || !isEtcdError(error) || !isNoLeader(error)) throw error;
      return this.#awaitLeader(running, error.endpoint, token, work);
    }
  }

  /**
   * Lets each member hold the call until it has a leader or gives up. Only etcd knows how long its
   * elections may take: it waits for five seconds plus twice its `--election-timeout`.
   */
  async #awaitLeader<T>(
    running: Running,
    leaderless: string,
    token: string | undefined,
    work: Work<T>,
  ): Promise<T> {
    try {
      return await this.#tryEach({ ...running, awaitsLeader: true }, token, work);
    } catch (error) {
      const endpoint = this.#options.endpoints.find(({ name }) => name === leaderless);
      if (!isEtcdError(error, 'deadline') || endpoint === undefined) throw error;

      // A shorter timeout of the user's ends the wait, but must not hide its reason.
      const question = this.#attempt(this.#start(running.plan), endpoint, token);
      throw (await findNoLeader(question)) ?? error;
    }
  }

  /** Tries the endpoints in turn, starting with the one that answered last. */
  async #tryEach<T>(running: Running, token: string | undefined, work: Work<T>): Promise<T> {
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
        return await retryAfterElection(() => this.#tryOne(running, endpoint, token, work));
      } catch (error) {
        if (!shouldTryNextEndpoint(error)) {
          if (!only) this.#answered(at, error);
          throw error;
        }

        failures.push(error);
        this.#options.log.debug(`${endpoint.name} is unavailable: ${error.message}`);
      }
    }

    throw combineFailures(failures);
  }

  async #tryOne<T>(
    running: Running,
    endpoint: EndpointLanes,
    token: string | undefined,
    work: Work<T>,
  ): Promise<T> {
    const { only, method, options } = running.plan;
    const observer = this.#observer;

    // This comes first, since a new connection needs the observer's check.
    const test = this.#testIfIdle(endpoint, endpoint[running.plan.lane]);
    if (test !== undefined) {
      await this.#observed(endpoint, () => this.#await(running, endpoint, () => test));
    }

    // The observer's own calls name their endpoint, and may need to log in.
    const check =
      only || method === 'authenticate' ? undefined : observer?.beforeCall(endpoint.name);
    if (check !== undefined) {
      // The call may end before it waits for the check.
      check.catch(() => undefined);
      await this.#await(running, endpoint, () => check);
    }

    const attempt = this.#attempt(running, endpoint, token);
    const call = (): Promise<T> =>
      repeatHandshakes(attempt, work).catch(async (error: unknown) => {
        throw await explainTimeout(error, attempt);
      });

    // After a long wait, the observer pings with a member list. A server that ignores those would seem to hang.
    const isBriefMemberList = method === 'memberList' && options?.deadlineMs !== undefined;
    const result = await this.#observed(endpoint, call, { reportsWait: !isBriefMemberList });

    // A watch asks for a leader too.
    if (attempt.needsLeader || method === 'watch') observer?.foundLeader?.(endpoint.name);
    this.#hasAnswered.add(endpoint);
    if (!only) this.#current = this.#options.endpoints.indexOf(endpoint);
    return result;
  }

  /** Tests an idle connection before a call. A request lost on a dead one cannot be resent: etcd may be working on it. */
  #testIfIdle(endpoint: EndpointLanes, lane: Lane): Promise<void> | undefined {
    const running = this.#tests.get(lane);
    const pong = running ? undefined : lane.traffic.pingIfIdle(this.#options.clock.now());

    // After a failed test, the call tries a new connection and reports its own failure.
    return (pong ? this.#test(endpoint, lane, pong) : running)?.catch(() => undefined);
  }

  /**
   * The one test of whether a connection is alive: it is replaced unless `pong` arrives before a new
   * connection answers or fails. Rejects with the new one's failure.
   */
  #test(endpoint: EndpointLanes, lane: Lane, pong: Promise<unknown>): Promise<void> {
    const { lastAnswer } = lane.traffic;
    let hasAnswered = false;
    const test = new Promise<void>((resolve, reject) => {
      const cancel = after(OLD_CONNECTION_MS, () => {
        const spare = endpoint.openSpare();
        void this.ping(endpoint, NEW_CONNECTION_MS, spare)
          .then(resolve, reject)
          .finally(() => spare.close());
      });
      const onAnswer = (): void => {
        hasAnswered = true;
        cancel();
        resolve();
      };

      // A refusal is an answer too.
      pong.then(onAnswer, (error: unknown) => {
        if (!isEtcdError(error, 'unavailable')) onAnswer();
      });
    }).finally(() => {
      this.#tests.delete(lane);

      // The ping may wait behind a reply that began meanwhile, or for a connection.
      const isDead = !hasAnswered && lastAnswer && lastAnswer === lane.traffic.lastAnswer;
      if (isDead) this.#replace(endpoint, lane);
    });
    this.#tests.set(lane, test);
    return test;
  }

  #replace(endpoint: EndpointLanes, dead: Lane): void {
    const { clock, log } = this.#options;
    log.info(`Replacing the connection to ${endpoint.name}: it did not answer a ping.`);

    // The other idle connections have probably died too. A call that runs on a closed connection
    // goes on while its bytes arrive, and otherwise fails at the next keepalive ping.
    for (const lane of allLanes(endpoint)) {
      if (lane === dead || lane.traffic.isIdle(clock.now())) lane.close();
    }
  }

  async #observed<T>(
    endpoint: EndpointLanes,
    wait: () => Promise<T>,
    { reportsWait = true } = {},
  ): Promise<T> {
    const observer = this.#observer;
    const endWait = reportsWait ? observer?.waiting(endpoint.name) : undefined;
    try {
      return await wait();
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
    const { plan, endsAt, limitMs, silence } = running;
    const { clock } = this.#options;
    const attempt: Attempt = {
      lane: endpoint[plan.lane],
      allLanes: allLanes(endpoint),
      queuedBehind: readLanes(endpoint),
      method: plan.method,
      token,
      needsLeader: plan.needsLeader,
      awaitsLeader: running.awaitsLeader,
      signal: plan.options?.signal,
      closed: this.#closing.signal,
      limitMs,
      silence,
      timeoutMs: silence ? limitMs : endsAt - clock.monotonic(),
      connectTimeoutMs: this.#options.connectTimeoutMs,
      observer: this.#observer,
      onSent: plan.options?.onSent,
      onBytes: plan.options?.onBytes,
      clock,
      hasAnswered: this.#hasAnswered.has(endpoint),
    };
    if (isStopped(attempt)) throw cancelledError(attempt);
    if (attempt.timeoutMs <= 0) throw deadlineError(attempt);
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

      const stopWaiting = limitWait(attempt, () => {
        settle();
        reject(deadlineError(attempt));
      });
      const signals = [attempt.signal, attempt.closed];
      const settle = (): void => {
        stopWaiting();
        for (const signal of signals) signal?.removeEventListener('abort', onAbort);
      };

      for (const signal of signals) signal?.addEventListener('abort', onAbort, { once: true });
      ask().then(resolve, reject).finally(settle);
    });
  }

  async #authenticate({ username, password }: AuthConfig): Promise<string | undefined> {
    const request = authenticateRequest.encode({ name: username, password });
    const plan: CallPlan = {
      method: 'authenticate',
      lane: 'calls',
      options: undefined,
      needsLeader: true,
    };
    try {
      return await this.#pass(this.#start(plan), undefined, async (attempt) => {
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

/** Repeats a read that etcd dropped for a new leader. That leader can answer, so there is no pause. */
async function retryAfterElection<T>(read: () => Promise<T>): Promise<T> {
  for (let retries = 0; ; retries++) {
    try {
      return await read();
    } catch (error) {
      const isElection = isEtcdError(error) && error.message === 'etcdserver: leader changed';
      if (!isElection || retries === MAX_ELECTION_RETRIES) throw error;
    }
  }
}

/** Repeats a call whose TLS connection was closed while it opened, as etcdctl does. etcd has not seen such a call. */
async function repeatHandshakes<T>(attempt: Attempt, work: Work<T>): Promise<T> {
  const { lane, clock, connectTimeoutMs, timeoutMs, silence } = attempt;
  const startedAt = clock.monotonic();
  let spentMs = 0;
  for (let repeats = 0; ; repeats++) {
    try {
      return await work(silence ? attempt : { ...attempt, timeoutMs: timeoutMs - spentMs });
    } catch (error) {
      if (!lane.usesTls || !wasClosedEarly(error)) throw error;

      spentMs = clock.monotonic() - startedAt;
      const isLate = spentMs >= Math.min(connectTimeoutMs, silence ? Infinity : timeoutMs);
      if (repeats === MAX_HANDSHAKE_REPEATS || isLate) throw await explainClosing(error, attempt);
      if (isStopped(attempt)) throw cancelledError(attempt);
    }
  }
}

const wasClosedEarly = (error: unknown): error is EtcdError =>
  isEtcdError(error) && (error.fault === 'closedInHandshake' || error.fault === 'closedAtOnce');

/** Finds out whether the handshakes failed because the port has no TLS. */
async function explainClosing(error: EtcdError, attempt: Attempt): Promise<EtcdError> {
  const { lane, connectTimeoutMs, signal, closed, hasAnswered } = attempt;
  if (hasAnswered) return error;

  const stopped = AbortSignal.any([signal ?? closed, closed]);
  const isPlain = await speaksPlainHttp2(
    addressOf({ name: lane.endpoint }),
    connectTimeoutMs,
    stopped,
  );
  return isPlain ? error.with({ code: 'tls', fault: 'plainPort' }) : error;
}

/** Whether to try another endpoint: this one was not reached, or cannot serve for now. */
function shouldTryNextEndpoint(error: unknown): error is EtcdError {
  return (
    isEtcdError(error) &&
    (error.grpcCode === status.UNAVAILABLE ||
      error.message === 'etcdserver: not capable' ||
      isLearnerRefusal(error))
  );
}

/**
 * Whether to retry the call with a new auth token. A watch's refusal is in its first message, and
 * before 3.5 an expired token reads there as "permission denied".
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
function combineFailures(failures: readonly EtcdError[]): EtcdError {
  const telling =
    failures.find(isNoLeader) ?? failures.find((one) => one.code !== 'unavailable') ?? failures[0];
  if (telling === undefined) throw new Error('no endpoint was tried');
  if (failures.length === 1) return telling;
  return telling.with({ cause: new AggregateError(failures, 'every endpoint failed') });
}
