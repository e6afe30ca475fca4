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

const files = {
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
  },
);
