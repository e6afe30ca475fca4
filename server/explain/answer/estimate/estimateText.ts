/** An estimate as plain text: a table, its assumptions, and a chart of page sizes. */
import { rangeText, type Figure } from '#common/text/estimatedFigure';
import { bytesText, counted, thousands } from '#common/text/numbers';
import { doubtText, withDoubt } from '#common/text/sampleText';
import { lowerFirst } from '#common/text/sentences';
import { alignTable } from '#common/text/table';
import { wrapText } from '#common/text/wrapText';
import { rateText } from '#common/text/figures';
import { verdictText, type ComparedFigure } from '#protocol/costs/compareWithReceipt';
import type { PageRead, PageSeries, RowName } from '#protocol/costs/estimate';
import {
  costColumns,
  rowTitle,
  seriesTitle,
  toleranceOf,
  WAY_NAMES,
  type CostColumn,
} from '#protocol/wording/estimateNames';
import type { Estimate, EstimateRow, StoredKeys } from '#explain/cost/estimateModel';
import { START } from '#explain/cost/estimatePlacement';
import { pageSizeChart } from './pageSizeChart';

export function estimateText(estimate: Estimate, width?: number): string {
  const { stored, rows, assumptions } = estimate;
  return [
    `Estimate: ${storedText(stored)}`,
    '',
    ...tableLines(rows),
    '',
    ...assumptions.flatMap((text) => wrapText(text, '  ', '  ', width)),
    ...chartLines(pageSizeChart(estimate)),
    '',
  ].join('\n');
}

/** Words the number of keys and their mean size, such as `50,000 keys of about 2.0 kB`. */
export function keysText({ keys, bytesPerKey }: StoredKeys): string {
  const size = bytesPerKey === undefined ? '' : ` of about ${bytesText(bytesPerKey.likely)}`;
  return `${counted(keys, 'key')}${size}`;
}

/** Words the keys, their size and their matches, such as `50,000 keys of about 2.0 kB, of which 1 % match`. */
export function storedText(stored: StoredKeys): string {
  const { keys, matches } = stored;
  const plain = keysText(stored);
  switch (matches.kind) {
    case 'all':
      return `${plain}, no selector`;
    case 'unknown':
      return `${plain}; how many match is not known`;
    case 'known':
      return `${plain}, of which ${thousands(matches.at.length)} match`;
    case 'run': {
      const { keys: checked, matched } = matches.checkpoints.at(-1) ?? START;
      const among = checked < keys ? ` in the first ${thousands(checked)}` : '';
      return `${plain}, with ${thousands(matched)} ${matched === 1 ? 'match' : 'matches'}${among}`;
    }
    case 'share':
      return `${plain}, of which ${shareText(matches.share, keys)} match${matches.clustered === true ? ', side by side' : ''}`;
  }
}

/** Words a match rate: `1 %`, or from a sample `about 17 %` or a count such as `fewer than 69`. */
function shareText({ likely, low, high }: Figure, keys: number): string {
  if (low === high) return rateText(likely);

  const count = {
    likely: likely * keys,
    low: Math.round(low * keys),
    high: Math.round(high * keys),
  };
  return doubtText(withDoubt(count)) ?? `about ${rateText(likely, 2)}`;
}

/** What etcd reads for the list: the answer to most questions about its cost. */
export function costSummary({ rows }: Estimate): string {
  const named = (wanted: RowName) => rows.find(({ name }) => name === wanted);
  const atEtcd = named('atEtcd') && (named('toEnd') ?? named('atEtcd'));
  if (atEtcd !== undefined) return `If it reaches etcd: ${costLine(atEtcd)}.`;
  return rows[0] === undefined ? '' : `Cost: ${costLine(rows[0])}.`;
}

/** In one line: `5 to 7 etcd requests, 3,100 to 12,700 keys`. */
export function costLine({ cost }: Pick<EstimateRow, 'cost'>): string {
  const requests = rangeText(cost.requests, thousands);
  const one = requests === '1' ? 'request' : 'requests';
  const bytes = cost.bytes === undefined ? '' : `, ${bytesText(cost.bytes.likely)}`;
  return `${requests} etcd ${one}, ${rangeText(cost.keys, thousands)} keys${bytes}`;
}

