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
    ['/registry/ -n yard', 'ConfigMap main'],
  ])('get %s has one note on how many, since when and their finalizers', async (words, first) => {
    const run = await start([object('Namespace', 'yard'), ...MAPS]);
    const { code, stderr } = await run(`get ${words}`);
    expect([code, ...(stderr.match(/.*(being deleted|Terminating|no longer).*/g) ?? [])]).toEqual([
      0,
      `note: 3 objects are being deleted, the first (${first}) since 2020-01-02 03:04:05 UTC. Of these, 2 have the finalizer a.example/guard and 1 (${first.replace('main', 'later')}) has the finalizer a.example/unwire`,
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
      'note: 1 object (stuck) is being deleted, since 2020-01-02 03:03:00 UTC. It is past its grace period, and has no finalizer\n',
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
      `note: the namespace yard is Terminating, since 2020-01-02 03:04:05 UTC. It has the condition NamespaceDeletionDiscoveryFailure: "${long} is stale."\n`,
    );
    expect((await run('get cm -n yard')).stderr).not.toContain('Terminating');
  });

  it("does not say of a Pod that it has its claim's finalizer", async () => {
    const run = await start([
      object('Namespace', 'yard'),
      object('Pod', 'db-0', marked('2020-01-02')),
      object('Pod', 'leaving', marked('2999-01-02')),
      object('PersistentVolumeClaim', 'data', marked('2020-01-03', 'kubernetes.io/pvc-protection')),
    ]);
    expect((await run('get /registry/ -n yard')).stderr).toContain(
      'note: 2 objects are being deleted, the first (Pod db-0) since 2020-01-02 03:04:05 UTC. Of these, 1 (PersistentVolumeClaim data) has the finalizer kubernetes.io/pvc-protection and 1 Pod is past its grace period without a finalizer. With pvc-protection, a PVC stays while a Pod uses it, even a finished Pod; then the PVC is deleted, and its volume can be erased\n',
    );
  });

  it.each([{ finalizers: ['kubernetes.io/pvc-protection'] }, { finalizers: [] }])(
    'usage names the Pods being deleted before a claim with $finalizers',
    async ({ finalizers }) => {
      const padding = { spec: { volumeName: 'a'.repeat(200) } };
      const run = await start([
        object('Namespace', 'yard'),
        object('Pod', 'db-0', marked('2020-01-02')),
        object('PersistentVolumeClaim', 'data', marked('2020-01-03', ...finalizers), padding),
      ]);
      const text = (await run('usage -n yard')).stdout.replaceAll(/\s+/g, ' ');
      expect(text).toMatch(
        /1 object of the resource pods is being deleted\. 1 object of the resource persistentvol/,
      );
    },
  );

  it('counts the Pods without a finalizer apart from those with one', async () => {
    const run = await start([
      object('Pod', 'a', marked('2020-01-02')),
      object('Pod', 'b', marked('2020-01-02')),
      object('Pod', 'c', marked('2020-01-02', 'a.example/guard', 'a.example/guard')),
    ]);
    expect((await run('get pods -n yard')).stderr).toContain(
      '1 (c) has the finalizer a.example/guard and 2 Pods are past their grace period without a finalizer\n',
    );
  });

  it.each(['get', 'usage'])('%s names the commonest finalizer first', async (command) => {
    const rare = ['a', 'b', 'c', 'd'].map((it) =>
      object('ConfigMap', it, marked('2020-01-02', it)),
    );
    const common = ['x', 'y'].map((it) => object('ConfigMap', it, marked('2020-01-02', 'common')));
    const { stdout, stderr } = await (await start([...rare, ...common]))(`${command} cm -n yard`);
    expect((stdout + stderr).replaceAll(/\s+/g, ' ')).toMatch(
      /Of these, 2 have the finalizer common, 1 (\(a\) )?has the finalizer a, 1 (\(b\) )?has the finalizer b, and some have other finalizers/,
    );
  });

  it('counts Terminating namespaces by their true conditions, and never names kubernetes', async () => {
    const terminating = (name: string, types: string[], ...finalizers: string[]) => {
      const conditions = types.map((type) => ({ type, status: 'True', message: `about ${name}` }));
      const body = { spec: { finalizers: ['kubernetes'] }, status: { conditions } };
      return object('Namespace', name, marked('2020-01-02', ...finalizers), body);
    };
    const run = await start([
      terminating('a', ['NamespaceContentRemaining']),
      terminating('b', ['NamespaceDeletionDiscoveryFailure']),
      terminating('c', ['NamespaceDeletionDiscoveryFailure']),
      terminating('d', [], 'a.example/tenant'),
      object('Namespace', 'healthy', { finalizers: ['a.example/idle'] }),
    ]);
    expect((await run('get ns')).stderr).toContain(
      'note: 4 objects are being deleted, the first (a) since 2020-01-02 03:04:05 UTC. Of these, 1 (d) has the finalizer a.example/tenant. 2 namespaces have the condition NamespaceDeletionDiscoveryFailure, such as b: "about b". The namespace a has the condition NamespaceContentRemaining: "about a". "etcd-list get /registry/ -n NAME" shows what keeps a namespace Terminating\n',
    );
    expect((await run('get /registry/ -n d')).stderr).toContain(
      'the namespace d is Terminating, since 2020-01-02 03:04:05 UTC. It has the finalizer a.example/tenant\n',
    );
    expect((await run('usage ns')).stdout.replaceAll(/\s+/g, ' ')).toContain(
      '4 of the 5 namespaces are being deleted. Of these, 1 has the finalizer a.example/tenant. "etcd-list get /registry/ -n NAME" shows',
    );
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

it.each([{}, { status: { conditions: [{ type: 'NamespaceContentRemaining', status: 'False' }] } }])(
  'leads to the objects of a Terminating namespace that has no true condition: %j',
  async (body) => {
    const run = await onContext([object('Namespace', 'yard', marked('2020-01-02'), body)]);
    expect((await run('get ns')).stderr).toContain('"etcd-list get /registry/ -n NAME" shows');
    expect((await run('get /registry/ -n yard')).stderr).not.toContain('-n NAME');
  },
);

it.each([429, 500])('asks once for a Namespace that gets %i, and says so', async (status) => {
  const cluster = await startFakeCluster([object('ConfigMap', 'a')], { namespaces: status });
  const { code, stderr } = await on(`--kubeconfig=${cluster.kubeconfig}`)('get /registry/ -n yard');
  expect([code, stderr]).toEqual([
    0,
    expect.stringContaining('note: could not check whether the namespace yard is Terminating: '),
  ]);
  const sent = cluster.requests.filter(({ url }) => url?.startsWith('/api'));
  expect(sent.filter(({ url }) => url?.endsWith('/namespaces/yard'))).toHaveLength(1);
  expect(stderr).toContain(`${sent.length} requests to the API server`);
});

it('says nothing of the namespace in an etcd that has no Namespaces', async () => {
  const run = await onEtcd([object('Event', 'a')]);
  expect((await run('get /registry/ -n yard')).stderr).not.toContain('the namespace');
});

it("names the finalizers in a Namespace's spec, but not kubernetes, and not in another kind's", async () => {
  const spec = { finalizers: ['kubernetes', 'a.example/origin'] };
  const both = ['Namespace', 'Pod'].map((kind) =>
    object(kind, 'a', marked('2020-01-02'), { spec }),
  );
  const run = await onEtcd(both);
  expect((await run('get ns')).stderr).toContain('It has the finalizer a.example/origin.');
  expect((await run('get pods -A')).stderr).toContain('and has no finalizer');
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
    '1 object (b) is being deleted, since 1970-01-02 00:00:00 UTC. It has the finalizer a.example/guard',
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
  expect(stdout).toContain('namespace still have the finalizer a.example/guard.');
});

it.each([
  [
    'Some content in the namespace has finalizers remaining: a.example/guard in 1 resource instances, b.example/many in 300 resource instances',
    'namespace still have finalizers.',
  ],
  [
    'Some resources are remaining: configmaps. has 1 resource instances, pods. has 300 resource instances',
    'still has objects.',
  ],
])('explain does not single out the first of several: %s', async (message, text) => {
  expect((await runCommand(['explain', message])).stdout).toContain(text);
});

it('explain finds each wrapped message of a Namespace in YAML', async () => {
  const input = `status:
  conditions:
  - lastTransitionTime: "2020-01-02T03:04:05Z"
    message: 'Discovery failed for some groups, 1 failing: unable to retrieve the
      complete list of server APIs: b.example/v1: stale GroupVersion discovery'
    status: "True"
  - lastTransitionTime: "2020-01-02T03:04:05Z"
    message: 'Some resources are remaining: configmaps. has 1 resource instances'
    status: "True"
  - lastTransitionTime: "2020-01-02T03:04:05Z"
    message: 'Some content in the namespace has finalizers remaining: a.example/guard
      in 1 resource instances'
    status: "True"
`;
  const { stdout } = await runCommand(['explain', '-'], { input });
  for (const text of ['discovery of b.example', 'still has configmaps', 'a.example/guard']) {
    expect(stdout).toContain(text);
  }
});
