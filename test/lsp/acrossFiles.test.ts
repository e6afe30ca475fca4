/** Selectors are compared with the objects in other files of the workspace. */
import { execFile } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it, vi } from 'vitest';
import type {
  CodeAction,
  CompletionList,
  Diagnostic,
  Location,
  PublishDiagnosticsParams,
} from 'vscode-languageserver/node';
import type { HoverText } from '#protocol/model';
import { runCommand } from '#test/processes/inProcess';
import { connectMcp } from '#test/processes/mcpClient';
import { programs } from '#test/processes/programs';
import { DelayedDiagnostics } from '#lsp/language/documents/delayedDiagnostics';
import { WORKSPACE_LIMITS } from '#lsp/language/workspace/workspaceFiles';
import { ObjectIndex } from '#selectors/language/across/objectIndex';
import { waitFor } from '#test/waitFor';
import { query, useServer } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';

const server = useServer();

const SERVICE =
  'apiVersion: v1\nkind: Service\nmetadata: {name: cart}\nspec:\n  selector: {app: cart}\n';

const pod = (app: string): string =>
  `apiVersion: v1\nkind: Pod\nmetadata:\n  name: cart\n  labels: {app: ${app}}\n`;

const LABELS = { start: { line: 4, character: 2 }, end: { line: 4, character: 8 } };

const plainHover = (hover: HoverText | null): string | undefined =>
  hover?.contents.value.replace(/&#(\d+);/g, (_, code: string) =>
    String.fromCharCode(Number(code)),
  );

async function editor(files: Record<string, string>, root = '') {
  const folder = tempFolder(files, 'work space-');
  const client = await server.start({ initialize: false });
  const uriOf = (name: string): string => pathToFileURL(join(folder, name)).href;
  const published = new Map<string, Diagnostic[]>();
  client.rpc.onRequest('client/registerCapability', () => null);
  client.rpc.onRequest('workspace/workspaceFolders', () => [{ uri: uriOf(root) }]);
  client.rpc.onNotification('textDocument/publishDiagnostics', (p: PublishDiagnosticsParams) => {
    published.set(p.uri, p.diagnostics);
  });
  const capabilities = {
    workspace: { workspaceFolders: true },
    window: { workDoneProgress: true },
  };
  await client.rpc.sendRequest('initialize', { processId: null, rootUri: null, capabilities });
  const send = (method: string, name: string, document: object = {}, rest: object = {}) =>
    client.notify(`textDocument/${method}`, {
      textDocument: { uri: uriOf(name), ...document },
      ...rest,
    });
  return {
    folder,
    published,
    uriOf,
    client,
    progress: client.progress,
    open: (name: string, text: string) =>
      send('didOpen', name, { languageId: 'yaml', version: 1, text }),
    type: (name: string, text: string) =>
      send('didChange', name, { version: 2 }, { contentChanges: [{ text }] }),
    close: (name: string) => send('didClose', name),
    save: (name: string, text: string | undefined) => {
      if (text === undefined) rmSync(join(folder, name));
      else writeFileSync(join(folder, name), text);
      const changes = [{ uri: uriOf(name), type: 2 }];
      return client.notify('workspace/didChangeWatchedFiles', { changes });
    },
    ask: <T>(method: string, name: string, params: object) =>
      client.rpc.sendRequest<T>(`textDocument/${method}`, {
        textDocument: { uri: uriOf(name) },
        ...params,
      }),
    shows: async (name: string, pattern: RegExp) => {
      const shown = () => published.get(uriOf(name));
      await waitFor(() => pattern.test(JSON.stringify(shown() ?? null)), { what: String(pattern) });
      return shown() ?? [];
    },
  };
}

const NONE = /^\[\]$/;

it('follows unsaved edits, and files that are changed, deleted and added', async () => {
  const { open, type, close, save, shows } = await editor({ 'pod.yaml': pod('saved') });
  await open('service.yaml', SERVICE);
  await shows('service.yaml', /has app=saved/);
  await open('pod.yaml', pod('saved'));
  await type('pod.yaml', pod('cart'));
  await shows('service.yaml', NONE);
  await close('pod.yaml');
  await shows('service.yaml', /has app=saved/);
  await save('pod.yaml', pod('changed'));
  await shows('service.yaml', /has app=changed/);
  await save('pod.yaml', undefined);
  await shows('service.yaml', NONE);
  await save('new.yaml', pod('added'));
  await shows('service.yaml', /new\.yaml:5\) has app=added/);
});

it('marks the label or selector that erases Endpoints, in closed and open files', async () => {
  const addresses = 'subsets: [addresses: [ip: 192.0.2.7]]';
  const endpoints = `apiVersion: v1\nkind: Endpoints\nmetadata: {name: cart}\n${addresses}\n`;
  const kustomization = 'resources: [service.yaml, endpoints.yaml]\ncommonLabels: {a: b}\n';
  const { open, type, close, save, shows } = await editor({
    'kustomization.yaml': kustomization,
    'service.yaml': SERVICE.replace('selector: {app: cart}', 'ports: [port: 80]'),
    'endpoints.yaml': endpoints,
  });
  await open('endpoints.yaml', endpoints);
  await shows('kustomization.yaml', /This label gives Service cart .* will erase them/);
  await save('service.yaml', SERVICE);
  await shows('service.yaml', /This Service has a selector/);
  await shows('kustomization.yaml', /^(?!.*erase)/);
  await type('endpoints.yaml', endpoints.replace(addresses, ''));
  await shows('service.yaml', NONE);
  await open('service.yaml', SERVICE);
  await close('endpoints.yaml');
  await shows('service.yaml', /This Service has a selector/);
});

