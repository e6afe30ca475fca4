/** What the scripted host answers: a cluster of 12,700 pods, one in a hundred of them matching. */
import { exactly, type Figure } from '#common/text/estimatedFigure';
import type { Failure } from '#protocol/messages/errors';
import type { CostRow, EstimatedCost } from '#protocol/costs/estimate';
import type { ExplainedList, ExplainParams } from '#protocol/messages/explain';
import type { CheckResult } from '#protocol/queries/check';
import type { ConnectionStatus } from '#protocol/connections/status';
import type {
  HistoryEntry,
  ListDone,
  ListEvent,
  ListQuery,
  QueryCommands,
  RequestEntry,
  ResourceEntry,
  ListRow,
  TotalEntry,
} from '#protocol/model';
import type { TokenFacts } from '#protocol/messages/token';
import type { PanelStart, SourceChoice } from '#protocol/messages/panel';
import type { WatchCacheInfo } from '#protocol/connections/watchCache';
import { listDone } from '#test/lists/scriptedRun';
import type { ListScript } from './host';
import { inCache, planOf } from './plans';

/** The page's clock in these tests. */
export const now = Date.parse('2026-06-01T12:00:00Z');

/** The connection number depends on the name. `again` gives a new connection with the same name. */
export function connected(name = 'prod', isDemo = false, again = 0): ConnectionStatus {
  return {
    state: 'connected',
    name,
    connectionNumber: name.length + 100 * again,
    endpoints: ['https://10.0.0.1:2379'],
    root: '/registry',
    isDemo,
    source: { kind: isDemo ? 'demo' : 'etcd', id: name },
    cannot: {},
    probing: false,
    members: [{ endpoint: 'https://10.0.0.1:2379', version: '3.7.3', problem: '' }],
    rangeStream: { answer: 'supported' },
    probedAt: now,
  };
}

export const damage =
  'The snapshot backup.db is damaged: 2 pages are unreadable. Lost revisions: 412 to 430, 1690 and later. Objects may be missing or old, and deleted ones may be back. Use another copy if you have one.';

export const writeTime = "the snapshot's newest write is from 2026-06-01 11:33:05 UTC";

export const onDamagedSnapshot = (): ConnectionStatus =>
  Object.assign(connected('backup.db'), {
    source: { kind: 'snapshot', id: '/backups/backup.db' },
    cannot: { changes: 'a snapshot does not change' },
    members: [],
    damage,
    writeTime,
  });

export const etcdChoice = (name: string): SourceChoice => ({
  source: { kind: 'etcd', id: name },
  name,
  detail: 'https://10.0.0.1:2379',
});

export const start = (status: ConnectionStatus = connected()): PanelStart => ({
  status,
  connections: [etcdChoice('prod'), etcdChoice('staging')],
  formerNames: [],
  history: [],
  trusted: true,
  interrupted: false,
  watchCaches: [],
  columnChoices: {},
});

export const resources: readonly ResourceEntry[] = [
  { name: 'configmaps', kind: 'ConfigMap', namespaced: true, stored: false },
  { name: 'deployments.apps', kind: 'Deployment', namespaced: true, stored: true },
  { name: 'nodes', kind: 'Node', namespaced: false, stored: false },
  { name: 'pods', kind: 'Pod', namespaced: true, stored: true },
  { name: 'secrets', kind: 'Secret', namespaced: true, stored: true },
];

export const namespaces: readonly string[] = ['default', 'kube-system', 'web'];

export const commands: QueryCommands = {
  kubectl: "kubectl get pods -A -l 'app=nginx'",
  kubectlRaw: "kubectl get --raw '/api/v1/pods?labelSelector=app%3Dnginx&limit=100'",
  apiPath: '/api/v1/pods?labelSelector=app%3Dnginx&limit=100',
  etcdctl: 'etcdctl get /registry/pods/ --prefix --limit=100',
  etcdList: "etcd-list get pods -l 'app=nginx' --limit=100",
  queryFile: '### pods -l app=nginx\nlist pods -A -l app=nginx --limit=100\n',
};

