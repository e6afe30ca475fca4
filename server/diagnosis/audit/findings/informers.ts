/** Distinguishes the first lists of an informer from the lists of a poller. */
import { sum } from '#common/collections/sum';
import { isHalfOrMore } from '#diagnosis/questions/traffic/rows';
import type { PricedRow } from '../rank/priceRows';

/** The program that sends a row's requests. */
interface Program {
  readonly instances: number;
  readonly rows: readonly PricedRow[];
}

/** How many informers a program needs at least for this row: the larger of its copies and the row's namespaces. */
export const countInformers = ({ row }: PricedRow, { instances }: Program): number =>
  Math.max(instances, row.namespaceCount);

/** Whether there are at least two reads for each informer that the program needs. */
export const readsAgain = (priced: PricedRow, program: Program): boolean =>
  priced.repeats >= 2 * countInformers(priced, program);

const watchesOf = ({ row: { shape } }: PricedRow, { rows }: Program): PricedRow[] =>
  rows.filter(({ row }) => row.shape.verb === 'watch' && row.shape.resource === shape.resource);

/**
 * Whether an informer sends these lists: a watch follows at least half of them. client-go's informer
 * also gives itself away by `limit=500` with `resourceVersion=0`, although the cache ignores that limit.
 */
export function isOfInformer(priced: PricedRow, program: Program): boolean {
  const { limit, resourceVersion } = priced.row.shape;
  const watches = sum(watchesOf(priced, program).map(({ processed }) => processed));
  const isOfClientGo = watches > 0 && limit === '500' && resourceVersion === '0';
  return isOfClientGo || isHalfOrMore(watches, priced.repeats);
}

/** Whether the program resumes watches, as informers do. */
export const hasInformers = ({ rows }: Program): boolean =>
  rows.some(
    ({ row: { shape } }) => shape.kind === 'watch' && shape.scope !== 'object' && shape.hasQuery,
  );

/** Whether these are informers that start: under two reads each, and a lasting watch for at least half the reads. */
export function isStartUp(priced: PricedRow, program: Program): boolean {
  if (readsAgain(priced, program)) return false;

  const open = watchesOf(priced, program).map(({ processed, row }) => processed - row.shortWatches);
  return isHalfOrMore(sum(open), priced.repeats);
}
