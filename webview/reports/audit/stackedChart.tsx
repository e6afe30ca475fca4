/*! Includes uPlot. Copyright (c) Leon Sorokin. MIT License: https://opensource.org/license/mit */
import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import { compactCount } from '#common/text/numbers';
import type { AuditTimeline } from '#protocol/reports/audit';
import { utcClock, utcDay } from '#common/text/utcTime';

const MINUTE_MS = 60_000;
const DAY_MS = 1440 * MINUTE_MS;
const TICK_STEPS = [
  ...[1, 2, 5, 10, 15, 30].map((seconds) => seconds * 1000),
  ...[1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720].map((minutes) => minutes * MINUTE_MS),
  ...[1, 2, 7, 14, 30, 90, 365, 3650, 36_500].map((days) => days * DAY_MS),
];

/** Buckets of the timeline; `to` is not included. */
export type Buckets = readonly [from: number, to: number];

export interface Layer {
  readonly name: string;
  /** The name of the CSS variable with its color. */
  readonly color: string;
  readonly values: readonly number[];
}

interface ChartProps {
  readonly label: string;
  readonly height: number;
  /** Whether the time axis has labels. */
  readonly hasTimes: boolean;
  readonly timeline: AuditTimeline;
  /** From the bottom up. New layers draw the chart again. */
  readonly layers: readonly Layer[];
  /** Each layer stands on the axis, behind the one before it. */
  readonly isOverlaid?: boolean | undefined;
  /** Follows the figures of the vertical axis. */
  readonly unit: string;
  readonly selected: Buckets;
  readonly onHover: (bucket: number | undefined) => void;
  readonly onSelect: (buckets: Buckets) => void;
}

/** Stacked bars over time. Dragging selects buckets. */
export function StackedChart(props: ChartProps): VNode {
  const container = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const latest = useRef(props);
  latest.current = props;
  useLayoutEffect(() => {
    const element = container.current;
    if (element === null) return undefined;

    const draw = (): void => {
      // The chart is hidden. The observer below draws it once it has a width.
      if (element.clientWidth === 0) return;

      plot.current?.destroy();
      plot.current = new uPlot(chartOptions(element, latest), stackedValues(props), element);
    };

    draw();
    const resized = new ResizeObserver(() => {
      if (plot.current?.width !== element.clientWidth) draw();
    });
    resized.observe(element);

    // A canvas does not follow the theme by itself.
    const themed = new MutationObserver(draw);
    themed.observe(document.documentElement, { attributes: true });
    const dark = matchMedia('(prefers-color-scheme: dark)');
    dark.addEventListener('change', draw);
    return () => {
      resized.disconnect();
      themed.disconnect();
      dark.removeEventListener('change', draw);
      plot.current?.destroy();
      plot.current = undefined;
    };
  }, [props.layers]);
  useLayoutEffect(() => {
    // Status 1 means that uPlot is ready. Until then, its `ready` hook shows the selection.
    if (plot.current?.status === 1) showSelection(plot.current, props);
  }, [props.selected]);
  return (
    <div
      ref={container}
      class="chart"
      style={{ height: `${props.height}px` }}
      role="img"
      aria-label={props.label}
      onClick={clickBand}
    />
  );
}

/** Passes a click on to the band behind the chart. uPlot stops the click that ends a drag. */
function clickBand({ clientX, clientY }: MouseEvent): void {
  const band = document.elementsFromPoint(clientX, clientY).find((each) => each.matches('.band'));
  band?.closest('label')?.click();
}

/** Highlights the selected time range, unless it is the whole timeline. */
function showSelection(plot: uPlot, { selected: [from, to], timeline }: ChartProps): void {
  const step = plot.bbox.width / uPlot.pxRatio / timeline.length;
  const width = to - from === timeline.length ? 0 : (to - from) * step;
  const height = plot.bbox.height / uPlot.pxRatio;
  plot.setSelect({ left: from * step, width, top: 0, height }, false);
}

