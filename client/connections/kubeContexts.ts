/** The contexts of the kubeconfig. Finding them contacts no cluster and runs no login plugin. */
import { ContextName } from '../../server/protocol/contexts';
import { fits, listOf, record, text } from '../../server/protocol/schema';
import type { Settings } from '../../server/protocol/settings';
import type { Memory } from '../common/memory';
import { failureOf } from '../lsp/failure';
import type { LspCaller } from '../lsp/lspClient';
import type { KnownSource } from './knownSource';
import { labelContexts } from './labelContexts';

export interface KubeContextsSetup {
  readonly lsp: LspCaller;
  readonly settings: { read(): Settings };
  /** Global state. */
  readonly everywhere: Memory;
  readonly isTrusted: () => boolean;
  /** See `kubeconfigStamp`. */
  readonly kubeconfigStamp: () => Promise<string>;
}

const FOUND_KEY = 'etcdList.foundContexts';
const MAX_KEPT_NAMES = 10_000;
const Found = record({ stamp: text(), names: listOf(ContextName, MAX_KEPT_NAMES) });

export class KubeContexts {
  private found: readonly string[] = [];
  private finding: Promise<void> = Promise.resolve();
  /** Why the last read of the kubeconfig failed. */
  problem: string | undefined;

  constructor(
    private readonly setup: KubeContextsSetup,
    private readonly onChange: () => void,
  ) {}

  /** Those in the settings come first, even if the kubeconfig lacks them. */
  all(): readonly KnownSource[] {
    const { contexts, contextNames } = this.setup.settings.read();
    return labelContexts([...new Set([...contexts, ...this.found])], contextNames);
  }

  isInKubeconfig(context: string): boolean {
    return this.found.includes(context);
  }

  /**
   * Never rejects. Unless `force` is set, it reuses the names from an earlier session while the
   * kubeconfig is unchanged, so that showing the view starts no language server.
   */
  find(force = false): Promise<void> {
    this.finding = this.finding
      .then(() => this.update(force))
      .catch((error: unknown) => {
        this.problem = failureOf(error).sentence;
      });
    return this.finding;
  }

  private async update(force: boolean): Promise<void> {
    const { everywhere, isTrusted, kubeconfigStamp } = this.setup;
    if (!isTrusted()) return;
    const stamp = await kubeconfigStamp();
    const kept = everywhere.get(FOUND_KEY);
    if (!force && fits(Found, kept) && kept.stamp === stamp) {
      this.show(kept.names);
      return;
    }
    const names = await this.read();
    this.show(names);
    await everywhere.update(FOUND_KEY, { stamp, names });
  }

  /** Having neither a kubeconfig nor kubectl is normal. Other failures are tried again. */
  private async read(): Promise<readonly string[]> {
    this.problem = undefined;
    try {
      const names = await this.setup.lsp.request('etcdList/contexts', null);
      return names.filter((name) => fits(ContextName, name));
    } catch (error) {
      const { code, sentence } = failureOf(error);
      if (code !== 'badRequest') throw error;
      this.problem = sentence;
      return [];
    }
  }

  private show(names: readonly string[]): void {
    if (names.join('\n') === this.found.join('\n')) return;
    this.found = names;
    this.onChange();
  }
}
