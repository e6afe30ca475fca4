/** What a list on a context sends, what its receipt says about etcd's pages, and failed reads. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { kubeconfigText, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { startFakeCluster, type Override } from '#test/apiServer/fakeCluster';
import { makeCertificates } from '#test/network/certificates';
import { namespace, object, pod, service } from '#test/objects/kubeObjects';
import { cli } from '#test/processes/cli';
import * as contract from './contract';
import { expectShape, words } from './shape';
import { copySamples, csvRows, jsonOf, outcome, recordsOf } from './support';

const dir = copySamples();

const pods = ['a', 'b', 'c', 'd', 'e'].map((name) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'shop' },
}));

const tokenAt = (start: string): string =>
  Buffer.from(JSON.stringify({ v: 'meta.k8s.io/v1', rv: 1, start })).toString('base64url');

const page = (items: object[], metadata: object): [number, object] => [
  200,
  { apiVersion: 'v1', kind: 'PodList', metadata: { resourceVersion: '1', ...metadata }, items },
];

/** `list` may replace the reply to a list of Pods. */
async function get(args: string, list?: Override) {
  const { kubeconfig, requests } = await startFakeCluster(pods, {}, (url) => {
    if (url.pathname === '/version') return [200, { gitVersion: 'v1.34.3' }];
    return url.pathname === '/api/v1/pods' ? list?.(url) : undefined;
  });
  const result = await cli.run(['get', ...args.split(' '), '-oname', `--kubeconfig=${kubeconfig}`]);
  return { ...result, paths: requests.map(({ url }) => url) };
}

it.each([
  ['pods', false],
  ['pods --server-counters', true],
  ['pods --receipt=json', true],
])('get %s reads /metrics: %s', async (args, isRead) => {
  const result = await get(args);
  expect([outcome(result), result.paths.includes('/metrics')]).toEqual([0, isRead]);
});

it("works out etcd's pages from two requests of its own, which the totals leave out", async () => {
  const result = await get('pods -l app=web --limit=1 --receipt=json', ({ searchParams }) => {
    // Only the third Pod matches.
    if (searchParams.has('labelSelector')) {
      return page(pods.slice(2, 3), { continue: tokenAt('shop/c\0') });
    }
    if (searchParams.has('continue')) {
      return page(pods.slice(3, 4), { continue: tokenAt('shop/d\0'), remainingItemCount: 1 });
    }
    return undefined;
  });
  expect(outcome(result)).toBe(0);
  const { apiServer } = recordsOf(result.stderr);
  expectShape(apiServer, { workedOut: contract.receipt.workedOut });
  const pages = [1, 2].map((size) => ({ limit: size, keys: size }));
  expect(apiServer).toMatchObject({
    requests: 1,
    rows: 1,
    workedOut: { etcd: { keys: 5, evaluated: 3, pages }, ownRequests: [{ rows: 1 }, { rows: 1 }] },
  });
});

it.each([
  ['pods --resource-version=0', { why: 'anyRevision', ownRequests: [{ rows: 1 }] }],
  ['pods a -n shop', null],
])('get %s has the workedOut %j, and exits with 0', async (args, workedOut) => {
  const { code, stderr } = await get(`${args} --receipt=json`);
  expect([code, recordsOf(stderr)['apiServer']]).toMatchObject([0, { workedOut }]);
});

it.each([
  ['its tokens repeat', { continue: tokenAt('1') }],
  ['objects remain without a token', { remainingItemCount: 4 }],
])('a list exits with 1 if %s', async (_, metadata) => {
  const { code, stderr } = await get('pods', () => page(pods.slice(0, 1), metadata));
  expect([code, stderr]).toEqual([contract.exitCodes.failed, expect.stringContaining('token')]);
});

it('works out no pages if a page is short although more objects follow', async () => {
  const { code, stderr } = await get('pods --limit=3 --receipt=json', () =>
    page(pods.slice(0, 1), { continue: tokenAt('shop/c\0') }),
  );
  const workedOut = { why: 'shortPage' };
  expect([code, recordsOf(stderr)['apiServer']]).toMatchObject([0, { workedOut }]);
});

it('says otherServer in the receipt and in explain for an aggregated API', async () => {
  const groupVersion = 'depot.example.com/v1';
  const crate = { apiVersion: groupVersion, kind: 'Crate', metadata: { name: 'a' } };
  const resources = [{ name: 'crates', kind: 'Crate', namespaced: true, verbs: ['get', 'list'] }];
  const { kubeconfig } = await startFakeCluster([crate], {}, ({ pathname }) =>
    pathname === `/apis/${groupVersion}` ? [200, { groupVersion, resources }] : undefined,
  );
  const run = (line: string) => cli.run([...words(line), `--kubeconfig=${kubeconfig}`]);
  const { stderr } = await run('get crates --receipt=json');
  expect(recordsOf(stderr)['apiServer']).toMatchObject({ workedOut: { why: 'otherServer' } });
  expect(jsonOf(await run('explain crates -ojson'))).toMatchObject({ way: 'otherServer' });
});

