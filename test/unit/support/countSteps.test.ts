import { expect, it } from 'vitest';
import type * as counted from './work';
import { stepCounter } from './countSteps';

const steps = stepCounter<typeof counted>('test/unit/support/work.ts');

const growth = (name: keyof typeof counted): number =>
  steps((work) => work[name](400)) / steps((work) => work[name](200));

it('counts twice the steps for twice the input of a loop', () => {
  expect(growth('linear')).toBeCloseTo(2, 1);
});

it.each(['square', 'callbacks', 'textSearches', 'patternSearches'] as const)(
  'counts four times the steps for twice the input of %s',
  (name) => {
    expect(growth(name)).toBeCloseTo(4, 1);
  },
);

it('restores String.prototype.indexOf afterwards', () => {
  const search = () => Object.getOwnPropertyDescriptor(String.prototype, 'indexOf');
  const before = search();
  steps((work) => {
    work.textSearches(1);
  });
  expect(search()).toEqual(before);
});
