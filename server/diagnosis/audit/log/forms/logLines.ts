/** Reads the lines that kube-apiserver logs with `-v=3`, as text or JSON, and the legacy audit format. */
import type { LoggedLine, LoggedRequest } from '../loggedRequest';
import { stageOf } from './auditEvent';
import { numberOf, textOf, unescapeText, type Fields } from './fields';
import { objectRefOfPath, requestOfUri } from './pathRef';
import { parseGoDuration, parseTime } from './times';

export const SERVER_MARK = '"HTTP" verb="';
export const LEGACY_MARK = 'AUDIT: id="';

const FLOW = /^[\w.-]{1,253}\/[\w.-]{1,253}$/;
const FULL_TIME = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)/g;

/**
 * Reads a request from the API server's own log:
 * `I0304 08:02:04.009000 1 httplog.go:134] "HTTP" verb="LIST" URI="/api/v1/pods" latency="9ms" …`
 */
export function fromServerLine(line: string, now: number): LoggedRequest | undefined {
  const start = line.indexOf(SERVER_MARK);
  const pairs = parsePairs(line, start + '"HTTP"'.length);

  // Without it, the line is cut off before the caller.
  if (pairs.userAgent === undefined) return undefined;

  const time = lineTime(line.slice(0, start), now);
  const request = fromServerFields(pairs, time?.at);
  return request && time?.lacksYear ? { ...request, lacksYear: true } : request;
}

export const fromServerJson = (entry: Fields): LoggedRequest | undefined =>
  entry.msg === 'HTTP' ? fromServerFields(entry, parseTime(entry.ts)) : undefined;

export function fromServerFields(
  fields: Fields,
  endedAt: number | undefined,
): LoggedRequest | undefined {
  const { verb: method, URI: uri } = fields;
  if (typeof method !== 'string' || typeof uri !== 'string') return undefined;

  const { verb, objectRef } = requestOfUri(method, uri);
  return {
    id: textOf(fields['audit-ID']),
    stage: 'ResponseComplete',
    verb,
    uri,
    hasQuery: true,
    objectRef,
    user: '',
    agent: textOf(fields.userAgent),
    address: textOf(fields.srcIP)
      .replace(/:\d+$/, '')
      .replace(/^\[(.*)\]$/, '$1'),
    receivedAt:
      endedAt === undefined ? undefined : endedAt - (parseGoDuration(fields.latency) ?? 0),
    stageAt: fields.latency === undefined ? undefined : endedAt,
    code: numberOf(fields.resp),
    flow: flowOf(fields),
  };
}

/** A request that skips flow control has neither name. */
function flowOf(fields: Fields): string | undefined {
  const flow = `${textOf(fields.apf_pl)}/${textOf(fields.apf_fs)}`;
  return FLOW.test(flow) ? flow : undefined;
}

/** A server in another time zone may be ahead by up to this. */
export const MAX_AHEAD_MS = 86_400_000;

/** As etcd 3.4 starts a line, without a zone. */
const LEADING_TIME = /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d+(?= [A-Z] \|)/;

/** The time in a line of quoted YAML, such as `creationTimestamp: …`, is not when the line was logged. */
const QUOTED_TIME = /^\s+(?:- )?"?\w*(?:[tT]ime|Timestamp|At)"?: /;

export type LineTime = Pick<LoggedLine, 'at' | 'lacksYear'>;

/** Reads a log line's time. Prefers one that a container runtime put first, since klog writes no year and no zone. */
export function lineTime(header: string, now: number): LineTime | undefined {
  if (QUOTED_TIME.test(header)) return undefined;

  const klog = /[IWEF](\d\d)(\d\d) ([\d:.]+)/.exec(header);

  // A later time is a part of the message.
  const start = header.slice(0, klog?.index);
  const full = parseTime((LEADING_TIME.exec(start) ?? start.match(FULL_TIME))?.[0]);
  if (full !== undefined) return { at: full };

  const [, month = '', day = '', clock = ''] = klog ?? [];

  // Take the latest year that does not put the line in the future.
  const year = new Date(now + MAX_AHEAD_MS).getUTCFullYear();
  const at = [year, year - 1]
    .map((each) => parseTime(`${each}-${month}-${day} ${clock}`))
    .find((each) => each !== undefined && each <= now + MAX_AHEAD_MS);
  return at === undefined ? undefined : { at, lacksYear: true };
}

/**
 * Reads a request from an audit log in the legacy format:
 * `2026-03-04T08:02:04Z AUDIT: id="…" stage="…" ip="…" method="list" user="…" … uri="…" response="200"`
 */
export function fromLegacyLine(line: string): LoggedRequest | undefined {
  const start = line.indexOf(LEGACY_MARK);
  const pairs = parsePairs(line, start + 'AUDIT:'.length);
  const { method: verb, uri } = pairs;
  if (verb === undefined || uri === undefined) return undefined;

  // The format has placeholders such as `<none>` and `<self>`.
  const known = (name: string): string => textOf(pairs[name]).replace(/^<\w+>$/, '');
  return {
    id: known('id'),
    stage: stageOf(pairs.stage),
    verb,
    uri,
    hasQuery: true,
    objectRef: objectRefOfPath(uri),
    user: known('as') || known('user'),
    agent: known('user-agent'),
    address: known('ip'),
    receivedAt: parseTime(line.slice(0, start).match(FULL_TIME)?.at(-1)),
    stageAt: undefined,
    code: numberOf(pairs.response),
  };
}

/** Reads `name="text"` and `name=word` up to the first thing that is neither. */
function parsePairs(line: string, start: number): Partial<Record<string, string>> {
  const pair = / ([\w-]+)=(?:"([^"\\]*(?:\\.[^"\\]*)*)"|([^\s"]+))/y;
  pair.lastIndex = start;
  const pairs: Partial<Record<string, string>> = {};
  for (let found = pair.exec(line); found !== null; found = pair.exec(line)) {
    const [, name = '', quoted, word] = found;
    pairs[name] = quoted === undefined ? word : unescapeText(quoted);
  }

  return pairs;
}
