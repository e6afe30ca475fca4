import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { tempFolder } from '#test/tempFolder';

// Vitest runs cleanups in reverse order, so these checks follow the removal.
it('writes the files, and removes them after the test', () => {
  onTestFinished(() => expect(existsSync(folder)).toBe(false));
  const folder = tempFolder({ 'a/b.txt': 'text' });
  expect(readFileSync(join(folder, 'a/b.txt'), 'utf8')).toBe('text');
});

describe('a folder of a describe block', () => {
  afterAll(() => expect(existsSync(folder)).toBe(false));
  const folder = tempFolder();
  it.each([1, 2])('exists in test %i', () => expect(existsSync(folder)).toBe(true));
});
