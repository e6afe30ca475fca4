import { expect, it } from 'vitest';
import { coverageText } from '#common/text/coverageText';

const NONE = { matched: 0, withFinding: 0, unmatched: 0, formOnly: 0, notChecked: 0 };

it('counts only the selectors that lint did not judge as such', () => {
  const mixed = { matched: 1, withFinding: 2, unmatched: 4, formOnly: 8, notChecked: 16 };
  expect(coverageText(mixed, '--verbose')).toBe(
    '1 of 31 selectors matches; --verbose lists the rest, including 24 that lint could not judge',
  );
});

it('has no doubt about a selector that matches nothing', () => {
  expect(coverageText({ ...NONE, matched: 2, unmatched: 1 }, '--verbose')).toBe(
    '2 of 3 selectors match; --verbose lists the rest',
  );
});

it.each([
  [{ notChecked: 12, formOnly: 1 }, '13 selectors could not be judged; --verbose says why'],
  [{ formOnly: 1 }, '1 selector could not be judged; --verbose says why'],
  [
    { unmatched: 1, withFinding: 1, notChecked: 4 },
    '0 of 2 selectors match, and 4 more could not be judged; --verbose says why',
  ],
  [{ unmatched: 2 }, '0 of 2 selectors match; --verbose lists the rest'],
])('says "0 of N" only of the judged selectors among %o', (states, text) => {
  expect(coverageText({ ...NONE, ...states }, '--verbose')).toBe(text);
  expect(coverageText({ ...NONE, ...states })).toBe(text.split(';')[0]);
});
