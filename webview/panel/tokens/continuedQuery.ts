/** The query that Use in query fills in. A token continues only the list that made it. */
import { FILTERS } from '#common/text/listFilters';
import type { ListQuery } from '#protocol/model';
import type { PanelState } from '../state/panelState';
import { emptyQuery, fullResourceName } from '../query/query';

/** The request that the inspected token belongs to. Undefined if the token came alone. */
export function requestOfToken({ token, run }: PanelState): ListQuery | undefined {
  const isOfRun = run?.tokens.some((each) => each.token === token.facts?.token);
  const request = token.request ?? (isOfRun ? run?.query : undefined);
  return request && { ...request, resourceVersion: '', continueToken: '' };
}

/** The edit that makes the query continue at the token. */
export function continuedQuery(state: PanelState, continueToken: string): Partial<ListQuery> {
  const position = { continueToken, resourceVersion: '', resourceVersionMatch: '' } as const;
  const request = requestOfToken(state);
  const { query, resources, token } = state;
  if (request) {
    // A URL cannot say this, and without it the list may fail at an object that the user chose to skip.
    const skipUnreadable = query.skipUnreadable || request.skipUnreadable;
    return { ...emptyQuery, ...request, ...position, skipUnreadable };
  }

  if (!token.origin) return position;

  // The selectors that were typed for another resource cannot be the token's.
  const { resource, namespace } = { ...query, ...token.origin };
  const isOtherResource = resource !== fullResourceName(query, resources);
  const cleared = FILTERS.map(({ name }) => [name, emptyQuery[name]] as const);
  return { ...(isOtherResource && Object.fromEntries(cleared)), resource, namespace, ...position };
}
