import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { connectionFromFolder } from '#engine/sources/import/fromFolder';
import { connectionFromPath, fileExists } from '#engine/sources/import/fromPath';
import { tempFolder } from '#test/tempFolder';
import { apiServerManifest, etcdManifest } from './manifests';

const pair = (name: string): string => `${name}.crt ${name}.key`;
const pem = (name: string): string => `${name}.pem ${name}-key.pem`;

/** Writes the files, imports `chosen`, and returns the files of the connection. */
async function imported(files: string, chosen: string, text = ''): Promise<string> {
  const root = tempFolder();
  for (const file of files.split(' ')) {
    await mkdir(dirname(join(root, file)), { recursive: true });
    await writeFile(join(root, file), text);
  }
  const exists = async (path: string) => resolve(path).startsWith(root) && fileExists(path);
  const found = await connectionFromPath(join(root, chosen), (path) => readFile(path), exists);
  return [found.ca, found.cert, found.key, found.encryptionConfig]
    .flatMap((path) => (path === undefined ? [] : [relative(root, path).replaceAll('\\', '/')]))
    .join(' ');
}

const external = `${pair('pki/ca')} ${pair('pki/apiserver-etcd-client')} pki/etcd/ca.crt`;
const kubeadm = `${external} ${pair('pki/etcd/server')} ${pair('pki/etcd/healthcheck-client')}`;
const healthcheck = `pki/etcd/ca.crt ${pair('pki/etcd/healthcheck-client')}`;

describe('a folder of certificates', () => {
  const k3s = ['server-ca', 'client-admin', 'etcd/server-ca', 'etcd/server-client', 'etcd/client']
    .map((name) => pair(`tls/${name}`))
    .join(' ');

  it.each([
    ['kubeadm', kubeadm, ['pki', 'pki/etcd'], healthcheck],
    [
      'an external etcd',
      external,
      ['pki', 'pki/etcd'],
      `pki/etcd/ca.crt ${pair('pki/apiserver-etcd-client')}`,
    ],
    [
      'k3s and RKE2',
      k3s,
      ['.', 'tls', 'tls/etcd'],
      `tls/etcd/server-ca.crt ${pair('tls/etcd/client')}`,
    ],
    [
      'Kubespray',
      ['ca', 'member-a', 'node-a'].map(pem).join(' '),
      ['.'],
      `ca.pem ${pem('node-a')}`,
    ],
    [
      'kubeadm without the key',
      `${pair('pki/ca')} ${pair('pki/apiserver')} pki/etcd/ca.crt pki/etcd/healthcheck-client.crt`,
      ['pki', 'pki/etcd'],
      healthcheck,
    ],
    ['another name', `${pair('ca')} alone.crt ${pair('mine')}`, ['.'], `ca.crt ${pair('mine')}`],
  ])('finds the files of %s', async (_, files, folders, expected) => {
    for (const folder of folders) expect(await imported(files, folder)).toBe(expected);
  });

  it("finds kubeadm's files in a folder that cannot be listed", async () => {
    const exists = (path: string) => Promise.resolve(/^\/pki\/(?:ca|server)\.crt$/.test(path));
    const found = await connectionFromFolder('/pki', () => Promise.resolve([]), exists);
    expect(found).toMatchObject({ ca: '/pki/ca.crt', key: '/pki/server.key' });
  });

  it('never uses the key of a CA', async () => {
    const files = `${pair('a/ca')} ${pair('a/peer-ca')} a/other.crt`;
    await expect(imported(files, 'a')).rejects.toThrow('with a client certificate and its key');
  });

  it('asks for the folder when a certificate is chosen', async () => {
    await expect(imported('ca.crt', 'ca.crt', '-----BEGIN CERTIFICATE-----')).rejects.toThrow(
      'Choose its folder',
    );
  });
});

describe('a copied manifest', () => {
  it('finds the files beside it', async () => {
    const files = `ca.crt ${pair('apiserver-etcd-client')} enc.yaml`;
    const text = apiServerManifest('--encryption-provider-config=/etc/kubernetes/enc/enc.yaml');
    expect(await imported(`pod.yaml ${files}`, 'pod.yaml', text)).toBe(files);
  });

  it.each(['etcd.yaml', 'manifests/etcd.yaml'])(
    "finds etcd's CA in a copy of pki: %s",
    async (file) => {
      expect(await imported(`${file} ca.crt ${kubeadm}`, file, etcdManifest())).toBe(healthcheck);
    },
  );
});
