import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { hasPlaceholder, maskTemplates, overlapsAny } from '#selectors/language/yaml/templates';
import type * as counted from '#selectors/language/yaml/templates';
import { bySize } from '#test/testSize';
import { stepCounter } from '../../../support/countSteps';

const steps = stepCounter<typeof counted>('server/selectors/language/yaml/templates.ts');

const masked = (text: string): string => maskTemplates(text).text;

describe('a template', () => {
  it.each([
    ['a: {{ .x }}', 'a: xxxxxxxx'],
    ['a: "{{ .x }}"', 'a: "xxxxxxxx"'],
    ['a: {{ printf "}}" }} b', 'a: xxxxxxxxxxxxxxxxx b'],
    ['a: {{ printf `}}` }} b', 'a: xxxxxxxxxxxxxxxxx b'],
    ['a: {{/* }} */}} b', 'a: xxxxxxxxxxxx b'],
    ['a: {{{x}}} b', 'a: xxxxxxx b'],
    ['a: ${{ x }} b', 'a: xxxxxxxx b'],
    ['a: {% x %} b', 'a: xxxxxxx b'],
    ['{a: ${B}, c: d}', '{a: xxxx, c: d}'],
    ['a: <%= x %> b', 'a: xxxxxxxx b'],
    ['{{ .k }}: {{ .v }}', 'xxxxxxxx: xxxxxxxx'],
    ['a: {{ x\n  | y }} b', 'a: xxxxxxxxxxxxx b'],
    ['a: (@= x @) b', 'a: xxxxxxxx b'],
    ['a: << parameters.x >> b', `a: ${'x'.repeat(18)} b`],
    ['a: <<pipeline.git.branch>>', `a: ${'x'.repeat(23)}`],
    ['a: <<# matrix.x >>b<</ matrix.x >>', `a: ${'x'.repeat(15)}b${'x'.repeat(15)}`],
    ['a: << include(a.sh) >>', `a: ${'x'.repeat(19)}`],
    ['a: #@ f()', 'a: xxxxxx'],
    ['a: #@ f("b: c")\r\nb: 1', `a: ${'x'.repeat(12)}\r\nb: 1`],
    ['- #@ f()', '- xxxxxx'],
    ['- a: b #@ f()', '- a: xxxxxxxx'],
    ['a: "b" #@ f()', 'a: xxxxxxxxxx'],
    ['a: {{ .half\nb: 1', 'a: xxxxxxxx\nb: 1'],
    ['a: {{ .half\r\nb: 1', 'a: xxxxxxxx\r\nb: 1'],
  ])('next to other text is masked with letters: %j', (text, wanted) => {
    expect(masked(text)).toBe(wanted);
  });

  it.each([
    ['{{ if x }}\na: 1\n{{ end }}\n', '          \na: 1\n         \n'],
    ['  {{- x }} # why\n', '           # why\n'],
    ['{{ a }}{{ b }}\n', '              \n'],
    ['{{ a\n  b }}\n', '    \n      \n'],
    ['{{ a\r\n  b }}\r\n', '    \r\n      \r\n'],
    ['a:\n  {{- toYaml .x | nindent 2 }}\nb: 1\n', `a:\n${' '.repeat(30)}\nb: 1\n`],
  ])('on its own lines is masked with spaces: %j', (text, wanted) => {
    expect(masked(text)).toBe(wanted);
  });

  it.each([
    ['- {{ a }}\n  b: 1', '- xxxxxx:\n  b: 1'],
    ['- {{ a }} # c\r\n\r\n# d\r\n  b: 1', '- xxxxxx: # c\r\n\r\n# d\r\n  b: 1'],
    ['- {{ a }}\n{{ if c }}\n  b: 1', '- xxxxxx:\n          \n  b: 1'],
    ['- {{ a }}\nb: 1', '- xxxxxxx\nb: 1'],
    ['- {{ a }}\n  b', '- xxxxxxx\n  b'],
    ['- {{ a }}: 1\n  b: 1', '- xxxxxxx: 1\n  b: 1'],
    ['a: {{ a }}\n   b: 1', 'a: xxxxxxx\n   b: 1'],
    ['- #@a/b\n  b: 1', '-      \n  b: 1'],
  ])('is masked as a key only if it begins the map of an item: %j', (text, wanted) => {
    expect(masked(text)).toBe(wanted);
  });

  it.each([
    ['#@ load("a")\na: 1\n', '            \na: 1\n'],
    ['a:\n  #@overlay/match missing_ok=True\n  b: 1', `a:\n  ${' '.repeat(31)}\n  b: 1`],
    ['a: #@overlay/replace\n  b: 1', `a: ${' '.repeat(17)}\n  b: 1`],
    ['a: b #@overlay/remove\n', `a: b ${' '.repeat(16)}\n`],
  ])('in a ytt comment is masked with spaces: %j', (text, wanted) => {
    expect(masked(text)).toBe(wanted);
  });

  it.each([
    ['cat <<EOF >> b'],
    ['cat <<-EOF'],
    ['<<: *a'],
    ['<<: [*a, *b]'],
    ['a: b#@ c'],
    ['a: "b #@ c"'],
    ['a: << b >>'],
    ['a: b # c'],
  ])('is not found in %j', (text) => {
    expect(maskTemplates(text)).toEqual({ text, templates: [] });
  });

  it('leaves other text unchanged, except for a lone carriage return', () => {
    expect(masked('a: {b: {c: 1}}\r\n')).toBe('a: {b: {c: 1}}\r\n');
    expect(masked('a: 1\rb: 2')).toBe('a: 1\nb: 2');
  });

  it('keeps every other character in place, even when unbalanced', async () => {
    const part = fc.constantFrom(
      '{{',
      '}}',
      '"',
      '`',
      "'",
      '/*',
      '*/',
      '\n',
      'a: ',
      '{%',
      '(@',
      '@)',
      '<< a.',
      '>>',
      ' #@ ',
      ' #@x ',
      '%}',
      '\\',
    );
    await fc.assert(
      fc.property(fc.array(part, { maxLength: 30 }), (parts) => {
        const text = parts.join('');
        const { text: after, templates } = maskTemplates(text);
        expect(after).toHaveLength(text.length);
        for (let i = 0; i < text.length; i++) {
          if (!overlapsAny({ start: i, end: i + 1 }, templates)) expect(after[i]).toBe(text[i]);
        }
        for (const [i, { start, end }] of templates.entries()) {
          expect(end).toBeGreaterThan(start);
          expect(start).toBeGreaterThanOrEqual(templates[i - 1]?.end ?? 0);
        }
      }),
    );
  });

  it.each(['{{', '{{"', '{{`', '{{/*', '{{ "a" }}', '{{ x\n'])(
    'is masked in linear time: %j',
    (part) => {
      const stepsFor = (times: number): number =>
        steps((module) => module.maskTemplates(part.repeat(times)));
      const times = bySize(1_000, 30_000);
      expect(stepsFor(2 * times)).toBeLessThan(2.5 * stepsFor(times));
    },
  );
});

describe('hasPlaceholder', () => {
  it.each([
    '${APP}',
    '$APP',
    '$(APP)',
    'web-${ENV}',
    '{{ x }}',
    '((app))',
    '[[ app ]]',
    '@app@',
    '__APP__',
    '<name>',
    '%APP%',
    'app=%APP%',
    'app=<your app>',
    '#{app}#',
    '%(app)s',

    '<path:avp/data/web#app | base64encode>',
    'ENC[AES256_GCM,data:p673w==,iv:YY=,aad:UQ=,tag:A=]',
    'ref+vault://secret/web#/app',
    'op://vault/web/app',
    '?{gpg:targets/web}',
    '%{ if x }web%{ endif }',
    '(join(a, b))',
    'a-(@= x @)',
    'a #@ x',
    'a-<< parameters.x >>',
  ])('finds one in %s', (text) => {
    expect(hasPlaceholder(text)).toBe(true);
  });

  it.each([
    'web',
    'a.b/c',
    'a_b',
    '100%',
    'a@b',
    '',
    'a-_b',
    '<',
    '1$',
    'a in (b)',
    'a<5,b>3',
    'a<5,b>3',
  ])('finds none in %j', (text) => {
    expect(hasPlaceholder(text)).toBe(false);
  });
});
