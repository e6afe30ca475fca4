// What the scripts that measure the language server share: an editor's side of the protocol.
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import {
  createMessageConnection,
  StreamMessageReader,
  StreamMessageWriter,
} from 'vscode-jsonrpc/node';

/**
 * Starts the language server on a folder. It is ended after `minutes`, if nobody has called `stop`.
 * This process lives until the server has ended, so GNU time counts the server too.
 */
export async function startServer(program, folder, initializationOptions, minutes = 5) {
  const server = spawn(process.execPath, [program, '--stdio'], {
    stdio: ['pipe', 'pipe', 'inherit'],
    timeout: minutes * 60_000,
  });
  const rpc = createMessageConnection(
    new StreamMessageReader(server.stdout),
    new StreamMessageWriter(server.stdin),
  );
  const folders = [{ uri: pathToFileURL(folder).href, name: 'manifests' }];
  rpc.onRequest((method) => (method === 'workspace/workspaceFolders' ? folders : null));
  rpc.listen();

  const capabilities = {
    workspace: { workspaceFolders: true },
    window: { workDoneProgress: true },
  };
  await rpc.sendRequest('initialize', {
    processId: null,
    rootUri: null,
    capabilities,
    initializationOptions,
  });
  await rpc.sendNotification('initialized', {});
  const open = (file) =>
    rpc.sendNotification('textDocument/didOpen', {
      textDocument: {
        uri: pathToFileURL(file).href,
        languageId: 'yaml',
        version: 1,
        text: readFileSync(file, 'utf8'),
      },
    });
  return { rpc, pid: server.pid, open, stop: () => server.kill('SIGKILL') };
}
