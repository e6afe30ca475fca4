/**
 * Reports Services and monitors that select more than they are meant for.
 *
 * Upstream: `getEndpointPorts` (`k8s.io/endpointslice`), `generateServiceMonitorConfig`
 * (prometheus-operator).
 */
import { diagnostic, type Diagnostic } from '../../diagnostics';
import { isJob } from '../../manifest/roles';
import { wantedValues, type ObjectSelection, type Port } from '../../manifest/summary';
import { canonicalRequirement } from '../../selectors/contradictions';
import { runSideBySide } from '../appliedTogether';
import type { IndexedObject } from '../objectIndex';
import { describeEntry, relatedTo } from '../places';
import {
  Distance,
  isSameObject,
  take,
  type Search,
  isFullyWritten,
  hasKnownLabels,
} from '../search';

const MAX_MATCHES = 20;

/** The nearest objects that match whatever templates and controllers add. A bare Pod is often a test. */
function certainMatches(search: Search, selection: ObjectSelection): IndexedObject[] {
  if (!isFullyWritten(selection)) return [];
  const isCertain = ({ object }: IndexedObject): boolean =>
    object.podPorts !== undefined && hasKnownLabels(object, selection);
  return take(search.matches(selection, Distance.kustomization), MAX_MATCHES, isCertain);
}

const portsOf = ({ object }: IndexedObject): readonly Port[] => object.podPorts ?? [];

const isNumber = (target: string): boolean => /^\d+$/.test(target);

/** The number of the port that a workload declares with this name or number. */
function declaredPort(pods: IndexedObject, wanted: string): string | undefined {
  return portsOf(pods).find(({ name, target }) => name === wanted || target === wanted)?.target;
}

/** Workloads that share a port are meant to share the Service, as shards and canaries are. */
export function checkExtraPods(
  search: Search,
  service: IndexedObject,
  selection: ObjectSelection,
): Diagnostic[] {
  const targets = portsOf(service).map(({ target }) => target);
  if (targets.length === 0) return [];
  const hasPort = (pods: IndexedObject): boolean => targets.some((at) => declaredPort(pods, at));
  const workloads = certainMatches(search, selection);
  const lasting = workloads.filter(({ object }) => !isJob(object.kind));
  const servers = lasting.some(hasPort) ? lasting.filter(hasPort) : lasting;
  const extras = workloads.filter((each) => !hasPort(each) && !servers.includes(each));
  for (const extra of extras.filter(({ object }) => !object.isIdleHook)) {
    const server = servers.find((each) => runSideBySide(search, [service, each, extra], selection));
    if (server === undefined) continue;
    // Many headless Services only give each Pod a name, and nobody asks for all addresses.
    const getsTraffic = !service.object.isHeadless && targets.some(isNumber);
    const code = getsTraffic ? 'selects-extra-pods' : 'lists-extra-pods';
    const message = `This Service also selects the Pods of ${describeEntry(extra, service.path)}. ${effectOn(service, targets)}`;
    const related = [relatedTo(extra), relatedTo(server)];
    return [{ ...diagnostic(code, message, selection.anchor), related }];
  }
  return [];
}

function effectOn({ object }: IndexedObject, targets: readonly string[]): string {
  if (object.isHeadless)
    return 'Its DNS name returns their addresses too, but they declare none of its ports.';
  const number = targets.find(isNumber);
  return number === undefined
    ? `They have no port named ${targets.join(' or ')}, so kube-proxy skips them, but an ingress controller may answer 502, and kubectl logs and port-forward may pick them.`
    : `While ready, they get a share of its traffic, which fails unless they listen on port ${number}.`;
}

export function checkScrapedTwice(
  search: Search,
  monitor: IndexedObject,
  selection: ObjectSelection,
): Diagnostic[] {
  const { overlays } = search.index;
  if (portsOf(monitor).length === 0 || overlays.buildsOf(monitor.path).mayChangeAnything) return [];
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
  if (endpoint.name !== '')
    return ports.filter(({ name }) => name === endpoint.name).map(resolve)[0];
  // Prometheus finds every declared port of a Pod behind a Service, also those that the Service lacks.
  return pods && endpoint.target && ports.length > 0
    ? declaredPort(pods, endpoint.target)
    : undefined;
}

/** Kubebuilder and the Operator SDK give this label to the Pods and Services of every operator. */
export function checkScaffoldLabel(
  search: Search,
  owner: IndexedObject,
  selection: ObjectSelection,
): Diagnostic[] {
  const [only, ...others] = selection.requirements;
  if (!selection.isComplete || only?.key !== 'control-plane' || others.length > 0) return [];
  if (wantedValues(only).join() !== 'controller-manager') return [];
  const isService = selection.purpose === 'service';
  const mayBeNarrowed = search.index.overlays
    .changesTo(owner.path)
    .some(
      ({ labels, patches }) =>
        (isService && labels.some(({ isInSelectors }) => isInSelectors)) ||
        patches.some((patch) => isSameObject(patch, owner.object) && patch.selections.length > 0),
    );
  if (mayBeNarrowed) return [];
  const effect = isService ? 'sends traffic to its Pods' : 'scrapes it';
  const message = `Many operators have the label control-plane=controller-manager. If another one runs in the same namespace, this ${owner.object.kind} ${effect} too.`;
  const related = certainMatches(search, selection).map((each) => relatedTo(each));
  return [{ ...diagnostic('scaffold-selector', message, selection.anchor), related }];
}
