/** Selector language features, through the language server. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type {
  CodeAction,
  CodeLens,
  CompletionList,
  Diagnostic,
  DocumentSymbol,
  InitializeResult,
  InlayHint,
  PublishDiagnosticsParams,
  Registration,
  RegistrationParams,
  TextDocumentRegistrationOptions,
} from 'vscode-languageserver/node';
import { waitFor } from '#test/waitFor';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { startRecordingProxy } from '#test/etcd/recordingProxy';
import {
  connectTo,
  list,
  refusalOf,
  rowsOf,
  useServer,
  type Client,
} from '#test/processes/lspClient';

const uri = 'file:///a/web.yaml';
const textDocument = { uri };

const server = useServer();

/** Shared, so tests must not write to it. */
let etcd: DemoEtcd;
beforeAll(async () => {
  etcd = await startDemoEtcd();
  await seedCluster(etcd.store, { pods: 600 });
});
afterAll(() => etcd.stop());

interface Opened {
  readonly client: Client;
  readonly published: PublishDiagnosticsParams[];
  readonly ask: <T>(method: string, params: object) => Promise<T>;
}

async function open(text: string, languageId = 'yaml', document = uri): Promise<Opened> {
  const client = await server.start();
  const published: PublishDiagnosticsParams[] = [];
  client.rpc.onNotification(
    'textDocument/publishDiagnostics',
    (params: PublishDiagnosticsParams) => {
      published.push(params);
    },
  );
  await client.notify('textDocument/didOpen', {
    textDocument: { uri: document, languageId, version: 1, text },
  });
  return {
    client,
    published,
    ask: (method, params) => client.rpc.sendRequest(method, params),
  };
}

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  selector:
    matchLabels:
      app: "nginx!"
  template:
    metadata:
      labels:
        app: nginx
    spec:
      containers:
        - name: web
