import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { Editor } from '#lsp/editor';
import { PastDocuments } from '#lsp/language/pastDocuments';
import { tempFolder } from '#test/tempFolder';

it.each([
  ['bucket:/shop/a.yaml', false],
  ['buck:/shop/a.yaml', true],
  ['git:/shop/a.yaml', true],
])('in a workspace on the file system "bucket", takes %s for an old version: %s', (uri, isPast) => {
  const editor = new Editor({} as ConstructorParameters<typeof Editor>[0]);
  editor.initialize({ workspaceFolders: [{ uri: 'bucket:/shop', name: 'shop' }] });
  expect(new PastDocuments(editor, () => undefined).has(uri)).toBe(isPast);
});

it('looks only at the reported file, even if it was empty', () => {
  const root = tempFolder({ 'a.yaml': '', 'b.yaml': '' });
  const paths = ['a.yaml', 'b.yaml'].map((name) => join(root, name));
  const uris = paths.map((path) => pathToFileURL(path).href);
  const past = new PastDocuments({ hasFolderWithScheme: () => false }, () => undefined);
  for (const uri of uris) past.changed(TextDocument.create(uri, 'yaml', 1, ''));
  for (const path of paths) rmSync(path);
  past.pathsChanged(paths.slice(0, 1));
  expect(uris.map((uri) => past.has(uri))).toEqual([true, false]);
});
