import type { FileQuery } from '#protocol/queries/queryFiles';

/** Says why a query's result may differ from what kubectl would show for its line. */
export function runWarnings(
  queries: readonly FileQuery[],
  index: number,
  connectionName: string,
): string[] {
  const { stopReason, warnings = [] } = queries[index] ?? {};
  const isBelowSwitch =
    stopReason !== undefined || queries.slice(0, index).some(({ changesTarget }) => changesTarget);
  if (!isBelowSwitch) return [...warnings];

  return [
    ...warnings,
    `A command above this query switches the cluster or namespace. It was not run, so the query uses ${connectionName}.`,
  ];
}
