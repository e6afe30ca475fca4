/** "Find All References" in a chart, with a render that is written by hand. `test/helm` has Helm's own. */
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { LineIndex } from '#common/sourceText/lines';
import { referencesInChart } from '#lsp/language/charts/chartReferences';
import type { OpenCharts } from '#lsp/language/charts/openCharts';
import { findHelperCalls } from '#selectors/helm/helperCalls';
import { UNRENDERED, type CheckedChart, type CheckedTemplate } from '#selectors/helm/model';
import { blockOf } from '#selectors/helm/output';
import { parseTemplate } from '#selectors/helm/template';
import { tempFolder } from '#test/tempFolder';
import { documentOf } from '../support';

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

function rendered(name: string, asked?: Record<string, string[]>, selected = [DEPLOYMENT]) {
  const text = FILES[name]!;
  const anchor = { start: 0, end: 'selector'.length };
  const span = { start: 0, end: text.length };
  const selector = { anchor, span, selected, labels: '', owner: undefined, switches: '' };
  const values = new Map(Object.entries(asked ?? {}));
  const selectors = asked ? [{ ...selector, keys: [...values.keys()], values }] : [];
  const template: CheckedTemplate = { ...UNRENDERED, text, diagnostics: [], selectors };
  return [join(chart, name), template] as const;
}

const templates = new Map([
  rendered(PODS),
  rendered(SERVICE, { app: ['oven-web'], tier: ['hot'], zone: [] }),
  rendered(COLD, { tier: ['cold', 'cool'] }, []),
]);

const helperCalls = findHelperCalls([parseTemplate(HELPERS, FILES[HELPERS]!)]);

function references(name: string, line: number, text = FILES[name]!): string[] {
  const path = join(chart, name);
  const template = templates.get(path);
  const charts: Pick<OpenCharts, 'templateOf' | 'chartWith'> = {
    templateOf: () => (template?.text === text ? template : undefined),
    chartWith: () => ({ templates, helperCalls }),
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
  ['a file of values', 'values.yaml', 2, ['service.yaml:3']],
  ['a selector', SERVICE, 3, ['pods.yaml:1', 'service.yaml:3']],
])('finds the users from %s', (_, name, line, expected) => {
  expect(references(name, line)).toEqual(expected);
});

it.each([
  ['tier: cool', ['cold.yaml:2']],
  ['"tier": "cold" # why', ['cold.yaml:2']],
  ["tier: 'hot'\r", ['service.yaml:3']],
  ['{tier: hot, a: b}', ['service.yaml:3']],
  ['tier: unused', []],
  ['zone: any', ['service.yaml:1']],
  ['tier: "{{ .Values.heat }}"', ['service.yaml:3', 'cold.yaml:2']],
  ['tier: hot{{ .Values.heat }}', ['service.yaml:3', 'cold.yaml:2']],
  ['tier: *heat', ['service.yaml:3', 'cold.yaml:2']],
  ['tier: ""', ['service.yaml:3', 'cold.yaml:2']],
  ['# no key', []],
])('compares the value of %j in a file of values, if it is plain', (entry, expected) => {
  expect(references('values.yaml', 2, `podLabels:\n  ${entry}\n`)).toEqual(expected);
});

it('finds none in a template that was edited after its render', () => {
  expect(references(PODS, 3, `${FILES[PODS]}# new\n`)).toEqual([]);
});

describe("from a helper's label", () => {
  const define = (name: string, body: string): string =>
    `{{- define "${name}" }}\n${body}\n{{- end }}\n`;
  const helpers = [
    define('web', 'app: web'),
    define('db', 'app: db'),
    define('all', '{{ include "outer" . }}'),
    define('outer', '{{ template "web" . }}{{ if .Again }}{{ include "all" . }}{{ end }}'),
    define('custom', '{{ tpl .Values.labels . }}'),
  ].join('');
  const call = (name: string): string => `\n  {{- include ${name} . | nindent 2 }}`;
  const [WEB, DB] = [call('"web"'), call('"db"')];

  /** Whether the template's selector is listed. It selects the last labels of `pods`, or a packed workload. */
  function isListed(text: string, pods?: string, key = 'app'): boolean {
    const at = Math.max(0, text.indexOf('selector:'));
    const anchor = { start: at, end: at };
    const podsStart = new LineIndex(pods ?? '').positionAt(pods?.lastIndexOf('labels:') ?? 0);
    const path = join(chart, pods ? PODS : `charts/db.tgz-unpacked/${PODS}`);
    const selected = [{ ...DEPLOYMENT, path, start: podsStart }];
    const span = blockOf(text, anchor);
    const asked = { keys: [key], values: new Map(), labels: '' };
    const selector = { anchor, span, selected, ...asked, owner: '', switches: '' };
    const plain = { ...UNRENDERED, diagnostics: [] };
    const result: CheckedChart = {
      helperCalls: findHelperCalls([parseTemplate(HELPERS, helpers)]),
      templates: new Map([
        [join(chart, SERVICE), { ...plain, text, selectors: [selector] }],
        [join(chart, PODS), { ...plain, text: pods ?? '' }],
      ]),
    };
    const charts: Pick<OpenCharts, 'chartWith'> = { chartWith: () => result };
    const document = documentOf(helpers, pathToFileURL(join(chart, HELPERS)).href);
    const offset = helpers.indexOf('app: web');
    return referencesInChart(charts as OpenCharts, document, offset).length > 0;
  }

  it.each([
    ['calls it', `selector:${WEB}`],
    ['calls it through other helpers', `selector:${call('"all"')}`],
    ['is in an object that a helper writes', '{{ include "all" . }}'],
    ['gets it from a variable', '{{ $l := include "web" . }}\nselector:\n  {{ $l }}'],
    ['gets it from the dot', '{{ with include "web" . }}\nselector:\n  {{ . }}\n{{ end }}'],
    ['gets it from an alias', `labels: &own${WEB}\nselector: *own`],
    ['calls a computed name', `selector:${call('(print .Name)')}`],
    ['reaches tpl', `selector:${call('"custom"')}`],
    ['is in an object that tpl writes', '{{ range .Extra }}\n---\n{{ tpl . $ }}\n{{ end }}'],
  ])('lists a selector that %s', (_, text) => {
    expect(isListed(text)).toBe(true);
  });

  it.each([
    ['calls another helper', `selector:${DB}`],
    ['is beside a call of it', `labels:${WEB}\nselector:${DB}\nother:${WEB}`],
    ['is beside a computed name', `checksum: {{ include (print .File) . }}\nselector:${DB}`],
    ['is above a variable with it', `selector:${DB}\nports: []\n{{ $l := include "web" . }}`],
    ['names it in a comment', `selector:${DB}\n  {{/* include "web" . */}}`],
    ['has tpl in a string or a field', 'selector:\n  app: {{ .Values.tpl | default "a tpl" }}'],
  ])('skips a selector that %s', (_, text) => {
    expect(isListed(text)).toBe(false);
  });

  it('skips a selector that calls it, but lacks the key', () => {
    expect(isListed(`selector:${WEB}`, undefined, 'tier')).toBe(false);
  });

  it('lists a selector only if the labels of its own objects come from the helper', () => {
    const text = 'selector:\n  app: written';
    expect(isListed(text, `labels:${DB}\n---\nspec:\n labels:${WEB}`)).toBe(true);
    expect(isListed(text, `labels:${WEB}\n---\nspec:\n labels:${DB}`)).toBe(false);
  });
});
