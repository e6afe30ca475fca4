/** The finding about a program whose requests do not get through. */
import { counted } from '../../../common/text/numbers';
import { isOfFlowControl } from '../../diagnosis/changes';
import { affectedText, quoteText, shareOfKindsText } from '../../diagnosis/describeCause';
import { sendersOf, type Victim } from '../../diagnosis/causes';
import { countOf, lengthOf } from '../../diagnosis/periods';
import { reasonOf } from '../../diagnosis/statedCauses';
import { commonestMessage } from '../../diagnosis/symptoms';
import { mostCounted } from '../count/row';
import type { LoggedTraffic } from '../rank/loggedTraffic';
import { advice } from './advise';
import { adviseRefused, adviseThrottled, UNDO_FLOW_CONTROL } from './adviseOthers';
import { actionText } from './cardWords';
import { largestThenText } from './describeClient';
import { changedObject, writeFigure, writeText } from './describeTimes';
import { findOwnTimeout, ownTimeoutText } from './ownTimeout';
import {
  countsByStatus,
  EXPIRED,
  causeNamesOf,
  programFinding,
  evidenceLine,
  statusEvidence,
  withStatedReason,
  type DescribedProgram,
  type Untimed,
} from './programFinding';
import { frequencyText, targetText } from './words';
import type { CauseContext } from './findingContext';

/** A copy of a program that gets more rejections a second than this is not backing off. */
const RETRY_RATE = 5;

const CHECK_TIMEOUT =
  'Find out why these requests take that long, or raise the timeout that the client sets.';

export function describeVictim(
  { symptom, neighbor }: Victim<LoggedTraffic>,
  context: CauseContext,
): Untimed {
  const { affected, count, episode } = symptom;
  const [most, ...others] = affected;
  if (most === undefined) throw new Error('a symptom has affected requests');
  const { row, program } = context.shown(most.traffic);
  const beside = neighbor && context.shown(neighbor.top).program.name;
  const share = `${shareOfKindsText(symptom)}${beside === undefined ? '' : `, beside ${beside}`}`;
  const [requests, ms] = [countOf(most.rows), lengthOf(episode)];
  const rate = ms >= 1000 ? frequencyText((1000 * requests) / ms) : undefined;
  const evidence = [
    evidenceLine(row, requests, rate, others.length),
    most.traffic.hasExpired ? EXPIRED : statusEvidence(most.rows),
    // If a victim leads the report, no other finding names the largest client.
    context.diagnosis.causes[0]?.kind === 'victim' ? largestThenText(context) : '',
  ];
  const quote = quoteText(symptom, causeNamesOf(context));
  const senders = sendersOf([symptom]);
  const [is, fails, gets] = senders > 1 ? ['are', 'fail', 'get'] : ['is', 'fails', 'gets'];
  const finding = (described: DescribedProgram): Untimed => ({
    ...programFinding(most.traffic, { ...described, others: senders - 1 }, context),
    ...(beside !== undefined && { causedBy: beside }),
  });
  const byLoad = beside === undefined ? '' : `while ${beside} loads the server`;
  if (symptom.kind === 'throttled') {
    const isStorm = count >= RETRY_RATE * program.instances * Math.max(1, lengthOf(episode) / 1000);
    const write =
      beside === undefined ? context.cause.configurationWrites.find(isOfFlowControl) : undefined;
    return finding({
      kind: 'throttled',
      severity: 'error',
      title: [
        `${is} throttled`,
        write ? `after a change of ${changedObject(write, context)}` : byLoad,
      ],
      figures: [
        `${counted(count, 'request')} got 429`,
        ...(write ? [writeFigure(write, context)] : []),
      ],
      behavior: `${is} throttled in ${share}${quote}`,
      effect: write ? `, just after ${writeText(write, context)}` : '',
      stated: reasonOf(most.rows),
      evidence: [
        ...evidence,
        'They read nothing. The log does not show who shares its priority level.',
      ],
      advice: write ? UNDO_FLOW_CONTROL : adviseThrottled(program, { isStorm, neighbor: beside }),
    });
  }
  if (symptom.kind === 'refused') {
    const [status = 400] = mostCounted(countsByStatus(most.rows)) ?? [];
    const fate = most.traffic.hasExpired ? 'end at once' : `get ${status}`;
    const behavior = `cannot ${row.shape.verb} ${targetText(row.shape)}, as ${share} ${fate}`;
    const refusal = {
      kind: 'refused',
      title: [`${fails} to ${actionText(row.shape)}`],
      figures: [
        `${affectedText(symptom)} ${most.traffic.hasExpired ? 'ended at once' : `got ${status}`}`,
      ],
      behavior,
      evidence,
      advice: adviseRefused(status, row),
    } as const;
    return finding(withStatedReason(refusal, most.rows, context));
  }
  const limitMs = findOwnTimeout(affected);
  if (limitMs !== undefined) {
    const reaches =
      senders > 1
        ? `reach ${ownTimeoutText(limitMs, 'their')}`
        : `reaches ${ownTimeoutText(limitMs)}`;
    return finding({
      kind: 'unfinished',
      severity: 'error',
      title: [reaches, byLoad],
      figures: [`${counted(count, 'request')} timed out`],
      behavior: `${reaches} in ${share}`,
      evidence,
      advice: advice(beside === undefined ? CHECK_TIMEOUT : `Reduce the load of ${beside} first.`),
    });
  }
  const look = `Look for ${quote === '' ? 'the reason' : 'that message'} in the API server's log.`;
  return finding({
    kind: 'unfinished',
    severity: 'error',
    title: [`${gets} server errors or no answer`, byLoad],
    figures: [
      `${counted(count, 'request')} failed`,
      ...(quote === '' ? [] : [`"${commonestMessage(symptom) ?? ''}"`]),
    ],
    behavior: `${gets} a server error or no answer for ${share}${quote}`,
    evidence,
    advice: advice(beside === undefined ? look : `Reduce the load of ${beside} first.`),
  });
}
