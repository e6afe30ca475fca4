/**
 * Reports a Service that selects more Pods than it is meant for.
 *
 * Upstream: `getEndpointPorts` (`k8s.io/endpointslice`).
 */
import { diagnostic, type Diagnostic } from '../../diagnostics';
import { isJob } from '../../manifest/summaries/roles';
import type { ObjectSelection, Port } from '../../manifest/summaries/summary';
import { runSideBySide } from '../appliedTogether';
import type { IndexedObject } from '../objectIndex';
import { describeEntries, relatedTo } from '../places';
import { Distance, take, type Search, isFullyWritten, hasKnownLabels } from '../search';

const MAX_MATCHES = 20;

/** The nearby objects that match, no matter what templates and controllers add. Skips bare Pods, which are often tests. */
export function certainMatches(search: Search, selection: ObjectSelection): IndexedObject[] {
  if (!isFullyWritten(selection)) return [];

  const isCertain = ({ object }: IndexedObject): boolean =>
    object.podPorts !== undefined && hasKnownLabels(object, selection);
  return take(search.matches(selection, Distance.kustomization), MAX_MATCHES, isCertain);
}

export const portsOf = ({ object }: IndexedObject): readonly Port[] => object.podPorts ?? [];

export const isNumber = (target: string): boolean => /^\d+$/.test(target);

/** The number of the port that a workload declares with this name or number. */
export function declaredPort(pods: IndexedObject, wanted: string): string | undefined {
  return portsOf(pods).find(({ name, target }) => name === wanted || target === wanted)?.target;
}

/** Reports a Service that also selects workloads which lack its ports. */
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

  // Workloads that share a port are meant to share the Service, as shards and canaries are.
  const extras = workloads.filter((each) => !hasPort(each) && !servers.includes(each));
  const serverBeside = (extra: IndexedObject): IndexedObject | undefined =>
    servers.find((each) => runSideBySide(search, [service, each, extra], selection));
  const [first, ...others] = extras.filter((each) => !each.object.isIdleHook && serverBeside(each));
  const server = first && serverBeside(first);
  if (first === undefined || server === undefined) return [];

  // Many headless Services only give each Pod a name, and nobody asks for all addresses.
  const getsTraffic = !service.object.isHeadless && targets.some(isNumber);
  const code = getsTraffic ? 'selects-extra-pods' : 'lists-extra-pods';
  const names = describeEntries([first, ...others], service.path, workloads.length === MAX_MATCHES);
  const message = `This Service also selects the Pods of ${names}. ${effectOn(service, targets)}`;
  const related = [first, server, ...others].map((each) => relatedTo(each));
  return [{ ...diagnostic(code, message, selection.anchor), related }];
}

function effectOn({ object }: IndexedObject, targets: readonly string[]): string {
  if (object.isHeadless) {
    return 'Its DNS name returns their addresses too, but they declare none of its ports.';
  }

  const number = targets.find(isNumber);
  return number === undefined
    ? `They have no port named ${targets.join(' or ')}, so kube-proxy skips them, but an ingress controller may answer 502, and kubectl logs and port-forward may pick them.`
    : `While ready, they get a share of its traffic, which fails unless they listen on port ${number}.`;
}
