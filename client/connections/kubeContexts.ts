/**
 * The contexts of the default kubeconfig, and of the files that the user opened. Finding them
 * contacts no cluster and runs no credential plugin. Each file is read alone: merged, a user such as
 * `kubernetes-admin` of one file would log in to the cluster of another.
 */
import { isAbsolute } from 'node:path';
import * as v from 'valibot';
import { plainText } from '#common/text/escape';
import { ContextName, type FoundContexts } from '#protocol/connections/contexts';
import { fits, listOf, record, text, texts, type TypeOf } from '#protocol/messages/schema';
import type { Settings } from '#protocol/settings';
import { contextSource, sameSource, type SourceId } from '#protocol/connections/sources';
import type { Subscription } from '../common/emitter';
import type { Memory } from '../common/memory';
import { failureOfRequest, refused } from '../common/failure';
import type { LspCaller } from '../lsp/lspClient';
import { distinguishNames } from './distinguishNames';
import { qualifiedId, type KnownSource } from './knownSource';
import type { KubeconfigFiles } from './kubeconfigFiles';
import { labelContexts } from './labelContexts';

export interface KubeContextsSetup {
  readonly lsp: LspCaller;
  readonly settings: { read(): Settings; toolsKubeconfig(): string | undefined };
  /** Global state. */
  readonly everywhere: Memory;
  readonly isTrusted: () => boolean;
  readonly kubeconfig: Pick<KubeconfigFiles, 'stamp' | 'watch' | 'isDefault'>;
}

const FOUND_KEY = 'etcdList.foundContexts';
const OPENED_KEY = 'etcdList.kubeconfigs';
const MAX_KEPT = 10_000;
const Names = listOf(ContextName, MAX_KEPT);
const FileContexts = record({ path: text(), names: Names, current: text() });
type FileContexts = TypeOf<typeof FileContexts>;
const Found = record({
  stamp: text(),
  names: Names,
  current: v.exactOptional(text()),
  files: v.exactOptional(listOf(FileContexts, MAX_KEPT)),
});
const NO_CONTEXTS: FoundContexts = { names: [], current: '' };

export class KubeContexts {
  /** The contexts of the default kubeconfig. */
  private found = NO_CONTEXTS;
  private files: readonly FileContexts[] = [];
  private finding: Promise<void> = Promise.resolve();
  private watching: { readonly paths: string; readonly subscription: Subscription } | undefined;
  /** Why the last read of the default kubeconfig failed. */
  problem: string | undefined;

  constructor(
    private readonly setup: KubeContextsSetup,
    private readonly onChange: () => void,
  ) {}

  /** The contexts in the settings come first, even if the kubeconfig lacks them. */
  all(): readonly KnownSource[] {
    const { contexts, contextNames } = this.setup.settings.read();
    const { found, files } = this;
    const inDefault = labelContexts([...new Set([...contexts, ...found.names])], contextNames);
    const inFiles = files.flatMap(({ path, names }) => labelContexts(names, contextNames, path));
    const isRenamed = ({ source }: KnownSource): boolean =>
      Object.hasOwn(contextNames, qualifiedId(source));
    const current = this.current();
    return distinguishNames([...inDefault, ...inFiles], isRenamed).map((known) =>
      current && sameSource(known.source, current) ? { ...known, isCurrent: true } : known,
    );
  }

  /** The current context of the default kubeconfig, or else of the first file that has one. */
  private current(): SourceId | undefined {
    const all = [{ ...this.found, path: undefined }, ...this.files];
    const first = all.find(({ names, current }) => names.includes(current));
    return first && contextSource(first.current, first.path);
  }

  isPinned(source: SourceId): boolean {
    return this.setup.settings.read().contexts.some((id) => sameSource(contextSource(id), source));
  }

  /** Reads the kubeconfigs again before it says no. */
  async has(context: SourceId): Promise<boolean> {
    const isKnown = (): boolean => this.all().some(({ source }) => sameSource(source, context));
    if (!isKnown()) await this.find(true);
    return isKnown();
  }

  /** The files of "Open kubeconfig…". */
  opened(): readonly string[] {
    const kept = this.setup.everywhere.get(OPENED_KEY);
    return fits(texts(MAX_KEPT), kept) ? kept : [];
  }

