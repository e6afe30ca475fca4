/** Explains why a text has no metrics of lists. */
import { cellText } from '#common/text/escape';
import { thousands } from '#common/text/numbers';
import { shortened } from '#common/text/shorten';
import { membersOf } from '../storage/etcdMetrics';
import type { Scrape } from '../model';
import { openWatches } from '../requests/openWatches';

/** Says why a scrape has no usable metrics, to end a sentence that begins with its name. Undefined if it has some. */
export function noListsText({
  servers,
  members = [],
  stored,
  others,
  faults,
  faultCount,
  lines,
  isQueryResult,
}: Scrape): string | undefined {
  if (servers.some(({ counters }) => counters.size > 0) || openWatches(servers).size > 0) {
    return undefined;
  }

  if (membersOf(members, [], undefined).length > 0) return undefined;

  if (members.length > 0) {
    return `has only sizes, for "etcd-list usage": use all of etcd's /metrics`;
  }

  const [most] = [...stored].sort(([, a], [, b]) => b.keys - a.keys);
  if (most !== undefined) {
    const largest = `${thousands(most[1].keys)} ${shortened(cellText(most[0]))}`;
    return `counts only stored objects, not lists (most: ${largest}): see "etcd-list usage", or use all of "kubectl get --raw /metrics"`;
  }

  if (others > 0) {
    return 'has no list metrics of an API server: use the output of "kubectl get --raw /metrics"';
  }

  if (isQueryResult) {
    return faultCount > 0
      ? `has no series that can be read: ${faults[0]?.why ?? ''}`
      : 'is the result of a query that matched no series: check its metric, its labels and its time';
  }

  if (lines === 0) return 'is empty: use the output of "kubectl get --raw /metrics"';

  const what = faultCount > 0 ? 'is not in Prometheus text format' : 'has no metrics';
  return `${what}: use the output of "kubectl get --raw /metrics"`;
}
