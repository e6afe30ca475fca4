/** Runs kubectl without a terminal: with a deadline and a size limit, and with its error text in ours. */
import { ClusterError } from '../../cluster/errors';
import { contextNames, getRaw, type GetPath, type KubectlOptions } from '../../cluster/kubectl';
import type { Settings } from '../../protocol/settings';
import { plainText } from '../failures';

export type KubectlLimits = Pick<Settings, 'deadlineSeconds' | 'byteBudgetMiB'>;

/** kubectl prints its error last, after any log lines. */
const KEPT_LINES = 2;

export class KubectlRunner {
  constructor(
    private readonly limits: KubectlLimits,
    readonly signal: AbortSignal,
  ) {}

  async contextNames(): Promise<string[]> {
    const { options, rethrow } = this.start();
    return contextNames(options).catch(rethrow);
  }

  getter(context: string): GetPath {
    return (path) => this.get(context, path);
  }

  private async *get(context: string, path: string): AsyncGenerator<string> {
    const { byteBudgetMiB } = this.limits;
    const { options, rethrow } = this.start();
    let size = 0;
    try {
      for await (const piece of getRaw(context, path, options)) {
        size += Buffer.byteLength(piece);
        if (size > byteBudgetMiB * 1024 ** 2) {
          throw new ClusterError(
            `the API server sent more than ${byteBudgetMiB} MiB. Read fewer objects, or raise etcdList.byteBudgetMiB`,
          );
        }
        yield piece;
      }
    } catch (error) {
      rethrow(error);
    }
  }

  private start(): { options: KubectlOptions; rethrow: (error: unknown) => never } {
    const { deadlineSeconds } = this.limits;
    const deadline = AbortSignal.timeout(deadlineSeconds * 1000);
    let stderr: string[] = [];
    const options: KubectlOptions = {
      env: process.env,
      signal: AbortSignal.any([this.signal, deadline]),
      // Standard input may carry the messages of the language server.
      stdin: 'ignore',
      onStderr: (line) => {
        stderr = [...stderr, plainText(line)].slice(-KEPT_LINES);
      },
    };
    const rethrow = (error: unknown): never => {
      const details = stderr.length === 0 ? '' : `: ${stderr.join(' ').replace(/\.$/, '')}`;
      if (error instanceof ClusterError) throw new ClusterError(`${error.message}${details}`);
      if (!deadline.aborted) throw error;
      throw new ClusterError(
        `kubectl did not finish in ${deadlineSeconds} s${details}. Log in from a terminal first, or raise etcdList.deadlineSeconds`,
      );
    };
    return { options, rethrow };
  }
}
