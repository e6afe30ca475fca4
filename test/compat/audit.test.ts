/** Compares `audit` with `contract.ts`. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { reasonById } from '#diagnosis/reasons/findReason';
import { cli } from '#test/processes/cli';
import { event, tarOf, zipOf } from '../unit/diagnosis/audit/log/support';
import * as contract from './contract';
import { expectShape } from './shape';
import {
  compress,
  copySamples,
  csvRows,
  expectCards,
  htmlOf,
  jsonOf,
  once,
  vectorOf,
} from './support';

const { exitCodes, flags } = contract;

const dir = copySamples();

const run = (args: readonly string[], input?: string) =>
  cli.run(args, { cwd: dir, ...(input !== undefined && { input }) });

it('knows every released reason', () => {
  expect(contract.reasons.filter((id) => reasonById(id) === undefined)).toEqual([]);
});

const etcdLine = JSON.stringify({
  ts: '2026-05-04T09:00:04Z',
  msg: 'apply request took too long',
  took: '4s',
  request: 'key:"/registry/events/" range_end:"/registry/events0" ',
});

describe('audit', () => {
  interface Audit {
    readonly from: string;
    readonly to: string;
    readonly groups: readonly { readonly user: string; readonly way: string }[];
  }

  it('groups the reads in plain and gzipped logs, and counts each request once', async () => {
    const files = ['audit.jsonl', compress(dir, 'older-audit.jsonl')];
    const options = ['--keys=pods=2000', '--kubernetes-version=1.30', '-o', 'json'];
    const report = jsonOf(await run(['audit', ...files, ...options])) as Audit;
    expectShape(report, contract.audit);
    expect(report).toMatchObject({ requests: 3, ungrouped: 0 });
    expect([new Date(report.from), new Date(report.to)]).toEqual([
      new Date('2026-05-03T23:00:00Z'),
      new Date('2026-05-04T09:32:00Z'),
    ]);
    expect(report.groups.find(({ user }) => user === 'marta')).toMatchObject({
      agent: 'reporter/v2',
      addresses: ['198.51.100.23'],
      verb: 'list',
      resource: 'pods',
      scope: 'namespace',
      namespaces: ['billing'],
      labelSelector: 'tier=db',
      limit: 50,
      requests: 2,
      way: 'etcdPages',
    });
    expect(report.groups.find(({ user }) => user === '=ravi')?.way).toBe('watchCache');
  });

  it('prints CSV in which no cell is a formula', async () => {
    const rows = csvRows(await run(['audit', 'audit.jsonl', '-o', 'csv']), contract.csv.audit);
    expect(rows.find((row) => row.includes('ravi'))).not.toMatch(/,"?=/);
  });

  it('--anonymize replaces users, addresses and namespaces', async () => {
    const result = await run(['audit', 'audit.jsonl', ...flags.audit]);
    expect(jsonOf(result)).toMatchObject({ requests: 2 });
    expect(result.stdout + result.stderr).not.toMatch(/marta|ravi|198\.51\.100\.23|billing/);
  });

  it.each(['duckdb', 'insights', 'kql', 'athena', 'bigquery'])(
    'prints the counting query for %s',
    async (engine) => {
      const files = engine === 'duckdb' ? ['audit.jsonl'] : [];
      const { code, stdout } = await run([
        'audit',
        `--print-query=${engine}`,
        '--since=1h',
        ...files,
      ]);
      expect([code, stdout]).toEqual([exitCodes.done, expect.stringContaining('userAgent')]);
      expect(stdout).toMatch(/\brequests\b/);
    },
  );

  it.each(Object.entries(contract.queryColumns))(
    'keeps the columns in the query for %s',
    async (engine, columns) => {
      const { code, stdout } = await run(['audit', `--print-query=${engine}`, '--since=1h']);
      expect(code).toBe(exitCodes.done);
      expect(stdout.split(/\W+/)).toEqual(expect.arrayContaining(columns));
    },
  );

  it('finds the minute that stands out in totals alone', async () => {
    const rows = [0, 0, 0, 90, 0, 0, 0].map((failed, i) => `${29_543_040 + i},1,${failed},900\n`);
    const totals = `totalsMinute,totalsLength,totalFailed,totalRequests\n${rows.join('')}`;
    const report = jsonOf(await run(['audit', '-', '-o', 'json'], totals));
    expectShape(report, contract.auditStandouts);
    expect(report).toMatchObject({ standouts: [{ signs: ['failed'] }] });
  });

  it('reads the rows that the query of 0.2.0 returned, with the figures of 0.2.0', async () => {
    expect(jsonOf(await run(['audit', 'counted.csv.gz', '-o', 'json']))).toMatchObject({
      from: '2026-05-04T09:00:00.000Z',
      total: { requests: 250 },
      callers: expect.arrayContaining([
        expect.objectContaining({ program: 'crawler', requests: 100, seconds: 400 }),
        expect.objectContaining({ program: 'deployer', requests: 150, unfinished: 150 }),
      ]) as unknown,
      findings: expect.arrayContaining([
        expect.objectContaining({ kind: 'webhook', program: 'check.example.org' }),
      ]) as unknown,
    });
  });

  it('marks the rows of a counted log', async () => {
    const report = jsonOf(await run(['audit', 'counted.csv.gz', '-o', 'json']));
    expectShape(report, { callers: [{ rows: [{ isCounted: 'boolean' }] }] });
  });

  // The log had 120 lists in four hours, and 180 writes that failed for want of a leader.
  it('reads the rows that the query of 0.3.0 returned, whose totals add no request', async () => {
    const report = jsonOf(await run(['audit', 'counted-with-totals.csv.gz', '-o', 'json']));
    expect(report).toMatchObject({
      total: { requests: 300 },
      findings: [{ reason: 'etcd-no-leader' }],
    });
    expectShape(report, contract.auditStandouts);
  });

  it.each([
    ['0.2.0', 'counted.csv.gz'],
    ['0.3.0', 'counted-with-totals.csv.gz'],
  ])('keeps the columns of %s in the query for DuckDB', async (_, file) => {
    const [header = ''] = String(gunzipSync(readFileSync(join(dir, file)))).split('\n');
    const { stdout } = await run(['audit', '--print-query=duckdb', 'audit.jsonl']);
    const selected = stdout.slice(stdout.lastIndexOf('\nSELECT')).split(/\W+/);
    expect(selected).toEqual(expect.arrayContaining(header.split(',')));
  });

  const labels = { verb: 'list', requestURI: '/api/v1/nodes', userAgent: 'crawler/2.0' };

  it.each([
    ['uniq -c', '   5300 /api/v1/nodes\n'],
    [
      'Elasticsearch',
      JSON.stringify({
        aggregations: { requests: { buckets: [{ key: labels, doc_count: 5300 }] } },
      }),
    ],
    ['Loki', vectorOf(labels, 5300)],
    [
      'GKE',
      'userAgent,methodName,resourceName,requests\ncrawler/2.0,io.k8s.core.v1.nodes.list,core/v1/nodes,5300\n',
    ],
  ])('reads the counts of %s', async (_, input) => {
    expect(jsonOf(await run(['audit', '-', '-o', 'json'], input))).toMatchObject({
      total: { requests: 5300 },
      groups: [{ resource: 'nodes' }],
    });
  });

  it.each([
    ['a count column', 'userAgent,requestURI,count\ncrawler/2.0,/api/v1/pods,7000\n', 7000],
    [
      'a trace',
      'I0504 09:00:04.000000 1 trace.go:236] Trace[1]: "List" url:/api/v1/nodes,user-agent:crawler/2.0,verb:LIST (04-May-2026 09:00:00.000) (total time: 4000ms):\n',
      1,
    ],
    ['a line of etcd', etcdLine, 1],
  ])('reads %s, and gives no all-clear for it', async (_, input, requests) => {
    expect(jsonOf(await run(['audit', '-', '-o', 'json'], input))).toMatchObject({
      total: { requests },
      status: expect.stringMatching(/^(?:trouble|unknown)$/) as string,
    });
  });

  it("keeps advice as a string in the rows of etcd's log", async () => {
    const report = jsonOf(await run(['audit', '-', '-o', 'json'], etcdLine));
    expectShape(report, { groups: [{ advice: 'string' }] });
  });

  it('reads the log of kube-apiserver from standard input', async () => {
    const log = readFileSync(join(dir, 'kube-apiserver.txt'), 'utf8');
    expect(jsonOf(await run(['audit', '-', '-o', 'json'], log))).toMatchObject({
      groups: [{ resource: 'secrets', scope: 'all', requests: 1 }],
    });
  });
});

const time = (seconds: number): string =>
  new Date(Date.UTC(2026, 4, 4, 9, 0, 0, 1000 * seconds)).toISOString();

/** A request of a program that starts that many seconds after 09:00. */
const sent = (program: string, at: number, changes: object = {}) =>
  event(`${program}-${at}`, {
    requestURI: '/api/v1/pods',
    objectRef: undefined,
    user: { username: `${program}-robot` },
    userAgent: `${program}/2.0`,
    requestReceivedTimestamp: time(at),
    stageTimestamp: time(at),
    ...changes,
  });

