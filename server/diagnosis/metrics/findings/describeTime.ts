/** Says which requests took the measured time. It accuses nobody, since victims take long too. */
import { shareText } from '#common/text/figures';
import { counted } from '#common/text/numbers';
import { upperFirst } from '#common/text/sentences';
import { groupsOf } from '#diagnosis/questions/traffic/groups';
import { kindsText, listText } from '#diagnosis/questions/wording/kindsText';
import type { Traffic } from '#diagnosis/questions/model';
import { rowsOf, totalMs } from '#diagnosis/questions/traffic/rows';
import { REVIEWS } from '../counters/countedRequests';
import type { DescribedFinding, TimeTaken } from '../model';

export const NOUNS = {
  list: ['list', 'lists'],
  watch: ['watch', 'watches'],
  get: ['get', 'gets'],
  write: ['write', 'writes'],
  other: ['request', 'requests'],
  healthCheck: ['request', 'requests'],
} as const;

/** Names requests of one kind and resource, such as `writes of Pods` or `1 write of pods/status`. */
export function shapeText(traffic: readonly Traffic[], count = 0): string {
  const { kind = 'other', resource = '', isWatchStart } = traffic[0] ?? {};

  // A review costs as little as a get, but is a POST.
  const shownKind = REVIEWS.test(resource) ? 'other' : kind;
  const [one, many] = NOUNS[isWatchStart ? 'watch' : shownKind];
  const noun = count === 0 ? many : counted(count, one, many);
  const target = targetText(traffic);
  if (target !== '') return `${noun} of ${target}`;

  // Only discovery counts as a get without a resource.
  return kind === 'get' ? `${noun} of API discovery` : noun;
}

/** Names what requests of one resource are for, such as `Pods` or `pods/status`. */
export function targetText(traffic: readonly Traffic[]): string {
  const { resource = '', subresource = '' } = traffic[0] ?? {};
  const isOfPart = subresource !== '' && traffic.every((each) => each.subresource === subresource);
  return isOfPart
    ? [resource, subresource].filter((part) => part !== '').join('/')
    : kindsText(resource);
}

/** What requests are for, which links their finding to their row of the table. */
export function targetOf({
  resource,
  subresource,
}: Traffic): Pick<DescribedFinding, 'resource' | 'unnamed'> {
  if (resource !== '') return { resource };
  return { resource, unnamed: subresource === '' ? 'unknown' : 'path' };
}

/** The share of all request time for each name of `shapeText`, the largest first. Skips watches and streams, which stay open. */
export function timeTaken(all: readonly Traffic[]): TimeTaken[] {
  const timed = all.filter(({ kind }) => kind === 'list' || kind === 'get' || kind === 'write');
  const allMs = totalMs(rowsOf(timed));

  // The API server's own requests have another sender than its clients', but the same name.
  return groupsOf(
    groupsOf(timed, ({ sender }) => sender),
    (traffic) => shapeText(traffic),
  )
    .map((senders) => senders.flat())
    .map((traffic) => ({ traffic, share: totalMs(rowsOf(traffic)) / allMs }))
    .filter(({ share }) => share > 0)
    .sort((a, b) => b.share - a.share);
}

/** Words a share of all request time, such as `lists of Pods took 65 % of request time`. */
export const tookText = ({ traffic, share }: TimeTaken): string =>
  `${shapeText(traffic)} took ${shareText(share, 1)} of request time`;

const MAX_NAMED = 3;

/** A sentence about the requests that took the most time. Empty without durations. */
export function describeTime([first, ...others]: readonly TimeTaken[]): string {
  if (first === undefined) return '';

  const next = others
    .slice(0, MAX_NAMED - 1)
    .map(({ traffic, share }) => `${shapeText(traffic)} ${shareText(share, 1)}`);
  return `${upperFirst(listText([tookText(first), ...next]))}.`;
}
