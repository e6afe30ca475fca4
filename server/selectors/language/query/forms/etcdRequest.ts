/** Parses the range that etcd or a trace of the API server's storage names in a log line. */
import { cellText } from '#common/text/escape';
import { diagnostic, withReason, type Diagnostic } from '../../diagnostics';
import {
  documentSpan,
  MappedTextBuilder,
  verbatimText,
  type MappedText,
} from '#common/sourceText/mappedText';
import { readEtcdLine } from '#engine/kube/logLines/etcdLine';
import { readTraceFields } from '#engine/kube/logLines/traceLine';
import { type ParsedRequest, bareValue, type QueryOptions } from '../parsedRequest';
import { loggedOptions } from './traceOptions';

export function parseEtcdRequest(
  text: string,
  start: number,
  limit: number,
): ParsedRequest | undefined {
  for (const { 0: line, index } of text.slice(start, limit).matchAll(/.+/g)) {
    // etcd's own trace has no such field, and does not show whether a range only counts.
    if (!line.includes('key:')) continue;

    const request = parseRange(line, start + index) ?? parseStorageTrace(line, start + index);
    if (request !== undefined) return request;
  }

  return undefined;
}

function parseRange(line: string, lineAt: number): ParsedRequest | undefined {
  const { verb, key, prefix, limit, took, result } = readEtcdLine(line);
  if (key === undefined) return undefined;

  const at = lineAt + line.indexOf(`"${key}`) + 1;
  if (verb === 'count') return listOf(verbatimText(key, at), new Map(), [onlyCounts(key, at)]);

  if (prefix === undefined || !key.startsWith(prefix)) {
    return listOf(verbatimText(key, at), new Map(), [notAList(key, at)]);
  }

  const options = loggedOptions(line, lineAt, [['limit', limit?.toString()]]);
  const list = listOf(verbatimText(prefix, at), options, startsLater(key, prefix, at));
  const logged = result && {
    ...result,
    took,
    ...(verb === 'keys' && { isKeysOnly: true as const }),
  };
  return { ...list, hasReadEtcd: true, ...(logged && { logged }) };
}

/**
 * Parses the trace of a `GetList` call, whose key is below the storage root. Upstream:
 * `apiserver/pkg/storage/etcd3`.
 */
function parseStorageTrace(line: string, lineAt: number): ParsedRequest | undefined {
  const fields = readTraceFields(line);
  const [path] = /^\/[^,\s]+/.exec(fields.get('key') ?? '') ?? [];
  if (path === undefined || !line.includes('"List(recursive=true) etcd3"')) return undefined;

  const at = lineAt + line.indexOf(`key:${path}`) + 'key:'.length;
  const builder = new MappedTextBuilder();
  builder.append('/registry', at, at);
  builder.appendVerbatim(path, at);
  const options = loggedOptions(line, lineAt, [['limit', fields.get('limit')]]);
  const list = listOf(builder.build(at + path.length, undefined), options, []);
  return { ...list, unknown: ['selectors'], hasReadEtcd: true };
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
