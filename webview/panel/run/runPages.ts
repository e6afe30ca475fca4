/** The pages of a run, as the chart and Why? show them. */
import { appliedFilters, findOwnFilter, LABEL_FILTER } from '#common/text/listFilters';
import type { PageRead } from '#protocol/costs/estimate';
import { etcdPagesOf } from '#protocol/costs/etcdCost';
import { isOwnRead } from '#protocol/costs/listCost';
import { requestsOf, type Run, type RunRequest } from './run';

export const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

const READS: ReadonlySet<string> = new Set(['list', 'listStream', 'get']);

/** The requests that read the list's keys: no samples, counts or refused streams. */
export const listReads = ({ requests }: Pick<Run, 'requests'>): RunRequest[] =>
  requests.filter((request) => READS.has(request.operation) && !isOwnRead(request));

/** The keys of a request that were not evaluated. While a page is decoded, that is all of them. */
export function unusedIn({ unused, ended, chunks, keys, matched }: RunRequest): number {
  const isDecoding = !ended && chunks === undefined && matched === 0;
  return unused ?? (isDecoding ? keys : 0);
}

export interface RunPages {
  /** A list that is a single stream shows its chunks. */
  readonly unit: 'request' | 'chunk';
  readonly pages: readonly PageRead[];
  readonly reads: readonly RunRequest[];
}

export function pagesOf(run: Pick<Run, 'requests'>): RunPages {
  const reads = listReads(run);
  const chunks = reads.length === 1 ? reads[0]?.chunkSizes : undefined;
  if (chunks) {
    // Each chunk is evaluated before the next is taken, so only the last has keys left over.
    const unused = reads[0]?.unused ?? 0;
    const pages = chunks.map(({ keys, matched }, index) => {
      const isLast = index === chunks.length - 1;
      return { asked: 0, keys, matched, ...(isLast && unused > 0 && { unused }) };
    });
    return { unit: 'chunk', pages, reads };
  }

  const pages = reads.map((read) => {
    const { limit, keys, matched } = read;
    return { asked: limit, keys, matched, unused: unusedIn(read) };
  });
  return { unit: 'request', pages, reads };
}

/** Its matches are unknown, and count as none. */
export interface WorkedOutPage extends PageRead {
  /** The number of the request to the API server that it belongs to. */
  readonly request: number;
}

/** etcd's calculated pages for a run through an API server. Empty if one of its lists has none. */
export function workedOutPages({ etcdCost }: Run): WorkedOutPage[] {
  const lists = etcdPagesOf(etcdCost?.lists);
  if (lists.some(({ pages }) => pages.length === 0)) return [];

  return lists.flatMap(({ evaluated, pages }, index) => {
    let fetched = 0;
    return pages.map(({ limit, keys }) => {
      fetched += keys;
      const unused = Math.max(0, fetched - evaluated);
      return { asked: limit, keys, matched: 0, unused, request: index + 1 };
    });
  });
}

/** The bars of a run on any source. */
export const barsOf = (run: Run): readonly PageRead[] =>
  run.served ? workedOutPages(run) : pagesOf(run).pages;

/** For each read, the page of the client that it belongs to, from 1. Empty if that is unknown. */
export function clientPagesOf(run: Run): number[] {
  const limit = Number(run.query.limit);
  if (!(limit > 0) || requestsMade(run) !== null) return [];

  const interrupted = new Set(run.interrupted);
  let rows = 0;
  return listReads(run).map(({ n, matched }) => {
    const page = Math.floor(rows / limit) + 1;

    // The rows of an interrupted page are dropped and read again, so they count only then.
    if (!interrupted.has(n)) rows += matched;
    return page;
  });
}

/** The number of requests that the run made, if the history kept only some of them. */
export function requestsMade(run: Run): number | null {
  const { past, total } = run;
  return past && total && total.requests > requestsOf(run).length ? total.requests : null;
}

export const hasGrown = ({ query }: Run, pages: readonly PageRead[]): boolean =>
  pages.some(({ asked }) => asked > Number(query.limit));

export function filterName({ query }: Run): string {
  return (findOwnFilter(query) ?? appliedFilters(query)[0] ?? LABEL_FILTER).noun;
}

export const selectorsOf = ({ query }: Pick<Run, 'query'>): string[] =>
  appliedFilters(query).map(({ name, argument }) => {
    const text = query[name] ?? '';
    return argument === 'selector' ? text.trim() : `the ${argument} ${JSON.stringify(text)}`;
  });
