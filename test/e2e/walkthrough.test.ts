/** The walkthroughs stay in view while their buttons show the panel. */
import { describe, expect, it } from 'vitest';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { openWalkthrough, pressInStep } from './support/explorer';
import { ListPanel } from './support/panel';

const [FIRST, SECOND] = ['Get started', 'Diagnose a cluster'] as const;
const options = { name: 'walkthrough buttons', settings: { 'etcdList.demoPods': 200 } };

describeVSCode([newestVSCode], options, (workbench) => {
  async function start(walkthrough: typeof FIRST | typeof SECOND, hasPanel: boolean) {
    const code = workbench();
    await code.palette('View: Close All Editors');
    if (hasPanel) await ListPanel.open(code);
    await openWalkthrough(code, walkthrough);
  }

  async function expectBothInView(text: RegExp): Promise<void> {
    const { page } = workbench();
    const panel = await ListPanel.find(workbench());
    await panel.frame.getByText(text).filter({ visible: true }).first().waitFor();
    const shownTabs = page.locator('.editor-group-container .tab.active');
    await expect
      .poll(() => shownTabs.allInnerTexts())
      .toEqual([expect.stringMatching(/Walkthrough|Welcome/), expect.stringMatching(/^etcd LIST/)]);
  }

  describe('with the panel behind the walkthrough', () => {
    it.each([
      [FIRST, 'List the nginx Pods', 'List pods -l app=nginx', /^\d+ Pods?$/],
      [FIRST, 'Connect to your own cluster', 'List resources', /^Results$/],
      [FIRST, 'Read a continue token', 'Inspect an example', /messaging-dev\/feed-proxy/],
      [FIRST, 'Stream a list', 'List the nginx Pods without a limit', /1 stream/],
      [SECOND, 'Read the cost', 'Explain the list', /^The counts below are an example/],
      [SECOND, 'Explain an error', 'Try an example', /etcd is full/],
    ] as const)('shows both after %s, %s, %s', async (walkthrough, step, button, text) => {
      await start(walkthrough, true);
      await pressInStep(workbench(), step, button);
      await expectBothInView(text);
    });
  });

  it('opens a closed panel beside the walkthrough', async () => {
    await start(FIRST, false);
    await pressInStep(workbench(), 'Connect to your own cluster', 'List resources');
    await expectBothInView(/^Results$/);
  });

  it('keeps asking for a paste while the panel opens', async () => {
    const code = workbench();
    await start(SECOND, false);
    await pressInStep(code, 'Explain an error', 'Paste your own');
    await code.quickInput.getByText('Paste an error').waitFor();
    await ListPanel.find(code);
    await code.answer('etcdserver: mvcc: database space exceeded');
    await expectBothInView(/etcd is full/);
  });
});
