/** Completion from the labels of a cluster: its order, and what it says of a sample. */
import { describe, expect, it } from 'vitest';
import { TextDocument } from 'vscode-languageserver-textdocument';
import type { TextEdit } from 'vscode-languageserver/node';
import { complete } from '#lsp/language/features/completion';
import type { StoredLabels } from '#selectors/language/stored/storedLabels';
import { indexOf, times } from '../../../selectors/language/stored/support';
import { documentOf, inProcessWorker, nothingStored, storedIn } from '../support';

const pod = (app: string, tier: string, node: string, phase: string) => ({
  labels: { app, tier },
  fields: { 'spec.nodeName': node, 'status.phase': phase },
});
const PODS = [...times(9, pod('web', 'front', 'a', 'Running')), pod('db', 'back', 'b', 'Pending')];

/** Completes at `|`, in a query file unless the text is a manifest. */
async function completeAt(marked: string, stored: StoredLabels = storedIn(indexOf(PODS))) {
  const isYaml = /^\w+:/.test(marked);
  const query = isYaml ? 'a.etcdlist.yaml' : 'a.etcdlist';
  const name = marked.startsWith('apiVersion') ? 'a.yaml' : query;
  const language = isYaml ? 'yaml' : 'etcdlist';
  const document = documentOf(marked.replace('|', ''), `untitled:${name}`, language);
  const parts = { ...inProcessWorker(), stored, schemaCompletes: () => false };
  const position = document.positionAt(marked.indexOf('|'));
  const { items, isIncomplete } = await complete(
    parts,
    document,
    position,
    new AbortController().signal,
  );
  return {
    isIncomplete,
    written: items[0]?.textEdit?.newText,
    afterTab: TextDocument.applyEdits(
      document,
      items.slice(0, 1).map((it) => it.textEdit as TextEdit),
    ),
    labels: items.map(({ label }) => label),
    details: items.map(({ labelDetails }) => labelDetails?.description),
  };
}

describe('the values that match together with the rest of the selector', () => {
  it.each([
    ['list pods -l tier=|', 'front'],
    ['list pods -l app=db,tier=|', 'back'],
    ['list pods -l tier=|,app=db', 'back'],
    ['list pods -l app!=web,tier=|', 'back'],
    ["list pods -l 'app in (db),tier in (|'", 'back'],
    ["list pods -l 'tier in (x,|),app=db'", 'back'],
    ['list pods -l app=none,tier=|', 'front'],
    ['GET /api/v1/pods?labelSelector=app%3Ddb,tier=|', 'back'],
    ['list pods --field-selector status.phase=|', 'Running'],
    ['list pods --field-selector spec.nodeName=b,status.phase=|', 'Pending'],
    ['list pods --field-selector status.phase=|,spec.nodeName=b,half', 'Pending'],
    ['list pods --field-selector unknown=b,status.phase=|', 'Running'],
    ['apiVersion: v1\nkind: Service\nspec:\n  selector:\n    app: db\n    tier: |', 'back'],
  ])('come first in %j', async (marked, first) => {
    expect((await completeAt(marked)).labels[0]).toBe(first);
  });

  it.each([
    ['{app: web, tier: new}', 'back'],
    ['{app: db, tier: new}', 'new'],
  ])('come from the cluster unless the files have one: %s', async (labels, first) => {
    const other = `apiVersion: v1\nkind: Pod\nmetadata: {name: a, labels: ${labels}}`;
    const service = 'apiVersion: v1\nkind: Service\nspec:\n  selector:\n    app: db\n    tier: |';
    const { labels: offered } = await completeAt(`${other}\n---\n${service}`);
    expect(offered).toContain('new');
    expect(offered[0]).toBe(first);
  });

  it('are followed by the others, which say why', async () => {
    expect(await completeAt('list pods -l app=db,tier=|')).toMatchObject({
      labels: ['back', 'front'],
      details: ['1 of 10 Pods', '9 of 10 Pods, none matching the rest'],
    });
    const { details } = await completeAt('list pods -l app=none,tier=|');
    expect(details).toEqual(['9 of 10 Pods', '1 of 10 Pods']);
  });

  it('are found among more values than a list holds', async () => {
    const many = Array.from({ length: 600 }, (_, i) => pod('web', `t${i % 300}`, 'a', ''));
    const stored = storedIn(indexOf([...many, ...PODS]));
    expect((await completeAt('list pods -l app=db,tier=|', stored)).labels[0]).toBe('back');
  });
});

