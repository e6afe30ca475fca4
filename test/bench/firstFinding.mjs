// usage: node firstFinding.mjs SERVER FILE
// Starts the language server on the file's folder, opens the file as an editor does, and prints its first findings.
import { basename, dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startServer } from './languageClient.mjs';

const [program, file] = process.argv.slice(2);
const { rpc, open, stop } = await startServer(program, dirname(file));
rpc.onNotification('textDocument/publishDiagnostics', ({ uri, diagnostics }) => {
  for (const { code } of diagnostics) console.log(`${basename(fileURLToPath(uri))}: ${code}`);
  if (diagnostics.length > 0) stop();
});
await open(file);
