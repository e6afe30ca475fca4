/** Registers typed request handlers, validates parameters and turns failures into responses. */
import type { CancellationToken } from 'vscode-languageserver/node';
import type * as v from 'valibot';
import { cellText } from '#common/text/escape';
import { ConnectionHandle } from '#protocol/messages/handle';
import { connectionParams, requestParams } from '#protocol/messages/lsp';
import type { ConnectionRequest, LspRequest, LspRequests } from '#protocol/messages/lsp';
import { check, type TypeOf } from '#protocol/messages/schema';
import type { ConnectionHolder } from '../connections/connectionHolder';
import { onConnection } from '../connections/onConnection';
import type { OpenConnection } from '../connections/openConnection';
import {
  badRequest,
  failureOf,
  InvalidParamsError,
  isEtcdFailure,
  responseError,
} from '../editor/failures';

export interface RequestCall<M extends LspRequest = LspRequest> {
  /** Aborts when the client cancels the request, or a connection that it needs closes. */
  readonly signal: AbortSignal;
  readonly connection: M extends ConnectionRequest ? OpenConnection : OpenConnection | undefined;
}

type Holder = Pick<ConnectionHolder, 'current' | 'required' | 'connectionNumber'>;
type Params<M extends LspRequest> = LspRequests[M]['params'];
type Result<M extends LspRequest> = LspRequests[M]['result'];

export interface Router {
  handle<M extends LspRequest>(
    method: M,
    handler: (params: Params<M>, call: RequestCall<M>) => Result<M> | Promise<Result<M>>,
  ): void;
}

export interface RequestPort {
  onRequest(method: string, handler: (...args: unknown[]) => Promise<unknown>): unknown;
}

export interface Reports {
  /** Called with the stack of an internal error. */
  fault(text: string): void;
  /** Called with one sentence for an etcd failure. */
  failure(text: string): void;
}

/**
 * The requests that describe the source as it is now. The others begin at something that the user
 * already sees, such as a row, and so go on reading a snapshot whose file was replaced.
 */
const ABOUT_NOW: ReadonlySet<LspRequest> = new Set([
  'etcdList/probe',
  'etcdList/storedResources',
  'etcdList/keyLevel',
  'etcdList/storedNamespaces',
  'etcdList/usage',
  'etcdList/overview',
  'etcdList/checkCluster',
  'etcdList/checkWorkspace',
  'etcdList/history',
  'etcdList/recover',
  'etcdList/openNamedObject',
  'etcdList/measure',
  'etcdList/serve',
  'etcdList/forecastWays',
  'etcdList/compareWays',
]);

export function createRouter(port: RequestPort, reports: Reports, holder: Holder): Router {
  return {
    handle(method, handler) {
      port.onRequest(method, async (...args) => {
        const token = args.at(-1) as CancellationToken;
        const stop = new AbortController();
        const subscription = token.onCancellationRequested(() => stop.abort());
        if (token.isCancellationRequested) stop.abort();
        try {
          // For a request without parameters, the cancellation token is the only argument.
          const sent = args.length > 1 ? args[0] : null;
          const params: Params<typeof method> = parse(requestParams[method], sent);
          checkHandle(sent, holder);
          const run = async (signal: AbortSignal, connection?: OpenConnection) => {
            const needsSameFile = connection?.source.snapshot && ABOUT_NOW.has(method);
            if (needsSameFile) await connection.requireSameFile();
            return handler(params, { signal, connection } as RequestCall<typeof method>);
          };

          return await (method in connectionParams
            ? onConnection(holder.required(), stop.signal, run)
            : run(stop.signal, holder.current));
        } catch (error) {
          const failure = failureOf(error);
          if (failure.code === 'internal') reports.fault(`${method}: ${stackOf(error)}`);
          if (isEtcdFailure(failure)) reports.failure(`${method}: ${failure.sentence}`);
          throw responseError(error);
        } finally {
          subscription.dispose();
        }
      });
    },
  };
}

/** Throws if the request has a handle, and that is not the open connection's. */
function checkHandle(params: unknown, holder: Holder): void {
  const { handle } = (params ?? {}) as { handle?: unknown };
  if (handle === undefined) return;

  const { number, name } = parse(ConnectionHandle, handle);
  if (number === holder.connectionNumber) return;

  // If nothing is open, that is the reason to give.
  holder.required();
  if (number === null) throw badRequest('The connection was not open yet. Try again once it is.');

  throw badRequest(
    `The connection changed: this action began on "${cellText(name)}", which was closed or reopened since. Try again. If you started from an object or a history, open that again first.`,
  );
}

/** Throws `InvalidParamsError` if the value does not match the schema. */
function parse<S extends v.GenericSchema>(schema: S, value: unknown): TypeOf<S> {
  const checked = check(schema, value);
  if ('problem' in checked) throw new InvalidParamsError(checked.problem);
  return checked.value;
}

function stackOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
