/** Wraps plain functions as gRPC handlers with our codec, and keeps the log of calls. */
import {
  status,
  type sendUnaryData,
  type Server,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type ServerWritableStream,
  type UntypedHandleCall,
} from '@grpc/grpc-js';
import { systemClock } from '#common/time/clock';
import type { Codec } from '#engine/etcd/rpc/codec';
import { CallFailure } from '../store/failures';

/** Runs before a call is served; a promise delays it, and what it throws refuses it. */
export type OnCall = (method: string) => void | Promise<void>;

export interface CallRecord {
  /** The gRPC path, such as `/etcdserverpb.KV/Range`. */
  readonly method: string;
  /** The decoded request; for a Watch call, the list of requests so far. */
  readonly request: object;
  /** Monotonic milliseconds. */
  readonly startedAt: number;
  /** When the answer was complete, refused or given up; undefined while it goes on. */
  endedAt: number | undefined;
  /** Whether the client cancelled it or went away before its end. */
  cancelled: boolean;
  /** Messages passed to gRPC so far; 1 for an answered unary call. */
  messages: number;
  /** The gRPC status it was refused with. */
  failure: { readonly code: number; readonly details: string } | undefined;
}

export interface CallContext {
  readonly server: Server;
  /** Gets every call. Without it, none is kept. */
  readonly log: CallRecord[] | undefined;
  readonly onCall: OnCall | undefined;
}

interface Cancellable {
  once(event: 'cancelled', listener: () => void): unknown;
}

export interface MethodCodecs<Request extends object, Response extends object> {
  readonly request: Pick<Codec<Request>, 'decode'>;
  readonly response: { encode(message: Response): Uint8Array };
}

/** Adds a method to the gRPC server, with its codecs. */
function register<Request extends object, Response extends object>(
  { server }: CallContext,
  method: string,
  type: 'unary' | 'serverStream' | 'bidi',
  { request, response }: MethodCodecs<Request, Response>,
  handle: UntypedHandleCall,
): void {
  const encode = (message: Response): Buffer => {
    const { buffer, byteOffset, length } = response.encode(message);
    return Buffer.from(buffer, byteOffset, length);
  };

  // Bytes in the decoded request are plain arrays, not Buffers, which compare as another type.
  const decode = ({ buffer, byteOffset, length }: Buffer): Request =>
    request.decode(new Uint8Array(buffer, byteOffset, length));
  server.register(method, handle, encode, decode, type);
}

/** The status of a failure; a bug in the server becomes Unknown and never ends the process. */
function statusOf(error: unknown): { code: status; details: string } {
  if (error instanceof CallFailure) return { code: error.code, details: error.details };
  return { code: status.UNKNOWN, details: error instanceof Error ? error.message : String(error) };
}

function begin(
  context: CallContext,
  method: string,
  request: object,
  call: Cancellable,
): CallRecord {
  const record: CallRecord = {
    method,
    request,
    startedAt: systemClock.monotonic(),
    endedAt: undefined,
    cancelled: false,
    messages: 0,
    failure: undefined,
  };
  context.log?.push(record);
  call.once('cancelled', () => {
    record.cancelled ||= record.endedAt === undefined;
    endCall(record);
  });
  return record;
}

function endCall(record: CallRecord): void {
  record.endedAt ??= systemClock.monotonic();
}

function refuse(record: CallRecord, error: unknown): { code: status; details: string } {
  const failure = statusOf(error);
  record.failure = failure;
  endCall(record);
  return failure;
}

export function serveUnary<Request extends object, Response extends object>(
  context: CallContext,
  method: string,
  codecs: MethodCodecs<Request, Response>,
  answer: (request: Request) => Response,
): void {
  const handle = async (
    call: ServerUnaryCall<Request, Response>,
    callback: sendUnaryData<Response>,
  ): Promise<void> => {
    const record = begin(context, method, call.request, call);
    try {
      await context.onCall?.(method);
      if (record.cancelled) return;

      const response = answer(call.request);
      record.messages = 1;
      endCall(record);
      callback(null, response);
    } catch (error) {
      callback(refuse(record, error));
    }
  };

  register(
    context,
    method,
    'unary',
    codecs,
    (...args: Parameters<typeof handle>) => void handle(...args),
  );
}

/** Serves a streaming method. Each message is produced only after the previous one was sent. */
export function serveStream<Request extends object, Response extends object>(
  context: CallContext,
  method: string,
  codecs: MethodCodecs<Request, Response>,
  answer: (request: Request) => Iterable<Response>,
): void {
  const handle = async (call: ServerWritableStream<Request, Response>): Promise<void> => {
    const record = begin(context, method, call.request, call);
    try {
      await context.onCall?.(method);
      for (const message of answer(call.request)) {
        if (record.cancelled) return;

        record.messages++;
        await written(call, message);
      }

      endCall(record);
      call.end();
    } catch (error) {
      call.emit('error', refuse(record, error));
    }
  };

  register(
    context,
    method,
    'serverStream',
    codecs,
    (call: ServerWritableStream<Request, Response>) => void handle(call),
  );
}

/** Sends a message. Resolves when it has left, or the client is gone: gRPC then forgets the message. */
async function written<T>(call: ServerWritableStream<object, T>, message: T): Promise<void> {
  await new Promise<void>((resolve) => {
    const done = (): void => {
      call.off('cancelled', done);
      resolve();
    };

    call.once('cancelled', done);
    call.write(message, done);
  });
}

export interface DuplexSession<Request> {
  handle(request: Request): void;
  /** The client can take more again. */
  resume(): void;
  close(): void;
}

/** Serves a duplex call that lasts until the client cancels it, also after it stopped sending. */
export function serveDuplex<Request extends object, Response extends object>(
  context: CallContext,
  method: string,
  codecs: MethodCodecs<Request, Response>,
  open: (send: (response: Response) => boolean) => DuplexSession<Request>,
): void {
  const handle = async (call: ServerDuplexStream<Request, Response>): Promise<void> => {
    const requests: Request[] = [];
    const record = begin(context, method, requests, call);
    await context.onCall?.(method);
    if (record.cancelled) return;

    const session = open((response) => {
      record.messages++;
      return call.write(response);
    });
    call.once('cancelled', () => session.close());
    call.on('drain', () => session.resume());
    call.on('data', (request: Request) => {
      requests.push(request);
      session.handle(request);
    });
  };

  register(context, method, 'bidi', codecs, (call: ServerDuplexStream<Request, Response>) => {
    handle(call).catch((error: unknown) => call.emit('error', statusOf(error)));
  });
}

/** Refuses every call of a method at once; the request is not read. */
export function refuseMethod(context: CallContext, method: string, failure: CallFailure): void {
  context.server.register(
    method,
    (call: ServerDuplexStream<object, object>) => {
      const record = begin(context, method, {}, call);
      call.emit('error', refuse(record, failure));
    },
    () => Buffer.alloc(0),
    (bytes: Buffer): object => bytes,
    'bidi',
  );
}
