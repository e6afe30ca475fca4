import { describe, expect, it } from 'vitest';
import type { Dialect } from '#engine/scrape/names/families';
import { reportJson } from '#diagnosis/metrics/output/reportJson';
import type { Scrape } from '#engine/scrape/model';
import { metricsReport, type MetricsReportOptions } from '#diagnosis/metrics/report';
import { SORTS } from '#diagnosis/metrics/sorts';
import { printReport } from '#protocol/reportLayout/printReport';
import { describeMetrics } from '#diagnosis/metrics/output/describeMetrics';
import { DEPLOYMENTS, PODS, read, textOf, type Resource } from '../../engine/scrape/texts';

const OPTIONS: MetricsReportOptions = {
  sort: 'fetched',
  byServer: false,
  top: undefined,
  seconds: undefined,
};

const report = (scrapes: readonly Scrape[], options: Partial<MetricsReportOptions> = {}) =>
  metricsReport(scrapes, [], { ...OPTIONS, ...options });

const reportText = (found: ReturnType<typeof report>): string =>
  printReport(describeMetrics(found, { isVerbose: true }));
const DIALECTS: readonly Dialect[] = ['resource', 'group', 'storage'];

it.each([
  ['', 'Events have no watch cache'],
  ['events.k8s.io', 'Events have no watch cache'],
  ['birds.example', 'Find out why these lists bypass the watch cache'],
])('knows whether the events of the group "%s" have a watch cache', (group, advice) => {
  const { etcd } = report([read(textOf('group', [{ ...PODS, group, resource: 'events' }]))]);
  expect(etcd[0]?.words.advice[0]).toContain(advice);
});

describe('the three label formats', () => {
  it.each(DIALECTS)('%s gives the same rows', (dialect) => {
    const { etcd, cache, servers } = report([read(textOf(dialect, [DEPLOYMENTS, PODS]))]);
    expect(servers.map((server) => server.dialect)).toEqual([dialect]);
    expect(etcd).toMatchObject([
      {
        resource: 'pods',
        lists: 20,
        fetched: 254_000,
        evaluated: 198_020,
        returned: 2000,
        requests: 140,
        requestSeconds: 7.5,
        verdict: 'spiral',
      },
      { resource: 'deployments.apps', lists: 4, requests: 4, verdict: 'fine' },
    ]);
    expect(cache).toEqual([]);
  });

  it('accept apiserver_etcd_request_duration_seconds as an alias', () => {
    const text = textOf('group', [PODS]).replaceAll('etcd_request_d', 'apiserver_etcd_request_d');
    expect(report([read(text)]).etcd).toMatchObject([{ requests: 140, requestSeconds: 7.5 }]);
  });

  it('count only list requests, not gets, writes or counts', () => {
    const more = ['get', 'create', 'listWithCount', 'listOnlyKeys', 'getCurrentResourceVersion']
      .map((op) => `etcd_requests_total{operation="${op}",group="",resource="pods"} 1000`)
      .concat('etcd_requests_total{operation="list",group="",resource="pods"} 100')
      .concat('etcd_requests_total{operation="listStream",group="",resource="pods"} 40')
      .concat('etcd_request_errors_total{operation="listStream",group="",resource="pods"} 7');
    const { etcd } = report([read(textOf('storage', [PODS], more.join('\n')))]);
    expect(etcd).toMatchObject([{ requests: 140, failedRequests: 7 }]);
    expect(etcd[0]?.words.meaning).toContain('5.0 % of the requests failed');
  });

  it('report streamed lists', () => {
    const timed = (streamed: boolean, count: number) =>
      `apiserver_storage_list_duration_seconds_count{streamed="${streamed}",group="",resource="pods"} ${count}`;
    const text = textOf('storage', [PODS], [timed(true, 5), timed(false, 15)].join('\n'));
    expect(report([read(text)]).etcd).toMatchObject([{ streamed: 5, timedLists: 20 }]);
    expect(reportText(report([read(text)]))).toMatch(/STREAMED.*\n.* 25 % /);
  });
});

