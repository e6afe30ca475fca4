/** The words for symptoms, and for causes other than a client. `audit` and `metrics` share them. */
import { counted, thousands } from '../../common/text/numbers';
import { upperFirst } from '../../common/text/sentences';
import { duration } from '../../common/text/time';
import type { Card, Severity } from '../../protocol/report';
import { detailedTitle } from '../reasons/findReason';
import type { ClientWords, Fault, Reason, StatedReason } from '../reasons/model';
import { sendersOf, type ServerCause } from './causes';
import { isolatedAdvice, isolatedText, type TraitNamer } from './describeContrast';
import { kindsText } from './kindsText';
import type { Contrast } from './contrast';
import type { Location } from './locate';
import type { Traffic } from './model';
import type { Episode } from './episodes';
import type { Restart } from './restart';
import type { StatedCause } from './statedCauses';
import { commonestMessage, type Symptom } from './symptoms';
import { CALM_MS, SLOWDOWN } from './tuning';

/** How a report names things. A report may replace the real names. */
export interface CauseNames<T> {
  readonly resource: (traffic: T) => string;
  /** The name in a stated reason, such as that of a webhook. */
  readonly stated: (stated: StatedReason) => string;
  /** Default: the value itself. */
  readonly trait?: TraitNamer;
  /** How many requests the card's comparison counts as suffering. */
  readonly compared?: number | undefined;
  /** The report may quote the server's messages. */
  readonly quotes: boolean;
  /** Says when an episode was, such as `, since 10:00:20 UTC`; empty if that is unknown. */
  readonly when: (episode: Episode) => string;
  /** Formats a time, such as `10:00:20`. */
  readonly time: (at: number) => string;
}

export interface DescribedCause extends Omit<Card, 'when'> {
  /** The webhook's name, `webhook`, `etcd` or `kube-apiserver`. */
  readonly program: string;
  /** What is wrong, since when, and what causes it; without a full stop. */
  readonly sentence: string;
  readonly evidence: readonly string[];
  /** What to look at, as a sentence. */
  readonly advice: string;
  /** The id of the cause's entry in the table of reasons. */
  readonly reason?: string;
}

const MAX_RESOURCES = 2;

/** Names the affected requests: `writes of pods and secrets`, or `requests` for many kinds. */
function requestsText<T extends Traffic>({ affected }: Symptom<T>, names: CauseNames<T>): string {
  const resources = [...new Set(affected.map(({ traffic }) => names.resource(traffic)))];
  const noun = affected.every(({ traffic }) => traffic.kind === 'write') ? 'writes' : 'requests';
  if (resources.length > MAX_RESOURCES || resources.includes('')) return noun;
  return `${noun} ${noun === 'writes' ? 'of' : 'for'} ${new Intl.ListFormat('en').format(resources)}`;
}

/** Describes a symptom, such as `requests take 1.9 s, 240 times as long as usual`. */
export function symptomText<T extends Traffic>(
  symptom: Symptom<T>,
  calmMs: number | undefined,
  names: CauseNames<T>,
): string {
  const { kind, count, meanMs, affected } = symptom;
  const requests = requestsText(symptom, names);
  if (kind !== 'slow') {
    const fate = {
      failing: 'fail or get no answer',
      throttled: 'are rejected with 429',
      refused: 'are refused',
    }[kind];
    return `${thousands(count)} ${requests} ${fate}${quoteText(symptom, names)}`;
  }
  if (affected.some(({ traffic }) => traffic.kind === 'list'))
    return `${requests} take ${duration(meanMs)}`;
  const times =
    calmMs === undefined
      ? `about ${roughRatio(meanMs / CALM_MS.write)} times as long as on a calm server`
      : `${roughRatio(meanMs / calmMs)} times as long as usual`;
  return `${requests} take ${duration(meanMs)}, ${times}`;
}

/** Quotes the commonest error, such as ` (most often "boom")`; empty if there is none. */
export function quoteText<T extends Traffic>(symptom: Symptom<T>, names: CauseNames<T>): string {
  const message = names.quotes ? commonestMessage(symptom) : undefined;
  return message === undefined ? '' : ` (most often "${message}")`;
}

