/** A finished report on scrapes, as data. */
import type { ScrapedMember } from '#engine/scrape/storage/etcdMetrics';
import type { Note, QueryGuess, ServerScrape } from '#engine/scrape/model';
import type { HealthCheck, Status } from '#protocol/reports/report';
import type { ScrapePeriod } from './period';
import type { ResourceRow } from './lists/resourceRows';
import type { MetricsSort } from './sorts';
import type { RankedCosts } from './lists/costs';
import type { CacheLists, EtcdLists } from '#engine/scrape/requests/listCounts';
import type { CacheVerdict, EtcdListVerdict } from './lists/verdict';
import type { VerdictText } from './lists/verdictText';
import type { MetricsFinding, RequestRow } from './model';

export interface EtcdRow extends EtcdLists {
  /** Empty if the row sums all servers. */
  readonly server: string;
  /** The lists without the server's own reads. `verdict` and `words` describe these. */
  readonly clients: EtcdLists;
  readonly cacheChecks: number;
  readonly verdict: EtcdListVerdict;
  readonly costs: RankedCosts;
  readonly words: VerdictText;
}

export interface CacheRow extends CacheLists {
  readonly server: string;
  /** The lists without the server's cache checks. `verdict` and `words` describe these. */
  readonly clients: CacheLists;
  readonly verdict: CacheVerdict;
  readonly words: VerdictText;
}

export interface Verdict {
  /** What is wrong, when and why. Without findings: what was checked, and the blind spots. */
  readonly headline: string;
  /** For an all-clear: the headline without the blind spots, which are all minor. */
  readonly allClear?: string | undefined;
  /** Most harmful first. */
  readonly findings: readonly MetricsFinding[];
  /** Sentences on which requests took the time. `notes` or the headline has them too. */
  readonly timeSpent?: readonly string[];
  /** What the verdict leaves out. */
  readonly notes: readonly Note[];
}

/** Texts hold names from the scrape, unescaped. */
export interface MetricsReport {
  readonly status: Status;
  readonly health: readonly HealthCheck[];
  readonly blindSpots: readonly string[];
  readonly verdict: Verdict;
  /** What clients' lists cost: one row for each resource, whatever `top` is. */
  readonly resources: readonly ResourceRow[];
  readonly requestRows: readonly RequestRow[];
  /** The etcd members, if the input has etcd's own metrics. */
  readonly members?: readonly ScrapedMember[];
  /** Set if the input has only counts of requests. For a `rate`, `requestRows` are for one second. */
  readonly excerpt?: QueryGuess['kind'] | 'lines';
  /** The time that the counters cover; undefined when unknown. */
  readonly period: ScrapePeriod | undefined;
  readonly servers: readonly ServerScrape[];
  /** Whether the counters cover the time since the servers started, or between two scrapes. */
  readonly span: 'total' | 'between';
  /** Seconds between the scrapes; undefined when unknown. */
  readonly seconds: number | undefined;
  readonly sort: MetricsSort;
  readonly etcd: readonly EtcdRow[];
  readonly cache: readonly CacheRow[];
  /** Rows omitted because of `top`. */
  readonly left: { readonly etcd: number; readonly cache: number };
  /** Notes on the scrapes that were read, older and newer. */
  readonly notes: readonly Note[];
  readonly kept: number;
  readonly others: number;
}
