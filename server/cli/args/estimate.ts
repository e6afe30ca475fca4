/** The arguments of an estimate: given numbers, or a measurement. */
import { cellText } from '#common/text/escape';
import { exactly } from '#common/text/estimatedFigure';
import { thousands } from '#common/text/numbers';
import { MAX_KEYS, parseShare } from '#explain/answer/estimate/parseStoredKeys';
import type { Matches, StoredKeys } from '#explain/cost/estimateModel';
import { usageError } from '../exit';
import { parseCount, parseSize } from './quantities';
import { givenFlags, text, toggle, type Given } from './flags';
import type { EstimateInput } from './plan';

const FIGURE_FLAGS = {
  keys: text('--keys <n>', 'Number of keys to read through'),
  matchRate: text(
    '--match-rate <share>',
    'Share of objects that match the selectors, such as 1% or 0.01',
  ),
  objectSize: text(
    '--object-size <size>',
    'Average stored size of an object with its key, such as 2KiB',
  ),
  clustered: toggle('--clustered', 'Matching objects are adjacent, not evenly spread'),
};

export const ESTIMATE_FLAGS = {
  ...FIGURE_FLAGS,
  measure: toggle(
    '--measure',
    'Measure these figures (reads up to 500 objects, 16 MiB); the default with --context and --snapshot',
  ),
};

type EstimateFlags = Given<typeof ESTIMATE_FLAGS>;

export function estimateInput(given: EstimateFlags): EstimateInput {
  const { keys, measure } = given;
  const found = givenFlags(FIGURE_FLAGS, given)[0]?.name;
  if (measure === true) {
    if (found === undefined) return { kind: 'measure' };

    throw usageError(`${found} cannot be used with --measure`);
  }

  if (found === undefined) return { kind: 'none' };

  if (keys === undefined) {
    throw usageError(`${found} needs --keys, the number of keys to read through`);
  }

  return { kind: 'given', stored: parseStoredKeys(keys, given) };
}

function parseStoredKeys(
  raw: string,
  { matchRate, objectSize, clustered }: EstimateFlags,
): StoredKeys {
  const keys = parseCount('--keys', raw, 'give the number of keys');
  if (keys > BigInt(MAX_KEYS)) {
    throw usageError(`--keys ${raw} is too large: at most ${thousands(MAX_KEYS)}`);
  }

  if (clustered === true && matchRate === undefined) {
    throw usageError('--clustered needs --match-rate');
  }

  const size =
    objectSize === undefined
      ? {}
      : { bytesPerKey: exactly(parseSize('--object-size', objectSize)) };
  const matches: Matches =
    matchRate === undefined
      ? { kind: 'unknown' }
      : { kind: 'share', share: exactly(parseMatchRate(matchRate)), clustered: clustered ?? false };
  return { keys: Number(keys), ...size, matches, source: { kind: 'given' } };
}

function parseMatchRate(raw: string): number {
  const share = parseShare(raw);
  if (share !== undefined) return share;

  throw usageError(`--match-rate "${cellText(raw)}" is not a share, such as 1% or 0.01`);
}