/** A symptom as a card's figure, such as `12 writes of Pods failed`. */
export function symptomFigure<T extends Traffic>(
  symptom: Symptom<T>,
  names: CauseNames<T>,
): string {
  const { kind, count, meanMs } = symptom;
  const resource = (traffic: T): string => kindsText(names.resource(traffic));
  const requests = `${thousands(count)} ${requestsText(symptom, { ...names, resource })}`;
  return `${requests} ${fateText(kind, meanMs)}`;
}

export function fateText(kind: Symptom<Traffic>['kind'], meanMs: number): string {
  if (kind === 'slow') return Number.isNaN(meanMs) ? 'were slow' : `took ${duration(meanMs)} each`;
  return { failing: 'failed', throttled: 'got 429', refused: 'were refused' }[kind];
}

/** Such as `answers took 190 ms, then 3.4 s from 10:11:36`. */
function slownessFigure(
  { meanMs, worsening }: Symptom<Traffic>,
  { time }: Pick<CauseNames<never>, 'time'>,
): string {
  if (worsening === undefined) return `answers took ${duration(meanMs)}`;
  const { since, beforeMs, ms } = worsening;
  return `answers took ${duration(beforeMs)}, then ${duration(ms)} from ${time(since)}`;
}

export function symptomFigures<T extends Traffic>(
  symptom: Symptom<T>,
  calmMs: number | undefined,
  names: CauseNames<T>,
): string[] {
  if (isBarelySlow(symptom)) return [`${counted(symptom.count, 'request')} affected`];
  // Slowness is found by the mean of each bucket, so its count may differ from that of single requests.
  const hasOtherCount =
    symptom.kind === 'slow' && (names.compared ?? symptom.count) !== symptom.count;
  const figures = [
    hasOtherCount || symptom.worsening
      ? slownessFigure(symptom, names)
      : symptomFigure(symptom, names),
  ];
  const hasLists = symptom.affected.some(({ traffic }) => traffic.kind === 'list');
  if (symptom.kind === 'slow' && calmMs !== undefined && !hasLists)
    figures.push(`usually ${duration(calmMs)}`);
  return figures;
}

/** Affected requests can be fast: with `failurePolicy: Ignore`, a webhook may fail at once. */
export const isBarelySlow = ({ kind, meanMs }: Symptom<Traffic>): boolean =>
  kind === 'slow' && !(meanMs >= SLOWDOWN * CALM_MS.write);

/** A server fault is an error if requests suffer, or if one line is enough, as for an alarm. */
function severityOf({ stated: { reason }, symptom }: StatedCause<Traffic>): Severity {
  if (reason.fault === 'client') return symptom === undefined ? 'warning' : 'error';
  return reason.minCount === 1 || (symptom && !isBarelySlow(symptom)) ? 'error' : 'warning';
}

const roughRatio = (ratio: number): string => thousands(Number(ratio.toPrecision(2)));

/** Counts the affected requests, such as `12 of 40 requests`. */
export const affectedText = ({ count, of }: Symptom<Traffic>): string =>
  of === undefined ? counted(count, 'request') : `${thousands(count)} of ${counted(of, 'request')}`;

/** For a sentence: `of` has only the kinds of request that suffer, from the senders that suffer. */
export const shareOfKindsText = (symptom: Symptom<Traffic>): string =>
  `${affectedText(symptom)}${symptom.of === undefined ? '' : ' of the affected kinds'}`;

/** None if a comparison has the counts: it counts single requests, and those of all senders. */
function countLines(symptom: Symptom<Traffic>, compared: number | undefined): string[] {
  if (compared !== undefined) return [];
  const senders = symptom.of === undefined ? '' : ' and senders';
  const fate = symptom.kind === 'slow' ? 'were slow' : 'failed';
  return [`${shareOfKindsText(symptom)}${senders} ${fate} at that time.`];
}

const NAME_WEBHOOK =
  'Find it with "kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations".';

const FIND_WEBHOOK = `${NAME_WEBHOOK.slice(0, -1)}, or with "etcd-list metrics".`;

const EACH_CLIENT: ClientWords = { it: 'each client', its: "each client's" };

/** `senders` is how many programs the reason refuses. */
export const titleOf = (
  stated: StatedReason,
  names: Pick<CauseNames<never>, 'stated'>,
  senders = 1,
): string => detailedTitle(stated, names.stated(stated), senders > 1 ? EACH_CLIENT : undefined);

