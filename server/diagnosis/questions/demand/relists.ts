/** The lists that a client repeats because its watches are refused. They belong to the finding on the refusal. */
import type { CountedInput, RefusedInformer, Relists, Traffic } from '../model';
import { rowsWithin, widened } from '../traffic/periods';
import { countOf, isMostOf, rowsOf, wasServed } from '../traffic/rows';
import type { Affected, Symptom } from '../symptoms/symptoms';
import { REACTION_MS } from '../tuning';

/** The informer whose refused watches these requests are, if they are such watches. */
export function informerOfWatches(
  { traffic, rows }: Affected,
  { refusedInformers }: CountedInput,
): RefusedInformer | undefined {
  const areRefusedWatches =
    traffic.traits?.verb === 'watch' && rows.some(({ status }) => status === 403);
  return areRefusedWatches ? refusedInformers?.get(traffic) : undefined;
}

/** The lists that go with a symptom's refused watches. */
export function relistsOf({ affected, episode }: Symptom, input: CountedInput): Relists[] {
  return [...new Set(affected.flatMap((each) => informerOfWatches(each, input) ?? []))]
    .flatMap(({ lists }) => lists)
    .map((each) => ({
      ...each,
      rows: rowsWithin(each.rows, widened(episode, REACTION_MS, 0), input),
    }))
    .filter(({ rows }) => rows.length > 0);
}

/** How many refused watches go with these lists; 0 unless most of the lists came in their time. */
export function countRefusedWatches(traffic: Traffic, { refusedInformers }: CountedInput): number {
  const { lists = [], watches = [] } = refusedInformers?.get(traffic) ?? {};
  const own = rowsOf(lists.filter((each) => each.traffic === traffic));
  return isMostOf(own, traffic.rows.filter(wasServed)) ? countOf(rowsOf(watches)) : 0;
}
