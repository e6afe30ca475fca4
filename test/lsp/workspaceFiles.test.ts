/** Field selectors are checked against the definitions in other files of the workspace. */
import { mkdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import type { PublishDiagnosticsParams } from 'vscode-languageserver/node';
import { WorkspaceFiles, type WorkspaceFilesParts } from '#lsp/language/workspace/workspaceFiles';
import { customDefinitions } from '#selectors/language/manifest/fields/customDefinitions';
import { useServer } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';
import { waitFor } from '#test/waitFor';

const server = useServer();

const definition = (field: string): string => `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
spec:
  group: example.com
  names: { plural: widgets, shortNames: [wd] }
  versions: [{ name: v1, selectableFields: [{ jsonPath: .spec.${field} }] }]
`;

/** A folder of definitions, each with one selectable field. */
function workspace(fields: Record<string, string>): string {
  const folder = tempFolder({}, 'work space-');
  for (const [name, field] of Object.entries(fields)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), definition(field));
  }
  return folder;
}

async function editor(folder: string, trusted = false) {
  const client = await server.start({ initialize: false });
  const uriOf = (name: string): string => pathToFileURL(join(folder, name)).href;
  const events: string[] = [];
  const messages = new Map<string, string>();
  // A search starts with its watchers.
  client.rpc.onRequest('client/registerCapability', (params: unknown) => {
    if (JSON.stringify(params).includes('didChangeWatchedFiles')) events.push('search');
    return null;
  });
  client.rpc.onRequest('workspace/workspaceFolders', () => [
    { uri: 'vscode-vfs://github/a' },
    { uri: uriOf('') },
  ]);
  client.rpc.onNotification(
    'textDocument/publishDiagnostics',
    (params: PublishDiagnosticsParams) => {
      events.push('diagnostics');
      messages.set(params.uri, JSON.stringify(params.diagnostics));
    },
  );
  const capabilities = {
    workspace: { workspaceFolders: true, didChangeWatchedFiles: { dynamicRegistration: true } },
  };
  await client.rpc.sendRequest('initialize', {
    processId: null,
    rootUri: null,
    capabilities,
    initializationOptions: { trusted, 'diagnostics.closedFiles': false },
  });
  return {
    events,
    open: (name: string, text: string) =>
      client.notify('textDocument/didOpen', {
        textDocument: { uri: uriOf(name), languageId: '', version: 1, text },
      }),
    changed: (name: string) =>
      client.notify('workspace/didChangeWatchedFiles', {
        changes: [{ uri: uriOf(name), type: 2 }],
      }),
    shows: (name: string, pattern: RegExp) =>
      waitFor(() => pattern.test(messages.get(uriOf(name)) ?? ''), { what: String(pattern) }),
    queries: (name: string) => client.request('etcdList/queries', { uri: uriOf(name) }),
  };
}

const COMMAND = 'kubectl get wd --field-selector spec.online=true\n';
const NONE = /^\[\]$/;

it.each([
  [true, NONE],
  [false, /empty selector is invalid/],
])('reads a kustomization above the workspace only with trust: %s', async (trusted, shown) => {
  const folder = workspace({ 'patches/widget.yaml': 'color' });
  writeFileSync(join(folder, 'kustomization.yaml'), 'patches: [patches/web.yaml]\n');
  const { open, shows } = await editor(join(folder, 'patches'), trusted);
  await open('web.yaml', 'apiVersion: apps/v1\nkind: Deployment\nspec: {selector: {}}\n');
  await shows('web.yaml', shown);
});

it('follows the kustomization that names an open file as a patch', async () => {
  const folder = workspace({ 'prod/widget.yaml': 'color' });
  const kustomize = (list: string): void => {
    writeFileSync(join(folder, 'prod/kustomization.yaml'), `${list}: [../patches/web.yaml]\n`);
  };
  kustomize('patchesStrategicMerge');
  const { events, open, changed, shows } = await editor(folder);
  await open('patches/web.yaml', 'apiVersion: apps/v1\nkind: Deployment\nspec: {selector: {}}\n');
  await shows('patches/web.yaml', NONE);
  await waitFor(() => events.includes('search'), { what: 'the search' });
  kustomize('resources');
  await changed('prod/kustomization.yaml');
  await shows('patches/web.yaml', /empty selector is invalid/);
});

it('searches after the first field selector is checked, and follows changes', async () => {
  const folder = workspace({ 'crds/widget.yaml': 'color' });
  const { events, open, changed, shows } = await editor(folder);
  await open('notes.yaml', 'title: Notes\n');
  await shows('notes.yaml', NONE);
  await open('ci.yaml', `script: ${COMMAND}`);
  await shows('ci.yaml', /selectableFields.*spec\.color/);
  expect(events.slice(0, 3)).toEqual(['diagnostics', 'diagnostics', 'search']);

  writeFileSync(join(folder, 'crds/widget.yaml'), definition('size'));
  await changed('crds/widget.yaml');
  await shows('ci.yaml', /spec\.size/);

  renameSync(join(folder, 'crds'), join(folder, 'moved'));
  await changed('crds');
  await shows('ci.yaml', NONE);
  await changed('moved');
  await shows('ci.yaml', /spec\.size/);
});

it('checks a query, but runs it as written', async () => {
  const { open, shows, queries } = await editor(workspace({ 'widget.yaml': 'color' }));
  await open('a.etcdlist', COMMAND);
  await shows('a.etcdlist', /spec\.color/);
  expect((await queries('a.etcdlist'))?.queries[0]?.request?.query.resource).toBe('wd');
});

function search(limits: WorkspaceFilesParts['limits'] = {}) {
  const reports: string[] = [];
  const warnings: string[] = [];
  const definitions = new WorkspaceFiles({
    limits,
    summarize: () => Promise.resolve(undefined),
    indexed: () => undefined,
    signal: new AbortController().signal,
    parse: (text) => Promise.resolve(customDefinitions(text)),
    changed: (all) => reports.push(all.flatMap((each) => each.selectablePaths).join(' ')),
    warn: (text) => warnings.push(text),
  });
  return { definitions, reports, warnings };
}

it.each([
  [{}, ['.spec.a .spec.b'], 0],
  [{ files: 1 }, ['.spec.a'], 1],
  [{ bytes: 1 }, ['.spec.a'], 1],
  [{ folders: 1 }, ['.spec.a'], 1],
  [{ fileBytes: 10 }, [], 0],
])('respects the limits %j', async (limits, expected, warningCount) => {
  const { definitions, reports, warnings } = search(limits);
  await definitions.setFolders([workspace({ 'a.yaml': 'a', 'more/b.yaml': 'b' })]);
  expect(reports).toEqual(expected);
  expect(warnings).toHaveLength(warningCount);
});

it('skips dependencies, symlinks and outside files, and forgets a removed folder', async () => {
  const folder = workspace({ 'a.yaml': 'a', 'vendor/b.yaml': 'b' });
  const outside = join(workspace({ 'c.yaml': 'c' }), 'c.yaml');
  symlinkSync(outside, join(folder, 'link.yaml'));
  const { definitions, reports } = search();
  await definitions.setFolders([folder]);
  await definitions.pathsChanged([outside, join(folder, 'link.yaml'), join(folder, 'vendor')]);
  await definitions.setFolders([]);
  expect(reports).toEqual(['.spec.a', '']);
});
