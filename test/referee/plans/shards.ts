/** Generators of shard selectors. */
import * as fc from 'fast-check';
import { END, INVALID, range, SPELLINGS } from '#test/lists/shards';
import { weighted } from './chance';

const bounds = fc.subarray(['0', '2', '4', '8', 'af', 'cbf29ce484222325', 'e', END], {
  minLength: 2,
  maxLength: 2,
});

const ranges = fc
  .tuple(fc.array(bounds, { minLength: 1, maxLength: 3 }), fc.constantFrom('uid', 'namespace'))
  .map(([all, field]) => all.map(([start, end]) => range(start!, end!, field)).join(' || '));

export const shard = weighted(
  [12, ranges],
  [2, fc.constantFrom(...SPELLINGS)],
  [1, fc.constantFrom(...INVALID)],
);