  /** Remembers a file, and returns its contexts. Throws a failure if it has none. */
  async addFile(path: string): Promise<readonly KnownSource[]> {
    const { names } = await this.read(path);
    if (names.length === 0) throw refused(`Found no context in ${plainText(path)}.`);

    await this.keepOpened([...new Set([...this.opened(), path])]);
    return this.all().filter(({ source }) => source.kubeconfig === path);
  }

  removeFile(path: string): Promise<void> {
    return this.keepOpened(this.opened().filter((each) => each !== path));
  }

  /** A kubeconfig can start programs, so a command's argument or a stored run cannot add one. */
  requireFile({ kubeconfig }: SourceId): void {
    if (kubeconfig === undefined || this.otherPaths().includes(kubeconfig)) return;

    throw refused(
      `The kubeconfig ${plainText(kubeconfig)} is not open. Run "Connect…", and choose "Open kubeconfig…".`,
    );
  }

  dispose(): void {
    this.watching?.subscription.dispose();
  }

  /**
   * Never rejects. Unless `force` is set, it reuses the names from an earlier session while the
   * kubeconfigs are unchanged, so that showing the view starts no language server. From the first
   * call on, it follows their changes.
   */
  find(force = false): Promise<void> {
    this.finding = this.finding
      .then(() => this.update(force))
      .catch((error: unknown) => {
        this.problem = failureOfRequest(error).sentence;
      });
    return this.finding;
  }

  private async keepOpened(paths: readonly string[]): Promise<void> {
    await this.setup.everywhere.update(OPENED_KEY, paths);
    await this.find(true);
  }

  /** The files beside the default kubeconfig. A relative path could lead into the workspace. */
  private otherPaths(): readonly string[] {
    const { settings, kubeconfig } = this.setup;
    const paths = new Set(this.opened());
    const ofTools = settings.toolsKubeconfig();
    if (ofTools !== undefined && !kubeconfig.isDefault(ofTools)) paths.add(ofTools);
    return [...paths].filter((path) => isAbsolute(path));
  }

  private async update(force: boolean): Promise<void> {
    const { everywhere, isTrusted, kubeconfig } = this.setup;
    if (!isTrusted()) return;

    const paths = this.otherPaths();
    this.watch(paths);
    const stamp = await kubeconfig.stamp(paths);
    const kept = everywhere.get(FOUND_KEY);
    if (!force && fits(Found, kept) && kept.stamp === stamp) {
      this.show({ names: kept.names, current: kept.current ?? '' }, kept.files ?? []);

      // Earlier versions stored only the names.
      if (kept.current !== undefined) return;
    }

    this.problem = undefined;
    const found = await this.readOrNone();
    const files = await Promise.all(
      paths.map(async (path) => ({ path, ...(await this.readOrNone(path)) })),
    );
    this.show(found, files);
    await everywhere.update(FOUND_KEY, { stamp, ...found, files });
  }

  /** A new watch reports a missing file at once, so it starts only when the paths change. */
  private watch(others: readonly string[]): void {
    const paths = JSON.stringify(others);
    if (paths === this.watching?.paths) return;

    this.dispose();
    const subscription = this.setup.kubeconfig.watch(() => void this.find(), others);
    this.watching = { paths, subscription };
  }

  /** Throws a failure if the file is missing or broken. */
  async read(kubeconfig?: string): Promise<FoundContexts> {
    const params = kubeconfig === undefined ? {} : { kubeconfig };
    const { names, current } = await this.setup.lsp.request('etcdList/contexts', params);
    return { names: names.filter((name) => fits(ContextName, name)), current };
  }

  /** A missing or broken file stays so until it changes. Other failures are tried again. */
  private async readOrNone(kubeconfig?: string): Promise<FoundContexts> {
    try {
      return await this.read(kubeconfig);
    } catch (error) {
      const { code, sentence } = failureOfRequest(error);
      if (code === 'internal' || code === 'timeout' || code === 'untrusted') throw error;

      if (kubeconfig === undefined) this.problem = sentence;
      return NO_CONTEXTS;
    }
  }

  private show(found: FoundContexts, files: readonly FileContexts[]): void {
    if (JSON.stringify([found, files]) === JSON.stringify([this.found, this.files])) return;

    this.found = found;
    this.files = files;
    this.onChange();
  }
}
