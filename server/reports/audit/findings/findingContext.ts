/** What a finding's wording may draw on. */
import type { Contrast } from '../../diagnosis/contrast';
import type { Diagnosis, RecurringCause } from '../../diagnosis/diagnose';
import type { InputSpan } from '../../diagnosis/model';
import type { Anonymizer } from '../anonymize';
import type { CostModel } from '../rank/costModel';
import type { LoggedTraffic } from '../rank/loggedTraffic';
import type { RankedProgram, RankedRow } from '../rank/rankPrograms';

export interface FindingContext extends InputSpan {
  readonly diagnosis: Diagnosis<LoggedTraffic>;
  readonly model: CostModel;
  /** Finds the table row and the program of some traffic, anonymized if the user asked for that. */
  readonly shown: (traffic: LoggedTraffic) => { row: RankedRow; program: RankedProgram };
  readonly anonymizer: Anonymizer | undefined;
  /** The report is about a time range of the log. */
  readonly isNarrowed: boolean;
}

/** Adds the cause that one finding is about, and what sets its suffering requests apart. */
export interface CauseContext extends FindingContext {
  readonly cause: RecurringCause<LoggedTraffic>;
  readonly contrast?: Contrast | undefined;
}
