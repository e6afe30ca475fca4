/**
 * A trace of the API server has the path of a request and never its query. Only the step that reads
 * etcd shows some options. Upstream: `traceFields` in `endpoints/handlers/trace_util.go`, and
 * `GetList` in `storage/etcd3`.
 */
import { verbatimText } from '../../common/sourceText/mappedText';
import { readTraceLine, traceIdOf } from '../../kube/logLines/traceLine';
import {
  type OptionValue,
  type ParsedRequest,
  type RequestOption,
  bareValue,
} from './parsedRequest';

const ETCD_STEP = /"List\(recursive=(?:true|false)\) etcd3"[^\n]*/;
const CACHE_STEP = /"Listed items from cache"|"Filtered items"/;
const OPTION = /,(limit|resourceVersion|resourceVersionMatch|continue):([\w-]+)/g;
const NEXT_ENTRY = /\n[IWEF]\d{4} /;

/** `at` is the offset of the request's address. Returns other requests than traces unchanged. */
export function withTraceOptions(
  request: ParsedRequest,
  text: string,
  at: number,
  limit: number,
): ParsedRequest {
  const line = text.slice(text.lastIndexOf('\n', at) + 1, at);
  const { resource } = request;
  const isList = resource?.kind === 'path' && resource.name === undefined;
  if (!isList || traceIdOf(line) === undefined) return request;
  const [entry = ''] = text.slice(at, limit).split(NEXT_ENTRY, 1);
  const step = ETCD_STEP.exec(entry);
  const { sent } = readTraceLine(entry);
  const traced = { ...request, ...(sent !== undefined && { sentObjects: sent }) };
  if (step === null) {
    const unknown = ['limit', 'selectors', 'resourceVersion'] as const;
    return { ...traced, unknown, ...(CACHE_STEP.test(entry) && { hasReadCache: true }) };
  }
  const options = new Map<RequestOption, OptionValue>(request.options);
  for (const { 0: whole, 1: name, 2: written = '', index } of step[0].matchAll(OPTION)) {
    const value = verbatimText(written, at + step.index + index + whole.length - written.length);
    options.set(name as RequestOption, bareValue(value));
  }
  return { ...traced, options, unknown: ['selectors'], hasReadEtcd: true };
}
