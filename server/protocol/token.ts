/** Requests and answers about continue tokens. */
import { flag, LONGEST_NAME, record, text, whole, type TypeOf } from './schema';

export type TokenVerdictKind =
  | 'ok'
  | 'credential'
  | 'notAToken'
  | 'unrecognizedVersion'
  | 'zeroRevision'
  | 'emptyStart'
  | 'uncleanStart';

/** What a token says and whether the API server would take it. */
export interface TokenFacts {
  /** The token found in the pasted text; empty for a credential. */
  readonly token: string;
  /** Where it was found: raw, quoted, percent-encoded, a URL's parameter, a list's metadata. */
  readonly foundIn: string;
  /** The JSON inside, printable; empty when it is not base64. */
  readonly json: string;
  readonly version: string;
  readonly resourceVersion: string;
  /** Start key with control characters shown. */
  readonly start: string;
  /** Absolute key it resumes at for the chosen resource; empty when refused. */
  readonly resumesAt: string;
  readonly verdict: TokenVerdictKind;
  /** Upstream's whole error text; empty when accepted. */
  readonly upstreamError: string;
  /** Why the rule exists, one or two sentences. */
  readonly why: string;
  /** What the revision means, including -1. */
  readonly revisionMeaning: string;
  /** Whether the revision is compacted on the connected etcd; undefined when not asked or unknown. */
  readonly compacted?: boolean;
  /** Why `compacted` is not known, as the end of a sentence; only without it. */
  readonly compactedUnknown?: string;
  /** The connected etcd has not reached the revision: it refuses the token. Absent when not so or unknown. */
  readonly notReached?: boolean;
}

export const DecodeTokenParams = record({
  /** What was pasted: a token, or anything around one. */
  text: text(32 * 1024 * 1024),
  /** Resource whose prefix the start key is put under; empty for pods. */
  resource: text(LONGEST_NAME),
  namespace: text(LONGEST_NAME),
  /** Ask the connected etcd whether the revision is compacted (one count-only read). */
  askEtcd: flag,
});
export type DecodeTokenParams = TypeOf<typeof DecodeTokenParams>;

export const EncodeTokenParams = record({
  version: text(10_000),
  resourceVersion: text(100),
  /** Start key with escapes as shown (`\x00`). */
  start: text(100_000),
  resource: text(LONGEST_NAME),
  namespace: text(LONGEST_NAME),
});
export type EncodeTokenParams = TypeOf<typeof EncodeTokenParams>;

export const HoverTokenParams = record({
  /** The one line under the pointer. */
  line: text(),
  /** UTF-16 offset of the pointer in it. */
  character: whole(0, Number.MAX_SAFE_INTEGER),
});
export type HoverTokenParams = TypeOf<typeof HoverTokenParams>;

export interface HoverToken {
  /** Ends with a link that opens the token inspector. */
  readonly markdown: string;
  readonly start: number;
  readonly end: number;
  readonly token: string;
}
