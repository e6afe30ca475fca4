/** Joins the events of a request's stages, in any order and from any number of files. */
import { blamesServer } from '#diagnosis/questions/traffic/rows';
import type { LoggedLine, LoggedRequest } from '../log/loggedRequest';
import { copied } from './keep';
import { SeenIds } from './seenIds';

export interface JoinedRequests {
  /** Called once for each request that was answered. */
  answered(request: LoggedRequest): void;
  /** Called for each further event of a request that was answered, as from a second log. */
  repeated(request: LoggedRequest): void;
  /** Called once for each request that has only its first stage. */
  unanswered(request: LoggedRequest): void;
  /** Called once for each watch that ended, after `answered`. */
  watchEnded(request: LoggedRequest): void;
  /** Gets the reason of a trace whose request is counted without it. */
  addLine(line: LoggedLine): void;
}

/** Far more than an API server has in flight. */
const MAX_WAITING = 15_000;
/** Most requests end within this many events, and need no copy. */
const MAX_FRESH_EVENTS = 4000;
const MAX_TRACES = 50_000;
const WATCH_END = 1;

export class StageJoiner {
  private readonly seen = new SeenIds();
  private readonly fresh = new Map<string, LoggedRequest>();
  private readonly waiting = new Map<string, LoggedRequest>();
  /** The audit event or the HTTP line of the same request says more, and may come later. */
  private readonly traces = new Map<string, LoggedRequest>();
  private events = 0;

  constructor(private readonly joined: JoinedRequests) {}

  /** Takes one event of a request. A first stage or a trace waits for the event of the request's end. */
  add(request: LoggedRequest): void {
    const { id, stage } = request;
    if (id === '' && request.counted?.isJoined === true) {
      this.addJoined(request);
      return;
    }

    this.events++;
    if (this.events % MAX_FRESH_EVENTS === 0) this.keepFresh();
    if (stage === 'RequestReceived') {
      // Without an ID, the event of its end cannot be told from another request.
      if (id !== '') this.fresh.set(id, request);
      return;
    }

    if (id === '') {
      // A request that fails to authenticate has only the stage ResponseStarted.
      if (stage !== 'ResponseStarted' || request.code === 401) this.addEnd(request, true);
      return;
    }

    if (request.slowLog === 'trace') {
      this.keepTrace(request);
      return;
    }

    this.forget(id);
    this.addEnd(this.traces.size > 0 ? this.withTrace(request) : request, this.seen.add(id));
  }

  /** Call it after the last event. */
  end(): void {
    this.keepFresh();
    this.giveUp(Infinity);
    this.countTraces();
  }

  /** Requests without an end wait, since their outcome depends on the rest of the input. */
  private addJoined(row: LoggedRequest): void {
    // `add` keeps a first stage only if it has an ID, so make one up.
    if (row.stage === 'RequestReceived') this.add({ ...row, id: `row ${this.events}` });
    else this.joined.answered(row);
  }

  /** An HTTP line states no reason, and an audit event names no validating webhook. */
  private withTrace(request: LoggedRequest): LoggedRequest {
    const trace = this.traces.get(request.id);
    const stated = sureReasonOf(trace);
    this.traces.delete(request.id);
    if (stated === undefined) return request;

    const { stated: own, code = 200 } = request;

    // A slow step is not why a request failed, and another reason must not replace the answer's.
    const saysMore = own
      ? own.reason === stated.reason && own.name === ''
      : code < 400 || stated.reason.step === undefined;
    if (!saysMore) this.addAsLine(trace);
    return saysMore ? { ...request, stated } : request;
  }

  private addAsLine(trace: LoggedRequest | undefined): void {
    const line = { stated: sureReasonOf(trace), at: trace?.receivedAt ?? 0 };
    if (blamesServer(line)) this.joined.addLine(line);
  }

  private keepTrace(trace: LoggedRequest): void {
    if (this.seen.has(trace.id)) {
      this.addAsLine(trace);
      return;
    }

    const copy = { ...detached(trace), stage: trace.stage };
    this.traces.set(copy.id, copy);
    if (this.traces.size > MAX_TRACES) this.countTraces();
  }

  private countTraces(): void {
    for (const [id, trace] of this.traces) if (this.seen.add(id)) this.joined.answered(trace);
    this.traces.clear();
  }

  private addEnd(request: LoggedRequest, isNew: boolean): void {
    const { id, verb, stage } = request;
    if (isNew) this.joined.answered(request);
    else this.joined.repeated(request);
    if (verb !== 'watch' || stage === 'ResponseStarted') return;

    if (id === '' || this.seen.add(id, WATCH_END)) this.joined.watchEnded(request);
  }

  private forget(id: string): void {
    const wasFresh = this.fresh.size > 0 && this.fresh.delete(id);
    if (!wasFresh && this.waiting.size > 0) this.waiting.delete(id);
  }

  private keepFresh(): void {
    for (const request of this.fresh.values()) {
      // In a log with the newest events first, the end came before.
      if (this.seen.has(request.id)) continue;

      const copy = detached(request);
      this.waiting.set(copy.id, copy);
    }

    this.fresh.clear();
    if (this.waiting.size > MAX_WAITING) this.giveUp(MAX_WAITING / 2);
  }

  /** Reports the `count` oldest waiting requests as unanswered. */
  private giveUp(count: number): void {
    let left = count;
    for (const [id, request] of this.waiting) {
      if (left <= 0) return;

      left--;
      this.waiting.delete(id);
      const isNew = this.seen.add(id);
      if (isNew) this.joined.unanswered(request);
    }
  }
}

/**
 * The reason that a trace states, unless it blames the watch cache. A trace shows a late watch cache
 * only by the time of a step, which a stalled etcd gives too.
 */
const sureReasonOf = (trace: LoggedRequest | undefined): LoggedRequest['stated'] =>
  trace?.stated?.reason.fault === 'watchCache' ? undefined : trace?.stated;

function detached(request: LoggedRequest): LoggedRequest {
  return {
    ...request,
    id: copied(request.id),
    stage: 'RequestReceived',
    verb: copied(request.verb),
    uri: copied(request.uri),
    address: copied(request.address),
    groups: request.groups && copied(request.groups),
    pod: request.pod && copied(request.pod),
    webhooks: request.webhooks && copied(request.webhooks),
    objectRef: undefined,
  };
}
