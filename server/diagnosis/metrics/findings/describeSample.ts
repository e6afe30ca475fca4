/** What samples of the requests in flight show. Time in a queue does not count. */
import { sum } from '#common/collections/sum';
import { counted, thousands } from '#common/text/numbers';
import {
  DUMP_PATH,
  ruleText,
  type InFlight,
  type RequestSample,
  type SeenRequests,
} from '#engine/scrape/live/requestsInFlight';
import { groupsOf } from '#diagnosis/questions/traffic/groups';
import { listText } from '#diagnosis/questions/wording/kindsText';
import type { Traffic, TrafficKind } from '#diagnosis/questions/model';
import { SAMPLED } from '#diagnosis/questions/tuning';
import { REVIEWS } from '../counters/countedRequests';
import { shapeText } from './describeTime';

const MAX_NAMED = 3;

/** One account, or several whose names differ only in namespace or numbers. */
export interface SeenAccount {
  /** The user names, the most often seen first. */
  readonly users: readonly string[];
  readonly sightings: number;
  /** In how many samples the account was being served, and with how many different requests. */
  readonly samples: number;
  readonly requests: number;
}

/** A key that similar accounts share, such as `system:serviceaccount:a:agent-7` and `…:b:agent-12`. */
export const familyOf = (user: string): string =>
  user.replace(/^system:serviceaccount:[^:]+:(?!default$)/, 'account ').replace(/\d+/g, '0');

/** The accounts that were being served, the most often seen first. */
export function seenAccounts(seen: readonly SeenRequests[]): SeenAccount[] {
  const served = seen.toSorted((a, b) => b.sightings - a.sightings);
  return groupsOf(served, ({ user }) => familyOf(user))
    .map((own) => ({
      users: [...new Set(own.map(({ user }) => user))],
      sightings: sum(own.map(({ sightings }) => sightings)),
      samples: new Set(own.flatMap(({ samples }) => samples)).size,
      requests: sum(own.map(({ requests }) => requests)),
    }))
    .sort((a, b) => b.sightings - a.sightings);
}

function kindOf({ verb, resource }: SeenRequests): TrafficKind {
  if (verb === 'list' || verb === 'watch' || verb === 'get') return verb;
  if (REVIEWS.test(resource)) return 'get';
  return verb === 'deletecollection' ? 'other' : 'write';
}

/** Whether sampled requests belong to this traffic. A watch is in flight only while it sends its first objects. */
const isSeenAs = (traffic: Traffic, seen: SeenRequests): boolean =>
  (traffic.isWatchStart ? 'watch' : traffic.kind) === kindOf(seen) &&
  traffic.resource === seen.resource &&
  traffic.subresource === seen.subresource;

/**
 * The account that the samples saw most with these requests. It needs several requests and samples:
 * one download fills every sample, and a burst only one.
 */
export function seenMost(
  traffic: readonly Traffic[],
  sample: RequestSample | undefined,
): SeenAccount | undefined {
  const [first] = seenAccounts(
    (sample?.seen ?? []).filter((seen) => traffic.some((each) => isSeenAs(each, seen))),
  );

  // An empty user stands for "other accounts", which names nobody.
  if (first === undefined || first.users.includes('')) return undefined;
  return first.requests >= SAMPLED.requests && first.samples >= SAMPLED.samples ? first : undefined;
}

/** Names accounts: `shop/inventory`, `kubelets` or `edge/agent-7 and 39 similar accounts`. */
export function accountName(users: readonly string[]): string {
  const [first = ''] = users;
  const name =
    first === 'system:node:*'
      ? 'kubelets'
      : first.replace(/^system:serviceaccount:([^:]+):/, '$1/');
  return users.length > 1 ? `${name} and ${counted(users.length - 1, 'similar account')}` : name;
}

/** A sentence about the account that the samples saw most with these requests. Empty without one. */
export function seenText(traffic: readonly Traffic[], sample: RequestSample | undefined): string {
  const account = seenMost(traffic, sample);
  if (account === undefined || sample === undefined) return '';
  return `The top sampled account for ${shapeText(traffic)} is ${accountName(account.users)}, seen in ${thousands(account.samples)} of ${counted(sample.samples, 'sample')} of the requests in flight.`;
}

type Requests = Pick<InFlight, 'user' | 'verb' | 'resource' | 'count'>;

/** Lists requests in flight: `12 lists of pods by shop/inventory and 3 other requests`. */
export function inFlightText(all: readonly Requests[]): string {
  const parts = all.slice(0, MAX_NAMED).map(({ user, verb, resource, count }) => {
    const plural = verb.endsWith('ch') ? `${verb}es` : `${verb}s`;
    const what = count === 1 ? verb : plural;
    const who = user === '' ? 'other accounts' : accountName([user]);
    return `${thousands(count)} ${what} of ${resource || 'discovery'} by ${who}`;
  });
  const others = sum(all.slice(MAX_NAMED).map(({ count }) => count));
  if (others > 0) parts.push(counted(others, 'other request'));
  return parts.length === 0 ? 'no request' : listText(parts);
}

/** A sentence about the samples alone, if no counters cover their time. Empty without samples. */
export function sampleText(sample: RequestSample | undefined): string {
  if (sample === undefined || sample.samples === 0) return '';

  const served = sample.seen
    .toSorted((a, b) => b.sightings - a.sightings)
    .map((seen) => ({ ...seen, count: seen.requests }));
  return `In ${counted(sample.samples, 'sample')}, we saw ${inFlightText(served)} in flight.`;
}

/** Says why the report may not name the client, and what would name it. */
export function sampleLimits(sample: RequestSample | undefined): string {
  if (sample === undefined) {
    return 'Counters do not name the client. An audit log does, and measuring the cluster over an interval often does.';
  }

  if (sample.samples > 0) {
    return 'Samples miss rare and quick requests; an audit log names every client.';
  }

  if (sample.failure === 'forbidden') {
    return `To name the client, this account needs ${ruleText(DUMP_PATH)}.`;
  }

  return `${WHY_NO_SAMPLES[sample.failure ?? 'noAnswer']}, so no client is named; an audit log names them.`;
}

const WHY_NO_SAMPLES = {
  unsupported: 'The server does not show its requests in flight',
  noAnswer: 'The server gave no answer about its requests in flight',
  lostServer: 'One of the servers did not answer again',
} as const;
