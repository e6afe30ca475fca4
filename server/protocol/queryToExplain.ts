/** A query that a command opens in the panel's Explain tab. */
import type { ListQuery } from './model';
import { flag, nullable, record, text, type TypeOf } from './schema';

/** What a query file can say about a query, and the query bar cannot. */
export const FileContext = record({
  /** The name of the query whose token this one continues. */
  continues: nullable(text()),
  isWatch: flag,
});
export type FileContext = TypeOf<typeof FileContext>;

export interface QueryToExplain {
  readonly query: ListQuery;
  /** Known inputs of the estimate, as the user would type them. */
  readonly counts?: {
    readonly keys: string;
    readonly matchRate?: string;
    readonly objectSize?: string;
  };
  readonly inFile?: FileContext;
}
