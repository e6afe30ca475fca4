/** An open etcd: whether it answers, is still the same one, and has RangeStream. */
import { NO_LEADER } from '#common/text/quorum';
import { asSentence } from '#common/text/sentences';
import { utf8 } from '#common/cluster/bytes';
import { isEtcdError, needsUser } from '#engine/etcd/errors';
import type { Member } from '#engine/etcd/interfaces';
import { compareEndpoints, listMembers, MEMBER_NOTE_MS } from '#engine/sources/clusterMembers';
import { probeRangeStream, type RangeStreamProbe } from '#engine/etcd/probe';
import { normalizeRoot, rootBytes } from '#engine/kube/resources/resources';
import { disagreementText } from '#protocol/connections/members';
import type { ProbeCause, RangeStreamAnswer, Replacement } from '#protocol/connections/status';
import type { EtcdSource } from '#engine/sources/etcdSource';
import type { EtcdAccess } from '#engine/sources/source';
import type { Access, NamedConnection } from '../accessFlags';
import { ConnectionMonitor } from './connectionMonitor';
import { badRequest, cancelled } from '../../editor/failures';
import { OpenConnection, type ConnectionParts, type ConnectionHealth } from '../openConnection';

export interface EtcdConnectionParts extends ConnectionParts<EtcdSource> {
  readonly access: Access;
  /** Called when another etcd answers, after this connection was closed. */
  readonly onReplaced?: (replacement: Replacement) => void;
  /** Why this connection took the place of an earlier one. */
  readonly replaced?: Replacement | undefined;
  /** Adds detail to the transport's error when etcd cannot be reached. */
  readonly explain?: (error: unknown) => unknown;
  /** Ends what was started for this connection alone. */
  readonly stop?: () => void;
}

const NOT_CHECKED: RangeStreamAnswer = { answer: 'unknown', reason: 'Not checked yet.' };
const NOT_SUPPORTED: RangeStreamAnswer = { answer: 'notSupported' };

export class EtcdConnection extends OpenConnection {
  private readonly etcd: EtcdAccess;
  private readonly monitor: ConnectionMonitor;
  /** What the last probe or list showed. */
  private answer = NOT_CHECKED;
  /** The cluster's members when the user last connected or refreshed. */
  private cluster: readonly Member[] = [];
  /** Running probes that the user sees. */
  private probes = 0;
  private isReprobing = false;
  /** etcd was unreachable since the last probe, so `answer` may be about another one. */
  private isStale = false;
  private probedAt = 0;
  private probeCause: ProbeCause | undefined;

  constructor(private readonly parts: EtcdConnectionParts) {
    super(parts);
    this.etcd = parts.source.etcd;
    this.monitor = new ConnectionMonitor({
      reader: this.etcd.reader,
      namespaceKey: utf8(`${normalizeRoot(this.root)}namespaces/kube-system`),
      clock: parts.clock,
      closed: this.closed,
      onChange: () => {
        this.isStale ||= this.monitor.outage !== undefined;
        parts.onChange();
      },
      onRecovered: () => {
        this.recoveries += 1;
      },
      onServerChanged: () => void this.reprobe(),
      onReplaced: (endpoint, evidence) =>
        this.noteReplaced(
          `The etcd at ${endpoint} has changed its version, or was restored or replaced (${evidence}).`,
        ),
    });
  }

  get access(): NamedConnection {
    return { reader: this.etcd.reader, access: this.parts.access };
  }

  get wasProbed(): boolean {
    return this.probeCause !== undefined;
  }

  protected health(gate: boolean): ConnectionHealth {
    const { members, outage } = this.monitor;
    const { replaced } = this.parts;
    const { probeCause } = this;
    const coverage = this.monitor.findCoverage(this.cluster);
    return {
      endpoints: this.etcd.reader.endpoints,
      probing: this.probes > 0 || (this.isStale && outage === undefined),
      members,
      ...(coverage && { coverage }),
      ...(outage && { unreachable: outage }),
      ...(replaced && { replaced }),
      rangeStream: gate ? this.shownRangeStream() : { answer: 'gateOff' },
      probedAt: this.probedAt,
      ...(probeCause && { probeCause }),
    };
  }

  /** RangeStream support for the next list. A recent refusal overrides the probe. */
  rangeStream(): RangeStreamAnswer {
    return this.etcd.features.supports('RangeStream') ? this.answer : NOT_SUPPORTED;
  }

  /** RangeStream support for the status bar. It is unknown while etcd cannot be reached. */
  private shownRangeStream(): RangeStreamAnswer {
    const { outage } = this.monitor;
    if (outage !== undefined) return { answer: 'unknown', reason: outage.reason };
    if (this.isStale) return NOT_CHECKED;

    // The engine may remember a refusal: from before an upgrade, or by another member.
    const wait = this.etcd.features.retryInMs();
    if (this.answer.answer !== 'supported' || wait === 0) return this.answer;
    return { answer: 'supported', retryAt: Math.round(this.clock.now() + wait) };
  }

