/** Requests and answers about continue tokens. */
import * as v from 'valibot';
import type { TokenVerdict } from '#common/text/tokenVerdict';
import { ListQuery } from '../model';
import { flag, MAX_NAME_LENGTH, record, text, whole, type TypeOf } from './schema';

/** What a token says and whether the API server would take it. */
export interface TokenFacts {
  /** The token found in the pasted text; empty for a credential. */
  readonly token: string;
  /** The JSON inside, printable; empty when it is not base64. */
  readonly json: string;
  readonly version: string;
  readonly resourceVersion: string;
  /** Start key with control characters shown. */
  readonly start: string;
  /** Absolute key it resumes at for the chosen resource; empty when refused. */
  readonly resumesAt: string;
  readonly verdict: TokenVerdict;
  /** Upstream's whole error text; empty when accepted. */
  readonly upstreamError: string;
  /** Why the rule exists, one or two sentences. */
  readonly why: string;
  /** What a negative revision means; empty for any other. */
  readonly revisionMeaning: string;
  /** The likely cause of a refusal and what to do, as `lint` says it. */
  readonly advice?: string;
  /** The token without the padding, encoding or spaces that make it invalid. */
  readonly repaired?: string;
  /** The list that `resumesAt` is for, such as `pods in namespace web`. */
  readonly listed?: string;
  /** The pasted text names that list. Otherwise it is the one that the request gave. */
  readonly isListOfText?: boolean;
  /** Warns that the token is from another scope or resource than the query. */
  readonly otherList?: string;
  /** Absent if etcd was not asked. */
  readonly onEtcd?: RevisionCheck;
  /** The pasted text also contains a JSON Web Token. */
  readonly besideCredential?: boolean;
  /** The request in the pasted text that sends the token. */
  readonly request?: ListQuery;
}

/** What one etcd says about a token's revision. */
export interface RevisionCheck {
  /** `elsewhere`: the token does not match this etcd, so there is no verdict. */
  readonly kind: 'available' | 'compacted' | 'elsewhere' | 'failed';
  /** Names the connection. Without a full stop. */
  readonly title: string;
  /** A sentence, or empty. */
  readonly detail: string;
}

/** The list that made a token, as the text around the token names it. */
export const TokenOrigin = record({
  resource: text(MAX_NAME_LENGTH),
  /** Empty for all namespaces, absent if unknown. */
  namespace: v.exactOptional(text(MAX_NAME_LENGTH)),
  /** The whole request that sends the token, if the text has it. */
  request: v.exactOptional(ListQuery),
});
export type TokenOrigin = TypeOf<typeof TokenOrigin>;

export interface TokenToInspect {
  readonly text: string;
  readonly origin?: TokenOrigin;
}

export const DecodeTokenParams = record({
  /** What was pasted: a token, or anything around one. */
  text: text(32 * 1024 * 1024),
  /** Resource whose prefix the start key is put under; empty for pods. */
  resource: text(MAX_NAME_LENGTH),
  namespace: text(MAX_NAME_LENGTH),
  /** Ask the connected etcd whether the revision is compacted (a few keys-only reads of one key). */
  askEtcd: flag,
});
export type DecodeTokenParams = TypeOf<typeof DecodeTokenParams>;

export const EncodeTokenParams = record({
  version: text(10_000),
  resourceVersion: text(100),
  /** Start key with escapes as shown (`\x00`). */
  start: text(100_000),
  resource: text(MAX_NAME_LENGTH),
  namespace: text(MAX_NAME_LENGTH),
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
  /** For a whole token, ends with a link that opens the token inspector. */
  readonly markdown: string;
  readonly start: number;
  readonly end: number;
  readonly token: string;
}
