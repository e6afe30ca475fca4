/** Gives a command's report to the tool of `mcp` that runs it, as typed data. */
import type { MetricsDocument } from '#diagnosis/metrics/output/reportJson';
import type { AuditDocument } from '../audit/auditData';
import type { Context } from '../context';
import type { ExplainAnswer } from '../explain/explainOutput';
import type { LintDocument } from '../lint/json';
import type { UsageDocument } from '../usage/etcdFormats';
import type { ServerUsageDocument } from '../usage/serverFormats';
import type { OverviewDocument } from './overviewDocument';

/** The lines of `token decode`, by their names. */
export interface TokenDocument {
  readonly json: string;
  readonly revision: string;
  readonly start: string;
  readonly 'start key': string;
  readonly from?: string;
  readonly note?: string;
}

/** The document of a command's `-o json`, with its kind. */
export type CommandReport =
  | { readonly kind: 'overview'; readonly document: OverviewDocument }
  | { readonly kind: 'audit'; readonly document: AuditDocument }
  | { readonly kind: 'metrics'; readonly document: MetricsDocument }
  | { readonly kind: 'usage'; readonly document: UsageDocument | ServerUsageDocument }
  | { readonly kind: 'lint'; readonly document: LintDocument }
  | { readonly kind: 'explain'; readonly document: readonly ExplainAnswer[] }
  | { readonly kind: 'token'; readonly document: TokenDocument };

/** `Context` cannot have this field, since the modules of the reports import it. */
export interface ToolContext extends Context {
  readonly onReport?: (report: CommandReport) => void;
}

/** Does nothing in a terminal, so `build` runs only for a tool. */
export function handOver({ onReport }: ToolContext, build: () => CommandReport): void {
  onReport?.(build());
}
