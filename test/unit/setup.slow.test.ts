/** `setup.mjs` as the entry points call it, with small programs in place of npm and esbuild. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, realpathSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { tempFolder } from '#test/tempFolder';

const box = realpathSync(tempFolder());

describe('--build', () => {
  const project = join(box, 'built');
  const builtAt = 2000;
  const record = (production: boolean): string =>
    JSON.stringify({ startedAt: builtAt * 1000, production, outputs: { 'dist/main.js': {} } });

  /** `changedAt` is in seconds. */
  function write(file: string, changedAt: number, text = '{ "packages": {} }'): void {
    const path = join(project, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    for (const changed of [path, dirname(path)]) utimesSync(changed, changedAt, changedAt);
  }

  const builds = (): boolean =>
    execFileSync(process.execPath, [join(project, 'scripts/setup.mjs'), '--build']).includes(
      'esbuild ran',
    );

  const inputs = ['client/a.ts', 'server/a.ts', 'webview/a.ts', 'package.json'];
  inputs.push('generate/notices.mjs', 'tsconfig.base.json', 'node_modules/.package-lock.json');

  beforeEach(() => {
    for (const file of [...inputs, 'package-lock.json']) write(file, builtAt - 1);
    write('scripts/esbuild.mjs', builtAt - 1, 'console.log("esbuild ran")');
    copyFileSync(
      join(import.meta.dirname, '../../scripts/setup.mjs'),
      join(project, 'scripts/setup.mjs'),
    );
    write('dist/main.js', builtAt + 5);
    write('build/bundles.json', builtAt + 10, record(true));
  });

  it('lets start.mjs run a command in the folder where it was called', () => {
    copyFileSync(join(import.meta.dirname, '../../start.mjs'), join(project, 'start.mjs'));
    write('dist/cli/main.js', builtAt + 5, 'console.log(process.cwd())');
    const args = [join(project, 'start.mjs'), 'lint', '.'];
    expect(execFileSync(process.execPath, args, { cwd: box, encoding: 'utf8' })).toBe(`${box}\n`);
  });

  it('keeps a production build that is up to date', () => {
    expect(builds()).toBe(false);
  });

  it.each(inputs)('builds again if %s changed during the last build', (file) => {
    write(file, builtAt + 1);
    expect(builds()).toBe(true);
  });

  it.each(['server/a.ts', 'dist/main.js', 'build/bundles.json'])(
    'builds again if %s is deleted',
    (file) => {
      rmSync(join(project, file));
      expect(builds()).toBe(true);
    },
  );

  it('builds again if a bundle changed after the build', () => {
    write('dist/main.js', builtAt + 11);
    expect(builds()).toBe(true);
  });

  it('replaces a development build', () => {
    write('build/bundles.json', builtAt + 10, record(false));
    expect(builds()).toBe(true);
  });
});
