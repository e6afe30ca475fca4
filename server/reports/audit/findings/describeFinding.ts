/** The words of a finding: its card, a sentence, its evidence and its advice. */
import { lowerFirst } from '../../../common/text/sentences';
import type { AuditFinding, FindingKind } from '../../../protocol/audit';
import { MAX_FIGURES, MAX_TITLE_WORDS } from '../../../protocol/cardText';
import {
  describeRestart,
  describeServerCause,
  describeStatedCause,
  type DescribedCause,
} from '../../diagnosis/describeCause';
import { episodeOfCause, sendersOf, symptomsOf } from '../../diagnosis/causes';
import type { RecurringCause } from '../../diagnosis/diagnose';
import { kindText } from '../../diagnosis/kindsText';
import { byTime } from '../../diagnosis/periods';
import { fewVictims, type StatedCause } from '../../diagnosis/statedCauses';
import { reasonById, stated as named } from '../../reasons/findReason';
import type { LoggedTraffic } from '../rank/loggedTraffic';
import { advice } from './advise';
import { briefName, fitTitle } from './cardWords';
import { describeClient, largestThenText } from './describeClient';
import { describeComparison } from './describeComparison';
import { demandText } from './describeDemand';
import { withRisers } from './describeRisers';
import { changeFigure, timeLines, timesOf } from './describeTimes';
import { describeVictim } from './describeVictim';
import { mainObject, mainRequests, mainRows } from './mainObject';
import { findOwnTimeout, ownTimeoutText } from './ownTimeout';
import { causeNamesOf, type Untimed } from './programFinding';
import type { CauseContext, FindingContext } from './findingContext';

const REVIEW_CHANGE =
  'Review that change first. If it is not the cause, look at etcd and the API server.';

const RESTART_CLIENT =
  'No other client gets this error. Restart this one, and reset any resourceVersion that it stores.';

export function describeFinding(
  cause: RecurringCause<LoggedTraffic>,
  context: FindingContext,
): AuditFinding {
  const isNeighbor = cause.kind === 'victim' && cause.neighbor !== undefined;
  const contrast =
    cause.entry.kind === 'incident' && !isNeighbor ? context.diagnosis.contrast(cause) : undefined;
  const own = { ...context, cause, contrast };
  const { evidence, advice: advised, uri, ...finding } = describeCause(own);
  // Name the object only for a culprit's requests and for refused ones, not for mere victims.
  const refused = symptomsOf(cause).find(({ kind }) => kind === 'refused')?.affected ?? [];
  const requests = cause.kind === 'client' ? mainRequests(cause.demand) : refused;
  const object = mainObject(requests, context)?.name;
  const kind = requests[0] ? kindText(context.shown(requests[0].traffic).row.shape.resource) : '';
  const about = object ? `Most of the requests are for ${kind} ${object}.` : '';
  const isOfIncident =
    cause.entry.kind === 'incident' && (cause.kind === 'client' || cause.kind === 'victim');
  const compared = contrast && describeComparison(contrast, own);
  return {
    ...finding,
    ...(isOfIncident && { severity: 'error' }),
    ...(object !== undefined && { object }),
    evidence: [...evidence, about, compared?.line ?? '', ...timeLines(cause, context)].filter(
      (line) => line !== '',
    ),
    ...(compared && { contrast: compared.contrast }),
    ...timesOf(cause, context),
    advice: advised,
    uri,
    auditIDs: context.anonymizer ? [] : auditIDsOf(cause),
  };
}

/** Picks audit IDs from the start, the middle and the end of the cause's worst episode. */
function auditIDsOf(cause: RecurringCause<LoggedTraffic>): string[] {
  if (cause.kind === 'restart') return [];
  const { since, until } = episodeOfCause(cause);
  const rows =
    cause.kind === 'client' ? mainRows(cause.demand) : (cause.symptom?.affected[0]?.rows ?? []);
  const ids = rows
    .filter(({ first, last }) => first >= since && last <= until)
    .sort(byTime)
    .flatMap(({ auditID }) => auditID ?? []);
  const middle = Math.round((ids.length - 1) / 2);
  return [...new Set([ids[0], ids[middle], ids.at(-1)].filter((id) => id !== undefined))];
}

function describeCause(context: CauseContext): Untimed {
  const { cause } = context;
  const names = causeNamesOf(context);
  switch (cause.kind) {
    case 'client':
      return withRisers(describeClient(cause, context), context);
    case 'victim':
      return describeVictim(cause, context);
    case 'restart':
      return serverFinding(cause.kind, describeRestart(cause, names), context);
    case 'stated':
      return describeStated(cause, context);
    default: {
      const { symptom, kind, isolated } = cause;
      const reason = reasonById('admission-webhook-slow');
      const isAdmission = kind === 'webhook' && isolated?.isOfWrites !== false;
      if (isAdmission && reason && context.model.facts.slowWebhook !== undefined) {
        const slow = { stated: named(reason), symptom, lines: 0, episode: symptom.episode };
        return describeStated({ ...slow, kind: 'stated', effects: [] }, context);
      }
      const described = describeServerCause(cause, context.diagnosis.calmMs, names);
      const figures = [...timeoutFigures(context), ...described.figures];
      return serverFinding(kind, { ...described, figures }, context);
    }
  }
}

