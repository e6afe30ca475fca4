/** The cases that need a server. Each group stops its servers when its last case has been measured. */
import { execFile } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { bytesText, thousands } from '#common/text/numbers';
import type { History } from '#protocol/reports/history';
import { startEtcd, type EtcdOptions, type RunningEtcd } from '#test/etcd/etcdServer';
import { makeCertificates } from '#test/network/certificates';
import { ONE_PERCENT, storedPods } from '#test/objects/storedPods';
import { startApiServer } from '../cluster/apiServer';
import { digests, fromJson, tableNames, wholeText, type Output } from './answers';
import { runSide, type Answer, type Case, type Side } from './measure';
import { BROKEN, storedWorkloads } from './storedWorkloads';
import { etcdctl, etcdList, kubernetes, oracle } from './peers';

export const PODS = 150_000;
export const QUOTA_BYTES = 16 * 2 ** 30;

const lastLine = (text: string): unknown => JSON.parse(text.trimEnd().split('\n').at(-1)!);

/** `bytes` is the size of all keys and values. */
export async function* withPods(
  pods: number,
  cases: (etcd: RunningEtcd, bytes: number) => AsyncGenerator<Case>,
  options: EtcdOptions = {},
): AsyncGenerator<Case> {
  let bytes = 0;
  function* entries(): Generator<[string, Uint8Array]> {
    for (const [key, value] of storedPods(pods)) {
      bytes += key.length + value.length;
      yield [key, value];
    }
  }
  const etcd = await startEtcd('3.7', { quotaBytes: QUOTA_BYTES, ...options });
  try {
    await etcd.writer.bulkLoad(entries());
    yield* cases(etcd, bytes);
  } finally {
    await etcd.stop();
  }
}

/** The oracle's answers go to standard error, so that standard output has only the Pods. */
function askOracle(name: string, endpoint: string, bench: object): Side {
  const questions = [
    { op: 'connect', endpoint },
    { op: 'bench', bench },
  ];
  const input = questions.map((question) => `${JSON.stringify(question)}\n`).join('');
  return { name, command: ['sh', '-c', 'exec "$0" 3>&1 >&2', oracle()], input };
}

const oracleRequests = (stderr: string): readonly unknown[] =>
  (lastLine(stderr) as { bench: { requests: unknown[] } }).bench.requests;

const requestsInText = (stderr: string): number =>
  Number(/(?:^|· )([\d,]+) requests? ·/m.exec(stderr)?.[1]?.replaceAll(',', ''));

interface List {
  readonly name: string;
  readonly labelSelector: string;
  /** 0 is one stream. */
  readonly limit: number;
  readonly output: Output;
  /** Our command gets no flags for its pages, and so streams each one. */
  readonly isDefault?: true;
}

const LISTS: readonly List[] = [
  { name: 'all, no flags', labelSelector: '', limit: 500, output: 'name', isDefault: true },
  { name: '1 % by label, pages of 500', labelSelector: ONE_PERCENT, limit: 500, output: 'name' },
  { name: '1 % by label, stream', labelSelector: ONE_PERCENT, limit: 0, output: 'name' },
  { name: 'all, pages of 500', labelSelector: '', limit: 500, output: 'name' },
  { name: 'all, stream', labelSelector: '', limit: 0, output: 'name' },
];

async function listCase(
  pods: number,
  { name, labelSelector, limit, output, isDefault }: List,
  { endpoint }: RunningEtcd,
  dir: string,
): Promise<Case> {
  const stream = limit === 0 || isDefault === true;
  const where = { root: '/registry', resourcePrefix: '/pods/', key: '/pods/', recursive: true };
  const list = { ...where, stream, limit: String(limit), labelSelector };
  const store = (as: Output): Side =>
    askOracle("Kubernetes' store", endpoint, { list, output: as });
  const requests = oracleRequests((await runSide(store('name'), dir)).stderr);
  const answer =
    (countRequests: (stderr: string) => number): Answer =>
    async (file, stderr) =>
      `${await digests[output](file)}, in ${countRequests(stderr)} requests`;
  const args = ['get', 'pods', '-l', labelSelector, '-o', output, `--endpoints=${endpoint}`];
  const flags = [`--chunk-size=${limit}`, `--stream=${stream ? 'force' : 'off'}`];
  const ours = etcdList(isDefault ? args : [...args, ...flags], answer(requestsInText));
  const get = ['get', '--prefix', '/registry/pods/', '--stream', '--command-timeout=10m'];
  const peers: Side[] = [
    { ...store(output), answer: answer((stderr) => oracleRequests(stderr).length) },
  ];
  if (limit === 0) {
    peers.push({ name: 'etcdctl', command: [etcdctl(), ...get, '--endpoints', endpoint] });
  }
  return {
    name: `${thousands(pods)} Pods: ${name}`,
    ours,
    floor: askOracle('the same requests', endpoint, { requests }),
    peers,
  };
}

