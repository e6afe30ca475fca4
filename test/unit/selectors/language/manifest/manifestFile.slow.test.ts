import * as fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';
import * as analyse from '#selectors/language/manifest/prefilter';
import * as parse from '#selectors/language/yaml/parseYaml';
import { COST_OF_DOCUMENT } from '#selectors/language/manifest/limits';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';
import { bySize, runs } from '#test/testSize';
import { analyseYaml, found, marks } from './support';
import { runRules } from '#selectors/language/across/runRules';

vi.mock('#selectors/language/yaml/parseYaml', { spy: true });

afterEach(() => {
  vi.mocked(parse.parseYaml).mockClear();
  vi.mocked(parse.tryParseYaml).mockClear();
});

const parsed = (): string[] =>
  [parse.parseYaml, parse.tryParseYaml].flatMap((each) =>
    vi.mocked(each).mock.calls.map(([text]) => text),
  );

const pod = (name: string, labels: string): string =>
  `apiVersion: v1\nkind: Pod\nmetadata:\n  name: ${name}\n  labels: ${labels}\n`;
const service = 'apiVersion: v1\nkind: Service\nspec: {selector: {app: web}}\n';

describe('a document separator and templates', () => {
  const wrong = pod('a', '{app: x y}');

  it.each([
    [`{{- /*\n---\n${wrong}*/ -}}\n${service}`],
    [`{{/*\n{{ x }}\n---\n${wrong}\n...\n*/}}\n${service}`],
    [`{{- include "x"\n---\n-}}\n${service}`],
  ])('starts no document inside a template: %j', (text) => {
    expect(marks(text)).toEqual([]);
    expect(analyseYaml(text).selectors).toHaveLength(1);
    expect(
      new ManifestFile(text.replace('app: web', 'app: ')).completionContextAt(text.indexOf('web'))
        ?.kind,
    ).toBe('labelValue');
  });

  it.each([
    [`a: {{ half\n---\n${wrong}x: {{ y }}\n`],
    [`a: {{ half\n---\n${wrong}`],
    [`{{ x }}\n---\n${wrong}---\na: {{ y }}`],
  ])('starts a document outside a template, even after an unclosed one: %j', (text) => {
    expect(marks(text)).toEqual([['label-value', 'x y']]);
  });
});

