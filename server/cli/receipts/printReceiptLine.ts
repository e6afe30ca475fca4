import { compactJson } from '#engine/kube/print/json';
import type { Context } from '../context';
import type { ReceiptLine } from './receiptJson';

/** Prints a line of a JSON receipt, or gives it to an assistant's tool. */
export function printReceiptLine(line: ReceiptLine, { notes, onReceipt }: Context): void {
  if (onReceipt) onReceipt(line);
  else notes.line(compactJson(line));
}
