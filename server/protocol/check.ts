/** What the language server finds in a query while it is typed. */
import type { queryFilters } from './model';

export type QueryField =
  | 'resource'
  | 'namespace'
  | (typeof queryFilters)[number]['name']
  | 'limit'
  | 'resourceVersion'
  | 'resourceVersionMatch'
  | 'continueToken';

export interface QueryProblem {
  readonly field: QueryField;
  readonly severity: 'error' | 'warning';
  readonly message: string;
  /** UTF-16 offsets into that field's text. */
  readonly start: number;
  readonly end: number;
}

export interface CheckResult {
  readonly problems: readonly QueryProblem[];
  readonly labelRequirements: number;
  readonly fieldRequirements: number;
  /** Whether this would read everything, in one reply or as a stream. */
  readonly unlimited: boolean;
  /** Whether a watch cache would be filled first, which needs confirmation. */
  readonly fillsCache?: true;
}
