/** The costs of a file's queries, and the table that compares them in the editor and in the terminal. */
import { barText } from '#common/text/bar';
import { cellText, truncate } from '#common/text/escape';
import { figureText, UNKNOWN } from '#common/text/figures';
import { bytesText } from '#common/text/numbers';
import { joined } from '#common/text/sentences';
import { alignTable } from '#common/text/table';
import { versionsText } from '../wording/planFigures';
import { isKnown, toFigure, type CostPlan, type Lane } from './costPlan';
import { laneOn, rankedFigure, versionRangesOf, type FigureName } from './rankedFigure';

export interface QueryCostRow {
  /** Only a query that is done has one: a part would pass for the whole. */
  readonly plan?: CostPlan | undefined;
  /** The rows that were kept. After a search, the plan has all that the server sent. */
  readonly kept?: number | undefined;
  /** The request's line in its file, from 1. It identifies the row in a narrow editor. */
  readonly line: number;
  readonly label: string;
  /** Undefined for a line that cannot run. */
  readonly resource: string | undefined;
  readonly state: 'done' | 'incomplete' | 'running' | 'failed' | 'stopped' | 'skipped' | 'not run';
}

/** What every table of a file's lists knows about a row. */
type FileRow = Pick<QueryCostRow, 'line' | 'resource'>;

/** The resource without its API group. A key prefix stays whole. */
export function resourceText({ resource = UNKNOWN }: FileRow): string {
  return cellText(resource.includes('/') ? resource : resource.replace(/\..*/, ''));
}

export type LaneOf = (query: QueryCostRow) => Lane | undefined;

/** The lane of the user's API server. If its version is unknown, that of the newest versions. */
export const newestLane: LaneOf = ({ plan }) => laneOn(plan?.yours?.lane);

/** The lane of our own run. Undefined on a context. */
export const ownLane: LaneOf = ({ plan }) => (plan?.ran === 'uncached' ? plan.uncached : undefined);

export function rowsOf({ plan, kept }: QueryCostRow): number | undefined {
  const rows = kept ?? plan?.got.rows;
  return rows === undefined ? undefined : toFigure(rows).likely;
}

/** The size of the replies that we received. */
function bytesOf(query: QueryCostRow): number | undefined {
  const own = ownLane(query);
  const bytes = isKnown(own) ? own.work.bytes : query.plan?.got.bytes;
  return bytes === undefined ? undefined : toFigure(bytes).likely;
}

const BAR_WIDTH = 6;
const MAX_RESOURCE_LENGTH = 16;

export interface Column<Row = QueryCostRow> {
  readonly header: string;
  readonly cell: (row: Row) => string;
  readonly isText?: boolean;
}

export const FIRST_COLUMNS: readonly Column<FileRow>[] = [
  { header: 'LINE', cell: ({ line }) => String(line) },
  {
    header: 'RESOURCE',
    cell: (row) => truncate(resourceText(row), MAX_RESOURCE_LENGTH),
    isText: true,
  },
];

export const FIGURE_MARKS = `~ estimated · ${UNKNOWN} no figure`;

function figureColumn(header: string, laneOf: LaneOf, name: FigureName): Column {
  return { header, cell: (query) => rankedFigure(laneOf(query), name)?.text ?? UNKNOWN };
}

/** Scans have a lighter bar, since a key from etcd costs far more than a scanned object. */
export function barColumn<Row>(
  rows: readonly Row[],
  figureOf: (row: Row) => number | undefined,
  name: FigureName,
): Column<Row> {
  const most = rows.reduce((largest, row) => Math.max(largest, figureOf(row) ?? 0), 1);
  const cell = (row: Row): string => {
    const bar = barText((figureOf(row) ?? 0) / most, BAR_WIDTH);
    return name === 'scanned' ? bar.replaceAll('█', '░') : bar;
  };

  return { header: '', cell, isText: true };
}

