/** Revisions, watches, prefixes and storage details on a live etcd. */
import { once } from 'node:events';
import { describe, expect, it, onTestFinished } from 'vitest';
import { latin1, utf8 } from '#common/cluster/bytes';
import { Permission_Type } from '#engine/etcd/rpc/generated/rpc_pb';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { etcdRefusals, startFakeEtcd } from '#test/etcd/fakeEtcd';
import { END, range } from '#test/lists/shards';
import { deadEndpoint } from '#test/network/ports';
import { cli } from '#test/processes/cli';
import * as contract from './contract';
import { each, expectShape } from './shape';
import { bodyClient, jsonOf, lines, outcome, recordsOf, type Listed } from './support';

const time = '2026-01-01T10:00:00Z';
const secret = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'db', namespace: 'shop', managedFields: [{ manager: 'helm', time }] },
};

async function startEtcd(): ReturnType<typeof startDemoEtcd> {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  const put = (key: string, value: string) => etcd.store.put(utf8(`/registry/${key}`), utf8(value));
  put('secrets/shop/torn', '{');
  put('secrets/shop/db', JSON.stringify(secret));
  put('secrets/shop/db', 'k8s:enc:aescbc:v1:key1:abc');
  put('secrets/shop/plain', JSON.stringify(secret));
  for (let i = 0; i < 600; i++) put('masterleases/a', '');
  return etcd;
}

type Store = Awaited<ReturnType<typeof startEtcd>>['store'];

function putSecret(store: Store, name: string, labels: object = {}): void {
  const metadata = { name, namespace: 'web', labels };
  store.put(utf8(`/registry/secrets/web/${name}`), utf8(JSON.stringify({ ...secret, metadata })));
}

async function readJson(...args: string[]): Promise<unknown> {
  const etcd = await startEtcd();
  return jsonOf(await cli.run([...args, '-ojson', `--endpoints=${etcd.endpoint}`]));
}

it('history has the writer and time, and says what is unknown or left out', async () => {
  expect(await readJson('history', 'secret', 'db', '-n', 'shop', '--diff')).toMatchObject({
    changes: [{ unknown: 'unreadable' }, { writer: 'helm', time, texts: { masked: false } }],
    isLive: true,
    unsearched: { upTo: '2', revisions: 604, reason: 'earlierObjects' },
  });
});

it('history of a live etcd takes a selector and a limit, and counts its requests', async () => {
  const { store, endpoint } = await startEtcd();
  for (const name of ['first', 'second', 'other']) putSecret(store, name, { tier: name });
  store.delete(utf8('/registry/secrets/web/first'));
  const args = [
    'history',
    'secrets',
    '-n',
    'web',
    '-l',
    'tier!=other',
    '--limit=2',
    '-y',
    '-ojson',
  ];
  expect(jsonOf(await cli.run([...args, `--endpoints=${endpoint}`]))).toMatchObject({
    changes: [
      { type: 'deleted', name: 'first' },
      { type: 'created', name: 'second' },
    ],
    hasMore: true,
    cost: { requests: expect.toSatisfy((count: number) => count > 0) as unknown },
  });
});

it('history --deleted marks an object that exists again, and keeps the newest first', async () => {
  const { store, endpoint } = await startEtcd();
  for (const name of ['lost', 'back']) {
    putSecret(store, name);
    store.delete(utf8(`/registry/secrets/web/${name}`));
  }
  putSecret(store, 'back');
  const args = ['history', 'secrets', '-n', 'web', '--deleted', '-ojson'];
  expect(jsonOf(await cli.run([...args, `--endpoints=${endpoint}`]))).toMatchObject({
    changes: [{ name: 'back', existsAgain: true }, { name: 'lost' }],
  });
});

