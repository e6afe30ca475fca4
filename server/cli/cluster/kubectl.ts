/** Runs kubectl for a command: it shares the terminal, and its failures become `CliError`. */
import { ClusterError, ResourceNameError } from '../../cluster/errors';
import { getRaw, type GetPath, type KubectlOptions } from '../../cluster/kubectl';
import type { Context } from '../context';
import { failure, usageError } from '../exit';

type Terminal = Pick<Context, 'env' | 'signal' | 'notes'>;

const kubectlOptions = ({ env, signal, notes }: Terminal): KubectlOptions => ({
  env,
  signal,
  stdin: 'inherit',
  onStderr: (line) => {
    notes.line(line);
  },
});

/** Call it once for a command. Its reads throw `ClusterError`. */
export function openContext(name: string, context: Context): GetPath {
  return (path) => getRaw(name, path, kubectlOptions(context));
}

export function throwAsCliError(error: unknown): never {
  if (!(error instanceof ClusterError)) throw error;
  const cliError = error instanceof ResourceNameError ? usageError : failure;
  throw cliError(error.message, { cause: error });
}

export async function* kubectlGet(
  cluster: string,
  path: string,
  terminal: Terminal,
): AsyncGenerator<string> {
  try {
    yield* getRaw(cluster, path, kubectlOptions(terminal));
  } catch (error) {
    throwAsCliError(error);
  }
}
