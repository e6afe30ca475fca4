/** Opens a kubeconfig context for a command: logins share the terminal, and failures become `CliError`. */
import { ContextClient, CURRENT_CONTEXT } from '../../cluster/contextClient';
import { ClusterError, KubeconfigFileError, ResourceNameError } from '../../cluster/errors';
import type { GetPath } from '../../cluster/kubectl';
import { bytesText } from '../../common/text/numbers';
import { contextAccess } from '../args/contextFlags';
import type { Context } from '../context';
import { failure, usageError } from '../exit';

/** Call it once for a command. Its reads throw `ClusterError`. */
export function openContext(name: string, context: Context): GetPath {
  const { env, signal, clock, notes } = context;
  const { kubeconfig, commandTimeoutMs, byteBudget } = context.access ?? contextAccess({});
  return new ContextClient(name, {
    env,
    signal,
    clock,
    kubeconfig,
    stdin: 'inherit',
    canPrompt: context.confirm !== undefined,
    onStderr: (line) => {
      notes.line(line);
    },
    timeout: {
      value: commandTimeoutMs,
      text: `${commandTimeoutMs / 1000} s`,
      advice: 'Set the timeout with --command-timeout',
    },
    byteBudget: {
      value: byteBudget,
      text: `the byte budget of ${bytesText(byteBudget)}`,
      advice: 'Raise --byte-budget, or list in smaller pages (--chunk-size or --limit)',
    },
  }).get;
}

/** The name of a context in messages. */
export const contextLabel = (name: string): string =>
  name === CURRENT_CONTEXT ? 'the current context' : name;

export function throwAsCliError(error: unknown): never {
  if (!(error instanceof ClusterError)) throw error;
  const isUsage = error instanceof ResourceNameError || error instanceof KubeconfigFileError;
  throw (isUsage ? usageError : failure)(error.message, { cause: error });
}

export async function* withCliErrors(reply: AsyncIterable<string>): AsyncGenerator<string> {
  try {
    yield* reply;
  } catch (error) {
    throwAsCliError(error);
  }
}