it('history --prefix gives the size of a binary value on an etcd without Kubernetes', async () => {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  for (const last of [1, 2]) etcd.store.put(utf8('blobs/a'), Uint8Array.of(0, 255, last));
  const found = jsonOf(
    await cli.run(['history', '--prefix=blobs/', '-ojson', `--endpoints=${etcd.endpoint}`]),
  );
  expect(found).toMatchObject({
    hasKubernetes: false,
    changes: [{ type: 'changed', binaryBytes: 3 }, { type: 'created' }],
  });
  expect(found).not.toHaveProperty('changes.0.unknown');
});

describe('an autoscaler that is stored in an old version', () => {
  async function run(command: string, ...args: string[]) {
    const { store, endpoint } = await startEtcd();
    const autoscaler = {
      apiVersion: 'autoscaling/v1',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'till', namespace: 'shop' },
      spec: {
        scaleTargetRef: { kind: 'Deployment', name: 'till' },
        maxReplicas: 3,
        targetCPUUtilizationPercentage: 60,
      },
    };
    store.put(
      utf8('/registry/horizontalpodautoscalers/shop/till'),
      utf8(JSON.stringify(autoscaler)),
    );
    return cli.run([command, `--endpoints=${endpoint}`, ...args]);
  }

  it.each([
    ['hpa', 'autoscaling/v2', { metrics: [{ resource: { target: { averageUtilization: 60 } } }] }],
    ['hpa.v1.autoscaling', 'autoscaling/v1', { targetCPUUtilizationPercentage: 60 }],
  ])('is printed by get %s, and served, as %s', async (resource, apiVersion, spec) => {
    expect(jsonOf(await run('get', resource, '-ojson'))).toMatchObject({
      items: [{ apiVersion, spec }],
    });
    const path = `/apis/${apiVersion}/namespaces/shop/horizontalpodautoscalers/till`;
    expect(jsonOf(await run('serve', '--', ...bodyClient, path))).toMatchObject({
      apiVersion,
      spec,
    });
  });

  it('is found by a number with --contains', async () => {
    expect((await run('get', 'hpa', '--contains=60', '-oname')).stdout).toContain('/till');
  });
});

it('resources --storage counts versions and keys, and names unreadable objects', async () => {
  const report = await readJson('resources', '--storage', '--yes');
  const stored = [
    { apiVersion: null, encryption: { provider: 'aescbc', keyName: 'key1' }, objects: 1 },
    { apiVersion: 'v1', encryption: null, objects: 1 },
    { apiVersion: null, encryption: null, objects: 1 },
  ];
  const notInStorageVersion = { count: 0, items: [] };
  expect(report).toMatchObject({
    resources: [{ resource: 'secrets', storageVersion: null, stored, notInStorageVersion }],
    skipped: ['masterleases'],
    otherRoots: [],
  });
  expectShape(report, {
    resources: [{ unreadable: { count: 'number', items: [each('string', 'key reason')] } }],
    cost: each('number', 'requests keys bytes'),
  });
});

it('resources --storage has the version and key of a KMS provider', async () => {
  const { store, endpoint } = await startEtcd();
  // An EncryptedObject with its data, key ID and encrypted seed.
  store.put(
    utf8('/registry/secrets/shop/db'),
    utf8('k8s:enc:kms:v2:vault:\n\x01a\x12\x02k1\x1a\x01b'),
  );
  const args = ['resources', 'secrets', '--storage', '--yes', '-ojson', `--endpoints=${endpoint}`];
  const { resources } = jsonOf(await cli.run(args)) as {
    resources: [{ stored: { encryption: unknown }[] }];
  };
  expect(resources[0].stored.map(({ encryption }) => encryption)).toContainEqual(
    expect.objectContaining({ provider: 'kms', keyName: 'vault', version: 'v2', keyId: 'k1' }),
  );
});

it('resources --storage keeps the colon in the name of a key', async () => {
  const { store, endpoint } = await startEtcd();
  store.put(
    utf8('/registry/configmaps/shop/a'),
    utf8(`k8s:enc:aescbc:v1:may:2026:${'x'.repeat(32)}`),
  );
  const args = ['resources', 'cm', '--storage', '--yes', '-ojson', `--endpoints=${endpoint}`];
  expect(jsonOf(await cli.run(args))).toMatchObject({
    resources: [{ stored: [{ encryption: { keyName: 'may:2026' } }] }],
  });
});

