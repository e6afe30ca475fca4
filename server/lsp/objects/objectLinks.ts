/** Works out the queries that an object leads to: its Pods, claims, contents, Events and owner. */
import { qualifiedName } from '#common/cluster/groupResource';
import { cellText } from '#common/text/escape';
import { EVERY_KIND } from '#common/text/keyPrefix';
import type { JsonObject, JsonValue } from '#engine/kube/decode/jsonValue';
import { BUILT_IN } from '#engine/kube/resources/resources';
import { escapeFieldValue } from '#engine/kube/selectors/index';
import { apiGroup } from '#selectors/language/manifest/fields/selectorFields';
import { listAt, textAt, valueAt } from '#engine/lists/targets/jsonFields';
import { defaultQuery, type Link, type ListQuery, type ObjectLinks } from '#protocol/model';
import { findPodRule, selectedPods } from './selectedPods';

interface Reference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

const linkTo = (query: Partial<ListQuery>): Link => ({ query: { ...defaultQuery, ...query } });

const field = (path: string, value: string): string => `${path}=${escapeFieldValue(value)}`;

const describe = ({ kind, name }: Reference): string => cellText(`${kind} ${name}`);

const isNode = (apiVersion: string, kind: string): boolean =>
  apiVersion === 'v1' && kind === 'Node';

const isCronJob = (apiVersion: string, kind: string): boolean =>
  apiVersion.startsWith('batch/') && kind === 'CronJob';

/** Whether objects of this kind can link to their Pods: Nodes, CronJobs, and kinds with a selector for Pods. */
export function leadsToPods(group: string, kind: string): boolean {
  const apiVersion = group === '' ? 'v1' : `${group}/v1`;
  return (
    isNode(apiVersion, kind) ||
    isCronJob(apiVersion, kind) ||
    findPodRule(apiVersion, kind) !== undefined
  );
}

/** `allKinds` is the prefix that lists every kind of the source. */
export function objectLinks(object: JsonObject, allKinds = EVERY_KIND): ObjectLinks {
  const self = {
    ...readReference(valueAt(object, 'metadata')),
    apiVersion: textAt(object, 'apiVersion'),
    kind: textAt(object, 'kind'),
  };
  if (self.kind === '' || self.name === '') return {};

  const group = apiGroup(self.apiVersion);
  if (self.kind === 'Event' && ['core', 'events.k8s.io'].includes(group)) {
    const subject = valueAt(object, 'involvedObject') ?? valueAt(object, 'regarding');
    return { object: referenceLink(readReference(subject), 'This Event names no object.') };
  }

  const pods = podsLink(object, self);

  // If a quota or a webhook refuses a Deployment's Pods, only its ReplicaSet has the Event.
  const hasReplicaSets = self.kind === 'Deployment' && pods && 'query' in pods;
  const claims = claimsLink(object, self, pods);
  const isNamespace = self.apiVersion === 'v1' && self.kind === 'Namespace';
  return {
    ...(pods && { pods }),
    ...(claims && { claims }),
    ...(hasReplicaSets && { replicaSets: linkTo({ ...pods.query, resource: 'replicasets.apps' }) }),
    ...(isNamespace && { contents: linkTo({ resource: allKinds, namespace: self.name }) }),
    events: eventsLink(self),
    owner: ownerLink(object, self),
  };
}

function readReference(value: JsonValue | undefined): Reference {
  return {
    apiVersion: textAt(value, 'apiVersion'),
    kind: textAt(value, 'kind'),
    namespace: textAt(value, 'namespace'),
    name: textAt(value, 'name'),
  };
}

function podsLink(object: JsonObject, self: Reference): Link | undefined {
  if (isNode(self.apiVersion, self.kind)) {
    return linkTo({ resource: 'pods', fieldSelector: field('spec.nodeName', self.name) });
  }

  // A CronJob has no selector. Only its Jobs lead to its Pods.
  if (isCronJob(self.apiVersion, self.kind)) return { needsJobs: true };

  const rule = findPodRule(self.apiVersion, self.kind);
  if (!rule) return undefined;

  const pods = selectedPods(object, rule);
  if (pods === 'none') {
    return { whyNot: `${describe(self)} selects no Pods: its selector is missing or empty.` };
  }

  if (pods === 'unlistable') {
    return { whyNot: `No single list returns the Pods of ${describe(self)}. Open it to see why.` };
  }

  return linkTo({ resource: 'pods', ...pods });
}

function claimsLink(object: JsonObject, self: Reference, pods: Link | undefined): Link | undefined {
  if (self.kind !== 'StatefulSet' || !pods || !('query' in pods)) return undefined;

  if (listAt(object, 'spec', 'volumeClaimTemplates').length === 0) {
    return { whyNot: `${describe(self)} has no volumeClaimTemplates.` };
  }

  // The controller copies only the selector's `matchLabels` to each claim.
  if (listAt(object, 'spec', 'selector', 'matchExpressions').length > 0) {
    return { whyNot: `The selector of ${describe(self)} does not fit its PVCs.` };
  }

  return linkTo({ ...pods.query, resource: 'persistentvolumeclaims' });
}

/**
 * The link that lists an object's Events. Leaves out the UID: the kubelet's Events have another one
 * for a Node and for a static Pod.
 */
function eventsLink({ kind, namespace, name }: Reference): Link {
  const fields = [field('involvedObject.kind', kind), field('involvedObject.name', name)];
  return linkTo({ resource: 'events', namespace, fieldSelector: fields.join(',') });
}

function ownerLink(object: JsonObject, self: Reference): Link {
  const owners = listAt(object, 'metadata', 'ownerReferences');
  const owner = owners.find((each) => valueAt(each, 'controller') === true) ?? owners[0];
  const reference = { ...readReference(owner), namespace: self.namespace };
  return referenceLink(reference, `${describe(self)} has no owner.`);
}

function referenceLink({ apiVersion, kind, namespace, name }: Reference, whyNot: string): Link {
  if (kind === '' || name === '') return { whyNot };

  const group = apiVersion.includes('/') ? apiGroup(apiVersion) : '';

  // Some Events name no version, and the kinds of `extensions` have moved to other groups.
  const isAnyGroup = apiVersion === '' || group === 'extensions';
  const builtIn = BUILT_IN.find(
    (each) => each.kind === kind && (isAnyGroup || each.group === group),
  );
  return linkTo({
    // A list also finds a custom resource by its singular.
    resource: qualifiedName(builtIn ?? { group, resource: kind.toLowerCase() }),
    namespace: builtIn?.namespaced === false ? '' : namespace,
    fieldSelector: field('metadata.name', name),
  });
}
