/** Where a here-document begins and ends, and whether a shell runs its text. */
import type { ShellWord } from '#common/shell/words';

export interface HereDocument {
  /** The offset after the operator and its delimiter. */
  readonly operatorEnd: number;
  readonly delimiter: string;
  /** Without quotes in the delimiter, the shell expands the text and joins continued lines. */
  readonly isExpanded: boolean;
  readonly stripsTabs: boolean;
}

const QUOTED = /\$?'([^'\n]*)'|\$?"([^"\n]*)"|\\(.)/g;
const OPERATOR = String.raw`<<(-?)[ \t]*((?:${QUOTED.source}|[^\s;&|()<>'"\`\\])+)`;

export function hereDocumentAt(text: string, at: number): HereDocument | undefined {
  const operator = new RegExp(OPERATOR, 'y');
  operator.lastIndex = at;
  const [, dash, word] = operator.exec(text) ?? [];
  if (word === undefined) return undefined;

  const delimiter = word.replace(QUOTED, '$1$2$3');
  const isExpanded = delimiter === word;
  return { operatorEnd: operator.lastIndex, delimiter, isExpanded, stripsTabs: dash === '-' };
}

/** Finds where a here-document ends, and where the script goes on. `closing` ends the substitution around it. */
export function findHereEnd(
  text: string,
  start: number,
  { delimiter, isExpanded, stripsTabs }: HereDocument,
  closing: string,
): { end: number; next: number } {
  const lines = isExpanded ? /(?:[^\\\n]|\\\r?[^]?)*\n?/g : /[^\n]*\n?/g;
  lines.lastIndex = start;
  for (const { 0: whole, index: end } of text.matchAll(lines)) {
    const line = stripsTabs ? whole.replace(/^\t+/, '') : whole;
    const next = end + whole.length;
    if (line.replace(/\r?\n$/, '') === delimiter) return { end, next };

    if (closing !== '' && line.startsWith(delimiter + closing)) {
      return { end, next: next - line.length + delimiter.length };
    }
  }

  return { end: text.length, next: text.length };
}

/** A shell without a script of its own, also behind another program such as `sudo`. */
const SHELL =
  /(?:^|[ /])(?:ba|da|z)?sh(?: -[eluvx]*(?:o pipefail)?)*(?: -[eluvx]*s[eluvx]*(?: .*)?)?$/;

export const runsItsInput = (command: readonly ShellWord[]): boolean =>
  SHELL.test(command.map(({ text }) => text.text).join(' '));
