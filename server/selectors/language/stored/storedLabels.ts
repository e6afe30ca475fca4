/** The labels stored in etcd, as the language features use them. */
import type { NamedCluster, SelectorRequirement, SelectorTarget } from '../model';
import type { KnownCustomResource } from '../query/options';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';

export type StoredLabelsState =
  | { readonly state: 'ready' }
  /** The index was requested and is not ready yet. */
  | { readonly state: 'reading' }
  | { readonly state: 'idle' }
  /** The index could not be read, and is not tried again for a while. */
  | { readonly state: 'failed'; readonly sentence: string }
  /** The index is never read: not allowed, not connected, or no such resource. */
  | { readonly state: 'off'; readonly sentence: string };

/** A selector in a document, as somebody sees it now. */
export interface DocumentSelector {
  readonly uri: string;
  readonly version: number;
  /** A text that changes only with the selector's resource and requirements. */
  readonly selector: string;
  /** False if only the resource's name should be looked up. */
  readonly needsSample?: boolean;
}

export interface StoredLabels {
  /** Whether the labels come from this context. */
  isFrom(cluster: NamedCluster): boolean;
  /** Whether samples have only metadata, as on a context. */
  readonly isMetadataOnly: boolean;
  /** Whether a read would put a list of Secrets into an API server's audit log. */
  listsSecrets(resource: string): boolean;
  /**
   * Returns the cached state, even if stale, and reads nothing. `resource` is kubectl's name; no
   * namespace means all.
   */
  index(resource: string, namespace: string | undefined): LabelIndex | undefined;
  /**
   * As `index`, and has it read in the background where that is due: once for each version of a
   * document, so that what became known never leads to more reads, and again only for a new selector.
   * Secrets are left to `whenReady`. Of what may be a custom resource the names of definitions are
   * read first.
   */
  requestIndex(
    resource: string,
    namespace: string | undefined,
    document: DocumentSelector,
  ): LabelIndex | undefined;
  /**
   * Returns the cached index, and refreshes it in the background if it is stale. Without one, waits
   * up to `withinMs`. Reading stops when all callers have aborted. Never rejects.
   */
  whenReady(
    resource: string,
    namespace: string | undefined,
    signal: AbortSignal,
    withinMs: number,
  ): Promise<LabelIndex | undefined>;
  /** How long ago the cached index was read. */
  ageMs(resource: string, namespace: string | undefined): number | undefined;
  /** Whether the cached index is older than the settings allow. */
  isOld(resource: string, namespace: string | undefined): boolean;
  /** Call it when a document is closed. */
  forget(uri: string): void;
  state(resource: string, namespace: string | undefined): StoredLabelsState;
  /** Names of the namespaces, at most 2,000; undefined where they are not known. As `whenReady`. */
  whenNamespaces(signal: AbortSignal, withinMs: number): Promise<readonly string[] | undefined>;
  /** Custom resources as far as they are known now, the same array until more is known; nothing is read. */
  readonly customResources: readonly KnownCustomResource[];
  /** Like `whenReady`, for `customResources`. Reads the definition names if they are due. */
  whenCustomResources(
    signal: AbortSignal,
    withinMs: number,
  ): Promise<readonly KnownCustomResource[]>;
  /** Like `whenCustomResources`, after reading this resource's definition if it is a custom one. */
  whenDefinition(
    resource: string,
    signal: AbortSignal,
    withinMs: number,
  ): Promise<readonly KnownCustomResource[]>;
  /** The built-in resources that an API server lacks, as far as `whenCustomResources` has shown. */
  readonly unservedBuiltIns: ReadonlySet<string> | undefined;
  /** Keys that were read for all this over the open connection. */
  readonly keysRead: number;
  /** Called after something became known, failed or was dropped. Call the result to stop. */
  onChanged(listener: () => void): () => void;
}

export const isAboutMetadata = (part: Pick<SelectorRequirement, 'kind' | 'key'>): boolean =>
  part.kind === 'label' || part.key === 'metadata.name' || part.key === 'metadata.namespace';

/** Whether a query names the open context, or none. */
export function isAboutOpenCluster(
  { cluster }: Pick<SelectorTarget, 'cluster'>,
  stored: Pick<StoredLabels, 'isFrom'>,
): boolean {
  return cluster === undefined || stored.isFrom(cluster);
}