/** Detects one error: an unclosed parenthesis. */
export function check(query: ListQuery): CheckResult {
  const at = query.labelSelector.indexOf('(');
  const open = at >= 0 && !query.labelSelector.includes(')');
  const end = query.labelSelector.length;
  return {
    problems: open
      ? [
          {
            field: 'labelSelector',
            severity: 'error',
            message: `unable to parse requirement: found '', expected: ',', or ')'`,
            start: at,
            end,
          },
        ]
      : [],
    labelRequirements: query.labelSelector === '' ? 0 : query.labelSelector.split('=').length - 1,
    fieldRequirements: query.fieldSelector === '' ? 0 : 1,
    unlimited: query.limit === '' || query.limit === '0',
  };
}

/** Pod columns, as in the command line's wide table. */
export const headers: readonly string[] = [
  ...['READY', 'STATUS', 'RESTARTS', 'IP', 'NODE'],
  ...['NOMINATED NODE', 'READINESS GATES'],
];

export const wide: readonly string[] = headers.slice(3);

export const eventColumns = {
  headers: ['LAST SEEN', 'TYPE', 'REASON', 'OBJECT', 'SUBOBJECT', 'SOURCE', 'MESSAGE', 'COUNT'],
  wide: ['SUBOBJECT', 'SOURCE', 'COUNT'],
};

const cellsOf = (number: number): readonly string[] => [
  ...['1/1', number % 7 === 3 ? 'Completed' : 'Running', String(number % 3)],
  ...[`10.244.${number % 5}.${number % 250}`, `node-eu-1${'abc'[number % 3] ?? ''}`],
  ...['<none>', '<none>'],
];

export function row(number: number, over: Partial<ListRow> = {}): ListRow {
  const name = `nginx-${String(number).padStart(6, '0')}`;
  return {
    key: Buffer.from(`/registry/pods/web/${name}`).toString('hex'),
    namespace: ['web', 'default', 'kube-system'][number % 3] ?? 'web',
    name,
    labels: [
      ['app', 'nginx'],
      ['tier', number % 2 === 0 ? 'web' : 'api'],
      ['pod-template-hash', '5d59d67564'],
    ],
    created: new Date(now - (number % 90) * 7_000_000 - 400_000).toISOString(),
    version: String(70_000 + number),
    size: 1900 + ((number * 37) % 400),
    cells: cellsOf(number),
    ...over,
  };
}

export const rows = (from: number, count: number): ListRow[] =>
  Array.from({ length: count }, (_, index) => row(from + index));

export function request(n: number, over: Partial<RequestEntry> = {}): RequestEntry {
  return {
    n,
    operation: 'list',
    endpoint: '10.0.0.1:2379',
    serializable: false,
    startKey: n === 1 ? '/registry/pods/' : `/registry/pods/web/nginx-${n}00\u0000`,
    endKey: '/registry/pods0',
    limit: 100,
    revision: n === 1 ? '0' : '84213',
    keys: 100,
    matched: 1,
    bytes: 195_000,
    durationMs: 4.2,
    ...over,
  };
}

export function total(over: Partial<TotalEntry> = {}): TotalEntry {
  return {
    requests: 7,
    fetched: 12_700,
    examined: 9901,
    evaluated: 9901,
    returned: 100,
    resourceVersion: '84213',
    continue:
      'eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6ODQyMTMsInN0YXJ0Ijoid2ViL25naW54LTAwOTkwMFx1MDAwMCJ9',
    remainingItemCount: null,
    naiveRequests: 100,
    streamed: false,
    largestReplyBytes: 12_480_000,
    durationMs: 312,
    ...over,
  };
}

export const done = (over: Partial<ListDone> = {}): ListDone =>
  listDone({ total: total(), commands, ...over });

/** Seven pages of 100 to 6,400 keys, each followed by its rows. */
export function pageEvents(pages = 7): ListEvent['body'][] {
  const bodies: ListEvent['body'][] = [];
  let row = 0;
  for (let page = 0; page < pages; page++) {
    const limit = 100 * 2 ** page;
    const matched = page === 6 ? 37 : limit / 100;
    const kept = Math.min(matched, 100 - row);
    const entry = {
      limit,
      keys: limit,
      matched: kept,
      bytes: limit * 1950,
      durationMs: 4.2 * 2 ** page,
      counted: 50_000 - (limit - 100),
      ...(page === 6 && { unused: 2799 }),
    };
    bodies.push({ kind: 'request', request: request(page + 1, entry), done: true });
    if (kept > 0) bodies.push({ kind: 'rows', rows: rows(row * 100, kept) });
    row += kept;
  }
  return bodies;
}

