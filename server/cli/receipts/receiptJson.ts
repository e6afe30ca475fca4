/** The receipt as JSON lines: a documented, stable form (docs/json.md). */
import type { RequestRecord } from '#engine/store/interfaces';
import { requestToJson, totalToJson } from '#engine/store/receipt/receiptForm';
import type { CommandTotal } from '#engine/lists/totals';

export { jsonKey } from '#engine/store/receipt/receiptForm';

export const requestLine = (record: RequestRecord) =>
  ({ type: 'request', ...requestToJson(record, exact) }) as const;

export const totalLine = (total: CommandTotal) =>
  ({ type: 'total', ...totalToJson(total, exact) }) as const;

/** One line of a receipt. On a context, the only line has the type `apiServer`. */
export type ReceiptLine =
  ReturnType<typeof requestLine> | ReturnType<typeof totalLine> | { readonly type: 'apiServer' };

/** Keeps an int64 as a bigint, so that the JSON encoder writes all its digits. */
const exact = (value: bigint): bigint => value;
