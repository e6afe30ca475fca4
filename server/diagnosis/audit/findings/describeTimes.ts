/** When a finding's cause occurred, what changed when it began, and whether it is over. */
import { shareText } from '#common/text/figures';
import { counted } from '#common/text/numbers';
import type { AuditFinding } from '#protocol/reports/audit';
import { secondsOf, type ConfigurationWrite } from '#diagnosis/questions/demand/changes';
import type { RecurringCause } from '#diagnosis/questions/diagnose';
import type { Episode } from '#diagnosis/questions/traffic/episodes';
import { kindText } from '#diagnosis/questions/wording/kindsText';
import type { Period } from '#diagnosis/questions/model';
import { bucketStart, lengthOf, rowsWithin } from '#diagnosis/questions/traffic/periods';
import { countOf } from '#diagnosis/questions/traffic/rows';
import { MIN_EPISODE_MS } from '#diagnosis/questions/tuning';
import { episodeText, sinceText } from './cardWords';
import type { CauseContext, FindingContext } from './findingContext';
import { subjectText } from './mainRequests';
import { betweenText, clockFor, frequencyText, requestText } from './words';

/** Keeps a report on a month of log small. */
const MAX_EPISODES = 100;
const MAX_LISTED_EPISODES = 5;
const MAX_LISTED_CHANGES = 3;

/** What the report covers, for a phrase such as `the whole log`. */
export const wholeText = ({ isNarrowed }: FindingContext): string =>
  isNarrowed ? 'selected time' : 'log';

/**
 * Clears an episode's `isFromStart` and `isToEnd` if the log has only traces and errors. These are
 * logged only during trouble, so they do not show where a log begins or ends.
 */
export const withKnownEnds = (episode: Episode, { diagnosis }: FindingContext): Episode =>
  diagnosis.input.traffic.every(({ isSlowOnly }) => isSlowOnly)
    ? { ...episode, isFromStart: false, isToEnd: false }
    : episode;

/** Says when, such as `, since 10:00:20 UTC`. A finding's figures are of its worst episode. */
export function whenText(episode: Episode, context: CauseContext): string {
  const all = context.cause.episodes;
  if (episode.until === 0) return '';

  const { since, until, isFromStart, isToEnd } = withKnownEnds(episode, context);
  const time = clockFor(context.times);
  const [from, to] = [time(since), time(until)];
  const goesOn = !isToEnd && isOngoing(context) ? '; the last goes on' : '';
  const more = all.length > 1 ? ` (the worst of ${counted(all.length, 'episode')}${goesOn})` : '';
  if (isFromStart && isToEnd) {
    return `, for the whole ${wholeText(context)} (since ${from} UTC or earlier)`;
  }

  if (isFromStart) return `, from the start of the ${wholeText(context)} until ${to} UTC${more}`;
  return (isToEnd ? `, since ${from} UTC` : betweenText(from, to)) + more;
}

/** A client's requests a second in its worst episode, and after its last. */
interface Drop {
  readonly during: number;
  readonly after: number;
}

/** A rate below this share of the earlier one would read as "100 % less". */
const ALMOST_NONE = 0.01;

const lastEpisode = ({ episodes, episode }: RecurringCause): Episode => episodes.at(-1) ?? episode;

const isOngoing = (context: CauseContext): boolean =>
  withKnownEnds(lastEpisode(context.cause), context).isToEnd;

/**
 * A client's request rate during its worst episode and after its last. Undefined unless the cause is a
 * client, and the log shows that later time.
 */
function findDrop({ cause, times, bucketMs }: CauseContext): Drop | undefined {
  const last = lastEpisode(cause);
  const later = { since: bucketStart(last.until, bucketMs) + bucketMs, until: times?.until ?? 0 };
  if (cause.kind !== 'client' || last.isToEnd || lengthOf(later) < MIN_EPISODE_MS) return undefined;

  const [{ traffic, rate }] = cause.demand.comparedTraffic;
  const after = countOf(rowsWithin(traffic.rows, later, { bucketMs })) / secondsOf(later);

  // A log of only slow requests cannot show that fewer were sent.
  return traffic.isSlowOnly ? undefined : { during: rate, after };
}

/** Says on a card when a cause occurred: `since 19:39 UTC, ongoing` or `19:30–19:38 UTC, then stopped`. */
function cardWhen(context: CauseContext): string {
  const { cause, times } = context;
  const [worst, count] = [withKnownEnds(cause.episode, context), cause.episodes.length];
  if (worst.until === 0) return '';

  const earlier = worst.isFromStart ? ' or earlier' : '';
  const parts = [worst.isToEnd ? sinceText(worst, times) + earlier : episodeText(worst, times)];
  if (count > 1) parts.push(`worst of ${counted(count, 'episode')}`);
  if (isOngoing(context)) parts.push('ongoing');
  else parts.push(lastEpisode(cause).isToEnd ? 'end unknown' : endText(findDrop(context)));
  return parts.join(', ');
}

function endText(drop: Drop | undefined): string {
  if (drop === undefined || drop.after >= drop.during) return 'ended';
  if (drop.after === 0) return 'then stopped';
  if (drop.after < ALMOST_NONE * drop.during) return 'then almost stopped';
  return `then ${shareText(drop.during - drop.after, drop.during)} fewer requests`;
}

