/** The assumptions of an estimate, as sentences. */
import { bytesText, counted, thousands } from '#common/text/numbers';
import { rateText } from '#common/text/figures';
import type { ListStart } from '#explain/ways/explainRequest';
import type { EstimateRow, Matches, StoredKeys } from '#explain/cost/estimateModel';
import { START } from '#explain/cost/estimatePlacement';

export function assumptionsOf(
  stored: StoredKeys,
  rows: readonly EstimateRow[],
  from: ListStart,
): string[] {
  const hasSizes = stored.bytesPerKey !== undefined;
  const has = (way: EstimateRow['way']): boolean => rows.some((row) => row.way === way);
  return [
    tooLargeText(rows),
    from.kind === 'tokenOf' &&
      `The continue token of ${from.list} is known only after that query has run, so this estimate starts at the first key. The real list starts later.`,
    matchText(stored),
    ...sourceTexts(stored),
    has('watchCache') &&
      'The watch cache answers without reading objects from etcd. A consistent read only asks etcd for its revision.',
    has('etcdStream') &&
      hasSizes &&
      'The chunks of a stream are sized as in etcd 3.7 with --max-request-bytes of 1.5 MiB, for objects of average size.',
    hasSizes
      ? 'Memory is the largest reply and the selected objects, in their stored size. Decoded objects need more.'
      : 'The object size is not known, so no bytes are estimated.',
    rows.some(({ isPartial }) => isPartial) &&
      'Some lists take more requests than this estimate follows. Their figures are minimums.',
  ].filter((text) => typeof text === 'string');
}

/** The most that one gRPC message can hold, by default in etcd's server and in the API server's client. */
export const MAX_REPLY_BYTES = 2 ** 31 - 1;

/** Warns of too large a reply. Only pages can be: a stream has chunks, and the cache needs none. */
function tooLargeText(rows: readonly EstimateRow[]): string | undefined {
  const large = rows.flatMap(({ title, way, cost: { largestReply } }) => {
    if (way !== 'etcdPages' || largestReply === undefined) return [];

    const { likely, high } = largestReply;
    if (likely > MAX_REPLY_BYTES) return [`"${title}" (${bytesText(likely)})`];
    return high > MAX_REPLY_BYTES ? [`"${title}" (up to ${bytesText(high)})`] : [];
  });
  if (large.length === 0) return undefined;
  return `A list fails when one reply of etcd is larger than gRPC's 2 GiB: ${large.join(', ')}. Read it in smaller pages.`;
}

export function matchText({ matches, source, keys }: StoredKeys): string | undefined {
  switch (matches.kind) {
    case 'all':
      return undefined;
    case 'known':
      return 'Every object was read, so the requests are exact unless something is written meanwhile.';
    case 'unknown':
      return 'How many objects match is not known: the estimate covers everything from all to none.';
    case 'run':
      return uncheckedText(keys - (matches.checkpoints.at(-1) ?? START).keys);
    case 'share':
      return shareText(matches, source);
  }
}

function uncheckedText(unchecked: number): string {
  if (unchecked === 0) return 'The run checked every key, so only the sizes are estimated.';
  return `The run did not check the last ${counted(unchecked, 'key')}. The estimate assumes the same match rate there, evenly spread. Its ranges cover everything from no match to all.`;
}

/** Words a match rate as `: one in every 100`. Empty where rounding would change the rate, as for 70 %. */
function spacingText(share: number): string {
  const spacing = Math.round(1 / share);
  return Math.abs(spacing * share - 1) < 0.01 && spacing > 1
    ? `: one in every ${thousands(spacing)}`
    : '';
}

type Share = Extract<Matches, { kind: 'share' }>;

function shareText(
  { share, clustered, counted, firstPage }: Share,
  source: StoredKeys['source'],
): string | undefined {
  const isAllOrNone = share.likely >= 1 || share.likely <= 0;
  if (counted === true) {
    if (isAllOrNone) return undefined;

    if (firstPage) {
      return `${rateText(share.likely)} of all keys match, and the first page is full after ${thousands(firstPage.keys)} keys. The estimate spreads the other matches evenly. Its ranges include adjacent ones.`;
    }

    return `${rateText(share.likely)} of all keys match, but it is not known where. The estimate spreads them evenly. Its ranges include adjacent matches: at best at the beginning of the keys, at worst at the end.`;
  }

  if (clustered === true) {
    return 'Matching objects are assumed to be adjacent in key order: the list costs least if they come first, and most if they come last.';
  }

  if (source.kind === 'given') {
    if (isAllOrNone) return undefined;
    return `Matching objects are assumed to be evenly spread${spacingText(share.likely)}. If they are adjacent, the list may cost far less or far more.`;
  }

  if (share.likely === 0) {
    return `No object in the sample matches. Up to ${rateText(share.high)} of all keys may still match. If they are adjacent, one request may fill the list.`;
  }

  const how =
    clustered === 'perhaps'
      ? 'The matches might be adjacent in key order: the list costs least if they come first, and most if they come last.'
      : 'The estimate spreads them at random.';
  return `About ${rateText(share.likely)} of keys match (95 % confidence: ${rateText(share.low)} to ${rateText(share.high)}). ${how}`;
}

export function sourceTexts({ source, keys }: StoredKeys): string[] {
  if (source.kind === 'given') return [];
  if (source.kind === 'served') return [servedText(source, keys)];

  const read = sampledKeysText(source, keys);
  if (source.kind === 'index') return [`${read} read before.`];

  const { cost, unreadable } = source;
  const took = `${counted(cost.requests, 'request')} and ${bytesText(cost.bytes)}`;
  const skipped = `${thousands(unreadable)} of them cannot be read. A list that meets one fails, unless it skips them.`;
  return [
    `${read} read for this estimate. That took ${took}.`,
    ...(unreadable > 0 ? [skipped] : []),
  ];
}

export const SPARED_SECRETS = 'at most one Secret, since kubectl can only fetch them whole';

function servedText(
  { objects, matches, cost, sparedSecrets }: Extract<StoredKeys['source'], { kind: 'served' }>,
  keys: number,
): string {
  // One object of several gives no size.
  const sized =
    objects === 0 || (objects === 1 && keys > 1)
      ? ''
      : `, the size from ${thousands(objects)} of them`;
  const matched = matches === undefined ? '' : ', the matches among all';
  const took = `${counted(cost.requests, 'list')} of our own, ${bytesText(cost.bytes)}`;
  const spared = sparedSecrets ? ` We read ${SPARED_SECRETS}.` : '';
  return `Measured through the API server: ${counted(keys, 'object')}${sized}${matched}. That took ${took}.${spared}`;
}

/** Begins a sentence on how many keys were sampled, such as `100 of 5,000 keys were`. */
function sampledKeysText(
  { objects }: Exclude<StoredKeys['source'], { kind: 'given' | 'served' }>,
  keys: number,
): string {
  if (keys === 0) return 'An empty range was';
  if (objects < keys) return `${thousands(objects)} of ${thousands(keys)} keys were`;
  return keys === 1 ? 'The one key was' : `All ${thousands(keys)} keys were`;
}
