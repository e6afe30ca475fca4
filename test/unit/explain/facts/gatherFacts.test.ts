/** Which input each fact comes from. */
import { describe, expect, it } from 'vitest';
import { ScrapeReader } from '#engine/scrape/read/scrapeReader';
import { auditLogEvidence, type Evidence } from '#explain/facts/evidence';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { originText } from '#explain/facts/origin';
import { likelyPath } from '#explain/ways/model';
import { describeManifest } from '#engine/sources/describe/describeManifest';
import { describeScrape } from '#engine/sources/describe/describeScrape';
import { explained } from '../answer/support';

const flag = (version: string): Evidence => ({
  origin: { kind: 'flag', name: '--kubernetes-version' },
  version,
});

function scrape(version: string, ...lines: string[]): Evidence {
  const reader = new ScrapeReader('');
  const start = [
    `kubernetes_build_info{git_version="${version}"} 1`,
    'apiserver_storage_list_total{resource="nodes"} 1',
  ];
  reader.push([...start, ...lines, ''].join('\n'));
  return { ...describeScrape(reader.end()), origin: { kind: 'scrape', name: 'm.txt' } };
}

function manifest(image: string, ...flags: string[]): Evidence {
  const command = ['kube-apiserver', '--etcd-servers=http://127.0.0.1:1', ...flags];
  const text = JSON.stringify({ spec: { containers: [{ image, command }] } });
  return { ...describeManifest(text), origin: { kind: 'manifest', name: 'api.yaml' } };
}

const IMAGE = 'images.example:5000/kube-apiserver:v1.34.2@sha256:00';
const wayOf = (query: string, ...evidence: Evidence[]) =>
  likelyPath(explained(query, gatherFacts(evidence)).trail).end.way;

describe('the version', () => {
  const ranked: Evidence[] = [
    flag('1.30'),
    { origin: { kind: 'context', name: 'prod' }, version: 'v1.31.1-eks-2' },
    scrape('v1.33.2'),
    manifest(IMAGE),
    auditLogEvidence(new Map([['kube-apiserver/v1.35.0', 1]])),
    { origin: { kind: 'snapshot', name: 'a.db' }, version: 'v1.36.4' },
  ];

  it.each([
    [0, '1.30', undefined, 'from --kubernetes-version'],
    [1, '1.31', 1, 'from context prod'],
    [2, '1.33', 2, 'from scrape m.txt'],
    [3, '1.34', 2, 'from manifest api.yaml'],
    [4, '1.35', 0, 'from the log'],
    [5, '1.36', 4, 'from snapshot a.db'],
    [6, '1.38', undefined, 'assumed'],
  ])('comes from the best input without the first %i', (skipped, ...expected) => {
    const { version, patch, origins } = gatherFacts(ranked.slice(skipped).reverse());
    expect([version, patch, originText(origins.version)]).toEqual(expected);
  });

  it.each([
    ['v1.27.3', '1.30'],
    ['v1.41.0', '1.38'],
  ])('is the nearest supported one for %s, with a note', (reported, nearest) => {
    expect(gatherFacts([scrape(reported)])).toMatchObject({
      version: nearest,
      patch: undefined,
      notes: [
        `Scrape m.txt shows Kubernetes ${reported}. This explains ${nearest}, the nearest supported version.`,
      ],
    });
  });

  it('quotes the version of the flag, not the nearest one', () => {
    expect(gatherFacts([scrape('v1.31.4'), flag('1.29')]).notes?.[1]).toContain('is set to 1.29');
  });

  it('notes an input that disagrees', () => {
    expect(gatherFacts([scrape('v1.31.4'), flag('1.34')]).notes).toEqual([
      'Scrape m.txt shows Kubernetes v1.31.4, but --kubernetes-version is set to 1.34.',
    ]);
  });

  it.each(['1.32', 'wardle=1.1,kube=1.32'])('follows --emulated-version=%s', (value) => {
    const facts = gatherFacts([scrape('v1.34.2'), manifest(IMAGE, `--emulated-version=${value}`)]);
    expect([facts.version, facts.patch, facts.notes]).toEqual([
      '1.32',
      undefined,
      ['Manifest api.yaml shows Kubernetes v1.34.2 emulating 1.32. This explains 1.32.'],
    ]);
  });

  it('of a log that spans an upgrade is the one with most requests', () => {
    const callers = new Map([
      ['kube-apiserver/v1.32.1', 1],
      ['kube-apiserver/v1.33.5', 2],
    ]);
    expect(auditLogEvidence(callers).version).toBe('v1.33.5');
  });
});

