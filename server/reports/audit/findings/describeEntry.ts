/** One line for each entry of the timeline: what happened, and what was stated or what rose. */
import { groupBy } from '../../../common/groupBy';
import { sum } from '../../../common/sum';
import { counted, thousands } from '../../../common/text/numbers';
import { duration } from '../../../common/text/time';
import type { AuditEpisode } from '../../../protocol/audit';
import { sendersOf, symptomsOf, type Victim } from '../../diagnosis/causes';
import { titleOf } from '../../diagnosis/describeCause';
import { isolatedText } from '../../diagnosis/describeContrast';
import type { RecurringCause, RecurringEntry } from '../../diagnosis/diagnose';
import { isMostOf } from '../../diagnosis/majority';
import { rowsOf } from '../../diagnosis/model';
import { countOf, meanMs } from '../../diagnosis/periods';
import { fewVictims, reasonOf } from '../../diagnosis/statedCauses';
import { commonestMessage, type Symptom } from '../../diagnosis/symptoms';
import type { StatedReason } from '../../reasons/model';
import { mostCounted } from '../count/row';
import type { LoggedTraffic } from '../rank/loggedTraffic';
import { briefObjectsText, briefName } from './cardWords';
import { traitNamer } from './describeComparison';
import { demandText } from './describeDemand';
import { risersText } from './describeRisers';
import { changedObject, keptEpisodes } from './describeTimes';
import { findOwnTimeout, ownTimeoutText } from './ownTimeout';
import { causeNamesOf, countsByStatus } from './programFinding';
import type { FindingContext } from './findingContext';

type Entry = RecurringEntry<LoggedTraffic>;
type Cause = RecurringCause<LoggedTraffic>;

export function describeEntry(
  entry: Entry,
  context: FindingContext,
): Omit<AuditEpisode, 'rank' | 'findings' | 'requests'> {
  const { kind, causes, episodes, episode } = entry;
  const hasTimes = episode.until > 0;
  return {
    kind,
    severity: kind === 'incident' ? 'error' : causes.length > 0 ? 'warning' : 'note',
    since: hasTimes ? Math.floor(episode.since) : null,
    until: hasTimes ? Math.floor(episode.until) : null,
    isOngoing: hasTimes && episodes.at(-1)?.isToEnd === true,
    count: episodes.length,
    times: keptEpisodes(episodes),
    effect: effectText(entry, context),
    cause: causesText(entry, context),
  };
}

const SYMPTOMS = ['refused', 'failing', 'throttled', 'slow'] as const;

/** What happened to requests, such as `169 got 429; answers in 0.7 s`. */
function effectText(entry: Entry, context: FindingContext): string {
  const { kind, symptoms, causes, isBesideIncident = false } = entry;
  const byKind = groupBy(symptoms, (each) => each.kind);
  const parts = SYMPTOMS.flatMap((each) => {
    const same = byKind.get(each);
    return same === undefined ? [] : [symptomsText(same, byKind.size > 1, context)];
  });
  const restart = causes.find((each) => each.kind === 'restart');
  if (restart?.gap !== undefined) parts.unshift('no answers');
  if (parts.length > 0) return parts.join('; ');
  // Too few requests to make an incident may have suffered, so a burst claims no calm.
  if (kind !== 'incident') return kind === 'burst' && isBesideIncident ? 'during an incident' : '';
  const lines = sum(causes.map((each) => (each.kind === 'stated' ? each.lines : 0)));
  // An incident without symptoms, silence or lines is the restart of one of several API servers.
  return lines > 0 ? `${counted(lines, 'line')} of the log` : 'other servers answered';
}

function symptomsText(
  symptoms: readonly Symptom<LoggedTraffic>[],
  isBrief: boolean,
  { shown }: FindingContext,
): string {
  const [{ kind, affected }] = symptoms as [Symptom<LoggedTraffic>];
  const rows = symptoms.flatMap((each) => rowsOf(each.affected));
  const count = thousands(countOf(rows));
  const [status = 0] = mostCounted(countsByStatus(rows)) ?? [];
  if (kind === 'slow') {
    const ms = meanMs(rows);
    if (Number.isNaN(ms)) return `${count} were slow`;
    return `answers ${isBrief ? 'in' : 'took'} ${duration(ms)}`;
  }
  if (kind === 'refused' && affected[0] !== undefined) {
    const senders = sendersOf(symptoms);
    const { resource } = affected[0].traffic;
    const same = affected.flatMap((each) => (each.traffic.resource === resource ? each.rows : []));
    const isOfOne = isMostOf(same, rows);
    const objects = isOfOne ? ` for ${briefObjectsText(shown(affected[0].traffic).row.shape)}` : '';
    return `${senders > 1 ? `${senders} senders` : count} got ${status}${objects}`;
  }
  const fate = status === 504 ? 'timed out' : status < 400 ? 'got no answer' : `got ${status}`;
  return `${count} ${isBrief ? '' : 'requests '}${fate}`;
}

