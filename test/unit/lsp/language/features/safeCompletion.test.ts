/** What completion holds back, or adds, so that its first item is safe to apply. */
import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ObjectIndex } from '#selectors/language/across/objectIndex';
import { offeredLabels, type OfferedLabel } from '#selectors/language/across/offeredLabels';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';

/** Completes at `‸` in a file that has the others beside it. */
function offers(marked: string, ...others: string[]): OfferedLabel[] {
  const index = new ObjectIndex();
  const text = marked.replace('‸', '');
  for (const [i, each] of [text, ...others].entries()) {
    index.set(resolve(`/shop/${i}.yaml`), new ManifestFile(each).analyze().summary);
  }
  const context = new ManifestFile(text).completionContextAt(marked.indexOf('‸'));
  return context ? offeredLabels(context, [{ index, path: resolve('/shop/0.yaml') }]) : [];
}

const texts = (marked: string, ...others: string[]): string[] =>
  offers(marked, ...others).map(({ text }) => text);
const head = (apiVersion: string, kind: string, name: string): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: ${name}}\nspec:\n`;
const workload = (name: string, labels: string, rest = ''): string =>
  `${head('apps/v1', 'Deployment', name)}  template:
    metadata:
      labels:
        ${labels.replaceAll(', ', '\n        ')}
    spec:
      containers: [{name: a}]
${rest}`;

describe("a workload's selector", () => {
  const EMPTY = '  selector:\n    matchLabels:\n      ‸\n';
  const CALL = '{{- include "web.selectorLabels" . | nindent 8 }}';

  it.each([
    ['app: web, mesh: wanted', 'app: web'],
    ['team: a, app: b, instance: c, component: d', 'app: b, instance: c, component: d'],
    ['app: a, release: {{ .Release.Name }}, x: b', 'app: a, release: {{ .Release.Name }}'],
    ['team: red, run: web', 'run: web'],
    ['team: web, app: shop', 'app: shop'],
    ['team: red', 'team'],
    ['app: a, gate: {{ .name }}', 'app'],
    [`${CALL}, component: a, gate: {{ .name }}`, 'component'],
    ['app: a, heritage: {{ .Release.Service }}', 'app: a'],
    ['app: a, version: {{ .Chart.Version }}', 'app: a'],
    [`${CALL}, component: a, team: b`, `${CALL.replace('8', '6')}, component: a`],
  ])('gets only the labels that name it, of %s', (labels, wanted) => {
    expect(texts(workload('web', labels, EMPTY))[0]).toBe(wanted);
  });

  it("is filled from the render, although a helper fills in the chart's version", () => {
    const path = resolve('/shop/templates/web.yaml');
    const { summary } = new ManifestFile(workload('web', 'app: a, chart: a-1.2.0')).analyze();
    const labelTemplates = new Map([['chart', 'a-{{ .Chart.Version }}']]);
    const objects = summary!.objects.map((it) => ({ ...it, anyRelease: 'r', labelTemplates }));
    const index = new ObjectIndex();
    index.set(path, { objects, editedKeys: [] });
    const text = workload('"{{ .name }}"', '{{- include "labels" . | nindent 8 }}', EMPTY);
    const context = new ManifestFile(text.replace('‸', '')).completionContextAt(text.indexOf('‸'));
    expect(offeredLabels(context!, [{ index, path }])[0]?.text).toBe('app: a');
  });

  it('gets a bare matchLabels if no label names it', () => {
    expect(texts(workload('web', 'team: red', '  selector:\n    ‸\n'))).toEqual(['matchLabels:']);
  });

  it("starts with a key if those labels also select another workload's Pods", () => {
    const canary = workload('web-canary', 'app: web, track: canary', EMPTY);
    expect(texts(canary, workload('web', 'app: web'))).toEqual(['app', 'app: web', 'track']);
    expect(texts(canary, workload('web-canary', 'app: web'))[0]).toBe('app: web');
    expect(texts(workload('"{{ .Values.name }}"', 'app: web', EMPTY))[0]).toBe('app: web');
  });

  it("starts with the chart's helper, whatever the labels beside that select", () => {
    const text = workload('web', `${CALL}, component: a`, EMPTY);
    expect(texts(text, workload('db', 'component: a'))[0]).toContain('include');
  });
});

describe("a monitor's selector", () => {
  const MONITOR = `${head('monitoring.coreos.com/v1', 'ServiceMonitor', 'web')}  selector: {matchLabels: {‸}}\n`;
  const service = (name: string, labels: string): string =>
    `${head('v1', 'Service', `${name}, labels: {${labels}}`)}  ports: []\n`;

  it.each([
    ['app: shop, component: a, probed: shop', 'app: shop, component: a'],
    ['team: red, service: web', 'service: web'],
    ['team: red', 'team'],
  ])('gets only the labels that name a Service with %s', (labels, wanted) => {
    expect(texts(MONITOR, service('web', labels))[0]).toBe(wanted);
  });

  it('starts with a key if only another label tells two Services apart', () => {
    const web = service('web', 'app: shop, scraped: a');
    expect(texts(MONITOR, web, service('db', 'app: shop'))[0]).toBe('app');
    expect(texts(MONITOR, web, service('db', 'app: shop, scraped: a'))[0]).toBe('app: shop');
  });
});

it('completes a spread constraint whose item begins with a template', () => {
  const spread = `      topologySpreadConstraints:
      - {{ toYaml .Values.spread | indent 8 | trim }}
        labelSelector:
          matchLabels:
            ‸