describe('ManifestFile', () => {
  it('parses only the changed document again', () => {
    const documents = ['a', 'b', 'c'].map((name) => `---\n${pod(name, '{app: x y}')}`);
    const file = new ManifestFile(documents.join(''));
    const before = file.analyze();
    expect(parsed()).toHaveLength(3);
    const second = documents[0]!.length;
    const at = documents.join('').indexOf('name: b') + 'name: b'.length;
    file.update(`${documents.join('').slice(0, at)}etter${documents.join('').slice(at)}`);
    const after = file.analyze();
    expect(parsed()).toHaveLength(4);
    expect(parsed()[3]).toBe(documents[1]!.replace('name: b', 'name: better'));
    expect(
      after.diagnostics.map(({ span }) => span.start - (span.start > second + 60 ? 5 : 0)),
    ).not.toEqual([]);
    expect(after.diagnostics.map(({ span }) => span.start)).toEqual(
      before.diagnostics.map(({ span }, i) => span.start + (i === 0 ? 0 : 5)),
    );
    file.update(documents.join(''));
    expect(file.analyze()).toEqual(before);
    expect(file.analyze()).toBe(file.analyze());
  });

  it('parses only one document for completion', () => {
    const text = `---\n${pod('a', '{app: x}')}---\n${pod('b', '{app: }')}---\n${pod('c', '{app: x}')}`;
    const file = new ManifestFile(text);
    expect(file.completionContextAt(text.indexOf('app: }') + 5)?.kind).toBe('labelValue');
    expect(parsed()).toHaveLength(1);
  });

  it('gives the same analysis after any edits as a new file', async () => {
    const line = fc.constantFrom(
      '---\n',
      '...\n',
      service,
      pod('a', '{app: web}'),
      pod('b', '\n    app: a b\n    c: yes'),
      '{{ if x }}\n',
      'labelSelector: a=b=c\n',
      '  x\n',
      '\ufeff',
      'run: |\n  kubectl get po -l a==\n',
      '\r\n',
      '*a',
    );
    const edit = fc.tuple(fc.nat(), fc.nat(), line);
    await fc.assert(
      fc.property(
        fc.array(line, { maxLength: 8 }),
        fc.array(edit, { maxLength: 5 }),
        (lines, edits) => {
          let text = lines.join('');
          const file = new ManifestFile(text);
          for (const [from, length, put] of edits) {
            file.analyze();
            const start = from % (text.length + 1);
            const end = Math.min(text.length, start + (length % 20));
            text = text.slice(0, start) + put + text.slice(end);
            file.update(text);
          }
          expect(file.analyze()).toEqual(new ManifestFile(text).analyze());
        },
      ),
      runs(30, 100),
    );
  });

  it('keeps diagnostics sorted and inside the text, wherever it is cut off', () => {
    const text = [service, pod('a', '{app: a b, c: 5}'), 'labelSelector: "a=\\u0062=c"\n'].join(
      '---\n',
    );
    for (let end = 0; end <= text.length; end++) {
      const part = text.slice(0, end);
      const { diagnostics, selectors } = analyseYaml(part);
      let last = 0;
      for (const { span, fixes } of diagnostics) {
        expect(span.start).toBeGreaterThanOrEqual(last);
        expect(span.end).toBeLessThanOrEqual(end);
        for (const each of fixes.flatMap((fix) => fix.edits)) {
          expect(each.span.end).toBeLessThanOrEqual(end);
        }
        last = span.start;
      }
      for (const { span } of selectors) expect(span.end).toBeLessThanOrEqual(end);
    }
  });

  it('finds the narrowest selector', () => {
    const text =
      'apiVersion: karpenter.sh/v1\nkind: NodePool\nspec:\n  x: {labelSelector: "a=b"}\n';
    const file = new ManifestFile(text);
    expect(file.selectorAt(text.indexOf('a=b'))?.form).toBe('text');
    expect(file.selectorAt(3)).toBeUndefined();
  });

  it('handles a BOM, tabs, CRLF, comments and directives', () => {
    const text = `\ufeff%YAML 1.1\n---\t# one\n${pod('a', '{app:\ta b}\t# x')}`;
    expect(marks(text)).toEqual([['label-value', 'a b']]);
    expect(marks(text.replaceAll('\n', '\r\n'))).toEqual([['label-value', 'a b']]);
    expect(marks(pod('a', '{app: a b}').replaceAll('\n', '\r'))).toEqual([['label-value', 'a b']]);
  });

  it('compares Services with Pods across its documents', () => {
    const file = new ManifestFile(`${service}---\n${pod('a', '{app: api}')}`);
    expect(runRules(file.analyze()).diagnostics.map(({ code }) => code)).toEqual([
      'selects-no-pod',
    ]);
    file.update(`${service}---\n${pod('a', '{app: web}')}`);
    expect(runRules(file.analyze()).diagnostics).toEqual([]);
  });
});

describe('content without selectors', () => {
  it.each([
    ['no selector and no label', 'a: 1\nb: {c: d}\n'],
    ['a binary file', `label\0\x01${'\x02selector'.repeat(10)}`],
  ])('is not parsed: %s', (_what, text) => {
    expect(found(text)).toEqual([]);
    expect(parsed()).toEqual([]);
  });

  it.each(['CustomResourceDefinition', 'ConfigMap', 'Secret'])(
    'is parsed below the metadata of a %s only for syntax errors',
    (kind) => {
      const head = `apiVersion: v1\nkind: ${kind}\nmetadata:\n  labels: {a: b c}\n`;
      const whole = `${head}spec:\n  labelSelector: a=b=c\n`;
      expect(marks(whole)).toEqual([['label-value', 'b c']]);
      expect(parsed()).toEqual([head, whole]);
      const turned = `spec:\n  x: 1\n${head}`;
      expect(marks(turned)).toEqual([['label-value', 'b c']]);
      expect(analyse.withoutLongBody(`kind: ${kind}\nspec: 1\n`)).toBe(`kind: ${kind}\nspec: 1\n`);
    },
  );
});