describe('audit of an incident', () => {
  const body = 'c2VjcmV0IHJlY2lwZQ==';
  const markup = '</script><b id=injected>';
  const events = [
    ...Array.from({ length: 30 }, (_, i) =>
      sent('crawler', 6 * i, { stageTimestamp: time(6 * i + 4) }),
    ),
    sent('deployer', 10, {
      stageTimestamp: time(10.02),
      verb: 'patch',
      requestURI: '/api/v1/namespaces/billing/secrets/ledger',
      requestObject: { data: { key: body } },
    }),
    sent('deployer', 20, {
      requestURI: '/api/v1/services?labelSelector=crew%3Dotter',
      responseStatus: { code: 429 },
    }),
    sent('deployer', 30, {
      requestURI: '/api/v1/nodes',
      stage: 'RequestReceived',
      responseStatus: undefined,
    }),
    sent('visitor', 900, { requestURI: '/api/v1/nodes', user: { username: markup } }),
  ];
  writeFileSync(
    join(dir, 'monday.log'),
    events.map((each) => `${JSON.stringify(each)}\n`).join(''),
  );
  const audit = (...args: string[]) => run(['audit', 'monday.log', ...args]);
  const whole = once(() => audit('-o', 'json'));

  it('names the client in its first finding, and exits with 0', async () => {
    const report = jsonOf(await whole()) as { findings: object[] };
    expectShape(report, contract.audit);
    expectShape(report, contract.auditFindings);
    expectCards(report.findings);
    expect(report).toMatchObject({ status: 'trouble' });
    expect(report.findings[0]).toMatchObject({ kind: 'apiServerLoad', caller: 'crawler' });
  });

  it.each([
    ['get', '/api/v1/namespaces/shop/configmaps/big'],
    ['list', '/api/v1/namespaces/shop/configmaps?fieldSelector=metadata.name%3Dbig'],
  ])('names the object that a client polls with %s', async (verb, requestURI) => {
    const objectRef = { resource: 'configmaps', namespace: 'shop', name: 'big', apiVersion: 'v1' };
    const polls = Array.from({ length: 3000 }, (_, i) =>
      sent('poller', i / 50, { verb, requestURI, objectRef, stageTimestamp: time(i / 50 + 0.03) }),
    );
    const log = polls.map((each) => JSON.stringify(each)).join('\n');
    expect(jsonOf(await run(['audit', '-', '-o', 'json'], log))).toMatchObject({
      findings: [{ caller: 'poller', object: 'shop/big' }],
    });
  });

  it('counts reads in requests and everything in total, and prints no request body', async () => {
    const report = jsonOf(await whole()) as { callers: object[] };
    expect(report).toMatchObject({ requests: 33, total: { requests: 34 } });
    expect(report.callers).toContainEqual(
      expect.objectContaining({
        name: 'deployer',
        requests: 3,
        writes: 1,
        throttled: 1,
        unfinished: 1,
      }),
    );
    expect((await whole()).stdout).not.toContain(body);
  });

  it('counts only from --since to --until', async () => {
    const report = jsonOf(await audit('--since=2026-05-04T09:01:57', '--until=1m', '-o', 'json'));
    expect(report).toMatchObject({ total: { requests: 10 } });
  });

  it('shows only the groups of --caller', async () => {
    const report = jsonOf(await audit('--caller=deployer', '-o', 'json'));
    expect(report).toMatchObject({ groups: [{ caller: 'deployer' }, { caller: 'deployer' }] });
  });

  it('prints a page in which names stay text', async () => {
    const page = htmlOf(await audit('-o', 'html'));
    expect(['crawler', 'injected', markup].map((text) => page.includes(text))).toEqual([
      true,
      true,
      false,
    ]);
  });

  it('leaves no name in the page with --anonymize', async () => {
    const result = await audit('-o', 'html', '--anonymize');
    const text = htmlOf(result) + result.stderr;
    expect(text.includes('list pods')).toBe(true);
    expect(
      text.match(/crawler|deployer|visitor|billing|ledger|crew|otter|monday|10\.0\.0\.7/g),
    ).toBeNull();
  });
});

