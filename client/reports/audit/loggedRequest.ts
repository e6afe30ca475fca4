/** What a report knows about one of its requests, for the Explain tab. */
import type { AuditPageReport } from '#protocol/reports/auditPage';
import type { RequestInLog } from '#protocol/queries/queryToExplain';
import type { SourceId } from '#protocol/connections/sources';

export function loggedRequest(
  { programs, findings, version }: AuditPageReport,
  { caller, uri }: { readonly caller: string; readonly uri: string },
  source: SourceId | null,
): RequestInLog {
  const rows = programs.find(({ name }) => name === caller)?.rows ?? [];

  // A list's first page and its later pages are two rows.
  const own = rows.filter((row) => row.uri === uri);
  const requests = own.reduce((sum, row) => sum + row.requests, 0);
  const failure = own.every((row) => row.failure !== undefined) ? own[0]?.failure : undefined;
  const finding = findings.find((each) => each.caller === caller && each.uri === uri)?.summary;
  return {
    caller,
    ...(requests > 0 && { requests }),
    ...(failure !== undefined && { failure }),
    ...(finding !== undefined && { finding }),
    ...(version !== undefined && { version }),
    source,
  };
}
