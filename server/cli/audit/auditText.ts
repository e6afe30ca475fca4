/** An audit report for a terminal, with its timeline. */
import { cellText } from '../../common/text/escape';
import { alignTable } from '../../common/text/table';
import type { AuditReport } from '../../protocol/audit';
import { measureOf } from '../../protocol/auditMeasures';
import { sum } from '../../common/sum';
import { addUp } from '../../reports/audit/count/series';
import {
  chooseFindings,
  coverageText,
  terminalReport,
  type TerminalLayout,
} from '../../reports/audit/layOutAudit';
import { printReport } from '../../reports/layout/printReport';

const MAX_CHARTED = 2;
const CHART_WIDTH = 60;
const BARS = '▁▂▃▄▅▆▇█';

export function auditText(audit: AuditReport, layout: TerminalLayout): string {
  const { isVerbose } = layout;
  return printReport(terminalReport(audit, layout), {
    isVerbose,
    chart: [coverageText(audit), ...timelineLines(audit, isVerbose)],
    showMore: '--top=0 shows all',
  });
}

function timelineLines(
  { timeline, total, programs, findings }: AuditReport,
  isVerbose: boolean,
): string[] {
  if (timeline === null || timeline.length < 3 || total.requests === 0) return [];
  const charts = (isVerbose ? findings : chooseFindings(findings)).flatMap((finding) => {
    const program = programs.find(({ name }) => name === finding.caller);
    if (program === undefined) return [];
    const measure = measureOf(finding);
    return [[chartOf(program.buckets[measure]), `${cellText(program.name)}: ${measure}`]];
  });
  const loads = programs.map(({ buckets }) => buckets.load);
  const all = [chartOf(addUp(loads, timeline.length)), 'load'];
  return alignTable([all, ...charts.slice(0, isVerbose ? Infinity : MAX_CHARTED)], { gap: 2 });
}

/** Each line has its own scale. */
function chartOf(values: readonly number[]): string {
  const step = Math.ceil(values.length / CHART_WIDTH);
  const columns = Array.from({ length: Math.ceil(values.length / step) }, (_, i) =>
    sum(values.slice(i * step, (i + 1) * step)),
  );
  const max = Math.max(...columns);
  const barOf = (value: number): string => BARS.charAt(Math.ceil((value / max) * BARS.length) - 1);
  return columns.map((value) => (value > 0 ? barOf(value) : '·')).join('');
}
