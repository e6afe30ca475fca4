/** What the user asks to recover, and the stored states that answer it. */
import type { PrefixCut } from '#common/text/prefixCut';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import type { Deletion } from '#engine/sources/deletionTally';
import type { HistoryCost, Unsearched } from '#protocol/reports/history';

export interface RecoveryQuery {
  /** As typed. Missing for a whole namespace, which `namespace` with a name also asks for. */
  readonly resource?: string | undefined;
  readonly name?: string | undefined;
  readonly namespace: string;
  /** Take this revision for the latest one. */
  readonly revision?: bigint | undefined;
}

export interface ObjectName {
  readonly group: string;
  /** The plural, without the group. */
  readonly resource: string;
  readonly namespace: string;
  readonly name: string;
}

export interface FoundObject extends ObjectName {
  /** For an unreadable custom resource, `kind` is the name of its resource. */
  readonly kind: string;
  readonly isCustom: boolean;
  /** The user named the object, its resource or its namespace, or another object needs it. */
  readonly reason: 'object' | 'resource' | 'namespace' | 'brought';
  /** In the named or current version, and not masked. Undefined if it cannot be read whole. */
  readonly value: JsonObject | undefined;
  readonly unreadable?: 'encrypted' | 'damaged' | 'undecoded' | 'unconverted';
  /** True for all that `get` would mask. */
  readonly isSecret: boolean;
  /** A revision at which the object had this state. */
  readonly revision: number;
}

export interface EarlierDeletion extends ObjectName {
  /** The last revision before its deletion began. */
  readonly revision: number;
  readonly createRevision: number;
  /** One of the found objects has the same name, but other content or data. */
  readonly isReplaced: boolean;
  /** It was deleted before the recovered namespace was made. */
  readonly isOfEarlierNamespace: boolean;
  /** The volume of a claim. Empty if it was not bound, and for other objects. */
  readonly volume?: string | undefined;
}

/** What the namespace of one named object has lost besides. */
export interface OtherDeletions {
  /** Newest first. `isNeeded` marks a claim, and what the named object's Pods refer to. */
  readonly objects: readonly (EarlierDeletion & { readonly isNeeded: boolean })[];
  /** Set if `objects` may lack some. */
  readonly unsearched?: Unsearched | undefined;
  /** The named object is printed as it is now, so it was not lost with the others. */
  readonly isCurrent: boolean;
}

/** A volume that is not among the objects, and names or was bound to a claim that is. */
export interface RivalVolume {
  readonly name: string;
  readonly claim: ObjectName;
  /** The volume of the found claim. Empty if that is not bound. */
  readonly claimVolume: string;
  /** At the source's latest revision, such as `Released`. Undefined if the volume is deleted. */
  readonly phase: string | undefined;
}

/** At the source's latest revision, another claim or volume has the disk of a found volume. */
export interface TakenDisk {
  readonly volume: string;
  /** The volume that has the disk now. It may be the found one. */
  readonly holder: string;
  /** The holder's claim, if it has one. */
  readonly claim?: ObjectName | undefined;
}

/** Another storage root with keys of the namespace, as on OpenShift. */
export interface OtherRoot {
  /** As `--root` takes it. */
  readonly root: string;
  /** The paths below the root, such as `routes`. Untrusted text. */
  readonly resources: readonly string[];
}

/** One of several objects that had the name which the user gave. */
export interface Namesake {
  /** The last revision before its deletion began, or else the latest. */
  readonly revision: number;
  /** In ms since 1970. */
  readonly createdAt: number | undefined;
  readonly isDeleted: boolean;
  readonly isSecret: boolean;
}

/** The named object, which exists at the source's latest revision. */
export interface NotDeleted extends DatedObject {
  /** The source's history may still have an earlier object of this name. */
  readonly mayHaveEarlier: boolean;
}

/** A found object that is still being deleted at the source's latest revision. */
export interface HeldObject extends ObjectName {
  readonly uid: string;
  readonly deletion: Deletion;
}

