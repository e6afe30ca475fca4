/** The manifests and exit codes of `recover`. */
import { expect, it, onTestFinished } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { utf8 } from '#common/cluster/bytes';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { cli } from '#test/processes/cli';
import { exitCodes } from './contract';
import { outcome } from './support';

const volume = {
  spec: {
    hostPath: { path: '/data' },
    persistentVolumeReclaimPolicy: 'Delete',
    claimRef: { namespace: 'shop', name: 'data', uid: 'former-claim' },
  },
};

/** An etcd with the namespace `shop`, written at the revisions 2 to 8. */
async function startShop() {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  function put(apiVersion: string, kind: string, path: string, fields = {}, root = '/registry') {
    const [name, namespace] = path.split('/').reverse();
    const owner = { apiVersion: 'v1', kind: 'ConfigMap', name: 'gone', uid: 'former-owner' };
    const metadata = {
      name,
      namespace,
      uid: `former-${kind}`,
      ...(kind === 'ConfigMap' && { ownerReferences: [owner] }),
    };
    const value = JSON.stringify({ apiVersion, kind, metadata, ...fields });
    etcd.store.put(utf8(`${root}/${kind.toLowerCase()}s/${path}`), utf8(value));
  }
  put('v1', 'Namespace', 'shop');
  put('v1', 'PersistentVolume', 'disk', volume);
  put('v1', 'PersistentVolumeClaim', 'shop/data', { spec: { volumeName: 'disk' } });
  put('batch/v1beta1', 'CronJob', 'shop/report', { spec: { schedule: '@daily' } });
  put('batch/v1', 'Job', 'shop/migrate', { spec: {} });
  for (const drink of ['tea', 'café']) put('v1', 'ConfigMap', 'shop/menu', { data: { drink } });
  return {
    put,
    remove: (...paths: string[]) => {
      for (const path of paths) etcd.store.delete(utf8(`/registry/${path}`));
    },
    recover: (...args: string[]) =>
      cli.run(['recover', ...args, '-n', 'shop', '--yes', `--endpoints=${etcd.endpoint}`]),
  };
}

type Shop = Awaited<ReturnType<typeof startShop>>;

it('prints the last state of a deleted object in ASCII, without its uid and owners', async () => {
  const { remove, recover } = await startShop();
  remove('configmaps/shop/menu');
  const result = await recover('configmaps', 'menu');
  expect(outcome(result)).toBe(0);
  expect(parse(result.stdout)).toMatchObject({ kind: 'ConfigMap', data: { drink: 'café' } });
  expect(result.stdout).not.toMatch(/former-|resourceVersion|é/);
});

it('prints a namespace at a revision, with volumes retained and jobs suspended', async () => {
  const { recover } = await startShop();
  const result = await recover('--revision=7');
  expect(outcome(result)).toBe(0);
  const objects = parseAllDocuments(result.stdout).map((one) => one.toJS() as { kind: string });
  expect(Object.fromEntries(objects.map((one) => [one.kind, one]))).toMatchObject({
    ConfigMap: { data: { drink: 'tea' } },
    PersistentVolume: { spec: { persistentVolumeReclaimPolicy: 'Retain' } },
    CronJob: { apiVersion: 'batch/v1', spec: { suspend: true } },
    Job: { spec: { suspend: true } },
  });
  expect(result.stdout).not.toContain('former-');
});

it('prints one object as it was at a revision', async () => {
  const { recover } = await startShop();
  const result = await recover('configmaps', 'menu', '--revision=7');
  expect([outcome(result), parse(result.stdout)]).toMatchObject([0, { data: { drink: 'tea' } }]);
});

it("prints a volume by its name, retained and without its claim's uid", async () => {
  const { recover } = await startShop();
  const { stdout } = await recover('persistentvolumes', 'disk');
  expect(parse(stdout)).toMatchObject({ spec: { persistentVolumeReclaimPolicy: 'Retain' } });
  expect(stdout).not.toContain('former-');
});

it('prints the old version that the resource names', async () => {
  const { recover } = await startShop();
  const { stdout } = await recover('cronjobs.v1beta1.batch', 'report');
  expect(parse(stdout)).toMatchObject({ apiVersion: 'batch/v1beta1', spec: { suspend: true } });
});

