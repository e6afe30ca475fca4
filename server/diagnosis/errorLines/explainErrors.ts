/** Explains the errors in lines that a user pastes or hovers over. The extension's host loads this too. */
import { findFailedChecks } from '#common/cluster/findFailedChecks';
import { maskSecrets } from '#common/secrets/maskSecrets';
import { asSentence } from '#common/text/sentences';
import { withPlainCharacters } from '#common/input/typography';
import { withoutWebTokens } from '#common/secrets/webTokens';
import { readTraceLine } from '#engine/kube/logLines/traceLine';
import type { ErrorAdvice } from '#protocol/wording/errorAdvice';
import { parseGoDuration } from '#diagnosis/audit/log/forms/times';
import { isOwnRequest } from '#diagnosis/audit/log/loggedRequest';
import { askedTimeoutMs } from '#diagnosis/audit/log/timeLimit';
import {
  ADVISES_CLIENT,
  detailedTitle,
  fittedReason,
  reasonById,
  reasonOfAnswer,
  reasonOfCheck,
  reasonOfLine,
  reasonOfStep,
} from '#diagnosis/reasons/findReason';
import type { Fault, FoundReason, StatedReason } from '#diagnosis/reasons/model';
import { TURNED_AWAY, type Status } from '#diagnosis/reasons/statuses';
import { readEntries, readField, unescapeQuotes, type PastedEntry } from './cleanPaste';
import { describeMeasurements } from './describeMeasurements';
import { describeRepeats } from './describeRepeats';
import {
  adviseField,
  adviseRequest,
  informerText,
  reasonOfUnknownCause,
  subjectText,
} from './errorContext';
import {
  adviseInformer,
  CHECK_SERVER,
  isRefused,
  judgeOwnTimeout,
  refusedText,
} from './judgeMeasurement';
import { findApiUri, findRequest } from './namedRequest';
import { readMeasurements, type Measurement } from './readMeasurements';
import { summarizeWithTimes } from './summarizeWithTimes';
import { withTerminatingNamespace } from './terminatingNamespace';

/** An explained error. Its texts may have names, or a masked cause, from the user's input. */
export interface ExplainedError {
  readonly reason: string;
  /** The name of the webhook, kind or quota. Empty if the text names none. */
  readonly name: string;
  readonly fault: Fault;
  readonly summary: string;
  readonly meaning: string;
  readonly advice: string;
}

const MAX_LINE_LENGTH = 4000;
/** A longer text is a whole log, which `audit` reads. */
const MAX_MEASURED_ENTRIES = 5000;
const MAX_LINES_OF_REASON = 200;
const SLOW_STEP_MS = 1000;
/** The reasons of 401, and of a read's 403. */
export const DENIALS = ['unauthorized', 'no-credentials', 'missing-permission', 'node-forbidden'];
const REFUSALS = [...DENIALS, 'roles-not-loaded', 'flow-control', 'cache-not-ready'];
const TURNED_AWAY_REASONS = [
  ...TURNED_AWAY.flatMap(({ causes }) => causes),
  'node-forbidden',
  'roles-not-loaded',
];
const ETCDCTL_GIVES_UP =
  /^(?:Error: |\S+ is unhealthy: [\w ]+: |Failed to .+ \()context deadline exceeded\)?$/;
const TIMEOUTS = ['server-timeout', 'client-timeout'];

const plainLine = (whole: string): string =>
  unescapeQuotes(withPlainCharacters(whole.slice(0, MAX_LINE_LENGTH))).trim();

const reasonsOfChecks = (line: string): StatedReason[] =>
  findFailedChecks(line).flatMap((name) => reasonOfCheck(name) ?? []);

/** The order of errors. A symptom names no cause, and a quoted cause is one that we do not know. */
const RANK = {
  storage: 0,
  cause: 1,
  effectOnCache: 2,
  quotedCause: 3,
  symptom: 4,
  harmless: 5,
} as const;

function rankOf({ reason }: StatedReason): number {
  if (reason.isHarmless) return RANK.harmless;
  if (reasonById(reason.id) === undefined) return RANK.quotedCause;
  if (reason.fault === 'unknown') return RANK.symptom;
  if (reason.fault === 'etcd') return RANK.storage;
  return reason.fault === 'watchCache' ? RANK.effectOnCache : RANK.cause;
}