/** What matters most comes first: an editor beside the file shows about 60 columns. */
function columnsOf(queries: readonly QueryCostRow[]): Column[] {
  const hasServer = queries.some(({ plan }) => plan?.yours);
  const hasRun = queries.some(ownLane);
  const areAllDone = queries.every(({ state }) => state === 'done');
  const ranked = hasServer ? newestLane : ownLane;
  const withBar = (header: string, laneOf: LaneOf, name: FigureName): Column[] => [
    figureColumn(header, laneOf, name),
    barColumn(queries, (query) => rankedFigure(laneOf(query), name)?.value, name),
  ];

  const columns: Column[] = [
    ...FIRST_COLUMNS,
    { header: 'STATE', cell: ({ state }) => (areAllDone ? '' : state), isText: true },
    ...withBar('KEYS', ranked, 'keys'),
    ...withBar('SCANNED', ranked, 'scanned'),
  ];
  if (hasServer && hasRun) columns.push(...withBar('THIS RUN', ownLane, 'keys'));
  return [
    ...columns,
    { header: 'ROWS', cell: (query) => figureText(rowsOf(query)) },
    figureColumn('REQUESTS', hasRun ? ownLane : newestLane, 'requests'),
    { header: 'BYTES', cell: (query) => figureText(bytesOf(query), bytesText) },
    { header: 'QUERY', cell: ({ label }) => cellText(label), isText: true },
  ];
}

const FORM_NAMES = { metadata: 'metadata', table: 'tables', objects: 'whole objects' };

/** Says whose figures the columns with these headers have. */
function legendOf(queries: readonly QueryCostRow[], headers: readonly string[]): string[] {
  const has = (header: string): boolean => headers.includes(header);
  if (!queries.some(({ plan }) => plan?.yours)) {
    const work = [
      has('KEYS') ? 'KEYS read from etcd' : '',
      has('REQUESTS') ? 'REQUESTS sent to etcd' : '',
      has('SCANNED') ? 'objects SCANNED in the watch cache' : '',
    ];
    return [work.filter(Boolean).join(', '), FIGURE_MARKS];
  }

  const versions = versionRangesOf(queries.map(({ plan }) => plan?.yours?.lane)).at(-1);
  const server = `Your API server${versions?.from ? `, as it works ${versionsText(versions)}` : ''}`;
  const hasRun = queries.some(ownLane);
  const work = [];
  if (has('KEYS')) {
    work.push(
      has('REQUESTS') && !hasRun
        ? 'KEYS read from etcd, REQUESTS sent to etcd'
        : 'KEYS read from etcd',
    );
  }

  if (has('SCANNED')) work.push('objects SCANNED in its cache');
  const ofServer = note(server, work.join(', '));

  if (hasRun) {
    const ours = ['REQUESTS', 'BYTES'].filter(has).join(' and ');
    const keys = has('THIS RUN') ? 'keys (THIS RUN)' : '';
    return [
      ofServer,
      note('Our run on etcd', [keys, ours].filter(Boolean).join(', ')),
      FIGURE_MARKS,
    ];
  }

  const sent = queries.filter((query) => bytesOf(query) !== undefined);
  const forms = new Set(sent.map(({ plan }) => FORM_NAMES[plan?.got.form ?? 'objects']));
  const ofBytes = has('BYTES') ? `BYTES: ${[...forms].join(' or ')}, as JSON` : '';
  return [ofServer, joined([ofBytes, FIGURE_MARKS])];
}

/** A part of the legend. Empty if the table has none of its columns. */
const note = (subject: string, text: string): string => subject && text && `${subject}: ${text}`;

/** Returns the header, one line for each row, and the legend. Drops the columns without any figure. */
export function costTable<Row>(
  rows: readonly Row[],
  all: readonly Column<Row>[],
  legendFor: (headers: readonly string[]) => string[],
): string[] {
  const isFilled = ({ cell }: Column<Row>): boolean =>
    rows.some((row) => cell(row) !== '' && cell(row) !== UNKNOWN);
  const columns = all.filter(isFilled);
  const headers = columns.map(({ header }) => header);
  const lines = rows.map((row) => columns.map(({ cell }) => cell(row)));
  const isRight = (index: number): boolean => columns[index]?.isText !== true;
  const legend = legendFor(headers).filter((line) => line !== '');
  return [...alignTable([headers, ...lines], { isRight, gap: 2 }), ...legend];
}

export const queryCostTable = (queries: readonly QueryCostRow[]): string[] =>
  costTable(queries, columnsOf(queries), (headers) => legendOf(queries, headers));
