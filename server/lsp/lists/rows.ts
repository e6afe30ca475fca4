/** Converts the engine's items to rows of the grid. */
import { toHex, utf8Strict } from '#common/cluster/bytes';
import { truncate } from '#common/text/escape';
import { leaseText } from '#common/text/leaseText';
import { detectEncoding } from '#engine/kube/decode/encoding';
import { groupOf } from '#engine/kube/fields/selectableFields';
import { groupKindOf } from '#engine/kube/print/groupKind';
import { keyText } from '#engine/kube/print/keyText';
import { hasMaskedColumns, isMasked, MASK, withoutSecretData } from '#engine/kube/print/printable';
import { mayBeSecret } from '#engine/kube/print/secrets';
import { findColumns } from '#engine/kube/columns/builtInColumns';
import { RFC3339 } from '#engine/kube/columns/customColumns';
import { parseLayout } from '#engine/kube/columns/resourceColumns';
import type { RowCells, TableColumns } from '#engine/kube/columns/tableColumns';
import type { ListRow } from '#protocol/model';
import type { ListItem } from '#engine/store/interfaces';
import { storageCells } from '#engine/lists/targets/storedForm';
import type { StoredValue, ListTarget } from '#engine/lists/targets/target';
import type { StoredObject } from '#engine/kube/decode/storedObject';
import { MAX_CELL_LENGTH } from '#protocol/rows/columns';
import { leadsToPods } from '../objects/objectLinks';

/** The table cells of an object. */
export type CellReader = (object: StoredObject) => RowCells;

const kindColumn: TableColumns = { headers: ['KIND'], cells: ({ kind }) => [kind] };

/** For a list of every kind on a context, whose rows have no stored version to name their group. */
export const groupKindColumn: TableColumns = {
  headers: ['KIND'],
  cells: (object) => [groupKindOf(object)],
};

/** Says whether a row of such a list has Show Pods in its menu. */
export function withPodsLink(row: ListRow, { object: stored }: ListItem<StoredValue>): ListRow {
  const { apiVersion = '', kind = '' } = stored.object ?? {};
  return { ...row, leadsToPods: leadsToPods(groupOf(apiVersion), kind) };
}

/** The resource's columns, or KIND for a prefix, which may hold several kinds. */
export const gridColumns = ({ kind, columns }: ListTarget): TableColumns | undefined =>
  kind === 'values' ? kindColumn : columns;

/** The headers that kubectl shows only with `-o wide`. */
export function wideHeaders({ printerColumns, groupResource }: ListTarget): string[] {
  const builtIn = findColumns(groupResource);
  const columns = printerColumns ?? (builtIn ? parseLayout(builtIn.layout) : []);
  return columns.filter(({ priority = 0 }) => priority > 0).map(({ name }) => name.toUpperCase());
}

export function createCellReader({ cells, timedCells }: TableColumns, now: number): CellReader {
  const shorten = (text: string): string => truncate(text, MAX_CELL_LENGTH);
  return (object) => {
    const read = timedCells?.(object, now) ?? { cells: cells(object, now) };
    return { ...read, cells: read.cells.map(shorten) };
  };
}

/** Converts a listed item into a row of the grid. A value that is not an object uses its key as its name. */
export function toRow(
  { key, modRevision, size, lease, object: stored }: ListItem<StoredValue>,
  cells?: CellReader,
  withStorage = false,
): ListRow {
  const { object } = stored;
  const cellsField = cells && (object ? shownCells(object, key, cells) : { cells: [] });
  const storage = withStorage && { storage: storageCells(stored) };
  const shared = {
    key: toHex(key),
    version: modRevision.toString(),
    size,
    ...cellsField,
    ...storage,
    ...(lease !== undefined && { lease: leaseText(lease) }),
  };
  if (object === undefined) {
    const value = shownValue(key, stored.value);
    return { ...shared, namespace: '', name: keyText(key), labels: [], created: '', value };
  }

  const { namespace, name, creationTimestamp, deletionTimestamp } = object.metadata;
  const labels = shownLabels(object, key);
  return {
    ...shared,
    namespace: withoutSecretData(namespace, object, key),
    name: withoutSecretData(name, object, key),
    labels,
    created: creationTimestamp ?? '',
    ...(deletionTimestamp !== undefined && { isBeingDeleted: true }),
  };
}

function shownValue(key: Uint8Array, value: Uint8Array): string {
  if (mayBeSecret(key, value)) return MASK;
  if (detectEncoding(value).kind === 'encrypted') return '(encrypted)';
  return truncate(utf8Strict(value) ?? '(binary)', MAX_CELL_LENGTH);
}

function shownCells(object: StoredObject, key: Uint8Array, read: CellReader): RowCells {
  const isHidden = hasMaskedColumns(object, key);
  const { cells: printed, times } = read(object);
  const cells = printed.map((text) => (isHidden ? MASK : withoutSecretData(text, object, key)));

  // A cell that is masked or `<unknown>` gets no time. kubectl prints a future one as `<invalid>`.
  const shownTime = (time: string, at: number): string => {
    const isFuture = cells[at] === '<invalid>' && RFC3339.test(time);
    return isFuture || /^\d/.test(cells[at] ?? '') ? time : '';
  };

  return { cells, ...(times && { times: times.map(shownTime) }) };
}

function shownLabels(object: StoredObject, key: Uint8Array): ListRow['labels'] {
  const isHidden = isMasked(object, key);
  return [...object.metadata.labels].map(([name, value]) => [
    withoutSecretData(name, object, key),
    isHidden ? MASK : withoutSecretData(value, object, key),
  ]);
}
