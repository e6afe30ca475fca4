import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { tempFolder } from '#test/tempFolder';
import { thirdPartyNotices } from '../../../generate/notices.mjs';

const root = tempFolder();

/** Installs a package, and returns the path of a source file in it. */
function install(path: string, manifest: object, files: Record<string, string> = {}): string {
  const folder = join(root, 'node_modules', path);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ version: '1.0.0', ...manifest }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return `node_modules/${path}/lib/index.js`;
}

const noticesOf = (...inputs: string[]): string =>
  thirdPartyNotices(
    { 'dist/main.js': { inputs: Object.fromEntries(inputs.map((file) => [file, {}])) } },
    root,
  );

it('has the licence and notice files of each bundled package, and of no other', () => {
  install('unused', { name: 'unused', license: 'MIT' }, { LICENSE: 'Unused text' });
  const notices = noticesOf(
    'server/lsp/main.ts',
    install(
      '@team/outer',
      { name: '@team/outer', license: '(MIT AND ISC)' },
      { 'License.md': 'Outer text', NOTICE: 'Outer credits' },
    ),
    install(
      '@team/outer/node_modules/inner',
      { name: 'inner', license: '0BSD' },
      { LICENCE: 'Inner text' },
    ),
  );
  expect(notices).toContain('\n\n- @team/outer 1.0.0, (MIT AND ISC)\n- inner 1.0.0, 0BSD\n\n');
  expect(notices).toMatch(/Outer text\n\nOuter credits\n[^]*Inner text\n$/);
  expect(notices).not.toContain('Unused');
});

it.each([undefined, '', 'GPL-3.0-only', '(MIT AND SSPL-1.0)', 'SEE LICENSE IN x', { type: 'MIT' }])(
  'fails for the licence %j',
  (license) => {
    const file = install('odd', { name: 'odd', license }, { LICENSE: 'Text' });
    expect(() => noticesOf(file)).toThrow('odd has the unknown licence');
  },
);

it('fails for a package without a licence file', () => {
  const file = install('bare', { name: 'bare', license: 'MIT' }, { NOTICE: 'Credits' });
  expect(() => noticesOf(file)).toThrow('bare has no licence file');
});
