/** Finds the clients that list the same objects again and again while their watches of them get 403. */
import { sum } from '#common/collections/sum';
import { groupsOf } from '#diagnosis/questions/traffic/groups';
import type { InputSpan, RefusedInformer, Traffic } from '#diagnosis/questions/model';
import { datesOf, rowsWithin, widened } from '#diagnosis/questions/traffic/periods';
import { countOf, isMost, rowsOf, wasServed } from '#diagnosis/questions/traffic/rows';
import { REACTION_MS } from '#diagnosis/questions/tuning';
import { withAnyValues } from './count/requestShape';
import type { ReadGroup } from './count/row';
import type { LoggedTraffic } from './rank/loggedTraffic';

/** We never advise granting a role to Nodes or to anonymous users. An empty user may be either. */
const NO_GRANTS = ['system:node:*', 'system:anonymous', ''];

type ReadsOf = (traffic: LoggedTraffic) => readonly ReadGroup[];

/** Returns each informer under the traffic of its lists and of its watches. `reads` are the log's reads by user. */
export function findRefusedInformers(
  all: readonly LoggedTraffic[],
  reads: Iterable<ReadGroup>,
  span: InputSpan,
): Map<Traffic, RefusedInformer> {
  const byRow = Map.groupBy(reads, ({ row }) => row);
  const readsOf: ReadsOf = ({ priced }) => byRow.get(priced.row) ?? [];
  const found = new Map<Traffic, RefusedInformer>();
  for (const same of groupsOf(all, objectsKey)) {
    const watches = same.filter((each) => verbOf(each) === 'watch' && forbidden(each).length > 0);
    const lists = same.filter((each) => verbOf(each) === 'list');
    const informer = toInformer(watches, lists, readsOf, span);
    if (informer === undefined) continue;

    const traffic = [...watches, ...informer.lists.map((each) => each.traffic)];
    for (const each of traffic) found.set(each, informer);
  }

  return found;
}

const verbOf = ({ priced }: LoggedTraffic): string => priced.row.shape.verb;

const forbidden = ({ rows }: Traffic): Traffic['rows'] =>
  rows.filter(({ status }) => status === 403);

/** A key that is equal for an informer's lists and its watches. */
function objectsKey({ priced: { row } }: LoggedTraffic): string {
  const { resource, scope, labelSelector, fieldSelector } = withAnyValues(row.shape);
  return JSON.stringify([row.program.id, resource, scope, labelSelector, fieldSelector]);
}

/** Links refused watches to the lists of the same account, namespace and time. Undefined unless these repeat. */
function toInformer(
  watchTraffic: readonly LoggedTraffic[],
  listTraffic: readonly LoggedTraffic[],
  readsOf: ReadsOf,
  span: InputSpan,
): RefusedInformer | undefined {
  const refused = refusedNamespaces(watchTraffic.flatMap(readsOf));
  const countOwn = ({ user, namespaces }: ReadGroup): number =>
    sum([...(refused.get(user) ?? [])].map((namespace) => namespaces.get(namespace) ?? 0));

  const watches = watchTraffic.map((each) => ({ rows: forbidden(each) }));
  const dates = datesOf(rowsOf(watches));
  const lists = listTraffic.flatMap((traffic) => {
    const served = traffic.rows.filter(wasServed);
    const ownCount = sum(readsOf(traffic).map(countOwn));
    if (!isMost(ownCount, countOf(served))) return [];

    // A list begins a while before its watch.
    const rows = dates ? rowsWithin(served, widened(dates, REACTION_MS, 0), span) : served;
    return { traffic, rows, ownCount };
  });

  // Each copy of a program lists once in each namespace as it starts.
  const firstPages = lists.filter(({ traffic }) => !traffic.priced.row.shape.isContinued);
  const namespaces = sum([...refused.values()].map(({ size }) => size));
  const starts = Math.max(watchTraffic[0]?.sender.copies ?? 0, namespaces);
  return countOf(rowsOf(firstPages)) > starts ? { watches, lists } : undefined;
}

/** The namespaces of each user's refused watches; '' stands for all namespaces. */
function refusedNamespaces(watches: readonly ReadGroup[]): Map<string, Set<string>> {
  const refused = watches.filter(
    ({ user, outcomes }) => outcomes.refused > 0 && !NO_GRANTS.includes(user),
  );
  const namespacesOf = ({ namespaces }: ReadGroup): string[] => {
    const neverServed = [...namespaces].flatMap(([name, served]) => (served === 0 ? name : []));

    // If every namespace had a working watch too, the permission changed during the log.
    return neverServed.length > 0 ? neverServed : [...namespaces.keys()];
  };

  return new Map(
    groupsOf(refused, ({ user }) => user).map((own) => [
      own[0].user,
      new Set(own.flatMap(namespacesOf)),
    ]),
  );
}
