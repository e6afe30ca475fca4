// Orders and accepts the rows of a completion list as VS Code does.
import { CURSOR } from './selectors.mjs';

export function cursorIn(text) {
  const lines = text.slice(0, text.indexOf(CURSOR)).split('\n');
  return { line: lines.length - 1, character: lines.at(-1).length, before: lines.at(-1) };
}

/** As `CompletionModel` does: the best match of the typed text first, and then by `sortText`. */
export function inEditorOrder(items, before, match) {
  const options = { firstMatchCanBeWeak: false, boostFullMatch: true };
  const scored = items.flatMap((item) => {
    const typed = before.slice(item.textEdit.range.start.character).trimStart();
    if (typed === '') return { item, score: -100 };
    const text = item.filterText ?? item.label;
    const found = match(typed, typed.toLowerCase(), 0, text, text.toLowerCase(), 0, options);
    return found ? { item, score: found[0] } : [];
  });
  scored.sort((a, b) => b.score - a.score || (a.item.sortText < b.item.sortText ? -1 : 1));
  return scored.map(({ item }) => item);
}

/** The cursor ends up behind the item. */
export function accept(text, { textEdit: { range, newText } }) {
  const { line, character } = cursorIn(text);
  const at = text.indexOf(CURSOR);
  if (range.start.line !== line || range.end.line !== line) throw new Error('edits another line');
  const [start, end] = [range.start, range.end].map((each) => at + each.character - character);
  return text.slice(0, start) + newText + CURSOR + text.slice(end + CURSOR.length);
}
