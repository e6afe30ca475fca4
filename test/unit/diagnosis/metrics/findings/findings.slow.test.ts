import { describe, expect, it } from 'vitest';
import { explainLine } from '#diagnosis/metrics/explainLine';
import { reportJson } from '#diagnosis/metrics/output/reportJson';
import { printReport } from '#protocol/reportLayout/printReport';
import { describeMetrics } from '#diagnosis/metrics/output/describeMetrics';
import {
  checks,
  DAY,
  fromCache,
  fromEtcd,
  labels,
  reportOn,
  requests,
  server,
  stored,
  type Lines,
} from '../../../engine/scrape/series';

const PODS = labels('pods');
const EVENTS = labels('events');
const kinds = (lines: Lines): string[] =>
  reportOn(lines).verdict.findings.map(({ kind, resource }) => `${kind} ${resource}`);
const text = (lines: Lines): string => printReport(describeMetrics(reportOn(lines)));

/** Lists of all pods from the cache, at 4 kB and 50 µs a pod. */
const fullLists = (lists: number, pods: number, name = 'pods'): Lines => [
  stored(name, pods),
  fromCache(labels(name), { lists, fetched: lists * pods }),
  requests(name, { count: lists, bytes: lists * pods * 4000, seconds: lists * pods * 50e-6 }),
];

describe('lists from the watch cache', () => {
  it('stand out by their bytes and time', () => {
    const { verdict, resources } = reportOn([server('v1.35.0', 600), ...fullLists(200, 2000)]);
    expect(verdict.findings).toMatchObject([
      {
        kind: 'heavy',
        sentence:
          'Lists of Pods took 100 % of request time, in about 10 min since server start: 200 lists of Pods. They sent 1.6 GB in 20.0 s.',
      },
    ]);
    expect(resources).toMatchObject([{ lists: 200, scanned: 400_000, fetched: 0, rejected: 0 }]);
  });

  it('do not stand out when the same total took 30 days', () => {
    expect(kinds([server('v1.35.0', 30 * DAY), ...fullLists(200, 2000)])).toEqual([]);
  });

  it('do not stand out when a few informers start on a large cluster', () => {
    expect(kinds([server('v1.35.0', 300), ...fullLists(4, 80_000)])).toEqual([]);
  });

  it('stand out when they are few but slow', () => {
    const slow = requests('pods', { count: 4, bytes: 1e9, seconds: 200 });
    const scanned = fromCache(PODS, { lists: 4, fetched: 320_000 });
    expect(kinds([server('v1.35.0', 300), stored('pods', 80_000), scanned, slow])).toEqual([
      'heavy pods',
    ]);
  });

  it('are named only for resources with a large share', () => {
    const lines = [...fullLists(2000, 200_000), ...fullLists(2000, 2000, 'secrets')];
    expect(kinds([server('v1.35.0', 3600), ...lines])).toEqual(['heavy pods']);
  });

  it('name paging and selectors as causes of a long scan', () => {
    const scan = fromCache(PODS, { lists: 900, fetched: 9e7, returned: 9000 });
    expect(reportOn([server('v1.35.0', 600), scan]).verdict.findings).toMatchObject([
      { kind: 'cacheScan', sentence: expect.stringMatching(/Selectors.*paging/) as string },
    ]);
  });

  it.each([
    ['resource="nodes"', false],
    ['resource_prefix="/minions"', false],
    [PODS, true],
  ])('get the advice to list one namespace only if they can: %s', (labels, hasNamespace) => {
    const scan = fromCache(labels, { lists: 900, fetched: 9e7, returned: 9000 });
    const read = fromEtcd(labels, { lists: 900, fetched: 9e7, returned: 9000, requests: 900 });
    for (const counters of [scan, read]) {
      const text = JSON.stringify(reportOn([server('v1.35.0', 600), counters]));
      expect(text).toMatch(/Read fewer keys|use a larger limit/);
      expect(/list one namespace/i.test(text)).toBe(hasNamespace);
    }
  });

  it('get one row, although the cache counts under storage prefixes before 1.34', () => {
    const prefixes = {
      nodes: '/minions',
      'jobs.batch': '/jobs',
      'cats.pet.example': '/pet.example/cats',
    };
    const lines = Object.entries(prefixes).flatMap(([name, prefix]) => [
      requests(name, { count: 2 }),
      fromCache(`resource_prefix="${prefix}"`, { lists: 2, fetched: 70 }),
    ]);
    const { resources, cache } = reportOn([
      ...lines,
      requests('nodes.metrics.k8s.io', { count: 1 }),
    ]);
    expect(Object.fromEntries(resources.map((row) => [row.resource, row.scanned]))).toEqual({
      nodes: 70,
      'jobs.batch': 70,
      'cats.pet.example': 70,
      'nodes.metrics.k8s.io': undefined,
    });
    expect(cache.map(({ resource }) => resource)).toContain('/minions');
  });
});

