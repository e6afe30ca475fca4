/** Compares the command line with `contract.ts` when it reads a snapshot, or a cluster through a context. */
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import { kubeconfigText, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { writeFakeKubectl } from '#test/apiServer/fakeKubectl';
import { shopSnapshot } from '#test/backups/shopSnapshot';
import { cli } from '#test/processes/cli';
import { zipOf } from '../unit/diagnosis/audit/log/support';
import * as contract from './contract';
import { expectShape } from './shape';
import {
  bodyClient,
  client,
  copySamples,
  csvRows,
  htmlOf,
  jsonOf,
  lines,
  outcome,
  recordsOf,
  type Listed,
} from './support';

const { exitCodes } = contract;

const dir = copySamples();

/** The value of every Secret in the snapshot and in the fake cluster. */
const secret = 'aHVudGVyMg==';

/**
 * Saved by etcd 3.6. The ConfigMap `logging` was written twice and `removed` was deleted. Three Secrets are
 * named after the provider that encrypted them, and repeat their value in the last-applied annotation.
 */
const snapshot = gunzipSync(readFileSync(join(dir, 'snapshot.db.gz')));

describe('--snapshot', () => {
  writeFileSync(join(dir, 'snapshot.db'), snapshot);
  const read = (...args: string[]) =>
    cli.run([...args, '--snapshot=snapshot.db', '-o', 'json'], { cwd: dir });
  const decrypt = '--encryption-config=encryption.yaml';

  it('lists the latest values and no deleted object', async () => {
    const list = jsonOf(await read('get', 'configmaps'));
    expectShape(list, contract.list);
    expect(list).toMatchObject({
      metadata: { resourceVersion: '8' },
      items: [{ metadata: { name: 'logging', managedFields: [{}] }, data: { level: 'warn' } }],
    });
  });

  it('hides managedFields with --show-managed-fields=false', async () => {
    const { items } = jsonOf(
      await read('get', 'configmaps', '--show-managed-fields=false'),
    ) as Listed;
    expect(items.map(({ metadata }) => 'managedFields' in metadata)).toEqual([false]);
  });

  it('reports the exact usage at the latest revision', async () => {
    const usage = jsonOf(await read('usage'));
    expectShape(usage, contract.usage);
    expectShape(usage, { databases: [{ oldBytes: 'number' }] });
    expect(usage).toMatchObject({
      exact: true,
      total: { objects: 4, bytes: 1120, marginBytes: 0 },
    });
  });

  it('usage names the revision and the time of the newest write', async () => {
    writeFileSync(join(dir, 'shop.db'), shopSnapshot());
    const usage = jsonOf(await cli.run(['usage', '--snapshot=shop.db', '-ojson'], { cwd: dir }));
    expectShape(usage, contract.usageOfSnapshot);
    const writeTime: unknown = expect.stringMatching(/^2026-12-30T[\d:.]+Z$/);
    expect(usage).toMatchObject({ snapshot: { revision: '45', writeTime, hasChecksum: true } });
  });

  it('reads only the last of two snapshots, and names the other on standard error', async () => {
    const result = await read('get', 'configmaps', '--snapshot=history.db.gz');
    expect(jsonOf(result)).toMatchObject({ items: [{ metadata: { name: 'logging' } }] });
    expect(result.stderr).toContain('history.db.gz');
  });

  it('serve lists the access reviews in its discovery', async () => {
    const serve = ['serve', '--snapshot=snapshot.db', '--', ...bodyClient];
    const result = await cli.run([...serve, '/apis/authorization.k8s.io/v1'], { cwd: dir });
    expect(jsonOf(result)).toMatchObject({
      resources: [{ name: 'selfsubjectaccessreviews', namespaced: false, verbs: ['create'] }],
    });
  });

  it('decrypts Secrets with --encryption-config', async () => {
    expect(jsonOf(await read('get', 'secrets', decrypt, '--show-secrets'))).toMatchObject({
      items: ['aescbc', 'aesgcm', 'secretbox'].map((name) => ({
        metadata: { name },
        data: { key: secret },
      })),
    });
  });

  it.each([
    [[], { unreadable: 3 }],
    [[decrypt], { unreadable: 0 }],
  ])('usage with %j counts the Secrets as %j', async (flags, contents) => {
    const report = jsonOf(await read('usage', 'secrets', ...flags));
    expect(report).toMatchObject({ resources: [{ contents }] });
  });

  it('masks decrypted Secrets and their last-applied annotation', async () => {
    const result = await read('get', 'secrets', decrypt);
    expectShape(jsonOf(result), { items: [{ data: { key: 'string' } }] });
    expect(result.stdout + result.stderr).not.toContain(secret);
  });

  it('exits with 1 for encrypted objects without --encryption-config', async () => {
    expect((await read('get', 'secrets')).code).toBe(exitCodes.failed);
  });

  it('get --show-storage adds the stored version and the encryption key', async () => {
    const args = ['get', 'secrets', '--show-storage', '--snapshot=snapshot.db', decrypt];
    const { stdout } = await cli.run(args, { cwd: dir });
    const [header, first] = lines(stdout.replace(/ +/g, ' '));
    expect(header).toBe(contract.tables.getStorage);
    expect(first).toMatch(/ v1 aescbc \(sample\)$/);
  });

  it('recover --show-secrets prints a value only on standard output', async () => {
    const args = ['recover', 'secret/aescbc', '-n', 'shop', '--show-secrets', decrypt];
    const result = await cli.run([...args, '--snapshot=snapshot.db'], { cwd: dir });
    expect([outcome(result), result.stdout]).toEqual([0, expect.stringContaining(secret)]);
    expect(result.stderr).not.toContain(secret);
  });

  it('recover exits with 1 for a Secret without --show-secrets, and prints no value', async () => {
    const args = ['recover', 'secret/aescbc', '-n', 'shop', decrypt, '--snapshot=snapshot.db'];
    const { code, stdout, stderr } = await cli.run(args, { cwd: dir });
    expect([code, stderr]).toEqual([exitCodes.failed, expect.stringContaining('--show-secrets')]);
    expect(stdout + stderr).not.toContain(secret);
  });

  it('get --contains does not search a Secret, even with --show-secrets', async () => {
    const result = await read('get', 'secrets', `--contains=${secret}`, '--show-secrets', decrypt);
    expect(jsonOf(result)).toMatchObject({ items: [] });
  });

  it('history --diff masks Secrets', async () => {
    const result = await read('history', 'secrets', '-A', '--diff', decrypt);
    expect((jsonOf(result) as { changes: object[] }).changes[0]).toMatchObject({
      texts: { masked: true },
    });
    expect(result.stdout + result.stderr).not.toContain(secret);
  });

  it('history lists the changes of a whole namespace, newest first, with both states', async () => {
    const found = jsonOf(await read('history', '/registry/', '-n', 'shop', '--diff', decrypt));
    expect(found).toMatchObject({
      oldestRevision: '1',
      latestRevision: '8',
      hasMore: false,
      hasKubernetes: true,
      snapshot: { hasChecksum: true, isDataFile: false },
    });
    expect(found).not.toHaveProperty('snapshot.damage');
    const { changes } = found as { changes: Record<string, unknown>[] };
    expect(
      changes.slice(2, 5).map(({ type, name, before, after }) => [type, name, before, after]),
    ).toEqual([
      ['created', 'aescbc', undefined, '6'],
      ['deleted', 'removed', '4', undefined],
      ['changed', 'logging', '3', '4'],
    ]);
    const level = (name: string): unknown => expect.stringContaining(`level: ${name}`);
    expect(changes[4]).toMatchObject({
      keyHex: Buffer.from('/registry/configmaps/shop/logging').toString('hex'),
      texts: { before: level('debug'), after: level('warn'), masked: false },
    });
  });

  it('get --revision prints the list of that time', async () => {
    expect(jsonOf(await read('get', 'cm', '--revision=3'))).toMatchObject({
      metadata: { resourceVersion: '3' },
      items: [{ data: { level: 'debug' } }, { metadata: { name: 'removed' } }],
    });
  });

  it('get --revision exits with 3 for a revision that the snapshot has compacted', async () => {
    const file = join(import.meta.dirname, '../unit/engine/sources/snapshot/restored.db.gz');
    const result = await cli.run(['get', '/registry/', '--revision=2', `--snapshot=${file}`]);
    expect(result).toMatchObject({ code: exitCodes.expired, stdout: '' });
  });

  it('get --show-storage covers every resource of a namespace', async () => {
    const args = ['get', '/registry/', '-n', 'shop', '--show-storage', '--snapshot=snapshot.db'];
    const result = await cli.run([...args, decrypt], { cwd: dir });
    expect(outcome(result)).toBe(0);
    expect(result.stdout).toMatch(/^KEY .* STORED AS +ENCRYPTION\b/);
    expect(result.stdout).toMatch(/^\/registry\/configmaps\/shop\/logging .* v1 +none$/m);
    expect(result.stdout).toMatch(/^\/registry\/secrets\/shop\/aesgcm .* v1 +aesgcm \(sample\)$/m);
  });

  it('resources --storage counts the objects of each resource by version and key', async () => {
    const encrypted = ['aescbc', 'aesgcm', 'secretbox'].map((provider) => ({
      apiVersion: null,
      encryption: { provider, keyName: 'sample' },
      objects: 1,
    }));
    const report = jsonOf(await read('resources', '--storage'));
    expect(report).not.toHaveProperty('snapshot.damage');
    expect(report).toMatchObject({
      snapshot: { hasChecksum: true, isDataFile: false },
      resources: [
        { resource: 'configmaps', stored: [{ apiVersion: 'v1', encryption: null, objects: 1 }] },
        { resource: 'secrets', stored: encrypted },
      ],
    });
  });

  it('history --deleted names the revision at which get finds the object', async () => {
    expect(jsonOf(await read('history', 'cm', '-A', '--deleted'))).toMatchObject({
      changes: [{ type: 'deleted', name: 'removed', revision: '5', before: '4' }],
    });
    const old = jsonOf(await read('get', 'cm', 'removed', '-n', 'shop', '--revision=4'));
    expect(old).toMatchObject({ metadata: { name: 'removed' } });
  });

  it.each([
    ['configmaps/removed', [], 404],
    ['configmaps/removed', ['--revision=4'], 200],
    ['secrets', [decrypt], 403],
  ])('serve answers %s with %j by %i', async (path, flags, status) => {
    const args = ['serve', '--snapshot=snapshot.db', ...flags, '--', ...client];
    const result = await cli.run([...args, `/api/v1/namespaces/shop/${path}`], { cwd: dir });
    expect([outcome(result), result.stdout]).toEqual([0, `${status}\n`]);
  });

  it('serve --show-secrets sends the values of a Secret', async () => {
    const serve = ['serve', '--snapshot=snapshot.db', decrypt, '--show-secrets'];
    const program = [...bodyClient, '/api/v1/namespaces/shop/secrets/aescbc'];
    const result = await cli.run([...serve, '--', ...program], { cwd: dir });
    expect(jsonOf(result)).toMatchObject({ data: { key: secret } });
  });

  it('serve prints a receipt with the selector, the requests and the matches', async () => {
    const serve = ['serve', '--snapshot=snapshot.db', '--receipt=json', '--', ...client];
    const { stderr } = await cli.run([...serve, '/api/v1/configmaps?labelSelector=!tier'], {
      cwd: dir,
    });
    expect(/^\{"type":"(\w+)"/m.exec(stderr)?.[1]).toBe('list');
    expect(recordsOf(stderr)).toMatchObject({
      list: { labelSelector: '!tier' },
      total: { returned: 1 },
    });
    expectShape(recordsOf(stderr)['request'], contract.receipt.request);
  });

  writeFileSync(join(dir, 'cut.db'), shopSnapshot().subarray(0, -1));

  it('lint says that the snapshot is damaged, and exits with 1', async () => {
    const { code, stdout } = await cli.run(['lint', '-A', '--snapshot=cut.db', '-ojson'], {
      cwd: dir,
    });
    expect(code).toBe(exitCodes.failed);
    expect(JSON.parse(stdout)).toMatchObject({ cluster: { isDamaged: true } });
  });

  it.each([
    ['snapshot.db', 'SIGINT', exitCodes.done],
    ['snapshot.db', 'SIGHUP', exitCodes.hungUp],
    ['cut.db', 'SIGINT', exitCodes.failed],
  ] as const)(
    'serve of %s prints one line that sets KUBECONFIG, and ends at %s with %i',
    async (file, signal, wanted) => {
      let path = '';
      const { code, stdout } = await cli.run(['serve', `--snapshot=${file}`], {
        cwd: dir,
        env: { ETCD_LIST_SHELL: 'bash' },
        whileRunning: async (child) => {
          onTestFinished(() => void child.kill());
          const line = String(await once(child.stdout!, 'data'));
          path = line.slice('export KUBECONFIG='.length).trim().replaceAll("'", '');
          const isThere = existsSync(path);
          child.kill(process.platform === 'win32' ? 'SIGINT' : signal);
          expect(isThere).toBe(true);
        },
      });
      expect(stdout).toMatch(/^export KUBECONFIG=.+\n$/);
      // Windows ends the process at once.
      if (process.platform === 'win32') return;
      expect([code, existsSync(path)]).toEqual([wanted, false]);
    },
  );

  it('exits with 2 for a truncated file', async () => {
    writeFileSync(join(dir, 'short.db'), snapshot.subarray(0, 3 * 4096));
    const result = await cli.run(['get', 'configmaps', '--snapshot=short.db'], { cwd: dir });
    expect(result).toMatchObject({ code: exitCodes.usage, stdout: '' });
  });

  it('prints the rows and exits with 1 if the SHA-256 is wrong', async () => {
    writeFileSync(join(dir, 'changed.db'), Buffer.from(snapshot).fill(1, snapshot.length - 32));
    const result = await cli.run(['get', 'configmaps', '--snapshot=changed.db', '-o', 'name'], {
      cwd: dir,
    });
    expect(result).toMatchObject({ code: exitCodes.failed, stdout: 'configmap/logging\n' });
  });
});

/**
 * Saved by etcd 3.6. `counter` wrote the ConfigMap `stock` five times. Three Secrets in `billing` are a Helm
 * release and have `secret` in an annotation. One more is in `shop`, and one key is outside of the root.
 */
describe('a snapshot with history', () => {
  const history = gunzipSync(readFileSync(join(dir, 'history.db.gz')));
  const run = (...args: string[]) => cli.run(args, { cwd: dir });

  it('usage reads gzip, and names what takes up space without printing a value', async () => {
    const result = await run('usage', '--snapshot=history.db.gz', '-o', 'json');
    const usage = jsonOf(result) as { largestObjects: object[]; findings: unknown };
    const key = '/registry/configmaps/shop/stock';
    expectShape(usage, contract.usageWithHistory);
    expectShape(usage.findings, contract.usageFindings);
    expect(usage.largestObjects[0]).toMatchObject({ key, bytes: 540 });
    expect(usage).toMatchObject({
      mostRewritten: [{ key, writes: 5, bytes: 2204, writer: 'counter', fields: ['data.shelf'] }],
      families: [{ kind: 'helm', objects: 3 }],
      outside: [{ prefix: 'calico/', keys: 1 }],
    });
    expect(result.stdout + result.stderr).not.toMatch(new RegExp(`aisle|${secret}`));
  });

  it('serve runs a program, prints its lists as JSON and returns its exit code', async () => {
    const serve = ['serve', '--snapshot=history.db.gz', ...contract.flags.serve];
    const result = await run(...serve, '--', ...client, '/api/v1/namespaces/shop/secrets');
    expect([outcome(result), result.stdout]).toEqual([0, '200\n']);
    const records = recordsOf(result.stderr);
    expect(records).toMatchObject({
      list: { resource: 'secrets', namespace: 'shop', labelSelector: '', fieldSelector: '' },
      request: { n: 1 },
      total: { continue: '' },
    });
    const script =
      'process.exitCode = 7; JSON.parse(fs.readFileSync(process.env.KUBECONFIG))["current-context"]';
    expect(await run(...serve, process.execPath, '-p', script)).toMatchObject({
      code: 7,
      stdout: 'etcd-list\n',
    });
  });

  it('history lists the changes of an object, and get reads it as it was', async () => {
    const stock = ['cm', 'stock', '-n', 'shop', '--snapshot=history.db.gz', '-o', 'json'];
    const found = jsonOf(await run('history', ...stock, '--limit=1', '--diff', '--show-secrets'));
    const text: unknown = expect.any(String);
    const place = {
      key: '/registry/configmaps/shop/stock',
      keyHex: text,
      namespace: 'shop',
      name: 'stock',
    };
    const states = { before: text, after: text };
    const change = {
      revision: text,
      type: 'changed',
      fields: ['data.shelf'],
    };
    expect(found).toMatchObject({
      changes: [{ ...place, ...states, ...change, texts: states }],
      oldestRevision: text,
      latestRevision: text,
      isLive: false,
      hasMore: true,
      unreadable: 0,
      cost: { requests: 0, bytes: 0, replayedRevisions: 0 },
    });
    const all = jsonOf(await run('history', ...stock)) as { changes: object[] };
    expect(all.changes.at(-1)).toMatchObject({ type: 'created', writer: 'counter' });
    const { before } = (found as { changes: [{ before: string }] }).changes[0];
    const old = jsonOf(await run('get', ...stock, `--revision=${before}`));
    expect(old).toMatchObject({ metadata: { resourceVersion: before } });
    const flags = ['-A', '-l', 'app', '--deleted', '--yes', '--snapshot=history.db.gz', '-ojson'];
    expect(jsonOf(await run('history', 'cm', ...flags))).toMatchObject({ changes: [] });
  });

  it('recover prints YAML, and fails if it leaves out a Secret', async () => {
    const shop = ['-n', 'shop', '--snapshot=history.db.gz'];
    const stock = await run('recover', 'cm/stock', ...shop);
    expect([outcome(stock), stock.stdout]).toEqual([0, expect.stringContaining('name: stock\n')]);
    const masked = await run('recover', 'secrets', ...shop);
    expect(masked).toMatchObject({ code: 1, stdout: '' });
    expect(masked.stderr).not.toContain(secret);
  });

  it('get and query files list a key outside of the root with --prefix', async () => {
    const from = ['--snapshot=history.db.gz', '-o', 'json'];
    const items = [{ key: 'calico/block-1', modRevision: '11', size: 4, value: 'free' }];
    expect(jsonOf(await run('get', '--prefix=cal', ...from))).toMatchObject({ items });
    const wide = await run('get', '--prefix=cal', '--snapshot=history.db.gz', '-o', 'wide');
    expect(wide.stdout.replace(/ +/g, ' ')).toContain(contract.tables.getPrefixWide);
    const keys = await run('get', 'cal', '--prefix', '--keys-only', '--snapshot=history.db.gz');
    expect(keys.stdout).toBe('calico/block-1\n');
    writeFileSync(join(dir, 'keys.etcdlist'), 'list --prefix cal\n');
    expect(jsonOf(await run('run', 'keys.etcdlist', ...from))).toMatchObject([{ list: { items } }]);
  });

  it('takes --prefix before get, as etcdctl does', async () => {
    const result = await run('--prefix', 'get', 'cal', '--keys-only', '--snapshot=history.db.gz');
    expect(result).toMatchObject({ code: 0, stdout: 'calico/block-1\n' });
  });

  it('get and query files search inside objects, but not inside Secrets', async () => {
    const from = '--snapshot=history.db.gz';
    const { stdout } = await run('get', 'cm', '--contains=aisle', from);
    expect(stdout.split('\n')[0]?.replace(/ +/g, ' ')).toBe(contract.tables.getSearch);
    expect(stdout).toMatch(/^shop +stock .* data\.\w+$/m);
    const queries = [
      'list cm --contains aisle',
      `list secrets --contains ${secret}`,
      'list --prefix cal --contains free',
      'list --prefix cal --contains block',
    ].join('\n###\n');
    writeFileSync(join(dir, 'search.etcdlist'), queries);
    expect(jsonOf(await run('run', 'search.etcdlist', from, '-o', 'json'))).toMatchObject([
      { list: { items: [{ metadata: { name: 'stock' } }] } },
      { list: { items: [] } },
      { list: { items: [{ value: 'free' }] } },
      { list: { items: [{ key: 'calico/block-1' }] } },
    ]);
  });

  it('contains in a YAML query finds the key of a map, and is case-sensitive', async () => {
    const queries = ['shelf', 'AISLE'].map((text) => `resource: configmaps\ncontains: ${text}\n`);
    writeFileSync(join(dir, 'search.etcdlist.yaml'), queries.join('---\n'));
    const result = await run('run', 'search.etcdlist.yaml', '--snapshot=history.db.gz', '-ojson');
    expect(jsonOf(result)).toMatchObject([{ list: { items: [{}] } }, { list: { items: [] } }]);
  });

  it('serve answers discovery and lists, refuses writes and strangers, and cleans up', async () => {
    const script = join(import.meta.dirname, './serveClient.mjs');
    const answers = jsonOf(
      await run('serve', '--snapshot=history.db.gz', process.execPath, script),
    );
    expect(answers).toMatchObject({
      discovery: {
        body: {
          resources: expect.arrayContaining([
            expect.objectContaining({ name: 'configmaps' }),
          ]) as unknown,
        },
      },
      list: { body: { kind: 'ConfigMapList', items: [{ metadata: { name: 'stock' } }] } },
      write: { status: 405 },
      withoutToken: { status: 401 },
    });
    expect(existsSync((answers as { kubeconfig: string }).kubeconfig)).toBe(false);
  });

  it('usage reads zip, and reports on one resource in one namespace', async () => {
    writeFileSync(join(dir, 'history.zip'), zipOf({ 'etcd-snapshot': history }));
    const result = await run(
      'usage',
      'secrets',
      '-n',
      'billing',
      '--snapshot=history.zip',
      '-o',
      'csv',
    );
    const rows = csvRows(result, contract.csv.usage).map((row) => row.split(',', 3).join());
    expect(rows).toEqual(['secrets,,3', 'secrets,billing,3']);
  });

  it('get reads a data directory, and masks the annotations of Secrets', async () => {
    mkdirSync(join(dir, 'etcd/member/snap'), { recursive: true });
    writeFileSync(join(dir, 'etcd/member/snap/db'), history.subarray(0, -32));
    const result = await run('get', 'secrets', '-n', 'billing', '--snapshot=etcd', '-o', 'json');
    expectShape(jsonOf(result), { items: [{ metadata: { annotations: { backup: 'string' } } }] });
    expect(result.stdout + result.stderr).not.toContain(secret);
  });

  it('overview gives no all-clear, since a snapshot shows no load', async () => {
    const overview = jsonOf(await run('overview', '--snapshot=snapshot.db.gz', '-o', 'json'));
    expect(overview).toMatchObject({
      status: 'unknown',
      parts: [{ question: 'usage', status: 'healthy' }],
    });
  });

  it('overview --anonymize replaces the names of the file, the objects and their writer', async () => {
    const names = /history\.db|shop|billing|stock|\bcounter\b/;
    const args = ['overview', '--snapshot=history.db.gz', '-o', 'json'];
    expect((await run(...args)).stdout).toMatch(names);
    const result = await run(...args, '--anonymize');
    expectShape(jsonOf(result), contract.overview);
    expect(result.stdout).not.toMatch(names);
  });

  it('overview prints a page', async () => {
    const page = htmlOf(await run('overview', '--snapshot=history.db.gz', '-o', 'html'));
    expect(page.includes('configmaps')).toBe(true);
  });
});

describe('a context without kubectl', () => {
  const pods = { name: 'pods', kind: 'Pod', namespaced: true, verbs: ['get', 'list'] };
  const replies: Readonly<Record<string, object>> = {
    '/version': { major: '1', minor: '34', gitVersion: 'v1.34.3' },
    '/api': { kind: 'APIVersions', versions: ['v1'] },
    '/apis': { kind: 'APIGroupList', groups: [] },
    '/api/v1': { kind: 'APIResourceList', groupVersion: 'v1', resources: [pods] },
    '/api/v1/pods': {
      apiVersion: 'v1',
      kind: 'PodList',
      metadata: { resourceVersion: '7' },
      items: [{ metadata: { namespace: 'shop', name: 'till' } }],
    },
  };
  const scrape = `${readFileSync(join(dir, 'scrape.txt'), 'utf8')}apiserver_storage_objects{resource="pods"} 12\n`;

  /** The server refuses every continue token as expired. */
  async function direct(args: readonly string[], input = '') {
    const server = await startFakeApiServer((request, response) => {
      const { pathname, searchParams } = new URL(request.url ?? '', server.url);
      const reply = replies[pathname];
      const firstPageCode = reply ? 200 : 404;
      const code = searchParams.has('continue') ? 410 : firstPageCode;
      const status = { kind: 'Status', code, reason: code === 410 ? 'Expired' : 'NotFound' };
      if (pathname === '/metrics') response.end(scrape);
      else response.writeHead(code).end(JSON.stringify(code === 200 ? reply : status));
    });
    writeFileSync(join(dir, 'kubeconfig'), kubeconfigText({ server: server.url }));
    const env = { PATH: '', ...(args.includes('--context=.') && { KUBECONFIG: 'kubeconfig' }) };
    const result = await cli.run(args, { cwd: dir, env, input });
    expect(new Set(server.requests.map(({ method }) => method))).toEqual(new Set(['GET']));
    return result;
  }

  it('get and run list in the current context', async () => {
    const listed = { code: exitCodes.done, stdout: 'pod/till\n' };
    expect(await direct(['get', 'pods', '--context=.', '-o', 'name'])).toMatchObject(listed);
    const args = ['run', '-', '--kubeconfig=kubeconfig', '-o', 'name'];
    expect(await direct(args, 'list pods\n')).toMatchObject(listed);
  });

  it('resources prints the counts of the API server', async () => {
    const result = await direct(['resources', '--context=.']);
    expect([outcome(result), result.stdout]).toEqual([0, expect.stringMatching(/^pods +12\b/m)]);
  });

  it('explain says who counted the matches, and that it spared no Secrets', async () => {
    const result = await direct(['explain', 'pods', '-l', 'a=b', '--context=.', '-o', 'json']);
    const matches = { by: 'server', objects: 1, matched: 1, places: 1 };
    expect(jsonOf(result)).toMatchObject({
      estimate: { stored: { source: { matches, sparedSecrets: false } } },
    });
  });

  it('get exits with 3 for 410 Gone', async () => {
    const [token = ''] = Object.values(contract.tokens);
    const result = await direct(['get', 'pods', '--context=.', '--limit=1', `--continue=${token}`]);
    expect(result).toMatchObject({ code: exitCodes.expired, stdout: '' });
  });

  it('overview answers who loads the cluster and what fills etcd', async () => {
    const result = await direct(['overview', '--context=.', '--interval=1s', '-o', 'json']);
    const overview = jsonOf(result) as { parts: { question: string }[] };
    expectShape(overview, contract.overview);
    expect(overview.parts.map(({ question }) => question).sort()).toEqual(['load', 'usage']);
    expectShape(overview, contract.health);
    expect(overview).toHaveProperty(
      'status',
      expect.stringMatching(/^(?:trouble|healthy|unknown)$/),
    );
  });

  it('overview --anonymize replaces the context and its address', async () => {
    const result = await direct([
      'overview',
      '--context=.',
      ...contract.flags.overview,
      '--interval=1s',
    ]);
    expectShape(jsonOf(result), contract.overview);
    expect(result.stdout).not.toMatch(/\bprod\b|127\.0\.0\.1/);
  });
});

describe.skipIf(process.platform === 'win32')('--context', () => {
  /** Only the fake kubectl knows the context. `before` is the start of its script. */
  async function through(args: readonly string[], before?: string) {
    const bin = join(dir, 'bin');
    const calls = writeFakeKubectl(bin, before);
    const env = {
      PATH: `${bin}${delimiter}${process.env['PATH'] ?? ''}`,
      KUBECONFIG: join(dir, 'missing-kubeconfig'),
    };
    const result = await cli.run([...args, '--context=prod'], { cwd: dir, env });
    return { ...result, calls: calls() };
  }

  it('get reads all pages with GET requests only, and prints their cost', async () => {
    const result = await through(['get', 'secrets', '-o', 'name', '--receipt=json']);
    expect(outcome(result)).toBe(0);
    expect(result.stdout).toBe('secret/first\nsecret/second\n');
    const { apiServer } = recordsOf(result.stderr);
    expectShape(apiServer, contract.receipt.apiServer);
    expect(apiServer).toMatchObject({ requests: 2, rows: 2, etcd: { lists: 2, fetched: 1400 } });
    const local = /^(?:config (?:view|get-contexts|current-context)|version)\b/;
    const sent = result.calls.filter((call) => !local.test(call));
    expect(sent).not.toEqual([]);
    for (const call of sent) {
      expect(call).toMatch(/--context[= ]prod\b/);
      expect(call).toMatch(/\bget .*--raw\b/);
    }
  });

  it('get masks Secrets', async () => {
    const result = await through(['get', 'secrets', '-o', 'json']);
    expectShape(jsonOf(result), { items: [{ data: { key: 'string' } }] });
    expect(result.stdout + result.stderr).not.toContain(secret);
  });

  it('get exits with 1 when kubectl fails', async () => {
    const result = await through(['get', 'secrets', '-o', 'name'], 'echo Unauthorized >&2; exit 1');
    expect(result).toMatchObject({ code: exitCodes.failed, stdout: '' });
  });

  it('get exits with 1, and does not run a kubectl in a relative folder of PATH', async () => {
    const calls = writeFakeKubectl(join(dir, 'tools'));
    const env = { PATH: 'tools', KUBECONFIG: join(dir, 'missing-kubeconfig') };
    const { code } = await cli.run(['get', 'secrets', '--context=prod'], { cwd: dir, env });
    expect([code, calls()]).toEqual([exitCodes.failed, []]);
  });

  it('usage prints JSON with null for an unknown size', async () => {
    const usage = jsonOf(await through(['usage', '-o', 'json', '--top=20']));
    expectShape(usage, contract.usageOfContext);
    expect(usage).toMatchObject({
      exact: false,
      resources: expect.arrayContaining([
        expect.objectContaining({
          resource: 'pods',
          objects: 3000,
          bytes: 9e6,
          averageBytes: 3000,
        }),
        expect.objectContaining({
          resource: 'events',
          objects: 9000,
          bytes: null,
          averageBytes: null,
        }),
      ]) as unknown,
    });
  });

  it('usage --metrics reads a scrape, and names what has no count', async () => {
    const lines = [
      'apiserver_storage_objects{resource="pods"} -1',
      'apiserver_storage_objects{resource="nodes"} 3',
      'apiserver_storage_size_bytes{storage_cluster_id="etcd-0"} 5000',
      'etcd_requests_total{operation="update",type="nodes"} 7',
    ];
    writeFileSync(join(dir, 'usage.txt'), `${lines.join('\n')}\n`);
    const usage = jsonOf(
      await cli.run(['usage', '--metrics=usage.txt', '-o', 'json'], { cwd: dir }),
    );
    expectShape(usage, contract.usageOfContext);
    expect(usage).toMatchObject({
      resources: [{ resource: 'nodes', objects: 3 }],
      uncounted: [{ resource: 'pods', bytes: null }],
      databases: [{ name: 'etcd-0', sizeBytes: 5000 }],
      mostWritten: [
        { resource: 'nodes', writes: 7, perSecond: null, creates: 0, updates: 7, deletes: 0 },
      ],
      failedWrites: 0,
      seconds: null,
      scrapedAt: null,
    });
  });

  it('usage prints CSV', async () => {
    const rows = csvRows(await through(['usage', '-o', 'csv']), contract.csv.usageOfContext);
    expect(rows).toContainEqual(expect.stringMatching(/^pods,3000,9000000\b/));
  });

  it('metrics reads a scrape', async () => {
    const report = jsonOf(await through(['metrics', '-o', 'json']));
    expect(report).toMatchObject({ etcd: [{ resource: 'secrets', lists: 5, fetched: 3500 }] });
  });
});
