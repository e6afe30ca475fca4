/** Words what a list of every kind on a context has covered, for all front ends. */
import { cellText } from '#common/text/escape';
import { counted, thousands } from '#common/text/numbers';
import type { ServedPage } from '../costs/served';
import { GAP_REASONS, type KindsGap, type KindsSearched } from '../queries/kindsSearched';

/** So many kinds and groups are named for each reason, in the short form. */
const MAX_NAMES = 4;

const REASONS: Readonly<Record<KindsGap['why'], string>> = {
  forbidden: 'Forbidden',
  noAnswer: 'No answer',
  failed: 'Failed',
  notTried: 'Not tried, since the server kept failing',
  throughKubectl: 'Not listed, since kubectl would fetch them whole',
  wholeSecrets: 'Left out, since they were not fetched whole',
  limit: 'Beyond the limit',
};

const groupOf = (kind: string): string => kind.replace(/^[^.]*\.?/, '');

const countMissed = ({ gaps }: KindsSearched): number => gaps.flatMap(({ kinds }) => kinds).length;

/** `all 37 kinds`, or `24 of 190 kinds`. */
function searchedText(record: KindsSearched): string {
  const { searched, gaps } = record;
  const missed = countMissed(record);
  if (missed > 0) return `${thousands(searched)} of ${counted(searched + missed, 'kind')}`;
  return `${gaps.length === 0 ? 'all ' : ''}${counted(searched, 'kind')}`;
}

/** The progress of a running list. */
export const kindsDoneText = ({ done, total }: NonNullable<ServedPage['kinds']>): string =>
  `${thousands(done)} of ${counted(total, 'kind')} done`;

/** Follows the count of rows where there is no room to name the gaps. */
export const SOME_KINDS_MISSED = 'some kinds not searched';

export const NO_COST_PLAN =
  'On a context, each kind is a list with a cost of its own. Name a resource to explain it.';

/** For a list without rows. Begins in lower case. */
export function nothingFoundText(record: KindsSearched): string {
  const { missingNamespace, gaps, searched } = record;
  if (missingNamespace !== undefined) {
    return `nothing found: the namespace ${cellText(missingNamespace)} does not exist`;
  }

  return `nothing found in ${gaps.length === 0 ? counted(searched, 'kind') : searchedText(record)}`;
}

/** What was searched, and what such a list leaves out by design. Begins in lower case. */
export function coverageText(record: KindsSearched): string {
  const { clusterScoped, computed, mixed } = record;
  const searched = `searched ${searchedText(record)}`;
  const more = `to add ${counted(clusterScoped, 'cluster-scoped kind')}, such as ClusterRoles, search all namespaces`;
  const parts = clusterScoped > 0 ? [`${searched} of this namespace`, more] : [searched];
  if (record.secretsAsMetadata) parts.push('in Secrets, only the metadata is searched');
  if (computed.length > 0) {
    parts.push(`left out, since they cannot be watched: ${cellText(computed.join(', '))}`);
  }

  if (mixed) {
    const names = cellText(someNames(mixed));
    parts.push(`etcd was compacted during the read, so the rows of ${names} may mix revisions`);
  }

  return parts.join('; ');
}

/** `166 of 190 kinds were not searched, so objects may be missing`. Only for a record with gaps. */
export function gapsHeadline(record: KindsSearched): string {
  const missed = countMissed(record);
  const groups = record.gaps.flatMap((gap) => gap.groups).length;
  const parts = [
    ...(missed > 0 ? [`${thousands(missed)} of ${counted(record.searched + missed, 'kind')}`] : []),
    ...(groups > 0 ? [counted(groups, 'API group')] : []),
  ];
  const verb = missed + groups === 1 ? 'was' : 'were';
  return `${parts.join(' and ')} ${verb} not fully searched, so objects may be missing`;
}

/** Secrets lead, since users ask for them most. The other kinds of the core group follow. */
function rankOf(kind: string): number {
  if (kind === 'secrets') return 0;
  return kind.includes('.') ? 2 : 1;
}

function namesOf({ kinds, groups }: KindsGap): string[] {
  const ranked = kinds.toSorted((a, b) => rankOf(a) - rankOf(b));
  return [...ranked, ...groups.map((group) => `*.${group}`)];
}

function gapLine({ why, message }: KindsGap, names: string): string {
  return cellText(`${REASONS[why]}: ${names}${message === undefined ? '' : ` (${message})`}`);
}

/** A line for each gap, with all its names. */
export const allGapLines = ({ gaps }: KindsSearched): string[] =>
  gaps.map((gap) => gapLine(gap, namesOf(gap).join(', ')));

/** A line for each reason, such as `Forbidden: secrets, podtemplates, and 164 more in 23 API groups`. */
export function shortGapLines({ gaps }: KindsSearched): string[] {
  const outage = gaps.find(({ why }) => why === 'notTried');
  return GAP_REASONS.flatMap((why) => {
    const same = gaps.filter((gap) => gap.why === why);
    const [first] = same;
    if (first === undefined) return [];

    // An error's message stands only beside the kinds that got it.
    const [kinds, groups] = [same.flatMap((gap) => gap.kinds), same.flatMap((gap) => gap.groups)];
    const isNamedBelow = first !== outage && first.message === outage?.message;
    const gap = same.length === 1 && !isNamedBelow ? first : { why, kinds, groups };
    return gapLine(gap, someNames(namesOf(gap)));
  });
}

function someNames(names: readonly string[]): string {
  if (names.length <= MAX_NAMES) return names.join(', ');

  const [shown, rest] = [names.slice(0, MAX_NAMES - 1), names.slice(MAX_NAMES - 1)];
  const groups = counted(new Set(rest.map(groupOf)).size, 'API group');
  return `${shown.join(', ')}, and ${thousands(rest.length)} more in ${groups}`;
}
