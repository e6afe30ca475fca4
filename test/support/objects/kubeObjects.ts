/** Small objects for a cluster. */
type Labels = Record<string, string>;

export interface KubeJson {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { name: string; namespace?: string; [field: string]: unknown };
  readonly [field: string]: unknown;
}

/** An object in the namespace `shop`, unless `metadata` names another. */
export const object = (
  type: string,
  name: string,
  spec?: object,
  metadata: object = {},
): KubeJson => {
  const [apiVersion = '', kind = ''] = type.split(' ');
  return { apiVersion, kind, metadata: { name, namespace: 'shop', ...metadata }, spec };
};

export const namespace = (name: string, labels: Labels = {}): KubeJson => ({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name, labels },
});

export const deployment = (name: string, selector: Labels, more: Labels = {}, metadata = {}) =>
  object(
    'apps/v1 Deployment',
    name,
    {
      selector: { matchLabels: selector },
      template: {
        metadata: { labels: { ...selector, ...more } },
        spec: { containers: [{ name: 'main', image: 'none', ports: [{ containerPort: 80 }] }] },
      },
    },
    metadata,
  );

export const service = (name: string, selector: Labels, metadata = {}) =>
  object('v1 Service', name, { selector, ports: [{ port: 80 }] }, metadata);

export const budget = (name: string, matchLabels: Labels) =>
  object('policy/v1 PodDisruptionBudget', name, { minAvailable: 1, selector: { matchLabels } });

export const policy = (name: string, matchLabels: Labels) =>
  object('networking.k8s.io/v1 NetworkPolicy', name, { podSelector: { matchLabels } });

/** A Deployment whose Pods must run beside Pods with these labels. */
export function needing(name: string, matchLabels: Labels, more: object = {}): KubeJson {
  const term = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels }, ...more };
  const affinity = { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
  const spec = { affinity, containers: [{ name: 'main', image: 'none' }] };
  return object('apps/v1 Deployment', name, {
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels: { app: name } }, spec },
  });
}

/** `owner` is such as `Cluster/db`. A Deployment owns its Pods through a ReplicaSet. */
export function pod(name: string, labels: Labels, owner?: string): KubeJson {
  const [kind, ownerName] = owner?.split('/') ?? [];
  const isDeployment = kind === 'Deployment';
  const direct = isDeployment
    ? { kind: 'ReplicaSet', name: `${ownerName}-5d9c` }
    : { kind, name: ownerName };
  return object('v1 Pod', name, undefined, {
    uid: name,
    labels: { ...labels, ...(isDeployment && { 'pod-template-hash': '5d9c' }) },
    ...(owner && { ownerReferences: [{ ...direct, controller: true }] }),
  });
}

/** The object as `kubectl apply` leaves it. */
export function applied(each: KubeJson): KubeJson {
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify(each) };
  return { ...each, metadata: { ...each.metadata, annotations } };
}
