/** Tables as CSV for spreadsheets (RFC 4180). */
import { cellText } from '../../common/text/escape';

type Value = string | number | undefined;

export function csvText(columns: readonly string[], rows: readonly (readonly Value[])[]): string {
  const lines = [columns, ...rows].map((cells) => cells.map(csvCell).join(','));
  return [...lines, ''].join('\r\n');
}

/** A text that a spreadsheet would take for a formula gets an apostrophe. */
function csvCell(value: Value): string {
  if (typeof value !== 'string') return value?.toString() ?? '';
  const plain = cellText(value);
  const safe = /^[=+\-@|%]/.test(plain) ? `'${plain}` : plain;
  return /[",\r\n]|^\s|\s$/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}