it.each([
  ['--prefix=flags/', 'flags/dark'],
  ['/registry/ -n web', '/registry/secrets/web/db'],
])('get %s lists only %s', async (args, key) => {
  const { store, endpoint } = await startEtcd();
  const metadata = { name: 'db', namespace: 'web' };
  store.put(utf8(key), utf8(JSON.stringify({ ...secret, metadata })));
  const result = await cli.run(['get', ...args.split(' '), `--endpoints=${endpoint}`]);
  expect(result.code, result.stderr).toBe(0);
  expect(lines(result.stdout).map((row) => row.split(' ')[0])).toEqual(['KEY', key]);
});

it.each([
  ['/ranch/barn -oname', '/ranch/barn/cow'],
  ['/ranch/barn/cow -oname', '/ranch/barn/cow'],
  ['--prefix /ranch/ba -oname', '/ranch/barn /ranch/barn/cow'],
  ['/ranch/ba --prefix --keys-only', '/ranch/barn /ranch/barn/cow'],
  ['--prefix --keys-only /ranch/ba', '/ranch/barn /ranch/barn/cow'],
  ['--prefix=-a --keys-only', '-a'],
])('get %s prints %s', async (args, keys) => {
  const { store, endpoint } = await startEtcd();
  for (const key of ['-a', '/ranch/barn', '/ranch/barn/cow']) store.put(utf8(key), utf8('v'));
  const result = await cli.run(['get', ...args.split(' '), `--endpoints=${endpoint}`]);
  expect([outcome(result), lines(result.stdout)]).toEqual([0, keys.split(' ')]);
});

it('get --keys-only prints the key of a damaged object, and exits with 0', async () => {
  const { endpoint } = await startEtcd();
  const result = await cli.run(['get', 'secrets', '--keys-only', `--endpoints=${endpoint}`]);
  const keys = ['db', 'plain', 'torn'].map((name) => `/registry/secrets/shop/${name}`);
  expect([outcome(result), lines(result.stdout)]).toEqual([0, keys]);
});

it('get prints the old version that the resource names', async () => {
  const { store, endpoint } = await startEtcd();
  const job = { ...secret, apiVersion: 'batch/v1beta1', kind: 'CronJob' };
  store.put(utf8('/registry/cronjobs/shop/db'), utf8(JSON.stringify(job)));
  const args = ['get', 'cronjobs.v1beta1.batch', '-ojson', `--endpoints=${endpoint}`];
  expect(jsonOf(await cli.run(args))).toMatchObject({ items: [{ apiVersion: 'batch/v1beta1' }] });
});

it('explain prints its answer and exits with 1 if no member sends its status', async () => {
  const args = ['explain', 'pods', '-ojson', '--dial-timeout=1s'];
  const { code, stdout } = await cli.run([...args, `--endpoints=${await deadEndpoint()}`]);
  expect(code).toBe(contract.exitCodes.failed);
  expectShape(JSON.parse(stdout), contract.explanation);
});

describe('a shard', () => {
  /** It has the namespace `default`, but not `kube-system`. */
  const shard = range('e', END, 'namespace');

  async function namesOf(args: string[], input = ''): Promise<string[]> {
    const { store, endpoint } = await startEtcd();
    for (const name of ['default', 'kube-system']) {
      const map = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: name } };
      store.put(utf8(`/registry/configmaps/${name}/${name}`), utf8(JSON.stringify(map)));
    }
    const result = await cli.run([...args, '-oname', `--endpoints=${endpoint}`], { input });
    expect(outcome(result)).toBe(0);
    return lines(result.stdout);
  }

  it('is selected by get', async () => {
    expect(await namesOf(['get', 'cm', '--shard-selector', shard])).toEqual(['configmap/default']);
  });

  it('is selected by list and GET in a query file', async () => {
    const queries = [
      `list cm --shard-selector "${shard}"`,
      `GET /api/v1/configmaps?shardSelector=${encodeURIComponent(shard)}`,
    ];
    const names = await namesOf(['run', '-'], queries.join('\n###\n'));
    expect(names).toEqual(['configmap/default', 'configmap/default']);
  });
});

