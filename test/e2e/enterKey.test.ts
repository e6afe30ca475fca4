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
const JSON_SERVICE = '{\n  "apiVersion": "v1",\n  "kind": "Service",\n  "spec": {\n    ';
const FIRST_QUERY = '# @name first\nlist pods -A --limit=5\n###\n';
const GET = 'kubectl get pods -A -l ';

/** Text to type, a key to press, or the row to wait for. */
type Step = string | { readonly key: string; readonly delay?: number } | { readonly row: string };

interface Case {
  readonly name: string;
  readonly above: string;
  /** `|` is the cursor, here and in `end`. */
  readonly start: string;
  readonly steps: readonly Step[];
  readonly end: string;
}

const ENTER = { key: 'Enter' };
const TAB = { key: 'Tab' };
const DELETE = { key: 'Delete' };
const DOWN = { key: 'ArrowDown' };
const ESCAPE = { key: 'Escape' };
const SUGGEST = { key: 'Control+Space' };
const PAUSE = { key: 'Shift', delay: 700 };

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
    steps: ['env', { row: 'env' }, TAB, { row: 'production' }, TAB],
    end: 'app: search\nenv: production|',
  },
  {
    name: 'empty-gap.yaml',
    above: SERVICE,
    start: 'app: search\n    env:|',
    steps: [' ', { row: 'production' }, ENTER],
    end: 'app: search\nenv: \n|',
  },
  {
    name: 'operator.yaml',
    above: VALUES.replace(/ In\n.*/, ''),
    start: '|',
    steps: [' Ex', { row: 'Exists' }, ENTER],
    end: ' Ex\n|',
  },
  {
    name: 'comma.json',
    above: `${JSON_SERVICE}"selector": {\n      `,
    start: '"app": "search"|\n}}}',
    steps: [',', { row: 'env' }, ENTER],
    end: '"app": "search",\n|\n}}}',
  },
  {
    name: 'brace.json',
    above: JSON_SERVICE,
    start: '"selector": |\n}}',
    steps: ['{', { row: 'app' }, ENTER],
    end: '"selector": {\n|\n}\n}}',
  },
  {
    name: 'quotes.json',
    above: `${JSON_SERVICE}"selector": {\n      "app": "search",\n      `,
    start: '"env":|\n}}}',
    steps: [' ', { row: 'production' }, TAB],
    end: '"env": "production"|\n}}}',
  },
  {
    name: 'indent.yaml',
    above: SERVICE,
    start: '|app: search',
    steps: ['  ', PAUSE, ENTER],
    end: '\n|app: search',
  },
  {
    name: 'indent-down.yaml',
    above: SERVICE,
    start: '|app: search\n#',
    steps: ['  ', PAUSE, DOWN],
    end: 'app: search\n#|',
  },
  {
    name: 'paused.yaml',
    above: VALUES.replace(/ app\n[^]*/, ''),
    start: '|',
    steps: [' ', { row: 'app' }, PAUSE, 'app\n'],
    end: ' app\n|',
  },
  {
    name: 'reference.etcdlist',
    above: `${FIRST_QUERY}list pods --continue=`,
    start: '|',
    steps: ['{{', { row: '{{first.continue}}' }, TAB, { key: 'End' }],
    end: '{{first.continue}}|',
  },
  {
    name: 'reference.etcdlist.yaml',
    above: 'name: first\nresource: pods\n---\nresource: pods\ncontinue: ',
    start: '|',
    steps: ['{{', { row: '{{first.continue}}' }, TAB],
    end: "'{{first.continue}}'|",
  },
  {
    name: 'line.etcdlist',
    above: GET,
    start: '|',
    steps: ['app=web', { row: 'webshop' }, ENTER],
    end: 'app=web\n|',
  },
  {
    name: 'down.etcdlist',
    above: GET,
    start: '|',
    steps: ['app=webs', { row: 'webshop' }, ESCAPE, SUGGEST, { row: 'webshop' }, DOWN, ENTER],
    end: 'app=webstore|',
  },
  {
    name: 'rushed-gap.yaml',
    above: SERVICE,
    start: 'app: search\n    env:|',
    steps: [' ', { row: 'production' }, 'pro\n'],
    end: 'app: search\nenv: pro\n|',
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
    await marked
      .filter({ hasText: new RegExp(`^${row.replaceAll(/\W/g, '\\$&')}$`) })
      .waitFor(brief);
    return true;
  });
}

const unindented = (text: string): string => text.replaceAll(/\n +/g, '\n');

describeVSCode(vscodeVersions, { name: 'enter', files, newWindow: false }, (workbench) => {
  it.each(CASES)('types $name', async ({ name, above, start, steps, end }) => {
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
      else await keyboard.press(step.key, { delay: step.delay ?? 0 });
    }

    // The mark shows where the cursors are, and that all keys have arrived.
    await keyboard.type('|');
    await keyboard.press('Control+S');
    await expect.poll(saved).toContain('|');
    expect(unindented(saved())).toBe(unindented(above) + end);
  });
});