/** Requests that end at their own timeout are slow too, so they may be on a card about the server. */
function timeoutFigures({ cause, shown }: CauseContext): string[] {
  const failures = cause.entry.symptoms.find(({ kind }) => kind === 'failing');
  const [most] = failures?.affected ?? [];
  if (failures === undefined || most === undefined || sendersOf([failures]) > 1) return [];
  const limitMs = findOwnTimeout(failures.affected);
  if (limitMs === undefined) return [];
  return [`${shown(most.traffic).program.name} reaches ${ownTimeoutText(limitMs)}`];
}

function describeStated(cause: StatedCause<LoggedTraffic>, context: CauseContext): Untimed {
  const { reason, name } = cause.stated;
  // An annotation does not name the webhook, but a scrape does.
  const isUnnamed = reason.id === 'admission-webhook-slow' && name === '';
  const stated = isUnnamed ? named(reason, context.model.facts.slowWebhook) : cause.stated;
  const { calmMs } = context.diagnosis;
  const described = describeStatedCause({ ...cause, stated }, calmMs, causeNamesOf(context));
  return serverFinding(kindOfStated(cause), withPrograms(described, cause, context), context);
}

/** Names the program, or the few, that alone get a stated error. */
function withPrograms(
  described: DescribedCause,
  cause: StatedCause<LoggedTraffic>,
  context: CauseContext,
): DescribedCause & { readonly caller?: string } {
  const { askedFor = '' } = cause.stated.reason;
  const victims = fewVictims(cause);
  const askers = victims.map((each) => briefName(context.shown(each).program));
  if (askers.length > 1) {
    const names = new Intl.ListFormat('en').format(askers);
    const sentence = `For ${names} alone, ${lowerFirst(described.sentence)}`;
    const asks = `ask for ${askedFor}`;
    if (`${names} ${asks}`.split(' ').length <= MAX_TITLE_WORDS)
      return { ...described, sentence, title: `${names} ${asks}` };
    const figures = [...described.figures, names];
    return { ...described, sentence, figures, title: `${askers.length} programs ${asks}` };
  }
  const [only] = victims;
  if (only === undefined) return described;
  const { name, program } = context.shown(only).program;
  if (askedFor === '') {
    const isNamed = context.contrast?.traits.some(({ kind }) => kind === 'program') === true;
    return isNamed
      ? described
      : { ...described, figures: [...described.figures, `only ${name} is affected`] };
  }
  const sentence = `For ${name} alone, ${lowerFirst(described.sentence)}`;
  const title = fitTitle(name, `alone asks for ${askedFor}`);
  const steps = { nextStep: RESTART_CLIENT, advice: RESTART_CLIENT };
  return { ...described, ...steps, title, sentence, program, caller: name };
}

function kindOfStated({ stated, symptom }: StatedCause<LoggedTraffic>): FindingKind {
  const { fault } = stated.reason;
  if (fault === 'etcd' || fault === 'webhook' || fault === 'apiServer') return fault;
  if (fault === 'client') return 'refused';
  return fault === 'flowControl' || symptom?.kind === 'throttled' ? 'throttled' : 'unfinished';
}

function serverFinding(
  kind: FindingKind,
  described: DescribedCause & { readonly caller?: string },
  context: CauseContext,
): Untimed {
  const { figures, sentence, evidence, advice: change, ...card } = described;
  const changes = context.cause.configurationWrites
    .slice(-1)
    .map((write) => changeFigure(write, context));
  // A change just before is a better lead than a guess.
  const nextStep = card.basis === 'guessed' && changes.length > 0 ? REVIEW_CHANGE : card.nextStep;
  const { demand } = context.cause.entry;
  // Ordinary work is not accused, but it belongs on the card of an incident that nothing explains.
  if (demand) changes.push(`meanwhile ${demandText(demand, context)}`);
  const isAboutLoad = (kind === 'etcd' || kind === 'apiServer') && context.cause.risen.length === 0;
  return {
    kind,
    ...card,
    nextStep,
    figures: [...figures.slice(0, MAX_FIGURES - changes.length), ...changes],
    caller: card.caller ?? card.program,
    summary: `${sentence}: ${lowerFirst(change)}`,
    evidence: [...evidence, isAboutLoad ? largestThenText(context) : ''],
    advice: advice(change),
    uri: null,
  };
}
