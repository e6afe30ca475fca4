/** What a run cost, in one line. */
import { plainText } from '#common/text/escape';
import { bytesText, counted, thousands } from '#common/text/numbers';
import { joined } from '#common/text/sentences';
import { duration, timeText } from '#common/text/time';
import type { ListTotal } from '#protocol/model';
import { listCost } from '#protocol/costs/listCost';
import { isServed, lacksKinds } from '#protocol/costs/served';
import { casesOf, isKnown, likelyOf, type CostPlan } from '#protocol/costs/costPlan';
import { measuredPlan } from '#protocol/costs/measuredPlan';
import { rankedFigure } from '#protocol/costs/rankedFigure';
import { SOME_KINDS_MISSED } from '#protocol/wording/kindsText';
import { keysLabel } from '#protocol/wording/planLabels';
import type { LastRun } from '../common/lastRun';

/**
 * Says in one line when and where a query last ran, and its cost or failure. `now` decides whether the day is
 * named; times are in milliseconds since 1970.
 */
export function receiptText(run: LastRun, now: number): string {
  const { at, total, etcdCost, failure, connectionName = '' } = run;
  const origin = joined([timeText(at, now), plainText(connectionName)]);
  const cost = total ? costTexts(total, etcdCost?.plan) : [];
  if (failure === undefined) return joined([...cost, origin]);
  if (failure.code === 'cancelled') return joined(['Stopped', ...cost, origin]);
  return joined([`Failed: ${plainText(failure.sentence)}`, origin]);
}

/** The user's API server comes first. If our run on etcd follows, it says that it is ours. */
function costTexts(total: ListTotal, plan: CostPlan | undefined): string[] {
  const server = plan && yourWorkText(plan);
  const rows = counted(total.returned, 'row');
  const time = duration(listCost(total).durationMs);
  if (isServed(total)) {
    const sent = `${counted(total.requests, 'request')} to the API server`;
    const gaps = lacksKinds(total) ? SOME_KINDS_MISSED : '';
    return [server ? `API server: ${server}` : sent, rows, gaps, bytesText(total.bytes), time];
  }

  const own = ownRunText(total);
  return [server ? `API server: ${server} · this run: ${own}` : own, rows, time];
}

/** What the API server does, in a few words: `830 keys from etcd and 1,200 scanned`. Empty if that is unknown. */
function yourWorkText(plan: CostPlan): string {
  const lane = plan.yours?.lane;
  if (lane?.is === 'unknown') return lane.why === 'otherEtcd' ? 'reads another etcd' : '';
  if (lane === undefined) return '';
  if (lane.is === 'eitherOr' && lane.on === 'version') return 'cost depends on its version';

  const keys = `${keysLabel(plan, lane)} from etcd`;
  if (!isKnown(lane)) return casesOf(lane).some(isKnown) ? keys : '';

  const scanned = rankedFigure(lane, 'scanned');
  const scans = scanned && scanned.most > 0 ? `${scanned.text} scanned` : '';
  if (likelyOf(lane, 'keys') === 0) return scans || 'no keys from etcd';
  return scans ? `${keys} and ${scans}` : keys;
}

function ownRunText(total: ListTotal): string {
  const lane = measuredPlan({ total, state: 'done' }).uncached;
  const keys = likelyOf(lane, 'keys');
  const scanned = likelyOf(lane, 'scanned');
  const etcdRequests = likelyOf(lane, 'requests');
  if (scanned !== undefined) return `scanned ${thousands(scanned)}`;
  if (keys === undefined) return `${counted(listCost(total).requests, 'request')} to etcd`;

  const requests = etcdRequests ? `in ${counted(etcdRequests, 'etcd request')}` : 'from etcd';
  return `${counted(keys, 'key')} ${requests}`;
}
