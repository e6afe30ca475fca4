/** What the chart of a run shows: the sizes of its etcd pages, as measured or inferred. */
import { counted, thousands } from '#common/text/numbers';
import { duration } from '#common/text/time';
import { MAX_PAGE_KEYS } from '#protocol/costs/doublingPages';
import type { PageRead } from '#protocol/costs/estimate';
import { scaleFor, sizesText } from './chartLayout';
import type { PinnedFigures } from '../run/pinnedRun';
import { awaitsEtcdCost, isRunning, requestsOf, type Run } from '../run/run';
import {
  clientPagesOf,
  pagesOf,
  requestsMade,
  selectorsOf,
  sum,
  workedOutPages,
  type RunPages,
} from '../run/runPages';
import type { Drawing } from '../views/chart/pageBars';

export interface ChartContent {
  /** For a run whose pages need no explanation. */
  readonly caption: string;
  /** The bars in one line, for a narrow or folded chart. */
  readonly line: string;
  /** A text alternative to the chart. */
  readonly summary: string;
  readonly drawing: Omit<Drawing, 'width' | 'height'>;
  /** The number of the request behind a bar. */
  readonly requestAt: (index: number) => number | undefined;
}

/** The bars and texts of a run's chart. Undefined if the run needs no chart. */
export const chartContent = (
  run: Run,
  pinned?: Pick<PinnedFigures, 'pages'> | null,
): ChartContent | undefined => (run.served ? workedOutSizes : pageSizes)(run, pinned?.pages ?? []);

const CAPTIONS = {
  request: 'etcd sends one page in each round trip.',
  chunk: 'etcd streams the keys in chunks.',
} as const;

/** While a list runs, the scale has room for six doublings, so that its bars grow and never shrink. */
const EXPECTED_GROWTH = 64;

function canDouble(run: Run): boolean {
  const isPaged = Number(run.query.limit) > 0 && run.query.serveFrom === undefined;
  return isPaged && selectorsOf(run).length > 0;
}

const mayDouble = (run: Run): boolean => isRunning(run) && canDouble(run);

/** Requests that the history did not keep. */
const omittedFrom = (run: Run): number =>
  (requestsMade(run) ?? requestsOf(run).length) - requestsOf(run).length;

/**
 * The position of the first bar that Next page added last. 0 for Fetch all pages, whose pages pass too
 * quickly to read, and whose last page may be short.
 */
const newestBar = ({ follow }: Run, clientPages: readonly number[]): number =>
  follow ? 0 : Math.max(0, clientPages.indexOf(clientPages.at(-1) ?? 0));

/** Counts the chart's bars: `7 requests`, or `200 of 950 requests` from the history. */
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

const pinnedText = (pinned: readonly PageRead[]): string =>
  pinned.length > 0 ? ` Pinned: ${sizesText(pinned)}.` : '';

function barTitle({ unit, pages, reads }: RunPages, index: number): string {
  const { keys = 0, matched = 0, unused = 0 } = pages[index] ?? {};
  const counts = `${counted(keys, 'key')}, ${thousands(matched)} matched`;
  const request = unit === 'request' ? reads[index] : undefined;
  const rest = unused > 0 ? `. Fetched but not checked: ${counted(unused, 'key')}.` : '';
  if (!request) return `Chunk ${thousands(index + 1)}: ${counts}${rest}`;
  return `Request ${thousands(request.n)}: ${counts}, ${duration(request.durationMs)}${rest}`;
}

/**
 * The chart of a run's measured pages or chunks. One request needs no chart. A list that may make more
 * gets it at once, so that rows do not jump.
 */
function pageSizes(run: Run, pinned: readonly PageRead[]): ChartContent | undefined {
  const shown = pagesOf(run);
  const { pages, unit, reads } = shown;
  const hasBars = Math.max(pages.length, pinned.length) > 1 && pages.some(({ keys }) => keys > 0);
  if (!mayDouble(run) && !hasBars) return undefined;

  const growth = Math.min(MAX_PAGE_KEYS, (pages[0]?.asked ?? 0) * EXPECTED_GROWTH);
  const clientPages = clientPagesOf(run);
  return {
    caption: CAPTIONS[unit],
    line: `${sizesText(pages)} keys per ${unit}`,
    summary: summaryOf(run, shown) + pinnedText(pinned),
    drawing: {
      pages,
      pinned,
      scale: scaleFor([...pages, ...pinned], mayDouble(run) ? growth : 1),
      sizeTitle: unit === 'chunk' ? 'keys sent' : 'keys asked for',
      hasMatches: true,
      clientPages,
      newest: newestBar(run, clientPages),
      omitted: omittedFrom(run),
      titleOf: (index) => barTitle(shown, index),
    },
    requestAt: (index) => reads[unit === 'chunk' ? 0 : index]?.n,
  };
}

/**
 * The chart of etcd's pages, as inferred for a list through an API server. The pages arrive after
 * the rows. So that those do not jump, a list whose pages can double gets its chart at once, and keeps
 * it even for one request.
 */
function workedOutSizes(run: Run, pinned: readonly PageRead[]): ChartContent | undefined {
  const pages = workedOutPages(run);
  const expectsBars = pinned.length > 1 || (canDouble(run) && !run.query.named);
  const hasBars = (expectsBars || pages.length > 1) && pages.some(({ keys }) => keys > 0);

  // A walk over several pages gets no bars.
  const isReserved = expectsBars && !run.follow && awaitsEtcdCost(run);
  if (!hasBars && !isReserved) return undefined;

  const sizes = sizesText(pages) || '…';
  const clientPages = pages.map(({ request }) => request);
  return {
    caption: CAPTIONS.request,
    line: `${sizes} keys per request (inferred)`,
    summary: isReserved
      ? 'Chart of the requests to etcd, not yet inferred.'
      : `Chart of ${counted(pages.length, 'request')} to etcd, inferred and not measured. Sizes: ${sizes}. The matches of each request are unknown.${pinnedText(pinned)}`,
    drawing: {
      pages,
      pinned,
      scale: scaleFor([...pages, ...pinned]),
      sizeTitle: 'keys asked for',
      hasMatches: false,
      clientPages,
      newest: newestBar(run, clientPages),
      titleOf: (index) =>
        `Request ${thousands(index + 1)} to etcd: ${counted(pages[index]?.keys ?? 0, 'key')} (inferred)`,
    },
    requestAt: (index) => pages[index]?.request,
  };
}
