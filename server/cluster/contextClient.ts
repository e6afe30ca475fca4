/** Reads the API server of a kubeconfig context: directly, or else through kubectl. */
import type { Clock } from '../common/clock';
import { decodedText } from '../common/decodedText';
import { cellText } from '../common/text/escape';
import { Deadline } from './deadline';
import { ClusterError, NeedsKubectlError, ProgramStartError } from './errors';
import type { HttpTransport } from './httpTransport';
import {
  getRaw,
  kubectlContexts,
  kubectlCurrentContext,
  kubectlTarget,
  type GetOptions,
  type KubectlOptions,
  type KubectlTarget,
} from './kubectl';

/** Stands for the current context, unless a context has this name. */
export const CURRENT_CONTEXT = '.';

export interface Limit {
  readonly value: number;
  /** The value as the user writes it. */
  readonly text: string;
  /** Ends the error message. */
  readonly advice: string;
}

export interface ClientOptions extends Omit<KubectlOptions, 'onStderr'> {
  readonly clock: Clock;
  /** Standard input is a terminal. A login then has no timeout. */
  readonly canPrompt: boolean;
  /** Shows what kubectl and login plugins print. Without it, errors end in their last lines. */
  readonly onStderr?: (line: string) => void;
  /** Milliseconds that one request may wait for the server; 0 for no limit. */
  readonly timeout: Limit;
  /** Bytes of one reply, unpacked. */
  readonly byteBudget: Limit;
}

/** A program prints its error last, after any log lines. */
const KEPT_LINES = 2;
const MAX_LINE_LENGTH = 500;

/** The limits and the standard error of one request. */
class Call {
  readonly deadline: Deadline;
  readonly options: KubectlOptions;
  private stderr: string[] = [];

  constructor(private readonly client: ClientOptions) {
    this.deadline = new Deadline(client.timeout.value, client.signal, client.clock);
    const keep = (line: string): void => {
      this.stderr = [...this.stderr, line.slice(0, MAX_LINE_LENGTH)].slice(-KEPT_LINES);
    };
    this.options = { ...client, signal: this.deadline.signal, onStderr: client.onStderr ?? keep };
  }

  /** The error to throw in place of this one. */
  explain(error: unknown, what: string): unknown {
    const { signal, timeout } = this.client;
    if (signal.aborted) return signal.reason;
    const details = this.stderr.length === 0 ? '' : `: ${this.stderr.join(' ').replace(/\.$/, '')}`;
    if (this.deadline.hasExpired) {
      return new ClusterError(
        `reading ${what} did not finish in ${timeout.text}${details}. ${timeout.advice}`,
      );
    }
    if (error instanceof ClusterError) error.message += details;
    return error;
  }
}

/** The names of all contexts. Runs no login plugin, and contacts no server. */
export async function contextNames(options: ClientOptions): Promise<string[]> {
  const { loadKubeconfig } = await import('./kubeconfig');
  const config = await loadKubeconfig(options).catch(() => undefined);
  const names = [...(config?.contexts.keys() ?? [])];
  const call = new Call(options);
  try {
    // A wrapper, such as that of k3s, has a kubeconfig of its own.
    names.push(...(await kubectlContexts(call.options)));
  } catch (error) {
    if (names.length === 0 || options.signal.aborted) throw call.explain(error, 'the kubeconfig');
  } finally {
    call.deadline.pause();
  }
  return [...new Set(names)].toSorted();
}

/** Reads nothing, and starts nothing, before the first `get`. Send one request at a time. */
export class ContextClient {
  private opened: Promise<void> | undefined;
  private http: HttpTransport | undefined;
  private target: KubectlTarget | undefined;
  /** Undefined while only kubectl can name the current context. */
  private name: string | undefined;
  private whyKubectl = '';
  private keepsKuberc = false;

  constructor(
    context: string,
    private readonly options: ClientOptions,
  ) {
    this.name = context === CURRENT_CONTEXT ? undefined : context;
  }

  /** A `GetPath`. */
  readonly get = (path: string, options?: GetOptions): AsyncIterable<string> => {
    if (options?.newConnection === true) this.http?.disconnect();
    return decodedText(this.readWithinLimits(path));
  };

  close(): void {
    this.http?.close();
  }

  private async *readWithinLimits(path: string): AsyncGenerator<Uint8Array> {
    const { byteBudget } = this.options;
    const call = new Call(this.options);
    let size = 0;
    try {
      for await (const piece of this.read(path, call)) {
        size += piece.length;
        if (size > byteBudget.value) {
          throw new ClusterError(
            `the API server sent more than ${byteBudget.text}. ${byteBudget.advice}`,
          );
        }
        call.deadline.pause();
        yield piece;
        call.deadline.resume();
      }
    } catch (error) {
      const context = this.name === undefined ? 'the current context' : `context ${this.name}`;
      throw call.explain(error, cellText(`${path.replace(/\?.*/s, '')} in ${context}`));
    } finally {
      call.deadline.pause();
    }
  }

  private async *read(path: string, call: Call): AsyncGenerator<Uint8Array> {
    const { options } = call;
    try {
      await (this.opened ??= this.open());
      if (this.http !== undefined) {
        yield* this.http.get(path, call);
        return;
      }
    } catch (error) {
      if (!(error instanceof NeedsKubectlError)) throw error;
      this.close();
      this.http = undefined;
      this.whyKubectl = error.message;
    }
    // A kuberc can set default flags that `get --raw` refuses.
    const env = this.keepsKuberc ? options.env : { ...options.env, KUBERC: 'off' };
    yield* this.readWithKubectl(path, { ...options, env });
  }

  /** Loads the parsers and the library only now, for a fast start. */
  private async open(): Promise<void> {
    const { loadKubeconfig, restrictsPlugins } = await import('./kubeconfig');
    const { contextSettings } = await import('./contextSettings');
    this.keepsKuberc = await restrictsPlugins(this.options);
    const config = await loadKubeconfig(this.options);
    if (config.contexts.has(CURRENT_CONTEXT)) this.name ??= CURRENT_CONTEXT;
    this.name ??= config.currentContext || undefined;
    if (this.name === undefined) {
      throw new NeedsKubectlError('the kubeconfig has no current context');
    }
    const settings = contextSettings(config, this.name, this.options.env);
    if (settings.user.exec && this.keepsKuberc) {
      throw new NeedsKubectlError('only kubectl can apply the credentialPluginPolicy of kuberc');
    }
    const { HttpTransport } = await import('./httpTransport');
    this.http = new HttpTransport(settings, this.options);
  }

  private async *readWithKubectl(
    path: string,
    options: KubectlOptions,
  ): AsyncGenerator<Uint8Array> {
    try {
      this.name ??= await kubectlCurrentContext(options);
      this.target ??= await kubectlTarget(this.name, options);
      yield* getRaw(this.target, path, options);
    } catch (error) {
      if (!(error instanceof ProgramStartError)) throw error;
      throw new ClusterError(`${this.whyKubectl}, and ${error.message}`, { cause: error });
    }
  }
}