describe('feature gates', () => {
  const OFF = 'kubernetes_feature_enabled{name="ListFromCacheSnapshot",stage="BETA"} 0';

  it('come from a scrape, unless a flag sets them', () => {
    const { gates, origins } = gatherFacts([scrape('v1.34.0', OFF)]);
    expect(gates.ListFromCacheSnapshot).toBe(false);
    expect(origins.gates).toEqual({ ListFromCacheSnapshot: { kind: 'scrape', name: 'm.txt' } });
    const given: Evidence = { origin: { kind: 'flag' }, setGates: new Map([['AllBeta', true]]) };
    expect(gatherFacts([scrape('v1.34.0', OFF), given]).gates.ListFromCacheSnapshot).toBe(true);
  });

  it("do not carry a scrape's defaults into another version", () => {
    expect(gatherFacts([scrape('v1.33.4', OFF), flag('1.34')]).gates.ListFromCacheSnapshot).toBe(
      true,
    );
  });

  it('come from a manifest, whose other gates get no note', () => {
    const flags = [
      '--feature-gates=Other=true',
      '--feature-gates=kube:ListFromCacheSnapshot=false',
    ];
    const { gates, notes } = gatherFacts([manifest(IMAGE, ...flags)]);
    expect([gates.ListFromCacheSnapshot, notes]).toEqual([false, []]);
  });
});

it.each([
  ['--watch-cache=false', 'pods', 'etcdPages'],
  ['--watch-cache=true', 'events', 'etcdPages'],
  ['--watch-cache-sizes=pods#0,deployments.apps#0', 'deployments', 'etcdPages'],
  ['--watch-cache-sizes=pods#0', 'nodes', 'watchCache'],
  ['--watch-cache-sizes=events#100', 'events', 'watchCache'],
  ['--watch-cache-sizes=widgets.shop.example#0', 'widgets.shop.example', 'etcdPages'],
  ['--watch-cache-sizes=widgets.shop.example#0', 'gears.shop.example', 'watchCache'],
])('with %s, serves a list of %s by %s', (given, resource, way) => {
  expect(wayOf(`list ${resource}`, manifest(IMAGE, given))).toBe(way);
});

describe('object counts', () => {
  it('apply to both groups of Events', () => {
    const { stored } = gatherFacts([
      scrape('v1.31.0', 'apiserver_storage_objects{resource="events"} 70'),
    ]);
    expect(stored.get('events.events.k8s.io')?.keys).toBe(70);
  });

  it("prefer etcd's count to a scrape's, and keep the scrape's size", () => {
    const scraped = scrape(
      'v1.34.0',
      'apiserver_resource_objects{group="",resource="pods"} 10',
      'apiserver_resource_size_estimate_bytes{group="",resource="pods"} 1000',
    );
    const stored = new Map([['pods', { keys: 20, bytes: undefined }]]);
    const facts = gatherFacts([scraped, { origin: { kind: 'etcd' }, stored }]);
    expect(facts.stored.get('pods')).toEqual({ keys: 20, bytes: 2000, origin: { kind: 'etcd' } });
  });
});

describe("the server's counters", () => {
  const notesOf = (lists: number, ...more: string[]) => {
    const labels = '{group="",resource="pods"}';
    const scraped = scrape(
      'v1.34.0',
      `apiserver_resource_objects${labels} 100`,
      `apiserver_storage_list_total${labels} ${lists}`,
      `apiserver_storage_list_fetched_objects_total${labels} ${lists * 100}`,
      ...more,
    );
    const { steps } = likelyPath(explained('list pods', gatherFacts([scraped])).trail);
    return steps.map(({ text }) => text).filter((text) => text.includes('counters'));
  };

  it('contradict a list from the cache if only etcd served lists', () => {
    expect(notesOf(8)).toEqual([expect.stringContaining('fetched 800 objects from etcd')]);
  });

  it('do not count the list that filled the cache as a contradiction', () => {
    expect(notesOf(1)).toEqual([]);
  });

  it('contradict nothing if the cache served such lists too', () => {
    const labels = '{fallback="false",group="",resource="pods",success="true"}';
    expect(notesOf(8, `apiserver_watch_cache_consistent_read_total${labels} 3`)).toEqual([]);
  });

  it("do not count the server's cache checks as a contradiction", () => {
    const labels = '{group="",resource="pods",status="success"}';
    expect(notesOf(8, `apiserver_storage_consistency_checks_total${labels} 7`)).toEqual([]);
  });
});
