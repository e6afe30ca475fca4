/** The installed command on Windows, started by cmd.exe through the `.cmd` file that npm writes. */
import { exec } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { kubeconfigText, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { saveSnapshot } from '#test/backups/saveSnapshot';
import { EtcdWriter } from '#test/etcd/etcdWriter';
import { makeCertificates } from '#test/network/certificates';
import type { CliResult } from '#test/processes/cli';
import { longDialTimeout } from '#test/processes/longDialTimeout';
import { connectMcp } from '#test/processes/mcpClient';
import { tempFolder } from '#test/tempFolder';
import { line } from '../unit/diagnosis/audit/log/support';

/** A real etcd on Linux, which `run.mjs` starts. */
const etcd = process.env['WINE_ETCD_URL']!;
const folder = tempFolder({}, 'Zoë at work ');

const pod = (name: string, app: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'web', labels: { app } },
});

function write(name: string, content: string | Buffer): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return path;
}

const crlf = (...lines: string[]): string => lines.map((each) => `${each}\r\n`).join('');

function etcdList(words: string, variables: object = {}): Promise<CliResult> {
  const env = { ...process.env, ...longDialTimeout, ...variables };
  return new Promise((resolve) => {
    const child = exec(`etcd-list ${words}`, { cwd: folder, env }, (_, stdout, stderr) => {
      resolve({ code: child.exitCode, stdout, stderr });
    });
  });
}

async function outputOf(words: string, variables?: object): Promise<string> {
  const { code, stdout, stderr } = await etcdList(words, variables);
  expect(code, stderr).toBe(0);
  return stdout;
}

beforeAll(async () => {
  expect(process.platform).toBe('win32');
  const writer = new EtcdWriter({ endpoint: etcd });
  for (const [name, app] of Object.entries({ a: 'cart', b: 'db', c: 'shop' })) {
    await writer.put(`/registry/pods/web/${name}`, JSON.stringify(pod(name, app)));
  }
  writer.close();
  write(
    'my charts/web/cart.yaml',
    crlf('apiVersion: v1', 'kind: Pod', 'metadata:', '  name: cart', '  labels: {app: carts}'),
  );
  write(
    'my charts/web/service.yaml',
    crlf(
      'apiVersion: v1',
      'kind: Service',
      'metadata: {name: cart}',
      'spec:',
      '  selector: {app: cart}',
    ),
  );
});

describe('get', () => {
  it('lists from a real etcd, with a quoted selector', async () => {
    const words = `get pods -l "app in (cart,shop)" -o name --endpoints ${etcd}`;
    expect(await outputOf(words)).toBe('pod/a\npod/c\n');
  });

  it('passes on the exit code of an error', async () => {
    expect(await etcdList('get pods --no-such-flag')).toMatchObject({ code: 2, stdout: '' });
  });

  it("lists through a context of the kubeconfig in the user's profile, over TLS", async () => {
    const certificates = makeCertificates();
    onTestFinished(() => certificates.remove());
    const list = { kind: 'PodList', metadata: { resourceVersion: '7' }, items: [pod('p', 'a')] };
    const { url } = await startFakeApiServer(({ url = '' }, response) => {
      if (url.startsWith('/api/v1/pods')) response.end(JSON.stringify(list));
      else response.writeHead(404).end();
    }, certificates);
    write('.kube/certs/ca.crt', readFileSync(certificates.ca, 'utf8').replaceAll('\n', '\r\n'));
    write(
      '.kube/config',
      kubeconfigText(
        { server: url, 'certificate-authority': 'certs\\ca.crt' },
        { 'client-certificate': certificates.clientCert, 'client-key': certificates.clientKey },
      ),
    );
    const words = 'get pods --context prod --limit=5 -o name';
    expect(await outputOf(words, { USERPROFILE: folder })).toBe('pod/p\n');
    const KUBECONFIG = `C:\\absent;${join(folder, '.kube', 'config')}`;
    expect(await outputOf(words, { KUBECONFIG })).toBe('pod/p\n');
  });
});

it.each(['"my logs"', '"my logs\\**\\audit*"'])('audit reads %s', async (path) => {
  write('my logs/node/audit.log', crlf(line('a'), line('b')));
  write('my logs/audit-1.log.gz', gzipSync(crlf(line('c'))));
  expect(JSON.parse(await outputOf(`audit ${path} -o json`))).toMatchObject({ requests: 3 });
});

it('lint compares a selector with the labels in another file', async () => {
  const { stdout } = await etcdList('lint "my charts" -o json');
  expect(JSON.parse(stdout)).toMatchObject({
    files: 2,
    findings: [
      {
        file: 'my charts\\web\\service.yaml',
        code: 'selects-no-pod',
        start: { line: 5 },
        related: [{ file: 'my charts\\web\\cart.yaml' }],
      },
    ],
  });
});

it('lint writes a path with a drive as a file URI in SARIF', async () => {
  const { stdout } = await etcdList(`lint "${join(folder, 'my charts')}" -o sarif`);
  expect(stdout).toMatch(/"file:\/\/\/C:\/\S+\/my%20charts\/web\/service\.yaml"/);
});

it('usage reads a snapshot, also a packed one', async () => {
  const file = join(folder, 'my backup.db');
  await saveSnapshot(etcd, file);
  for (const path of [file, write('my backup.db.gz', gzipSync(readFileSync(file)))]) {
    expect(await outputOf(`usage --snapshot "${path}" -o csv`)).toMatch(/^pods,web,3,/m);
  }
});

it("mcp lists, and reads only the files in the client's folder", async () => {
  const { client, call } = await connectMcp(['mcp', `--endpoints=${etcd}`], {
    program: ['cmd', '/c', 'etcd-list'],
    roots: [join(folder, 'my charts').replace(/^C:/, 'c:')],
  });
  onTestFinished(() => client.close());
  const { json } = await call('run_list', { resource: 'pods', limit: 2 });
  expect(json).toMatchObject({ names: ['pod/a', 'pod/b'] });
  const lint = (path: string) => call('lint', { paths: [path] });
  expect((await lint(join(folder, 'my charts'))).text).toContain('selects-no-pod');
  write('outside.yaml', '');
  expect(await lint('..\\outside.yaml')).toMatchObject({ isError: true });
});
