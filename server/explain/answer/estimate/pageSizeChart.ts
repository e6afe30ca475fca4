/** Chart of page sizes by round trip: doubling pages, pages of the limit, and the chunks of a stream. */
import type { PageSeries } from '#protocol/costs/estimate';
import type { Estimate, EstimateRow } from '#explain/cost/estimateModel';
import { chunksOf } from '#explain/cost/estimateStream';

/**
 * The series for the chart of doubling pages, fixed pages and a stream. One read needs no chart.
 * Chunks are sized by their bytes, so a stream needs the object size.
 */
export function pageSizeChart({ rows, stored }: Estimate): PageSeries[] {
  const own = rows.filter(({ name }) => OWN.has(name));
  const paged = own.find(({ way }) => way === 'etcdPages');
  const fixed = rows.find(({ name }) => name === 'naive');
  const stream = own.find(({ way }) => way === 'etcdStream') ?? rows.find(isStream);
  const size = stored.bytesPerKey?.likely;
  return [
    // Pages that do not grow are the fixed pages.
    ...(paged && grows(paged) ? [pagesSeries('doubling', 'doubling pages', paged)] : []),
    ...(fixed === undefined ? [] : [pagesSeries('naive', 'fixed pages', fixed)]),
    ...(stream === undefined || size === undefined ? [] : [streamSeries(stream, size)]),
  ].filter(({ count }) => count > 1);
}

const grows = ({ pages: [first, second] }: EstimateRow): boolean =>
  first !== undefined && second !== undefined && second.asked > first.asked;

/** The rows that show this list, not an alternative. */
const OWN: ReadonlySet<EstimateRow['name']> = new Set(['asked', 'atEtcd', 'otherGate']);

const isStream = ({ name }: EstimateRow): boolean => name === 'streamed';

function pagesSeries(
  name: 'doubling' | 'naive',
  title: string,
  { pages, cost }: EstimateRow,
): PageSeries {
  return { name, title, pages, count: cost.requests.likely, keys: cost.keys.likely };
}

function streamSeries({ name, cost }: EstimateRow, size: number): PageSeries {
  const title = name === 'streamed' ? 'stream without a limit' : 'stream';
  const keys = cost.keys.likely;
  const chunks = chunksOf(keys, size);
  const pages = chunks.sizes.map((each) => ({ asked: each, keys: each, matched: 0 }));
  return { name: 'stream', title, pages, count: chunks.count, keys };
}
