/** kubectl through `serve`, beside a real API server on the same data. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync, statSync } from 'node:fs';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { bytesText, thousands } from '#common/text/numbers';
import { startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { makeCertificates, type Certificates } from '#test/network/certificates';
import { storedPods } from '#test/objects/storedPods';
import { programs } from '#test/processes/programs';
import { startApiServer, type ApiServer } from '../cluster/apiServer';
import { runSide, type Case, type TimedSide } from './measure';
import { etcdList, etcdutl, kubernetes } from './peers';
import { PODS, QUOTA_BYTES, saveWithHistory, withPods } from './serverCases';

/** Digests kubectl's table without its ages, which change between runs. */
function digestTable(file: string): string {
  const lines = readFileSync(file, 'utf8').trim().split('\n');
  if (lines.length < 2) throw new Error('the table has no rows');
  const text = lines.map((line) => line.split(/ +/, 4).join(' ')).join('\n');
  return `${lines.length - 1} rows, SHA-256 ${createHash('sha256').update(text).digest('hex')}`;
}

/** The work is in the server, so kubectl's CPU time and memory are left out. */
function kubectlOn(name: string, kubeconfig: string, args: string[], dir: string): TimedSide {
  const command = [kubernetes('kubectl'), `--kubeconfig=${kubeconfig}`, ...args] as const;
  return {
    name,
    async run() {
      const { seconds, outputFile } = await runSide({ name, command }, dir);
      return { seconds, answer: digestTable(outputFile) };
    },
  };
}

function startWithoutCache({ url }: RunningEtcd, certificates: Certificates): Promise<ApiServer> {
  const binary = kubernetes('kube-apiserver');
  return startApiServer({ binary, etcdUrl: url, certificates, flags: ['--watch-cache=false'] });
}

function restored(
  file: string,
  args: string[],
  certificates: Certificates,
  dir: string,
): TimedSide {
  const name = 'restore + etcd + kube-apiserver';
  const data = join(dir, 'restored');
  const program = etcdutl();
  return {
    name,
    async run() {
      rmSync(data, { recursive: true, force: true });
      const started = performance.now();
      const extraArgs = [`--data-dir=${data}`];
      await promisify(execFile)(program, ['snapshot', 'restore', file, ...extraArgs]);
      const tls = { certificates, mode: 'mutual' } as const;
      const etcd = await startEtcd('3.7', { tls, quotaBytes: QUOTA_BYTES, extraArgs });
      let server: ApiServer | undefined;
      try {
        server = await startWithoutCache(etcd, certificates);
        const { answer } = await kubectlOn(name, server.kubeconfig, args, dir).run();
        return { seconds: (performance.now() - started) / 1000, answer };
      } finally {
        await server?.stop();
        await etcd.stop();
      }
    },
  };
}

function firstAnswer(pods: number, certificates: Certificates, dir: string): AsyncGenerator<Case> {
  return withPods(pods, async function* (etcd) {
    const file = await saveWithHistory(etcd, pods, dir);
    await etcd.kill();
    const [first] = storedPods(pods);
    const args = ['get', 'pods', '-n', first![0].split('/').at(-2)!];
    yield {
      name: `serve: from a snapshot of ${bytesText(statSync(file).size)} to kubectl's first answer`,
      ours: etcdList(['serve', '--snapshot', file, kubernetes('kubectl'), ...args], digestTable),
      peers: [restored(file, args, certificates, dir)],
      since: '0.8.0',
    };
  });
}

function allPods(pods: number, certificates: Certificates, dir: string): AsyncGenerator<Case> {
  const { ca, clientCert, clientKey } = certificates;
  const args = ['get', 'pods', '-A'];
  async function* cases(etcd: RunningEtcd): AsyncGenerator<Case> {
    const server = await startWithoutCache(etcd, certificates);
    const flags = [
      '--endpoints',
      etcd.url,
      '--cacert',
      ca,
      '--cert',
      clientCert,
      '--key',
      clientKey,
    ];
    const ours = spawn(process.execPath, [programs.cli, 'serve', ...flags], {
      env: {},
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const ended = once(ours, 'exit');
    try {
      const [line] = (await Promise.race([once(createInterface(ours.stdout), 'line'), ended])) as [
        unknown,
      ];
      if (typeof line !== 'string') throw new Error('serve did not start');
      yield {
        name: `serve: kubectl get pods -A of ${thousands(pods)} Pods`,
        ours: kubectlOn('etcd-list', line.replace('export KUBECONFIG=', ''), args, dir),
        peers: [kubectlOn('kube-apiserver', server.kubeconfig, args, dir)],
      };
    } finally {
      ours.kill();
      await Promise.all([ended, server.stop()]);
    }
  }
  return withPods(pods, cases, { tls: { certificates, mode: 'mutual' } });
}

export async function* serve(scale: number, dir: string): AsyncGenerator<Case> {
  const certificates = makeCertificates();
  try {
    yield* firstAnswer(Math.ceil(PODS * scale), certificates, dir);
    yield* allPods(Math.ceil(5000 * scale), certificates, dir);
  } finally {
    certificates.remove();
  }
}
