/** Rows and receipts as files. Text in, text out. */
import { csvText } from '#common/text/csv';
import { labelsText } from '#common/text/rows';
import type { ListTotal, RequestEntry, ListRow } from '#protocol/model';
import { isServed, type ServedPage } from '#protocol/served';

const csvColumns = ['namespace', 'name', 'labels', 'created', 'resourceVersion', 'size'] as const;

export function toCsv(rows: Iterable<ListRow>): string {
  const values = Array.from(rows, ({ namespace, name, labels, created, version, size }) => [
    namespace,
    name,
    labelsText(labels),
    created,
    version,
    size,
  ]);
  return csvText(csvColumns, values, { keepControls: true });
}

/** A label may be named `__proto__`: `fromEntries` defines it as any other. */
function plainRow(row: ListRow, hasKeys: boolean): object {
  const { namespace, name, labels, created, version, size, key } = row;
  return {
    namespace,
    name,
    labels: Object.fromEntries(labels),
    created,
    resourceVersion: version,
    size,
    ...(hasKeys && { keyHex: key }),
  };
}

/** `hasKeys` is false for rows of an API server, which does not say where it stores them. */
export function rowsToJson(rows: Iterable<ListRow>, hasKeys = true): string {
  return `${JSON.stringify(
    Array.from(rows, (row) => plainRow(row, hasKeys)),
    null,
    2,
  )}\n`;
}

export function toNdjson(rows: Iterable<ListRow>, hasKeys = true): string {
  return Array.from(rows, (row) => `${JSON.stringify(plainRow(row, hasKeys))}\n`).join('');
}

/**
 * The receipt as JSON lines, as the command line prints it: requests, then the totals.
 * A list through an API server has other fields, and so other types of lines.
 */
export function toReceipt(
  requests: readonly (RequestEntry | ServedPage)[],
  total: ListTotal | null,
): string {
  const pageOnly = { ended: undefined, arriving: undefined, chunkSizes: undefined };
  const lines = requests.map((request) =>
    JSON.stringify({ type: 'operation' in request ? 'request' : 'page', ...request, ...pageOnly }),
  );
  if (total) lines.push(JSON.stringify({ type: isServed(total) ? 'served' : 'total', ...total }));
  return lines.map((line) => `${line}\n`).join('');
}

/** `pods-web-rv84213.csv`; only characters that every file system takes. */
export function fileName(
  resource: string,
  namespace: string,
  revision: string | null,
  ending: string,
): string {
  const parts = [resource, namespace, revision ? `rv${revision}` : ''].filter(
    (part) => part !== '',
  );
  const stem = parts.join('-').replace(/[^A-Za-z0-9.-]+/g, '_');
  return `${stem === '' ? 'list' : stem}.${ending}`;
}
