/** Whether requests come from a part of the control plane or of a node. */

const COMPONENTS: ReadonlySet<string> = new Set([
  'cloud-controller-manager',
  'coredns',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-proxy',
  'kube-scheduler',
  'kubeadm',
  'kubelet',
]);
/** The users that Kubernetes' own components and controllers log in as. */
const COMPONENT_USERS =
  /^system:(?:apiserver$|kube-|node:|serviceaccount:kube-system:(?:kube-.*|.*-(?:autoscaler|binder|cleaner|controller|garbage-collector|publisher|signer))$)/;
/** Accounts that rule out a component. Any other user may be one: distributions choose their own. */
const WORKLOAD_ACCOUNTS = /^system:serviceaccount:(?!kube-system:|openshift-)/;
/** Subresources that kubelets and the scheduler write. */
const COMPONENT_TARGETS = /^(?:nodes\/status|pods\/(?:status|binding)|serviceaccounts\/token)$/;

/** Who sent requests: a log has program and user, a sample the user, a scrape only the target. */
export interface RequestOrigin {
  readonly program?: string;
  readonly user?: string;
  /** What was requested, as `RESOURCE/SUBRESOURCE`. */
  readonly target?: string;
}

/**
 * Whether a request comes from one of Kubernetes' own components. The program alone is no proof: a
 * workload that reuses a component's code has its user agent.
 */
export function isKubernetes({ program, user, target = '' }: RequestOrigin): boolean {
  const isInKubeSystem = user?.startsWith('system:serviceaccount:kube-system:') === true;

  // Each controller has a known account, so another one in kube-system is an add-on's.
  if (program === 'kube-controller-manager' && isInKubeSystem) return COMPONENT_USERS.test(user);
  if (program !== undefined) return COMPONENTS.has(program) && !WORKLOAD_ACCOUNTS.test(user ?? '');
  return user === undefined ? COMPONENT_TARGETS.test(target) : COMPONENT_USERS.test(user);
}
