import { expect, it, vi } from 'vitest';
import { startForSelectors } from '#client/language/starter';
import { fire, workspace } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

function documentOf(text: string) {
  const lines = text.split('\n');
  return {
    languageId: 'yaml',
    uri: { path: '/a/b.yaml' },
    lineCount: lines.length,
    lineAt: vi.fn((line: number) => ({ text: lines[line] })),
  };
}

function setup(...documents: readonly unknown[]) {
  workspace.textDocuments = documents;
  const lsp = { isStarted: false, wake: vi.fn() };
  startForSelectors(lsp);
  return lsp;
}

const change = (line: number, text: string) => ({ range: { start: { line } }, text });

it('checks open documents, and documents that are opened later', () => {
  expect(setup(documentOf('apiVersion: v1')).wake).toHaveBeenCalledOnce();
  const { wake } = setup(documentOf('a: b'));
  expect(wake).not.toHaveBeenCalled();
  fire(workspace.onDidOpenTextDocument, documentOf(`${'a: b\n'.repeat(1000)}apiVersion: v1`));
  expect(wake).toHaveBeenCalledOnce();
});

it('checks only the changed lines on each keystroke', () => {
  const { wake } = setup();
  const typed = (text: string, line: number, put: string) => {
    const document = documentOf(text);
    fire(workspace.onDidChangeTextDocument, { document, contentChanges: [change(line, put)] });
    return document;
  };
  const document = typed(`${'a: b\n'.repeat(1000)}apiVersio`, 1000, 'o');
  expect(document.lineAt).toHaveBeenCalledTimes(1);
  expect(wake).not.toHaveBeenCalled();
  typed(`${'a: b\n'.repeat(1000)}apiVersion`, 1000, 'n');
  expect(wake).toHaveBeenCalledTimes(1);
  typed('a\nb\nkubectl\n', 0, 'a\nb\nkubectl\n');
  expect(wake).toHaveBeenCalledTimes(2);
});

it('checks nothing once the server has started', () => {
  const lsp = setup();
  lsp.isStarted = true;
  const document = documentOf('apiVersion: v1');
  fire(workspace.onDidOpenTextDocument, document);
  expect(document.lineAt).not.toHaveBeenCalled();
});
