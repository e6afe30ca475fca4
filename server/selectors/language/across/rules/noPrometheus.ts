/** Reports a monitor or rule that no Prometheus selects, by the rules of prometheus-operator. */
import { diagnostic, type Diagnostic } from '../../diagnostics';
import { NAMESPACE_NAME_LABEL } from '../../manifest/summaries/roles';
import { MONITORED_KINDS, type ServerSelector } from '../../manifest/summaries/summarizeMonitoring';
import { wantedValues, type ObjectSummary } from '../../manifest/summaries/summary';
import type { SelectorRequirement } from '../../model';
import type { IndexedObject } from '../objectIndex';
import { describeEntry, fileOf, isAnyNamespace, relatedTo, storedName } from '../places';
import { costOf, Distance, isMet, mayBeMet, some, type Search } from '../search';

/** Why one server does not select the object. */
interface Miss {
  readonly server: IndexedObject;
  /** Undefined if the server has no selector for this kind. */
  readonly unmet: readonly SelectorRequirement[] | undefined;
  readonly isOutside: boolean;
}

export function checkMonitored(search: Search, owner: IndexedObject): Diagnostic[] {
  const { object } = owner;
  const monitored = object.monitoring?.monitored;
  if (monitored === undefined) return [];

  const misses = search
    .applied(search.index.get('servers'))
    .filter((server) => server.object.monitoring?.selects?.has(object.kind))
    .map((server) => findMiss(search, owner, server));

  // One server that may select the object is enough.
  if (!misses.every((miss) => miss !== undefined)) return [];

  // A server without a name, or in files that are not applied with this one, may be an example.
  const counts = ({ server }: Miss): boolean =>
    server.object.name !== undefined &&
    ([object, server.object].some(storedName) || search.distance(server) < Distance.far);
  const [nearest] = misses.filter(counts).sort((a, b) => differences(a) - differences(b));
  if (nearest === undefined || mayHaveOtherReader(search, [object, nearest.server.object])) {
    return [];
  }

  const { server } = nearest;
  const message = `No ${server.object.kind} here selects this ${object.kind}. ${describeEntry(server, fileOf(owner))} ${describeMiss(nearest, object)}.`;
  const omission = {
    isNamespace: misses.some((miss) => miss.isOutside),
    patchedKeys: misses.flatMap(({ unmet = [] }) => unmet.map(({ key }) => key)),
  };
  const found = diagnostic('no-prometheus', message, monitored.span);
  return [{ ...found, omission, related: [relatedTo(server, 'Selectors')] }];
}

/** Scores how far a server is from selecting the object. One without a selector for the kind is the farthest. */
const differences = ({ unmet, isOutside }: Miss): number =>
  (unmet?.length ?? Number.MAX_SAFE_INTEGER) + Number(isOutside);

/** Helm, Argo CD and Flux add these labels to all that they apply. */
const TOOL_LABEL = /^(?:app\.kubernetes\.io\/(?:instance|managed-by)$|argocd\.|\w+\.toolkit\.)/;

/** Finds why a Prometheus server does not select the object. Undefined if it may select it. */
function findMiss(search: Search, owner: IndexedObject, server: IndexedObject): Miss | undefined {
  const { kind, ownLabels: labels = new Map<string, string>(), stored } = owner.object;
  const selectors = server.object.monitoring?.selects?.get(kind);
  if (selectors === undefined || search.index.overlays.maySilence('no-prometheus', server.path)) {
    return undefined;
  }

  if (selectors.labels === 'missing') return { server, unmet: undefined, isOutside: false };

  const wanted = selectors.labels === 'unknown' ? [] : selectors.labels;
  search.count(costOf(wanted));

  // A file may get more labels when it is applied. A stored object already has all of them.
  const mayGet = ({ key }: SelectorRequirement): boolean =>
    !stored && ((TOOL_LABEL.test(key) && !labels.has(key)) || mayBeAdded(search, owner, key));
  const unmet = wanted.filter((each) => !isMet(each, { labels }) && !mayGet(each));
  const isOutside = !mayLookIn(search, owner, server, selectors.namespaces);
  return unmet.length > 0 || isOutside ? { server, unmet, isOutside } : undefined;
}