const listCases = (pods: number, all: readonly List[], dir: string): AsyncGenerator<Case> =>
  withPods(pods, async function* (etcd) {
    for (const list of all) yield await listCase(pods, list, etcd, dir);
  });

export const lists = (scale: number, dir: string): AsyncGenerator<Case> =>
  listCases(Math.ceil(PODS * scale), LISTS, dir);

const printed = (pods: number, output: Output, dir: string): AsyncGenerator<Case> => {
  const list = { name: `-o ${output}, pages of 500`, labelSelector: '', limit: 500, output };
  return listCases(Math.ceil(pods), [list], dir);
};

export const json = (scale: number, dir: string): AsyncGenerator<Case> =>
  printed(PODS * scale, 'json', dir);

/** Fewer Pods, since YAML takes long to write and to compare. */
export const yaml = (scale: number, dir: string): AsyncGenerator<Case> =>
  printed(3000 * scale, 'yaml', dir);

const readUsage = fromJson((report) => {
  const { total } = report as { total: { objects: number; bytes: number } };
  return `${total.objects} objects, ${total.bytes} bytes`;
});

function* everyFourth<T>(all: Iterable<T>): Generator<T> {
  let count = 0;
  for (const one of all) if (count++ % 4 === 0) yield one;
}

/** Returns the snapshot's file. */
export async function saveWithHistory(
  etcd: RunningEtcd,
  pods: number,
  dir: string,
): Promise<string> {
  // A quarter of the Pods get history, which `usage` reads in a pass of its own.
  await etcd.writer.bulkLoad(everyFourth(storedPods(pods)));
  const file = join(dir, 'snapshot.db');
  const save = ['snapshot', 'save', file, '--endpoints', etcd.endpoint];
  await promisify(execFile)(etcdctl(), save, { env: {} });
  return file;
}

const countLines: Answer = (file) => `${readFileSync(file, 'utf8').split('\n').length - 1} Pods`;

const NAMESPACE_KEY = '/registry/namespaces/shop';
const NAMESPACE = '{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"shop"}}';

export function snapshots(scale: number, dir: string): AsyncGenerator<Case> {
  const pods = Math.ceil(PODS * scale);
  return withPods(pods, async function* (etcd, bytes) {
    await etcd.writer.put(NAMESPACE_KEY, NAMESPACE);
    const file = await saveWithHistory(etcd, pods, dir);
    const floor: Side = { name: 'openssl sha256', command: ['openssl', 'sha256', file] };
    yield {
      name: `get namespaces in a snapshot of ${bytesText(statSync(file).size)}`,
      ours: etcdList(['get', 'namespaces', '--snapshot', file, '-oname'], wholeText),
      floor,
      peers: [],
      expected: 'namespace/shop',
    };
    yield {
      name: `usage of a snapshot of ${bytesText(statSync(file).size)}`,
      ours: etcdList(['usage', '--snapshot', file, '-ojson'], readUsage),
      floor,
      peers: [],
      expected: `${pods + 1} objects, ${bytes + NAMESPACE_KEY.length + NAMESPACE.length} bytes`,
    };
    const listPods = (...filter: string[]): Side =>
      etcdList(['get', 'pods', ...filter, '--snapshot', file, '-oname'], countLines);
    yield {
      name: 'search for an image in that snapshot',
      ours: listPods('--contains', '/service-00000:1.4.0'),
      floor: { name: 'a label that matches nothing', command: listPods('-l', 'app=none').command },
      peers: [],
      expected: `${Math.min(pods, 20)} Pods`,
      since: '0.9.0',
    };
    const [first] = storedPods(pods);
    const [namespace = '', name = ''] = first![0].split('/').slice(-2);
    const pod = ['pods', name, '-n', namespace, '--snapshot', file, '-ojson'];
    const readTypes = fromJson((json) => (json as History).changes.map(({ type }) => type).join());
    yield {
      name: 'history of one Pod in that snapshot',
      ours: etcdList(['history', ...pod], readTypes),
      floor: { name: 'get of that Pod', command: etcdList(['get', ...pod], readTypes).command },
      peers: [],
      expected: 'changed,created',
      since: '0.8.0',
    };
  });
}