it('holds back the marks that a keystroke causes in open and closed files, until a save', async () => {
  const files = {
    'pod.yaml': pod('cart'),
    'closed.yaml': SERVICE.replace('name: cart', 'name: carts'),
  };
  const { open, type, shows, client, uriOf, published, progress } = await editor(files);
  await open('service.yaml', SERVICE);
  await open('pod.yaml', pod('cart'));
  await waitFor(() => progress.length === 2, { what: 'the end of the search' });
  // The server runs in this process. Without its timer, only a save ends the wait.
  const showAll = vi
    .spyOn(DelayedDiagnostics.prototype, 'showAll')
    .mockImplementation(() => undefined);
  const publish = vi.spyOn(DelayedDiagnostics.prototype, 'publish');
  server.after(() => [showAll, publish].forEach((spy) => spy.mockRestore()));
  await type('pod.yaml', pod('car'));
  const marked = () =>
    publish.mock.calls
      .filter(([{ diagnostics }]) => diagnostics.length > 0)
      .map(([{ uri }]) => uri);
  const names = ['service.yaml', 'closed.yaml'];
  await expect.poll(() => names.every((name) => marked().includes(uriOf(name)))).toBeTruthy();
  await client.request('etcdList/metrics', null);
  expect([...published.values()].flat()).toEqual([]);
  // The timer has fired in vain.
  await expect.poll(() => showAll.mock.calls.length).toBeGreaterThan(0);
  showAll.mockRestore();
  await client.notify('textDocument/didSave', { textDocument: { uri: uriOf('pod.yaml') } });
  for (const name of names) await shows(name, /has app=car /);
});

describe('.etcd-list.yaml', () => {
  const FILE = '.etcd-list.yaml';
  const MISSED = { 'app/pod.yaml': pod('carts'), 'app/service.yaml': SERVICE };

  it('sets the severities of open and closed files, and is watched', async () => {
    const files = {
      ...MISSED,
      'app/closed.yaml': SERVICE,
      [FILE]: 'severity: {selects-no-pod: error}',
    };
    const { open, save, shows } = await editor(files);
    const bothShow = (pattern: RegExp) =>
      Promise.all([shows('app/service.yaml', pattern), shows('app/closed.yaml', pattern)]);
    await open('app/service.yaml', SERVICE);
    await bothShow(/"severity":1/);
    await save(FILE, 'exclude: [app]');
    await bothShow(NONE);
    await save(FILE, undefined);
    await bothShow(/"severity":2/);
    await save(`app/${FILE}`, 'severity: {selects-no-pod: off}');
    await bothShow(NONE);
  });

  it("gives way to the user's own settings, also for a wider code", async () => {
    const text = 'severity: {selects-no-pod: off, label-value: hint, common-labels: off}';
    const { client, open, shows } = await editor({ ...MISSED, [FILE]: text });
    const settings = { 'diagnostics.severity': { 'selects-no-pod': 'error', deprecated: 'error' } };
    await client.notify('etcdList/settings', settings);
    await open('app/service.yaml', SERVICE);
    await open('invalid.yaml', pod('-a-'));
    await open('other/kustomization.yaml', 'commonLabels: {app: cart}\n');
    await shows('app/service.yaml', /"severity":1/);
    await shows('invalid.yaml', /"severity":4/);
    await shows('other/kustomization.yaml', /"severity":1/);
  });

  it("is not read above the workspace's folder", async () => {
    const { open, shows } = await editor({ ...MISSED, [FILE]: 'exclude: [app]' }, 'app');
    await open('app/service.yaml', SERVICE);
    await shows('app/service.yaml', /selects-no-pod/);
  });

  it('marks its own mistakes, offers the right key, and still applies', async () => {
    const text = 'severity: {selects-no-pod: error}\nfailon: hint\n';
    const { open, shows, ask } = await editor({ ...MISSED, [FILE]: text });
    await open('app/service.yaml', SERVICE);
    await shows('app/service.yaml', /"severity":1/);
    const diagnostics = await shows(FILE, /change it to failOn/);
    const range = { start: { line: 1, character: 0 }, end: { line: 1, character: 6 } };
    expect(diagnostics).toMatchObject([{ code: 'project-file', severity: 1, range }]);
    await open(FILE, text);
    const context = { diagnostics };
    const actions = await ask<CodeAction[]>('codeAction', FILE, { range, context });
    expect(actions.map(({ title }) => title)).toEqual(['Change to failOn']);
  });

  it('loses its mark when the chart that it names appears', async () => {
    const text = 'charts: {app: {}}';
    const { open, save, shows } = await editor({ ...MISSED, [FILE]: text });
    await open(FILE, text);
    await shows(FILE, /Chart.yaml is not a file/);
    await shows('app/service.yaml', /selects-no-pod/);
    await save('app/Chart.yaml', 'name: app');
    await shows(FILE, NONE);
  });

  it("applies to MCP's lint, unless it is above the roots", async () => {
    const { folder } = await editor({ ...MISSED, [FILE]: 'severity: {selects-no-pod: error}' });
    const app = join(folder, 'app');
    for (const [root, severity] of [
      [folder, 'error'],
      [app, 'warning'],
    ] as const) {
      const { client, call } = await connectMcp(['mcp'], { roots: [root] });
      const { json } = await call('lint', { paths: [app] }).finally(() => client.close());
      expect(json.findings).toMatchObject([{ code: 'selects-no-pod', severity }]);
    }
  });
});

