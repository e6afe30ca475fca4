/** One open connection: its reader, what is known of its etcd, and its end. */
import { equalBytes, utf8 } from '../common/bytes';
import type { Clock } from '../common/clock';
import type { FeatureChecker } from '../etcd/features';
import { isEtcdError } from '../etcd/errors';
import type { EtcdReader } from '../etcd/interfaces';
import { probeRangeStream, type RangeStreamProbe } from '../etcd/probe';
import type { Encryption } from '../kube/encryption/encryption';
import { normalizeRoot, rootBytes } from '../kube/resources/resources';
import type {
  ConnectionStatus,
  ProbeCause,
  RangeStreamAnswer,
  Replacement,
} from '../protocol/status';
import type { RangeMeasure, RequestRecord } from '../store/interfaces';
import type { CustomDefinition } from '../targets/customDefinition';
import type { DiscoveredResource } from '../targets/storedKeys';
import type { Access } from './accessFlags';
import { ConnectionMonitor } from './connectionMonitor';
import { cancelled } from './failures';

export interface ConnectionParts {
  readonly name: string;
  readonly reader: EtcdReader;
  readonly root: string;
  /** Undefined without an EncryptionConfiguration. */
  readonly encryption?: Encryption | undefined;
  readonly access: Access;
  readonly isDemo: boolean;
  readonly features: FeatureChecker;
  readonly clock: Clock;
  /** Called after every change of `status`. */
  readonly onChange: () => void;
  /** Called when another etcd answers, after this connection was closed. */
  readonly onReplaced?: (replacement: Replacement) => void;
  /** Why this connection took the place of an earlier one. */
  readonly replaced?: Replacement | undefined;
  /** Adds detail to the transport's error when etcd cannot be reached. */
  readonly explain?: (error: unknown) => unknown;
  /** Ends what was started for this connection alone. */
  readonly stop?: () => void;
}

/** The count of a list that may run next: one without a limit, at the latest revision. */
export interface MeasuredList extends RangeMeasure {
  readonly keyPrefix: Uint8Array;
  readonly requests: readonly RequestRecord[];
}

interface DefinitionsRead {
  readonly names: ReadonlySet<string> | undefined;
  readonly at: number;
}

type OpenStatus = Omit<Extract<ConnectionStatus, { state: 'connected' }>, 'connectionNumber'>;

const notAsked: RangeStreamAnswer = { answer: 'unknown', reason: 'Not checked yet.' };
const triedAgain: RangeStreamAnswer = {
  answer: 'unknown',
  reason: 'The next list tries it again.',
};

export class OpenConnection {
  readonly name: string;
  readonly reader: EtcdReader;
  readonly root: string;
  readonly encryption: Encryption | undefined;
  readonly access: Access;
  readonly isDemo: boolean;
  readonly features: FeatureChecker;
  /** Definitions of custom resources read so far, by `PLURAL.GROUP`. */
  readonly definitions = new Map<string, CustomDefinition>();
  /** Resources that have keys and no definition, by `PLURAL.GROUP`. */
  discoveredResources: ReadonlyMap<string, DiscoveredResource> = new Map();
  /** Optional built-in resources that this cluster serves. */
  readonly servedBuiltIns = new Set<string>();
  /** No list has shown it yet. */
  private measured: MeasuredList | undefined;
  private definitionsRead: DefinitionsRead | undefined;
  private readonly closing = new AbortController();
  private readonly monitor: ConnectionMonitor;
  private replacement: Replacement | undefined;
  private answer = notAsked;
  private byProxy = false;
  private retryAt: number | undefined;
  /** Running probes that the user sees. */
  private probes = 0;
  private isReprobing = false;
  /** etcd was unreachable since the last probe, so `answer` may be about another one. */
  private isStale = false;
  private probedAt = 0;
  private probeCause: ProbeCause | undefined;
  private retryTimer: NodeJS.Timeout | undefined;

  constructor(private readonly parts: ConnectionParts) {
    this.name = parts.name;
    this.reader = parts.reader;
    this.root = normalizeRoot(parts.root).replace(/(?<=.)\/$/, '');
    this.encryption = parts.encryption;
    this.access = parts.access;
    this.isDemo = parts.isDemo;
    this.features = parts.features;
    this.monitor = new ConnectionMonitor({
      reader: parts.reader,
      namespaceKey: utf8(`${normalizeRoot(parts.root)}namespaces/kube-system`),
      clock: parts.clock,
      closed: this.closed,
      onChange: () => {
        this.isStale ||= this.monitor.outage !== undefined;
        parts.onChange();
      },
      onServerChanged: () => void this.reprobe(),
      onReplaced: (endpoint, evidence) => {
        this.noteReplaced(`Another etcd now answers at ${endpoint} (${evidence}).`);
      },
    });
  }

  /** Names of the definitions that are stored; undefined before they were asked for, or when too many. */
  get definitionNames(): ReadonlySet<string> | undefined {
    return this.definitionsRead?.names;
  }

  /** Milliseconds since their names were read. */
  get definitionNamesAge(): number {
    const { definitionsRead, parts } = this;
    return definitionsRead === undefined ? Infinity : parts.clock.monotonic() - definitionsRead.at;
  }

  /** Records freshly read definition names; undefined if there are too many. */
  noteDefinitionNames(names: ReadonlySet<string> | undefined): void {
    this.definitionsRead = { names, at: this.parts.clock.monotonic() };
  }

  noteMeasured(measured: MeasuredList | undefined): void {
    this.measured = measured;
  }

