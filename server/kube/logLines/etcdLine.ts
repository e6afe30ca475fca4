/**
 * Reads a request and its result as etcd logs them: in a warning, in a trace or in statistics.
 * Upstream: `etcdserver/txn/util.go`, `pkg/traceutil` and `v3rpc/interceptor.go`.
 */

export interface EtcdOperation {
  /** `keys` is a range without values, and `write` a transaction that does not show its kind. */
  readonly verb: 'update' | 'delete' | 'write' | 'count' | 'get' | 'keys' | 'list' | undefined;
  readonly key: string | undefined;
  /** Undefined for a single key. */
  readonly prefix: string | undefined;
  readonly limit: number | undefined;
}

/** Quotes are escaped once more in JSON. A trace has none. */
const KEY = /\b(?:key:\\*"([^"\\]+)|range_begin:([^;\s\\]+))/;
const END = /\brange_end:(?:\\*"([^"\\]+)|([^;\s\\"]+))/;

/** A prefix's range ends at the prefix with its last character raised by one; this undoes that. */
export const prefixBefore = (end: string): string =>
  end.slice(0, -1) + String.fromCharCode(end.charCodeAt(end.length - 1) - 1);

export function readEtcdOperation(text: string): EtcdOperation {
  const [key, end] = [KEY, END].map((pattern) => pattern.exec(text)?.slice(1).find(Boolean));
  const limit = /\blimit:([1-9]\d{0,14})/.exec(text)?.[1];
  return {
    verb: verbOf(text, key, end),
    key,
    // A later page starts at any key, so only the end shows the prefix.
    prefix: end === undefined ? undefined : prefixBefore(end),
    limit: limit === undefined ? undefined : Number(limit),
  };
}

function verbOf(text: string, key?: string, end?: string): EtcdOperation['verb'] {
  if (text.includes('request_put:')) return 'update';
  if (text.includes('request_delete_range:')) return 'delete';
  if (/\] (?:transaction|put|delete_range)|KV\/(?:Txn|Put)/.test(text)) return 'write';
  if ((key ?? end) === undefined) return undefined;
  if (text.includes('count_only:true')) return 'count';
  if (end === undefined) return 'get';
  return text.includes('keys_only:true') ? 'keys' : 'list';
}

/** The size of the answer to a range; undefined if the range failed. */
export function readEtcdResult(text: string): { keys: number; bytes: number } | undefined {
  const [, keys, bytes] = /\brange_response_count:(\d{1,15}) size:(\d{1,15})/.exec(text) ?? [];
  return keys === undefined ? undefined : { keys: Number(keys), bytes: Number(bytes) };
}

/** The time in a warning of a slow request, as Go writes a duration. */
export const readEtcdTook = (text: string): string | undefined =>
  /(?:"took\\*": ?\\*"|took too long \()([\d.hmµuns]+)/.exec(text)?.[1];
