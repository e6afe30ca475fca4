/** One label in every kind of a namespace, on a distant API server with many CRDs. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { thousands } from '#common/text/numbers';
import { startEtcd } from '#test/etcd/etcdServer';
import { makeCertificates } from '#test/network/certificates';
import { startSlowLink } from '#test/network/slowLink';
import { waitFor } from '#test/waitFor';
import { ApiClient, startApiServer } from '../cluster/apiServer';
import { runSide, type Answer, type Case } from './measure';
import { etcdList, kubernetes } from './peers';

const LINK = { roundTripMs: 50, megabits: 1000 };
const KINDS_IN_GROUP = 10;
const CRDS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const SCHEMA = { openAPIV3Schema: { type: 'object' } };

const sortedLines: Answer = (file) => readFileSync(file, 'utf8').split('\n').sort().join();

/** Each custom kind gets two objects, and one in every group has the label. */
async function fill(api: ApiClient, crds: number): Promise<void> {
  const create = (path: string, body: object) =>
    waitFor(async () => (await api.send('POST', path, {}, body)).status === 201, {
      timeoutMs: 120_000,
      what: path,
    });
  await create('/api/v1/namespaces', { metadata: { name: 'shop' } });
  const all = Array.from({ length: crds }, (_, i) => ({
    group: `group${Math.floor(i / KINDS_IN_GROUP)}.example.com`,
    names: { plural: `kind${i}s`, kind: `Kind${i}` },
  }));
  for (const each of all) {
    const versions = [{ name: 'v1', served: true, storage: true, schema: SCHEMA }];
    const metadata = { name: `${each.names.plural}.${each.group}` };
    await create(CRDS, { metadata, spec: { ...each, scope: 'Namespaced', versions } });
  }

  // The first request for a kind starts its storage, so they are sent together.
  const filled = all.map(async ({ group, names }, i) => {
    for (const preview of ['main', i % KINDS_IN_GROUP === 0 ? 'pr-9' : 'pr-8']) {
      const metadata = { name: preview, labels: { preview } };
      const object = { apiVersion: `${group}/v1`, kind: names.kind, metadata };
      await create(`/apis/${group}/v1/namespaces/shop/${names.plural}`, object);
    }
  });
  await Promise.all(filled);
}

async function compare(crds: number, kubeconfig: string, dir: string): Promise<Case> {
  const kubectl = [kubernetes('kubectl'), kubeconfig, `--cache-dir=${dir}/discovery`] as const;
  const listable = ['api-resources', '--verbs=list', '--namespaced', '-oname'];
  const { outputFile } = await runSide(
    { name: 'kubectl', command: [...kubectl, ...listable] },
    dir,
  );
  const resources = readFileSync(outputFile, 'utf8').trim().replaceAll('\n', ',');
  const flags = ['-nshop', '-lpreview=pr-9', '-oname'];
  return {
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
}

export async function* kinds(scale: number, dir: string): AsyncGenerator<Case> {
  const crds = Math.ceil(200 * scale);
  const certificates = makeCertificates();
  const toEnd: (() => unknown)[] = [() => certificates.remove()];
  try {
    const etcd = await startEtcd('3.7', { tls: { certificates, mode: 'mutual' } });
    toEnd.unshift(() => etcd.stop());
    const binary = kubernetes('kube-apiserver');
    const server = await startApiServer({ binary, etcdUrl: etcd.url, certificates });
    const api = new ApiClient(server);
    toEnd.unshift(() => api.close(), server.stop);
    await fill(api, crds);

    const direct = `127.0.0.1:${server.port}`;
    const link = await startSlowLink(direct, LINK);
    toEnd.unshift(() => link.close());
    const file = join(dir, 'distant-kubeconfig');
    writeFileSync(file, readFileSync(server.kubeconfig, 'utf8').replace(direct, link.endpoint));
    yield await compare(crds, `--kubeconfig=${file}`, dir);
  } finally {
    for (const end of toEnd) await end();
  }
}
