/** Asks the open connection about a continue token, for the hover and the inspector. */
import { isEtcdError, type EtcdErrorCode } from '../etcd/errors';
import type { RevisionCheck } from '../protocol/token';
import {
  checkTokenOnEtcd,
  describeTokenOnEtcd,
  type TokenOnEtcd,
  type TokenPosition,
  type TokenSearch,
} from '../targets/tokenOnEtcd';
import type { OpenConnection } from './openConnection';

export interface CheckedRevision {
  readonly check: RevisionCheck;
  /** The common resource that had the token's last key, if the list's prefix did not. */
  readonly guessed?: string | undefined;
}

const KINDS: Readonly<Record<TokenOnEtcd['kind'], RevisionCheck['kind']>> = {
  found: 'available',
  unconfirmed: 'available',
  compacted: 'compacted',
  missing: 'elsewhere',
  future: 'elsewhere',
};

const REASONS: Readonly<Partial<Record<EtcdErrorCode, string>>> = {
  permissionDenied: 'This user may not read the key.',
  authentication: 'etcd refused the user.',
  userEmpty: 'etcd requires a user.',
  invalidAuthToken: 'etcd refused the user.',
};

/** Gives up after `maxWaitMs`. */
export async function checkRevision(
  connection: OpenConnection,
  token: TokenPosition,
  search: TokenSearch,
  cancelled: AbortSignal,
  maxWaitMs: number,
): Promise<CheckedRevision> {
  const { name, reader: etcd, root, closed } = connection;
  // Node.js 20 may collect an `AbortSignal.timeout` that only `AbortSignal.any` holds.
  const late = new AbortController();
  const timer = setTimeout(() => {
    late.abort();
  }, maxWaitMs);
  const signal = AbortSignal.any([cancelled, closed, late.signal]);
  try {
    const result = await checkTokenOnEtcd({ etcd, root, signal }, token, search);
    const check = { kind: KINDS[result.kind], ...describeTokenOnEtcd(result, name) };
    return { check, guessed: result.kind === 'found' ? result.guessed : undefined };
  } catch (error) {
    if (!isEtcdError(error)) throw error;
    const detail = REASONS[error.code] ?? 'etcd did not answer.';
    return { check: { kind: 'failed', title: `Not checked on ${name}`, detail } };
  } finally {
    clearTimeout(timer);
  }
}
