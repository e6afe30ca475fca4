/**
 * A trace of the API server has the path of a request and never its query. Only the step that reads
 * etcd shows some options. Upstream: `traceFields` in `endpoints/handlers/trace_util.go`, and
 * `GetList` in `storage/etcd3`.
 */
import { unmappedText, verbatimText } from '#common/sourceText/mappedText';
import {
  readTraceFields,
  readTraceLine,
  REVISION_READ,
  traceKindOf,
} from '#engine/kube/logLines/traceLine';
import {
  type OptionValue,
  type ParsedRequest,
  type QueryOptions,
  type RequestOption,
  bareValue,
} from '../parsedRequest';

type Option = readonly [name: RequestOption, value: string | undefined];

const ETCD_STEP = /"List\(recursive=(?:true|false)\) etcd3"[^\n]*/g;
const CACHE_STEP = /"Listed items from cache"|"Filtered items"/;
const STEP_OPTIONS = ['resourceVersion', 'resourceVersionMatch', 'limit', 'continue'] as const;
const NEXT_ENTRY = /\n[IWEF]\d{4} /;

/** The server traces the first objects only of a watch with these options. */
const WATCH_LIST = [
  ['watch', 'true'],
  ['sendInitialEvents', 'true'],
  ['resourceVersionMatch', 'NotOlderThan'],
] as const;

/** Adds the options that an API server's trace shows, if the request is in one. `at` is the offset of its address. */
export function withTraceOptions(
  request: ParsedRequest,
  text: string,
  at: number,
  limit: number,
): ParsedRequest {
  const { id, title, step: nested } = readTraceLine(text.slice(text.lastIndexOf('\n', at) + 1, at));
  const { resource } = request;
  const isList = resource?.kind === 'path' && resource.name === undefined;
  if (!isList || id === undefined) return request;

  if (traceKindOf(title ?? nested)?.until === 'firstObjects') {
    const options = new Map(
      WATCH_LIST.map(([name, value]) => [name, bareValue(unmappedText(value, request.span))]),
    );
    return { ...request, options, unknown: ['selectors', 'resourceVersion'] };
  }

  const [entry = ''] = text.slice(at, limit).split(NEXT_ENTRY, 1);

  // Skip a step that only reads the current revision: its options are not the client's.
  const step = [...entry.matchAll(ETCD_STEP)].find(([line]) => !REVISION_READ.test(line));
  const { sent } = readTraceLine(entry);
  const traced = { ...request, ...(sent !== undefined && { sentObjects: sent }) };
  if (step === undefined) {
    const unknown = ['limit', 'selectors', 'resourceVersion'] as const;
    return { ...traced, unknown, ...(CACHE_STEP.test(entry) && { hasReadCache: true }) };
  }

  const fields = readTraceFields(step[0]);
  const stated = STEP_OPTIONS.map((name): Option => [name, fields.get(name)]);
  const options = new Map([...request.options, ...loggedOptions(step[0], at + step.index, stated)]);
  return { ...traced, options, unknown: ['selectors'], hasReadEtcd: true };
}

/** Turns logged values into options, each placed at its `name:value` in the line, which starts at `lineAt`. */
export function loggedOptions(
  line: string,
  lineAt: number,
  stated: readonly Option[],
): QueryOptions {
  const options = new Map<RequestOption, OptionValue>();
  for (const [name, written = ''] of stated) {
    const [value] = /^[\w-]+/.exec(written) ?? [];
    if (value === undefined) continue;

    const at = lineAt + line.indexOf(`${name}:${value}`) + `${name}:`.length;
    options.set(name, bareValue(verbatimText(value, at)));
  }

  return options;
}
