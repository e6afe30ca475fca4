/**
 * Reads a request and its result as etcd logs them: in a warning, in a trace or in statistics.
 * Upstream: `etcdserver/txn/util.go`, `pkg/traceutil` and `v3rpc/interceptor.go`.
 */

/** What the line does not state is undefined. */
export interface EtcdLine {
  /** `keys` is a range without values, and `write` a transaction that does not show its kind. */
  readonly verb:
    'create' | 'update' | 'delete' | 'write' | 'count' | 'get' | 'keys' | 'list' | undefined;
  readonly key: string | undefined;
  /** Undefined for a single key. */
  readonly prefix: string | undefined;
  readonly limit: number | undefined;
  /** As Go writes a duration. */
  readonly took: string | undefined;
  /** The size of the answer to a range, as a warning has it. */
  readonly result: { readonly keys: number; readonly bytes: number } | undefined;
  readonly hasFailed: boolean;
}

/** Quotes are escaped once more in JSON. A trace has none. */
const KEY = /\b(?:key:\\*"([^"\\]+)["\\]|range_begin:([^;\s\\]+))/;
const END = /\brange_end:(?:\\*"([^"\\]+)|([^;\s\\"]+))/;
const LIMIT = /\blimit:([1-9]\d{0,14})/;
const TOOK = /(?:"(?:took|time spent|duration)\\*": ?\\*"|took too long \()([\d.hmµuns]+)[\\")]/;
const RESULT = /\brange_response_count:(\d{1,15}) size:(\d{1,15})/;
/** As a trace, the statistics and a warning name a write. */
const WRITE =
  /\] (?:transaction|put|delete_range)|KV\/(?:Txn|Put|DeleteRange)|> (?:put|delete_range):</;
/** The line is cut inside a value, whose start would read as another range or a smaller size. */
const CUT_VALUE = /\bkey:\\*"[^"]*" range_end:\\*"?[^"]*$|"range_response_count:[^"]*$/;

/** Recovers a prefix from its range end, which is the prefix with its last character raised by one. */
const prefixBefore = (end: string): string =>
  end.slice(0, -1) + String.fromCharCode(end.charCodeAt(end.length - 1) - 1);

export function readEtcdLine(line: string): EtcdLine {
  const text = line.replace(CUT_VALUE, '');
  const [key, end] = [KEY, END].map((pattern) => pattern.exec(text)?.slice(1).find(Boolean));
  const limit = LIMIT.exec(text)?.[1];
  const [, keys, bytes] = RESULT.exec(text) ?? [];
  return {
    verb: verbOf(text, key, end),
    key,
    // A later page starts at any key, so only the end shows the prefix.
    prefix: end === undefined ? undefined : prefixBefore(end),
    limit: limit === undefined ? undefined : Number(limit),
    took: TOOK.exec(text)?.[1],
    result: keys === undefined ? undefined : { keys: Number(keys), bytes: Number(bytes) },
    hasFailed: /"error":"\w|"error:/.test(text),
  };
}

function verbOf(text: string, key?: string, end?: string): EtcdLine['verb'] {
  if (text.includes('request_put:')) return /\bmod_revision:0\b/.test(text) ? 'create' : 'update';
  if (text.includes('request_delete_range:')) return 'delete';
  if (WRITE.test(text)) return 'write';
  if ((key ?? end) === undefined) return undefined;
  if (text.includes('count_only:true')) return 'count';
  if (end === undefined) return 'get';
  return text.includes('keys_only:true') ? 'keys' : 'list';
}