/** Replaces a reason's advice, which is for one client, if it refuses several programs. */
const ALL_REFUSED: Pick<Reason, 'advice' | 'nextStep'> = {
  advice: 'It hits several programs at once, so review what changed in the cluster when it began.',
};

const PROGRAMS: Partial<Record<Fault, string>> = { etcd: 'etcd', client: 'unknown' };

/** The server's revision moves on, so both are from one answer: the first to the main requests. */
function revisionFigures(symptom: Symptom<Traffic> | undefined): string[] {
  const stated = symptom?.affected[0]?.rows.find((row) => row.stated?.asked)?.stated;
  return stated?.asked ? [`asked for ${stated.asked} when the server was at ${stated.name}`] : [];
}

export function describeStatedCause<T extends Traffic>(
  cause: StatedCause<T>,
  calmMs: number | undefined,
  names: CauseNames<T>,
): DescribedCause {
  const { stated, symptom, lines, episode, effects } = cause;
  const { id, fault, meaning } = stated.reason;
  const senders = symptom?.kind === 'refused' ? sendersOf([symptom]) : 0;
  const { advice, nextStep = advice } = senders > 0 ? ALL_REFUSED : stated.reason;
  const name = names.stated(stated);
  const isCalled = fault === 'webhook' || fault === 'aggregatedApi';
  const isUnknownClient = fault === 'client' && senders === 0;
  const title = titleOf(stated, names, senders);
  const subject = isUnknownClient ? `For at least one client, ${title}` : title;
  const logged = `${counted(lines, 'line')} of the log ${lines === 1 ? 'says' : 'say'} so`;
  let effect = symptom ? symptomText(symptom, calmMs, { ...names, quotes: false }) : logged;
  if (symptom && isBarelySlow(symptom))
    effect = `${counted(symptom.count, 'request')} are affected`;
  const others = new Set(effects.map((each) => titleOf(each, names)));
  const evidence = [meaning];
  if (symptom?.kind === 'slow') evidence.push(...countLines(symptom, names.compared));
  if (symptom !== undefined && lines > 0) evidence.push(`${logged}.`);
  for (const other of others) evidence.push(`The input also says that ${other}.`);
  const isUnnamed = name === '' && id.startsWith('admission-webhook');
  const figures = symptom === undefined ? [] : symptomFigures(symptom, calmMs, names);
  const [slow] = cause.slowness ?? [];
  if (slow && symptom?.kind !== 'slow') figures.push(slownessFigure(slow, names));
  if (lines > 0) figures.push(logged);
  figures.push(...revisionFigures(symptom));
  if (senders > 0) figures.push(`${counted(senders, 'program')} affected`);
  return {
    severity: severityOf(cause),
    title: isUnknownClient ? `For a client, ${title}` : upperFirst(title),
    figures,
    nextStep: isUnnamed ? NAME_WEBHOOK : nextStep,
    program: isCalled || senders > 0 ? name || fault : (PROGRAMS[fault] ?? 'kube-apiserver'),
    sentence: `${upperFirst(subject)}${names.when(episode)}, and ${effect}`,
    evidence,
    advice: isUnnamed ? FIND_WEBHOOK : advice,
    basis: 'stated',
    reason: id,
  };
}

const ADVICE = {
  webhook: FIND_WEBHOOK,
  etcd: 'Look at the disk, the CPU, the leader and the alarms of etcd.',
  apiServer: "Look at the CPU and the memory of the API server's machine, and at its limits.",
} as const;

function clueText({ kind, clue }: Location): string {
  if (clue === 'measured')
    return `The server measured most of that time in ${kind === 'etcd' ? kind : 'admission webhooks'}.`;
  if (kind === 'webhook')
    return 'Most other requests were fast meanwhile, which points to an admission webhook.';
  if (clue === 'compared') {
    return kind === 'etcd'
      ? 'Requests that do not wait for etcd in the same way are not affected.'
      : 'Requests that need no etcd are affected too.';
  }
  return kind === 'etcd'
    ? 'No request shows whether the API server is fine without etcd, so look at both.'
    : 'No request shows whether etcd is fine, so look at both.';
}

function serverTitle({ kind, clue, symptom }: ServerCause<Traffic>): string {
  const hedge = clue === 'measured' ? '' : 'probably ';
  if (kind === 'webhook') return `Writes ${hedge}wait for an admission webhook`;
  if (kind === 'etcd')
    return `etcd${clue === 'guessed' ? ', or else the API server,' : ''} is ${hedge}${symptom.kind}`;
  return `The API server${clue === 'guessed' ? ', or else etcd,' : ''} is ${hedge}short of CPU or memory`;
}

