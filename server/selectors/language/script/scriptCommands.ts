/** Lists the commands of a script in the order of its text, each with its loop and its cluster. */
import { firstIndex } from '#common/collections/firstIndex';
import { literalWord, type ShellWord } from '#common/shell/words';
import { unmappedText } from '#common/sourceText/mappedText';
import { contains, type Span } from '#common/sourceText/span';
import { isSwitch } from '../query/blocks/scriptLines';
import { parseScript, type StandIn } from '../shell/script';
import { withCalls, type PlacedCommand } from './scriptFunctions';
import type { ScriptShell } from './scriptShell';
import { WORD_BREAK } from './scriptVariables';

/** Variables are replaced, and spans are those of the file. */
type Words = readonly ShellWord[];

export interface ScriptCommand extends PlacedCommand {
  /** The commands that hand it to a shell, such as `ssh host` or `sh -c`. */
  readonly outer: Words;
  /** The name of the function that it is in. */
  readonly inFunction: string | undefined;
}

type FoundCommand = Pick<ScriptCommand, 'words' | 'outer'>;

export const textOf = (word: ShellWord | undefined): string => word?.text.text ?? '';
export const wordAt = (text: string, span: Span): ShellWord =>
  literalWord(unmappedText(text, span));

const startOf = ({ words }: FoundCommand): number => words[0]?.span.start ?? 0;

const KEYWORD = /^(?:do|then|else|time|!)$/;

export function findCommands(shell: ScriptShell, standIn: StandIn): ScriptCommand[] {
  const { text, parts } = shell;
  let lastSwitch: number | undefined;
  const commands = parts.flatMap(({ start, end }) => {
    const found = readCommands(text.slice(0, end), start, standIn, (span) => span, []);
    const loops: { readonly start: number; readonly body: number }[] = [];
    return found
      .toSorted((a, b) => startOf(a) - startOf(b))
      .map((command) => {
        const { words } = command;
        const at = startOf(command);
        const first = words.map(textOf).find((word) => !KEYWORD.test(word));

        // The list of `for` is read once, and the condition of `while` in each pass.
        if (first === 'for' || first === 'select') {
          loops.push({ start: at, body: words.at(-1)?.span.end ?? at });
        }

        if (first === 'while' || first === 'until') loops.push({ start: at, body: at });
        if (first === 'done') loops.pop();

        const loop = loops.findLast(({ body }) => body <= at)?.start;
        const placed = { ...command, loop, lastSwitch };
        if (isSwitch(words)) lastSwitch = at;
        return placed;
      });
  });
  return withCalls(commands, text);
}

/** Words before a quoted script. Each level of such scripts reads its text again. */
const MAX_OUTER_WORDS = 40;

/** Reads a shell's text, and the scripts that its commands give to other shells. */
function readCommands(
  text: string,
  from: number,
  standIn: StandIn,
  toFile: (span: Span) => Span,
  around: Words,
): FoundCommand[] {
  const { commands, fedScripts } = parseScript(text, from, standIn);
  const expand = (words: Words): Words =>
    words.flatMap((word) =>
      textOf(word)
        .split(WORD_BREAK)
        .map((part) => wordAt(part, toFile(word.span))),
    );

  return commands.flatMap((written) => {
    const start = written[0]?.span.start ?? 0;
    const fed = fedScripts[firstIndex(fedScripts, ({ span }) => span.end > start)];
    const outer = fed && contains(fed.span, start) ? [...around, ...expand(fed.command)] : around;
    const at = quotedScriptIndex(written);
    const script = written[at]?.text;
    if (script === undefined || outer.length > MAX_OUTER_WORDS) {
      return { words: expand(written), outer };
    }

    const runner = expand(written.slice(0, at));
    const toOuter = (span: Span): Span => toFile(script.toDocument(span));
    const inner = readCommands(script.text, 0, standIn, toOuter, [...outer, ...runner]);
    return [{ words: runner, outer }, ...inner];
  });
}

const RUNS_TEXT = /(?:^|\/)(?:(?:ba|da|z)?sh|eval|ssh|su|watch)$/;

/** The word that is a script with kubectl or a `get`, as in `sh -c SCRIPT` or `ssh host SCRIPT`; -1 if there is none. */
function quotedScriptIndex(words: Words): number {
  const texts = words.map(textOf);
  const runner = texts.findIndex((word) => RUNS_TEXT.test(word));
  const isPrinted = texts.slice(0, runner).some((word) => word === 'echo' || word === 'printf');
  if (runner < 0 || isPrinted) return -1;
  return texts.findIndex((word, i) => i > runner && /\sget\s|kubectl\s/.test(word));
}
