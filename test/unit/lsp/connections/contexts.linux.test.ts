/** Kubeconfig contexts in the language server, with a scripted kubectl. */
import { existsSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import { CANCEL_LOGIN, LOGIN_CHANGED, type LoginState } from '#protocol/connections/contexts';
import { defaultQuery } from '#protocol/model';
import { kubeconfigText, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { writeFakeKubectl } from '#test/apiServer/fakeKubectl';
import {
  listOnAnySource,
  refusalOf,
  rowsOf,
  statusWhere,
  useServer,
} from '#test/processes/lspClient';
import { hasEnded } from '#test/processes/processes';
import { tempFolder } from '#test/tempFolder';
import { waitFor } from '#test/waitFor';

const prod = { context: 'prod' };
const query = { resource: 'secrets', namespace: 'web', labelSelector: 'a=b', limit: '1' };
const usage = { runId: 'u', isExact: false };
const METRICS = '--context=prod get --raw /metrics';

describe('a context', () => {
  const server = useServer();
  let folder = '';
  beforeEach(() => {
    folder = tempFolder();
    vi.stubEnv('PATH', [folder, process.env['PATH']].join(delimiter));
  });
  afterEach(() => {
    vi.unstubAllEnvs();
  });

  /** Resolves once the metrics have been read for the status. */
  async function connect(settings = {}) {
    const client = await server.start(settings);
    await client.request('etcdList/connectContext', prod);
    await statusWhere(client, (status) => status.state === 'connected' && status.probedAt > 0);
    return client;
  }

  it('lists the contexts without contacting a server', async () => {
    const calls = writeFakeKubectl(folder, '[ "$2" = current-context ] && echo staging && exit');
    const client = await server.start();
    expect(await client.request('etcdList/contexts', {})).toEqual({
      names: ['prod', 'staging'],
      current: 'staging',
    });
    expect(calls()).toEqual(['config get-contexts --output=name', 'config current-context']);
  });

  it('says why it completes no labels of Secrets, and stays connected', async () => {
    const calls = writeFakeKubectl(folder);
    const client = await connect();
    const place = { resource: 'secrets', namespace: 'web', text: 'a=', offset: 2 };
    const position = { ...place, field: 'labelSelector' } as const;
    expect(await client.request('etcdList/completeSelector', position)).toEqual({
      items: [],
      isReading: false,
      note: 'Cannot complete from the cluster. This context needs kubectl, which would fetch whole Secrets.',
    });
    expect(calls().join()).not.toContain('/secrets');
    expect(client.statuses.at(-1)?.state).toBe('connected');
  });

  it('ranks resources by size from one read of the metrics', async () => {
    const calls = writeFakeKubectl(folder);
    const client = await connect();
    const before = calls().length;
    const { tables, notes } = await client.request('etcdList/usage', usage);
    expect(notes[0]).toContain('12,700 objects, 36.0 MB');
    expect(tables[0]?.rows.map(({ cells }) => [cells[0]?.value, cells[2]?.value])).toEqual([
      ['secrets', 27e6],
      ['pods', 9e6],
      ['events', null],
    ]);
    expect(notes.join(' ')).toContain('no size for 1 resource');
    expect(calls().slice(before)).toEqual([METRICS]);
  });

  it('lists a page with its cost, and without the values of Secrets', async () => {
    const calls = writeFakeKubectl(folder);
    const client = await connect();
    const before = calls().length;
    const run = await listOnAnySource(client, query, { cells: true, serverCounters: true });
    const { total } = run;
    const path = '/api/v1/namespaces/web/secrets?labelSelector=a%3Db&limit=1';
    expect(calls().slice(before)).toEqual([METRICS, `--context=prod get --raw ${path}`, METRICS]);
    const etcd = { fetched: 700, evaluated: 650, returned: 1, requests: 3 };
    expect(total).toMatchObject({ requests: 1, continue: 'next', counts: { etcd, otherLists: 0 } });
    expect(rowsOf(client)).toMatchObject([{ name: 'first', cells: ['Opaque', '1'] }]);
    expect(JSON.stringify(client.events)).not.toMatch(/aHVudGVyMg|hunter2/);
    const next = await listOnAnySource(client, query, { listId: 'next', more: { run } });
    expect(rowsOf(client, 'next')).toMatchObject([{ name: 'second' }]);
    expect(next.total.continue).toBe('');
  });

  it.each([
    ['*/metrics) echo Forbidden >&2; exit 1', /"whyUncounted":"kubectl could not .*: Forbidden"/],
    ['*/secrets*) echo /secrets >> "$0.log"', /"otherLists":1/],
    [
      '*/metrics) echo process_start_time_seconds $$; exit',
      /"whyUncounted":"no counter of the API server shows/,
    ],
  ])('lists, and says why the cost is not exact: %s', async (arm, why) => {
    writeFakeKubectl(folder, `case "$*" in ${arm} ;; esac`);
    const client = await connect();
    expect(
      JSON.stringify((await listOnAnySource(client, query, { serverCounters: true })).total),
    ).toMatch(why);
    expect(rowsOf(client)).toMatchObject([{ name: 'first' }]);
  });

  it.each([
    [0, 7000],
    [1, 700],
  ])('analyzes the metrics of %i seconds', async (seconds, fetched) => {
    writeFakeKubectl(folder, 'case "$*" in */metrics) echo /secrets >> "$0.log";; esac');
    const client = await server.start();
    const { tables } = await client.request('etcdList/contextMetrics', { ...prod, seconds });
    expect(tables[1]?.rows[0]?.cells.map(({ value }) => value)).toContain(fetched);
  });

  /** Returns whether the context's credential plugin has run. */
  async function useLoginPlugin(): Promise<() => boolean> {
    const { url } = await startFakeApiServer((_, response) => response.end());
    const mark = join(folder, 'logged-in');
    const exec = { apiVersion: 'client.authentication.k8s.io/v1', command: 'touch', args: [mark] };
    const file = join(folder, 'kubeconfig');
    writeFileSync(file, kubeconfigText({ server: url.replace('http', 'https') }, { exec }));
    vi.stubEnv('KUBECONFIG', file);
    return () => existsSync(mark);
  }

  it('runs a credential plugin only when its context is read', async () => {
    writeFakeKubectl(folder);
    const hasRun = await useLoginPlugin();
    const client = await server.start();
    await client.request('etcdList/contexts', {});
    expect(hasRun()).toBe(false);
    const { failure } = await refusalOf(client.request('etcdList/connectContext', prod));
    expect(failure.sentence).toBe(
      'The credential plugin touch printed no token and no certificate.',
    );
    expect(hasRun()).toBe(true);
  });

  it('of another file uses only that file, although the default one has the same names', async () => {
    const start = async (name: string) => {
      const fake = await startFakeApiServer(({ url }, response) =>
        response.end(
          url === '/version' ? '{}' : 'apiserver_storage_list_total{resource="pods"} 1\n',
        ),
      );
      const file = join(folder, name);
      writeFileSync(file, kubeconfigText({ server: fake.url }));
      return { ...fake, file };
    };
    const [usual, other] = [await start('usual'), await start('other')];
    vi.stubEnv('KUBECONFIG', usual.file);
    const client = await server.start();
    const kubeconfig = other.file;
    const status = await client.request('etcdList/connectContext', { ...prod, kubeconfig });
    expect(status).toMatchObject({ source: { id: 'prod', kubeconfig }, endpoints: [other.url] });
    await client.request('etcdList/contextMetrics', { ...prod, kubeconfig, seconds: 0 });
    expect(usual.requests).toEqual([]);

    const pods = { ...defaultQuery, resource: 'pods', limit: '5' };
    const flags = `--kubeconfig=${kubeconfig} --context=prod`;
    expect(await client.request('etcdList/commands', pods)).toMatchObject({
      kubectl: `kubectl get pods -A ${flags}`,
      etcdList: `etcd-list get pods -A --limit=5 ${flags}`,
      queryFile: expect.stringMatching(/open connection.\nlist pods -A --limit=5\n$/) as string,
    });
    const own = await client.request('etcdList/commands', { ...pods, cluster: prod });
    expect(own.kubectl).toBe('kubectl get pods -A --context=prod');
  });

  it('has the same fingerprint at each connection, until its TLS settings change', async () => {
    const kubeconfig = join(folder, 'config');
    const { url } = await startFakeApiServer((_, response) => response.end('{}'));
    const client = await server.start();
    const fingerprint = async (more = {}) => {
      writeFileSync(kubeconfig, kubeconfigText({ server: url, ...more }));
      const status = await client.request('etcdList/connectContext', { ...prod, kubeconfig });
      return status.state === 'connected' && status.fingerprint;
    };
    const first = await fingerprint();
    expect(await fingerprint()).toBe(first);
    expect(await fingerprint({ 'tls-server-name': 'other' })).not.toBe(first);
  });

  it('reads the cluster of a replaced file only after the user connects again', async () => {
    const kubeconfig = join(folder, 'config');
    const params = { ...prod, kubeconfig };
    const { url, requests } = await startFakeApiServer(({ url: path = '' }, response) =>
      response.writeHead(path.endsWith('/version') ? 200 : 401).end('{}'),
    );
    writeFileSync(kubeconfig, kubeconfigText({ server: url }));
    const client = await server.start();
    await client.request('etcdList/connectContext', params);
    await statusWhere(client, (status) => status.state === 'connected' && status.probedAt > 0);
    const expired = await listOnAnySource(client, query);
    expect(expired.failure?.sentence).toContain(`renew the credentials in ${kubeconfig}`);
    writeFileSync(kubeconfig, kubeconfigText({ server: `${url}/other` }));
    const advice = /may now be another cluster.*run "Connect…" to connect again/;
    await expect(
      client.request('etcdList/contextMetrics', { ...params, seconds: 0 }),
    ).rejects.toThrow(advice);
    await expect(client.request('etcdList/commands', defaultQuery)).rejects.toThrow(advice);
    await expect(client.request('etcdList/accessVariables', null)).rejects.toThrow(advice);
    const own = await client.request('etcdList/commands', { ...defaultQuery, cluster: prod });
    expect(own.kubectl).not.toContain(kubeconfig);
    const { failure } = await listOnAnySource(client, query);
    expect(failure?.sentence).toMatch(advice);
    expect(failure?.sentence).toContain(`prod in ${kubeconfig}`);
    expect(failure?.mustConnectAgain).toBe(true);
    expect(await client.request('etcdList/probe', null)).not.toHaveProperty('unreachable');
    expect(requests.filter((request) => request.url?.startsWith('/other'))).toEqual([]);
    expect(await client.request('etcdList/connectContext', params)).toMatchObject({
      endpoints: [`${url}/other`],
    });
  });

  it('is found in a UTF-16 file, and never in the default one if its file is empty or gone', async () => {
    vi.stubEnv('PATH', folder);
    const [kubeconfig, usual] = [join(folder, 'other'), join(folder, 'usual')];
    const text = kubeconfigText({ server: 'http://127.0.0.1:1' });
    writeFileSync(usual, text);
    vi.stubEnv('KUBECONFIG', usual);
    const client = await server.start();
    const find = () => client.request('etcdList/contexts', { kubeconfig });
    // An internal failure would hide the contexts of all other files too.
    const { failure } = await refusalOf(find());
    expect(failure.code).not.toBe('internal');
    expect(failure.sentence).toMatch(/other does not exist/);
    writeFileSync(kubeconfig, '');
    expect((await find()).names).toEqual([]);
    writeFileSync(kubeconfig, `\uFEFF${text}`, 'utf16le');
    expect((await find()).names).toContain('prod');
  });

  it('passes its file to every kubectl that it starts', async () => {
    const calls = writeFakeKubectl(folder, `case "$*" in */version*) echo {}; exit;; esac`);
    const kubeconfig = join(folder, 'other');
    writeFileSync(kubeconfig, 'contexts: [');
    const client = await server.start();
    await client.request('etcdList/contexts', { kubeconfig });
    await client.request('etcdList/connectContext', { ...prod, kubeconfig });
    expect(calls().length).toBeGreaterThan(2);
    expect(calls().filter((call) => !call.endsWith(`--kubeconfig=${kubeconfig}`))).toEqual([]);
  });

  it('reads an API server without kubectl, and closes the connection', async () => {
    const calls = writeFakeKubectl(folder);
    const { url, sockets } = await startFakeApiServer(({ url: path }, response) =>
      response.end(path === '/version' ? '{}' : 'apiserver_storage_objects{resource="pods"} 12\n'),
    );
    writeFileSync(join(folder, 'kubeconfig'), kubeconfigText({ server: url }));
    vi.stubEnv('KUBECONFIG', join(folder, 'kubeconfig'));
    const client = await connect();
    const { notes } = await client.request('etcdList/usage', usage);
    expect([notes[0], calls()]).toEqual(['Total: at least 12 objects.', []]);
    await client.request('etcdList/disconnect', null);
    await expect.poll(() => [...sockets].every(({ destroyed }) => destroyed)).toBeTruthy();
  });

  it('never runs kubectl or a credential plugin in an untrusted workspace', async () => {
    const hasRun = await useLoginPlugin();
    const calls = writeFakeKubectl(folder);
    const client = await server.start({ trusted: false });
    for (const name of ['contexts', 'connectContext', 'contextMetrics'] as const) {
      const request = client.rpc.sendRequest(`etcdList/${name}`, { ...prod, seconds: 0 });
      expect((await refusalOf(request)).failure.code).toBe('untrusted');
    }
    expect(hasRun()).toBe(false);
    expect(calls()).toEqual([]);
  });

  it('refuses an empty context name, which kubectl would treat as the current one', async () => {
    const calls = writeFakeKubectl(folder);
    const request = (await server.start()).request('etcdList/connectContext', { context: '' });
    expect((await refusalOf(request)).failure.code).toBe('badRequest');
    expect(calls()).toEqual([]);
  });

  it.each([
    { labelSelector: 'a in (' },
    { resource: '/registry/pods/' },
    { readMode: 'stream' },
    { skipUnreadable: true },
    { serveFrom: 'watchCache' },
  ] as const)('refuses %j without a request', async (change) => {
    const calls = writeFakeKubectl(folder);
    const client = await connect();
    const before = calls();
    const { failure } = await refusalOf(listOnAnySource(client, { ...query, ...change }));
    expect([failure.code, calls()]).toEqual(['badRequest', before]);
  });

  it.each([
    ['echo "error: You must be logged in" >&2; exit 1', {}, /in context prod: error: You must be/],
    ['echo "<html>"; exit', {}, /^The reply to \/version is a web page, such as/],
    ['exec yes', { byteBudgetMiB: 1 }, /more than 1 MiB.*etcdList\.byteBudgetMiB/],
    ['exec sleep 600', { deadlineSeconds: 1 }, /stood still for 1 s.*etcdList\.deadlineSeconds/],
  ])('says why kubectl failed: %s', async (script, settings, why) => {
    writeFakeKubectl(folder, script);
    const client = await server.start(settings);
    const request = client.request('etcdList/connectContext', prod);
    expect((await refusalOf(request)).failure.sentence).toMatch(why);
  });

  it('says that the kubeconfig is missing only when a context is read', async () => {
    vi.stubEnv('PATH', folder);
    const client = await server.start();
    expect(await client.request('etcdList/contexts', {})).toEqual({ names: [], current: '' });
    const { failure } = await refusalOf(client.request('etcdList/connectContext', prod));
    expect(failure.sentence).toMatch(
      /^Found no kubeconfig at .*Open kubeconfig.*Connect to demo cluster/,
    );
  });

  it.each([
    ['etcdList/connectContext', prod],
    ['etcdList/contextMetrics', { ...prod, seconds: 0 }],
  ] as const)("sends a login's message during %s, and takes its Cancel", async (method, params) => {
    const login = 'echo $$ >> "$0.log"; echo "Enter the code X1" >&2; exec sleep 600';
    const calls = writeFakeKubectl(folder, login);
    const client = await server.start();
    const states: LoginState[] = [];
    client.rpc.onNotification(LOGIN_CHANGED, (state: LoginState) => void states.push(state));
    const refusal = refusalOf(client.request(method, params));
    const { id } = await waitFor(() => states[0]);
    await client.rpc.sendNotification(CANCEL_LOGIN, { id });
    expect((await refusal).failure.code).toBe('cancelled');
    const shown = { id, name: 'prod', message: 'Enter the code X1' };
    expect(states).toEqual([
      { ...shown, hasEnded: false },
      { ...shown, hasEnded: true },
    ]);
    await expect.poll(() => hasEnded(Number(calls()[1]))).toBeTruthy();
  });

  it.each(['cancel', 'shutdown'])('ends kubectl on %s', async (how) => {
    const calls = writeFakeKubectl(folder, 'echo $$ >> "$0.log"; exec sleep 600');
    const client = await server.start();
    const source = new CancellationTokenSource();
    const refusal = refusalOf(client.request('etcdList/connectContext', prod, source.token));
    const pid = Number(await waitFor(() => calls()[1]));
    if (how === 'cancel') source.cancel();
    else await client.rpc.sendRequest('shutdown');
    expect((await refusal).failure.code).toBe('cancelled');
    await expect.poll(() => hasEnded(pid)).toBeTruthy();
  });
});
