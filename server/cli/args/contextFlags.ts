/** The flags that choose a kubeconfig context in place of etcd. */
import type { Environment } from '../context';
import { usageError } from '../exit';
import { parseDuration, parseSize } from './quantities';
import {
  CONNECTION_FLAGS,
  connectionPlan,
  DEFAULT_BYTE_BUDGET,
  DEFAULT_COMMAND_TIMEOUT,
  namesEtcd,
  type ConnectionFlags,
  type ConnectionPlan,
  type ContextPlan,
} from './connection';
import { givenFlags, text, toggle, type Given, type TextFlag } from './flags';

type ContextFlags = Readonly<Record<'context' | 'kubeconfig', TextFlag>>;

export type SourceFlags = ConnectionFlags & Given<ContextFlags>;

export const CURRENT = '.';

export function contextFlags(
  help = 'Ask the API server of this context instead of etcd',
): ContextFlags {
  return {
    context: text('--context <name>', `${help}; ${CURRENT} is the current context`),
    kubeconfig: text(
      '--kubeconfig <file>',
      'Kubeconfig file; without --context, use its current context',
    ),
  };
}

export const SERVER_COUNTERS = toggle(
  '--server-counters',
  "On a context, read the server's /metrics before and after, and show what it counted",
);

export function wantsServerCounters(
  given: SourceFlags & { readonly serverCounters?: boolean },
): boolean {
  if (given.serverCounters !== true) return false;
  if (contextPlan(given) !== undefined) return true;

  throw usageError('--server-counters needs --context: from etcd, the receipt has every request');
}

/** Parses the flags for reading through a kubeconfig's context. Undefined if the flags choose no context. */
export function contextPlan(given: SourceFlags): ContextPlan | undefined {
  const { context, kubeconfig, commandTimeout, byteBudget, ...forEtcd } = given;
  if (context === '') {
    throw usageError('--context is empty: give the name of a context, or . for the current one');
  }

  if (kubeconfig === '') throw usageError('--kubeconfig is empty: give a file');
  if (context === undefined && kubeconfig === undefined) return undefined;

  return {
    name: context ?? CURRENT,
    kubeconfig,
    commandTimeoutMs: parseDuration('--command-timeout', commandTimeout ?? DEFAULT_COMMAND_TIMEOUT),
    isTimeoutGiven: commandTimeout !== undefined,
    byteBudget: parseSize('--byte-budget', byteBudget ?? DEFAULT_BYTE_BUDGET),
    unusedFlags: givenFlags(CONNECTION_FLAGS, forEtcd).map(({ name }) => name),
  };
}

/** The flag that chose the context, for errors. */
export const contextFlag = ({ context }: SourceFlags): string =>
  context === undefined ? '--kubeconfig' : '--context';

export const contextLabel = ({ name }: ContextPlan): string =>
  name === CURRENT ? 'the current context' : name;

/** Chooses the source from the flags and the environment: etcd, a snapshot or a context. */
export function sourcePlan(given: SourceFlags, env: Environment): ConnectionPlan {
  const context = contextPlan(given);
  if (context === undefined) return connectionPlan(given, env);

  if (namesEtcd(given, {})) {
    throw usageError(
      `${contextFlag(given)} asks an API server: leave out the flags that name an etcd`,
    );
  }

  // etcdctl's variables do not apply to an API server.
  return { ...connectionPlan(given, {}), encryptionConfig: undefined, context };
}

/** Refuses the flags that set up or measure our engine, which does not run for a context. */
export function refuseEngineFlags(
  given: SourceFlags & { readonly featureGates?: string; readonly metrics?: string },
): void {
  const flags = { '--feature-gates': given.featureGates, '--metrics': given.metrics };
  const [flag] = Object.entries(flags).find(([, value]) => value !== undefined) ?? [];
  if (flag === undefined || contextPlan(given) === undefined) return;

  throw usageError(`${contextFlag(given)} reads through an API server: leave out ${flag}`);
}

/** The given flags, to repeat in another command. */
export function sourceWords(given: SourceFlags): string[] {
  return givenFlags({ ...contextFlags(), ...CONNECTION_FLAGS }, given).map(({ name, value }) =>
    value === true ? name : `${name}=${String(value)}`,
  );
}
