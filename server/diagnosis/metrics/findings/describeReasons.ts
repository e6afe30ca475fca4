/** The findings that the counters of a scrape state, one for each fault. */
import { counted, thousands } from '#common/text/numbers';
import { upperFirst } from '#common/text/sentences';
import { duration } from '#common/text/time';
import { unavailableGroups } from '#engine/scrape/requests/faultCounters';
import { reasonById, stated } from '#diagnosis/reasons/findReason';
import type { StatedReason } from '#diagnosis/reasons/model';
import { webhookText } from '../counters/countedFaults';
import { isFinding } from '../counters/countedReasons';
import type { CountedReason, Context, DescribedFinding, MetricsFindingKind } from '../model';

const isSame = (a: StatedReason, b: StatedReason): boolean =>
  a.reason === b.reason && (a.name === b.name || b.name === '');

/** The webhooks and aggregated APIs that are in trouble, whatever the requests show. */
export function faultyServers({ servers, reasons }: Context): StatedReason[] {
  const api = reasonById('aggregated-api');
  const all = [
    ...reasons.filter(isFinding).map((each) => each.stated),
    ...[...unavailableGroups(servers)].flatMap((group) => (api ? stated(api, group) : [])),
  ];

  // The aggregator also asks a dead API for /apis, and counts those failures without its name.
  const namesApi = all.some(({ reason, name }) => reason === api && name !== '');
  const distinct = all.filter(({ reason, name }) => !(namesApi && reason === api && name === ''));
  return [...new Map(distinct.map((each) => [`${each.reason.id} ${each.name}`, each])).values()];
}

function kindOf({ reason: { id, fault } }: StatedReason): MetricsFindingKind {
  if (fault === 'webhook' || fault === 'etcd') return fault;
  return id === 'cache-not-ready' ? 'rejected' : 'failed';
}

/** Says how many calls failed or were slow; empty if the counters give no figure. */
function countText({ stated: { reason }, rule, count, of, ms }: CountedReason): string {
  if (rule.seconds) return `${counted(count, 'call')} took ${duration(ms / count)} on average`;
  if (reason.fault === 'aggregatedApi') return `${counted(count, 'request')} to it got 503`;
  if (reason.fault === 'etcd') return `${counted(count, 'request')} to etcd failed`;
  return of > 0 ? `${thousands(count)} of ${counted(of, 'call')} failed` : '';
}

/** Builds the finding for a stated reason. `rest` follows the title, such as `, in 60.0 s between the scrapes`. */
export function describeReason(
  found: StatedReason,
  rest: string,
  { reasons, webhooks }: Context,
): DescribedFinding {
  const { id, fault, title, meaning, advice, nextStep = advice } = found.reason;
  const own = reasons.find((each) => isSame(each.stated, found));
  const webhook = id.startsWith('admission') ? webhooks.get(found.name) : undefined;
  const figure = own && countText(own);
  const counts = webhook ? webhookText(webhook) : figure && `${figure}.`;
  const clause = title(found.name);
  return {
    severity: fault === 'aggregatedApi' && own && isFinding(own) ? 'error' : 'warning',
    title: upperFirst(clause),
    figures: figure ? [figure] : [],
    nextStep,
    kind: kindOf(found),
    program: fault === 'watchCache' ? 'kube-apiserver' : found.name || fault,
    resource: own?.resource ?? '',
    ...(fault === 'aggregatedApi' && found.name === '' && { unnamed: 'aggregatedApi' }),
    sentence: `${upperFirst(clause)}${rest}.`,
    evidence: counts ? [counts, meaning] : [meaning],
    advice: [advice],
    basis: 'stated',
    reason: id,
  };
}
