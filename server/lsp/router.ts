/** Registers typed request handlers, validates parameters and turns failures into responses. */
import type { CancellationToken } from 'vscode-languageserver/node';
import { requestParams, type LspRequest, type LspRequests } from '#protocol/lsp';
import { check } from '#protocol/schema';
import { failureOf, InvalidParamsError, isEtcdFailure, responseError } from './failures';

export interface RequestCall {
  /** Aborts when the client cancels the request. */
  readonly signal: AbortSignal;
}

type Params<M extends LspRequest> = LspRequests[M]['params'];
type Result<M extends LspRequest> = LspRequests[M]['result'];

export interface Router {
  handle<M extends LspRequest>(
    method: M,
    handler: (params: Params<M>, call: RequestCall) => Result<M> | Promise<Result<M>>,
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

export function createRouter(port: RequestPort, reports: Reports): Router {
  return {
    handle(method, handler) {
      port.onRequest(method, async (...args) => {
        const token = args.at(-1) as CancellationToken;
        const stop = new AbortController();
        const subscription = token.onCancellationRequested(() => stop.abort());
        if (token.isCancellationRequested) stop.abort();
        try {
          return await handler(parseParams(method, args.length > 1 ? args[0] : null), {
            signal: stop.signal,
          });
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

/** Throws `InvalidParamsError` if the parameters do not match the schema. */
function parseParams<M extends LspRequest>(method: M, value: unknown): Params<M> {
  const checked = check(requestParams[method], value);
  if ('problem' in checked) throw new InvalidParamsError(checked.problem);
  return checked.value;
}

function stackOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
