import { expect, it } from 'vitest';
import {
  figureText,
  marginText,
  rateText,
  perSecondText,
  ratioText,
  shareText,
  workText,
} from '#common/text/figures';

it('writes ratios, rates and seconds with few digits', () => {
  expect([1, 1.5, 12.7, 99.96, 1270, Infinity].map(ratioText)).toEqual([
    '1.0',
    '1.5',
    '12.7',
    '100',
    '1,270',
    '∞',
  ]);
  expect([0.0126, 0.996, 250].map(perSecondText)).toEqual(['0.013', '1.0', '250']);
  expect([0.214, 9.996, 1204].map(workText)).toEqual(['0.21 s', '10.0 s', '1,204 s']);
});

it('writes a dash for an unknown figure', () => {
  for (const format of [figureText, ratioText, perSecondText, workText]) {
    expect(format(undefined)).toBe('–');
  }
});

it('never rounds a share or a margin to zero', () => {
  expect([shareText(1, 10_000), shareText(1, 1000), shareText(3, 4)]).toEqual([
    '<0.1 %',
    '0.1 %',
    '75 %',
  ]);
  expect([marginText(0, 10), marginText(1, 0), marginText(1, 1000)]).toEqual(['', '', '± 1 %']);
});

it('writes 100 % only if everything matches', () => {
  expect([0.0005, 0.125, 0.99999, 1].map((share) => rateText(share))).toEqual([
    '0.05 %',
    '12.5 %',
    '99.9 %',
    '100 %',
  ]);
  expect(rateText(0.999, 2)).toBe('99 %');
});
