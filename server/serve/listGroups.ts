/**
 * Joins the lists that differ only in their namespace or their selectors' values. A program that
 * lists once for each Node then has one row with a count, in the terminal and in VS Code.
 */
import { sum } from '#common/collections/sum';
import { fieldSelectorOf, requirementText } from '#engine/kube/selectors/index';
import { parseFilters, type ListRequest } from '#engine/lists/request';
import { cacheLimit } from '#engine/store/cache/firstSource';
import { isCachedByDefault } from '#engine/store/cache/versions/serverDescription';
import { NEWEST_VERSION } from '#engine/store/cache/versions/version';
import type { Receipt } from '#engine/store/interfaces';
import type { JoinedLists, ListsCost } from '#protocol/messages/serve';
import { MAX_LIST_GROUPS } from './limits';
import type { ClientList } from './model';

type Selection = JoinedLists['selection'];

const OPTIONS = ['namespace', 'labelSelector', 'fieldSelector', 'shardSelector'] as const;
/** Stands for the values of an option that differs between the lists of a group. */
const VARIES = '*';

export interface ListGroup {
  /** The id of its first list. */
  readonly id: number;
  readonly joined: JoinedLists;
  readonly latest: ClientList;
  /** The error of the last list that failed. */
  readonly error: Error | undefined;
  /** The `totals` of its unfinished lists. It is weak, since most of them stay unfinished. */
  readonly awaited: WeakSet<object>;
}

/** Keeps sums and the latest list of each group, so its size does not grow with the lists. */
export class ListGroups {
  /** The lists of the groups that were dropped to make room. */
  droppedLists = 0;
  private readonly groups = new Map<string, ListGroup>();

  /** Call it once after each page. */
  add(list: ClientList): ListGroup {
    const pattern = findPattern(list.list.request);
    const page = summarizeList(list, list.lastPage);
    const key = JSON.stringify([page.resource, page.limit, page.isLimitIgnored, pattern]);
    const group = addPage(this.groups.get(key), list, page, pattern);

    // Move the group to the end of the map, so that the least recently used one is dropped first.
    this.groups.delete(key);
    this.groups.set(key, group);
    for (const [oldest, { joined }] of this.groups) {
      if (this.groups.size <= MAX_LIST_GROUPS) break;

      this.groups.delete(oldest);
      this.droppedLists += joined.lists;
    }

    return group;
  }

  all(): ListGroup[] {
    return [...this.groups.values()];
  }
}

/** Makes a group of just one list, with the cost of this receipt. The cost leaves out our own samples. */
export function summarizeList(list: ClientList, { requests, total }: Receipt): JoinedLists {
  const { request, target } = list.list;
  const { namespace, labelSelector, fieldSelector, shardSelector = '', limit } = request;
  const hasLimit = limit > 0n && !list.isWatch;
  const limitText = hasLimit ? String(limit) : 'none';
  const isFromCache =
    isCachedByDefault(target.groupResource, NEWEST_VERSION) && request.continueToken === '';
  return {
    resource: target.name,
    selection: { namespace, labelSelector, fieldSelector, shardSelector },
    limit: list.isWatch ? 'watch' : limitText,
    isLimitIgnored: hasLimit && isFromCache && cacheLimit(limit, request.resourceVersion) === 0n,
    lists: 1,
    unfinished: list.error === undefined && total.continueToken ? 1 : 0,
    failed: list.error === undefined ? 0 : 1,
    cost: {
      requests: total.requests - (total.samples?.requests ?? 0),
      fetched: total.fetched,
      returned: total.returned,
      bytes: sum(requests.map(({ sample, bytes }) => (sample ? 0 : bytes))),
      durationMs: total.durationMs - (total.samples?.durationMs ?? 0),
    },
  };
}

export function sumCosts(costs: readonly ListsCost[]): ListsCost {
  const total = (name: keyof ListsCost): number => sum(costs.map((cost) => cost[name]));
  return {
    requests: total('requests'),
    fetched: total('fetched'),
    returned: total('returned'),
    bytes: total('bytes'),
    durationMs: total('durationMs'),
  };
}

function addPage(
  group: ListGroup | undefined,
  latest: ClientList,
  page: JoinedLists,
  pattern: Selection,
): ListGroup {
  const awaited = group?.awaited ?? new WeakSet();

  // The next page of an unfinished list does not count as a new list.
  const continued = awaited.delete(latest.totals) ? 1 : 0;
  if (page.unfinished > 0) awaited.add(latest.totals);
  const error = latest.error ?? group?.error;
  if (!group) return { id: latest.id, joined: page, latest, error, awaited };

  const before = group.joined;
  const selection = { ...before.selection };
  for (const option of OPTIONS) {
    if (selection[option] !== page.selection[option]) selection[option] = pattern[option];
  }

  const joined = {
    ...before,
    selection,
    lists: before.lists + 1 - continued,
    unfinished: before.unfinished + page.unfinished - continued,
    failed: before.failed + page.failed,
    cost: sumCosts([before.cost, page.cost]),
  };
  return { ...group, joined, latest, error };
}

/** A list's namespace and selectors with placeholders for values, and sorted terms, so that similar lists match. */
function findPattern(request: ListRequest): Selection {
  const { label, field } = parseFilters(request);
  const labels = (label?.requirements ?? []).map((each) => {
    const operator = each.operator === '==' ? '=' : each.operator;
    return requirementText({ ...each, operator, values: [VARIES] });
  });
  const fields = (field?.requirements ?? []).map((each) =>
    fieldSelectorOf([{ ...each, value: VARIES }]).toString(),
  );
  return {
    namespace: request.namespace ? VARIES : '',
    labelSelector: labels.sort().join(','),
    fieldSelector: fields.sort().join(','),
    shardSelector: request.shardSelector ? VARIES : '',
  };
}
