/** The plan of any command. */
import type { AuditPlan, AuditQueryPlan } from './audit';
import type { ComparePlan } from './compare';
import type { DemoPlan } from './demo';
import type { ExplainPlan } from './explain';
import type { HistoryPlan } from './history';
import type { LintPlan } from './lint';
import type { LspPlan } from './lsp';
import type { MetricsPlan } from './metrics';
import type { OverviewPlan } from './overview';
import type { RecoverPlan } from './recover';
import type { ResourcesPlan } from './resources';
import type { RunPlan } from './run';
import type { ServePlan } from './serve';
import type { ServerUsagePlan, UsagePlan } from './usage';
import type { GetPlan, TokenPlan, SourcePlan, CompletionPlan, McpPlan } from './plan';

export type Plan =
  | McpPlan
  | CompletionPlan
  | GetPlan
  | HistoryPlan
  | RecoverPlan
  | TokenPlan
  | SourcePlan
  | ResourcesPlan
  | UsagePlan
  | ServerUsagePlan
  | DemoPlan
  | LintPlan
  | LspPlan
  | RunPlan
  | ServePlan
  | ExplainPlan
  | ComparePlan
  | MetricsPlan
  | OverviewPlan
  | AuditPlan
  | AuditQueryPlan;
