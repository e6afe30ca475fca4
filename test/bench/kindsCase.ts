/** One label in every kind of a namespace, and what fills that namespace, on a distant API server with many CRDs. */
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { thousands } from '#common/text/numbers';
import { startEtcd } from '#test/etcd/etcdServer';
import { makeCertificates } from '#test/network/certificates';
import { startSlowLink } from '#test/network/slowLink';
import { waitFor } from '#test/waitFor';
import { ApiClient, startApiServer } from '../cluster/apiServer';
import { fromJson } from './answers';
import { runSide, type Answer, type Case } from './measure';
import { etcdList, kubernetes } from './peers';

const LINK = { roundTripMs: 50, megabits: 1000 };
const KINDS_IN_GROUP = 10;
/** The pile-up grows with the scale. */
const CONFIG_MAPS_PER_CRD = 10;
const CRDS = 'apiextensions.k8s.io/customresourcedefinitions';
const CONDITIONS = [
  { type: 'NamesAccepted', status: 'True', reason: 'NoConflicts', message: 'no conflicts found' },
  { type: 'Established', status: 'True' },
];
const SCHEMA = { openAPIV3Schema: { type: 'object' } };

const sortedLines: Answer = (file) => readFileSync(file, 'utf8').split('\n').sort().join();

const entry = (path: string, object: object): [string, Uint8Array] => [
  `/registry/${path}`,
  Buffer.from(JSON.stringify(object)),
];

/** Each custom kind has two objects, and one kind in every group has the label. Creating them through the API takes far longer. */
function* stored(crds: number): Generator<[string, Uint8Array]> {
  yield entry('namespaces/shop', {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: 'shop' },
  });
  for (let i = 0; i < crds * CONFIG_MAPS_PER_CRD; i++) {
    const metadata = { name: `report-${i}`, namespace: 'shop', uid: randomUUID() };
    const data = { report: 'x'.repeat(5000) };
    yield entry(`configmaps/shop/report-${i}`, {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata,
      data,
    });
  }

  for (let i = 0; i < crds; i++) {
    const group = `group${Math.floor(i / KINDS_IN_GROUP)}.example.com`;
    const [plural, kind] = [`kind${i}s`, `Kind${i}`];
    const names = { plural, singular: `kind${i}`, kind, listKind: `${kind}List` };
    const versions = [{ name: 'v1', served: true, storage: true, schema: SCHEMA }];
    yield entry(`${CRDS}/${plural}.${group}`, {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.${group}`, uid: randomUUID(), generation: 1 },
      spec: { group, names, scope: 'Namespaced', versions },
      status: { acceptedNames: names, storedVersions: ['v1'], conditions: CONDITIONS },
    });
    for (const preview of ['main', i % KINDS_IN_GROUP === 0 ? 'pr-9' : 'pr-8']) {
      const metadata = { name: preview, namespace: 'shop', uid: randomUUID(), labels: { preview } };
      const object = { apiVersion: `${group}/v1`, kind, metadata };
      yield entry(`${group}/${plural}/shop/${preview}`, object);
    }
  }
}

/** Waits until the server has filled the watch cache of each custom kind, which its first list starts. */
async function warmUp(api: ApiClient, crds: number): Promise<void> {
  const lists = Array.from({ length: crds }, (_, i) => {
    const path = `/apis/group${Math.floor(i / KINDS_IN_GROUP)}.example.com/v1/kind${i}s`;
    const isServed = async () => (await api.get(path)).status === 200;
    return waitFor(isServed, { timeoutMs: 600_000, intervalMs: 1000, what: path });
  });
  await Promise.all(lists);
}

const countInUsage = fromJson(
  (report) => `${(report as { total: { objects: number } }).total.objects}`,
);
const countInList = fromJson((list) => `${(list as { items: unknown[] }).items.length}`);

async function* compare(crds: number, kubeconfig: string, dir: string): AsyncGenerator<Case> {
  const kubectl = [kubernetes('kubectl'), kubeconfig, `--cache-dir=${dir}/discovery`] as const;
  const listable = ['api-resources', '--verbs=list', '--namespaced', '-oname'];
  const { outputFile } = await runSide(
    { name: 'kubectl', command: [...kubectl, ...listable] },
    dir,
  );
  const resources = readFileSync(outputFile, 'utf8').trim().replaceAll('\n', ',');
  const flags = ['-nshop', '-lpreview=pr-9', '-oname'];
  yield {
    name: `one label in every kind, with ${thousands(crds)} CRDs and a delay of 50 ms`,
    ours: etcdList(['get', '/registry/', ...flags, kubeconfig], sortedLines),
    peers: [
      {
        name: 'kubectl get a,b,c…',
        command: [...kubectl, 'get', resources, ...flags],
        answer: sortedLines,
      },
    ],
    since: '1.9.0',
  };
  yield {
    name: `usage of a namespace, with ${thousands(crds)} CRDs and a delay of 50 ms`,
    ours: etcdList(['usage', '-nshop', '-ojson', kubeconfig], countInUsage),
    peers: [
      {
        name: 'kubectl get a,b,c…',
        command: [...kubectl, 'get', resources, '-nshop', '-ojson'],
        answer: countInList,
      },
    ],
    since: '1.11.0',
  };
}

export async function* kinds(scale: number, dir: string): AsyncGenerator<Case> {
  const crds = Math.ceil(200 * scale);
  const certificates = makeCertificates();
  const toEnd: (() => unknown)[] = [() => certificates.remove()];
  try {
    const etcd = await startEtcd('3.7', { tls: { certificates, mode: 'mutual' } });
    toEnd.unshift(() => etcd.stop());
    await etcd.writer.bulkLoad(stored(crds));
    const binary = kubernetes('kube-apiserver');
    const server = await startApiServer({ binary, etcdUrl: etcd.url, certificates });
    const api = new ApiClient(server);
    toEnd.unshift(() => api.close(), server.stop);
    await warmUp(api, crds);

    const direct = `127.0.0.1:${server.port}`;
    const link = await startSlowLink(direct, LINK);
    toEnd.unshift(() => link.close());
    const file = join(dir, 'distant-kubeconfig');
    writeFileSync(file, readFileSync(server.kubeconfig, 'utf8').replace(direct, link.endpoint));
    yield* compare(crds, `--kubeconfig=${file}`, dir);
  } finally {
    for (const end of toEnd) await end();
  }
}