export const onePercent: ListScript = (_, emit) => {
  for (const body of pageEvents()) emit(body);
  return Promise.resolve(done());
};

export const threePages: ListScript = (_, emit) => {
  for (const body of pageEvents(3)) emit(body);
  const counts = { requests: 3, fetched: 700, bytes: 700 * 1950, returned: 7 };
  return Promise.resolve(done({ total: total(counts) }));
};

/** Four pages, then a fifth whose reply does not come until Stop. */
export const untilStopped: ListScript = async (_, emit, stopped) => {
  for (const body of pageEvents(4)) emit(body);
  const pending = request(5, { limit: 1600, keys: 0, matched: 0, bytes: 0, durationMs: 0 });
  emit({ kind: 'request', request: pending, done: false });
  await stopped;
  const failure: Failure = { code: 'cancelled', sentence: 'The list was stopped.' };
  const part = { requests: 5, fetched: 1500, examined: 1500, evaluated: 1500, returned: 15 };
  return done({
    total: total({ ...part, continue: '', naiveRequests: 15, durationMs: 63 }),
    failure,
  });
};

/** The user declines its question before its first request. */
export const declined: ListScript = () => {
  const nothing = { requests: 0, fetched: 0, examined: 0, evaluated: 0, returned: 0 };
  const failure: Failure = { code: 'cancelled', sentence: 'Stopped.', isDeclined: true };
  return Promise.resolve(done({ total: total({ ...nothing, continue: '' }), failure }));
};

export const expired: Failure = {
  code: 'expiredWithContinue',
  status: 410,
  sentence:
    'Etcd has compacted revision 84213 since this list began, so it cannot go on consistently.',
  upstream:
    'The provided continue parameter is too old to display a consistent list result. You can start a new list without the continue parameter, or use the continue token in this response to retrieve the remainder of the results.',
  continueToken:
    'eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6LTEsInN0YXJ0Ijoid2ViL25naW54LTAwOTkwMFx1MDAwMCJ9',
};

export const overBudget: Failure = {
  code: 'overBudget',
  sentence:
    'Too large for one reply: 12,700 keys of about 24.8 MB are over the budget of 16 MiB. Set a limit, or raise the byte budget in the settings.',
};

export const streamUnsupported: Failure = {
  code: 'streamUnsupported',
  sentence: 'This etcd does not support RangeStream. Read in pages.',
};

export const failing =
  (failure: Failure, pages = 3): ListScript =>
  (_, emit) => {
    for (const body of pageEvents(pages)) emit(body);
    const error = {
      code: 'OutOfRange',
      message: 'etcdserver: mvcc: required revision has been compacted',
    };
    const part = {
      requests: pages,
      fetched: 700,
      evaluated: 700,
      examined: 700,
      returned: 7,
      naiveRequests: 7,
    };
    return Promise.resolve(
      done({ total: total({ ...part, continue: '', durationMs: 29, error }), failure }),
    );
  };

/** Any number of rows, in page-sized chunks. */
export const manyRows =
  (count: number): ListScript =>
  (_, emit) => {
    const chunk = 10_000;
    emit({
      kind: 'request',
      request: request(1, { limit: 0, keys: count, matched: count }),
      done: true,
    });
    for (let from = 0; from < count; from += chunk) {
      emit({ kind: 'rows', rows: rows(from, Math.min(chunk, count - from)) });
    }
    const all = { requests: 1, fetched: count, examined: count, evaluated: count, returned: count };
    return Promise.resolve(done({ total: total({ ...all, continue: '', naiveRequests: null }) }));
  };

