import { expect, it } from 'vitest';
import { countRange } from '#common/text/countRange';
import { doubtText, withDoubt } from '#common/text/sampleText';

/** The chance of each number of matches in a sample: the hypergeometric distribution. */
function chances(objects: number, truth: number, total: number): number[] {
  let before = [1];
  for (let drawn = 0; drawn < objects; drawn++) {
    const hit = (matched: number) => Math.max(0, truth - matched) / (total - drawn);
    const last = before;
    before = [...last, 0].map((p, i) => p * (1 - hit(i)) + (last[i - 1] ?? 0) * hit(i - 1));
  }
  return before;
}

it.each([600, 9000, 1_000_000])('holds the true count of %i objects nine times in ten', (total) => {
  const shares = [0, 0.0001, 0.00035, 0.001, 0.002, 0.005, 0.008, 0.01, 0.05, 0.5, 0.998, 1];
  for (const truth of shares.map((share) => Math.round(share * total))) {
    const covered = chances(500, truth, total).reduce((sum, chance, matched) => {
      const { low, high } = countRange({ objects: 500, matched, total });
      return low <= truth && truth <= high ? sum + chance : sum;
    }, 0);
    expect(covered, `${truth} matches`).toBeGreaterThan(0.94);
  }
});

it.each([
  [0, 500, 9000, 'fewer than 66'],
  [3, 500, 9000, '14 to 167'],
  [250, 500, 9000, undefined],
  [0, 999, 1000, 'fewer than 2'],
  [0, 0, 40, 'fewer than 41'],
  [7, 40, 40, undefined],
  [0, 0, 0, undefined],
])(
  'words its doubt about %i matches in %i of %i objects as %j',
  (matched, objects, total, text) => {
    expect(doubtText(withDoubt(countRange({ matched, objects, total })))).toBe(text);
  },
);
