/** Opens a kubeconfig context for a command. Logins share the terminal. */
import { ContextClient, CURRENT_CONTEXT } from '../../cluster/contextClient';
import type { GetPath } from '../../cluster/kubectl';
import { bytesText } from '../../common/text/numbers';
import { contextAccess } from '../args/contextFlags';
import type { Context } from '../context';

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