it('audit counts what the watch cache scanned, and remarks on a selector that cannot match', async () => {
  const requestURI = '/api/v1/pods?labelSelector=tier%3Ddb,tier%3Dweb';
  const log = [0, 60].map((at) => `${JSON.stringify(sent('sweeper', at, { requestURI }))}\n`);
  const args = ['audit', '-', '--keys=pods=2000', '--kubernetes-version=1.34', '-ojson'];
  const report = jsonOf(await run(args, log.join('')));
  expect(report).toMatchObject({ callers: [{ scanned: 4000 }], groups: [{ scanned: 4000 }] });
  expectShape(report, { callers: [{ rows: [{ remark: 'string' }] }] });
});

it('audit marks a later page that either the watch cache or etcd may have served', async () => {
  const token = JSON.stringify({ v: 'meta.k8s.io/v1', rv: 7, start: 'shop/web\0' });
  const requestURI = `/api/v1/pods?limit=500&continue=${Buffer.from(token).toString('base64url')}`;
  const log = `${JSON.stringify(sent('pager', 0, { requestURI }))}\n`;
  const report = jsonOf(await run(['audit', '-', '--kubernetes-version=1.34', '-ojson'], log));
  expect(report).toMatchObject({ groups: [{ mayReadEtcd: true }] });
});

