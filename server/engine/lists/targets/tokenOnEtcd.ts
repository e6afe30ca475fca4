/**
 * Checks a continue token against one etcd. A token names no cluster, and every etcd has a revision
 * 500. The only evidence is the last key of the token's page, which existed at its revision.
 */
import { concatBytes, equalBytes, utf8 } from '#common/cluster/bytes';
import { isEtcdError, type EtcdErrorCode } from '#engine/etcd/errors';
import { keyText } from '#engine/kube/print/keyText';
import { BUILT_IN, rootBytes } from '#engine/kube/resources/resources';
import type { StorageRead } from './definitions';

export interface TokenPosition {
  /** The start key as the token carries it. */
  readonly start: string;
  readonly resourceVersion: bigint;
}

export interface TokenSearch {
  /** The etcd prefix of the token's list, if there is a candidate. */
  readonly prefix: Uint8Array | undefined;
  /** Also look among the common resources. */
  readonly guess: boolean;
}

export type TokenOnEtcd =
  /** The last key existed at the revision. `guessed` is its resource, if it was not below the prefix. */
  | { readonly kind: 'found'; readonly guessed?: string }
  /** etcd has the revision, but the last key cannot be looked up. */
  | { readonly kind: 'unconfirmed'; readonly because: keyof typeof UNCONFIRMED_REASONS }
  /** The last key did not exist. `key` is undefined if only common resources were searched. */
  | { readonly kind: 'missing'; readonly key: Uint8Array | undefined }
  /** `testedOn` is the resource that we asked an API server for, if the token may be of another one. */
  | { readonly kind: 'compacted'; readonly error: Error; readonly testedOn?: string }
  | { readonly kind: 'future'; readonly error: Error; readonly testedOn?: string };

const UNCONFIRMED_REASONS = {
  noLastKey: 'Only the revision was checked, not the start key.',
  noNamespace: 'Only the revision was checked: the token does not name its namespace or resource.',
  denied: 'Only the revision was checked: this user may not read all resources.',
} as const;

/** Resources whose lists often have several pages. Each costs one read of one key. */
const COMMON_NAMESPACED = [
  'pods',
  'events',
  'secrets',
  'configmaps',
  'deployments',
  'replicasets',
  'services',
  'jobs',
];
const COMMON_CLUSTER_SCOPED = ['nodes', 'namespaces', 'persistentvolumes'];

/** The last key of the page, below the list's prefix. Undefined if the token does not carry it. */
export function lastKeyOf(start: string): string | undefined {
  // JSON replaces bytes that are not UTF-8.
  if (!start.endsWith('\0') || start.includes('\ufffd')) return undefined;
  return start.slice(start.startsWith('/') ? 1 : 0, -1);
}

/** Whether a token's start fits a list's scope. It has a slash only for all namespaces: no object's name can. */
export function startFitsScope(start: string, isAllNamespaces: boolean): boolean {
  const lastKey = lastKeyOf(start);
  return lastKey === undefined || lastKey.includes('/') === isAllNamespaces;
}

export interface KeyLookup {
  readonly root: string;
  /** Revision 0 is the latest. */
  readonly exists: (key: Uint8Array, revision: bigint) => Promise<boolean>;
  /** What an error of `exists` means; undefined for any other failure. */
  readonly refusal: (error: unknown) => Refusal | undefined;
}

type Refusal = 'compacted' | 'future' | 'denied';

const ETCD_REFUSALS: Readonly<Partial<Record<EtcdErrorCode, Refusal>>> = {
  compacted: 'compacted',
  futureRevision: 'future',
  permissionDenied: 'denied',
};

/** Checks whether a continue token is still valid on this etcd. Reads keys only. */
export function checkTokenOnEtcd(
  { etcd, root, signal }: StorageRead,
  token: TokenPosition,
  search: TokenSearch,
): Promise<TokenOnEtcd> {
  const exists = async (key: Uint8Array, revision: bigint): Promise<boolean> => {
    const { kvs } = await etcd.range({ key, revision, limit: 1n, keysOnly: true }, { signal });
    return kvs.length > 0;
  };

  const refusal = (error: unknown): Refusal | undefined =>
    isEtcdError(error) ? ETCD_REFUSALS[error.code] : undefined;
  return checkTokenInStore({ root, exists, refusal }, token, search);
}

/**
 * Checks whether a source still has a continue token's revision, and had its last key then. Looks
 * up at most nine keys. A token without a revision is read at the latest. Rejects with the source's
 * error if the first read fails for a reason other than the revision.
 */
