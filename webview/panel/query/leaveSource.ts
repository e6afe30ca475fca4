import type { ConnectionStatus } from '#protocol/connections/status';
import type { ListQuery } from '#protocol/model';
import type { PanelState } from '../state/panelState';
import { isOfOtherSource } from '../run/run';

/** The query for a new connection, without the revision and the token that belong to the source before. */
export function withoutOldPosition(
  { query, run, intended }: PanelState,
  status: ConnectionStatus,
): ListQuery {
  // A restored or pasted query may be meant for the new source.
  if (!run || !isOfOtherSource(run, status) || intended) return query;

  const isRevisionUsed = query.resourceVersion === run.query.resourceVersion;
  const isTokenUsed = query.continueToken === run.query.continueToken;
  return {
    ...query,
    ...(isRevisionUsed && { resourceVersion: '', resourceVersionMatch: '' }),
    ...(isTokenUsed && { continueToken: '' }),
  };
}
