/** Keeps the manual short. To add words, cut others, or raise the budget in a commit that says why. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';

const docs = resolve(import.meta.dirname, '../../docs');

/** With the examples and the generated parts. */
const MAX_WORDS = 40_500;

/** Counts as `wc -w` does. */
const countWords = (page: string): number =>
  readFileSync(join(docs, page), 'utf8').match(/\S+/g)?.length ?? 0;

it('keeps the manual within its budget of words', () => {
  const pages = readdirSync(docs).filter((name) => name.endsWith('.md'));
  const words = pages.reduce((sum, page) => sum + countWords(page), 0);

  expect(pages).toContain('README.md');
  expect(words).toBeLessThanOrEqual(MAX_WORDS);
});
