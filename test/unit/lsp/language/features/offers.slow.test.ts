/**
 * The referee for offers. It opens a gap at each place of a selector, and types each trigger character
 * there. Enter must end the line, and what Tab writes must parse and select what its row says.
 */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { AnalysisCache } from '#lsp/language/documents/analysisCache';
import { complete, TRIGGERS } from '#lsp/language/features/completion';
import { WorkspaceObjects } from '#lsp/language/workspace/workspaceObjects';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';
import { openDocument } from '#selectors/language/openDocument';
import { namedIn, parseManifests, selectedBy } from '#test/vscode/offerRules';
import { accept, cursorIn, type Matcher } from '../../../../corpus/completion/rows.mjs';
import { pressKeys } from '../../../../corpus/completion/typist.mjs';
import { indexOf } from '../../../selectors/language/stored/support';
import { documentOf, inProcessWorker, storedIn } from '../support';

const workload = (name: string, labels: string): string => `apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}}
spec: {selector: {matchLabels: {${labels}}}, template: {metadata: {labels: {${labels}}}}}
`;

/** Some values need quotes in YAML. */
const WORKLOADS = [workload('web', "app: web, shard: '1'"), workload('db', "app: 'true'")].join(
  '---\n',
);

const OBJECTS = [
  '{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web, shard: "1"}}}',
  '{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: web}, spec: {podSelector: {matchLabels: {app: web}}}}',
  '{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {selector: {matchExpressions: [{key: app, operator: In, values: [web]}]}}}',
].map((text) => parse(text) as { spec: unknown });

const FORMS = {
  'block.yaml': (object: object) => stringify(object),
  'flow.yaml': ({ spec, ...head }: { spec: unknown }) =>
    `${stringify(head)}spec: ${stringify(spec, { collectionStyle: 'flow', lineWidth: 0, flowCollectionPadding: false })}`,
  'object.json': (object: object) => JSON.stringify(object, null, 2),
};

/** The server has filtered the rows already, and the referee wants all of them. */
const match: Matcher = () => [0];

function startEditor(name: string, languageId: string) {
  const objects = new WorkspaceObjects();
  objects.setSaved(resolve('/shop/workloads.yaml'), new ManifestFile(WORKLOADS).analyze().summary);
  const { worker, readWorkspace } = inProcessWorker();
  const analyses = new AnalysisCache(worker, objects);
  const stored = storedIn(indexOf([{ labels: { app: '2', live: 'on' } }]));
  const parts = { worker, analyses, readWorkspace, stored, schemaCompletes: () => false };
  const uri = pathToFileURL(resolve('/shop', name)).href;

  async function list(marked: string, trigger?: string) {
    const document = documentOf(marked.replace('‸', ''), uri, languageId);
    const { signal } = new AbortController();
    const found = await complete(parts, document, cursorIn(marked), signal, trigger);
    analyses.delete(uri);
    return { ...found, items: found.items.filter(({ label }) => label !== 'as typed') };
  }

  /** Types at the cursor. Returns what Enter does, the text before it, and the rows that show. */
  async function type(marked: string, keys: string) {
    const [, above = '', before = '', behind = '', below = ''] =
      /^([^]*\n|)(.*)‸(.*)([^]*)$/.exec(marked) ?? [];
    const typing = { above, before, keys, behind, below };
    const { outcome, rest } = await pressKeys({ triggers: TRIGGERS, match, list }, typing);
    const text = `${above}${before}${keys}‸${rest}${below}`;
    return { outcome, text, rows: (await list(text, keys.at(-1))).items };
  }

  return { type };
}

/** A word, a text in quotes, a label, or all that follows a key on its line or in its braces. */
const DELETED = [
  /\w+/g,
  /"\w+"/g,
  /"?\w+"?: "?\w+"?/g,
  /(?<=: )\{[^{}]*\}/g,
  /(?<=\{)[^{}]+(?=\})/g,
  /(?<=Selector:|selector:)\n[^]*/g,
];

