/** Rows as a table that a user pastes elsewhere. */
import { inertText } from '#common/text/csv';
import { cellText } from '#common/text/escape';
import type { ListRow } from '#protocol/model';
import type { GridColumn } from '#protocol/rows/columns';

export interface CopiedTable {
  /** Columns are separated by tabs. */
  readonly text: string;
  /** The version for spreadsheets: no cell turns into a date or a formula. */
  readonly html: string;
}

const escaped = (text: string): string =>
  text.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

/** Marks a cell as text, for Excel and for LibreOffice. */
const asText = `style="mso-number-format:'\\@'" sdnum="1033;0;@"`;

export function copiedTable(
  columns: readonly GridColumn[],
  rows: Iterable<ListRow>,
  withHeaders: boolean,
): CopiedTable {
  // The time itself is copied in place of an age.
  const titles = columns.map(({ id, title }) => (id === 'age' ? 'CREATED' : title));
  const lines = [
    ...(withHeaders ? [titles] : []),
    ...Array.from(rows, (row) => columns.map(({ copy }) => inertText(cellText(copy(row))))),
  ];
  const cells = (line: readonly string[]): string =>
    line.map((cell) => `<td ${asText}>${escaped(cell)}</td>`).join('');
  return {
    text: lines.map((line) => line.join('\t')).join('\n'),
    html: `<table>${lines.map((line) => `<tr>${cells(line)}</tr>`).join('')}</table>`,
  };
}
