/** Looks up the counters of a scrape in the table of reasons. */
import { qualifiedName } from '#common/cluster/groupResource';
import { sum } from '#common/collections/sum';
import type { Counter } from '#engine/scrape/names/families';
import { faultCounters } from '#engine/scrape/requests/faultCounters';
import type { MetricRole } from '#engine/scrape/names/metricRole';
import type { ServerScrape } from '#engine/scrape/model';
import { nameResolver } from '#engine/scrape/names/resourceNames';
import { groupsOf } from '#diagnosis/questions/traffic/groups';
import type { CountedRow } from '#diagnosis/questions/model';
import { msPerRequest } from '#diagnosis/questions/traffic/rows';
import { isFrequent } from '#diagnosis/questions/symptoms/symptoms';
import { AFFECTED, MIN_SLOW_MS, OBJECTIVE_MS } from '#diagnosis/questions/tuning';
import { stated } from '#diagnosis/reasons/findReason';
import type { CounterRule, Reason, StatedReason } from '#diagnosis/reasons/model';
import { REASONS } from '#diagnosis/reasons/reasons';
import type { ScrapedRequests } from './countedRequests';
import type { CountedReason } from '../model';

const totalOf = (counters: readonly Counter[]): number => sum(counters.map(({ value }) => value));

/** Finds the known faults that a scrape's counters show, in the order of `REASONS` and then by count. */
export function countedReasons(servers: readonly ServerScrape[]): CountedReason[] {
  const byRole = Map.groupBy(faultCounters(servers), ({ role }) => role);
  const resolve = nameResolver(servers);
  const apply = (reason: Reason, rule: CounterRule): CountedReason[] => {
    const nameOf = ({ index }: Counter): string => (rule.isNamed ? index : '');
    const resourceOf = (counter: Counter): string =>
      rule.isByResource ? resolve(qualifiedName(counter)) : '';
    const grouped = (
      role: MetricRole | undefined,
      wants: (counter: Counter) => boolean = () => true,
    ) =>
      Map.groupBy(
        (role && byRole.get(role)?.filter(wants)) ?? [],
        (counter) => `${nameOf(counter)} ${resourceOf(counter)}`,
      );
    const [all, seconds] = [grouped(rule.of), grouped(rule.seconds, rule.where)];
    return [...grouped(rule.role, rule.where)]
      .flatMap(([key, counters]): CountedReason[] => {
        const [first] = counters;
        const resources = new Set(counters.filter(({ value }) => value > 0).map(qualifiedName));
        if (first === undefined || resources.size < (rule.minResources ?? 1)) return [];

        const [count, of] = [totalOf(counters), totalOf(all.get(key) ?? [])];
        const ms = 1000 * totalOf(seconds.get(key) ?? []);
        const resource = resourceOf(first);
        return [{ stated: stated(reason, nameOf(first)), rule, resource, count, of, ms }];
      })
      .filter((each) => each.count > 0 && (rule.seconds === undefined || isSlow(each)))
      .sort((a, b) => b.count - a.count);
  };

  const found = REASONS.flatMap((reason) =>
    (reason.counters ?? []).flatMap((rule) => apply(reason, rule)),
  );
  const failing = Map.groupBy(found.filter(isFinding), ({ stated: { name } }) => name);

  // A webhook that times out is slow too. That is one fault.
  return found.map((each) => {
    const [first] =
      each.rule.seconds && each.stated.name ? (failing.get(each.stated.name) ?? []) : [];
    return first ? { ...each, stated: first.stated } : each;
  });
}

const isSlow = ({ count, ms }: CountedReason): boolean => ms / count >= OBJECTIVE_MS.object;

/** Whether a webhook or an aggregated API fails often enough for a finding, even if no request shows it. */
export function isFinding({ stated: { reason }, count, of }: CountedReason): boolean {
  const isCalled = reason.fault === 'webhook' || reason.fault === 'aggregatedApi';
  return isCalled && isFrequent(count, of);
}

/** Requests of one shape that ended alike. */
export interface CountedAnswers {
  readonly requests: ScrapedRequests;
  readonly row: CountedRow;
}

/** Below 1, because two counters of one scrape are not read at the same moment. */
const NEARLY_ALL = 0.9;

function fits({ rule, resource }: CountedReason, { requests, row }: CountedAnswers): boolean {
  if (rule.isByResource && requests.resource !== resource) return false;
  if (rule.kinds?.every((kind) => kind !== requests.kind)) return false;
  if (rule.codes) return rule.codes.includes(row.status);

  const isSlowed = row.timed > 0 && msPerRequest(row) >= MIN_SLOW_MS;
  return rule.seconds !== undefined && isSlowed && requests.kind !== 'watch';
}

/** Whether refusals exceed the few that controllers get in any rollout or deletion of a namespace. */
const isRepeated = ({ requests, row }: CountedAnswers): boolean =>
  row.count >= AFFECTED.count && 3 * row.count >= sum(requests.byStatus.values());

/**
 * Assigns reasons to requests, which a reason's counter seldom names. A counter explains the requests
 * that fit its rule if it counted about as many, or most of their time.
 */
export function explainAnswers(
  all: readonly CountedAnswers[],
  reasons: readonly CountedReason[],
): Map<CountedRow, StatedReason> {
  const explained = new Map<CountedRow, StatedReason>();
  const byResource = Map.groupBy(all, ({ requests }) => requests.resource);
  for (const ofRule of groupsOf(reasons, ({ rule }) => rule)) {
    for (const same of groupsOf(ofRule, (each) => each.resource)) {
      const [largest] = same;
      const { resource } = largest;
      const answers = (resource === '' ? all : (byResource.get(resource) ?? [])).filter(
        (each) => !explained.has(each.row) && fits(largest, each),
      );
      const isExplained = largest.rule.codes
        ? sum(same.map(({ count }) => count)) >=
          NEARLY_ALL * sum(answers.map(({ row }) => row.count))
        : 2 * sum(same.map(({ ms }) => ms)) > sum(answers.map(({ row }) => row.ms));
      if (!isExplained) continue;

      const { reason } = largest.stated;

      // With several names, it is unknown which of them hit which request.
      const isOneName = largest.count >= NEARLY_ALL * sum(same.map(({ count }) => count));
      for (const each of answers) {
        if (reason.fault !== 'client' || each.requests.resource === '' || isRepeated(each)) {
          explained.set(each.row, isOneName ? largest.stated : stated(reason));
        }
      }
    }
  }

  return explained;
}