describe('the watch cache', () => {
  const served = [
    ...['total', 'fetched_objects_total', 'returned_objects_total', 'evaluated_objects_total'].map(
      (name, i) =>
        `apiserver_storage_list_${name}{group="",resource="pods",storage="watchcache",index=""} ${[8, 80_000, 8, 0][i] ?? 0}`,
    ),
    'apiserver_cache_list_total{group="",resource="pods",index=""} 8',
    'apiserver_cache_list_fetched_objects_total{group="",resource="pods",index=""} 80000',
    'apiserver_cache_list_returned_objects_total{group="",resource="pods"} 8',
  ];

  it('is never blamed on etcd, and 1.37 is not counted twice', () => {
    const { etcd, cache } = report([read(textOf('storage', [DEPLOYMENTS], served.join('\n')))]);
    expect(etcd.map(({ resource }) => resource)).toEqual(['deployments.apps']);
    expect(cache).toMatchObject([
      { resource: 'pods', lists: 8, fetched: 80_000, returned: 8, indexed: 0, verdict: 'filtered' },
    ]);
    expect(cache[0]?.words.meaning).toContain('but nothing in etcd');
  });

  it('is read from its old metric names on older servers', () => {
    const old = [
      'apiserver_cache_list_total{resource_prefix="/pods",index=""} 3',
      'apiserver_cache_list_total{resource_prefix="/pods",index="f:spec.nodeName"} 9',
      'apiserver_cache_list_fetched_objects_total{resource_prefix="/pods",index=""} 30',
      'apiserver_cache_list_returned_objects_total{resource_prefix="/pods"} 30',
      'apiserver_watch_cache_consistent_read_total{resource="/pods",success="true",fallback="false"} 90',
      'apiserver_watch_cache_consistent_read_total{resource="/pods",success="true",fallback="true"} 8',
      'apiserver_watch_cache_consistent_read_total{resource="/pods",success="false",fallback="true"} 2',
    ];
    const { cache } = report([read(textOf('resource', [PODS], old.join('\n')))]);
    expect(cache).toMatchObject([
      {
        resource: '/pods',
        lists: 12,
        indexed: 9,
        consistent: 100,
        fellBack: 10,
        failed: 2,
        verdict: 'fallbacks',
      },
    ]);
    expect(cache[0]?.words.meaning).toContain('10 % of the consistent reads (10 of 100)');
  });
});

describe('consistent reads from the watch cache', () => {
  const read30 = (labels: string): string =>
    `apiserver_watch_cache_consistent_read_total{${labels},success="true",fallback="false"} 30`;
  const reads = {
    resource: [read30('resource="/pods"'), read30('resource="/deployments"')],
    group: [read30('group="",resource="pods"'), read30('group="apps",resource="deployments"')],
    storage: [read30('group="",resource="pods"'), read30('group="apps",resource="deployments"')],
  };

  it.each([
    ['resource', 30],
    ['group', 30],
    ['storage', 0],
  ] as const)('do not hide a spiral in the %s format', (dialect, counted) => {
    const pods = { ...PODS, lists: 10 + counted, requests: 40 };
    const idle = { fetched: 0, evaluated: 0, returned: 0, requests: 0 };
    const deployments = { ...DEPLOYMENTS, ...idle, lists: counted };
    const text = textOf(dialect, [pods, deployments], reads[dialect].join('\n'));
    expect(report([read(text)]).etcd).toMatchObject([{ lists: 10, verdict: 'spiral' }]);
  });

  it('are not mixed up between a built-in and a custom resource with the same plural', () => {
    const services = { ...PODS, group: 'serving.knative.dev', resource: 'services', lists: 40 };
    const custom = read30('resource="/serving.knative.dev/services"');
    const text = textOf(
      'resource',
      [services],
      `${read30('resource="/services/specs"')}\n${custom}`,
    );
    expect(report([read(text)]).etcd).toMatchObject([{ lists: 10 }]);
  });

  it('are not subtracted when they exceed the list count', () => {
    const text = textOf('group', [PODS], reads.group.join('\n'));
    expect(report([read(text)]).etcd).toMatchObject([{ lists: 20 }]);
  });
});

