/** The read-only interface over a session: plain requests in, plain data out. */
import type { Log } from '#common/process/log';
import type { Attempt } from './attempt';
import type { ThrowDenied } from './denied';
import type {
  CallOptions,
  ConnectionObserver,
  EtcdReader,
  Member,
  MemberStatus,
  RangeReply,
  RangeRequest,
  RangeStreamChunk,
  WatchRequest,
  WatchStream,
} from './interfaces';
import { KeyReads } from './keyReads';
import { isKineHeader, KineReads, refusedByKine, type PlainRead } from './kine';
import { startStream, type OpenedStream } from './leader';
import type { MessageSource } from './messageStream';
import { ReadQueue } from './readQueue';
import { decodeReply, type WithHeader } from './replies';
import type { Codec } from './rpc/codec';
import {
  memberListRequest,
  memberListResponse,
  rangeRequest,
  rangeResponse,
  rangeStreamResponse,
  statusRequest,
  statusResponse,
} from './rpc/codecs';
import type { RangeResponse } from './rpc/messages';
import type { EndpointLanes, CallPlan, Session } from './session';
import { unaryCall } from './unaryCall';
import { openWatch } from './watchStream';
import { EtcdError, isEtcdError } from './errors';

const noSerializable =
  'kine has no serializable reads: this connection makes linearizable ones instead';

export interface ReaderOptions {
  readonly session: Session;
  readonly endpoints: readonly EndpointLanes[];
  readonly serializable: boolean;
  readonly byteBudget: number;
  readonly throwDenied: ThrowDenied;
  readonly log: Log;
}

interface Reply<T> {
  readonly message: T;
  readonly bytes: number;
  readonly endpoint: string;
}

