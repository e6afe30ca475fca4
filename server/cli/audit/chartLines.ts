/** An audit's chart for a terminal: the symptoms, the load, the episodes and the times. */
import { sum } from '#common/collections/sum';
import { cellText } from '#common/text/escape';
import { elideMiddle } from '#common/text/shorten';
import { duration } from '#common/text/time';
import { utcClock, utcDay } from '#common/text/utcTime';
import { LINE_WIDTH } from '#common/text/wrapText';
import type {
  AuditEpisode,
  AuditFinding,
  AuditReport,
  AuditTimeline,
} from '#protocol/reports/audit';
import { addBuckets, failuresOf, measureOf, measureTitle } from '#protocol/reports/auditMeasures';

const MAX_CHARTED = 2;
const MAX_LABEL_WIDTH = 36;
/** The room that the bars leave for a label, with its gap and its colon. */
const LABEL_ROOM = MAX_LABEL_WIDTH + 4;
/** The line of a culprit with more of the load stands for the line of the whole load. */
const WHOLE_LOAD_SHARE = 0.95;
const BARS = '▁▂▃▄▅▆▇█';
const DAY_MS = 86_400_000;

/** Draws an audit log's load, failures and answer times over time. `findings` are those that the terminal shows. */
export function chartLines(
  audit: AuditReport,
  findings: readonly AuditFinding[],
  isVerbose: boolean,
  width = LINE_WIDTH,
): string[] {
  const { timeline, total, programs, answerMs = [] } = audit;
  if (timeline === null || timeline.length < 3 || total.requests === 0) return [];

  const step = Math.ceil(timeline.length / (width - LABEL_ROOM));
  const columns = {
    start: timeline.start,
    bucketMs: step * timeline.bucketMs,
    length: Math.ceil(timeline.length / step),
  };

  // Each line has its own scale.
  const line = (values: readonly number[], label: string, add = sum): string => {
    const heights = Array.from({ length: columns.length }, (_, i) =>
      add(values.slice(i * step, (i + 1) * step)),
    );
    const max = Math.max(...heights);
    const bars = heights.map((value) =>
      value > 0 ? BARS.charAt(Math.ceil((value / max) * BARS.length) - 1) : '·',
    );
    return `${bars.join('')}  ${label}`;
  };

  const slowest = Math.max(0, ...answerMs);
  const highest = (values: Iterable<number>): number => Math.max(...values);
  const answers = line(answerMs, `mean latency, up to ${duration(slowest)}`, highest);
  const ofPrograms = findings.flatMap((finding) => {
    const program = programs.find(({ name }) => name === finding.caller);
    const measure = measureOf(finding);

    // A finding about the server names kube-apiserver, whose own requests may all have succeeded.
    if (program === undefined || program[measure] === 0) return [];

    const title = measureTitle(measure, audit).toLowerCase();
    const client = program.name === 'kube-apiserver' ? 'API server as client' : program.name;
    const name = elideMiddle(cellText(client), MAX_LABEL_WIDTH - title.length);
    return [line(program.buckets[measure], `${name}: ${title}`)];
  });
  const [first] = findings;
  const own = programs.find(({ name }) => name === first?.caller)?.load ?? 0;
  const isOneProgram = measureOf(first) === 'load' && own > WHOLE_LOAD_SHARE * total.load;
  return [
    ...(slowest > 0 ? [answers] : []),
    ...failuresOf(audit).map((measure) =>
      line(addBuckets(programs, measure), measureTitle(measure, audit).toLowerCase()),
    ),
    ...(isOneProgram ? [] : [line(addBuckets(programs, 'load'), 'load')]),
    ...[...new Set(ofPrograms)].slice(0, isVerbose ? Infinity : MAX_CHARTED),
    axisLine(columns, audit.episodes),
  ];
}

/** Draws the time axis, and marks the incidents, or else the bursts that are findings. Adds times where they fit. */
function axisLine(columns: AuditTimeline, entries: readonly AuditEpisode[]): string {
  const { start, bucketMs, length } = columns;
  const columnOf = (at: number): number => Math.max(0, Math.floor((at - start) / bucketMs));
  const kind = entries.some((each) => each.kind === 'incident') ? 'incident' : 'burst';
  const episodes = entries
    .filter((each) => each.kind === kind && each.severity !== 'note')
    .flatMap(({ times }) => times);
  const marks = Array.from({ length }, (_, i) =>
    episodes.some(({ since, until }) => columnOf(since) <= i && i <= columnOf(until)) ? '^' : ' ',
  );
  const timeText = (at: number): string => {
    // Show seconds only if a column covers less than 10 seconds.
    const clock = bucketMs < 10_000 ? utcClock(at) : utcClock(at).slice(0, -3);
    return length * bucketMs > 2 * DAY_MS ? `${utcDay(at).slice(5)} ${clock}` : clock;
  };

  const end = start + length * bucketMs;
  const width = timeText(start).length;
  let axis = marks.join('').padEnd(width);
  const label = (at: number, column: number): void => {
    // Skip a time that would overlap or touch another one.
    if (column >= 0 && !/\d/.test(axis.slice(Math.max(0, column - 1), column + width + 1))) {
      axis = axis.slice(0, column) + timeText(at) + axis.slice(column + width);
    }
  };

  for (const { since } of episodes.slice(0, 1)) label(since, columnOf(since) - width);

  // Only the axis's first time may cover marks, and never all of them.
  for (const [at, column] of [
    [start, 0],
    [end, axis.length - width],
  ] as const) {
    const rest = axis.slice(0, column) + axis.slice(column + width);
    const coversMarks = axis.slice(column, column + width).includes('^');
    if (!coversMarks || (rest.includes('^') && !/\d/.test(axis))) label(at, column);
  }

  return `${axis}  UTC${axis.includes('^') ? `, ^ marks ${kind}s` : ''}`;
}