describe('verdicts', () => {
  const verdictOf = (of: Partial<Resource>, drop = /^$/) => {
    const text = textOf('storage', [{ ...PODS, ...of }]);
    const kept = text.split('\n').filter((line) => !drop.test(line));
    const [row] = report([read(kept.join('\n'))]).etcd;
    return [row?.verdict, row?.words.meaning];
  };

  it.each([
    [
      {},
      'spiral',
      '127 objects fetched for each one returned (254,000 fetched, 198,020 tested, 2,000',
    ],
    [{ requests: 20 }, 'scan', 'but in 1.0 requests per list'],
    [{ returned: 0 }, 'spiral', '254,000 objects were fetched, 198,020 tested, and none returned'],
    [{ fetched: 999 }, 'little', 'Only 999 objects were fetched'],
    [{ fetched: 8000, evaluated: 2000 }, 'overread', '4.0 objects fetched for each one tested'],
    [{ fetched: 2100, evaluated: 2000 }, 'fine', '1.1 objects fetched for each one returned'],
  ])('judge a row with %j', (of, verdict, words) => {
    const [is, meaning] = verdictOf(of);
    expect(is).toBe(verdict);
    expect(meaning).toContain(words);
  });

  it('say which counters are missing', () => {
    expect(verdictOf({}, /returned/)).toEqual(['unknown', expect.stringContaining('has no count')]);
    expect(verdictOf({}, /storage_list/)).toEqual([
      'unknown',
      expect.stringContaining('but no lists'),
    ]);
    expect(verdictOf({}, /etcd_request/)).toEqual([
      'scan',
      expect.stringContaining('may be a spiral'),
    ]);
  });

  it('say that events have no watch cache', () => {
    const [row] = report([read(textOf('group', [{ ...PODS, resource: 'events' }]))]).etcd;
    expect(row?.words.advice[0]).toContain('Events have no watch cache');
  });
});

describe('cost', () => {
  /** A real server's counters for 8 lists of 250 ConfigMaps of 1 MB, among many small lists. */
  const CONFIG_MAPS: Resource = {
    group: '',
    resource: 'configmaps',
    lists: 8,
    requests: 8,
    seconds: 5.7,
    fetched: 2000,
    evaluated: 2000,
    returned: 2000,
  };
  const OTHERS: Resource = { ...DEPLOYMENTS, lists: 400, requests: 400, seconds: 2.9 };
  const sizes = [
    'apiserver_resource_objects{group="",resource="configmaps"} 250',
    'apiserver_resource_objects{group="apps",resource="deployments"} 10',
    'apiserver_resource_objects{group="",resource="events"} 90',
    'apiserver_resource_size_estimate_bytes{group="",resource="configmaps"} 250000000',
    'apiserver_resource_size_estimate_bytes{group="apps",resource="deployments"} 20000',
    'apiserver_resource_size_estimate_bytes{group="",resource="events"} -1',
  ].join('\n');

  it('marks a few large lists as expensive, and keeps their verdict', () => {
    const found = report([read(textOf('group', [OTHERS, CONFIG_MAPS], sizes))], { sort: 'time' });
    expect(found.etcd).toMatchObject([
      {
        resource: 'configmaps',
        verdict: 'fine',
        fetchedBytes: 2e9,
        costs: { time: { rank: 1 }, bytes: { rank: 1 }, isExpensive: true },
      },
      { resource: 'deployments.apps', verdict: 'fine', fetchedBytes: 8e6 },
    ]);
    const text = reportText(found);
    expect(text).toMatch(/^configmaps .* 5.7 s +66 % +~2.0 GB +expensive$/m);
    expect(text.replace(/\s+/g, ' ')).toContain(
      '→ Expensive: these lists take a large part of the time or bytes of all lists in etcd.',
    );
    const [row] = (JSON.parse(reportJson(found)) as { etcd: object[] }).etcd;
    expect(row).toMatchObject({
      verdict: 'fine',
      expensive: true,
      fetchedBytes: 2e9,
      timeRank: 1,
      bytesRank: 1,
      timeShare: expect.closeTo(0.663, 3) as number,
    });
  });

  it('marks a row with few objects as expensive too', () => {
    const few = { ...CONFIG_MAPS, fetched: 800, evaluated: 800, returned: 800 };
    const found = report([read(textOf('group', [OTHERS, few]))]);
    expect(found.etcd.at(-1)).toMatchObject({ verdict: 'little', costs: { isExpensive: true } });
    expect(reportText(found)).toMatch(/^configmaps .* 66 % +expensive$/m);
  });

  it('has no bytes without sizes, and is not expensive on an idle server', () => {
    const { etcd } = report([read(textOf('resource', [{ ...CONFIG_MAPS, seconds: 0.3 }]))]);
    expect(etcd).toMatchObject([
      { fetchedBytes: undefined, costs: { bytes: { rank: undefined }, isExpensive: false } },
    ]);
  });

  it('uses the increase between two scrapes, with the sizes of the newer one', () => {
    const older = read(textOf('group', [CONFIG_MAPS], sizes));
    const newer = read(textOf('group', [{ ...CONFIG_MAPS, fetched: 2250 }], sizes));
    const { etcd } = metricsReport([newer], [older], OPTIONS);
    expect(etcd).toMatchObject([{ fetched: 250, fetchedBytes: 250e6 }]);
  });
});

