/** Parses the range that etcd or a trace of the API server's storage names in a log line. */
import { cellText } from '../../common/text/escape';
import { diagnostic, withReason, type Diagnostic } from '../diagnostics';
import {
  documentSpan,
  MappedTextBuilder,
  verbatimText,
  type MappedText,
} from '../../common/sourceText/mappedText';
import { prefixBefore, readEtcdResult, readEtcdTook } from '../../kube/logLines/etcdLine';
import { type ParsedRequest, bareValue, type QueryOptions } from './parsedRequest';

/** Quotes are escaped once more in JSON. */
const RANGE =
  /\bkey:\\*"([^"\\]+)((?:\\+\d{3}|\\+x[0-9a-f]{2})*)\\*"(?:[ \t]+range_end:\\*"([^"\\]+)\\*")?((?:[ \t]+[a-z_]+:[\w-]+)*)/;
/** Upstream: `GetList` of `apiserver/pkg/storage/etcd3`. The key stands below the storage root. */
const STORAGE_TRACE = /"List\(recursive=true\) etcd3"[^\n]*?\bkey:(\/[^,\s]+)([^\n]*)/;

const LIMIT = /\blimit:([1-9]\d*)/;

/** Reads only the line of the range at `at`, since the next one is another request. */
function loggedRange(text: string, at: number): Pick<ParsedRequest, 'logged'> {
  const [line = ''] = text.slice(text.lastIndexOf('\n', at) + 1).split('\n', 1);
  const result = readEtcdResult(line);
  const took = readEtcdTook(line);
  const form = line.includes('keys_only:true') && ({ isKeysOnly: true } as const);
  return result === undefined ? {} : { logged: { ...result, took, ...form } };
}

export function parseEtcdRequest(
  text: string,
  start: number,
  limit: number,
): ParsedRequest | undefined {
  const copied = text.slice(start, limit);
  const range = RANGE.exec(copied);
  if (range !== null) {
    const [whole, key = '', , end, options = ''] = range;
    const at = start + range.index + whole.indexOf('"') + 1;
    if (/\bcount_only:true/.test(options)) {
      return listOf(verbatimText(key, at), new Map(), [onlyCounts(key, at)]);
    }
    const prefix = end === undefined ? undefined : prefixBefore(end);
    if (prefix === undefined || !key.startsWith(prefix)) {
      return listOf(verbatimText(key, at), new Map(), [notAList(key, at)]);
    }
    const stated = optionsIn(options, start + range.index + whole.length - options.length);
    const list = listOf(verbatimText(prefix, at), stated, startsLater(key, prefix, at));
    return { ...list, hasReadEtcd: true, ...loggedRange(copied, range.index) };
  }
  const trace = STORAGE_TRACE.exec(copied);
  if (trace === null) return undefined;
  const [whole, path = '', rest = ''] = trace;
  const at = start + trace.index + whole.length - rest.length - path.length;
  const builder = new MappedTextBuilder();
  builder.append('/registry', at, at);
  builder.appendVerbatim(path, at);
  const optionsAt = start + trace.index + whole.length - rest.length;
  const prefix = builder.build(at + path.length, undefined);
  return {
    ...listOf(prefix, optionsIn(rest, optionsAt), []),
    unknown: ['selectors'],
    hasReadEtcd: true,
  };
}

function optionsIn(written: string, at: number): QueryOptions {
  const limit = LIMIT.exec(written);
  if (limit === null) return new Map();
  const [whole, digits = ''] = limit;
  const start = at + limit.index + whole.length - digits.length;
  return new Map([['limit', bareValue(verbatimText(digits, start))]]);
}

function startsLater(key: string, prefix: string, at: number): Diagnostic[] {
  if (key === prefix) return [];
  const message = 'The whole prefix is read: this request began at a later key.';
  return [diagnostic('no-effect', message, { start: at, end: at + key.length })];
}

function onlyCounts(key: string, at: number): Diagnostic {
  const message = `This is a count of the keys at ${cellText(key)}, not a list: it reads no object.`;
  return withReason('countOnly', diagnostic('query', message, { start: at, end: at + key.length }));
}

function notAList(key: string, at: number): Diagnostic {
  const message = 'This request reads one key, so it is not a list.';
  return diagnostic('query', message, { start: at, end: at + key.length });
}

function listOf(
  prefix: MappedText,
  options: QueryOptions,
  diagnostics: readonly Diagnostic[],
): ParsedRequest {
  const span = documentSpan(prefix);
  return {
    form: 'list',
    anchor: span,
    span,
    resource: { kind: 'prefix', prefix: bareValue(prefix) },
    options,
    diagnostics,
    semanticTokens: [{ span, type: 'string' }],
    wordAt: () => undefined,
  };
}
