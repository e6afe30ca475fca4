/** The steps before every run in VS Code: check the query, and measure and ask if it is one large read. */
import type { CheckResult, QueryProblem } from './check';
import { failureIn } from '../messages/errors';
import type { ListParams, ListQuery, Measure } from '../model';
import { fillsCacheText, readsAll, weightOf } from './unlimited';

export type Clearance = Required<Pick<ListParams, 'confirmed' | 'measured'>>;

export interface ListSteps<Done> {
  /** Undefined abandons the list. */
  check(): Promise<CheckResult | undefined>;
  measure(): Promise<Measure>;
  confirm(text: string, fillsCache: boolean): Promise<boolean>;
  list(clearance: Clearance): Promise<Done>;
  /** Asked after each wait. False if the panel has moved on to another list or connection. */
  isWanted(): boolean;
}

export type ListEnd<Done> =
  | { readonly end: 'listed'; readonly done: Done }
  | { readonly end: 'invalid'; readonly check: CheckResult; readonly error: QueryProblem }
  | { readonly end: 'declined' | 'abandoned' };

/** Checks a query, asks the user before one large read, and then runs the list. Rejects if a step does. */
export async function checkThenList<Done>(
  query: ListQuery,
  steps: ListSteps<Done>,
): Promise<ListEnd<Done>> {
  const check = await steps.check();
  if (!check || !steps.isWanted()) return { end: 'abandoned' };

  const error = check.problems.find(({ severity }) => severity === 'error');
  if (error) return { end: 'invalid', check, error };

  // Pages need no measure: the language server counts their bytes as they arrive.
  const fillsCache = check.fillsCache === true;
  const measured = fillsCache || check.unlimited;
  const confirmed = measured && (await agreed(query, fillsCache, steps));
  if (confirmed === undefined) return { end: 'declined' };
  if (!steps.isWanted()) return { end: 'abandoned' };
  return { end: 'listed', done: await steps.list({ confirmed, measured }) };
}

/**
 * Measures a list, and asks the user if it is large or fills a watch cache. Undefined if the user
 * declines; otherwise whether the server may skip its size check.
 */
async function agreed(
  query: ListQuery,
  fillsCache: boolean,
  steps: ListSteps<unknown>,
): Promise<boolean | undefined> {
  const measure = await measureIfWanted(steps);
  if (!measure) return false;

  const weight = weightOf(measure);

  // No need to ask: the server refuses a resource that is too large for the cache.
  if (fillsCache && weight === 'tooHeavy') return true;

  // A light list needs no question. The engine refuses one over the budget, if it is unconfirmed.
  if (!fillsCache && weight !== 'heavy') return weight === 'light';

  const text = fillsCache ? fillsCacheText(query, measure) : readsAll(query, measure);
  return (await steps.confirm(text, fillsCache)) ? true : undefined;
}

async function measureIfWanted(steps: ListSteps<unknown>): Promise<Measure | undefined> {
  try {
    const measure = await steps.measure();
    return steps.isWanted() ? measure : undefined;
  } catch (error) {
    // A count that a switch of connection ends has not failed. Do report a crashed language server.
    if (steps.isWanted() || failureIn(error)?.isUnanswered) throw error;

    return undefined;
  }
}
