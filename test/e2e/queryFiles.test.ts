/** Explaining, running and copying the queries in a file. */
import { expect, it } from 'vitest';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { ListPanel } from './support/panel';
import { connectByPalette, pageSays } from './support/parts';
import type { Workbench } from './support/workbench';
import { until } from './support/waiting';

const queries = `# @name first
list pods -l app=nginx --limit=3

### The next three
list pods -l app=nginx --limit=3 --continue {{first.continue}}

### Nodes
kubectl get nodes
`;

const files = { 'pods.etcdlist': queries };
const settings = { 'etcdList.demoPods': 2000 };
const receipt =
  /^Run all \| Run \| Explain \| [\d,]+ keys in \d+ etcd requests? · 3 rows · [\d.,]+ m?s · \d\d:\d\d · \S+$/;

/** The lenses of the active file, one string per query. */
async function lensLines(code: Workbench): Promise<string[]> {
  const lines = await code.page.locator('.codelens-decoration').allInnerTexts();
  return lines.map((line) => line.replaceAll(/\s+/g, ' ').trim());
}

/** Clicks a lens of the first query that has it. */
async function lens(code: Workbench, title: string): Promise<void> {
  const link = code.page
    .locator('.codelens-decoration a')
    .filter({ hasText: new RegExp(`^${title}$`) })
    .first();
  await link.click();
}

/** Under the pointer, VS Code draws a link again with another class, so a repeated click must find both. */
async function followLink(code: Workbench, hasText: string | RegExp): Promise<void> {
  await code.page
    .locator('.detected-link, .detected-link-active', { hasText })
    .first()
    .click({ modifiers: ['Control'] });
}

async function cursorAt(code: Workbench, line: number): Promise<void> {
  await code.palette('View: Focus First Editor Group');
  await code.page.keyboard.press('Control+G');
  await code.answer(`:${line}`);
}

const resultsSay = (code: Workbench, text: RegExp): Promise<string> =>
  pageSays(code, 'results.txt', text);

describeVSCode(
  [newestVSCode],
  { name: 'query files', files, settings, newWindow: false },
  (workbench) => {
    it('explains a query in the panel, without a connection', async () => {
      const code = workbench();
      await code.openFile('pods.etcdlist');
      await lens(code, 'Explain');
      const { frame } = await ListPanel.find(code);
      const tab = frame.getByRole('tabpanel', { name: 'Explain' });
      await tab
        .getByText(/watch cache/)
        .first()
        .waitFor();
      expect(await tab.textContent()).toContain('From the watch cache, at most 3 objects');
      await code.statusBarItem(/^etcd LIST: choose a cluster$/).waitFor();
      await code.screenshot('explained');
    });

    it('runs all queries in order, and shows the results beside the file', async () => {
      const code = workbench();
      await connectByPalette(code, /Connect to demo cluster/);
      await code.statusBarItem(/^etcd demo · RangeStream ✓$/).waitFor();
      await cursorAt(code, 1);
      await lens(code, 'Run all');
      const found = await resultsSay(
        code,
        /^ {2}line \d, pods, [\d,]+ keys read, 3 rows returned$/m,
      );
      expect(found).toMatch(/^Most keys read from etcd:$/m);
      expect(found).toMatch(/^LINE +RESOURCE +KEYS +ROWS +REQUESTS +BYTES +QUERY$/m);
      expect(found).toMatch(/^ +8 +nodes +\d.* Nodes$/m);
      expect(found).toMatch(/^NAMESPACE +NAME +READY +STATUS /m);
      expect(found).toMatch(/^### first · pods -l app=nginx limit 3 · demo$/m);
      expect(found).toMatch(/^### The next three · pods -l app=nginx limit 3 · demo$/m);
      expect(found).toMatch(/^3 rows · more may follow$/m);
      await until('the receipt above the first query', async () =>
        (await lensLines(code)).some((line) => receipt.test(line)),
      );
      await code.screenshot('results');
    });

    it('shows the header of the table in bold', async () => {
      const bold = workbench().page.locator('.view-line .mtkb');
      await expect(bold.filter({ hasText: /^LINE\s/ }).innerText()).resolves.toContain('RESOURCE');
    });

    it('leads from a row of the results to its query', async () => {
      const code = workbench();
      await followLink(code, 'nodes');
      await code.statusBarItem(/^Ln 8, Col 1$/).waitFor();
      expect(await code.page.locator('.tab[data-resource-name="pods.etcdlist"]').count()).toBe(1);
    });

    it('leads from the most expensive query of the results to its explanation', async () => {
      const code = workbench();
      await followLink(code, /^line/);
      const { frame } = await ListPanel.find(code);
      const tab = frame.getByRole('tabpanel', { name: 'Explain' });
      // The earlier explanation of this query had no run to take these keys from.
      await expect.poll(() => tab.textContent()).toMatch(/would read [^;]*\d keys from etcd/);
      expect(await tab.textContent()).toContain('labels app=nginx');
      await code.screenshot('leader explained');
    });

    it('copies a query as etcdctl and as kubectl', async () => {
      const code = workbench();
      await code.palette('View: Focus First Editor Group');
      await code.openFile('pods.etcdlist');
      await cursorAt(code, 2);
      await code.palette('etcd LIST: Copy query as…', /^etcdctl/);
      const copied = () => code.page.evaluate(() => navigator.clipboard.readText());
      await until('the copy', async () => (await copied()).startsWith('etcdctl get --prefix'));
      await cursorAt(code, 8);
      await code.palette('etcd LIST: Copy query as…');
      await code.quickInput.getByText('etcd LIST: Copy query as', { exact: true }).waitFor();
      await code.choose(/^kubectl/);
      await until('the other copy', async () =>
        /^etcd-list serve .* -- kubectl get nodes/.test(await copied()),
      );
      expect(code.panelErrors).toEqual([]);
    });
  },
);
