/** What a list cost, in the words of the terminal, the panel and a query file's result. */
import { ratioText } from '#common/text/figures';
import { bytesText, counted, thousands } from '#common/text/numbers';
import { describeOwnReads } from '#common/text/ownReads';
import { joined } from '#common/text/sentences';
import { duration } from '#common/text/time';
import { listCost } from '../costs/listCost';
import type { ListTotal, RequestEntry, TotalEntry } from '../model';
import { isServed, lacksKinds, type ServedPage, type ServedTotal } from '../costs/served';
import { SOME_KINDS_MISSED } from './kindsText';
import { measuredText } from './servedText';
import type { WatchUpdate } from '../messages/watch';

/** What the totals of a receipt do not say. */
export interface ListFacts {
  /** The client's limit; zero for none, and for a single key, which has no pages. */
  readonly limit: number | bigint;
  /** LIST requests that the totals cover. */
  readonly lists: number;
  /** The size of the replies, without samples. */
  readonly bytes: number;
  /** Leaves out the figures that add little to the others. */
  readonly isBrief?: boolean;
  /** A drawn plan has the keys, requests, bytes and time. */
  readonly isDrawn?: boolean;
}

const SERVED_BY = { watchcache: 'from the watch cache', mixed: 'partly from the watch cache' };

/** Words the totals of a list on etcd. `emphasize` gets the counts. */
export function receiptLines(
  total: TotalEntry,
  { limit, lists, bytes, isBrief = false, isDrawn = false }: ListFacts,
  emphasize = (text: string): string => text,
): string[] {
  const { requests, durationMs } = listCost(total);
  const lines: string[] = [];
  const figures: string[] = [];

  // If the list returned all that it fetched, a brief receipt needs only one count.
  const hasOneCount = isBrief && total.fetched === total.returned;
  if (hasOneCount) {
    figures.push(emphasize(counted(total.fetched, total.servedBy ? 'object' : 'key')));
  } else {
    lines.push(emphasize(countsText(total)) + amplificationText(total, isBrief));
  }

  if (total.servedBy) figures.push(SERVED_BY[total.servedBy]);
  figures.push(counted(requests, 'request'));
  if (lists > 1) {
    const repeatsRequests = isBrief && lists === requests;
    if (!repeatsRequests) figures.push(`${thousands(lists)} LIST requests`);
    if (!isBrief && total.counted) figures.push(`${counted(total.counted, 'key')} counted`);
  }

  const revision = revisionText(total) || 'no revision';
  figures.push(bytesText(bytes), duration(durationMs), revision);
  if (total.streamed) figures.push('read as a stream');
  lines.push(isBrief && isDrawn ? revision : joined(figures));

  const ownReads = isBrief && !total.samples ? '' : describeOwnReads(total);
  if (ownReads !== '') lines.push(`not in these totals: ${ownReads}`);

  // A brief receipt mentions fixed pages only if they would take more requests.
  const hasSavedRequests = (total.naiveRequests ?? 0) > requests;
  const compares = limit > 0 && (!isBrief || hasSavedRequests);
  const fixedPages = compares ? fixedPagesRequests(total, lists > 1) : '';
  if (fixedPages !== '') lines.push(fixedPagesText(limit, fixedPages));
  return lines;
}

/** The totals of a list through an API server: its counters, and what we measured unless a drawn plan has that. */
export function servedLines(
  total: ServedTotal,
  form?: ServedPage['form'],
  isDrawn = false,
): string[] {
  const { etcd, watchCache, otherLists = 0 } = total.counts ?? {};
  const lines: string[] = [];
  if (etcd) {
    const requests = etcd.requests === undefined ? '' : `, in ${counted(etcd.requests, 'request')}`;
    lines.push(`${countsText(etcd)}   from etcd${requests}`);
  }

  if (watchCache) lines.push(`${matchesText(watchCache)}   from the watch cache`);
  if (otherLists > 0) {
    lines.push(`includes ${counted(otherLists, 'other list')} that ran at the same time`);
  }

  if (isDrawn) return [...lines, revisionText(total)];

  const measured = [
    `${counted(total.requests, 'request')} to the API server`,
    // kubectl gets a table too, but no client of this list would get only metadata.
    bytesText(total.bytes) + (form === 'metadata' ? ' of metadata' : ''),
    duration(total.durationMs),
    revisionText(total),
  ];
  return [...lines, joined(measured)];
}

