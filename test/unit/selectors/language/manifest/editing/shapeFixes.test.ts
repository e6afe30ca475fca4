/** Quick fixes for matchLabels in a Service, a string for a list, and a colon without its space. */
import { describe, expect, it } from 'vitest';
import { applyEdits } from '#common/sourceText/mappedText';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';

const problems = (text: string) => new ManifestFile(text).analyze().diagnostics;

/** The text after the first problem's fix. Undefined if it has none. */
function fixed(text: string): string | undefined {
  const [first] = problems(text);
  expect(first).toBeDefined();
  const edits = first?.fixes[0]?.edits;
  return edits && applyEdits(text, edits);
}

function expectFix(wrong: string, right: string): void {
  expect(fixed(wrong)).toBe(right);
  expect(problems(right)).toEqual([]);
}

const service = (selector: string): string =>
  `apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec:\n  selector:${selector}\n  ports: [{port: 80}]\n`;

describe('matchLabels in a Service', () => {
  const WRAPPED = '\n    matchLabels:\n      app: web';

  it('is marked, and the message says that a Service takes the labels directly', () => {
    const text = service(WRAPPED);
    const [found, ...others] = problems(text);
    expect(text.slice(found?.span.start, found?.span.end)).toBe('matchLabels');
    expect(found?.advice).toBe('A Service takes the labels directly, without matchLabels.');
    expect(found?.message).toContain('cannot unmarshal object');
    expect(others).toEqual([]);
  });

  it('names no Service in another kind', () => {
    const pod = `apiVersion: v1\nkind: Pod\nspec:\n  nodeSelector:${WRAPPED}\n`;
    expect(problems(pod)[0]?.advice).toMatch(/^This field takes/);
  });

  it.each([
    [WRAPPED, '\n    app: web'],
    [`${WRAPPED} # a\n      # b\n      tier: x`, '\n    app: web # a\n    # b\n    tier: x'],
    ['\n    matchLabels: {app: web}', '\n    {app: web}'],
    [' {matchLabels: {app: web, tier: x}}', ' {app: web, tier: x}'],
  ])('is removed from %j', (wrong, right) => {
    expectFix(service(wrong), service(right));
    expectFix(service(wrong).replaceAll('\n', '\r\n'), service(right).replaceAll('\n', '\r\n'));
  });

  it.each([
    `${WRAPPED}\n    app: api`,
    '\n    matchLabels: # why\n      app: web',
    '\n    matchLabels: &pods\n      app: web',
    `${WRAPPED}\n      {{- include "labels" . | nindent 6 }}`,
    '\n    other:\n      app: web',
  ])('has no fix in %j', (selector) => {
    expect(problems(service(selector)).flatMap(({ fixes }) => fixes)).toEqual([]);
  });

  it('may be the key of a label', () => {
    expect(problems(service('\n    matchLabels: web'))).toEqual([]);
  });
});

describe('values that are no list', () => {
  const head = 'apiVersion: policy/v1\nkind: PodDisruptionBudget\nspec:\n  selector:\n';
  const budget = (values: string): string =>
    `${head}    matchExpressions:\n    - key: app\n      operator: In\n      values: ${values}\n`;

  it.each([
    ['web', '[web]'],
    ['"web" # a', '[web] # a'],
    ['web, api', '[web, api]'],
    ['1.10', "['1.10']"],
    ['true', "['true']"],
  ])('become one: %s', (wrong, right) => expectFix(budget(wrong), budget(right)));

  it('get quotes in JSON', () => {
    const json = (values: unknown): string =>
      JSON.stringify({
        apiVersion: 'policy/v1',
        kind: 'PodDisruptionBudget',
        spec: { selector: { matchExpressions: [{ key: 'app', operator: 'In', values }] } },
      });
    expectFix(json('web'), json(['web']));
  });

  it.each(['web api', '""', '{a: b}', '&a web', '>-\n        web'])('have no fix: %j', (values) => {
    expect(fixed(budget(values))).toBeUndefined();
  });

  it('have no fix where the items are maps', () => {
    expect(fixed(`${head}    matchExpressions: app\n`)).toBeUndefined();
  });
});

describe('a colon without its space', () => {
  it.each([
    '\n    app:web',
    '\n    app:web\n    example.com/tier:x',
    '\n    tier: x\n    app:web',
    '\n    app:web\n    tier: x',
    ' {app:web}',
  ])('gets one in %j', (wrong) => {
    expectFix(service(wrong), service(wrong.replace(/:(?=\w)/g, ': ')));
  });

  it.each([
    ['\n    version:1.0', '\n    version: "1.0"'],
    [
      '\n    app: web\n  # why\n\n    public:yes # c',
      '\n    app: web\n  # why\n\n    public: "yes" # c',
    ],
    ['\n    version:1.0\n    app: web', '\n    version: "1.0"\n    app: web'],
    [' {version:1.0}', ' {version: "1.0"}'],
    ['\n    version:1.0 beta', '\n    version: 1.0 beta'],
    [' &s\n    app: web\n    version:1.0', ' &s\n    app: web\n    version: "1.0"'],
    [
      ' {app: web}\n  annotations:\n    a: b\n    port:80',
      ' {app: web}\n  annotations:\n    a: b\n    port: "80"',
    ],
    [' {app: web}\n  replicas:3', ' {app: web}\n  replicas: 3'],
  ])('also gets quotes where a label needs them: %j', (wrong, right) => {
    expect(fixed(service(wrong))).toBe(service(right));
  });

  it('gets one where matchLabels is missing too, but a half-typed member gets no mark', () => {
    const budget = (selector: string): string =>
      `apiVersion: policy/v1\nkind: PodDisruptionBudget\nspec:\n  selector: ${selector}\n`;
    expect(fixed(budget('{app:web}'))).toBe(budget('{app: web}'));
    expectFix(budget('{app: web}'), budget('{matchLabels: {app: web}}'));
    expect(problems(budget('{matchL}'))).toEqual([]);
  });

  it.each([' app:web', '\n    http://web', '\n    app=web', '\n    "app:web"', ' {app}'])(
    'has no fix in %j',
    (selector) => expect(fixed(service(selector))).toBeUndefined(),
  );
});
