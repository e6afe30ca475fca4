/** When a finding held, what changed when it began, and whether it is over. */
import { shareText } from '../../../common/text/figures';
import { counted } from '../../../common/text/numbers';
import type { AuditChange, AuditFinding } from '../../../protocol/audit';
import { secondsOf, type ConfigurationWrite } from '../../diagnosis/changes';
import { episodeOfCause } from '../../diagnosis/causes';
import type { RecurringCause } from '../../diagnosis/diagnose';
import type { Episode } from '../../diagnosis/episodes';
import { kindText } from '../../diagnosis/kindsText';
import { bucketStart, countOf, lengthOf, rowsWithin } from '../../diagnosis/periods';
import { MOMENT_MS } from '../../diagnosis/tuning';
import type { LoggedTraffic } from '../rank/loggedTraffic';
import { episodeText, sinceText } from './cardWords';
import { subjectText } from './mainObject';
import { betweenText, clockFor, frequencyText, requestText } from './words';
import type { FindingContext, CauseContext } from './findingContext';

type Recurring = RecurringCause<LoggedTraffic>;
type Rates = Record<'during' | 'now', number>;
type Write = ConfigurationWrite<LoggedTraffic>;

const MAX_EPISODES = 100;
const MAX_LISTED_EPISODES = 5;
const MAX_LISTED_CHANGES = 3;

export const wholeText = ({ isNarrowed }: FindingContext): string =>
  isNarrowed ? 'selected time' : 'log';

/** Says when, such as `, since 10:00:20 UTC`. A finding's figures are of its worst episode. */
export function whenText(
  episode: Episode,
  all: readonly Episode[],
  context: FindingContext,
): string {
  if (episode.until === 0) return '';
  const { since, until, isFromStart, isToEnd } = episode;
  const time = clockFor(context.times);
  const [from, to] = [time(since), time(until)];
  const goesOn = !isToEnd && all.at(-1)?.isToEnd === true ? '; the last goes on' : '';
  const more = all.length > 1 ? ` (the worst of ${counted(all.length, 'episode')}${goesOn})` : '';
  if (isFromStart && isToEnd)
    return `, for the whole ${wholeText(context)} (since ${from} UTC or earlier)`;
  if (isFromStart) return `, from the start of the ${wholeText(context)} until ${to} UTC${more}`;
  return (isToEnd ? `, since ${from} UTC` : betweenText(from, to)) + more;
}

/** For a card, such as `since 19:39 UTC, ongoing` or `19:30–19:38 UTC, then 93 % less`. */
function cardWhen(cause: Recurring, context: FindingContext): string {
  const { episodes } = cause;
  const worst = episodeOfCause(cause);
  const last = episodes.at(-1) ?? worst;
  if (worst.until === 0) return '';
  const earlier = worst.isFromStart ? ' or earlier' : '';
  const parts = [
    worst.isToEnd ? sinceText(worst, context.times) + earlier : episodeText(worst, context.times),
  ];
  if (episodes.length > 1) parts.push(`worst of ${counted(episodes.length, 'episode')}`);
  if (last.isToEnd) return [...parts, 'ongoing'].join(', ');
  const rates = ratesAfter(cause, last, context);
  if (rates === undefined || rates.now >= rates.during) parts.push('over');
  else if (rates.now < rates.during / 100)
    parts.push(rates.now === 0 ? 'then none' : 'then almost none');
  else parts.push(`then ${shareText(rates.during - rates.now, rates.during)} less`);
  return parts.join(', ');
}

export type Timed = Pick<
  AuditFinding,
  'when' | 'since' | 'until' | 'isFromStart' | 'isOngoing' | 'episodes' | 'changes'
>;

/** Keeps the first episode and the latest ones, up to the limit. None if the log has no times. */
export const keptEpisodes = (episodes: readonly Episode[]): AuditFinding['episodes'] =>
  [...episodes.slice(0, 1), ...episodes.slice(1).slice(1 - MAX_EPISODES)]
    .filter(({ until }) => until > 0)
    .map(({ since, until }) => ({ since: Math.floor(since), until: Math.floor(until) }));

export function timesOf(cause: Recurring, context: FindingContext): Timed {
  const { episodes, risen } = cause;
  const [first, last] = [episodes[0], episodes.at(-1)];
  const hasTimes = first !== undefined && last !== undefined && last.until > 0;
  return {
    when: cardWhen(cause, context),
    since: hasTimes ? Math.floor(first.since) : null,
    until: hasTimes ? Math.floor(last.until) : null,
    isFromStart: first?.isFromStart === true,
    isOngoing: hasTimes && last.isToEnd,
    episodes: keptEpisodes(episodes),
    changes: risen.map(({ demand }): AuditChange => {
      const [{ traffic, before = 0, rate }] = demand.changes;
      const { program, row } = context.shown(traffic);
      const precise = (perSecond: number): number => Number(perSecond.toPrecision(3));
      return {
        caller: program.name,
        request: requestText(row),
        before: precise(before),
        during: precise(rate),
      };
    }),
  };
}

