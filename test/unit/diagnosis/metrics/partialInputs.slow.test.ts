import { describe, expect, it } from 'vitest';
import { STORAGE_ROLES } from '#engine/scrape/names/storageRoles';
import { ScrapeReader } from '#engine/scrape/read/scrapeReader';
import { serverUsage } from '#engine/scrape/storage/serverUsage';
import { describeMetrics } from '#diagnosis/metrics/output/describeMetrics';
import { metricsReport } from '#diagnosis/metrics/report';
import { serverReport } from '#diagnosis/usage/serverReport';
import { judgeServer } from '#diagnosis/usage/serverVerdict';
import { expectShortCards } from '../shortCards';
import { read } from '../../engine/scrape/texts';

const options = { sort: undefined, byServer: false, top: undefined, seconds: undefined };
const metrics = (text: string, older?: string) =>
  describeMetrics(metricsReport([read(text)], older ? [read(older)] : [], options));

function usage(text: string) {
  const reader = new ScrapeReader('a.txt', STORAGE_ROLES);
  reader.push(text);
  const scrape = reader.end();
  expect(scrape.faults).toEqual([]);
  return serverReport(serverUsage(scrape), { top: undefined, now: 0 });
}

describe('the result of a Prometheus query', () => {
  const labels = (code: number) => ({ verb: 'GET', resource: 'nodes', code: `${code}` });
  const series = (code: number) => `{code="${code}", resource="nodes", verb="GET"}`;
  const quoted = (code: number) => `"${series(code).replaceAll('"', '""')}"`;
  const json = (result: object[]) => JSON.stringify({ status: 'success', data: { result } });

  it.each([
    ['whole counts', 'Value', '800'],
    ['a fraction', 'Value', '800.4'],
    ['rates', 'rps', '800'],
  ])("has the input's own figures in the health line: %s", (_, column, served) => {
    const rows = [`200,${served}`, '500,500', '429,400', '403,300'].map(
      (row) => `GET,nodes,${row}`,
    );
    const { health } = metrics(`verb,resource,code,${column}\n${rows.join('\n')}\n`);
    expect(health?.slice(1).map(({ text }) => text)).toEqual([
      '500 requests failed (25 %)',
      '400 requests throttled (20 %)',
      '300 requests denied with 401 or 403 (15 %)',
    ]);
  });

  it.each([
    [
      'JSON',
      json([
        { metric: labels(200), value: [1, '700.2'] },
        { metric: labels(429), value: [1, '300.1'] },
      ]),
    ],
    [
      'a range',
      json([
        {
          metric: labels(200),
          values: [
            [1, '600.2'],
            [2, '800.2'],
          ],
        },
        { metric: labels(429), values: [[2, '600.2']] },
      ]),
    ],
    ['promtool', `${series(200)} => 700.2 @[1]\n${series(429)} => 300.1 @[1]\n`],
    [
      "promtool's range",
      `${series(200)} =>\n600.2 @[1]\n800.2 @[2]\n${series(429)} =>\n600.2 @[2]\n`,
    ],
    ["Prometheus' page", `${series(200)}\t700.2\n${series(429)}\t300.1\n`],
    ['a table', 'Time,code,resource,verb,Value #A\n1,200,nodes,GET,700.2\n1,429,nodes,GET,300.1\n'],
    [
      'a table with semicolons',
      'Title\nCode;Resource;Verb;rps\r\n200;nodes;get;700,2\r\n429;nodes;get;300,1\r\n',
    ],
    [
      'tabs, units and a total',
      'verb\tgroup\tresource\tcode\tValue\nGET\t\tnodes\t200\t0.7002 K\nGET\t\tnodes\t429\t300.1 req/s\nTotal\t\t\t\t1000.3\n',
    ],
    ["Grafana's series", `"Time",${quoted(200)},${quoted(429)}\n1,600.2,\n2,800.2,600.2\n`],
  ])('gives the requests and the errors: %s', (_, text) => {
    const { findings, tables, blindSpots } = metrics(text);
    expectShortCards(findings);
    expect(findings[0]?.figures).toEqual([
      `1,000 gets of nodes${/rps|req\/s/.test(text) ? ' a second' : ''}`,
      '300 get 429',
    ]);
    expect(tables[0].rows[0]?.cells.map((cell) => cell.text).join(' ')).toBe(
      'nodes 0 1,000 0 0 300 – –',
    );
    expect(blindSpots?.[0]).toMatch(/taken as rate\(.*apiserver_request_total/);
  });

  it.each([
    [
      '{verb="LIST",resource="pods"} 12\n',
      /12 lists of pods\. .*unknown time.*lacks the label code/,
    ],
    [
      '{verb="PUT",resource="leases",code="200"} 900000.4\n',
      /900,000 writes of leases\. .*unknown time/,
    ],
    ['{verb="WATCH",resource="secrets"} 90000\n', /^Most open watches are of secrets: 90,000/],
    [
      'apiserver_longrunning_requests{verb="WATCH",resource="secrets"} 70\n',
      /^Most open watches are of secrets: 70/,
    ],
    [
      'apiserver_request_total{verb="GET",resource="nodes",code="200"} 70\n',
      /^Clients send most: 70 gets of nodes\./,
    ],
  ])('says what dominates, and gives no all-clear: %s', (text, answer) => {
    const report = metricsReport([read(text)], [], options);
    expect(report.verdict.headline).toMatch(answer);
    expect(report.status).toBe('unknown');
  });

  it.each([
    ['{le="0.5",verb="GET"} 3\n', /a bucket or a quantile/],
    ['verb,a,b\nGET,1,2\n', /exactly one column of values/],
    ['verb,Value\nGET,1.2 ms\n', /not a plain number/],
    ['{resource="pods"} 3\n', /unclear what it counts/],
    ['resource;Value\npods;3\n', /unclear what it counts: for stored objects/],
    ['{verb="GET"} NaN\n', /value NaN is no count/],
    ['verb,Value\nGET,NaN\n', /not a plain number/],
    ['__name__,verb,Value\na_total,GET,1\n', /only from JSON or text/],
    ['Time,GET pods\n1,2\n', /legend/],
    ['verb,Value\nGET,35,2\n', /more cells than the header/],
    ['verb,Value #A,Value #B\nGET,1,2\n', /exactly one column of values/],
  ])('skips a value that it could misread: %s', (text, why) => {
    const { faults, servers } = read(text);
    expect(faults[0]?.why).toMatch(why);
    expect(servers).toEqual([]);
  });

  const table = (name: string, ...values: string[]) =>
    `verb;resource;code;${name}\n${values.map((value, i) => `LIST;r${i};200;${value}\n`).join('')}`;
  const report = (text: string) => metricsReport([read(text)], [], options);

  it.each([
    ['Value', ['3.120,5', '7'], [3120.5, 7]],
    ['Value', ['1.234', '0,5'], [1234, 0.5]],
    ['Value', ['1.234', '0.5'], [1.234, 0.5]],
    ['Value', ['0.5', '1,234'], [0.5, 1234]],
    ['Value', ['3\u202f120', '1.2K'], [3120, 1200]],
    ['Value', ['0.002'], [0.002]],
    ['count', ['1.234', '7'], [1234, 7]],
  ])('reads the column %s with %j', (name, cells, values) => {
    expect(report(table(name, ...cells)).requestRows.map(({ lists }) => lists)).toEqual(
      values.map((value) => expect.closeTo(value, 6) as number),
    );
  });

  it('takes 1.234 as a fraction if commas separate the cells', () => {
    const { requestRows } = report(table('Value', '1.234', '7').replaceAll(';', ','));
    expect(requestRows[0]?.lists).toBeCloseTo(1.234, 6);
  });

  it.each([429, 500, 503])('points to the audit log if lists of pods get %i', (code) => {
    const { findings } = report(`verb,resource,code,Value\nLIST,pods,${code},50.5\n`).verdict;
    expect(findings[0]?.nextStep).toMatch(/^Find the client and the reason in the audit log/);
    expect(JSON.stringify(findings)).not.toContain('the server that answers');
  });

  it.each(['1.234', '1,234'])('is refused if no other value shows what %s means', (cell) => {
    expect(() => read(table('Value', cell, '7'))).toThrow(`whether "${cell}" has a fraction`);
  });

  it.each([
    ['Value', '950.5', false],
    ['increase', '950.5', false],
    ['rate per minute', '950.5', false],
    ['rate', '950', true],
    ['Value', '950 req/s', true],
  ])('accuses nobody, and has a unit only if %s or %s does', (name, cell, isRate) => {
    const { status, verdict } = report(table(name, cell));
    expect([status, verdict.findings]).toEqual(['unknown', []]);
    expect(verdict.headline.includes('a second')).toBe(isRate);
  });

  it('accuses no requests for the errors of others', () => {
    const text =
      'verb,resource,code,Value\nPUT,leases,200,400.5\nLIST,pods,200,200\nPOST,pods,500,90.5\n';
    expect(report(text).verdict.findings.map(({ figures }) => figures)).toEqual([
      ['90.5 writes of pods', '90.5 get 500'],
    ]);
  });

  it('ranks resources by all their requests, and shows unknown failures', () => {
    const { tables } = metrics('verb,resource,Value\nPUT,a,9\nPUT,b,2\nGET,c,5\n');
    expect(tables[0].rows.map(({ cells }) => `${cells[0]?.text} ${cells[5]?.text}`)).toEqual([
      'a –',
      'c –',
      'b –',
    ]);
  });

  it('names a column of numbers that it does not use', () => {
    expect(metrics('verb,Value,p99\nGET,5,0.2\n').notes).toContain(
      'The numbers in "p99" were not used.',
    );
  });

  it('is not added to a scrape', () => {
    expect(() => metrics('{verb="GET"} 2.5\n', '{verb="GET"} 1.5\n')).toThrow(/give it alone/);
  });
});

describe("etcd's own metrics", () => {
  const delays = (name: string, fast: number, slow: number, seconds: number, peer = '') =>
    `${name}_bucket{${peer}le="0.032"} ${fast}
${name}_bucket{${peer}le="0.512"} ${fast + (seconds < 0.512 ? slow : 0)}
${name}_sum{${peer}} ${fast / 1000 + slow * seconds}
${name}_count{${peer}} ${fast + slow}
`;
  const disk = (fast: number, slow: number, seconds = 1) =>
    delays('etcd_disk_wal_fsync_duration_seconds', fast, slow, seconds);
  const peer = (to: string, slow: number) =>
    delays('etcd_network_peer_round_trip_time_seconds', 100, slow, 1, `To="${to}",`);
  const changes = (count: number, hours: number) => `etcd_server_leader_changes_seen_total ${count}
process_start_time_seconds 0
go_memstats_last_gc_time_seconds ${hours * 3600}
`;
  const cards = (text: string, older?: string) =>
    metrics(text, older).findings.map(({ severity, title }) => `${severity}: ${title}`);

  it.each([
    [disk(1000, 5), []],
    [disk(1, 1, 0.04), []],
    [disk(400, 1, 15), []],
    [disk(0, 40, 0.6), ["error: etcd's disk is slow"]],
    [disk(1000, 50, 0.1), ["warning: etcd's disk is slow"]],
    [disk(1000, 50), ["error: etcd's disk is slow"]],
    [peer('a', 0) + peer('b', 9), ["error: etcd's members reach each other slowly"]],
    [changes(6, 1), ['warning: etcd often changes its leader']],
    [changes(6, 100), []],
    ['etcd_server_has_leader 0\n', ['error: etcd has no leader']],
  ])('are judged by its thresholds: %#', (text, expected) => {
    expect(cards(text)).toEqual(expected);
  });

  it('show a recent slow disk between two scrapes, unless etcd has restarted', () => {
    expect(cards(disk(1e6 + 100, 50))).toEqual([]);
    expect(cards(disk(1e6 + 100, 50), disk(1e6, 0))).toEqual(["error: etcd's disk is slow"]);
    expect(metrics(disk(100, 50), disk(1e6, 0)).findings).toMatchObject([
      { when: 'since etcd started' },
      { title: 'A member of etcd restarted between the scrapes' },
    ]);
  });

  /** 200,000 take 2 ms, and the others the given seconds. */
  function histogram(name: string, others: readonly number[] = [], peer = ''): string {
    const bounds = [...Array.from({ length: 14 }, (_, i) => 2 ** i / 1000), Infinity];
    const within = (le: number) =>
      (le < 0.002 ? 0 : 200_000) + others.filter((s) => s <= le).length;
    return [
      ...bounds.map((le) => `_bucket{${peer}le="${le === Infinity ? '+Inf' : le}"} ${within(le)}`),
      `_sum{${peer}} ${others.reduce((all, each) => all + each, 400)}`,
      `_count{${peer}} ${within(Infinity)}`,
    ]
      .map((line) => `${name}${line}\n`)
      .join('');
  }
  const FSYNC = 'etcd_disk_wal_fsync_duration_seconds';
  const many = (seconds: number) => Array<number>(4000).fill(seconds);
  const member = ({
    fsync = [0.2],
    commit = [0.2],
    peer = [0.2],
    leader = 1,
    changed = 1,
    hours = 5,
    size = 1e8,
  } = {}) =>
    [
      histogram(FSYNC, fsync),
      histogram('etcd_disk_backend_commit_duration_seconds', commit),
      histogram('etcd_network_peer_round_trip_time_seconds', [], 'To="a",'),
      histogram('etcd_network_peer_round_trip_time_seconds', peer, 'To="b",'),
      changes(changed, hours),
      `etcd_server_has_leader ${leader}\n`,
      `etcd_mvcc_db_total_size_in_bytes ${size}\netcd_server_quota_backend_bytes 1e9\n`,
    ].join('');

  it('say how few fsyncs they timed, and blame no disk for them', () => {
    const text = `${FSYNC}_bucket{le="0.016"} 1\n${FSYNC}_sum 0.04\n${FSYNC}_count 2\n`;
    const { verdict } = metricsReport([read(text)], [], options);
    expect(verdict.findings).toEqual([]);
    expect(verdict.headline).toContain('enough fsyncs to judge (2 took 20 ms on average)');
  });

  it('are judged by the tail, even from buckets alone', () => {
    const text = histogram(FSYNC, [0.2, 0.2, 0.7, 3]).replace(/^.*(?:_sum|_count|Inf).*\n/gm, '');
    const { findings, tables } = metrics(text);
    expect(findings).toMatchObject([
      {
        title: 'Writes to disk stalled, which can cost etcd its leader',
        figures: ['4 of 200,004 fsyncs took over 128 ms', '1 of 200,004 fsyncs took over 2.0 s'],
      },
    ]);
    expectShortCards(findings);
    expect(tables[0].rows[0]?.cells[2]?.text).toBe('>2.0 s');
  });

  it.each([
    { fsync: [5] },
    { fsync: [20] },
    { fsync: many(0.05) },
    { commit: many(0.1) },
    { peer: many(0.5) },
    { leader: 0 },
    { changed: 40 },
    { size: 0.99e9 },
  ])('give no all-clear if a sick member lacks a series or a metric: %#', (sickness) => {
    const lines = member(sickness).split(/(?<=\n)/);
    const names = lines.map((line) => line.replace(/[{ ].*/s, ''));
    const hidesTrouble = (part: string): boolean => {
      const text = lines.filter((line) => !line.startsWith(part)).join('');
      const { status, verdict } = metricsReport([read(text)], [], options);
      return status === 'healthy' || verdict.headline.includes('Nothing');
    };
    const parts = new Set([...lines, ...names, FSYNC, 'etcd_disk_backend']);
    expect(metricsReport([read(lines.join(''))], [], options).status).toBe('trouble');
    expect([...parts].filter(hidesTrouble)).toEqual([]);
  });

  it.each([
    [member(), 'healthy'],
    [member({ hours: 0.01 }), 'unknown'],
    [disk(1000, 0), 'unknown'],
    [`${changes(1, 5)}etcd_disk_wal_fsync_duration_seconds_count 500\n`, 'unknown'],
  ])('give an all-clear only after the disk was timed for a while: %#', (text, status) => {
    expect(metricsReport([read(text)], [], options).status).toBe(status);
  });
});

describe('usage of what etcd prints', () => {
  const cells =
    'https://a:2379 | 8e9e05c52164694d | 3.6.4 | 3.6.0 | 2.0 GB | 310 MB | 85% | 2.1 GB | true';
  const status = { dbSize: 2e9, dbSizeInUse: 31e7, dbSizeQuota: 2.1e9 };
  it.each([
    ['JSON', JSON.stringify([{ Endpoint: 'https://a:2379', Status: status }])],
    ['a table', `+---+---+\n|  ENDPOINT | ID |\n+---+---+\n| ${cells} |\n+---+---+\n`],
    [
      'a table of etcdctl 3.7',
      `┌───┬───┐\n│ ENDPOINT │ ID │\n├───┼───┤\n│ ${cells.replaceAll('|', '│')} │\n└───┴───┘\n`,
    ],
    ['a line', `${cells.replaceAll(' |', ',')}, \n`],
    [
      'metrics',
      'etcd_mvcc_db_total_size_in_bytes 2e9\netcd_mvcc_db_total_size_in_use_in_bytes 31e7\netcd_server_quota_backend_bytes 2.1e9\n',
    ],
  ])('has the size, the free space and the remedy: %s', (_, text) => {
    const { findings, databases } = usage(text);
    expectShortCards(findings);
    expect(findings).toMatchObject([
      { severity: 'warning', nextStep: 'Save a snapshot, then defragment to shrink the file.' },
    ]);
    expect(databases).toMatchObject([{ sizeBytes: 2e9, inUseBytes: 31e7, quotaBytes: 2.1e9 }]);
  });

  it('gives no all-clear if a series of a full member is missing', () => {
    const lines = Object.entries({ a: 1e8, b: 0.99e9 }).flatMap(([name, size]) => [
      `etcd_mvcc_db_total_size_in_bytes{instance="${name}"} ${size}\n`,
      `etcd_mvcc_db_total_size_in_use_in_bytes{instance="${name}"} ${size}\n`,
      `etcd_server_quota_backend_bytes{instance="${name}"} 1e9\n`,
    ]);
    const statusWithout = (gone: string) => {
      const reader = new ScrapeReader('a.txt', STORAGE_ROLES);
      reader.push(lines.filter((line) => line !== gone).join(''));
      return judgeServer(serverUsage(reader.end())).status;
    };
    expect(lines.map(statusWithout)).not.toContain('healthy');
  });

  it('names the form to use instead of "-w fields"', () => {
    const fields = '"MemberID" : 7\n"DBSize" : 20480\n"Errors" : []\n"Endpoint" : "a:2379"\n\n';
    expect(() => usage(fields)).toThrow(/"-w fields": use "etcdctl endpoint status -w json"/);
  });

  it('lists the alarms first if the input shows none, since disarming clears CORRUPT too', () => {
    const { findings } = usage(
      'etcd_mvcc_db_total_size_in_bytes 2.1e9\netcd_server_quota_backend_bytes 2.1e9\n',
    );
    expect(findings[0]?.advice.at(-1)?.commands).toEqual(['etcdctl alarm list']);
  });

  it('names an alarm, and how to disarm it', () => {
    const { findings } = usage(
      'a:2379, 8e9e, 3.5.16, 2.1 GB, true, false, 2, 4, 4, memberID:1 alarm:NOSPACE \n',
    );
    expect(findings[0]).toMatchObject({ severity: 'error', title: 'etcd is full' });
    expect(findings[0]?.advice.at(-1)?.commands).toEqual(['etcdctl alarm disarm']);
  });

  it.each([
    [`| ${cells} | memberID:1 |\n|   |   | alarm:NOSPACE |\n`, 'etcd is full'],
    [`| ${cells} | etcdserver: no |\n|   |   | leader |\n`, 'etcd has no leader'],
    [
      `\`\`\`json\n{"level":"warn","ts":"1"}\n[{"Endpoint":"a","Status":${JSON.stringify(status)}}]\n\`\`\``,
      'etcd is nearly full',
    ],
  ])('finds the errors in wrapped lines, and the status among other text: %#', (text, title) => {
    expect(usage(text).findings[0]?.title).toContain(title);
  });

  it.each([
    ['9 default\n3 kube-system\n', /by namespace/],
    ['9 pods\n3 secrets\n'.repeat(2), /more than once/],
  ])('refuses keys that it would misread: %s', (text, why) => {
    expect(() => usage(text)).toThrow(why);
  });

  it.each(['5.200', '5 200', '5\u2009200', "5'200", '5.2K'])('reads %s keys', (count) => {
    expect(usage(`${count} pods\n`).tables[0]?.rows[0]?.cells[1]?.value).toBe(5200);
  });

  it('adds up the keys of each resource', () => {
    const { tables } = usage(
      '  900 /registry/pods/a\n  100 pods/b\n 5,000 x.io/things\n   3 minions\n',
    );
    expect(tables[0]?.rows.map((row) => row.cells.map(({ value }) => value))).toEqual([
      ['things.x.io', 5000],
      ['pods', 1000],
      ['nodes', 3],
    ]);
  });

  it.each([
    ['v1.34.1', 2.1e9, 'note', 'limit unknown'],
    ['v1.34.1', 7.9e9, 'warning', "92 % of etcd's suggested maximum of 8 GiB"],
    ['v1.34.1-eks-1', 8e9, 'warning', "93 % of EKS's standard limit of 8 GiB"],
    ['v1.34.1-eks-1', 10e9, undefined, "63 % of EKS's provisioned limit of 16 GB"],
    ['v1.34.1-gke.1', 9e9, undefined, 'limit unknown'],
  ])('rates a database of %s with %d bytes as %s', (version, bytes, severity, fullness) => {
    const { findings, health } = usage(
      `kubernetes_build_info{git_version="${version}"} 1\napiserver_storage_size_bytes ${bytes}\n`,
    );
    expect(findings[0]?.severity).toBe(severity);
    expect(health?.[0]?.text).toContain(fullness);
  });
});

it("explains the API server's own leases among the most written resources", () => {
  const { tables } = usage(`apiserver_storage_objects{resource="pods"} 10
etcd_requests_total{group="",resource="apiServerIPInfo",operation="update"} 900
`);
  expect(tables.at(-1)?.rows[0]?.cells[0]?.text).toBe("apiServerIPInfo (API server's heartbeats)");
});
