/** The built language server on Windows, with URIs as editors write them there. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import type { CompletionList, PublishDiagnosticsParams } from 'vscode-languageserver/node';
import { encodeTokenFields } from '#selectors/language/explainContinueToken';
import { useServer } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';

const server = useServer();
const folder = tempFolder({}, 'Zoë at work ');

const service = (selector: string): string =>
  `apiVersion: v1\r\nkind: Service\r\nmetadata: {name: cart}\r\nspec:\r\n  selector: {${selector}}\r\n`;
const pod = (app: string): string =>
  `apiVersion: v1\r\nkind: Pod\r\nmetadata:\r\n  name: cart\r\n  labels: {app: ${app}}\r\n`;

/** `drive` is how the URI writes `C:`. */
const uriOf = (drive: string, name: string): string =>
  pathToFileURL(join(folder, name)).href.replace('file:///C:', `file:///${drive}`);

// VS Code writes `c%3A`. Other editors and extensions write the drive in other ways.
it.each([
  ['c%3A', 'c%3A'],
  ['C%3A', 'c%3A'],
  ['c:', 'C:'],
])('serves a folder on %s and documents on %s', async (folderDrive, drive) => {
  expect(folder).toMatch(/^C:\\/);
  writeFileSync(join(folder, 'pod.yaml'), pod('saved'));
  const client = await server.startProcess({ initialize: false });
  const published = new Map<string, string[]>();
  client.rpc.onRequest('client/registerCapability', () => null);
  client.rpc.onRequest('workspace/workspaceFolders', () => [{ uri: uriOf(folderDrive, '') }]);
  client.rpc.onNotification('textDocument/publishDiagnostics', (p: PublishDiagnosticsParams) => {
    published.set(
      p.uri,
      p.diagnostics.map(({ message }) => JSON.stringify(message)),
    );
  });
  const capabilities = { workspace: { workspaceFolders: true } };
  await client.rpc.sendRequest('initialize', { processId: null, rootUri: null, capabilities });
  async function open(name: string, text: string): Promise<{ uri: string }> {
    const uri = uriOf(drive, name);
    const textDocument = { uri, languageId: 'yaml', version: 1, text };
    await client.notify('textDocument/didOpen', { textDocument });
    return { uri };
  }

  const { uri } = await open('service.yaml', service('app: cart'));
  const messages = () => published.get(uri);
  await expect.poll(messages).toEqual([expect.stringContaining('(pod.yaml:5) has app=saved')]);

  // The unsaved text must take the place of the file, whichever way its drive is written.
  await open('pod.yaml', pod('typed'));
  await expect.poll(messages).toEqual([expect.stringContaining('(pod.yaml:5) has app=typed')]);

  const completion = {
    textDocument: await open('new.yaml', service('')),
    position: { line: 4, character: 13 },
  };
  const offers = async (): Promise<string[]> => {
    const list = await client.rpc.sendRequest<CompletionList>(
      'textDocument/completion',
      completion,
    );
    return list.items.map(({ label }) => label);
  };
  // The last item is the selector of service.yaml.
  await expect.poll(offers).toEqual(['app: typed', 'app', 'app: cart']);

  const token = encodeTokenFields('meta.k8s.io/v1', 84213n, 'a\0');
  const textDocument = await open('list.yaml', `metadata:\r\n  continue: ${token}\r\n`);
  const position = { line: 1, character: 20 };
  const hover = await client.request('textDocument/hover', { textDocument, position });
  expect(hover?.contents.value).toContain('at revision 84213');
});
