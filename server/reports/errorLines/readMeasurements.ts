/**
 * Reads what pasted lines measured. Upstream: `httplog`, `k8s.io/utils/trace`, client-go's
 * `round_trippers.go`, and etcd's `txn/util.go`, `traceutil` and `v3rpc/interceptor.go`.
 */
import { groupBy } from '../../common/groupBy';
import { sum } from '../../common/sum';
import { readEtcdOperation, readEtcdResult, readEtcdTook } from '../../kube/logLines/etcdLine';
import { readTraceFields, readTraceLine, traceIdOf } from '../../kube/logLines/traceLine';
import { findResource, KNOWN_ROOTS } from '../../kube/resources/resources';
import { parseGoDuration, parseTime } from '../audit/log/forms/times';
import type { ObjectRef } from '../audit/log/loggedRequest';
import { readField } from './cleanPaste';
import { findRequest, targetOfKey } from './namedRequest';

/** Where most of the time went. */
export type Phase = (typeof PHASES)[number][0] | 'admission' | 'cpu' | 'write' | 'other';

export interface Measurement {
  /** Who measured it. `handlers` are those of an informer. */
  readonly by: 'client' | 'server' | 'etcd' | 'informer' | 'handlers' | 'command';
  /** That of a `NamedRequest`. etcd also has `count`, `keys`, `write` and `compact`. */
  readonly verb: string;
  /** The pasted lines. */
  readonly text: string;
  readonly target?: ObjectRef | undefined;
  readonly query?: string;
  /** etcd's key, the prefix of its range, or a path of discovery. */
  readonly key?: string;
  readonly ms?: number | undefined;
  readonly code?: number | undefined;
  /** The objects of the answer, or those that wait for the handlers. */
  readonly objects?: number | undefined;
  /** The keys of etcd's whole range, if the answer was one page of it. */
  readonly keysInRange?: number | undefined;
  /** The objects that the watch cache went through. */
  readonly scanned?: number | undefined;
  readonly bytes?: number | undefined;
  readonly caller?: string | undefined;
  readonly phase?:
    { readonly name: Phase; readonly ms: number; readonly step?: string } | undefined;
  readonly hasFailed?: boolean;
  readonly isTrace?: true;
  /** Where the time of a watch ends, if not with the watch. */
  readonly until?: 'open' | 'firstObjects' | undefined;
  /** etcd measured only how long this member took to apply the request. */
  readonly isApplyTime?: boolean;
  /** A client logged that it got no status. */
  readonly isUnanswered?: boolean;
  /** The API server read for itself, and not for a client. */
  readonly isOwn?: boolean;
}

