/**
 * Reads an audit event exactly as kube-apiserver writes it, several times faster than `JSON.parse`.
 * It gives the same as `fromAuditEvent`, which takes every line that does not match.
 */
import { isFailedCode, type LoggedRequest, type ObjectRef } from '../loggedRequest';
import { readAnswer, WEBHOOK_ANNOTATION, joinWebhooks } from './answer';
import { latenciesOf, POD_KEY, POD_NAME, stageOf } from './auditEvent';
import { fieldsOf, unescapeText } from './fields';

const TEXT = String.raw`[^"\\]*(?:\\.[^"\\]*)*`;
const PLAIN = String.raw`[^"\\]*`;
const TIME = String.raw`"(2\d{3}-[01]\d-[0-3]\d.\d\d:\d\d:\d\d\.\d{6})Z"`;
/** The members of an object that has no objects in it. */
const FLAT = `[^{}"]*(?:"${TEXT}"[^{}"]*)*`;
const optional = (name: string, value: string): string => `(?:,"${name}":"${value}")?`;

const EVENT = new RegExp(
  [
    String.raw`^\{"kind":"Event","apiVersion":"audit\.k8s\.io/v1","level":"\w+"`,
    `,"auditID":"(${PLAIN})","stage":"(\\w+)","requestURI":"(${TEXT})","verb":"(\\w+)"`,
    `,"user":\\{"username":"(${PLAIN})"`,
    optional('uid', PLAIN),
    `(?:,"groups":\\["(${PLAIN}(?:","${PLAIN})*)"\\]|(?!,"(?:uid|groups)"))`,
    `${FLAT}(?:\\{(${FLAT})\\})?\\}`,
    `,"sourceIPs":\\["(${PLAIN})"(?:,"${PLAIN}")*\\]`,
    optional('userAgent', `(${PLAIN})`),
    `(?:,"objectRef":\\{"resource":"([^"\\\\]+)"`,
    optional('namespace', `(${PLAIN})`),
    optional('name', `(${PLAIN})`),
    optional('uid', PLAIN),
    optional('apiGroup', `(${PLAIN})`),
    optional('apiVersion', PLAIN),
    optional('resourceVersion', PLAIN),
    optional('subresource', `(${PLAIN})`),
    '\\})?',
    `(?:,"responseStatus":\\{"metadata":\\{\\}`,
    optional('status', PLAIN),
    optional('message', `(${TEXT})`),
    optional('reason', PLAIN),
    `(?:,"details":\\{${FLAT}\\})?,"code":(\\d+)\\})?`,
    `,"requestReceivedTimestamp":${TIME},"stageTimestamp":${TIME}`,
    `(?:,"annotations":(\\{${FLAT}\\}))?\\}$`,
  ].join(''),
);

const POD = new RegExp(`"${POD_KEY}":\\["(${POD_NAME})"`);

/** Longer lines have objects in them, and could overflow the stack of the regular expression. */
const MAX_LINE_LENGTH = 32 * 1024;

export function fromEventLine(line: string): LoggedRequest | undefined {
  const found = line.length > MAX_LINE_LENGTH ? null : EVENT.exec(line);
  if (found === null) return undefined;

  const uri = unescapeText(part(found, 3));
  const code = found[16] === undefined ? undefined : Number(found[16]);
  const isError = code !== undefined && isFailedCode(code);
  const text = part(found, 19);
  const annotations =
    isError || text.includes('.latency.') || text.includes('failed-open.')
      ? fieldsOf(text)
      : undefined;
  const answer = isError ? { code, message: unescapeText(part(found, 15)), uri } : undefined;
  const { stated, message, statusMessage, isThrottledElsewhere } = readAnswer(answer, annotations);
  return {
    id: part(found, 1),
    stage: stageOf(found[2]),
    verb: part(found, 4),
    uri,
    hasQuery: true,
    objectRef: objectRefOf(found),
    user: part(found, 5),
    impersonator: undefined,
    groups: part(found, 6) || undefined,
    pod: found[7] === undefined ? undefined : POD.exec(found[7])?.[1],
    webhooks: text.includes(WEBHOOK_ANNOTATION) ? webhooksIn(text) : undefined,
    agent: part(found, 9),
    address: part(found, 8),
    receivedAt: parseMicroTime(part(found, 17)),
    stageAt: parseMicroTime(part(found, 18)),
    code,
    // A later step sets it. Adding a field to an object is much slower than changing one.
    file: undefined,
    stated,
    message,
    statusMessage,
    isThrottledElsewhere,
    latencies: annotations && latenciesOf(annotations),
  };
}

const part = (found: RegExpExecArray, index: number): string => found[index] ?? '';

const WEBHOOK_CALL =
  /"mutation\.webhook\.[^"]*":"\{\\"configuration\\":\\"[^"]*",\\"webhook\\":\\"([\w.-]+)/g;

const webhooksIn = (annotations: string): string | undefined =>
  joinWebhooks([...annotations.matchAll(WEBHOOK_CALL)].map(([, name = '']) => name));

function objectRefOf(found: RegExpExecArray): ObjectRef | undefined {
  if (found[10] === undefined) return undefined;

  return {
    group: part(found, 13),
    resource: found[10],
    subresource: part(found, 14),
    namespace: part(found, 11),
    name: part(found, 12),
  };
}

/** Converts a UTC time such as `2026-03-04T08:02:04.009000` into milliseconds since 1970. */
function parseMicroTime(text: string): number {
  const day = daysSince1970(digits(text, 0, 4), digits(text, 5, 7), digits(text, 8, 10));
  const seconds = digits(text, 11, 13) * 3600 + digits(text, 14, 16) * 60 + digits(text, 17, 19);
  return day * 86_400_000 + seconds * 1000 + digits(text, 20, 26) / 1000;
}

/** Converts a date, whose month counts from 1, into a day number. Several times faster than `Date.UTC`. */
function daysSince1970(year: number, month: number, day: number): number {
  // These years begin in March, so that a leap day comes last.
  const months = year * 12 + month - 3;
  const years = Math.floor(months / 12);
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  return years * 365 + leapDays + Math.floor((153 * (months % 12) + 2) / 5) + day - 719_469;
}

function digits(text: string, start: number, end: number): number {
  let number = 0;
  for (let at = start; at < end; at++) number = number * 10 + text.charCodeAt(at) - 48;
  return number;
}
