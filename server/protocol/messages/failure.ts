/** A failure as sent between server, extension and panel. */
import * as v from 'valibot';
import { flag, number, oneOf, record, text, texts, type TypeOf } from './schema';

const codes = [
  /** Wrong usage: a selector, token, version, limit or resource that is refused. */
  'badRequest',
  /** The one object that was asked for is not stored. */
  'notFound',
  /** 410 without a token. */
  'expired',
  /** 410 that offers `continueToken`. */
  'expiredWithContinue',
  'tooLargeResourceVersion',
  /** One stored object cannot be read; `key` names it. */
  'unreadable',
  'overBudget',
  'streamUnsupported',
  'cancelled',
  'timeout',
  /** The transport failed; the sentence says how. */
  'etcd',
  'notConnected',
  /** The workspace is not trusted: the network stays off. */
  'untrusted',
  /** A bug in this project. */
  'internal',
] as const;
export type FailureCode = (typeof codes)[number];

/** One clear sentence for a person, and what a program may branch on. */
export const Failure = record({
  code: oneOf(codes),
  /** What is wrong, where, and what to do; plain text. */
  sentence: text(),
  /** Upstream's own text, where it has one. */
  upstream: v.exactOptional(text()),
  /** HTTP status of the API server's answer, where it has one. */
  status: v.exactOptional(number),
  /** Offered by a 410, to go on at the latest revision. */
  continueToken: v.exactOptional(text()),
  /** The stored key concerned, printable. */
  key: v.exactOptional(text()),
  /** Storage roots that hold keys, where the connection's holds none. */
  otherRoots: v.exactOptional(texts(10_000)),
  /** Offered after a 403 for a list of all namespaces. */
  contextNamespace: v.exactOptional(text()),
  /** A list of every kind has stopped early, and `triesEveryKind` lets it go on. */
  hasUntriedKinds: v.exactOptional(flag),
  /** A part of the snapshot can be read with `skipsDamage`. */
  canSkipDamage: v.exactOptional(flag),
  /** An object is encrypted with a key that the connection lacks. */
  needsEncryptionConfig: v.exactOptional(flag),
  /** The kubeconfig no longer has the cluster of the open connection. */
  mustConnectAgain: v.exactOptional(flag),
  /** The path of the open snapshot, if another file has taken it. */
  replacedSnapshot: v.exactOptional(text()),
  /** The user has stopped the list by declining its question. */
  isDeclined: v.exactOptional(flag),
  /** The language server ended before it answered, or no longer starts. */
  isUnanswered: v.exactOptional(flag),
  /** What to ask the person for before trying again: none was given, or a wrong one. */
  needs: v.exactOptional(oneOf(['user', 'password', 'passphrase'])),
});
export type Failure = TypeOf<typeof Failure>;

/** The button beside a failure that has `replacedSnapshot`. */
export const REOPEN_SNAPSHOT = 'Open snapshot again';

/** The button beside a failure that `needs` a password. */
export const ENTER_PASSWORD = 'Enter password';

export type ListEnding = 'done' | 'stopped' | 'failed';

export function listEnding(failure: Failure | null | undefined): ListEnding {
  if (!failure) return 'done';
  return failure.code === 'cancelled' ? 'stopped' : 'failed';
}
