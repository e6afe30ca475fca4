/** What the scripted host answers for a list of every kind on a context. */
import type { ListRow } from '#protocol/model';
import type { KindsGap, KindsSearched } from '#protocol/queries/kindsSearched';
import * as data from './data';
import type { ScriptedHost } from './host';
import { onContext, page, servedDone } from './served';

export const FORBIDDEN: KindsGap = {
  why: 'forbidden',
  kinds: ['secrets', 'services', 'jobs.batch', 'leases.coordination.k8s.io', 'ledgers.example.com'],
  groups: [],
};

export const kindRows: readonly ListRow[] = [
  data.row(0, { name: 'env', cells: ['ConfigMap'], leadsToPods: false }),
  data.row(1, { name: 'web', cells: ['Deployment.apps'], leadsToPods: true }),
];

/** Makes the host a context, on which `/registry/` has these rows and gaps. */
export function serveEveryKind(
  host: ScriptedHost,
  gaps: readonly KindsGap[],
  rows = kindRows,
): void {
  const kinds: KindsSearched = { searched: 2, gaps, computed: [], clusterScoped: 0 };
  host.start = data.start(onContext());
  host.handlers.check = (query) => Promise.resolve({ ...data.check(query), unlimited: false });
  host.list = ({ query }, emit) => {
    const progress = (n: number) => page(n, { form: 'metadata', kinds: { done: n - 2, total: 7 } });
    emit({ kind: 'columns', columns: { resource: query.resource, headers: ['KIND'] } });
    emit({ kind: 'page', page: progress(3), done: false });
    emit({ kind: 'rows', rows });
    emit({ kind: 'page', page: progress(9), done: true });
    const total = { requests: 9, returned: rows.length, continue: '', resourceVersion: null };
    return Promise.resolve(servedDone({ ...total, kinds }));
  };
}
