/** What the language server can connect to, and what each kind of source cannot do. */
import * as v from 'valibot';
import { ContextName, KubeconfigPath } from './contexts';
import { flag, number, oneOf, record, text, type TypeOf } from '../messages/schema';

/** Names a source, to tell it from others and to open it again. */
export const SourceId = record({
  kind: oneOf(['etcd', 'demo', 'snapshot', 'context']),
  /** The name in `etcdList.connections`, `demo`, the snapshot's path, or the kubeconfig's context. */
  id: text(),
  kubeconfig: KubeconfigPath,
  /** For an etcd that a page or a past run keeps: only renames after this time concern it. */
  namedAt: v.exactOptional(number),
});
export type SourceId = TypeOf<typeof SourceId>;

export const sameSource = (a: SourceId, b: SourceId): boolean =>
  a.kind === b.kind && a.id === b.id && a.kubeconfig === b.kubeconfig;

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
