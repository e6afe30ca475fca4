/** How much time the counters of a report cover. */
import { sum } from '#common/collections/sum';
import { duration } from '#common/text/time';
import type { ServerScrape } from '#engine/scrape/model';
import { SERVER_LEASES } from '#engine/scrape/requests/ownReads';

export interface ScrapePeriod {
  readonly seconds: number;
  /** False if it comes from the servers' own clocks, leases or cache checks. */
  readonly isExact: boolean;
}

/** A scrape is dated by its last garbage collection, which can be this long ago. */
const MAX_CLOCK_ERROR_SECONDS = 120;
/** Five minutes and a jitter of up to half of that. */
const MEAN_CHECK_SECONDS = 375;
/** An API server renews its own lease in etcd this often. */
const RENEWAL_SECONDS = 10;

/** The time that a report covers: `exact`, or else an estimate from `lengths`, each server's rough seconds. */
export function periodOf(
  servers: readonly ServerScrape[],
  exact: number | undefined,
  lengths: readonly (number | undefined)[],
): ScrapePeriod | undefined {
  if (exact !== undefined) return { seconds: exact, isExact: true };

  const known = servers.flatMap((server, i) => roughSeconds(server, lengths[i]) ?? []);
  return known.length === 0 ? undefined : { seconds: sum(known) / known.length, isExact: false };
}

function roughSeconds(server: ServerScrape, byClock: number | undefined): number | undefined {
  const counters = [...server.counters.values()];

  // Best is flow control's count of the uptime, then the server's lease, then rough estimates.
  const clock = counters.find(({ role, value }) => role === 'nanoseconds' && value > 0);
  if (clock !== undefined) return clock.value / 1e9;

  const renewals = counters.find(
    ({ role, resource, operation }) =>
      role === 'requestCount' && resource === SERVER_LEASES && operation === 'update',
  );
  if (renewals !== undefined) {
    // The server renews less often while etcd hangs, so also use the clock as a lower bound.
    const least = (byClock ?? 0) - MAX_CLOCK_ERROR_SECONDS;
    return Math.max(Math.max(1, renewals.value) * RENEWAL_SECONDS, least);
  }

  const checks = counters.filter(({ role }) => role === 'cacheChecks');
  const mostChecks = checks.reduce((most, { value }) => Math.max(most, value), 0);
  const seconds = byClock ?? (mostChecks === 0 ? undefined : mostChecks * MEAN_CHECK_SECONDS);
  return seconds === undefined ? undefined : Math.max(seconds, MAX_CLOCK_ERROR_SECONDS);
}

/** Words the time that scrapes cover: `30 s`, or for an estimate `about 6 min`. */
export function periodText({ seconds, isExact }: ScrapePeriod): string {
  if (isExact) return duration(1000 * seconds);

  const step = [86_400, 3600, 60].find((unit) => seconds >= 2 * unit) ?? 1;
  const rough = `about ${duration(1000 * step * Math.round(seconds / step))}`;
  return seconds === MAX_CLOCK_ERROR_SECONDS ? `${rough} or less` : rough;
}
