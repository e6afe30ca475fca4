/** The Explain tab's short answer after a run. */
import { describe, expect, it } from 'vitest';
import { listSummary } from '#lsp/explain/listSummary';
import { laneLabels } from '#protocol/wording/planLabels';
import type { ServedTotal } from '#protocol/costs/served';
import type { StoredKeys } from '#explain/cost/estimateModel';
import { explain } from '#explain/answer/explain';
import { explainRequestOfQuery } from '#explain/ways/explainRequest';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { request } from '../../selectors/language/query/support';

const NGINX = 'list pods -l app=nginx --limit=100 --follow';
const TABLE = 'kubectl get pods -A';
const cache = { watchCache: { evaluated: 20_000, returned: 100 }, otherLists: 0 };
const etcd = { requests: 7, fetched: 12_700, evaluated: 9901, returned: 100 };

interface KnownBefore {
  /** Objects by resource, as the metrics count them. */
  readonly counts?: Readonly<Record<string, number>>;
  readonly sample?: StoredKeys;
  /** The keys that the run's plan shows. */
  readonly keys?: number;
}

function afterRun(
  query: string,
  over: Partial<ServedTotal>,
  version = 'v1.34.3',
  { counts = {}, sample, keys }: KnownBefore = {},
) {
  const origin = { kind: 'context', name: 'prod' } as const;
  const stored = new Map(
    Object.entries(counts).map(([name, keys]) => [name, { keys, bytes: undefined, origin }]),
  );
  const facts = { ...gatherFacts([{ origin, version }]), stored };
  const asked = { ...explainRequestOfQuery(request(query)!), asksTable: query === TABLE };
  const served: ServedTotal = {
    servedBy: 'apiServer',
    requests: 1,
    returned: 100,
    bytes: 350_000,
    durationMs: 1,
    resourceVersion: '7',
    continue: 'more',
    remainingItemCount: null,
    ...over,
  };
  const explained = { explanation: explain(asked, facts), facts, asked, stored: sample };
  const pace = served.requests === 1 &&
    served.continue !== '' && { firstPageMs: served.durationMs };
  return listSummary(explained, {
    isWalk: served.requests > 1 && served.continue === '',
    served,
    ...(keys !== undefined && { keys }),
    ...pace,
  });
}

