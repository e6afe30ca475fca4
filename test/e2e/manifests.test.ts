/** Selectors in manifests, in VS Code. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';
import { connectByPalette } from './support/parts';
import { retry } from './support/waiting';
import type { Workbench } from './support/workbench';

const deployment = (selector: readonly string[]): string =>
  [
    'apiVersion: apps/v1',
    'kind: Deployment',
    'metadata:',
    '  name: web',
    'spec:',
    '  selector:',
    ...selector.map((line) => `    ${line}`),
    '  template:',
    '    metadata:',
    '      labels:',
    '        app: nginx',
    '    spec:',
    '      containers:',
    '        - name: web',
    '',
  ].join('\n');

const definition = (field: string): string => `kind: CustomResourceDefinition
spec:
  group: example.com
  names: { plural: gadgets }
  versions: [{ selectableFields: [{ jsonPath: ${field} }] }]
`;

const SHOP = `apiVersion: apps/v1
kind: Deployment
metadata: { name: shop }
spec:
  selector:
    matchLabels: { component: shop, shard: '1' }
  template:
    metadata:
      labels: { component: shop, shard: '1', helm.sh/chart: shop-1.2.0 }
    spec:
      containers: [{ name: shop }]
`;

const BUDGET =
  'apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: { name: shop }\nspec:\n  selector:\n    ';

/** No line ends with the start of an earlier word, which the editor could offer after Escape. */
const TYPED = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: till-web
spec:
  selector:
    matchLabels:
      app: till
  template:
    metadata:
      labels:
        app: till
---
apiVersion: v1
kind: Service
spec:
  selector:
    app: till
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
spec:
  podSelector:
    matchLabels:
      app: till
  ingress:
  - from:
    - podSelector:
        matchLabels:
          component: shop
