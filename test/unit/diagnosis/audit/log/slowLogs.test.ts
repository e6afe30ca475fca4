import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { systemClock } from '#common/time/clock';
import { openQueries } from '#selectors/language/openDocument';
import type { AuditReport } from '#protocol/reports/audit';
import { auditLogs } from '#diagnosis/audit/auditLogs';
import { explain } from '#explain/answer/explain';
import { summarize } from '#explain/answer/summary/summary';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { explainRequestOfQuery } from '#explain/ways/explainRequest';
import { line, read } from './support';

const START = Date.UTC(2026, 4, 6, 10);
const iso = (second: number): string => new Date(START + second * 1000).toISOString();
const times = (count: number, make: (i: number) => string): string[] =>
  Array.from({ length: count }, (_, i) => make(i));

async function audit(lines: readonly string[], anonymize = false): Promise<AuditReport> {
  const { report } = await auditLogs(['-'], {
    stdin: () => Readable.from([Buffer.from(lines.join('\n'))]),
    facts: () => Promise.resolve(gatherFacts([])),
    anonymize,
    clock: systemClock,
    signal: new AbortController().signal,
  });
  return report;
}

/** `request` is such as `heron LIST /api/v1/pods`. */
function trace(request: string, second: number, ms: number, objects?: number): string {
  const [agent, verb, url] = request.split(' ');
  const clock = iso(second).slice(11, 23);
  return [
    `I0506 ${clock}000 1 trace.go:236] Trace[7]: "${verb === 'LIST' ? 'List' : 'Get'}" accept:application/json, */*,audit-id:${agent}-${second},client:10.0.0.7,protocol:HTTP/2.0,url:${url},user-agent:${agent}/1 (a, b),verb:${verb} (06-May-2026 ${clock}) (total time: ${ms}ms):`,
    ...(objects
      ? [`Trace[7]: ---"Writing http response done" count:${objects} 9ms (${clock})`]
      : []),
    'Trace[7]: [1s] [1s] END',
  ].join('\n');
}

const PODS = 'key:"/registry/pods/" range_end:"/registry/pods0" ';
const LARGE = 'range_response_count:9000 size:81000000';
const slowRange = (second: number, request = PODS, response = LARGE): string =>
  JSON.stringify({
    ts: iso(second),
    msg: 'apply request took too long',
    took: '2.5s',
    request,
    response,
  });
const slowSync = (second: number): string =>
  JSON.stringify({ ts: iso(second), msg: 'slow fdatasync', took: '1.5s' });

describe('traces of the API server', () => {
  const text = trace('heron LIST /api/v1/pods', 1, 2500, 9000);

  it.each([
    ['text', text],
    ['JSON logging', JSON.stringify({ ts: START, msg: `${text}\n`, v: 0 })],
    [
      'a record for each line',
      text
        .split('\n')
        .map((log) => JSON.stringify({ log }))
        .join('\n'),
    ],
    ['text that is cut before its end', text.slice(0, text.lastIndexOf('\n'))],
  ])('reads %s', async (_, log) => {
    const { requests, skips } = await read(log);
    expect(skips).toEqual([]);
    expect(requests).toMatchObject([
      {
        id: 'heron-1',
        verb: 'list',
        uri: '/api/v1/pods',
        agent: 'heron/1 (a, b)',
        address: '10.0.0.7',
        receivedAt: START + 1000,
        stageAt: START + 3500,
        returned: { keys: 9000 },
      },
    ]);
  });

  it('keeps the error of a step', async () => {
    const failed = 'Trace[7]: ---"Txn call failed" err:etcdserver: no leader 9ms (10:00:01.009)';
    const { requests } = await read(text.replace('\n', `\n${failed}\n`));
    expect(requests).toMatchObject([{ stated: { reason: { id: 'etcd-no-leader' } } }]);
  });

  it('counts a request once, by its audit event or HTTP line, in either order', async () => {
    const http = `I0506 10:00:03.5 1 httplog.go:134] "HTTP" verb="LIST" URI="/api/v1/pods" latency="2.5s" userAgent="heron/1" audit-ID="heron-1" resp=504`;
    for (const other of [line('heron-1', { responseStatus: { code: 504 } }), http]) {
      for (const log of [
        [text, other],
        [other, text],
      ]) {
        expect((await audit(log)).total).toMatchObject({ requests: 1, unfinished: 1 });
      }
    }
  });

  it('gives no all-clear', async () => {
    const report = await audit(times(3, (i) => trace('wren GET /api/v1/nodes/a', i * 60, 600)));
    expect(report.status).toBe('unknown');
    expect(report.blindSpots).toEqual([expect.stringContaining('only requests of over 500 ms')]);
  });

  const victims = [
    ...times(60, (i) => trace('wren GET /api/v1/nodes/a', i * 5, 3000)),
    ...times(60, (i) => trace('tit GET /api/v1/namespaces/a/secrets/b', i * 5, 3000)),
    ...times(30, (i) => trace('poller LIST /api/v1/services', i * 10, 3100)),
  ];

  it('names a large list among requests that wait as long', async () => {
    const lists = times(30, (i) => trace('heron LIST /api/v1/pods', i * 10, 3000, 30_000));
    const { findings } = await audit([...victims, ...lists]);
    expect(findings.map(({ program }) => program)).toEqual(['heron']);
  });

  it('accuses no list that only waits', async () => {
    const { findings } = await audit(victims);
    expect(findings.map(({ kind }) => kind)).toEqual([expect.stringMatching(/^(etcd|apiServer)$/)]);
  });
});