it('points to the near miss, and offers a fix', async () => {
  const { open, shows, ask, uriOf } = await editor({ 'pod.yaml': pod('carts') });
  await open('service.yaml', SERVICE);
  const diagnostics = await shows('service.yaml', /selects-no-pod/);
  expect(diagnostics[0]?.relatedInformation).toEqual([
    { location: { uri: uriOf('pod.yaml'), range: LABELS }, message: 'Labels of Pod cart' },
  ]);
  const context = { diagnostics, only: ['quickfix'] };
  const actions = await ask<CodeAction[]>('codeAction', 'service.yaml', {
    range: diagnostics[0]?.range,
    context,
  });
  expect(actions.map(({ title }) => title)).toEqual([
    'Did you mean carts?',
    'Ignore the check "selects-no-pod" here',
  ]);
});

it('goes from a selector to what it selects', async () => {
  const { open, ask, uriOf } = await editor({ 'a.yaml': pod('cart'), 'b.yaml': pod('db') });
  await open('service.yaml', SERVICE);
  const at = (line: number) =>
    ask('definition', 'service.yaml', { position: { line, character: 5 } });
  expect(await at(4)).toMatchObject([{ targetUri: uriOf('a.yaml'), targetRange: LABELS }]);
  expect(await at(0)).toEqual([]);
});

it('completes a selector from the saved files, without a connection', async () => {
  const { open, ask, save } = await editor({ 'pod.yaml': pod('cart') });
  await open(
    'service.yaml',
    SERVICE.replace('cart}\nspec', 'cart-new}\nspec').replace('app: cart', ''),
  );
  const offers = async () => {
    const position = { line: 4, character: 13 };
    const { items } = await ask<CompletionList>('completion', 'service.yaml', { position });
    return items.map(({ label, labelDetails }) => `${label} (${labelDetails?.description ?? ''})`);
  };
  const wanted = (app: string) => [`app: ${app} (Pod cart, pod.yaml)`, 'app (Pod cart, pod.yaml)'];
  await expect.poll(offers, { timeout: 20_000 }).toEqual(wanted('cart'));
  await save('pod.yaml', pod('basket'));
  await expect.poll(offers, { timeout: 20_000 }).toEqual(wanted('basket'));
});

it('marks a typo in a query file, until a manifest has that label', async () => {
  const { open, save, shows } = await editor({ 'pod.yaml': pod('cart') });
  await open('a.etcdlist', 'kubectl get pods -A -l app=crat\n');
  expect(await shows('a.etcdlist', /probably-misspelled/)).toMatchObject([
    { severity: 2, range: { start: { character: 27 }, end: { character: 31 } } },
  ]);
  await save('other.yaml', pod('crat'));
  await shows('a.etcdlist', NONE);
});

it("completes and checks the panel's selector from the saved files, without a connection", async () => {
  const { client } = await editor({ 'pod.yaml': pod('cart') });
  const position = { resource: 'po', namespace: '', text: 'app=', offset: 4 };
  const { items } = await waitFor(async () => {
    const found = await client.request('etcdList/completeSelector', {
      ...position,
      field: 'labelSelector',
    });
    return found.isReading ? undefined : found;
  });
  expect(items).toMatchObject([{ text: 'cart', start: 4, end: 4 }]);
  expect(items[0]?.detail).toMatch(/^Pod cart, .*pod\.yaml$/);
  const typo = query({ labelSelector: 'app=crat' });
  expect(await client.request('etcdList/checkMatches', typo)).toMatchObject([
    { start: 4, end: 8, fixes: [{ title: 'Did you mean cart?', text: 'app=cart' }] },
  ]);
});

it("finds the panel's typo in a namespace's files only if it lists that one, or all", async () => {
  const { client } = await editor({
    'pod.yaml': pod('cart').replace('metadata:', 'metadata:\n  namespace: shop'),
  });
  const check = (namespace: string) =>
    client.request('etcdList/checkMatches', query({ namespace, labelSelector: 'app=crat' }));
  await expect.poll(() => check('shop')).toHaveLength(1);
  expect(await check('')).toMatchObject([{ fixes: [{ text: 'app=cart' }] }]);
  expect(await check('web')).toEqual([]);
});

