// `npm run test:desktop [-- PROGRAM]`. Untried: it has never downloaded or started a VS Code.
import { execSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { download, resolveCliPathFromVSCodeExecutablePath } from '@vscode/test-electron';
import { runNode } from '../../../scripts/setup.mjs';
import { cacheDir } from '../../programs/etcd/binaries.mjs';

function fail(reason) {
  console.error(`No desktop VS Code, so no test ran: ${reason}`);
  console.error('Pass its program, as in: npm run test:desktop -- /usr/share/code/code');
  process.exit(1);
}

async function downloadProgram() {
  mkdirSync(cacheDir(), { recursive: true });
  return await download({ version: 'stable', cachePath: join(cacheDir(), 'desktop') });
}

const given = process.argv[2] && resolve(process.env.INIT_CWD ?? '', process.argv[2]);
const program = given ?? (await downloadProgram().catch(fail));
const cli = resolveCliPathFromVSCodeExecutablePath(program);
for (const file of [program, cli]) if (!existsSync(file)) fail(`${file} does not exist.`);
mkdirSync('build/desktop', { recursive: true });
execSync('npm run package -- --out build/desktop/extension.vsix', { stdio: 'inherit' });
Object.assign(process.env, { DESKTOP_PROGRAM: program, DESKTOP_CLI: cli });
const config = 'test/e2e/desktop/vitest.config.mts';
process.exitCode = await runNode('node_modules/vitest/vitest.mjs', 'run', '--config', config);
