/** What a verdict leaves out or cannot know. */
import { counted, thousands } from '../../common/text/numbers';
import type { Role } from '../../metrics/scrape/families';
import type { Note } from '../../metrics/scrape/model';
import { SERVER_LEASES } from '../../metrics/scrape/ownReads';
import { countsLists, presentRoles, type ResourceLoad } from '../../metrics/scrape/resourceLoads';
import type { ServerGroup } from './findings';
import type { Period } from './period';
import { etcdVerdict, ratio } from './verdict';

export function verdictNotes(
  groups: readonly ServerGroup[],
  period: Period | undefined,
  isBalanced: boolean,
): Note[] {
  const servers = groups.flatMap((group) => group.servers);
  const loads = groups.flatMap((group) => group.loads);
  return [
    ...coverageNote(servers.length, loads, isBalanced),
    ...checksNote(loads),
    ...missingNote(presentRoles(servers)),
    ...unjudgedNote(loads),
    ...(period === undefined
      ? ['The scrape does not show how much time it covers, so totals are judged, not rates.']
      : []),
  ];
}

/** Each API server lists the leases of all of them every 10 seconds. */
function coverageNote(read: number, loads: readonly ResourceLoad[], isBalanced: boolean): Note[] {
  const leases = loads.find(({ resource }) => resource === SERVER_LEASES)?.etcd?.all;
  const running = Math.round(ratio(leases?.returned, leases?.lists) ?? 0);
  const isKnown = running > read && running < Infinity;
  if (!isKnown && !isBalanced) return [];
  const of = `${read === 1 ? 'one' : thousands(read)} of ${isKnown ? thousands(running) : 'several'}`;
  return [`These figures cover ${of} API servers. A client of another one does not show here.`];
}

function checksNote(loads: readonly ResourceLoad[]): Note[] {
  const checked = loads.filter(({ own }) => own.checks > 0);
  if (checked.length === 0) return [];
  const checks = checked.reduce((sum, { own }) => sum + own.checks, 0);
  const keys = checked.reduce((sum, { own }) => sum + own.fetched, 0);
  const about = checked.every(({ own }) => own.isAll) ? '' : 'about ';
  const uncounted = checked.some(({ own, stored }) => stored === undefined && !own.isAll);
  return [
    `Left out: ${about}${counted(keys, 'key')} that the server read from etcd for itself, with ${counted(checks, 'check')} of its watch cache.`,
    ...(uncounted
      ? ['The scrape lacks some object counts, so some cache checks count as lists of clients.']
      : []),
  ];
}

const NEEDED: readonly (readonly [Role, string])[] = [
  ['apiBytes', 'response sizes'],
  ['apiSeconds', 'request durations'],
  ['apiRequests', 'rejections'],
];

function missingNote(present: ReadonlySet<Role>): Note[] {
  const missing = NEEDED.filter(([role]) => !present.has(role)).map(([, name]) => name);
  if (!countsLists(present)) missing.push('reads of etcd and the watch cache');
  return missing.length === 0 ? [] : [`Not in the scrape, so not judged: ${missing.join(', ')}.`];
}

const MAX_NAMED = 3;

/** Requests without lists are the first reads of watches, and no sign of a cut scrape. */
function unjudgedNote(loads: readonly ResourceLoad[]): Note[] {
  const unjudged = loads.filter(
    ({ etcd }) => etcd?.all.lists !== undefined && etcdVerdict(etcd.all) === 'unknown',
  );
  const names = [...new Set(unjudged.map(({ resource }) => resource))];
  if (names.length === 0) return [];
  const more = names.length > MAX_NAMED ? ` and ${thousands(names.length - MAX_NAMED)} more` : '';
  return [
    `The scrape lacks the fetched or returned objects of ${names.slice(0, MAX_NAMED).join(', ')}${more}. It may be truncated or filtered.`,
  ];
}
