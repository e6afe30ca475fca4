/** A list says which of its objects are being deleted, and a list of every kind whether its namespace is. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { runApp } from '#cli/app';
import { StoppedError } from '#cli/exit';
import { utf8, utf8Lossy } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { startFakeCluster } from '#test/apiServer/fakeCluster';
import { startSavedDemo } from '#test/backups/savedDemo';
import { encodeEnvelope } from '#test/objects/encode';
import { messageField, varintField } from '#test/objects/wire';
import { longDialTimeout } from '#test/processes/longDialTimeout';
import { runCommand } from '#test/processes/inProcess';
import { PATIENT } from './runningWatch';
import { keptContext } from './support';

const object = (kind: string, name: string, metadata: object = {}, body: object = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, ...(kind !== 'Namespace' && { namespace: 'yard' }), ...metadata },
  ...body,
});
type KubeObject = ReturnType<typeof object>;

const marked = (day: string, ...finalizers: string[]) => ({
  deletionTimestamp: `${day}T03:04:05Z`,
  finalizers,
});

const keyOf = ({ kind, metadata: { namespace, name } }: KubeObject): Uint8Array =>
  utf8(['/registry', `${kind.toLowerCase()}s`, namespace, name].filter(Boolean).join('/'));

const on = (flag: string) => (line: string) => runCommand([...line.split(' '), flag]);

async function onEtcd(objects: KubeObject[], values: Record<string, Uint8Array> = {}) {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  for (const each of objects) etcd.store.put(keyOf(each), utf8(JSON.stringify(each)));
  for (const [key, value] of Object.entries(values)) etcd.store.put(utf8(key), value);
  return on(`--endpoints=${etcd.endpoint}`);
}

const onContext = async (objects: KubeObject[]) =>
  on(`--kubeconfig=${(await startFakeCluster(objects)).kubeconfig}`);

const MAPS = [
  object('ConfigMap', 'idle', { finalizers: ['a.example/idle'] }),
  object('ConfigMap', 'later', marked('2021-01-02', 'a.example/guard', 'a.example/unwire')),
  object('ConfigMap', 'main', marked('2020-01-02', 'a.example/guard')),
  object('ConfigMap', 'newest', marked('2022-01-02')),
];

describe.each([
  ['etcd', onEtcd],
  ['a context', onContext],
])('on %s', (_, start) => {
  it.each([
    ['cm -n yard', 'main'],
    ['cm -A -o yaml', 'yard/main'],
    ['/registry/ -n yard', 'main'],
  ])('get %s has one note on how many, since when and what holds them', async (words, first) => {
    const run = await start([object('Namespace', 'yard'), ...MAPS]);
    const { code, stderr } = await run(`get ${words}`);
    expect([code, ...(stderr.match(/.*(being deleted|Terminating|no longer).*/g) ?? [])]).toEqual([
      0,
      `note: 3 objects are being deleted, held by the finalizers a.example/guard, a.example/unwire; the first (${first}) since 2020-01-02 03:04:05 UTC`,
    ]);
  });

  it.each(['-o name', '--receipt=json', 'idle'])('get cm %s has no note', async (words) => {
    const { code, stderr } = await (await start(MAPS))(`get cm ${words} -n yard`);
    expect([code, stderr.includes('being deleted')]).toEqual([0, false]);
  });

  it('counts a Pod only after its deadline, and dates it from before its grace period', async () => {
    const run = await start([
      object('Pod', 'leaving', marked('2999-01-02', 'a.example/guard')),
      object('Pod', 'stuck', { ...marked('2020-01-02'), deletionGracePeriodSeconds: 65 }),
    ]);
    expect((await run('get pods -n yard')).stderr).toContain(
      'note: 1 object (stuck) is being deleted, since 2020-01-02 03:03:00 UTC\n',
    );
    const { code, stderr } = await run('get pods leaving -n yard');
    expect([code, stderr.includes('being deleted')]).toEqual([0, false]);
  });

  it('quotes the true conditions of a Terminating namespace, also without rows', async () => {
    const long = 'a.example'.repeat(20);
    const conditions = [
      { type: 'NamespaceDeletionDiscoveryFailure', status: 'True', message: `${long} is stale.` },
      { type: 'NamespaceContentRemaining', status: 'False', message: 'All content removed' },
    ];
    const run = await start([
      object('Namespace', 'yard', marked('2020-01-02'), { status: { conditions } }),
    ]);
    expect((await run('get /registry/ -n yard')).stderr).toContain(
      `note: the namespace yard is Terminating, since 2020-01-02 03:04:05 UTC. NamespaceDeletionDiscoveryFailure: ${long} is stale\n`,
    );
    expect((await run('get cm -n yard')).stderr).not.toContain('Terminating');
  });

  it('says that a namespace no longer exists only if it has objects', async () => {
    const run = await start([object('Namespace', 'other'), object('ConfigMap', 'a')]);
    expect((await run('get /registry/ -n yard')).stderr).toContain('yard no longer exists, but');
    expect((await run('get /registry/ -n typo')).stderr).not.toContain('no longer exists');
  });
});

it('says nothing of a Namespace that the user may not read', async () => {
  const { kubeconfig } = await startFakeCluster([object('ConfigMap', 'a')], { namespaces: 403 });
  const { code, stderr } = await on(`--kubeconfig=${kubeconfig}`)('get /registry/ -n yard');
  expect([code, stderr.includes('the namespace')]).toEqual([0, false]);
});

