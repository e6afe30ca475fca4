import { expect, it } from 'vitest';
import { parseFieldSelector, parseLabelSelector } from '#engine/kube/selectors/index';
import {
  describeFieldRequirement,
  describeLabelRequirement,
} from '#selectors/language/stored/selectorHover';

it.each([
  ['a=b', 'label **a** is **b**'],
  ['a==b', 'label **a** is **b**'],
  ['a=', 'label **a** is the empty text'],
  ['a in (b)', 'label **a** is **b**'],
  ['a in (b,c,d)', 'label **a** is **b**, **c** or **d**'],
  ['a in (,b)', 'label **a** is the empty text or **b**'],
  ['a!=b', 'label **a** is anything but **b**; objects without the label match too'],
  ['a notin (b)', 'label **a** is anything but **b**; objects without the label match too'],
  ['a notin (b,c)', 'label **a** is neither **b** nor **c**; objects without the label match too'],
  ['a', 'label **a** exists'],
  ['!a', 'label **a** is missing'],
  [
    'a>5',
    'label **a** is a whole number greater than **5**; objects without the label, or with other text in it, do not match',
  ],
  [
    'a<5',
    'label **a** is a whole number less than **5**; objects without the label, or with other text in it, do not match',
  ],
])('describes the label requirement %j: %s', (text, words) => {
  const { requirements } = parseLabelSelector(text);
  expect(requirements.map((each) => describeLabelRequirement(each))).toEqual([words]);
});

it.each([
  ['a=b', 'field **a** is **b**'],
  ['a!=b', 'field **a** is anything but **b**; objects where it is empty match too'],
  ['a=', 'field **a** is empty or missing'],
  ['a!=', 'field **a** is set and not empty'],
])('describes the field requirement %j: %s', (text, words) => {
  const { requirements } = parseFieldSelector(text);
  expect(requirements.map((each) => describeFieldRequirement(each))).toEqual([words]);
});