describe('the counts', () => {
  it("come from the server's counters, and the bytes from the reply", () => {
    const { answer, costs, figures, cheaper } = afterRun(NGINX, { counts: cache });
    expect(answer).toBe(
      'Your API server (Kubernetes 1.34, default settings) would read no keys from etcd, and scan 20,000 Pods in its watch cache. It sends 100 Pods (350.0 kB as JSON).',
    );
    expect(costs[2]?.text).toContain('350.0 kB as JSON (measured)');
    expect(costs[3]?.text).toMatch(/^takes ~?3 seats/);
    expect(figures).toEqual({ etcdKeys: '0', scanned: '20,000', sent: '350.0 kB' });
    expect(cheaper.find(({ name }) => name === 'protobuf')?.sent).toMatch(/^~2\d0 kB$/);
  });

  it('are not needed to say what the seats of flow control are', () => {
    const { costs } = afterRun(NGINX, {});
    expect(costs.at(-1)?.text).toMatch(/^takes a share of the server's concurrency limit: up to/);
  });

  it('are not needed for a get, which always takes one seat', () => {
    const { costs } = afterRun('kubectl get pods web-1 -n shop', { returned: 1, continue: '' });
    expect(costs.at(-1)?.text).toBe('takes 1 seat');
  });

  it("have the size of kubectl's table if kubectl asks for one, and not that of the run", () => {
    const { answer, figures } = afterRun(TABLE, { counts: cache, continue: '' });
    expect(answer).toMatch(/It sends 100 Pods \(.* as a table\)/);
    expect(answer).toContain(`(${figures?.sent} as`);
  });

  it('come from the inferred pages without counters', () => {
    const workedOut = { etcd: { keys: 20_000, evaluated: 9901, pages: [] }, ownRequests: [] };
    expect(afterRun(NGINX, { workedOut }).answer).toContain(
      'scan 20,000 Pods in its watch cache. It sends 100 Pods',
    );
    expect(afterRun(NGINX, { workedOut }, 'v1.30.2').answer).toMatch(/read ~?12,700 keys/);
  });

  it('do not come from a run whose rows a proxy may have removed', () => {
    const workedOut = { why: 'shortPage' as const, ownRequests: [] };
    const { answer } = afterRun('list pods --limit=100', { remainingItemCount: 2900, workedOut });
    expect(answer).toContain('and scan its watch cache');
  });

  it('come from remainingItemCount without counters', () => {
    const { answer } = afterRun('list pods --limit=100', { remainingItemCount: 2900 });
    expect(answer).toContain('scan 3,000 Pods in its watch cache. It sends 100 Pods');
  });

  it.each([
    ['other lists were counted too', NGINX, { ...cache, otherLists: 2 }],
    ['an index was used', 'list pods --field-selector spec.nodeName=a --limit=100', cache],
  ])('stay unknown if %s', (_, query, counts) => {
    const { answer, figures } = afterRun(query, { counts });
    expect(answer).not.toContain('20,000');
    expect(figures).toBeUndefined();
  });
});

describe('the plan', () => {
  const workedOut = { etcd: { keys: 20_000, evaluated: 9901, pages: [] }, ownRequests: [] };

  it.each([
    ['v1.34.3', '0 keys'],
    ['v1.30.2', '12,700 keys'],
    ['', '0 or 12,700 keys'],
  ])('for the version "%s" has %s', (version, keys) => {
    const { plan } = afterRun(NGINX, { workedOut }, version);
    expect(laneLabels(plan!)).toMatchObject([{ keys, hasRun: false, rows: '100 Pods' }]);
  });
});

describe('counts that the run contradicts', () => {
  const run = { requests: 3, returned: 60 };
  const WEB = 'list pods -l app=web --limit=20';

  it.each<[string, Record<string, number>]>([
    [WEB, { pods: 0 }],
    [WEB, { pods: 59 }],
    [`${WEB} -n shop`, { pods: 0 }],
    [`${WEB} -n shop`, { pods: 59 }],
  ])('are dropped for %s: %j', (query, counts) => {
    const { answer, basis } = afterRun(query, run, undefined, { counts });
    expect(answer).toBe(afterRun(query, run).answer);
    expect(basis).toBe('Based on this run. How many objects there are is unknown.');
  });

  it('do not include a larger one', () => {
    const { answer, basis } = afterRun(WEB, run, undefined, { counts: { pods: 400 } });
    expect(answer).toContain('scan 400 Pods');
    expect(basis).toContain('400 objects in context prod');
  });
});

describe('an unfinished list from the cache', () => {
  const sampleOf = (share: number): StoredKeys => ({
    keys: 20_000,
    matches: { kind: 'share', share: { likely: share, low: share, high: share }, clustered: false },
    source: { kind: 'index', objects: 500, places: 10 },
  });
  const laterPages = (share: number): readonly string[] =>
    afterRun(NGINX, { counts: cache, durationMs: 30_000 }, undefined, { sample: sampleOf(share) })
      .toTheEnd;

  it('does not show how many objects match', () => {
    const { basis } = afterRun(NGINX, { requests: 2, returned: 200 }, undefined, {
      counts: { pods: 400 },
    });
    expect(basis).toContain('How many objects match is unknown.');
  });

  it('does not show how many there are, if the scan stops at a full page', () => {
    expect(afterRun(NGINX, { counts: cache }, 'v1.38.0').basis).toContain(
      'How many objects there are is unknown.',
    );
  });

  it("warns of 410 Gone after a slow first page, by a sample's matches", () => {
    expect(laterPages(0.15).at(-1)).toMatch(/30 pages take about 15 min: expect 410 Gone\.$/);
  });

  it('does not warn of 410 Gone if its few pages end in time', () => {
    expect(laterPages(0.025)).toEqual([expect.stringContaining('5 pages')]);
  });

  it('overrules a sample with fewer matches', () => {
    expect(laterPages(0.001)).toEqual([
      expect.stringContaining('Any further objects follow only if the client sends'),
    ]);
  });
});

it('warns of 410 Gone after a slow first page from etcd with a selector', () => {
  const run = { counts: { etcd, otherLists: 0 }, durationMs: 30_000 };
  const { toTheEnd } = afterRun(NGINX, run, 'v1.30.1', { counts: { pods: 300_000 } });
  expect(toTheEnd.at(-1)).toMatch(/^At this run's 30 s a page, .*: expect 410 Gone\.$/);
});

it('does not estimate the later pages after a second page, since the Token tab counts them', () => {
  const run = { requests: 2, returned: 1000, remainingItemCount: 12_000 };
  expect(afterRun('list pods --limit=500', run).toTheEnd).toEqual([]);
  expect(afterRun(NGINX, { requests: 2, returned: 200, counts: cache }).toTheEnd).toEqual([]);
});

it("shows an informer's heap after a list with resourceVersion 0", () => {
  const { costs, cheaper } = afterRun('GET /api/v1/pods?resourceVersion=0', { continue: '' });
  expect(costs.at(-1)).toEqual({
    payer: 'Informer',
    text: expect.stringMatching(/^would hold ~[\d.]+ kB of live Go heap/) as string,
  });
  expect(cheaper.find(({ name }) => name === 'metadataOnly')?.changes).toMatch(
    /An informer holds ~[\d.]+ kB\.$/,
  );
});

it('gives no saving of an average namespace after a run', () => {
  const counts = { pods: 20_000, namespaces: 10 };
  const { cheaper } = afterRun(NGINX, { continue: '' }, 'v1.34.3', { counts });
  expect(cheaper.find(({ name }) => name === 'oneNamespace')?.saves).not.toMatch(/\d/);
});

it.each([
  ['list pods', ['etcd', 'API server', 'Client', 'Flow control']],
  ['list events', ['etcd', 'Client', 'Flow control']],
  ['list --prefix /app/', ['etcd', 'Client']],
])('has only the rows of costs that say something about %s', (query, payers) => {
  expect(afterRun(query, {}).costs.map(({ payer }) => payer)).toEqual(payers);
});

describe('the figures of a list with several pages', () => {
  const figuresOf = (resource: string, version: string) => {
    const query = `list ${resource} --limit=100 --follow`;
    return afterRun(query, { requests: 5, returned: 500, continue: '' }, version).figures;
  };

  it.each(['pods', 'configmaps'])('have both cases for %s if a write decides', (resource) => {
    expect(figuresOf(resource, 'v1.34.3')).toMatchObject({
      etcdKeys: '0 or 400',
      scanned: '1,500 or 500',
    });
  });

  it('have one case on other versions', () => {
    expect(figuresOf('pods', 'v1.33.4')?.etcdKeys).toBe('400');
    expect(figuresOf('pods', 'v1.38.0')?.etcdKeys).toBe('0');
  });
});

it.each([
  [43, /^all reads from etcd$/],
  [389, /^up to 389 keys from etcd/],
])('counts a saving only from the %d keys that the run has read', (keys, saves) => {
  const run = { returned: 20, counts: { etcd: { fetched: keys }, otherLists: 0 } };
  const known = { counts: { pods: 389 }, keys };
  const { cheaper } = afterRun('list pods -l app=web --limit=20', run, 'v1.30.3', known);
  expect(cheaper.find(({ name }) => name === 'resourceVersion0')?.saves).toMatch(saves);
});

it("counts a saving from typed figures, which may be another cluster's, after any run", () => {
  const sample: StoredKeys = { keys: 5000, matches: { kind: 'all' }, source: { kind: 'given' } };
  const { cheaper } = afterRun('list pods', { continue: '' }, 'v1.30.3', { sample, keys: 100 });
  expect(cheaper.find(({ name }) => name === 'resourceVersion0')?.saves).toMatch(/5,000 keys/);
});

it("gives a cheaper way of kubectl's table the size of a table too", () => {
  const known = { counts: { pods: 20_000 } };
  const { figures, cheaper } = afterRun(TABLE, { continue: '' }, 'v1.30.3', known);
  expect(figures?.sent).toMatch(/ kB$/);
  expect(cheaper.find(({ name }) => name === 'resourceVersion0')?.sent).toBe(figures?.sent);
});
