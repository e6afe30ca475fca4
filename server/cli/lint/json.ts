/** Prints diagnostics as one JSON document. */
import { safeJson } from '#engine/kube/print/json';
import { gapText } from '#selectors/checks/coverage';
import {
  fileCount,
  selectorCount,
  totalCounts,
  totalCoverage,
  totalHidden,
  type LintReport,
} from './report';

export const lintJson = (report: LintReport, isVerbose: boolean): string =>
  `${safeJson(lintDocument(report, isVerbose))}\n`;

export type LintDocument = ReturnType<typeof lintDocument>;

export function lintDocument(
  { files, unread, excluded, charts, cluster, base }: LintReport,
  isVerbose: boolean,
) {
  return {
    files: fileCount(files),
    selectors: selectorCount(files),
    coverage: totalCoverage(files),
    gaps: isVerbose
      ? files
          .flatMap(({ gaps }) => gaps)
          .filter(({ state }) => state === 'unmatched' || state === 'notChecked')
          .map((gap) => ({ ...gap, message: gapText(gap) }))
      : undefined,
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
    base: base && { ...base, title: undefined },
  };
}
