/** Suggests `app in (a,b)` for `app=a,app=b` and `app=a,b`, since a comma means AND. */
import { truncate } from '#common/text/escape';
import type { PlacedRequirement } from './contradictions';

/** A message quotes at most this many characters. */
const MAX_QUOTED = 200;

/**
 * The advice for each key that seems to be given several values. `isValue` says whether a word that
 * stands alone is another value of the key before it.
 */
export function valueListAdvice(
  requirements: readonly PlacedRequirement[],
  isValue: (key: string, word: string) => boolean = () => false,
): Map<string, string> {
  const lists = new Map<string, Set<string>>();
  let lastKey = '';
  for (const { key, operator, values } of requirements) {
    if (operator === '=' || operator === '==') {
      lists.set(key, (lists.get(key) ?? new Set<string>()).add(values.join()));
      lastKey = key;
    } else if (operator === 'exists' && isValue(lastKey, key)) lists.get(lastKey)?.add(key);
  }

  const advice = new Map<string, string>();
  for (const [key, values] of lists) {
    const list = truncate(`${key} in (${[...values].join()})`, MAX_QUOTED);
    if (values.size > 1) {
      advice.set(key, `A comma means AND: for any of the values, write ${list}.`);
    }
  }

  return advice;
}
