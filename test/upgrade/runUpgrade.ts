/** Takes one etcd through the API servers of `upgradeReleases`, and saves what the last one answers. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Etcd3 } from 'etcd3';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { saveSnapshot } from '#test/backups/saveSnapshot';
import { startEtcd } from '#test/etcd/etcdServer';
import { makeCertificates, type Certificates } from '#test/network/certificates';
import { waitFor } from '#test/waitFor';
import { ApiClient, startApiServer, type ApiAddress } from '../cluster/apiServer';
import { resourcePath, servedResources, type ServedResource } from '../cluster/discovery';
import { kubectlOutput } from '../cluster/kubectl';
import {
  findApiServer,
  findKubernetes,
  kubernetesRelease,
  minorOf,
  upgradeReleases,
} from '../cluster/programs.mjs';
import type { Cluster } from '../cluster/setup';
import {
  CUSTOM_GROUP,
  firstDefinitions,
  lastDefinitions,
  startWebhook,
  type Webhook,
} from './customKinds';
import { accepted, manifestsFor, resourcesIn, writeObjects } from './writeObjects';

/** What the last server answers for one version of a resource. */
export interface Answer {
  readonly served: ServedResource;
  readonly items: readonly JsonObject[];
  /** As `kubectl get -o wide` prints it. */
  readonly table: string;
}

export interface StoredValue {
  readonly key: string;
  readonly revision: number;
  readonly base64: string;
}

/** The content of `upgrade.json`. */
export interface Upgrade {
  readonly refusals: readonly string[];
  /** The resources that the last server has, and that an earlier one stored in another version. */
  readonly moved: readonly string[];
  readonly answers: readonly Answer[];
  readonly stored: readonly StoredValue[];
}

export const apiVersionOf = ({ group, version }: ServedResource): string =>
  group === '' ? version : `${group}/${version}`;

/** `pods`, `deployments.v1.apps`. */
export const nameWithVersion = ({ resource, version, group }: ServedResource): string =>
  group === '' ? resource : `${resource}.${version}.${group}`;

const LATER_GATES = [
  'ClusterTrustBundle',
  'CoordinatedLeaderElection',
  'DRAAdminAccess',
  'DRADeviceTaints',
  'DRAPartitionableDevices',
  'DRAPrioritizedList',
  'DynamicResourceAllocation',
  'HPAConfigurableTolerance',
  'MutatingAdmissionPolicy',
  'VolumeAttributesClass',
];

/** The gates that the kinds and fields of `objects.yaml` need, by minor version. */
const GATES: Readonly<Record<number, readonly string[]>> = {
  21: [
    'EndpointSliceTerminatingCondition',
    'HPAContainerMetrics',
    'IndexedJob',
    'TopologyAwareHints',
  ],
  29: [
    'ClusterTrustBundle',
    'ValidatingAdmissionPolicy',
    'VolumeAttributesClass',
    'ZeroLimitedNominalConcurrencyShares',
  ],
  33: LATER_GATES,
  34: LATER_GATES,
};

/** With all its APIs, 1.29 would store alpha versions that later releases cannot read. */
const APIS: Readonly<Record<number, readonly string[]>> = {
  21: ['api/beta'],
  29: [
    'admissionregistration.k8s.io/v1beta1',
    'certificates.k8s.io/v1alpha1',
    'storage.k8s.io/v1alpha1',
  ],
  33: ['api/all'],
  34: ['api/all'],
};

const DEFINITIONS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const PATIENCE = { timeoutMs: 120_000, intervalMs: 200 };

interface Rig {
  readonly certificates: Certificates;
  readonly etcdUrl: string;
  readonly etcd: Etcd3;
  readonly webhook: Webhook;
}

const turnOn = (names: readonly string[]): string => names.map((name) => `${name}=true`).join(',');

/** What kubectl needs. No test here reads the other members. */
export const clusterAt = (api: ApiAddress, certificates: Certificates): Cluster => ({
  api,
  certificates,
  kubectl: join(findKubernetes()!, 'kubectl'),
  minor: minorOf(kubernetesRelease),
  etcdUrl: '',
  auditLog: '',
});

async function withServer(
  release: string,
  { certificates, etcdUrl }: Rig,
  use: (api: ApiClient, cluster: Cluster) => Promise<void>,
): Promise<void> {
  const server = await startApiServer({
    binary: join(findApiServer(release)!, 'kube-apiserver'),
    etcdUrl,
    certificates,
    flags: [
      // This etcd has no TLS.
      '--etcd-cafile=',
      '--etcd-certfile=',
      '--etcd-keyfile=',
      `--feature-gates=${turnOn(GATES[minorOf(release)]!)}`,
      `--runtime-config=${turnOn(APIS[minorOf(release)]!)}`,
    ],
  });
  const api = new ApiClient(server);
  try {
    await use(api, clusterAt(server, certificates));
  } finally {
    api.close();
    await server.stop();
  }
}

