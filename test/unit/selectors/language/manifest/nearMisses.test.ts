/** Small mistakes that must not pass as a clean manifest, and correct forms that look like them. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { shownMessage } from '#selectors/language/firstSentence';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';
import { openDocument, openQueries } from '#selectors/language/openDocument';
import { proposeFieldRepairs } from '#selectors/language/selectors/fieldSelectorFixes';
import { proposeRepairs } from '#selectors/language/selectors/labelSelectorFixes';
import { builtInSelectableFields } from '#selectors/language/selectors/selectableFields';
import { applyEdits } from '#common/sourceText/mappedText';
import { analyseYaml, fixed, marks } from './support';

const POD = 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n';
const WEB = `${POD}  labels: {app: web}\n---\n`;
const SERVICE = 'apiVersion: v1\nkind: Service\nspec: {selector: {app: db}}\n---\n';

const budget = (expression: string): string =>
  `apiVersion: policy/v1\nkind: PodDisruptionBudget\nspec: {selector: {matchExpressions: [{${expression}}]}}\n`;

const nodeTerm = (term: string): string =>
  `${POD}spec: {affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [${term}]}}}}\n`;

const messages = (text: string): string[] =>
  analyseYaml(text).diagnostics.map((each) => shownMessage(each, text));

describe('a manifest', () => {
  it.each([
    [`${POD}---\nfoo: {a\n`, 'syntax', '{'],
    [`${POD}\t\nspec: {}\n`, 'syntax', '\t'],
    [`${POD}\t# a\r\nspec: {}\n`, 'syntax', '\t'],
    [`${POD}  <<: base\n`, 'syntax', 'base'],
    ['a: [b\nnodeSelector: {a: b}\n', 'not-checked', '['],
    ['a: "b\nlabelSelector: a in b\n', 'not-checked', '"'],
    [`${POD.replace('kind', 'Kind')}spec: {nodeSelector: {}}\n`, 'not-checked', 'Kind'],
    ['[{"apiVersion": "v1", "kind": "Pod", "metadata": {}}]', 'not-checked', '"kind"'],
    ['apiVersion: app/v1\nkind: Deployment\n', 'unknown-resource', 'app/v1'],
    [`${POD}  label: {a: b}\n`, 'request', 'label'],
    [`${POD}spec: {node_selector: {a: b}}\n`, 'request', 'node_selector'],
    [`${POD}  labels: {app=web}\n`, 'read-as-other', 'app=web'],
    [budget('key: a, operator: Exists, value: b'), 'request', 'value'],
    [budget('key: a, key: b, operator: Exists'), 'no-effect', 'key'],
    [nodeTerm('{matchLabels: {a: b}}'), 'request', 'matchLabels'],
    [`${POD}  annotations: {a: 'keys(@)'}\n  labels: {a: 1}\n`, 'not-a-string', '1'],
    [nodeTerm('linux'), 'request', 'linux'],
    [WEB + budget('key: app, operator: In, values: [db]'), 'selects-no-pod', 'db'],
    [
      `${WEB}${SERVICE}apiVersion: monitoring.coreos.com/v1\nkind: ServiceMonitor\n`,
      'selects-no-pod',
      'db',
    ],
  ])('%j is reported as %s', (text, code, at) => {
    expect(marks(text)).toEqual([[code, at]]);
  });

  it.each([
    `${POD}---\n# the end\n`,
    `${POD}  annotations:\n    a: |\n      b\n      \t\n`,
    'a: [b\nc: d\n',
    'apiVersion: example.com/v1\nkind: Deployment\n',
    WEB + budget('key: app, operator: In, values: [db, web]'),
    `${WEB}${SERVICE}apiVersion: example.com/v1\nkind: Database\n`,
  ])('reports nothing for %j', (text) => {
    expect(marks(text)).toEqual([]);
  });

  it.each([`${POD}  labels:\n\u00a0\u00a0a: b\n`, `${POD}  labels:\n    a:\u00a0b\n`])(
    'names the no-break space in %j',
    (text) => {
      expect(messages(text)).toEqual([expect.stringMatching(/^Replace the no-break space/)]);
    },
  );

  it('has a fix for a misspelled field and a wrong group', () => {
    expect(fixed(`${POD}  Labels: {a: b}\n`, 'request')).toBe(`${POD}  labels: {a: b}\n`);
    expect(fixed('apiVersion: v1\nkind: Job\n', 'unknown-resource')).toContain('batch/v1\n');
  });

  it('changes not-checked to a syntax error when an object is added to the file', () => {
    const broken = 'a: [b\nselector: {}\n';
    const file = new ManifestFile(broken);
    expect(file.analyze().diagnostics).toMatchObject([{ code: 'not-checked' }]);
    file.update(`${broken}---\n${POD}`);
    expect(file.analyze().diagnostics).toMatchObject([{ code: 'syntax' }]);
  });
});

it('reads a YAML query whose lines end with CR', () => {
  const file = { uri: 'a.etcdlist.yaml', languageId: '', text: 'resource: pods\rlimit: 5\r' };
  for (const document of [openDocument(file)?.queryDocument, openQueries(file, {})]) {
    expect(document?.queries()).toMatchObject([{ request: { resource: 'pods', limit: '5' } }]);
  }
});

it('starts no diagnostic of the sample manifests with a field path', () => {
  const folder = join(import.meta.dirname, '../../../../manifests');
  const all = readdirSync(folder)
    .filter((name) => name.endsWith('.yaml'))
    .flatMap((name) => messages(readFileSync(join(folder, name), 'utf8')));
  expect(all.length).toBeGreaterThan(100);
  expect(all.filter((message) => /^[a-z]/.test(message))).toEqual([]);
});

describe('a selector', () => {
  it.each([
    ['app=my app', undefined],
    ['app=rock&roll', undefined],
    ['app~=web', undefined],
    ['n=>5', 'n>4'],
    ['app=we\u200bb', 'app=web'],
    ['app=a-and-b and tier=db', 'app=a-and-b,tier=db'],
    ["app==='web'", 'app=web'],
  ])('%j is fixed to %j', (text, expected) => {
    const [repair] = proposeRepairs(text);
    expect(repair && applyEdits(text, repair.edits)).toBe(expected);
  });

  it.each(['metadata.labels.app=a', 'metadata.uid=a'])(
    'suggests no spelling fix for %s',
    (text) => {
      expect(proposeFieldRepairs(text, builtInSelectableFields('pods'))).toEqual([]);
    },
  );

  it.each([
    ['pods', 'status.phase!=Completed', 'Such Pods are Succeeded'],
    ['pods', 'metadata.name=web-*', 'no wildcards'],
    ['pods', 'metadata.name=a\u2013b', 'dash'],
    ['pods', 'metadata.name=\u201ca\u201d', 'curly quotes'],
    ['pods', 'metadata.labels.app=a', 'use a label selector'],
    ['pods', 'involvedObject.name=a', 'Only events'],
    ['events', 'type=WARNING', 'Did you mean Warning?'],
    ['events', 'involvedObject.kind=pod', 'Did you mean Pod?'],
    ['secrets', 'type=opaque', 'Did you mean Opaque?'],
  ])('of %s with %s gets the advice "%s"', (resource, selector, advice) => {
    const text = `script: kubectl get ${resource} --field-selector '${selector}'\n`;
    expect(messages(text)).toEqual([expect.stringContaining(advice)]);
  });
});

it.each([
  'apiVersion: openslo/v1\nkind: Service\nmetadata: {name: a}\n',
  '- apiVersion: n9/v1alpha\n  kind: Service\n  metadata: {name: a}\n',
])('leaves the files of other tools alone: %j', (text) => {
  expect(marks(text)).toEqual([]);
});

it('warns of a workload without a selector, but not of a patch', () => {
  const text = `apiVersion: apps/v1
kind: Deployment
spec:
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: web
          image: nginx
`;
  expect(marks(text)).toEqual([['selects-no-pod', 'spec']]);
  expect(marks(text.replace('labels', 'annotations'))).toEqual([]);
  expect(marks(text.replace('image', 'workingDir'))).toEqual([]);
  expect(marks(`${text}  selector: {matchLabels: {app: web}}\n`)).toEqual([]);
});