/** Steps of traces, and fields with a time. An inner step comes before the one that contains it. */
const PHASES = [
  ['queue', /fl_priorityandfairness|apf-queue-wait/],
  ['validating', /latency\.k8s\.io\/validating-webhook/],
  ['mutating', /latency\.k8s\.io\/mutating-webhook/],
  [
    'raft',
    /agreement among raft nodes|process raft request|read index received|applied index is now/,
  ],
  ['index', /from in-memory index tree/],
  ['values', /range keys from bolt db/],
  ['etcdList', /"List(?:\(recursive=true\))? etcd3"/],
  ['etcd', /"Txn call |"Get call |"List\(recursive=false\) etcd3"|latency\.k8s\.io\/etcd/],
  ['cacheWait', /"watchCache (?:fresh enough|locked acquired)"|"getCurrentRV/],
  ['cache', /"cacher[. ](?:GetList|list)"|"Listed items from cache"|"Filtered items"/],
  [
    'send',
    /"SerializeObject"|"Writing http response done"|"Write call |response-write|serialize-resp/,
  ],
  ['storage', /"Listing from storage done"|"About to write a response"/],
  ['list', /"Objects (?:listed|streamed)"/],
] as const;

/** Steps of a write that wrap etcd, admission and encryption. */
const WRITE_STEP =
  /"GuaranteedUpdate etcd3"|"About to Encode"|"Write to database call |"Object stored in database"/;

/** People shorten a trace by hand, and drop its ID. */
const TRACE_LINE = /^(?:Trace "|---"|\[\d[\w.]*s\] (?:\[|END))/;
const ANNOTATION_NAME = /^latency\.k8s\.io\/(?!total)([\w-]{1,80})/;
/** A step of etcd's trace, or an annotation or a field with a time. */
const TIMED_PART =
  /'[^']{1,80}' +\(duration: [^)]+\)|(?:fl_|latency\.k8s\.io\/)[\w-]+"?[=:] ?"[^"]+"/g;

function numberIn(pattern: RegExp, text: string): number | undefined {
  const digits = pattern.exec(text)?.slice(1).find(Boolean);
  return digits === undefined ? undefined : Number(digits);
}

export function readMeasurements(texts: readonly string[]): Measurement[] {
  let shortened = 0;
  const traces = groupBy(texts, (text) => {
    if (text.startsWith('Trace "')) shortened++;
    return traceIdOf(text) ?? (TRACE_LINE.test(text) ? `#${shortened}` : '');
  });
  const found: Measurement[] = [];
  let sent = '';
  for (const text of traces.get('') ?? []) {
    // From `-v=7` on, a request and its response have a line each.
    if (/round_trippers\.go|"Request" /.test(text) && /https?:\/\//.test(text)) sent = text;
    const one = fromEtcd(text) ?? fromServer(text) ?? fromClient(text, sent);
    if (one === undefined) continue;
    const twin = found.slice(-20).find((other) => isSameRequest(other, one));
    if (twin === undefined) found.push(one);
    else found[found.lastIndexOf(twin)] = fromEtcd(`${twin.text}\n${text}`) ?? twin;
  }
  traces.delete('');
  const others = [...[...traces.values()].map(fromTrace), fromTime(texts.join('\n'))];
  return [...found, ...others.filter((each) => each !== undefined)];
}

/** etcd logs one slow request up to three times: as a warning, as a trace and as statistics. */
const isSameRequest = (a: Measurement, b: Measurement): boolean =>
  b.by === 'etcd' &&
  (a.key === b.key || a.key === '' || b.key === '') &&
  Math.abs((a.ms ?? NaN) - (b.ms ?? NaN)) < 0.02 * (b.ms ?? 0) &&
  !a.text.includes(ETCD_LINE.exec(b.text)?.[0].slice(0, 6) ?? '');

/** A step of a trace, or a part of a line that has a time. */
interface Step {
  readonly text: string;
  readonly name: string | undefined;
  readonly ms: number;
}

const timedParts = (line: string): Step[] =>
  (line.match(TIMED_PART) ?? []).map((text) => ({
    text,
    name: ANNOTATION_NAME.exec(text)?.[1],
    ms: parseGoDuration(/[ "](\d\S*s)[")]$/.exec(text)?.[1]) ?? 0,
  }));

function findPhase(steps: readonly Step[], totalMs = Infinity): Measurement['phase'] {
  const long = steps.filter(({ ms }) => ms > totalMs / 2);
  for (const [name, pattern] of PHASES) {
    const times = long.filter(({ text }) => pattern.test(text)).map(({ ms }) => ms);
    if (times.length > 0) return { name, ms: Math.max(...times) };
  }
  const webhooksMs = sum(
    steps.filter(({ name }) => name?.endsWith('-webhook')).map(({ ms }) => ms),
  );
  if (webhooksMs > totalMs / 2) return { name: 'admission', ms: webhooksMs };
  const other = long.findLast(({ name, text }) => name && !WRITE_STEP.test(text));
  if (other?.name !== undefined) return { name: 'other', ms: other.ms, step: other.name };
  const write = long.find(({ text }) => WRITE_STEP.test(text));
  return write && { name: 'write', ms: write.ms };
}

const ETCD_LINE =
  /apply request took too long|with result .{1,300}? took too long|trace\[\d+\] (?:range|transaction|put|delete_range|linearizableReadLoop)|"request stats"|"finished scheduled compaction"/;
const WRITES = /^(?:update|delete|write)$/;

function fromEtcd(text: string): Measurement | undefined {
  if (!ETCD_LINE.test(text)) return undefined;
  const ms = parseGoDuration(readEtcdTook(text) ?? readField(text, 'took|time spent|duration'));
  if (ms === undefined) return undefined;
  const { verb: stated = '', key: start = '', prefix, limit = Infinity } = readEtcdOperation(text);
  // The key is shown, so it ends at the first character that no name has.
  const key = /^[\w./:@-]{0,300}/.exec(prefix ?? start)?.[0] ?? '';
  const root = KNOWN_ROOTS.find((each) => key.startsWith(each));
  const work = WRITES.test(stated) ? 'write' : stated;
  const verb = text.includes('scheduled compaction') ? 'compact' : work;
  return {
    by: 'etcd',
    verb,
    text,
    key,
    ms,
    target:
      root === undefined ? undefined : targetOfKey(key.slice(root.length), prefix !== undefined),
    ...(verb !== 'write' && verb !== 'count' && sizeOfRange(text, limit)),
    isApplyTime: text.includes('took too long'),
    phase: findPhase(timedParts(text), ms),
    hasFailed: /"error":"\w|"error:/.test(text),
  };
}

/** A failed range, and the trace of a count, have 0 for figures that are unknown. */
function sizeOfRange(
  text: string,
  limit: number,
): Pick<Measurement, 'objects' | 'keysInRange' | 'bytes'> {
  const result = readEtcdResult(text);
  const bytes = result?.bytes ?? numberIn(/(?:response size|db-size-bytes)":([1-9]\d{0,14})/, text);
  const returned = result?.keys ?? numberIn(/response_count:([1-9]\d{0,14})/, text);
  // The statistics count the whole range, whatever the limit.
  const inRange = numberIn(/response count":([1-9]\d{0,14})/, text);
  if (inRange === undefined) return { objects: returned, bytes };
  const objects = returned ?? Math.min(inRange, limit);
  return { objects, bytes, keysInRange: objects < inRange ? inRange : undefined };
}

/** `kubectl/v1.30.1`, without the platform. */
const programOf = (agent = ''): string | undefined => /^[\w.:@/+-]{1,100}/.exec(agent)?.[0];

/** A line of `-v=3`, or an audit event. */
function fromServer(text: string): Measurement | undefined {
  const uri = readField(text, 'URI|requestURI');
  const request = uri && findRequest(`verb=${readField(text, 'verb|method') ?? 'get'} ${uri}`);
  if (!request) return undefined;
  const timeOf = (name: string): number => parseTime(readField(text, name)) ?? NaN;
  const isComplete = readField(text, 'stage') === 'ResponseComplete';
  const logged = timeOf('stageTimestamp') - timeOf('requestReceivedTimestamp');
  const ms =
    parseGoDuration(readField(text, 'latency')) ?? (isComplete && logged >= 0 ? logged : undefined);
  const code = numberIn(/\b(?:resp=|resp":|code"?: ?)([1-5]\d\d)\b/, text);
  const [program, user] = ['userAgent', 'username'].map((name) => programOf(readField(text, name)));
  const caller = program && user ? `${program} (${user})` : (program ?? user);
  if ((ms ?? code ?? caller) === undefined) return undefined;
  const phase = findPhase(timedParts(text), ms);
  // The server logs a watch with status 0 before it begins to answer.
  const until = request.verb === 'watch' && /\bresp(?:=|":)0\b/.test(text) ? 'open' : undefined;
  return { by: 'server', ...request, text, ms, code, caller, phase, until };
}

/** In the exceptions of the clients for Python, Java, JavaScript and .NET, and in client-go's retries. */
const THROWN_STATUS =
  /(?:Exception: \(|ResponseError: |\bcode=|HTTP-Code: |statusCode"?: ?|retry-reason: )([45]\d\d)\b/;
const DISCOVERY = /round_trippers.*https?:\/\/[^\s/]+(\/(?:apis?|openapi|version)\b[\w./-]{0,200})/;

/** `sent` is the last line with a URL. */
function fromClient(text: string, sent: string): Measurement | undefined {
  const ms = numberIn(/ in (\d{1,12}) milliseconds|\bmilliseconds"?[=:](\d{1,12})/, text);
  const lines = /https?:\/\//.test(text) ? text : `${sent}\n${text}`;
  if (ms === undefined) {
    const code = numberIn(THROWN_STATUS, text);
    const request = code === undefined ? undefined : findRequest(text);
    const isOurs =
      code !== undefined &&
      (request !== undefined || /kubernetes\.client|k8s\.Autorest/.test(text));
    return isOurs ? { by: 'client', verb: 'request', ...request, text, code } : undefined;
  }
  const key = DISCOVERY.exec(lines)?.[1];
  const request = findRequest(lines) ?? (key === undefined ? undefined : { verb: 'get', key });
  const code = numberIn(/ ([1-5]\d\d) [A-Z][A-Za-z ]{1,40} in \d|status"?[=:]"([1-5]\d\d)/, text);
  const isUnanswered = code === undefined && /status"?[=:]""| in \d+ milliseconds/.test(text);
  return request && { by: 'client', ...request, text: lines, ms, code, isUnanswered };
}

/** The output of `time`, in bash or in zsh. */
function fromTime(text: string): Measurement | undefined {
  const bash = /\breal\s+(\d[\dm.,]+s)\s+user\s+(\d[\dm.,]+s)/.exec(text);
  const zsh = / ([\d.]{1,12}s) user [\d.]+s system \d+% cpu (?:(\d+):)?([\d.]+) total/.exec(text);
  const [real, user] = bash ? bash.slice(1) : [zsh && `${zsh[2] ?? 0}m${zsh[3] ?? ''}s`, zsh?.[1]];
  const [ms, cpuMs = 0] = [real, user].map((time) => parseGoDuration(time?.replace(',', '.')));
  if (ms === undefined || !/\b(?:kubectl|k|oc|helm) /.test(text)) return undefined;
  const phase = 2 * cpuMs > ms ? ({ name: 'cpu', ms: Math.min(cpuMs, ms) } as const) : undefined;
  return { by: 'command', verb: '', text: '', ms, phase };
}

/** What the name of a trace says. Any other name leaves the verb unknown. */
const TRACE_KINDS: readonly (readonly [
  name: RegExp,
  verb: string,
  until?: Measurement['until'],
])[] = [
  [/^(?:WatchList|WatchServer\.HandleHTTP)$/, 'watch', 'firstObjects'],
  [/^cacher\.Watch$/, 'watch', 'open'],
  [/^(?:Get|Get etcd3|cacher\.Get|List\(recursive=false\) etcd3)$/, 'get'],
  [/^(?:List\b|cacher[. ](?:GetList|list)$|SerializeObject$)/, 'list'],
  [/^Create\b/, 'create'],
  [/^(?:Update|GuaranteedUpdate)\b/, 'update'],
  [/^Patch$/, 'patch'],
  [/^Delete\b/, 'delete'],
];

function fromTrace(lines: readonly string[]): Measurement | undefined {
  const text = lines.join('\n');
  const traced = lines.map((line) => ({ line, ...readTraceLine(line) }));
  const ms = parseGoDuration(traced.find(({ total }) => total)?.total);
  if (ms === undefined) return undefined;
  // Without the header, a nested trace may name the request.
  const first = traced.find(({ title }) => title) ?? traced.find(({ line }) => /: +\["/.test(line));
  const header = first?.line ?? '';
  const name = first?.title ?? first?.step ?? '';
  const steps = traced.map(({ line, step, stepMs = 0 }) => ({
    text: line,
    name: step,
    ms: stepMs,
  }));
  // The trace of a storage's step has that step's name in its header.
  const whole = { text: `"${first?.title ?? ''}"`, name: undefined, ms: Math.round(ms) };
  const phase = findPhase([...steps, whole], ms);
  const base = {
    text,
    ms,
    phase,
    objects: numberIn(/(?:done"|items"|streamed"|,) ?count:(\d{1,15})/, text),
  };
  if (/FIFO Pop/.test(name))
    return { ...base, by: 'handlers', verb: '', objects: numberIn(/\bDepth:(\d{1,15})/, header) };
  if (name.startsWith('Reflector ') || text.includes('---"Objects listed"'))
    return {
      ...base,
      by: 'informer',
      verb: 'list',
      hasFailed: /listed" error:(?!<nil>)/.test(text),
    };
  const [, verb = 'request', until] = TRACE_KINDS.find(([pattern]) => pattern.test(name)) ?? [];
  const key =
    /\bkey:\/?([\w./:-]+)/.exec(header)?.[1] ??
    /\btype:([a-z][\w.-]*)/.exec(header)?.[1]?.replace(/^([\w-]+)\.(.*)/, '$2/$1');
  const target =
    key === undefined ? undefined : targetOfKey(key, verb === 'list' || verb === 'watch');
  const named = findRequest(header, verb);
  const statesVerb = !until && (verb !== 'request' || /\b(?:verb|method):\w/.test(header));
  const request =
    (named && (statesVerb ? named : { ...named, verb })) ??
    (/etcd3|^cacher/.test(name) ? { verb, target } : requestWithoutUrl(name, header, text));
  return (
    request && {
      ...base,
      ...request,
      by: 'server',
      isTrace: true,
      until,
      isOwn: /(?:etcd3|"cacher\.\w+)" audit-id:[, ]/.test(header),
      scanned: numberIn(/"Listed items from cache" count:(\d{1,15})/, text),
      bytes: numberIn(/"Write call \w+" (?:writer:.{1,80}?,)?size:(\d{1,15})/, text),
      caller: programOf(readTraceFields(header).get('user-agent')),
      hasFailed: / failed"/.test(text),
    }
  );
}

/** What is left of a request in a trace of the API server that was shortened. */
function requestWithoutUrl(
  name: string,
  header: string,
  text: string,
): Pick<Measurement, 'verb' | 'target' | 'key' | 'query'> | undefined {
  const field = (label: string): string | undefined =>
    readTraceFields(header)
      .get(label)
      ?.replace(/[^\w.-].*/, '');
  const [resource, namespace] = [field('resource'), field('namespace')];
  if (!resource || !/^(?:List|Get|Create|Update|Patch|Delete)$/.test(name))
    return /"Write call |"Writing http response done"/.test(text) ? { verb: 'request' } : undefined;
  const request = { verb: name.toLowerCase(), query: '' };
  if (namespace === undefined || (name !== 'List' && !field('name')))
    return { ...request, key: resource };
  const group = field('api-group') ?? findResource(resource)?.resource.group ?? '';
  const subresource = field('subresource') ?? '';
  return {
    ...request,
    target: { group, resource, subresource, namespace, name: field('name') ?? '' },
  };
}
