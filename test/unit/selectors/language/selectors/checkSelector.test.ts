import { describe, expect, it } from 'vitest';
import { parseLabelSelector, SelectorError } from '#engine/kube/selectors/index';
import { checkFieldText, checkLabelText } from '#selectors/language/selectors/checkSelector';
import { describeLabelRequirement } from '#selectors/language/stored/selectorHover';
import { applyEdits, verbatimText } from '#common/sourceText/mappedText';

describe('a label selector in a document', () => {
  it('suggests "in" for two values of a label, but not of a field', () => {
    const text = verbatimText('app=a,app=b', 0);
    expect(checkLabelText(text).diagnostics[0]?.message).toMatch(/, write app in \(a,b\)\.$/);
    expect(checkFieldText(text).diagnostics[0]?.message).toMatch(/two values at once\.$/);
  });

  it('reports the upstream error at its position, with a fix', () => {
    const before = 'labels: ';
    const written = `${before}app="nginx"`;
    const { diagnostics } = checkLabelText(verbatimText('app="nginx"', before.length));
    expect(diagnostics).toHaveLength(1);
    const [found] = diagnostics;
    expect(written.slice(found!.span.start, found!.span.end)).toBe('"nginx"');
    expect(() => parseLabelSelector('app="nginx"')).toThrow(found!.message);
    const fix = found!.fixes.find(({ isPreferred }) => isPreferred);
    expect(applyEdits(written, fix!.edits)).toBe('labels: app=nginx');
  });

  it.each([
    ['app in (a', 'a'],
    ['app in (a \n', 'a'],
    ['a, ', ','],
    ['a>\t,b', '>'],
    ['app in (\u{1f600}', '\u{1f600}'],
    ['app in \0(a)', 'n'],
    ['app in (\0', '('],
  ])('shows an error at the end of %j on the last character of a token', (text, shown) => {
    const [found] = checkLabelText(verbatimText(text, 10)).diagnostics;
    const { start, end } = found!.span;
    expect(text.slice(start - 10, end - 10)).toBe(shown);
    expect(text.slice(end - 10)).toMatch(/^[ \t\n]*(?:\0.*|,b)?$/);
  });

  it('reports contradictions and duplicates, and removes the duplicate', () => {
    const text = 'a=1,b,a=1,b=2,!b';
    const { diagnostics } = checkLabelText(verbatimText(text, 0));
    expect(
      diagnostics.map((each) => [each.code, text.slice(each.span.start, each.span.end)]),
    ).toEqual([
      ['contradiction', '!b'],
      ['duplicate-requirement', 'a=1'],
    ]);
    expect(applyEdits(text, diagnostics[1]!.fixes[0]!.edits)).toBe('a=1,b,b=2,!b');
  });

  it('quotes a plain YAML scalar when the fix requires it', () => {
    const document = 'labelSelector: not app\n';
    const { diagnostics } = checkLabelText(verbatimText('not app', 15, 'yaml'));
    expect(applyEdits(document, diagnostics[0]!.fixes[0]!.edits)).toBe("labelSelector: '!app'\n");
  });
});

describe('a field selector in a document', () => {
  const names = ['metadata.name', 'metadata.namespace', 'spec.nodeName'];
  const fields = {
    names,
    transform: (field: string, value: string): [string, string] => {
      if (names.includes(field)) return [field, value];
      const end = field.length;
      throw new SelectorError(`field label not supported: ${field}`, { start: 0, end });
    },
  };

  const CONTRADICTS = 'contradiction';
  it.each([
    [
      'metadata.name=a,metadata.name=b',
      CONTRADICTS,
      'metadata.name=b',
      'the field cannot have two values at once',
    ],
    [
      'metadata.name=a,metadata.name!=a',
      CONTRADICTS,
      'metadata.name!=a',
      'all its values are excluded',
    ],
    ['a!=x,b=1,a==x', CONTRADICTS, 'a==x', 'all its values are excluded'],
  ])('reports the contradiction in %s', (text, code, at, why) => {
    const { diagnostics } = checkFieldText(verbatimText(text, 0));
    const key = at.replace(/[=!].*/, '');
    expect(
      diagnostics.map(({ span, ...each }) => [
        each.code,
        text.slice(span.start, span.end),
        each.message,
      ]),
    ).toEqual([[code, at, `This selector matches nothing: for "${key}" ${why}.`]]);
  });

  it('reports and removes a duplicate requirement', () => {
    const text = 'status.phase=Running,a!=b,status.phase==Running';
    const [found, ...more] = checkFieldText(verbatimText(text, 0)).diagnostics;
    expect(more).toEqual([]);
    expect(found).toMatchObject({ code: 'duplicate-requirement', span: { start: 26 } });
    expect(applyEdits(text, found!.fixes[0]!.edits)).toBe('status.phase=Running,a!=b');
    expect(checkFieldText(verbatimText('a!=x,a!=y,b=,c=1', 0)).diagnostics).toEqual([]);
  });

  it('reports an unsupported field and suggests the nearest one', () => {
    const [found] = checkFieldText(verbatimText('spec.nodename=a', 4), fields).diagnostics;
    expect(found).toMatchObject({
      code: 'unsupported-field',
      message: 'field label not supported: spec.nodename',
      span: { start: 4, end: 17 },
    });
    expect(found?.fixes[0]).toMatchObject({ title: 'Change to spec.nodeName', isPreferred: true });
  });

  it.each([
    ['a:b', 'a=b'],
    ['a===b', 'a=b'],
  ])('fixes %s to %s', (text, wanted) => {
    const [found] = checkFieldText(verbatimText(text, 0)).diagnostics;
    expect(found?.code).toBe('field-selector');
    expect(applyEdits(text, found!.fixes[0]!.edits)).toBe(wanted);
  });

  it('reports nothing for a valid selector', () => {
    expect(
      checkFieldText(verbatimText('spec.nodeName=a,metadata.name!=b', 0), fields).diagnostics,
    ).toEqual([]);
  });
});

describe('describeLabelRequirement', () => {
  it.each([
    ['a=x', 'label **a** is **x**'],
    ['a=', 'label **a** is the empty text'],
    ['a!=x', 'label **a** is anything but **x**; objects without the label match too'],
    ['a in (x,y,z)', 'label **a** is **x**, **y** or **z**'],
    ['a in (x)', 'label **a** is **x**'],
    [
      'a notin (x,y)',
      'label **a** is neither **x** nor **y**; objects without the label match too',
    ],
    ['a', 'label **a** exists'],
    ['!a', 'label **a** is missing'],
  ])('%s: %s', (text, words) => {
    expect(describeLabelRequirement(parseLabelSelector(text).requirements[0]!)).toBe(words);
  });
});