/** The text with the cursor at each place of its selector, and in place of each part of it. */
function gapsIn(text: string): string[] {
  const from = /[sS]elector"?:/.exec(text)!;
  const start = from.index + from[0].length;
  const spans = DELETED.flatMap((pattern) =>
    [...text.matchAll(pattern)].map(({ 0: part, index }) => [index, index + part.length] as const),
  );
  const places = [...text.matchAll(/\b|\B(?=\S)(?!\w)|(?<=\b\w)|$/gm)].map(
    ({ index }) => [index, index] as const,
  );
  const gaps = [...spans, ...places]
    .filter(([at]) => at >= start)
    .map(([at, end]) => `${text.slice(0, at)}‸${text.slice(end)}`);
  return [...new Set([...gaps, `${text.slice(0, start)}\n    ‸\n`])];
}

const PLAIN_WORDS = ['x', '"x"', 'x: x', '"x": "x"'];

it.each(Object.entries(FORMS))('makes only valid offers in %s', async (name, write) => {
  const isJson = name.endsWith('.json');
  const editor = startEditor(name, isJson ? 'json' : 'yaml');
  const workloads = parseManifests(WORKLOADS)!;
  const faults = new Set<string>();
  const checked = { parsed: 0, selectors: 0 };

  for (const gap of OBJECTS.flatMap((object) => gapsIn(write(object)))) {
    for (const keys of ['', ...TRIGGERS]) {
      const { outcome, text, rows } = await editor.type(gap, keys);
      const { before } = cursorIn(text);
      const place = `${before.trim()}‸${/‸(.*)/.exec(text)![1]}`;
      if (outcome !== 'new line') faults.add(`${place}: Enter (${outcome})`);

      for (const row of rows) {
        const { newText } = row.textEdit!;
        const parsedWith = (word: string) => {
          const accepted = accept(text, { ...row, textEdit: { ...row.textEdit!, newText: word } });
          return parseManifests(accepted.replace('‸', ''), isJson);
        };

        if (!PLAIN_WORDS.some(parsedWith)) continue;

        // After a key, the user goes on with a value.
        const needsMore = /:\s*\{?\}?$/.test(newText);
        const [object] = parsedWith(newText.replace(/(?<=: )$/, isJson ? '"x"' : 'x')) ?? [];
        checked.parsed++;
        if (object === undefined) faults.add(`${place}: ${JSON.stringify(newText)} does not parse`);
        if (object === undefined || needsMore || !newText.includes(': ')) continue;

        checked.selectors++;
        const [selected, named] = [selectedBy(object, workloads), namedIn(row.detail)];
        if (selected.join() !== named.join()) {
          faults.add(
            `${place}: ${JSON.stringify(newText)} selects [${selected.join()}], not [${named.join()}]`,
          );
        }
      }
    }
  }

  expect([...faults]).toEqual([]);
  expect(checked.parsed).toBeGreaterThan(0);

  // JSON is offered one label at a time.
  expect(checked.selectors > 0).toBe(!isJson);
});

const FIRST = {
  'a.etcdlist': '# @name first\nlist pods -A --limit=5\n###\n',
  'a.etcdlist.yaml': 'name: first\nresource: pods\nlimit: 5\n---\nresource: pods\n',
};

it.each([
  ['a.etcdlist', 'list pods -A --continue=‸'],
  ['a.etcdlist', 'list pods -A --continue ‸ --limit=5'],
  ['a.etcdlist', 'list pods -A --continue="‸"'],
  ['a.etcdlist', 'GET /api/v1/pods?continue=‸'],
  ['a.etcdlist', 'GET /api/v1/pods?continue=‸&limit=5'],
  ['a.etcdlist.yaml', 'continue: ‸'],
  ['a.etcdlist.yaml', 'continue: "‸"'],
] as const)('completes a reference after each of its keys in %s: %s', async (name, line) => {
  const languageId = name.endsWith('.yaml') ? 'yaml' : 'etcdlist';
  const editor = startEditor(name, languageId);
  for (const keys of ['', '{', '{{', '{{fi', '{{first.', '{{first.con']) {
    const { text, rows } = await editor.type(`${FIRST[name]}${line}\n`, keys);
    const results = rows.map((row) => accept(text, row).replace('‸', ''));
    const problems = results.map(
      (each) => openDocument({ uri: name, languageId, text: each })!.analyze().diagnostics,
    );
    expect({ keys, problems }).toEqual({ keys, problems: [[]] });
    expect(results[0]).toContain(line.slice(line.indexOf('‸') + 1));
  }
});
