/** The words for symptoms, and for causes other than a client. `audit` and `metrics` share them. */
import { counted, thousands } from '#common/text/numbers';
import { upperFirst } from '#common/text/sentences';
import { duration } from '#common/text/time';
import type { Card, Severity } from '#protocol/reports/report';
import { detailedTitle, fittedReason } from '#diagnosis/reasons/findReason';
import { IF_410_IS_RETRIED } from '#diagnosis/reasons/listReasons';
import type { ClientWords, Fault, Reason, StatedReason } from '#diagnosis/reasons/model';
import { countSenders, type ServerCause } from '../causes';
import type { Contrast } from '../symptoms/contrast';
import { isolatedAdvice, isolatedText, type TraitNamer } from './describeContrast';
import type { Episode } from '../traffic/episodes';
import { kindsText, listText } from './kindsText';
import type { Location } from '../symptoms/locate';
import type { Traffic } from '../model';
import { lengthOf } from '../traffic/periods';
import type { Restart } from '../symptoms/restart';
import { countOf } from '../traffic/rows';
import type { StatedCause } from '../symptoms/statedCauses';
import { commonestMessage, type Symptom } from '../symptoms/symptoms';
import { CALM_MS, MIN_SLOW_MS } from '../tuning';

/** What differs between reports in these sentences. A report may replace the real names. */
export interface Wording {
  /** How long such requests usually take, if the input shows it. */
  readonly usualMs: (symptom: Symptom) => number | undefined;
  readonly meanMs: (symptom: Symptom) => number;
  readonly resource: (traffic: Traffic) => string;
  /** Returns the name in a stated reason, such as that of a webhook, as the report may show it. */
  readonly stated: (stated: StatedReason) => string;
  /** Returns a trait's value as the report may show it. Default: the value itself. */
  readonly trait?: TraitNamer;
  /** How many requests the card's comparison counts as suffering. */
  readonly comparedCount?: number | undefined;
  /** The report may quote the server's messages. */
  readonly mayQuote: boolean;
  /** Says when an episode was, such as `, since 10:00:20 UTC`; empty if that is unknown. */
  readonly when: (episode: Episode) => string;
  /** Formats a time, such as `10:00:20`. */
  readonly time: (at: number) => string;
}

export interface DescribedCause extends Omit<Card, 'when'> {
  /** The part at fault: a name from the stated reason, or such as `webhook`, `etcd` or `kube-apiserver`. */
  readonly program: string;
  /** What is wrong, since when, and what causes it; without a full stop. */
  readonly sentence: string;
  readonly evidence: readonly string[];
  /** What to look at, as a sentence. */
  readonly advice: string;
  /** The id of the cause's entry in the table of reasons. */
  readonly reason?: string;
}

/** A sentence names at most this many resources. */
export const MAX_RESOURCES = 2;

/** What happens to requests with an error, in a sentence. */
export const ERROR_VERBS = {
  failing: 'fail or get no answer',
  throttled: 'are rejected with 429',
  refused: 'are refused',
} as const;

/** Names the affected requests: `writes of pods and secrets`, or `requests` for many kinds. */
function requestsText({ affected }: Symptom, wording: Wording): string {
  const resources = [...new Set(affected.map(({ traffic }) => wording.resource(traffic)))];
  const noun = affected.every(({ traffic }) => traffic.kind === 'write') ? 'writes' : 'requests';
  if (resources.length > MAX_RESOURCES || resources.includes('')) return noun;
  return `${noun} ${noun === 'writes' ? 'of' : 'for'} ${listText(resources)}`;
}

