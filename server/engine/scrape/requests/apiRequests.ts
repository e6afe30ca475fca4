/** Sums what API servers count of their clients' lists and watches, by resource. */
import type { Counter } from '../names/families';
import type { CounterSum, CounterTally } from './listCounts';
import type { MetricRole } from '../names/metricRole';

/** A figure is undefined if the scrape lacks its metric, and 0 if only this resource does. */
export interface ApiRequests {
  /** LIST requests that were not rejected. Each page is one. */
  readonly lists: CounterSum;
  /** The part of `lists` that is known to be within one namespace. */
  readonly namespaceLists: CounterSum;
  /** LIST requests answered with 429. */
  readonly rejected: CounterSum;
  /** Bytes of the responses to lists, after compression. */
  readonly bytes: CounterSum;
  /** The lists' summed time, with waits in a queue. Flow control's rejections are not timed. */
  readonly seconds: CounterSum;
  /** Watches are counted when they end. */
  readonly watches: CounterSum;
  /** The part of `watches` over all namespaces. */
  readonly clusterWatches: CounterSum;
  readonly secondsPerWatch: CounterSum;
  /** Events that the watch cache sent when a watch began: current objects, or missed changes. */
  readonly initialEvents: CounterSum;
  /** Bytes of the initial events, assuming that they are as large as the average event. */
  readonly initialBytes: CounterSum;
  /** Whether the scrape has a count of requests for this resource. */
  readonly isCounted: boolean;
}

const isList = ({ operation }: Counter): boolean => operation === 'LIST';
const isWatch = ({ operation }: Counter): boolean => operation === 'WATCH';
const isRejected = ({ status }: Counter): boolean => status === '429';
const isServedWatch = (counter: Counter): boolean => isWatch(counter) && counter.status === '200';

/** Estimates the bytes of the watches' initial events, from their share of all events. */
function initialBytes(initialEvents: CounterSum, tally: CounterTally): CounterSum {
  if (!initialEvents) return initialEvents;

  const [events, bytes] = [tally.sum('watchEvents'), tally.sum('watchBytes')];
  if (events === undefined || bytes === undefined) return undefined;

  // Initial events are counted before selectors drop any, so they can outnumber the events sent.
  return Math.round(bytes * Math.min(1, initialEvents / events));
}

/** Totals the lists and watches in a tally. `present` has the roles that the scrape has for any resource. */
export function apiRequests(tally: CounterTally, present: ReadonlySet<MetricRole>): ApiRequests {
  const sum = (role: MetricRole, wants?: (counter: Counter) => boolean): CounterSum =>
    present.has(role) ? (tally.sum(role, wants) ?? 0) : undefined;
  const timedWatches = sum('apiTimed', isWatch) ?? 0;
  const watchSeconds = sum('apiSeconds', isWatch);

  // A server shows this metric only after its first event.
  const initialEvents = sum('initialEvents') ?? (present.has('cacheFills') ? 0 : undefined);
  return {
    lists: sum('apiRequests', (counter) => isList(counter) && !isRejected(counter)),
    namespaceLists: sum(
      'apiRequests',
      (one) => isList(one) && !isRejected(one) && one.scope === 'namespace',
    ),
    rejected: sum('apiRequests', (counter) => isList(counter) && isRejected(counter)),
    bytes: sum('apiBytes', isList),
    seconds: sum('apiSeconds', isList),
    watches: sum('apiRequests', isServedWatch),
    clusterWatches: sum('apiRequests', (one) => isServedWatch(one) && one.scope === 'cluster'),
    secondsPerWatch:
      watchSeconds === undefined || timedWatches === 0 ? undefined : watchSeconds / timedWatches,
    initialEvents,
    initialBytes: initialBytes(initialEvents, tally),
    isCounted: tally.sum('apiRequests') !== undefined,
  };
}
