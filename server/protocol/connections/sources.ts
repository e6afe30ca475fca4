/** What the language server can connect to, and what each kind of source cannot do. */
import * as v from 'valibot';
import { isEveryKind } from '#common/text/keyPrefix';
import { ContextName, KubeconfigPath } from './contexts';
import { flag, oneOf, record, text, type TypeOf } from '../messages/schema';

/** Names a source, to tell it from others and to open it again. */
export const SourceId = record({
  kind: oneOf(['etcd', 'demo', 'snapshot', 'context']),
  /** The name in `etcdList.connections`, `demo`, the snapshot's path, or the kubeconfig's context. */
  id: text(),
  kubeconfig: KubeconfigPath,
  /** For a saved etcd, a hash of its endpoints and root. Earlier releases stored none. */
  address: v.exactOptional(text()),
});
export type SourceId = TypeOf<typeof SourceId>;

/** A source without an address, as in a keybinding's `{ name }`, goes by its name alone. */
export function sameSource(a: SourceId, b: SourceId): boolean {
  const hasAddresses = a.address !== undefined && b.address !== undefined;
  if (hasAddresses && a.address !== b.address) return false;

  return a.kind === b.kind && a.id === b.id && a.kubeconfig === b.kubeconfig;
}

/** What we know of a saved etcd when no connection has its name and address. */
export const GONE = 'was renamed, changed or removed';

/**
 * Fills in a saved etcd's missing address from the connection of the same name. A name in
 * `formerNames` may have meant another etcd, so it gets an address that no connection has.
 */
export function withAddress(
  source: SourceId,
  known: readonly { readonly source: SourceId }[],
  formerNames: readonly string[] = [],
): SourceId {
  if (source.kind !== 'etcd' || source.address !== undefined) return source;
  if (formerNames.includes(source.id)) return { ...source, address: 'unknown' };

  return known.find((each) => sameSource(each.source, source))?.source ?? source;
}

export const contextSource = (id: string, kubeconfig?: string): SourceId => ({
  kind: 'context',
  id,
  ...(kubeconfig !== undefined && { kubeconfig }),
});

export type Ability =
  /** List by prefix, name etcd keys, and count them by namespace. */
  | 'keys'
  /** Report each etcd request of a list. */
  | 'receipt'
  /** Time the requests of a receipt on a running etcd. */
  | 'timeEtcd'
  | 'chooseStream'
  | 'skipUnreadable'
  /** Report changes. Without it, a watch stays quiet. */
  | 'changes'
  /** Fill our own watch cache. */
  | 'watchCache'
  | 'compare'
  /** List the earlier revisions of objects. */
  | 'history'
  /** Read the values of all resources to measure usage. */
  | 'exactUsage';

/** For each ability that a source lacks, the reason. It starts in lower case and has no full stop. */
export type Cannot = Readonly<Partial<Record<Ability, string>>>;

/** Whether this is a list of every kind on a context, which has no keys and so lists each kind in turn. */
export const asksEachKind = (
  list: { readonly resource: string },
  source: { readonly cannot: Cannot } | undefined,
): boolean => source?.cannot.keys !== undefined && isEveryKind(list);

export const ConnectContextParams = record({
  context: ContextName,
  kubeconfig: KubeconfigPath,
  /** Shown in place of the context's name. */
  name: v.exactOptional(text(1000)),
});
export type ConnectContextParams = TypeOf<typeof ConnectContextParams>;

export const ConnectSnapshotParams = record({
  path: text(),
  /** Shown in place of the file's name. */
  name: v.exactOptional(text()),
  root: v.exactOptional(text()),
  /** Path of an EncryptionConfiguration. */
  encryptionConfig: v.exactOptional(text()),
  /** Read what is left of a damaged file, instead of refusing it. */
  skipsDamage: v.exactOptional(flag),
});
export type ConnectSnapshotParams = TypeOf<typeof ConnectSnapshotParams>;

/** False for the demo and a snapshot, where a large read needs no question. */
export const loadsServer = (source: SourceId | null): boolean =>
  source?.kind !== 'demo' && source?.kind !== 'snapshot';
