/** Names the client that asks for the most, where no finding accuses one. */
import { shareText } from '../../../common/text/figures';
import { thousands } from '../../../common/text/numbers';
import { compare, workOf } from '../../diagnosis/changes';
import { groupsOf } from '../../diagnosis/groups';
import type { Traffic } from '../../diagnosis/model';
import { countOf } from '../../diagnosis/periods';
import type { CauseContext, FindingContext } from './findingContext';
import { findMainRequests } from './mainRequests';
import { requestText } from './words';

/** For a log without findings. Empty if only Kubernetes itself calls. */
export function largestClientText(context: FindingContext): string {
  const largest = context.diagnosis.senders.find(({ sender }) => !sender.isKubernetes);
  if (largest === undefined) return '';
  const { count, share } = findMainRequests(largest, context);
  const withControllers =
    largest.controllerWork.length > 0 ? " with the controllers' work that follows" : '';
  return `${asksMostText(largest.top, count, share, context)} while it sent them${withControllers}.`;
}

/** For the time of a finding. Empty if only Kubernetes itself calls then. */
export function largestClientThenText(context: CauseContext): string {
  const { input } = context.diagnosis;
  const { episode } = context.cause;
  const changes = input.traffic
    .filter(({ sender, isOurs }) => !sender.isKubernetes && isOurs !== true)
    .map((traffic) => compare(traffic, episode, input))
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
