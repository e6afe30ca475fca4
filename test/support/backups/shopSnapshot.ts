/** The snapshot of the guides, whole and damaged. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const PAGE_BYTES = 4096;
const HASH_BYTES = 32;

export const shopSnapshot = (): Buffer =>
  readFileSync(join(import.meta.dirname, '../../../samples/shop.db'));

export const shopDataFile = (): Buffer => shopSnapshot().subarray(0, -HASH_BYTES);

/** The data file, with zeros in place of the page that has its only ServiceAccount. */
export function damagedShop(): Buffer {
  const bytes = shopDataFile();
  const at = bytes.indexOf('/registry/serviceaccounts/');
  const start = at - (at % PAGE_BYTES);
  return bytes.fill(0, start, start + PAGE_BYTES);
}
