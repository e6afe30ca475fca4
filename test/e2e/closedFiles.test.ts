/** A changed label shows the selectors that it breaks in files that are closed. */
import { expect, it } from 'vitest';
import { describeVSCode, newestVSCode } from './support/describeVSCode';

const DEPLOYMENT = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: checkout
spec:
  selector:
    matchLabels:
      app: checkout
  template:
    metadata:
      labels:
        app: checkout
        tier: backend
    spec:
      containers:
        - name: checkout
`;

const LABELS = '{ app: checkout, tier: backend }';

const object = (apiVersion: string, kind: string, spec: string): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata:\n  name: checkout\nspec:\n  ${spec}\n`;

const ofKiln = (text: string): string => text.replaceAll('checkout', 'kiln');

/** The target of the patch has one letter too many, so the patch changes nothing yet. */
const OVERLAY = `resources: [../base]
patches:
  - path: tier.yaml
    target:
      kind: Deployment
      name: kilns
`;

const files = {
  'kiln/base/kustomization.yml': 'resources: [kiln.yaml, kiln-service.yaml]\n',
  'kiln/base/kiln.yaml': ofKiln(DEPLOYMENT),
  'kiln/base/kiln-service.yaml': ofKiln(object('v1', 'Service', `selector: ${LABELS}`)),
  'kiln/live/kustomization.yaml': OVERLAY,
  'kiln/live/tier.yaml':
    '- op: replace\n  path: /spec/template/metadata/labels/tier\n  value: live\n',
  'checkout.yaml': DEPLOYMENT,
  'checkout-service.yaml': object('v1', 'Service', `selector: ${LABELS}`),
  'checkout-budget.yaml': object(
    'policy/v1',
    'PodDisruptionBudget',
    `selector: { matchLabels: ${LABELS} }`,
  ),
  'checkout-policy.yaml': object(
    'networking.k8s.io/v1',
    'NetworkPolicy',
    `podSelector: { matchLabels: ${LABELS} }`,
  ),
};
const settings = { 'files.autoSave': 'off' };

describeVSCode(
  [newestVSCode],
  { name: 'closed files', files, settings, newWindow: false },
  (workbench) => {
    it('lists the selectors of a label, and their problems while the label is changed', async () => {
      const code = workbench();
      const { page } = code;
      const goToLabel = async (): Promise<void> => {
        await page
          .locator('.view-line', { hasText: /tier:\sbackend/ })
          .first()
          .click();
        await page.keyboard.press('End');
      };
      const problems = page.locator('.markers-panel .monaco-list-row', {
        hasText: /selects no Pod/,
      });
      const listed = async (): Promise<string[]> =>
        (await problems.allInnerTexts()).map((text) => /This (\w+)/.exec(text)?.[1] ?? text).sort();

      await code.openFile('checkout.yaml');
      await code.hoverOver('backend', /Selected with this label by .*Service checkout/);
      await code.screenshot('hover');
      await code.palette('Problems: Focus on Problems View');
      await goToLabel();
      await page.keyboard.insertText('s');
      await expect.poll(listed).toEqual(['NetworkPolicy', 'PodDisruptionBudget', 'Service']);
      expect(await page.locator('.tabs-container .tab').count()).toBe(1);
      await code.screenshot('problems');

      await page.keyboard.press('Backspace');
      await expect.poll(listed).toEqual([]);
      // The next suite closes all editors, which must not ask about this one.
      await page.keyboard.press('Control+S');
      await page.locator('.tab.active:not(.dirty)').waitFor();
      await page.keyboard.press('Shift+F12');
      await page.locator('.peekview-title', { hasText: /References \(3\)/ }).waitFor();
      await code.screenshot('references');
      await page.keyboard.press('Escape');
    });

    it('marks the label in a closed patch while a kustomization applies it', async () => {
      const code = workbench();
      const { page } = code;
      const rows = page.locator('.markers-panel .monaco-list-row');
      const marked = rows.filter({ hasText: /selector of Service kiln .* has tier=live/ });

      await code.openFile('kiln/live/kustomization.yaml');
      await code.palette('Problems: Focus on Problems View');
      await page.locator('.view-line', { hasText: /name:\skilns/ }).click();
      await page.keyboard.press('End');
      await page.keyboard.press('Backspace');
      await expect.poll(() => marked.count()).toBe(1);
      expect(await rows.first().innerText()).toContain('tier.yaml');
      expect(await page.locator('.tab[data-resource-name="tier.yaml"]').count()).toBe(0);
      await code.screenshot('patch');

      await page.keyboard.insertText('s');
      await expect.poll(() => marked.count()).toBe(0);
      await page.keyboard.press('Control+S');
      await page.locator('.tab.active:not(.dirty)').waitFor();
    });

    it('opens the text of a rule from its code in the Problems view', async () => {
      const code = workbench();
      const { page } = code;
      await code.openFile('checkout-service.yaml');
      await code.palette('Problems: Focus on Problems View');
      await page.locator('.view-line', { hasText: /selector:/ }).click();
      await page.keyboard.press('End');
      for (const key of ['ArrowLeft', 'ArrowLeft', 's']) await page.keyboard.press(key);
      await page.locator('.markers-panel a', { hasText: 'selects-no-pod' }).click();
      const rule = await code.panelFrame();
      await rule.getByText('A Service has no endpoints').waitFor();
      await code.screenshot('rule');

      // The next suite closes all editors, and counts problems in the same folder.
      await code.openFile('checkout-service.yaml');
      await page.keyboard.press('Control+Z');
      await page
        .locator('.markers-panel a', { hasText: 'selects-no-pod' })
        .waitFor({ state: 'hidden' });
      await page.keyboard.press('Control+S');
      await page.locator('.tab.active:not(.dirty)').waitFor();
    });
  },
);
