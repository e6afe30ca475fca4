/**
 * Reports a monitor that reaches the same Pods through two Services.
 *
 * Upstream: `generateServiceMonitorConfig` (prometheus-operator).
 */
import { diagnostic, type Diagnostic } from '../../diagnostics';
import type { ObjectSelection, Port } from '../../manifest/summaries/summary';
import { canonicalRequirement } from '../../selectors/contradictions';
import { runSideBySide } from '../appliedTogether';
import type { IndexedObject } from '../objectIndex';
import { describeEntry, relatedTo } from '../places';
import type { Search } from '../search';
import { certainMatches, declaredPort, isNumber, portsOf } from './selectsExtraPods';

export function checkScrapedTwice(
  search: Search,
  monitor: IndexedObject,
  selection: ObjectSelection,
): Diagnostic[] {
  if (portsOf(monitor).length === 0) return [];

  const isWatched = ({ path, object }: IndexedObject): boolean =>
    search
      .builtNamespaces(path, object.namespace)
      .some((each) => each === '' || selection.matchNames?.names.includes(each) !== false);
  const services = certainMatches(search, selection).filter(isWatched);
  for (const [i, first] of services.entries()) {
    for (const second of services.slice(i + 1)) {
      const port = sharedPort(search, monitor, first, second);
      if (port === undefined) continue;

      const both = [first, second].map((each) => describeEntry(each, monitor.path)).join(' and ');
      const message = `This ServiceMonitor scrapes port ${port} of the same Pods twice, through ${both}. Prometheus stores each series twice, so sums double.`;
      const related = [relatedTo(first), relatedTo(second)];
      return [{ ...diagnostic('scraped-twice', message, selection.anchor), related }];
    }
  }

  return [];
}

/** The port, as the monitor calls it, that it reaches on the same Pods through both Services. */
function sharedPort(
  search: Search,
  monitor: IndexedObject,
  first: IndexedObject,
  second: IndexedObject,
): string | undefined {
  const [one, other] = [first.object.selections[0], second.object.selections[0]];
  if (!one?.isComplete || !other?.isComplete) return undefined;

  const requirements = [...one.requirements, ...other.requirements];
  const both = { ...one, requirements };
  const [pods] = certainMatches(search, both);

  // No file has the Pods of an operator, but equal selectors select the same ones.
  const { size } = new Set(requirements.map(canonicalRequirement));
  if (pods === undefined && size * 2 !== requirements.length) return undefined;

  // Argo Rollouts points each of its Services to one revision.
  if (pods?.object.kind === 'Rollout') return undefined;
  if (!runSideBySide(search, [pods ?? first, first, second], both)) return undefined;

  const shared = portsOf(monitor).find((endpoint) => {
    const port = scrapedPort(endpoint, first, pods);
    return port !== undefined && port === scrapedPort(endpoint, second, pods);
  });
  return shared && (shared.name || shared.target);
}

function scrapedPort(
  endpoint: Port,
  service: IndexedObject,
  pods: IndexedObject | undefined,
): string | undefined {
  const resolve = ({ target }: Port): string | undefined =>
    pods === undefined || isNumber(target) ? target : declaredPort(pods, target);
  const ports = portsOf(service).filter(resolve);
  if (endpoint.name !== '') {
    return ports.filter(({ name }) => name === endpoint.name).map(resolve)[0];
  }

  // Prometheus finds every declared port of a Pod behind a Service, also those that the Service lacks.
  return pods && endpoint.target && ports.length > 0
    ? declaredPort(pods, endpoint.target)
    : undefined;
}
