/** The view in the activity bar: welcome, demo cluster, resources with counts and sizes, recent runs. */
import { expect, it } from 'vitest';
import type { Locator } from 'playwright-core';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import {
  expand,
  openWalkthrough,
  pictures,
  pressInStep,
  stepsDone,
  treeRow,
} from './support/explorer';
import { ListPanel } from './support/panel';
import { until } from './support/waiting';
import type { Workbench } from './support/workbench';

const files = {
  'incident.etcdlist': '# @name first\nlist pods -l app=nginx --limit=3\n\n###\nlist (\n',
};

const view = (code: Workbench, name: string): Locator =>
  code.page.locator('.pane', { has: code.page.locator(`.pane-header[aria-label^="${name}"]`) });

describeVSCode([newestVSCode], { name: 'explorer', files, newWindow: false }, (workbench) => {
  const row = (text: RegExp): Locator => treeRow(workbench(), text);

  it('shows the welcome view without a connection, and lists the demo Pods with one click', async () => {
    const code = workbench();
    // VS Code tracks walkthrough steps only after the walkthrough has been opened.
    await openWalkthrough(code);
    await code.palette('View: Show LIST Explorer');
    const welcome = view(code, 'Connections').locator('.welcome-view-content');
    await welcome.getByRole('button', { name: 'New etcd connection' }).waitFor();
    await pictures(code, 'welcome view');
    await code.page.evaluate(() => {
      const toasts: string[] = [];
      Object.assign(globalThis, { toasts });
      new MutationObserver(() => {
        const text = document.querySelector('.notification-toast')?.textContent;
        if (text && !toasts.includes(text)) toasts.push(text);
      }).observe(document.body, { childList: true, subtree: true });
    });
    await welcome.getByRole('button', { name: 'Try the demo cluster' }).click();
    const panel = await ListPanel.find(code);
    await panel.footerSays(/^100 rows · more may follow/);
    // Recent still has the runs of earlier suites.
    await row(/^pods -l app=nginx · limit 100\s.*100 rows from 12,700 keys/s).waitFor();
    // The demo loads no server, so its 40 MB need no question.
    await panel.follow('Fetch all pages');
    expect(await code.page.evaluate('toasts')).toEqual([]);
  });

  it('shows what the demo cluster stores', async () => {
    const code = workbench();
    await expand(code, /^Demo cluster/);
    await row(/^pods 20,000 · ~[\d.]+ MB/).waitFor();
    await expand(code, /^pods 20,000/);
    await row(/^[a-z]+-(?:dev|prod)/).waitFor();
    await code.palette('Notifications: Clear All Notifications');
    await pictures(code, 'explorer');
  });

  it('lists a resource of the tree in the panel', async () => {
    const code = workbench();
    const panel = await ListPanel.find(code);
    await panel.untilEnded(async () => {
      await row(/^pods 20,000/).hover();
      await row(/^pods 20,000/)
        .getByRole('button', { name: 'List' })
        .click();
    });
    expect(await panel.askedText()).toContain('pods limit 100');
  });

  it('shows the queries of the workspace, and runs them', async () => {
    const code = workbench();
    await code.palette('LIST Explorer: Focus on Queries View');
    await expand(code, /incident\.etcdlist/);
    const panel = await ListPanel.find(code);
    await panel.untilEnded(async () => {
      await row(/^first/).hover();
      await row(/^first/)
        .getByRole('button', { name: 'Run query' })
        .click();
    });
    expect(await panel.askedText()).toContain('pods -l app=nginx limit 3');
  });

  it('checks off the steps of the walkthrough as they are done', async () => {
    const code = workbench();
    await openWalkthrough(code);
    const steps = code.page.locator('.getting-started-step');
    expect(await steps.count()).toBe(5);
    await until('the first step ticked off', async () =>
      (await stepsDone(code)).includes('List the nginx Pods'),
    );
    await pictures(code, 'walkthrough');
    await openWalkthrough(code, 'Diagnose a cluster');
    expect(await steps.count()).toBe(4);
    await pressInStep(code, 'Read the cost', 'Explain the list');
    const panel = await ListPanel.find(code);
    await panel.frame
      .getByRole('tabpanel', { name: 'Explain' })
      .getByText('0 or 12,700 keys')
      .first()
      .waitFor();
    await panel.frame.getByText(/^The counts below are an example/).waitFor();
    expect(await steps.first().isVisible()).toBe(true);
    await until('its step ticked off', async () =>
      (await stepsDone(code)).includes('Read the cost'),
    );
  });
});
