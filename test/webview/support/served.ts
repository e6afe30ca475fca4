/** What the scripted host answers on a kubeconfig context: 300 Pods in pages of 100. */
import type { PageServer } from '#common/cluster/shownServers';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import type { ListDone, ListRow } from '#protocol/model';
import type { SourceChoice } from '#protocol/messages/panel';
import type { ServedPage, ServedTotal, WorkedOut } from '#protocol/costs/served';
import type { ConnectionStatus } from '#protocol/connections/status';
import * as data from './data';
import type { ListScript } from './host';
import { costOf, fromEtcd, inCache } from './plans';

const reason = 'an API server decides how it reads';

export const onContext = (id = 'eks-prod'): ConnectionStatus => ({
  state: 'connected',
  name: id,
  connectionNumber: 1000 + id.length,
  endpoints: ['https://10.0.0.1:6443'],
  root: '',
  isDemo: false,
  source: { kind: 'context', id },
  cannot: {
    keys: reason,
    receipt: reason,
    chooseStream: reason,
    skipUnreadable: reason,
    watchCache: reason,
    compare: reason,
    exactUsage: reason,
  },
  kubernetesVersion: 'v1.34.3',
  probing: false,
  members: [],
  rangeStream: { answer: 'unknown', reason },
  probedAt: data.now,
});

export const contextChoice = (id: string): SourceChoice => ({
  source: { kind: 'context', id },
  name: id,
  detail: 'kubeconfig context',
});

/** An etcd, 50 contexts and a snapshot. */
export const manySources: readonly SourceChoice[] = [
  data.etcdChoice('prod'),
  ...Array.from({ length: 50 }, (_, index) => contextChoice(`eks-team-${index + 1}`)),
  {
    source: { kind: 'snapshot', id: '/backups/monday.db' },
    name: 'monday.db',
    detail: 'snapshot in /backups',
  },
];

export const page = (n: number, over: Partial<ServedPage> = {}): ServedPage => ({
  n,
  limit: 100,
  rows: 100,
  bytes: 230_000,
  durationMs: 45,
  ...over,
});

export const started = (n: number): ServedPage => page(n, { rows: 0, bytes: 0, durationMs: 0 });

export const servedTotal = (over: Partial<ServedTotal> = {}): ServedTotal => ({
  servedBy: 'apiServer',
  requests: 1,
  returned: 100,
  bytes: 230_000,
  durationMs: 45,
  resourceVersion: '84213',
  continue: 'eyJ2',
  remainingItemCount: null,
  ...over,
});

export function servedDone(over: Partial<ServedTotal> = {}): ListDone {
  const { kubectl, kubectlRaw, apiPath, etcdList, queryFile } = data.commands;
  const commands = { kubectl, kubectlRaw, apiPath, etcdList, queryFile };
  return data.done({ total: servedTotal(over), commands });
}

export const fromCache = {
  counts: { watchCache: { evaluated: 3003, returned: 100 }, otherLists: 0 },
} as const;

export const forbidden = { whyUncounted: 'this user may not read /metrics' } as const;

/** A list with a limit of 100 that evaluates `evaluated` of `keys`; without sizes, a walk. */
export const workedOut = (
  keys: number,
  evaluated: number,
  sizes: number[],
  own = 2,
): WorkedOut => ({
  etcd: { keys, evaluated, pages: sizes.map((size, at) => ({ limit: 100 * 2 ** at, keys: size })) },
  ownRequests: Array.from({ length: own }, (_, at) =>
    page(at + 1, { limit: 1, rows: 1, bytes: 1000 }),
  ),
});

export const firstPageCost: EtcdCost = {
  ...costOf(inCache(3003), { uncached: fromEtcd(1500, 4) }),
  lists: [workedOut(3003, 1200, [100, 200, 400, 800])],
  isMetricsForbidden: false,
};

export const allPagesCost: EtcdCost = {
  ...costOf(inCache(4806)),
  lists: [...firstPageCost.lists, workedOut(1803, 1803, [], 0)],
  isMetricsForbidden: false,
};

/** One page, or two if the list follows its tokens. The third page is the last. */
export const servedList =
  (ending: Partial<ServedTotal>, servers: readonly PageServer[] = []): ListScript =>
  ({ position, follow }, emit) => {
    const from = position?.rows ?? 0;
    const times = follow ? [31, 68] : [45];
    times.forEach((durationMs, index) => {
      emit({ kind: 'page', page: started(index + 1), done: false });
      emit({ kind: 'rows', rows: data.rows(from + 100 * index, 100) });
      const servedBy = servers[from / 100 + index];
      const ended = page(index + 1, { durationMs, ...(servedBy && { servedBy }) });
      emit({ kind: 'page', page: ended, done: true });
    });
    const returned = 100 * times.length;
    return Promise.resolve(
      servedDone({
        requests: times.length,
        returned,
        bytes: 2300 * returned,
        durationMs: times.reduce((sum, time) => sum + time),
        continue: from + returned < 300 ? 'eyJ2' : '',
        ...ending,
      }),
    );
  };

/** 40 Pods of two workloads, in the order of their keys. */
export const shopRows = data.rows(0, 40).map((row, index): ListRow => {
  const app = index < 24 ? 'api' : 'reports';
  return { ...row, namespace: 'shop', name: `${app}-${100 + index}`, labels: [['app', app]] };
});

/** A complete list whose rows are all in one namespace. */
export const listInShop: ListScript = (_, emit) => {
  emit({ kind: 'rows', rows: shopRows });
  emit({ kind: 'page', page: page(1, { rows: shopRows.length }), done: true });
  return Promise.resolve(servedDone({ returned: shopRows.length, continue: '' }));
};