export class Reader implements EtcdReader {
  readonly #session: Session;
  readonly #lanes: readonly EndpointLanes[];
  readonly #throwDenied: ThrowDenied;
  readonly #reads: KineReads;
  #streamedLikeKine = false;
  #observer: ConnectionObserver | undefined;
  readonly #queue = new ReadQueue();
  readonly #keyReads = new KeyReads(this, (request, options) =>
    this.#queue.run(() => this.#reads.range(request, options), options),
  );
  readonly safePages = this.#keyReads.safePages.bind(this.#keyReads);
  readonly endpoints: readonly string[];
  readonly serializable: boolean;
  readonly byteBudget: number;

  constructor(options: ReaderOptions) {
    this.#session = options.session;
    this.#lanes = options.endpoints;
    this.#throwDenied = options.throwDenied;
    this.#reads = new KineReads({
      read: (request, callOptions) => this.#read(request, callOptions),
      version: async (callOptions) =>
        (await this.status(callOptions?.endpoint ?? this.currentEndpoint, callOptions)).version,
      onKine: () => {
        if (options.serializable) options.log.warn(noSerializable);
      },
    });
    this.endpoints = options.endpoints.map(({ name }) => name);
    this.serializable = options.serializable;
    this.byteBudget = options.byteBudget;
  }

  get currentEndpoint(): string {
    return this.#session.current.name;
  }

  get isKine(): boolean {
    return this.#reads.isKine;
  }

  get mayBeKine(): boolean {
    return this.isKine || this.#streamedLikeKine;
  }

  get usesTls(): boolean {
    return this.#session.current.calls.usesTls;
  }

  async range(request: RangeRequest, options?: CallOptions): Promise<RangeReply> {
    const reply = await this.#keyReads.range(request, options);
    return this.isKine ? { ...reply, isKine: true } : reply;
  }

  async #read(request: RangeRequest, options?: CallOptions): Promise<PlainRead> {
    const only = options?.endpoint === undefined ? undefined : this.#lanesOf(options.endpoint);
    const needsLeader = !this.#wantsSerializable(options);
    const plan: CallPlan = {
      method: 'range',
      lane: 'calls',
      options,
      needsLeader,
      ...(only && { only }),
    };
    const { message, bytes, endpoint } = await this.#unary(
      plan,
      this.#encodeRange(request, options),
      rangeResponse,
    ).catch((error: unknown) => this.#throwDenied(error, request, options));
    const { kvs, count, more, header } = message;
    const revision = header?.revision ?? 0n;
    const reply = { kvs, count, more, revision, bytes, endpoint, ...this.#linearized(options) };
    return { reply, mayBeKine: isKineHeader(header) };
  }

  /**
   * Streams a range. The timeout runs only while the consumer waits, and starts again at each
   * message: how long the whole stream lasts depends on its reader.
   */
  async *rangeStream(
    request: RangeRequest,
    options?: CallOptions,
  ): AsyncGenerator<RangeStreamChunk, void, undefined> {
    if (!(await this.#reads.canStream(request, options))) {
      yield await this.range(request, options);
      return;
    }

    const opened = await this.#openStream(request, options).catch(async (error: unknown) => {
      // kine refuses some options. Learn which ones, and try once more without them.
      const revealsKine = !this.#reads.isIdentified && refusedByKine(error) !== undefined;
      if (!revealsKine) throw error;

      await this.#reads.identify(options);
      return this.#openStream(request, options);
    });
    try {
      let message = opened.first;
      while (message !== undefined) {
        const { mayBeKine, ...chunk } = chunkOf(message, opened.source.attempt);
        this.#streamedLikeKine ||= mayBeKine;
        yield { ...chunk, ...this.#linearized(options) };
        message = await nextOf(opened.source);
      }
    } catch (error) {
      if (isEtcdError(error)) opened.source.attempt.observer?.failed(error);
      if (isEtcdError(error, 'unavailable')) this.#session.leave(error.endpoint);
      throw error;
    } finally {
      opened.source.cancel();
    }
  }

  watch(request: WatchRequest, options?: CallOptions): WatchStream {
    return openWatch(this.#session, request, options, this.#throwDenied);
  }

  async status(endpoint: string, options?: CallOptions): Promise<MemberStatus> {
    const only = this.#lanesOf(endpoint);
    const plan: CallPlan = { method: 'status', lane: 'calls', options, only };
    const { message } = await this.#unary(plan, statusRequest.encode({}), statusResponse);
    const isKine = isKineHeader(message.header);
    if (isKine) this.#reads.note();
    this.#keyReads.noteVersion(endpoint, message.version);
    const status: MemberStatus = {
      endpoint,
      version: message.version,
      revision: message.header?.revision ?? 0n,
      dbSizeBytes: message.dbSize,
      dbSizeInUseBytes: message.dbSizeInUse,
      quotaBytes: message.dbSizeQuota,
      leader: message.leader,
      memberId: message.header?.memberId ?? 0n,
      clusterId: message.header?.clusterId ?? 0n,
      raft: { committed: message.raftIndex, applied: message.raftAppliedIndex },
      isLearner: message.isLearner,
      errors: message.errors,
      isKine,
    };
    this.#observer?.gaveStatus?.(status);
    return status;
  }

  /**
   * Lists the cluster's members. etcd before 3.5 ignores `linearizable`, and answers from the
   * member asked.
   */
  async members(options?: CallOptions): Promise<readonly Member[]> {
    const linearizable = !(options?.serializable ?? this.serializable);
    const plan: CallPlan = { method: 'memberList', lane: 'calls', options };
    const request = memberListRequest.encode({ linearizable });
    const { message } = await this.#unary(plan, request, memberListResponse);
    return message.members.map(({ ID, name, clientURLs, isLearner }) => ({
      id: ID,
      name,
      clientUrls: clientURLs,
      ...(isLearner && { isLearner }),
    }));
  }

  ping(endpoint: string, deadlineMs: number): Promise<void> {
    return this.#session.ping(this.#lanesOf(endpoint), deadlineMs);
  }

  testConnection(endpoint: string): Promise<void> {
    return this.#session.testConnection(this.#lanesOf(endpoint));
  }

  observe(observer: ConnectionObserver): void {
    this.#observer = observer;
    this.#session.observe(observer);
  }

  close(): void {
    this.#session.close();
  }

  #lanesOf(endpoint: string): EndpointLanes {
    const lanes = this.#lanes.find(({ name }) => name === endpoint);
    if (lanes === undefined) throw unknownEndpoint(endpoint);
    return lanes;
  }

  #openStream(request: RangeRequest, options: CallOptions | undefined): Promise<OpenedStream> {
    const needsLeader = !this.#wantsSerializable(options);
    const plan: CallPlan = { method: 'rangeStream', lane: 'streams', options, needsLeader };
    const encoded = this.#encodeRange(request, options);
    return this.#session
      .run(plan, (attempt) => startStream(attempt, encoded))
      .catch((error: unknown) => this.#throwDenied(error, request, options));
  }

  #encodeRange(request: RangeRequest, options: CallOptions | undefined): Uint8Array {
    // kine has no serializable reads.
    const serializable = !this.#reads.isIdentified && this.#wantsSerializable(options);
    return rangeRequest.encode({ ...request, serializable });
  }

  #wantsSerializable(options: CallOptions | undefined): boolean {
    return options?.serializable ?? this.serializable;
  }

  /**
   * Marks the reply to a serializable read that was sent as a linearizable one, because the server
   * is kine.
   */
  #linearized(options: CallOptions | undefined): { readonly serializable?: false } {
    return this.#reads.isIdentified && this.#wantsSerializable(options)
      ? { serializable: false }
      : {};
  }

  #unary<T extends WithHeader>(
    plan: CallPlan,
    request: Uint8Array,
    codec: Codec<T>,
  ): Promise<Reply<T>> {
    return this.#session.run(plan, async (attempt) => {
      const reply = await unaryCall(attempt, request);
      const message = decodeReply(codec, reply, attempt);
      return { message, bytes: reply.length, endpoint: attempt.lane.endpoint };
    });
  }
}

function nextOf(source: MessageSource): Promise<Buffer | undefined> {
  const { observer, lane, limitMs } = source.attempt;
  const endWait = observer?.waiting(lane.endpoint);
  return source.next(limitMs).finally(endWait);
}

const emptyRange = (): RangeResponse => ({ header: undefined, kvs: [], more: false, count: 0n });

function chunkOf(message: Buffer, attempt: Attempt): RangeStreamChunk & { mayBeKine: boolean } {
  const decoded = decodeReply(rangeStreamResponse, message, attempt);
  const { header, kvs, count, more } = decoded.rangeResponse ?? emptyRange();
  return {
    kvs,
    count,
    more,
    bytes: message.length,
    endpoint: attempt.lane.endpoint,
    ...(header !== undefined && { revision: header.revision }),
    mayBeKine: isKineHeader(header),
  };
}

function unknownEndpoint(endpoint: string): EtcdError {
  return new EtcdError({
    code: 'other',
    message: `${endpoint} is not one of this connection's endpoints`,
    endpoint,
    method: 'status',
  });
}
