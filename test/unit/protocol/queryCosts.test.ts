import { expect, it } from 'vitest';
import { queryCostTable } from '#protocol/queryCosts';

it('scales keys and scans apart, marks worked-out figures, and tells 0 from unknown', () => {
  const done = { state: 'done', rows: 2, bytes: 4600 } as const;
  const table = queryCostTable([
    { ...done, label: 'events', keys: 300, etcdRequests: 7, isWorkedOut: true },
    { ...done, label: 'walk', minKeys: 600 },
    { ...done, label: 'pods', keys: 0, etcdRequests: 0, scanned: 20_000 },
    { state: 'failed', label: 'a\nb' },
  ]);
  expect(table.slice(0, -1)).toEqual([
    '  KEYS          REQUESTS  SCANNED          ROWS   BYTES  QUERY',
    '  ~300  ███           ~7        –             2  4.6 kB  events',
    '≥ ~600  ██████         –        –             2  4.6 kB  walk',
    '     0                 0   20,000  ██████     2  4.6 kB  pods',
    '     –                 –        –             –       –  (failed) a\\nb',
  ]);
});
