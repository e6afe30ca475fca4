import { expect, it } from 'vitest';
import { checkSelectorText } from '#selectors/language/selectors/checkSelector';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import { whyNoMatch } from '#selectors/language/stored/whyNoMatch';
import { verbatimText } from '#common/sourceText/mappedText';
import { indexOf, site, times } from './support';

const objects = [
  ...times(3, { labels: { app: 'nginx', rack: 'rack-16' } }),
  ...times(2, { labels: { app: 'cart', tier: 'backend' } }),
];
const exact = indexOf(objects);
const sample = indexOf(objects, { total: 900 });

function messages(text: string, index: LabelIndex): string[] {
  const { requirements } = checkSelectorText('label', verbatimText(text, 0));
  return whyNoMatch(site(text, requirements), index).map(({ message }) => message);
}

it.each([
  ['app=ngnix', 'No Pod in web has app=ngnix. Did you mean nginx?'],
  ['teir', 'No Pod in web has the label teir. Did you mean tier?'],
  ['rack=rack-17', 'No Pod in web has rack=rack-17. Did you mean rack-16?'],
  ['app=postgres', 'This selector matches none of 5 Pods in web.'],
  ['app in (nginx,carts),tier=backend', 'This selector matches none of 5 Pods in web.'],
])('explains %s when every object is known', (text, message) => {
  expect(messages(text, exact)).toEqual([message]);
});

it.each(['app=nginx,cart', 'app==nginx,cart', 'tier=backend,app=nginx,cart'])(
  'suggests a list of values for %s',
  (text) => {
    expect(messages(text, exact)).toEqual([
      'No Pod in web matches this selector. A comma means AND: for any of the values, write app in (nginx,cart).',
    ]);
  },
);

it.each([
  'app=nginx,tier',
  'app=nginx,canary',
  'app=nginx,app=cart',
  'cart,app=nginx',
  'app=nginx,!cart,tier',
  'app=nginx,cart=a',
])('suggests no list of values for %s', (text) =>
  expect(messages(text, exact).join()).not.toContain('A comma means'),
);

it('takes a word for a key if some Pod has that key', () => {
  const index = indexOf([...objects, { labels: { cart: 'a' } }]);
  expect(messages('app=nginx,cart', index).join()).not.toContain('A comma means');
});

it.each(['text', 'map', 'terms'] as const)(
  'corrects the key of a node selector, but not its value: %s',
  (form) => {
    const check = (text: string) => {
      const { requirements } = checkSelectorText('label', verbatimText(text, 0));
      const selector = site(text, requirements);
      return whyNoMatch(
        { ...selector, form, target: { ...selector.target, resource: 'nodes' } },
        exact,
      );
    };
    expect(check('tier=backned')).toMatchObject([{ code: 'selects-nothing', fixes: [] }]);
    expect(check('teir=backend')).toMatchObject([{ code: 'probably-misspelled' }]);
  },
);

it('names the sample when not every object is known', () => {
  expect(messages('app=ngnix', sample)).toEqual([
    'No Pod in a sample of 5 in web has app=ngnix. Did you mean nginx?',
  ]);
});

it.each(['app=postgres', 'rack=rack-17'])(
  'reports nothing for %s, which a sample may miss',
  (text) => {
    expect(messages(text, sample)).toEqual([]);
  },
);

it.each(['app=nginx', 'app!=ngnix', '!teir'])('reports nothing for %s, which matches', (text) => {
  expect(messages(text, exact)).toEqual([]);
});

it('marks the anchor of a selector that matches nothing', () => {
  const { requirements } = checkSelectorText('label', verbatimText('app=postgres', 0));
  const selector = site('app=postgres', requirements);
  expect(whyNoMatch(selector, exact)).toMatchObject([
    { code: 'selects-nothing', span: selector.anchor, fixes: [] },
  ]);
});

it('reports nothing for an empty selector', () => {
  expect(whyNoMatch(site('', [], { emptyMeaning: 'none' }), exact, undefined, 0)).toEqual([]);
});