/** The sentences around the causes of a status. */
interface StatusWords {
  readonly lead: string;
  readonly ordinaryCause: string | undefined;
  readonly end: string;
}

export interface ExplainedPaste {
  /** What the lines measured. It comes before the errors. */
  readonly measured: readonly ErrorAdvice[];
  readonly errors: readonly ExplainedError[];
  /** Set if the text has a status without its message. `errors` are then its usual causes, of which any may be true. */
  readonly status?: StatusWords;
  /** The first measured request or range, if there is one. */
  readonly request: { readonly text: string; readonly isOwn: boolean } | undefined;
  /** That request got 401, 403 or 429. If nothing measured one, all errors say so. */
  readonly isRefused?: boolean;
  /** Likewise for 403, 410 or 429. Cheaper requests would distract from the cause. */
  readonly isTurnedAway?: boolean;
}

/** Explains all that a text measured or states, and each reason once. */
export function explainPaste(text: string): ExplainedPaste {
  const entries = [...readEntries(text)];
  const first = entries.slice(0, MAX_MEASURED_ENTRIES);
  const all = first.map((entry) => entry.text);
  const allLines = entries.flatMap((entry) => entry.lines);
  const stated = withoutEtcdctlTimeout(findReasons(entries), allLines);
  const reasons = withTerminatingNamespace(stated, allLines);
  const measured = readMeasurements(first);
  const own = measured.filter(isOwnRequest);
  const errors = reasons.map(({ found, lines }) => {
    const isClients410 =
      found.reason.id === 'revision-too-old' && fittedReason(found).fault === 'client';
    const usual = describeError(found, lines, all);
    const error = { ...usual, ...(isClients410 && describeRepeats(usual.meaning, allLines)) };
    const isOwn = lines.every((line) => own.some((one) => one.text.includes(line)));
    return isOwn && ADVISES_CLIENT.includes(error.fault)
      ? { ...error, advice: CHECK_SERVER }
      : error;
  });
  const causes = reasons.filter(({ found }) => rankOf(found) < RANK.symptom);

  // These summaries have the time of the informer's list already.
  const isTimed = reasons.some(({ found, lines }) => timedSummary(found, lines, all));
  const measurements = measured.filter(({ by }) => !isTimed || by !== 'informer');
  const causeLines = causes.flatMap(({ lines }) => lines);
  const shown = describeMeasurements(measurements, causeLines, errors);
  const request = shown
    .map(({ source }) => source)
    .find(({ by, verb, uri, isOwn }) => {
      if (uri !== '') return true;

      // A range of etcd, or a list of the API server itself, counts even without a URI.
      const isInternal = by === 'etcd' || (by === 'server' && isOwn);
      return isInternal && verb === 'list';
    });
  const areAll = (ids: readonly string[]): boolean =>
    errors.length > 0 && errors.every(({ reason }) => ids.includes(reason));
  const status = TURNED_AWAY.find(({ code }) => code === request?.code);
  const paste = {
    measured: shown.map(({ summary, meaning, advice }) => ({ summary, meaning, advice })),
    errors,
    request: request && { text: request.text, isOwn: isOwnRequest(request) },
    isRefused: request ? isRefused(request) : areAll(REFUSALS),
    isTurnedAway: request ? status !== undefined : areAll(TURNED_AWAY_REASONS),
  };

  // A client logged a request and its status, and nothing that would choose among the causes.
  const [only, second] = shown;
  const isBare = errors.length === 0 && second === undefined && request?.ms === undefined;
  if (!only || !status || request?.by !== 'client' || !isBare) return paste;

  const fitting = status.causes.filter((id) => mayCause(id, request));
  return {
    ...paste,
    measured: [{ summary: only.summary, meaning: refusedText(request), advice: '' }],
    ...describeStatus({ ...status, causes: fitting }),
  };
}

/** Whether a usual cause of a status is possible for this request, whose verb may be unknown. */
function mayCause(id: string, { verb, uri, objectRef }: Measurement): boolean {
  const isRead = ['get', 'list', 'watch'].includes(verb);
  switch (id) {
    case 'quota':
    case 'admission-denied':
      return !isRead;
    case 'cache-not-ready':
      return isRead || verb === '';
    case 'disruption-budget':
      return objectRef?.subresource === 'eviction';
    case 'list-expired':
      return verb === 'list' || verb === '';
    case 'revision-too-old':
      return verb !== 'list' || !/[?&]continue=[^&]/.test(uri);
    default:
      return true;
  }
}

