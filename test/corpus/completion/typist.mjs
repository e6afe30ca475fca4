// Types a line key by key, and follows VS Code's list of suggestions with its default settings: when
// it opens, when it asks the server again, and when it shows the words of the document instead.
import { accept, inEditorOrder } from './rows.mjs';
import { CURSOR } from './selectors.mjs';

/** In YAML, a word is a decimal number or has no punctuation but `_`. */
const WORD = /-?\d*\.\d\w*|[^\s!-/:-@[-^`{-~]+/g;
const CLOSERS = { '"': '"', "'": "'", '{': '}', '[': ']', '(': ')' };
/** The editor closes a bracket or a quote only before a blank or one of these. */
const CLOSES_BEFORE = { quote: /^(?:$|[\s;:.,=}\])>])/, bracket: /^(?:$|[\s'"`;:.,=}\])>])/ };

const [BACKSPACE, DELETE] = ['\b', '\x7f'];

const NO_ROWS = { items: [], isIncomplete: false };

export const withoutExtension = { triggers: [], list: () => NO_ROWS };

class Typist {
  /** The open list: its `items`, the rows that are `shown`, and where its word began. */
  session;
  /** What the editor has closed behind the cursor. */
  closers = '';

  /** `behind` is the rest of the cursor's line. */
  constructor(server, above, indent, below, behind = '') {
    Object.assign(this, { server, above, typed: indent, below, behind });
  }

  get text() {
    return this.above + this.typed + CURSOR + this.closers + this.behind + this.below;
  }

  /** The word that ends at the cursor, which may be empty. */
  get word() {
    const last = [...this.typed.matchAll(WORD)].at(-1)?.[0] ?? '';
    const text = this.typed.endsWith(last) ? last : '';
    return { text, start: this.typed.length - text.length, opensList: Number.isNaN(Number(text)) };
  }

  async press(key) {
    if (key === BACKSPACE) await this.backspace();
    else if (key !== DELETE) await this.type(key);
    // The cursor stays, so the editor keeps its rows and asks nothing.
    else this.behind = this.behind.slice(1);
  }

  /** Left of where its rows came, the editor asks again within a word, and else closes the list. */
  async backspace() {
    if (this.closers[0] === CLOSERS[this.typed.at(-1)]) this.closers = this.closers.slice(1);
    this.typed = this.typed.slice(0, -1);
    const { session, word } = this;
    if (session && this.typed.length >= session.column) this.open(session, session.start);
    else if (session && word.text === '') this.session = undefined;
    else await this.openIfInWord();
  }

  /** What the editor writes behind the cursor for this key. A quote after a word gets no partner. */
  closerOf(key) {
    const isQuote = CLOSERS[key] === key;
    const fits = CLOSES_BEFORE[isQuote ? 'quote' : 'bracket'].test(this.closers + this.behind);
    return fits && !(isQuote && /\w$/.test(this.typed)) ? (CLOSERS[key] ?? '') : '';
  }

  async type(key) {
    this.closers =
      this.closers[0] === key ? this.closers.slice(1) : this.closerOf(key) + this.closers;
    this.typed += key;
    const { session, word, server } = this;
    if (server.triggers.includes(key) && !word.opensList) {
      const list = await server.list(this.text, key);
      this.open(list.items.length === 0 && session?.hasWords ? session : list);
    } else if (session === undefined) await this.openIfInWord();
    else if (word.text !== '' && word.start > session.start) {
      // In a new word the editor keeps the rows that it has, even those of an incomplete list.
      if (word.opensList) await this.reopen(session);
    } else if (session.isIncomplete && word.text !== '') this.open(await server.list(this.text));
    else {
      this.open(session, session.start);
      if (this.session === undefined) await this.openIfInWord();
    }
  }

  async reopen(session) {
    const list = session.hasWords ? await this.server.list(this.text) : NO_ROWS;
    this.open(list.items.length > 0 ? list : session);
  }

  async openIfInWord() {
    if (!this.word.opensList) return;
    const list = await this.server.list(this.text);
    this.open(list.items.length > 0 ? list : this.documentWords());
  }

  open(list, start = this.word.start) {
    const shown = inEditorOrder(list.items, this.typed, this.server.match);
    const column = list.column ?? this.typed.length;
    this.session = shown.length > 0 ? { ...list, shown, start, column } : undefined;
  }

  documentWords() {
    const line = this.above.split('\n').length - 1;
    const start = { line, character: this.word.start };
    const range = { start, end: { line, character: this.typed.length } };
    const items = [...new Set(this.text.replace(CURSOR, '').match(WORD))]
      .filter((word) => word !== this.word.text && Number.isNaN(Number(word)))
      .map((label) => ({ label, sortText: label, textEdit: { range, newText: label } }));
    return { items, isIncomplete: false, hasWords: true };
  }

  /** The line after a row is accepted, which also replaces what was typed since it came. */
  accepted({ textEdit: { range, newText } }) {
    const { column } = this.session;
    const end = { ...range.end, character: range.end.character + this.typed.length - column };
    const text = accept(this.text, { textEdit: { range: { ...range, end }, newText } });
    return text.slice(this.above.length, text.length - this.below.length);
  }

  /** What Enter does now, and the line after it. */
  enter() {
    const { session } = this;
    const line = this.typed + this.closers + this.behind;

    // The extension's key binding takes Enter in each list of ours.
    if (!session?.hasWords) return { outcome: 'new line', result: line };

    const result = this.accepted(session.shown[0]).replace(CURSOR, '');
    return { outcome: result === line ? 'swallowed' : 'word', result };
  }

  /** The rest of the line, and the line after accepting each row of ours instead of pressing Enter. */
  offers() {
    const rows = this.session?.hasWords ? [] : (this.session?.shown ?? []);
    return { rest: this.closers + this.behind, offers: rows.map((row) => this.accepted(row)) };
  }
}

/**
 * Presses the keys between `before` and `behind`, on a line between `above` and `below`, and then Enter.
 * `server` has the `triggers`, a `list` for a text with a cursor and the trigger, and the editor's `match`.
 */
export async function pressKeys(server, { above, before, keys, behind, below }) {
  const typist = new Typist(server, above, before, below, behind);
  for (const key of keys) await typist.press(key);
  return { ...typist.enter(), ...typist.offers() };
}

/** Types a whole line but its indentation. */
export function typeLine(server, above, line, below) {
  const from = line.search(/[^ ]|$/);
  return pressKeys(server, { above, before: line.slice(0, from), keys: line.slice(from), below });
}
