/** Turns a sample into the input of an estimate. */
import { sum } from '#common/collections/sum';
import { exactly, type Figure } from '#common/text/estimatedFigure';
import type { SpreadSample } from '#engine/samples/spreadSample';
import type { Matches, StoredKeys } from '#explain/cost/estimateModel';
import { meanOf, shareOf, shareRange } from '#explain/cost/estimateShare';

export function measuredKeys(sampled: SpreadSample): StoredKeys {
  const { keys, places, at, unreadable, revision, cost } = sampled;
  const objects = sum(places.map((place) => place.objects));
  const meanSize = (of: Parameters<typeof meanOf>[0]): Figure =>
    // `at` is set only if every key was read, and then the mean has no sampling error.
    at === undefined ? meanOf(of) : exactly(meanOf(of).likely);
  const inflated = places.map((place) => ({ ...place, bytes: place.bytes + place.addedBytes }));
  const sizes = {
    bytesPerKey: meanSize(places),
    ...(places.some(({ addedBytes }) => addedBytes > 0) && {
      inflatedBytesPerKey: meanSize(inflated),
    }),
  };

  // The matches may be far smaller or larger than the other objects.
  const ofMatches = places
    .filter(({ matched }) => matched > 0)
    .map(({ matched, matchedBytes }) => ({ objects: matched, bytes: matchedBytes }));
  const matched = sum(ofMatches.map((place) => place.objects));
  const matchSizes = { keys: matched, inflatedBytesPerKey: meanSize(ofMatches) };
  const source = { kind: 'measured', objects, places: places.length, unreadable, cost } as const;
  const found = { keys, ...(revision !== undefined && { revision: String(revision) }) };
  return {
    ...found,
    ...((at === undefined || keys > 0) && sizes),
    ...((matched > 0 || at !== undefined) && { matchSizes }),
    matches: matchesOf(sampled),
    source,
  };
}

function matchesOf({ keys, places, at, isFair, unreadable }: SpreadSample): Matches {
  const isWhole = at !== undefined;
  if (unreadable === 0 && isWhole) return { kind: 'known', at };
  if (!isWhole && !isFair) return { kind: 'unknown' };

  const objects = sum(places.map((place) => place.objects));
  const matched = sum(places.map((place) => place.matched));

  // All were read, but across a compaction. That counts the matches, and does not place them.
  if (unreadable === 0 && objects >= keys) {
    return indexedKeys({ keys, objects, matched, places: places.length }).matches;
  }

  if (unreadable === 0) return { kind: 'share', ...shareOf(places, keys) };
  if (unreadable === objects) return { kind: 'unknown' };

  // Any object that we cannot decrypt or decode may match, and so may none of them.
  const { low } = shareRange({ objects, matched, total: keys });
  const { high } = shareRange({ objects, matched: matched + unreadable, total: keys });
  const share = { likely: matched / (objects - unreadable), low, high };
  return { kind: 'share', ...shareOf(places, keys), share };
}

export interface Indexed {
  readonly keys: number;
  /** How many of the keys' objects were read. */
  readonly objects: number;
  readonly places: number;
  readonly matched: number;
  /** False if some objects had no chance to be read. The matches are then unknown. */
  readonly isFair?: boolean;
}

/** Estimates from the label index, which knows the number of matches, but no positions or sizes. */
export function indexedKeys({ keys, objects, places, matched, isFair }: Indexed): StoredKeys {
  const source = { kind: 'index', objects, places } as const;
  if (objects >= keys) {
    const share = exactly(matched / Math.max(1, objects));
    return { keys, matches: { kind: 'share', share, clustered: 'perhaps', counted: true }, source };
  }

  if (isFair === false) return { keys, matches: { kind: 'unknown' }, source };

  const share = shareRange({ objects, matched, total: keys });
  return { keys, matches: { kind: 'share', share, clustered: 'perhaps' }, source };
}
