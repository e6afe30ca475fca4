// Runs vsce in the current folder. It brings more packages than the rest of the project, and only
// packaging needs it, so this installs it from a lock file of its own.
import { join } from 'node:path';
import { ensureInstalled, runNodeHere } from '../setup.mjs';

ensureInstalled('scripts/vsce');
const vsce = join(import.meta.dirname, 'node_modules/@vscode/vsce/vsce');
process.exitCode = await runNodeHere(vsce, ...process.argv.slice(2));
