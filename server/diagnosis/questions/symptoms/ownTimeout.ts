/** Requests that end at the `timeout=` that their client sets. */
import { duration } from '#common/text/time';
import { CUT_OFF_DELAY_MS, EARLIEST_END, REQUEST_TIMEOUT_MS } from '#diagnosis/audit/log/timeLimit';
import type { CountedRow } from '../model';
import { countOf, hasFailed, msPerRequest } from '../traffic/rows';
import type { Affected } from './symptoms';
import { NEARLY_ALL } from '../tuning';

/** The client's own `timeout=` in milliseconds, from the first group, if nearly all failures came when it ran out. */
export function findOwnTimeout(requests: readonly Affected[]): number | undefined {
  const limitMs = requests[0]?.traffic.timeoutMs;

  // With a timeout this long, the server's default limit ends the request first.
  if (!limitMs || limitMs >= REQUEST_TIMEOUT_MS) return undefined;

  const isAtLimit = (row: CountedRow): boolean => {
    const ms = msPerRequest(row);

    // Only a 504 or no answer (status 0) may come early. Any other early error is the server's own.
    const earliest = row.status === 504 || row.status === 0 ? EARLIEST_END : 1;
    return ms >= earliest * limitMs && ms <= limitMs + CUT_OFF_DELAY_MS;
  };

  const failed = requests.flatMap(({ rows }) => rows.filter(hasFailed));
  const timedOut = requests
    .filter(({ traffic }) => traffic.timeoutMs === limitMs)
    .flatMap(({ rows }) => rows.filter((row) => hasFailed(row) && isAtLimit(row)));
  return countOf(timedOut) > NEARLY_ALL * countOf(failed) ? limitMs : undefined;
}

export const ownTimeoutText = (limitMs: number, owner = 'its'): string =>
  `${owner} own timeout of ${duration(limitMs)}`;