  /** Rejects if no endpoint answers, if they are of different clusters, or if etcd requires a user and the connection has none. */
  async requireAnswer(signal: AbortSignal): Promise<void> {
    const results = await this.monitor.checkAll('probe', signal);
    const first = results[0]?.failure;
    if (results.every(({ failure }) => failure !== undefined)) {
      throw this.parts.explain?.(first) ?? first;
    }

    // The first list reports any other failure to read.
    for (const { readFailure } of results) {
      if (isEtcdError(readFailure, 'userEmpty')) throw readFailure;
    }

    const isDenied = results.some(({ readFailure }) =>
      isEtcdError(readFailure, 'permissionDenied'),
    );
    if (isDenied && !this.parts.access.user) await this.requireKnownUser(signal);
    await this.requireOneCluster(signal);
  }

  /** Rejects if the client certificate names no etcd user. The monitor's reads do not ask etcd why it refused. */
  private async requireKnownUser(signal: AbortSignal): Promise<void> {
    const request = { key: rootBytes(this.root), countOnly: true };
    await this.etcd.reader.range(request, { signal }).catch((error: unknown) => {
      if (needsUser(error)) throw error;
    });
  }

  private async requireOneCluster(signal: AbortSignal): Promise<void> {
    const answering = this.monitor.members.filter(({ problem }) => problem === '');
    const endpoints = answering.map(({ endpoint }) => endpoint);
    const split = await compareEndpoints(this.etcd.reader, endpoints, signal);
    const problem = disagreementText({ split });
    if (problem) throw badRequest(asSentence(problem));
  }

  /**
   * Asks for the versions, unless `requireAnswer` just did, the members and RangeStream. A failure becomes part
   * of the status. Rejects when it is cancelled, the connection closed, or a reconnection finds different clusters.
   */
  async probe(signal: AbortSignal, cause: Exclude<ProbeCause, 'list'>): Promise<void> {
    const combined = AbortSignal.any([signal, this.closed]);
    this.probes += 1;
    this.onChange();
    try {
      if (cause !== 'connect') await this.monitor.checkAll('probe', combined);

      // Another etcd has answered, perhaps at only one of the endpoints.
      if (cause === 'reconnect') await this.requireOneCluster(combined);
      await Promise.all([this.probeStream(combined, cause), this.readMembers(combined)]);
    } finally {
      this.probes -= 1;
      this.onChange();
    }
  }

  /**
   * Probes again after a reconnection. Shows no spinner: a proxy may close the idle connection
   * every minute.
   */
  private async reprobe(): Promise<void> {
    if (this.isReprobing || !this.wasProbed || this.monitor.outage !== undefined) return;

    this.isReprobing = true;

    // The probe rejects once the connection is closed.
    await this.probeStream(this.closed, 'reconnect').catch(() => undefined);
    this.isReprobing = false;
    this.onChange();
  }

  private async readMembers(signal: AbortSignal): Promise<void> {
    if (this.monitor.outage !== undefined) return;

    this.cluster = await listMembers(this.etcd.reader, signal, MEMBER_NOTE_MS).catch(
      (error: unknown) => {
        throw signal.aborted ? cancelled() : error;
      },
    );
  }

  private async probeStream(signal: AbortSignal, cause: ProbeCause): Promise<void> {
    if (this.monitor.outage === undefined) {
      const { reader } = this.etcd;
      const lacksLeader = this.monitor.members.some(({ errors }) => errors?.includes(NO_LEADER));
      const serializable = reader.serializable || lacksLeader;
      const answer = await probeRangeStream(reader, rootBytes(this.root), { signal, serializable });
      if (signal.aborted) throw cancelled();

      this.applyProbe(answer);
    }

    this.isStale = this.monitor.outage !== undefined;
    this.noteProbed(cause);
  }

  private noteProbed(cause: ProbeCause): void {
    this.probedAt = this.clock.now();
    this.probeCause = cause;
  }

  private noteReplaced(sentence: string): void {
    if (this.closed.aborted) return;

    this.closedBy = { at: this.clock.now(), sentence };
    this.close();
    this.parts.onReplaced?.(this.closedBy);
  }

  private applyProbe(probe: RangeStreamProbe): void {
    if (probe.answer === 'supported') this.answer = { answer: 'supported' };
    else if (probe.answer === 'unknown') this.answer = { answer: 'unknown', reason: probe.reason };
    else this.answer = { answer: 'notSupported', ...(probe.proxy ? { byProxy: true } : {}) };
  }

  override noteStream(result: 'streamed' | 'refused'): void {
    if (result === 'streamed') this.noteStreamed();
    else this.noteFallback();
  }

  private noteFallback(): void {
    // Only a probe finds out that a proxy refuses the stream, so its answer stays.
    if (this.answer.answer !== 'notSupported') this.answer = NOT_SUPPORTED;
    this.noteProbed('list');
    this.onChange();
  }

  /** A list was streamed, which proves support better than any probe. */
  private noteStreamed(): void {
    if (this.answer.answer === 'supported') return;

    this.answer = { answer: 'supported' };
    this.noteProbed('list');
    this.onChange();
  }

  override close(): void {
    if (this.closed.aborted) return;

    super.close();
    this.parts.stop?.();
  }
}
