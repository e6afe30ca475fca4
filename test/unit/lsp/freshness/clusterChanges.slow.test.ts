import { readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { stringify } from 'yaml';
import { systemClock } from '#common/time/clock';
import { deployment, service } from '#test/objects/kubeObjects';
import { listOnAnySource, query, rowsOf } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';
import { asBackup, asContext, asDemo, Cluster, type ClusterSource } from './cluster';
import { Editor } from './editor';

const KILNS = 'kilns.pottery.example';
const FILES = {
  'mail.yaml': stringify(service('mail', { app: 'mail' })),
  'silo.yaml': stringify(deployment('silo', { app: 'tower' })),
  'idle.yaml': stringify(service('idle', { app: 'silo' })),
  'stock.etcdlist': 'kubectl get pods -A -l app=maul\n',
  'kilns.etcdlist': `kubectl get ${KILNS} -n shop --field-selector spec.glaze=blue\n`,
};

async function start<S extends ClusterSource>(
  open: (cluster: Cluster) => Promise<S>,
  ...tabs: (keyof typeof FILES)[]
) {
  const cluster = new Cluster();
  const source = await open(cluster);
  const editor = await Editor.start(tempFolder(FILES));
  await source.connect(editor.client);
  for (const name of tabs) await editor.open(name);
  await editor.look();
  return { cluster, source, editor };
}

/** Moves the clock that ages are read from. */
function passMinutes(minutes: number): void {
  const now = performance.now.bind(performance);
  const spy = vi.spyOn(systemClock, 'monotonic').mockImplementation(() => now() + minutes * 60_000);
  onTestFinished(() => spy.mockRestore());
}

describe('Run', () => {
  it('lists a CRD that is new, or has gained a short name or a field', async () => {
    const { cluster, editor } = await start(asContext);
    await editor.client.request('etcdList/resources', null);
    const listed = { rows: ['a'], warnings: [] };
    cluster.kilns = { shortNames: [], fields: [] };
    expect(await editor.run({ resource: KILNS })).toMatchObject(listed);
    cluster.kilns = { shortNames: ['kl'], fields: [] };
    expect(await editor.run({ resource: 'kl' })).toMatchObject(listed);
    cluster.kilns = { shortNames: [], fields: ['spec.glaze'] };
    expect(await editor.run({ resource: KILNS, fieldSelector: 'spec.glaze=red' })).toMatchObject(
      listed,
    );
  });

  it("suggests and accepts a CRD's short name before its first list", async () => {
    const { cluster, editor } = await start(asContext);
    cluster.kilns = { shortNames: ['kl'], fields: [] };
    const resources = await editor.client.request('etcdList/resources', null);
    expect(resources.find(({ name }) => name === KILNS)?.shortNames).toEqual(['kl']);
    const { problems } = await editor.client.request('etcdList/check', query({ resource: 'kl' }));
    expect(problems[0]?.message).toContain(`${KILNS} is a custom resource`);
  });

  it('selects by a field that a CRD has gained since its watch cache was filled', async () => {
    const { cluster, source, editor } = await start(asDemo);
    const cached = { resource: KILNS, serveFrom: 'watchCache' } as const;
    cluster.kilns = { shortNames: [], fields: [] };
    source.update();
    expect(await editor.run(cached)).toMatchObject({ rows: ['a'] });

    cluster.kilns = { shortNames: [], fields: ['spec.glaze'] };
    source.update();
    const asked = query({ ...cached, limit: '5', fieldSelector: 'spec.glaze=red' });
    await editor.client.request('etcdList/list', {
      listId: 'a',
      query: asked,
      follow: false,
      confirmed: false,
    });
    expect(rowsOf(editor.client, 'a')).toMatchObject([{ name: 'a' }]);
  });

  it("fills no custom resource's watch cache before the user agrees", async () => {
    const { cluster, source, editor } = await start(asDemo);
    cluster.kilns = { shortNames: [], fields: [] };
    source.update();
    const cached = { resource: KILNS, serveFrom: 'watchCache', limit: '5' } as const;
    await expect(listOnAnySource(editor.client, cached)).rejects.toThrow(/^No watch cache of/);
  });

  it('stops calling a resource unknown once it has listed it, even without its CRD', async () => {
    const { cluster, editor } = await start(asContext);
    await editor.client.request('etcdList/resources', null);
    cluster.kilns = { shortNames: [], fields: [] };
    const asked = query({ resource: KILNS, limit: '5' });
    await editor.client.request('etcdList/list', {
      listId: 'a',
      query: asked,
      follow: false,
      confirmed: true,
    });
    const { problems } = await editor.client.request('etcdList/check', asked);
    expect(problems[0]?.message).toContain('is a custom resource');
  });

  it('is still stopped by a selector that no CRD can make valid', async () => {
    const { cluster, editor } = await start(asContext);
    cluster.kilns = { shortNames: [], fields: [] };
    await editor.run({ resource: KILNS });
    const severities = async (resource: string, fieldSelector: string) => {
      const check = await editor.client.request(
        'etcdList/check',
        query({ resource, fieldSelector }),
      );
      return check.problems.map(({ severity }) => severity);
    };
    expect(await severities(KILNS, 'spec.glaze=blue')).toEqual(['warning']);
    expect(await severities(KILNS, 'spec.glaze')).toEqual(['error']);
    expect(await severities('pods', 'spec.glaze=blue')).toEqual(['error']);
  });

  it('is offered in a query file for a field that the remembered CRD lacks', async () => {
    const { cluster, editor } = await start(asContext, 'kilns.etcdlist');
    cluster.kilns = { shortNames: [], fields: [] };
    await editor.run({ resource: KILNS });
    expect(await editor.look()).toMatchObject({
      lenses: { 'kilns.etcdlist': ['Run', 'Explain'] },
      problems: [expect.stringContaining('unsupported-field')],
    });

    cluster.kilns = { shortNames: [], fields: ['spec.glaze'] };
    await editor.run({ resource: KILNS });
    expect((await editor.look()).problems).toEqual([]);
  });

  it('explains an empty list from new counts, with three more requests', async () => {
    const { cluster, source, editor } = await start(asContext);
    const empty = { labelSelector: 'app=mail,tier=front' };
    await editor.run(empty);
    cluster.pods.set('web-1', 'mail');
    const before = source.requests.length;
    expect(await editor.run(empty)).toMatchObject({
      why: [{ terms: [{ matches: 0 }, { matches: 3 }] }],
    });
    expect(source.requests.slice(before).map(({ url }) => url?.replace(/\?.*/, ''))).toEqual([
      ...['/api/v1/namespaces/shop/pods', '/version'],
      ...['/api/v1/namespaces/shop/pods', '/api/v1/namespaces/shop/pods'],
    ]);
  });

  it('removes the mark of a label that it has found, also from a query of all namespaces', async () => {
    const { cluster, editor } = await start(asContext, 'stock.etcdlist');
    expect(editor.problems).toEqual([expect.stringContaining('No Pod')]);
    cluster.pods.set('maul-1', 'maul');
    await editor.run({ labelSelector: 'app=maul' });
    expect((await editor.look()).problems).toEqual([]);
  });

  it('keeps the count of all namespaces if it agrees with the list of one', async () => {
    const { source, editor } = await start(asContext, 'stock.etcdlist');
    const samples = () => source.requests.filter(({ url }) => url?.startsWith('/api/v1/pods?'));
    const before = samples();
    await editor.run({});
    await editor.look();
    expect(samples()).toEqual(before);
  });

  it('works while completion is off', async () => {
    const source = await asContext(new Cluster());
    const editor = await Editor.start(tempFolder(), { 'completion.enabled': false });
    await source.connect(editor.client);
    expect(await editor.run({ labelSelector: 'app=web' })).toMatchObject({ rows: ['web-1'] });
  });

  it('corrects a lens that counts more than it has found', async () => {
    const { cluster, editor } = await start(asContext, 'mail.yaml');
    cluster.pods.delete('mail-2');
    await editor.run({ labelSelector: 'app=mail' });
    expect((await editor.look()).lenses['mail.yaml']).toEqual([expect.stringContaining('1 of 2')]);
  });

  it.each([
    ['agrees with it', { labelSelector: 'app=mail' }],
    ['stops at its limit', { labelSelector: 'app=mail', limit: '1' }],
    ['has a field selector', { fieldSelector: 'metadata.name=web-1' }],
    ['has a filter of ours', { contains: 'web-1' }],
    ['is of another resource', { resource: 'services', labelSelector: 'app=none' }],
  ])('keeps a count if it %s', async (_, part) => {
    const { editor } = await start(asDemo, 'mail.yaml');
    const asked = query({ namespace: 'shop', limit: '500', ...part });
    await editor.client.request('etcdList/list', {
      listId: 'a',
      query: asked,
      follow: false,
      confirmed: true,
    });
    expect(await editor.lenses('mail.yaml')).toEqual([expect.stringContaining('2 of 3')]);
  });

  it.each([
    ['a context', asContext],
    ['an etcd', asDemo],
  ])('prices the version that %s has now', async (_, open) => {
    const { cluster, source, editor } = await start<ClusterSource>(open);
    expect(await editor.run({})).toHaveProperty('versions', expect.arrayContaining(['1.30']));
    cluster.minor = 36;
    source.update();
    expect(await editor.run({})).toMatchObject({ versions: ['1.36'] });
  });

  it('prices a later page for the version of the first, without reading it again', async () => {
    const { cluster, source, editor } = await start(asDemo);
    const { client } = editor;
    const asked = { namespace: 'shop', limit: '2' };
    const run = await listOnAnySource(client, asked);
    await client.request('etcdList/etcdCost', { listId: 'list' });
    cluster.minor = 36;
    source.update();
    await listOnAnySource(client, asked, { listId: 'next', more: { run } });
    const { plan } = await client.request('etcdList/etcdCost', { listId: 'next' });
    expect(plan).toMatchObject({ got: { rows: 3 }, yours: { version: '1.30' } });
  });

  it("reads a context's metrics again only after an upgrade", async () => {
    const { cluster, source, editor } = await start(asContext);
    const scrapes = () => source.requests.filter(({ url }) => url === '/metrics').length;
    await editor.run({});
    expect(scrapes()).toBe(1);
    cluster.minor = 34;
    await editor.run({});
    expect(scrapes()).toBe(2);
  });
});

describe('Refresh', () => {
  it.each([
    ['a context', asContext],
    ['an etcd', asDemo],
  ])('reads again what the open files show of %s', async (_, open) => {
    const { cluster, source, editor } = await start<ClusterSource>(open, 'mail.yaml', 'silo.yaml');
    expect(editor.problems).toContainEqual(expect.stringContaining('immutable-selector'));
    cluster.pods.delete('mail-2');
    cluster.hasDeployment = false;
    source.update();
    await editor.refresh();
    const { lenses, problems } = await editor.look();
    expect(lenses['mail.yaml']).toEqual([expect.stringContaining('1 of 2')]);
    expect(problems).not.toContainEqual(expect.stringContaining('immutable-selector'));
  });

  it('says while the API server has lost its etcd', async () => {
    const { cluster, editor } = await start(asContext);
    cluster.isEtcdUp = false;
    expect(await editor.refresh()).toMatchObject({ notReady: ['etcd'] });
    cluster.isEtcdUp = true;
    expect(await editor.refresh()).toMatchObject({ notReady: undefined });
  });

  it('asks an API server that is not ready again, until it is', async () => {
    const { cluster, editor } = await start(asContext);
    const status = () => editor.client.request('etcdList/status', null);
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
    onTestFinished(() => void vi.useRealTimers());
    cluster.isEtcdUp = false;
    await editor.refresh();
    cluster.isEtcdUp = true;
    expect(await status()).toMatchObject({ notReady: ['etcd'] });
    vi.advanceTimersByTime(10_000);
    await expect.poll(status).not.toHaveProperty('notReady');
  });

  it('lets a listed custom resource read its CRD again when a row is opened', async () => {
    const { cluster, source, editor } = await start(asDemo);
    cluster.kilns = { shortNames: [], fields: [] };
    source.update();
    await editor.run({ resource: KILNS });
    await editor.refresh();
    const key = Buffer.from('/registry/pottery.example/kilns/shop/a').toString('hex');
    await editor.client.request('etcdList/openObject', {
      resource: KILNS,
      key,
      revision: '',
      reveal: false,
    });
    const { problems } = await editor.client.request('etcdList/check', query({ resource: KILNS }));
    expect(problems).toEqual([]);
  });
});

it('looks up the resource only once when it opens a row of a context', async () => {
  const { cluster, source, editor } = await start(asContext);
  cluster.kilns = { shortNames: [], fields: [] };
  await listOnAnySource(editor.client, { resource: KILNS, limit: '5' }, { cells: true });
  const { key } = rowsOf(editor.client)[0]!;
  const before = source.requests.length;
  const row = { resource: KILNS, key, revision: '', reveal: false };
  await editor.client.request('etcdList/openObject', row);
  expect(source.requests.slice(before).map(({ url }) => url)).toEqual([
    '/apis/pottery.example',
    '/apis/pottery.example/v1',
    '/apis/pottery.example/v1/namespaces/shop/kilns/a',
  ]);
});

it('checks the workspace against the cluster as it is now', async () => {
  const { cluster, editor } = await start(asContext, 'silo.yaml');
  expect(await editor.checkWorkspace()).toMatchObject({ warnings: 1 });
  cluster.hasDeployment = false;
  expect(await editor.checkWorkspace()).toMatchObject({ warnings: 0 });
});

it("counts a query file's marks in the workspace check, from a new read", async () => {
  const { cluster, editor } = await start(asContext, 'stock.etcdlist');
  const problems = [expect.stringContaining('No Pod')];
  expect(await editor.checkWorkspace()).toMatchObject({ problems, warnings: 1 });
  cluster.pods.set('maul-1', 'maul');
  expect(await editor.checkWorkspace()).toMatchObject({ problems: [] });
});

it("counts the marks of a custom resource's labels in the workspace check", async () => {
  const { cluster, editor } = await start(asContext);
  cluster.kilns = { shortNames: [], fields: [] };
  await editor.open('new.etcdlist', 'kubectl get kilns -n shop -l fuel=wool\n');
  const { problems } = await editor.checkWorkspace();
  expect(problems).toContainEqual(expect.stringContaining('No Kiln'));
});

describe('an old count', () => {
  it('has its time in the lens', async () => {
    const { editor } = await start(asContext, 'mail.yaml');
    expect(await editor.lenses('mail.yaml')).toEqual([expect.not.stringContaining('counted')]);
    passMinutes(2);
    expect(await editor.lenses('mail.yaml')).toEqual([
      expect.stringMatching(/2 of 3 .*\(counted at .*\d\d:\d\d.*\)$/),
    ]);
  });

  it('takes its names out of a hover whose new count differs', async () => {
    const { cluster, editor } = await start(asContext, 'mail.yaml');
    const hoverLater = async (minutes: number) => {
      passMinutes(minutes);
      await editor.hover('mail.yaml', 'app: mail');
      await editor.look();
      return editor.hover('mail.yaml', 'app: mail');
    };
    expect(await hoverLater(2)).toMatch(/2 of 3.*Matches: \[Pod mail.*were read 2/s);
    cluster.pods.delete('mail-1');
    cluster.pods.delete('mail-2');
    expect(await hoverLater(4)).toMatch(/^(?!.*Matches:).*Selects none/s);
  });

  it('leaves a hover whose names a save has read again', async () => {
    const { cluster, editor } = await start(asContext, 'mail.yaml');
    cluster.pods.delete('mail-1');
    passMinutes(2);
    await editor.client.notify('textDocument/didSave', {
      textDocument: { uri: editor.uriOf('mail.yaml') },
    });
    await editor.look();
    expect(await editor.hover('mail.yaml', 'app: mail')).toMatch(/^(?!.*2 of 3).*Matches: /s);
  });
});

it('keeps both the names and the count of a sample in a hover, although they differ', async () => {
  const cluster = new Cluster();
  for (let i = 0; i < 40; i++) cluster.pods.set(`mail-new-${i}`, 'mail');
  const source = await asDemo(cluster);
  const settings = { 'completion.exactUpTo': 0, 'completion.sampleObjects': 10 };
  const editor = await Editor.start(tempFolder(FILES), settings);
  await source.connect(editor.client);
  await editor.open('mail.yaml');
  await editor.look();
  expect(await editor.hover('mail.yaml', 'app: mail')).toMatch(/sample.*Matches: /s);
});

it('keeps both the count and a workload without Pods in a hover', async () => {
  const { editor } = await start(asContext, 'idle.yaml');
  expect(await editor.hover('idle.yaml', 'app: silo')).toMatch(
    /Selects none.*Matches: .* of \[Deployment silo/s,
  );
});

describe('a backup', () => {
  const REPLACED = 'Another file has replaced this snapshot. Open it again.';

  it('is refused once another file has its path, even half of one', async () => {
    const { source, editor } = await start(asBackup);
    writeFileSync(`${source.path}.new`, readFileSync(source.path).subarray(0, 5000));
    renameSync(`${source.path}.new`, source.path);
    const usage = editor.client.request('etcdList/usage', { runId: 'a', isExact: false });
    await expect(usage).rejects.toThrow(REPLACED);
    await expect(usage).rejects.toMatchObject({ data: { replacedSnapshot: source.path } });
    await expect(editor.checkWorkspace()).rejects.toThrow(REPLACED);
    const given = { keys: '', matchRate: '', objectSize: '', clustered: false };
    const estimate = { query: query(), follow: false, measure: true, given };
    await expect(editor.client.request('etcdList/explainList', estimate)).rejects.toThrow(REPLACED);
    const answers = await Promise.all([
      editor.run({}),
      editor.refresh(),
      editor.checkCluster(),
      editor.history(),
      editor.recover(),
      editor.openNamed('pods', 'web-1'),
    ]);
    expect(answers).toEqual(answers.map(() => REPLACED));
  });

  it('opens a listed row, and says if it is from a replaced file', async () => {
    const { source, editor } = await start(asBackup);
    const { client } = editor;
    const how = { query: query({ namespace: 'shop' }), follow: false, confirmed: true };
    const { total } = await client.request('etcdList/list', { ...how, listId: 'a' });
    const { key } = rowsOf(client, 'a')[0]!;
    const row = { key, revision: total.resourceVersion!, resource: 'pods', reveal: false };
    const before = await client.request('etcdList/openObject', row);
    expect(before.warning).toBe('');

    source.update();
    expect(await client.request('etcdList/openObject', row)).toEqual({
      ...before,
      warning: 'Another file has replaced this snapshot. This object is from the old file.',
    });
  });

  it('still gives the next page of a list that began before', async () => {
    const { source, editor } = await start(asBackup);
    const { client } = editor;
    const how = { query: query({ namespace: 'shop', limit: '2' }), follow: false, confirmed: true };
    const run = await client.request('etcdList/list', { ...how, listId: 'a' });
    source.update();
    await client.request('etcdList/list', { ...how, listId: 'b', more: { run } });
    expect(rowsOf(client, 'b')).toMatchObject([{ name: 'web-1' }]);
  });

  it.each<[string, (path: string) => void]>([
    ['touched', (path) => utimesSync(path, 1, 1)],
    ['moved away', (path) => renameSync(path, `${path}.old`)],
    ['deleted', (path) => rmSync(path)],
  ])('stays readable if its file is %s', async (_, change) => {
    const { source, editor } = await start(asBackup);
    change(source.path);
    expect(await editor.run({})).toMatchObject({ rows: ['mail-1', 'mail-2', 'web-1'] });
  });
});
