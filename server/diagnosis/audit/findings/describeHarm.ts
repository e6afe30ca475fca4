/** What a program's card says about the other programs that suffered. */
import { sum } from '#common/collections/sum';
import { counted, thousands } from '#common/text/numbers';
import type { ClientCause } from '#diagnosis/questions/causes';
import { outcomeText } from '#diagnosis/questions/wording/describeCause';
import { listText } from '#diagnosis/questions/wording/kindsText';
import { groupsOf, type NonEmpty } from '#diagnosis/questions/traffic/groups';
import { flowDuring } from '#diagnosis/questions/demand/links';
import type { Period, Traffic } from '#diagnosis/questions/model';
import { datesOf, overlaps, rowsWithin, widened } from '#diagnosis/questions/traffic/periods';
import { countOf, isFlowControlRejection, meanMs, rowsOf } from '#diagnosis/questions/traffic/rows';
import type { Affected, Symptom } from '#diagnosis/questions/symptoms/symptoms';
import { TIME_SLACK_MS } from '#diagnosis/questions/tuning';
import { episodeClock } from './cardWords';
import type { FindingContext } from './findingContext';

/** The symptoms that a client can cause in others, the worst first. */
const HARMS = ['failing', 'throttled', 'slow'] as const;
const MAX_NAMED_VICTIMS = 2;

/** The worst that other programs suffered, such as `579 requests from deploy-bot got 429`. */
export function harmFigure(cause: ClientCause, context: FindingContext): string | undefined {
  for (const kind of HARMS) {
    const affected = cause.symptoms
      .flatMap((symptom) => (symptom.kind === kind ? symptom.affected : []))
      .filter(({ traffic }) => traffic.sender !== cause.demand.mostAdded.sender);
    if (affected.length > 0) return harmText(kind, affected, cause, context);
  }

  return undefined;
}

function harmText(
  kind: Symptom['kind'],
  affected: readonly Affected[],
  { demand }: ClientCause,
  context: FindingContext,
): string {
  const rows = rowsOf(affected);
  const dates = datesOf(rows) ?? demand.episode;
  const outcome = outcomeText(kind, meanMs(rows));

  // The card has the client's time, and the chart marks that of the harm, which may begin later.
  const isLater = dates.since - demand.episode.since > TIME_SLACK_MS;
  const start = isLater
    ? `, starting at ${episodeClock(demand.episode, context.times)(dates.since)}`
    : '';

  const victims = countBySender(affected);
  const named = victims.slice(0, MAX_NAMED_VICTIMS);
  const namesAll = named.length === victims.length;
  const counts = named.map(({ own, count }, i) => {
    const requests = namesAll && i === 0 ? counted(count, 'request') : thousands(count);
    return `${requests} from ${context.programOf(own[0].traffic).name}`;
  });
  const ofNamed = named.flatMap(({ own }) => own.map(({ traffic }) => traffic));
  const level =
    kind === 'throttled' ? sharedLevelText(demand.mostAdded, ofNamed, dates, context) : '';
  if (namesAll) return `${counts.join(' and ')} ${outcome}${level}${start}`;

  // A slow server delays everybody, so its busiest clients are no special victims.
  const all = `${counted(countOf(rows), 'request')} from ${victims.length} other clients ${outcome}${start}`;
  return kind === 'slow' ? all : `${all}, including ${counts.join(' and ')}${level}`;
}

/** The requests of each sender, the sender with the most first. */
const countBySender = (
  affected: readonly Affected[],
): { own: NonEmpty<Affected>; count: number }[] =>
  groupsOf(affected, ({ traffic }) => traffic.sender)
    .map((own) => ({ own, count: countOf(rowsOf(own)) }))
    .sort((a, b) => b.count - a.count);

/** The 429s that other senders got during a throttling, however few, such as `4 from deploy-bot`. */
export function othersThrottledText(
  { kind, affected, episode }: Symptom,
  { diagnosis: { input }, programOf }: FindingContext,
): string | undefined {
  if (kind !== 'throttled') return undefined;

  const senders = new Set(affected.map(({ traffic }) => traffic.sender));
  const period = widened(episode, TIME_SLACK_MS);
  const others = input.traffic
    .filter(({ sender }) => !senders.has(sender))
    .map((traffic) => ({
      traffic,
      rows: rowsWithin(traffic.rows, period, input).filter(
        (row) =>
          isFlowControlRejection(row) && overlaps({ since: row.first, until: row.last }, episode),
      ),
    }))
    .filter(({ rows }) => rows.length > 0);
  const victims = countBySender(others);
  if (victims.length === 0) return undefined;

  const counts = victims
    .slice(0, MAX_NAMED_VICTIMS)
    .map(({ own, count }) => `${thousands(count)} from ${programOf(own[0].traffic).name}`);
  const unnamed = victims.slice(MAX_NAMED_VICTIMS);
  if (unnamed.length > 0) {
    const count = thousands(sum(unnamed.map((each) => each.count)));
    counts.push(`${count} from ${counted(unnamed.length, 'other client')}`);
  }

  return listText(counts);
}

/** Names the culprit's priority level, if all of the victims' requests are known to be in it too. */
function sharedLevelText(
  culprit: Traffic,
  victims: readonly Traffic[],
  period: Period,
  { diagnosis: { input }, anonymizer }: FindingContext,
): string {
  const flow = flowDuring(culprit, period, input);
  const sharesLevel = (victim: Traffic): boolean =>
    victim.isThrottledElsewhere !== true &&
    flowDuring(victim, period, input)?.level === flow?.level;
  if (flow === undefined || !victims.every(sharesLevel)) return '';

  const level = anonymizer?.priorityLevel(flow.level) ?? flow.level;
  return ` in the shared priority level ${level}${flow.writtenAt === undefined ? '' : ' (as of today)'}`;
}
