import { describe, expect, it } from 'vitest';
import { fromCountedRow } from '#diagnosis/audit/log/forms/countedRow';
import { RowReader } from '#diagnosis/audit/log/forms/rowCells';

const AT = 1_772_611_200_030;
function read(firstAt: string, requests: string, totalMs: string) {
  const row = {
    requestURI: '/api/v1/pods',
    userAgent: 'scanner',
    allRequests: requests,
    firstAt,
    requests,
    totalMs,
  };
  return fromCountedRow(row, new RowReader().read(row)!);
}

describe('a counted row that a spreadsheet saved', () => {
  it.each([
    ['1772611200030', '1200', '815.751', 815.751],
    ['1772611200030', '1200', '815,751', 815.751],
    ['1,77261120003E+12', '1200,0', '4815,5', 4815.5],
    ['1,772,611,200,030', '1,200', '815,751', 815_751],
    ['1,772,611,200,030', '1,200', '815.751', 815.751],
    ['1772611200030', '1200', '4,815.751', 4815.751],
    ['1.772.611.200.030', '1.200', '815.751', 815_751],
    ['1.772.611.200.030', '1.200', '4.815,751', 4815.751],
    ['1\u00a0772\u00a0611\u00a0200\u00a0030', '1\u00a0200', '4\u00a0815,751', 4815.751],
  ])('keeps the time %s, the count %s and the duration %s', (at, count, ms, totalMs) => {
    expect(read(at, count, ms)).toMatchObject({
      receivedAt: AT,
      counted: { count: 1200, totalMs },
    });
  });

  it.each(['1.77261E+12', '1,77261E+12'])('has no time if it was rounded to %s', (at) => {
    expect(read(at, '1200', '5')).toMatchObject({
      receivedAt: undefined,
      counted: { count: 1200, isJoined: true },
    });
  });
});