function chartOptions(element: Element, props: { readonly current: ChartProps }): uPlot.Options {
  const { timeline, layers, height } = props.current;
  const { start, bucketMs, length } = timeline;
  const style = getComputedStyle(element);
  const position = (plot: uPlot, left: number): number =>
    Math.max(0, Math.min(length, (plot.posToVal(left, 'x') - start) / bucketMs));
  const onSelect = (plot: uPlot): void => {
    const { left, width } = plot.select;
    const from = Math.floor(position(plot, left));
    const to = Math.ceil(position(plot, left + width));
    if (width > 0 && to > from) props.current.onSelect([from, to]);
  };

  const onCursor = (plot: uPlot): void => {
    const { left = -1 } = plot.cursor;
    const bucket = Math.min(length - 1, Math.floor(position(plot, left)));
    props.current.onHover(left < 0 ? undefined : bucket);
  };

  const onReady = (plot: uPlot): void => showSelection(plot, props.current);
  const colors = layers.map(({ color }) => style.getPropertyValue(`--${color}`));
  return {
    width: element.clientWidth,
    height,
    // The last label may be a date.
    padding: [6, 36, props.current.hasTimes ? 0 : 6, 0],
    legend: { show: false },
    cursor: { y: false, points: { show: false }, drag: { setScale: false, dist: 4 } },
    scales: {
      x: { time: false, range: [start, start + length * bucketMs] },
      y: { range: (_plot, _min, max) => [0, max || 1] },
    },
    axes: axes(style, props.current),
    series: [{}, ...colors.map(barSeries).reverse()],
    hooks: { setSelect: [onSelect], setCursor: [onCursor], ready: [onReady] },
  };
}

/** Running sums, tallest first, so that each bar is painted over the one above it. */
function stackedValues({ timeline, layers, isOverlaid }: ChartProps): uPlot.AlignedData {
  const { start, bucketMs, length } = timeline;

  // Add one point to end the last step.
  const times = Array.from({ length: length + 1 }, (_, i) => start + i * bucketMs);
  const sums: number[][] = [];
  for (const { values } of layers) {
    sums.unshift(times.map((_, i) => (isOverlaid ? 0 : (sums[0]?.[i] ?? 0)) + (values[i] ?? 0)));
  }

  return [times, ...sums];
}

function barSeries(fill: string): uPlot.Series {
  const paths = uPlot.paths.stepped?.({ align: 1 });
  return { fill, width: 0, points: { show: false }, ...(paths && { paths }) };
}

function axes(style: CSSStyleDeclaration, { unit, hasTimes }: ChartProps): uPlot.Axis[] {
  const line = { stroke: style.borderTopColor, width: 1 };
  const shared = { stroke: style.color, font: `11px ${style.fontFamily}` };
  const valueText = (value: number): string =>
    value < 1000 ? String(Number(value.toPrecision(3))) : compactCount(value);
  const labelOf = (value: number): string => {
    if (unit === ' ms' && value >= 1000) return `${valueText(value / 1000)} s`;

    // Values without a unit are counts, which have no fractions.
    if (unit === '' && value % 1 !== 0) return '';
    return value === 0 ? valueText(value) : valueText(value) + unit;
  };

  return [
    {
      ...shared,
      show: hasTimes,
      size: 24,
      space: 80,
      incrs: TICK_STEPS,
      grid: { show: false },
      ticks: { ...line, size: 4 },
      values: (_plot, ticks, _axis, _space, step) => ticks.map((at) => tickText(at, step)),
    },
    {
      ...shared,
      size: 60,
      space: 20,
      grid: line,
      ticks: { show: false },
      values: (_plot, ticks) => ticks.map((value) => labelOf(value)),
    },
  ];
}

function tickText(at: number, step: number): string {
  if (step >= DAY_MS || at % DAY_MS === 0) return utcDay(at);
  return step < MINUTE_MS ? utcClock(at) : utcClock(at).slice(0, -3);
}