export async function checkTokenInStore(
  lookup: KeyLookup,
  { start, resourceVersion }: TokenPosition,
  search: TokenSearch,
): Promise<TokenOnEtcd> {
  const revision = resourceVersion > 0n ? resourceVersion : 0n;
  const lastKey = revision > 0n ? lastKeyOf(start) : undefined;
  try {
    if (lastKey !== undefined) return await findLastKey(lookup, revision, lastKey, search);

    const prefix = search.prefix ?? rootBytes(lookup.root);

    // The result does not matter: the read fails if the revision is compacted or in the future.
    await lookup.exists(concatBytes(prefix, utf8(start.replace(/^\//, ''))), revision);
    return { kind: 'unconfirmed', because: 'noLastKey' };
  } catch (error) {
    const kind = lookup.refusal(error);
    if (kind === undefined || kind === 'denied' || !(error instanceof Error)) throw error;
    return { kind, error };
  }
}

interface Candidate {
  readonly key: Uint8Array;
  /** Absent for the key below the given prefix. */
  readonly guessed?: string;
}

async function findLastKey(
  { root, exists, refusal }: KeyLookup,
  revision: bigint,
  lastKey: string,
  { prefix, guess }: TokenSearch,
): Promise<TokenOnEtcd> {
  const key = prefix && concatBytes(prefix, utf8(lastKey));
  const candidates = candidateKeys(key, guess || !key ? commonKeys(root, lastKey) : []);
  for (const [index, { key: each, ...found }] of candidates.entries()) {
    try {
      if (await exists(each, revision)) return { kind: 'found', ...found };
    } catch (error) {
      // Once the first read has confirmed the revision, a denied guess only ends the search.
      if (index === 0 || refusal(error) !== 'denied') throw error;
      return key ? { kind: 'missing', key } : { kind: 'unconfirmed', because: 'denied' };
    }
  }

  // A name alone may be in any namespace.
  return key || lastKey.includes('/')
    ? { kind: 'missing', key }
    : { kind: 'unconfirmed', because: 'noNamespace' };
}

function candidateKeys(key: Uint8Array | undefined, guesses: Candidate[]): Candidate[] {
  return key ? [{ key }, ...guesses.filter((each) => !equalBytes(each.key, key))] : guesses;
}

export function commonKeys(root: string, lastKey: string): Candidate[] {
  return (lastKey.includes('/') ? COMMON_NAMESPACED : COMMON_CLUSTER_SCOPED).map((name) => {
    const prefix = BUILT_IN.find(({ resource }) => resource === name)?.prefix ?? name;
    return { key: concatBytes(rootBytes(root), utf8(`${prefix}/${lastKey}`)), guessed: name };
  });
}

export interface TokenOnEtcdText {
  /** Without a full stop. */
  readonly title: string;
  /** A sentence, or empty. */
  readonly detail: string;
}

/**
 * Warns that the token's revision was tested on another resource. `remedy` says how to name the right
 * one. Empty if it was tested on its own resource.
 */
export function describeStandIn(result: TokenOnEtcd, remedy: string): string {
  if (!('testedOn' in result)) return '';
  return `A token does not name its resource, so the revision was tested on ${result.testedOn}. If your resource is stored in a separate etcd, the result might differ: ${remedy}.`;
}

/** Words the result of a token's check for the user. `name` is the connection or the endpoint that was asked. */
export function describeTokenOnEtcd(result: TokenOnEtcd, name: string): TokenOnEtcdText {
  const stillValid = `Still valid on ${name}`;
  const doubtful = `Might not be valid on ${name}`;
  switch (result.kind) {
    case 'found':
      return { title: stillValid, detail: '' };
    case 'unconfirmed':
      return { title: stillValid, detail: UNCONFIRMED_REASONS[result.because] };
    case 'compacted':
      return {
        title: `Expired on ${name} (410 Gone)`,
        detail:
          'etcd has compacted its revision. If the token is from another cluster, it may still be valid there.',
      };
    case 'future':
      return {
        title: doubtful,
        detail: 'It has not reached that revision, so the token is probably from another cluster.',
      };
    case 'missing':
      return {
        title: doubtful,
        detail: result.key
          ? `It had no key ${keyText(result.key)} at that revision, so the token is probably from another cluster or list.`
          : 'Its common resources had no such object at that revision, so the token may be from another resource or cluster.',
      };
  }
}
