/** What the chart of a run shows: the sizes of its etcd pages, or else the time of an API server's pages. */
import { bytesText, counted, thousands } from '#common/text/numbers';
import { duration } from '#common/text/time';
import { MAX_PAGE_KEYS } from '#protocol/doublingPages';
import type { PageRead } from '#protocol/estimate';
import { isServed } from '#protocol/served';
import { scaleFor, sizesText } from './chartLayout';
import { derivePages } from './derivedPages';
import type { PinnedFigures } from './pinnedRun';
import { isRunning, requestsOf, type Run } from './run';
import {
  clientPagesOf,
  pagesOf,
  requestsMade,
  selectorsOf,
  sum,
  timeBars,
  type RunPages,
} from './runPages';
import type { Drawing } from './views/pageBars';

export interface ChartContent {
  readonly name: 'Page sizes' | 'Page times';
  readonly caption: string;
  /** The bars in one line, for a narrow or folded chart. */
  readonly line: string;
  /** A text alternative to the chart. */
  readonly summary: string;
  readonly drawing: Omit<Drawing, 'width'>;
  /** The number of the request behind a bar. */
  readonly requestAt: (index: number) => number | undefined;
}

/** Undefined if the run needs no chart. */
export const chartContent = (
  run: Run,
  pinned?: Pick<PinnedFigures, 'pages' | 'times'> | null,
): ChartContent | undefined =>
  run.served
    ? (derivedSizes(run, pinned?.pages ?? []) ?? pageTimes(run, pinned?.times ?? []))
    : pageSizes(run, pinned?.pages ?? []);

const CAPTIONS = {
  request: 'Page size of each round trip to etcd',
  chunk: 'Size of each chunk of the stream',
} as const;

/** While a list runs, the scale has room for six doublings, so that its bars grow and never shrink. */
const EXPECTED_GROWTH = 64;

function mayDouble(run: Run): boolean {
  const isPaged = Number(run.query.limit) > 0 && run.query.serveFrom === undefined;
  return isRunning(run) && isPaged && selectorsOf(run).length > 0;
}

/** Requests that the history did not keep. */
const omittedFrom = (run: Run): number =>
  (requestsMade(run) ?? requestsOf(run).length) - requestsOf(run).length;

/** `7 requests`, or `200 of 950 requests` from the history. */
function barsText(run: Run, bars: number, unit: string): string {
  const made = requestsMade(run);
  return `${made === null ? '' : `${thousands(bars)} of `}${counted(made ?? bars, unit)}`;
}

function summaryOf(run: Run, { pages, unit }: RunPages): string {
  const keys = sum(pages.map((page) => page.keys));
  const matched = sum(pages.map((page) => page.matched));
  const totals = `${counted(keys, 'key')} read, ${thousands(matched)} returned`;
  return `Chart of ${barsText(run, pages.length, unit)}: ${totals}. Sizes: ${sizesText(pages)}. The Requests tab lists each request.`;
}

const pinnedText = (pinned: readonly PageRead[], format?: (size: number) => string): string =>
  pinned.length > 0 ? ` Pinned: ${sizesText(pinned, format)}.` : '';

function barTitle({ unit, pages, reads }: RunPages, index: number): string {
  const { keys = 0, matched = 0, unused = 0 } = pages[index] ?? {};
  const counts = `${counted(keys, 'key')}, ${thousands(matched)} matched`;
  const request = unit === 'request' ? reads[index] : undefined;
  if (!request) return `Chunk ${thousands(index + 1)}: ${counts}`;
  const rest = unused > 0 ? `. Fetched but not evaluated: ${counted(unused, 'key')}.` : '';
  return `Request ${thousands(request.n)}: ${counts}, ${duration(request.durationMs)}${rest}`;
}

/** One request needs no chart. A list that may make more gets it at once, so that rows do not jump. */
function pageSizes(run: Run, pinned: readonly PageRead[]): ChartContent | undefined {
  const shown = pagesOf(run);
  const { pages, unit, reads } = shown;
  const hasBars = Math.max(pages.length, pinned.length) > 1 && pages.some(({ keys }) => keys > 0);
  if (!mayDouble(run) && !hasBars) return undefined;
  const growth = Math.min(MAX_PAGE_KEYS, (pages[0]?.asked ?? 0) * EXPECTED_GROWTH);
  return {
    name: 'Page sizes',
    caption: CAPTIONS[unit],
    line: `${sizesText(pages)} keys per ${unit}`,
    summary: summaryOf(run, shown) + pinnedText(pinned),
    drawing: {
      pages,
      pinned,
      scale: scaleFor([...pages, ...pinned], mayDouble(run) ? growth : 1),
      sizeTitle: unit === 'chunk' ? 'keys sent' : 'keys asked for',
      hasMatches: true,
      clientPages: clientPagesOf(run),
      omitted: omittedFrom(run),
      titleOf: (index) => barTitle(shown, index),
    },
    requestAt: (index) => reads[unit === 'chunk' ? 0 : index]?.n,
  };
}

const DERIVED = "derived from the API server's counters";

function derivedSizes(run: Run, pinned: readonly PageRead[]): ChartContent | undefined {
  const { total, query } = run;
  if (!isServed(total) || isRunning(run)) return undefined;
  const pages = derivePages(total, Number(query.limit));
  if (pages.length === 0 || Math.max(pages.length, pinned.length) < 2) return undefined;
  const sizes = sizesText(pages);
  return {
    name: 'Page sizes',
    caption: `${CAPTIONS.request}, ${DERIVED}`,
    line: `${sizes} keys per request (derived)`,
    summary: `Chart of ${counted(pages.length, 'request')} to etcd, ${DERIVED}. Sizes: ${sizes}. The matches of each request are unknown.${pinnedText(pinned)}`,
    drawing: {
      pages,
      pinned,
      scale: scaleFor([...pages, ...pinned]),
      sizeTitle: 'keys asked for',
      hasMatches: false,
      clientPages: pages.map(({ request }) => request),
      titleOf: (index) =>
        `Request ${thousands(index + 1)} to etcd: ${counted(pages[index]?.keys ?? 0, 'key')}, ${DERIVED}`,
    },
    requestAt: (index) => pages[index]?.request,
  };
}

function pageTimes(run: Run, pinned: readonly PageRead[]): ChartContent | undefined {
  const ended = run.pages.filter((page) => page.ended);
  if (Math.max(run.pages.length, pinned.length) < 2 || ended.length === 0) return undefined;
  const pages = timeBars(run);
  const times = sizesText(pages, duration);
  const labelsOf = (index: number): readonly [string, string] => [
    duration(ended[index]?.durationMs ?? 0),
    bytesText(ended[index]?.bytes ?? 0),
  ];
  const titleOf = (index: number): string => {
    const { n = 0, rows = 0 } = ended[index] ?? {};
    return `Request ${thousands(n)}: ${[counted(rows, 'row'), ...labelsOf(index)].join(', ')}`;
  };
  return {
    name: 'Page times',
    caption: 'Time of each request to the API server',
    line: `${times} per request`,
    summary: `Chart of ${barsText(run, ended.length, 'request')}. Times: ${times}. The Requests tab lists each request.${pinnedText(pinned, duration)}`,
    drawing: {
      pages,
      pinned,
      scale: scaleFor([...pages, ...pinned]),
      sizeTitle: 'time',
      hasMatches: true,
      labels: { title: 'JSON', of: labelsOf },
      omitted: omittedFrom(run),
      titleOf,
    },
    requestAt: (index) => ended[index]?.n,
  };
}