function tableLines(rows: readonly EstimateRow[]): string[] {
  const columns = costColumns(rows);
  const cells = [
    ['', 'served by', ...columns.map(({ shortTitle }) => shortTitle)],
    ...rows.flatMap((row) => rowCells(row, columns)),
  ];
  return alignTable(cells, { isRight: (i) => i >= 2, gap: 2 }).map((line) => `  ${line}`);
}

/** The table lines of an estimate: the likely figures, then the least and the most where they differ from those. */
function rowCells(row: EstimateRow, columns: readonly CostColumn[]): string[][] {
  const { way, cost } = row;
  const line = (label: string, served: string, pick: 'likely' | 'low' | 'high'): string[] => [
    label,
    served,
    ...columns.map(({ name, format }) => {
      const figure = cost[name];
      if (figure === undefined) return '';
      return (pick === 'likely' ? doubtText(figure) : undefined) ?? format(figure[pick]);
    }),
  ];
  const likely = line(rowTitle(row), row.servedBy ?? WAY_NAMES[way], 'likely');
  const differs = (pick: 'low' | 'high'): boolean =>
    columns.some((column) => isApart(cost[column.name], pick, toleranceOf(column)));
  return [
    likely,
    ...(differs('low') ? [line('    at least', '', 'low')] : []),
    ...(differs('high') ? [line('    at most', '', 'high')] : []),
  ];
}

function isApart(figure: Figure | undefined, pick: 'low' | 'high', slack: number): boolean {
  if (figure === undefined) return false;
  return Math.abs(figure[pick] - figure.likely) > figure.likely * slack;
}

/** Length of the longest bar. */
const BAR = 40;
/** Maximum lines of one series; a longer one loses its middle. */
const MAX_LINES = 8;

function chartLines(series: readonly PageSeries[]): string[] {
  if (series.length === 0) return [];

  const most = Math.max(1, ...series.flatMap(({ pages }) => pages.map(({ keys }) => keys)));
  return [
    '',
    '  Page sizes over requests, in keys',
    ...series.flatMap((one) => seriesLines(one, most)),
  ];
}

function seriesLines(series: PageSeries, most: number): string[] {
  const { name, pages, count } = series;
  const head = `  ${seriesTitle(series)}`;
  const size = pages[0]?.keys;
  if (name === 'naive' && pages.length > 1 && pages.every(({ keys: each }) => each === size)) {
    return [`${head}, ${thousands(size ?? 0)} each`];
  }

  if (pages.length <= MAX_LINES) return [head, ...pages.map((page, i) => barLine(page, i, most))];

  const shown = pages.slice(0, MAX_LINES - 2);

  // Of a very long series, only the first pages are kept.
  const last = pages.length < count ? [] : pages.slice(-1);
  return [
    head,
    ...shown.map((page, i) => barLine(page, i, most)),
    `${' '.repeat(6)}… ${thousands(count - shown.length - last.length)} more`,
    ...last.map((page) => barLine(page, count - 1, most)),
  ];
}

const EIGHTHS = ['', '▏', '▎', '▍', '▌', '▋', '▊', '▉'];

function barLine({ keys }: PageRead, index: number, most: number): string {
  const eighths = Math.max(keys > 0 ? 1 : 0, Math.round((keys / most) * BAR * 8));
  const bar = '█'.repeat(eighths >> 3) + (EIGHTHS[eighths & 7] ?? '');
  return `  ${thousands(index + 1).padStart(7)}  ${thousands(keys).padStart(7)}  ${bar}`.trimEnd();
}

/** A table of the estimate beside the receipt, with one line for each figure. */
export function comparisonLines(
  { title }: Pick<EstimateRow, 'title'>,
  comparisons: readonly ComparedFigure[],
): string[] {
  const cells = comparisons.map((figure) => {
    const { column, estimate, receipt } = figure;
    const { shortTitle, format } = column;
    return [shortTitle, rangeText(estimate, format), format(receipt), verdictText(figure)];
  });
  const lines = [['', 'estimate', 'receipt', ''], ...cells];
  const table = alignTable(lines, { isRight: (i) => i === 1 || i === 2, gap: 2 });
  return [`Estimate and actual cost: ${lowerFirst(title)}`, ...table.map((line) => `  ${line}`)];
}