/** Describes a symptom, such as `requests take 1.9 s, 240 times as long as usual`. */
export function symptomText(symptom: Symptom, wording: Wording): string {
  const { kind, count } = symptom;
  const requests = requestsText(symptom, wording);
  if (kind !== 'slow') {
    return `${thousands(count)} ${requests} ${ERROR_VERBS[kind]}${quoteText(symptom, wording)}`;
  }

  const meanMs = wording.meanMs(symptom);
  if (hasLists(symptom)) return `${requests} take ${duration(meanMs)}`;

  const usualMs = wording.usualMs(symptom);
  const ratio =
    usualMs === undefined
      ? `about ${roughRatio(meanMs / CALM_MS.write)} times as long as on a calm server`
      : `${roughRatio(meanMs / usualMs)} times as long as usual`;
  return `${requests} take ${duration(meanMs)}, ${ratio}`;
}

/** Quotes the commonest error, such as ` (most often "boom")`; empty if there is none. */
export function quoteText(symptom: Symptom, wording: Wording): string {
  const message = wording.mayQuote ? commonestMessage(symptom) : undefined;
  return message === undefined ? '' : ` (most often "${message}")`;
}

/** What happened to requests, for a card: `failed` or `took 1.2 s on average`. */
export function outcomeText(kind: Symptom['kind'], meanMs: number): string {
  const slow = Number.isNaN(meanMs) ? 'were slow' : `took ${duration(meanMs)} on average`;
  return { slow, failing: 'failed', throttled: 'got 429', refused: 'were refused' }[kind];
}

/** Says on a card how slow the answers were, such as `latency 190 ms, then 3.4 s from 10:11:36`. */
function slownessFigure(symptom: Symptom, wording: Wording): string {
  if (!symptom.worsening) return `slow answers ${outcomeText('slow', wording.meanMs(symptom))}`;

  const { since, beforeMs, ms } = symptom.worsening;
  return `latency ${duration(beforeMs)}, then ${duration(ms)} from ${wording.time(since)}`;
}

/** A symptom on a card, such as `12 writes of Pods took 2.0 s on average` and `usually 4 ms`. */
function symptomFigures(symptom: Symptom, wording: Wording): string[] {
  const { kind, count, worsening } = symptom;
  const { comparedCount = count } = wording;
  if (isBarelySlow(symptom)) return [`${counted(count, 'request')} affected`];

  const resource = (traffic: Traffic): string => kindsText(wording.resource(traffic));
  const requests = requestsText(symptom, { ...wording, resource });
  const withCount = `${thousands(count)} ${requests} ${outcomeText(kind, wording.meanMs(symptom))}`;
  if (kind !== 'slow') return [withCount];

  // Slowness is found by the mean of each bucket, so its count may differ from the comparison's.
  const figure =
    comparedCount !== count || worsening ? slownessFigure(symptom, wording) : withCount;
  const usualMs = wording.usualMs(symptom);
  return usualMs === undefined || hasLists(symptom)
    ? [figure]
    : [figure, `usually ${duration(usualMs)}`];
}

/** Whether any lists suffer. The time of a list depends on its size, so no usual time compares with it. */
export const hasLists = ({ affected }: Symptom): boolean =>
  affected.some(({ traffic }) => traffic.kind === 'list');

/** Whether a `slow` symptom's requests are fast or untimed. With `failurePolicy: Ignore`, a webhook may fail at once. */
export const isBarelySlow = ({ kind, meanMs }: Symptom): boolean =>
  kind === 'slow' && !(meanMs >= MIN_SLOW_MS);

/** Rates a stated cause. A server fault is an error if requests suffer, or if one line is enough, as for an alarm. */
function severityOf({ stated: { reason }, symptom }: StatedCause): Severity {
  if (reason.fault === 'client') return symptom === undefined ? 'warning' : 'error';
  return reason.minCount === 1 || (symptom && !isBarelySlow(symptom)) ? 'error' : 'warning';
}

const roughRatio = (ratio: number): string => thousands(Number(ratio.toPrecision(2)));

/** Counts the affected requests, such as `12 of 40 requests`. */
export function affectedText({ count, sent, isSentRough }: Symptom): string {
  if (sent === undefined) return counted(count, 'request');
  return `${thousands(count)} of ${isSentRough ? 'about ' : ''}${counted(sent, 'request')}`;
}

