import { expect, it, vi } from 'vitest';
import type { Uri } from 'vscode';
import { AuditSession, type Logs } from '#client/reports/audit/auditSession';
import { Emitter } from '#client/common/emitter';
import { ConnectionGone } from '#client/connections/connectionGone';
import { DEMO } from '#client/connections/knownSource';
import { refused } from '#client/common/failure';
import type { EditorAccess } from '#client/status/access';
import type { AuditParams, AuditProgress, AuditRequestsParams } from '#protocol/reports/auditPage';
import { sameSource, type SourceId } from '#protocol/connections/sources';
import { window } from '#test/vscode/fake';
import { FakeServer, handle } from '../../support';

const mocks = vi.hoisted(() => ({ chooseSource: vi.fn(), saveFile: vi.fn() }));
vi.mock('vscode', () => import('#test/vscode/fake'));
vi.mock('#client/connections/choices', () => mocks);
vi.mock('#client/common/saveFile', () => mocks);
vi.mock('#common/reports/savedPage', async (original) => ({
  ...(await original<object>()),
  readPageFiles: () => Promise.resolve({ script: '', style: '' }),
}));

const prod: SourceId = { kind: 'context', id: 'prod' };
const logs = ['/logs/acme.log'];
const range = { since: 1000, until: 2000 };
const query = { resource: 'pods' };
const caller = 'inventory';
const uri = '/api/v1/pods';
const report = {
  version: 'v1.31.4',
  findings: [{ caller, uri, summary: 'inventory lists all pods.' }],
  programs: [
    { name: 'other', rows: [{ uri, requests: 7, failure: '504: too slow' }] },
    {
      name: caller,
      rows: [
        { uri, requests: 10, failure: '410' },
        { uri, requests: 30 },
        { uri: null, requests: 5 },
      ],
    },
  ],
};

async function open(paths: Logs, connected?: SourceId) {
  const state = { connected };
  const reads: AuditParams[] = [];
  const auditProgress = new Emitter<AuditProgress>();
  const server = new FakeServer({
    'etcdList/audit': (params: AuditParams) => {
      reads.push(params);
      auditProgress.fire({ runId: 'another', text: 'Not ours' });
      auditProgress.fire({ runId: params.runId, text: 'Half' });
      return { ...report, headline: params.anonymize ? 'program-1' : 'acme-agent' };
    },
    'etcdList/auditRequests': ({ paths, filter }: AuditRequestsParams) => ({
      text: JSON.stringify({ paths, filter }),
    }),
    'etcdList/pastedRequest': () => ({ query }),
  });
  const connections = {
    isOpen: (source: SourceId) => !!state.connected && sameSource(state.connected, source),
    ensureOpen: vi.fn((source: SourceId) => {
      state.connected = source;
      return Promise.resolve(handle);
    }),
    findSources: () => Promise.resolve([{ source: prod, name: 'prod', detail: '' }]),
    requireTrust: vi.fn(),
  };
  const facts = () => ({ status: { state: state.connected ? 'connected' : 'disconnected' } });
  const access = { facts, ask: vi.fn(), connect: vi.fn() } as unknown as EditorAccess;
  const panel = { explainQuery: vi.fn(), runQuery: vi.fn() };
  const lsp = Object.assign(server, { auditProgress });
  const texts = { open: vi.fn() };
  const statuses: string[] = [];
  const session = new AuditSession(
    paths,
    {
      extension: { fsPath: '/extension' } as unknown as Uri,
      lsp,
      connections,
      panel,
      access,
      texts,
    },
    { post: (message) => 'text' in message && statuses.push(message.text), close: vi.fn() },
  );
  await session.refresh();
  return { session, reads, connections, panel, state, statuses, texts };
}

it("shows its own progress, and takes no sizes from the open cluster for a user's log", async () => {
  for (const connected of [prod, DEMO.source]) {
    const { reads, statuses } = await open(logs, connected);
    expect(reads).toMatchObject([{ paths: logs, source: null }]);
    expect(statuses).toEqual(['Reading the log…', 'Half', '']);
  }
});

it('takes sizes for the sample only from the demo, and only if that is open', async () => {
  expect((await open(null, DEMO.source)).reads[0]?.source).toEqual(DEMO.source);
  const { reads, connections } = await open(null, prod);
  expect(reads[0]?.source).toBeNull();
  expect(connections.ensureOpen).not.toHaveBeenCalled();
});

it('keeps the range and the chosen cluster, but does not connect to it again', async () => {
  const { session, reads, state, connections } = await open(logs);
  mocks.chooseSource.mockResolvedValue(prod);
  await session.receive({ kind: 'addSizes' });
  await session.receive({ kind: 'range', range });
  expect(reads.at(-1)).toMatchObject({ range, source: prod });
  state.connected = undefined;
  await session.refresh();
  expect(reads.at(-1)).toMatchObject({ range, source: null });
  expect(connections.ensureOpen).toHaveBeenCalledOnce();
});

