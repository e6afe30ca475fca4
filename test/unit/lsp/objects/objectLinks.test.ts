import { describe, expect, it } from 'vitest';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { leadsToPods, objectLinks } from '#lsp/objects/objectLinks';
import type { LinkName } from '#protocol/messages/links';
import { selectionText } from '#protocol/wording/queryText';

/** `type` is the version and the kind. Returns the query, or why there is none. */
function link(name: LinkName, type: string, rest: JsonObject): string | undefined {
  const [apiVersion = '', kind = ''] = type.split(' ');
  const metadata = { name: 'a', namespace: 'shop' };
  const found = objectLinks({ apiVersion, kind, metadata, ...rest })[name];
  return (
    found && ('query' in found ? selectionText(found.query) : (found as { whyNot: string }).whyNot)
  );
}

const matchLabels = { app: 'a' };
const selector = { matchLabels };
const OWN = 'pods -n shop -l app=a';
const BUDGET = 'policy/v1 PodDisruptionBudget';
const MONITOR = 'monitoring.coreos.com/v1 PodMonitor';
const ISTIO = 'security.istio.io/v1 AuthorizationPolicy';
const CILIUM = 'cilium.io/v2 CiliumNetworkPolicy';

describe('Show Pods', () => {
  it.each<[string, JsonObject, string | undefined]>([
    ['apps/v1 StatefulSet', { selector }, OWN],
    ['batch/v1 Job', { selector }, OWN],
    ['v1 Service', { selector: matchLabels }, OWN],
    ['argoproj.io/v1alpha1 Rollout', { selector }, OWN],
    [
      'apps/v1 Deployment',
      { selector: { matchExpressions: [{ key: 'tier', operator: 'In', values: ['a', 'b'] }] } },
      'pods -n shop -l tier in (a,b)',
    ],
    [BUDGET, { selector: {} }, 'pods -n shop'],
    ['networking.k8s.io/v1 NetworkPolicy', { podSelector: {} }, 'pods -n shop'],
    ['v1 Node', {}, 'pods --field-selector spec.nodeName=a'],
    [MONITOR, { selector, namespaceSelector: { any: true } }, 'pods -l app=a'],
    [MONITOR, { selector, namespaceSelector: { matchNames: ['b'] } }, 'pods -n b -l app=a'],
    [ISTIO, { selector }, OWN],
    [CILIUM, { endpointSelector: selector }, OWN],
    ['networking.istio.io/v1 Gateway', { selector: matchLabels }, 'pods -l app=a'],
    ['example.com/v1 CronJob', {}, undefined],
    ['v1 Pod', {}, undefined],
    ['serving.knative.dev/v1 Service', { selector: matchLabels }, undefined],
  ])('follows the selector of %s %j', (type, spec, expected) => {
    expect(link('pods', type, { spec })).toBe(expected);
  });

  it.each<[string, JsonObject]>([
    ['v1 Service', {}],
    ['v1 Service', { selector: {} }],
    [BUDGET, {}],
    ['policy/v1beta1 PodDisruptionBudget', { selector: {} }],
    ['apps/v1 Deployment', { selector: {} }],
  ])('lists nothing for %s %j', (type, spec) => {
    expect(link('pods', type, { spec })).toContain('selects no Pods');
  });

  it.each<[string, JsonObject]>([
    [BUDGET, { selector: { matchExpressions: [{ key: 'a', operator: 'Near' }] } }],
    [MONITOR, { selector, namespaceSelector: { matchNames: ['b', 'c'] } }],
    [CILIUM, { nodeSelector: selector }],
    [ISTIO, { targetRefs: [{ kind: 'Gateway', name: 'edge' }] }],
    [CILIUM, { endpointSelector: { matchLabels: { 'io.kubernetes.pod.namespace': 'shop' } } }],
  ])('does not guess the Pods of %s %j', (type, spec) => {
    expect(link('pods', type, { spec })).toContain('No single list');
  });

  it("looks in all namespaces for a policy in Istio's root namespace", () => {
    const metadata = { name: 'a', namespace: 'istio-system' };
    expect(link('pods', ISTIO, { metadata, spec: { selector } })).toBe('pods -l app=a');
  });
});

