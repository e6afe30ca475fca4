/** Tables for spreadsheets. */
import { cellText } from './escape';

/** Null and undefined become empty cells. */
type Value = string | number | null | undefined;

const NEGATIVE_NUMBER = /^-\d+(?:\.\d+)?(?:e[-+]?\d+)?$/;

/** Puts an apostrophe before text that a spreadsheet would run as a formula. */
export const inertText = (text: string): string =>
  /^[=+\-@\t\r\n|%]/.test(text) && !NEGATIVE_NUMBER.test(text) ? `'${text}` : text;

/** A spreadsheet that splits at semicolons or tabs ignores our quotes, and starts a cell here. */
const INNER_FORMULA = /[;\t\r\n](?=[" ]*[=+\-@|%])/g;

/**
 * Writes CSV by RFC 4180, with its CRLF, and without formulas. Escapes control characters, since
 * the text may go to a terminal; `keepControls` is for text that goes only to a file.
 */
export function csvText(
  columns: readonly string[],
  rows: readonly (readonly Value[])[],
  { keepControls = false } = {},
): string {
  const cell = (value: Value): string => {
    if (typeof value !== 'string') return value?.toString() ?? '';

    const safe = inertText(keepControls ? value : cellText(value)).replace(INNER_FORMULA, "$&'");
    return /[",\r\n]|^\s|\s$/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
  };

  return [columns, ...rows].map((values) => `${values.map(cell).join(',')}\r\n`).join('');
}
