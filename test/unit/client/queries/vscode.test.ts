/** What query files show in VS Code: results, receipts above queries, and failures. */
import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { TextDocument } from 'vscode';
import { LastRuns } from '#client/queries/lastRuns';
import { Queries, type QueriesSetup } from '#client/queries/queries';
import { ReceiptLenses } from '#client/queries/receiptLenses';
import { ResultDocuments, resultPages } from '#client/results/resultDocuments';
import { RunMarks } from '#client/queries/runMarks';
import { newQueryFile } from '#client/queries/saveQuery';
import { FailureError } from '#protocol/messages/errors';
import { takeHandle } from '#protocol/messages/handle';
import type { ConnectionStatus } from '#protocol/connections/status';
import { openQueries } from '#selectors/language/openDocument';
import {
  commands,
  diagnostics,
  fire,
  onDidDeleteFile,
  Range,
  window,
  workspace,
} from '#test/vscode/fake';
import { connected, FakeServer, total } from '../support';
import { alone, fileOf, request, uri } from './support';

vi.mock('vscode', () => import('#test/vscode/fake'));

beforeEach(() => {
  workspace.textDocuments = [{ uri: { toString: () => uri }, version: 1 }];
});

it.each([
  ['no connection', { state: 'disconnected' }, 'shop', ''],
  ['a context', { ...connected, source: { kind: 'context', id: 'prod' } }, 'shop', ''],
  ['an etcd', connected, '', ''],
  ['a snapshot', { ...connected, source: { kind: 'snapshot', id: '/a.db' } }, '', ''],
  ['the demo', { ...connected, isDemo: true }, '', 'app=nginx'],
] as const)(
  'starts a new file with an example for %s',
  async (_, status, namespace, labelSelector) => {
    await newQueryFile(status);
    const shown = window.showTextDocument.mock.calls[0]?.[0] as { content: string };
    const queries = openQueries({ uri, text: shown.content }, { namespace: 'shop' }).queries();
    // The cursor of a new file is at its start, and must be in the query.
    expect(queries).toMatchObject([{ span: { start: 0 }, request: { namespace, labelSelector } }]);
  },
);

describe('results', () => {
  it('open one document for each file, beside the editor, without taking the focus', async () => {
    const documents = new ResultDocuments(resultPages);
    const page = await documents.open(uri, 'one');
    const [document, how] = window.showTextDocument.mock.calls[0] as [{ uri: never }, unknown];
    expect(String(document.uri)).toBe(
      'etcd-list-results:/etcd LIST/q.etcdlist results.txt?file:///a/q.etcdlist',
    );
    expect(how).toEqual({ viewColumn: -2, preview: false, preserveFocus: true });
    const text = () => documents.provideTextDocumentContent(document.uri);
    expect(text()).toBe('one');
    const changed = vi.fn();
    documents.onDidChange(changed);
    page.show('two');
    page.show('two');
    expect([text(), changed.mock.calls.length]).toEqual(['two', 1]);
    fire(workspace.onDidCloseTextDocument, document);
    expect(text()).toContain('earlier session');
    page.show('three');
    expect(text()).toContain('earlier session');
  });

  it('are emptied only if they are open', async () => {
    const documents = new ResultDocuments(resultPages);
    await documents.open(uri, 'one');
    const [document] = window.showTextDocument.mock.calls[0] as [{ uri: never }];
    documents.clear(uri);
    expect(documents.provideTextDocumentContent(document.uri)).toBe('');
    fire(workspace.onDidCloseTextDocument, document);
    documents.clear(uri);
    expect(documents.provideTextDocumentContent(document.uri)).toContain('earlier session');
  });

  it('are not opened again if they are already visible', async () => {
    const document = {};
    workspace.openTextDocument.mockResolvedValue(document);
    window.visibleTextEditors = [{ document }];
    await new ResultDocuments(resultPages).open(uri, 'one');
    expect(window.showTextDocument).not.toHaveBeenCalled();
  });
});

