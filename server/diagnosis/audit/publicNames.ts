/**
 * Names that are the same in every cluster, so they identify nobody. Only whole names count: anyone
 * can choose a name that starts with `system:` or `kube-`.
 */
import { qualifiedName } from '#common/cluster/groupResource';
import { fieldLabelsOf } from '#engine/kube/fields/fieldLabels';
import { BUILT_IN } from '#engine/kube/resources/resources';

export const words = (text: string): string[] => text.trim().split(/\s+/);

/** Upstream: the service accounts in `plugin/pkg/auth/authorizer/rbac/bootstrappolicy`. */
const CONTROLLERS = words(`
  attachdetach-controller bootstrap-signer certificate-controller clusterrole-aggregation-controller
  cronjob-controller daemon-set-controller deployment-controller disruption-controller
  endpoint-controller endpointslice-controller endpointslicemirroring-controller
  ephemeral-volume-controller expand-controller generic-garbage-collector horizontal-pod-autoscaler
  job-controller legacy-service-account-token-cleaner namespace-controller node-controller
  persistent-volume-binder pod-garbage-collector pv-protection-controller pvc-protection-controller
  replicaset-controller replication-controller resource-claim-controller resourcequota-controller
  root-ca-cert-publisher route-controller selinux-warning-controller service-account-controller
  service-cidrs-controller service-controller statefulset-controller token-cleaner
  ttl-after-finished-controller ttl-controller validatingadmissionpolicy-status-controller
  volumeattributesclass-protection-controller`);

/** The FlowSchemas and priority levels of a new cluster. Upstream: `pkg/apis/flowcontrol/bootstrap`. */
export const PUBLIC_FLOWS: ReadonlySet<string> = new Set(
  words(`
    catch-all endpoint-controller exempt global-default kube-controller-manager kube-scheduler
    kube-system-service-accounts leader-election node-high probes service-accounts system
    system-leader-election system-node-high system-nodes workload-high workload-leader-election
    workload-low`),
);

export const PUBLIC_USERS: ReadonlySet<string> = new Set([
  ...words(`
    system:anonymous system:apiserver system:kube-controller-manager system:kube-proxy
    system:kube-scheduler system:node:*`),
  ...[...CONTROLLERS, 'coredns', 'kube-dns', 'kube-proxy'].map(
    (name) => `system:serviceaccount:kube-system:${name}`,
  ),
]);

export const PUBLIC_PROGRAMS: ReadonlySet<string> = new Set(
  words(`
    cloud-controller-manager coredns kube-apiserver kube-controller-manager kube-proxy
    kube-scheduler kubeadm kubectl kubelet`),
);

export const PUBLIC_NAMESPACES: ReadonlySet<string> = new Set(
  words('default kube-node-lease kube-public kube-system'),
);

export const PUBLIC_LABEL_KEYS: ReadonlySet<string> = new Set(
  words(`
    app component controller-revision-hash controller-uid job-name k8s-app pod-template-hash tier
    app.kubernetes.io/component app.kubernetes.io/instance app.kubernetes.io/managed-by
    app.kubernetes.io/name app.kubernetes.io/part-of app.kubernetes.io/version
    apiserver.kubernetes.io/identity batch.kubernetes.io/controller-uid batch.kubernetes.io/job-name
    endpointslice.kubernetes.io/managed-by kubernetes.io/arch kubernetes.io/hostname
    kubernetes.io/metadata.name kubernetes.io/os kubernetes.io/service-name
    node-role.kubernetes.io/control-plane node.kubernetes.io/instance-type
    service.kubernetes.io/headless service.kubernetes.io/service-proxy-name
    statefulset.kubernetes.io/pod-name topology.kubernetes.io/region topology.kubernetes.io/zone`),
);

export const PUBLIC_RESOURCES: ReadonlySet<string> = new Set(BUILT_IN.map(qualifiedName));
export const PUBLIC_GROUPS: ReadonlySet<string> = new Set(BUILT_IN.map(({ group }) => group));
export const PUBLIC_KINDS: ReadonlySet<string> = new Set(BUILT_IN.map(({ kind }) => kind));
export const PUBLIC_FIELDS: ReadonlySet<string> = new Set(BUILT_IN.flatMap(fieldLabelsOf));
export const PUBLIC_MATCH_RULES: ReadonlySet<string> = new Set(['Exact', 'NotOlderThan']);

export const PUBLIC_VERBS: ReadonlySet<string> = new Set(
  words('connect create delete deletecollection get head list options patch post put update watch'),
);

/** Subresources, and the first parts of paths without a resource, that need no anonymizing. */
export const PUBLIC_SUBRESOURCES: ReadonlySet<string> = new Set(
  words(`
    approval attach binding ephemeralcontainers eviction exec finalize log portforward proxy resize
    scale status token api apis healthz livez metrics openapi readyz version`),
);
