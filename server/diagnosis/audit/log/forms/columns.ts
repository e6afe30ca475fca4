/** Maps the columns of a table, in CSV or JSON, to the fields of a request. */
import { fieldsOf, nestFields, textOf, type Fields } from './fields';

/** Databases change the letter case and the dots of a field's name. */
export const spelling = (name: string): string => name.toLowerCase().replace(/[\s._-]/g, '');

const FIELD_NAMES: ReadonlyMap<string, string> = new Map([
  ...`auditID stage verb requestURI user user.username impersonatedUser impersonatedUser.username
    userAgent sourceIPs objectRef responseStatus responseStatus.code responseStatus.message
    requestReceivedTimestamp
    stageTimestamp annotations`
    .split(/\s+/)
    .map((name) => [spelling(name), name] as const),
  ['username', 'user.username'],
  ['requestreceivedtime', 'requestReceivedTimestamp'],
  ['stagereceivedtime', 'stageTimestamp'],
]);

/** Without quotes and without the zone that the Azure portal adds. */
const bareName = (cell: string): string =>
  cell
    .trim()
    .replaceAll('"', '')
    .replace(/ \[UTC\]$/, '');

export const columnName = (cell: string): string =>
  FIELD_NAMES.get(spelling(bareName(cell))) ?? bareName(cell);

/** AKSAudit has names of its own. */
export function columnsOf(header: readonly string[]): string[] {
  const names = header.map(bareName);
  return names.includes('RequestUri') && names.includes('Verb') ? names : header.map(columnName);
}

/** Log Analytics describes each column with an object. */
export const jsonColumns = (columns: readonly unknown[]): string[] =>
  columnsOf(columns.map((column, i) => textOf(fieldsOf(column).name) || `${i}`));

export const rowFields = (columns: readonly string[], cells: readonly unknown[]): Fields =>
  nestFields(
    cells.map((cell, i) => [columns[i] ?? `${i}`, typeof cell === 'string' ? cell.trim() : cell]),
  );
