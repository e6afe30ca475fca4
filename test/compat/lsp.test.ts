import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startProcess } from '#test/processes/lspClient';
import { programs } from '#test/processes/programs';
import * as contract from './contract';

it('lsp takes its flags, answers on standard output, and exits with 0', async () => {
  // Editors pass --stdio by convention, so it is accepted although the help leaves it out.
  const args = ['lsp', '--stdio', ...contract.flags.lsp];
  const client = await startProcess({}, [], programs.cli, args);
  onTestFinished(() => client.stop());
  await client.rpc.sendRequest('shutdown');
  await client.rpc.sendNotification('exit');
  expect(await client.exited).toBe(0);
});

it('lsp announces completion, hovers and fixes to an editor without capabilities', async () => {
  const client = await startProcess({ initialize: false }, [], programs.cli, ['lsp']);
  onTestFinished(() => client.stop());
  const editor = { processId: null, rootUri: null, capabilities: {} };
  const offered: unknown = expect.toSatisfy(Boolean);
  expect(await client.rpc.sendRequest('initialize', editor)).toMatchObject({
    capabilities: {
      completionProvider: offered,
      hoverProvider: offered,
      codeActionProvider: offered,
    },
  });
});

it('lsp marks the selector that misses the labels of its template', async () => {
  const client = await startProcess({}, [], programs.cli, ['lsp']);
  onTestFinished(() => client.stop());
  const published = new Promise<{ diagnostics: { code: string }[] }>((resolve) => {
    client.rpc.onNotification('textDocument/publishDiagnostics', resolve);
  });
  const text = readFileSync(join(import.meta.dirname, 'samples/findings.yaml'), 'utf8');
  const textDocument = { uri: 'untitled:findings.yaml', languageId: 'yaml', version: 1, text };
  await client.notify('textDocument/didOpen', { textDocument });
  const found = (await published).diagnostics.find(({ code }) => code === 'template-labels');
  expect(found).toMatchObject({ severity: 1, range: { start: { line: 27 } } });
});

it('lsp publishes a finding with its code', async () => {
  const client = await startProcess({}, [], programs.cli, ['lsp']);
  onTestFinished(() => client.stop());
  const published = new Promise((resolve) => {
    client.rpc.onNotification('textDocument/publishDiagnostics', resolve);
  });
  const text = "kubectl get pods -l 'app in (web'\n";
  const textDocument = { uri: 'untitled:status.sh', languageId: 'sh', version: 1, text };
  await client.notify('textDocument/didOpen', { textDocument });
  expect(await published).toMatchObject({ diagnostics: [{ code: 'label-selector', severity: 1 }] });
});

it('lsp offers a fix for a finding, and a hover on a token', async () => {
  const client = await startProcess({}, [], programs.cli, ['lsp']);
  onTestFinished(() => client.stop());
  const published = new Promise<{ diagnostics: { range: object }[] }>((resolve) => {
    client.rpc.onNotification('textDocument/publishDiagnostics', resolve);
  });
  const [token] = Object.values(contract.tokens);
  const text = `# ${token}\napiVersion: v1\nkind: Pod\nmetadata: {name: a, labels: {canary: true}}\n`;
  const textDocument = { uri: 'untitled:pod.yaml', languageId: 'yaml', version: 1, text };
  await client.notify('textDocument/didOpen', { textDocument });
  const context = await published;
  const ask = async (method: string, params: object): Promise<string> =>
    JSON.stringify(
      await client.rpc.sendRequest(`textDocument/${method}`, { textDocument, ...params }),
    );
  expect(context.diagnostics).toMatchObject([{ code: 'not-a-string' }]);
  const fixes = await ask('codeAction', { range: context.diagnostics[0]?.range, context });
  expect(fixes).toContain(JSON.stringify('"true"'));
  expect(await ask('hover', { position: { line: 0, character: 20 } })).toMatch(/84,?213/);
});
