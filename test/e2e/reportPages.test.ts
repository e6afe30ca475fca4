/** What all report pages share with editors, and the walkthrough that leads to them. */
import { expect, it } from 'vitest';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { openWalkthrough, pictures, pressInStep, stepsDone } from './support/explorer';
import { ListPanel } from './support/panel';
import { until } from './support/waiting';

const settings = { 'etcdList.demoPods': 2000 };
const notConnected = /^etcd LIST: choose a cluster$/;

describeVSCode([newestVSCode], { name: 'report pages', settings }, (workbench) => {
  it('finds text with Ctrl+F, and comes back after a reload without connecting', async () => {
    const code = workbench();
    const title = 'Overview: Demo cluster';
    await code.palette('etcd LIST: Show overview', /^Demo cluster/);
    const time = await (await code.panelFrame(title)).getByText(/^Read at /).innerText();
    await code.reload();
    const page = await code.panelFrame(title);
    await page.getByText(`Old figures: ${time.replace('Read', 'read')}`).waitFor();
    await page
      .getByText(/configmaps/)
      .first()
      .waitFor();
    await code.statusBarItem(notConnected).waitFor();

    await page.getByRole('heading', { level: 1 }).click();
    await code.page.keyboard.press('Control+F');
    await code.page.locator('.simple-find-part.visible input:focus').waitFor();
    await code.page.keyboard.type('configmaps');
    await page.waitForFunction(() => /^configmaps$/i.test(String(getSelection())));
    await code.screenshot('restored and searched');
    await code.page.keyboard.press('Escape');

    await page.locator('#refresh').click();
    await page.getByText(/^Read at /).waitFor();
    await code.statusBarItem(/^etcd demo/).waitFor();
  });

  async function showsPicture(step: string, words: string): Promise<void> {
    const code = workbench();
    await code.page.locator('.getting-started-step .step-title', { hasText: step }).click();
    await until(`the picture of “${step}”`, async () => {
      const texts = code.page
        .frames()
        .map((frame) => frame.locator('svg text', { hasText: words }));
      return (await Promise.all(texts.map((text) => text.isVisible()))).includes(true);
    });
    await pictures(code, step);
  }

  it('has a picture for each step of the walkthroughs, and ticks off the steps that are done', async () => {
    const code = workbench();
    await code.palette('View: Close All Editors');
    // VS Code hides the pictures of a walkthrough in an editor of up to 950 pixels.
    if (await code.page.locator('.part.sidebar').isVisible()) {
      await code.palette('View: Close Primary Side Bar');
    }
    await openWalkthrough(code);
    await showsPicture('List the nginx Pods', '12,700 keys');
    await showsPicture('Connect to your own cluster', 'See what a selector costs');
    await showsPicture('Read a continue token', 'feed-proxy');
    await showsPicture('Check your selectors', 'Did you mean checkout?');
    await showsPicture('Stream a list with RangeStream', 'many chunks');
    await openWalkthrough(code, 'Diagnose a cluster');
    await showsPicture('Read the cost', 'Pods to scan');
    await showsPicture('See the overview of a cluster', 'API server load');
    await showsPicture('Explain an error', 'etcd is full');
    await showsPicture('Find the culprit in an audit log', 'Latency');
    await code.page.getByRole('button', { name: 'Try the sample log' }).click();
    await (await code.panelFrame(/demo sample/)).getByText(/^Read at /).waitFor();
    await pressInStep(code, 'See the overview of a cluster', 'Show overview');
    await (await code.panelFrame('Overview: Demo cluster')).getByText(/^Read at /).waitFor();
    // The pages have opened beside the walkthrough.
    expect(await code.page.locator('.getting-started-step').first().isVisible()).toBe(true);
    await pictures(code, 'overview beside the walkthrough');
    // Earlier suites have ticked off other steps.
    await expect
      .poll(() => stepsDone(code))
      .toEqual(
        expect.arrayContaining([
          'See the overview of a cluster',
          'Find the culprit in an audit log',
        ]),
      );
  });

  it('shows a token, a stream and a query file from the walkthrough', async () => {
    const code = workbench();
    await code.palette('View: Close All Editors');
    await openWalkthrough(code);
    await pressInStep(code, 'Read a continue token', 'Inspect an example');
    const panel = await ListPanel.find(code);
    await panel.frame.getByText('messaging-dev/feed-proxy').first().waitFor();
    await pressInStep(
      code,
      'Stream a list with RangeStream',
      'List the nginx Pods without a limit',
    );
    await panel.totalsSay(/ Pods from .* 1 stream .* Read as stream/);
    await pictures(code, 'stream from the walkthrough');
    await pressInStep(code, 'Check your selectors', 'Open a manifest with a typo');
    await code.page.locator('.view-line', { hasText: 'chekout' }).first().waitFor();
    await until('three more steps ticked off', async () => {
      expect(await stepsDone(code)).toEqual(
        expect.arrayContaining([
          'Read a continue token',
          'Stream a list with RangeStream',
          'Check your selectors',
        ]),
      );
      return true;
    });
    await code.palette('View: Revert and Close Editor');
  });
});
