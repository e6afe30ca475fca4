/** Draws pages as bars, with their sizes and matches below. */
import type { RefObject, VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { thousands } from '#common/text/numbers';
import { MAX_PAGE_KEYS } from '#protocol/costs/doublingPages';
import type { PageRead } from '#protocol/costs/estimate';
import { BARS_HEIGHT, GAP, heightOf, layoutChart, chartSizeOf } from '../../chart/chartLayout';
import type { ChartBar, ChartLayout, Stretch } from '../../chart/chartLayout';

export interface Drawing {
  readonly pages: readonly PageRead[];
  /** The pages of a pinned run, drawn as outlines. */
  readonly pinned?: readonly PageRead[];
  /** The size of a bar of full height. */
  readonly scale: number;
  readonly width: number;
  /** Of the highest bar, in pixels. At most `BARS_HEIGHT`. */
  readonly height: number;
  /** What the first row of labels counts. */
  readonly sizeTitle: string;
  /** False where matches are unknown. */
  readonly hasMatches: boolean;
  /** Pages that were not kept; they count among those without a label. */
  readonly omitted?: number;
  /** For each bar, the number of the client's page that it was read for. */
  readonly clientPages?: readonly number[];
  /** The position of the first bar that Next page added last. Its bars keep their labels. */
  readonly newest?: number;
  readonly titleOf?: (index: number) => string;
}

const ROW_HEIGHT = 16;
const BASE = BARS_HEIGHT + 2;
/** Room for the titles of the label rows. */
const LEFT = 96;

const label = (name: string, x: number, row: number, text: string): VNode => (
  <text class={name} x={LEFT + x} y={BASE + row * ROW_HEIGHT - 3}>
    {text}
  </text>
);

function labelsOf(bar: ChartBar, drawing: Drawing, { gap, hasArrows }: ChartLayout): VNode | null {
  const { index, x, width } = bar;
  const { pages, hasMatches } = drawing;
  const page = pages[index];
  if (!page) return null;

  return (
    <>
      {label('size', x + width / 2, 1, thousands(chartSizeOf(page)))}
      {hasMatches && label('matches', x + width / 2, 2, thousands(page.matched))}
      {hasArrows && index < pages.length - 1 && label('arrow', x + width + gap / 2, 1, '→')}
    </>
  );
}

const countOf = ({ x, width }: Stretch, count: number, word: string): VNode =>
  label('more', x + width / 2, 1, `${thousands(count)} ${word}`);

const rectangle = (name: string, { x, width }: ChartBar, height: number, top = height): VNode => (
  <rect class={name} x={LEFT + x} y={BASE - top} width={width} height={height} />
);

const hatch = (): VNode => (
  <pattern
    id="hatch"
    width={4}
    height={4}
    patternUnits="userSpaceOnUse"
    patternTransform="rotate(45)"
  >
    <rect width={1} height={4} />
  </pattern>
);

/** A line at the cap, if pages grew up to it. */
function capOf({ pages, scale }: Drawing, { extent }: ChartLayout): VNode | null {
  const first = pages[0]?.asked ?? 0;
  if (first >= MAX_PAGE_KEYS || !pages.some(({ asked }) => asked === MAX_PAGE_KEYS)) return null;

  const y = BASE - heightOf(MAX_PAGE_KEYS, scale) - 0.5;
  return (
    <>
      <line class="cap" x1={LEFT} x2={LEFT + extent} y1={y} y2={y} />
      <text class="row-title" x={0} y={y + 9}>{`cap of ${thousands(MAX_PAGE_KEYS)}`}</text>
    </>
  );
}

/** A line before the first bar of each later page of the client. */
function pageStarts({ clientPages = [] }: Drawing, { bars, gap }: ChartLayout): VNode[] {
  return bars.flatMap(({ index, x, width, isLabelled }, at) => {
    const page = clientPages[index];

    // The first bar is compared with itself, so it gets no line.
    const previous = bars[at - 1]?.index ?? index;
    if (page === undefined || page === clientPages[previous]) return [];

    // Where a bar stands for a group, nearly each would get a line.
    if (!isLabelled && previous < index - 1) return [];

    const left = LEFT + x - (isLabelled ? gap / 2 : width / 6);
    return (
      <line class="page-start" x1={left} x2={left} y1={0} y2={BASE}>
        <title>{`Page ${thousands(page)} of rows begins`}</title>
      </line>
    );
  });
}

interface PageBarsProps {
  readonly drawing: Drawing;
  /** A text alternative to the chart. */
  readonly summary: string;
  readonly onSelect?: (index: number) => void;
}

export function PageBars({ drawing: given, summary, onSelect }: PageBarsProps): VNode {
  // Lower bars get a larger scale, and the empty room above them is cut off.
  const drawing = { ...given, scale: (given.scale * BARS_HEIGHT) / given.height };
  const top = BARS_HEIGHT - given.height;
  const { pages, scale, width, sizeTitle, hasMatches, omitted = 0, titleOf, pinned = [] } = drawing;

  // Empty pages reserve room for the outlines of a pinned run that has more pages.
  const onlyPinned = pinned.slice(pages.length).map(() => ({ asked: 0, keys: 0, matched: 0 }));
  const layout = layoutChart(
    [...pages, ...onlyPinned],
    width - LEFT,
    scale,
    pinned,
    drawing.newest,
  );
  const { earlier, middle } = layout;
  const barOf = (bar: ChartBar): VNode => {
    const { keysHeight, unusedHeight } = bar;
    return (
      <g class="bar" data-index={bar.index} onClick={() => onSelect?.(bar.index)}>
        {titleOf && <title>{titleOf(bar.index)}</title>}
        {rectangle('reach', bar, BARS_HEIGHT)}
        {bar.askedHeight > keysHeight && rectangle('asked', bar, bar.askedHeight)}
        {rectangle('fetched', bar, keysHeight - unusedHeight)}
        {unusedHeight > 0 && rectangle('unused', bar, unusedHeight, keysHeight)}
        {rectangle('matched', bar, bar.matchedHeight)}
        {bar.isLabelled && labelsOf(bar, drawing, layout)}
      </g>
    );
  };

  const lastRow = (hasMatches ? 2 : 1) + (pinned.length > 0 ? 1 : 0);
  const pinnedTitle = pinned[0]?.asked ? 'pinned run asked' : 'pinned run got';
  const outlineOf = (bar: ChartBar): VNode[] => {
    const page = pinned[bar.index];
    const outline = rectangle('outline', bar, heightOf(page?.keys ?? 0, scale));
    if (!page || !bar.isLabelled) return [outline];

    const size = thousands(chartSizeOf(page));
    return [outline, label('pinned-keys', bar.x + bar.width / 2, lastRow, size)];
  };

  const height = BASE + lastRow * ROW_HEIGHT + 1 - top;
  const usedWidth = Math.min(width, LEFT + layout.extent + GAP);
  return (
    <svg
      class="chart"
      role="img"
      aria-label={summary}
      width={usedWidth}
      height={height}
      viewBox={`0 ${top} ${usedWidth} ${height}`}
    >
      {label('row-title', -LEFT, 1, sizeTitle)}
      {hasMatches && label('row-title', -LEFT, 2, 'matched')}
      {layout.bars.some(({ unusedHeight }) => unusedHeight > 0) && hatch()}
      {layout.bars.filter(({ index }) => index < pages.length).map(barOf)}
      {pinned.length > 0 && label('row-title', -LEFT, lastRow, pinnedTitle)}
      {layout.bars.filter(({ index }) => index < pinned.length).flatMap(outlineOf)}
      {earlier && countOf(earlier, earlier.count, 'earlier')}
      {middle && onlyPinned.length === 0 && countOf(middle, middle.count + omitted, 'more')}
      {pageStarts(drawing, layout)}
      {capOf(drawing, layout)}
    </svg>
  );
}

/** The width of an element that stays in the page; 0 while it is hidden. */
export function useWidth(element: RefObject<Element | null>): number {
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) =>
      setWidth(Math.floor(entry?.contentRect.width ?? 0)),
    );
    if (element.current) observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return width;
}
