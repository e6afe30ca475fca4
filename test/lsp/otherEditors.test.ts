/** `etcd-list lsp`, with an editor that watches no files and has none of VS Code's commands. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, vi } from 'vitest';
import {
  ErrorCodes,
  type InitializeParams,
  type InitializeResult,
  type PublishDiagnosticsParams,
} from 'vscode-languageserver/node';
import type { Declared } from '#lsp/editor/editor';
import { escapeMarkdown } from '#selectors/language/tokenMarkdown';
import { withPlainPunctuation } from '#lsp/requests/standalone';
import { requestParams } from '#protocol/messages/lsp';
import { refusalOf, startProcess, useServer } from '#test/processes/lspClient';
import { programs } from '#test/processes/programs';
import { tempFolder } from '#test/tempFolder';

const server = useServer();
const PATIENT = { timeout: 60_000 };
const PROGRESS = 'window/workDoneProgress/create';

const SERVICE =
  'apiVersion: v1\nkind: Service\nmetadata: {name: cart}\nspec:\n  selector:\n    app: cart\n';
const POD = 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: cart\n  labels: {app: carts}\n';
const CHART = 'apiVersion: v2\nname: cart\nversion: 1.0.0\n';
const TOKEN = Buffer.from('{"v":"meta.k8s.io/v1","rv":7,"start":"shop/cart\\u0000"}').toString(
  'base64url',
);

/** What the editor sends in `initialize`. */
type Declare = (folder: string) => Declared;

const WITH_FOLDERS = { workspace: { workspaceFolders: true } };

/** With a `root` of null, the editor answers that it has no workspace folders. */
async function editor(
  files: Record<string, string>,
  flags: readonly string[] = [],
  root: string | null = '',
  declare: Declare = () => ({ capabilities: WITH_FOLDERS }),
) {
  const folder = tempFolder({}, 'other editor-');
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  };
  for (const [name, text] of Object.entries(files)) write(name, text);
  const client = await startProcess({ initialize: false }, [], programs.cli, ['lsp', ...flags]);
  server.after(() => client.stop());
  const uriOf = (name: string): string => pathToFileURL(join(folder, name)).href;
  const published = new Map<string, string>();
  const requests = new Set<string>();
  const answer = (method: string) => {
    requests.add(method);
    return method === 'workspace/workspaceFolders' && root !== null ? [{ uri: uriOf(root) }] : null;
  };
  client.rpc.onRequest(answer);
  client.rpc.onRequest(PROGRESS, () => answer(PROGRESS));
  client.rpc.onNotification('textDocument/publishDiagnostics', (p: PublishDiagnosticsParams) => {
    published.set(p.uri, JSON.stringify(p.diagnostics));
  });
  const { capabilities } = await client.rpc.sendRequest<InitializeResult>('initialize', {
    processId: null,
    capabilities: {},
    ...declare(folder),
    initializationOptions: { trusted: true },
  });
  await client.notify('initialized', {});
  await client.notify('etcdList/trustGranted', null);
  const open = (name: string, text: string, languageId = 'yaml') =>
    client.notify('textDocument/didOpen', {
      textDocument: { uri: uriOf(name), languageId, version: 1, text },
    });
  return {
    client,
    capabilities,
    requests,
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

it.each([
  [true, /"insertTextFormat":2/, 'app: cart\npart: api'],
  [false, /"insertTextMode":1/, 'app: cart\n    part: api'],
])('completes a whole selector if snippetSupport is %s', async (snippetSupport, format, text) => {
  const textDocument = { completion: { completionItem: { snippetSupport } } };
  const workload = `apiVersion: apps/v1
kind: Deployment
metadata: {name: cart}
spec:
  selector: {matchLabels: {app: cart, part: api}}
  template: {metadata: {labels: {app: cart, part: api}}}
`;
  const { open, ask } = await editor({ 'cart.yaml': workload }, [], '', () => ({
    capabilities: { ...WITH_FOLDERS, textDocument },
  }));
  await open('service.yaml', SERVICE.replace('app: cart', ''));
  const complete = () => ask('completion', 'service.yaml', 5, 4);
  await expect.poll(complete, PATIENT).toContain(`"newText":${JSON.stringify(text)}`);
  expect(await complete()).toMatch(format);
});

const uriOfPath = (path: string): string => pathToFileURL(path).href;
const folderAt = (path: string) => [{ uri: uriOfPath(path), name: 'shop' }];

it.each<[string, Declare]>([
  ['rootUri', (folder) => ({ rootUri: uriOfPath(folder), rootPath: join(folder, 'other') })],
  ['rootPath', (folder) => ({ rootUri: null, rootPath: folder })],
  ['folders that it cannot be asked for', (folder) => ({ workspaceFolders: folderAt(folder) })],
  [
    'rootUri, though it supports folders',
    (folder) => ({ rootUri: uriOfPath(folder), capabilities: WITH_FOLDERS }),
  ],
])('checks across files if the editor names only %s', async (_, declare) => {
  const { open, save, shows } = await editor({ 'pod.yaml': POD }, [], null, declare);
  await open('service.yaml', SERVICE);
  await shows('service.yaml', /has app=carts/);
  await save('.etcd-list.yaml', 'exclude: [service.yaml]\n');
  await shows('service.yaml', /^\[\]$/);
});

it('does not go back to rootUri once the editor has closed its folders', async () => {
  const { open, ask } = await editor({ 'pod.yaml': POD }, [], null, (folder) => ({
    rootUri: uriOfPath(folder),
    workspaceFolders: folderAt(folder),
    capabilities: WITH_FOLDERS,
  }));
  await open('open.yaml', POD.replaceAll('cart', 'till'));
  await open('new.yaml', SERVICE.replace('app: cart', 'app: '));
  const offered = await ask('completion', 'new.yaml', 5, 9);
  expect(offered).toContain('tills');
  expect(offered).not.toContain('carts');
});

it.each<[string[], InitializeParams['capabilities']]>([
  [[], {}],
  [[], { workspace: { didChangeWatchedFiles: {}, codeLens: {}, inlayHint: {} } }],
  [['workspace/workspaceFolders'], WITH_FOLDERS],
  [
    ['client/registerCapability'],
    { workspace: { didChangeWatchedFiles: { dynamicRegistration: true } } },
  ],
  [['workspace/codeLens/refresh'], { workspace: { codeLens: { refreshSupport: true } } }],
  [['workspace/inlayHint/refresh'], { workspace: { inlayHint: { refreshSupport: true } } }],
  [[PROGRESS], { window: { workDoneProgress: true } }],
])('sends only the requests %j to an editor that declares %j', async (expected, capabilities) => {
  const declare: Declare = (folder) => ({ rootUri: uriOfPath(folder), capabilities });
  const files = { 'pod.yaml': POD, 'chart/Chart.yaml': CHART, 'chart/templates/a.yaml': SERVICE };
  const { open, ask, shows, requests } = await editor(files, [], '', declare);
  await open('service.yaml', SERVICE);
  await shows('service.yaml', /has app=carts/);
  // The result for a chart changes its code lens.
  await open('chart/templates/a.yaml', SERVICE);
  await expect.poll(() => ask('codeLens', 'chart/templates/a.yaml'), PATIENT).toMatch(/--helm/);
  expect([...requests]).toEqual(expected);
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
    'Chart.yaml': CHART,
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
