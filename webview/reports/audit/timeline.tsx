/** The symptoms and the programs over time, with the choice of a range. */
import type { ComponentChildren, VNode } from 'preact';
import { useMemo, useRef, useState } from 'preact/hooks';
import { cellText } from '#common/text/escape';
import { duration } from '#common/text/time';
import { utcClock, utcDay, utcSpan } from '#common/text/utcTime';
import type { AuditTimeline } from '#protocol/reports/audit';
import {
  addBuckets,
  failuresOf,
  measureText,
  measureTitle,
  type AuditMeasure,
} from '#protocol/reports/auditMeasures';
import type { AuditPageReport, TimeRange } from '#protocol/reports/auditPage';
import { StackedChart, type Buckets, type Layer } from './stackedChart';

/** Programs with a color of their own. The rest are grey. */
export const MAX_COLORS = 5;

export const colorOf = (name: string | undefined, colored: readonly string[]): string =>
  `color-${name !== undefined && colored.includes(name) ? colored.indexOf(name) : 'rest'}`;

/** The name of the layer for the programs without a color. */
const OTHERS = 'All others';
const SYMPTOM_HEIGHT = 56;
const LOAD_HEIGHT = 120;

interface TimelineProps {
  readonly report: AuditPageReport;
  readonly timeline: AuditTimeline;
  readonly measure: AuditMeasure;
  /** Drawn behind the charts. */
  readonly bands: ComponentChildren;
  /** Shown below the charts. */
  readonly card: ComponentChildren;
  /** The names of the programs that have a color. */
  readonly colored: readonly string[];
  /** If absent, as in an exported page, a range changes only the legend's figures. */
  readonly onRange: ((range: TimeRange | null) => void) | undefined;
}

export function Timeline(props: TimelineProps): VNode {
  const { report, timeline, measure, colored, onRange } = props;
  const { start, bucketMs, length } = timeline;
  const strips = useMemo(() => stripsOf(props), [timeline, measure, colored]);
  const times = useMemo(() => boundaryTexts(timeline), [timeline]);
  const all = useMemo((): Buckets => [0, length], [timeline]);
  const [choice, setChoice] = useState({ timeline, buckets: all });
  const [hovered, setHovered] = useState<number>();
  const fromList = useRef<HTMLSelectElement>(null);
  const selected = choice.timeline === timeline ? choice.buckets : all;
  const [from, to] = selected;
  const isNarrowed = report.isNarrowed && onRange !== undefined;

  const select = (buckets: Buckets): void => setChoice({ timeline, buckets });
  const timeAt = (bucket: number): number => start + bucket * bucketMs;
  const narrow = ([first, end]: Buckets): void => {
    select([first, end]);
    if (end - first < length) onRange?.({ since: timeAt(first), until: timeAt(end) });
  };

  const reset = (): void => {
    // The button that was pressed disappears, so the focus needs a new place.
    fromList.current?.focus();
    select(all);
    if (isNarrowed) onRange(null);
  };

  const options = times.map((time, bucket) => <option value={bucket}>{time}</option>);
  const described: Buckets = hovered === undefined ? selected : [hovered, hovered + 1];
  const hint = onRange ? 'narrow the report' : "see each program's share of a range";

  return (
    <section aria-label="Timeline">
      <div class="charts">
        {props.bands}
        {strips.map(({ title, layers, unit, describe, isOverlaid }, index) => (
          <div key={title} class="strip">
            <div class="strip-head">
              <b>{title}</b>
              <ul class={index === strips.length - 1 ? 'legend programs' : 'legend'}>
                {layers.map(({ name, color, values }) => (
                  <li>
                    <span class="swatch" style={{ background: `var(--${color})` }} />
                    {cellText(name)}{' '}
                    <span class="muted">{describe(values.slice(...described))}</span>
                  </li>
                ))}
              </ul>
            </div>
            <StackedChart
              label={`${title} over time. The list above has the figures of the chosen range.`}
              height={index === strips.length - 1 ? LOAD_HEIGHT : SYMPTOM_HEIGHT}
              hasTimes={index === strips.length - 1}
              timeline={timeline}
              layers={layers}
              isOverlaid={isOverlaid}
              unit={unit}
              selected={selected}
              onHover={setHovered}
              onSelect={narrow}
            />
          </div>
        ))}
      </div>
      <p class="muted">
        {utcSpan(timeAt(described[0]), timeAt(described[1]))}, in steps of {duration(bucketMs)}
      </p>
      {props.card}
      <div class="range-choice" role="group" aria-label="Time range">
        <label>
          From{' '}
          <select
            ref={fromList}
            value={from}
            onChange={({ currentTarget: { value } }) => select([+value, Math.max(to, +value + 1)])}
          >
            {options.slice(0, -1)}
          </select>
        </label>
        <label>
          To{' '}
          <select
            value={to}
            onChange={({ currentTarget: { value } }) =>
              select([Math.min(from, +value - 1), +value])
            }
          >
            {options.slice(1)}
          </select>
        </label>
        {onRange && <button onClick={() => narrow(selected)}>Show range</button>}
        {(to - from < length || isNarrowed) && <button onClick={reset}>Show whole log</button>}
        <span class="muted">Or drag in the chart to {hint}.</span>
      </div>
    </section>
  );
}

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

/** One of the charts that share the time axis. */
interface Strip {
  readonly title: string;
  readonly layers: readonly Layer[];
  readonly isOverlaid?: boolean;
  readonly unit: string;
  /** The legend's figure for some buckets of a layer. */
  readonly describe: (values: readonly number[]) => string;
}

/** The timeline's charts: answer times and failures if the log has them, and then the measure by program. */
function stripsOf({ report, measure, colored }: TimelineProps): Strip[] {
  const { answerMs = [], slowMs = [], programs } = report;
  const answers: Strip = {
    title: 'Latency',
    layers: [
      { name: 'Mean', color: 'color-answer', values: answerMs },
      ...(sum(slowMs) > 0
        ? [{ name: 'Mean of the slowest kind of request', color: 'color-slow', values: slowMs }]
        : []),
    ],
    isOverlaid: true,
    unit: ' ms',
    describe: (values) => `${values.length > 1 ? 'up to ' : ''}${duration(Math.max(...values))}`,
  };
  const failures: Strip = {
    title: 'Failures',
    layers: failuresOf(report).map((each) => ({
      name: measureTitle(each),
      color: `color-${each}`,
      values: addBuckets(programs, each),
    })),
    unit: '',
    describe: (values) => measureText('requests', sum(values)),
  };
  const layers = [...colored, OTHERS].map((name) => {
    const own = programs.filter(
      (each) => (colored.includes(each.name) ? each.name : OTHERS) === name,
    );
    return { name, color: colorOf(name, colored), values: addBuckets(own, measure) };
  });
  const byProgram: Strip = {
    title: measure === 'load' ? 'Load' : `${measureTitle(measure, report)}, by program`,
    layers: layers.filter(({ values }) => sum(values) > 0),
    unit: measure === 'load' ? ' s' : '',
    describe: (values) => measureText(measure, sum(values)),
  };
  const hasValues = (strip: Strip): boolean => strip.layers.some(({ values }) => sum(values) > 0);
  return [...[answers, failures].filter(hasValues), byProgram];
}

function boundaryTexts({ start, bucketMs, length }: AuditTimeline): string[] {
  const hasDays = length * bucketMs >= 86_400_000;
  return Array.from({ length: length + 1 }, (_, i) => {
    const at = start + i * bucketMs;
    return hasDays ? `${utcDay(at)} ${utcClock(at)}` : utcClock(at);
  });
}
