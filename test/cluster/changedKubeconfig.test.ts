/** What each front end does when its kubeconfig changes. The API server is fake, and kubectl is real. */
import { spawn } from 'node:child_process';
import {
  appendFileSync,
  copyFileSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import type { ServerResponse } from 'node:http';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, afterEach, describe, expect, inject, it, onTestFinished, vi } from 'vitest';
import { kubeconfigText, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { makeCertificates } from '#test/network/certificates';
import { listOnAnySource, startProcess, statusWhere } from '#test/processes/lspClient';
import { connectMcp } from '#test/processes/mcpClient';
import { programs } from '#test/processes/programs';
import { waitFor } from '#test/waitFor';

const kubectl = inject('cluster')?.kubectl;
const certificates = makeCertificates();
afterEach(() => vi.unstubAllEnvs());
afterAll(() => certificates.remove());

const PODS = { apiVersion: 'v1', kind: 'PodList', metadata: { resourceVersion: '7' }, items: [] };

async function startCluster(userFields: object) {
  const state = { oldTokenGets: 200, watches: [] as ServerResponse[] };
  const { url, requests } = await startFakeApiServer(({ url: path = '', headers }, response) => {
    const code = headers.authorization === 'Bearer old' ? state.oldTokenGets : 200;
    response.writeHead(path.endsWith('/metrics') ? 404 : code, {
      'content-type': 'application/json',
    });
    if (code === 200 && path.includes('watch=')) {
      state.watches.push(response);
      response.flushHeaders();
    } else response.end(JSON.stringify(code === 200 ? PODS : {}));
  }, certificates);
  const folder = mkdtempSync(join(certificates.dir, 'home-'));
  const at = (name: string) => join(folder, name);
  const config = (cluster: object = {}, user: object = { token: 'new' }) =>
    kubeconfigText(
      { server: url, 'certificate-authority': at('ca'), ...cluster },
      { ...userFields, ...user },
    );
  const write = (text: string, name = 'config') => writeFileSync(at(name), text);
  const restore = () => {
    copyFileSync(certificates.ca, at('ca'));
    write(config({}, { tokenFile: at('token') }));
  };
  write('old', 'token');
  restore();
  vi.stubEnv('KUBECONFIG', at('earlier') + delimiter + at('config'));
  vi.stubEnv('PATH', [dirname(kubectl!), process.env['PATH']].join(delimiter));
  const gotNewToken = () => requests.some(({ headers }) => headers.authorization === 'Bearer new');
  return { state, url, at, config, write, restore, gotNewToken };
}

type Cluster = Awaited<ReturnType<typeof startCluster>>;

/** Connects, and returns a function that reads again. That resolves with `ok` or the error. */
type FrontEnd = (cluster: Cluster) => Promise<() => Promise<string>>;

const editor: FrontEnd = async () => {
  const client = await startProcess();
  onTestFinished(() => client.stop());
  await client.request('etcdList/connectContext', { context: 'prod' });
  await statusWhere(client, (status) => status.state === 'connected' && status.probedAt > 0);
  return () =>
    listOnAnySource(client, { limit: '1' }).then(
      ({ failure }) => failure?.sentence ?? 'ok',
      String,
    );
};

const mcp: FrontEnd = async () => {
  const { client, call } = await connectMcp(['mcp', '--context=prod'], {
    program: ['env', `KUBECONFIG=${process.env['KUBECONFIG']}`, process.execPath, programs.cli],
  });
  onTestFinished(() => client.close());
  return async () => {
    const { isError, text } = await call('run_list', { resource: 'pods', limit: 1 });
    return isError ? text : 'ok';
  };
};

const watch: FrontEnd = async ({ state: { watches } }) => {
  const child = spawn(process.execPath, [programs.cli, 'get', 'pods', '-w', '--context=prod']);
  onTestFinished(() => void child.kill());
  let errors = '';
  let hasEnded = false;
  let isWaiting = false;
  child.stderr.on('data', (piece: Buffer) => (errors += piece.toString()));
  child.on('close', () => (hasEnded = true));
  await waitFor(() => watches[0]);
  return async () => {
    const running = isWaiting ? undefined : watches.pop();
    running?.end();
    await waitFor(
      () => watches.length > 0 || hasEnded || (running && errors.includes('missing or empty')),
    );
    isWaiting = watches.length === 0;
    return isWaiting ? errors : 'ok';
  };
};

type Change = [title: string, edit: (cluster: Cluster) => unknown];

const HARMLESS: Change[] = [
  ['a new token', ({ write, config }) => write(config())],
  ['a second authority', ({ at }) => appendFileSync(at('ca'), readFileSync(certificates.wrongCa))],
];
const GONE: Change[] = [
  ['missing', ({ at }) => ['config', 'ca'].forEach((name) => rmSync(at(name)))],
  ['empty', ({ write }) => write('')],
];
const FOREIGN: Change[] = [
  ['another address', ({ write, config, url }) => write(config({ server: `${url}/other` }))],
  ['another user', ({ write, config }) => write(config().replaceAll('"u"', '"admin"'))],
  [
    'a user from another file',
    ({ write }) => write('users: [{name: u, user: {token: new}}]', 'earlier'),
  ],
];

describe.skipIf(kubectl === undefined).each([
  ['directly', {}],
  ['through kubectl', { 'only-for-kubectl': true }],
])('%s', (_way, userFields) => {
  describe.each(Object.entries({ editor, mcp, 'get -w': watch }))('%s', (_name, connect) => {
    /** Connects, and then lets the server refuse the first token. */
    async function start(status = 401) {
      const cluster = await startCluster(userFields);
      const read = await connect(cluster);
      cluster.state.oldTokenGets = status;
      return { ...cluster, read };
    }

    it.each(HARMLESS)('goes on with %s', async (_, edit) => {
      const cluster = await start();
      cluster.write(cluster.config());
      edit(cluster);
      expect(await cluster.read()).toBe('ok');
    });

    // A 403 ends a watch.
    if (connect !== watch) {
      it('uses a new token after a 403', async () => {
        const { read, write, config } = await start(403);
        expect(await read()).toMatch(/forbidden/i);
        write(config());
        expect(await read()).toBe('ok');
      });
    }

    it.each(GONE)('takes no new token while the file is %s', async (_, edit) => {
      const cluster = await start();
      cluster.write('new', 'token');
      edit(cluster);
      expect(await cluster.read()).toMatch(/missing or empty/);
      expect(cluster.gotNewToken()).toBe(false);

      cluster.restore();
      expect(await cluster.read()).toBe('ok');
    });

    it.each(FOREIGN)('takes nothing from %s, and asks to connect again', async (_, edit) => {
      const cluster = await start();
      edit(cluster);
      const said = await cluster.read();
      expect(cluster.gotNewToken()).toBe(false);
      expect(said).toMatch(/connect again|restart this command/);
    });
  });
});
