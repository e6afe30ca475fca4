/** What the language server finds in a query while it is typed. */
import type { TermCount } from '#common/text/termText';
import type { Coverage, SelectorState } from '#common/text/coverageText';
import { queryMembers } from '../model';
import { flag, oneOf, record, text, whole, type TypeOf } from '../messages/schema';

export type QueryField =
  | 'resource'
  | 'namespace'
  | SelectorField
  | 'limit'
  | 'resourceVersion'
  | 'resourceVersionMatch'
  | 'continueToken';

export const selectorFields = ['labelSelector', 'fieldSelector'] as const;
export type SelectorField = (typeof selectorFields)[number];

export interface QueryFix {
  readonly title: string;
  /** The whole text of the field after the fix. */
  readonly text: string;
  /** The whole field selector, if the fix moves something there. */
  readonly fieldSelector?: string;
  /** The panel shows the problem as an offer, and runs the query after the fix. */
  readonly runs?: boolean;
}

export interface QueryProblem {
  readonly field: QueryField;
  readonly severity: 'error' | 'warning';
  readonly message: string;
  /** UTF-16 offsets into that field's text. */
  readonly start: number;
  readonly end: number;
  /** Best first. */
  readonly fixes?: readonly QueryFix[];
  /** Only on the first problem of a label selector that matches nothing. */
  readonly terms?: readonly TermCount[];
}

export interface CheckResult {
  readonly problems: readonly QueryProblem[];
  readonly labelRequirements: number;
  readonly fieldRequirements: number;
  /** Whether this may read everything: in one reply, or as a stream. */
  readonly unlimited: boolean;
  /** Whether a watch cache would be filled first, which needs confirmation. */
  readonly fillsCache?: true;
}

/** The cursor in a selector input. */
export const SelectorPosition = record({
  resource: queryMembers.resource,
  namespace: queryMembers.namespace,
  field: oneOf(selectorFields),
  text: text(),
  /** In UTF-16 units. */
  offset: whole(0, Number.MAX_SAFE_INTEGER),
});
export type SelectorPosition = TypeOf<typeof SelectorPosition>;

export interface SelectorCompletion {
  readonly label: string;
  /** How many objects have this value, or what it means. May be empty. */
  readonly detail: string;
  /** Replaces the selector's text from `start` to `end`. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
  /** No other item completes the half-typed label key, so Enter accepts this one. */
  readonly isPreselected?: true;
}

export interface SelectorCompletions {
  readonly items: readonly SelectorCompletion[];
  /** The stored labels are still being read: ask again for more. */
  readonly isReading: boolean;
  /** Set if the items come from a sample, or if the stored labels cannot be read. */
  readonly note?: string | undefined;
}

/** A selector that does not count as matched. Its line and column count from 1. */
export interface SelectorGap {
  readonly path: string;
  readonly line: number;
  readonly column: number;
  readonly state: SelectorState;
  /** Says why. */
  readonly text: string;
}

/** Paths are absolute. */
export interface CheckedWorkspace {
  readonly files: number;
  /** The charts that Helm rendered. */
  readonly charts: number;
  readonly errors: number;
  readonly warnings: number;
  readonly coverage: Coverage;
  readonly gaps: readonly SelectorGap[];
  /** `failure` is null if the settings turn Helm off. */
  readonly failedCharts: readonly { readonly path: string; readonly failure: string | null }[];
  /** Files and folders that were checked in part, or not at all. */
  readonly skipped: readonly string[];
  /** The search reached a limit, so any finding may be missing. */
  readonly stoppedEarly: boolean;
}

export const CheckClusterParams = record({
  /** Empty for all. */
  namespace: queryMembers.namespace,
  /** The user has agreed to a large read. */
  isConfirmed: flag,
});

export interface StoredProblem {
  readonly uri: string;
  readonly level: 'error' | 'warning' | 'information';
  readonly code: string;
  readonly message: string;
  readonly related: readonly { readonly uri: string; readonly message: string }[];
}

/** A stored object's selector that does not count as matched. */
export interface StoredGap extends Pick<SelectorGap, 'state' | 'text'> {
  readonly uri: string;
  /** The object's kind, namespace and name. */
  readonly title: string;
}

export interface CheckedCluster {
  /** The objects that have selectors. */
  readonly objects: number;
  readonly problems: readonly StoredProblem[];
  readonly gaps: readonly StoredGap[];
  /** The states of the selectors, what was not checked, and what the reads cost. */
  readonly notes: readonly string[];
}