it('get --revision exits with 3 for a compacted revision', async () => {
  const { store, endpoint } = await startEtcd();
  store.compact(10n);
  const result = await cli.run(['get', 'secrets', '--revision=9', `--endpoints=${endpoint}`]);
  expect(result).toMatchObject({ code: contract.exitCodes.expired, stdout: '' });
});

it('history begins at the revision of the last compaction', async () => {
  const { store, endpoint } = await startEtcd();
  store.compact(10n);
  const args = ['history', 'secret', 'plain', '-n', 'shop', '-ojson', `--endpoints=${endpoint}`];
  expect(jsonOf(await cli.run(args))).toMatchObject({ oldestRevision: '10' });
});

it('get -w prints one line of JSON for each event, masks Secrets, and counts the changes', async () => {
  const { store, endpoint } = await startEtcd();
  const metadata = { name: 'db', namespace: 'web' };
  const put = (pin: string) =>
    store.put(
      utf8('/registry/secrets/web/db'),
      utf8(JSON.stringify({ ...secret, metadata, data: { pin } })),
    );
  put('Zmlyc3Qx');
  const watch = ['get', 'secrets', '-n', 'web', '-w', '--output-watch-events', '-ojson'];
  const { code, stdout, stderr } = await cli.run(
    [...watch, '--receipt=json', `--endpoints=${endpoint}`],
    {
      whileRunning: async (child) => {
        onTestFinished(() => void child.kill());
        await once(child.stdout!, 'data');
        put('c2Vjb25k');
        await once(child.stdout!, 'data');
        child.kill('SIGINT');
      },
    },
  );
  expect(lines(stdout).map((line): unknown => JSON.parse(line))).toMatchObject([
    { type: 'ADDED', object: { metadata } },
    { type: 'MODIFIED', object: { metadata } },
  ]);
  expect(stdout).not.toMatch(/Zmlyc3Qx|c2Vjb25k/);
  // Windows ends the process at once, before its receipt.
  if (process.platform === 'win32') return;
  expectShape(recordsOf(stderr)['watch'], contract.receipt.watch);
  expect(recordsOf(stderr)['watch']).toMatchObject({ read: 1, matched: 1 });
  expect(code).toBe(contract.exitCodes.interrupted);
});

it('get --watch-only prints a deletion, and not the list', async () => {
  const { store, endpoint } = await startEtcd();
  putSecret(store, 'kept');
  putSecret(store, 'dropped', { tier: 'db' });
  const watch = ['get', 'secrets', '-n', 'web', '--watch-only', '--output-watch-events', '-ojson'];
  const { stdout } = await cli.run([...watch, '--receipt=json', `--endpoints=${endpoint}`], {
    whileRunning: async (child) => {
      onTestFinished(() => void child.kill());
      // The receipt follows the list's first read.
      await once(child.stderr!, 'data');
      store.delete(utf8('/registry/secrets/web/dropped'));
      await once(child.stdout!, 'data');
      child.kill('SIGINT');
    },
  });
  expect(JSON.parse(stdout)).toMatchObject({
    type: 'DELETED',
    object: { metadata: { name: 'dropped', labels: { tier: 'db' } } },
  });
});

it('get --watch-only prints the names that match, and counts the other changes as read', async () => {
  const { store, endpoint } = await startEtcd();
  putSecret(store, 'earlier', { tier: 'db' });
  const watch = ['get', 'secrets', '-n', 'web', '-l', 'tier=db', '--watch-only', '-oname'];
  const { stdout, stderr } = await cli.run(
    [...watch, '--receipt=json', `--endpoints=${endpoint}`],
    {
      whileRunning: async (child) => {
        onTestFinished(() => void child.kill());
        await once(child.stderr!, 'data');
        putSecret(store, 'other');
        putSecret(store, 'later', { tier: 'db' });
        await once(child.stdout!, 'data');
        child.kill('SIGINT');
      },
    },
  );
  expect(stdout).toBe('secret/later\n');
  if (process.platform === 'win32') return;
  expect(recordsOf(stderr)['watch']).toMatchObject({ read: 2, matched: 1 });
});

