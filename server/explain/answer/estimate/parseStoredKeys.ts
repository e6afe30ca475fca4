/** Parses the numbers that the user gives for an estimate. */
import { parseByteSize } from '#common/input/byteSize';
import { exactly } from '#common/text/estimatedFigure';
import type { GivenCost } from '#protocol/messages/explain';
import type { Matches, StoredKeys } from '#explain/cost/estimateModel';
import { START, type Checkpoint } from '#explain/cost/estimatePlacement';
import { indexedKeys } from './estimateSample';
import { excerpt } from '#explain/ways/excerpt';

export const MAX_KEYS = 1_000_000_000_000;

/** Parses `1%` or `0.01`. A bare `1` is refused, as it could mean either. */
export function parseShare(text: string): number | undefined {
  const [, digits, percent] = /^(\d{1,9}(?:\.\d{0,12})?|\.\d{1,12}) ?(%?)$/.exec(text) ?? [];
  const share = Number(digits) / (percent === '%' ? 100 : 1);
  const isClear = percent === '%' || text.includes('.') || text === '0';
  return isClear && share >= 0 && share <= 1 ? share : undefined;
}

/** Parses the user's key count, match rate and object size. Undefined if none is given; a string is an error message. */
export function parseStoredKeys(given: GivenCost): StoredKeys | string | undefined {
  const [count, rate, size] = [plain(given.keys), plain(given.matchRate), plain(given.objectSize)];
  if (count === '') {
    return rate + size === '' ? undefined : 'Enter the number of keys.';
  }

  const keys = /^\d{1,15}$/.test(count) ? Number(count) : Infinity;
  if (keys > MAX_KEYS) return `"${excerpt(given.keys)}" is not a number of keys: use digits only.`;
  if (given.sample) return indexedKeys({ keys, places: 1, ...given.sample });

  const matches = given.checkpoints ? runMatches(given.checkpoints, keys) : matchesOf(rate, given);
  if (typeof matches === 'string') return matches;

  const bytes = size === '' ? undefined : parseByteSize(size);
  if (size !== '' && bytes === undefined) {
    return `"${excerpt(given.objectSize)}" is not a size, such as 2KiB.`;
  }

  const sizes = bytes === undefined ? {} : { bytesPerKey: exactly(bytes) };
  return { keys, ...sizes, matches, source: { kind: 'given' } };
}

function runMatches(checkpoints: readonly Checkpoint[], maxKeys: number): Matches | string {
  const isAscending = checkpoints.every(({ keys, matched }, i) => {
    const before = checkpoints[i - 1] ?? START;
    return keys > before.keys && keys <= maxKeys && matched >= before.matched;
  });
  return isAscending
    ? { kind: 'run', checkpoints }
    : 'The pages of the run do not fit the number of keys.';
}

const plain = (text: string): string => text.trim().replaceAll(',', '');

function matchesOf(rate: string, { matchRate, clustered }: GivenCost): Matches | string {
  if (rate === '') return { kind: 'unknown' };

  const share = parseShare(rate);
  if (share === undefined) {
    return `"${excerpt(matchRate)}" is not a match rate, such as 1% or 0.01.`;
  }

  return { kind: 'share', share: exactly(share), clustered };
}