describe('limits', () => {
  const notChecked = (text: string, options = {}): string[] =>
    found(text, options).flatMap(([code, , message]) => (code === 'not-checked' ? [message] : []));

  it('reports a document or file that is too large to check', () => {
    const text = `# x\n${pod('a', `{app: ${'x'.repeat(100)}}`)}`;
    expect(found(text, { limits: { document: 150 } })).toEqual([
      ['not-checked', '# x', 'Not checked: this document is too large.'],
    ]);
    const three = Array.from({ length: 3 }, () => `---\n${pod('a', '{app: a b}')}`).join('');
    const cost = three.length / 3 + COST_OF_DOCUMENT;
    expect(
      found(three, { limits: { file: 2 * cost } }).map(([code, covered]) => [code, covered]),
    ).toEqual([
      ['label-value', 'a b'],
      ['label-value', 'a b'],
      ['not-checked', '---'],
    ]);
    expect(notChecked(three, { limits: { file: 3 * cost - 1 } })).toEqual([
      'Not checked from here on: the file is too large or has too many documents.',
    ]);
    expect(notChecked(three, { limits: { file: 3 * cost } })).toEqual([]);
  });

  it('reports no unmatched Service when a skipped document may hold its Pods', () => {
    const other = `---\n${pod('b', '{app: db}')}`;
    const large = `---\n${pod('c', `{app: web, x: ${'x'.repeat(60)}}`)}`;
    const text = `${service}${other}${large}`;
    const codes = (limits: object): string[] => found(text, { limits }).map(([code]) => code);
    expect(codes({})).toEqual([]);
    expect(codes({ document: 120 })).toEqual(['not-checked']);
    expect(codes({ file: text.length + 2 * COST_OF_DOCUMENT })).toEqual(['not-checked']);
    const broken = `${service}${other}---\nx: "\n${pod('c', '{app: web}')}`;
    expect(found(broken).map(([code]) => code)).toEqual(['syntax']);
    expect(found(service + other).map(([code]) => code)).toEqual(['selects-no-pod']);
  });

  it('counts the omitted diagnostics', () => {
    const three = Array.from({ length: 3 }, () => `---\n${pod('a', '{app: a b}')}`).join('');
    const few = analyseYaml(three, { limits: { diagnosticsPerFile: 2 } });
    expect(few.diagnostics).toHaveLength(2);
    expect(few.omitted).toEqual({ 'label-value': 1 });
    expect(analyseYaml(three, { limits: { diagnosticsPerFile: 3 } }).omitted).toEqual({});
    const many = pod('a', `{${Array.from({ length: 50 }, (_, i) => `a${i}: b c`).join(', ')}}`);
    const cut = analyseYaml(many, { limits: { diagnosticsPerDocument: 7 } });
    expect(cut.diagnostics).toHaveLength(7);
    expect(cut.omitted).toEqual({ 'label-value': 43 });
    expect(analyseYaml(many).omitted).toEqual({});
  });

  it('keeps a severe diagnostic that follows minor ones', () => {
    const empty = '{podSelector: {}}, '.repeat(5);
    const text = `apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nspec: {podSelector: {matchLabels: {a: b}}, ingress: [{from: [${empty}{podSelector: {matchLabels: {a: b c}}}]}]}\n`;
    const plain = analyseYaml(text, { limits: { diagnosticsPerDocument: 1 } });
    expect(plain.diagnostics.map(({ code }) => code)).toContain('label-value');
  });

  it('counts the omitted selectors', () => {
    const two = `labelSelector: a=b\n---\nlabelSelector: c=d\n`;
    const { selectors, selectorCount } = analyseYaml(two, { limits: { selectorsPerFile: 1 } });
    expect(selectors).toHaveLength(1);
    expect(selectorCount).toBe(2);
  });

  it('counts cached documents against the file limit', () => {
    const text = Array.from({ length: 5 }, (_, i) => `---\n${pod(`a${i}`, '{app: a b}')}`).join('');
    const options = { limits: { file: 1_000 } };
    const file = new ManifestFile(text, options);
    const before = file.analyze();
    expect(before.diagnostics.at(-1)?.code).toBe('not-checked');
    file.update(`${text} `);
    file.analyze();
    file.update(text);
    expect(file.analyze()).toEqual(before);
  });

  it('still checks the other documents when one is too large', () => {
    const large = `---\n${pod('a', `{app: ${'x'.repeat(300)}}`)}`;
    const small = `---\n${pod('b', '{app: a b}')}`;
    const limits = { document: 150, file: 2 * COST_OF_DOCUMENT + 150 };
    expect(marks(large + small, { limits }).map(([code]) => code)).toEqual([
      'not-checked',
      'label-value',
    ]);
  });

  it('reports a control character with the error of the YAML library', () => {
    expect(found(`${pod('a', '{app: b}')}x: "\0"\n`)).toEqual([
      ['syntax', '\0', 'Remove this control character. yaml: control characters are not allowed'],
    ]);
  });

  it('reports when there are too many Services and Pods to compare', () => {
    const group = [
      'apiVersion: v1\nkind: Service\nspec: {selector: {x: a, z: b}}\n',
      pod('a', '{x: a}'),
      pod('b', '{z: b}'),
    ].map((text) => `---\n${text}`);
    const codes = (count: number) => found(group.join('').repeat(count)).map(([code]) => code);
    expect(codes(20)).toEqual(Array.from({ length: 20 }, () => 'selects-no-pod'));
    expect(codes(1_200)).toContain('not-checked');
  });

  it.each([
    ['flow lists', (depth: number) => `${'['.repeat(depth)}${']'.repeat(depth)}`],
    ['open flow lists', (depth: number) => '['.repeat(depth)],
    ['flow maps', (depth: number) => `${'{a: '.repeat(depth)}${'}'.repeat(depth)}`],
    ['block lists', (depth: number) => `${'- '.repeat(depth)}a\n`],
    [
      'block maps',
      (depth: number) =>
        Array.from({ length: Math.min(depth, 1_500) }, (_, i) => `${' '.repeat(i)}a:\n`).join(''),
    ],
  ])('does not throw on deeply nested %s', (_what, nested) => {
    const text = `apiVersion: v1\nkind: Pod\nmetadata: {labels: {a: b}}\nspec:\n ${nested(bySize(2_000, 20_000))}`;
    const messages = notChecked(text);
    expect(
      messages.every((message) => message === 'Not checked: this document is nested too deeply.'),
    ).toBe(true);
    expect(() => new ManifestFile(text).completionContextAt(60)).not.toThrow();
  });

  it('stops expanding alias bombs', () => {
    const levels = Array.from(
      { length: 12 },
      (_, i) => `l${i + 1}: &l${i + 1} [${`*l${i},`.repeat(9)}]\n`,
    );
    const bomb = `l0: &l0 {podSelector: {matchLabels: {a: b}}}\n${levels.join('')}`;
    const text = `apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\n${bomb}spec: {ingress: [{from: *l12}]}\n`;
    expect(marks(text)).toEqual(Array(9).fill(['request', '*l11']));
    const item = '{from: [*p,*p,*p,*p,*p,*p,*p,*p,*p,*p]}';
    const wide = `apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\np: &p {podSelector: {matchLabels: {a: b c}}}\ni: &i ${item}\nspec: {ingress: [${'*i,'.repeat(bySize(6_000, 20_000))}]}\n`;
    expect(notChecked(wide)).toEqual([
      'Only partly checked: aliases expand this document to more than 50,000 values.',
    ]);
    const merges = `apiVersion: v1\nkind: Pod\na0: &a0 {k: v}\n${Array.from({ length: 40 }, (_, i) => `a${i + 1}: &a${i + 1} {<<: [*a${i}, *a${i}, *a${i}]}\n`).join('')}metadata: {labels: *a40}\n`;
    expect(() => found(merges)).not.toThrow();
    expect(
      notChecked('apiVersion: v1\nkind: Pod\nmetadata: &m {labels: *m, <<: *m}\n'),
    ).toHaveLength(1);
  });

  it('reports no false error after it stops expanding aliases', () => {
    const selector = 'matchLabels: {app: web}';
    const template = (merged: string) =>
      `apiVersion: apps/v1\nkind: Deployment\n${merged}spec: {selector: {${selector}}, template: {metadata: {labels: *t}}}\n`;
    expect(found(template('t: &t {app: web}\n'))).toEqual([]);
    const deep = Array.from({ length: 12 }, (_, i) => `m${i + 1}: &m${i + 1} {<<: *m${i}}\n`);
    const text = template(`m0: &m0 {app: web}\n${deep.join('')}t: &t {<<: *m12}\n`);
    expect(found(text).map(([code]) => code)).toEqual(['not-checked']);
    const long = template(`w: &w [${'x,'.repeat(60_000)}]\nt: &t {app: web}\n`).replace(
      'spec: {',
      'spec: {replicas: 1, ',
    );
    expect(found(long)).toEqual([]);
  });

  it('reports a selector or script that is too long or too deeply nested', () => {
    const long = `labelSelector: ${'a,'.repeat(500_000)}b\n`;
    expect(notChecked(long)).toEqual(['Not checked: this selector is too long.']);
    const script = `run: kubectl get pods ${'x'.repeat(1_000_000)} -l a==\n`;
    expect(notChecked(script)).toEqual(['Not checked: this script is too long.']);
    const templated = `run: {{ a }} kubectl get pods ${'x'.repeat(200_000)}\n`;
    expect(notChecked(templated)).toHaveLength(1);
    const nested = `run: kubectl get po -l a=b=c; ${'$(x '.repeat(40)}\n`;
    expect(notChecked(nested)).toEqual(['Only partly checked: this script is nested too deeply.']);
    expect(marks(nested).map(([code]) => code)).toContain('label-selector');
  });
});
