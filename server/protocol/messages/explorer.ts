/** What the explorer view shows of the open connection. */
import type { PrefixCut } from '#common/text/prefixCut';
import { MAX_NAME_LENGTH, record, text, type TypeOf } from './schema';

export interface StoredResource {
  /** The name for a list: `pods`, `widgets.example.com`, or a prefix of other keys. */
  readonly resource: string;
  /** Prefix of its keys, printable. */
  readonly prefix: string;
  /** Absent if an API server does not report it. */
  readonly keys?: number;
  /** An API server's estimate. For etcd, ask `etcdList/storedSize`. */
  readonly bytes?: number;
  readonly namespaced: boolean;
  /** The API server keeps it out of its watch cache by default. */
  readonly isUncached?: true;
  /** Set on the first resource if etcd has more prefixes than were read. */
  readonly cut?: PrefixCut;
  /** Set on the first resource if an API server's discovery failed for some groups. Untrusted text. */
  readonly failedGroups?: readonly string[];
}

export interface StoredNamespace {
  /** Untrusted text. */
  readonly namespace: string;
  readonly keys: number;
}

export interface StoredNamespaces {
  /** Largest first. */
  readonly namespaces: readonly StoredNamespace[];
  /** More are stored than were read. */
  readonly truncated: boolean;
}

/** The objects of one list, as a lens above a selector passes them to its command. */
export const SelectedObjects = record({
  resource: text(MAX_NAME_LENGTH),
  /** Empty for all. */
  namespace: text(MAX_NAME_LENGTH),
  labelSelector: text(),
  fieldSelector: text(),
});
export type SelectedObjects = TypeOf<typeof SelectedObjects>;

export const PrefixParams = record({ prefix: text(MAX_NAME_LENGTH) });
export type PrefixParams = TypeOf<typeof PrefixParams>;

export interface StoredSize {
  /** The size of all keys and values, estimated from a sample of at most 500 objects. */
  readonly bytes: number;
}

export const MAX_LEVEL_ENTRIES = 500;

/** A key, or the keys that are equal up to their next slash. */
export interface KeyEntry {
  /** The raw prefix as a query names it, such as `"config/db/"`. */
  readonly resource: string;
  /** Absent for a single key. */
  readonly keys?: number;
  /** A role of the user names it. It may lie several levels deeper. */
  readonly isGrant?: true;
}

/** One level of the keys outside the storage root, in key order. */
export interface KeyLevel {
  readonly entries: readonly KeyEntry[];
  /** The number of keys after the first `MAX_LEVEL_ENTRIES` entries. */
  readonly keysLeft: number;
  /** Set if the level was refused, so that the entries are only what the user's roles name. */
  readonly notes?: readonly string[];
}