describe('a watch from more than 5,000 revisions back', () => {
  async function startBusyEtcd(): Promise<string> {
    const { store, endpoint } = await startEtcd();
    for (let i = 0; i < 5000; i++) store.put(utf8('/registry/masterleases/a'), utf8(''));
    putSecret(store, 'late');
    return `--endpoints=${endpoint}`;
  }

  it('gets 410 from serve', async () => {
    const path = '/api/v1/configmaps?watch=1&resourceVersion=2&timeoutSeconds=5';
    const result = await cli.run(['serve', await startBusyEtcd(), '--', ...bodyClient, path]);
    expect(jsonOf(result)).toMatchObject({ type: 'ERROR', object: { code: 410 } });
  });

  it('makes get -w warn and go on', async () => {
    const watch = ['get', 'secrets', '-n', 'web', '-w', '--resource-version=2', '-oname'];
    const { stdout, stderr } = await cli.run([...watch, await startBusyEtcd()], {
      whileRunning: async (child) => {
        onTestFinished(() => void child.kill());
        await once(child.stdout!, 'data');
        child.kill('SIGINT');
      },
    });
    expect(stdout).toBe('secret/late\n');
    expect(stderr).toMatch(/^warning: .*revisions/m);
  });
});

describe('keys that are not UTF-8', () => {
  async function startWithKeys(prefix: string) {
    const { store, endpoint } = await startEtcd();
    for (const name of ['\x90a', '\x90b', '\xf0']) {
      store.put(Buffer.from(prefix + name, 'latin1'), utf8('v'));
    }
    return (...flags: string[]) =>
      cli.run(['get', prefix, ...flags, '-ojson', '--receipt=json', `--endpoints=${endpoint}`]);
  }

  it('get an escaped token outside of the root, which skips no key', async () => {
    const get = await startWithKeys('/ids/');
    const token = (jsonOf(await get('--limit=1')) as Listed).metadata.continue ?? '';
    expect(JSON.parse(Buffer.from(token, 'base64url').toString())).toMatchObject(
      contract.escapedToken,
    );
    expect((jsonOf(await get(`--continue=${token}`)) as Listed).items).toHaveLength(2);
  });

  it('end a list inside the root with 1 and mayHaveSkipped', async () => {
    const get = await startWithKeys('/registry/ids/');
    const { code, stderr } = await get('--chunk-size=1');
    expect(code).toBe(contract.exitCodes.failed);
    expect(recordsOf(stderr)['total']).toMatchObject({
      mayHaveSkipped: true,
      remainingItemCount: null,
    });
  });
});

const storedPod = {
  key: utf8('/registry/pods/shop/web'),
  value: utf8('{}'),
  lease: 0n,
  createRevision: 2n,
  modRevision: 2n,
  version: 1n,
};

it.each([
  ['one cluster', 1n, contract.exitCodes.done],
  ['different clusters', 2n, contract.exitCodes.failed],
])('doctor tells whether two endpoints are of %s', async (_, secondCluster, wanted) => {
  async function startMember(clusterId: bigint, memberId: bigint): Promise<string> {
    const header = { clusterId, memberId, revision: 2n, raftTerm: 1n };
    const etcd = await startFakeEtcd({
      status: () => ({ header, version: '3.6.4', leader: 1n }),
      range: () => ({ header, kvs: [storedPod], count: 1n }),
    });
    onTestFinished(() => etcd.stop());
    return etcd.endpoint;
  }

  const endpoints = await Promise.all([startMember(1n, 1n), startMember(secondCluster, 2n)]);
  const { code, stdout } = await cli.run(['doctor', `--endpoints=${endpoints.join()}`]);
  expect(code, stdout).toBe(wanted);
});

