import { truncate } from '#common/text/escape';
import type { PreparedList } from '#engine/lists/prepare';
import type { StoredValue } from '#engine/lists/targets/target';
import type { ListRow } from '#protocol/model';
import type { ListItem } from '#engine/store/interfaces';
import { MAX_CELL_LENGTH } from '#protocol/rows/columns';

/** If the list is a search, names the field in which the row's object has the text. */
export function withFoundIn(
  row: ListRow,
  item: ListItem<StoredValue>,
  list: PreparedList,
): ListRow {
  const field = list.options.predicate.search?.foundIn(item.object, item.key);
  return field === undefined ? row : { ...row, foundIn: truncate(field, MAX_CELL_LENGTH) };
}
