/** What the comparison of the files with an earlier revision works on. All paths are absolute. */
import type { Span } from '#common/sourceText/span';
import type { ObjectSummary } from '#selectors/language/manifest/summaries/summary';
import { hasImmutableSelector, workloadSelector, type Refusal } from '../cluster/checkImmutable';

/** Why something was not compared. */
export type GapReason =
  | 'needsHelm'
  | 'dependency'
  | 'render'
  | 'turnedOff'
  | 'build'
  | 'unknown'
  | 'ambiguous'
  | 'ignored'
  | 'filtered'
  | 'gitOps'
  | 'link'
  | 'submodule';

export interface Gap {
  /** A file or folder, of either revision. */
  readonly path: string;
  readonly reason: GapReason;
}

/** A place for a finding. Without a span, it is about the whole file. */
export interface Mark {
  readonly path: string;
  readonly span?: Span | undefined;
}

/** A workload as it is applied. */
export interface Workload {
  readonly object: ObjectSummary;
  /** The file or template that defines it. */
  readonly file: string;
  /** That of its chart, its build, or else its file. */
  readonly folder: string;
  /** Equal in both revisions for the objects that are applied together. */
  readonly group: string;
  /** The kustomization that builds it. */
  readonly build?: string;
  /** It may never be applied in this form, as in a base that overlays use. */
  readonly isBase?: boolean;
  /** The keys that kustomizations and patches write to its selector. */
  readonly builtKeys?: readonly string[];
  /** The keys that Argo CD adds to its selector. */
  readonly toolKeys?: readonly string[];
  /** The file of a Flux Kustomization with `force`, which may apply it. */
  readonly forcedBy?: string | undefined;
  /** The file or folder to name if it is not compared. */
  readonly shownPath: string;
  /** Set if we do not know what it applies. */
  readonly doubt: GapReason | undefined;
  /** The places that cause a refusal, the best first. */
  readonly marksOf: (refusal: Refusal, before: Workload) => Mark[];
}

/** The workloads of one revision. */
export interface Side {
  readonly workloads: readonly Workload[];
  readonly gaps: readonly Gap[];
  /** The groups that may have more workloads than we could read. */
  readonly partialGroups?: ReadonlySet<string>;
  /** The groups that have a kustomization. */
  readonly builtGroups?: ReadonlySet<string>;
}

/** Custom resources may have the same kinds. */
export const isWorkload = (object: ObjectSummary): boolean =>
  object.role === 'pods' && hasImmutableSelector(object);

/** Whether we know which object this is, and its whole selector. */
export function isKnown(object: ObjectSummary): boolean {
  const { name, isNamespaceTemplated, isConditional, isFragment } = object;
  if (name === undefined || isNamespaceTemplated || isConditional || isFragment) return false;
  return workloadSelector(object)?.isComplete === true;
}
