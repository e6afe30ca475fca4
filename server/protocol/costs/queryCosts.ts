/** The costs of a file's queries, and the table that compares them in the editor and in the terminal. */
import { barText } from '#common/text/bar';
import { cellText, truncate } from '#common/text/escape';
import { figureText, UNKNOWN } from '#common/text/figures';
import { bytesText } from '#common/text/numbers';
import { joined } from '#common/text/sentences';
import { alignTable } from '#common/text/table';
import type { ListTotal } from '../model';
import { markedFigure, versionsText } from '../wording/serverWorkText';
import { listCost } from './listCost';
import { isServed } from './served';
import type { ClusterWork, ServerWork } from './serverWork';

/** What our own engine read. A figure is absent if it is unknown. */
export type RunWork = Pick<ServerWork, 'keys' | 'scanned' | 'etcdRequests'>;

export interface QueryCost {
  /** Absent for a list that no API server could send. */
  readonly cluster?: ClusterWork | undefined;
  /** Absent for a run through an API server. */
  readonly run?: RunWork | undefined;
  readonly rows?: number;
  /** The size of the replies that we received. */
  readonly bytes?: number;
  /** What an API server sent in place of whole objects. */
  readonly form?: 'metadata' | 'table' | undefined;
}

export interface QueryCostRow extends QueryCost {
  /** The request's line in its file, from 1. It identifies the row in a narrow editor. */
  readonly line: number;
  readonly label: string;
  /** Undefined for a line that cannot run. */
  readonly resource: string | undefined;
  readonly state: 'done' | 'running' | 'failed' | 'stopped' | 'skipped' | 'not run';
}

/** What our own engine read for a list. Undefined if an API server ran it. */
export function runWork(total: ListTotal): RunWork | undefined {
  if (isServed(total)) return undefined;

  // The receipt's `fetched` includes what our watch cache scanned.
  if (total.servedBy === 'watchcache') return { keys: 0, scanned: total.fetched };

  // The receipt then sums keys from etcd and scanned objects, which cannot be told apart.
  if (total.servedBy === 'mixed') return {};
  return { keys: total.fetched, etcdRequests: listCost(total).requests };
}

/** The resource without its API group. A key prefix stays whole. */
export function resourceText({ resource = UNKNOWN }: QueryCostRow): string {
  return cellText(resource.includes('/') ? resource : resource.replace(/\..*/, ''));
}

/** The API server's work for a query. If its version is unknown, that of the newest versions. */
export const newestWork = ({ cluster }: QueryCost): ServerWork => cluster?.cases.at(-1)?.work ?? {};

const BAR_WIDTH = 6;
const MAX_RESOURCE_LENGTH = 16;

interface Column {
  readonly header: string;
  readonly cell: (query: QueryCostRow) => string;
  readonly isText?: boolean;
}

type WorkOf = (query: QueryCost) => ServerWork;

function figureColumn(header: string, workOf: WorkOf, name: keyof RunWork): Column {
  const cell = (query: QueryCost): string => {
    const work = workOf(query);
    return figureText(work[name], (figure) => markedFigure(work, figure));
  };

  return { header, cell };
}

/** Scans have a lighter bar, since a key from etcd costs far more than a scanned object. */
function barColumn(queries: readonly QueryCost[], workOf: WorkOf, name: keyof RunWork): Column {
  const figureOf = (query: QueryCost): number => workOf(query)[name] ?? 0;
  const most = Math.max(1, ...queries.map(figureOf));
  const cell = (query: QueryCost): string => {
    const bar = barText(figureOf(query) / most, BAR_WIDTH);
    return name === 'scanned' ? bar.replaceAll('█', '░') : bar;
  };

  return { header: '', cell, isText: true };
}

