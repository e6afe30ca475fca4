/**
 * The labels that Kubernetes defines for Nodes and namespaces, with their values where those are fixed.
 *
 * Upstream: `k8s.io/api/core/v1/well_known_labels.go`, `k8s.io/pod-security-admission/api/constants.go`,
 * kubeadm's `LabelNodeRoleControlPlane`, and `KUBE_SUPPORTED_NODE_PLATFORMS`.
 */
import type { ManifestCompletionContext } from '../manifest/completion';
import { NAMESPACE_NAME_LABEL } from '../manifest/roles';

type Labels = readonly (readonly [key: string, ...values: string[]])[];

const SYSTEMS = ['linux', 'windows'];
const ARCHITECTURES = ['amd64', 'arm64', 'ppc64le', 's390x'];
const SECURITY_LEVELS = ['privileged', 'baseline', 'restricted'];

const HOSTNAME = 'kubernetes.io/hostname';
const ZONE = 'topology.kubernetes.io/zone';

const NODE_LABELS: Labels = [
  ['kubernetes.io/os', ...SYSTEMS],
  ['kubernetes.io/arch', ...ARCHITECTURES],
  [HOSTNAME],
  ['node-role.kubernetes.io/control-plane', ''],
  [ZONE],
  ['topology.kubernetes.io/region'],
  ['node.kubernetes.io/instance-type'],
  ['node.kubernetes.io/windows-build'],
  ['node-role.kubernetes.io/master', ''],
  ['beta.kubernetes.io/os', ...SYSTEMS],
  ['beta.kubernetes.io/arch', ...ARCHITECTURES],
  ['beta.kubernetes.io/instance-type'],
  ['failure-domain.beta.kubernetes.io/zone'],
  ['failure-domain.beta.kubernetes.io/region'],
];

const NAMESPACE_LABELS: Labels = [
  [NAMESPACE_NAME_LABEL, 'kube-system', 'default', 'kube-public', 'kube-node-lease'],
  ['pod-security.kubernetes.io/enforce', ...SECURITY_LEVELS],
  ['pod-security.kubernetes.io/audit', ...SECURITY_LEVELS],
  ['pod-security.kubernetes.io/warn', ...SECURITY_LEVELS],
];

/** The keys, or the values of the key at the cursor. The likeliest first. */
export function standardLabels({ target, kind, key }: ManifestCompletionContext): string[] {
  if (target.resource !== 'nodes' && target.resource !== 'namespaces') return [];
  const labels = target.resource === 'nodes' ? NODE_LABELS : NAMESPACE_LABELS;
  if (kind === 'labelKey') return labels.map(([name]) => name);
  return labels.find(([name]) => name === key)?.slice(1) ?? [];
}

/** The standard keys that fit the field better than any that other selectors use. */
export function likeliestKeys({ field }: ManifestCompletionContext): string[] {
  if (!field?.endsWith('.topologyKey'))
    return field?.endsWith('nodeAffinity.required') ? [HOSTNAME, ZONE] : [];
  return field.includes('topologySpread') ? [ZONE, HOSTNAME] : [HOSTNAME, ZONE];
}
