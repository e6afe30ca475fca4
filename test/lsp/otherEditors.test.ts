/** `etcd-list lsp`, with an editor that watches no files and has none of VS Code's commands. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, vi } from 'vitest';
import {
  ErrorCodes,
  type InitializeResult,
  type PublishDiagnosticsParams,
} from 'vscode-languageserver/node';
import { escapeMarkdown } from '../../server/language/tokenMarkdown';
import { withPlainPunctuation } from '../../server/lsp/standalone';
import { requestParams } from '../../server/protocol/lsp';
import { programs } from '../support/programs';
import { refusalOf, startProcess, useServer } from './client';

const server = useServer();
const PATIENT = { timeout: 60_000 };

const SERVICE =
  'apiVersion: v1\nkind: Service\nmetadata: {name: cart}\nspec:\n  selector:\n    app: cart\n';
const POD = 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: cart\n  labels: {app: carts}\n';
const TOKEN = Buffer.from('{"v":"meta.k8s.io/v1","rv":7,"start":"shop/cart\\u0000"}').toString(
  'base64url',
);

async function editor(files: Record<string, string>, flags: readonly string[] = [], root = '') {
  const folder = mkdtempSync(join(tmpdir(), 'other editor-'));
  server.after(() => rmSync(folder, { recursive: true }));
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  };
  for (const [name, text] of Object.entries(files)) write(name, text);
  const client = await startProcess({ initialize: false }, [], programs.cli, ['lsp', ...flags]);
  server.after(() => client.stop());
  const uriOf = (name: string): string => pathToFileURL(join(folder, name)).href;
  const published = new Map<string, string>();
  client.rpc.onRequest('workspace/workspaceFolders', () => [{ uri: uriOf(root) }]);
  client.rpc.onNotification('textDocument/publishDiagnostics', (p: PublishDiagnosticsParams) => {
    published.set(p.uri, JSON.stringify(p.diagnostics));
  });
  const { capabilities } = await client.rpc.sendRequest<InitializeResult>('initialize', {
    processId: null,
    capabilities: { workspace: { workspaceFolders: true } },
    initializationOptions: { trusted: true },
  });
  await client.notify('etcdList/trustGranted', null);
  const open = (name: string, text: string, languageId = 'yaml') =>
    client.notify('textDocument/didOpen', {
      textDocument: { uri: uriOf(name), languageId, version: 1, text },
    });
  return {
    client,
    capabilities,
    open,
    save: async (name: string, text: string) => {
      await open(name, text);
      write(name, text);
      await client.notify('textDocument/didSave', { textDocument: { uri: uriOf(name) } });
    },
    ask: async (method: string, name: string, line = 0, character = 0) => {
      const position = { line, character };
      const range = { start: position, end: position };
      const params = {
        textDocument: { uri: uriOf(name) },
        position,
        range,
        context: { diagnostics: [] },
      };
      return JSON.stringify(await client.rpc.sendRequest(`textDocument/${method}`, params));
    },
    shows: (name: string, pattern: RegExp) =>
      expect.poll(() => published.get(uriOf(name)), PATIENT).toMatch(pattern),
  };
}

it('checks across files, and follows a saved project file', async () => {
  const { open, save, shows } = await editor({ 'pod.yaml': POD });
  await open('service.yaml', SERVICE);
  await shows('service.yaml', /has app=carts/);
  await save('.etcd-list.yaml', 'exclude: [service.yaml]\n');
  await shows('service.yaml', /^\[\]$/);
});

it('reads a kustomization above the workspace, which makes a file a patch', async () => {
  const files = { 'kustomization.yaml': 'patches: [patches/web.yaml]\n', 'patches/pod.yaml': POD };
  const { open, shows } = await editor(files, [], 'patches');
  const partial = 'apiVersion: apps/v1\nkind: Deployment\nspec: {selector: {}}\n';
  await open('patches/other.yaml', partial);
  await shows('patches/other.yaml', /empty selector is invalid/);
  await open('patches/web.yaml', partial);
  await shows('patches/web.yaml', /^\[\]$/);
});

it('checks scripts under the language names of Neovim and Helix', async () => {
  const { open, shows } = await editor({});
  for (const language of ['sh', 'bash', 'make']) {
    await open(language, "all:\n\tkubectl get pods -l 'app in (a'\n", language);
    await shows(language, /label-selector/);
  }
});

it("leaves formatting, folding and the outline to the editor's YAML server", async () => {
  const offered = Object.keys((await editor({})).capabilities);
  expect(offered).toContain('hoverProvider');
  expect(offered.filter((name) => /format|folding|symbol|semantic/i.test(name))).toEqual([]);
});

it('offers no command or link that needs VS Code', async () => {
  const { open, ask, shows } = await editor({ 'pod.yaml': POD });
  await open('service.yaml', SERVICE);
  await shows('service.yaml', /has app=carts/);
  await open('new.yaml', SERVICE.replace('app: cart', 'a'));
  await open('list.yaml', `continue: ${TOKEN}`);
  await open('pods.etcdlist', 'kubectl get pods\n', 'etcdlist');
  for (const [answer, text] of [
    [await ask('codeAction', 'service.yaml', 5, 10), 'quickfix'],
    [await ask('completion', 'new.yaml', 5, 5), '"app: "'],
    [await ask('hover', 'list.yaml', 0, 20), 'shop/cart'],
    [await ask('hover', 'pods.etcdlist', 0, 1), 'etcd-list explain'],
    [await ask('codeLens', 'pods.etcdlist'), '[]'],
  ]) {
    expect(answer).toContain(text);
    expect(answer).not.toContain('command');
  }
});

it.each([
  ['example.com/my_app (v1+2)', 'example.com/my_app (v1+2)'],
  ['{{ .Release.Name }}-web', '{{ .Release.Name }}-web'],
  ['_helpers.tpl hosts[0]', '`_helpers.tpl` `hosts[0]`'],
  ['![a](b) <i> *c* &#60;', '`![a](b)` `<i>` `*c*` `&#60;`'],
  ['https://example.com www.example.com', '`https://example.com` `www.example.com`'],
  ['\\`[a](b)`', '`\\`&#96;`[a](b)`&#96;'],
])('shows %s as text in a hover', (text, shown) => {
  expect(withPlainPunctuation(`- **${escapeMarkdown(text)}**`)).toBe(`- **${shown}**`);
});

it("has none of the extension's requests, even if the editor claims trust", async () => {
  const { client } = await editor({});
  const methods = Object.keys(requestParams).filter((name) => name !== 'textDocument/hover');
  expect(methods).toContain('etcdList/connect');
  for (const method of methods) {
    const { rpcCode } = await refusalOf(client.rpc.sendRequest(method, 0));
    expect([method, rpcCode]).toEqual([method, ErrorCodes.MethodNotFound]);
  }
});

it.each([
  [[], /with --helm to let Helm render it/],
  [['--helm'], /Chart not checked: .*(PATH|install)/i],
])('looks for Helm only with its flag: %j', async (flags, reason) => {
  vi.stubEnv('PATH', '');
  server.after(() => vi.unstubAllEnvs());
  const template = 'templates/service.yaml';
  const chart = {
    'Chart.yaml': 'apiVersion: v2\nname: cart\nversion: 1.0.0\n',
    [template]: SERVICE,
  };
  const { open, ask } = await editor(chart, flags);
  await open(template, SERVICE);
  await expect.poll(() => ask('codeLens', template), PATIENT).toMatch(reason);
});

it('ends when the editor is gone', async () => {
  const { client } = await editor({});
  client.child.stdin.end();
  expect([await client.exited, client.stderr()]).toEqual([1, '']);
});