it('shows that the workspace is being read', async () => {
  const { open, progress } = await editor({ 'pod.yaml': pod('cart') });
  await open('service.yaml', SERVICE);
  await waitFor(() => progress.length === 2, { what: 'the end of the search' });
  expect(progress).toMatchObject([{ kind: 'begin', cancellable: false }, { kind: 'end' }]);
});

const BUDGET = `apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: cart}
spec:
  selector:
    matchExpressions: [{key: app, operator: In, values: [cart]}]
`;

const INVALID = BUDGET.replace('In', 'in');

interface LintFinding {
  readonly file: string;
  readonly code: string;
  readonly severity: string;
  readonly message: string;
  readonly start: { readonly line: number; readonly column: number };
}

function lint(folder: string): Promise<LintFinding[]> {
  return new Promise((resolve) => {
    execFile(process.execPath, [programs.cli, 'lint', folder, '-ojson'], (_, stdout) => {
      resolve((JSON.parse(stdout) as { findings: LintFinding[] }).findings);
    });
  });
}

describe('closed files', () => {
  it('have the same errors and warnings as open files, lint and MCP', async () => {
    const files = {
      'shop/command.yaml': 'script: kubectl get pods -l app=catrs\n',
      'shop/affinity.yaml': `${pod('other').replace('cart', 'other')}spec:
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - {topologyKey: zone, labelSelector: {matchLabels: {app: catrs}}}
`,
      'shop/pod.yaml': pod('carts'),
      'shop/service.yaml': SERVICE.replaceAll('\n', '\r\n'),
      'shop/ignored.yaml': SERVICE.replace('  selector', '  # etcd-list-ignore selects-no-pod\n$&'),
      'shop/hint.yaml': BUDGET.replace(/selector:[^]*/, 'selector: {}\n'),
      'invalid/budget.yaml': INVALID,
      'invalid/syntax.yaml': 'apiVersion: v1\nkind: Pod\nmetadata: {\n',
      'patched/kustomization.yaml': 'resources: [base]\npatches: [{path: web.yaml}]\n',
      'patched/web.yaml':
        'apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {selector: {}}\n',
      'patched/base/budget.yaml': INVALID,
      'patched/base/kustomization.yaml': 'resources: [budget.yaml]\n',
      'unsure/kustomization.yaml': 'resources: [a.yaml, b.yaml]\ntransformers: [t.yaml]\n',
      'unsure/a.yaml': INVALID.replace('    match', '    # etcd-list-ignore probably-invalid\n$&'),
      'unsure/b.yaml': INVALID.replace('    match', '    # etcd-list-ignore operator\n$&'),
      'other/ci.yaml': 'script: kubectl get gadgets --field-selector spec.size=1\n',
      'other/comment.yaml': '# etcd-list-ignore operator\na: b\n',
      'other/syntax.yaml': 'selector: {\nlabels: [\n',
      'other/typo.etcdlist': "kubectl get pods -A -l 'app in (a'\n",
      'z/crd.yaml':
        'kind: CustomResourceDefinition\nspec:\n  group: example.com\n  names: {plural: gadgets}\n  versions: [{selectableFields: [{jsonPath: .spec.color}]}]\n',
    };
    const { open, folder, published, uriOf } = await editor(files);
    await open('shop/pod.yaml', pod('carts'));
    const all = await lint(folder);
    const findings = all.filter(({ severity }) => ['error', 'warning'].includes(severity));
    expect(all.length).toBeGreaterThan(findings.length);
    expect(findings.map(({ code }) => code).sort()).toEqual([
      'label-selector',
      'no-effect',
      'operator',
      'operator',
      'probably-misspelled',
      'probably-misspelled',
      'selects-no-pod',
      'syntax',
      'unsupported-field',
    ]);
    const expected = findings.map(({ file, start, severity, code, message }) =>
      [pathToFileURL(file).href, start.line, start.column, severity, code, message].join(' '),
    );
    const shown = (): string[] =>
      [...published].flatMap(([uri, diagnostics]) =>
        diagnostics.map(({ range: { start }, severity, code, message }) => {
          const level = ['error', 'warning', 'information', 'hint'][(severity ?? 0) - 1];
          return [uri, start.line + 1, start.character + 1, level, code, message as string].join(
            ' ',
          );
        }),
      );
    await expect.poll(() => shown().sort(), { timeout: 20_000 }).toEqual(expected.sort());

    // The editor shows a syntax error in any open file, as `lint` does in a file that is named.
    const opened = Object.entries(files).filter(([name]) => !/syntax|pod\.yaml/.test(name));
    for (const [name] of opened) published.delete(uriOf(name));
    for (const [name, text] of opened) await open(name, text);
    const severe = () => shown().filter((line) => /^\S+ \d+ \d+ (?:error|warning) /.test(line));
    await expect.poll(() => severe().sort(), { timeout: 20_000 }).toEqual(expected);

    const { client, call } = await connectMcp(['mcp'], { roots: [folder] });
    const { json } = await call('lint', { paths: [folder], rows: 50 }).finally(() =>
      client.close(),
    );
    const codes = (some: LintFinding[]) => some.map(({ code }) => code).sort();
    expect(codes(json.findings as LintFinding[])).toEqual(codes(all));
  });

  it('follow unsaved edits, and files that are changed, deleted and added', async () => {
    const files = { 'pod.yaml': pod('cart'), 'service.yaml': SERVICE, 'budget.yaml': INVALID };
    const { open, type, close, save, shows } = await editor(files);
    await open('pod.yaml', pod('cart'));
    await shows('budget.yaml', /"operator"/);
    await type('pod.yaml', pod('typed'));
    await shows('service.yaml', /has app=typed/);
    await close('pod.yaml');
    await shows('service.yaml', NONE);
    await save('pod.yaml', pod('saved'));
    await shows('service.yaml', /has app=saved/);
    await save('service.yaml', undefined);
    await shows('service.yaml', NONE);
    await save('ci.yaml', "script: kubectl get pods -l 'app in (a'\n");
    await shows('ci.yaml', /label-selector/);
    await save('ci.yaml', undefined);
    await shows('ci.yaml', NONE);
  });

  it('warn of a selector that an edit has left without Pods, however unlike their names and labels are', async () => {
    const service = SERVICE.replace('name: cart', 'name: entrance');
    const files = { 'apps/pod.yaml': pod('cart'), 'network/service.yaml': service };
    const { open, type, close, save, shows } = await editor(files);
    await open('apps/pod.yaml', pod('cart'));
    await type('apps/pod.yaml', pod('payments'));
    await shows('network/service.yaml', /has app=payments/);
    await close('apps/pod.yaml');
    await shows('network/service.yaml', NONE);
    await save('apps/pod.yaml', pod('saved'));
    await shows('network/service.yaml', /has app=saved/);
  });

  it('get their saved problems back when they are closed', async () => {
    const { open, close, shows } = await editor({ 'pod.yaml': pod('db'), 'budget.yaml': INVALID });
    await open('pod.yaml', pod('db'));
    await shows('budget.yaml', /"operator"/);
    await open('budget.yaml', pod('fixed'));
    await shows('budget.yaml', NONE);
    await close('budget.yaml');
    await shows('budget.yaml', /"operator"/);
  });

  it('follow the settings', async () => {
    const { open, shows, client } = await editor({ 'budget.yaml': INVALID });
    const set = (settings: object) => client.notify('etcdList/settings', settings);
    await open('pod.yaml', pod('cart'));
    await shows('budget.yaml', /"severity":1/);
    await set({ 'diagnostics.closedFiles': false });
    await shows('budget.yaml', NONE);
    await set({ 'diagnostics.severity': { operator: 'warning' } });
    await shows('budget.yaml', /"severity":2/);
    await set({ 'diagnostics.severity': { operator: 'hint' } });
    await shows('budget.yaml', NONE);
  });

  it('depend on a kustomization above the workspace only with trust', async () => {
    const files = {
      'kustomization.yaml': 'patches: [patches/web.yaml]\n',
      'patches/web.yaml': 'apiVersion: apps/v1\nkind: Deployment\nspec: {selector: {}}\n',
    };
    const { open, shows, client } = await editor(files, 'patches');
    await open('patches/pod.yaml', pod('cart'));
    await shows('patches/web.yaml', /empty selector is invalid/);
    await client.notify('etcdList/trustGranted', {});
    await shows('patches/web.yaml', NONE);
  });
});