function dropText({ during, after }: Drop): string {
  if (after === 0) return 'none of these';

  const hasShare = after < during && after >= ALMOST_NONE * during;
  return `${frequencyText(after)}${hasShare ? `, ${shareText(during - after, during)} less` : ''}`;
}

export type FindingTimes = Pick<
  AuditFinding,
  'when' | 'since' | 'until' | 'isFromStart' | 'isOngoing' | 'episodes' | 'changes'
>;

export function inWholeMs({ since, until }: Period): Period {
  return { since: Math.floor(since), until: Math.floor(until) };
}

/** Keeps the first episode and the latest ones, up to the limit. None if the log has no times. */
export const keptEpisodes = (episodes: readonly Episode[]): AuditFinding['episodes'] =>
  [...episodes.slice(0, 1), ...episodes.slice(1).slice(1 - MAX_EPISODES)]
    .filter(({ until }) => until > 0)
    .map(inWholeMs);

export function timesOf(context: CauseContext): FindingTimes {
  const { cause, programOf, rowOf } = context;
  const episodes = keptEpisodes(cause.episodes);
  const rounded = (perSecond: number): number => Number(perSecond.toPrecision(3));
  return {
    when: cardWhen(context),
    since: episodes[0]?.since ?? null,
    until: episodes.at(-1)?.until ?? null,
    isFromStart: withKnownEnds(cause.episodes[0] ?? cause.episode, context).isFromStart,
    isOngoing: episodes.length > 0 && isOngoing(context),
    episodes,
    changes: cause.risen.map(({ demand: { mostAdded, comparedTraffic } }) => ({
      caller: programOf(mostAdded).name,
      request: requestText(rowOf(mostAdded)),
      before: rounded(comparedTraffic[0].before ?? 0),
      during: rounded(comparedTraffic[0].rate),
    })),
  };
}

/** Words the earlier rate, such as ` (none before)`, to follow a rate or a count. Empty if it is unknown. */
export function beforeText(rateBefore: number | undefined): string {
  if (rateBefore === undefined) return '';
  return rateBefore === 0 ? ' (none before)' : ` (${frequencyText(rateBefore)} before)`;
}

const PAST_TENSE: Readonly<Record<string, string>> = { create: 'created', delete: 'deleted' };

/** Names the object of a configuration write, such as `FlowSchema tenants`. */
export const changedObject = (
  { traffic, row }: ConfigurationWrite,
  context: FindingContext,
): string =>
  `${kindText(context.rowOf(traffic).shape.resource)} ${subjectText([row], context)}`.trimEnd();

/** Describes a configuration write, such as `kubectl (ann) created FlowSchema tenants`. */
export function writeText(write: ConfigurationWrite, context: FindingContext): string {
  const verb = PAST_TENSE[context.rowOf(write.traffic).shape.verb] ?? 'changed';
  return `${context.programOf(write.traffic).name} ${verb} ${changedObject(write, context)}`;
}

/**
 * Describes a change of configuration near a cause's start. Only the time links the two, so it reads
 * `20 s before it began, ann created FlowSchema a (may be unrelated)`.
 */
export function changeText(write: ConfigurationWrite, context: CauseContext): string {
  const ms = context.cause.episode.since - write.at;
  const when = ms < 1000 ? 'as it began' : `${Math.round(ms / 1000)} s before it began`;
  return `${when}, ${writeText(write, context)} (may be unrelated)`;
}

/** Lines of evidence about when a cause occurred, and what changed then. */
export function timeEvidence(context: CauseContext): string[] {
  const { cause, programOf, rowOf } = context;
  const { episodes, risen, configurationWrites } = cause;
  const time = clockFor(context.times);
  const writes = configurationWrites.slice(0, MAX_LISTED_CHANGES);
  const lines = writes.map((write) => `At ${time(write.at)} UTC, ${changeText(write, context)}.`);
  const others = risen.filter((each) => cause.kind !== 'client' || each.demand !== cause.demand);
  for (const { demand } of others.slice(0, MAX_LISTED_CHANGES)) {
    const [{ traffic, rate, before }] = demand.comparedTraffic;
    const rose =
      cause.kind === 'client' ? 'Also rose' : `Rose at ${time(demand.episode.since)} UTC`;
    const requests = `${requestText(rowOf(traffic))}, ${frequencyText(rate)}${beforeText(before)}`;
    lines.push(`${rose}: ${programOf(traffic).name}, ${requests}.`);
  }

  if (episodes.length > 1) {
    const label = episodes.length > MAX_LISTED_EPISODES ? 'The last episodes' : 'Episodes';
    const listed = episodes
      .slice(-MAX_LISTED_EPISODES)
      .map(({ since, until }) => `${time(since)} to ${time(until)}`);
    lines.push(`${label}: ${listed.join(', ')} UTC.`);
  }

  const drop = findDrop(context);
  if (drop) lines.push(`Since ${time(lastEpisode(cause).until)} UTC, it sends ${dropText(drop)}.`);
  return lines;
}
