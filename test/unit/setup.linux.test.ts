import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { tempFolder } from '#test/tempFolder';

const box = realpathSync(tempFolder());

it('setup.mjs installs the packages when it is called through a symbolic link too', () => {
  const project = join(box, 'project');
  mkdirSync(join(project, 'scripts'), { recursive: true });
  copyFileSync(
    join(import.meta.dirname, '../../scripts/setup.mjs'),
    join(project, 'scripts/setup.mjs'),
  );
  const packages = { 'node_modules/some': { version: '1.0.0' } };
  writeFileSync(join(project, 'package-lock.json'), JSON.stringify({ packages }));
  const npm = join(box, 'npm-cli.js');
  writeFileSync(npm, 'console.log(process.cwd(), ...process.argv.slice(2))');
  symlinkSync(join(project, 'scripts/setup.mjs'), join(box, 'link.mjs'));
  symlinkSync(project, join(box, 'folder'));
  for (const called of ['project/scripts/setup.mjs', 'link.mjs', 'folder/scripts/setup.mjs']) {
    const env = { ...process.env, npm_execpath: npm };
    const said = execFileSync(process.execPath, [join(box, called)], { env, encoding: 'utf8' });
    expect(said.split('\n')).toContain(
      `${project} ci --include=dev --ignore-scripts --global=false`,
    );
  }
});
