/** The flags that choose a kubeconfig context. */
import type { Command } from 'commander';
import { usageError } from '../exit';
import { parseDuration, parseSize } from '../quantities';
import { DEFAULT_BYTE_BUDGET, DEFAULT_COMMAND_TIMEOUT } from './connection';
import type { ContextAccess, UsagePlan } from './plan';

export interface ContextFlags {
  readonly context?: string;
  readonly kubeconfig?: string;
  readonly commandTimeout?: string;
  readonly byteBudget?: string;
}

export function addContextFlags(command: Command, description: string): void {
  command
    .option('--context <name>', `${description}; . is the current context`)
    .option('--kubeconfig <file>', 'Kubeconfig file; without --context, use its current context');
}

/** The context that the flags choose, if any. */
export function chosenContext({ context, kubeconfig }: ContextFlags): string | undefined {
  if (context === '') {
    throw usageError('--context is empty: give the name of a context, or . for the current one');
  }
  if (kubeconfig === '') throw usageError('--kubeconfig is empty: give a file');
  return context ?? (kubeconfig === undefined ? undefined : '.');
}

/** The flag that chose it, for errors. */
export const contextFlag = ({ context }: ContextFlags): string =>
  context === undefined ? '--kubeconfig' : '--context';

/** etcdctl's variables do not apply to an API server. */
export function contextAccess(given: ContextFlags): ContextAccess {
  const { kubeconfig, commandTimeout = DEFAULT_COMMAND_TIMEOUT } = given;
  return {
    kubeconfig,
    commandTimeoutMs: parseDuration('--command-timeout', commandTimeout),
    byteBudget: parseSize('--byte-budget', given.byteBudget ?? DEFAULT_BYTE_BUDGET),
  };
}

/** The part of a plan that names a context. */
export function contextPlan(given: ContextFlags): Pick<UsagePlan, 'context' | 'access'> {
  const context = chosenContext(given);
  return context === undefined ? { context } : { context, access: contextAccess(given) };
}
