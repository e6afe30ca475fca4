/** What `get` asks a context for, and how it prints each form of reply. */
import { describe, expect, it } from 'vitest';
import { startFakeCluster, type KubeJson, type Override } from '#test/apiServer/fakeCluster';
import { range } from '#test/lists/shards';
import { runCommand } from '#test/processes/inProcess';

const metadata = (name: string) => ({
  name,
  namespace: 'shop',
  resourceVersion: '7',
  labels: { app: 'web' },
});
const partial = (name: string) => ({
  apiVersion: 'meta.k8s.io/v1',
  kind: 'PartialObjectMetadata',
  metadata: metadata(name),
});
const whole = (apiVersion: string, kind: string): KubeJson => ({
  apiVersion,
  kind,
  metadata: metadata('a'),
});

const table = (cells: readonly unknown[], object: object | null = partial('a')) => ({
  apiVersion: 'meta.k8s.io/v1',
  kind: 'Table',
  metadata: { resourceVersion: '9' },
  columnDefinitions: [
    { name: 'Name', type: 'string', format: 'name', priority: 0 },
    { name: 'Mood', type: 'string', priority: 0 },
    { name: 'Only wide', type: 'string', priority: 1 },
  ],
  rows: [{ cells, object }],
});

/** Gives this reply to the first request whose path has this end. */
function once(end: string, reply: object): Override {
  const replies = [reply];
  return ({ pathname }) =>
    pathname.endsWith(end) && replies.length > 0 ? [200, replies.pop()!] : undefined;
}

async function get(line: string, objects: KubeJson[], override?: Override) {
  const failures = { customresourcedefinitions: 403 };
  const { kubeconfig, requests } = await startFakeCluster(objects, failures, override);
  const args = ['get', ...line.split(' '), '-n', 'shop', `--kubeconfig=${kubeconfig}`];
  const { code, stdout, stderr } = await runCommand(args);
  expect(code, stderr).toBe(0);
  const lines = stdout.trimEnd().split('\n');
  const asked = requests
    .filter(({ url }) => url?.includes('/shop/'))
    .map(({ headers }) => /as=(\w+)/.exec(headers.accept ?? '')?.[1] ?? 'whole');
  return { lines: lines.map((each) => each.replace(/ +/g, ' ')), stderr, asked };
}

it('says that a named object does not exist', async () => {
  const status = {
    kind: 'Status',
    code: 404,
    reason: 'NotFound',
    message: 'pods "gone" not found',
  };
  const missing: Override = ({ pathname }) =>
    pathname.endsWith('/gone') ? [404, status] : undefined;
  const { kubeconfig } = await startFakeCluster([], {}, missing);
  const args = ['get', 'pods', 'gone', '-n', 'shop', `--kubeconfig=${kubeconfig}`];
  const { code, stderr } = await runCommand(args);
  expect([code, stderr]).toEqual([1, expect.stringContaining('not found in namespace "shop"')]);
});

