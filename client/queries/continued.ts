/** Puts the token of an earlier query's run in the place of `{{name.continue}}`. */
import { lacksKinds } from '#protocol/costs/served';
import type { ListQuery } from '#protocol/model';
import { refused } from '../common/failure';
import type { LastRun } from '../common/lastRun';
import { queryNameOf, type Runnable } from './place';

/**
 * `nothingLeft`: the query it goes on from read its list to the end, so it was not run itself.
 * `elsewhere`: it ran over another connection, whose tokens mean nothing here.
 */
export type ContinuedOutcome = LastRun | 'nothingLeft' | 'elsewhere';

export type Continued =
  | { readonly kind: 'query'; readonly query: ListQuery }
  | { readonly kind: 'nothingLeft'; readonly sentence: string };

/**
 * Gives a query the token of the earlier query that it continues, if any. Throws if that one was not
 * run, or failed. `outcomeOf` takes a query's index in the file.
 */
export function continued(
  { file, request }: Runnable,
  outcomeOf: (index: number) => ContinuedOutcome | undefined,
): Continued {
  const { continueOf, query } = request;
  if (continueOf === null) return { kind: 'query', query };

  const name = queryNameOf({ file, index: continueOf });
  const token = tokenOf(outcomeOf(continueOf), name);
  if (token !== '') return { kind: 'query', query: { ...query, continueToken: token } };

  const sentence = `Nothing to fetch: ${name} already returned all results.`;
  return { kind: 'nothingLeft', sentence };
}

/** Like `continued`, but throws if nothing is left to fetch. */
export function continuedAlone(
  one: Runnable,
  outcomeOf: (index: number) => ContinuedOutcome | undefined,
): ListQuery {
  const next = continued(one, outcomeOf);
  if (next.kind === 'nothingLeft') throw refused(next.sentence);
  return next.query;
}

/** The continue token from an earlier query's run; empty if nothing is left. Throws if it must be run first. */
function tokenOf(outcome: ContinuedOutcome | undefined, name: string): string {
  if (outcome === 'nothingLeft') return '';

  if (outcome === undefined) {
    throw refused(`Run ${name} before this query.`);
  }

  if (outcome === 'elsewhere') {
    throw refused(`Run ${name} again first: it ran on another connection.`);
  }

  if (outcome.failure !== undefined || outcome.total === undefined) {
    const ended = outcome.failure?.code === 'cancelled' ? 'was stopped' : 'failed';
    throw refused(`Run ${name} again first: its last run ${ended}.`);
  }

  if (lacksKinds(outcome.total)) {
    throw refused(`Nothing can continue ${name}: a list of every kind has no token.`);
  }

  return outcome.total.continue;
}
