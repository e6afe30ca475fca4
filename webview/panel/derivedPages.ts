/** The etcd pages of a list through an API server, derived from its counters. */
import { nextPageKeys } from '#protocol/doublingPages';
import type { PageRead } from '#protocol/estimate';
import { etcdReadsOf, type EtcdReads, type ServedTotal } from '#protocol/served';

const MAX_PAGES = 1_000_000;

/** A derived page's matches are unknown, and count as none. */
export interface DerivedPage extends PageRead {
  /** The number of the request to the API server that read it. */
  readonly request: number;
}

/** Empty unless etcd served the whole list, and only one series of pages fits the counters. */
export function derivePages(total: ServedTotal, limit: number): DerivedPage[] {
  const { counts, returned } = total;
  const isAlone = counts?.otherLists === 0 && counts.etcd?.returned === returned;
  if (!isAlone || counts.watchCache || !(Number.isInteger(limit) && limit > 0)) return [];
  const all: DerivedPage[] = [];
  let sent = 0;
  for (const reads of etcdReadsOf(total)) {
    // The counters may come from stored state.
    if (all.length + reads.requests > MAX_PAGES) return [];
    const pages = fitPages(reads, limit, sent);
    if (pages === undefined) return [];
    for (const page of pages) all.push(page);
    sent += reads.pages;
  }
  return sent === total.requests ? all : [];
}

/** Rule P1. Every page but the last is full, because etcd had more keys. */
function fitPages(reads: EtcdReads, limit: number, sent: number): DerivedPage[] | undefined {
  const { pages, requests, fetched } = reads;
  const isOne = pages === 1;
  // The counters do not show which of several requests doubled its pages.
  if (requests < 1 || (!isOne && requests !== pages)) return undefined;
  const fitted: DerivedPage[] = [];
  let [left, asked] = [fetched, limit];
  for (let index = 0; index < requests; index++) {
    const keys = Math.min(asked, left);
    fitted.push({ asked, keys, matched: 0, request: sent + (isOne ? 1 : index + 1) });
    left -= keys;
    if (isOne) asked = nextPageKeys(asked);
  }
  return left === 0 && fitted.every(({ keys }) => keys > 0) ? fitted : undefined;
}