describe('labels that cannot be read', () => {
  const failed: StoredLabels = {
    ...nothingStored,
    state: () => ({ state: 'failed', sentence: 'Permission denied.' }),
  };

  it('are named in the first row, with the reason', async () => {
    const other = 'apiVersion: v1\nkind: Pod\nmetadata: {name: a, labels: {app: web}}';
    const service = 'apiVersion: v1\nkind: Service\nspec:\n  selector:\n    app: |';
    const { details } = await completeAt(`${other}\n---\n${service}`, failed);
    expect(details[0]).toContain('Cannot complete from the cluster. Permission denied.');
  });

  it('are not named for the names of fields', async () => {
    const { details } = await completeAt("list secrets --field-selector '|'", failed);
    expect(details[0]).not.toContain('Cannot complete');
  });
});

describe('a sample', () => {
  const sample = (resource = {}) =>
    storedIn(indexOf(PODS, { total: 9000, isFair: false }, resource));

  it.each([
    [{ namespace: undefined }, '; a namespace gives more'],
    [{ namespace: 'web' }, ''],
    [{ namespace: undefined, namespaced: false }, ''],
  ])('is named in the first row: %j', async (resource, advice) => {
    const { details } = await completeAt('list pods -l app=db,tier=|', sample(resource));
    expect(details).toEqual([
      `1 of 10 sampled Pods. Only a sample was read${advice}`,
      '9 of 10 sampled Pods',
    ]);
  });

  it.each(['|', 'spec.restartPolicy=|'])('is not named for fixed items: %s', async (text) => {
    const { details } = await completeAt(`list pods --field-selector '${text}'`, sample());
    expect(details[0]).not.toContain('Only a sample');
  });
});

it('counts the values of each field, as the panel does', async () => {
  const { labels, details } = await completeAt("list pods --field-selector 'status.ph|'");
  expect([labels[0], details[0]]).toEqual(['status.phase', '2 values, most often Running']);
});

it('makes the editor ask again, also if it has nothing to offer yet', async () => {
  const reading: StoredLabels = { ...nothingStored, state: () => ({ state: 'reading' }) };
  expect((await completeAt('list pods -l app=|', reading)).isIncomplete).toBe(true);
  expect((await completeAt('list pods -l app=|')).isIncomplete).toBe(true);
});

it.each([
  ['list pods --continue={{|}}', 'list pods --continue={{first.continue}}'],
  ['list pods --continue={|}', 'list pods --continue={{first.continue}}'],
  ['list pods --continue={{|', 'list pods --continue={{first.continue}}'],
  ['list pods --continue={{f|.continue}}', 'list pods --continue={{first.continue}}'],
  ['list pods --continue={{"f|"', 'list pods --continue={{"f"'],
  ['list pods --continue=|}}', 'list pods --continue=}}'],
  ['list pods --continue={{|other.continue}}', 'list pods --continue={{other.continue}}'],
  ['continue: {{|}} ', "continue: '{{first.continue}}' "],
  ['continue: "{{|}}"', 'continue: "{{first.continue}}"'],
  ['namespace: {|}', 'namespace: {}'],
])('completes a reference only where it fits the rest: %s', async (line, wanted) => {
  const isYaml = !line.startsWith('list');
  const above = isYaml
    ? 'name: first\nresource: pods\n---\nresource: pods\n'
    : '# @name first\nlist pods\n###\n';
  const { afterTab } = await completeAt(above + line);
  expect(afterTab).toBe(above + wanted);
});

it.each([
  ['!|', '!'],
  ['!ti|', '!ti'],
  ['*a,|', '*a,'],
  ['"!ti|"', '"!tier"'],
  ['app,!ti|', 'app,!tier'],
  ['ti|', 'tier'],
])('completes a selector in YAML only where YAML reads it as text: %s', async (typed, wanted) => {
  const above = 'resource: pods\nlabelSelector: ';
  expect((await completeAt(above + typed)).afterTab).toBe(above + wanted);
});

it('leaves out the braces that follow the cursor, and so replaces nothing there', async () => {
  const { written } = await completeAt('# @name a\nlist pods\n###\nlist pods --continue={{|}}');
  expect(written).toBe('{{a.continue');
});