describe('-o kubectl on a context', () => {
  it("prints the default columns of the server's table, and no size", async () => {
    const reply = once('/pods', table(['a', 'calm', 'hidden']));
    expect(await get('pods -o kubectl -L app', [], reply)).toMatchObject({
      lines: ['NAME MOOD REVISION APP', 'a calm 7 web'],
      asked: ['Table'],
    });
  });

  it('prints the table of one object', async () => {
    const { lines } = await get('pods a -o kubectl', [], once('/pods/a', table(['a', 'calm'])));
    expect(lines[1]).toMatch(/a calm 7$/);
  });

  it('keeps control characters of a cell out of the terminal', async () => {
    const { lines } = await get('pods -o kubectl', [], once('/pods', table(['a', '\x1b[2J'])));
    expect(lines[1]).toContain('[2J');
    expect(lines[1]).not.toContain('\x1b');
  });

  it('uses our own columns if whole objects come', async () => {
    const { lines } = await get('configmaps -o kubectl', [whole('v1', 'ConfigMap')]);
    expect(lines[0]).toBe('NAME DATA AGE REVISION SIZE');
  });

  it('asks for whole objects if the rows have no metadata', async () => {
    const reply = once('/configmaps', table(['a', 'calm'], null));
    const { lines, asked } = await get('configmaps -o kubectl', [whole('v1', 'ConfigMap')], reply);
    expect([lines[0], asked]).toEqual(['NAME DATA AGE REVISION SIZE', ['Table', 'whole']]);
  });

  it('starts a new table if a later page has other columns', async () => {
    const first = { ...table(['a', 'calm']), metadata: { resourceVersion: '1', continue: 'next' } };
    const reply = once('/configmaps', first);
    const { lines } = await get('configmaps -o kubectl', [whole('v1', 'ConfigMap')], reply);
    expect(lines.slice(0, 3)).toEqual([
      'NAME MOOD REVISION',
      'a calm 7',
      'NAME DATA AGE REVISION SIZE',
    ]);
  });

  it.each(['kubectl', 'name'])('asks for whole objects of a shard with -o %s', async (format) => {
    const selector = range('0', '8').replaceAll(' ', '');
    const line = `pods -o ${format} --shard-selector ${selector}`;
    const ignored = await get(line, [whole('v1', 'Pod')]);
    expect(ignored.asked[0]).toBe('whole');
    expect(ignored.stderr).toContain('did not confirm the shard');
    const list = { kind: 'PodList', metadata: { shardInfo: { selector } }, items: [] };
    expect((await get(line, [], once('/pods', list))).stderr).not.toContain('did not confirm');
  });

  it('does not miss a shard that nobody asked for', async () => {
    expect((await get('pods -o kubectl', [whole('v1', 'Pod')])).stderr).not.toContain('shard');
  });

  it('asks for whole objects before a watch', async () => {
    const refuseWatch: Override = ({ searchParams }) =>
      searchParams.has('watch') ? [403, { kind: 'Status', code: 403 }] : undefined;
    const { kubeconfig, requests } = await startFakeCluster([whole('v1', 'Pod')], {}, refuseWatch);
    const { stdout } = await runCommand([
      'get',
      'pods',
      '-w',
      '-okubectl',
      `--kubeconfig=${kubeconfig}`,
    ]);
    expect(stdout).toContain('READY');
    expect(requests.map(({ headers }) => headers.accept).join()).not.toContain('Table');
  });

  it('masks the cells of a custom Secret', async () => {
    const objects = [whole('vault.example.com/v1', 'Vault')];
    const resources = [{ name: 'secrets', kind: 'Secret', namespaced: true }];
    const print = async (flags: string) => {
      const rows = once('/shop/secrets', table(['a', 'hunter2']));
      const reply: Override = (url) =>
        url.pathname.endsWith('.com/v1') ? [200, { resources }] : rows(url);
      return (await get(`secrets.vault.example.com ${flags}`, objects, reply)).lines[1];
    };
    expect(await print('-o kubectl')).toBe('a (masked) 7');
    expect(await print('-o kubectl --show-secrets')).toBe('a hunter2 7');
  });

  it('mentions a definition that cannot be read only if our columns need it', async () => {
    const [line, objects] = [
      'carts.shop.example.com -o kubectl',
      [whole('shop.example.com/v1', 'Cart')],
    ];
    const served = await get(line, objects, once('/carts', table(['a', 'calm'])));
    expect(served.stderr).not.toContain('columns');
    expect((await get(line, objects)).stderr).toContain('columns');
  });
});

describe('-o name on a context', () => {
  const list = { kind: 'PartialObjectMetadataList', items: [partial('a')] };

  it.each([
    ['pods', 'pod/a'],
    ['deployments', 'deployment.apps/a'],
    ['carts', 'cart.shop.example.com/a'],
  ])('asks for the metadata of %s, and prints their kind', async (resource, line) => {
    const objects = [whole('shop.example.com/v1', 'Cart')];
    expect(await get(`${resource} -o name`, objects, once(`/${resource}`, list))).toMatchObject({
      lines: [line],
      asked: ['PartialObjectMetadataList'],
    });
  });

  it('does not ask for one object as a list', async () => {
    expect(await get('pods a -o name', [whole('v1', 'Pod')])).toMatchObject({
      lines: ['pod/a'],
      asked: ['whole'],
    });
  });
});
