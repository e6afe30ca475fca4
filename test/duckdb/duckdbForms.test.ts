/** The printed query for DuckDB on the real program, with logs as providers store them. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { fromGkeEntry } from '#diagnosis/audit/log/forms/gkeEntry';
import { runCommand } from '#test/processes/inProcess';
import { audit, START } from '#test/reports/countedLogs';
import { requireOrSkip } from '#test/requireOrSkip';
import { tempFolder } from '#test/tempFolder';
import { INCIDENTS } from '../incidents/incidents';
import { recordedLog } from '../incidents/recording';
import { findDuckdb } from './duckdb.mjs';

const duckdb = findDuckdb();

type Files = Record<string, string | Buffer>;

async function count(...argv: string[]) {
  const printed = await runCommand(['audit', '--print-query', 'duckdb', ...argv]);
  const run = spawnSync(duckdb!, ['-json'], { input: printed.stdout, encoding: 'utf8' });
  const rows = run.status === 0 ? (JSON.parse(run.stdout) as Record<string, unknown>[]) : [];
  return { warning: printed.stderr, status: run.status, error: run.stderr, rows };
}

const recording = gunzipSync(readFileSync(recordedLog(INCIDENTS[0]!))).toString();
const lines = recording.trimEnd().split('\n').slice(0, 300);
const each = (wrap: (line: string) => string): string => `${lines.map(wrap).join('\n')}\n`;

const record = (logStream: string, messages: string[], messageType = 'DATA_MESSAGE'): string =>
  JSON.stringify({ messageType, logStream, logEvents: messages.map((message) => ({ message })) });
const RECORDS = [
  record('', ['CWL CONTROL MESSAGE: Checking health of destination Firehose.'], 'CONTROL_MESSAGE'),
  record('kube-apiserver-audit-0a1b', lines.slice(0, 30)),
  record('kube-apiserver-0a1b', ['I0304 08:00:00.000000 1 controller.go:1] started']),
  record('kube-apiserver-audit-2c3d', lines.slice(30)),
];

const FORMS: Record<string, Files> = {
  "CloudWatch's export to S3": {
    'task/audit/000000.gz': gzipSync(each((line) => `2026-03-04T08:00:00.000Z ${line}`)),
  },
  'Firehose, in gzip without an extension': {
    '2026/03/stream-1': Buffer.concat(RECORDS.map((text) => gzipSync(text))),
  },
  'Firehose, unpacked': { 'stream-1': RECORDS.join('') },
  "AKS's storage account": {
    'h=08/m=00/PT1H.json': each((log) =>
      JSON.stringify({ category: 'kube-audit', properties: { log: `${log}\n`, stream: 'stdout' } }),
    ),
  },
  "lines with a node's name in front": { 'audit.log': each((line) => `master-0 ${line}\r`) },
  'lines with and without a prefix': {
    'audit.log': lines
      .map((line, i) => (i % 2 ? `{job="audit"} ${line}` : line))
      .join('\n')
      .replace(/^/, 'node '),
  },
};

const gkeEntry = (i: number, payload: object = {}, entry: object = {}) => ({
  insertId: `id-${i}`,
  timestamp: new Date(START + i).toISOString(),
  operation: { id: `id-${i}`, first: true, last: true },
  protoPayload: {
    serviceName: 'k8s.io',
    methodName: 'io.k8s.core.v1.pods.list',
    resourceName: 'core/v1/pods',
    authenticationInfo: { principalEmail: 'ann' },
    requestMetadata: { callerIp: '10.0.0.7', callerSuppliedUserAgent: 'scanner/v1' },
    status: {},
    ...payload,
  },
  ...entry,
});
const writeSink = (entries: readonly object[]): string =>
  tempFolder({ '08_S0.json': entries.map((entry) => `${JSON.stringify(entry)}\n`).join('') });

describe.skipIf(requireOrSkip('DuckDB', duckdb, 'run node test/programs/get.mjs'))('DuckDB', () => {
  const sorted = (rows: readonly object[]) => rows.map((row) => JSON.stringify(row)).sort();

  it.each(Object.entries(FORMS))('counts %s like the plain log', async (_, files) => {
    const plain = await count(tempFolder({ 'audit.log': each(String) }));
    const { rows, ...rest } = await count(tempFolder(files));
    expect(rest).toEqual({ warning: '', status: 0, error: '' });
    expect(plain.rows.length).toBeGreaterThan(10);
    expect(sorted(rows)).toEqual(sorted(plain.rows));
  });

  it('finds the form through a pattern, behind other logs, and reports their lines', async () => {
    const other = 'level=info msg="access granted"\n'.repeat(500);
    const folder = tempFolder({
      'a.log': other,
      'b.log': each((line) => `node ${line}`),
      'c.log': other,
    });
    const { rows } = await count(join(folder, '*.log'));
    const { requests } = (await audit(join(folder, 'b.log'))).total;
    expect((await audit('-', JSON.stringify(rows))).blindSpots).toContainEqual(
      expect.stringContaining(
        `only ${requests} of ${(requests + 1000).toLocaleString('en')} requests`,
      ),
    );
  });

  it('reports events without a time', async () => {
    const timeless = '{"auditID":"a","verb":"get","requestURI":"/api"}';
    const { rows } = await count(tempFolder({ 'audit.log': `${lines[0]}\n${timeless}\n` }));
    expect(rows).toMatchObject([{ requests: 1 }]);
    expect(Number(rows[0]?.['allRequests'])).toBe(2);
  });

  it.each([
    [
      'indented events',
      each((line) => JSON.stringify(JSON.parse(line), null, 2)),
      'Malformed JSON',
    ],
    [
      'the log of the API server',
      'I0304 08:00:00.000000 1 httplog.go:1] "HTTP" verb="GET"\n',
      'form is not supported',
    ],
  ])('warns of %s at once, and the query fails', async (_, log, message) => {
    const { warning, status, error } = await count(tempFolder({ 'audit.log': log }));
    expect(warning).toContain('found no file that starts like a log that DuckDB can count');
    expect([status, error]).toEqual([1, expect.stringContaining(message)]);
  });

  it.each([
    ['a plain log', () => tempFolder({ 'audit.log': each(String) })],
    ['a GKE sink', () => writeSink([gkeEntry(0)])],
  ])('fails if %s has no request in the selected time', async (_, write) => {
    const { status, error } = await count(write(), '--until', '2001-01-01');
    expect([status, error]).toEqual([
      1,
      expect.stringContaining('none between --since and --until'),
    ]);
  });

  describe('with a GKE sink', () => {
    it('counts a watch and an entry that is stored twice once, and reports other entries', async () => {
      const watch = { methodName: 'io.k8s.core.v1.pods.watch' };
      const { rows } = await count(
        writeSink([
          gkeEntry(0),
          gkeEntry(0),
          gkeEntry(1, watch, { operation: { id: 'w', first: true } }),
          gkeEntry(5000, watch, { operation: { id: 'w', last: true } }),
          gkeEntry(2, {
            serviceName: 'storage.googleapis.com',
            methodName: 'storage.objects.get',
          }),
        ]),
      );
      expect(rows).toMatchObject([
        { methodName: 'io.k8s.core.v1.pods.list', resourceName: 'core/v1/pods', requests: 1 },
        { ...watch, firstAt: START + 1, requests: 1 },
      ]);
      expect(Number(rows[0]?.['allRequests'])).toBe(3);
    });

    it('gives each gRPC status the HTTP status that audit gives it', async () => {
      const entries = Array.from({ length: 17 }, (_, code) =>
        gkeEntry(code * 1000, { status: { code } }),
      );
      const { rows } = await count(writeSink(entries));
      const codes = rows.toSorted((a, b) => Number(a['firstAt']) - Number(b['firstAt']));
      expect(codes.map((row) => row['code'])).toEqual(
        entries.map((entry) => fromGkeEntry(entry)?.code),
      );
    });

    it('counts the copies, namespaces and most written object of a sender in one row', async () => {
      const entries = Array.from({ length: 40 }, (_, i) =>
        gkeEntry(i, {
          methodName: 'io.k8s.core.v1.pods.status.patch',
          resourceName: `core/v1/namespaces/n${Math.min(i, 29)}/pods/web/status`,
          authenticationInfo: { principalEmail: `system:node:n${i}` },
        }),
      );
      const { rows } = await count(writeSink(entries));
      expect(rows).toMatchObject([
        {
          username: 'system:node:*',
          copies: 40,
          namespaces: 30,
          target: 'n29/web',
          targetWrites: 11,
        },
      ]);
      expect(String(rows[0]?.['namespaceNames']).split(' ')).toHaveLength(20);
    });

    it('names reasons, and drops messages and unknown parts of paths', async () => {
      const latencies = {
        'apiserver.latency.k8s.io/total': '2.1s',
        'apiserver.latency.k8s.io/authorization': '1500.5ms',
      };
      const failedOpen = {
        'failed-open.validating.webhook.admission.k8s.io/round_0_index_0': 'a.b',
      };
      const { rows } = await count(
        writeSink([
          gkeEntry(0, { status: { code: 7, message: "Policy 'tags' denied request: hunter2" } }),
          gkeEntry(1, { status: { code: 13, message: 'hunter2' } }),
          gkeEntry(2, {}, { labels: latencies }),
          gkeEntry(3, {}, { labels: failedOpen }),
          gkeEntry(4, { methodName: 'io.k8s.get', resourceName: 'logs/a/hunter2' }),
          gkeEntry(5, {
            methodName: 'io.k8s.core.v1.services.proxy.get',
            resourceName: 'core/v1/namespaces/a/services/b/proxy/hunter2',
          }),
        ]),
      );
      expect(rows.map((row) => [row['reason'], row['reasonName'], row['resourceName']])).toEqual([
        ['admission-denied', 'tags', 'core/v1/pods'],
        ['other', null, 'core/v1/pods'],
        ['authorization-webhook-slow', null, 'core/v1/pods'],
        ['admission-webhook-fails', 'a.b', 'core/v1/pods'],
        ['none', null, 'logs'],
        ['none', null, 'core/v1/namespaces/a/services/b/proxy'],
      ]);
    });

    it('has totals over a long time, without durations', async () => {
      const entries = Array.from({ length: 120 }, (_, i) => gkeEntry(i * 60_000));
      const totals = (await count(writeSink(entries))).rows.filter((row) => row['totalsMinute']);
      expect(totals).toHaveLength(120);
      expect(totals[0]).not.toHaveProperty('totalTimeMs');
    });
  });
});