describe('requests', () => {
  it('that were rejected come first, with their priority level, and are not counted as lists', () => {
    const { verdict, resources } = reportOn([
      server('v1.35.0', 600),
      ...fullLists(200, 2000),
      requests('pods', { code: 429, count: 50 }),
      'apiserver_flowcontrol_rejected_requests_total{flow_schema="batch",priority_level="low",reason="queue-full"} 50',
    ]);
    expect(verdict.findings[0]?.sentence).toBe(
      '50 of 250 lists of pods are rejected with 429, in about 10 min since server start.',
    );
    expect(verdict.findings[0]?.advice[0]).toContain('priority level "low"');
    expect(resources[0]).toMatchObject({ lists: 200, rejected: 50 });
  });

  it('do not stand out for a few rejections among millions in 30 days', () => {
    const lines = [requests('pods', { count: 2e6 }), requests('pods', { code: 429, count: 40 })];
    expect(kinds([server('v1.35.0', 30 * DAY), ...lines])).toEqual([]);
  });

  it('to watch or get add nothing to the bytes and time of lists', () => {
    const others = ['WATCH', 'GET'].map((verb) =>
      requests('pods', { verb, count: 9, bytes: 1e12, seconds: 1e6 }),
    );
    const { resources } = reportOn([
      requests('pods', { count: 1, bytes: 500, seconds: 2 }),
      ...others,
    ]);
    expect(resources).toMatchObject([{ lists: 1, bytesSent: 500, seconds: 2 }]);
  });
});

describe('watches', () => {
  const watching = (secondsEach: number, returned: number): Lines => [
    server('v1.35.0', 600),
    stored('events', 25_000),
    fromEtcd(EVENTS, { lists: 5, fetched: 500, returned, requests: 5 + 40 * 3 }),
    requests('events.events.k8s.io', { verb: 'WATCH', count: 40, seconds: 40 * secondsEach }),
  ];

  it('of events are found by the etcd requests that no list explains', () => {
    expect(reportOn(watching(400, 500)).verdict.findings[0]?.sentence).toMatch(
      / 40 watches of events began by reading all 25,000 objects from etcd: about 1,000,000 keys/,
    );
  });

  it('are an upper bound where selectors may have caused those requests', () => {
    expect(reportOn(watching(2, 400)).verdict.findings[0]?.sentence).toMatch(/ Up to 40 watches/);
  });

  it("that last as long as an informer's are not blamed for such requests", () => {
    expect(kinds(watching(400, 400))).toEqual([]);
  });

  it('stand out by their initial events only if these repeat the resource', () => {
    const lines = (events: number): Lines => [
      server('v1.35.0', 600),
      stored('pods', 50_000),
      `apiserver_init_events_total{${PODS}} ${events}`,
    ];
    expect([kinds(lines(150_000)), kinds(lines(5e6))]).toEqual([[], ['initialEvents pods']]);
  });
});

