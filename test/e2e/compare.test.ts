/** The pages of Compare ways to read and Diagnose connection. */
import { afterAll, expect, it } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { accessibilityFaults } from './support/axe';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { pictures } from './support/explorer';
import { connectByPalette } from './support/parts';

const files = { 'ways.etcdlist': 'list pods -l app=nginx --limit=10\n' };
const title = 'Compare: pods -l app=nginx limit 10';

let old: DemoEtcd | undefined;
afterAll(() => old?.stop());

async function prepare() {
  old = await startDemoEtcd({ rangeStream: false });
  const connections = [
    { name: 'old', endpoints: [old.endpoint] },
    { name: 'wrong', endpoints: [`https://${old.endpoint}`], user: 'reader' },
  ];
  return { files, settings: { 'etcdList.demoPods': 2000, 'etcdList.connections': connections } };
}

const options = { name: 'report pages', prepare, newWindow: false } as const;
describeVSCode([newestVSCode], options, (workbench) => {
  it('shows the estimated reads and asks first, then shows a verdict and bars', async () => {
    const code = workbench();
    await connectByPalette(code, /Connect to demo cluster/);
    await code.statusBarItem(/^etcd demo · RangeStream ✓$/).waitFor();
    await code.openFile('ways.etcdlist');
    await code.palette('etcd LIST: Compare ways to read');
    const page = await code.panelFrame(title);
    await page
      .getByText(/^The comparison reads the first page of this list 4 times from demo, about /)
      .waitFor();
    await page.getByRole('row', { name: /^Stream ~1 .* [kM]B$/ }).waitFor();
    await pictures(code, 'question');
    await page.getByRole('button', { name: 'Read and compare' }).press('Enter');
    await page
      .getByText(/^All 4 ways returned the same first page of 10 objects on demo, /)
      .waitFor();
    expect(await page.getByRole('table', { name: 'Requests' }).locator('.fill').count()).toBe(4);
    expect(await accessibilityFaults(page)).toEqual([]);
    await pictures(code, 'compared');
  });

  it('estimates no stream on an etcd without RangeStream, and closes on Cancel', async () => {
    const code = workbench();
    await connectByPalette(code, /old/);
    await code.statusBarItem(/^etcd old/).waitFor();
    const page = await code.panelFrame(title);
    await page.getByRole('button', { name: 'Compare again…' }).click();
    await page
      .getByText(/^The comparison reads the first page of this list 3 times from old, /)
      .waitFor();
    await page.getByRole('row', { name: 'Stream This etcd has no RangeStream' }).waitFor();
    await page.getByRole('button', { name: 'Cancel' }).click();
    await code.page.getByRole('tab', { name: title }).waitFor({ state: 'hidden' });
  });

  it('asks for the password of a diagnosis, then shows the failed step and its fix', async () => {
    const code = workbench();
    await code.palette('etcd LIST: Diagnose connection', /^wrong/);
    const page = await code.panelFrame('Diagnosis: wrong');
    await page.getByText('Checking the connection…').waitFor();
    await code.quickInput.locator('input[type=password]:focus').waitFor();
    await code.answer('secret');
    await page.getByText(/^wrong fails the TLS check: /).waitFor();
    await page.getByText('To fix it:').waitFor();
    expect(await accessibilityFaults(page)).toEqual([]);
    await pictures(code, 'diagnosis');
    await code.openFile('ways.etcdlist');
    await code.palette('etcd LIST: Diagnose connection', /^wrong/);
    await page.getByText('Checking the connection…').waitFor();
    await code.quickInput.locator('input[type=password]:focus').waitFor();
    await code.page.keyboard.press('Escape');
    await page.getByText('Not connected: password missing.').waitFor();
    expect(code.panelErrors).toEqual([]);
  });
});
