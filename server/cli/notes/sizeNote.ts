import type { LargeObjects } from '#engine/notices/largeObjects';
import { note, type Context } from '../context';
import type { RowWriter } from '../output/rows';

/** Says after the list that a few objects hold most of its bytes, if they do. */
export function withSizeNote(writer: RowWriter, sizes: LargeObjects, context: Context): RowWriter {
  return {
    ...writer,
    rows: (items) => {
      sizes.add(items);
      return writer.rows(items);
    },
    end: async (end) => {
      await writer.end(end);
      const text = sizes.describe();
      if (text !== undefined) note(context, text);
    },
  };
}
