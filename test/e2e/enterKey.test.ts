/** Enter, Tab and the arrow keys while suggestions show, with real keys, also in the oldest VS Code. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeVSCode, vscodeVersions } from './support/describeVSCode';
import { retry } from './support/waiting';
import type { Workbench } from './support/workbench';

const LABELS = [
  'app: payments, env: production',
  'app: search, env: production',
  'app: webshop, env: production',
  'app: webstore, env: production',
];
const PODS = LABELS.map(
  (labels, i) =>
    `apiVersion: v1\nkind: Pod\nmetadata: {name: p${i}, namespace: team-00, labels: {${labels}}}\n`,
).join('---\n');

const SERVICE = 'apiVersion: v1\nkind: Service\nspec:\n  selector:\n    ';
const VALUES = `apiVersion: policy/v1
kind: PodDisruptionBudget
spec:
  selector:
    matchExpressions:
    - key: app
      operator: In
      values:`;
const GET = 'kubectl get pods -A -l ';

/** Text to type, a key to press, or the row to wait for. */
type Step = string | { readonly key: string } | { readonly row: string };

interface Case {
  readonly name: string;
  readonly above: string;
  /** `|` is the cursor, here and in `end`. */
  readonly start: string;
  readonly steps: readonly Step[];
  readonly end: string;
  /** The end if Enter comes before the extension has seen the letters. */
  readonly rushedEnd?: string;
}

const ENTER = { key: 'Enter' };
const TAB = { key: 'Tab' };
const DELETE = { key: 'Delete' };
const DOWN = { key: 'ArrowDown' };
const ESCAPE = { key: 'Escape' };
const SUGGEST = { key: 'Control+Space' };
const SAVE = { key: 'Control+S' };

const CASES: readonly Case[] = [
  {
    name: 'value.sh',
    above: GET,
    start: '|',
    steps: ['app=web', { row: 'webshop' }, ENTER, 'ls'],
    end: 'app=web\nls|',
  },
  {
    name: 'rushed.yaml',
    above: SERVICE,
    start: 'app: |',
    steps: ['w', { row: 'webshop' }, 'eb\n'],
    end: 'app: web\n|',
  },
  {
    name: 'resource.etcdlist.yaml',
    above: '',
    start: 'resource: |',
    steps: ['pods', { row: 'pods' }, ENTER],
    end: 'resource: pods\n|',
  },
  {
    name: 'deleted.yaml',
    above: VALUES,
    start: ' [|xxments, storefront]',
    steps: ['pay', { row: 'payments' }, DELETE, DELETE, ENTER],
    end: ' [pay\n|ments, storefront]',
  },
  {
    name: 'cursors.yaml',
    above: VALUES,
    start: '\n      - st\n      - pa|',
    steps: [{ key: 'Control+Shift+ArrowUp' }, 'y', { row: 'payments' }, ENTER],
    end: '\n- sty\n|\n- pay\n|',
  },
  {
    name: 'tab.sh',
    above: GET,
    start: '|',
    steps: ['env=produc', { row: 'production' }, TAB],
    end: 'env=production|',
  },
  {
    name: 'behind.etcdlist',
    above: 'list pods ',
    start: '|--limit=5',
    steps: ['-n te', { row: 'team-00' }, TAB],
    end: '-n team-00|--limit=5',
  },
  {
    name: 'down.sh',
    above: GET,
    start: '|',
    // A late answer would mark the first row again, so the list is opened again.
    steps: ['app=webs', { row: 'webshop' }, ESCAPE, SUGGEST, { row: 'webshop' }, DOWN, ENTER],
    end: 'app=webstore|',
  },
  {
    name: 'one-row.sh',
    above: GET,
    start: '|\n#',
    steps: ['app=sea', { row: 'search' }, DOWN],
    end: 'app=sea\n#|',
  },
  {
    name: 'key-and-gap.yaml',
    above: SERVICE,
    start: 'app: search\n    |',
    steps: ['env', { row: 'env' }, ENTER, { row: 'production' }, ENTER],
    end: 'app: search\nenv: production|',
  },
  {
    // Saving waits for the extension, which has then seen the letters.
    name: 'filled-gap.yaml',
    above: SERVICE,
    start: 'app: search\n    env:|',
    steps: [' ', { row: 'production' }, 'pro', SAVE, ENTER],
    end: 'app: search\nenv: pro\n|',
  },
  {
    name: 'rushed-gap.yaml',
    above: SERVICE,
    start: 'app: search\n    env:|',
    steps: [' ', { row: 'production' }, 'pro\n'],
    end: 'app: search\nenv: pro\n|',
    rushedEnd: 'app: search\nenv: pro|',
  },
  {
    name: 'other-line.sh',
    above: `# elephant\n${GET}`,
    start: '|',
    steps: ['app=web', { row: 'webshop' }, '\neleph', { row: 'elephant' }, ENTER],
    end: 'app=web\nelephant|',
  },
  {
    name: 'other-language.css',
    above: 'a { color: ',
    start: '|',
    steps: ['aliceb', { row: 'aliceblue' }, ENTER],
    end: 'aliceblue|',
  },
];

const files = {
  'pods.yaml': PODS,
  ...Object.fromEntries(CASES.map((it) => [it.name, it.above + it.start.replace('|', '')])),
};

/** Waits until the list marks this row. Opens it again if the workspace was not yet read. */
async function untilMarked({ page }: Workbench, row: string): Promise<void> {
  const widget = page.locator('.suggest-widget.visible');
  const marked = widget.locator('.monaco-list-row.focused .label-name');
  let tries = 0;
  await retry(`${row} as the marked suggestion`, async (brief) => {
    if (tries++ > 0) {
      if (await widget.isVisible()) await page.keyboard.press('Escape');
      await page.keyboard.press('Control+Space');
    }
    await marked.filter({ hasText: new RegExp(`^${row}$`) }).waitFor(brief);
    return true;
  });
}

const unindented = (text: string): string => text.replaceAll(/\n +/g, '\n');

describeVSCode(vscodeVersions, { name: 'enter', files, newWindow: false }, (workbench) => {
  it.each(CASES)('types $name', async ({ name, above, start, steps, end, rushedEnd = end }) => {
    const code = workbench();
    const { keyboard } = code.page;
    const saved = (): string => readFileSync(join(code.folder.path, name), 'utf8');
    await code.openFile(name);
    await code.editor(name).locator('.view-lines').click();
    await keyboard.press('Control+End');
    for (let i = start.indexOf('|') + 1; i < start.length; i++) await keyboard.press('ArrowLeft');
    for (const step of steps) {
      if (typeof step === 'string') await keyboard.type(step);
      else if ('row' in step) await untilMarked(code, step.row);
      else if (step !== SAVE) await keyboard.press(step.key);
      else {
        const before = saved();
        await keyboard.press(step.key);
        await expect.poll(saved).not.toBe(before);
      }
    }

    // The mark shows where the cursors are, and that all keys have arrived.
    await keyboard.type('|');
    await keyboard.press('Control+S');
    await expect.poll(saved).toContain('|');
    expect([end, rushedEnd].map((it) => unindented(above) + it)).toContain(unindented(saved()));
  });
});