it('audit names the workload and the FlowSchema of requests that get 429', async () => {
  const user = {
    username: 'system:serviceaccount:shop:till',
    extra: { 'authentication.kubernetes.io/pod-name': ['till-0'] },
  };
  const log = Array.from({ length: 30 }, (_, at) => [
    JSON.stringify(sent('till', at, { user, responseStatus: { code: 429 } })),
    `${time(at)} "HTTP" verb="LIST" URI="/api/v1/pods" latency="1ms" userAgent="till/2.0" audit-ID="till-${at}" apf_pl="narrow" apf_fs="tills" resp=429`,
  ]);
  const audit = (...args: string[]) =>
    run(['audit', '-', '-ojson', ...args], log.flat().join('\n'));

  const report = jsonOf(await audit());
  expectShape(report, contract.auditThrottled);
  const basis: unknown = expect.stringMatching(/^(?:measured|guessed)$/);
  expect(report).toMatchObject({
    findings: [{ basis, flowSchema: 'tills', priorityLevel: 'narrow' }],
  });
  expect(jsonOf(await audit('--requests'))).toContainEqual(
    expect.objectContaining({ pod: 'till-0' }),
  );
});

it('audit puts an error before the warning about a client that has no link to it', async () => {
  const failed = {
    verb: 'create',
    responseStatus: { code: 500, message: 'etcdserver: no leader' },
  };
  const events = [
    ...Array.from({ length: 30 }, (_, i) =>
      sent('crawler', 6 * i, { stageTimestamp: time(6 * i + 4.25) }),
    ),
    ...Array.from({ length: 200 }, (_, i) => sent('deployer', 1200 + i, failed)),
  ];
  const log = events.map((each) => JSON.stringify(each)).join('\n');

  const report = jsonOf(await run(['audit', '-', '-ojson'], log));
  expect(report).toMatchObject({
    findings: [
      { severity: 'error', reason: 'etcd-no-leader' },
      { severity: 'warning', caller: 'crawler' },
    ],
  });
  expect(report).not.toHaveProperty('findings.0.causedBy');
});

