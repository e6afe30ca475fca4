import { rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import { expect, it } from 'vitest';
import type { AuditParams, AuditProgress } from '#protocol/reports/auditPage';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { sampleAuditLog } from '#engine/sources/demo/sampleAuditLog';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { runCommand } from '#test/processes/inProcess';
import { connectTo, query, refusalOf, useServer, type Client } from '#test/processes/lspClient';
import type { RequestFilter } from '#protocol/reports/requestFilter';
import { tempFolder } from '#test/tempFolder';

const server = useServer();
const folder = tempFolder({}, 'acme-logs-');
const log = join(folder, 'acme.log');
writeFileSync(log, sampleAuditLog());
writeFileSync(join(folder, 'acme-notes.txt'), 'No request here.\n');

const sample: AuditParams = {
  runId: '1',
  paths: null,
  range: null,
  source: null,
  anonymize: false,
};
const source = { kind: 'etcd', id: 'acme-prod' } as const;
const audit = (client: Client, params: Partial<AuditParams> = {}) =>
  client.request('etcdList/audit', { ...sample, ...params });

async function connected() {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  await seedCluster(etcd.store, { pods: 200 });
  const client = await server.start();
  await connectTo(client, etcd.endpoint, source.id);
  return { client, etcd };
}

it('lists the requests of a program, of a row and of an incident', async () => {
  const client = await server.start({ trusted: false });
  const { shown, episodes, total } = await audit(client);
  const linesOf = async (filter: RequestFilter = {}): Promise<string[]> => {
    const params = { runId: '2', paths: [log], filter };
    const { text } = await client.request('etcdList/auditRequests', params);
    return text.trimEnd().split('\n').slice(2);
  };
  const program = shown.tables[0].rows.find(({ item }) => item?.caller === 'deploy-bot');
  expect(program?.children?.length).toBeGreaterThan(0);
  for (const { item } of [program!, ...program!.children!]) {
    expect(await linesOf(item?.filter)).toHaveLength(item!.counts.requests);
  }
  const suffered = await linesOf(episodes.find(({ kind }) => kind === 'incident')?.filter);
  expect(suffered.filter((line) => line.includes('  429  '))).toHaveLength(total.throttled);
  expect(suffered).toEqual(
    suffered.toSorted((a, b) => a.slice(0, 24).localeCompare(b.slice(0, 24))),
  );
  await expect(linesOf({ name: 'nobody' })).rejects.toThrow('The log has no such request');
});

it("tells the sample's story, also in an untrusted workspace", async () => {
  const { findings, warnings } = await audit(await server.start({ trusted: false }));
  expect(findings.map(({ kind, program }) => `${kind} ${program}`).sort()).toEqual([
    'apiServerLoad inventory',
    'etcdLoad event-exporter',
    'throttled deploy-bot',
  ]);
  expect(findings[0]?.program).toBe('inventory');
  expect(warnings).toEqual([]);
});

it("explains a logged request for the log's version", async () => {
  const ofServer = {
    ...(JSON.parse(sampleAuditLog().split('\n')[0]!) as object),
    auditID: 'own',
    user: { username: 'system:apiserver' },
    userAgent: 'kube-apiserver/v1.31.4 (linux/amd64)',
  };
  const own = tempFolder({}, 'acme-version-');
  writeFileSync(join(own, 'audit.log'), JSON.stringify(ofServer));
  const { client } = await connected();
  const { version } = await audit(client, { paths: [own] });
  expect(version).toBe('v1.31.4');
  const given = { keys: '', matchRate: '', objectSize: '', clustered: false };
  const explain = async (of: typeof source | null) => {
    const inLog = { caller: 'inventory', version: version!, source: of };
    const params = { query: query({}), follow: true, measure: false, given, inLog };
    return client.request('etcdList/explainList', params);
  };
  for (const of of [null, source]) {
    const { summary, versionFrom } = await explain(of);
    expect(summary.answer).toContain('Kubernetes 1.31');
    expect(summary.plan?.yours?.server).toMatch(/1\.31.*from the log/);
    expect(versionFrom).toEqual({ kind: 'auditLog' });
  }
});

it('gives the panel a query for each request of the sample', async () => {
  const client = await server.start();
  const rows = (await audit(client)).programs.flatMap(({ rows }) => rows);
  expect(rows.length).toBeGreaterThan(4);
  for (const { uri, resource } of rows) {
    const pasted = await client.request('etcdList/pastedRequest', { text: `GET ${uri ?? ''}` });
    expect(pasted).toMatchObject({ query: { resource } });
  }
});

it("counts in a range what the timeline's buckets have there", async () => {
  const client = await server.start();
  const { timeline, programs } = await audit(client);
  const { start, bucketMs } = timeline!;
  const part = await audit(client, { range: { since: start, until: start + 5 * bucketMs } });
  const counts = programs.flatMap(({ buckets }) => buckets.requests.slice(0, 5));
  expect(part.total.requests).toBe(counts.reduce((a, b) => a + b));
  expect(part.isNarrowed).toBe(true);
});

it('reads the open cluster only when asked to, and then names it', async () => {
  const { client, etcd } = await connected();
  const calls = etcd.calls.length;
  const alone = await audit(client, { paths: [log] });
  expect([alone.cluster, alone.programs[0]?.sentBytes]).toEqual([null, null]);
  expect(etcd.calls).toHaveLength(calls);
  const sized = await audit(client, { paths: [log], source });
  expect(sized.cluster).toBe('acme-prod');
  expect(sized.programs[0]?.sentBytes).toBeGreaterThan(10_000_000);
  const earlier = { source, handle: { number: 0, name: 'staging', source } };
  await expect(audit(client, earlier)).rejects.toThrow('The connection changed');
});

it('names skipped files, but neither files nor the cluster in an anonymized report', async () => {
  const { client } = await connected();
  expect((await audit(client, { paths: [folder] })).warnings.join()).toContain('acme-notes.txt');
  const report = await audit(client, { paths: [folder], source, anonymize: true });
  expect(report.warnings).not.toEqual([]);
  expect(JSON.stringify(report)).not.toMatch(/acme|inventory|deploy-bot|checkout|dana|nginx/);
});

it('says which file is missing, and when there is no request', async () => {
  const client = await server.start();
  const refusal = async (name: string) =>
    JSON.stringify(await refusalOf(audit(client, { paths: [join(folder, name)] })));
  expect(await refusal('gone.log')).toContain('gone.log cannot be read: there is no such file.');
  expect(await refusal('acme-notes.txt')).toContain(
    'Found no request, and no log line that states',
  );
});

it('reports progress, and stops when it is cancelled', async () => {
  const client = await server.start();
  const cancel = new CancellationTokenSource();
  const texts: string[] = [];
  client.rpc.onNotification('etcdList/auditProgress', ({ text }: AuditProgress) => {
    texts.push(text);
    cancel.cancel();
  });
  const long = join(tmpdir(), `long-${process.pid}.log`);
  writeFileSync(long, sampleAuditLog().repeat(20));
  server.after(() => {
    rmSync(long);
  });
  const reading = client.request('etcdList/audit', { ...sample, paths: [long] }, cancel.token);
  expect(JSON.stringify(await refusalOf(reading))).toContain('"cancelled"');
  expect(texts[0]).toMatch(/^Reading long-\d+\.log: /);
});

it('gives the query that the command line prints', async () => {
  const client = await server.start({ trusted: false });
  const { text } = await client.request('etcdList/auditQuery', { engine: 'duckdb', files: [log] });
  expect(text).toContain(log);
  expect(text).toBe((await runCommand(['audit', '--print-query', 'duckdb', log])).stdout);
});

it('warns like the command line of a log that DuckDB cannot count', async () => {
  const client = await server.start({ trusted: false });
  const ask = (engine: 'duckdb' | 'kql', files: string[] | null) =>
    client.request('etcdList/auditQuery', { engine, files });
  const notes = join(folder, 'acme-notes.txt');
  const { warning } = await ask('duckdb', [notes]);
  const { stderr } = await runCommand(['audit', '--print-query', 'duckdb', notes]);
  expect(stderr).toBe(`warning: ${warning}\n`);
  expect(await ask('duckdb', [log])).toMatchObject({ warning: null });
  expect(await ask('kql', null)).toMatchObject({ warning: null });
});
