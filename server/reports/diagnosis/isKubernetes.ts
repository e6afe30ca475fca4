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
const ACCOUNTS =
  /^system:(?:apiserver$|kube-|node:|serviceaccount:kube-system:(?:kube-.*|.*-(?:autoscaler|binder|cleaner|controller|garbage-collector|publisher|signer))$)/;
/** Distributions run the components with other users, but not with a workload's account. */
const WORKLOAD_ACCOUNTS = /^system:serviceaccount:(?!kube-system:|openshift-)/;
/** Subresources that kubelets and the scheduler write. */
const TARGETS = /^(?:nodes\/status|pods\/(?:status|binding)|serviceaccounts\/token)$/;

/** Who sent requests: a log has program and user, a sample the user, a scrape only the target. */
export interface RequestOrigin {
  readonly program?: string;
  readonly user?: string;
  /** What was requested, as `RESOURCE/SUBRESOURCE`. */
  readonly target?: string;
}

/** The program alone is no proof: a workload that reuses a component's code has its user agent. */
export function isKubernetes({ program, user, target = '' }: RequestOrigin): boolean {
  // Each controller has a known account, so another one in kube-system is an add-on's.
  if (
    program === 'kube-controller-manager' &&
    user?.startsWith('system:serviceaccount:kube-system:') === true
  )
    return ACCOUNTS.test(user);
  if (program !== undefined) return COMPONENTS.has(program) && !WORKLOAD_ACCOUNTS.test(user ?? '');
  return user === undefined ? TARGETS.test(target) : ACCOUNTS.test(user);
}