describe('the bytes of initial events', () => {
  const WIDGETS = 'group="example.com",resource="widgets"';
  /** 300 objects, and events of 30 kB, in 150 s. */
  const watched = (initial: number, sent: number, seconds: number, by = WIDGETS): Lines => [
    server('v1.34.3', 150),
    `apiserver_resource_objects{${WIDGETS}} 300`,
    `apiserver_init_events_total{${WIDGETS}} ${initial}`,
    `apiserver_watch_events_sizes_count{${by},version="v1"} ${sent}`,
    `apiserver_watch_events_sizes_sum{${by},version="v1"} ${sent * 30_000}`,
    `apiserver_request_total{${WIDGETS},verb="WATCH",code="200"} 25`,
    `apiserver_request_duration_seconds_count{${WIDGETS},verb="WATCH"} 25`,
    `apiserver_request_duration_seconds_sum{${WIDGETS},verb="WATCH"} ${25 * seconds}`,
    requests('pods', { count: 2, bytes: 2e6, seconds: 0.1 }),
  ];

  it.each([WIDGETS, 'group="example.com",kind="Widget"'])(
    'reveal a loop when labelled %s',
    (by) => {
      const lines = watched(7500, 8000, 1, by);
      expect(kinds(lines)).toEqual(['initialEvents widgets.example.com']);
      expect(reportOn(lines).resources[0]).toMatchObject({ bytesSent: 0, initialBytes: 225e6 });
      expect(text(lines)).toContain('(about 225.0 MB');
      expect(text(lines)).toMatch(/^widgets\S+ +0 +~225\.0 MB/m);
    },
  );

  it('leave out changes', () => {
    const lines = watched(300, 900_000, 1);
    expect(kinds(lines)).toEqual([]);
    expect(reportOn(lines).resources[0]).toMatchObject({ initialEvents: 300, initialBytes: 9e6 });
  });

  it('do not blame informers that resume', () => {
    expect(kinds(watched(7500, 900_000, 450))).toEqual([]);
  });

  it('are at most what watches sent', () => {
    expect(reportOn(watched(7500, 100, 1)).resources[0]?.initialBytes).toBe(3e6);
  });

  it('are unknown, not 0, without the sizes of that resource', () => {
    const lines = watched(75_000, 75_000, 1, 'group="example.com",kind="Other"');
    expect(text(lines)).toContain('(size unknown)');
    expect(text(lines)).toMatch(/^widgets\S+ +0 +– /m);
  });

  it.each([
    ['Endpoints', 'endpoints'],
    ['Ingress', 'ingresses'],
    ['NetworkPolicy', 'networkpolicies'],
    ['Gateway', 'gateways'],
  ])('of the kind %s belong to %s', (kind, resource) => {
    const { resources } = reportOn([
      `apiserver_init_events_total{resource="${resource}"} 5`,
      `apiserver_watch_events_sizes_count{group="",kind="${kind}"} 10`,
      `apiserver_watch_events_sizes_sum{group="",kind="${kind}"} 1000`,
    ]);
    expect(resources).toMatchObject([{ resource, initialBytes: 500 }]);
  });
});

it('treats counters missing from a filtered scrape as unknown', () => {
  const read = { lists: 2, fetched: 50 };
  const rows = [fromEtcd(PODS, read), fromCache(PODS, read)].map(
    (lines) => reportOn([lines]).resources[0],
  );
  expect(rows).toMatchObject([
    { fetched: 50, scanned: undefined },
    { fetched: undefined, scanned: 50 },
  ]);
});

describe("the server's cache checks", () => {
  /** 100 checks of 25,000 pods in 3 pages, and 390 size estimates. */
  const checked = (
    now: number,
    client = { lists: 0, fetched: 0, returned: 0, requests: 0 },
  ): Lines => [
    server('v1.34.3', 37_500),
    stored('pods', now),
    checks('pods', 100),
    fromCache(PODS, { lists: 100, fetched: 2.5e6 }),
    requests('pods', { count: client.lists }),
    fromEtcd(PODS, {
      lists: 690 + client.lists,
      fetched: 2.5e6 + client.fetched,
      returned: 2.5e6 + client.returned,
      requests: 300 + client.requests,
    }),
  ];

  it.each([25_000, 19_000, 31_000])('blame no client, with %i pods stored now', (now) => {
    const { verdict, resources, etcd } = reportOn(checked(now));
    expect([verdict.findings, resources]).toEqual([[], []]);
    expect(etcd).toMatchObject([{ verdict: 'fine', words: { advice: [] } }]);
  });

  it('do not hide a spiral, and stay in the released JSON fields', () => {
    const spiral = { lists: 30, fetched: 600_000, returned: 900, requests: 240 };
    expect(JSON.parse(reportJson(reportOn(checked(25_000, spiral))))).toMatchObject({
      verdict: { findings: [{ kind: 'spiral', resource: 'pods' }] },
      resources: [{ fetched: 600_000, fetchedIsEstimate: true, scanned: 0 }],
      etcd: [{ lists: 720, fetched: 3_100_000, cacheChecks: 100, clients: spiral }],
    });
  });

  it('are a finding when they fail', () => {
    expect(kinds([checks('pods', 2, 'failure')])).toEqual(['damaged pods']);
  });

  it('are left out of the hover', () => {
    const lines = checked(25_000).flat();
    const index = lines.findIndex((line) => line.startsWith('apiserver_storage_list_fetched'));
    expect(explainLine(lines, index)?.words?.meaning).toContain("No client's list read etcd");
  });
});

