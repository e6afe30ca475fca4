/** How the results of a run point back to the query file. */
import { expect, it, vi } from 'vitest';
import { showQueryLine } from '#client/results/queryLinks';
import { ResultDocuments, resultPages } from '#client/results/resultDocuments';
import { RunMarks } from '#client/queries/runMarks';
import {
  diagnostics,
  Range,
  TabInputText,
  Uri,
  ViewColumn,
  window,
  workspace,
} from '#test/vscode/fake';
import { fileOf, request, uri } from './support';

vi.mock('vscode', () => import('#test/vscode/fake'));

const commandUri = (name: string, argument: object) => ({
  scheme: 'command',
  path: `etcdList.${name}`,
  query: encodeURIComponent(JSON.stringify([argument])),
});

it("links a leader to its explanation, and a row's first two cells to its query", async () => {
  const documents = new ResultDocuments(resultPages);
  const page = await documents.open(uri, '');
  const explains = { uri, version: 3, index: 0 };
  const shows = { uri, line: 12 };
  page.show('  line 12, events, 240\nLINE  RESOURCE  STATE\n  12  events    done', [
    { row: 0, explains },
    { row: 2, shows },
  ]);
  const [document] = window.showTextDocument.mock.calls[0] as unknown as [{ uri: never }];
  expect(documents.provideDocumentLinks(document)).toMatchObject([
    { range: new Range(0, 2, 0, 22), target: commandUri('explainQuery', explains) },
    { range: new Range(2, 2, 2, 12), target: commandUri('followLink', shows) },
  ]);
  page.show('### one query');
  expect(documents.provideDocumentLinks(document)).toEqual([]);
});

it('shows a query in the group that has its file, and else beside the results', async () => {
  const groupWith = (file: string, viewColumn: number) => ({
    viewColumn,
    tabs: [{ input: new TabInputText(Uri.parse(file)) }],
  });
  const selection = new Range(11, 0, 11, 0);

  window.tabGroups.all = [groupWith('file:///other', 1), groupWith(uri, 2)];
  await showQueryLine({ uri, line: 12 });
  expect(window.showTextDocument).toHaveBeenLastCalledWith(Uri.parse(uri), {
    viewColumn: 2,
    selection,
  });

  window.tabGroups.all = [];
  await showQueryLine({ uri, line: 12 });
  const beside = { viewColumn: ViewColumn.Beside, selection };
  expect(window.showTextDocument).toHaveBeenLastCalledWith(Uri.parse(uri), beside);
});

it('keeps the mark of a failed query when a later one fails too', () => {
  workspace.textDocuments = [{ uri: { toString: () => uri }, version: 1 }];
  const marks = new RunMarks();
  const file = fileOf(request(), request());
  marks.mark({ file, index: 0 }, { code: 'etcd', sentence: 'One.' });
  marks.mark({ file, index: 1 }, { code: 'etcd', sentence: 'Two.' });
  expect(diagnostics.get(uri)).toMatchObject([{ message: 'One.' }, { message: 'Two.' }]);
});