describe('a label', () => {
  const POD = pod('cart, team: shop');
  const NAMESPACE = 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: a\n  labels: {team: a}\n';
  const files = {
    'shop/pod.yaml': POD,
    'shop/service.yaml': SERVICE,
    'shop/budget.yaml': BUDGET,
    'shop/other.yaml': SERVICE.replace('app: cart', 'app: cart, tier: db'),
    'base/pod.yaml': pod('till'),
    'base/kustomization.yaml':
      'resources: [pod.yaml]\npatches:\n- path: p.yaml\n  target:\n    labelSelector: app=till\n',
    'copy/pod.yaml': POD,
    'copy/service.yaml': SERVICE,
    'policy.yaml': `${NAMESPACE}---\napiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: b}\nspec:\n  ingress: [{from: [{namespaceSelector: {matchLabels: {team: a}}}]}]\n`,
  };

  async function editorOn(name: keyof typeof files) {
    const code = await editor(files);
    await code.open(name, files[name]);
    await waitFor(() => code.progress.length === 2, { what: 'the end of the search' });
    const at = (character: number) => ({ position: { line: 4, character } });
    return {
      ...code,
      references: async (character: number) =>
        (await code.ask<Location[]>('references', name, at(character))).map(
          ({ uri, range }) => `${uri.slice(code.uriOf('').length + 1)}:${range.start.line + 1}`,
        ),
      hover: async (character: number) => plainHover(await code.ask('hover', name, at(character))),
    };
  }

  it('lists the selectors that use it to select this object, with unsaved edits', async () => {
    const { references, open } = await editorOn('shop/pod.yaml');
    expect(await references(12)).toEqual(['shop/budget.yaml:6', 'shop/service.yaml:5']);
    expect(await references(24)).toEqual([]);
    await open('shop/service.yaml', SERVICE.replace('app: cart', 'team: shop'));
    expect(await references(12)).toEqual(['shop/budget.yaml:6']);
    expect(await references(24)).toEqual(['shop/service.yaml:5']);
  });

  it("lists the matched label and its other users from a selector's entry", async () => {
    const { references, ask, uriOf } = await editorOn('shop/service.yaml');
    expect(await references(14)).toEqual([
      'shop/pod.yaml:5',
      'shop/budget.yaml:6',
      'shop/service.yaml:5',
    ]);
    const position = { line: 4, character: 14 };
    const [label] = await ask<Location[]>('references', 'shop/service.yaml', { position });
    expect(label).toMatchObject({
      uri: uriOf('shop/pod.yaml'),
      range: { start: { character: 11 } },
    });
    expect(await references(4)).toEqual([]);
  });

  it('names them in a hover', async () => {
    const { hover } = await editorOn('shop/pod.yaml');
    expect(await hover(12)).toBe(
      'Selected with this label by PodDisruptionBudget cart (budget.yaml:6), Service cart (service.yaml:5).',
    );
    expect(await hover(24)).toBe('Found no selector that selects this object with this label.');
    expect(await hover(3)).toBeUndefined();
  });

  it('leads to the target of a patch', async () => {
    const { hover } = await editorOn('base/pod.yaml');
    expect(await hover(12)).toContain('(kustomization.yaml:5)');
  });

  it('is named with its object in the hover of a target', async () => {
    const { hover } = await editorOn('base/kustomization.yaml');
    expect(await hover(21)).toContain('Selects Pod cart (pod.yaml:5).');
  });

  it('of a Namespace leads to the peer of a policy', async () => {
    const { hover } = await editorOn('policy.yaml');
    expect(await hover(12)).toBe('Selected with this label by NetworkPolicy b (line 11).');
  });

  it('is named with its object in the hover of a selector', async () => {
    const { hover, type } = await editorOn('shop/service.yaml');
    expect(await hover(14)).toBe('Selects Pod cart (pod.yaml:5).');
    await type(
      'shop/service.yaml',
      SERVICE.replace('cart', 'mail').replace('app: cart', 'run: mail'),
    );
    expect(await hover(14)).toContain('Found no match in the workspace.');
  });
});

