/** Finds who served each page of a list through an API server: the watch cache or etcd. */
import { readKind } from '#common/text/laterPages';
import type { PreparedList } from '#engine/lists/prepare';
import { activeFilters, plainRequest, type ListRequest } from '#engine/lists/request';
import { continuesAtLatest } from '#engine/store/tokens/continueToken';
import { whoServed, type TokenMark } from '#engine/store/tokens/whoServed';
import type { PageServers } from '#protocol/costs/served';
import type { PageEnd } from './apiServerStore';
import { ANY_REVISION, isWorthProbing, PROBE, storingRelease } from './probes';

/** For a whole list of so few rows without a selector, who served it is not worth a request. */
const MAX_UNPROBED_ROWS = 500;

export interface Prober {
  /** The mark of our counts, if we sent any. They ask at the list's revision, as its later pages do. */
  readonly countMark?: TokenMark | undefined;
  /** Empty if the server hides it. */
  release(): Promise<string>;
  /** Undefined if the request fails. */
  probe(request: ListRequest): Promise<TokenMark | undefined>;
}

export interface ReadList {
  /** One for each page. */
  readonly marks: readonly (TokenMark | undefined)[];
  readonly end: PageEnd;
  /** The keys of the list's range, if they were counted. */
  readonly keys?: number | undefined;
}

/** Reads the list's own tokens. The last page has none, so a request of our own may stand in for it. */
export async function findPageServers(
  prober: Prober,
  list: PreparedList,
  read: ReadList,
): Promise<PageServers> {
  const { marks, end } = read;
  const lacksLast = end.continueToken === '';

  // After another later page, the last one is taken to be served like that.
  const shown = lacksLast && marks.length > 2 ? marks.slice(0, -1) : [...marks];
  const needsStandIn = lacksLast && (marks.length === 2 || isWorthKnowing(list, read));
  const standIn = needsStandIn ? await markOfStandIn(prober, list, read) : undefined;
  if (standIn) shown[shown.length - 1] = standIn;

  const release = shown.includes('none') ? storingRelease(list.target, await prober.release()) : '';
  const servedBy = shown.map((mark) => whoServed(mark, release) ?? null);
  if (servedBy.every((each) => each === null)) return {};

  const alikeFrom = servedBy.findLastIndex((each) => each !== servedBy.at(-1)) + 1;
  return { servedBy: servedBy.slice(0, alikeFrom + 1), ...(standIn && { isProbed: true }) };
}

/** Whether a list has one page, and it matters who served that. */
function isWorthKnowing({ request }: PreparedList, { marks, end, keys }: ReadList): boolean {
  if (marks.length !== 1) return false;

  // It is the last page of a longer list, or its range was not counted.
  if (request.continueToken !== '' || keys === undefined) return true;

  // With one key, a probe would get no token either.
  return activeFilters(request).length > 0 ? keys > 1 : end.rows > MAX_UNPROBED_ROWS;
}

/** The mark of a request of ours that is served like the list's last page. */
async function markOfStandIn(
  prober: Prober,
  { request, target }: PreparedList,
  { marks, end }: ReadList,
): Promise<TokenMark | undefined> {
  const { continueToken, namespace } = request;
  const ownKind = continuesAtLatest(continueToken)
    ? 'latest'
    : readKind(request, continueToken !== '');
  const kind = marks.length > 1 ? 'pinned' : ownKind;
  if (kind === 'pinned' && prober.countMark) return prober.countMark;

  const release = storingRelease(target, await prober.release());
  if (!isWorthProbing(target, release, kind === 'pinned' ? 'later' : 'first')) return undefined;

  // With the list's selector, etcd could read the whole range. With its start key, no token might follow.
  const exact = { resourceVersion: String(end.resourceVersion), resourceVersionMatch: 'Exact' };

  // At an exact revision, any selector would take the seats of half the resource.
  const asked = { latest: PROBE, pinned: exact, any: { ...PROBE, ...ANY_REVISION } }[kind];
  return prober.probe({ ...plainRequest(target.name, namespace, 1n), ...asked });
}
