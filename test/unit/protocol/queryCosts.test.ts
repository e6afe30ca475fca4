import { expect, it } from 'vitest';
import { queryCostTable } from '#protocol/queryCosts';

it('scales keys and scans apart, marks worked-out figures, and tells 0 from unknown', () => {
  const done = { state: 'done', rows: 2, bytes: 4600 } as const;
  const table = queryCostTable([
    { ...done, line: 1, label: 'events', keys: 300, etcdRequests: 7, isWorkedOut: true },
    { ...done, line: 2, label: 'walk', minKeys: 600 },
    { ...done, line: 5, label: 'pods', keys: 0, etcdRequests: 0, scanned: 20_000 },
    { state: 'failed', line: 12, label: 'a\nb' },
  ]);
  expect(table.slice(0, -1)).toEqual([
    'LINE    KEYS          REQUESTS  SCANNED          ROWS   BYTES  QUERY',
    '   1    ~300  ███           ~7        –             2  4.6 kB  events',
    '   2  ≥ ~600  ██████         –        –             2  4.6 kB  walk',
    '   5       0                 0   20,000  ██████     2  4.6 kB  pods',
    '  12       –                 –        –             –       –  (failed) a\\nb',
  ]);
});
