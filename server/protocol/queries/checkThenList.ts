/** The steps of every list in VS Code: check the query, measure and ask if it is large, then list. */
import { appliedFilters } from '#common/text/listFilters';
import type { CheckResult, QueryProblem } from './check';
import { failureIn } from '../messages/errors';
import type { ListParams, ListQuery, Measure } from '../model';
import type { ListToRun } from './panelList';
import {
  fillsCacheText,
  MAX_LIGHT_OBJECTS,
  readsAll,
  readsPages,
  SEARCHES_CLUSTER,
  weightOf,
} from './unlimited';

export type Clearance = Required<Pick<ListParams, 'confirmed' | 'measured'>>;

/** What is about to be read. `extent` counts the pages from here on. */
export interface PlannedRead extends Pick<ListToRun, 'query' | 'extent'> {
  /** The read continues the pages on the screen. */
  readonly isRest?: boolean;
  /** What those pages say of the rest, if their source counts it. */
  readonly rest?: Measure | undefined;
}

export interface QuestionSteps {
  /** Undefined if a read may go on unmeasured. */
  measure(): Promise<Measure | undefined>;
  /** Whether the user has agreed to large reads of this resource. */
  hasAgreed(): Promise<boolean>;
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

/** Checks a query, asks the user before a large read, and then runs the list. Rejects if a step does. */
export async function checkThenList<Done>(
  read: PlannedRead,
  steps: ListSteps<Done>,
): Promise<ListEnd<Done>> {
  const check = await steps.check();
  if (!check || !steps.isWanted()) return { end: 'abandoned' };

  const error = check.problems.find(({ severity }) => severity === 'error');
  if (error) return { end: 'invalid', check, error };

  const clearance = check.asksEachKind
    ? await clearEveryKind(read, steps)
    : await clearBySize(read, check, steps);
  if (clearance === undefined) return { end: 'declined' };
  if (!steps.isWanted()) return { end: 'abandoned' };
  return { end: 'listed', done: await steps.list(clearance) };
}

/** Asks only before a search in all namespaces, which fetches the whole cluster. Undefined if the user declines. */
async function clearEveryKind(
  { query }: PlannedRead,
  steps: QuestionSteps,
): Promise<Clearance | undefined> {
  const searchesCluster = Boolean(query.contains) && query.namespace === '';
  if (searchesCluster && !(await steps.confirm(SEARCHES_CLUSTER, false))) return undefined;
  return { confirmed: false, measured: false };
}

/** Measures a list that may be large, and asks if it is. Undefined if the user declines. */
async function clearBySize(
  read: PlannedRead,
  check: CheckResult,
  steps: QuestionSteps,
): Promise<Clearance | undefined> {
  const fillsCache = check.fillsCache === true;
  const measured = fillsCache || check.unlimited;
  const confirmed = measured && (await agreed(read.query, fillsCache, steps));
  if (confirmed === undefined) return undefined;
  if (!measured && !(await mayReadPages(read, steps))) return undefined;
  return { confirmed, measured };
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

/** Asks the user if several pages are likely to be large together. False if the user declines. */
async function mayReadPages(read: PlannedRead, steps: QuestionSteps): Promise<boolean> {
  const { query, extent, rest, isRest = false } = read;
  const limit = Number(query.limit);

  // One page is the request that the user typed.
  if (extent === 1 || limit <= 0) return true;

  const most = extent === 'all' ? Infinity : extent * limit;
  const isSurelyLight = Math.min(most, Number(rest?.keys ?? Infinity)) <= MAX_LIGHT_OBJECTS;
  if (isSurelyLight || (await steps.hasAgreed()) || !steps.isWanted()) return true;

  // Small objects on the screen say nothing of the rest.
  const whole = rest && weightOf(rest) === 'heavy' ? rest : await measureIfAllowed(query, steps);
  const measure = whole && firstOf(whole, most);
  if (!measure || weightOf(measure) === 'light') return true;

  return steps.confirm(readsPages(query, measure, isRest), false);
}

/** The part of a list that has at most this many objects. */
function firstOf(whole: Measure, most: number): Measure {
  const keys = Number(whole.keys);
  return keys > most ? { ...whole, keys: String(most), bytes: (whole.bytes * most) / keys } : whole;
}

/** A server may allow a list only with its selector, which the sample lacks. The list must then answer for itself. */
function measureIfAllowed(query: ListQuery, steps: QuestionSteps): Promise<Measure | undefined> {
  return measureIfWanted(steps).catch((error: unknown) => {
    const isForbidden = failureIn(error)?.status === 403;
    if (!isForbidden || appliedFilters(query).length === 0) throw error;

    return undefined;
  });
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
