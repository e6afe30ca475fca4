import type { DeletedObjects } from '#engine/notices/deletedObjects';
import type { RowWriter } from '../output/rows';

/** Shows the rows to `deleted`, which says after the list what is being deleted. */
export function withDeletions(writer: RowWriter, deleted: DeletedObjects): RowWriter {
  return {
    ...writer,
    rows: async (items) => {
      // A table decodes each object's metadata, which then costs nothing here.
      await writer.rows(items);
      deleted.add(items);
    },
  };
}