/** Like `affectedText`, and says that the total has only the kinds of request that suffer. */
export const shareOfKindsText = (symptom: Symptom): string =>
  `${affectedText(symptom)}${symptom.sent === undefined ? '' : ' of the affected kinds'}`;

/** A line of evidence that counts the affected requests, unless the card's comparison already does. */
function countEvidence(symptom: Symptom, comparedCount: number | undefined): string[] {
  if (comparedCount !== undefined) return [];

  const senders = symptom.sent === undefined ? '' : ' and senders';
  const outcome = symptom.kind === 'slow' ? 'were slow' : 'failed';
  return [`${shareOfKindsText(symptom)}${senders} ${outcome} at that time.`];
}

const FIND_WEBHOOK_BRIEF =
  'Find it with "kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations".';

const FIND_WEBHOOK = `${FIND_WEBHOOK_BRIEF.slice(0, -1)}, or with "etcd-list metrics".`;

const EACH_CLIENT: ClientWords = { it: 'each client', its: "each client's" };

/** The title of a stated reason. `senders` is how many programs it refuses. */
export const titleOf = (stated: StatedReason, wording: Wording, senders = 1): string =>
  detailedTitle(stated, wording.stated(stated), senders > 1 ? EACH_CLIENT : undefined);

/** Replaces a reason's advice, which is for one client, if it refuses several programs. */
const ALL_REFUSED: Pick<Reason, 'advice' | 'nextStep'> = {
  advice: 'It hits several programs at once, so review what changed in the cluster when it began.',
};

/** A log makes a finding of 410 only if it is frequent. */
const stepsForRepeated410 = ({ advice }: Reason): Pick<Reason, 'advice' | 'nextStep'> => ({
  advice: `${IF_410_IS_RETRIED} ${advice}`,
  nextStep: `${IF_410_IS_RETRIED} Check that it lists again after a 410.`,
});

/** The `program` of a finding that names no webhook or API. Default: `kube-apiserver`. */
const PROGRAMS: Partial<Record<Fault, string>> = { etcd: 'etcd', client: 'unknown' };

/** The revision that a client asked for, and the server's revision in the same answer. */
function revisionFigures(symptom: Symptom | undefined): string[] {
  const stated = symptom?.affected[0].rows.find((row) => row.stated?.asked)?.stated;
  return stated?.asked ? [`asked for ${stated.asked} when the server was at ${stated.name}`] : [];
}

/** Names the key that cannot be decrypted, unless the report is anonymized. */
function keyFigures({ storedKeys = [] }: StatedReason, { mayQuote }: Wording): string[] {
  const [key, ...others] = storedKeys;
  if (key === undefined || !mayQuote) return [];
  return [`cannot decrypt ${key}${others.length > 0 ? ' and other keys' : ''}`];
}

/** Counts the writes that a webhook let through when it failed. Undefined if the input shows none. */
export const uncheckedText = ({ unchecked = [] }: StatedCause): string | undefined =>
  unchecked.length > 0 ? `${counted(countOf(unchecked), 'write')} passed unchecked` : undefined;

