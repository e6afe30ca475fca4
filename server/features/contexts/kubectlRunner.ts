/** Reads contexts for one request of the extension: without a terminal, and within the settings' limits. */
import { ContextClient, contextNames, type ClientOptions } from '../../cluster/contextClient';
import type { GetPath } from '../../cluster/kubectl';
import type { Clock } from '../../common/clock';
import type { Settings } from '../../protocol/settings';

export type KubectlLimits = Pick<Settings, 'deadlineSeconds' | 'byteBudgetMiB'>;

export class KubectlRunner {
  private readonly options: ClientOptions;
  private readonly clients = new Map<string, ContextClient>();

  constructor(
    { deadlineSeconds, byteBudgetMiB }: KubectlLimits,
    readonly signal: AbortSignal,
    clock: Clock,
  ) {
    this.options = {
      env: process.env,
      signal,
      clock,
      // Standard input may carry the messages of the language server.
      stdin: 'ignore',
      canPrompt: false,
      timeout: {
        value: deadlineSeconds * 1000,
        text: `${deadlineSeconds} s`,
        advice: 'Log in from a terminal first, or raise etcdList.deadlineSeconds',
      },
      byteBudget: {
        value: byteBudgetMiB * 1024 ** 2,
        text: `${byteBudgetMiB} MiB`,
        advice: 'Read fewer objects, or raise etcdList.byteBudgetMiB',
      },
    };
  }

  contextNames(): Promise<string[]> {
    return contextNames(this.options);
  }

  getter(context: string): GetPath {
    const client = this.clients.get(context) ?? new ContextClient(context, this.options);
    this.clients.set(context, client);
    return client.get;
  }

  close(): void {
    for (const client of this.clients.values()) client.close();
  }
}
