/**
 * Runs the extension next to one that acts like Red Hat's YAML extension: yaml-language-server with
 * a Kubernetes schema, on the same documents.
 */
import { describe, expect, it } from 'vitest';
import { requireOrSkip } from '#test/requireOrSkip';
import { findYamlServer } from '../programs/yamlServer/find.mjs';
import { describeVSCode, newestVSCode } from './support/describeVSCode';
import { packNeighbour } from './support/neighbour';
import { connectByPalette, editorShows, editorText } from './support/parts';
import type { Workbench } from './support/workbench';
import { retry, until } from './support/waiting';

interface Parts {
  readonly replicas?: string;
  readonly selector?: readonly string[];
  readonly kind?: string;
}

const deployment = ({
  replicas = '3',
  selector = ['matchLabels:', '  app: nginx'],
  kind = 'kind: Deployment',
}: Parts): string =>
  [
    'apiVersion: apps/v1',
    kind,
    'metadata:',
    '  name: web',
    'spec:',
    `  replicas: ${replicas}`,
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

const files = {
  'both.yaml': deployment({ replicas: 'three', selector: ['matchLabels:', '  app: "nginx!"'] }),
  'theirs.yaml': deployment({ replicas: 'three' }),
  'ours.yaml': deployment({ selector: ['matchLabels:', '  app: "nginx!"'] }),
  'good.yaml': deployment({}),
  'value.yaml': 'apiVersion: v1\nkind: Service\nspec:\n  selector:\n    tier: \n',
  'spaced.yaml': deployment({ kind: 'kind:     Deployment' }),
  'wrong.etcdlist.yaml': 'resource: pods\nlimt: 3\n',
  'good.etcdlist.yaml': 'resource: pods\nnamespace: \nresourceVersionMatch: \n',
};

/** Only manifests get the Kubernetes schema. Our extension provides the one for query documents. */
const manifests = Object.keys(files).filter((name) => !name.includes('.etcdlist.'));
const settings = {
  'etcdList.demoPods': 2000,
  // The YAML extension checks only open files.
  'etcdList.diagnostics.closedFiles': false,
  'yaml.schemas': { kubernetes: manifests },
  'yaml.schemaStore.enable': false,
  // Keeps documents open, so that their problems stay listed.
  'workbench.editor.enablePreview': false,
  'workbench.panel.opensMaximized': 'always',
};
const ourServer = '/dist/server/main.js';
const theirServer = 'yaml-language-server';
/** Their diagnostics name the schema. */
const isTheirs = /yaml-schema/;

interface Problems {
  readonly ours: readonly string[];
  readonly theirs: readonly string[];
}

/** The entries of the Problems view, by file. */
async function listedProblems(code: Workbench): Promise<Readonly<Record<string, Problems>>> {
  const rows = await code.page.locator('.markers-panel .monaco-list-row').evaluateAll((elements) =>
    elements
      .map((element) => ({
        top: element.getBoundingClientRect().top,
        isFile: element.getAttribute('aria-level') === '1',
        text: element.textContent.replaceAll(/\s+/g, ' ').trim(),
      }))
      .toSorted((a, b) => a.top - b.top),
  );
  const found: Record<string, { ours: string[]; theirs: string[] }> = {};
  let file = '';
  for (const { isFile, text } of rows) {
    if (isFile) file = Object.keys(files).find((name) => text.startsWith(name)) ?? text;
    const { ours, theirs } = (found[file] ??= { ours: [], theirs: [] });
    if (!isFile) (isTheirs.test(text) ? theirs : ours).push(text);
  }
  return found;
}

/** The suggestions at the cursor, once `expected` is among them. */
async function suggested(code: Workbench, expected: RegExp): Promise<string[]> {
  const rows = code.page.locator('.suggest-widget .monaco-list-row');
  return await retry(`${String(expected)} among the suggestions`, async (brief) => {
    await code.page.keyboard.press('Escape');
    await code.page.keyboard.press('Control+Space');
    await rows.filter({ hasText: expected }).first().waitFor(brief);
    return await rows.evaluateAll((found) =>
      found.map((row) => row.querySelector('.label-name')?.textContent ?? ''),
    );
  });
}

/** Moves the cursor to the end of the matching line. */
async function cursorToEndOf(code: Workbench, line: RegExp): Promise<void> {
  await code.page.locator('.editor-instance .view-line', { hasText: line }).first().click();
  await code.page.keyboard.press('End');
}

const isOncePerLabel = (labels: readonly string[]): boolean =>
  new Set(labels).size === labels.length;

function neighbourTests(workbench: () => Workbench): void {
  it('shows the diagnostics of each server once', async () => {
    const code = workbench();
    // Both check documents in the order in which they were opened.
    for (const name of ['good', 'theirs', 'ours', 'wrong.etcdlist', 'both']) {
      await code.openFile(`${name}.yaml`);
    }
    await code.palette('Problems: Focus on Problems View');
    const one = (text: RegExp): unknown[] => [expect.stringMatching(text)];
    const expected = {
      'both.yaml': {
        ours: one(/a valid label must be.*Ln 9,/),
        theirs: one(/Incorrect type.*integer.*Ln 6,/),
      },
      'ours.yaml': { ours: one(/a valid label must be/), theirs: [] },
      'theirs.yaml': { ours: [], theirs: one(/Incorrect type/) },
      // Its schema comes with our extension.
      'wrong.etcdlist.yaml': { ours: one(/limt/), theirs: one(/Property limt is not allowed/) },
    };
    await until('the problems of each file', async () => {
      expect(await listedProblems(code)).toEqual(expected);
      return true;
    });
    await code.screenshot('problems');
    expect(code.server.processes(theirServer)).toHaveLength(1);
    expect(code.server.processes(ourServer)).toHaveLength(1);
    await code.palette('View: Toggle Panel Visibility');
  });

  it('completes label values from our server and fields from theirs, without duplicates', async () => {
    const code = workbench();
    await connectByPalette(code, /Connect to demo cluster/);
    await code.statusBarItem(/etcd demo/).waitFor();
    await code.openFile('value.yaml');
    await cursorToEndOf(code, /^\s*tier:\s*$/);
    const values = await suggested(code, /frontend/);
    expect(values).toEqual(expect.arrayContaining(['backend', 'frontend']));
    expect(isOncePerLabel(values)).toBe(true);
    await code.screenshot('value');
    await code.page.keyboard.press('Escape');
    await code.openFile('good.yaml');
    await cursorToEndOf(code, /^\s*replicas:\s3$/);
    await code.page.keyboard.press('Enter');
    const fields = await suggested(code, /minReadySeconds/);
    expect(fields).toContain('revisionHistoryLimit');
    expect(isOncePerLabel(fields)).toBe(true);
    await code.screenshot('field');
    await code.page.keyboard.press('Escape');
    await code.palette('File: Revert File');
  });

  it('completes a query document with their keys and enums and our names, without duplicates', async () => {
    const code = workbench();
    await code.openFile('good.etcdlist.yaml');
    await cursorToEndOf(code, /^\s*namespace:\s*$/);
    const names = await suggested(code, /billing-prod/);
    expect(isOncePerLabel(names)).toBe(true);
    await code.page.keyboard.press('Escape');
    await cursorToEndOf(code, /^\s*resourceVersionMatch:\s*$/);
    const words = await suggested(code, /NotOlderThan/);
    expect(words).toContain('Exact');
    expect(isOncePerLabel(words)).toBe(true);
    await code.page.keyboard.press('Escape');
    await code.page.keyboard.press('Enter');
    const members = await suggested(code, /labelSelector/);
    expect(members).toContain('fieldSelector');
    expect(isOncePerLabel(members)).toBe(true);
    await code.screenshot('members');
    await code.page.keyboard.press('Escape');
    await code.palette('File: Revert File');
  });

  it('shows the text of both servers in one hover', async () => {
    const code = workbench();
    await code.openFile('good.yaml');
    const hover = await code.hoverOver('matchLabels', /Selects .*Pods/);
    await until('the description of the schema in the same hover', async () =>
      /Labels that each Pod must have/.test(await hover.innerText()),
    );
    expect((await hover.innerText()).match(/Selects .*Pods/g)).toHaveLength(1);
    await code.screenshot('hover');
    await code.page.mouse.move(5, 5);
  });

  it('leaves formatting to the YAML extension, without asking for a formatter', async () => {
    const code = workbench();
    await code.openFile('spaced.yaml');
    await cursorToEndOf(code, /^kind:/);
    await code.palette('Format Document');
    await editorShows(code, 'kind: Deployment');
    expect(await editorText(code)).not.toContain('kind:  ');
    expect(await code.notifications()).toEqual([]);
  });
}

const missing = requireOrSkip(theirServer, findYamlServer(), 'see node test/programs/get.mjs');

describe.skipIf(missing)('next to a YAML extension', () => {
  const neighbours = async () => [await packNeighbour()];
  const options = { name: 'neighbour', files, settings, neighbours };
  describeVSCode([newestVSCode], options, neighbourTests);
});