`;

async function diagnosticsOf({ published }: Opened, version = 1): Promise<Diagnostic[]> {
  const latest = () => published.findLast((each) => each.version === version)?.diagnostics;
  // An edit clears the old marks before the new ones come.
  await waitFor(() => latest() !== undefined && (version === 1 || latest()?.length !== 0));
  return latest() ?? [];
}

describe('a manifest', () => {
  it('gets diagnostics with exact ranges, updated on edit and cleared on close', async () => {
    const opened = await open(deployment);
    const [found, ...others] = await diagnosticsOf(opened);
    expect(others).toEqual([]);
    expect(found).toMatchObject({
      source: 'etcd LIST',
      code: 'label-value',
      severity: 1,
      range: { start: { line: 7, character: 11 }, end: { line: 7, character: 19 } },
    });
    expect(found?.message).toContain('Invalid value: "nginx!": a valid label must be');
    await opened.client.notify('textDocument/didChange', {
      textDocument: { uri, version: 2 },
      contentChanges: [
        {
          range: { start: { line: 7, character: 12 }, end: { line: 7, character: 18 } },
          text: 'other',
        },
      ],
    });
    const [mismatch] = await diagnosticsOf(opened, 2);
    expect(mismatch).toMatchObject({ code: 'template-labels', severity: 1 });
    const actions = await opened.ask<CodeAction[]>('textDocument/codeAction', {
      textDocument,
      range: mismatch!.range,
      context: { diagnostics: [mismatch] },
    });
    const fixes = actions.filter(({ kind }) => kind === 'quickfix');
    expect(fixes.map(({ edit }) => edit?.changes?.[uri] !== undefined)).toEqual([true]);
    const before = opened.published.length;
    expect(opened.published.at(-1)?.diagnostics).not.toEqual([]);
    await opened.client.notify('textDocument/didClose', { textDocument });
    await expect.poll(() => opened.published.length).toBeGreaterThan(before);
    expect(opened.published.slice(before)).toEqual([{ uri, diagnostics: [] }]);
  });

  it('gets diagnostics only for the last of several quick edits', async () => {
    const opened = await open(deployment);
    const values = ['nginx!', 'ngin!', 'ngi!', 'ng!', 'n!', 'n!!'];
    for (const [i, value] of values.entries()) {
      await opened.client.notify('textDocument/didChange', {
        textDocument: { uri, version: i + 2 },
        contentChanges: [{ text: deployment.replace('nginx!', value) }],
      });
    }
    const [last] = await diagnosticsOf(opened, 7);
    expect(last?.message).toContain('Invalid value: "n!!"');
    const versions = opened.published.map(({ version }) => version);
    // The server may have checked the opened text before the first edit arrived.
    expect([...new Set(versions.filter((version) => version !== 1))]).toEqual([7]);
  });

  it('offers code actions that convert and copy a selector', async () => {
    const budget = deployment
      .replace('apps/v1\nkind: Deployment', 'policy/v1\nkind: PodDisruptionBudget')
      .replace(/!"\n.*/s, '"\n');
    const { ask } = await open(budget);
    const position = { line: 7, character: 8 };
    const actions = await ask<CodeAction[]>('textDocument/codeAction', {
      textDocument,
      range: { start: position, end: position },
      context: { diagnostics: [], only: ['refactor'] },
    });
    expect(actions.map(({ kind, title }) => [kind, title])).toEqual([
      ['refactor.rewrite', 'Convert to matchExpressions'],
      ['refactor.copy', 'Copy as text'],
      ['refactor.copy', 'Copy for kubectl'],
      ['refactor.copy', 'Copy for a URL'],
    ]);
    const [edit] = actions[0]?.edit?.changes?.[uri] ?? [];
    expect(edit?.newText).toBe('matchExpressions');
  });

  it('names what a selector selects on hover', async () => {
    const { client } = await open(deployment.replace('nginx!', 'nginx'));
    const hover = await client.request('textDocument/hover', {
      textDocument,
      position: { line: 7, character: 8 },
    });
    expect(hover?.contents.value).toMatch(/^Selects Deployment web &#40;line \d+&#41;\.$/);
  });

  it('reads from etcd only while connected', async () => {
    const proxy = await startRecordingProxy(etcd.endpoint);
    server.after(() => proxy.close());
    const opened = await open(deployment.replace('app: "nginx!"', 'app'));
    const { client, ask } = opened;
    const everything = async () => {
      const position = { line: 7, character: 6 };
      const range = { start: { line: 0, character: 0 }, end: { line: 12, character: 0 } };
      await ask('textDocument/codeLens', { textDocument });
      await ask('textDocument/inlayHint', { textDocument, range });
      await ask('textDocument/hover', { textDocument, position });
      const list = await ask<CompletionList>('textDocument/completion', { textDocument, position });
      return list.items.filter(({ labelDetails }) =>
        labelDetails?.description?.includes('cluster'),
      );
    };
    await connectTo(client, proxy.endpoint);
    await client.request('etcdList/disconnect', null);
    proxy.clear();
    await diagnosticsOf(opened);
    expect(await everything()).toEqual([]);
    expect(proxy.methods()).toEqual([]);
    await connectTo(client, proxy.endpoint);
    proxy.clear();
    // Completion omits labels until they have been read.
    await waitFor(async () => (await everything()).length > 0, { what: 'a stored label' });
    expect(proxy.methods()).toContain('Range');
  });

  it('gets diagnostics and hovers in JSON too', async () => {
    const json = JSON.stringify({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'a', labels: { bad: 'a b' } },
      spec: { selector: { app: 'a' } },
    });
    const opened = await open(json, 'json', 'file:///a/web.json');
    expect(await diagnosticsOf(opened)).toMatchObject([{ code: 'label-value' }]);
    const hover = await opened.client.request('textDocument/hover', {
      textDocument: { uri: 'file:///a/web.json' },
      position: { line: 0, character: json.indexOf('"app"') + 2 },
    });
    expect(hover?.contents.value).toMatch(/^Selects .*Pods.* by:/);
  });
});

describe('a manifest with a connected cluster', () => {
  it('completes stored label keys', async () => {
    const opened = await open(deployment.replace('app: "nginx!"', 'app'));
    await connectTo(opened.client, etcd.endpoint);
    // Completion omits labels until they have been read.
    const name = await waitFor(async () => {
      const keys = await opened.ask<CompletionList>('textDocument/completion', {
        textDocument,
        position: { line: 7, character: 6 },
      });
      return keys.items.find(({ label }) => label === 'app.kubernetes.io/name');
    });
    expect(name.textEdit?.newText).toBe('app.kubernetes.io/name: ');
  });
});

describe('a query file', () => {
  const queries = 'file:///a/q.etcdlist';
  const text = `### Pods of nginx
# @name nginx
kubectl get pods -A -l app=nginx