it('says nothing of the namespace in an etcd that has no Namespaces', async () => {
  const run = await onEtcd([object('Event', 'a')]);
  expect((await run('get /registry/ -n yard')).stderr).not.toContain('the namespace');
});

it("names the finalizers in a Namespace's spec, and in no other kind's", async () => {
  const spec = { finalizers: ['kubernetes'] };
  const both = ['Namespace', 'Pod'].map((kind) =>
    object(kind, 'a', marked('2020-01-02'), { spec }),
  );
  const run = await onEtcd(both);
  expect((await run('get ns')).stderr).toContain('held by the finalizer kubernetes');
  expect((await run('get pods -A')).stderr).toMatch(/being deleted, since [^,]*$/m);
});

it('finds the mark in protobuf that is printed without decoding, but not with --keys-only', async () => {
  const text = (field: number, value: string): Uint8Array => messageField(field, utf8(value));
  const configMap = (name: string, ...more: Uint8Array[]): Uint8Array => {
    const metadata = Buffer.concat([text(1, name), text(3, 'yard'), ...more]);
    return encodeEnvelope('v1', 'ConfigMap', messageField(1, metadata));
  };
  const mark = messageField(9, varintField(1, 86_400));
  const run = await onEtcd([], {
    '/registry/configmaps/yard/a': configMap('a'),
    '/registry/configmaps/yard/b': configMap('b', mark, text(14, 'a.example/guard')),
  });
  expect((await run('get cm -n yard -o json')).stderr).toContain(
    '1 object (b) is being deleted, since 1970-01-02 00:00:00 UTC, held by the finalizer a.example/guard',
  );
  expect((await run('get /registry/configmaps/ --keys-only')).stderr).not.toContain('deleted');
});

it.each([
  [{ creationTimestamp: '2020-01-01T00:00:00Z' }, false],
  [{ creationTimestamp: '2020-01-03T00:00:00Z' }, true],
  [{}, true],
])('judges a Pod by the time of a snapshot whose last write has %j', async (time, isNoted) => {
  const objects = [object('Pod', 'web', marked('2020-01-02')), object('ConfigMap', 'last', time)];
  const etcd = await startSavedDemo();
  for (const each of objects) etcd.put(utf8Lossy(keyOf(each)), JSON.stringify(each));
  const { stderr } = await on(`--snapshot=${etcd.save()}`)('get pods -A');
  expect(stderr.includes('being deleted')).toBe(isNoted);
});

it('describes the namespace as it was at the revision of the list', async () => {
  const { put, remove, sources } = await startSavedDemo();
  const store = (each: KubeObject): number => put(utf8Lossy(keyOf(each)), JSON.stringify(each));
  store(object('Namespace', 'other'));
  store(object('Namespace', 'yard'));
  const revision = store(object('ConfigMap', 'a'));
  remove('/registry/configmaps/yard/a');
  remove('/registry/namespaces/yard');
  const exact = `--resource-version=${revision} --resource-version-match=Exact`;
  for (const source of sources()) {
    const { stdout, stderr } = await on(source)(`get /registry/ -n yard ${exact}`);
    expect(stdout).toContain('/registry/configmaps/yard/a');
    expect(stderr).not.toContain('no longer exists');
  }
});

it('dates an object by its mark if its grace period is longer than any date', async () => {
  const mark = { ...marked('2020-01-02'), deletionGracePeriodSeconds: 9e15 };
  const { code, stderr } = await (await onEtcd([object('Pod', 'a', mark)]))('get pods -A');
  expect([code, stderr]).toEqual([0, expect.stringContaining('since 2020-01-02 03:04:05 UTC')]);
});

it.each([
  ['-w', 1],
  ['--watch-only', 0],
])('get %s notes only the objects of a list that it prints', async (flag, notes) => {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  const store = (each: KubeObject) => etcd.store.put(keyOf(each), utf8(JSON.stringify(each)));
  store(object('ConfigMap', 'main', marked('2020-01-02', 'a.example/guard')));
  const kept = keptContext({ clock: systemClock, env: longDialTimeout });
  const ended = runApp(
    ['get', 'cm', '-A', flag, `--endpoints=${etcd.endpoint}`],
    kept.context,
    '0',
  );
  const changeAndRead = (): string => {
    store(object('ConfigMap', 'busy'));
    return kept.rows.join('');
  };

  // The second row of this name is a change, so the list has ended.
  await expect.poll(changeAndRead, PATIENT).toMatch(/busy.*busy/s);
  const found = kept.notes.filter((line) => line.includes('being deleted'));
  kept.stop.abort(new StoppedError('interrupt'));
  await ended;
  expect(kept.rows.join('').includes('main')).toBe(notes > 0);
  expect(found).toEqual(
    Array(notes).fill(expect.stringContaining('1 object (yard/main) is being deleted')),
  );
});

it('counts an object that is nested too deeply to be decoded whole', async () => {
  const start = JSON.stringify(object('ConfigMap', 'a', marked('2020-01-02'))).slice(0, -1);
  const value = `${start},"deep":${'['.repeat(2000)}${']'.repeat(2000)}}`;
  const run = await onEtcd([], { '/registry/configmaps/yard/a': utf8(value) });
  const { code, stderr } = await run('get cm -n yard');
  expect([code, stderr]).toEqual([0, expect.stringContaining('1 object (a) is being deleted')]);
});

it('explain names the finalizer in the condition of a Terminating namespace', async () => {
  const message =
    'Some content in the namespace has finalizers remaining: a.example/guard in 2 resource instances';
  const { stdout } = await runCommand(['explain', message]);
  expect(stdout).toContain('The finalizer a.example/guard holds objects in a Terminating');
});
