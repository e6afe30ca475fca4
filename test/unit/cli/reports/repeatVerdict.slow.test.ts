import { text } from 'node:stream/consumers';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { sampleLogStream } from '#engine/sources/demo/sampleAuditLog';
import { runCommand } from '#test/processes/inProcess';

const snapshot = `--snapshot=${join(import.meta.dirname, '../../../../samples/shop.db')}`;
const scrape = join(import.meta.dirname, '../../../../samples/after.txt');
const terminal = (rows: number) => ({ isTTY: true, columns: 80, rows });
const log = await text(sampleLogStream());

describe.each([
  ['audit', ['audit', '-'], log, /^[✕⚠] .* lists all Pods/],
  ['compare', ['compare', 'pods', '-A', '--limit=1', '--yes', snapshot], '', /ways returned/],
  ['metrics', ['metrics', scrape], '', /^[✕⚠] .*Pods/],
  ['usage', ['usage', snapshot], '', /38 % of the data/],
  ['usage --metrics', ['usage', '--metrics=-'], '120 pods\n30 secrets\n', /^Sizes are unknown/],
  ['overview', ['overview', snapshot], '', /38 % of the data/],
])('a report of %s that is too tall', (_, args, input, verdict) => {
  it('ends with its verdict', async () => {
    const { stdout, stderr } = await runCommand(args, { input }, terminal(6));
    const last = stderr.split('\nRepeated from above:\n')[1]?.trim() ?? '';
    expect(last).toMatch(verdict);
    expect(stdout.replace(/\s+/g, ' ')).toContain(last.replace(/\s+/g, ' '));
  });

  it('repeats nothing after JSON', async () => {
    const { code, stderr } = await runCommand([...args, '-ojson'], { input }, terminal(6));
    expect(code).toBe(0);
    expect(stderr).not.toMatch(new RegExp(verdict, 'm'));
  });
});

it.each([
  ['a tall terminal', terminal(60)],
  ['a terminal of unknown height', terminal(0)],
  ['a pipe', {}],
])('prints the verdict once in %s', async (_, output) => {
  const { stdout, stderr } = await runCommand(['usage', snapshot], {}, output);
  expect((stdout + stderr).match(/38 % of the data/g)).toHaveLength(1);
});

it('counts the lines that a narrow terminal folds', async () => {
  const { stderr } = await runCommand(['usage', snapshot], {}, { ...terminal(60), columns: 5 });
  expect(stderr).toContain('38 % of the data');
});
