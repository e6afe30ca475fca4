/** Finds the largest parts of the data. A part is a large family, or the rest of its resource. */
import { sum } from '#common/collections/sum';
import type {
  EtcdUsage,
  FamilyTotals,
  GroupTotals,
  KeyTotals,
  LifeCounts,
  ObjectSum,
  WriterCount,
} from '#protocol/reports/etcdUsage';
import { resourceOf, type UsageCause } from './findCauses';

/** A family is a part from this share of the data. So are all named parts but the largest. */
const PART_SHARE = 0.1;
const MAX_PARTS = 4;

export interface Part extends Pick<KeyTotals, 'bytes' | 'historyBytes' | 'isSampled' | 'live'> {
  readonly deleted: Pick<ObjectSum, 'bytes'>;
  readonly group: GroupTotals;
  /** Undefined for the rest of a resource, and for a whole one. */
  readonly family?: FamilyTotals;
  /** Of the rest of a resource: the families that it lacks. Empty for any other part. */
  readonly without: readonly FamilyTotals[];
  readonly life?: Pick<LifeCounts, 'finished' | 'pending' | 'leftOver'> | undefined;
}

export const isMostlyHistory = ({ historyBytes, bytes }: Part): boolean => historyBytes > bytes / 2;

/** Secrets of unknown size are compared by their number. */
const weightOf = ({ bytes, live }: Pick<KeyTotals, 'bytes' | 'live'>): number =>
  bytes > 0 ? bytes : live.objects;

const heaviestFirst = (a: Part | KeyTotals, b: Part | KeyTotals): number =>
  weightOf(b) - weightOf(a);

/**
 * Finds the largest part, a few more that have a tenth of the data, and the largest part of the
 * Secrets of unknown size. Skips a part if the cards on `causes` name most of it.
 */
export function findParts(usage: EtcdUsage, causes: readonly UsageCause[]): Part[] {
  const minBytes = PART_SHARE * usage.all.bytes;
  const sized = usage.groups
    .filter(({ isUnsized }) => !isUnsized)
    .flatMap((group) => splitResource(group, minBytes, usage))
    .sort(heaviestFirst)
    .filter(({ bytes }, rank) => rank === 0 || (rank < MAX_PARTS && bytes >= minBytes));
  const unsized = usage.groups
    .filter(({ isUnsized }) => isUnsized)
    .flatMap((group) => splitResource(group, PART_SHARE * group.live.objects, usage))
    .sort(heaviestFirst)
    .slice(0, 1);

  const areSecretsMore = (unsized[0]?.live.objects ?? 0) > (sized[0]?.live.objects ?? 0);
  const parts = areSecretsMore ? [...unsized, ...sized] : [...sized, ...unsized];
  return parts.filter((part) => !isOnCards(part, causes, usage));
}

/** Splits a resource into its families of at least `minWeight`, and the rest. No object is in two parts. */
function splitResource(group: GroupTotals, minWeight: number, usage: EtcdUsage): Part[] {
  const { families, helm = [] } = usage;
  const candidates = [...helm, ...families.filter(({ kind }) => kind !== 'helm')]
    .filter((family) => family.resource === group.resource && weightOf(family) >= minWeight)
    .sort(heaviestFirst);

  const chosen: FamilyTotals[] = [];
  for (const family of candidates) {
    // An owner's family records only a few overlaps, but a sum over the whole shows another one.
    const exceedsWhole = sum([...chosen, family].map(weightOf)) > weightOf(group) + 1;
    const overlaps = chosen.some((other) => shareObjects(family, other, usage));
    if (!exceedsWhole && !overlaps) chosen.push(family);
  }

  const parts = chosen.map((family): Part => ({ ...family, group, family, without: [] }));
  return [...parts, restOf(group, chosen)].filter((part) => weightOf(part) >= 1);
}

