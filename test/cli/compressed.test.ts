/** Commands on a cluster whose values are compressed, beside the same cluster without compression. */
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { saveSnapshot } from '#test/backups/saveSnapshot';
import { etcdMissing, startEtcd } from '#test/etcd/etcdServer';
import { compressed, frame } from '#test/objects/compressed';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

let plain: DemoEtcd;
let packed: DemoEtcd;

const json = (kind: string, metadata: object, rest: object = {}): Uint8Array =>
  utf8(JSON.stringify({ apiVersion: 'v1', kind, metadata, ...rest }));

const apiServer = json(
  'Pod',
  { namespace: 'kube-system', name: 'kube-apiserver-a' },
  {
    spec: {
      containers: [
        {
          name: 'kube-apiserver',
          image: 'kube-apiserver:v1.33.2',
          command: ['kube-apiserver', '--etcd-servers=http://127.0.0.1:2379'],
        },
      ],
    },
  },
);

beforeAll(async () => {
  [plain, packed] = await Promise.all([startDemoEtcd(), startDemoEtcd()]);
  await seedCluster(plain.store, { pods: 60 });
  plain.store.put(utf8('/registry/pods/kube-system/kube-apiserver-a'), apiServer);
  const range = { key: utf8('/registry/'), end: utf8('/registry0'), revision: 0n, limit: 0n };
  const kvs = plain.store.range(range).kvs.sort((a, b) => Number(a.modRevision - b.modRevision));
  packed.store.bulkLoad(kvs.map(({ key, value }) => ({ key, value: compressed(value) })));
  return () => Promise.all([plain.stop(), packed.stop()]);
});

async function output({ endpoint }: DemoEtcd, line: string, input = ''): Promise<string> {
  const argv = [...line.split(' '), '--endpoints', endpoint];
  const { code, stdout, stderr } = await runCommand(argv, { input });
  expect(code, stderr).toBe(0);
  return stdout;
}

async function emptyEtcd(): Promise<DemoEtcd> {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  return etcd;
}

/** 100 kB that compress to a few hundred bytes. */
const largeMap = (name: string, metadata: object = {}, count = 0): Uint8Array =>
  compressed(
    json(
      'ConfigMap',
      { namespace: 'web', name, ...metadata },
      { data: { count: String(count), filler: 'x'.repeat(100_000) } },
    ),
  );

it.each([
  'get pods -o json',
  'get pods -l app=nginx -o yaml',
  'get pods --field-selector status.phase=Running --chunk-size=0 -o name',
  'get pods -l app=nginx --serve-from=watch-cache -o json',
  'get secrets -o yaml',
  'get widgets -o json',
  'get /registry/deployments/ -o json',
])('prints the same objects for %s', async (line) => {
  const expected = await output(plain, line);
  expect(expected.split('\n').length).toBeGreaterThan(10);
  expect(await output(packed, line)).toBe(expected);
});

it("reads the version from the API server's Pod", async () => {
  expect(await output(packed, 'explain pods')).toContain('Kubernetes 1.33');
});

it('fails on an unreadable frame that no selector would match, or skips it by its key', async () => {
  const etcd = await emptyEtcd();
  const good = compressed(json('Pod', { namespace: 'web', name: 'a' }));
  for (const [name, value] of Object.entries({
    a: good,
    b: good.slice(0, -1),
    c: frame(9, good),
  })) {
    etcd.store.put(utf8(`/registry/pods/web/${name}`), value);
  }
  const get = (...args: string[]) => runCommand(['get', ...args, '--endpoints', etcd.endpoint]);
  const damaged = 'damaged: storage compression frame failed its checksum';
  const failed = await get('pods', '-l', 'app=x');
  expect(failed.code).toBe(1);
  expect(failed.stderr).toContain(`/registry/pods/web/b cannot be read: ${damaged}`);
  const skipped = await get('pods', '-o', 'name', '--skip-unreadable');
  expect([skipped.code, skipped.stdout]).toEqual([0, 'pod/a\n']);
  expect(skipped.stderr).toContain(`web/b cannot be read and was skipped: ${damaged}`);
  expect(skipped.stderr).toMatch(/web\/c .*: unsupported storage compression algorithm/);
  expect((await get('/registry/pods/')).code).toBe(0);
});

describe('objects that compress well', () => {
  async function withLargeMaps(): Promise<DemoEtcd> {
    const etcd = await emptyEtcd();
    for (let i = 0; i < 50; i++) {
      etcd.store.put(utf8(`/registry/configmaps/web/m${i}`), largeMap(`m${i}`));
    }
    return etcd;
  }

  it('are sent at their full size in explain', async () => {
    const text = await output(await withLargeMaps(), 'explain configmaps --measure --verbose');
    expect(text).toMatch(/Client .*5\.\d MB/);
    expect(text).toMatch(/Flow control .*\b1 seat\b/);
  });

  it('are sent at their full size in audit', async () => {
    const event = {
      kind: 'Event',
      apiVersion: 'audit.k8s.io/v1',
      auditID: 'a',
      stage: 'ResponseComplete',
      verb: 'list',
      requestURI: '/api/v1/configmaps',
      user: { username: 'ann' },
      objectRef: { resource: 'configmaps', apiVersion: 'v1' },
      responseStatus: { code: 200 },
      requestReceivedTimestamp: '2026-01-01T00:00:00.000000Z',
      stageTimestamp: '2026-01-01T00:00:00.100000Z',
    };
    const text = await output(await withLargeMaps(), 'audit -', `${JSON.stringify(event)}\n`);
    expect(text).toMatch(/\b[45]\.\d MB/);
  });

  it('keep their stored size in usage, which still finds owner, writer and field', async () => {
    const etcd = await emptyEtcd();
    const ownerReferences = [{ apiVersion: 'v1', kind: 'Pod', name: 'keeper', uid: 'u' }];
    const fieldsV1 = { 'f:data': { 'f:count': {} } };
    const managedFields = [{ manager: 'counter', operation: 'Update', fieldsV1 }];
    for (let i = 0; i < 300; i++) {
      const value = largeMap(`m${i % 3}`, { ownerReferences, managedFields }, i);
      etcd.store.put(utf8(`/registry/configmaps/web/m${i % 3}`), value);
    }
    const text = await output(etcd, 'usage -o json');
    for (const part of ['owned by Pod keeper', '"counter"', 'data.count']) {
      expect(text).toContain(part);
    }
    expect(await output(etcd, 'usage')).toMatch(/3 objects, \d\.\d kB altogether/);
  });
});

it.skipIf(etcdMissing('3.7'))(
  'lists compressed values from a snapshot, and says why its cache is bypassed',
  async () => {
    const etcd = await startEtcd('3.7');
    const folder = tempFolder();
    onTestFinished(async () => {
      await etcd.stop();
    });
    const value = largeMap('a', { labels: { app: 'web' } });
    await etcd.writer.bulkLoad([['/registry/configmaps/web/a', value]]);
    const file = join(folder, 'snapshot.db');
    await saveSnapshot(`http://${etcd.endpoint}`, file);
    const listed = await runCommand([
      'get',
      'cm',
      '-l',
      'app=web',
      '-o',
      'name',
      '--snapshot',
      file,
    ]);
    expect(listed.stdout).toBe('configmap/a\n');
    const cached = await runCommand(['get', 'cm', '--serve-from=watch-cache', '--snapshot', file]);
    expect(cached.stderr).toContain('bypass it, because a snapshot does not change');
  },
);
