/** Draws pages as bars, with their sizes and matches below. */
import { thousands } from '../../server/common/text/numbers';
import { BARS_HEIGHT, findCutPages, GAP, layoutChart, MAX_PAGE_SIZE, sizeOf } from '../chartLayout';
import type { Bar, ChartLayout, Page, Scale } from '../chartLayout';
import { replaceChildren, setAttribute, svg } from '../dom';

export interface Drawing {
  readonly pages: readonly Page[];
  readonly scale: Scale;
  readonly width: number;
  /** What the first row of labels counts. */
  readonly sizeTitle: string;
  /** False where matches are unknown. */
  readonly hasMatches: boolean;
  /** Pages that were not kept; they count among those without a label. */
  readonly omitted?: number;
  readonly titleOf?: (index: number, isCut: boolean) => string;
  /** For bars that are not page sizes: the title of the second row, and both labels of a bar. */
  readonly labels?: {
    readonly title: string;
    readonly of: (index: number) => readonly [string, string];
  };
}

const ROW_HEIGHT = 16;
const BASE = BARS_HEIGHT + 2;
/** Room for the titles of the label rows. */
const LEFT = 96;

const label = (name: string, x: number, row: number, text: string): SVGElement =>
  svg('text', { class: name, x: LEFT + x, y: BASE + row * ROW_HEIGHT - 3 }, text);

function drawLabels({ index, x, width }: Bar, drawing: Drawing, isCut: boolean): SVGElement[] {
  const { pages, hasMatches, labels } = drawing;
  const page = pages[index];
  if (!page) return [];
  const [first, second] = labels?.of(index) ?? [
    thousands(sizeOf(page)),
    `${thousands(page.matched)}${isCut ? '+' : ''}`,
  ];
  const hasArrow = !labels && index < pages.length - 1;
  return [
    label('size', x + width / 2, 1, first),
    ...(hasMatches ? [label('matches', x + width / 2, 2, second)] : []),
    ...(hasArrow ? [label('arrow', x + width + GAP / 2, 1, '→')] : []),
  ];
}

function drawBar(bar: Bar, drawing: Drawing, isCut: boolean): SVGElement {
  const { titleOf } = drawing;
  const { index, x, width, isLabelled } = bar;
  const rectangle = (name: string, height: number): SVGElement =>
    svg('rect', { class: name, x: LEFT + x, y: BASE - height, width, height });
  const labels = isLabelled ? drawLabels(bar, drawing, isCut) : [];
  return svg(
    'g',
    { class: 'bar', 'data-index': index },
    titleOf ? svg('title', {}, titleOf(index, isCut)) : null,
    rectangle('reach', BARS_HEIGHT),
    bar.askedHeight > bar.keysHeight && rectangle('asked', bar.askedHeight),
    rectangle('fetched', bar.keysHeight),
    rectangle('matched', bar.matchedHeight),
    ...labels,
  );
}

/** A line at the cap, if pages grew up to it. */
function drawCap({ pages, scale }: Drawing, { extent }: ChartLayout): SVGElement[] {
  const first = pages[0]?.asked ?? 0;
  if (first >= MAX_PAGE_SIZE || !pages.some(({ asked }) => asked === MAX_PAGE_SIZE)) return [];
  const y = BASE - scale.heightOf(MAX_PAGE_SIZE) - 0.5;
  return [
    svg('line', { class: 'cap', x1: LEFT, x2: LEFT + extent, y1: y, y2: y }),
    svg('text', { class: 'row-title', x: 0, y: y + 9 }, `cap of ${thousands(MAX_PAGE_SIZE)}`),
  ];
}

/** It stands where the axis would be. */
const scaleNote = (): SVGElement =>
  svg(
    'text',
    { class: 'row-title scale-note', x: 0, y: BASE - 4 },
    svg('title', {}, 'Small bars are enlarged, so that they stay visible.'),
    'not to scale',
  );

export function drawPages(picture: SVGElement, drawing: Drawing): void {
  const { pages, scale, width, sizeTitle, hasMatches, omitted = 0 } = drawing;
  const layout = layoutChart(pages, width - LEFT, scale);
  const { middle, extent } = layout;
  const isCut = findCutPages(pages);
  setAttribute(picture, 'width', width);
  setAttribute(picture, 'height', BASE + (hasMatches ? 2 : 1) * ROW_HEIGHT + 1);
  replaceChildren(
    picture,
    label('row-title', -LEFT, 1, sizeTitle),
    hasMatches && label('row-title', -LEFT, 2, drawing.labels?.title ?? 'matched'),
    !scale.isLinear && scaleNote(),
    ...layout.bars.map((bar) => drawBar(bar, drawing, isCut[bar.index] === true)),
    middle
      ? label('more', middle.x + middle.width / 2, 1, `${thousands(middle.count + omitted)} more`)
      : null,
    svg('line', { class: 'base', x1: LEFT, x2: LEFT + extent, y1: BASE + 0.5, y2: BASE + 0.5 }),
    ...drawCap(drawing, layout),
  );
}

/** Calls back with the width of the element whenever that changes. */
export function watchWidth(element: Element, onChange: (width: number) => void): void {
  let last = 0;
  new ResizeObserver(([entry]) => {
    const width = Math.floor(entry?.contentRect.width ?? 0);
    if (width === last) return;
    last = width;
    onChange(width);
  }).observe(element);
}
