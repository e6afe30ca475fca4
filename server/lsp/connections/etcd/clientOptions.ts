/** How the extension reads a context: without a terminal, and within the settings' limits. */
import type { ClientOptions } from '#engine/sources/apiServer/client/contextClient';
import type { ShowLogin } from '#engine/sources/apiServer/client/loginWait';
import type { Clock } from '#common/time/clock';
import type { ServerSettings } from '../../editor/settings';

export interface ContextOptions {
  readonly kubeconfig?: string | undefined;
  readonly showLogin?: ShowLogin;
}

export function clientOptions(
  settings: ServerSettings,
  signal: AbortSignal,
  clock: Clock,
  { kubeconfig, showLogin }: ContextOptions = {},
): ClientOptions {
  const { byteBudgetMiB } = settings.current;
  return {
    env: process.env,
    kubeconfig,
    signal,
    clock,
    // Standard input may carry the messages of the language server.
    stdin: 'ignore',
    canPrompt: false,
    ...(showLogin && { showLogin }),
    get timeout() {
      const { deadlineSeconds } = settings.current;
      return {
        value: deadlineSeconds * 1000,
        text: `${deadlineSeconds} s`,
        advice: 'To wait longer, raise etcdList.deadlineSeconds',
      };
    },
    byteBudget: {
      value: byteBudgetMiB * 1024 ** 2,
      text: `${byteBudgetMiB} MiB`,
      advice: 'Read fewer objects, or raise etcdList.byteBudgetMiB and connect again',
    },
  };
}