/** Lists the usual causes of a status. Without the message, we cannot choose one. */
export function describeStatus(status: Status): Pick<ExplainedPaste, 'status' | 'errors'> {
  const { code, name, causes, ordinaryCause } = status;
  const errors = causes.flatMap((id): ExplainedError[] => {
    const reason = reasonById(id);
    if (reason === undefined) return [];

    const error = describeError({ reason, name: '' }, []);
    return [{ ...error, advice: reason.nextStep ?? error.advice }];
  });
  const hasSeveral = errors.length > 1 || ordinaryCause !== undefined;
  const what = hasSeveral ? 'one of these causes' : 'this cause';
  return {
    errors,
    status: {
      lead: `From an API server, ${code} ${name} usually has ${what}:`,
      ordinaryCause,
      end: 'The whole error says more. A proxy, an ingress or a registry may send this status too.',
    },
  };
}

/** The paragraphs of the hover, the panel and the command line. */
export function paragraphsOf(paste: ExplainedPaste): ErrorAdvice[] {
  const paragraphs = plainParagraphs(paste);
  return paste.isTurnedAway
    ? paragraphs.map((each) => ({ ...each, hidesCheaper: true }))
    : paragraphs;
}

function plainParagraphs({ measured, errors, status }: ExplainedPaste): ErrorAdvice[] {
  if (status === undefined) return [...measured, ...errors];

  const { lead, ordinaryCause, end } = status;
  const paragraphs = [...measured, { summary: lead, meaning: '', advice: '' }];
  if (ordinaryCause) paragraphs.push({ summary: ordinaryCause, meaning: '', advice: '' });
  for (const { summary, advice } of errors) paragraphs.push({ summary, meaning: '', advice });
  return [...paragraphs, { summary: '', meaning: end, advice: '' }];
}

/** Drops the timeout with which etcdctl ends after a failed connection. It would suggest a slow server. */
function withoutEtcdctlTimeout(reasons: FoundReason[], lines: readonly string[]): FoundReason[] {
  if (!reasons.some(({ found }) => found.reason.id === 'etcd-unreachable')) return reasons;

  const isTimeout = (found: StatedReason | undefined): boolean =>
    found?.reason.id === 'client-timeout';
  const hasOtherTimeout = lines.some(
    (line) => !ETCDCTL_GIVES_UP.test(line) && isTimeout(reasonOfLine(line)),
  );
  return hasOtherTimeout ? reasons : reasons.filter(({ found }) => !isTimeout(found));
}

function findReasons(entries: readonly PastedEntry[]): FoundReason[] {
  const reasons = new Map<string, FoundReason>();
  let traceMs: number | undefined;
  for (const entry of entries) {
    const { text } = entry;
    const { total, stepMs } = readTraceLine(text);
    traceMs = parseGoDuration(total) ?? traceMs;
    const isMostOfTrace = traceMs !== undefined && stepMs !== undefined && 2 * stepMs > traceMs;
    const stated = reasonsOfEntry(entry);
    const step = isMostOfTrace ? reasonOfStep(text) : undefined;
    for (const found of stated.length > 0
      ? stated
      : [step ?? reasonOfUnknownCause(text) ?? []].flat()) {
      // A harmless quoted cause, or the server's own line, must not hide another one with the same id.
      const key = `${found.reason.id} ${rankOf(found)} ${fittedReason(found).fault}`;
      const known = reasons.get(key) ?? { found, lines: [] };
      if (known.lines.length < MAX_LINES_OF_REASON) known.lines.push(text);
      reasons.set(key, known);
    }
  }

  return [...reasons.values()].sort((a, b) => rankOf(a.found) - rankOf(b.found));
}

/** Finds the reasons in an entry, whose lines may be several errors or one that was wrapped. */
function reasonsOfEntry({ text, lines }: PastedEntry): StatedReason[] {
  const ofLine = (line: string): StatedReason[] =>
    [reasonOfLine(line) ?? reasonsOfChecks(line)].flat();
  const ofLines = lines.flatMap(ofLine);
  const whole =
    lines.length > 1
      ? [text, lines.join(' '), lines.join('')].map(reasonOfLine).find(Boolean)
      : undefined;
  if (whole === undefined || ofLines.some(({ reason }) => reason === whole.reason)) return ofLines;

  // A piece of a wrapped error may look like a vaguer one.
  return [whole, ...ofLines.filter(({ reason }) => reason.fault !== 'unknown')];
}

