/** The command line and the language server read the same encodings from every file. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { connectionPlan } from '#cli/args/connection';
import { connectionConfig } from '#cli/sources/connectionConfig';
import { readText, streamText } from '#cli/files/readText';
import { loadEncryption } from '#cli/sources/session';
import { utf8 } from '#common/cluster/bytes';
import { connectionFromPath } from '#engine/sources/import/fromPath';
import * as languageServer from '#lsp/connections/connectionConfig';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';
import { etcdManifest } from '../engine/sources/import/manifests';
import { keptContext } from './support';

const PEM = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
const ENCRYPTION = `kind: EncryptionConfiguration
apiVersion: apiserver.config.k8s.io/v1
resources: [{ resources: [secrets], providers: [kms: { name: vault }] }]
`;
const SECRETS = { group: '', resource: 'secrets' };

describe.each<[string, (text: string) => Buffer]>([
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16 LE', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16 BE', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
])('%s', (_, encode) => {
  const fileWith = (text: string) => () => Promise.resolve(encode(text));
  const contextWith = (text: string) =>
    keptContext({ readFile: fileWith(text), stdin: Readable.from([encode(text)]) }).context;
  const { signal } = new AbortController();
  const connection = { name: 'a', endpoints: ['https://127.0.0.1:2379'] };

  it('is read from standard input, whole and in pieces', async () => {
    expect(await readText('-', contextWith('Jürgen\n'))).toBe('Jürgen\n');
    const pieces = await Readable.from(streamText('-', contextWith('Jürgen\n'))).toArray();
    expect(pieces.join('')).toBe('Jürgen\n');
  });

  it('is read as an EncryptionConfiguration', async () => {
    const plan = connectionPlan({ encryptionConfig: 'a' }, {});
    const setting = { ...connection, encryptionConfig: '/a' };
    const both = [
      await loadEncryption(plan, contextWith(ENCRYPTION)),
      await languageServer.loadEncryptionFile(setting, fileWith(ENCRYPTION), signal),
    ];
    expect(both.map((each) => each?.readerFor(SECRETS).takesPlain)).toEqual([false, false]);
  });

  it('is read as a manifest', async () => {
    const imported = await connectionFromPath('a', fileWith(etcdManifest()), () =>
      Promise.resolve(false),
    );
    expect(imported.endpoints).toEqual(['https://192.168.0.10:2379']);
  });

  it('is read as a password', async () => {
    const plan = connectionPlan({ user: 'ann', passwordFile: 'a' }, {});
    const { auth } = await connectionConfig(plan, contextWith('pä ss \r\n \n'));
    expect(auth?.password).toBe('pä ss ');
  });

  it('is read as a certificate and a key', async () => {
    const plan = connectionPlan({ cacert: 'a', cert: 'b', key: 'c' }, {});
    const setting = { ...connection, tls: { ca: '/a', cert: '/b', key: '/c' } };
    const files = {
      rootCertificate: utf8(PEM),
      clientCertificate: utf8(PEM),
      clientKey: utf8(PEM),
    };
    expect((await connectionConfig(plan, contextWith(PEM))).tls).toMatchObject(files);
    const config = await languageServer.readerConfig(
      { connection: setting },
      fileWith(PEM),
      signal,
    );
    expect(config.tls).toMatchObject(files);
  });
});

describe.each<[string, (text: string) => Buffer]>([
  ['little', (text) => Buffer.from(text, 'utf16le')],
  ['big', (text) => Buffer.from(text, 'utf16le').swap16()],
])('%s-endian UTF-16 without a byte order mark', (_, encode) => {
  const etcd = 'get pods --endpoints https://127.0.0.1:1';

  it.each([
    ['explain FILE', 'kubectl get pods -A'],
    ['run FILE --snapshot samples/shop.db', 'kubectl get pods -A'],
    ['metrics FILE', 'apiserver_storage_objects{resource="pods"} 3'],
    ['audit FILE', '{"kind":"Event","verb":"list","requestURI":"/api/v1/pods"}'],
    ['token decode -', 'eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6MSwic3RhcnQiOiJhIn0'],
    ['get secrets --snapshot samples/shop.db --encryption-config FILE', ENCRYPTION],
    [`${etcd} --cacert FILE`, PEM],
    [`${etcd} --cert CERTIFICATE --key FILE`, PEM],
    ['get pods --kubeconfig FILE', 'kind: Config\ncurrent-context: a'],
  ])('makes "%s" fail, and name the cause', async (command, text) => {
    const folder = tempFolder({ 'client.crt': PEM });
    const file = join(folder, 'input.txt');
    writeFileSync(file, encode(`${text}\n`));
    const paths: Record<string, string> = { FILE: file, CERTIFICATE: join(folder, 'client.crt') };
    const args = command.split(' ').map((word) => paths[word] ?? word);

    const { code, stderr } = await runCommand(args, { input: encode(text), env: { PATH: '' } });

    expect(stderr).toMatch(/UTF-16 with(out)? a byte order mark/);
    expect(code).not.toBe(0);
  });

  it('is named as the fault of a project file', async () => {
    const folder = tempFolder({ 'a.yaml': 'a: b\n' });
    writeFileSync(join(folder, '.etcd-list.yaml'), encode('failOn: error\n'));
    const { code, stderr } = await runCommand(['lint', folder]);
    expect([code, stderr]).toEqual([2, expect.stringContaining('without a byte order mark')]);
  });
});

it.each([
  ['UTF-16 without a byte order mark', Buffer.from('secret', 'utf16le')],
  ['a Windows code page', Buffer.from('pässword', 'latin1')],
])('refuses a password file in %s', async (_, bytes) => {
  const plan = connectionPlan({ user: 'ann', passwordFile: 'a' }, {});
  const { context } = keptContext({ readFile: () => Promise.resolve(bytes) });
  await expect(connectionConfig(plan, context)).rejects.toThrow('--password-file a is not UTF-8');
});
