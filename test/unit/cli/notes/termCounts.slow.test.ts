/** The table that `get` prints if a label selector matches nothing. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { object, startFakeCluster, type KubeJson } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';

const many = (count: number, labels: Record<string, string>, kind = 'Pod'): KubeJson[] =>
  Array.from({ length: count }, (_, i) => ({
    apiVersion: 'v1',
    kind,
    metadata: { name: `${Object.values(labels).join('-')}-${i}`, namespace: 'shop', labels },
  }));

const PODS = [
  ...many(5, { team: 'amber', role: 'batch' }),
  ...many(4, { role: 'batch' }),
  ...many(3, { team: '', role: 'batch' }),
  ...many(1, { team: 'grey', role: 'batch' }),
  ...many(2, { team: 'teal', role: 'edge' }),
  ...many(1, { team: 'teal', role: 'batch', track: 'canary' }),
];

async function onEtcd(objects: KubeJson[]) {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  for (const each of objects) {
    const key = `/registry/${each.kind.toLowerCase()}s/shop/${each.metadata.name}`;
    etcd.store.put(utf8(key), utf8(JSON.stringify(each)));
  }

  return { source: `--endpoints=${etcd.endpoint}` };
}

async function onContext(objects: KubeJson[]) {
  const empty = {
    kind: 'PodList',
    apiVersion: 'v1',
    metadata: { resourceVersion: '1' },
    items: [],
  };
  const { kubeconfig, requests } = await startFakeCluster(objects, {}, ({ searchParams }) =>
    searchParams.has('labelSelector') ? [200, empty] : undefined,
  );
  const lists = (): string[] =>
    requests.flatMap(({ url = '' }) => (/\/(?:pods|events)\?/.test(url) ? url : []));
  return { source: `--kubeconfig=${kubeconfig}`, lists };
}

/** The lines from the first note on. */
async function explain(source: string, ...args: string[]): Promise<string[]> {
  // A busy machine must not run into the limit for the read.
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(new AbortController().signal);
  onTestFinished(() => timeout.mockRestore());

  const { code, stdout, stderr } = await runCommand(['get', ...args, source, '--verbose']);
  expect({ code, stdout }).toEqual({ code: 0, stdout: '' });
  return /^note: [A-Z].*/ms.exec(stderr)?.[0].trimEnd().split('\n') ?? [];
}

it('names the group of a custom resource that has no objects, since another may have that kind', async () => {
  const empty = { kind: 'BackupList', metadata: { resourceVersion: '1' }, items: [] };
  const { kubeconfig } = await startFakeCluster([object('a.example/v1 Backup', 'b')], {}, (url) =>
    url.pathname.endsWith('/backups') ? [200, empty] : undefined,
  );
  expect(
    await explain(`--kubeconfig=${kubeconfig}`, 'backups.a.example', '-nother', '-la=b'),
  ).toEqual(['note: The namespace other has no backups.a.example at all.']);
});

describe.each([
  ['etcd', onEtcd],
  ['a context', onContext],
])('an empty list on %s', (_, start) => {
  it("counts each term in the user's order", async () => {
    const { source } = await start(PODS);
    expect(await explain(source, 'pods', '-nshop', '-lteam=teal,role=batch,track!=canary')).toEqual(
      [
        'note: This selector matches none of 16 Pods in shop.',
        '  IF YOU DROP     MATCHES   THEIR VALUES',
        '  team=teal            13   amber (5), <none> (4), "" (3), 1 more',
        '  role=batch            2   edge (2)',
        '  track!=canary         1   canary (1)',
      ],
    );
  });

  it('says that the namespace has no such objects', async () => {
    const { source } = await start(PODS);
    expect(await explain(source, 'pods', '-nother', '-lteam=teal')).toEqual([
      'note: The namespace other has no Pods at all.',
    ]);
  });

  it('counts exactly beyond the size of a sample', async () => {
    const { source } = await start(many(2100, { team: 'amber' }));
    expect((await explain(source, 'pods', '-A', '-l!team')).at(-1)).toMatch(/amber \(2,100\)$/);
  });
});

it('reads only a sample of many Events, and says so', async () => {
  const { source } = await onContext(many(2100, { team: 'amber' }, 'Event'));
  expect(await explain(source, 'events', '-A', '-l!team')).toEqual([
    'note: Only 1,000 of 2,100 Events were checked: add -n NAME for counts.',
  ]);
  expect(await explain(source, 'events', '-nshop', '-l!team')).toEqual([
    'note: Only 1,000 of 2,100 Events were checked, so no term is counted.',
  ]);
});

it('says so if no single term is the cause', async () => {
  const { source } = await onContext(PODS);
  const lines = await explain(source, 'pods', '-l!role,zone');
  expect(lines).toContain('note: Dropping one term is not enough.');
});

it('says that the counts ignore a field selector', async () => {
  const { source } = await onContext(PODS);
  const lines = await explain(source, 'pods', '-l!role', '--field-selector=metadata.name=a');
  expect(lines[1]).toBe('note: The counts ignore the field selector.');
});

it('keeps a suggestion above the table, and prints it alone for one term', async () => {
  const { source } = await onContext(PODS);
  const suggestion = 'note: No Pod in shop has team=ambre. Did you mean amber?';
  expect(await explain(source, 'pods', '-nshop', '-lteam=ambre')).toEqual([suggestion]);
  expect(await explain(source, 'pods', '-nshop', '-lteam=ambre,track')).toEqual([
    suggestion,
    '  IF YOU DROP   MATCHES   THEIR VALUES',
    '  team=ambre          1   teal (1)',
    '  track               0',
  ]);
});

it('prints no table if an object has started to match since the list', async () => {
  const { source } = await onContext(PODS);
  expect(await explain(source, 'pods', '-nshop', '-lteam=teal,role=edge')).toEqual([]);
});

it('prints no table for a generated selector of many terms', async () => {
  const { source } = await onContext(PODS);
  const terms = Array.from({ length: 30 }, (_, i) => `!key${i}`).join(',');
  expect(await explain(source, 'pods', '-nshop', `-l${terms},!role`)).toHaveLength(1);
});

it('counts from the watch cache, inside the namespace, and in a pipe only on request', async () => {
  const { source, lists } = await onContext(PODS);
  const { stderr } = await runCommand(['get', 'pods', '-nshop', '-l!role', source]);
  expect(stderr).toContain('no pods found (add --verbose to test each term of the selector)\n');
  const before = lists().length;

  await explain(source, 'pods', '-nshop', '-l!role');
  expect(lists().slice(2 * before)).toEqual([
    '/api/v1/namespaces/shop/pods?limit=8',
    '/api/v1/namespaces/shop/pods?limit=32&resourceVersion=0',
  ]);
});

it.each([
  ['no label selector', ['-nother']],
  ['a field selector', ['-l!role', '--field-selector=metadata.name=a']],
  ['a JSON receipt', ['-l!role', '--receipt=json']],
])('does not offer counts for a list with %s', async (_, args) => {
  const { source } = await onContext(PODS);
  expect((await runCommand(['get', 'pods', ...args, source])).stderr).not.toContain('each term');
});
