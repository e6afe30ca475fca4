/**
 * Whether one endpoint answers, and whether it is still the same etcd. Sends nothing while its
 * connection stays open and its calls succeed without a long wait.
 */
import { NO_LEADER } from '#common/text/quorum';
import type { Clock } from '#common/time/clock';
import { cellText } from '#common/text/escape';
import { describeEtcdError } from '#engine/etcd/describe';
import { isEtcdError, isNoLeader, undefinedIfDenied, type EtcdError } from '#engine/etcd/errors';
import type { CallOptions, EtcdReader, ReplyHeader } from '#engine/etcd/interfaces';
import type { MemberInfo, Outage, OutageCause } from '#protocol/connections/status';
import {
  findChange,
  findOtherCluster,
  OTHER_CLUSTER_ID,
  systemNamespace,
  type EtcdIdentity,
  type SystemNamespace,
} from './etcdIdentity';
import { isUnreachable } from '../../editor/failures';
import { HangDetector } from './hangDetector';

export interface EndpointMonitorParts {
  readonly endpoint: string;
  readonly reader: Pick<EtcdReader, 'status' | 'range' | 'testConnection'>;
  readonly namespaceKey: Uint8Array;
  readonly clock: Clock;
  readonly closed: AbortSignal;
  /** What another endpoint of the connection has answered. */
  readonly peerIdentity: () => EtcdIdentity | undefined;
  /** `member` or `outage` changed. */
  readonly onChange: () => void;
  /** The next call may reach another server: after a reconnect, or because this one went down. */
  readonly onServerChanged: () => void;
  /** The endpoint answered a check after an outage or a lost connection. */
  readonly onRecovered: () => void;
  /** The endpoint went silent while a call waited. */
  readonly onHang: () => void;
  readonly onReplaced: (evidence: string) => void;
}

export interface EndpointCheck {
  /** Why the member neither returned nor denied its status. */
  readonly failure?: unknown;
  /** Why it did not return a key. */
  readonly readFailure?: unknown;
}

const MAX_ERROR_LENGTH = 200;
const FIRST_DELAY_MS = 250;
const MAX_DELAY_MS = 10_000;
/** A failure this soon after a check delays the next check. */
const STABLE_MS = 5000;
/**
 * The deadline of a check over a connection that stayed open, after a call has already timed out.
 */
const MAX_SILENCE_MS = 5000;
/** One failure may be a tunnel that restarts, or a proxy that cut one connection. */
const FAILURES_FOR_OUTAGE = 2;