describe("a Service's hover agrees with the check of the workspace", () => {
  const SELECTS = 'Selects Pod cart (pod.yaml:5).';
  const BREAKS = `But it breaks when Kustomize builds ${join('..', 'prod', 'kustomization.yaml')}.`;
  const patched = (patch: string): string =>
    `patches:\n- patch: |\n${patch.replace(/^(?=.)/gm, '    ')}`;

  it.each([
    ['changes nothing', 'cart', 'namePrefix: a-', SELECTS],
    ['changes the label', 'cart', 'labels: [{pairs: {app: till}}]', `${SELECTS}\n\n${BREAKS}`],
    ['deletes the Pod', 'cart', patched(`${pod('cart')}$patch: delete`), `${SELECTS}\n\n${BREAKS}`],
    ['sets the label', 'till', patched(pod('cart')), 'Matches once it is built.'],
  ])('if its overlay %s', async (_, app, change, expected) => {
    const { client, open, ask } = await editor({
      'base/pod.yaml': pod(app),
      'base/service.yaml': SERVICE,
      'base/kustomization.yaml': 'resources: [pod.yaml, service.yaml]',
      'prod/kustomization.yaml': `resources: [../base]\n${change}\n`,
    });
    await open('base/service.yaml', SERVICE);
    const { gaps } = await client.request('etcdList/checkWorkspace', null);
    const position = { line: 4, character: 14 };
    expect(plainHover(await ask('hover', 'base/service.yaml', { position }))).toBe(expected);
    expect(gaps).toHaveLength(expected.includes(BREAKS) ? 1 : 0);
  });

  it('if a template hides the labels', async () => {
    const { client, open, ask } = await editor({ 'pod.yaml': pod('"{{ .app }}"') });
    await open('service.yaml', SERVICE);
    await client.request('etcdList/checkWorkspace', null);
    const position = { line: 4, character: 14 };
    expect(plainHover(await ask('hover', 'service.yaml', { position }))).toMatch(
      /Not checked, since its labels, .* are templated or invalid\.$/,
    );
  });
});

it.each(['untitled:Untitled-1', 'git:/shop/cart.yaml?HEAD'])(
  'leads to the workspace from %s, which is none of its files',
  async (uri) => {
    const files = { 'shop/pod.yaml': pod('cart'), 'shop/service.yaml': SERVICE };
    const { client, ask, uriOf } = await editor(files);
    await client.request('etcdList/checkWorkspace', null);
    const askIn = async <T>(method: string, text: string): Promise<T> => {
      const textDocument = { uri, languageId: 'yaml', version: 1, text };
      await client.notify('textDocument/didOpen', { textDocument });
      const found = await ask<T>(method, '', {
        textDocument,
        position: { line: 4, character: 14 },
      });
      await client.notify('textDocument/didClose', { textDocument });
      return found;
    };
    const hover = async (text: string) => plainHover(await askIn('hover', text));
    expect(await hover(SERVICE)).toBe(`Selects Pod cart (${join('shop', 'pod.yaml')}:5).`);
    expect(await hover(SERVICE.replace('app: cart', 'run: mail'))).not.toContain('Found no');
    expect(await hover(pod('cart'))).toBe(
      `Selected with this label by Service cart (${join('shop', 'service.yaml')}:5).`,
    );
    expect(await askIn('definition', SERVICE)).toMatchObject([
      { targetUri: uriOf('shop/pod.yaml') },
    ]);
    expect(await askIn('references', SERVICE)).toMatchObject(
      Object.keys(files).map((name) => ({ uri: uriOf(name) })),
    );
  },
);