export const history: readonly HistoryEntry[] = [
  {
    at: now - 3_600_000,
    connection: 'prod',
    query: {
      resource: 'pods',
      namespace: 'web',
      labelSelector: 'app=nginx',
      fieldSelector: '',
      limit: '100',
      resourceVersion: '',
      resourceVersionMatch: '',
      continueToken: '',
      readMode: 'auto',
      skipUnreadable: false,
    },
    requests: [request(1), request(2, { limit: 200, keys: 200, matched: 2 })],
    total: total({
      requests: 2,
      fetched: 300,
      examined: 300,
      evaluated: 300,
      returned: 3,
      naiveRequests: 3,
    }),
  },
];

const asked: TokenFacts = {
  token: 'eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6ODQyMTMsInN0YXJ0Ijoid2ViL25naW54LTAwOTkwMFx1MDAwMCJ9',
  json: '{"v":"meta.k8s.io/v1","rv":84213,"start":"web/nginx-009900\\u0000"}',
  version: 'meta.k8s.io/v1',
  resourceVersion: '84213',
  start: 'web/nginx-009900\\x00',
  resumesAt: '/registry/pods/web/nginx-009900\\x00',
  verdict: 'ok',
  upstreamError: '',
  why: '',
  revisionMeaning: '',
};

const good: TokenFacts = {
  ...asked,
  listed: 'pods in all namespaces',
  onEtcd: { kind: 'available', title: 'Still valid on prod', detail: '' },
};

/** Refuses a token that contains "..", and accepts any other. */
export function tokenFacts(text: string): TokenFacts {
  if (!text.includes('..')) return good;
  return {
    ...asked,
    json: '{"v":"meta.k8s.io/v1","rv":84213,"start":"../secrets/"}',
    start: '../secrets/',
    resumesAt: '',
    verdict: 'uncleanStart',
    upstreamError: 'invalid continue token: ../secrets/',
    why: 'A start key that path cleaning would change could lead outside of the resource’s own prefix, so it is refused and never repaired.',
  };
}

const about = (likely: number, low: number, high: number): Figure => ({ likely, low, high });

const costRow = (
  row: Pick<CostRow, 'name' | 'title'> & Partial<Pick<CostRow, 'way'>>,
  cost: Partial<EstimatedCost>,
): CostRow => ({
  way: 'etcdPages',
  cost: {
    requests: exactly(7),
    keys: exactly(12_700),
    examined: exactly(9901),
    returned: exactly(100),
    bytes: exactly(26_009_600),
    largestReply: exactly(13_107_200),
    held: exactly(13_312_000),
    ...cost,
  },
  isPartial: false,
  ...row,
});

const ESTIMATE: NonNullable<ExplainedList['estimate']> = {
  stored: '50,000 keys of about 2.0 kB, of which 1 % match',
  assumptions: [
    '500 of 50,000 keys, at 9 places, were read for this: 33 requests, 523 keys, 1.1 MB.',
    'Memory is the largest reply and the selected objects, in their stored size. Decoded objects need more.',
  ],
  rows: [
    costRow(
      { name: 'asked', title: 'This query', way: 'watchCache' },
      {
        requests: exactly(1),
        keys: exactly(0),
        examined: exactly(0),
        bytes: exactly(0),
        largestReply: exactly(0),
        held: exactly(204_800),
      },
    ),
    costRow(
      { name: 'atEtcd', title: 'The same from etcd' },
      {
        requests: about(7, 6, 8),
        keys: about(12_700, 6300, 22_700),
        examined: about(10_000, 5200, 21_000),
        bytes: about(26_009_600, 12_000_000, 47_000_000),
      },
    ),
    costRow({ name: 'naive', title: 'Fixed pages of 100' }, { requests: exactly(100) }),
  ],
};

const ANSWER = 'Kubernetes 1.37 (assumed) answers this list from its watch cache';
const UNKNOWN_FIGURES = { etcdKeys: '0', scanned: 'unknown', sent: 'unknown' };

const PODS = { one: 'Pod', many: 'Pods' };