export function describeServerCause<T extends Traffic>(
  cause: ServerCause<T>,
  calmMs: number | undefined,
  names: CauseNames<T>,
): DescribedCause {
  const { kind, clue, symptom, isolated } = cause;
  if (isolated !== undefined) return describeIsolated(cause, isolated, calmMs, names);
  const what = `${upperFirst(symptomText(symptom, calmMs, names))}${names.when(symptom.episode)}`;
  const hedge = clue === 'measured' ? '' : 'probably ';
  const place =
    kind === 'etcd' ? `etcd is ${symptom.kind}` : 'the API server is short of CPU or memory';
  const orElse =
    clue === 'guessed' ? `, or else ${kind === 'etcd' ? 'the API server' : 'etcd'}` : '';
  const advice = ADVICE[kind];
  return {
    severity: 'error',
    title: serverTitle(cause),
    figures: [...symptomFigures(symptom, calmMs, names), 'no client explains it'],
    nextStep: advice === FIND_WEBHOOK ? NAME_WEBHOOK : advice,
    program: kind === 'apiServer' ? 'kube-apiserver' : kind,
    sentence:
      kind === 'webhook'
        ? `${what}, ${hedge}because they wait for an admission webhook`
        : `${what}, and no client explains it; ${hedge}${place}${orElse}`,
    evidence: [...countLines(symptom, names.compared), clueText(cause)],
    advice,
    basis: clue === 'measured' ? 'measured' : 'guessed',
  };
}

/** The title is the fact that only some requests suffer. It guesses no cause. */
function describeIsolated<T extends Traffic>(
  { kind, symptom }: ServerCause<T>,
  isolated: Contrast,
  calmMs: number | undefined,
  names: CauseNames<T>,
): DescribedCause {
  const trait: TraitNamer = names.trait ?? ((_, value) => value);
  const title = upperFirst(
    `${isolatedText(isolated, trait)} ${symptom.kind === 'slow' ? 'are slow' : 'fail'}`,
  );
  const [webhook] = isolated.traits.find((each) => each.kind === 'webhook')?.values ?? [];
  const part = kind === 'apiServer' ? 'kube-apiserver' : kind;
  const advice = isolatedAdvice(isolated);
  const othersFine = `Other requests that need etcd were fine ${isolated.isIsolated ? 'at the same moments' : 'in that time'}.`;
  const message = names.quotes && commonestMessage(symptom);
  return {
    severity: 'error',
    title,
    figures: [...symptomFigures(symptom, calmMs, names), ...(message ? [`"${message}"`] : [])],
    nextStep: advice,
    program: webhook === undefined ? part : trait('webhook', webhook),
    sentence: `${title}${names.when(symptom.episode)}, and ${symptomText(symptom, calmMs, names)}`,
    evidence: [...countLines(symptom, names.compared), othersFine],
    advice,
    basis: 'measured',
  };
}

export function describeRestart(
  { gap, startedAt }: Restart,
  { time }: Pick<CauseNames<never>, 'time'>,
): DescribedCause {
  const silence =
    gap &&
    `answered nothing from ${time(gap.since)} to ${time(gap.until)} UTC (${duration(gap.until - gap.since)})`;
  const started = silence
    ? `The API server restarted, and ${silence}`
    : `An API server restarted at ${time(startedAt ?? 0)} UTC`;
  const advice = 'Look at why it stopped, such as the memory limit or a failed liveness probe.';
  return {
    severity: gap ? 'error' : 'warning',
    title: `${gap ? 'The' : 'An'} API server ${startedAt === undefined ? 'probably ' : ''}restarted`,
    figures: gap ? [`no answer for ${duration(gap.until - gap.since)}`] : [],
    nextStep: advice,
    program: 'kube-apiserver',
    sentence:
      startedAt === undefined
        ? `The API server ${silence ?? ''}, probably because it restarted`
        : started,
    evidence: [
      startedAt === undefined
        ? 'It was down or hung, or the input lacks that time.'
        : 'Slow and rejected requests, and informers that list again, are normal just after a start.',
    ],
    advice,
    basis: startedAt === undefined ? 'guessed' : 'measured',
  };
}
