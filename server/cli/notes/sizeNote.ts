import type { LargeObjects } from '#engine/notices/largeObjects';
import { note, type Context } from '../context';
import type { RowWriter } from '../output/rows';

/** Says after the list that a few objects hold most of its bytes, if they do. */
export function withSizeNote(writer: RowWriter, sizes: LargeObjects, context: Context): RowWriter {
  return {
    ...writer,
    rows: async (items) => {
      // A table works out each size, which then needs no estimate.
      await writer.rows(items);
      sizes.add(items);
    },
    end: async (end) => {
      await writer.end(end);
      const text = sizes.describe();
      if (text !== undefined) note(context, text);
    },
  };
}