const SUMMARY: ExplainedList['summary'] = {
  plan: planOf(inCache(50_000), { ran: 'neither', kind: PODS, got: { rows: 100 } }),
  toTheEnd: [],
  answer: `${ANSWER}: it scans 50,000 Pods and sends 100.`,
  costs: [
    { payer: 'etcd', text: 'only reports its revision' },
    { payer: 'API server', text: 'scans all pods in its cache: 50,000 objects' },
    { payer: 'Client', text: 'gets at most 100 objects: ~310 kB as JSON, ~190 kB as protobuf' },
    { payer: 'Flow control', text: "takes 3 seats of the server's concurrency limit" },
  ],
  basis: 'Based on a count of 50,000 objects and a sample of 500. ~ marks an estimate.',
  figures: { etcdKeys: '0', scanned: '50,000', sent: '~310 kB' },
  cheaper: [
    {
      name: 'oneNamespace',
      title: 'In one namespace',
      saves: 'scanning and sending the objects of other namespaces',
      changes: 'Returns only the objects of that namespace.',
      ...UNKNOWN_FIGURES,
    },
    {
      name: 'protobuf',
      title: 'As protobuf',
      saves: 'about 120 kB sent',
      changes: 'The client must accept application/vnd.kubernetes.protobuf.',
      etcdKeys: '0',
      scanned: '50,000',
      sent: '~190 kB',
    },
  ],
};

const SUMMARY_IN_WORDS: ExplainedList['summary'] = {
  plan: planOf(
    { is: 'exact', work: { servedBy: 'cache', keys: 0 } },
    { ran: 'neither', kind: PODS, got: { limit: 100 } },
  ),
  toTheEnd: [],
  answer: `${ANSWER}: it scans all pods and sends at most 100 objects.`,
  costs: SUMMARY.costs.map(({ payer, text }) => ({
    payer,
    text: text.replace(/:.*|3.*\(|\)/g, ''),
  })),
  basis: '',
  needsCounts: true,
  cheaper: SUMMARY.cheaper.slice(0, 1),
};

/** Includes an estimate only when measuring, or when the number of keys is given. */
export function explained({ query, measure, given, run }: ExplainParams): ExplainedList {
  const isKnown = measure || given.keys !== '';
  return {
    request: `LIST ${query.resource} in all namespaces, limit ${query.limit}`,
    summary: isKnown || run ? SUMMARY : SUMMARY_IN_WORDS,
    way: 'watchCache',
    versionFrom: { kind: 'assumed' },
    exceptions: [
      'the watch cache is turned off for this resource',
      "the cache does not see etcd's current revision within 3 s",
    ],
    served: 'Most likely: From the watch cache, at most 100 objects; etcd reads no object.',
    notes: [],
    chains: [
      {
        title: 'Steps',
        steps: [
          {
            rule: 'C1',
            source: 'pkg/server/options/etcd.go GetRESTOptions',
            text: 'pods have a watch cache by default.',
          },
          {
            rule: 'C5',
            source: 'pkg/storage/cacher/delegator.go shouldDelegateListOnNotReadyCache',
            text: 'Likely, the watch cache of pods is ready (only the API server knows).',
            otherwise: 'Otherwise the watch cache is not ready: refused with 429 (C5).',
          },
        ],
        end: 'From the watch cache, at most 100 objects; etcd reads no object.',
      },
    ],
    alternatives: [
      {
        title: 'Without a limit',
        served: 'by the watch cache, most likely',
        meaning: 'All objects that match come in one answer.',
      },
    ],
    ...(isKnown ? { estimate: ESTIMATE } : {}),
  };
}

export const watchCache = (over: Partial<WatchCacheInfo> = {}): WatchCacheInfo => ({
  resource: 'pods',
  state: 'ready',
  objects: 12_700,
  bytes: 54_000_000,
  limitBytes: 256 * 1024 ** 2,
  revision: '84213',
  snapshots: 3,
  ...over,
});

/** Twenty rows from the watch cache, which ignores the limit. */
export const fromCache: ListScript = (_, emit) => {
  emit({ kind: 'rows', rows: rows(0, 20) });
  emit({
    kind: 'notice',
    text: "With resourceVersion=0 the watch cache ignores the limit of 5, as an API server's does: 20 returned in one answer.",
  });
  const cost = { requests: 0, fetched: 20, examined: 20, evaluated: 20, returned: 20 };
  const rest = { naiveRequests: 4, largestReplyBytes: 0, durationMs: 1.2, continue: '' };
  return Promise.resolve(done({ total: total({ ...cost, ...rest, servedBy: 'watchcache' }) }));
};