it('get --contains prints the matches, and counts the objects that the server sent', async () => {
  const { kubeconfig } = await startFakeCluster([pod('web', { app: 'nginx' }), pod('db', {})]);
  const args = words('get pods -A --contains=nginx -oname --receipt=json');
  const result = await cli.run([...args, `--kubeconfig=${kubeconfig}`]);
  expect([outcome(result), result.stdout]).toEqual([0, 'pod/web\n']);
  expect(recordsOf(result.stderr)['apiServer']).toMatchObject({ rows: 1, sent: 2 });
});

it('usage RESOURCE measures JSON, and names the largest objects and their owner', async () => {
  const metadata = {
    ownerReferences: [{ kind: 'Backup', name: 'nightly' }],
    creationTimestamp: '2026-01-01T10:00:00Z',
  };
  const maps = Array.from({ length: 30 }, (_, i) =>
    object('v1 ConfigMap', `part-${i}`, undefined, metadata),
  );
  const { kubeconfig } = await startFakeCluster(maps);
  const report = jsonOf(await cli.run(['usage', 'cm', '-ojson', `--kubeconfig=${kubeconfig}`]));
  expectShape(report, contract.usageOfServedResource);
  expect(report).toMatchObject({ sizesOf: 'json', total: { objects: 30 } });
  expect(report).toHaveProperty('history', null);
  expect(report).toHaveProperty('largestObjects.0.owner', 'Backup nightly');
});

it('usage RESOURCE names the largest field, and counts owners and deletions', async () => {
  const annotations = { 'example.com/dump': 'x'.repeat(20_000) };
  const held = {
    ownerReferences: [{ kind: 'Backup', name: 'nightly' }],
    deletionTimestamp: '2026-01-01T10:00:00Z',
    finalizers: ['example.com/hold'],
  };
  const maps = Array.from({ length: 30 }, (_, i) =>
    object('v1 ConfigMap', `part-${i}`, undefined, { annotations, ...(i < 4 && held) }),
  );
  const { kubeconfig } = await startFakeCluster(maps);
  const report = jsonOf(await cli.run(['usage', 'cm', '-ojson', `--kubeconfig=${kubeconfig}`]));
  expectShape(report, { resources: [contract.usageContents] });
  const contents = { withOwner: 4, withoutOwner: 26, unreadable: 0, beingDeleted: 4 };
  expect(report).toMatchObject({ resources: [{ contents }] });
});

it('usage RESOURCE names the one object that has the largest field', async () => {
  const annotations = { 'example.com/dump': 'x'.repeat(200_000) };
  const maps = Array.from({ length: 30 }, (_, i) =>
    object('v1 ConfigMap', `part-${i}`, undefined, i === 7 ? { annotations } : {}),
  );
  const { kubeconfig } = await startFakeCluster(maps);
  const report = jsonOf(await cli.run(['usage', 'cm', '-ojson', `--kubeconfig=${kubeconfig}`]));
  const field = expect.stringContaining('metadata.annotations') as unknown;
  expect(report).toHaveProperty(
    'resources.0.contents.largestField.mostlyIn',
    '/registry/configmaps/shop/part-7',
  );
  expect(report).toHaveProperty('largestObjects.0.largestField.field', field);
});

it('usage events names the object that most Events are about', async () => {
  const involvedObject = { kind: 'Pod', namespace: 'shop', name: 'web' };
  const events = Array.from({ length: 30 }, (_, i) => ({
    ...object('v1 Event', `web.${i}`),
    reason: 'BackOff',
    involvedObject,
  }));
  const { kubeconfig } = await startFakeCluster(events);
  const report = jsonOf(await cli.run(['usage', 'events', '-ojson', `--kubeconfig=${kubeconfig}`]));
  expect(report).toMatchObject({ families: [{ involvedObject: 'Pod shop/web' }] });
});

it('explain has the sizes of the matches in matchSizes', async () => {
  const { kubeconfig } = await startFakeCluster(pods, {}, ({ searchParams }) =>
    searchParams.has('labelSelector') ? page(pods.slice(2, 4), {}) : undefined,
  );
  const args = [...words('explain pods -l app=web -ojson'), `--kubeconfig=${kubeconfig}`];
  const explained = jsonOf(await cli.run(args));
  expectShape(explained, { estimate: { stored: { matchSizes: contract.matchSizes } } });
  expect(explained).toMatchObject({ estimate: { stored: { keys: 5, matchSizes: { keys: 2 } } } });
});

