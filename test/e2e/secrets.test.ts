/** Passwords are never written to disk, and Secret values are masked. */
import { afterAll, describe, expect, it } from 'vitest';
import { etcdMissing, startEtcd } from '#test/etcd/etcdServer';
import type { RunningEtcd } from '#test/etcd/etcdServer';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';
import { editorShows, saidOnce } from './support/parts';
import { pods } from './support/pods';

const password = 'pa55-of-the-reader';
/** A value of the Secret, as it is stored and shown. */
const stored = Buffer.from('opensesame').toString('base64');
const secret = JSON.stringify({
  kind: 'Secret',
  apiVersion: 'v1',
  metadata: { name: 'login', namespace: 'web' },
  data: { password: stored },
});

describe.skipIf(etcdMissing('3.7'))('on an etcd with authentication', () => {
  let etcd: RunningEtcd | undefined;
  afterAll(async () => {
    await etcd?.stop();
  });
  const prepare = async () => {
    const users = [{ name: 'reader', password, readPrefix: '/registry/' }];
    etcd = await startEtcd('3.7', { auth: { rootPassword: 'root-pass', users } });
    await etcd.writer.bulkLoad(pods(20));
    await etcd.writer.put('/registry/secrets/web/login', secret);
    const connections = [{ name: 'guarded', endpoints: [etcd.endpoint], user: 'reader' }];
    return {
      settings: { 'etcdList.connections': connections, 'etcdList.trace.server': 'verbose' },
    };
  };

  describeVSCode([newestVSCode], { name: 'a password', newWindow: false, prepare }, (workbench) => {
    it('asks for the password, asks again when it is refused, and lists with it', async () => {
      const code = workbench();
      const panel = await ListPanel.open(code);
      // The page takes the focus as soon as the prompt has it, as one that VS Code has just shown.
      await code.page.evaluate(() => {
        const observer = new MutationObserver(() => {
          if (!document.querySelector('input[type=password]:focus')) return;
          observer.disconnect();
          document.querySelector<HTMLElement>('iframe.webview')?.focus();
          document.body.dataset['thief'] = document.activeElement?.tagName;
        });
        observer.observe(document.body, { attributes: true, subtree: true });
      });
      await panel.button('Connect to guarded').click();
      await code.page.locator('body[data-thief=IFRAME] input[type=password]:focus').waitFor();
      await code.quickInput.getByText(/Password of etcd user "reader"/).waitFor();
      expect(await code.quickBox.getAttribute('type')).toBe('password');
      await code.answer('wrong');
      await code.quickInput.getByText(/That user or password was refused/).waitFor();
      await code.answer(password);
      await panel.connectedTo('guarded');
      await panel.run({ limit: '5' });
      expect(await panel.footer.innerText()).toMatch(/^5 of 20 rows/);
    });

    it('offers to save the password, and does not ask again on reconnect', async () => {
      const code = workbench();
      const panel = await ListPanel.find(code);
      const question = await code.notification(/Save the password for "guarded"/);
      await question.getByRole('button', { name: 'Save' }).click();
      await panel.menu(/^Connection/, 'Disconnect');
      await code.statusBarItem(/^etcd LIST: choose a cluster$/).waitFor();
      await panel.connect('guarded');
      expect(await code.quickInput.isVisible()).toBe(false);
    });

    it('masks the values of a Secret until the user reveals them', async () => {
      const code = workbench();
      const panel = await ListPanel.find(code);
      await panel.run({ resource: 'secrets' });
      await panel.row('login').getByRole('gridcell').nth(1).click();
      const masked = await editorShows(code, 'kind: Secret');
      expect(masked).toContain('# Values of this Secret are masked.');
      expect(masked).not.toContain(stored);
      await code.screenshot('secret masked');
      const offer = await saidOnce(code, 'Values of web/login are masked.');
      await offer.getByRole('button', { name: 'Reveal values' }).click();
      await editorShows(code, stored);
      await code.screenshot('secret revealed');
    });

    it('keeps the password out of settings, logs and traces', () => {
      const text = workbench().server.writtenText();
      // Proves that the trace has the request that carried the password.
      expect(text).toContain('etcdList/connect');
      expect(text).not.toContain(password);
    });
  });
});
