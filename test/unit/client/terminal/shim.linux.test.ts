import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, it } from 'vitest';
import { makeShim } from '#client/terminal/shim';
import { tempFolder } from '#test/tempFolder';

it('runs the program with its arguments untouched', () => {
  const dir = tempFolder();
  const odd = join(dir, `it's "odd" $HOME\``);
  mkdirSync(odd);
  const node = join(odd, 'node');
  symlinkSync(process.execPath, node);
  const main = join(odd, 'main.js');
  writeFileSync(
    main,
    'console.log(JSON.stringify([process.env.ELECTRON_RUN_AS_NODE, ...process.argv.slice(2)]))',
  );
  const shim = makeShim(process.platform, node, main);
  writeFileSync(join(dir, shim.fileName), shim.content, { mode: 0o755 });

  const args = ['get', 'pods', '-l', "app in (a, b),c!='d'", '$HOME', ''];
  const out = execFileSync('etcd-list', args, {
    encoding: 'utf8',
    env: { PATH: `${dir}${delimiter}${process.env['PATH'] ?? ''}` },
  });
  expect(JSON.parse(out)).toEqual(['1', ...args]);
});
