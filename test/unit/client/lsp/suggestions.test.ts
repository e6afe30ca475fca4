import { expect, it, vi } from 'vitest';
import type { CancellationToken, CompletionList, Position, Range, TextDocument } from 'vscode';
import { Suggestions } from '#client/lsp/suggestions';
import { enterEndsLine } from '#protocol/names';
import { commands, fire, window } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

const documentOf = (text: string) =>
  ({
    languageId: 'yaml',
    getText: ({ end }: Range) => text.slice(0, end.character),
  }) as unknown as TextDocument;
const SCRIPT = documentOf('-l\tapp=web -n a');
const at = (character: number, line = 0) => ({ line, character }) as unknown as Position;
const CURSOR = at('-l app=w'.length);

const ROW = { label: 'webshop' };

function moveTo(active: Position, document = SCRIPT, cursors = 1): void {
  window.activeTextEditor = { document, selection: { active }, selections: { length: cursors } };
}

function ask(
  suggestions: Suggestions,
  items: object[] | Promise<object[]>,
  { document = SCRIPT, isCancellationRequested = false } = {},
) {
  const token = { isCancellationRequested } as CancellationToken;
  return suggestions.ask(
    document,
    CURSOR,
    token,
    async () => ({ items: await items }) as unknown as CompletionList,
  );
}

/** The languages in which Enter ends the line. Undefined if the key was never set. */
const languages = () => commands.executeCommand.mock.lastCall?.[2];

it('lets Enter end the line until a list comes without a row of ours', async () => {
  const suggestions = new Suggestions();
  await ask(suggestions, [ROW]);
  expect(commands.executeCommand).toHaveBeenLastCalledWith('setContext', enterEndsLine, ['yaml']);
  await ask(suggestions, [], { isCancellationRequested: true });
  expect(languages()).toEqual(['yaml']);
  await ask(suggestions, []);
  expect(languages()).toEqual([]);
});

it('lets Enter end the line while old rows of ours wait for the next answer', async () => {
  const suggestions = new Suggestions();
  await ask(suggestions, [ROW]);
  moveTo(at(0, 1));
  fire(window.onDidChangeTextEditorSelection);
  void ask(suggestions, new Promise(() => undefined));
  expect(languages()).toEqual(['yaml']);
});

it('leaves Enter alone in the lists of others', async () => {
  const suggestions = new Suggestions();
  await ask(suggestions, []);
  await ask(suggestions, []);
  expect(languages()).toBeUndefined();
});

it.each([
  ['further into the word', at('-l app=web'.length), SCRIPT, ['yaml']],
  ['back in the word', at('-l app'.length), SCRIPT, ['yaml']],
  ['to the next word', at('-l app=web '.length), SCRIPT, []],
  ['to the word before', at('-l'.length), SCRIPT, []],
  ['to another line', at(CURSOR.character, 1), SCRIPT, []],
  ['to another document', CURSOR, documentOf('-l\tapp=web'), []],
])('follows the cursor %s', async (_where, position, document, wanted) => {
  await ask(new Suggestions(), [ROW]);
  moveTo(position, document);
  fire(window.onDidChangeTextEditorSelection);
  expect(languages()).toEqual(wanted);
});

it('gives Enter back when the editor closes, and stops listening', async () => {
  const suggestions = new Suggestions();
  await ask(suggestions, [ROW]);
  await ask(suggestions, [ROW]);
  window.activeTextEditor = undefined;
  fire(window.onDidChangeActiveTextEditor);
  expect(languages()).toEqual([]);
  const { results } = window.onDidChangeTextEditorSelection.mock;
  for (const { value } of results) expect(value).toHaveProperty('dispose.mock.calls.length', 1);
});

it.each([
  [1, ['one', 'two']],
  [2, ['one']],
])('offers a row of several lines only to a single cursor: %i', async (cursors, labels) => {
  moveTo(CURSOR, SCRIPT, cursors);
  const list = await ask(new Suggestions(), [
    { label: 'one', insertText: 'a: b' },
    { label: 'two', insertText: 'a: b\n  c: d' },
  ]);
  expect(list?.items.map(({ label }) => label)).toEqual(labels);
});
