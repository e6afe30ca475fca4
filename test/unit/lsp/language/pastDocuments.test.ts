import { expect, it } from 'vitest';
import { Editor } from '#lsp/editor';
import { PastDocuments } from '#lsp/language/pastDocuments';

it.each([
  ['bucket:/shop/a.yaml', false],
  ['buck:/shop/a.yaml', true],
  ['git:/shop/a.yaml', true],
])('in a workspace on the file system "bucket", takes %s for an old version: %s', (uri, isPast) => {
  const editor = new Editor({} as ConstructorParameters<typeof Editor>[0]);
  editor.initialize({ workspaceFolders: [{ uri: 'bucket:/shop', name: 'shop' }] });
  expect(new PastDocuments(editor, () => undefined).has(uri)).toBe(isPast);
});