/** An API server may not report all of them. */
type Counts = Partial<Pick<TotalEntry, 'fetched' | 'evaluated' | 'returned'>>;

const countText = (count?: number): string => (count === undefined ? '?' : thousands(count));

const matchesText = ({ evaluated, returned }: Counts): string =>
  `${countText(evaluated)} evaluated : ${countText(returned)} returned`;

const countsText = (counts: Counts): string =>
  `${countText(counts.fetched)} fetched : ${matchesText(counts)}`;

/** Keys read per object returned. Objects that a watch cache scans do not count as read. */
function amplificationText(total: TotalEntry, isBrief: boolean): string {
  const { fetched, evaluated, returned, servedBy, error } = total;
  if (servedBy === 'watchcache') return returned === 0 ? '   nothing matched' : '';
  if (returned === 0) return evaluated === 0 || error !== undefined ? '' : '   nothing matched';
  return `   ${ratioText(fetched / returned)} keys read per object${isBrief ? '' : ' returned'}`;
}

/** `revision 84213`; through an API server `resourceVersion 84213`. Empty if it is unknown. */
export function revisionText(total: ListTotal): string {
  if (total.resourceVersion === null) return '';
  return `${isServed(total) ? 'resourceVersion' : 'revision'} ${total.resourceVersion}`;
}

/**
 * What fixed pages would take, such as `100 requests`; empty unless etcd served the whole list.
 * Several lists with a selector would each end within a page, which the totals do not count, so
 * they get "at least".
 */
export function fixedPagesRequests(total: TotalEntry, hasSeveralLists: boolean): string {
  const { naiveRequests, servedBy, error, examined, returned } = total;
  if (!naiveRequests || servedBy !== undefined || error !== undefined) return '';

  const isMinimum = hasSeveralLists && examined > returned;
  return `${isMinimum ? 'at least ' : ''}${counted(naiveRequests, 'request')}`;
}

export const fixedPagesText = (limit: number | bigint, requests: string): string =>
  `with a fixed page size of ${thousands(limit)}, this list would take ${requests}`;

/** `100 rows from 12,700 keys in 7 requests`, or `100 rows in 1 request · 230.0 kB · 45 ms`. */
export function rowsCostText(total: ListTotal): string {
  const rows = counted(total.returned, 'row');
  if (isServed(total)) {
    return joined([
      `${rows} in ${measuredText(total)}`,
      lacksKinds(total) ? SOME_KINDS_MISSED : '',
    ]);
  }

  // `fetched` includes what our watch cache scanned, which etcd did not send.
  if (total.servedBy) return `${rows} ${SERVED_BY[total.servedBy]}`;

  const requests = counted(listCost(total).requests, 'request');
  return `${rows} from ${counted(total.fetched, 'key')} in ${requests}`;
}

interface RetriedRequest extends Pick<RequestEntry, 'refused' | 'error' | 'chunks'> {
  readonly limit: number | bigint;
}

/** Says why a request is retried in pages: RangeStream was refused, or the reply was too large. Else undefined. */
export function retryText({ refused, error, limit, chunks }: RetriedRequest): string | undefined {
  if (refused) return `refused: ${error ? 'a learner serves' : 'this etcd has'} no RangeStream`;

  const tooLarge = /larger than max \((\d+) /.exec(error?.message ?? '')?.[1];

  // A page of one key cannot shrink, and neither a stream nor an unlimited read has pages.
  if (tooLarge === undefined || limit <= 1 || chunks !== undefined) return undefined;
  return `an API server would read ${bytesText(Number(tooLarge))} at once; smaller pages follow`;
}

/** A watch's changes and bytes so far. An API server sends only those that match, so we do not know how many it read. */
export function watchCostText(cost: WatchUpdate['cost'], isApiServer: boolean): string {
  const how = isApiServer ? 'received' : `read · ${thousands(cost.matched)} matched`;
  return `${counted(cost.read, 'change')} ${how} · ${bytesText(cost.bytes)}`;
}