it.each([
  ['pod.yaml', 'ansible', true],
  ['pod.json', 'arm-template', false],
])('offers the fixes of %s in the language %s', async (name, languageId, takesComments) => {
  const { client, ask, uriOf, shows } = await editor({});
  const object = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a', labels: { app: 1 } } };
  const text = JSON.stringify(object, null, 2);
  const textDocument = { uri: uriOf(name), languageId, version: 1, text };
  await client.notify('textDocument/didOpen', { textDocument });
  const diagnostics = await shows(name, /not-a-string/);
  const params = { range: diagnostics[0]?.range, context: { diagnostics, only: ['quickfix'] } };
  const titles = (await ask<CodeAction[]>('codeAction', name, params)).map(({ title }) => title);
  expect(titles[0]).toMatch(/quote/i);
  expect(titles.some((title) => title.startsWith('Ignore'))).toBe(takesComments);
});

it('names the target of a patch in the hover of its selector', async () => {
  const text =
    'resources: [pod.yaml]\npatches:\n  - path: patch.yaml\n    target:\n      labelSelector: app=cart\n';
  const { open, ask, progress } = await editor({
    'pod.yaml': pod('cart'),
    'kustomization.yaml': text,
  });
  await open('kustomization.yaml', text);
  await waitFor(() => progress.length === 2, { what: 'the end of the search' });
  const position = { line: 4, character: 23 };
  const hover = await ask<HoverText>('hover', 'kustomization.yaml', { position });
  expect(hover.contents.value).toMatch(/^Selects Pod cart /);
});

describe('the check of the workspace', () => {
  const check = ({ client }: Awaited<ReturnType<typeof editor>>) =>
    client.request('etcdList/checkWorkspace', null);

  it('publishes and counts the problems without an open file, whatever the setting', async () => {
    const code = await editor({ 'pod.yaml': pod('carts'), 'service.yaml': SERVICE });
    await code.client.notify('etcdList/settings', { 'diagnostics.closedFiles': false });
    const found = { files: 2, charts: 0, errors: 0, warnings: 1, failedCharts: [], skipped: [] };
    expect(await check(code)).toMatchObject({ ...found, coverage: { withFinding: 1, matched: 0 } });
    expect(code.published.get(code.uriOf('service.yaml'))).toMatchObject([
      { code: 'selects-no-pod' },
    ]);
    await code.save('pod.yaml', pod('cart'));
    expect(await check(code)).toMatchObject({
      ...found,
      warnings: 0,
      coverage: { withFinding: 0, matched: 1 },
    });
    expect(code.published.get(code.uriOf('service.yaml'))).toEqual([]);
  });

  it('counts the same states as lint, with closed and with open files', async () => {
    const files = {
      'base/kustomization.yaml': 'resources: [pod.yaml, service.yaml]',
      'base/pod.yaml': pod('cart'),
      'base/service.yaml': SERVICE,
      'prod/kustomization.yaml': 'resources: [../base]\ncommonLabels: {env: prod}',
      'refused/service.yaml': SERVICE.replace('app: cart', 'app: a/b'),
      'stray/service.yaml': SERVICE.replace('app: cart', 'team: flour'),
      'template/service.yaml': SERVICE.replace('app: cart', 'app: {{ .Values.app }}'),
      'lists.etcdlist': 'list secrets -l team=flour\n',
    };
    const code = await editor(files);
    const coverage = { matched: 1, withFinding: 1, unmatched: 1, formOnly: 1, notChecked: 1 };
    const { stdout } = await runCommand(['lint', '-ojson', code.folder]);
    expect(JSON.parse(stdout)).toMatchObject({ coverage });
    expect(await check(code)).toMatchObject({ coverage });
    for (const [name, text] of Object.entries(files)) await code.open(name, text);
    const checked = await check(code);
    expect(checked).toMatchObject({ coverage, gaps: { length: 4 } });
    expect(checked.gaps).toContainEqual({
      path: join(code.folder, 'stray', 'service.yaml'),
      line: 5,
      column: 3,
      state: 'unmatched',
      text: 'nothing here matches team=flour',
    });
  });

  it('counts an open file once, with its unsaved text', async () => {
    const code = await editor({ 'pod.yaml': pod('cart') });
    await code.open('pod.yaml', pod('cart'));
    await code.type('pod.yaml', pod('two words'));
    expect(await check(code)).toMatchObject({ errors: 1, warnings: 0 });
  });

  it.each([
    [{ manifests: 2 }, { warnings: 1, stoppedEarly: false, skipped: [] }],
    [{ files: 2 }, { warnings: 0, stoppedEarly: true, skipped: [expect.any(String)] }],
  ])('gives no all-clear after a crowded, excluded folder with %j', async (limits, expected) => {
    const usual = { ...WORKSPACE_LIMITS };
    server.after(() => void Object.assign(WORKSPACE_LIMITS, usual));
    Object.assign(WORKSPACE_LIMITS, limits);
    const code = await editor({
      '.etcd-list.yaml': 'exclude: [build]',
      'build/1.json': '{}',
      'build/2.json': '{}',
      'deploy/pod.yaml': pod('carts'),
      'deploy/service.yaml': SERVICE,
    });
    expect(await check(code)).toMatchObject(expected);
  });

  it('names a file that does not fit in the index', async () => {
    const isLeftOut = vi.spyOn(ObjectIndex.prototype, 'isLeftOut');
    server.after(() => isLeftOut.mockRestore());
    isLeftOut.mockImplementation((path) => basename(path) === 'pod.yaml');
    const code = await editor({ 'pod.yaml': pod('cart'), 'service.yaml': SERVICE });
    expect((await check(code)).skipped).toEqual([join(code.folder, 'pod.yaml')]);
  });

  it('names the files that are too large or templated, until they are gone', async () => {
    const code = await editor({
      'empty.yaml': '',
      'huge.yaml': SERVICE.padEnd(17 * 1024 ** 2),
      'templated.yaml': SERVICE.replace('app: cart', 'app: "{{ name }}"'),
    });
    const skipped = async () => (await check(code)).skipped.map((path) => basename(path));
    expect(await skipped()).toEqual(['huge.yaml', 'templated.yaml']);
    await code.save('huge.yaml', undefined);
    expect(await skipped()).toEqual(['templated.yaml']);
  });
});

