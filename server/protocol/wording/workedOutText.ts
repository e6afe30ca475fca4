/** The words around etcd's pages that were inferred on a context. */
import { bytesText, counted } from '#common/text/numbers';
import type { WhyNoPages, WorkedOut } from '../costs/served';

export const SHORT_PAGE = 'a page has a continue token but is not full, so a proxy may hide rows';

const WHY: Readonly<Record<Exclude<WhyNoPages, 'otherServer'>, string>> = {
  oneKey: 'a list of one name reads at most one key',
  anyRevision: 'with resourceVersion=0, a watch cache may answer, which ignores the limit',
  oldRelease: 'that needs Kubernetes 1.30 or later',
  limitIgnored: 'the server ignored the limit',
  otherStorage: "the server's tokens or revisions are not those of etcd",
  shortPage: SHORT_PAGE,
  wholeSecret: 'this context goes through kubectl, which would fetch a whole Secret to count keys',
  failed: 'our request to count the keys failed',
  timeout: 'the server did not count the keys in time',
  noCount: 'the server did not say how many objects follow',
  impossibleCount: "the server's count of objects cannot be true",
};

/** Says why etcd's pages are not inferred. Empty if they are, or if another server answers. */
export function whyNoPagesText({ why, message }: Pick<WorkedOut, 'why' | 'message'>): string {
  if (why === undefined || why === 'otherServer') return '';

  const detail = message === undefined ? '' : ` (${message.replace(/\.$/, '')})`;
  return `etcd's pages could not be inferred: ${WHY[why]}${detail}.`;
}

/** `2 extra requests (2.1 kB)`; empty if we sent none. */
export function ownRequestsText({ ownRequests }: WorkedOut): string {
  if (ownRequests.length === 0) return '';

  const bytes = ownRequests.reduce((sum, request) => sum + request.bytes, 0);
  return `${counted(ownRequests.length, 'extra request')} (${bytesText(bytes)})`;
}
