/** The pages of a list as bars, whether they were measured or inferred. */
import { sum } from '#common/collections/sum';
import { barText } from '#common/text/bar';
import { bytesText, counted, thousands } from '#common/text/numbers';
import { alignTable } from '#common/text/table';
import { duration } from '#common/text/time';
import type { RequestRecord } from '#engine/store/interfaces';
import { pagesGrow } from '#protocol/costs/doublingPages';
import type { Context } from '../context';

export interface ChartPage {
  readonly limit: number | bigint;
  readonly keys: number;
  readonly measured?: Pick<RequestRecord, 'matched' | 'bytes' | 'durationMs'>;
}

const MAX_BARS = 10;
const MAX_BAR_WIDTH = 24;

/** Draws a bar for each page of a list. Empty unless the pages grow: the totals say all about equal pages. */
export function pageChart(pages: readonly ChartPage[], { notes, style }: Context): string[] {
  if (!pagesGrow(pages)) return [];

  const [shown, rest] = [pages.slice(0, MAX_BARS), pages.slice(MAX_BARS)];
  const measures = pages[0]?.measured ? ['matched', 'bytes', 'time'] : [];
  const table = [['request', 'page size', 'keys', ...measures], ...shown.map(pageCells)];
  const [header = '', ...rows] = alignTable(table, { isRight: () => true, gap: 2 });
  const room = (notes.columns ?? 80) - header.length - 3;
  const width = Math.max(1, Math.min(MAX_BAR_WIDTH, room));
  const most = Math.max(1, ...shown.map(({ keys }) => keys));
  const bars = shown.map(({ keys }, i) => `${rows[i]}  ${barText(keys / most, width)}`.trimEnd());
  const restKeys = counted(sum(rest.map(({ keys }) => keys)), 'key');
  if (rest.length > 0) bars.push(`and ${counted(rest.length, 'more request')} with ${restKeys}`);
  return [style.dim(header), ...bars];
}

function pageCells({ limit, keys, measured }: ChartPage, index: number): string[] {
  const cells = [index + 1, limit, keys].map(thousands);
  if (measured === undefined) return cells;

  const { matched, bytes, durationMs } = measured;
  return [...cells, thousands(matched), bytesText(bytes), duration(durationMs)];
}