`;

const files = {
  'enter-on.yaml': '',
  'enter-off.yaml': '',
  'shop.yaml': SHOP,
  'budget.yaml': `${BUDGET}match\n`,
  'play.yaml': 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: play\n  labels: { round: 12345 }\n',
  'crd.yaml': definition('.spec.color'),
  'job.yaml': 'script: kubectl get gadgets --field-selector spec.online=true\n',
  'service.yaml': 'apiVersion: v1\nkind: Service\nspec:\n  selector:\n    app: cart\n',
  'pod.yaml': 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: cart-1\n  labels: { app: cart }\n',
  'typo.yaml':
    'apiVersion: v1\nkind: Service\nmetadata: { name: shop }\nspec:\n  selector:\n    component: shpo\n',
  'typos.etcdlist':
    'kubectl get pods -A -l component=shpo\n\n###\nkubectl get pods -A -l app=ngnix,tier=backend\n\n###\nkubectl get pods -A -l app=\n',
  'good.yaml': deployment(['matchLabels:', '  app: nginx']),
  'value.yaml': deployment(['matchLabels:', '  app: "nginx!"']),
  'half.yaml': deployment(['matchLabels:', '  app']),
};

/** Presses the keys on a word until a menu or list shows the row, and returns all rows. */
async function rowsAt(code: Workbench, word: string, keys: string, row: RegExp): Promise<string[]> {
  const rows = code.page.locator(':is(.action-widget, .suggest-widget) .monaco-list-row:visible');
  await retry(`${String(row)} on ${word}`, async (brief) => {
    await code.page.keyboard.press('Escape');
    await code.page
      .locator('.view-line', { hasText: new RegExp(word) })
      .first()
      .click(brief);
    await code.page.keyboard.press('End');
    for (const key of keys.split(' ')) await code.page.keyboard.press(key);
    await rows.filter({ hasText: row }).first().waitFor(brief);
    return true;
  });
  return await rows.allInnerTexts();
}

/** Sets it for all languages. The line numbers change with it, and show when it has arrived. */
async function setEnter(code: Workbench, setting: string): Promise<void> {
  code.server.changeSettings({
    'editor.acceptSuggestionOnEnter': setting,
    'editor.lineNumbers': setting,
  });
  const number = code.page.locator('.editor-instance .line-numbers', { hasText: '1' }).first();
  await number.waitFor({ state: setting === 'on' ? 'visible' : 'hidden' });
}

async function inBothThemes(code: Workbench, name: string, show: () => Promise<unknown>) {
  if (process.env['PICTURES'] !== '1') return;
  for (const theme of ['dark', 'light'] as const) {
    await code.theme(theme);
    await show();
    await code.screenshot(`${name} ${theme}`);
  }
}

const settings = {
  'files.associations': { 'play.yaml': 'dockercompose' },
  'etcdList.demoPods': 2000,
  '[yaml]': { 'editor.autoIndent': 'none' },
};

describeVSCode(
  [newestVSCode],
  { name: 'manifests', files, settings, newWindow: false },
  (workbench) => {
    it('underlines an invalid label and quotes the Kubernetes error', async () => {
      const code = workbench();
      await code.openFile('value.yaml');
      await code.page.locator('.squiggly-error').first().waitFor();
      const hover = await code.hoverOver('nginx!', /a valid label must be an empty string/);
      expect(await hover.innerText()).toContain('etcd LIST');
      await code.screenshot('value');
    });

    it('opens the text of a rule rendered, and follows its link', async () => {
      const code = workbench();
      await code.openFile('value.yaml');
      const hover = await code.hoverOver('nginx!', /label-value/);
      await hover.locator('a', { hasText: 'label-value' }).click();
      const rule = await code.panelFrame();
      await rule.locator('pre', { hasText: 'apiVersion: v1' }).waitFor();
      await rule.getByRole('link', { name: 'turn one off' }).click();
      await retry('only the linked section', async () => {
        const headings = code.page.frames().map((frame) => frame.locator('h2').allInnerTexts());
        return (await Promise.all(headings)).some((each) => each.join() === 'Silence a check');
      });
      await code.palette('View: Close All Editors');
    });

    it('fixes a YAML file that has another language, and removes the mark before a save', async () => {
      const code = workbench();
      await code.openFile('play.yaml');
      const error = code.page.locator('.squiggly-error').first();
      await error.waitFor();
      await rowsAt(code, '12345', 'ArrowLeft ArrowLeft ArrowLeft Control+.', /quote/i);
      await code.page.keyboard.press('Enter');
      await error.waitFor({ state: 'detached' });
      await code.page.keyboard.press('Control+S');
    });

    it('picks up a changed CRD in a file that is not open', async () => {
      const code = workbench();
      await code.openFile('job.yaml');
      await code.page.locator('.view-line', { hasText: 'gadgets' }).waitFor();
      const error = code.page.locator('.squiggly-error').first();
      await error.waitFor();
      writeFileSync(join(code.folder.path, 'crd.yaml'), definition('.spec.online'));
      await error.waitFor({ state: 'detached' });
    });

    it('goes from a selector to the Pod that it selects in another file', async () => {
      const code = workbench();
      await code.openFile('service.yaml');
      await retry('the Pod in the editor', async (brief) => {
        const pod = code.page.locator('.view-line', { hasText: 'cart-1' });
        if (await pod.isVisible()) return true;
        await code.page.locator('.view-line', { hasText: /^\s*app:\scart$/ }).click(brief);
        await code.page.keyboard.press('F12');
        await pod.waitFor(brief);
        return true;
      });
    });

    it('fills an empty selector with the labels of a workload, without a connection', async () => {
      const code = workbench();
      await code.openFile('budget.yaml');
      await code.page.locator('.view-line', { hasText: /^\s*match$/ }).click();
      await code.page.keyboard.press('End');
      const first = code.page.locator('.suggest-widget .monaco-list-row').first();
      await retry('the Deployment as the first suggestion', async (brief) => {
        await code.page.keyboard.press('Escape');
        await code.page.keyboard.press('Control+Space');
        await first.filter({ hasText: 'Deployment shop, shop.yaml' }).waitFor(brief);
        return true;
      });
      await code.screenshot('workspace completion');
      await code.page.keyboard.press('Tab');
      await code.page.locator('.view-line', { hasText: /^\s*shard:/ }).waitFor();
      await code.page.keyboard.press('Control+S');
      await expect
        .poll(() => readFileSync(join(code.folder.path, 'budget.yaml'), 'utf8'))
        .toBe(`${BUDGET}matchLabels:\n      component: shop\n      shard: '1'\n`);
    });

    it.each(['off', 'on'])('keeps every typed key if accepting by Enter is %s', async (setting) => {
      const code = workbench();
      const { keyboard } = code.page;
      const name = `enter-${setting}.yaml`;
      const saved = () => readFileSync(join(code.folder.path, name), 'utf8');
      await code.openFile(name);
      await setEnter(code, setting);
      await code.page.locator('.editor-instance .view-lines').click();
      for (const line of TYPED.trimEnd().split('\n')) {
        await keyboard.type(line, { delay: 30 });
        // Outside of labels, the list has only the editor's own words.
        const isOurs = /^ +(?:app|component): /.test(line);
        if (setting === 'on' && !isOurs && !line.endsWith(':')) {
          // On a busy machine, the list may open only after the first Escape.
          await retry('the list to close', async (brief) => {
            await keyboard.press('Escape');
            await code.page.locator('.suggest-widget').waitFor({ state: 'hidden', ...brief });
            return true;
          });
        }
        if (setting === 'on' && isOurs) {
          // Saving waits for the extension, which has then seen the letters, also on a busy machine.
          await keyboard.press('Control+S');
          await expect.poll(() => saved().trimEnd().split('\n').at(-1)).toBe(line);
        }
        await keyboard.press('Enter');
      }
      await code.page.keyboard.press('Control+S');
      await expect.poll(saved).toBe(TYPED);
      await code.page.keyboard.press('Control+A');
      await code.page.keyboard.press('Delete');
      await code.page.keyboard.press('Control+S');
      await expect.poll(saved).toBe('');
    });

    it("marks and completes a query file and the panel's selector, without a connection", async () => {
      const code = workbench();
      await code.openFile('typos.etcdlist');
      await code.page.locator('.squiggly-warning').first().waitFor();
      const hover = () => code.hoverOver('shpo', /matches component=shpo\. Did you mean shop\?/);
      await hover();
      await inBothThemes(code, 'query typo offline', hover);
      const offer = () => rowsAt(code, 'app=$', 'Control+Space', /cart.*Pod cart-1, pod\.yaml/);
      await offer();
      await inBothThemes(code, 'query completion offline', offer);
      await code.page.keyboard.press('Escape');
      const panel = await ListPanel.open(code);
      await panel.ask({ resource: 'pods', labels: 'component=shpo' });
      await panel.frame
        .getByText(/Did you mean shop\?/)
        .first()
        .waitFor();
      await inBothThemes(code, 'panel typo offline', () => Promise.resolve());
      const labels = panel.frame.getByRole('combobox', { name: 'labels' });
      const list = async (): Promise<void> => {
        await labels.fill('');
        await labels.fill('component=');
        await panel.frame.getByRole('option', { name: /^shop Deployment shop/ }).waitFor();
      };
      await list();
      await inBothThemes(code, 'panel completion offline', list);
      await labels.fill('');
      await code.palette('View: Close All Editors');
    });

    it('completes stored labels, and shows the match count above a selector', async () => {
      const code = workbench();
      await connectByPalette(code, /Connect to demo cluster/);
      await code.statusBarItem(/etcd demo/).waitFor();
      await code.openFile('half.yaml');
      await code.page.locator('.view-line', { hasText: /^\s*app$/ }).click();
      await code.page.keyboard.press('End');
      const suggestions = code.page.locator('.suggest-widget .monaco-list-row');
      await retry('a stored label among the suggestions', async (brief) => {
        await code.page.keyboard.press('Escape');
        await code.page.keyboard.press('Control+Space');
        await suggestions.filter({ hasText: 'app.kubernetes.io/name' }).first().waitFor(brief);
        return true;
      });
      await code.screenshot('completion');
      await code.page.keyboard.press('Escape');
      await code.openFile('good.yaml');
      const lens = code.page.locator('.codelens-decoration', { hasText: /Pods in / });
      await lens.first().waitFor();
      await lens
        .first()
        .getByTitle(/^Counted at /)
        .waitFor();
      const hover = await code.hoverOver('matchLabels', /Selects .*Pods/);
      expect(await hover.innerText()).toMatch(/label app is nginx/);
      await code.screenshot('lens and hover');
      await code.page.keyboard.press('Escape');
      await lens.first().getByRole('button').click();
      const panel = await ListPanel.find(code);
      await panel.totalsSay(/ Pods? from /);
      expect(await panel.askedText()).toContain('pods -l app=nginx');
    });

    it('offers the fix on a typo, and one way to ignore it', async () => {
      const code = workbench();
      await code.palette('View: Close All Editors');
      await code.openFile('typo.yaml');
      await code.page
        .locator('.codelens-decoration', { hasText: /Pods in / })
        .first()
        .waitFor();
      const inService = () => rowsAt(code, 'shpo', 'ArrowLeft Control+.', /Did you mean shop/);
      expect((await inService()).filter((row) => row.includes('Ignore'))).toHaveLength(1);
      await inBothThemes(code, 'service typo', inService);
      await code.page.keyboard.press('Escape');
      await code.openFile('typos.etcdlist');
      const hover = () => code.hoverOver('ngnix', /app=ngnix\. Did you mean nginx\?/);
      await hover();
      await inBothThemes(code, 'query typo', hover);
      const offer = () => rowsAt(code, 'app=$', 'Control+Space', /catalog-worker.*Pods/);
      await offer();
      await inBothThemes(code, 'query completion', offer);
      await code.page.keyboard.press('Escape');
    });
  },
);