`;
  expect(texts(workload('web', 'app: web', spread))[0]).toBe('app: web');
});

it("offers a Node's role without a value, even if another file has one", () => {
  const role = 'node-role.kubernetes.io/control-plane';
  const pod = (name: string, labels: string): string =>
    `${head('v1', 'Pod', name)}  nodeSelector: {${labels}}\n`;
  const other = pod('b', `${role}: ''`);
  expect(texts(pod('a', '‸'), other).filter((it) => it.includes(role))).toEqual([role]);
  expect(texts(pod('a', `${role}: ‸`), other)).toEqual([]);
});

describe("the object's own name", () => {
  const service = (name: string, labels: string): string =>
    `${head('v1', 'Service', name)}  selector: {${labels}}\n`;
  const DB = workload('db-main', 'app: pg, tier: data');

  it.each([
    ['till-service', 'app: ‸', ['till', 'pg']],
    ['till', 'tier: ‸', ['data']],
    ['till', 'component: ‸', []],
    ['till', 'tier: data, app: ‸', ['pg']],
    ['db', 'app: ‸', ['pg']],
  ])('is a value if nothing speaks for another: %s, %s', (name, labels, wanted) => {
    expect(texts(service(name, labels), DB)).toEqual(wanted);
  });

  it("keeps the only neighbor's selector from leading, unless they share a word or the file", () => {
    expect(texts(service('till', '‸'), DB)[0]).toBe('app');
    for (const name of ['db-reader', 'pg-reader']) {
      expect(texts(service(name, '‸'), DB)[0]).toBe('app: pg, tier: data');
    }
    expect(texts(`${DB}---\n${service('till', '‸')}`)[0]).toBe('app: pg, tier: data');
  });
});

it.each([
  ['podAntiAffinity', '[{labelSelector: {matchExpressions: [{key: ‸}]}}]', 'app'],
  ['podAntiAffinity', '[{podAffinityTerm: {labelSelector: {matchLabels: {app: ‸}}}}]', 'web'],
  ['nodeAffinity', '[{preference: {matchExpressions: [{key: ‸}]}}]', 'kubernetes.io/os'],
])('completes a term of %s under a templated key: %s', (field, terms, wanted) => {
  const under = (key: string): string =>
    workload('web', 'app: web', `      affinity:\n        ${field}:\n          ${key}: ${terms}\n`);
  expect(texts(under('{{ .Values.rule }}'))[0]).toBe(wanted);
  expect(texts(under('other'))).toEqual([]);
});