async function defineCustomKinds(api: ApiClient, release: string, webhook: Webhook): Promise<void> {
  if (release === upgradeReleases[0]) {
    for (const definition of firstDefinitions()) {
      accepted(await api.send('POST', DEFINITIONS, {}, definition));
    }
  }
  const isLast = release === kubernetesRelease;
  if (isLast) {
    const headers = { 'content-type': 'application/merge-patch+json' };
    for (const { metadata, spec } of lastDefinitions(webhook)) {
      accepted(await api.send('PATCH', `${DEFINITIONS}/${metadata.name}`, headers, { spec }));
    }
  }
  const apiVersion = `${CUSTOM_GROUP}/${isLast ? 'v1' : 'v1beta1'}`;
  const areServed = async (): Promise<boolean> => {
    const resources = await resourcesIn(api, apiVersion);
    const lists = await Promise.all(
      resources.map(({ name }) => api.get(`/apis/${apiVersion}/${name}`)),
    );
    return lists.filter(({ status }) => status === 200).length === firstDefinitions().length;
  };
  await waitFor(areServed, { ...PATIENCE, what: 'the custom resources' });
}

/** By the resource's name with its group. */
async function storageHashes(api: ApiClient): Promise<Map<string, string>> {
  const { groups } = JSON.parse(accepted(await api.get('/apis'))) as {
    groups: { name: string; versions: { groupVersion: string }[] }[];
  };
  const hashes = new Map<string, string>();
  for (const { name: group, versions } of groups) {
    for (const { groupVersion } of versions) {
      for (const { name, storageVersionHash } of await resourcesIn(api, groupVersion)) {
        if (storageVersionHash !== undefined) hashes.set(`${name}.${group}`, storageVersionHash);
      }
    }
  }
  return hashes;
}

function movedResources(hashes: readonly Map<string, string>[]): string[] {
  return [...hashes.at(-1)!]
    .filter(([name, last]) => hashes.some((earlier) => (earlier.get(name) ?? last) !== last))
    .map(([name]) => name);
}

type List = Omit<Answer, 'table'>;

/** Each kind that the releases wrote. Autoscalers and custom kinds come in both versions. */
async function listAll(api: ApiClient): Promise<List[]> {
  const written = manifestsFor(minorOf(kubernetesRelease)).map(({ kind }) => kind);
  const kinds = new Set([...written, 'CustomResourceDefinition']);
  const lists: List[] = [];
  for (const served of await servedResources(api)) {
    const isAskedFor = served.preferred || ['autoscaling', CUSTOM_GROUP].includes(served.group);
    if (!isAskedFor || !kinds.has(served.kind)) continue;
    const list = JSON.parse(accepted(await api.get(resourcePath(served)))) as List;
    const type = { apiVersion: apiVersionOf(served), kind: served.kind };
    lists.push({ served, items: list.items.map((item) => ({ ...type, ...item })) });
  }
  return lists;
}

async function readStored(etcd: Etcd3): Promise<StoredValue[]> {
  const { kvs } = await etcd.getAll().prefix('/registry/').exec();
  return kvs.map(({ key, mod_revision, value }) => ({
    key: key.toString(),
    revision: Number(mod_revision),
    base64: value.toString('base64'),
  }));
}

/** The server's own controllers write too, so this tries until no object changes meanwhile. */
function saveWithAnswers(
  api: ApiClient,
  cluster: Cluster,
  rig: Rig,
  snapshot: string,
): Promise<Pick<Upgrade, 'answers' | 'stored'>> {
  const objects = (lists: List[]) =>
    new Map(lists.map(({ served, items }) => [nameWithVersion(served), items]));
  const attempt = async () => {
    const answers: Answer[] = [];
    for (const list of await listAll(api)) {
      const args = ['get', nameWithVersion(list.served), '-A', '-o', 'wide'];
      answers.push({ ...list, table: await kubectlOutput(cluster, args) });
    }
    await saveSnapshot(rig.etcdUrl, snapshot);
    const stored = await readStored(rig.etcd);
    const later = await listAll(api);
    return isDeepStrictEqual(objects(answers), objects(later)) ? { answers, stored } : undefined;
  };
  return waitFor(attempt, { ...PATIENCE, what: 'objects that stay the same' });
}

export const snapshotAfter = (folder: string, release: string): string =>
  join(folder, `${minorOf(release)}.db`);

async function goThroughReleases(rig: Rig, folder: string): Promise<void> {
  const refusals: string[] = [];
  const hashes: Map<string, string>[] = [];
  for (const release of upgradeReleases) {
    await withServer(release, rig, async (api, cluster) => {
      await defineCustomKinds(api, release, rig.webhook);
      refusals.push(...(await writeObjects(api, rig.etcd, minorOf(release))));
      hashes.push(await storageHashes(api));
      const snapshot = snapshotAfter(folder, release);
      if (release !== kubernetesRelease) return saveSnapshot(rig.etcdUrl, snapshot);
      const saved = await saveWithAnswers(api, cluster, rig, snapshot);
      const upgrade: Upgrade = { refusals, moved: movedResources(hashes), ...saved };
      writeFileSync(join(folder, 'upgrade.json'), JSON.stringify(upgrade));
    });
  }
}

/** Leaves `upgrade.json` in the folder, and a snapshot after each release. */
export async function runUpgrade(folder: string): Promise<void> {
  mkdirSync(folder, { recursive: true });
  const running = await startEtcd('3.6');
  const etcd = new Etcd3({ hosts: running.url, grpcOptions: { 'grpc.enable_http_proxy': 0 } });
  const certificates = makeCertificates();
  const webhook = await startWebhook(certificates);
  try {
    await goThroughReleases({ certificates, etcdUrl: running.url, etcd, webhook }, folder);
  } finally {
    webhook.stop();
    etcd.close();
    certificates.remove();
    await running.stop();
  }
}
