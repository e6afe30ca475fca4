/** What a sender asks for, in a few words. */
import { sum } from '../../../common/sum';
import { counted } from '../../../common/text/numbers';
import type { RateChange } from '../../diagnosis/changes';
import { isMostOf } from '../../diagnosis/majority';
import type { CountedRow } from '../../diagnosis/model';
import { countOf } from '../../diagnosis/periods';
import { hasRisen } from '../../diagnosis/suspects';
import { FEW_REQUESTS } from '../../diagnosis/tuning';
import { isDryRun } from '../count/requestShape';
import type { LoggedTraffic } from '../rank/loggedTraffic';
import { briefName, briefObjectsText, paceText, verbText } from './cardWords';
import { mainRequests, mainRows, mainObject, subjectText } from './mainObject';
import { ratesArrow, targetText } from './words';
import type { FindingContext } from './findingContext';
import type { SenderDemand } from '../../diagnosis/senderDemand';

type Demand = SenderDemand<LoggedTraffic>;
type Change = RateChange<LoggedTraffic>;

/** Such as `net-agent lists Pods, 0 → 320/min`, or `busy lists Pods every 2 s` if it did not rise. */
export function demandText(demand: Demand, context: FindingContext): string {
  const { program, row } = context.shown(demand.top);
  const [main, rows] = [mainRequests(demand), mainRows(demand)];
  const { isKubernetes } = demand.sender;
  const object = isKubernetes ? undefined : mainObject(main, context)?.name;
  const what = object
    ? `${briefObjectsText(row.shape, 'one')} ${object}`
    : briefObjectsText(row.shape);
  const action = `${briefName(program)} ${verbText(row.shape)} ${what}`;
  const triggered = isKubernetes ? undefined : mainControllerWork(demand);
  // If controllers send more than the client, their work takes the place of the rates and the errors.
  if (triggered !== undefined) {
    const pace = countOf(rows) > 1 ? ` ${paceText(rows)}` : '';
    const pods = counted(countOf(triggered.rows), 'new Pod');
    return `${action}${pace}; ${createsPods(triggered) ? pods : 'controllers follow'}`;
  }
  const workload = isKubernetes ? workloadText([...main, ...demand.controllerWork], context) : '';
  const dryRun = isDryRun(row.shape) ? ' (dry run)' : '';
  return action + workload + dryRun + rateText(demand) + errorText(rows);
}

/** Such as `; all got 404`. Empty unless most of the requests got an error. */
function errorText(rows: readonly CountedRow[]): string {
  const errors = rows.filter(({ status }) => status >= 400);
  if (!isMostOf(errors, rows)) return '';
  const statuses = new Set(errors.map(({ status }) => status));
  const share = errors.length === rows.length ? 'all' : 'most';
  return `; ${share} got ${statuses.size === 1 ? [...statuses].join() : 'errors'}`;
}

function rateText(demand: Demand): string {
  const [main, rows] = [mainRequests(demand), mainRows(demand)];
  if (!hasRisen(demand) || countOf(rows) < FEW_REQUESTS) return ` ${paceText(rows)}`;
  const before = sum(main.map((each) => each.before ?? 0));
  return `, ${ratesArrow({ before, during: sum(main.map(({ rate }) => rate)) })}`;
}

const createsPods = ({ traffic: { priced } }: Change): boolean =>
  priced.row.shape.verb === 'create' && targetText(priced.row.shape) === 'pods';

/** The controllers' main requests, if they send more than the sender. New Pods say the most. */
export function mainControllerWork(demand: Demand): Change | undefined {
  const extraCount = ({ rows, extraShare }: Change): number => countOf(rows) * extraShare;
  if (sum(demand.controllerWork.map(extraCount)) <= countOf(mainRows(demand))) return undefined;
  const sorted = demand.controllerWork.toSorted((a, b) => extraCount(b) - extraCount(a));
  return sorted.find(createsPods) ?? sorted[0];
}

/** The log lacks the name of a new Pod, so the workload comes from all requests that have a name. */
function workloadText(changes: readonly Change[], context: FindingContext): string {
  const named = changes.flatMap(({ rows }) => rows.filter(({ subject }) => subject));
  const workload = subjectText(named, context);
  return workload && ` of ${workload}`;
}