export const beforeText = (before: number | undefined): string =>
  before === undefined ? '' : ` (${before === 0 ? 'none' : frequencyText(before)} before)`;

const PAST: Readonly<Record<string, string>> = { create: 'created', delete: 'deleted' };

/** Describes a configuration write, such as `kubectl (ann) created flowschemas tenants`. */
export function writeText({ traffic, row: written }: Write, context: FindingContext): string {
  const { program, row } = context.shown(traffic);
  const [plural = ''] = row.shape.resource.split('.');
  return `${program.name} ${PAST[row.shape.verb] ?? 'changed'} ${plural} ${subjectText([written], context)}`.trimEnd();
}

/** Names the object of a configuration write, such as `FlowSchema tenants`. */
export const changedObject = ({ traffic, row }: Write, context: FindingContext): string =>
  `${kindText(context.shown(traffic).row.shape.resource)} ${subjectText([row], context)}`.trimEnd();

/** A configuration write for a card, such as `kubectl (ann) created FlowSchema tenants`. */
export function writeFigure(write: Write, context: FindingContext): string {
  const { program, row } = context.shown(write.traffic);
  return `${program.name} ${PAST[row.shape.verb] ?? 'changed'} ${changedObject(write, context)}`;
}

/** A write and its time for a card, such as `just before, kubectl created FlowSchema tenants`. */
export const changeFigure = (write: Write, context: CauseContext): string =>
  `${write.at > episodeOfCause(context.cause).since ? 'as it began' : 'just before'}, ${writeFigure(write, context)}`;

/** Lines of evidence about when a cause occurred, and what changed then. */
export function timeLines(cause: Recurring, context: FindingContext): string[] {
  const { episodes, risen, configurationWrites } = cause;
  const time = clockFor(context.times);
  const lines = configurationWrites
    .slice(0, MAX_LISTED_CHANGES)
    .map(
      (write) =>
        `At ${time(write.at)} UTC, ${write.at > episodeOfCause(cause).since ? 'as' : 'just before'} it began, ${writeText(write, context)}.`,
    );
  const others = risen.filter((each) => cause.kind !== 'client' || each.demand !== cause.demand);
  for (const { demand, timeShare } of others.slice(0, MAX_LISTED_CHANGES)) {
    const [top] = demand.changes;
    const { program, row } = context.shown(top.traffic);
    const follows = demand.controllerWork.length > 0 ? " with the controllers' work" : '';
    lines.push(
      `${cause.kind === 'client' ? 'Also rose' : 'Rose when it began'}: ${program.name}, ${requestText(row)}, ${frequencyText(top.rate)}${beforeText(top.before)}; ${shareText(timeShare, 1)} of the time${follows}.`,
    );
  }
  if (episodes.length > 1) {
    const listed = episodes
      .slice(-MAX_LISTED_EPISODES)
      .map(({ since, until }) => `${time(since)} to ${time(until)}`);
    lines.push(
      `${listed.length < episodes.length ? 'The last episodes' : 'Episodes'}: ${listed.join(', ')} UTC.`,
    );
  }
  const last = episodes.at(-1) ?? episodeOfCause(cause);
  const rates = ratesAfter(cause, last, context);
  if (rates) lines.push(`Since ${time(last.until)} UTC, it sends ${rateAfterText(rates)}.`);
  return lines;
}

/** A client's requests a second in its worst episode and after its last. Undefined until that ends. */
function ratesAfter(cause: Recurring, last: Episode, context: FindingContext): Rates | undefined {
  const { times, bucketMs } = context;
  const after = { since: bucketStart(last.until, bucketMs) + bucketMs, until: times?.until ?? 0 };
  if (cause.kind !== 'client' || last.isToEnd || lengthOf(after) < MOMENT_MS) return undefined;
  const [{ traffic, rate }] = cause.demand.changes;
  return {
    during: rate,
    now: countOf(rowsWithin(traffic.rows, after, context)) / secondsOf(after),
  };
}

function rateAfterText({ during, now }: Rates): string {
  if (now === 0) return 'none of these';
  // Omit the share if it might round to 100 %.
  const hasShare = now < during && now >= during / 100;
  return `${frequencyText(now)}${hasShare ? `, ${shareText(during - now, during)} less` : ''}`;
}
