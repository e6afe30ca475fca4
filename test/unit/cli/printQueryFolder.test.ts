import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { keptContext } from './support';

it('makes DuckDB read all files of a folder', async () => {
  const { context, rows } = keptContext();
  await runApp(['audit', '--print-query', 'duckdb', import.meta.dirname], context, '0');
  expect(rows.join('')).toContain(`['${join(import.meta.dirname, '**')}']`);
});