describe("etcd's log", () => {
  it.each([
    [PODS, 'list /api/v1/pods'],
    [
      String.raw`key:"/registry/pods/a/b\x00"  range_end:"/registry/pods/a0"  limit:500`,
      'list /api/v1/namespaces/a/pods?limit=500',
    ],
    [`${PODS}count_only:true `, 'count /api/v1/pods'],
    ['key:"/registry/minions/n1" ', 'get /api/v1/nodes/n1'],
    ['key:"/registry/example.com/widgets/a/b"', 'get /apis/example.com/v1/namespaces/a/widgets/b'],
    ['key:"/registry/health" ', 'get /health'],
    ['key:"compact_rev_key" ', 'get /other'],
    ['key:"/registry/secrets" limit:1 ', 'get /secrets'],
    [
      'txn:<compare:<key:"/registry/ranges/serviceips" mod_revision:0 > success:<request_put:<>>>',
      'create /ranges/serviceips',
    ],
    [
      'txn:<compare:<key:"/registry/pods/a/b" > success:<request_put:<>>>',
      'update /api/v1/namespaces/a/pods/b',
    ],
  ])('reads %s as JSON and as the text of 3.4', async (request, expected) => {
    const text = `2026-05-06 10:00:09.000000 W | etcdserver: request ${JSON.stringify(request)} with result "${LARGE}" took too long (2.5s) to execute`;
    const { requests } = await read(`${slowRange(9, request)}\n${text}`);
    expect(requests.map(({ verb, uri }) => `${verb} ${uri}`)).toEqual([expected, expected]);
    expect(requests[1]).toEqual(requests[0]);
  });

  it('reports large ranges with their size, and slow writes to disk', async () => {
    const oldSync =
      '2026-05-06 10:01:00.000000 W | wal: sync duration of 1.5s, expected less than 1s';
    const { findings } = await audit([...times(4, (i) => slowRange(i * 30)), slowSync(5), oldSync]);
    expect(findings.map(({ kind }) => kind)).toEqual(['etcd', 'etcdLoad']);
    expect(findings[1]?.summary).toMatch(
      /4 slow ranges of all pods, with 9,000 keys and 81(\.0)? MB on average/,
    );
    expect(findings[0]?.summary).toContain('2 slow writes to disk');
  });

  it('neither blames a small range nor gives an all-clear', async () => {
    const report = await audit(
      times(3, (i) => slowRange(i * 60, PODS, 'range_response_count:1 size:90')),
    );
    expect(report).toMatchObject({ status: 'unknown', findings: [] });
  });

  it("gives no advice for a client, since a read may be the API server's own", async () => {
    const report = await audit([slowRange(1, `${PODS}limit:10000 `)]);
    expect(report.programs.flatMap(({ rows }) => rows)).toMatchObject([{ advice: '' }]);
    expect(report.findings[0]?.nextStep).toContain("the API server's own reads");
    expect(report.blindSpots.join()).toContain('for a client or for the API server itself');
  });

  it("keeps the advice for a client of the API server's log beside it", async () => {
    const report = await audit([
      line('a', { requestURI: '/api/v1/events', objectRef: undefined }),
      slowRange(2),
    ]);
    expect(report.programs[0]?.rows[0]?.advice).toContain('in pages');
  });

  it('adds findings but no requests to an audit log', async () => {
    const report = await audit([line('a'), slowRange(2), slowSync(3)]);
    expect(report.total.requests).toBe(1);
    expect(report.findings.map(({ kind }) => kind)).toEqual(['etcd', 'etcdLoad']);
  });

  it('anonymizes the names in keys', async () => {
    const range = 'key:"/registry/acme.com/acmes/acme/" range_end:"/registry/acme.com/acmes/acme0"';
    const report = await audit([slowRange(1, range)], true);
    expect(report.findings).toHaveLength(1);
    expect(JSON.stringify(report)).not.toContain('acme');
  });

  it('explains a line with its own figures', () => {
    const request = openQueries({ uri: '-', text: slowRange(1) }, {}).queries()[0]?.request;
    if (request === undefined) throw new Error('the line has no request');
    const [asked, facts] = [explainRequestOfQuery(request), gatherFacts([])];
    const basis = { known: {}, text: '' };
    const { costs } = summarize({ explanation: explain(asked, facts), facts, asked, basis });
    expect(costs[0]?.text).toBe('read 9,000 keys, 81.0 MB in 2.5s (measured)');
  });
});

describe('exports', () => {
  it("takes Kibana's times as UTC, and says so", async () => {
    const report = await audit([
      'verb,requestURI,userAgent,requestReceivedTimestamp',
      'list,/api/v1/pods,heron/1,"May 6, 2026 @ 10:00:00.250"',
    ]);
    expect(report.from).toBe(START + 250);
    expect(report.notes).toContain(
      'standard input: its times have no zone, so they are taken as UTC',
    );
  });

  it("says how to get JSON instead of gcloud's YAML", async () => {
    const { warnings } = await audit(['---', 'protoPayload:', '  serviceName: k8s.io']);
    expect(warnings).toEqual([expect.stringContaining('add --format=json')]);
  });
});
