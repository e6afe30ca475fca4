import { describe, expect, it } from 'vitest';
import { selectorHover } from '#selectors/language/stored/selectorHover';
import { marks, sites } from './support';

const indented = (text: string, width: number): string =>
  text.replaceAll('\n', `\n${' '.repeat(width)}`);

/** Each part continues the line of its key. */
const deployment = (
  selector: string,
  labels: string,
  container = '',
): string => `apiVersion: apps/v1
kind: Deployment
spec:
  selector:
    matchLabels:${indented(selector, 6)}
  template:
    metadata:
      labels:${indented(labels, 8)}
    spec:
      containers:
        - name: main${indented(container, 10)}
`;

const WEB = '\napp: web';
const API = '\napp: api';
const MISMATCH = [['template-labels', 'app: web']];
const either = (one: string, other: string): string =>
  `\n{{- if .Values.a }}${one}\n{{- else }}${other}\n{{- end }}`;

describe('a template in a workload', () => {
  it.each([
    [WEB, API, '\nimage: ${IMAGE}'],
    [WEB, '\ntier: db', '\nimage: {{ .Values.image }}\n{{- include "rest" . }}'],
    [WEB, '\nrelease: {{ .Release.Name }}', ''],
    [WEB, '\n{{- /* Note */}}\ntier: db', ''],
    [`${WEB}\nrelease: {{ .Release.Name }}`, `${API}\nrelease: {{ .Release.Name }}`, ''],
    [` {{- include "a" . | nindent 6 }}${WEB}`, ` {{- include "b" . | nindent 8 }}${API}`, ''],
    [WEB, `${API}\n{{- with .Values.more }}\n{{- toYaml . | nindent 8 }}\n{{- end }}`, ''],
  ])('does not hide a mismatch: %j, %j, %j', (selector, labels, container) => {
    expect(marks(deployment(selector, labels, container))).toEqual(MISMATCH);
  });

  it('does not hide that the key of a templated value is missing', () => {
    expect(marks(deployment('\nname: {{ .Values.a }}', API))).toEqual([
      ['template-labels', 'name'],
    ]);
  });

  it.each([
    [WEB, '\napp: {{ .Values.app }}'],
    [WEB, '\napp:\n  {{ .Values.app }}'],
    [WEB, '\ntier: db\n{{- include "labels" . | nindent 8 }}'],
    [WEB, '\ntier: db\n{{ include "labels" . }}'],
    [WEB, '\n{{ .Values.key }}: web'],
    [WEB, either(WEB, API)],
    [either(API, WEB), either(WEB, API)],
    [WEB, `\n{% if a %}${WEB}\n{% else %}${API}\n{% endif %}`],
  ])('may make the labels match: %j, %j', (selector, labels) => {
    expect(marks(deployment(selector, labels))).toEqual([]);
  });

  it('is checked in each branch of an if, whose keys are no duplicates', () => {
    const [good, bad] = [`\n${deployment(API, API)}`, `\n${deployment(WEB, API)}`];
    expect(marks(either(good, good))).toEqual([]);
    expect(marks(either(bad, good))).toEqual(MISMATCH);
    expect(marks(either(good, bad))).toEqual(MISMATCH);
  });

  it('does not hide a duplicate key within one branch', () => {
    const text = either(`\n${deployment(WEB, `${API}${WEB}\ntier: db`)}`, '');
    expect(marks(text)).toEqual([['no-effect', 'app']]);
  });

  it('does not hide a spread constraint that misses its own Pods', () => {
    const spread = 'topologySpreadConstraints: [{labelSelector: {matchLabels: {app: web}}}]';
    const text = `${deployment(API, API, '\nimage: ${IMAGE}')}      ${spread}\n`;
    expect(marks(text)).toEqual([['selects-no-pod', 'app: web']]);
  });
});

it.each([
  '|\n    {{ with secret "a" }}\n    b={{ .Data.b }}\n    {{ end }}',
  '|\n    {{ range .A\n       .B }}\n    {{ end }}',
  '"{{"',
  "'${'",
  '>\n    echo {% raw',
  '|\n    {{- include "a" . | nindent 4 }}\n    b\n  {{- include "c" . | nindent 2 }}',
])('checks what follows a text with braces: %j', (value) => {
  const text = `apiVersion: v1\nkind: Pod\nmetadata:\n  name: ${value}\n  labels: {a: b/c}\n  uid: "%} }}"\n`;
  expect(marks(text)).toEqual([['label-value', 'b/c']]);
});

it('says in the hover that kubectl apply drops a label without a value', () => {
  const hover = (value: string): string =>
    selectorHover(
      sites(`apiVersion: v1\nkind: Service\nspec: {selector: {app: ${value}}}`)[0]!,
      undefined,
    );
  expect(hover('')).toContain('label **app** has no value: kubectl apply drops it');
  expect(hover('""')).toContain('label **app** is the empty text');
});
