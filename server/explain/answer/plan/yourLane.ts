/** Works out the lane of the user's API server in a cost plan. Every source and front end asks here. */
import type { Figure } from '#common/text/estimatedFigure';
import { capabilitiesOf } from '#engine/store/cache/versions/capabilities';
import {
  countedLane,
  servedByCounters,
  servedByOf,
  type Amount,
  type UnknownLane,
  type YourServer,
} from '#protocol/costs/costPlan';
import { fitsOneResponse } from '#explain/cost/estimateCost';
import { knownWork } from '#explain/cost/knownWork';
import { estimateLane, type Seen } from '#explain/cost/lane';
import { planRequest, type CostedPlan } from '#explain/cost/plan';
import { shownCache, type ServerFacts } from '#explain/facts/serverFacts';
import { isVersionKnown } from '#explain/facts/versionCases';
import { nextPage, type ExplainRequest } from '#explain/ways/explainRequest';
import { byRulesAlone, countedFromEtcd, shownServer } from '#explain/ways/shownServer';
import { minVersionText, serverText } from '../serverText';
import { mayBeAggregated } from '../servingText';

/** Names a server, and says why it has no figures. */
export function serverWithout(facts: ServerFacts, lane: UnknownLane): YourServer {
  return { ...describeServer(facts), lane };
}

function describeServer(facts: ServerFacts): Omit<YourServer, 'lane'> {
  const { version, actualVersion, newestVersion, minVersion, isUnread, origins } = facts;
  const settings = origins.watchCache.kind === 'assumed' ? 'defaults' : 'flags';
  if (!isVersionKnown(facts)) {
    return {
      server: minVersionText(facts),
      settings,
      ...(minVersion && { version: `${minVersion} or later` }),
      ...(isUnread && { isVersionUnread: true }),
    };
  }

  return {
    server: serverText(facts),
    version: actualVersion ?? version,
    settings,
    ...(actualVersion !== undefined && { answersAs: version }),
    ...(newestVersion !== undefined && { newestVersion }),
  };
}

/** Takes the server's counters if we have them, and otherwise prices the list by the rules of its version. */
export function yourServer(asked: ExplainRequest, facts: ServerFacts, seen: Seen): YourServer {
  const expected = planRequest(asked, facts)?.likely;
  const countedBy = servedByCounters(seen.counts);
  const isUncached = countedBy === 'etcd';
  const actual = isUncached ? { ...byRulesAlone(facts), watchCache: false } : facts;
  const lane = countedLane(seen.counts) ?? estimateLane(asked, actual, seen);

  const isContradicted =
    usesCacheByRules(asked, facts) && (isUncached || expected?.way !== 'watchCache');
  const pages = pagesOf(asked, facts, seen);
  const basis = countedBy ? 'counters' : shownBasis(pages, facts);
  const mayChange = basis === 'probe' && pages.length > 1 && dependsOnWrites(asked, facts);
  const { uncounted } = seen;
  const readsOnlyEtcd = servedByOf(lane) === 'etcd';
  const whyEtcd = whyEtcdServes(asked, facts, isContradicted);
  const ignoresLimit = !isUncached && expected !== undefined && isLimitIgnored(expected);
  const rows = ignoresLimit ? knownWork(expected, seen.known).returned : undefined;
  return {
    ...describeServer(facts),
    ...(basis && { settings: basis }),
    ...(mayChange && { mayChange }),
    ...(readsOnlyEtcd && whyEtcd && { whyEtcd }),
    ...(ignoresLimit && { ignoresLimit }),
    ...(rows && { rows: toAmount(rows) }),
    // The API server counts only the lists of what it stores.
    ...(countedBy === undefined && mayBeAggregated(asked) && { mayBeAggregated: true }),
    ...(uncounted && uncounted.why !== 'anyRevision' && { uncounted }),
    lane,
  };
}

/** A list's first page, and one for all later pages if it has any. */
function pagesOf(asked: ExplainRequest, facts: ServerFacts, { known }: Seen): ExplainRequest[] {
  const hasLater = asked.toEnd && !fitsOneResponse(asked, facts, known);
  return hasLater ? [asked, nextPage(asked)] : [asked];
}

/** What shows who serves the pages, if that is more than the server's settings. */
function shownBasis(
  pages: readonly ExplainRequest[],
  facts: ServerFacts,
): YourServer['settings'] | undefined {
  const unshown = pages.filter((page) => shownServer(page, facts) === undefined);
  if (unshown.length === 0) return facts.shown?.isProbed ? 'probe' : 'replies';

  // The counters matter only where the rules would have chosen the cache.
  const [first] = unshown;
  const isCounted = first === pages[0] && first && countedFromEtcd(first, facts) !== undefined;
  return isCounted && usesCacheByRules(first, facts) ? 'counters' : undefined;
}

const usesCacheByRules = (asked: ExplainRequest, facts: ServerFacts): boolean =>
  planRequest(asked, byRulesAlone(facts))?.likely.way === 'watchCache';

/** Whether the cache serves a list's later pages only while the resource is written. */
const dependsOnWrites = (asked: ExplainRequest, facts: ServerFacts): boolean =>
  capabilitiesOf(facts.version).dropsSnapshots &&
  planRequest(asked, facts)?.likely.hasCache === true;

export const toAmount = (figure: Figure): Amount =>
  figure.low === figure.high ? figure.likely : figure;

const isLimitIgnored = ({ asked, list, limit }: CostedPlan): boolean =>
  asked.limit > 0n && limit === 0 && list.narrowed.recursive;

function whyEtcdServes(
  asked: ExplainRequest,
  facts: ServerFacts,
  isContradicted: boolean,
): YourServer['whyEtcd'] {
  const plan = planRequest(asked, facts)?.likely;
  if (plan?.hasCache === false) return 'noCache';

  // A token or an old revision reads etcd whenever the cache lacks it, which contradicts nothing.
  const isLatest = asked.from.kind === 'beginning' && /^0?$/.test(asked.resourceVersion);
  if (isContradicted) {
    if (!isLatest || !isVersionKnown(facts)) return undefined;
    return shownCache(facts) ? 'unusedCache' : 'unexpected';
  }

  if (facts.progress.answer !== false) return undefined;

  const withNewEtcd = { ...byRulesAlone(facts), progress: { ...facts.progress, answer: true } };
  return planRequest(asked, withNewEtcd)?.likely.way === 'watchCache' ? 'oldEtcd' : undefined;
}