it.each([
  ['resources', '/api/v1'],
  ['lint -', '/pods'],
])('%s exits with 1 if %s fails, and otherwise with 0', async (command, failing) => {
  const input = JSON.stringify(service('web', { app: 'web' }));
  async function run(override?: Override) {
    const { kubeconfig } = await startFakeCluster(pods, {}, override);
    return cli.run([...words(command), `--kubeconfig=${kubeconfig}`], { input });
  }
  const [healthy, failed] = await Promise.all([
    run(),
    run(({ pathname }) =>
      pathname.endsWith(failing) ? [500, { kind: 'Status', code: 500 }] : undefined,
    ),
  ]);
  expect([outcome(healthy), failed.code]).toEqual([0, contract.exitCodes.failed]);
});

it('lint prints its other findings if a list fails, and exits with 1', async () => {
  const { kubeconfig } = await startFakeCluster(pods, { pods: 500 });
  const input = [service('web', { app: 'web' }), service('db', { app: 'two words' })]
    .map((object) => JSON.stringify(object))
    .join('\n---\n');
  const { code, stdout } = await cli.run(['lint', '-', '-ojson', `--kubeconfig=${kubeconfig}`], {
    input,
  });
  expect(code).toBe(contract.exitCodes.failed);
  expect(JSON.parse(stdout)).toMatchObject({
    findings: [{ code: 'label-value' }],
    cluster: { error: expect.any(String) as string },
  });
});

it("lint has a failed list's error in its JSON", async () => {
  const { kubeconfig } = await startFakeCluster([namespace('shop')], { services: 500 });
  const { stdout } = await cli.run(['lint', '-n', 'shop', '-ojson', `--kubeconfig=${kubeconfig}`]);
  expectShape(JSON.parse(stdout), { cluster: { error: 'string' } });
});

it('impersonates without kubectl, also if the cluster has an unknown field', async () => {
  const { url, requests } = await startFakeApiServer((_, response) => {
    response.end(JSON.stringify(page(pods.slice(0, 1), {})[1]));
  });
  const user = {
    as: 'marta',
    'as-uid': '41',
    'as-groups': ['billing'],
    'as-user-extra': { floor: ['third'] },
  };
  const kubeconfig = join(dir, 'impersonating-kubeconfig');
  writeFileSync(kubeconfig, kubeconfigText({ server: url, region: 'north' }, user));

  const args = ['get', 'pods', '-oname', `--kubeconfig=${kubeconfig}`];
  const result = await cli.run(args, { env: { PATH: '' } });
  expect([outcome(result), result.stdout]).toEqual([0, 'pod/a\n']);
  for (const { headers } of requests) {
    expect(headers).toMatchObject({
      'impersonate-user': 'marta',
      'impersonate-uid': '41',
      'impersonate-group': 'billing',
      'impersonate-extra-floor': 'third',
    });
  }
});

const DISCOVERY = /^\/(?:version|api(?:\/v1)?|apis(?:\/[^/]+){0,2})$/;

/** Refuses every request but discovery and these paths. */
const only =
  (paths: readonly string[]): Override =>
  ({ pathname }) => {
    const isAllowed = DISCOVERY.test(pathname) || paths.includes(pathname);
    return isAllowed ? undefined : [403, { kind: 'Status', code: 403, reason: 'Forbidden' }];
  };

it('lint names a namespace that refuses every list', async () => {
  const { kubeconfig } = await startFakeCluster(
    [namespace('shop'), namespace('dock'), ...pods],
    {},
    ({ pathname }) =>
      /\/namespaces($|\/dock\b)/.test(pathname) ? [403, { kind: 'Status', code: 403 }] : undefined,
  );
  const peer = {
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'dock' } },
    podSelector: { matchLabels: { app: 'proxy' } },
  };
  const spec = { podSelector: {}, ingress: [{ from: [peer] }] };
  const policy = object('networking.k8s.io/v1 NetworkPolicy', 'cart', spec, { namespace: 'shop' });
  const { stdout } = await cli.run(['lint', '-', '-ojson', `--kubeconfig=${kubeconfig}`], {
    input: JSON.stringify(policy),
  });
  expect(JSON.parse(stdout)).toMatchObject({ cluster: { refusedNamespaces: ['dock'] } });
});

