/** Parsed scrapes and their errors. */
import type { Counter, Dialect } from './names/families';
import type { RequestSample } from './live/requestsInFlight';
import type { Sample } from './read/sampleParser';
import type { StoredObjects } from './storage/storedCounts';

/** One API server at one time. */
export interface ServerScrape {
  /** The label `instance` if the scrape has one, else the source: `FILE` or `FILE#2`. */
  readonly name: string;
  readonly isInstance: boolean;
  /** Lines of the first and the last sample that was kept. */
  readonly lines: readonly [number, number];
  /** The counters by `counterKey`. */
  readonly counters: ReadonlyMap<string, Counter>;
  /** What the server stores now, by `PLURAL.GROUP`, whatever it has counted. */
  readonly stored: ReadonlyMap<string, StoredObjects>;
  /** The samples with the role `sample`, by series. */
  readonly samples: ReadonlyMap<string, Sample>;
  readonly dialect: Dialect | undefined;
  /** The server's version, such as `v1.37.2`; empty if the scrape does not say. */
  readonly version: string;
  /** Feature gates by name; empty where the scrape does not say. */
  readonly gates: ReadonlyMap<string, boolean>;
  /** Seconds since 1970 at which the process started. */
  readonly startedAt: number | undefined;
  /**
   * Seconds since 1970 of its last garbage collection. Go forces one every two minutes, so this
   * dates a scrape that has no timestamps.
   */
  readonly lastGcAt: number | undefined;
  /** Milliseconds since 1970 of its latest sample with a time. */
  readonly at: number | undefined;
}

/** The samples of one metric, from all servers. */
export const samplesNamed = (servers: readonly ServerScrape[], metric: string): Sample[] =>
  servers.flatMap(({ samples }) => [...samples.values()].filter(({ name }) => name === metric));

export interface LineFault {
  readonly line: number;
  /** What is wrong, as the end of a sentence. */
  readonly why: string;
}

/** Our guess at what the series without a metric name mean. */
export interface QueryGuess {
  /** Requests a second if the input says so, else requests in an unknown time, or open watches. */
  readonly kind: 'rate' | 'count' | 'open';
  /** The samples are this many times the values, so that a small rate still shows its errors. */
  readonly scale: number;
  /** The columns of numbers that were not used. */
  readonly unused: readonly string[];
  /** Each value is the mean over this many points in time. */
  readonly times: number;
  /** Which of the labels `resource` and `code` no series has. */
  readonly lacks: readonly string[];
}

/** One text, read to its end. */
export interface Scrape {
  readonly source: string;
  readonly servers: readonly ServerScrape[];
  /** The instances that have etcd's own metrics. */
  readonly members?: readonly ServerScrape[];
  readonly guess?: QueryGuess | undefined;
  /** The text has the form of a query result, whether or not it has series. */
  readonly isQueryResult?: boolean;
  /** The sizes of the members have only two digits. */
  readonly hasRoundedSizes?: boolean;
  /** The build of the first server that names its version, even if it counted no lists. */
  readonly build?: Pick<ServerScrape, 'version' | 'gates'>;
  /** What all servers store, by `PLURAL.GROUP`, including servers that counted no lists. */
  readonly stored: ReadonlyMap<string, StoredObjects>;
  /** The servers as they were when a range of a Prometheus query began; undefined without a range. */
  readonly start: Scrape | undefined;
  /** The first lines that could not be parsed. */
  readonly faults: readonly LineFault[];
  readonly faultCount: number;
  /** The metrics that lost a figure to such a line. */
  readonly skippedMetrics?: readonly string[];
  /** Samples that were kept, and those of other metrics. */
  readonly kept: number;
  readonly others: number;
  readonly lines: number;
  /** The last line, where it ends without a line break and may be cut off. */
  readonly openEnd: number | undefined;
}

/** A remark for the user about reading a scrape, as one sentence. */
export type Note = string;

/** What the API servers behind one address counted, since they started or during an interval. */
export interface ClusterScrapes {
  /** The baseline to subtract from `newer`. */
  readonly older: readonly Scrape[];
  readonly newer: readonly Scrape[];
  /** The time that really passed between the two. */
  readonly seconds?: number;
  /** Another server answered too, and its figures are not in these scrapes. */
  readonly isBalanced?: boolean;
  readonly sample?: RequestSample;
}

/** Why the metrics of a context could not be read. */
export interface UnreadScrapes {
  readonly isForbidden: boolean;
  readonly why: string;
}
