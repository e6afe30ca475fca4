/** A bare gRPC client for etcd. It sends requests unchanged and returns raw replies. */
import { Client, credentials, Metadata } from '@grpc/grpc-js';
import type { ClientDuplexStream, ClientReadableStream, ServiceError } from '@grpc/grpc-js';
import type { Codec } from '#engine/etcd/rpc/codec';
import * as rpc from '#engine/etcd/rpc/codecs';
import type * as pb from '#engine/etcd/rpc/generated/rpc_pb';
import type * as m from '#engine/etcd/rpc/messages';
import { methods } from '#engine/etcd/rpc/methods';

export interface StreamEnd<T> {
  readonly messages: readonly T[];
  /** Undefined if the stream succeeded. */
  readonly error: ServiceError | undefined;
}

const writer =
  <T extends object>(codec: Codec<T>) =>
  (message: Partial<T>): Buffer =>
    Buffer.from(codec.encode(message));

const reader =
  <T extends object>(codec: Codec<T>) =>
  (bytes: Buffer): T =>
    codec.decode(bytes);

export function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && 'code' in error && 'details' in error;
}

export class RawEtcd {
  private readonly client: Client;

  /** `endpoint` is `host:port`, without TLS. */
  constructor(endpoint: string) {
    this.client = new Client(endpoint, credentials.createInsecure(), {
      'grpc.max_receive_message_length': -1,
      'grpc.max_send_message_length': -1,
      'grpc.enable_http_proxy': 0,
      'grpc.use_local_subchannel_pool': 1,
    });
  }

  close(): void {
    this.client.close();
  }

  /** Rejects with the `ServiceError` of a call that failed. */
  unary<Request extends object, Response extends object>(
    path: string,
    request: readonly [Codec<Request>, Partial<Request>],
    response: Codec<Response>,
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      this.client.makeUnaryRequest(
        path,
        writer(request[0]),
        reader(response),
        request[1],
        new Metadata(),
        (error, reply) => {
          if (reply === undefined) reject(error ?? new Error('neither a reply nor an error'));
          else resolve(reply);
        },
      );
    });
  }

  range(request: Partial<m.WireRangeRequest>): Promise<m.RangeResponse> {
    return this.unary(methods.range, [rpc.rangeRequest, request], rpc.rangeResponse);
  }

  put(request: Partial<m.PutRequest>): Promise<m.PutResponse> {
    return this.unary(methods.put, [rpc.putRequest, request], rpc.putResponse);
  }

  deleteRange(request: Partial<m.DeleteRangeRequest>): Promise<m.DeleteRangeResponse> {
    return this.unary(
      methods.deleteRange,
      [rpc.deleteRangeRequest, request],
      rpc.deleteRangeResponse,
    );
  }

  txn(request: Partial<m.TxnRequest>): Promise<m.TxnResponse> {
    return this.unary(methods.txn, [rpc.txnRequest, request], rpc.txnResponse);
  }

  compact(
    request: Partial<m.PlainMessage<pb.CompactionRequest>>,
  ): Promise<m.PlainMessage<pb.CompactionResponse>> {
    return this.unary(methods.compact, [rpc.compactionRequest, request], rpc.compactionResponse);
  }

  status(): Promise<m.StatusResponse> {
    return this.unary(methods.status, [rpc.statusRequest, {}], rpc.statusResponse);
  }

  memberList(): Promise<m.MemberListResponse> {
    return this.unary(methods.memberList, [rpc.memberListRequest, {}], rpc.memberListResponse);
  }

  authenticate(
    request: Partial<m.PlainMessage<pb.AuthenticateRequest>>,
  ): Promise<m.PlainMessage<pb.AuthenticateResponse>> {
    return this.unary(
      methods.authenticate,
      [rpc.authenticateRequest, request],
      rpc.authenticateResponse,
    );
  }

  /** The raw call. Nothing is read until a listener is added. */
  openRangeStream(
    request: Partial<m.WireRangeRequest>,
  ): ClientReadableStream<m.RangeStreamResponse> {
    return this.client.makeServerStreamRequest(
      methods.rangeStream,
      writer(rpc.rangeRequest),
      reader(rpc.rangeStreamResponse),
      request,
    );
  }

  /** The whole stream, however it ends. */
  rangeStream(request: Partial<m.WireRangeRequest>): Promise<StreamEnd<m.RangeResponse>> {
    const call = this.openRangeStream(request);
    const messages: m.RangeResponse[] = [];
    return new Promise((resolve, reject) => {
      call.on('data', ({ rangeResponse }: m.RangeStreamResponse) => {
        if (rangeResponse === undefined) reject(new Error('a message without a range'));
        else messages.push(rangeResponse);
      });
      call.on('error', (error: Error) => {
        if (isServiceError(error)) resolve({ messages, error });
        else reject(error);
      });
      call.on('end', () => {
        resolve({ messages, error: undefined });
      });
    });
  }

  watch(): RawWatch {
    return new RawWatch(
      this.client.makeBidiStreamRequest(
        methods.watch,
        writer(rpc.watchRequest),
        reader(rpc.watchResponse),
      ),
    );
  }
}

/** One Watch call. Responses queue up until they are taken. */
export class RawWatch {
  private readonly responses: m.WatchResponse[] = [];
  private waiting: (() => void) | undefined;
  private error: Error | undefined;

  constructor(
    private readonly call: ClientDuplexStream<Partial<m.WireWatchRequest>, m.WatchResponse>,
  ) {
    call.on('data', (response: m.WatchResponse) => {
      this.responses.push(response);
      this.waiting?.();
    });
    call.on('error', (error: Error) => {
      this.error = error;
      this.waiting?.();
    });
  }

  create(request: Partial<m.WatchCreateRequest>): void {
    // An absent list reads as an empty one; the codec fills in all other defaults.
    this.call.write({ createRequest: request as m.WatchCreateRequest });
  }

  cancelWatch(watchId: bigint): void {
    this.call.write({ cancelRequest: { watchId } });
  }

  requestProgress(): void {
    this.call.write({ progressRequest: {} });
  }

  /** The next response; rejects with the call's error. */
  async next(): Promise<m.WatchResponse> {
    for (;;) {
      const response = this.responses.shift();
      if (response !== undefined) return response;
      if (this.error !== undefined) throw this.error;
      await new Promise<void>((resolve) => {
        this.waiting = resolve;
      });
    }
  }

  /** The number of responses not yet taken. */
  get queued(): number {
    return this.responses.length;
  }

  cancel(): void {
    this.call.cancel();
  }
}
