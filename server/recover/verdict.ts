/** Decides whether a recovery is complete, and whether the user should create it. */
import { BUILT_IN } from '#engine/kube/resources/resources';
import type { Unsearched } from '#protocol/reports/history';
import type { EarlierDeletion, FoundObjects, ObjectName } from './found';
import type { RecoveryPlan } from './manifests/model';
import { JOBS, WORKLOADS } from './planRecovery';

/** Deleting one of these, or a custom resource, can delete a claim or a volume. */
const KINDS_WITH_DISKS: readonly string[] = [
  'Namespace',
  'PersistentVolume',
  'PersistentVolumeClaim',
  'CustomResourceDefinition',
  ...WORKLOADS,
  ...JOBS,
];

export type Verdict =
  | 'complete'
  /** Something may be missing that only the user can judge. The manifests can be created. */
  | 'needsCheck'
  /** Another claim or volume has one of the disks. No volume may be freed, and nothing created. */
  | 'diskTaken'
  /** There are no manifests, or something that belongs with them is missing. */
  | 'blocked';

export function judgeRecovery(search: Omit<FoundObjects, 'objects'>, plan: RecoveryPlan): Verdict {
  const { gaps, deletedEarlier, rivalVolumes, otherRoots, lostClaims = [] } = search;
  if (plan.manifests.length === 0 || plan.missing.length > 0 || gaps.length > 0) return 'blocked';
  if (search.takenDisks?.length) return 'diskTaken';

  const doubts = [
    ...deletedEarlier.filter(isMissed),
    ...rivalVolumes,
    ...otherRoots,
    ...lostClaims,
  ];
  const isDoubtful = doubts.length > 0 || lacksNeeded(search) || lacksConsent(search);
  return isDoubtful ? 'needsCheck' : 'complete';
}

/**
 * Whether the result needs old revisions that the user has not allowed us to read. They could show
 * that a PersistentVolumeClaim was deleted too, or that a Secret was created again.
 */
export function lacksConsent(search: Omit<FoundObjects, 'objects'>): boolean {
  const { unsearchedEarlier, otherDeletions, latestRevision, mayHaveNamesake } = search;
  const others = otherDeletions?.isCurrent === false ? otherDeletions.unsearched : undefined;

  // An object without volumes needs no other object, so it is enough to know the recent deletions.
  const isUnread = others?.upTo === String(latestRevision);
  const needsOthers = isUnread || mayOwnDisks(search) || mayHaveNamesake;
  const needed = needsOthers ? [unsearchedEarlier, others] : [unsearchedEarlier];
  return needed.some((each) => each?.reason === 'notConfirmed');
}

/** False only if the user named a built-in kind that owns no claims. */
export function mayOwnDisks({ named }: Pick<FoundObjects, 'named'>): boolean {
  const kind = named && builtInKindOf(named);
  return kind === undefined || KINDS_WITH_DISKS.includes(kind);
}

/** The search that the user must allow before we can print anything. */
export function missingConsent(recovery: {
  readonly plan: RecoveryPlan;
  readonly search: Pick<FoundObjects, 'gaps'>;
}): Unsearched | undefined {
  const { gaps } = recovery.search;
  const unsearched = gaps.find((gap) => gap.kind === 'unsearched')?.unsearched;
  const isEmpty = recovery.plan.entries.length === 0;
  return isEmpty && unsearched?.reason === 'notConfirmed' ? unsearched : undefined;
}

/** Whether the namespace of one named object has also lost a claim, or something that its Pods use. */
export const lacksNeeded = ({ otherDeletions }: Pick<FoundObjects, 'otherDeletions'>): boolean =>
  otherDeletions?.objects.some(({ isNeeded }) => isNeeded) ?? false;

/** Whether a deleted object is a claim or a workload, and so probably wanted. Secrets and Jobs go all the time. */
export function isMissed(deletion: EarlierDeletion): boolean {
  if (deletion.isReplaced && !holdsData(deletion)) return false;

  const kind = builtInKindOf(deletion) ?? '';
  return ['PersistentVolumeClaim', ...WORKLOADS, 'CronJob'].includes(kind);
}

export const existsAt = (deletion: EarlierDeletion, revision: number): boolean =>
  deletion.createRevision <= revision && revision <= deletion.revision;

/** Whether a new object of this name lacks the old one's data, even if its content is the same. */
export const holdsData = (object: ObjectName): boolean =>
  ['PersistentVolumeClaim', 'Namespace'].includes(builtInKindOf(object) ?? '');

/** Whether the source is a snapshot in which the namespace still exists. It may have grown since. */
export function isBackupFromBefore(recovery: {
  readonly backupTime?: string | undefined;
  readonly search: Pick<FoundObjects, 'deletedNamespaces'>;
}): boolean {
  return recovery.backupTime !== undefined && recovery.search.deletedNamespaces.length === 0;
}

/** The object's kind, such as `Deployment`. Undefined for a custom resource. */
export function builtInKindOf({
  group,
  resource,
}: Pick<ObjectName, 'group' | 'resource'>): string | undefined {
  return BUILT_IN.find((each) => each.group === group && each.resource === resource)?.kind;
}
