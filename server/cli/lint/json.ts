/** Prints diagnostics as one JSON document. */
import { fileCount, selectorCount, totalCounts, totalHidden, type LintReport } from './report';

export function lintJson({ files, unread, excluded, charts, cluster }: LintReport): string {
  const report = {
    files: fileCount(files),
    selectors: selectorCount(files),
    hidden: totalHidden(files),
    counts: totalCounts(files),
    findings: files.flatMap(({ diagnostics }) => diagnostics),
    untold: files.flatMap(({ name, omitted, more }) =>
      more === '' ? [] : [{ file: name, ...omitted }],
    ),
    unread,
    excluded: excluded > 0 ? excluded : undefined,
    charts,
    cluster,
  };
  return `${JSON.stringify(report, null, 2)}\n`;
}
