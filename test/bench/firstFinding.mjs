// usage: node firstFinding.mjs SERVER WORKSPACE FILE
// Starts the language server on the workspace, opens the file as an editor does, and prints its first findings.
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startServer } from './languageClient.mjs';

const [program, workspace, file] = process.argv.slice(2);
const { rpc, open, stop } = await startServer(program, workspace);
rpc.onNotification('textDocument/publishDiagnostics', ({ uri, diagnostics }) => {
  for (const { code } of diagnostics) console.log(`${basename(fileURLToPath(uri))}: ${code}`);
  if (diagnostics.length > 0) stop();
});
await open(file);