export class EndpointMonitor {
  identity: EtcdIdentity | undefined;
  outage: Outage | undefined;
  readonly hangs = new HangDetector({
    ping: () => this.ping(),
    seemsUp: () => this.identity !== undefined && this.outage === undefined,
    onHang: (failure) => this.noteHang(failure),
  });
  /** Why a member that answers refused the last check. */
  private refusal = '';
  /** The errors of its last status, and a missing leader that a call has shown since. */
  private errors: readonly string[] = [];
  /** Monotonic time at which we last asked whether the member has a leader again. */
  private leaderAskedAt = -Infinity;
  /** The highest revision that the member in `identity` has reported. */
  private revision = 0n;
  private lastHeader: ReplyHeader | undefined;
  /** False once the next call may reach another etcd. */
  private isVerified = false;
  private closings = 0;
  private answers = 0;
  private hadOutage = false;
  private cause: OutageCause = 'closed';
  /** Failed checks since the last answer. */
  private failures = 0;
  /** Background checks since the connection was last stable. */
  private attempts = 0;
  /** Monotonic time of the last check that got an answer; undefined if the last one got none. */
  private answeredAt: number | undefined;
  private checking: Promise<EndpointCheck> | undefined;
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly parts: EndpointMonitorParts) {}

  get member(): MemberInfo {
    const problem = this.outage?.reason ?? this.refusal;
    const version = problem === '' ? (this.identity?.version ?? '') : '';
    const errors = problem === '' ? this.errors : [];
    return {
      endpoint: this.parts.endpoint,
      version,
      problem,
      ...(errors.length > 0 && { errors }),
    };
  }

  noteErrors(errors: readonly string[]): void {
    this.errors = errors.map((error) => cellText(error).slice(0, MAX_ERROR_LENGTH));
    this.parts.onChange();
  }

  /** A call at this endpoint has shown whether the member has a leader. */
  noteLeader(hasLeader: boolean): void {
    const hadLeader = !this.errors.includes(NO_LEADER);
    if (hasLeader === hadLeader) return;

    this.leaderAskedAt = -Infinity;
    const others = this.errors.filter((error) => error !== NO_LEADER);
    this.errors = hasLeader ? others : [NO_LEADER, ...others];
    this.parts.onChange();
  }

  /** Another member has a leader. If this one had none, that may have been an election, so ask it again. */
  noteLeaderElsewhere(): void {
    const now = this.parts.clock.monotonic();
    const isDue = this.errors.includes(NO_LEADER) && now - this.leaderAskedAt >= STABLE_MS;
    if (!isDue || this.outage !== undefined) return;

    this.leaderAskedAt = now;
    void this.check();
  }

  /** A closed connection is not an outage yet: proxies and tunnels close idle ones. */
  noteClosed(): void {
    this.closings += 1;
    this.isVerified = false;
    if (this.failures === 0) this.cause = 'closed';
    this.schedule();
  }

  noteAnswer(header?: ReplyHeader): void {
    this.lastHeader = header;

    // If etcd denied its status, the first reply with IDs supplies them.
    if (header?.clusterId && this.identity && this.identity.clusterId === undefined) {
      this.identity = { ...this.identity, ...header };
    }

    const { identity } = this;

    // kine and etcd's gRPC proxy send headers without IDs.
    if (identity !== undefined && header !== undefined && header.clusterId !== 0n) {
      // Calls wait for such a check, and it finds better evidence.
      const isVerifying = this.checking !== undefined && !this.isVerified;
      if (header.clusterId !== identity.clusterId && !isVerifying) {
        this.parts.onReplaced(OTHER_CLUSTER_ID);
        return;
      }

      const isNewer = header.memberId === identity.memberId && header.revision > this.revision;
      if (isNewer) this.revision = header.revision;
    }

    this.answers += 1;
    this.hangs.noteAnswer();
    this.failures = 0;
    if (this.outage === undefined) return;

    this.outage = undefined;
    this.parts.onChange();

    // The status stays "checking" until the next check, so do not wait for the backoff.
    this.stop();
    this.attempts = 0;
    this.schedule();
  }

  noteFailure(error: EtcdError): void {
    if (isNoLeader(error)) this.noteLeader(false);
    if (isRefusal(error)) this.noteAnswer();
    else if (isSilence(error) && this.checking === undefined) {
      this.failures += 1;
      this.cause = 'request';
      this.schedule();
    }
  }

  /** Undefined if a call may start now. Otherwise checks first, and rejects if nothing answers. */
  beforeCall(): Promise<void> | undefined {
    if (this.isVerified) return undefined;

    return this.checkNow('request').then(({ failure }) => {
      if (isSilence(failure)) throw failure;
    });
  }

  /** Checks for a user who is waiting, so a single failure counts as an outage. */
  async checkNow(cause: OutageCause): Promise<EndpointCheck> {
    const result = await this.check();
    if (isSilence(result.failure) && this.failures > 0) this.noteOutage(result.failure, cause);
    return result;
  }

  stop(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
  }

  private schedule(): void {
    const { clock, closed } = this.parts;
    if (closed.aborted || this.timer !== undefined || this.checking !== undefined) return;

    const { answeredAt } = this;
    if (answeredAt !== undefined && clock.monotonic() - answeredAt >= STABLE_MS) this.attempts = 0;
    const backoff = Math.min(FIRST_DELAY_MS * 2 ** (this.attempts - 1), MAX_DELAY_MS);
    const check = (): void =>
      void this.check(this.isVerified ? { deadlineMs: MAX_SILENCE_MS } : {});
    this.timer = setTimeout(check, this.attempts === 0 ? 0 : backoff).unref();
    this.attempts += 1;
  }

  /** Never rejects. Callers share a check that is running. */
  private check(options: CallOptions = {}): Promise<EndpointCheck> {
    this.stop();
    const { closings, answers, isVerified } = this;
    const isReconnect = !isVerified && this.identity !== undefined;
    this.checking ??= this.identify({ ...options, signal: this.parts.closed })
      .catch((failure: unknown): EndpointCheck => ({ failure }))
      .then((result) => {
        this.checking = undefined;
        if (this.parts.closed.aborted) return result;

        if (isSilence(result.failure)) this.noteSilence(result.failure, answers !== this.answers);
        else this.noteChecked(result, isReconnect, closings !== this.closings);
        return result;
      });
    return this.checking;
  }

  private async identify(options: CallOptions): Promise<EndpointCheck> {
    const { reader, endpoint } = this.parts;
    const before = this.identity && { ...this.identity, revision: this.revision };
    const status = await reader.status(endpoint, options).catch(undefinedIfDenied);

    // A member without a leader answers a serializable read too. But without a status we need the
    // read's revision, which a proxy's cache would make too old.
    const readOptions = status ? { ...options, serializable: true } : options;
    const { namespace, readFailure } = await this.readNamespace(readOptions);

    // The namespace identified this etcd before, so without it the check is incomplete.
    if (isSilence(readFailure) && before?.namespace !== undefined) throw readFailure;

    const version = status && cellText(status.version).slice(0, 100);
    const header = status ?? (namespace ? this.lastHeader : before);
    const now: EtcdIdentity = { revision: 0n, ...header, version, namespace };

    // An endpoint that has never answered can only be compared with the other endpoints.
    const peer = this.hadOutage ? this.parts.peerIdentity() : undefined;
    const change = before ? findChange(before, now) : peer && findOtherCluster(peer, now);
    if (change !== undefined) this.parts.onReplaced(change);
    this.identity = { ...now, namespace: namespace ?? before?.namespace };
    this.revision = now.revision;
    return { readFailure };
  }

  private async readNamespace(
    options: CallOptions,
  ): Promise<{ readonly namespace?: SystemNamespace; readonly readFailure?: unknown }> {
    const { reader, endpoint, namespaceKey: key } = this.parts;
    try {
      const reply = await reader.range({ key }, { ...options, endpoint });
      return { namespace: systemNamespace(reply) };
    } catch (readFailure) {
      return { readFailure };
    }
  }

  private async ping(): Promise<EtcdError | undefined> {
    try {
      await this.parts.reader.testConnection?.(this.parts.endpoint);
      return undefined;
    } catch (error) {
      return isSilence(error) ? error : undefined;
    }
  }

  private noteHang(error: EtcdError): void {
    this.answeredAt = undefined;
    this.failures = FAILURES_FOR_OUTAGE;
    this.noteOutage(error, 'request');
    this.schedule();
    this.parts.onHang();
  }

  /** A running list can get answers while a check fails, as when etcd shuts down gracefully. */
  private noteSilence(error: EtcdError, othersAnswered: boolean): void {
    this.answeredAt = undefined;
    if (!othersAnswered) this.failures += 1;
    if (this.failures >= FAILURES_FOR_OUTAGE) this.noteOutage(error, this.cause);
    this.schedule();
  }

  private noteOutage(error: EtcdError, cause: OutageCause): void {
    const reason = describeEtcdError(error);
    if (this.parts.closed.aborted || reason === this.outage?.reason) return;

    const isNew = this.outage === undefined;
    this.outage = { since: this.parts.clock.now(), cause, ...this.outage, reason };
    this.hadOutage = true;
    this.parts.onChange();
    if (isNew) this.parts.onServerChanged();
  }

  /** A refusal is not retried in the background: it may be a wrong password. */
  private noteChecked(
    { failure }: EndpointCheck,
    isReconnect: boolean,
    closedAgain: boolean,
  ): void {
    const { hadOutage } = this;

    // Reset the backoff, or the long delay of the last outage would hide the next one.
    if (this.answeredAt === undefined) this.attempts = 0;
    this.answeredAt = this.parts.clock.monotonic();
    this.refusal = failure === undefined ? '' : describeEtcdError(failure);
    this.isVerified = failure === undefined && !closedAgain;
    this.failures = 0;
    this.outage = undefined;
    this.hadOutage = false;
    if (isReconnect || hadOutage) {
      this.parts.onRecovered();
      this.parts.onServerChanged();
    }

    this.parts.onChange();

    // The connection closed during the check, so the next call may reach another etcd.
    if (closedAgain && failure === undefined) this.schedule();
  }
}

/** etcd itself refused the call, so it is reachable. */
function isRefusal({ code, message }: EtcdError): boolean {
  return message.startsWith('etcdserver:') || code === 'unimplemented' || code === 'replyTooLarge';
}

function isSilence(error: unknown): error is EtcdError {
  return isEtcdError(error) && isUnreachable(error) && !isRefusal(error);
}
