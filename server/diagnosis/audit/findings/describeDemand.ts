/** What a sender asks for, in a few words, and which client asks for the most. */
import { sum } from '#common/collections/sum';
import { shareText } from '#common/text/figures';
import { counted, thousands } from '#common/text/numbers';
import {
  compareRate,
  extraCount,
  workOf,
  type RateChange,
} from '#diagnosis/questions/demand/changes';
import type { ControllerWork } from '#diagnosis/questions/demand/creditControllers';
import { groupsOf } from '#diagnosis/questions/traffic/groups';
import type { CountedRow, Traffic } from '#diagnosis/questions/model';
import { countOf, isMostOf, rowsOf } from '#diagnosis/questions/traffic/rows';
import {
  hasRisen,
  workOfControllers,
  type SenderDemand,
} from '#diagnosis/questions/demand/senderDemand';
import { FEW_REQUESTS } from '#diagnosis/questions/tuning';
import { isDryRun } from '../count/requestShape';
import { briefName, briefObjectsText, howOftenText, verbText } from './cardWords';
import type { CauseContext, FindingContext } from './findingContext';
import { findMainObject, findMainRequests, subjectText, type MainRequests } from './mainRequests';
import { ratesArrow, requestText, targetText } from './words';

/**
 * Says in one line what a sender does, such as `net-agent lists Pods, 0 → 320/min`, or
 * `busy lists Pods every 2 s` if it did not rise.
 */
export function demandText(demand: SenderDemand, context: FindingContext): string {
  const main = findMainRequests(demand, context);
  const { comparedTraffic, rows, count, program, ranked } = main;
  const { isKubernetes } = demand.sender;
  const object = isKubernetes ? undefined : findMainObject(comparedTraffic, context)?.name;
  const triggered = isKubernetes ? undefined : mainControllerWork(main, context);

  const what = object
    ? `${briefObjectsText(ranked.shape, 'one')} ${object}`
    : briefObjectsText(ranked.shape);
  const action = `${briefName(program)} ${verbText(ranked.shape)} ${what}`;

  // If controllers send more than the client, their work takes the place of the rates and the errors.
  if (triggered !== undefined) {
    const howOften = count > 1 ? ` ${howOftenText(rows)}` : '';
    const pods = createsPods(triggered, context) ? triggered.served : 0;
    return `${action}${howOften}; ${pods > 0 ? counted(pods, 'new Pod') : 'controllers write in response'}`;
  }

  const workload = isKubernetes ? workloadText(main, context) : '';
  const dryRun = isDryRun(ranked.shape) ? ' (dry run)' : '';
  return action + workload + dryRun + rateText(main) + errorText(rows);
}

/** Names the requests' error status, such as `; all got 404`. Empty unless most of the requests got an error. */
function errorText(rows: readonly CountedRow[]): string {
  const errors = rows.filter(({ status }) => status >= 400);
  if (!isMostOf(errors, rows)) return '';

  const statuses = new Set(errors.map(({ status }) => status));
  const share = errors.length === rows.length ? 'all' : 'most';
  return `; ${share} got ${statuses.size === 1 ? [...statuses].join() : 'errors'}`;
}

function rateText({ demand, rows, count, rate, rateBefore = 0 }: MainRequests): string {
  const showsRise = hasRisen(demand) && count >= FEW_REQUESTS;
  return showsRise
    ? `, ${ratesArrow({ before: rateBefore, during: rate })}`
    : ` ${howOftenText(rows)}`;
}

function createsPods({ traffic }: RateChange, { rowOf }: FindingContext): boolean {
  const { shape } = rowOf(traffic);
  return shape.verb === 'create' && targetText(shape) === 'pods';
}

/** What controllers do for a client, if they send more than it does: Pod creations, or else what rose most. */
export function mainControllerWork(
  { demand, count }: MainRequests,
  context: FindingContext,
): ControllerWork | undefined {
  const work = workOfControllers(demand).sort((a, b) => extraCount(b) - extraCount(a));
  if (sum(work.map(extraCount)) <= count) return undefined;
  return work.find((each) => createsPods(each, context)) ?? work[0];
}

/** Says which workload a controller's requests are for, as ` of NAME`. Empty if none has most of them. */
function workloadText({ demand, rows }: MainRequests, context: FindingContext): string {
  // The log lacks the name of a new Pod, so the workload comes from all requests that have a name.
  const withSubject = [...rows, ...rowsOf(demand.controllerWork)].filter(({ subject }) => subject);
  const workload = subjectText(withSubject, context);
  return workload && ` of ${workload}`;
}

/** Names the client with the most work, for a log without findings. Empty if only Kubernetes itself calls. */
export function largestClientText(context: FindingContext): string {
  const largest = context.diagnosis.demands.find(({ sender }) => !sender.isKubernetes);
  if (largest === undefined) return '';

  const { count, share } = findMainRequests(largest, context);
  const followUp = largest.controllerWork.length > 0 ? ", with Kubernetes' follow-up work" : '';
  return `${asksMostText(largest.mostAdded, count, share, context)} while it sent them${followUp}.`;
}

/** Names the client with the most work during a finding's episode. Empty if only Kubernetes itself calls then. */
export function largestClientThenText(context: CauseContext): string {
  const { input } = context.diagnosis;
  const { episode } = context.cause;
  const changes = input.traffic
    .filter(({ sender, isOurs }) => !sender.isKubernetes && isOurs !== true)
    .map((traffic) => compareRate(traffic, episode, input))
    .filter(({ work }) => work > 0)
    .sort((a, b) => b.work - a.work);
  const [largest] = groupsOf(changes, ({ traffic }) => traffic.sender).sort(
    (a, b) => workOf(b) - workOf(a),
  );
  if (largest === undefined) return '';

  const [{ traffic, rows, work }] = largest;
  const share = work / input.totalOf(episode, 'work');
  return `${asksMostText(traffic, countOf(rows), share, context)} at that time.`;
}

function asksMostText(
  traffic: Traffic,
  count: number,
  share: number,
  context: FindingContext,
): string {
  const requests = `${thousands(count)} × ${requestText(context.rowOf(traffic))}`;
  return `Of the clients, ${context.programOf(traffic).name} asks for the most: ${requests}, ${shareText(share, 1)} of the load`;
}
