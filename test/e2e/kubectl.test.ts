/** Real kubectl on the demo cluster. The screenshot "kubectl" is the one in docs/images. */
import { existsSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { requireOrSkip } from '#test/requireOrSkip';
import { findKubernetes } from '../cluster/programs.mjs';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { pictures, treeRow } from './support/explorer';
import { ListPanel } from './support/panel';
import { until } from './support/waiting';
import type { Workbench } from './support/workbench';

const KUBECTL = 'kubectl --context etcd-list';
const SECRET_VALUES = `${KUBECTL} get secrets -A -o yaml | grep -m1 ' data:'`;

async function run(code: Workbench, command: string, output: RegExp): Promise<string> {
  await code.page.locator('.terminal-wrapper.active:focus-within').waitFor();
  await code.page.keyboard.type(`${command}\n`);
  await expect.poll(() => code.terminalText()).toMatch(output);
  return output.exec(await code.terminalText())![0];
}

/** Returns the path of its kubeconfig. */
async function openTerminal(code: Workbench, secrets: RegExp): Promise<string> {
  await code.palette('etcd LIST: Open kubectl terminal', secrets);
  await expect
    .poll(() => code.terminalText())
    .toMatch(/etcd-list reads demo[^]*under Client lists[^]*[$#]$/m);
  await code.screenshot('greeting');
  return run(
    code,
    `PATH='${findKubernetes()}':$PATH; PS1='$ '; clear; echo $KUBECONFIG`,
    /^\/\S+kubeconfig$/m,
  );
}

describe.skipIf(requireOrSkip('kubectl', findKubernetes(), 'see test/README.md'))('kubectl', () => {
  describeVSCode([newestVSCode], { name: 'kubectl' }, (workbench) => {
    it("shows the chart of kubectl's list, with the keyboard alone", async () => {
      const code = workbench();
      const panel = await ListPanel.open(code);
      await panel.connect('Demo cluster');
      const file = await openTerminal(code, /Hide Secrets/);
      // The requests need room between the chart and the terminal.
      const size = code.page.viewportSize()!;
      onTestFinished(() => code.page.setViewportSize(size));
      await code.page.setViewportSize({ ...size, height: 920 });
      await run(code, SECRET_VALUES, /Forbidden/);
      await code.screenshot('refused');
      await run(code, `${KUBECTL} get deploy -n checkout-prod | head -1; echo ended`, /^ended/m);
      await run(code, 'clear', /^\$\s*$/);
      await run(code, `${KUBECTL} get pods -A -l app=nginx --chunk-size=100 | head -7`, /Running/);
      await code.palette('LIST Explorer: Focus on Client lists View');
      await treeRow(code, /pods -l app=nginx/)
        .filter({ hasText: '→' })
        .waitFor();
      await code.page.locator('.part.sidebar [role=tree]:focus').waitFor();
      await code.page.keyboard.press('Home');
      await code.page.keyboard.press('Enter');
      await panel.frame.getByText(/^Sent by kubectl at/).waitFor();
      await panel.footerSays(/from kubectl \(demo\)/);
      await panel.frame.getByRole('region', { name: 'Page sizes' }).waitFor();
      await code.page.getByText('Your last lists appear here').waitFor();
      await code.screenshot('kubectl');
      await pictures(code, 'kubectl');
      await code.palette('Terminal: Focus Terminal');
      for (const namespace of ['a', 'b']) {
        await run(code, `${KUBECTL} get cm -n ${namespace}`, new RegExp(`found in ${namespace} `));
      }
      await treeRow(code, /2 × configmaps -n \*/).waitFor();
      expect(existsSync(file)).toBe(true);
      await code.palette('Terminal: Kill All Terminals');
      await until('the kubeconfig to be removed', () => !existsSync(file));
    });

    it('shows Secrets when asked, and ends the terminal with the connection', async () => {
      const code = workbench();
      const file = await openTerminal(code, /Show Secrets/);
      await run(code, SECRET_VALUES, /^\s*data:$/m);
      await code.disconnect();
      await code.notification(/"kubectl on demo" has ended. The connection was closed/);
      await code.page.locator('.terminal-wrapper.active').waitFor({ state: 'hidden' });
      expect(existsSync(file)).toBe(false);
    });
  });
});
