/** How a manifest differs from the stored object, and the words for it. */

/** What a manifest lost or gained, besides its status and the server's metadata, which all lose. */
export type Change = keyof typeof CHANGE_TEXTS;

/** In the order in which the summary lists them. */
export const CHANGE_TEXTS = {
  retained: 'Reclaim policy set to Retain',
  unbound: 'Old binding removed, so that PVC and volume bind again',
  claimsRetained: 'whenScaled set to Retain, so that fewer replicas delete no PVC',
  suspended: 'Suspended until you set spec.suspend to false',
  selectorRemoved: 'Generated selector and labels removed',
  queueRemoved: "Kueue's queue label removed",
  clusterIpRemoved: 'Gets a new cluster IP',
  tokenRemoved: 'Old service account token removed',
  unscheduled: 'Assigned node, computed priority and debug containers removed',
  expressionsRemoved: 'Expressions from matchLabelKeys and mismatchLabelKeys removed',
  ownersRemoved: 'Owner references removed',
  lastAppliedRemoved: 'Last applied configuration removed',
} as const;

/** A cluster IP or a node that the object's author chose, or may have chosen. */
export interface ChosenValue {
  readonly field: 'clusterIP' | 'nodeName';
  /** The two addresses of a dual-stack Service have a comma between them. */
  readonly value: string;
  /** False if no `managedFields` show who chose it. The manifest then lacks it. */
  readonly isKept: boolean;
}

/**
 * Tells the user that a clusterIP or nodeName was kept or dropped, and what to do. `object` is a name
 * such as `service/web`. The caller escapes the text.
 */
export function describeChosenValue({ field, value, isKept }: ChosenValue, object: string): string {
  if (!isKept) {
    return `${object} had the ${field} ${value}. If you chose it yourself, set spec.${field} again.`;
  }

  return field === 'nodeName'
    ? `${object} keeps its nodeName ${value}. That Node must exist. For any other Node, remove spec.nodeName.`
    : `${object} keeps its clusterIP ${value}. If the cluster refuses it, remove spec.clusterIP and spec.clusterIPs.`;
}
