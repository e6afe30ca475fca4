/** Runs against real etcd: TLS, users, and versions with and without RangeStream. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { sharedEtcd, type SharedEtcd } from '#test/etcd/sharedEtcd';
import { makeCertificates, type Certificates } from '#test/network/certificates';
import { expectCalm, receiptOf, type CliResult } from '#test/processes/cli';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const pod = (name: string): string =>
  JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'web' } });

async function run(args: readonly string[], env: Record<string, string> = {}): Promise<CliResult> {
  const result = await runCommand(args, { env });
  expectCalm(result);
  return result;
}

const names = ['get', 'pods', '-o', 'name', '--receipt=json'];

describe.each(['3.4', '3.6', '3.7'] as const)('etcd %s', (version) => {
  describe.skipIf(etcdMissing(version))('running', () => {
    let etcd: SharedEtcd;

    beforeAll(async () => {
      etcd = sharedEtcd(version);
      for (const name of ['a', 'b', 'c']) {
        await etcd.writer.put(`${etcd.root}/pods/web/${name}`, pod(name));
      }
    });

    afterAll(() => {
      etcd.close();
    });

    it('lists the same rows by stream or by pages', async () => {
      const { code, stdout, stderr } = await run([
        ...names,
        '--endpoints',
        etcd.endpoint,
        '--root',
        etcd.root,
      ]);
      expect([code, stdout]).toEqual([0, 'pod/a\npod/b\npod/c\n']);
      const { requests } = receiptOf(stderr);
      const streamed = requests.at(-1)?.['operation'] === 'listStream';
      expect(streamed).toBe(version === '3.7');
    });

    it('compares every way that this version supports', async () => {
      const words = ['compare', 'pods', '--limit=2', '--to-the-end', '--yes', '-o', 'json'];
      const { code, stdout } = await run([
        ...words,
        '--endpoints',
        etcd.endpoint,
        '--root',
        etcd.root,
      ]);
      expect(code).toBe(0);
      const { agreed, ways } = JSON.parse(stdout) as { agreed: number; ways: object[] };
      expect(agreed).toBe(version === '3.7' ? 3 : 2);
      expect(ways[1]).toMatchObject(
        version === '3.7' ? { way: 'stream', requests: 1, returned: 3 } : { supported: false },
      );
      expect(ways[0]).toMatchObject({ way: 'pages', lists: 2, requests: 2, returned: 3 });
    });

    it('probes the version and RangeStream support', async () => {
      const { code, stdout } = await run(['probe', '--endpoints', etcd.url, '--root', etcd.root]);
      expect(code).toBe(0);
      expect(stdout).toContain(` ${version}.`);
      const answer = version === '3.7' ? 'RangeStream: supported' : 'RangeStream: not supported';
      expect(stdout).toContain(answer);
    });

    it('says whether it still has the revision of a continue token', async () => {
      // Own etcd: the test compacts it.
      const own = await startEtcd(version);
      onTestFinished(() => own.stop());
      const revision = await own.writer.put('/registry/pods/web/c', pod('c'));
      const made = [
        'token',
        'encode',
        `--rv=${revision}`,
        '--key=/registry/pods/web/c',
        '--prefix=/registry/pods/',
      ];
      const token = (await run(made)).stdout.trim();
      const check = (...args: string[]) => run(['token', 'check', token, ...args]);
      const endpoints = ['--endpoints', own.endpoint];
      expect(await check(...endpoints)).toEqual({
        code: 0,
        stdout: 'ok\n',
        stderr: `note: still valid on ${own.endpoint}.\n`,
      });
      const other = await check(...endpoints, '--prefix=/registry/secrets/');
      expect([other.code, other.stdout]).toEqual([0, 'ok\n']);
      expect(other.stderr).toContain(
        `might not be valid on ${own.endpoint}. It had no key /registry/secrets/web/c`,
      );
      await own.writer.compact(await own.writer.put('/registry/pods/web/c', pod('c')));
      for (const args of [endpoints, [...endpoints, '--prefix=/registry/pods/']]) {
        const { code, stdout, stderr } = await check(...args);
        expect([code, stdout]).toEqual([3, '']);
        expect(stderr).toContain(`has compacted revision ${revision}`);
      }
      const { code, stdout, stderr } = await check();
      expect([code, stdout]).toEqual([0, 'ok\n']);
      expect(stderr).toMatch(/^note: checked only the token's form; give --endpoints/);
    });
  });
});

describe.skipIf(etcdMissing('3.6'))('TLS and users', () => {
  let certificates: Certificates;
  let etcd: RunningEtcd;
  const dir = tempFolder();
  let passwordFile: string;

  beforeAll(async () => {
    certificates = makeCertificates();
    etcd = await startEtcd('3.6', {
      tls: { certificates, mode: 'server' },
      auth: {
        rootPassword: 'root-pw',
        users: [{ name: 'reader', password: 'reader-pw', readPrefix: '/registry/pods/' }],
      },
    });
    await etcd.writer.put('/registry/pods/web/a', pod('a'));
    passwordFile = join(dir, 'password');
    writeFileSync(passwordFile, 'reader-pw\n');
  });

  afterAll(async () => {
    await etcd.stop();
    rmSync(certificates.dir, { recursive: true, force: true });
  });

  const secure = (...args: string[]): string[] => [
    ...names,
    ...['--endpoints', etcd.endpoint, '--cacert', certificates.ca],
    ...args,
  ];

  it('reads the password from a file, ETCDCTL_PASSWORD or ETCDCTL_USER', async () => {
    const ways: [string[], Record<string, string>][] = [
      [['--user=reader', `--password-file=${passwordFile}`], {}],
      [['--user=reader'], { ETCDCTL_PASSWORD: 'reader-pw' }],
      [[], { ETCDCTL_USER: 'reader:reader-pw' }],
    ];
    for (const [args, env] of ways) {
      const { code, stdout } = await run(secure(...args), env);
      expect([code, stdout]).toEqual([0, 'pod/a\n']);
    }
  });

  it('reads password files in the encodings and line endings of editors and shells', async () => {
    const files: Record<string, Buffer> = {
      marked: Buffer.from('\ufeffreader-pw'),
      utf16: Buffer.from('\ufeffreader-pw\r\n', 'utf16le'),
      oldMac: Buffer.from('reader-pw\r'),
      blankLine: Buffer.from('reader-pw\r\n\r\n  \n'),
    };
    for (const [name, bytes] of Object.entries(files)) {
      const file = join(dir, name);
      writeFileSync(file, bytes);
      const { code, stdout } = await run(secure('--user=reader', `--password-file=${file}`));
      expect([name, code, stdout]).toEqual([name, 0, 'pod/a\n']);
    }
  });

  it.each(['', '\ufeff', '\n\n'])('refuses an empty password file: %j', async (text) => {
    const empty = join(dir, 'empty');
    writeFileSync(empty, text);
    const { code, stderr } = await run(secure('--user=reader', `--password-file=${empty}`));
    const sentence = `error: --password-file ${empty} is empty: write the password into it\n`;
    expect([code, stderr]).toEqual([2, sentence]);
  });

  it('reads all connection settings from environment variables', async () => {
    const { code, stdout } = await run(names, {
      ETCDCTL_ENDPOINTS: etcd.url,
      ETCDCTL_CACERT: certificates.ca,
      ETCDCTL_USER: 'reader',
      ETCDCTL_PASSWORD: 'reader-pw',
    });
    expect([code, stdout]).toEqual([0, 'pod/a\n']);
  });

  it('skips verification only with --insecure-skip-tls-verify', async () => {
    const open = [...names, '--endpoints', etcd.url, '--user=reader'];
    const env = { ETCDCTL_PASSWORD: 'reader-pw' };
    const refused = await run(open, env);
    expect(refused.code).toBe(1);
    expect(refused.stderr).toContain('The TLS connection to');
    const { code, stdout } = await run([...open, '--insecure-skip-tls-verify'], env);
    expect([code, stdout]).toEqual([0, 'pod/a\n']);
  });

  it.each([
    ['a wrong certificate', () => ['--cacert', certificates.wrongCa], 'The TLS connection to', 1],
    [
      'a file that is not a certificate',
      () => ['--cacert', passwordFile],
      'is not a PEM certificate',
      2,
    ],
    ['a wrong password', () => ['--user=root'], 'refused this user name and password', 1],
    ['no user', () => [], 'requires a user', 1],
  ])('reports %s in one sentence', async (_, args, sentence, exit) => {
    const { code, stdout, stderr } = await run(secure(...args()), { ETCDCTL_PASSWORD: 'wrong' });
    expect(stderr).toContain(sentence);
    expect([code, stdout]).toEqual([exit, '']);
  });

  it('says that the user may not read a prefix', async () => {
    const env = { ETCDCTL_PASSWORD: 'reader-pw', ETCDCTL_USER: 'reader' };
    const args = ['get', 'secrets', '--endpoints', etcd.endpoint, '--cacert', certificates.ca];
    const { code, stderr } = await run(args, env);
    expect(code).toBe(1);
    expect(stderr).toContain('"reader" may not read the prefix "/registry/secrets/"');
  });
});