describe('rows', () => {
  const rows: readonly Resource[] = [
    { ...PODS, resource: 'a', fetched: 50_000, returned: 10, requests: 30, seconds: 9 },
    {
      ...PODS,
      resource: 'b',
      fetched: 60_000,
      returned: 6000,
      evaluated: 60_000,
      requests: 50,
      seconds: 1,
    },
    { ...PODS, resource: 'c', fetched: 20, returned: 0, requests: 40, seconds: 3 },
    { ...PODS, resource: 'd', fetched: 70_000, returned: 0, requests: 20, seconds: 2 },
  ];
  const order = (options: Partial<MetricsReportOptions>) =>
    report([read(textOf('group', rows))], options)
      .etcd.map(({ resource }) => resource)
      .join('');

  it('sort by each key, with tiny counts last when sorting by ratio', () => {
    expect(SORTS.map((sort) => order({ sort }))).toEqual(['dabc', 'dabc', 'bcad', 'acdb', 'dbac']);
  });

  it('are limited to the top n, and the rest is counted', () => {
    const cut = report([read(textOf('group', rows))], { top: 3 });
    expect([cut.etcd.length, cut.left]).toEqual([3, { etcd: 1, cache: 0 }]);
    expect(reportText(cut)).toContain('1 more row');
  });

  it('of an unused cache are neither shown nor counted', () => {
    const lists = (resource: string, count: number): string =>
      `apiserver_storage_list_total{group="",resource="${resource}",storage="watchcache",index=""} ${count}\n`;
    const text = lists('pods', 5) + lists('nodes', 4) + lists('secrets', 0) + lists('jobs', 0);
    const cut = report([read(text)], { top: 1 });
    expect(cut.cache.map(({ resource }) => resource)).toEqual(['pods']);
    expect(cut.left).toEqual({ etcd: 0, cache: 1 });
  });

  it('of several servers are added up, or shown per server', () => {
    const scrapes = [read(textOf('storage', [PODS]), 'a'), read(textOf('storage', [PODS]), 'b')];
    expect(report(scrapes).etcd).toMatchObject([{ server: '', lists: 40, fetched: 508_000 }]);
    expect(report(scrapes, { byServer: true }).etcd).toMatchObject([
      { server: 'a', lists: 20 },
      { server: 'b', lists: 20 },
    ]);
  });

  it('of a server that appears twice count once', () => {
    const started = (lists: number) =>
      read(
        textOf('storage', [{ ...PODS, lists }], 'process_start_time_seconds 1.7e9'),
        `at ${lists}`,
      );
    for (const scrapes of [
      [started(20), started(25)],
      [started(25), started(20)],
    ]) {
      const { etcd, notes } = report(scrapes);
      expect(etcd).toMatchObject([{ lists: 25 }]);
      expect(notes).toEqual([expect.stringContaining('only the later one is used: at 25')]);
    }
  });
});

describe('values from a scrape', () => {
  it('are cleaned before they are printed', () => {
    const text = textOf('group', [{ ...PODS, resource: '\x1b[2Jpods' }]);
    const shown = reportText(report([read(text)]));
    expect(shown).toContain('\\x1b[2Jpods');
    expect(shown).not.toContain('\x1b');
  });

  it('are written as JSON, with null for a missing number', () => {
    const text = textOf('group', [{ ...PODS, returned: 0 }]);
    const document = JSON.parse(reportJson(report([read(text)]))) as Record<string, unknown>;
    expect(document).toMatchObject({
      span: 'total',
      seconds: null,
      samples: { kept: 6, others: 3 },
      etcd: [
        { resource: 'pods', fetchedPerReturned: null, requestsPerList: 7, streamedLists: null },
      ],
      watchCache: [],
    });
  });
});
