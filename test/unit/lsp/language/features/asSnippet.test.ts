import { expect, it } from 'vitest';
import { InsertTextFormat, InsertTextMode, Range } from 'vscode-languageserver/node';
import { asSnippet } from '#lsp/language/features/asSnippet';

const item = (newText: string) => ({
  label: 'selector',
  textEdit: { range: Range.create(0, 4, 0, 4), newText },
});

it.each([
  ['app: till\n    part: api', 'app: till\npart: api'],
  ['matchLabels:\r\n      app: till\r\n      part: api', 'matchLabels:\n  app: till\n  part: api'],
  ['app: {{ $.Chart.Name }}\n    a: "\\x"', 'app: {{ \\$.Chart.Name \\}\\}\na: "\\\\x"'],
])(
  'leaves the indentation of %j to the editor, and escapes the syntax of snippets',
  (text, snippet) => {
    expect(asSnippet(item(text), '    ')).toEqual({
      ...item(snippet),
      insertTextFormat: InsertTextFormat.Snippet,
      insertTextMode: InsertTextMode.adjustIndentation,
    });
  },
);

it('keeps a completion of one line as plain text', () => {
  const plain = item('app: {{ $.Chart.Name }}');
  expect(asSnippet(plain, '    ')).toBe(plain);
});
