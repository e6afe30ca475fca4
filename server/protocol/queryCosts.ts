/** The table that compares the queries of a file, in the editor and in the terminal. */
import { barText } from '#common/text/bar';
import { cellText } from '#common/text/escape';
import { figureText, UNKNOWN } from '#common/text/figures';
import { bytesText, thousands } from '#common/text/numbers';
import { alignTable } from '#common/text/table';
import type { ServerWork } from './serverWork';

export interface QueryCost extends ServerWork {
  readonly rows?: number;
  /** The size of the replies that we received. */
  readonly bytes?: number;
}

export interface QueryCostRow extends QueryCost {
  /** The request's line in its file, from 1. It identifies the row in a narrow editor. */
  readonly line: number;
  readonly label: string;
  readonly state: 'done' | 'running' | 'failed' | 'stopped' | 'skipped' | 'not run';
}

const BAR_WIDTH = 6;
/** The query is last, so that a long command cannot push the figures out of view. */
const HEADERS = ['LINE', 'KEYS', '', 'REQUESTS', 'SCANNED', '', 'ROWS', 'BYTES', 'QUERY'];
const LEGEND = `KEYS and REQUESTS: etcd · SCANNED: watch cache · ~ worked out · ${UNKNOWN} no figure`;

/** Keys and scans have separate bars, since a key from etcd costs far more than a scanned object. */
export function queryCostTable(queries: readonly QueryCostRow[]): string[] {
  const mostKeys = Math.max(1, ...queries.map(({ keys, minKeys }) => keys ?? minKeys ?? 0));
  const mostScanned = Math.max(1, ...queries.map(({ scanned }) => scanned ?? 0));
  const lines = queries.map((query) => {
    const { keys, minKeys, scanned, label, state } = query;
    const marked = (count: number): string => `${query.isWorkedOut ? '~' : ''}${thousands(count)}`;
    return [
      String(query.line),
      minKeys === undefined ? figureText(keys, marked) : `≥ ~${thousands(minKeys)}`,
      barText((keys ?? minKeys ?? 0) / mostKeys, BAR_WIDTH),
      figureText(query.etcdRequests, marked),
      figureText(scanned, marked),
      barText((scanned ?? 0) / mostScanned, BAR_WIDTH),
      figureText(query.rows),
      figureText(query.bytes, bytesText),
      cellText(state === 'done' ? label : `(${state}) ${label}`),
    ];
  });
  const isRight = (column: number): boolean => !['', 'QUERY'].includes(HEADERS[column] ?? '');
  return [...alignTable([HEADERS, ...lines], { isRight, gap: 2 }), LEGEND];
}
