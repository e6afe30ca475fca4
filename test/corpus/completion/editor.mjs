// Asks `etcd-list lsp` for completions, and orders them with VS Code's own matcher.
import { spawn } from 'node:child_process';
import { copyFileSync, readFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { createMessageConnection } from 'vscode-jsonrpc/node';
import { cacheDir } from '../../programs/etcd/binaries.mjs';
import { makeFolder } from '../../support/runner/makeFolder.mjs';
import { npm } from '../../support/runner/npm.mjs';
import { cursorIn, inEditorOrder } from './rows.mjs';
import { CURSOR } from './selectors.mjs';

const POLL_MS = 200;
const MAX_POLLS = 300;
const TRIGGER_CHARACTER = 2;

/** Installs the editor of VS Code into the cache, and returns its matcher. */
async function loadMatcher() {
  const manifest = join(import.meta.dirname, 'package.json');
  const [[name, version]] = Object.entries(JSON.parse(readFileSync(manifest, 'utf8')).dependencies);
  const folder = join(cacheDir(), name, version);
  makeFolder(folder, (dir) => {
    copyFileSync(manifest, join(dir, 'package.json'));
    npm(['install', '--ignore-scripts'], { dir, log: `${folder}.log` });
  });
  const file = join(folder, 'node_modules', name, 'esm/vs/base/common/filters.js');
  return (await import(pathToFileURL(file).href)).fuzzyScoreGracefulAggressive;
}

export const match = await loadMatcher();

/** Resolves when the server has read the workspace. Without `helm`, it renders no chart. */
export async function startEditor(program, helm, root) {
  const server = spawn(process.execPath, [program, 'lsp', ...(helm ? ['--helm'] : [])], {
    stdio: ['pipe', 'pipe', 'inherit'],
    env: helm && { ...process.env, PATH: dirname(helm) + delimiter + process.env.PATH },
  });
  const rpc = createMessageConnection(server.stdout, server.stdin);
  rpc.onClose(() => rpc.dispose());
  const workspaceFolders = [{ uri: pathToFileURL(root).href, name: 'replay' }];
  rpc.onRequest((method) => (method === 'workspace/workspaceFolders' ? workspaceFolders : null));
  rpc.listen();
  const { capabilities } = await rpc.sendRequest('initialize', {
    processId: process.pid,
    rootUri: null,
    workspaceFolders,
    capabilities: { workspace: { workspaceFolders: true } },
    initializationOptions: { trusted: true },
  });
  await rpc.sendNotification('initialized', {});

  const open = new Set();
  let version = 0;
  const notify = (method, file, fields, rest) =>
    rpc.sendNotification(`textDocument/${method}`, {
      textDocument: { uri: pathToFileURL(file).href, version: ++version, ...fields },
      ...rest,
    });
  const request = (method, file, position, context) =>
    rpc.sendRequest(`textDocument/${method}`, {
      textDocument: { uri: pathToFileURL(file).href },
      position,
      context,
    });
  async function write(file, text) {
    if (open.has(file)) await notify('didChange', file, {}, { contentChanges: [{ text }] });
    else await notify('didOpen', file, { languageId: 'yaml', text });
    open.add(file);
  }
  const close = (file) => open.delete(file) && notify('didClose', file);
  async function list(file, text, triggerCharacter) {
    await write(file, text.replace(CURSOR, ''));
    const { line, character } = cursorIn(text);
    const context = triggerCharacter && { triggerKind: TRIGGER_CHARACTER, triggerCharacter };
    return request('completion', file, { line, character }, context);
  }

  // Unlike completion, a search for references waits until the workspace is read.
  const scratch = join(root, 'unsaved.yaml');
  await write(scratch, '');
  await request('references', scratch, { line: 0, character: 0 }, { includeDeclaration: true });
  await close(scratch);

  return {
    write,
    close,
    list,
    triggers: capabilities.completionProvider.triggerCharacters,
    /** Waits until Helm has rendered a template, or the server says why it has not. */
    async waitForRender(file, position) {
      for (let polls = 0; polls < MAX_POLLS; polls++, await pause(POLL_MS)) {
        const shown = [await request('hover', file, position), await request('codeLens', file)];
        if (/Helm renders|[Nn]ot checked|partly checked/.test(JSON.stringify(shown))) return;
      }
      console.error(`${file}: no sign of a render`);
    },
    async complete(file, text) {
      const { items } = await list(file, text);
      return inEditorOrder(items, cursorIn(text).before, match);
    },
    stop: () => server.kill(),
  };
}
