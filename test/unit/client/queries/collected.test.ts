import { expect, it } from 'vitest';
import { Collected } from '#client/queries/collected';
import { resultsText } from '#client/queries/resultText';

it('keeps the note that explains why a list could not begin', () => {
  const collected = new Collected('widgets', 10);
  collected.take({ kind: 'notice', text: 'Reading a definition.', isProgress: true });
  collected.take({ kind: 'notice', text: 'Discovery failed for example.com.' });
  collected.end('There is no resource "widgets".');
  const text = resultsText([collected], 0);
  expect(text).toContain('Note: Discovery failed for example.com.');
  expect(text).not.toContain('Reading a definition');
});
