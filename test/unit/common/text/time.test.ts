import { describe, expect, it } from 'vitest';
import { age, duration, printAge } from '#common/text/time';

const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const YEAR = 365 * DAY;

/** Upstream: `TestHumanDurationBoundaries` in `apimachinery/pkg/util/duration`. */
it.each([
  [-2 * SECOND, '<invalid>'],
  [-2 * SECOND + 1, '0s'],
  [0, '0s'],
  [SECOND - 1, '0s'],
  [2 * MINUTE - 1, '119s'],
  [2 * MINUTE, '2m'],
  [2 * MINUTE + SECOND, '2m1s'],
  [10 * MINUTE - 1, '9m59s'],
  [10 * MINUTE + SECOND, '10m'],
  [3 * HOUR - 1, '179m'],
  [3 * HOUR, '3h'],
  [3 * HOUR + MINUTE, '3h1m'],
  [8 * HOUR - 1, '7h59m'],
  [8 * HOUR + 59 * MINUTE, '8h'],
  [2 * DAY - 1, '47h'],
  [2 * DAY, '2d'],
  [2 * DAY + HOUR, '2d1h'],
  [8 * DAY - 1, '7d23h'],
  [8 * DAY + 23 * HOUR, '8d'],
  [2 * YEAR - 1, '729d'],
  [2 * YEAR + 23 * HOUR, '2y'],
  [2 * YEAR + DAY, '2y1d'],
  [8 * YEAR - 1, '7y364d'],
  [8 * YEAR + 364 * DAY, '8y'],
])('an age of %i ms is %s', (ms, text) => {
  expect(printAge(ms)).toBe(text);
  const now = Date.UTC(2026, 0, 1);
  expect(age(new Date(now - ms).toISOString(), now)).toBe(text);
});

describe('ages', () => {
  const now = Date.parse('2026-06-01T12:00:00Z');
  it.each([
    ['2026-06-01T11:59:15Z', '45s'],
    ['2026-06-01T11:54:30Z', '5m30s'],
    ['2026-06-01T10:00:00Z', '120m'],
    ['2026-06-01T06:55:00Z', '5h5m'],
    ['2026-05-31T06:00:00Z', '30h'],
    ['2026-05-28T08:00:00Z', '4d4h'],
    ['2025-06-01T12:00:00Z', '365d'],
    ['2023-05-01T12:00:00Z', '3y32d'],
    ['2027-01-01T00:00:00Z', '<invalid>'],
    ['', ''],
    ['yesterday', ''],
  ])('since %j', (created, text) => {
    expect(age(created, now)).toBe(text);
  });
});

it.each([
  [0.04, '0.0 ms'],
  [9.96, '10 ms'],
  [312.4, '312 ms'],
  [1260, '1.3 s'],
  [9999.6, '10 s'],
  [59_960, '1 min'],
  [125_000, '2 min 5 s'],
  [3_725_000, '1 h 2 min'],
  [187_200_000, '2 days 4 h'],
])('writes %d ms as %s', (count, text) => {
  expect(duration(count)).toBe(text);
});
