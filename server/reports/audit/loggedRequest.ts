/** Finds the reading requests in the lines of API server logs. */

export type ReadVerb = 'list' | 'watch' | 'get';

export interface LoggedRequest {
  /** The same for all events of one request; empty where the log has none. */
  readonly id: string;
  readonly verb: ReadVerb;
  /** Path and query, such as `/api/v1/pods?limit=500`. */
  readonly uri: string;
  /** Empty where the log does not say; so are the next two. */
  readonly user: string;
  readonly agent: string;
  readonly address: string;
  /** Milliseconds since 1970. */
  readonly at: number | undefined;
}

/** What the fields of an audit event are, if it is one. Anything may be in a log. */
interface AuditEvent {
  readonly kind?: unknown;
  readonly items?: unknown;
  readonly auditID?: unknown;
  readonly stage?: unknown;
  readonly responseStatus?: { readonly code?: unknown } | null;
  readonly verb?: unknown;
  readonly requestURI?: unknown;
  readonly userAgent?: unknown;
  readonly sourceIPs?: unknown;
  readonly requestReceivedTimestamp?: unknown;
  readonly user?: { readonly username?: unknown } | null;
  readonly impersonatedUser?: { readonly username?: unknown } | null;
}

/** Lines without one of these have no request that reads. Most lines are of writes, and are not parsed. */
const READS = /"verb\\?":\s?\\?"(?:list|watch|get)\\?"|verb="(?:LIST|WATCH|GET)"/;

/**
 * The requests of a line: an audit event, a list of them, one inside another log's entry, or a line of
 * klog. Undefined if the line seems to have one and cannot be read.
 */
export function requestsOf(line: string): LoggedRequest[] | undefined {
  if (!READS.test(line)) return [];
  const start = line.indexOf('{');
  if (start < 0 || line.includes('] "HTTP" verb=')) return fromKlog(line);
  const value = parsed(withoutObjects(line.slice(start))) ?? inQuotes(line.slice(start));
  if (value === undefined) return undefined;
  return eventsOf(value, 0).flatMap((event) => fromEvent(event) ?? []);
}

/** Some tools write the entries of a log in several lines, with the event as a text in one of them. */
function inQuotes(text: string): unknown {
  const event = parsed(`"${text.slice(0, text.lastIndexOf('}') + 1)}"`);
  return typeof event === 'string' ? parsed(event) : undefined;
}

/** Behind these members, an event may have a whole list of many megabytes. */
const OBJECTS = /,"(?:request|response)Object":/;

/** The event without the objects that were sent, which come after all that is needed here but the time. */
function withoutObjects(text: string): string {
  if (!text.startsWith('{"kind":"Event","')) return text;
  const at = text.search(OBJECTS);
  return at < 0 ? text : `${text.slice(0, at)}}`;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Log services keep an event as a text or an object some levels down. */
const MOST_LEVELS = 5;

function eventsOf(value: unknown, level: number): AuditEvent[] {
  if (typeof value !== 'object' || value === null || level > MOST_LEVELS) return [];
  const event = value as AuditEvent;
  if (typeof event.requestURI === 'string') return [event];
  const inner = Array.isArray(event.items) ? event.items : Object.values(value);
  return inner.flatMap((each: unknown) => {
    const isText = typeof each === 'string' && each.startsWith('{') && each.includes('requestURI');
    return eventsOf(isText ? parsed(each) : each, level + 1);
  });
}

function fromEvent(event: AuditEvent): LoggedRequest | undefined {
  const verb = verbOf(textOf(event.verb));
  // A request has another event when it ends, which says whether it was refused.
  const isCounted = event.stage !== 'RequestReceived' && !isRefused(event.responseStatus?.code);
  if (verb === undefined || !isCounted) return undefined;
  const [address] = Array.isArray(event.sourceIPs) ? (event.sourceIPs as unknown[]) : [];
  return {
    id: textOf(event.auditID),
    verb,
    uri: textOf(event.requestURI),
    user: textOf(event.impersonatedUser?.username) || textOf(event.user?.username),
    agent: textOf(event.userAgent),
    address: textOf(address),
    at: timeOf(textOf(event.requestReceivedTimestamp)),
  };
}

/** `"HTTP" verb="LIST" URI="/api/v1/pods" latency="1ms" userAgent="…" audit-ID="…" srcIP="…"`. */
function fromKlog(line: string): LoggedRequest[] {
  const field = (name: string): string => {
    const [, quoted] = new RegExp(`${name}=("(?:[^"\\\\]|\\\\.)*")`).exec(line) ?? [];
    return textOf(parsed(quoted ?? ''));
  };
  const verb = verbOf(field('verb').toLowerCase());
  const uri = field('URI');
  const code = Number(/ resp=(\d+)/.exec(line)?.[1]);
  if (verb === undefined || uri === '' || isRefused(code)) return [];
  const address = field('srcIP')
    .replace(/:\d+$/, '')
    .replace(/^\[(.*)\]$/, '$1');
  return [
    {
      id: field('audit-ID'),
      verb,
      uri,
      user: '',
      agent: field('userAgent'),
      address,
      at: undefined,
    },
  ];
}

/** Without permission, or too many requests: neither the watch cache nor etcd was asked. */
const isRefused = (code: unknown): boolean => code === 401 || code === 403 || code === 429;

const textOf = (value: unknown): string => (typeof value === 'string' ? value : '');

const verbOf = (text: string): ReadVerb | undefined =>
  text === 'list' || text === 'watch' || text === 'get' ? text : undefined;

function timeOf(text: string): number | undefined {
  const time = Date.parse(text);
  return Number.isNaN(time) ? undefined : time;
}