###
GET /api/v1/pods?labelSelector=app%3D%3D%3Dx
`;

  it('gets diagnostics, an outline, folding, semantic tokens and formatting', async () => {
    const opened = await open(text, 'etcdlist', queries);
    await expect.poll(() => opened.published.length).toBeGreaterThan(0);
    const [found] = opened.published[0]!.diagnostics;
    expect(found).toMatchObject({ code: 'label-selector' });
    expect(found!.range.start.line).toBe(5);
    const document = { textDocument: { uri: queries } };
    const symbols = await opened.ask<DocumentSymbol[]>('textDocument/documentSymbol', document);
    expect(symbols[0]?.name).toBe('nginx');
    expect(symbols).toHaveLength(2);
    const folds = await opened.ask<unknown[]>('textDocument/foldingRange', document);
    expect(folds).toHaveLength(2);
    const colours = await opened.ask<{ data: number[] }>(
      'textDocument/semanticTokens/full',
      document,
    );
    expect(colours.data.length % 5).toBe(0);
    expect(colours.data.length).toBeGreaterThan(20);
    const edits = await opened.ask<unknown[]>('textDocument/formatting', {
      ...document,
      options: { tabSize: 2, insertSpaces: true },
    });
    expect(edits.length).toBeGreaterThan(0);
  });
});

describe('custom resources in queries', () => {
  it.each([
    ['file:///a/q.etcdlist', 'etcdlist', 'list widgets\n', 5],
    ['file:///a/q.etcdlist.yaml', 'yaml', 'resource: widgets\n', 10],
  ])(
    'are recognized once connected, without opening the panel: %s',
    async (document, language, text, character) => {
      const opened = await open(text, language, document);
      const codes = () => opened.published.at(-1)?.diagnostics.map(({ code }) => code);
      await expect.poll(() => opened.published.length).toBeGreaterThan(0);
      expect(codes()).toEqual(['unknown-resource']);
      await connectTo(opened.client, etcd.endpoint);
      // An editor requests lenses for a visible document.
      await opened.ask('textDocument/codeLens', { textDocument: { uri: document } });
      await expect.poll(() => codes()?.length).toBe(0);
      const { items } = await opened.ask<CompletionList>('textDocument/completion', {
        textDocument: { uri: document },
        position: { line: 0, character },
      });
      expect(items.map(({ label }) => label)).toContain('widgets.example.com');
      await opened.client.request('etcdList/disconnect', null);
      await expect.poll(() => codes()?.length).toBe(1);
    },
  );
});

describe('outline, folding, semantic tokens and formatting', () => {
  const dynamic = { dynamicRegistration: true };
  const textDocument = {
    documentSymbol: dynamic,
    foldingRange: dynamic,
    formatting: dynamic,
    semanticTokens: dynamic,
  };

  it('are registered only for query files, so other YAML and JSON files keep theirs', async () => {
    const client = await server.start({ initialize: false });
    const registered: Registration[] = [];
    client.rpc.onRequest('client/registerCapability', (params: RegistrationParams) => {
      registered.push(...params.registrations);
      return null;
    });
    const initializing = { processId: process.pid, rootUri: null, capabilities: { textDocument } };
    const { capabilities } = await client.rpc.sendRequest<InitializeResult>(
      'initialize',
      initializing,
    );
    const stated = Object.keys(capabilities).filter((name) =>
      /symbol|fold|format|tokens/i.test(name),
    );
    expect(stated).toEqual([]);
    await client.notify('initialized', {});
    await expect.poll(() => registered.length).toBe(4);
    const queries = [
      { language: 'etcdlist' },
      { pattern: '**/*.etcdlist' },
      { pattern: '**/*.etcdlist.{yaml,yml}' },
    ];
    const selectors = registered.map(({ method, registerOptions }) => [
      method,
      (registerOptions as TextDocumentRegistrationOptions).documentSelector,
    ]);
    expect(Object.fromEntries(selectors)).toEqual({
      'textDocument/documentSymbol': queries,
      'textDocument/foldingRange': queries,
      'textDocument/formatting': [{ language: 'etcdlist' }],
      'textDocument/semanticTokens': queries,
    });
  });
});

describe('queries in a file', () => {
  const queries = 'file:///a/q.etcdlist';
  const text = `# @name first
