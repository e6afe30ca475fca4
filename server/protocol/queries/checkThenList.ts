/** The steps before every run in VS Code: check the query, and measure and ask if it is one large read. */
import type { CheckResult, QueryProblem } from './check';
import { failureIn } from '../messages/errors';
import type { ListParams, ListQuery, Measure } from '../model';
import { fillsCacheText, readsAll, weightOf } from './unlimited';

export type Clearance = Required<Pick<ListParams, 'confirmed' | 'measured'>>;

export interface QuestionSteps {
  measure(): Promise<Measure>;
  confirm(text: string, fillsCache: boolean): Promise<boolean>;
  /** Asked after each wait. False if the panel has moved on to another list or connection. */
  isWanted(): boolean;
}

export interface ListSteps<Done> extends QuestionSteps {
  /** Undefined abandons the list. */
  check(): Promise<CheckResult | undefined>;
  list(clearance: Clearance): Promise<Done>;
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

  const clearance = await clearBySize(query, check, steps);
  if (clearance === undefined) return { end: 'declined' };
  if (!steps.isWanted()) return { end: 'abandoned' };
  return { end: 'listed', done: await steps.list(clearance) };
}

/** Measures a list that is a single read, and asks if it is large. Undefined if the user declines. */
async function clearBySize(
  query: ListQuery,
  check: CheckResult,
  steps: QuestionSteps,
): Promise<Clearance | undefined> {
  const fillsCache = check.fillsCache === true;

  // The language server counts the bytes of pages as they arrive.
  if (!fillsCache && !check.unlimited) return { confirmed: false, measured: false };

  const confirmed = await agreed(query, fillsCache, steps);
  return confirmed === undefined ? undefined : { confirmed, measured: true };
}

/**
 * Measures a list, and asks the user if it is large or fills a watch cache. Undefined if the user
 * declines; otherwise whether the server may skip its size check.
 */
async function agreed(
  query: ListQuery,
  fillsCache: boolean,
  steps: QuestionSteps,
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

async function measureIfWanted(steps: QuestionSteps): Promise<Measure | undefined> {
  try {
    const measure = await steps.measure();
    return steps.isWanted() ? measure : undefined;
  } catch (error) {
    // A count that a switch of connection ends has not failed. Do report a crashed language server.
    if (steps.isWanted() || failureIn(error)?.isUnanswered) throw error;

    return undefined;
  }
}
