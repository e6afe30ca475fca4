// `npm run generate` writes etcd's messages and the damage scan's WebAssembly. With `--check` it only
// fails if they are out of date. The generators take 230 MB, so only this command installs them.
import { execFileSync, execSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../scripts/setup.mjs';

const options = { cwd: import.meta.dirname, stdio: 'inherit' };
const out = join(root, 'build', 'generated');
const run = (program, ...args) =>
  execFileSync(process.execPath, [join('node_modules', program), ...args], options);
const read = (file) => readFileSync(file, 'utf8').replaceAll('\r\n', '\n');

function update(file, text) {
  const path = join(root, file);
  if (existsSync(path) && read(path) === text) return;
  if (process.argv.includes('--check')) {
    console.error(`${file} is out of date. Run \`npm run generate\`.`);
    process.exitCode = 1;
  } else writeFileSync(path, text);
}

execSync('npm ci --include=dev --ignore-scripts', options);
rmSync(out, { recursive: true, force: true });
mkdirSync(out, { recursive: true });

run('@bufbuild/buf/bin/buf', 'generate', '--output', out);
for (const name of readdirSync(out)) {
  update(`server/engine/etcd/rpc/generated/${name}`, read(join(out, name)));
}

const binary = join(out, 'scan.wasm');
// The memory starts at 8 MiB, so that it rarely has to grow.
const flags = ['-O3', '--initialMemory', '128', '--runtime', 'stub', '--outFile', binary];
run('assemblyscript/bin/asc.js', '../server/engine/kube/kinds/assembly/scan.ts', ...flags);
update(
  'server/engine/kube/kinds/scanBinary.ts',
  `/** WebAssembly, compiled from \`assembly/scan.ts\` by \`npm run generate\`. Do not edit. */
export const SCAN_BINARY =
  '${readFileSync(binary, 'base64')}';
`,
);