list pods -l app=nginx --limit=3
###
list pods -l app=nginx --limit=3 --continue {{first.continue}}
###
list pods -l 'app in (web'
`;

  it('have lenses and run as parsed, one continuing from another', async () => {
    const { client, ask } = await open(text, 'etcdlist', queries);
    const lenses = await ask<CodeLens[]>('textDocument/codeLens', {
      textDocument: { uri: queries },
    });
    const at = (line: number) => lenses.filter(({ range }) => range.start.line === line);
    expect(at(1).map(({ command }) => command?.title)).toEqual(['Run all', 'Run', 'Explain']);
    expect(at(3)[0]?.command).toEqual({
      title: 'Run',
      command: 'etcdList.runQuery',
      arguments: [{ uri: queries, version: 1, index: 1 }],
    });
    expect(at(5)).toEqual([]);

    const parsed = await client.request('etcdList/queries', { uri: queries });
    expect(parsed?.version).toBe(1);
    const [first, second, third] = parsed!.queries.map(({ request }) => request);
    expect(second).toMatchObject({ continueOf: 0, follow: false });
    expect(third).toBeNull();
    await connectTo(client, etcd.endpoint);
    const page = await list(client, first!.query);
    expect(page.total).toMatchObject({ returned: 3 });
    const continueToken = page.total.continue;
    const next = await list(client, { ...second!.query, continueToken }, { listId: 'next' });
    expect(next.total).toMatchObject({ returned: 3 });
    const names = ['list', 'next'].flatMap((id) => rowsOf(client, id).map(({ name }) => name));
    expect(new Set(names).size).toBe(6);
    const commands = await client.request('etcdList/commands', { ...first!.query, follow: true });
    expect(commands.kubectl).toContain(' -- kubectl get pods -A -l app=nginx --chunk-size=3');
  });

  it('get a hover and an explanation that uses what is known about etcd', async () => {
    const { client, ask } = await open(text, 'etcdlist', queries);
    const explain = async (index: number): Promise<string> => {
      const found = await client.request('etcdList/explain', { uri: queries, version: 1, index });
      const given = { keys: '', matchRate: '', objectSize: '', clustered: false };
      const params = { ...found!, follow: true, measure: false, given };
      const { request, served, chains } = await client.request('etcdList/explainList', params);
      return [
        request,
        served,
        ...chains.flatMap(({ steps }) => steps.map((step) => step.text)),
      ].join('\n');
    };
    expect(await explain(0)).toMatch(/^LIST pods in all namespaces, labels app=nginx, /);
    expect(await explain(0)).toContain('etcd was not checked');
    expect(await explain(1)).toContain('pins the list to the revision of first.');
    const hover = await ask<{ contents: { value: string } }>('textDocument/hover', {
      textDocument: { uri: queries },
      position: { line: 1, character: 1 },
    });
    expect(hover.contents.value).toMatch(/^Your API server .* would read no keys from etcd/);
    await connectTo(client, etcd.endpoint);
    expect(await explain(0)).toMatch(/Every member of etcd supports RequestWatchProgress/);
    expect(await explain(2)).toContain('Refused with 400 "unable to parse requirement: ');
  });

  it('are null for a document that is not open, and refused for an invalid URI', async () => {
    const { client } = await open(text, 'etcdlist', queries);
    expect(await client.request('etcdList/queries', { uri: 'file:///other' })).toBeNull();
    const { failure } = await refusalOf(client.rpc.sendRequest('etcdList/queries', { uri: 7 }));
    expect(failure.sentence).toBe('"uri" of the parameters must be a string.');
  });
});

describe('lenses and hints', () => {
  it('shows a lens with the match count once the labels are read', async () => {
    const text = deployment.replace('"nginx!"', 'nginx');
    const opened = await open(text);
    await connectTo(opened.client, etcd.endpoint);
    const lenses = async () => opened.ask<CodeLens[]>('textDocument/codeLens', { textDocument });
    await lenses();
    await expect.poll(async () => (await lenses()).length).toBeGreaterThan(0);
    const [lens] = await lenses();
    expect(lens?.command?.title).toMatch(/^(?:All )?[\d,]+ .*Pods in /);
    expect(lens?.command).toMatchObject({
      command: 'etcdList.listSelected',
      arguments: [{ resource: 'pods', labelSelector: 'app=nginx', fieldSelector: '' }],
    });
    const hints = await opened.ask<InlayHint[]>('textDocument/inlayHint', {
      textDocument,
      range: { start: { line: 0, character: 0 }, end: { line: 12, character: 0 } },
    });
    // With a single requirement, a hint would repeat the lens.
    expect(hints).toEqual([]);
  });
});