it('takes no sizes from an etcd that has taken the name of the chosen one', async () => {
  const { session, reads, state } = await open(logs);
  mocks.chooseSource.mockResolvedValue({ kind: 'etcd', id: 'secure', address: 'a' });
  await session.receive({ kind: 'addSizes' });
  expect(reads.at(-1)?.source).toEqual(state.connected);
  state.connected = { kind: 'etcd', id: 'secure', address: 'b' };
  await session.refresh();
  expect(reads.at(-1)?.source).toBeNull();
});

it('takes the sizes of the open connection if the user chooses it for one that is gone', async () => {
  const { session, reads, connections } = await open(logs);
  const gone = { kind: 'etcd', id: 'secure', address: 'a' } as const;
  mocks.chooseSource.mockResolvedValue(gone);
  connections.ensureOpen.mockRejectedValueOnce(
    new ConnectionGone(gone, { source: prod, name: 'prod' }),
  );
  await session.receive({ kind: 'addSizes' });
  await session.receive({ kind: 'readOther' });
  expect(reads.at(-1)?.source).toEqual(prod);
});

it('keeps the range over a reload', async () => {
  const before = await open(logs);
  await before.session.receive({ kind: 'range', range });
  const { session, reads } = await open(logs);
  session.restore({ title: before.session.title, reading: before.session.reading });
  await session.refresh();
  expect(reads.at(-1)).toMatchObject({ range });
});

it('adds no sizes in an untrusted workspace', async () => {
  const { session, reads, connections, statuses } = await open(logs);
  connections.requireTrust.mockImplementation(() => {
    throw refused('Trust this workspace.');
  });
  await session.receive({ kind: 'addSizes' });
  expect(statuses.at(-1)).toBe('Trust this workspace.');
  expect(reads).toHaveLength(1);
});

it('explains a watch without a connection, and runs nothing until there is one', async () => {
  const { session, panel, state } = await open(logs);
  await session.receive({ kind: 'explain', uri: '/api/v1/pods?watch=true', caller });
  expect(panel.explainQuery.mock.calls).toMatchObject([[{ query, inFile: { isWatch: true } }]]);
  await session.receive({ kind: 'run', uri, caller });
  expect(panel.runQuery).not.toHaveBeenCalled();
  state.connected = prod;
  await session.receive({ kind: 'run', uri, caller });
  expect(panel.runQuery.mock.calls).toMatchObject([[{ query, follow: false }]]);
});

it("passes the caller, its count and the server's version to Explain", async () => {
  const { session, panel } = await open(logs, prod);
  await session.receive({ kind: 'explain', uri, caller });
  const finding = 'inventory lists all pods.';
  const inLog = { caller, requests: 40, finding, version: 'v1.31.4', source: null };
  expect(panel.explainQuery.mock.calls).toMatchObject([[{ inLog }]]);
});

it('tells Explain why the requests failed, only if all of them did', async () => {
  const { session, panel } = await open(logs);
  await session.receive({ kind: 'explain', uri, caller: 'other' });
  await session.receive({ kind: 'explain', uri, caller });
  expect(panel.explainQuery.mock.calls[0]).toHaveProperty('0.inLog.failure', '504: too slow');
  expect(panel.explainQuery.mock.calls[1]).not.toHaveProperty('0.inLog.failure');
});

it("opens a row's requests of the shown range, and a card's of its own time", async () => {
  const { session, texts } = await open(logs);
  await session.receive({ kind: 'range', range });
  await session.receive({ kind: 'requests', filter: { name: caller } });
  await session.receive({ kind: 'requests', filter: { since: 1200, until: 1300 } });
  expect(texts.open.mock.calls.map(([, text]) => JSON.parse(text as string) as unknown)).toEqual([
    { paths: logs, filter: { since: 1000, until: 1999.999, name: caller } },
    { paths: logs, filter: { since: 1200, until: 1300 } },
  ]);
});

it('exports the shown range, and leaves all names out of an anonymized file', async () => {
  const { session, reads } = await open(logs);
  await session.receive({ kind: 'range', range });
  for (const anonymize of [false, true]) {
    window.showQuickPick.mockResolvedValue({ anonymize });
    await session.receive({ kind: 'export' });
  }
  const [named, anonymized] = mocks.saveFile.mock.calls.map((call) => call.join());
  expect(named).toMatch(/acme\.log.*acme-agent/s);
  expect(anonymized).toContain('program-1');
  expect(anonymized).not.toContain('acme');
  expect(reads.at(-1)).toMatchObject({ range, anonymize: true });
});