export function describeStatedCause(cause: StatedCause, wording: Wording): DescribedCause {
  const { stated, symptom, lines, episode } = cause;
  const reason = fittedReason(stated);
  const { id, fault, meaning } = reason;
  const name = wording.stated(stated);
  const refusedPrograms = symptom?.kind === 'refused' ? countSenders([symptom]) : 0;
  const blamesName = fault === 'webhook' || fault === 'aggregatedApi' || refusedPrograms > 0;
  const isUnknownClient = fault === 'client' && refusedPrograms === 0;
  const isUnknownWebhook = name === '' && id.startsWith('admission-webhook');
  const isRepeated410 = id === 'revision-too-old' && isUnknownClient;
  const usualSteps = isRepeated410 ? stepsForRepeated410(reason) : reason;
  const { advice, nextStep = advice } = refusedPrograms > 0 ? ALL_REFUSED : usualSteps;

  const title = titleOf(stated, wording, refusedPrograms);
  const subject = isUnknownClient ? `For at least one client, ${title}` : upperFirst(title);
  const logged =
    uncheckedText(cause) ??
    `${counted(lines, 'line')} of the log ${lines === 1 ? 'says' : 'say'} so`;
  let symptomClause = symptom ? symptomText(symptom, { ...wording, mayQuote: false }) : logged;
  if (symptom && isBarelySlow(symptom)) {
    symptomClause = `${counted(symptom.count, 'request')} are affected`;
  }

  const evidence = [meaning, ...statedEvidence(cause, logged, wording)];
  const figures = statedFigures(cause, logged, wording);
  if (refusedPrograms > 0) figures.push(`${counted(refusedPrograms, 'program')} affected`);
  return {
    severity: severityOf(cause),
    title: isUnknownClient ? `For a client, ${title}` : upperFirst(title),
    figures,
    nextStep: isUnknownWebhook ? FIND_WEBHOOK_BRIEF : nextStep,
    program: blamesName ? name || fault : (PROGRAMS[fault] ?? 'kube-apiserver'),
    sentence: `${subject}${wording.when(episode)}, and ${symptomClause}`,
    evidence,
    advice: isUnknownWebhook ? FIND_WEBHOOK : advice,
    basis: 'stated',
    reason: id,
  };
}

/** The other counts and statements that support a stated cause. `logged` says how many lines state it. */
function statedEvidence(cause: StatedCause, logged: string, wording: Wording): string[] {
  const { symptom, lines, effects } = cause;
  const evidence: string[] = [];
  if (symptom?.kind === 'slow') evidence.push(...countEvidence(symptom, wording.comparedCount));
  if (symptom !== undefined && lines > 0) evidence.push(`${logged}.`);
  for (const other of new Set(effects.map((each) => titleOf(each, wording)))) {
    evidence.push(`The input also says that ${other}.`);
  }

  return evidence;
}

function statedFigures(cause: StatedCause, logged: string, wording: Wording): string[] {
  const { stated, symptom, lines, slowness = [] } = cause;
  const figures = symptom === undefined ? [] : symptomFigures(symptom, wording);
  if (slowness[0] && symptom?.kind !== 'slow') figures.push(slownessFigure(slowness[0], wording));
  if (lines > 0) figures.push(logged);
  figures.push(...revisionFigures(symptom), ...keyFigures(stated, wording));
  return figures;
}

const ADVICE = {
  webhook: FIND_WEBHOOK,
  etcd: 'Check etcd for a slow disk, a busy CPU, leader changes and alarms.',
  apiServer:
    "Check whether the API server's machine or container is short of CPU or memory, and whether etcd is slow.",
} as const;

function clueText({ kind, clue }: Location): string {
  if (clue === 'measured') {
    return `The server measured most of that time in ${kind === 'etcd' ? kind : 'admission webhooks'}.`;
  }

  if (kind === 'webhook') {
    return 'Most other requests were fast meanwhile, which points to an admission webhook.';
  }

  if (clue === 'compared') {
    return kind === 'etcd'
      ? 'Requests that do not wait for etcd in the same way are not affected.'
      : 'Requests that need no etcd are affected too.';
  }

  return kind === 'etcd'
    ? 'No request shows whether the API server is fine without etcd, so look at both.'
    : 'No request shows whether etcd is fine, so look at both.';
}

/** The place that a symptom points to, as a title and as the end of a sentence. */
function placeTexts({ kind, clue, symptom }: ServerCause): [title: string, clause: string] {
  const probably = clue === 'measured' ? '' : 'probably ';
  if (kind === 'webhook') {
    const wait = 'wait for an admission webhook';
    return [`Writes ${probably}${wait}`, `, ${probably}because they ${wait}`];
  }

  // No input shows the API server's CPU or memory, so its title says only what happened.
  if (kind === 'apiServer') {
    const title =
      symptom.kind === 'slow'
        ? "The API server's answers were slow"
        : 'Requests to the API server failed';
    return [title, ''];
  }

  const alternative = clue === 'guessed' ? ', or else the API server' : '';
  return [
    `${upperFirst(kind)}${alternative && `${alternative},`} is ${probably}${symptom.kind}`,
    `, and etcd is ${probably}${symptom.kind}${alternative}`,
  ];
}