export interface DatedObject extends ObjectName {
  /** In ms since 1970. */
  readonly createdAt: number | undefined;
}

/** Why the objects may not be all that was asked for. */
export type Gap =
  /** The state before the deletion began is compacted. The oldest state is used instead. */
  | ({ readonly kind: 'compacted' } & ObjectName)
  /** It is not stored, and the history has no deletion of it. */
  | ({ readonly kind: 'notFound' } & ObjectName)
  /** Objects with different content had this name, so none was chosen. Newest first. */
  | ({ readonly kind: 'namesakes'; readonly namesakes: readonly Namesake[] } & ObjectName)
  | { readonly kind: 'unsearched'; readonly unsearched: Unsearched }
  /** The answer depends on deletions, which kine does not show. */
  | { readonly kind: 'noHistory' }
  /** Resources after the cut were not searched for the namespace. */
  | { readonly kind: 'cut'; readonly cut: PrefixCut }
  | { readonly kind: 'damagedFile' };

export interface FoundObjects {
  readonly objects: readonly FoundObject[];
  /** The resource that the user named. Missing for a whole namespace. */
  readonly named?: Pick<ObjectName, 'group' | 'resource'> | undefined;
  /** Set unless an earlier state with other content was asked for. */
  readonly notDeleted?: NotDeleted | undefined;
  /** The history may have an earlier object of the named one's name, where we did not search. */
  readonly mayHaveNamesake?: boolean | undefined;
  /** For a whole namespace: the revision at which all its objects were read. */
  readonly revision?: number | undefined;
  /** Set if the objects are those of an earlier namespace: when an empty one replaced it. */
  readonly replacedAt?: number | undefined;
  /** The newest found objects, and then their Namespace. Not if that is deleted, or one object was named. */
  readonly newest?: readonly DatedObject[] | undefined;
  /** Not looked for in a whole namespace, where all objects go together. */
  readonly held?: readonly HeldObject[];
  /** The found CRDs that the user named, or that no longer exist. */
  readonly definitions?: readonly Pick<FoundObject, 'name' | 'revision'>[];
  /** Not among the objects, newest first. Without what a recovery would leave out. */
  readonly deletedEarlier: readonly EarlierDeletion[];
  /** Set if `deletedEarlier` may lack some. That alone leaves the objects complete. */
  readonly unsearchedEarlier?: Unsearched | undefined;
  /** Set on kine if deletions were looked for: `deletedEarlier` is then unknown. */
  readonly lacksHistory?: boolean | undefined;
  /** Only for one named object. Without those of `deletedEarlier`. */
  readonly otherDeletions?: OtherDeletions | undefined;
  /** The named object, if its name has other content at the source's latest revision. */
  readonly superseded?: ObjectName | undefined;
  readonly rivalVolumes: readonly RivalVolume[];
  readonly takenDisks?: readonly TakenDisk[];
  /** Volumes of found or earlier claims that now have a claim of another namespace. */
  readonly foreignVolumes?: readonly string[];
  /** The claims of found volumes that are `Lost` at the source's latest revision. */
  readonly lostClaims?: readonly ObjectName[];
  /** Only looked for if a whole namespace was asked for. */
  readonly otherRoots: readonly OtherRoot[];
  /** The objects' namespaces that are deleted or terminating, or were made again since. */
  readonly deletedNamespaces: readonly string[];
  /** All namespaces that are terminating at the source's latest revision. */
  readonly terminatingNamespaces?: readonly string[];
  /** What `findWriteTime` gives for a snapshot and the query's revision. */
  readonly writtenAt?: number | undefined;
  readonly gaps: readonly Gap[];
  /** The storage root, with a slash at its end. */
  readonly root: string;
  /** Where the history begins. */
  readonly oldestRevision: number;
  readonly latestRevision: number;
  readonly cost: HistoryCost;
}
