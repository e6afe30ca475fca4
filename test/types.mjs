// Checks the types. A fresh clone starts from what the last check on this machine found out, and checks
// only the files that differ.
import { cpSync, existsSync, readdirSync, rmSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { root, runNode } from '../setup.mjs';
import { cacheDir } from './etcd/binaries.mjs';
import { v8Flags } from './support/v8Flags.mjs';

const here = join(root, 'build', 'types');
const kept = join(cacheDir(), 'types');

if (!existsSync(here) && existsSync(kept)) {
  cpSync(kept, here, { recursive: true });
  // tsc takes a source for unchanged when it is older than this record; it compares the contents of newer ones.
  for (const file of readdirSync(here, { recursive: true, encoding: 'utf8' }))
    if (file.endsWith('.tsbuildinfo')) utimesSync(join(here, file), 0, 0);
}
process.exitCode = await runNode(...v8Flags, 'node_modules/typescript/bin/tsc', '-b');
if (process.exitCode === 0) {
  rmSync(kept, { recursive: true, force: true });
  cpSync(here, kept, { recursive: true });
}
