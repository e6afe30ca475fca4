/** The query for DuckDB on the real program: its rows must give the same diagnosis as the log. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { duckdbQuery, type DuckdbInput } from '#diagnosis/audit/query/duckdbQuery';
import { MEASURE_COLUMNS } from '#diagnosis/audit/query/totals';
import { runCommand } from '#test/processes/inProcess';
import { audit, logText, START, verdict } from '#test/reports/countedLogs';
import { requireOrSkip } from '#test/requireOrSkip';
import { tempFolder } from '#test/tempFolder';
import { INCIDENTS } from '../incidents/incidents';
import { recordedLog } from '../incidents/recording';
import { findDuckdb } from './duckdb.mjs';

const duckdb = findDuckdb();
const folder = tempFolder();

const count = (input: DuckdbInput, format = '-csv'): string =>
  execFileSync(duckdb!, [format], {
    input: duckdbQuery(input),
    cwd: folder,
    encoding: 'utf8',
    maxBuffer: 1e8,
  });

function writeLog(name: string, events: readonly object[], stepMs?: number): string {
  writeFileSync(join(folder, name), logText(events, stepMs));
  return join(folder, name);
}

const failed = (code: number, message?: string) => ({
  responseStatus: { metadata: {}, code, message },
});

const rowsOf = (input: DuckdbInput) =>
  JSON.parse(count(input, '-json')) as Record<string, unknown>[];

describe.skipIf(requireOrSkip('DuckDB', duckdb, 'run node test/programs/get.mjs'))('DuckDB', () => {
  it.each(INCIDENTS)('gives the first finding of the log for $name', async (incident) => {
    const log = recordedLog(incident);
    expect(verdict(await audit('-', count({ files: [log] })))).toEqual(verdict(await audit(log)));
  });

  it.each(['-json', '-jsonlines'])('gives the same report with %s', async (format) => {
    const files = [recordedLog(INCIDENTS[0]!)];
    expect(await audit('-', count({ files }, format))).toEqual(await audit('-', count({ files })));
  });

  it('takes the Leases of Nodes that share one account for routine', async () => {
    const heartbeats = Array.from({ length: 6000 }, (_, i) => ({
      verb: 'patch',
      requestURI: `/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/n${i % 500}`,
      user: { username: 'system:serviceaccount:apps:kubelet' },
      userAgent: 'kubelet/v1.34.3',
    }));
    const log = writeLog('heartbeats.log', heartbeats, 20);
    expect((await audit('-', count({ files: [log] }))).findings).toEqual([]);
  });

  it.each([
    ['accuses a loop over a few objects', 3, ['scanner']],
    ['does not accuse a backup that reads each object once', Infinity, []],
  ])('%s', async (_, objects, programs) => {
    const events = Array.from({ length: 12_000 }, (_, i) =>
      i >= 4000 && i < 6000
        ? { verb: 'get', requestURI: `/api/v1/namespaces/a/pods/p${i % objects}` }
        : { verb: 'get', requestURI: `/api/v1/nodes/n${i}`, userAgent: 'kubelet/v1.34.3' },
    );
    const input = count({ files: [writeLog('gets.log', events, 10)] });
    expect((await audit('-', input)).findings.map(({ program }) => program)).toEqual(programs);
  });

  it('says that it cannot tell a loop from a backup that still runs', async () => {
    const events = Array.from({ length: 12_000 }, (_, i) =>
      i >= 10_000
        ? { verb: 'get', requestURI: `/api/v1/namespaces/a/pods/p${i}` }
        : { verb: 'get', requestURI: `/api/v1/nodes/n${i}`, userAgent: 'kubelet/v1.34.3' },
    );
    const input = count({ files: [writeLog('backup.log', events, 10)] });
    const { findings } = await audit('-', input);
    expect(findings).toMatchObject([{ program: 'scanner', basis: 'guessed' }]);
    expect(findings[0]?.nextStep).toMatch(/^Run audit on the log itself/);
  });

  it('drops tokens and unknown parts of URIs', () => {
    const uris = [
      '/api/v1/pods?access_token=hunter2&limit=5&continue=hunter2',
      '/api/v1/nodes;token=hunter2?limit=5;key=hunter2',
      '/api/v1/namespaces/a/pods/b/exec?command=hunter2',
      '/api/v1/namespaces/a/services/b/proxy/hunter2',
      '/logs/hunter2',
    ];
    const log = writeLog(
      'tokens.log',
      uris.map((requestURI) => ({ requestURI })),
    );
    expect(rowsOf({ files: [log] }).map((row) => row['requestURI'])).toEqual([
      '/api/v1/pods?limit=5&continue=x',
      '/api/v1/nodes?limit=5',
      '/api/v1/namespaces/a/pods/b/exec',
      '/api/v1/namespaces/a/services/b/proxy',
      '/logs',
    ]);
  });

  it('gives no all-clear if it cannot read many lines', async () => {
    const log = writeLog('prefixed.log', new Array<object>(60).fill({}));
    appendFileSync(log, 'node-1 stdout {"kind":"Event"}\n'.repeat(40));
    const { blindSpots } = await audit('-', count({ files: [log] }));
    expect(blindSpots).toContainEqual(expect.stringContaining('60 of 100 requests'));
  });

  it('takes a file name as text', () => {
    const log = writeLog("it's;\n.print -- $x.log", [{}]);
    expect(rowsOf({ files: [log] })).toMatchObject([{ requests: 1 }]);
  });

  it('counts only the selected time', () => {
    const files = [writeLog('times.log', new Array<object>(10).fill({}))];
    expect(rowsOf({ files, since: START + 2000, until: START + 4000 })).toHaveLength(3);
    expect(rowsOf({ files, since: -2500 })).toHaveLength(3);
  });

  it('counts the copies, namespaces and selectors of a sender in one row', async () => {
    const events = Array.from({ length: 300 }, (_, i) => ({
      requestURI: `/api/v1/namespaces/n${i}/pods?fieldSelector=spec.nodeName%3Dn${i}&labelSelector=app%3Da${i}`,
      user: { username: `system:node:n${i}` },
    }));
    const files = [writeLog('nodes.log', events, 1)];
    expect(rowsOf({ files })).toMatchObject([{ copies: 300, namespaces: 300, selectors: 300 }]);
    const { stdout } = await runCommand(['audit', '-'], { input: count({ files }) });
    expect(stdout).toContain('list pods in 300 namespaces -l app=*');
  });

  it('keeps slow requests in rows of their own, and adds up their waits', () => {
    const slow = {
      stageTimestamp: new Date(START + 1500).toISOString(),
      annotations: {
        'apiserver.latency.k8s.io/etcd': '1.2s',
        'apiserver.latency.k8s.io/mutating-webhook': '20ms',
        'apiserver.latency.k8s.io/validating-webhook': '30ms',
      },
    };
    const files = [writeLog('slow.log', [slow, {}, {}], 1)];
    expect(rowsOf({ files })).toMatchObject([
      { requests: 1, totalMs: 1500, etcdMs: 1200, webhookMs: 50 },
      { requests: 2, totalMs: 10, etcdMs: 0 },
    ]);
  });

  it('names the reason of each answer, and never its message', () => {
    const events = [
      failed(
        403,
        `pods "hunter2" is forbidden: ValidatingAdmissionPolicy 'tags' with binding 'b' denied request: hunter2`,
      ),
      failed(403, 'pods "a" is forbidden: exceeded quota: hunter2=x, requested: pods=1'),
      failed(403, 'hunter2'),
      failed(403),
      failed(404, 'pods "database space exceeded" not found'),
    ];
    const rows = rowsOf({ files: [writeLog('reasons.log', events, 1)] });
    expect(rows.map((row) => [row['reason'], row['reasonName']])).toEqual([
      ['admission-denied', 'tags'],
      ['quota', null],
      ['other', null],
      ['none', null],
      ['none', null],
    ]);
    expect(JSON.stringify(rows)).not.toContain('hunter2');
  });

  it.each([
    ['etcd-full', failed(500, 'etcdserver: mvcc: database space exceeded')],
    ['admission-webhook-fails', failed(500, 'failed calling webhook "check.example.com": EOF')],
    [
      'disruption-budget',
      failed(429, "Cannot evict pod as it would violate the pod's disruption budget."),
    ],
    ['unauthorized', failed(401)],
    ['aggregated-api', { ...failed(503), requestURI: '/apis/metrics.k8s.io/v1beta1/pods' }],
    [
      'authorization-webhook-fails',
      { ...failed(500), annotations: { 'authorization.k8s.io/reason': 'internal error' } },
    ],
    [
      'authorization-webhook-slow',
      {
        annotations: {
          'apiserver.latency.k8s.io/total': '2.1s',
          'apiserver.latency.k8s.io/authorization': '2s',
        },
      },
    ],
  ])('gives the first finding of a log that states %s', async (reason, event) => {
    const tookMs = 'responseStatus' in event ? 5 : 2100;
    const events = Array.from({ length: 1200 }, (_, i) => ({
      ...event,
      stageTimestamp: new Date(START + i * 100 + tookMs).toISOString(),
    }));
    const log = writeLog(`${reason}.log`, events, 100);
    const counted = verdict(await audit('-', count({ files: [log] })));
    expect(counted).toEqual(verdict(await audit(log)));
    expect(counted.reason).toBe(reason);
  });

  describe('over a day', () => {
    const STEP_MS = 10_000;
    const get = { verb: 'get', requestURI: '/api/v1/namespaces/a/configmaps/b' };
    const calm = new Array<object>(86_400_000 / STEP_MS).fill(get);
    const began = START + 130 * 60_000;
    const at = (ms: number, tookMs: number) => ({
      requestReceivedTimestamp: new Date(ms).toISOString(),
      stageTimestamp: new Date(ms + tookMs).toISOString(),
    });

    it('names the minutes of an incident, and prints a command that finds its cause', async () => {
      const lists = Array.from({ length: 240 }, (_, i) => ({
        userAgent: 'culprit/v1',
        ...at(began + i * 500, 400),
      }));
      const log = writeLog('a day.log', [...calm, ...lists], STEP_MS);
      const input = count({ files: [log] });
      expect((await audit('-', input)).total.requests).toBe(calm.length + lists.length);
      const { stdout } = await runCommand(['audit', '-'], { input });
      expect(stdout).toMatch(/10:10:00–10:12:00 UTC$/m);
      const [, flags = '', file = ''] =
        /etcd-list (audit .*) '(.*)' \| duckdb -csv \| etcd-list audit -$/m.exec(stdout) ?? [];
      const query = (await runCommand([...flags.split(' '), file])).stdout;
      const rows = execFileSync(duckdb!, ['-csv'], { input: query, encoding: 'utf8' });
      expect(await audit('-', rows)).toMatchObject({
        standouts: null,
        findings: [{ caller: 'culprit', since: new Date(began).toISOString() }],
      });
    });

    it('names no minutes if it is calm, whatever watches and streams last', async () => {
      const open = [
        { verb: 'watch' },
        { verb: 'get', requestURI: '/api/v1/namespaces/a/pods/b/log' },
      ];
      const events = [...calm, ...open.map((event) => ({ ...event, ...at(began, 50_000) }))];
      const files = [writeLog('calm.log', events, STEP_MS)];
      expect(await audit('-', count({ files }, '-json'))).toMatchObject({
        status: 'unknown',
        standouts: [],
        skipped: [],
      });
    });

    it('counts each symptom in the totals', () => {
      const answers = [
        failed(500),
        failed(429),
        failed(403),
        failed(404),
        { ...get, ...at(began, 2000) },
      ];
      const events = [...calm, ...answers.map((event) => ({ ...at(began, 5), ...event }))];
      const rows = rowsOf({ files: [writeLog('symptoms.log', events, STEP_MS)] });
      const row = rows.find(({ totalsMinute }) => totalsMinute === began / 60_000);
      expect(Object.values(MEASURE_COLUMNS).map((name) => Number(row?.[name]))).toEqual([
        1, 1, 1, 1, 2050, 11,
      ]);
    });
  });

  it('keeps rows and totals of a week within 10,000 rows together', async () => {
    const events = Array.from({ length: 10_080 }, (_, i) => ({ userAgent: `job-${i}/v1` }));
    const rows = rowsOf({ files: [writeLog('week.log', events, 60_000)] });
    expect(rows).toHaveLength(10_000);
    expect(rows.filter(({ totalsLength }) => totalsLength === 5)).toHaveLength(2016);
    expect((await audit('-', JSON.stringify(rows))).blindSpots).toContainEqual(
      expect.stringContaining('7,984 heaviest rows'),
    );
  });

  it('keeps refused requests before heavier rows', async () => {
    const served = Array.from({ length: 10_100 }, (_, i) => ({ userAgent: `job-${i}/v1` }));
    const refused = { ...failed(403), stageTimestamp: new Date(START + 1_010_000).toISOString() };
    const rows = rowsOf({ files: [writeLog('refused.log', [...served, refused], 100)] });
    expect(rows).toHaveLength(10_000);
    expect(rows.filter(({ code }) => code === 403).map((row) => Number(row.allFailed))).toEqual([
      1,
    ]);
    expect((await audit('-', JSON.stringify(rows))).blindSpots).toContainEqual(
      expect.stringContaining('No dropped request failed or was refused'),
    );
  });

  it('keeps the heaviest 10,000 rows, and the report says so', async () => {
    const light = Array.from({ length: 10_100 }, (_, i) => ({ userAgent: `job-${i}/v1` }));
    const heavy = { stageTimestamp: new Date(START + 1_020_000).toISOString() };
    const rows = count({ files: [writeLog('many.log', [...light, heavy], 100)] });
    expect(rows).toContain('scanner/v1');
    expect((await audit('-', rows)).blindSpots).toContainEqual(
      expect.stringContaining('10,000 heaviest rows, with 10,000 of 10,101 requests'),
    );
  });
});
