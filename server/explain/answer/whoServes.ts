/** Says who serves a list that ran through an API server, and what it takes from etcd. */
import { sum } from '#common/collections/sum';
import { exactly } from '#common/text/estimatedFigure';
import { counted } from '#common/text/numbers';
import type { PreparedList } from '#engine/lists/prepare';
import { activeFilters } from '#engine/lists/request';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import type { EtcdPages, ServedTotal, WhyNoPages } from '#protocol/costs/served';
import type { KnownObjects } from '#explain/cost/model';
import { planRequest, type Plans } from '#explain/cost/plan';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { isVersionKnown } from '#explain/facts/versionCases';
import { contradictionOf } from '#explain/ways/contradiction';
import { explainRequestOf } from '#explain/ways/explainRequest';
import { requestedResourceOf, withTarget } from '#explain/ways/parseRequest';
import { workClause } from './clusterText';
import { clusterWork } from './clusterWork';
import { whyNotStored } from './notAList';
import { customResourceText, servingText } from './servingText';

type Run = Pick<ServedTotal, 'requests' | 'counts'> &
  Partial<Pick<ServedTotal, 'returned' | 'continue'>>;

interface Server {
  readonly text: string;
  readonly isEtcd?: boolean;
}

interface Options {
  readonly why?: WhyNoPages | undefined;
  /** The summary leaves etcd's cost to a chart, and one page's scan to the chart's headline. */
  readonly hasChart?: boolean;
}

/**
 * Says whether the watch cache or etcd served a list that ran through an API server. The summary is
 * empty if nothing is known. Counters in `run` overrule the rules of the server's version.
 */
export function whoServes(
  { request, target }: Pick<PreparedList, 'request' | 'target'>,
  facts: ServerFacts,
  run: Run,
  pages?: EtcdPages,
  { why, hasChart }: Options = {},
): Omit<EtcdCost, 'lists'> {
  const asked = { ...withTarget(explainRequestOf(request), target), toEnd: run.requests > 1 };
  const elsewhere = whyNotStored(asked);
  if (elsewhere !== undefined) return { summary: elsewhere };

  const measured = countedServer(run);

  // Tokens that are not etcd's suggest an aggregated API, for which the defaults do not hold.
  const mayBeAggregated = why === 'otherStorage' && requestedResourceOf(asked).isCustom;
  const known = knownOf(run, pages ?? wholeRange(request, run, why), request.limit);
  const cluster = clusterWork(asked, facts, { known, served: run });
  const plans = isVersionKnown(facts) && !mayBeAggregated ? planRequest(asked, facts) : undefined;
  const work = (plans && pages && cluster.cases[0]?.work) ?? {};

  // One page has its keys in the chart, and its scan is as certain as its count.
  const isOnePage = run.requests === 1;
  const scanned = isScanCertain(plans, run) ? work.scanned : undefined;
  const shown = isOnePage ? { scanned: hasChart ? 0 : (scanned ?? 0) } : work;
  const who = measured ?? (plans && defaultServer(plans, workClause(shown, asked.resource)));
  const texts = [who?.text, hasChart ? '' : pages && etcdWorkText(pages, who)];
  if (pages?.pages.length === 0 && activeFilters(request).length > 0)
    texts.push('etcd may send more keys than are evaluated.');

  // The API server counts only the lists of what it stores.
  if (!measured && texts.some(Boolean)) texts.push(customResourceText(asked));

  const isFromCache = isOnePage && plans?.likely.way === 'watchCache' && !who?.isEtcd;
  return {
    summary: texts.filter(Boolean).join(' '),
    ...(who?.isEtcd && { isFromEtcd: true }),
    ...(isFromCache && scanned !== undefined && { scanned }),
    ...((measured !== undefined || !mayBeAggregated) && { cluster }),
  };
}

/** An index scans all matches, and only a whole list shows how many there are. */
const isScanCertain = (plans: Plans | undefined, run: Run): boolean =>
  plans?.likely.index === undefined || run.continue === '';

/** A list with `resourceVersion=0` has no pages. Without a selector, its rows are all of its range. */
function wholeRange(
  request: PreparedList['request'],
  { returned, continue: token }: Run,
  why: WhyNoPages | undefined,
): EtcdPages | undefined {
  const isWhole = why === 'anyRevision' && token === '' && activeFilters(request).length === 0;
  if (!isWhole || returned === undefined) return undefined;
  return { keys: returned, evaluated: returned, pages: [] };
}

/** Who served a list, by the server's counters. Other clients can add to a counter, but cannot keep one from growing. */
function countedServer({ counts }: Pick<ServedTotal, 'counts'>): Server | undefined {
  const { etcd, watchCache, otherLists } = counts ?? {};
  const by = "By the server's counters,";
  if (etcd === undefined) return watchCache && { text: `${by} its watch cache answered this.` };
  if (watchCache === undefined) return { text: `${by} it read this from etcd.`, isEtcd: true };

  return otherLists === 0
    ? { text: `${by} its watch cache and etcd both served this.` }
    : undefined;
}

function defaultServer({ likely, otherwise }: Plans, work: string): Server {
  const { way, facts } = likely;
  const { version, actualVersion } = facts;
  const server = actualVersion
    ? `Kubernetes ${actualVersion}, if it works like the nearest version that we know,`
    : `Kubernetes ${version}`;
  const isContradicted = way === 'watchCache' && contradictionOf(likely.asked, facts) !== undefined;
  const text = servingText(likely, otherwise?.plan, { server, work: isContradicted ? '' : work });
  return { text, isEtcd: isContradicted || (way !== 'watchCache' && otherwise === undefined) };
}

/** What a run through an API server shows of the objects in its range. */
function knownOf(run: Run, pages: EtcdPages | undefined, limit: bigint): KnownObjects {
  if (pages === undefined) return {};

  const { keys, evaluated } = pages;
  const isWhole = run.continue === '';
  if (run.requests === 1) {
    const matched = run.returned ?? Number(limit);
    const checkpoints = [{ keys: evaluated, matched }];
    if (isWhole && keys > evaluated) checkpoints.push({ keys, matched });
    return { keys, matches: { kind: 'run', checkpoints } };
  }

  // The user may stop after any page, and the model prices only the first or all of them.
  if (!isWhole || run.returned === undefined) return {};

  // We do not count the keys of each page, so the matches are taken to be evenly spread.
  const share = exactly(run.returned / Math.max(1, keys));
  return { keys, matches: { kind: 'share', share, clustered: false } };
}

function etcdWorkText({ pages, evaluated }: EtcdPages, who?: Server): string {
  const it = who?.isEtcd ? 'There, it' : 'From etcd, it';
  const evaluates = who?.isEtcd ? 'evaluates' : 'would evaluate';
  if (pages.length === 0) return `${it} ${evaluates} ${counted(evaluated, 'key')} in all.`;

  const fetched = sum(pages.map(({ keys }) => keys));
  return `${it} takes ${counted(pages.length, 'request')} and ${counted(fetched, 'key')}.`;
}
