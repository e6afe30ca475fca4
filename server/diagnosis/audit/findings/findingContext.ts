/** The data from which a finding's texts are built. */
import type { Contrast } from '#diagnosis/questions/symptoms/contrast';
import type { Diagnosis, RecurringCause } from '#diagnosis/questions/diagnose';
import type { InputSpan, Traffic } from '#diagnosis/questions/model';
import type { Anonymizer } from '../anonymize';
import type { KeptRequests } from '../count/keptRequests';
import type { CostModel } from '../rank/costModel';
import type { RankedProgram, RankedRow } from '../rank/rankPrograms';

export interface FindingContext extends InputSpan {
  readonly diagnosis: Diagnosis;
  readonly model: CostModel;
  /** The report's table row and program for some traffic, anonymized if the user asked for that. */
  readonly rowOf: (traffic: Traffic) => RankedRow;
  readonly programOf: (traffic: Traffic) => RankedProgram;
  readonly kept: KeptRequests;
  readonly anonymizer: Anonymizer | undefined;
  /** The user selected a time range, so the report covers only a part of the log. */
  readonly isNarrowed: boolean;
}

/** Adds the cause that one finding is about, and what sets its suffering requests apart. */
export interface CauseContext extends FindingContext {
  readonly cause: RecurringCause;
  readonly contrast?: Contrast | undefined;
}
