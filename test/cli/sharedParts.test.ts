/** The build copies the exports of shared parts, which is right only if they never change. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { programs } from '#test/processes/programs';
import { tempFolder } from '#test/tempFolder';

const parts = join(dirname(programs.cli), '../parts');
const oxlint = join(import.meta.dirname, '../../node_modules/oxlint/bin/oxlint');
const folder = tempFolder();

const CONFIG = {
  categories: { correctness: 'off' },
  jsPlugins: [join(import.meta.dirname, 'lateExports.mjs')],
  rules: { 'own/exports': 'warn' },
};
const PLANTED = 'var a,b=1;define({a:()=>a,b:()=>b});function set(){a=2}';

it('copies no export of a shared part that a function sets later', () => {
  writeFileSync(join(folder, '.oxlintrc.json'), JSON.stringify(CONFIG));
  writeFileSync(join(folder, 'planted.cjs'), PLANTED);
  for (const file of readdirSync(parts).filter((name) => name.endsWith('.js'))) {
    const code = readFileSync(join(parts, file), 'utf8');
    if (code.includes('module.exports={...module.exports}')) {
      writeFileSync(join(folder, file.replace(/js$/, 'cjs')), code);
    }
  }
  const options = { cwd: folder, encoding: 'utf8', maxBuffer: 1e8 } as const;
  const { stdout } = spawnSync(process.execPath, [oxlint, '--format=json'], options);
  const { diagnostics } = JSON.parse(stdout) as {
    diagnostics: { message: string; filename: string }[];
  };
  expect(diagnostics.length).toBeGreaterThan(500);
  expect(diagnostics.filter(({ message }) => message !== 'fixed')).toMatchObject([
    { message: 'late', filename: 'planted.cjs' },
  ]);
});