it.each([
  ['probe', 'the same revision', 7n, contract.exitCodes.done],
  ['probe', 'different revisions', 8n, contract.exitCodes.failed],
  ['doctor', 'the same revision', 7n, contract.exitCodes.done],
  ['doctor', 'different revisions', 8n, contract.exitCodes.failed],
])(
  '%s finds that two members have %s after the same writes',
  async (command, _, second, wanted) => {
    async function startMember(memberId: bigint, revision: bigint): Promise<string> {
      const header = { clusterId: 1n, memberId, revision, raftTerm: 1n };
      const indexes = { raftIndex: 50n, raftAppliedIndex: 50n };
      const etcd = await startFakeEtcd({
        status: () => ({ header, version: '3.6.4', leader: 1n, ...indexes }),
        range: () => ({ header, kvs: [storedPod], count: 1n }),
      });
      onTestFinished(() => etcd.stop());
      return etcd.endpoint;
    }

    const endpoints = await Promise.all([startMember(1n, 7n), startMember(2n, second)]);
    const { code, stdout, stderr } = await cli.run([command, `--endpoints=${endpoints.join()}`]);
    expect(code, stdout + stderr).toBe(wanted);
  },
);

describe('a user who may read only a prefix outside of the root', () => {
  async function run(...args: string[]) {
    const header = { clusterId: 1n, memberId: 1n, revision: 2n, raftTerm: 1n };
    const revisions = { createRevision: 2n, modRevision: 2n, version: 1n };
    const lock = {
      key: utf8('/locks/a'),
      value: utf8('v'),
      lease: 0x694d77aa9e38260fn,
      ...revisions,
    };
    const grant = {
      permType: Permission_Type.READ,
      key: utf8('/locks/'),
      rangeEnd: utf8('/locks0'),
    };
    const etcd = await startFakeEtcd({
      authenticate: () => ({ token: 't' }),
      status: () => ({ header, version: '3.6.4' }),
      userGet: () => ({ roles: ['locks'] }),
      roleGet: () => ({ perm: [grant] }),
      range: ({ key }) => {
        if (!latin1(key).startsWith('/locks/')) throw etcdRefusals.denied;
        return { header, kvs: [lock], count: 1n };
      },
    });
    onTestFinished(() => etcd.stop());
    return cli.run([...args, `--endpoints=${etcd.endpoint}`], { env: { ETCDCTL_USER: 'dev:pw' } });
  }

  it('passes doctor', async () => {
    expect(outcome(await run('doctor'))).toBe(0);
  });

  it('gets the lease of a key in hex', async () => {
    const items = [{ key: '/locks/a', lease: '694d77aa9e38260f' }];
    expect(jsonOf(await run('get', '/locks/', '-ojson'))).toMatchObject({ items });
  });
});

it.each([
  ['cms', 'Custom'],
  ['machines', 'ConfigMap'],
])(
  'get cm, which is also the singular of the custom resource %s, lists the kind %s',
  async (plural, kind) => {
    const { store, endpoint } = await startEtcd();
    const put = (key: string, value: object) =>
      store.put(utf8(`/registry/${key}`), utf8(JSON.stringify(value)));
    const group = 'example.com';
    put(`apiextensions.k8s.io/customresourcedefinitions/${plural}.${group}`, {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.${group}` },
      spec: {
        group,
        scope: 'Namespaced',
        names: { plural, singular: 'cm', kind: 'Custom' },
        versions: [{ name: 'v1', served: true, storage: true }],
      },
    });
    put(`${group}/${plural}/shop/db`, { ...secret, apiVersion: `${group}/v1`, kind: 'Custom' });
    put('configmaps/shop/db', { ...secret, kind: 'ConfigMap' });
    const result = await cli.run(['get', 'cm', '-ojson', `--endpoints=${endpoint}`]);
    expect(jsonOf(result)).toMatchObject({ items: [{ kind }] });
  },
);
