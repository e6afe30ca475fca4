/** The contexts of the kubeconfig. Finding them contacts no cluster and runs no login plugin. */
import * as v from 'valibot';
import { ContextName, type FoundContexts } from '#protocol/contexts';
import { fits, listOf, record, text } from '#protocol/schema';
import type { Settings } from '#protocol/settings';
import type { SourceId } from '#protocol/sources';
import type { Subscription } from '../common/emitter';
import type { Memory } from '../common/memory';
import { failureOfRequest } from '../lsp/failure';
import type { LspCaller } from '../lsp/lspClient';
import type { KnownSource } from './knownSource';
import type { KubeconfigFiles } from './kubeconfigFiles';
import { labelContexts } from './labelContexts';

export interface KubeContextsSetup {
  readonly lsp: LspCaller;
  readonly settings: { read(): Settings };
  /** Global state. */
  readonly everywhere: Memory;
  readonly isTrusted: () => boolean;
  readonly kubeconfig: Pick<KubeconfigFiles, 'stamp' | 'watch'>;
}

const FOUND_KEY = 'etcdList.foundContexts';
const MAX_KEPT_NAMES = 10_000;
const Found = record({
  stamp: text(),
  names: listOf(ContextName, MAX_KEPT_NAMES),
  current: v.exactOptional(text()),
});
const NO_CONTEXTS: FoundContexts = { names: [], current: '' };

export class KubeContexts {
  private found = NO_CONTEXTS;
  private finding: Promise<void> = Promise.resolve();
  private watching: Subscription | undefined;
  /** Why the last read of the kubeconfig failed. */
  problem: string | undefined;

  constructor(
    private readonly setup: KubeContextsSetup,
    private readonly onChange: () => void,
  ) {}

  /** The contexts in the settings come first, even if the kubeconfig lacks them. */
  all(): readonly KnownSource[] {
    const { contexts, contextNames } = this.setup.settings.read();
    const { names, current } = this.found;
    return labelContexts([...new Set([...contexts, ...names])], contextNames).map((known) =>
      known.source.id === current ? { ...known, isCurrent: true } : known,
    );
  }

  isPinned({ kind, id }: SourceId): boolean {
    return kind === 'context' && this.setup.settings.read().contexts.includes(id);
  }

  /** Reads the kubeconfig again before it says no. */
  async has(context: string): Promise<boolean> {
    const isKnown = (): boolean => this.all().some(({ source }) => source.id === context);
    if (!isKnown()) await this.find(true);
    return isKnown();
  }

  dispose(): void {
    this.watching?.dispose();
  }

  /**
   * Never rejects. Unless `force` is set, it reuses the names from an earlier session while the
   * kubeconfig is unchanged, so that showing the view starts no language server. From the first
   * call on, it follows changes of the kubeconfig.
   */
  find(force = false): Promise<void> {
    this.finding = this.finding
      .then(() => this.update(force))
      .catch((error: unknown) => {
        this.problem = failureOfRequest(error).sentence;
      });
    return this.finding;
  }

  private async update(force: boolean): Promise<void> {
    const { everywhere, isTrusted, kubeconfig } = this.setup;
    if (!isTrusted()) return;
    this.watching ??= kubeconfig.watch(() => void this.find());
    const stamp = await kubeconfig.stamp();
    const kept = everywhere.get(FOUND_KEY);
    if (!force && fits(Found, kept) && kept.stamp === stamp) {
      this.show({ names: kept.names, current: kept.current ?? '' });
      // Earlier versions stored only the names.
      if (kept.current !== undefined) return;
    }
    const found = await this.read();
    this.show(found);
    await everywhere.update(FOUND_KEY, { stamp, ...found });
  }

  /** Having neither a kubeconfig nor kubectl is normal. Other failures are tried again. */
  private async read(): Promise<FoundContexts> {
    this.problem = undefined;
    try {
      const { names, current } = await this.setup.lsp.request('etcdList/contexts', null);
      return { names: names.filter((name) => fits(ContextName, name)), current };
    } catch (error) {
      const { code, sentence } = failureOfRequest(error);
      if (code === 'internal' || code === 'timeout' || code === 'untrusted') throw error;
      this.problem = sentence;
      return NO_CONTEXTS;
    }
  }

  private show(found: FoundContexts): void {
    if (JSON.stringify(found) === JSON.stringify(this.found)) return;
    this.found = found;
    this.onChange();
  }
}
