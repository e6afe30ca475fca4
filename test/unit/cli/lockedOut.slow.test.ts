/** `usage` and `overview` for an account that may not read the metrics. */
import { expect, it } from 'vitest';
import { startFakeCluster } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';

const FLOW = { apiVersion: 'example.com/v1', kind: 'Flow', metadata: { name: 'a' } };
const READABLE = /^\/(?:version|api(?:\/[^/]+)?|apis(?:\/[^/]+){0,2})$/;

const FORBIDDEN = { kind: 'Status', code: 403, reason: 'Forbidden' };

interface Setting {
  readonly refusal?: object;
  readonly isTTY?: boolean;
}

/** Runs a command. Lists get `refusal`, except those of the plurals in `others`, which may also name a path. */
async function run(
  line: string,
  others: Record<string, number> = {},
  { refusal = FORBIDDEN, isTTY = true }: Setting = {},
) {
  const { kubeconfig, requests } = await startFakeCluster([FLOW], {}, ({ pathname }) => {
    const code = others[pathname] ?? others[pathname.split('/').at(-1) ?? ''];
    if (code === undefined) return READABLE.test(pathname) ? undefined : [403, refusal];
    return code === 200 ? undefined : [code, { kind: 'Status', code }];
  });
  const result = await runCommand([...line.split(' '), '--kubeconfig', kubeconfig], {}, { isTTY });
  const lists = requests.flatMap(({ url = '' }) => /(\w+)\?limit=1/.exec(url)?.[1] ?? []);
  const shown = (result.stdout + result.stderr).replace(/\s+/g, ' ');
  return { ...result, lists, shown };
}

it.each([
  ['usage', true],
  ['usage', false],
  ['usage -o json', false],
  ['usage -o csv', false],
  ['overview --interval=1s', true],
  ['overview --interval=1s', false],
  ['overview --interval=1s -o json', false],
])(
  '%s (terminal: %s) stops if the everyday resources are refused, and names the way to go on',
  async (line, isTTY) => {
    const { code, lists, shown } = await run(line, { namespaces: 200, flows: 200 }, { isTTY });
    expect(lists.toSorted().join()).toBe(
      'configmaps,deployments,nodes,persistentvolumes,pods,services',
    );
    expect(shown).toContain('nonResourceURLs: [/metrics');
    expect(shown).toMatch(/run: etcd-list usage (?=.*--yes)(?=.*--kubeconfig)/);
    expect(code).toBe(1);
  },
);

it('usage offers a tenant to measure their namespace', async () => {
  expect((await run('usage')).shown).toContain(
    'including Secrets), run: etcd-list usage -n NAMESPACE',
  );
});

it('overview does not say that the resources it never tried are refused', async () => {
  const stopped = await run('overview --interval=1s', { events: 200 });
  expect(stopped.shown).toContain('nor list everyday resources in all namespaces');
});

it.each([
  ['usage --yes', 'flows'],
  ['usage --yes -o json', 'flows'],
  ['usage --yes --top=0', 'events'],
  ['usage --yes --top=0', 'namespaces'],
])('%s tries every resource once, notes how many, and finds %s', async (line, plural) => {
  const { code, lists, stdout, stderr } = await run(line, { [plural]: 200 }, { isTTY: false });
  expect(lists.filter((name) => ['pods', 'secrets'].includes(name))).toEqual(['pods', 'secrets']);
  expect(stderr).toContain(`Trying ${lists.length - 6} more resources, including Secrets`);
  expect(stdout).toContain(plural);
  expect(code).toBe(0);
});

it.each([
  ['may list only Pods', { pods: 200 }],
  ['may list only Nodes', { nodes: 200 }],
  ['got another error for one of them', { deployments: 500 }],
])('usage tries every resource if the account %s', async (_, statuses) => {
  const { code, stdout, stderr } = await run('usage', { ...statuses, flows: 200 });
  expect(stdout).toContain('flows');
  expect(stderr).not.toContain('everyday');
  expect(code).toBe(0);
});

it.each([
  ['the discovery of the core group fails', { '/api/v1': 500 }, FORBIDDEN],
  ['a gateway refuses the lists', {}, {}],
  ['the user is not logged in', {}, { ...FORBIDDEN, message: 'User "system:anonymous" cannot' }],
])('usage does not take the account for locked out if %s', async (_, statuses, refusal) => {
  const { lists, shown } = await run('usage', statuses, { refusal });
  expect(lists).toContain('jobs');
  expect(shown).not.toContain('everyday');
});

it.each([
  ['are missing', 404],
  ['are blocked by a gateway', 403],
])('usage advises no role if the metrics %s', async (_, metrics) => {
  const { code, shown } = await run('usage', { metrics });
  expect(shown).toContain('/metrics');
  expect(shown).not.toContain('nonResourceURLs');
  expect(code).toBe(1);
});

it.each(['usage', 'usage -o json'])(
  '%s exits with 1 for the tenant of one namespace',
  async (line) => {
    expect((await run(line)).code).toBe(1);
  },
);

it('usage counts the resources of a server that has no everyday ones', async () => {
  const { kubeconfig } = await startFakeCluster([FLOW], {}, ({ pathname }) => {
    if (pathname === '/metrics') return [403, {}];
    return ['/api/v1', '/apis/apps/v1'].includes(pathname) ? [200, { resources: [] }] : undefined;
  });
  const { stdout } = await runCommand(['usage', '--kubeconfig', kubeconfig], {}, { isTTY: true });
  expect(stdout).toContain('flows');
});
