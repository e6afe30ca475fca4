/** The receipt as JSON lines: a documented, stable form (docs/receipt.md). */
import type { RequestRecord } from '../store/interfaces';
import { requestToJson, totalToJson } from '../store/receiptForm';
import type { CommandTotal } from '../lists/totals';
import { compactJson } from '../kube/print/json';

export { jsonKey } from '../store/receiptForm';

export function requestJson(record: RequestRecord): string {
  return compactJson({ type: 'request', ...requestToJson(record, exact) });
}

export function totalJson(total: CommandTotal): string {
  return compactJson({ type: 'total', ...totalToJson(total, exact) });
}

/** The encoder writes all digits of an int64. */
const exact = (value: bigint): bigint => value;
