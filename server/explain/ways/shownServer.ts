/** Who serves a list, as far as the server itself has shown it. That goes before the rules of its version. */
import type { PageServer, Shown } from '#common/cluster/shownServers';
import { cellText } from '#common/text/escape';
import { readKind } from '#common/text/laterPages';
import { counted } from '#common/text/numbers';
import type { PageServers } from '#protocol/costs/served';
import { isGiven, originName } from '#explain/facts/origin';
import { shownCache, type ServerFacts } from '#explain/facts/serverFacts';
import type { ExplainRequest } from './explainRequest';
import { requestedResourceOf } from './parseRequest';

/** Whether a flag or a setting describes the server. That may be another one, as before an upgrade. */
export const isWhatIf = ({ origins: { version, gates, watchCache } }: ServerFacts): boolean =>
  [version, watchCache, ...Object.values(gates)].some(isGiven);

/** Adds what the server's tokens show, unless the facts may be about another server. */
export function withShown<Facts extends ServerFacts>(
  facts: Facts,
  shown: Shown | undefined,
): Facts {
  return shown === undefined || isWhatIf(facts) ? facts : { ...facts, shown };
}

/** The same server, without what its tokens and its counters show. */
export function byRulesAlone({ shown: _, counted: __, ...facts }: ServerFacts): ServerFacts {
  return facts;
}

/** What the tokens of a run's pages show. */
export function shownByRun(asked: ExplainRequest, { servedBy = [], isProbed }: PageServers): Shown {
  const [first, ...later] = servedBy;

  // Without a second entry, the first holds for all pages.
  const pages = later.length === 0 && asked.toEnd ? [first] : later;
  const known = pages.filter((each) => each !== null && each !== undefined);
  const isWhole = known.length > 0 && known.length === pages.length;
  return {
    [readKind(asked, asked.from.kind !== 'beginning')]: first ?? undefined,
    laterPages: isWhole ? known : undefined,
    isProbed,
  };
}

/** Who serves a list by the tokens. etcd stands for later pages if it served any of them. */
export function shownServer(asked: ExplainRequest, facts: ServerFacts): PageServer | undefined {
  const { shown } = facts;
  if (shown === undefined || asked.named || asked.watch) return undefined;

  const hasCache = shownCache(facts);
  if (hasCache === false) return 'etcd';

  const { laterPages } = shown;
  if (asked.from.kind === 'tokenOf') return laterPages?.includes('etcd') ? 'etcd' : laterPages?.[0];

  const kind = readKind(asked, asked.from.kind !== 'beginning');
  return kind === 'any' && hasCache ? 'cache' : shown[kind];
}

/**
 * Says how the server's counters show that etcd serves a list. They do not say which lists read etcd,
 * so they show it only if the cache served no list of this kind.
 */
export function countedFromEtcd(asked: ExplainRequest, facts: ServerFacts): string | undefined {
  const { name } = requestedResourceOf(asked);
  const lists = facts.counted?.fromEtcd.get(name);

  // The counters are about lists, so they say nothing about a get.
  if (facts.counted === undefined || lists === undefined || asked.named) return undefined;

  const isConsistent = asked.resourceVersion === '' && asked.from.kind === 'beginning';
  if (!isConsistent && shownCache(facts)) return undefined;
  if ((isConsistent ? lists.consistentFromCache : lists.fromCache) > 0) return undefined;

  const cause = isConsistent
    ? 'etcd may be older than 3.4.31 or 3.5.13, or the cache may be off'
    : 'The cache may be off';
  return `By the counters of ${originName(facts.counted.origin)}, lists of ${cellText(name)} fetched ${counted(lists.fetched, 'object')} from etcd, and the watch cache served no such list. ${cause}.`;
}

/** Who serves a list by the tokens, or else by the counters, with a sentence on how we know. */
export function shownWay(
  asked: ExplainRequest,
  facts: ServerFacts,
): { readonly server: PageServer; readonly because: string } | undefined {
  const server = shownServer(asked, facts);
  if (server !== undefined) {
    const who = server === 'etcd' ? 'etcd' : 'the watch cache';
    return { server, because: `The server's continue tokens show that ${who} serves such a list.` };
  }

  const because = asked.watch ? undefined : countedFromEtcd(asked, facts);
  return because === undefined ? undefined : { server: 'etcd', because };
}
