/** The short texts of a finding's card. */
import { counted, thousands } from '#common/text/numbers';
import { duration } from '#common/text/time';
import { utcClock, utcDay } from '#common/text/utcTime';
import { MAX_TITLE_WORDS } from '#protocol/wording/cardText';
import { CRDS } from '#diagnosis/questions/demand/changes';
import { kindsText, kindText } from '#diagnosis/questions/wording/kindsText';
import type { CountedRow, Period } from '#diagnosis/questions/model';
import { datesOf, lengthOf } from '#diagnosis/questions/traffic/periods';
import { countOf } from '#diagnosis/questions/traffic/rows';
import { FEW_REQUESTS, MIN_EPISODE_MS } from '#diagnosis/questions/tuning';
import { accountName } from '../count/identifyCaller';
import type { RequestShape } from '../count/requestShape';
import type { RankedProgram } from '../rank/rankPrograms';
import { targetText } from './words';

const wordsOf = (text: string): string[] => text.split(/\s+/).filter((word) => word !== '');

/**
 * Builds a title of at most `MAX_TITLE_WORDS`. It shortens the program's name if needed, since a user
 * agent may be a whole sentence, and then adds each detail that still fits.
 */
export function fitTitle(name: string, action: string, ...details: string[]): string {
  const room = Math.max(1, MAX_TITLE_WORDS - wordsOf(action).length);
  const nameWords = wordsOf(name);
  const words = [
    ...wordsOf(nameWords.length > room ? `${nameWords.slice(0, room).join(' ')}…` : name),
    ...wordsOf(action),
  ];
  for (const detail of details.map(wordsOf)) {
    if (words.length + detail.length <= MAX_TITLE_WORDS) words.push(...detail);
  }

  return words.slice(0, MAX_TITLE_WORDS).join(' ');
}

/** Names a request's objects on a card: `Pods`, `Pod status` or `/healthz`. */
export function cardObjectsText(shape: RequestShape, number: 'one' | 'many' = 'many'): string {
  const { resource, subresource } = shape;
  if (resource === '') return targetText(shape);
  if (subresource !== '' && subresource !== 'scale') return `${kindText(resource)} ${subresource}`;
  return number === 'one' ? kindText(resource) : kindsText(resource);
}

/** Like `cardObjectsText`, but without an API group, for a line of the timeline. */
export function briefObjectsText(shape: RequestShape, number?: 'one'): string {
  if (shape.resource === CRDS) return number === 'one' ? 'CRD' : 'CRDs';
  return cardObjectsText(shape, number).replace(/\.\S+/, '');
}

/** A line of the timeline has room for a name of this many characters. */
const MAX_BRIEF_NAME = 24;

/** A program's short name. A long name keeps only its account, which says more than a default user agent does. */
export const briefName = (program: RankedProgram): string =>
  program.name.length > MAX_BRIEF_NAME && program.account !== ''
    ? accountName(program)
    : program.name;

const VERBS: Readonly<Record<string, string>> = {
  patch: 'patches',
  watch: 'watches',
  deletecollection: 'deletes all',
};

/** A request's verb in the third person, such as `lists` or `patches`. */
export function verbText({ verb, subresource, kind }: RequestShape): string {
  if (subresource === 'scale' && kind === 'write') return 'scales';
  return VERBS[verb] ?? `${verb}s`;
}

/** A request's verb and objects, such as `update Pods`, to follow `tries to` or `fails to`. */
export const actionText = (shape: RequestShape): string =>
  `${shape.subresource === 'scale' && shape.kind === 'write' ? 'scale' : shape.verb} ${cardObjectsText(shape)}`;

/** Such as `every 5 s` or `3 times`. `count` may be less than all requests, as for lists in pages. */
export function howOftenText(rows: readonly CountedRow[], count = countOf(rows)): string {
  const dates = datesOf(rows);
  const ms = dates === undefined ? 0 : lengthOf(dates);
  if (count === 1) return 'once';
  if (count < FEW_REQUESTS || ms === 0) return counted(count, 'time');
  if (ms < MIN_EPISODE_MS) return `${counted(count, 'time')} in ${duration(ms)}`;

  const pauseMs = ms / (count - 1);
  if (Math.round(1000 / pauseMs) === 2) return 'twice a second';

  // Choose the unit in which rounding loses little: 1.3 a second is 78 a minute.
  if (pauseMs < 500) return `${thousands(1000 / pauseMs)} times a second`;
  if (pauseMs < 950) return `${thousands(60_000 / pauseMs)} times a minute`;
  return `every ${duration(Math.max(1000, pauseMs)).replace('.0 ', ' ')}`;
}

/** An episode that is shorter than this shows its times with seconds. */
const SHORT_EPISODE_MS = 600_000;

/** Formats an episode's times. In a log of several days, the start and any later day get their date. */
export function episodeClock(
  episode: Period,
  logTimes: Period | undefined,
): (at: number) => string {
  const isOneDay = logTimes === undefined || utcDay(logTimes.since) === utcDay(logTimes.until);
  return (at) => {
    const hasDay = !isOneDay && (at === episode.since || utcDay(at) !== utcDay(episode.since));
    const clock = lengthOf(episode) < SHORT_EPISODE_MS ? utcClock(at) : utcClock(at).slice(0, -3);
    return hasDay ? `${utcDay(at)} ${clock}` : clock;
  };
}

/** Formats a period, such as `23:42–23:55 UTC`. */
export function episodeText(episode: Period, logTimes: Period | undefined = episode): string {
  const time = episodeClock(episode, logTimes);
  const [from, to] = [time(episode.since), time(episode.until)];
  return from.endsWith(to) ? `at ${from} UTC` : `${from}–${to} UTC`;
}

export const sinceText = (episode: Period, logTimes: Period | undefined): string =>
  `since ${episodeClock(episode, logTimes)(episode.since)} UTC`;
