import { expect, it } from 'vitest';
import type { UsageFigures } from '../../../server/protocol/usage';
import { cellTexts, databaseText, summaryText } from '../../../webview/usage/texts';

const sampled = { keys: 2000, bytes: 4e6, marginBytes: 2e5, largestBytes: 9000 };

it('marks estimates and unknown sizes', () => {
  expect(Object.values(cellTexts(sampled, { keys: 1, bytes: 1e9 })).join('|')).toBe(
    '4.0 MB|± 5%|<1%|2,000|2.0 kB|≥ 9.0 kB',
  );
  expect(Object.values(cellTexts({ keys: 3 }, sampled)).join('|')).toBe('–||–|3|–|');
});

it.each<[UsageFigures[], string]>([
  [[], 'No objects found.'],
  [[{ keys: 3 }], '3 objects of unknown size. The bars show counts.'],
  [[sampled], '2,000 objects, 4.0 MB ± 5%. Largest: pods, with 100%.'],
  [[{ keys: 2, bytes: 9 }, { keys: 1 }], '2 objects, at least 9 B. Largest: pods, with 100%.'],
])('summarizes %j', (rows, text) => {
  const list = { resource: 'pods', namespace: '' };
  const resources = rows.map((row) => ({ ...row, name: 'pods', list, namespaces: [] }));
  const [total = { keys: 0 }] = rows;
  expect(summaryText({ total, resources, databases: [], notes: [] })).toBe(text);
});

it('shows only the database figures that the server reports', () => {
  const kine = { endpoint: 'a:1', sizeBytes: 1e9, inUseBytes: 0, advice: [] };
  expect(databaseText(kine)).toBe('1.0 GB on disk · quota not reported');
  expect(databaseText({ ...kine, inUseBytes: 4e8, quotaBytes: 2e9 })).toBe(
    '1.0 GB on disk · 400.0 MB in use · 50% of the 2.0 GB quota',
  );
});
