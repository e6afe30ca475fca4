/** Items of the engine as rows of the grid. */
import { toHex } from '../common/bytes';
import { keyText } from '../kube/print/keyText';
import type { StoredObject } from '../kube/decode/object';
import type { TableColumns } from '../kube/printing/tableColumns';
import type { Row } from '../protocol/model';
import type { ListItem } from '../store/interfaces';
import type { StoredValue } from '../targets/target';

/** The table cells of an object. Empty for values that are not objects. */
export type CellsOf = (object: StoredObject) => readonly string[];

/** What is longer than a screen is cut. */
const LONGEST_CELL = 1000;

export function cellsOf({ cells }: TableColumns, now: number): CellsOf {
  const short = (text: string): string =>
    text.length > LONGEST_CELL ? `${text.slice(0, LONGEST_CELL)}…` : text;
  return (object) => cells(object, now).map(short);
}

/** A value that is not an object uses its key as its name. */
export function rowOf(
  { key, modRevision, size, object }: ListItem<StoredValue>,
  cells?: CellsOf,
): Row {
  const read = cells && { cells: object.object ? cells(object.object) : [] };
  const shared = { key: toHex(key), version: modRevision.toString(), size, ...read };
  const metadata = object.object?.metadata;
  if (metadata === undefined) {
    return { ...shared, namespace: '', name: keyText(key), labels: [], created: '' };
  }
  const { namespace, name, labels, creationTimestamp } = metadata;
  return { ...shared, namespace, name, labels: [...labels], created: creationTimestamp ?? '' };
}