  /** Returns the count for this prefix, once. */
  takeMeasured(keyPrefix: Uint8Array): MeasuredList | undefined {
    const { measured } = this;
    if (measured === undefined || !equalBytes(measured.keyPrefix, keyPrefix)) return undefined;
    this.measured = undefined;
    return measured;
  }

  /** Aborts when the connection is closed. */
  get closed(): AbortSignal {
    return this.closing.signal;
  }

  /** Set if the connection was closed because another etcd answered. */
  get closedBy(): Replacement | undefined {
    return this.replacement;
  }

  get wasProbed(): boolean {
    return this.probeCause !== undefined;
  }

  /** Without the connection's number, which its holder knows. */
  status(gate: boolean): OpenStatus {
    const { members, outage } = this.monitor;
    const { replaced } = this.parts;
    const { probeCause } = this;
    return {
      state: 'connected',
      name: this.name,
      endpoints: this.reader.endpoints,
      root: this.root,
      isDemo: this.isDemo,
      source: { kind: this.isDemo ? 'demo' : 'etcd', id: this.name },
      cannot: {},
      probing: this.probes > 0 || (this.isStale && outage === undefined),
      members,
      ...(outage && { unreachable: outage }),
      ...(replaced && { replaced }),
      rangeStream: gate ? this.shownRangeStream() : { answer: 'gateOff' },
      probedAt: this.probedAt,
      ...(probeCause && { probeCause }),
    };
  }

  /** RangeStream support for the next list. A recent refusal overrides the probe. */
  rangeStream(): RangeStreamAnswer {
    if (this.features.supports('RangeStream')) return this.answer;
    const { retryAt, byProxy } = this;
    return {
      answer: 'notSupported',
      ...(retryAt === undefined ? {} : { retryAt }),
      ...(byProxy ? { byProxy } : {}),
    };
  }

  /** An etcd that cannot be reached supports nothing, whatever it answered before. */
  private shownRangeStream(): RangeStreamAnswer {
    const { outage } = this.monitor;
    if (outage !== undefined) return { answer: 'unknown', reason: outage.reason };
    return this.isStale ? notAsked : this.rangeStream();
  }

  /** Rejects if no endpoint answers, or if etcd requires a user and the connection has none. */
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
  }

  /**
   * Asks for the versions, unless `requireAnswer` just did, and for RangeStream. A failure becomes part
   * of the status. Rejects when it is cancelled or the connection closed.
   */
  async probe(signal: AbortSignal, cause: Exclude<ProbeCause, 'list'>): Promise<void> {
    const both = AbortSignal.any([signal, this.closed]);
    this.probes += 1;
    this.parts.onChange();
    try {
      if (cause !== 'connect') await this.monitor.checkAll('probe', both);
      await this.probeStream(both, cause);
    } finally {
      this.probes -= 1;
      this.parts.onChange();
    }
  }

  /** Shows no spinner: a proxy may close the idle connection every minute. */
  private async reprobe(): Promise<void> {
    if (this.isReprobing || !this.wasProbed || this.monitor.outage !== undefined) return;
    this.isReprobing = true;
    // It rejects once the connection is closed.
    await this.probeStream(this.closed, 'reconnect').catch(() => undefined);
    this.isReprobing = false;
    this.parts.onChange();
  }

  private async probeStream(signal: AbortSignal, cause: ProbeCause): Promise<void> {
    if (this.monitor.outage === undefined) {
      const answer = await probeRangeStream(this.reader, rootBytes(this.root), { signal });
      if (signal.aborted) throw cancelled();
      this.take(answer);
    }
    this.isStale = this.monitor.outage !== undefined;
    this.noteProbed(cause);
  }

  private noteProbed(cause: ProbeCause): void {
    this.probedAt = this.parts.clock.now();
    this.probeCause = cause;
  }

  private noteReplaced(sentence: string): void {
    if (this.closed.aborted) return;
    this.replacement = { at: this.parts.clock.now(), sentence };
    this.close();
    this.parts.onReplaced?.(this.replacement);
  }

  private take(probe: RangeStreamProbe): void {
    this.byProxy = probe.answer === 'notSupported' && probe.proxy;
    if (probe.answer === 'supported') this.answer = { answer: 'supported' };
    else if (probe.answer === 'unknown') this.answer = { answer: 'unknown', reason: probe.reason };
    else this.answer = { answer: 'notSupported', ...(probe.proxy ? { byProxy: true } : {}) };
  }

  /** A list was refused the stream: the engine remembers it, and so does the status. */
  noteFallback(): void {
    const wait = this.features.retryInMs();
    this.retryAt = Math.round(this.parts.clock.now() + wait);
    clearTimeout(this.retryTimer);
    this.retryTimer = setTimeout(() => {
      this.noteRetry();
    }, wait + 1);
    this.retryTimer.unref();
    this.noteProbed('list');
    this.parts.onChange();
  }

  private noteRetry(): void {
    this.answer = triedAgain;
    this.retryAt = undefined;
    this.parts.onChange();
  }

  /** A list was answered by a stream, which is the best proof. */
  noteStreamed(): void {
    if (this.answer.answer === 'supported') return;
    this.answer = { answer: 'supported' };
    this.noteProbed('list');
    this.parts.onChange();
  }

  /** Ends its lists and calls. */
  close(): void {
    if (this.closed.aborted) return;
    clearTimeout(this.retryTimer);
    this.closing.abort();
    this.reader.close();
    this.parts.stop?.();
  }
}
