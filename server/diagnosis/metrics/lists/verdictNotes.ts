/** What a verdict leaves out. */
import { counted, thousands } from '#common/text/numbers';
import type { Note } from '#engine/scrape/model';
import { presentRoles, type ResourceLoad } from '#engine/scrape/requests/resourceLoads';
import { etcdListVerdict } from './verdict';
import type { ServerGroup } from '../model';

export function verdictNotes(groups: readonly ServerGroup[]): Note[] {
  const loads = groups.flatMap((group) => group.loads);
  const present = presentRoles(groups.flatMap((group) => group.servers));
  const lacksSizes = present.has('apiRequests') && !present.has('apiBytes');
  return [
    ...checksNote(loads),
    ...(lacksSizes ? ['The scrape lacks the sizes of responses.'] : []),
    ...unjudgedNote(loads),
  ];
}

function checksNote(loads: readonly ResourceLoad[]): Note[] {
  const checked = loads.filter(({ own }) => own.checks > 0);
  if (checked.length === 0) return [];

  const checks = checked.reduce((sum, { own }) => sum + own.checks, 0);
  const keys = checked.reduce((sum, { own }) => sum + own.fetched, 0);
  const about = checked.every(({ own }) => own.isAll) ? '' : 'about ';
  const uncounted = checked.some(({ own, stored }) => stored === undefined && !own.isAll);
  return [
    `The server also read ${about}${counted(keys, 'key')} from etcd to verify its own cache, in ${counted(checks, 'check')}. This report leaves those reads out.`,
    ...(uncounted
      ? ['The scrape lacks some object counts, so some cache checks count as lists of clients.']
      : []),
  ];
}

const MAX_NAMED = 3;

/** A note on the resources whose lists cannot be judged, because the scrape lacks their counts of objects. */
function unjudgedNote(loads: readonly ResourceLoad[]): Note[] {
  // Skip resources with requests to etcd but no lists: watches send those, and nothing is missing.
  const unjudged = loads.filter(
    ({ etcd }) => etcd?.all.lists !== undefined && etcdListVerdict(etcd.all) === 'unknown',
  );
  const names = [...new Set(unjudged.map(({ resource }) => resource))];
  if (names.length === 0) return [];

  const more = names.length > MAX_NAMED ? ` and ${thousands(names.length - MAX_NAMED)} more` : '';
  return [
    `The scrape lacks the fetched or returned objects of ${names.slice(0, MAX_NAMED).join(', ')}${more}. It may be truncated or filtered.`,
  ];
}
