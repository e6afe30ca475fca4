/** The columns that `kubectl get` shows by default. */
import type { Clock } from '#common/time/clock';
import { cellText } from '#common/text/escape';
import { printedCell } from '#engine/kube/columns/customColumns';
import type { ServedTable } from '#engine/kube/columns/tableColumns';
import { UNKNOWN_VALUE } from '#engine/kube/columns/values';
import { hasMaskedColumns, MASK, withoutSecretData } from '#engine/kube/print/printable';
import { listAt } from '#engine/lists/targets/jsonFields';
import type { PrintedItem } from './rows';
import type { TerminalColumn } from './table';

export function kubectlColumns(
  table: ServedTable,
  showSecrets: boolean,
  clock: Clock,
): TerminalColumn[] {
  // The cells of an object are read together, once.
  let cached: { readonly item: PrintedItem; readonly cells: readonly string[] } | undefined;
  const cellsOf = (item: PrintedItem): readonly string[] => {
    if (cached?.item !== item) {
      cached = { item, cells: readCells(table, item, showSecrets, clock.now()) };
    }

    return cached.cells;
  };

  return table.columnDefinitions.flatMap(({ name, priority }, i): TerminalColumn[] => {
    const cell = (item: PrintedItem): string => cellText(cellsOf(item)[i] ?? '');
    return priority > 0 ? [] : [{ header: cellText(name.toUpperCase()), cell }];
  });
}

function readCells(
  { columnDefinitions, row }: ServedTable,
  { key, object: { object, tableRow } }: PrintedItem,
  showSecrets: boolean,
  now: number,
): string[] {
  if (object === undefined) return [];

  const masked = (text: string): string =>
    showSecrets ? text : withoutSecretData(text, object, key);
  const nameAnd = (other: string): string[] =>
    columnDefinitions.map(({ format }) =>
      format === 'name' ? masked(object.metadata.name) : other,
    );
  if (object.encoding === 'encrypted') return nameAnd(UNKNOWN_VALUE);
  if (!showSecrets && hasMaskedColumns(object, key)) return nameAnd(MASK);

  const cells = tableRow?.cells ?? listAt(row(object, now), 'cells');
  return cells.map((cell) => masked(printedCell(cell)));
}
