/** What query files show in VS Code: results, receipts above queries, and failures. */
import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { TextDocument } from 'vscode';
import { LastRuns } from '#client/queries/lastRuns';
import { ReceiptLenses } from '#client/queries/receiptLenses';
import { ResultDocuments, resultPages } from '#client/queries/resultDocuments';
import { RunMarks } from '#client/queries/runMarks';
import { newQueryFile } from '#client/queries/saveQuery';
import { openQueries } from '#selectors/language/openDocument';
import { connected, FakeServer, total } from '../support';
import { fileOf, request, uri } from './support';

const vscode = vi.hoisted(() => ({
  fired: [] as unknown[],
  closed: [] as ((document: unknown) => void)[],
  edited: [] as ((event: unknown) => void)[],
  marks: new Map<string, unknown>(),
  visible: [] as unknown[],
  opened: [] as unknown[],
  documents: [] as unknown[],
  showTextDocument: vi.fn<(document: unknown, how: unknown) => Promise<void>>(),
}));

vi.mock('vscode', () => {
  const nothing = { dispose: () => undefined };
  const uriOf = (text: string) => ({
    text,
    path: text.replace(/^.*?:\/\//, ''),
    toString: () => text,
  });
  return {
    EventEmitter: class {
      readonly event = () => nothing;
      readonly fire = (value: unknown) => vscode.fired.push(value);
      readonly dispose = () => undefined;
    },
    CodeLens: class {
      constructor(
        readonly range: unknown,
        readonly command: unknown,
      ) {}
    },
    Range: class {
      readonly numbers: number[];
      constructor(...numbers: number[]) {
        this.numbers = numbers;
      }
    },
    Diagnostic: class {
      constructor(
        readonly range: unknown,
        readonly message: string,
        readonly severity: number,
      ) {}
    },
    DiagnosticSeverity: { Error: 0 },
    ViewColumn: { Beside: -2 },
    Uri: {
      parse: uriOf,
      from: ({ scheme, path, query }: Record<string, string>) =>
        uriOf(`${scheme}:${path}?${query}`),
    },
    languages: {
      registerCodeLensProvider: () => nothing,
      createDiagnosticCollection: () => ({
        ...nothing,
        set: (at: unknown, found: unknown) => vscode.marks.set(String(at), found),
        delete: (at: unknown) => vscode.marks.delete(String(at)),
      }),
    },
    window: {
      get visibleTextEditors() {
        return vscode.visible;
      },
      showTextDocument: vscode.showTextDocument,
    },
    workspace: {
      get textDocuments() {
        return vscode.documents;
      },
      openTextDocument: (at: unknown) => Promise.resolve(vscode.opened[0] ?? { uri: at }),
      registerTextDocumentContentProvider: () => nothing,
      onDidCloseTextDocument: (listener: (document: unknown) => void) => {
        vscode.closed.push(listener);
        return nothing;
      },
      onDidChangeTextDocument: (listener: (event: unknown) => void) => {
        vscode.edited.push(listener);
        return nothing;
      },
    },
  };
});

beforeEach(() => {
  for (const list of [vscode.fired, vscode.closed, vscode.edited]) list.splice(0);
  vscode.visible = [];
  vscode.opened = [];
  vscode.marks.clear();
  vscode.documents = [{ uri: { toString: () => uri }, version: 1 }];
  vscode.showTextDocument.mockReset();
});

it.each([
  ['no connection', { state: 'disconnected' }, 'shop', ''],
  ['a cluster', { ...connected, isDemo: false }, 'shop', ''],
  ['the demo', { ...connected, isDemo: true }, '', 'app=nginx'],
] as const)(
  'starts a new file with an example for %s',
  async (_, status, namespace, labelSelector) => {
    await newQueryFile(status);
    const shown = vscode.showTextDocument.mock.calls[0]?.[0] as { uri: { content: string } };
    const queries = openQueries({ uri, text: shown.uri.content }, { namespace: 'shop' }).queries();
    // The cursor of a new file is at its start, and must be in the query.
    expect(queries).toMatchObject([{ span: { start: 0 }, request: { namespace, labelSelector } }]);
  },
);

describe('results', () => {
  it('open one document for each file, beside the editor, without taking the focus', async () => {
    const documents = new ResultDocuments(resultPages);
    const page = await documents.open(uri, 'one');
    const [document, how] = vscode.showTextDocument.mock.calls[0] as [{ uri: never }, unknown];
    expect(String(document.uri)).toBe(
      'etcd-list-results:/etcd LIST/q.etcdlist results.txt?file:///a/q.etcdlist',
    );
    expect(how).toEqual({ viewColumn: -2, preview: false, preserveFocus: true });
    const text = () => documents.provideTextDocumentContent(document.uri);
    expect(text()).toBe('one');
    const firedBefore = vscode.fired.length;
    page.show('two');
    page.show('two');
    expect([text(), vscode.fired.length]).toEqual(['two', firedBefore + 1]);
    for (const close of vscode.closed) close(document);
    expect(text()).toContain('earlier session');
    page.show('three');
    expect(text()).toContain('earlier session');
  });

  it('are not opened again if they are already visible', async () => {
    const document = {};
    vscode.opened = [document];
    vscode.visible = [{ document }];
    await new ResultDocuments(resultPages).open(uri, 'one');
    expect(vscode.showTextDocument).not.toHaveBeenCalled();
  });
});

describe('documents that take the focus', () => {
  const pages = { scheme: 'own', title: 'read.txt', gone: '', takesFocus: true };

  it('open in their own document, at the first line', async () => {
    const documents = new ResultDocuments(pages);
    await documents.open(uri, 'why');
    const [document, how] = vscode.showTextDocument.mock.calls[0] as [{ uri: never }, object];
    expect(String(document.uri)).toBe('own:/etcd LIST/q.etcdlist read.txt?file:///a/q.etcdlist');
    expect(how).toMatchObject({ viewColumn: -2, preserveFocus: false });
    expect(how).toHaveProperty('selection.numbers', [0, 0, 0, 0]);
    expect(documents.provideTextDocumentContent(document.uri)).toBe('why');
  });

  it('are focused in place if they are already visible', async () => {
    const document = {};
    vscode.opened = [document];
    vscode.visible = [{ document, viewColumn: 2 }];
    await new ResultDocuments(pages).open(uri, 'why');
    expect(vscode.showTextDocument).toHaveBeenCalledWith(
      document,
      expect.objectContaining({ viewColumn: 2, preserveFocus: false }),
    );
  });
});

describe('receipts above queries', () => {
  const opened = { uri: { toString: () => uri }, version: 1 } as unknown as TextDocument;

  it('appear only above queries that ran and have not changed since', async () => {
    const runs = new LastRuns();
    let file = fileOf(null, request(), request({}, { limit: '5' }));
    const server = new FakeServer({ 'etcdList/queries': () => file });
    const lenses = new ReceiptLenses(server, runs);
    expect(await lenses.provideCodeLenses(opened)).toEqual([]);
    expect(server.asked).toEqual([]);
    runs.put(uri, request(), { at: Date.now(), connection: 7, total });
    expect(vscode.fired).toHaveLength(1);
    const [lens, ...others] = await lenses.provideCodeLenses(opened);
    expect(others).toEqual([]);
    expect(lens?.range).toMatchObject({ numbers: [4, 0, 4, 0] });
    expect(lens?.command?.title).toMatch(/^2 keys in 1 etcd request · 1 row · /);
    const failure = { code: 'etcd', sentence: 'No $(alert).' } as const;
    runs.put(uri, request(), { at: Date.now(), connection: 7, failure });
    const [failed] = await lenses.provideCodeLenses(opened);
    expect(failed?.command?.title).toMatch(/^Failed: No \$ \(alert\)\. · /);
    // Queries from another version of the document do not apply.
    expect(await lenses.provideCodeLenses({ ...opened, version: 2 })).toEqual([]);
    file = fileOf(request({}, { limit: '6' }));
    expect(await lenses.provideCodeLenses(opened)).toEqual([]);
    server.answers['etcdList/queries'] = () => null;
    expect(await lenses.provideCodeLenses(opened)).toEqual([]);
  });
});

describe('a failed run', () => {
  const failure = { code: 'etcd', sentence: 'etcd does not answer.' } as const;
  const chosen = { file: fileOf(request(), request()), index: 1 };
  const marked = () => [...vscode.marks.values()];

  it('is marked at its query, until the file changes or is run again', () => {
    const marks = new RunMarks();
    marks.mark(chosen, failure);
    expect(marked()).toEqual([
      [
        {
          range: { numbers: [4, 0, 4, 4] },
          message: 'etcd does not answer.',
          severity: 0,
          source: 'etcd LIST',
          code: 'run',
        },
      ],
    ]);
    const document = { uri };
    for (const edit of vscode.edited) edit({ document, contentChanges: [] });
    expect(marked()).toHaveLength(1);
    for (const edit of vscode.edited) edit({ document, contentChanges: [{}] });
    expect(marked()).toEqual([]);
    marks.mark(chosen, failure);
    marks.clear({ uri });
    expect(marked()).toEqual([]);
    marks.mark(chosen, failure);
    for (const close of vscode.closed) close(document);
    expect(marked()).toEqual([]);
  });

  it('is not marked if the document has changed or closed', () => {
    vscode.documents = [{ uri: { toString: () => uri }, version: 2 }];
    new RunMarks().mark(chosen, failure);
    vscode.documents = [];
    new RunMarks().mark(chosen, failure);
    expect(marked()).toEqual([]);
  });
});