function shareObjects(a: FamilyTotals, b: FamilyTotals, { families }: EtcdUsage): boolean {
  const lists = ({ overlaps = [] }: FamilyTotals, other: FamilyTotals): boolean =>
    overlaps.includes(families.indexOf(other));
  return lists(a, b) || lists(b, a);
}

/** What is left of a resource without these families. */
function restOf(group: GroupTotals, without: readonly FamilyTotals[]): Part {
  const left = (figure: (totals: KeyTotals) => number | undefined): number =>
    (figure(group) ?? 0) - sum(without.map((family) => figure(family) ?? 0));
  const sums = without.map(({ live }) => live);
  const { largest } = group.live;
  const hasLargest = sums.every((each) => each.largest?.key !== largest?.key);
  return {
    group,
    without,
    isSampled: group.isSampled,
    bytes: left(({ bytes }) => bytes),
    historyBytes: left(({ historyBytes }) => historyBytes),
    deleted: { bytes: left(({ deleted }) => deleted.bytes) },
    live: {
      objects: left(({ live }) => live.objects),
      examples: left(({ live }) => live.examples),
      bytes: left(({ live }) => live.bytes),
      ...(largest && hasLargest && { largest }),
      writers: writersWithout(group.live, sums),
    },
    life: {
      finished: left(({ life }) => life?.finished),
      pending: left(({ life }) => life?.pending),
      leftOver: left(({ life }) => life?.leftOver),
    },
  };
}

function writersWithout(whole: ObjectSum, parts: readonly ObjectSum[]): WriterCount[] {
  const taken = parts.flatMap(({ writers = [] }) => writers);

  // Taking off too little would blame a writer for objects of those parts.
  if (taken.some(({ isLowerBound }) => isLowerBound)) return [];

  return (whole.writers ?? [])
    .map((count) => {
      const same = taken.filter(({ writer }) => writer === count.writer);
      const objects = count.objects - sum(same.map((each) => each.objects));
      return { ...count, objects, bytes: count.bytes - sum(same.map((each) => each.bytes)) };
    })
    .filter(({ objects }) => Math.round(objects) > 0)
    .sort((a, b) => b.bytes - a.bytes);
}

function isOnCards(part: Part, causes: readonly UsageCause[], usage: EtcdUsage): boolean {
  return sum(causes.map((cause) => shareOnCard(part, cause, usage))) > 1 / 2;
}

/** Estimates the share of a part that one card is about. */
function shareOnCard(part: Part, cause: UsageCause, usage: EtcdUsage): number {
  if (resourceOf(cause) !== part.group.resource) return 0;

  const { family, live, life } = part;
  switch (cause.kind) {
    case 'family':
      return isInPart(cause.family, part, usage) ? weightOf(cause.family) / weightOf(part) : 0;
    case 'largeObjects':
      return hasLargeObjects(part, cause.sum) ? Math.min(cause.bytes, live.bytes) / part.bytes : 0;
    case 'finished':
      return (life?.leftOver ?? 0) / Math.max(1, live.objects);
    case 'rewrittenObject':
    case 'rewrittenObjects':
    case 'deletedObjects':
      return Math.min(cause.bytes, part.historyBytes) / part.bytes;
    default:
      // A card on a whole resource does not name its families.
      return family ? 0 : 1;
  }
}

/** Whether a family of the part's resource has objects in that part. */
function isInPart(named: FamilyTotals, { family, without }: Part, usage: EtcdUsage): boolean {
  const meets = (other: FamilyTotals): boolean =>
    named === other ||
    (named.kind === 'helm' && other.kind === 'helm') ||
    shareObjects(named, other, usage);
  return family ? meets(family) : !without.some(meets);
}

/** Whether a part has the largest of these objects, or only objects of their size. */
function hasLargeObjects({ family, without, live }: Part, large: ObjectSum): boolean {
  if ((live.smallestBytes ?? 0) >= (large.smallestBytes ?? Infinity)) return true;

  const hasLargest = (each: FamilyTotals): boolean => each.live.largest?.key === large.largest?.key;
  return family ? hasLargest(family) : !without.some(hasLargest);
}
