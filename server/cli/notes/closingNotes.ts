import { note, type Context } from '../context';
import type { PrintedEnd, PrintedItem, RowWriter } from '../output/rows';

/** Sees the rows of a list, and may have something to say about them at its end. */
interface RowObserver {
  add(items: readonly PrintedItem[]): void;
  describe(end: PrintedEnd): string | undefined | Promise<string[]>;
}

export function withClosingNotes(
  writer: RowWriter,
  observer: RowObserver,
  context: Context,
): RowWriter {
  return {
    ...writer,
    rows: async (items) => {
      // Print first: a table computes each size and decodes the metadata, which the observer reuses.
      await writer.rows(items);
      observer.add(items);
    },
    end: async (end) => {
      await writer.end(end);
      const texts = (await observer.describe(end)) ?? [];
      for (const text of [texts].flat()) note(context, text);
    },
  };
}
