/** A list's result in one format for both sides, so that they can be compared as text. */
import { rangeRequest } from '#engine/etcd/rpc/codecs';
import type { WireRangeRequest } from '#engine/etcd/rpc/messages';
import { theirFailures } from './failures';
import type { ListAnswer, ListAsk } from './oracle';

export interface OutcomeError {
  readonly kind: string;
  readonly message: string;
  readonly code: number;
  readonly reason: string;
  readonly causes: readonly string[];
  readonly continue: string;
  readonly retryAfter: number;
}

export interface Outcome {
  readonly items: readonly string[];
  readonly resourceVersion: string;
  readonly continue: string;
  readonly remaining: string | null;
  readonly error: OutcomeError | null;
  /** Keys of the unreadable values that failed the list. */
  readonly failures: readonly string[];
  readonly requests: readonly string[];
  /** The list's increase of each store metric, one per line. */
  readonly metrics: readonly string[];
}

/** Escapes bytes outside printable ASCII as `\xNN`. */
export function showBytes(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) =>
    byte > 0x20 && byte < 0x7f && byte !== 0x5c
      ? String.fromCharCode(byte)
      : `\\x${byte.toString(16).padStart(2, '0')}`,
  ).join('');
}

/** One etcd read. Revisions are relative to `base`, so that different runs can be compared. */
export function showRequest(method: string, message: Uint8Array, base = 0n): string {
  const request: WireRangeRequest = rangeRequest.decode(message);
  const { key, rangeEnd, limit, revision, ...rest } = request;
  const flags = Object.entries(rest).filter(
    ([name, value]) => name !== '$typeName' && Boolean(value),
  );
  const at = revision > 0n ? relativeRevision(String(revision), base) : `(${String(revision)})`;
  const extra = flags.map(([name, value]) => ` ${name}=${String(value)}`).join('');
  return `${method} ${showBytes(key)} .. ${showBytes(rangeEnd)} limit=${String(limit)} rev=${at}${extra}`;
}

/** Makes a token's revision relative to `base`. With base 0 the token is unchanged. */
export function relativeToken(token: string, base: bigint): string {
  if (token === '' || base === 0n) return token;
  const json = Buffer.from(token, 'base64url').toString('utf8');
  return json.replace(/"rv":(\d+)/, (_, rv: string) => `"rv":${relativeRevision(rv, base)}`);
}

/** More revisions than any test cluster has. */
const mostRevisions = 1_000_000n;

/** The cluster's own revisions become offsets from `base`. Others are unchanged. */
export function relativeRevision(revision: string, base: bigint): string {
  if (revision === '' || base === 0n) return revision;
  const over = BigInt(revision) - base;
  return over >= 0n && over < mostRevisions ? `+${String(over)}` : revision;
}

/** Replaces a cluster's name with one placeholder for both twins. */
export const alike = (text: string, name: string): string => text.replaceAll(`${name}/`, 'twin/');

/** Makes the revisions in an error message relative. Other numbers are unchanged. */
const relativeNumbers = (text: string, base: bigint): string =>
  text.replace(/(?<=version: |current: |revision[= ])\d{1,19}/g, (digits) =>
    relativeRevision(digits, base),
  );

/** Removes a cluster's name and base revision from an outcome, to compare it with its twin's. */
export function alikeBelow(outcome: Outcome, name: string, base: bigint): Outcome {
  const text = (from: string): string => relativeNumbers(alike(from, name), base);
  return {
    ...outcome,
    items: outcome.items.map((item) => {
      const [namespace, name_, uid, revision = '', ...rest] = item.split('|');
      return [namespace, name_, uid, relativeRevision(revision, base), ...rest].join('|');
    }),
    failures: outcome.failures.map((key) => alike(key, name)),
    requests: outcome.requests.map((request) => alike(request, name)),
    error: outcome.error && {
      ...outcome.error,
      message: text(outcome.error.message),
      causes: outcome.error.causes.map(text),
      continue: relativeToken(outcome.error.continue, base),
    },
  };
}

export const causeLine = (type = '', field = '', message = ''): string =>
  `${type}|${field}|${message}`;

export function upstreamOutcome(ask: ListAsk, answer: ListAnswer, base = 0n): Outcome {
  const { error } = answer;
  return {
    items: answer.items,
    resourceVersion: relativeRevision(answer.resourceVersion, base),
    continue: relativeToken(answer.continue, base),
    remaining: answer.remaining === null ? null : String(answer.remaining),
    error: error && {
      kind: error.kind,
      message: error.message,
      code: error.code ?? 0,
      reason: error.reason ?? '',
      causes: (error.causes ?? []).map((c) => causeLine(c.reason, c.field, c.message)),
      continue: error.continue ?? '',
      retryAfter: error.retryAfter ?? 0,
    },
    failures: theirFailures(ask, answer),
    metrics: answer.metrics,
    requests: answer.requests.map(({ method, message }) =>
      showRequest(method, Buffer.from(message, 'base64'), base),
    ),
  };
}

/** The compared parts of an outcome, in the order of the report. */
export const parts = [
  ...(['items', 'resourceVersion', 'continue', 'remaining'] as const),
  ...(['error', 'failures', 'requests', 'metrics'] as const),
];
export type Part = (typeof parts)[number];

export const differing = (ours: Outcome, upstream: Outcome): Part[] =>
  parts.filter((part) => JSON.stringify(ours[part]) !== JSON.stringify(upstream[part]));

/** Shows both sides of each differing part. */
export function differences(found: readonly Part[], ours: Outcome, upstream: Outcome): string[] {
  const shown = (value: unknown): string => JSON.stringify(value).slice(0, 4000);
  return found.map(
    (part) => `${part}\n    ours:     ${shown(ours[part])}\n    upstream: ${shown(upstream[part])}`,
  );
}
