// Compiles scan.ts into ../scanBinary.ts. With `--check`, fails if that file is out of date.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import asc from 'assemblyscript/asc';

const target = join(import.meta.dirname, '..', 'scanBinary.ts');
// The memory starts at 8 MiB, so that it rarely has to grow.
const flags = [
  '-O3',
  '--initialMemory',
  '128',
  '--runtime',
  'stub',
  '--baseDir',
  import.meta.dirname,
];

let base64;
const { error } = await asc.main(['scan.ts', '--outFile', 'scan.wasm', ...flags], {
  stderr: process.stderr,
  writeFile: (_, binary) => (base64 = Buffer.from(binary).toString('base64')),
});
if (error) throw error;

const text = `/** WebAssembly, compiled from \`assembly/scan.ts\` by \`npm run generate\`. Do not edit. */
export const SCAN_BINARY =
  '${base64}';
`;
if (!process.argv.includes('--check')) writeFileSync(target, text);
else if (!readFileSync(target, 'utf8').includes(`'${base64}'`)) {
  console.error('scanBinary.ts is out of date. Run `npm run generate`.');
  process.exitCode = 1;
}
