/** The columns of the Requests tab: for requests to etcd, and for those to an API server. */
import { bytesText, counted, thousands } from '#common/text/numbers';
import { receiptKeyText } from '#common/text/rows';
import { duration } from '#common/text/time';
import { retryText } from '#protocol/wording/costText';
import { isOwnRead } from '#protocol/costs/listCost';
import { bytesSoFar, type Run, type RunPage, type RunRequest } from './run';

/** All that the table knows about one column. */
export interface RequestColumn<R> {
  readonly title: string;
  /** How its cells are drawn. The waterfall has bars, and takes the room that is left. */
  readonly look: 'number' | 'text' | 'key' | 'waterfall';
  readonly text: (request: R) => string;
  /** A CSS length, which may follow the column's texts. */
  readonly width: string | ((texts: readonly string[]) => string);
  /** Its width in a narrow panel, if that differs. */
  readonly narrowWidth?: string;
  /** The column is left out while every request has this text. */
  readonly usualText?: string;
}

export interface RequestTable<R> {
  readonly label: string;
  readonly columns: readonly RequestColumn<R>[];
  readonly requestsOf: (run: Run) => readonly R[];
  readonly isQuiet?: (request: R) => boolean;
  readonly hasFailed?: (request: R) => boolean;
}

const sampleOutcome = ({ error, operation }: RunRequest): string =>
  `sample, not counted (${error?.message ?? operation})`;

function outcome(request: RunRequest): string {
  const { operation, error, chunks } = request;
  const chunksText = chunks === undefined ? undefined : counted(chunks, 'chunk');
  const note = retryText(request) ?? error?.message ?? chunksText;
  return note === undefined ? operation : `${operation} (${note})`;
}

/** The width of the longest text. One beyond `maxLength` characters is cut off, and has a tooltip. */
function fitTexts(size: { characterEm: number; minLength: number; maxLength: number }) {
  return (texts: readonly string[]): string => {
    const longest = texts.reduce((max, { length }) => Math.max(max, length), size.minLength);
    const length = Math.min(longest, size.maxLength);
    return `calc(${length} * ${size.characterEm}em + 2 * var(--cell-padding))`;
  };
}

export const etcdTable: RequestTable<RunRequest> = {
  label: 'Requests to etcd',
  columns: [
    { title: '#', look: 'number', text: ({ n }) => thousands(n), width: '52px' },
    {
      title: 'Operation',
      look: 'text',
      text: (request) => (request.sample ? sampleOutcome(request) : outcome(request)),
      width: fitTexts({ characterEm: 0.55, minLength: 10, maxLength: 40 }),
      narrowWidth: '80px',
      usualText: 'list',
    },
    {
      title: 'Page size',
      look: 'number',
      text: ({ limit }) => (limit === 0 ? 'all' : thousands(limit)),
      width: '92px',
      narrowWidth: '76px',
    },
    {
      title: 'Keys',
      look: 'number',
      text: ({ keys }) => thousands(keys),
      width: '64px',
      narrowWidth: '58px',
    },
    {
      title: 'Matched',
      look: 'number',
      text: ({ sample, matched }) => (sample ? '–' : thousands(matched)),
      width: '84px',
      narrowWidth: '72px',
    },
    {
      title: 'Bytes',
      look: 'number',
      text: (request) => bytesText(bytesSoFar(request)),
      width: '76px',
      narrowWidth: '72px',
    },
    {
      title: 'Time',
      look: 'number',
      text: ({ ended, durationMs }) => (ended ? duration(durationMs) : '…'),
      width: '68px',
      narrowWidth: '64px',
    },
    { title: 'Waterfall', look: 'waterfall', text: () => '', width: '240px' },
    {
      title: 'Start key',
      look: 'key',
      text: ({ startKey }) => receiptKeyText(startKey),
      width: fitTexts({ characterEm: 0.61, minLength: 9, maxLength: 160 }),
    },
  ],
  requestsOf: ({ requests }) => requests,
  isQuiet: isOwnRead,
  hasFailed: ({ error }) => error !== undefined,
};

const PAGE_SERVERS = { cache: 'watch cache', etcd: 'etcd' };
const NOT_SHOWN = '–';

export const apiServerTable: RequestTable<RunPage> = {
  label: 'Requests to the API server',
  columns: [
    { title: '#', look: 'number', text: ({ n }) => thousands(n), width: '48px' },
    {
      title: 'Limit',
      look: 'number',
      text: ({ limit }) => (limit === 0 ? 'none' : thousands(limit)),
      width: '64px',
    },
    {
      title: 'Rows',
      look: 'number',
      text: ({ ended, rows }) => (ended ? thousands(rows) : '…'),
      width: '64px',
    },
    {
      title: 'Served by',
      look: 'text',
      text: ({ servedBy }) => (servedBy ? PAGE_SERVERS[servedBy] : NOT_SHOWN),
      width: '104px',
      usualText: NOT_SHOWN,
    },
    {
      title: 'JSON size',
      look: 'number',
      text: (page) => (page.ended || bytesSoFar(page) > 0 ? bytesText(bytesSoFar(page)) : '…'),
      width: '92px',
    },
    {
      title: 'Time',
      look: 'number',
      text: ({ ended, durationMs }) => (ended ? duration(durationMs) : '…'),
      width: '72px',
    },
    { title: 'Waterfall', look: 'waterfall', text: () => '', width: '160px' },
  ],
  requestsOf: ({ pages }) => pages,
};