/** `cases` gets the flag that names the kubeconfig of an API server with these Pods. */
async function* withApiServer(
  pods: number,
  cases: (kubeconfig: string) => readonly Case[],
): AsyncGenerator<Case> {
  const certificates = makeCertificates();
  async function* served({ url }: RunningEtcd): AsyncGenerator<Case> {
    const binary = kubernetes('kube-apiserver');
    const server = await startApiServer({ binary, etcdUrl: url, certificates });
    try {
      yield* cases(`--kubeconfig=${server.kubeconfig}`);
    } finally {
      await server.stop();
    }
  }
  try {
    yield* withPods(pods, served, { tls: { certificates, mode: 'mutual' } });
  } finally {
    certificates.remove();
  }
}

export function search(scale: number): AsyncGenerator<Case> {
  const pods = Math.ceil(20_000 * scale);
  const image = '/service-00000:1.4.0';
  return withApiServer(pods, (kubeconfig) => {
    const args = ['get', 'pods', '--contains', image, '-oname', '--context=test', kubeconfig];
    const pipe = '"$0" "$1" get pods -A -o json | grep -F "$2"';
    const command = ['sh', '-c', pipe, kubernetes('kubectl'), kubeconfig, image] as const;
    return [
      {
        name: `search for an image in ${thousands(pods)} Pods through a context`,
        ours: etcdList(args, countLines),
        peers: [{ name: 'kubectl and grep', command }],
        expected: `${Math.min(pods, 20)} Pods`,
        since: '1.8.0',
      },
    ];
  });
}

export function context(scale: number): AsyncGenerator<Case> {
  const pods = Math.ceil(5000 * scale);
  return withApiServer(pods, (kubeconfig) => {
    const kubectl = (name: string, ...args: string[]): Side => ({
      name,
      command: [kubernetes('kubectl'), kubeconfig, 'get', ...args],
    });
    return [
      {
        name: `${thousands(pods)} Pods through a context`,
        ours: etcdList(['get', 'pods', '-oname', '--context=test', kubeconfig], digests.name),
        floor: kubectl('kubectl get --raw', '--raw=/api/v1/pods'),
        peers: [{ ...kubectl('kubectl', 'pods', '-A', '-oname'), answer: digests.name }],
      },
      {
        name: `${thousands(pods)} Pods through a context: kubectl's table`,
        ours: etcdList(['get', 'pods', '-okubectl', '--context=test', kubeconfig], tableNames),
        floor: kubectl('kubectl get --raw', '--raw=/api/v1/pods'),
        peers: [{ ...kubectl('kubectl', 'pods', '-A'), answer: tableNames }],
        since: '1.1.0',
      },
    ];
  });
}

const BY_KUBECTL =
  'namespaces,deployments,statefulsets,daemonsets,jobs,cronjobs,services,pdb,netpol,hpa';

const brokenNames = fromJson((json) => {
  const { findings } = json as { findings: { object: { name: string } }[] };
  return findings.map(({ object }) => object.name).join();
});

function* podKeys(pods: number): Generator<string> {
  for (const [key] of storedPods(pods)) yield key;
}

/** `lint -A`, with a Deployment and a Service for every 20 Pods. */
export async function* selectors(scale: number): AsyncGenerator<Case> {
  const lint = (where: string, ...flags: string[]): Omit<Case, 'peers'> => ({
    name: `lint -A: ${where}`,
    ours: etcdList(['lint', '-A', '--yes', '-ojson', ...flags], brokenNames),
    expected: BROKEN,
    since: '0.7.0',
  });
  const [few, many] = [Math.ceil(5000 * scale), Math.ceil(PODS * scale)];
  const certificates = makeCertificates();
  async function* inContext({ url, writer }: RunningEtcd): AsyncGenerator<Case> {
    await writer.bulkLoad(storedWorkloads(podKeys(few)));
    const binary = kubernetes('kube-apiserver');
    const server = await startApiServer({ binary, etcdUrl: url, certificates });
    const kubeconfig = `--kubeconfig=${server.kubeconfig}`;
    const command = [kubernetes('kubectl'), kubeconfig, 'get', BY_KUBECTL, '-A', '-ojson'] as const;
    try {
      const ours = lint(`a context with ${thousands(few)} Pods`, '--context=test', kubeconfig);
      yield { ...ours, peers: [{ name: 'kubectl get', command }] };
    } finally {
      await server.stop();
    }
  }
  try {
    yield* withPods(few, inContext, { tls: { certificates, mode: 'mutual' } });
  } finally {
    certificates.remove();
  }
  yield* withPods(many, async function* ({ endpoint, writer }) {
    await writer.bulkLoad(storedWorkloads(podKeys(many)));
    yield { ...lint(`an etcd with ${thousands(many)} Pods`, `--endpoints=${endpoint}`), peers: [] };
  });
}
