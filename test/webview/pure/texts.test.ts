import { expect, it } from 'vitest';
import { messageBesideFixes } from '../../../webview/panel/state/texts';

it.each([
  ['Did you mean nginx? (2 Pods)', 'No Pod has app=ngnix.'],
  ['Remove it', 'No Pod has app=ngnix. Did you mean nginx?'],
])('asks "Did you mean" once beside the button "%s"', (title, shown) => {
  const message = 'No Pod has app=ngnix. Did you mean nginx?';
  expect(messageBesideFixes({ message, fixes: [{ title, text: '' }] })).toBe(shown);
});
