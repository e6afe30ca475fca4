/** What docs/limits.md says of the findings, from the figures that decide them. */
import { BUCKET_SECONDS } from '../../server/metrics/scrape/families';
import * as figures from '../../server/reports/diagnosis/tuning';
import { FEW_BYTES, FEW_SECONDS, MUCH } from '../../server/reports/metrics/costs';
import { MS_PER } from '../../server/reports/metrics/listWork';
import * as verdict from '../../server/reports/metrics/verdict';
import * as causes from '../../server/reports/usage/findCauses';
import { count, megabytes, percent, seconds, table } from './markdown';

const { AFFECTED, CALM_MS, LARGE, OBJECTIVE_MS, ROUTINE_RATE } = figures;

export const diagnosis = (): string =>
  table(
    ['word', 'means'],
    [
      [
        'slow',
        `${seconds(OBJECTIVE_MS.object)} for one object or ${seconds(OBJECTIVE_MS.list)} for a list; or, for ${seconds(figures.MOMENT_MS)}, ${figures.SLOWDOWN} times as long as in the calmest stretch and at least ${figures.SLOWDOWN * CALM_MS.write} ms`,
      ],
      [
        'suffers',
        `${AFFECTED.count} requests that are ${percent(AFFECTED.share)} of their kind within ${seconds(AFFECTED.windowMs)}`,
      ],
      [
        'suffers in a scrape',
        `${percent(AFFECTED.share)} of the requests for one object take over ${BUCKET_SECONDS.objective} s; over ${BUCKET_SECONDS.fast} s, there is no all-clear`,
      ],
      [
        'cost',
        `${CALM_MS.get} ms for a get, ${CALM_MS.write} ms for a write, ${CALM_MS.watch} ms for a resumed watch; for a list or a large object its time, divided by the server's slowdown`,
      ],
      [
        'cost in a scrape',
        `a list at least ${MS_PER.key} ms a key, ${MS_PER.event} ms an initial event and ${MS_PER.scanned * 1000} µs a scanned object; ${MS_PER.byte * 1e6} ms for each MB read, ${MS_PER.writtenByte * 1e6} ms for each MB written`,
      ],
      [
        'large',
        `${LARGE.rate * 1000} ms of work a second for ${seconds(figures.BURST_MS)}, and ${percent(LARGE.share)} of all load beyond the routine`,
      ],
      [
        'larger',
        `${figures.ROUTINE_FACTOR} times that for Kubernetes' components and informers that start; ${figures.ORDINARY_FACTOR} times for small reads, and for a burst of small requests that ends`,
      ],
      [
        'routine',
        `for each copy, ${ROUTINE_RATE.lease} Lease requests and ${ROUTINE_RATE.other} others of a kind a second; for each Node, ${figures.WORK_PER_NODE * 1000} ms of work a second`,
      ],
      [
        'again and again',
        `${figures.REPEATS} times; half as often for a list of ${seconds(figures.HUGE_LIST_MS / 2)}, or a write that sets off more`,
      ],
      ['began', `its first request, or where its rate rose ${figures.RISE} times`],
    ],
  );

export const verdicts = (): string =>
  table(
    ['verdict (in JSON)', 'when'],
    [
      [
        'selector death spiral (`spiral`)',
        `${verdict.MANY_FETCHED} or more objects fetched for each one returned, in ${verdict.MANY_PAGES} or more requests per list`,
      ],
      ['filtered reads (`scan`)', 'the same in fewer requests'],
      [
        'pages too large (`overread`)',
        `${verdict.MANY_UNREAD} or more fetched for each one evaluated`,
      ],
      ['too little data (`little`)', `fewer than ${count(verdict.FEW_FETCHED)} fetched`],
      [
        'passes lists on to etcd (`fallbacks`)',
        `the cache was too far behind for over ${percent(verdict.MANY_FELL_BACK)} of consistent reads`,
      ],
      [
        'filtered or paged (`filtered`)',
        `the cache scanned ${verdict.MANY_FETCHED} or more for each one returned`,
      ],
      [
        'expensive',
        `no waste, but ${percent(MUCH)} of the time (at least ${FEW_SECONDS} s) or bytes (at least ${megabytes(FEW_BYTES)})`,
      ],
      ['`fine`, `unknown`', 'none of these; counters are missing'],
    ],
  );

export function usageCauses(): string {
  const { SHARE, MIN_BYTES, MIN_FLOOD, MIN_FREE_SHARE, MIN_HELM_REVISIONS } = causes;
  const shares = table(
    ['cause', 'stands out from'],
    [
      [
        `one key's history, a few large objects, ${MIN_HELM_REVISIONS} Helm revisions, ${count(MIN_FLOOD)} similar Events`,
        `${percent(SHARE.unusual)} of the data`,
      ],
      [
        `a resource's history, a prefix outside the root, another family of ${count(MIN_FLOOD)}`,
        percent(SHARE.busy),
      ],
      ['any other data', percent(SHARE.usual)],
      ['free space', `${percent(MIN_FREE_SHARE)} of the file`],
    ],
  );
  return `${shares}\n\nA cause below ${megabytes(MIN_BYTES)} needs half of the data, and must not be a routine write of the control plane.`;
}
