/** `get --watch` prints what kubectl prints. It writes, so it has a cluster of its own. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { expect, inject, it, onTestFinished } from 'vitest';
import { startEtcd } from '#test/etcd/etcdServer';
import { makeCertificates } from '#test/network/certificates';
import { PATIENT, runningWatch } from '../unit/cli/runningWatch';
import { ApiClient, startApiServer } from './apiServer';
import { findControlPlane } from './programs.mjs';

const cluster = inject('cluster');
const PATH = '/api/v1/namespaces/default/configmaps';

const asPrinted = (text: string): string => text;
/** kubectl indents JSON by four spaces, and we by two. */
const unindented = (text: string): string => text.replace(/^ +/gm, '');
/** Our YAML quotes the key "." of managedFields, as in a list. */
const withBareDots = (text: string): string => text.replaceAll('".":', '.:');
/** The columns after NAME differ on purpose. */
const eventAndName = (text: string): string => text.replace(/^(\S+ +\S+).*/gm, '$1');

const FORMS = [
  ['-l app=web -w --output-watch-events', eventAndName],
  ['-l app=web --watch-only --output-watch-events', eventAndName],
  ['-l app=web -w -o name --output-watch-events', asPrinted],
  ['-l app=web -w -o json', unindented],
  ['-l app=web -w -o json --output-watch-events', asPrinted],
  ['-l app=web -w -o yaml', withBareDots],
  ['-l app=web -w -o yaml --output-watch-events', withBareDots],
  ['first -w -o yaml', withBareDots],
] as const;

/** Resolves when kubectl watches. Returns its output so far. */
async function kubectlWatch(args: string[], env: NodeJS.ProcessEnv): Promise<() => string> {
  const child = spawn(cluster!.kubectl, ['get', ...args, '-v=6'], { env });
  onTestFinished(() => void child.kill());
  let [stdout, log] = ['', ''];
  child.stdout.on('data', (text) => (stdout += String(text)));
  child.stderr.on('data', (text) => (log += String(text)));
  await expect.poll(() => log, PATIENT).toContain('watch=true');
  return () => stdout;
}

it.skipIf(cluster === undefined)(
  'prints each form as kubectl, from etcd and from a context',
  async () => {
    const certificates = makeCertificates();
    onTestFinished(() => certificates.remove());
    const etcd = await startEtcd('3.7', { tls: { certificates, mode: 'mutual' } });
    onTestFinished(() => etcd.stop());
    const binary = join(findControlPlane(inject('release'))!, 'kube-apiserver');
    const server = await startApiServer({ binary, etcdUrl: etcd.url, certificates });
    onTestFinished(server.stop);
    const api = new ApiClient(server);
    onTestFinished(() => api.close());
    const write = async (method: 'POST' | 'PUT', name: string, app: string, text = 'a\nb\n') => {
      const body = { metadata: { name, labels: { app } }, data: { text } };
      const { status } = await api.send(
        method,
        method === 'PUT' ? `${PATH}/${name}` : PATH,
        {},
        body,
      );
      expect(status).toBeLessThan(300);
    };
    await write('POST', 'first', 'web');

    const { ca, clientCert, clientKey, dir } = certificates;
    const env = { KUBECONFIG: server.kubeconfig, HOME: dir };
    const sources = [
      [`--endpoints=${etcd.url}`, `--cacert=${ca}`, `--cert=${clientCert}`, `--key=${clientKey}`],
      ['--context=test'],
    ];
    const runs = [];
    for (const [flags, comparable] of FORMS) {
      const args = `configmaps -n default --show-managed-fields ${flags}`.split(' ');
      const ours = await Promise.all(
        sources.map((source) => runningWatch([...args, ...source], env)),
      );
      runs.push({ flags, comparable, ours, theirs: await kubectlWatch(args, env) });
    }

    await write('POST', 'second', 'db');
    await write('PUT', 'second', 'web');
    await write('PUT', 'first', 'web', 'changed');
    await write('PUT', 'second', 'db');
    await api.send('DELETE', `${PATH}/first`);

    for (const { flags, comparable, ours, theirs } of runs) {
      const mentions = flags.includes('--watch-only') ? 2 : 3;
      for (const output of [theirs, ...ours.map(({ stdout }) => stdout)]) {
        await expect
          .poll(() => output().match(/first/g)?.length, { ...PATIENT, message: flags })
          .toBe(mentions);
      }
      for (const { stdout } of ours) {
        expect.soft(comparable(stdout()), flags).toBe(comparable(theirs()));
      }
    }
  },
);
