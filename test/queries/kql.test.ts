/** The query for Azure in Microsoft's analyzer, which checks syntax, names and types, but runs nothing. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { printQuery } from '#test/reports/countedLogs';
import { requireOrSkip } from '#test/requireOrSkip';
import { findKqlAnalyzer } from './programs.mjs';

const script = join(import.meta.dirname, 'analyzeKql.mjs');
const analyze = (input: string): string =>
  execFileSync(process.execPath, [script], { input, encoding: 'utf8' });

const isMissing = requireOrSkip(
  'The KQL analyzer',
  findKqlAnalyzer(),
  'run node test/queries/get.mjs',
);

describe.skipIf(isMissing)('the KQL analyzer', () => {
  it('finds no fault in the query', async () => {
    expect(analyze(await printQuery('kql'))).toBe('');
  });

  it('finds an unknown column in the first step and in the last', async () => {
    const query = (await printQuery('kql')).replace('RequestUri', 'RequestUrl');
    expect(analyze(`${query}| project absent`)).toMatch(/'RequestUrl'[^]*'absent'/);
  });
});
