// usage: node firstFinding.mjs SERVER FILE
// Starts the language server on the file's folder, opens the file as an editor does, and prints its first findings.
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  createMessageConnection,
  StreamMessageReader,
  StreamMessageWriter,
} from 'vscode-jsonrpc/node';

const [program, file] = process.argv.slice(2);
const uri = pathToFileURL(file).href;
const folders = [{ uri: pathToFileURL(dirname(file)).href, name: 'manifests' }];

// Without a finding, the timeout ends the server and the output stays empty.
const server = spawn(process.execPath, [program, '--stdio'], {
  stdio: ['pipe', 'pipe', 'inherit'],
  timeout: 300_000,
});
const rpc = createMessageConnection(
  new StreamMessageReader(server.stdout),
  new StreamMessageWriter(server.stdin),
);
rpc.onRequest((method) => (method === 'workspace/workspaceFolders' ? folders : null));
rpc.onNotification('textDocument/publishDiagnostics', ({ diagnostics }) => {
  for (const { code } of diagnostics) console.log(`${basename(file)}: ${code}`);
  // This process lives until the server has ended, so GNU time counts its CPU time too.
  if (diagnostics.length > 0) server.kill('SIGKILL');
});
rpc.listen();

const capabilities = { workspace: { workspaceFolders: true } };
await rpc.sendRequest('initialize', { processId: null, rootUri: null, capabilities });
await rpc.sendNotification('initialized', {});
await rpc.sendNotification('textDocument/didOpen', {
  textDocument: { uri, languageId: 'yaml', version: 1, text: readFileSync(file, 'utf8') },
});