/** What matters most comes first: an editor beside the file shows about 60 columns. */
function columnsOf(queries: readonly QueryCostRow[]): Column[] {
  const hasServer = queries.some(({ cluster }) => cluster);
  const hasRun = queries.some(({ run }) => run);
  const areAllDone = queries.every(({ state }) => state === 'done');
  const ofRun: WorkOf = ({ run }) => run ?? {};
  const ranked = hasServer ? newestWork : ofRun;
  const withBar = (header: string, workOf: WorkOf, name: keyof RunWork): Column[] => [
    figureColumn(header, workOf, name),
    barColumn(queries, workOf, name),
  ];
  const resource = (query: QueryCostRow) => truncate(resourceText(query), MAX_RESOURCE_LENGTH);

  const columns: Column[] = [
    { header: 'LINE', cell: ({ line }) => String(line) },
    { header: 'RESOURCE', cell: resource, isText: true },
    { header: 'STATE', cell: ({ state }) => (areAllDone ? '' : state), isText: true },
    ...withBar('KEYS', ranked, 'keys'),
    ...withBar('SCANNED', ranked, 'scanned'),
  ];
  if (hasServer && hasRun) columns.push(...withBar('THIS RUN', ofRun, 'keys'));
  return [
    ...columns,
    { header: 'ROWS', cell: ({ rows }) => figureText(rows) },
    figureColumn('REQUESTS', hasRun ? ofRun : newestWork, 'etcdRequests'),
    { header: 'BYTES', cell: ({ bytes }) => figureText(bytes, bytesText) },
    { header: 'QUERY', cell: ({ label }) => cellText(label), isText: true },
  ];
}

const FORM_NAMES = { metadata: 'metadata', table: 'tables', objects: 'whole objects' };

/** Says whose figures the columns with these headers have. */
function legendOf(queries: readonly QueryCostRow[], headers: readonly string[]): string[] {
  const has = (header: string): boolean => headers.includes(header);
  const marks = `~ worked out · ${UNKNOWN} no figure`;
  const cases = queries.find(({ cluster }) => cluster)?.cluster?.cases;
  if (cases === undefined) {
    const ofEtcd = note(['KEYS', 'REQUESTS'].filter(has).join(' and '), 'etcd');
    return [joined([ofEtcd, has('SCANNED') ? 'SCANNED: watch cache' : '']), marks];
  }

  const { versions } = cases.at(-1) ?? {};
  const server = `Your API server${versions?.from ? ` ${versionsText(versions)}` : ''}`;
  const hasRun = queries.some(({ run }) => run);
  const work = [];
  if (has('KEYS'))
    work.push(has('REQUESTS') && !hasRun ? 'KEYS in REQUESTS to etcd' : 'KEYS from etcd');
  if (has('SCANNED')) work.push('SCANNED in its cache');
  const ofServer = note(server, work.join(', '));

  if (hasRun) {
    const ours = ['REQUESTS', 'BYTES'].filter(has).join(' and ');
    const keys = has('THIS RUN') ? 'keys (THIS RUN)' : '';
    return [ofServer, note('Our run on etcd', [keys, ours].filter(Boolean).join(', ')), marks];
  }

  const sent = queries.filter(({ bytes }) => bytes !== undefined);
  const forms = new Set(sent.map(({ form }) => FORM_NAMES[form ?? 'objects']));
  const ofBytes = has('BYTES') ? `BYTES: ${[...forms].join(' or ')}, as JSON` : '';
  return [ofServer, joined([ofBytes, marks])];
}

/** A part of the legend. Empty if the table has none of its columns. */
const note = (subject: string, text: string): string => subject && text && `${subject}: ${text}`;

/** Returns the header, one line for each query, and the legend. Drops the columns without any figure. */
export function queryCostTable(queries: readonly QueryCostRow[]): string[] {
  const isFilled = ({ cell }: Column): boolean =>
    queries.some((query) => cell(query) !== '' && cell(query) !== UNKNOWN);
  const columns = columnsOf(queries).filter(isFilled);
  const headers = columns.map(({ header }) => header);
  const lines = queries.map((query) => columns.map(({ cell }) => cell(query)));
  const isRight = (index: number): boolean => columns[index]?.isText !== true;
  const legend = legendOf(queries, headers).filter((line) => line !== '');
  return [...alignTable([headers, ...lines], { isRight, gap: 2 }), ...legend];
}
