import { expect, it } from 'vitest';
import { asSentence } from '#common/text/sentences';

it.each([
  ['no such key', 'No such key.'],
  ['no such key.', 'No such key.'],
  ['etcd is down', 'etcd is down.'],
  ['kinetic', 'Kinetic.'],
])('writes %j as %j', (text, sentence) => {
  expect(asSentence(text)).toBe(sentence);
});