describe('documents that take the focus', () => {
  const pages = { scheme: 'own', title: 'read.txt', gone: '', takesFocus: true };

  it('open in their own document, at the first line', async () => {
    const documents = new ResultDocuments(pages);
    await documents.open(uri, 'why');
    const [document, how] = window.showTextDocument.mock.calls[0] as [{ uri: never }, object];
    expect(String(document.uri)).toBe('own:/etcd LIST/q.etcdlist read.txt?file:///a/q.etcdlist');
    expect(how).toMatchObject({ viewColumn: -2, preserveFocus: false });
    expect(how).toHaveProperty('selection', new Range(0, 0, 0, 0));
    expect(documents.provideTextDocumentContent(document.uri)).toBe('why');
  });

  it('are focused in place if they are already visible', async () => {
    const document = {};
    workspace.openTextDocument.mockResolvedValue(document);
    window.visibleTextEditors = [{ document, viewColumn: 2 }];
    await new ResultDocuments(pages).open(uri, 'why');
    expect(window.showTextDocument).toHaveBeenCalledWith(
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
    const changed = vi.fn();
    lenses.onDidChangeCodeLenses(changed);
    expect(await lenses.provideCodeLenses(opened)).toEqual([]);
    expect(server.asked).toEqual([]);
    runs.put(alone(request()), { at: Date.now(), connection: 7, total });
    expect(changed).toHaveBeenCalledOnce();
    const [lens, ...others] = await lenses.provideCodeLenses(opened);
    expect(others).toEqual([]);
    expect(lens?.range).toMatchObject(new Range(4, 0, 4, 0));
    expect(lens?.command?.title).toMatch(/^2 keys in 1 etcd request · 1 row · /);
    const failure = { code: 'etcd', sentence: 'No $(alert).' } as const;
    runs.put(alone(request()), { at: Date.now(), connection: 7, failure });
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
  const marked = () => [...diagnostics.values()];

  it('is marked at its query, until the file changes or is run again', () => {
    const marks = new RunMarks();
    marks.mark(chosen, failure);
    expect(marked()).toEqual([
      [
        {
          range: new Range(4, 0, 4, 4),
          message: 'etcd does not answer.',
          severity: 0,
          source: 'etcd LIST',
          code: 'run',
        },
      ],
    ]);
    const document = { uri };
    fire(workspace.onDidChangeTextDocument, { document, contentChanges: [] });
    expect(marked()).toHaveLength(1);
    fire(workspace.onDidChangeTextDocument, { document, contentChanges: [{}] });
    expect(marked()).toEqual([]);
    marks.mark(chosen, failure);
    marks.clear({ uri });
    expect(marked()).toEqual([]);
    marks.mark(chosen, failure);
    fire(workspace.onDidCloseTextDocument, document);
    expect(marked()).toEqual([]);
  });

  it.each([
    [uri, 0],
    ['file:///a', 0],
    ['file:///a/q', 1],
  ])('after %s was moved away, leaves %i marks', (gone, left) => {
    new RunMarks().mark(chosen, failure);
    fire(onDidDeleteFile, { toString: () => gone });
    expect(marked()).toHaveLength(left);
  });

  it('is not marked if the document has changed or closed', () => {
    workspace.textDocuments = [{ uri: { toString: () => uri }, version: 2 }];
    new RunMarks().mark(chosen, failure);
    workspace.textDocuments = [];
    new RunMarks().mark(chosen, failure);
    expect(marked()).toEqual([]);
  });
});

describe('Copy as…', () => {
  const connecting: ConnectionStatus = { state: 'connecting', name: 'next' };
  const earlier: ConnectionStatus = { ...connected, connectionNumber: 99 };

  it.each([
    [
      'uses a connection that opens while the user chooses',
      'kubectl',
      connecting,
      connected,
      takeHandle(connected),
    ],
    ['keeps the connection that it began on', 'kubectl', earlier, connected, takeHandle(earlier)],
    ['needs no connection for an API path', 'apiPath', connecting, connecting, undefined],
  ])('%s', async (_, form, before, after, handle) => {
    const lsp = new FakeServer({
      'etcdList/queries': () => fileOf(request()),
      'etcdList/commands': () => ({ [form]: 'text' }),
    });
    const store: { status: ConnectionStatus } = { status: before };
    window.showQuickPick.mockImplementation(() => {
      store.status = after;
      return Promise.resolve({ form });
    });
    const queries = new Queries({ lsp, status: store } as unknown as QueriesSetup);
    await queries.copy({ uri, version: 1, index: 0 });
    expect(lsp.asked.at(-1)?.params).toEqual({ ...request().query, follow: false, handle });
  });
});

it('opens a replaced snapshot again from the error of a query', async () => {
  const failure = { code: 'badRequest', sentence: 'Replaced.', replacedSnapshot: '/a.db' } as const;
  const lsp = new FakeServer({
    'etcdList/queries': () => fileOf(request()),
    'etcdList/check': () => Promise.reject(new FailureError(failure)),
  });
  const status = { status: connected, current: { status: connected, trusted: true } };
  window.showErrorMessage.mockResolvedValue('Open snapshot again');
  await new Queries({ lsp, status } as unknown as QueriesSetup).runBeside({
    uri,
    version: 1,
    index: 0,
  });
  expect(window.showErrorMessage).toHaveBeenCalledWith('first: Replaced.', 'Open snapshot again');
  await expect
    .poll(() => commands.executeCommand.mock.calls)
    .toMatchObject([['etcdList.openSnapshot', { path: '/a.db' }]]);
});
