import { expect, it } from 'vitest';
import { IndexCache } from '#lsp/labelIndexes/indexCache';

it('gives no age for an index that was never read', () => {
  expect(new IndexCache({ monotonic: () => 500 }).ageMs('pods')).toBeUndefined();
});