describe('audit --requests', () => {
  const write = { verb: 'patch', requestURI: '/api/v1/namespaces/shop/pods/till' };
  const log = [
    sent('quick', 0, { ...write, stageTimestamp: time(0.25), requestObject: { note: 'recipe' } }),
    sent('slow', 10, { ...write, stageTimestamp: time(12) }),
    sent('throttled', 20, { responseStatus: { code: 429 } }),
    sent('failed', 30, { responseStatus: { code: 500 } }),
    sent('refused', 40, { responseStatus: { code: 403 } }),
  ].map((each) => JSON.stringify(each));
  const requests = (...args: string[]) =>
    run(['audit', '-', '--requests', ...args], log.join('\n'));

  it('prints each request as JSON, without its body', async () => {
    const result = await requests('-o', 'json');
    expectShape(jsonOf(result), [contract.auditRequest]);
    expect((jsonOf(result) as object[])[0]).toMatchObject({
      time: time(0),
      durationMs: 250,
      status: 200,
      user: 'quick-robot',
      program: 'quick',
      address: '10.0.0.7',
      verb: 'patch',
      uri: write.requestURI,
      auditID: 'quick-0',
    });
    expect(result.stdout).not.toContain('recipe');
  });

  it('prints CSV and a page', async () => {
    expect(csvRows(await requests('-o', 'csv'), contract.csv.auditRequests)).toHaveLength(5);
    expect(htmlOf(await requests('-o', 'html'))).toContain(write.requestURI);
  });

  it.each([
    ['--suffered', 'slow throttled failed'],
    ['--slow=100ms', 'quick slow'],
    ['--suffered --slow=5s', 'throttled failed'],
    ['--status=403,429', 'throttled refused'],
    ['--suffered --slow=5s --status=500', 'failed'],
    ['--caller=failed', 'failed'],
    [`--since=${time(5)} --until=${time(25)}`, 'slow throttled'],
  ])('selects with %s', async (filter, programs) => {
    const selected = jsonOf(await requests(...filter.split(' '), '-o', 'json'));
    expect(selected).toMatchObject(programs.split(' ').map((program) => ({ program })));
  });

  it('leaves no name with --anonymize', async () => {
    const result = await requests('--anonymize', '-o', 'json');
    expect(jsonOf(result)).toHaveLength(5);
    expect(result.stdout).not.toMatch(/quick|robot|shop|till|10\.0\.0\.7/);
  });
});

it('audit says what sets the failed requests apart from the others', async () => {
  const log = Array.from({ length: 1200 }, (_, i) => {
    const [namespace, code] = i % 2 === 0 ? ['shop', 500] : ['billing', 200];
    const requestURI = `/api/v1/namespaces/${namespace}/pods/till-${i}`;
    const changes = { verb: 'patch', requestURI, responseStatus: { code } };
    return JSON.stringify(sent(`deployer${i % 5}`, i / 4, changes));
  });
  const report = jsonOf(await run(['audit', '-', '-o', 'json'], log.join('\n')));
  expectShape(report, contract.auditContrast);
  const traits = [{ kind: 'namespace', values: ['shop'] }];
  expect(report).toMatchObject({
    findings: [{ contrast: { symptom: 'failing', traits, others: { matching: 0 } } }],
  });
});

it('audit has the further sentences of a finding in facts', async () => {
  const changes = { verb: 'patch', requestURI: '/api/v1/namespaces/shop/configmaps/leader' };
  const log = Array.from({ length: 1200 }, (_, i) =>
    JSON.stringify(sent('tuner', i / 20, changes)),
  );
  const report = jsonOf(await run(['audit', '-', '-o', 'json'], log.join('\n')));
  expectShape(report, { findings: [{ facts: ['string'] }] });
});

