/** A negation without quotes, which YAML reads as a tag. The effects are those of Kustomize 5.5. */
import { describe, expect, it } from 'vitest';
import { fixed, found, marks, only, selects } from '../manifest/support';
import * as query from '../query/support';

const NEGATIONS = ['!canary', '! canary', '!rare,app=mail', '!rare, app=mail', '!a,!b'];

describe('in a query', () => {
  const text = (value: string): string => `resource: pods\nlabelSelector: ${value} # why\n`;

  it.each(NEGATIONS)('%s is an error, and runs once it has quotes', (selector) => {
    expect(query.brief(query.found(text(selector), {}, true))).toEqual([['query', selector]]);
    expect(query.request(text(selector), {}, true)).toBeUndefined();
    const after = query.fixed(text(selector), 'Add quotes', true);
    expect(query.request(after, {}, true)).toMatchObject({ labelSelector: selector });
  });

  it.each(['fieldSelector: !spec.nodeName', 'namespace: !shop', 'labelSelector: !!canary'])(
    '%s does not run',
    (line) => expect(query.request(`resource: pods\n${line}`, {}, true)).toBeUndefined(),
  );

  it.each(['!!str app=web', '"!canary"', 'app=web,!canary'])('%s runs', (value) => {
    expect(query.found(text(value), {}, true)).toEqual([]);
  });
});

describe('in the target of a patch', () => {
  const options = { fileName: 'kustomization.yaml' };
  const text = (value: string, field = 'labelSelector'): string =>
    `patches:\n- path: a.yaml\n  target:\n    ${field}: ${value}\n`;
  const ALL = 'gets an empty selector, which selects everything';

  it.each([
    ['!canary', '!canary', ALL],
    ['! canary', '!', 'selects by canary'],
    ['!rare,app=mail', '!rare,app=mail', ALL],
    ['!rare, app=mail', '!rare,', 'selects by app=mail'],
  ])('%s gets a warning that says what Kustomize selects', (selector, tag, effect) => {
    const message = `Quote this selector: YAML reads ${tag} as a tag, so the program ${effect}.`;
    expect(found(text(selector), options)).toEqual([['read-as-other', selector, message]]);
    expect(selects(text(selector), options)).toEqual(['- -: -']);
    expect(fixed(text(selector), 'read-as-other', options)).toBe(text(`'${selector}'`));
  });

  it('is reported in an annotationSelector, which is no selector of a list', () => {
    expect(marks(text('!a', 'annotationSelector'), options)).toEqual([['read-as-other', '!a']]);
    expect(selects(text('!a', 'annotationSelector'), options)).toEqual([]);
  });

  it.each(['! "canary"', '!canary &a', '!a,\n      b=c'])('%j has no fix', (value) => {
    expect(only(text(value), 'read-as-other', options).fixes).toEqual([]);
  });
});

describe('in any other file', () => {
  it.each([
    'labelSelector: !canary\n',
    'label_selectors:\n- app=web\n- !canary\n',
    'command:\n- kubectl\n- get\n- pods\n- -l\n- !canary\n- -A\n',
  ])('is reported in %j', (text) => {
    expect(marks(text)).toEqual([['read-as-other', '!canary']]);
    expect(fixed(text, 'read-as-other')).toBe(text.replace('!canary', "'!canary'"));
  });

  it('does not guess what an empty selector means to the program', () => {
    expect(only('labelSelector: !a', 'read-as-other').message).toMatch(/an empty selector\.$/);
  });

  it.each([
    'LabelSelector: !Ref Selector\n',
    'labelSelector: !reference [.a, b]\n',
    'labelSelector: app=web\nname: !canary\n',
    'command:\n- kubectl\n- get\n- !kind\n- -l\n- !unsafe app=web\n',
  ])('is not reported in %j', (text) => expect(marks(text)).toEqual([]));
});
