/** The counters that say why requests fail, in the same form for every release. */
import { UNAVAILABLE_APIS, type Counter } from '../names/families';
import { samplesNamed, type ServerScrape } from '../model';
import type { MetricRole } from '../names/metricRole';

/** 1.38 counts under the old and the new name. */
const RENAMED: ReadonlyMap<MetricRole, MetricRole> = new Map<MetricRole, MetricRole>([
  ['webhookRejectionsOld', 'webhookRejections'],
  ['webhookFailOpenOld', 'webhookFailOpen'],
]);

/** Collects the servers' counters, and derives the roles that no single metric has, such as `otherRejections`. */
export function faultCounters(servers: readonly ServerScrape[]): Counter[] {
  return servers.flatMap((server) => {
    const counters = [...server.counters.values()];
    const present = new Set(counters.map(({ role }) => role));

    // Flow control's counters appear with its first rejection, but a query may have left them out.
    const showsFlowControl =
      present.has('terminations') || (present.has('nanoseconds') && !present.has('flowRejections'));
    return counters.flatMap((counter): Counter[] => {
      const { role, status, value } = counter;
      const renamed = RENAMED.get(role);
      if (renamed) return present.has(renamed) ? [] : [{ ...counter, role: renamed }];
      if (status !== '429' || !showsFlowControl) return [counter];

      // Flow control counts its 429s as terminations too. Subtracting them leaves the other 429s.
      const rest = role === 'terminations' ? -value : value;
      return [counter, { ...counter, role: 'otherRejections', value: rest }];
    });
  });
}

/** The groups of the APIServices that are unavailable now. */
export function unavailableGroups(servers: readonly ServerScrape[]): Set<string> {
  const gauges = samplesNamed(servers, UNAVAILABLE_APIS).filter(({ value }) => value > 0);
  return new Set(gauges.map(({ labels }) => (labels.get('name') ?? '').replace(/^[^.]*\./, '')));
}
