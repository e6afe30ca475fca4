/** What a sender asks for, in a few words. */
import { sum } from '../../../common/sum';
import { counted } from '../../../common/text/numbers';
import { extraCount, type RateChange } from '../../diagnosis/changes';
import { isMostOf } from '../../diagnosis/majority';
import { rowsOf, type CountedRow } from '../../diagnosis/model';
import { countOf } from '../../diagnosis/periods';
import type { SenderDemand } from '../../diagnosis/senderDemand';
import { hasRisen } from '../../diagnosis/suspects';
import { FEW_REQUESTS } from '../../diagnosis/tuning';
import { isDryRun } from '../count/requestShape';
import { briefName, briefObjectsText, paceText, verbText } from './cardWords';
import type { FindingContext } from './findingContext';
import { findMainObject, findMainRequests, subjectText, type MainRequests } from './mainRequests';
import { ratesArrow, targetText } from './words';

/** Such as `net-agent lists Pods, 0 → 320/min`, or `busy lists Pods every 2 s` if it did not rise. */
export function demandText(demand: SenderDemand, context: FindingContext): string {
  const main = findMainRequests(demand, context);
  const { changes, rows, count, program, row } = main;
  const { isKubernetes } = demand.sender;
  const object = isKubernetes ? undefined : findMainObject(changes, context)?.name;
  const triggered = isKubernetes ? undefined : mainControllerWork(main, context);

  const what = object
    ? `${briefObjectsText(row.shape, 'one')} ${object}`
    : briefObjectsText(row.shape);
  const action = `${briefName(program)} ${verbText(row.shape)} ${what}`;
  // If controllers send more than the client, their work takes the place of the rates and the errors.
  if (triggered !== undefined) {
    const pace = count > 1 ? ` ${paceText(rows)}` : '';
    const pods = counted(countOf(triggered.rows), 'new Pod');
    return `${action}${pace}; ${createsPods(triggered, context) ? pods : 'controllers follow'}`;
  }
  const workload = isKubernetes ? workloadText(main, context) : '';
  const dryRun = isDryRun(row.shape) ? ' (dry run)' : '';
  return action + workload + dryRun + rateText(main) + errorText(rows);
}

/** Such as `; all got 404`. Empty unless most of the requests got an error. */
function errorText(rows: readonly CountedRow[]): string {
  const errors = rows.filter(({ status }) => status >= 400);
  if (!isMostOf(errors, rows)) return '';
  const statuses = new Set(errors.map(({ status }) => status));
  const share = errors.length === rows.length ? 'all' : 'most';
  return `; ${share} got ${statuses.size === 1 ? [...statuses].join() : 'errors'}`;
}

function rateText({ demand, rows, count, rate, before = 0 }: MainRequests): string {
  const showsRise = hasRisen(demand) && count >= FEW_REQUESTS;
  return showsRise ? `, ${ratesArrow({ before, during: rate })}` : ` ${paceText(rows)}`;
}

function createsPods({ traffic }: RateChange, { rowOf }: FindingContext): boolean {
  const { shape } = rowOf(traffic);
  return shape.verb === 'create' && targetText(shape) === 'pods';
}

/** The controllers' main requests, if they send more than the sender. New Pods say the most. */
export function mainControllerWork(
  { demand, count }: MainRequests,
  context: FindingContext,
): RateChange | undefined {
  if (sum(demand.controllerWork.map(extraCount)) <= count) return undefined;
  const sorted = demand.controllerWork.toSorted((a, b) => extraCount(b) - extraCount(a));
  return sorted.find((each) => createsPods(each, context)) ?? sorted[0];
}

/** The log lacks the name of a new Pod, so the workload comes from all requests that have a name. */
function workloadText({ demand, rows }: MainRequests, context: FindingContext): string {
  const named = [...rows, ...rowsOf(demand.controllerWork)].filter(({ subject }) => subject);
  const workload = subjectText(named, context);
  return workload && ` of ${workload}`;
}
