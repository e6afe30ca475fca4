import { describe, expect, it } from 'vitest';
import { applyEdits } from '#common/sourceText/mappedText';
import { analyseYaml, found, marks, selects, yaml } from '../support';

/** The text after the preferred fix of the first diagnostic. */
function fixedFirst(text: string): string {
  const [first] = analyseYaml(text).diagnostics;
  return applyEdits(text, first!.fixes.find(({ isPreferred }) => isPreferred)!.edits);
}

const deployment = (selector: string): string =>
  `apiVersion: apps/v1\nkind: Deployment\nspec:\n  replicas: 1\n  selector:${selector}\n`;

describe('an unknown field in a label selector', () => {
  it.each([
    [' {app: web}', ['app']],
    ['\n    app: web\n    tier: db', ['app', 'tier']],
    ['\n    matchLabels: {app: web}\n    tier: db', ['tier']],
    ['\n    matchLabel: {app: web}', ['matchLabel']],
  ])('is reported by name, not as an empty selector: %j', (selector, names) => {
    const text = deployment(selector);
    expect(found(text)).toEqual(
      names.map((name) => [
        'request',
        name,
        `strict decoding error: unknown field "spec.selector.${name}"`,
      ]),
    );
    expect(selects(text)).toEqual(['pods -: -']);
  });

  it.each([
    [' {app: web}', ' {matchLabels: {app: web}}'],
    [' { app: web, tier: db }', ' { matchLabels: {app: web, tier: db} }'],
    ['\n    app: web', '\n    matchLabels:\n      app: web'],
    [
      '\n    app: web # x\n    tier: "db"',
      '\n    matchLabels:\n      app: web # x\n      tier: "db"',
    ],
    ['\n    matchLabel: {app: web}', '\n    matchLabels: {app: web}'],
  ])('is fixed to use matchLabels: %j', (selector, wanted) => {
    const text = deployment(selector);
    expect(fixedFirst(text)).toBe(deployment(wanted));
    expect(marks(deployment(wanted))).toEqual([]);
  });

  it('is fixed in JSON and with CRLF line endings', () => {
    const json = '{"apiVersion":"apps/v1","kind":"Deployment","spec":{"selector":{"app":"web"}}}';
    expect(fixedFirst(json)).toBe(json.replace('{"app":"web"}', '{"matchLabels": {"app":"web"}}'));
    const text = deployment('\n    app: web').replaceAll('\n', '\r\n');
    expect(fixedFirst(text)).toBe(
      deployment('\n    matchLabels:\n      app: web').replaceAll('\n', '\r\n'),
    );
  });

  it.each([
    ['\n    {{- include "a" . | nindent 4 }}'],
    ['\n    {{ a }}: b'],
    ['\n    matchLabels: {app: web}\n    match'],
  ])('is not reported for a template or a half-typed key: %j', (selector) => {
    expect(marks(deployment(selector)).map(([code]) => code)).not.toContain('request');
  });

  it('is not reported in an unknown custom resource', () => {
    expect(marks(deployment(' {app: web}').replace('apps/v1', 'example.com/v1'))).toEqual([]);
  });
});

describe('a label whose value is not a string', () => {
  const service = (selector: string): string =>
    `apiVersion: v1\nkind: Service\nmetadata: {labels: {x: z}}\nspec: {selector: ${selector}}\n`;
  const goError = (type: string): string =>
    `json: cannot unmarshal ${type} into Go struct field ServiceSpec.spec.selector of type string`;

  it.each([
    ['{matchLabels: {app: web}}', 'matchLabels', 'object'],
    ['{app: [web]}', '[web]', 'array'],
  ])('is reported in %s', (selector, key, type) => {
    const [[code, at, message] = []] = found(service(selector));
    expect([code, at]).toEqual(['not-a-string', key]);
    expect(message).toContain(goError(type));
  });

  it('is reported in metadata.labels', () => {
    const text = service('{app: web}').replace('{x: z}', '{a: {b: c}}');
    expect(marks(text)).toEqual([['not-a-string', '{b: c}']]);
  });

  it('is not reported when a template writes the value', () => {
    expect(marks(service('{app: {{ toYaml . }}}'))).toEqual([]);
    expect(
      marks(yaml`
      apiVersion: v1
      kind: Service
      spec:
        selector:
          app:
            {{- toYaml .Values.app | nindent 6 }}
      `),
    ).toEqual([]);
  });
});