describe('a reason that the server states', () => {
  const message = 'etcdserver: no leader';

  it('is in the finding of audit, with its episodes', async () => {
    const failed = { verb: 'create', responseStatus: { code: 500, message } };
    const log = Array.from({ length: 200 }, (_, i) => JSON.stringify(sent('deployer', i, failed)));
    const report = jsonOf(await run(['audit', '-', '-o', 'json'], log.join('\n')));
    expectShape(report, contract.auditReasons);
    expectShape(report, contract.health);
    expectShape(report, contract.auditFindings);
    expectShape(report, { episodes: [{ since: 'string', until: 'string' }] });
    expect(report).toMatchObject({ episodes: [{ kind: 'incident', findings: [0] }] });
    expect(report).toMatchObject({ findings: [{ reason: 'etcd-no-leader', basis: 'stated' }] });
  });

  const errorLine = `E0504 09:00:00.000000 1 controller.go:145] "Failed to update lease" err="${message}"\n`;

  it('lets audit exit with 0 for a log without requests', async () => {
    expect(jsonOf(await run(['audit', '-', '-o', 'json'], errorLine))).toMatchObject({
      requests: 0,
    });
  });

  it('is in the errors that explain prints for a line', async () => {
    const explained = jsonOf(await run(['explain', '-', '-o', 'json'], errorLine));
    expectShape(explained, [contract.errorExplanation]);
    expect(explained).toMatchObject([{ errors: [{ reason: 'etcd-no-leader' }] }]);
  });

  it('is etcd-damaged-file for a panic of bbolt', async () => {
    const panic = 'panic: freepages: failed to get all reachable pages\n';
    const explained = jsonOf(await run(['explain', '-', '-o', 'json'], panic));
    expect(explained).toMatchObject([{ errors: [{ reason: 'etcd-damaged-file' }] }]);
  });
});

it('audit reads a folder with every form of export, and names the file without requests', async () => {
  const line = (program: string): string => JSON.stringify(sent(program, 0));
  const [uri, at] = ['/api/v1/pods', time(0)];
  const gke = {
    serviceName: 'k8s.io',
    methodName: 'io.k8s.core.v1.pods.list',
    resourceName: 'core/v1/pods',
    requestMetadata: { callerSuppliedUserAgent: 'gke/2.0' },
  };
  const forms = {
    array: `[\n${line('array')}\n]`,
    cloudwatch: JSON.stringify({ events: [{ message: line('cloudwatch') }] }),
    insights: `@message\r\n"${line('insights').replaceAll('"', '""')}"\r\n`,
    csv: `requestReceivedTimestamp;userAgent;verb;requestURI\n${at};csv/2.0;list;${uri}\n`,
    aks: JSON.stringify([
      {
        AuditId: 'a',
        Verb: 'list',
        RequestUri: uri,
        UserAgent: 'aks/2.0',
        RequestReceivedTime: at,
      },
    ]),
    gke: JSON.stringify([{ timestamp: at, protoPayload: gke }]),
    loki: JSON.stringify({ data: { result: [{ values: [['0', line('loki')]] }] } }),
    elasticsearch: `{"hits":{"hits":[{"_source":${line('elasticsearch')}}]}}`,
    legacy: `${at} AUDIT: id="b" stage="ResponseComplete" ip="10.0.0.7" method="list" user="ann" user-agent="legacy/2.0" uri="${uri}" response="200"\n`,
    utf16: Buffer.from(`\ufeff${line('utf16')}\n`, 'utf16le'),
    zip: zipOf({ 'a.log': line('zip') }),
    tgz: gzipSync(await tarOf({ 'node-1/a.log': line('tgz') })),
  };
  mkdirSync(join(dir, 'exports'));
  for (const [name, content] of Object.entries({ ...forms, README: 'Exports of Monday\n' })) {
    writeFileSync(join(dir, 'exports', name), content);
  }
  const report = jsonOf(await run(['audit', 'exports', '-o', 'json'])) as {
    callers: { program: string }[];
    skipped: { file: string }[];
  };
  expect(report.callers.map(({ program }) => program).sort()).toEqual(Object.keys(forms).sort());
  expectShape(report, contract.auditSkipped);
  expect(report.skipped.map(({ file }) => basename(file))).toEqual(['README']);
});