it('leads from a Deployment to its ReplicaSets', () => {
  const rest = { spec: { selector } };
  expect(link('replicaSets', 'apps/v1 Deployment', rest)).toBe('replicasets.apps -n shop -l app=a');
  expect(link('replicaSets', 'apps/v1 DaemonSet', rest)).toBeUndefined();
});

it('looks for the Events of a cluster-wide object in all namespaces, and escapes its name', () => {
  const metadata = { name: 'a,b=c' };
  expect(link('events', 'rbac.authorization.k8s.io/v1 ClusterRole', { metadata })).toBe(
    String.raw`events --field-selector involvedObject.kind=ClusterRole,involvedObject.name=a\,b\=c`,
  );
});

describe('Show owner', () => {
  const owner = (...ownerReferences: JsonObject[]) =>
    link('owner', 'v1 Pod', { metadata: { name: 'a', namespace: 'shop', ownerReferences } });
  const node = { apiVersion: 'v1', kind: 'Node', name: 'n' };

  it('prefers the controller', () => {
    expect(owner(node, { apiVersion: 'batch/v1', kind: 'Job', name: 'j', controller: true })).toBe(
      'jobs.batch -n shop --field-selector metadata.name=j',
    );
  });

  it('drops the namespace for a cluster-wide owner', () => {
    expect(owner(node)).toBe('nodes --field-selector metadata.name=n');
  });

  it('tells a custom kind from the built-in one of the same name', () => {
    expect(owner({ apiVersion: 'example.com/v1', kind: 'Job', name: 'j' })).toMatch(
      /^job\.example\.com /,
    );
  });

  it('finds a kind that has left the group extensions', () => {
    expect(owner({ apiVersion: 'extensions/v1beta1', kind: 'DaemonSet', name: 'd' })).toMatch(
      /^daemonsets\.apps /,
    );
  });

  it('says that there is none', () => {
    expect(owner()).toBe('Pod a has no owner.');
  });
});

it.each([
  ['v1 Event', 'involvedObject'],
  ['events.k8s.io/v1 Event', 'regarding'],
])('leads from %s to its object', (type, field) => {
  const subject = { kind: 'Pod', namespace: 'web', name: 'p' };
  expect(link('object', type, { [field]: subject })).toBe(
    'pods -n web --field-selector metadata.name=p',
  );
  expect(link('object', type, {})).toBe('This Event names no object.');
});

it('leads from a CronJob to Pods only through its Jobs', () => {
  const { pods } = objectLinks({
    apiVersion: 'batch/v1',
    kind: 'CronJob',
    metadata: { name: 'a' },
  });
  expect(pods).toEqual({ needsJobs: true });
  expect(leadsToPods('batch', 'CronJob')).toBe(true);
});

it('leads from a StatefulSet to the claims of its templates', () => {
  const claims = (spec: JsonObject, kind = 'StatefulSet') =>
    link('claims', `apps/v1 ${kind}`, { spec });
  const volumeClaimTemplates = [{}];
  const matchExpressions = [{ key: 'tier', operator: 'Exists' }];
  expect(claims({ selector, volumeClaimTemplates })).toBe(
    'persistentvolumeclaims -n shop -l app=a',
  );
  expect(claims({ selector })).toBe('StatefulSet a has no volumeClaimTemplates.');
  expect(claims({ selector: { matchExpressions }, volumeClaimTemplates })).toMatch(/does not fit/);
  expect(claims({ selector }, 'Deployment')).toBeUndefined();
});

it('links only a Namespace to all its kinds, below the storage root', () => {
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'a' } };
  expect(objectLinks(namespace, '/kubernetes.io/').contents).toMatchObject({
    query: { resource: '/kubernetes.io/', namespace: 'a' },
  });
  expect(objectLinks(namespace).contents).toMatchObject({ query: { resource: '/registry/' } });
  expect(link('contents', 'a.example/v1 Namespace', {})).toBeUndefined();
  expect(link('contents', 'v1 Pod', {})).toBeUndefined();
});
