/** Rows and receipts as files. Text in, text out. */
import { csvText } from '#common/text/csv';
import { labelsText } from '#common/text/rows';
import type { ListTotal, RequestEntry, ListRow } from '#protocol/model';
import { isServed, type ServedPage, type WorkedOut } from '#protocol/costs/served';
import type { GridColumn } from '#protocol/rows/columns';

const csvColumns = ['namespace', 'name', 'labels', 'created', 'resourceVersion', 'size'] as const;

/** The rows and columns that the grid shows. */
export interface ShownTable {
  readonly rows: Iterable<ListRow>;
  readonly columns: readonly GridColumn[];
}

/** The name and reader of each shown column that an export adds to the fields that every file has. */
const appended = (columns: readonly GridColumn[]): (readonly [string, GridColumn['copy']])[] =>
  columns.flatMap(({ exportName, copy }) =>
    exportName === undefined ? [] : [[exportName, copy] as const],
  );

/** `hasSizes` is false for rows that came as metadata. */
export function toCsv(
  rows: Iterable<ListRow>,
  columns: readonly GridColumn[] = [],
  hasSizes = true,
): string {
  const more = appended(columns);
  const values = Array.from(rows, (row) => [
    row.namespace,
    row.name,
    labelsText(row.labels),
    row.created,
    row.version,
    hasSizes ? row.size : '',
    ...more.map(([, copy]) => copy(row)),
  ]);
  return csvText([...csvColumns, ...more.map(([name]) => name)], values, { keepControls: true });
}

/** The rows as objects for JSON. `hasKeys` is false for an API server, which does not say where it stores them. */
function plainRows(
  rows: Iterable<ListRow>,
  hasKeys = true,
  columns: readonly GridColumn[] = [],
  hasSizes = true,
): object[] {
  const more = appended(columns);
  return Array.from(rows, (row) => ({
    namespace: row.namespace,
    name: row.name,
    // A label may be named `__proto__`: `fromEntries` defines it as any other.
    labels: Object.fromEntries(row.labels),
    created: row.created,
    resourceVersion: row.version,
    size: hasSizes ? row.size : null,
    ...(hasKeys && { keyHex: row.key }),
    ...Object.fromEntries(more.map(([name, copy]) => [name, copy(row)])),
  }));
}

export const rowsToJson = (...table: Parameters<typeof plainRows>): string =>
  `${JSON.stringify(plainRows(...table), null, 2)}\n`;

export const toNdjson = (...table: Parameters<typeof plainRows>): string =>
  plainRows(...table)
    .map((row) => `${JSON.stringify(row)}\n`)
    .join('');

/**
 * The receipt as JSON lines, as the command line prints it: requests, then the totals.
 * A list through an API server has other fields, and so other types of lines.
 */
export function toReceipt(
  requests: readonly (RequestEntry | ServedPage)[],
  total: ListTotal | null,
  workedOut: readonly WorkedOut[] = [],
): string {
  // Only the panel uses these fields. `JSON.stringify` leaves out what is undefined.
  const pageOnly = {
    ended: undefined,
    arriving: undefined,
    chunkSizes: undefined,
    decodeMs: undefined,
    sharedLink: undefined,
  };
  const lines = requests.map((request) =>
    JSON.stringify({ type: 'operation' in request ? 'request' : 'page', ...request, ...pageOnly }),
  );
  for (const list of workedOut) lines.push(JSON.stringify({ type: 'workedOut', ...list }));
  if (total) lines.push(JSON.stringify({ type: isServed(total) ? 'served' : 'total', ...total }));
  return lines.map((line) => `${line}\n`).join('');
}

/** Names an export, as in `pods-web-rv84213.csv`, with only characters that every file system takes. */
export function fileName(
  resource: string,
  namespace: string,
  revision: string | null,
  ending: string,
): string {
  const parts = [resource, namespace, revision && `rv${revision}`].filter(Boolean);
  const stem = parts
    .join('-')
    .replaceAll(' ', '-')
    .replace(/[^A-Za-z0-9.-]+/g, '_');
  return `${stem === '' ? 'list' : stem}.${ending}`;
}
