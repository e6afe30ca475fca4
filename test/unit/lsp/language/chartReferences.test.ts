/** "Find All References" in a chart, with a render that is written by hand. `test/helm` has Helm's own. */
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { referencesInChart } from '#lsp/language/chartReferences';
import type { OpenCharts } from '#lsp/language/openCharts';
import { UNRENDERED, type CheckedTemplate } from '#selectors/helm/model';
import { tempFolder } from '#test/tempFolder';
import { documentOf } from './support';

const PODS = 'templates/pods.yaml';
const SERVICE = 'templates/service.yaml';
const COLD = 'templates/cold.yaml';
const HELPERS = 'templates/_helpers.tpl';
const CALL = '  {{- include "labels" . | nindent 2 }}';
const FILES: Readonly<Record<string, string>> = {
  'Chart.yaml': 'name: oven\n',
  'values.yaml': 'podLabels:\n  tier: hot\n',
  [HELPERS]: '{{- define "labels" }}\napp: oven\n{{- end }}\n',
  [PODS]: `labels:\n${CALL}\n  tier: hot\n  team: bakers\ntier: other\n`,
  [SERVICE]: `selector:\n${CALL}\n  tier: hot\n`,
  [COLD]: 'selector:\n  tier: cold\n',
};
const chart = tempFolder(FILES);

const start = { line: 1, column: 1 };
const DEPLOYMENT = { path: join(chart, PODS), start, end: start, message: 'Deployment oven' };

function rendered(name: string, keys?: string[], selected = [DEPLOYMENT]) {
  const text = FILES[name]!;
  const anchor = { start: 0, end: 'selector'.length };
  const span = { start: 0, end: text.length };
  const selector = { anchor, span, selected, labels: '', owner: undefined, switches: '' };
  const selectors = keys ? [{ ...selector, keys }] : [];
  const template: CheckedTemplate = { ...UNRENDERED, text, diagnostics: [], selectors };
  return [join(chart, name), template] as const;
}

const templates = new Map([
  rendered(PODS),
  rendered(SERVICE, ['app', 'tier']),
  rendered(COLD, ['tier'], []),
]);

function references(name: string, line: number, text = FILES[name]!): string[] {
  const path = join(chart, name);
  const template = templates.get(path);
  const charts: Pick<OpenCharts, 'templateOf' | 'templatesWith'> = {
    templateOf: () => (template?.text === text ? template : undefined),
    templatesWith: () => templates,
  };
  const document = documentOf(text, pathToFileURL(path).href);
  const offset = document.offsetAt({ line: line - 1, character: 3 });
  return referencesInChart(charts as OpenCharts, document, offset).map(
    (each) => `${basename(each.path)}:${each.start.line}`,
  );
}

it.each([
  ['a label', PODS, 3, ['service.yaml:3']],
  ['a call of a helper', PODS, 2, ['service.yaml:1']],
  ['a label that no selector uses', PODS, 4, []],
  ['the key above the labels', PODS, 1, []],
  ['a field that is no label', PODS, 5, []],
  ["a helper's definition", HELPERS, 2, ['service.yaml:1']],
  ['a file of values', 'values.yaml', 2, ['service.yaml:3', 'cold.yaml:2']],
  ['a selector', SERVICE, 3, ['pods.yaml:1', 'service.yaml:3']],
])('finds the users from %s', (_, name, line, expected) => {
  expect(references(name, line)).toEqual(expected);
});

it('finds none in a template that was edited after its render', () => {
  expect(references(PODS, 3, `${FILES[PODS]}# new\n`)).toEqual([]);
});
