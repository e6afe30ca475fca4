/** When to confirm a read of a whole list, and the text of the prompt. */
import { appliedFilters } from '#common/text/listFilters';
import { counted, mebibytes, roughBytes, thousands } from '#common/text/numbers';
import type { ListQuery, Measure } from '../model';

/** Reads up to this size need no confirmation. */
const MAX_LIGHT_BYTES = 20e6;

/** `tooHeavy` is over the budget: the engine refuses it, with its receipt and what can be done instead. */
export type ListWeight = 'light' | 'heavy' | 'tooHeavy';

export function weightOf({ bytes, budget }: Pick<Measure, 'bytes' | 'budget'>): ListWeight {
  if (budget >= 0 && bytes > budget) return 'tooHeavy';
  return bytes <= MAX_LIGHT_BYTES ? 'light' : 'heavy';
}

/** The confirmation text for a read without a limit, or for a search on a context. */
export function readsAll(query: ListQuery, measure: Measure): string {
  const { keys, bytes, streams, isFiltered, isServedSearch } = measure;
  const where = query.namespace === '' ? '' : ` of namespace ${query.namespace}`;
  if (isServedSearch) {
    return `An API server cannot search, so this may download all ${thousands(keys)} ${query.resource}${where}, about ${roughBytes(bytes)}.`;
  }

  if (isFiltered) {
    return `This scans all ${thousands(keys)} ${query.resource}${where}, without a limit. The matches come in one reply of up to about ${roughBytes(bytes)}.`;
  }

  const how = streams ? 'as a stream' : 'in one reply';
  return `This reads all ${thousands(keys)} ${query.resource}${where} ${how} of about ${roughBytes(bytes)}, without a limit.`;
}

/** The confirmation text for Fetch all pages. */
export function readsRest(
  query: ListQuery,
  { keys, bytes }: Pick<Measure, 'keys' | 'bytes'>,
  isFromEtcd: boolean,
): string {
  const size = `The remaining pages read about ${thousands(keys)} ${query.resource.trim()}, about ${roughBytes(bytes)}.`;

  // Each page fetches again the keys that the one before fetched after it was full.
  const mayReread = isFromEtcd && appliedFilters(query).length > 0;
  return mayReread ? `${size} It can be more, since a selector makes pages overlap.` : size;
}

/** The confirmation text for filling a watch cache. */
export function fillsCacheText(query: ListQuery, { keys, bytes, budget }: Measure): string {
  const objects = counted(Number(keys), 'object');
  const all = keys === '1' ? objects : `all ${objects}`;
  return `A watch cache of ${query.resource.trim()} reads ${all}, about ${mebibytes(bytes)} of at most ${mebibytes(budget)}, and keeps watching them until you stop it.`;
}
