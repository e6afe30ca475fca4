/** Adds a TLS etcd through the form and through an import. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { etcdMissing, startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { makeCertificates, type Certificates } from '#test/network/certificates';
import { tempFolder } from '#test/tempFolder';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { openWalkthrough, pictures, rowMenu, stepsDone, treeRow } from './support/explorer';
import { connectByPalette, dialog } from './support/parts';
import { pods } from './support/pods';
import { until } from './support/waiting';
import type { Workbench } from './support/workbench';

const apiServer = ({ url }: RunningEtcd, made: Certificates): string => `apiVersion: v1
kind: Pod
metadata: { name: kube-apiserver, namespace: kube-system }
spec:
  containers:
    - name: kube-apiserver
      command:
        - kube-apiserver
        - --etcd-servers=${url}
        - --etcd-cafile=${made.ca}
        - --etcd-certfile=${made.clientCert}
        - --etcd-keyfile=${made.clientKey}
        - --etcd-prefix=/registry
`;

describe.skipIf(etcdMissing('3.7'))('a TLS etcd', () => {
  let made: Certificates | undefined;
  let etcd: RunningEtcd | undefined;
  const running = (): { readonly made: Certificates; readonly etcd: RunningEtcd } => {
    if (!made || !etcd) throw new Error('the etcd does not run yet');
    return { made, etcd };
  };
  const prepare = async () => {
    made = makeCertificates();
    etcd = await startEtcd('3.7', { tls: { certificates: made, mode: 'mutual' } });
    await etcd.writer.bulkLoad(pods(30));
    return { files: { 'kube-apiserver.yaml': apiServer(etcd, made) } };
  };
  afterAll(async () => {
    await etcd?.stop();
    made?.remove();
  });

  /** Waits for a field, and for the value that it starts with. */
  async function field(code: Workbench, title: string, value: string): Promise<void> {
    await code.quickInput.getByText(title).first().waitFor();
    await until(`“${value}” in ${title}`, async () => (await code.quickBox.inputValue()) === value);
  }

  const options = { name: 'connections', prepare } as const;
  describeVSCode([newestVSCode], options, (workbench) => {
    it('is added field by field, and an error returns to the field that caused it', async () => {
      const code = workbench();
      const { made, etcd } = running();
      await openWalkthrough(code);
      expect(await stepsDone(code)).not.toContain('Connect to your own cluster');
      await code.palette('View: Show LIST Explorer');
      await connectByPalette(code, /New etcd connection/);
      await code.quickInput.getByText(/^Enter etcd endpoints/).waitFor();
      await code.answer(etcd.url);
      await code.quickInput.getByText(/name for this connection/).waitFor();
      await code.answer('secure');
      await code.quickInput.getByText(/^This etcd uses TLS/).waitFor();
      await code.answer('');
      await field(code, 'CA certificate', '');
      await code.answer(made.wrongCa);
      await code.quickInput.getByText(/^Not trusted/).waitFor();
      await field(code, 'CA certificate', made.wrongCa);
      await pictures(code, 'connection form with an error');
      await code.answer(made.ca);
      await field(code, 'Client certificate', '');
      await code.answer(made.clientCert);
      await field(code, 'Key of the client certificate', made.clientKey);
      await code.quickBox.press('Enter');
      await code.statusBarItem(/^etcd secure · RangeStream ✓$/).waitFor();
      await treeRow(code, /^secure etcd 3\.7/).waitFor();
      await until('the second step of the walkthrough ticked off', async () =>
        (await stepsDone(code)).includes('Connect to your own cluster'),
      );
    });

    it('is added with an address, a name and one folder, and shows no error', async () => {
      const code = workbench();
      const { made, etcd } = running();
      copyFileSync(made.ca, join(code.folder.path, 'ca.crt'));
      copyFileSync(made.clientCert, join(code.folder.path, 'healthcheck-client.crt'));
      copyFileSync(made.clientKey, join(code.folder.path, 'healthcheck-client.key'));
      await connectByPalette(code, /New etcd connection/);
      await code.quickInput.getByText(/^Enter etcd endpoints/).waitFor();
      await code.answer(etcd.endpoint);
      await code.quickInput.getByText(/name for this connection/).waitFor();
      await code.answer('kubeadm');
      await code.quickInput.getByText(/^This etcd uses TLS/).waitFor();
      expect(await code.quickInput.locator('.monaco-inputbox.error').count()).toBe(0);
      await code.screenshot('folder of certificates');
      await code.answer(code.folder.path);
      await code.statusBarItem(/^etcd kubeadm · RangeStream ✓$/).waitFor();
    });

    it('is imported from the manifest of an API server', async () => {
      const code = workbench();
      await connectByPalette(code, /Import connection/);
      await code.choose(/Static Pod manifest/);
      await until('a folder to start from', async () =>
        (await code.quickBox.inputValue()).startsWith(code.folder.path),
      );
      await code.answer(join(code.folder.path, 'kube-apiserver.yaml'));
      await field(code, 'name for this connection', 'localhost');
      await code.answer('imported');
      await code.statusBarItem(/^etcd imported · RangeStream ✓$/).waitFor();
      await treeRow(code, /^imported etcd 3\.7/).waitFor();
    });

    it('is renamed, edited and diagnosed', async () => {
      const code = workbench();
      await rowMenu(
        code,
        /^imported/,
        'Rename connection…',
        code.quickInput.getByText(/^New name/),
      );
      await until('the old name', async () => (await code.quickBox.inputValue()) === 'imported');
      await code.answer('renamed');
      await treeRow(code, /^renamed etcd 3\.7/).waitFor();
      await code.statusBarItem(/^etcd renamed · RangeStream ✓$/).waitFor();
      const save = code.quickRows.filter({ hasText: /Connect and save/i });
      await rowMenu(code, /^renamed/, 'Edit connection…', save);
      await code.choose(/Connect and save/i);
      await code.statusBarItem(/^etcd renamed · RangeStream ✓$/).waitFor();
      await code.palette('etcd LIST: Diagnose connection', /^renamed/);
      const page = await code.panelFrame('Diagnosis: renamed');
      await page.getByText('renamed works: no check failed.').waitFor();
      expect(await page.getByRole('listitem').last().textContent()).toMatch(/^✓RangeStream/);
      await pictures(code, 'diagnosis');
    });

    it('asks for a user if the certificate names none, and lets the user correct a typo', async () => {
      const code = workbench();
      const { made } = running();
      const users = [{ name: 'reader', password: 'battery', readPrefix: '/registry/' }];
      const auth = { rootPassword: 'correct horse', users };
      const guarded = await startEtcd('3.7', { auth, tls: { certificates: made, mode: 'mutual' } });
      onTestFinished(() => guarded.stop());

      // The name in this certificate is localhost, which is no user.
      const folder = tempFolder();
      copyFileSync(made.ca, join(folder, 'ca.crt'));
      copyFileSync(made.serverCert, join(folder, 'healthcheck-client.crt'));
      copyFileSync(made.serverKey, join(folder, 'healthcheck-client.key'));
      await connectByPalette(code, /New etcd connection/);
      await code.quickInput.getByText(/^Enter etcd endpoints/).waitFor();
      await code.answer(guarded.endpoint);
      await code.quickInput.getByText(/name for this connection/).waitFor();
      await code.answer('guarded');
      await code.quickInput.getByText(/^This etcd uses TLS/).waitFor();
      await code.answer(folder);
      await code.quickInput.getByText(/^etcd has no user/).waitFor();
      await code.screenshot('a certificate without a user');
      await code.answer('raeder');
      await code.quickInput.getByText(/^Password of etcd user "raeder"/).waitFor();
      await code.answer('battery');
      await code.quickInput.getByText(/^That user or password was refused/).waitFor();
      await code.screenshot('a refused login');
      await code.quickInput.getByRole('button', { name: /^Back/ }).click();
      await field(code, 'Connection: User', 'raeder');
      await code.answer('reader');
      await code.quickInput.getByText(/^Password of etcd user "reader"/).waitFor();
      await code.answer('battery');
      await code.statusBarItem(/^etcd guarded/).waitFor();
      await code.page.getByRole('button', { name: 'Save', exact: true }).click();

      await rowMenu(code, /^guarded/, 'Remove connection', dialog(code));
      await code.screenshot('removing a connection with a password');
      await dialog(code).getByRole('button', { name: 'Remove and delete password' }).click();
      await treeRow(code, /^guarded/).waitFor({ state: 'hidden' });
    });

    it('says on its page that it was renamed, and offers the open connection', async () => {
      const code = workbench();
      await treeRow(code, /^kubeadm/).click();
      await code.statusBarItem(/^etcd kubeadm · RangeStream ✓$/).waitFor();
      await code.palette('etcd LIST: Diagnose connection', /^kubeadm/);
      const page = await code.panelFrame('Diagnosis: kubeadm');
      await page.getByText('kubeadm works: no check failed.').waitFor();
      await rowMenu(code, /^kubeadm/, 'Rename connection…', code.quickInput.getByText(/^New name/));
      await code.answer('control');
      await code.statusBarItem(/^etcd control · RangeStream ✓$/).waitFor();
      await page.getByRole('button', { name: /Refresh|again/ }).click();
      await page.getByText('The connection "kubeadm" was renamed, changed or removed.').waitFor();
      await code.screenshot('a page of a renamed connection');
      await page.getByRole('button', { name: 'Read "control"' }).press('Enter');
      const next = await code.panelFrame('Diagnosis: control');
      await next.getByText('control works: no check failed.').waitFor();
    });

    it('is removed in the view', async () => {
      const code = workbench();
      for (const name of ['renamed', 'secure', 'control']) {
        await rowMenu(code, new RegExp(`^${name}`), 'Remove connection', dialog(code));
        await dialog(code).getByRole('button', { name: 'Remove' }).click();
        await treeRow(code, new RegExp(`^${name}`)).waitFor({ state: 'hidden' });
      }
      await code.statusBarItem(/^etcd LIST: choose a cluster$/).waitFor();
      expect(code.panelErrors).toEqual([]);
    });
  });
});