/** The last column: the causes, a change just before them, and a sender that rose meanwhile. */
function causesText(entry: Entry, context: FindingContext): string {
  const { causes, demand, risers } = entry;
  if (risers) return risersText(risers, context);
  const [main, ...rest] = causes;
  if (main === undefined) return demand === undefined ? '' : demandText(demand, context);
  const bystander = main.kind === 'client' && main.demand === demand ? undefined : demand;
  const showsMain = bystander === undefined || !isWeakGuess(main);
  const others = rest.filter(({ kind }) => kind !== 'victim');
  const write = suspectWrite(main);

  const meanwhile = bystander && `meanwhile ${demandText(bystander, context)}`;
  const parts = showsMain ? [causeText(main, entry, context)] : [];
  for (const other of others) parts.push(`also ${causeText(other, entry, context)}`);
  if (write) parts.push(`after a change of ${changedObject(write, context)}`);
  if (meanwhile) parts.push(meanwhile);
  return parts.join('; ');
}

/** A sender that rose says more than a guess about the whole server. */
const isWeakGuess = (cause: Cause): boolean =>
  'clue' in cause && !cause.isolated && (cause.kind === 'apiServer' || cause.clue === 'guessed');

/** The last change of configuration, unless a client or a stated name already explains the cause. */
function suspectWrite(cause: Cause): Cause['configurationWrites'][number] | undefined {
  const stated = cause.kind === 'stated' ? cause.stated : statedRefusal(cause);
  return cause.kind === 'client' || stated?.name ? undefined : cause.configurationWrites[0];
}

/** Why the server rejects a client's requests. A 429 already says that flow control does. */
function statedRefusal(cause: Cause): StatedReason | undefined {
  const stated = reasonOf(symptomsOf(cause).flatMap(({ affected }) => rowsOf(affected)));
  return stated?.reason.fault === 'client' ? stated : undefined;
}

const PARTS = { etcd: 'etcd', apiServer: "the API server's CPU or memory", webhook: 'a webhook' };

function causeText(cause: Cause, { demand, episode }: Entry, context: FindingContext): string {
  const names = causeNamesOf({ ...context, cause });
  switch (cause.kind) {
    case 'client': {
      const stated = statedRefusal(cause);
      if (stated === undefined) return demandText(cause.demand, context);
      return `${briefName(context.shown(cause.demand.top).program)}: ${titleOf(stated, names)}`;
    }
    case 'stated': {
      const { askedFor } = cause.stated.reason;
      const askers = fewVictims(cause).map((each) => briefName(context.shown(each).program));
      if (askedFor === undefined || askers.length === 0)
        return titleOf(cause.stated, names, sendersOf(symptomsOf(cause)));
      const ask = askers.length > 1 ? 'ask' : 'asks';
      return `${new Intl.ListFormat('en').format(askers)} ${ask} for ${askedFor}`;
    }
    case 'restart':
      return `the API server ${cause.startedAt === undefined ? 'probably ' : ''}restarted`;
    case 'victim':
      return victimText(cause, context);
    default: {
      if (cause.isolated) return isolatedText(cause.isolated, traitNamer({ ...context, cause }));
      // A rise shows only against an earlier time, and would not explain a slow webhook.
      const rulesOutRise = demand === undefined && !episode.isFromStart && cause.kind !== 'webhook';
      const where = cause.clue === 'measured' ? 'the time went to' : 'probably';
      return `${rulesOutRise ? 'no sender rose; ' : ''}${where} ${PARTS[cause.kind]}`;
    }
  }
}

/** Who does not get through, and why, as far as the log says it. */
function victimText(cause: Cause & Victim<LoggedTraffic>, context: FindingContext): string {
  const { symptom } = cause;
  const [most] = symptom.affected;
  const areSeveral = sendersOf([symptom]) > 1;
  const limitMs = areSeveral ? undefined : findOwnTimeout(symptom.affected);
  const stated = statedRefusal(cause);

  const names = causeNamesOf({ ...context, cause });
  const who = most ? briefName(context.shown(most.traffic).program) : '';
  if (limitMs !== undefined) return `${who} reaches ${ownTimeoutText(limitMs)}`;
  const message = names.quotes ? commonestMessage(symptom) : undefined;
  const why = stated ? titleOf(stated, names) : message && `"${message}"`;
  if (why === undefined) return `${areSeveral ? 'mostly' : 'only'} ${who}`;
  return areSeveral ? why : `${who}: ${why}`;
}