it.each([
  ['v1.30.5', 'every list without a resourceVersion reads etcd'],
  ['v1.32.1', 'every page after the first reads etcd'],
  ['v1.33.1', 'every list with a limit reads etcd'],
  ['v1.35.0', 'serves ordinary lists from its watch cache'],
])('advice for lists from etcd fits %s', (version, advice) => {
  const lists = fromEtcd(PODS, { lists: 500, fetched: 1e6 });
  const { findings } = reportOn([server(version, 600), stored('pods', 2000), lists]).verdict;
  expect(findings[0]?.advice[0]).toContain(advice);
});

it('says that a scrape covers one of several servers', () => {
  const leases = (count: number): Lines => [
    fromEtcd(labels('apiServerIPInfo'), { lists: 60, fetched: 60 * count }),
  ];
  expect(reportOn(leases(3)).blindSpots[0]).toContain('cover one of 3 API servers');
  expect(reportOn(leases(1)).blindSpots.join()).not.toContain('cover one');
  expect(reportOn(leases(1), { isBalanced: true }).blindSpots[0]).toContain('one of several');
});

describe('the default text', () => {
  it('says what was checked on a quiet cluster, and what was not', () => {
    const gets = requests('pods', { verb: 'GET', count: 2, seconds: 0.004 });
    const report = reportOn([server('v1.35.0', 3 * DAY), ...fullLists(3, 100), gets]);
    expect(describeMetrics(report).verdict).toEqual([
      expect.stringMatching(
        /^In 5 requests, answers are fast.* Lists of Pods took 79 % .* do not name the client/,
      ),
      '1 API server, read from a.txt (v1.35.0). Counted in about 3 days since server start.',
    ]);
  });

  it('keeps to 100 columns and five findings, with long names and large figures', () => {
    const lines = [1, 2, 3, 4, 5, 6, 7].flatMap((n) =>
      fullLists(9e6, 1e6, `r${n}.${'long.'.repeat(40)}example`),
    );
    const shown = text(lines);
    expect(shown.split('\n').filter((line) => line.length > 100)).toEqual([]);
    expect(shown).toContain('3 more findings (--verbose)');
  });
});

it.each([
  [
    'apiserver_request_total{code="429",resource="pods",verb="LIST"} 7',
    '7 LISTs of pods were answered with 429',
  ],
  [
    'apiserver_response_sizes_sum{resource="pods",verb="LIST"} 2e6',
    'after compression. Total: 2.0 MB',
  ],
  ['apiserver_request_duration_seconds_sum{resource="pods",verb="WATCH"} 9', 'not a cost'],
  ['apiserver_init_events_total{resource="pods"} 12', 'sent 12 events'],
  [checks('pods', 3), '3 checks of the watch cache of pods'],
  [
    'apiserver_flowcontrol_rejected_requests_total{flow_schema="a",reason="time-out"} 4',
    'FlowSchema a',
  ],
])('the hover explains %s', (line, about) => {
  expect(explainLine([line], 0)?.about).toContain(about);
});

it('does not treat missing etcd and cache counters as zero', () => {
  const lines = [stored('pods', 2000), requests('pods', { count: 50 })];
  expect(reportOn(lines).resources).toMatchObject([
    { lists: 50, fetched: undefined, scanned: undefined },
  ]);
  expect(reportOn(lines).blindSpots[0]).toMatch(/not judged: .*reads of etcd and the watch cache/);
});

describe('the advice to list one namespace', () => {
  const inNamespace = (name: string, count: number): string[] =>
    requests(name, { count }).map((line) => line.replace('scope="cluster"', 'scope="namespace"'));
  const wasteful = { lists: 900, fetched: 9e7, returned: 9000 };

  describe.each([
    ['events', fromEtcd(EVENTS, wasteful)],
    ['pods', fromEtcd(PODS, wasteful)],
    ['pods', fromCache(PODS, wasteful)],
  ])('for %s', (name, reads) => {
    it.each([
      [0, 900, false],
      [2, 898, false],
      [800, 100, true],
      [900, 0, true],
    ])('with %i lists of all namespaces and %i of one is given: %s', (all, one, isGiven) => {
      const counts = [requests(name, { count: all }), inNamespace(name, one)];
      const report = reportOn([server('v1.35.0', 600), stored(name, 110_000), reads, ...counts]);
      expect(report.verdict.findings).not.toEqual([]);
      expect(/(?:one|a) namespace/.test(JSON.stringify(report))).toBe(isGiven);
    });
  });
});