export function describeServerCause(cause: ServerCause, wording: Wording): DescribedCause {
  const { kind, clue, symptom, isolated } = cause;
  if (isolated !== undefined && clue !== 'compared') {
    return describeIsolated(cause, isolated, wording);
  }

  const [title, clause] = placeTexts(cause);
  const advice = isolated ? isolatedAdvice(isolated) : ADVICE[kind];
  return {
    severity: 'error',
    title,
    figures: symptomFigures(symptom, wording),
    nextStep: kind === 'webhook' && !isolated ? FIND_WEBHOOK_BRIEF : advice,
    program: kind === 'apiServer' ? 'kube-apiserver' : kind,
    sentence: `${upperFirst(symptomText(symptom, wording))}${wording.when(symptom.episode)}${clause}`,
    evidence: [...countEvidence(symptom, wording.comparedCount), clueText(cause)],
    advice,
    basis: clue === 'measured' ? 'measured' : 'guessed',
  };
}

/** Describes a symptom that only certain requests have. The title states that fact, and guesses no cause. */
function describeIsolated(
  { kind, symptom }: ServerCause,
  isolated: Contrast,
  wording: Wording,
): DescribedCause {
  const trait: TraitNamer = wording.trait ?? ((_, value) => value);
  const title = upperFirst(
    `${isolatedText(isolated, trait)} ${symptom.kind === 'slow' ? 'are slow' : 'fail'}`,
  );
  const [webhook] = isolated.traits.find((each) => each.kind === 'webhook')?.values ?? [];
  const part = kind === 'apiServer' ? 'kube-apiserver' : kind;
  const advice = isolatedAdvice(isolated);
  const othersFine = `Other requests that need etcd were fine ${isolated.isIsolated ? 'at the same moments' : 'in that time'}.`;
  const message = wording.mayQuote && commonestMessage(symptom);
  return {
    severity: 'error',
    title,
    figures: [...symptomFigures(symptom, wording), ...(message ? [`"${message}"`] : [])],
    nextStep: advice,
    program: webhook === undefined ? part : trait('webhook', webhook),
    sentence: `${title}${wording.when(symptom.episode)}, and ${symptomText(symptom, wording)}`,
    evidence: [...countEvidence(symptom, wording.comparedCount), othersFine],
    advice,
    basis: 'measured',
  };
}

export function describeRestart({ gap, startedAt }: Restart, { time }: Wording): DescribedCause {
  const isGuess = startedAt === undefined;
  const length = gap && duration(lengthOf(gap));
  const silence =
    gap && `answered nothing from ${time(gap.since)} to ${time(gap.until)} UTC (${length})`;
  let sentence = `The API server restarted, and ${silence}`;
  if (isGuess) sentence = `The API server ${silence}, probably because it restarted`;
  else if (!gap) sentence = `An API server restarted at ${time(startedAt)} UTC`;
  const advice = 'Look at why it stopped, such as the memory limit or a failed liveness probe.';
  return {
    severity: gap ? 'error' : 'warning',
    title: `${gap ? 'The' : 'An'} API server ${isGuess ? 'probably ' : ''}restarted`,
    figures: gap ? [`no answer for ${length}`] : [],
    nextStep: advice,
    program: 'kube-apiserver',
    sentence,
    evidence: [
      isGuess
        ? 'It was down or hung, or the input lacks that time.'
        : 'Slow and rejected requests, and informers that list again, are normal just after a start.',
    ],
    advice,
    basis: isGuess ? 'guessed' : 'measured',
  };
}
