import { expect, it } from 'vitest';
import { parseArgs } from '#cli/args/parse';
import { CliError } from '#cli/exit';
import { optionWarnings } from '#cli/notes/requestAdvice';
import { DIAGNOSTICS } from '#selectors/language/rules';
import { knownTarget } from '#lsp/connections/known/knownTargets';
import { checkQuery } from '#lsp/queryBar/check';
import { query } from '../../../../client/support';
import { open } from '../support';

function inTerminal(flag: string): string[] {
  try {
    const parsed = parseArgs(['get', 'pods', flag], { env: {}, version: '1.2.3', width: 100 });
    if (parsed.kind === 'text' || parsed.plan.command !== 'get') throw new Error('not a get');
    return optionWarnings(parsed.plan.request).map(() => 'warning');
  } catch (error) {
    if (error instanceof CliError) return ['error'];
    throw error;
  }
}

const inQueryFile = (flag: string) =>
  open(`list pods '${flag}'`)
    .analyze()
    .diagnostics.map(({ code }) => DIAGNOSTICS[code].severity);

const inPanel = (option: string, value: string) =>
  checkQuery({ ...query, [option]: value }, knownTarget('pods', undefined)).problems.map(
    ({ severity }) => severity,
  );

it.each([
  ['limit', '5', []],
  ['limit', '+5', []],
  ['limit', '00000000000000000000005', []],
  ['limit', '-1', ['warning']],
  ['limit', '1e3', ['error']],
  ['limit', '9223372036854775808', ['error']],
  ['namespace', 'web', []],
  ['namespace', 'Web', ['warning']],
  ['namespace', '..', ['error']],
  ['namespace', 'a/b', ['error']],
  ['namespace', 'a%b', ['error']],
])('judges the %s %s alike in a flag, a query file and the panel', (option, value, severities) => {
  expect(inTerminal(`--${option}=${value}`)).toEqual(severities);
  expect(inQueryFile(`--${option}=${value}`)).toEqual(severities);
  expect(inPanel(option, value)).toEqual(severities);
});