const mayBeAdded = ({ index }: Search, { path }: IndexedObject, key: string): boolean =>
  index.get('adds', key).size > 0 || index.overlays.mayRelabel(path, key);

function mayLookIn(
  search: Search,
  { object: { namespace, stored, writtenIn } }: IndexedObject,
  server: IndexedObject,
  selector: ServerSelector,
): boolean {
  const { index } = search;
  const isMoved = index.overlays.isMoved(search.path) || (!stored && index.get('moves').size > 0);
  if (namespace === undefined || selector === 'unknown' || isMoved) return true;
  if (selector === 'missing') return search.mayShareNamespace(namespace, server);

  const labels = new Map([[NAMESPACE_NAME_LABEL, namespace]]);
  const named = index.get('namespaces', 'label', `${NAMESPACE_NAME_LABEL}=${namespace}`);
  const candidates = search.applied(writtenIn ? index.get('namespaces', 'all') : named);
  const known = candidates.filter(({ object }) => object.name === namespace);
  const isPatched = known.some(({ path }) => index.overlays.maySilence('no-prometheus', path));
  return selector.every((each) => {
    if (each.key === NAMESPACE_NAME_LABEL) return isMet(each, { labels });

    const mayMeet = (entry: IndexedObject): boolean =>
      mayBeMet(each, entry.object) || mayBeAdded(search, entry, each.key);
    return known.length === 0 || isPatched || known.some(mayMeet);
  });
}

/** In files, these may install a Prometheus that no file describes. */
const INSTALLERS = ['HelmRelease', 'HelmChart', 'Application', 'ApplicationSet', 'MonitoringStack'];
const OTHER_READERS = [
  'VMAgent',
  'VMAlert',
  'OpenTelemetryCollector',
  'TargetAllocator',
  'GrafanaAgent',
  'Alloy',
];
const READER_APPS = ['alloy', 'alloy-metrics', 'grafana-agent', 'victoria-metrics-operator'];

function mayHaveOtherReader(search: Search, compared: readonly ObjectSummary[]): boolean {
  const { index } = search;
  const runs = (name: string): boolean =>
    index.get('pods', 'label', `app.kubernetes.io/name=${name}`).size > 0 ||
    index.get('pods', 'named', name).size > 0;
  const ofKinds = (kinds: string[]) => search.scan([kinds.map((kind) => index.get('kind', kind))]);
  if (some(ofKinds(OTHER_READERS)) || READER_APPS.some(runs)) return true;

  // A cluster shows which servers were installed.
  if (compared.some(({ stored }) => stored)) return false;

  const isHidden = (entry: IndexedObject): boolean =>
    entry.object.role === 'unread' || index.overlays.at(entry.path)?.hasCharts === true;
  return (
    some(ofKinds(INSTALLERS), ({ object }) => object.stored === undefined) ||
    some(search.scan([search.near('unread')]), isHidden) ||
    some(search.scan([search.near('operator')]), isHidden)
  );
}

function describeMiss({ server, unmet, isOutside }: Miss, object: ObjectSummary): string {
  const field = MONITORED_KINDS.get(object.kind) ?? '';
  if (unmet === undefined) return `has no ${field}Selector, and so selects none`;

  const parts = [];
  if (unmet.length > 0) {
    parts.push(`asks for ${unmet.map((each) => describeUnmet(each, object)).join(' and ')}`);
  }

  const isMissing = server.object.monitoring?.selects?.get(object.kind)?.namespaces === 'missing';
  const why = isMissing ? 'it has no' : 'see its';
  const { namespace = '' } = object;
  const place = isAnyNamespace(namespace, object)
    ? "release's namespace"
    : `namespace ${namespace}`;
  if (isOutside) parts.push(`skips the ${place}: ${why} ${field}NamespaceSelector`);
  return parts.join(', and ');
}

function describeUnmet(requirement: SelectorRequirement, { ownLabels }: ObjectSummary): string {
  const { key, operator } = requirement;
  const own = ownLabels?.get(key);
  const wanted = wantedValues(requirement).map((value) => `${key}=${value}`);
  if (own === undefined) return operator === 'exists' ? `a label ${key}` : wanted.join(' or ');

  return wanted.length > 0
    ? `${wanted.join(' or ')} instead of ${key}=${own}`
    : `objects without ${key}=${own}`;
}