describe('an account that may list only Namespaces', () => {
  async function run(args: string) {
    const { kubeconfig } = await startFakeCluster(
      [namespace('shop')],
      {},
      only(['/api/v1/namespaces']),
    );
    return cli.run([...words(args), `--kubeconfig=${kubeconfig}`]);
  }

  it('gets exit code 0 from usage --yes in a pipe', async () => {
    expect(outcome(await run('usage --yes'))).toBe(0);
  });

  it.each(['usage', 'overview --interval=1s'])('gets exit code 1 from %s', async (args) => {
    expect((await run(args)).code).toBe(contract.exitCodes.failed);
  });

  it('gets their count from usage as JSON and as CSV', async () => {
    const [json, csv] = await Promise.all([run('usage --yes -ojson'), run('usage --yes -ocsv')]);
    expect(jsonOf(json)).toMatchObject({ resources: [{ resource: 'namespaces', objects: 1 }] });
    expect(csvRows(csv, contract.csv.usageOfContext)).toContainEqual(
      expect.stringMatching(/^namespaces,1,/),
    );
  });
});

it('usage has the namespace if an account may list only in its own', async () => {
  const { kubeconfig } = await startFakeCluster(pods, {}, only(['/api/v1/namespaces/shop/pods']));
  const contexts = [{ name: 'prod', context: { cluster: 'c', user: 'u', namespace: 'shop' } }];
  const config = JSON.parse(readFileSync(kubeconfig, 'utf8')) as object;
  writeFileSync(kubeconfig, JSON.stringify({ ...config, contexts }));

  const report = jsonOf(await cli.run(['usage', '--yes', '-ojson', `--kubeconfig=${kubeconfig}`]));
  expect(report).toMatchObject({
    namespace: 'shop',
    resources: [{ resource: 'pods', objects: 5 }],
  });
});

it('token check exits with 0 for a token of Events whose own etcd still has its revision', async () => {
  const event = { metadata: { name: 'restart', namespace: 'shop' } };
  const events = { apiVersion: 'v1', kind: 'EventList', metadata: {}, items: [event] };
  const { kubeconfig } = await startFakeCluster([], {}, ({ pathname, searchParams }) => {
    if (!searchParams.has('resourceVersion')) return undefined;
    if (pathname.endsWith('/events')) return [200, events];
    return [410, { kind: 'Status', code: 410, reason: 'Expired' }];
  });

  const args = ['token', 'check', tokenAt('shop/restart\0'), `--kubeconfig=${kubeconfig}`];
  expect(outcome(await cli.run(args))).toBe(0);
});

describe("the check of an API server's certificate", () => {
  const certificates = makeCertificates();
  afterAll(() => certificates.remove());

  async function getPods(authority: string, env: Record<string, string> = {}) {
    const { url, requests } = await startFakeApiServer((_, response) => {
      response.end(JSON.stringify(page(pods.slice(0, 1), {})[1]));
    }, certificates);
    const kubeconfig = join(dir, 'tls-kubeconfig');
    const cluster = { server: url, 'certificate-authority': authority };
    writeFileSync(kubeconfig, kubeconfigText(cluster, { token: 'of-the-user' }));
    const args = ['get', 'pods', '-oname', `--kubeconfig=${kubeconfig}`];
    // Without kubectl, which would try again.
    return { ...(await cli.run(args, { env: { ...env, PATH: '' } })), requests };
  }

  it("accepts the server's own certificate as the authority", async () => {
    const result = await getPods(certificates.serverCert);
    expect([outcome(result), result.stdout]).toEqual([0, 'pod/a\n']);
  });

  it('stays on with NODE_TLS_REJECT_UNAUTHORIZED=0', async () => {
    const { code, requests } = await getPods(certificates.wrongCa, {
      NODE_TLS_REJECT_UNAUTHORIZED: '0',
    });
    expect([code, requests.length]).toEqual([contract.exitCodes.failed, 0]);
  });
});

it.each([
  [contract.exitCodes.done, 'has whole lines', '\n'],
  [contract.exitCodes.failed, 'ends in the middle of a line', ''],
])('usage exits with %i if the reply to /metrics %s', async (code, _, end) => {
  const count = (resource: string) => `apiserver_storage_objects{resource="${resource}"} 12`;
  const { url } = await startFakeApiServer((request, response) => {
    if (request.url === '/metrics') response.end(`${count('nodes')}\n${count('pods')}${end}`);
    else response.writeHead(404).end();
  });
  const kubeconfig = join(dir, 'kubeconfig');
  writeFileSync(kubeconfig, kubeconfigText({ server: url }));
  expect((await cli.run(['usage', `--kubeconfig=${kubeconfig}`])).code).toBe(code);
});
