/** Which cheaper ways the panel can run. */
import type { ListQuery } from '#protocol/model';
import type { PanelState } from './panelState';

export interface CheaperRun {
  readonly label: string;
  readonly query: ListQuery;
}

/** Undefined for a way that needs another format or a value that the panel does not have. */
export function cheaperRun(name: string, state: PanelState): CheaperRun | undefined {
  const { status, explain } = state;
  if (status.state !== 'connected' || explain.query === null) return undefined;
  const query = { ...explain.query, continueToken: '' };
  if (name === 'pages') return { label: 'Run', query: { ...query, limit: '500' } };
  // Without an API server, the run would read etcd all the same.
  if (name === 'resourceVersion0' && status.source.kind === 'context') {
    return { label: 'Run', query: { ...query, resourceVersion: '0', resourceVersionMatch: '' } };
  }
  const namespace = name === 'oneNamespace' ? firstNamespace(state) : '';
  if (namespace === '') return undefined;
  return { label: `Run in ${namespace}`, query: { ...query, namespace } };
}

function firstNamespace({ run, query }: PanelState): string {
  return run?.query.resource === query.resource ? (run.rowChunks[0]?.[0]?.namespace ?? '') : '';
}