describe('a label that Kustomize writes', () => {
  const patch = (app: string): string =>
    `- op: replace\n  path: /metadata/labels/app\n  value: ${app}\n`;
  const overlay = (name: string, more = ''): string =>
    `resources: [../base]\npatches: [{path: patch.yaml, target: {kind: Pod, name: ${name}}}]\n${more}`;
  const files = {
    'base/kustomization.yaml': 'resources: [pod.yaml, service.yaml]',
    'base/pod.yaml': pod('cart'),
    'base/service.yaml': SERVICE,
    'prod/kustomization.yaml': overlay('cart'),
    'prod/patch.yaml': patch('till'),
  };
  const MISSED = /has app=till instead of app=cart/;

  it('is marked in a closed patch, and follows unsaved edits of each file', async () => {
    const { open, type, close, shows, uriOf } = await editor(files);
    await open('base/pod.yaml', pod('cart'));
    const [found] = await shows('prod/patch.yaml', MISSED);
    expect(found?.range.start).toEqual({ line: 2, character: 9 });
    expect(found?.relatedInformation).toMatchObject([
      { location: { uri: uriOf('base/service.yaml'), range: { start: { line: 4 } } } },
    ]);
    for (const [name, text] of [
      ['prod/patch.yaml', patch('cart')],
      ['prod/kustomization.yaml', overlay('other')],
      ['base/service.yaml', SERVICE.replace('app: cart', 'app: till')],
    ] as const) {
      await open(name, files[name]);
      await type(name, text);
      await shows('prod/patch.yaml', NONE);
      await close(name);
      await shows('prod/patch.yaml', MISSED);
    }
  });

  it('follows a patch whose name is not that of a manifest', async () => {
    const { open, save, shows } = await editor({
      ...files,
      'base/pod.yaml': pod('a/b'),
      'prod/kustomization.yaml': overlay('cart').replace('patch.yaml', 'app.patch'),
      'prod/app.patch': '- {op: add, path: /spec/hostname, value: a}',
    });
    await open('base/service.yaml', SERVICE);
    await shows('base/pod.yaml', /label-value/);
    await save('prod/app.patch', patch('cart'));
    await shows('base/pod.yaml', NONE);
  });

  it('is marked in a closed kustomization', async () => {
    const text = 'resources: [../base]\nlabels: [{pairs: {app: till}}]';
    const { open, shows } = await editor({ ...files, 'prod/kustomization.yaml': text });
    await open('base/pod.yaml', pod('cart'));
    await shows('prod/kustomization.yaml', MISSED);
  });

  it.each([
    ['prod/patch.yaml', patch('cart'), 10, true],
    ['prod/patch.yaml', patch('till'), 10, false],
    ['prod/kustomization.yaml', overlay('cart', 'labels: [{pairs: {app: cart}}]'), 19, true],
  ])('has references and a hover in %s: %j', async (name, text, character, isUsed) => {
    const { open, ask, uriOf, progress } = await editor(files);
    await open(name, text);
    await waitFor(() => progress.length === 2, { what: 'the end of the search' });
    const at = { position: { line: 2, character } };
    const references = await ask<Location[]>('references', name, at);
    const service = { uri: uriOf('base/service.yaml'), range: { start: { line: 4 } } };
    expect(references).toMatchObject(isUsed ? [service] : []);
    const hover = await ask<HoverText>('hover', name, at);
    expect(hover.contents.value).toMatch(isUsed ? /by Service cart/ : /^Found no selector/);
  });
});
