/** What the manual says of the findings, from the figures that decide them. */
import { BUCKET_SECONDS } from '../../server/engine/scrape/names/families';
import * as figures from '../../server/diagnosis/questions/tuning';
import { FEW_BYTES, FEW_SECONDS, MUCH } from '../../server/diagnosis/metrics/lists/costs';
import { MS_PER } from '../../server/explain/cost/workPrices';
import * as verdict from '../../server/diagnosis/metrics/lists/verdict';
import * as causes from '../../server/diagnosis/usage/findCauses';
import { count, list, megabytes, percent, seconds, table } from './markdown';

const { AFFECTED, CALM_MS, MUCH_TIME, OBJECTIVE_MS, REPEATS, ROUTINE_RATE, TIME_SHARE } = figures;

const { MIN_SLOW_MS } = figures;

export const diagnosis = (): string =>
  list([
    `**An answer is slow** from ${seconds(OBJECTIVE_MS.object)} for one object, or ${seconds(OBJECTIVE_MS.list)} for a list. The server is also slow if, for ${seconds(figures.MIN_EPISODE_MS)}, most kinds of request take ${2 * MIN_SLOW_MS} ms. ${MIN_SLOW_MS} ms is enough if that is ${figures.SLOWDOWN} times as long as in the calmest part of the log.`,
    `**An incident** needs ${AFFECTED.count} slow, failed or throttled requests, which are ${percent(AFFECTED.share)} of the similar ones within ${seconds(figures.CALM_BEFORE_MS)}. It ends after ${seconds(figures.PAUSE_MS)} without errors, or ${seconds(figures.REACTION_MS)} without slowness.`,
    `**A scrape shows an incident** if ${percent(AFFECTED.share)} of the requests for one object take over ${BUCKET_SECONDS.objective} s. For an all-clear, fewer than ${percent(AFFECTED.share)} of them may take over ${BUCKET_SECONDS.fast} s, and fewer than ${percent(AFFECTED.share)} of the lists over ${BUCKET_SECONDS.list} s.`,
    `**The work behind LOAD** is ${CALM_MS.get} ms for a get, ${CALM_MS.write} ms for a write and ${CALM_MS.watch} ms for a resumed watch. A list or a large object counts with its duration, corrected for a slow server.`,
    `**In a scrape,** work is at least ${MS_PER.key} ms for a key, ${MS_PER.event} ms for an initial event and ${MS_PER.scanned * 1000} µs for a scanned object. A MB costs ${MS_PER.byte * 1e6} ms to read, and ${MS_PER.writtenByte * 1e6} ms to write.`,
    `**A client is on the timeline** from ${MUCH_TIME.client * 1000} ms of work a second, averaged over at least ${seconds(figures.REACTION_MS)}. It gets a finding if the work also repeats and is ${percent(figures.MIN_LOAD_SHARE)} of all load. A finding about small reads needs ${MUCH_TIME.smallReads * 1000} ms of work a second. One about Kubernetes' own components, or about informers that are starting, needs ${MUCH_TIME.kubernetes * 1000} ms.`,
    `**Work repeats** from ${REPEATS.object} requests for one object, or ${REPEATS.list} equal lists (${REPEATS.object} if they are huge). An Event counts for the object that it is about.`,
    `**A client's requests have risen** if it sends them ${figures.RISE} times as often as in the ${seconds(figures.CALM_BEFORE_MS)} before. That explains an incident if the work is enough for a finding, or repeats and takes ${percent(TIME_SHARE.explains)} of the measured time. A second client is named if it takes ${percent(TIME_SHARE.named)} of that time.`,
    `**Routine is ignored:** each copy of a program may send ${ROUTINE_RATE.lease} Lease requests a second, and ${ROUTINE_RATE.other} a second of each other kind of request, except lists. Each Node may cause ${figures.WORK_PER_NODE * 1000} ms of work a second.`,
  ]);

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
  const { USAGE_SHARE: SHARE, MIN_BYTES, MIN_FLOOD, MIN_FREE_SHARE, MIN_HELM_REVISIONS } = causes;
  const shares = list([
    `**${percent(SHARE.unusual)} of the data** for one key's history, a few large objects, ${MIN_HELM_REVISIONS} Helm revisions or ${count(MIN_FLOOD)} similar Events`,
    `**${percent(SHARE.busy)}** for a resource's history, a prefix outside the root, or ${count(MIN_FLOOD)} other similar objects`,
    `**${percent(SHARE.usual)}** for any other data`,
    `**${percent(MIN_FREE_SHARE)} of the file** for free space`,
  ]);
  return `\`usage\` reports a cause as a finding once it takes:\n\n${shares}\n\nA cause below ${megabytes(MIN_BYTES)} needs half of the data, and must not be a routine write of the control plane. A larger resource than the first cause's own comes before it, unless it is Pods. Running Pods with an owner are no pile-up.\n\nOn one namespace or resource, ${causes.MIN_PILE} finished Jobs or Pods without an owner or TTL are a cause too.`;
}
