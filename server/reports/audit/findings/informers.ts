/** Distinguishes the first lists of an informer from the lists of a poller. */
import { sum } from '../../../common/sum';
import { isHalfOrMore } from '../../diagnosis/majority';
import type { PricedRow } from '../rank/priceRows';

interface Owner {
  readonly instances: number;
  readonly rows: readonly PricedRow[];
}

/** The informers that a program needs for this row: one for each copy and namespace. */
export const informersOf = ({ row }: PricedRow, { instances }: Owner): number =>
  Math.max(instances, row.namespaceCount);

/** Whether the program's copies read the same objects twice or more. */
export const readsAgain = (priced: PricedRow, owner: Owner): boolean =>
  priced.repeats >= 2 * informersOf(priced, owner);

const watchesOf = ({ row: { shape } }: PricedRow, { rows }: Owner): PricedRow[] =>
  rows.filter(({ row }) => row.shape.verb === 'watch' && row.shape.resource === shape.resource);

/** An informer watches after each list. client-go's also shows in its useless limit with version 0. */
export function isOfInformer(priced: PricedRow, owner: Owner): boolean {
  const { limit, resourceVersion } = priced.row.shape;
  const watches = sum(watchesOf(priced, owner).map(({ worked }) => worked));
  const isOfClientGo = watches > 0 && limit === '500' && resourceVersion === '0';
  return isOfClientGo || isHalfOrMore(watches, priced.repeats);
}

/** Whether the program resumes watches, as informers do. */
export const hasInformers = ({ rows }: Owner): boolean =>
  rows.some(
    ({ row: { shape } }) => shape.kind === 'watch' && shape.scope !== 'object' && shape.hasQuery,
  );

/** Whether these are informers that start: each copy reads once, and its watch stays open. */
export function isStartUp(priced: PricedRow, owner: Owner): boolean {
  if (readsAgain(priced, owner)) return false;
  const open = watchesOf(priced, owner).map(({ worked, row }) => worked - row.shortWatches);
  return isHalfOrMore(sum(open), priced.repeats);
}
