/** The objects and files that the recovery test deletes. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { stringify } from 'yaml';

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/** Each volume is a folder below `disks`, with one file that holds the volume's name. */
export const fileOf = (disks: string, volume: string): string => join(disks, volume, 'data.txt');

export const fillDisk = (disks: string, volume: string): void =>
  write(fileOf(disks, volume), volume);

const object = (apiVersion: string, kind: string, name: string, rest: object = {}): object => ({
  apiVersion,
  kind,
  metadata: { name },
  ...rest,
});

const claimSpec = (storageClassName: string): object => ({
  storageClassName,
  accessModes: ['ReadWriteOnce'],
  resources: { requests: { storage: '1Gi' } },
});

const claim = (name: string, storageClass: string): object =>
  object('v1', 'PersistentVolumeClaim', name, { spec: claimSpec(storageClass) });

const volume = (disks: string, name: string, spec: object, annotations: object = {}): object =>
  object('v1', 'PersistentVolume', name, {
    metadata: { name, annotations },
    spec: {
      capacity: { storage: '1Gi' },
      accessModes: ['ReadWriteOnce'],
      hostPath: { path: join(disks, name) },
      ...spec,
    },
  });

const policy = (persistentVolumeReclaimPolicy: string, storageClassName: string): object => ({
  persistentVolumeReclaimPolicy,
  storageClassName,
});

const pods = (app: string, spec: object = {}): object => ({
  metadata: { labels: { app } },
  spec: {
    terminationGracePeriodSeconds: 1,
    containers: [{ name: 'main', image: `${app}:1` }],
    ...spec,
  },
});

const workload = (kind: string, app: string, claims: string[], spec: object = {}): object => {
  const volumes = claims.map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  return object('apps/v1', kind, app, {
    spec: { selector: { matchLabels: { app } }, template: pods(app, { volumes }), ...spec },
  });
};

const jobSpec = (name: string): object => ({ template: pods(name, { restartPolicy: 'Never' }) });

const service = (name: string, spec: object): object =>
  object('v1', 'Service', name, {
    spec: { selector: { app: name }, ports: [{ port: 80 }], ...spec },
  });

const list = (items: object[]): string => JSON.stringify({ apiVersion: 'v1', kind: 'List', items });

export const DEPOT_VOLUMES = ['disk-a', 'disk-b', 'disk-c'];

export const depot = (disks: string): string =>
  list([
    object('v1', 'Namespace', 'depot', {
      metadata: { name: 'depot', labels: { 'pod-security.kubernetes.io/enforce': 'baseline' } },
    }),
    volume(disks, 'disk-a', policy('Retain', 'kept')),
    // The controller manager deletes this one with its folder, but only if that is below /tmp.
    volume(disks, 'disk-b', policy('Delete', 'local')),
    // This one outlasts its claim, since its provisioner does not run.
    volume(disks, 'disk-c', policy('Delete', 'remote'), {
      'pv.kubernetes.io/provisioned-by': 'example.com/disks',
    }),
    claim('files', 'kept'),
    claim('reports', 'remote'),
    object('v1', 'Secret', 'login', { stringData: { word: 'invented' } }),
    object('v1', 'ServiceAccount', 'clerk'),
    object('rbac.authorization.k8s.io/v1', 'RoleBinding', 'clerk', {
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' },
      subjects: [{ kind: 'ServiceAccount', name: 'clerk', namespace: 'depot' }],
    }),
    service('front', { type: 'NodePort' }),
    service('ledger', { clusterIP: 'None' }),
    workload('Deployment', 'front', ['files', 'reports']),
    workload('StatefulSet', 'ledger', [], {
      serviceName: 'ledger',
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimSpec('local') }],
    }),
    object('batch/v1', 'Job', 'seed', { spec: jobSpec('seed') }),
    object('batch/v1', 'CronJob', 'sweep', {
      spec: { schedule: '0 0 29 2 *', jobTemplate: { spec: jobSpec('sweep') } },
    }),
  ]);

export const shop = (disks: string): string =>
  list([
    object('v1', 'Namespace', 'shop'),
    volume(disks, 'disk-d', policy('Delete', 'shared')),
    claim('uploads', 'shared'),
    object('v1', 'ConfigMap', 'settings', { data: { mode: 'safe' } }),
    workload('Deployment', 'cart', []),
    workload('Deployment', 'web', ['uploads']),
  ]);

/** An upgrade to another version changes the ConfigMap and the Deployment's image. */
export function writeChart(folder: string, version: string): void {
  const objects = [
    object('v1', 'ConfigMap', 'till', { data: { version } }),
    object('batch/v1', 'Job', 'migrate', { spec: jobSpec('migrate') }),
    workload('Deployment', 'till', [], {
      template: pods('till', { containers: [{ name: 'main', image: `till:${version}` }] }),
    }),
  ];
  write(join(folder, 'Chart.yaml'), `apiVersion: v2\nname: till\nversion: ${version}\n`);
  write(join(folder, 'templates/till.yaml'), objects.map((each) => stringify(each)).join('---\n'));
}