/** The header of klog, a time, a level, or the start of an error as programs print it. */
const LOGGED =
  /\b[IWEF]\d{4} \d|\d\d:\d\d:\d\d|\blevel"?[=:]|\berr(?:or)?"?(?:=|: ?"|: \w+ \w)|^\s*[Ee]rror\b(?! [=:]?=)|\b[Ff]ailed to (?:list|watch) \*|"message": ?"|\bReason: /;

export const looksLogged = (line: string): boolean => LOGGED.test(line);

/** Explains a line of any file, if it looks logged: prose and code may have an error's words. */
export function explainLoggedError(whole: string): ExplainedError | undefined {
  const line = plainLine(whole);
  const found = line.includes(' ')
    ? (reasonOfLine(line) ?? reasonOfSlowStep(line) ?? reasonOfUnknownCause(line))
    : undefined;
  if (found === undefined) {
    return reasonsOfChecks(line).map((each) => describeError(each, [line]))[0];
  }

  const quotesServer = reasonOfAnswer({ code: 0, message: line, uri: '' }) !== undefined;
  const startsWithError = found.reason.line?.exec(line)?.index === 0;
  return quotesServer || startsWithError || looksLogged(line)
    ? describeError(found, [line])
    : undefined;
}

/**
 * The reason for one step of a trace. Without the trace's total time, only a step that is slow in
 * itself says anything.
 */
const reasonOfSlowStep = (line: string): StatedReason | undefined =>
  (readTraceLine(line).stepMs ?? 0) >= SLOW_STEP_MS ? reasonOfStep(line) : undefined;

function timedSummary(
  { reason, name }: StatedReason,
  lines: readonly string[],
  all: readonly string[],
): string | undefined {
  const stepMs = lines.map((line) => readTraceLine(line).stepMs).find(Boolean);
  return summarizeWithTimes(reason.id, name, { stepMs, lines, text: all.join('\n') });
}

/** Words a reason's summary, meaning and advice. `lines` state the reason, and `all` is the whole text. */
export function describeError(
  found: StatedReason,
  lines: readonly string[],
  all = lines,
): ExplainedError {
  const reason = fittedReason(found);
  const { id, fault, isHarmless } = reason;

  // Drop a name that masking would hide, since it may be a credential.
  const name = maskSecrets(lines[0] ?? '').includes(found.name) ? found.name : '';
  const title = detailedTitle(found, name, { it: 'the client', its: "the client's" });
  const subject = id === 'etcd-slow-read' ? '' : withoutWebTokens(subjectText(reason, lines, all));
  const summary =
    timedSummary({ ...found, name }, lines, all) ?? title + (subject && `: ${subject}`);
  const informer = isHarmless ? '' : informerText(lines);

  // An informer's author does not choose its pages.
  const isTooSlow = informer !== '' && (id === 'server-timeout' || id === 'response-cut');
  const holdLess = adviseInformer(findRequest(lines[0] ?? ''));
  const ofInformer = isTooSlow ? `${holdLess} If small requests fail too, check etcd.` : undefined;
  const ofRequest = adviseRequest(id, lines[0] ?? '');
  const advice = id === 'unsupported-field' ? adviseField(name, all) : (ofRequest ?? ofInformer);
  const [ownLimit, raise] = (TIMEOUTS.includes(id) && judgeOwnTimeout(commonUri(lines))) || [];
  return {
    reason: id,
    name,
    fault,
    summary: asSentence(summary),
    meaning: `${ownLimit ?? found.meaning ?? reason.meaning} ${informer}`.trim(),
    advice: raise ?? advice ?? reason.advice,
  };
}

/** The URI of the lines, if all have the same timeout. The server logs a `path` without its query. */
function commonUri(lines: readonly string[]): string {
  const uris = lines.flatMap((line) => (readField(line, 'path') ? [] : (findApiUri(line) ?? [])));
  return new Set(uris.map(askedTimeoutMs)).size === 1 ? (uris[0] ?? '') : '';
}