it.each([
  ['persistentvolumeclaims/shop/data', exitCodes.failed],
  ['cronjobs/shop/report', exitCodes.done],
])('prints one object after the deletion of %s, and exits with %i', async (path, code) => {
  const { remove, recover } = await startShop();
  remove('configmaps/shop/menu', path);
  const result = await recover('configmaps', 'menu');
  expect([result.code, parse(result.stdout)]).toMatchObject([code, { kind: 'ConfigMap' }]);
});

it('prints a workload and exits with 1 if its Pods refer to a deleted object', async () => {
  const { put, remove, recover } = await startShop();
  const spec = { template: { spec: { volumes: [{ configMap: { name: 'menu' } }] } } };
  put('apps/v1', 'Deployment', 'shop/web', { spec });
  remove('deployments/shop/web', 'configmaps/shop/menu');
  const { code, stdout } = await recover('deployments', 'web');
  expect([code, parse(stdout)]).toMatchObject([exitCodes.failed, { kind: 'Deployment' }]);
});

it('prints nothing and exits with 1 for an object that was made again with other content', async () => {
  const { put, remove, recover } = await startShop();
  remove('configmaps/shop/menu');
  put('v1', 'ConfigMap', 'shop/menu', { data: { drink: 'milk' } });
  expect(await recover('configmaps', 'menu')).toMatchObject({ code: exitCodes.failed, stdout: '' });
});

it('prints nothing and exits with 1 for an object that never existed', async () => {
  const { recover } = await startShop();
  expect(await recover('configmaps', 'none')).toMatchObject({ code: exitCodes.failed, stdout: '' });
});

it.each<[string, (shop: Shop) => void, string]>([
  [
    'a claim was deleted earlier',
    ({ remove }) => remove('persistentvolumeclaims/shop/data'),
    'persistentvolumeclaim/data',
  ],
  [
    'a workload was deleted earlier',
    ({ remove }) => remove('cronjobs/shop/report'),
    'cronjob/report',
  ],
  [
    'a claim has another volume',
    ({ put }) => put('v1', 'PersistentVolume', 'spare', volume),
    'spare',
  ],
  [
    'its volume now belongs to another claim',
    ({ put }) =>
      put('v1', 'PersistentVolume', 'disk', {
        spec: { claimRef: { namespace: 'bank', name: 'vault' } },
      }),
    'vault',
  ],
  [
    'a later volume has its disk',
    ({ put, remove }) => {
      remove('persistentvolumes/disk');
      const claimRef = { namespace: 'bank', name: 'vault' };
      put('v1', 'PersistentVolume', 'later', { spec: { ...volume.spec, claimRef } });
    },
    'persistentvolume/later',
  ],
  [
    'it was made again without its workloads',
    ({ put, remove }) => {
      const metadata = { name: 'shop', deletionTimestamp: '2026-05-04T09:00:00Z' };
      put('v1', 'Namespace', 'shop', { metadata });
      remove('cronjobs/shop/report', 'jobs/shop/migrate', 'configmaps/shop/menu');
      remove('persistentvolumeclaims/shop/data', 'namespaces/shop');
      put('v1', 'Namespace', 'shop');
      put('v1', 'ConfigMap', 'shop/menu');
    },
    'namespace/shop',
  ],
  [
    'a claim is lost',
    ({ put }) =>
      put('v1', 'PersistentVolumeClaim', 'shop/data', {
        spec: { volumeName: 'disk' },
        status: { phase: 'Lost' },
      }),
    'Lost',
  ],
  [
    'a second root has keys of it',
    ({ put }) => put('route.openshift.io/v1', 'Route', 'shop/web', {}, '/openshift.io'),
    '/openshift.io',
  ],
])('prints a namespace and exits with 1 if %s', async (_, change, named) => {
  const shop = await startShop();
  change(shop);
  const { code, stdout, stderr } = await shop.recover();
  expect(code, stderr).toBe(exitCodes.failed);
  expect(stdout).toContain('name: menu\n');
  expect(stderr).toContain(named);
});
