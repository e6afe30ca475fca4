import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { PastDocuments } from '#lsp/language/documents/pastDocuments';
import { tempFolder } from '#test/tempFolder';

it('looks only at the reported file, even if it was empty', () => {
  const root = tempFolder({ 'a.yaml': '', 'b.yaml': '' });
  const paths = ['a.yaml', 'b.yaml'].map((name) => join(root, name));
  const uris = paths.map((path) => pathToFileURL(path).href);
  const past = new PastDocuments(() => undefined);
  for (const uri of uris) past.changed(TextDocument.create(uri, 'yaml', 1, ''));
  for (const path of paths) rmSync(path);
  past.pathsChanged(paths.slice(0, 1));
  expect(uris.map((uri) => past.has(uri))).toEqual([true, false]);
});
