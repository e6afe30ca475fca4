/** Finds the shell code in a script, a Makefile or a Markdown file. */
import type { Span } from '#common/sourceText/span';
import { recipesOf } from './makefileRecipes';

export type ScriptKind = 'shellscript' | 'makefile' | 'markdown';

export interface ScriptShell {
  /** The file as a shell gets it. Every character keeps its offset. */
  readonly text: string;
  /** The parts that are code. Each is read by itself, so that an open quote in one hides no other. */
  readonly parts: readonly Span[];
}

/** A value that a template engine fills in, such as `{{ namespace }}`. */
const TEMPLATE = /\{\{ *[\w.]+ *\}\}/g;

const asVariable = (placeholder: string): string => '$'.padEnd(placeholder.length, '_');

export function findShell(file: string, kind: ScriptKind): ScriptShell {
  const text = file.replace(TEMPLATE, asVariable);
  if (kind === 'markdown') return shellOfMarkdown(text);
  if (kind === 'makefile') return shellOfRules(text);
  return { text, parts: [{ start: 0, end: text.length }] };
}

/** The line that begins a rule, unless it continues the line above. */
const RULE_START = /^(?<!\\\r?\n)[^\s#=:][^\n#=:]*:(?!=)/gm;

function shellOfRules(makefile: string): ScriptShell {
  const starts = [0, ...Array.from(makefile.matchAll(RULE_START), ({ index }) => index)];
  const parts = starts.map((start, i) => ({ start, end: starts[i + 1] ?? makefile.length }));

  // Pasting turns the tabs of recipes into spaces.
  const recipes = recipesOf(makefile.replace(/^ /gm, '\t'));
  return { text: withShellVariables(recipes), parts };
}

/** Writes make's `$(NAME)` and `$$name` as a shell's variables. The shell's get an underscore, which keeps the length. */
function withShellVariables(recipes: string): string {
  return recipes.replace(/\$\$(?:\(|\{(\w+)\}|(\w+))|\$\((\w+)\)/g, (_, braced, bare, own) => {
    if (own !== undefined) return `\${${String(own)}}`;
    if (braced !== undefined) return `\${_${String(braced)}}`;
    return bare === undefined ? '$( ' : `$_${String(bare)}`;
  });
}

/** A fenced block, with its language and its lines. An unclosed one ends with the file. */
const FENCED =
  /^[ \t>]*(?:(?:[-*+]|\d+\.) +)?(`{3,}|~{3,})[ \t{.]*([\w-]*)[^`\n]*\n([^]*?)(?:^[ \t>]*\1|(?![^]))/dgm;
/** kubectl with what a query file allows before it, and the lines that continue it. */
const COMMAND =
  /(?:\w+=\$\(|if (?:! )?|(?:\w+=[^\s'"]* +|(?:sudo|time|k3s|rke2|microk8s) +){0,9})(?:[\w.~/-]*\/)?(?:kubectl|oc)(?:\.exe)? (?:.*\\\r?\n)*.*/;
/** Code within a sentence, or a line outside any fence that starts with kubectl. */
const UNFENCED = new RegExp(
  String.raw`\x60([^\x60\n]+)\x60|^[ \t]*((?:\$ )?${COMMAND.source})`,
  'dgm',
);
/** In a block of YAML or another language, an indented command is a part of the data. */
const UNINDENTED = new RegExp(`^${COMMAND.source}`, 'dgm');
const SHELL_LANGUAGE =
  /^(?:|(?:ba|k|z)?sh|shell[\w-]*|(?:ba)?sh-session|console|terminal|te?xt|plain\w*|kubectl|cli)$/i;
/** These shells write a command as bash does, unless it continues on the next line. */
const WINDOWS_SHELL = /^(?:powershell|pwsh|ps1?|cmd|bat)$/i;
const WINDOWS_CONTINUATION = /[`^][ \t]*$/m;
/** A command behind a prompt, with the lines that continue it. */
const PROMPTED = /^[ \t>]*(?:[\w.[-]+@\S+ ?[$#]|[$%❯]) ((?:.*\\\r?\n)*.*)/dgm;
/** What the reader is to replace, as in `-n <namespace>`. */
const PLACEHOLDER = /(?<!<)<[A-Za-z][\w./-]*(?: [\w-]+){0,4}>/g;
/** The marks of a quotation, or a terminal's prompt for a continued line. */
const QUOTATION = /^[ \t]*>(?= )/gm;

/** How a table's cell writes a pipe. */
const TABLE_PIPE = /\\\|/g;

function shellOfMarkdown(markdown: string): ScriptShell {
  const parts: Span[] = [];
  const prose = markdown.replace(FENCED, (block) => block.replace(/./g, ' '));
  for (const block of markdown.matchAll(FENCED)) {
    const [, , language = '', code = ''] = block;
    const isLikeBash = WINDOWS_SHELL.test(language) && !WINDOWS_CONTINUATION.test(code);
    if (WINDOWS_SHELL.test(language) && !isLikeBash) continue;

    const whole = spanOf(block, 3, 0);
    if (!SHELL_LANGUAGE.test(language) && !isLikeBash) {
      for (const found of code.matchAll(UNINDENTED)) parts.push(spanOf(found, 0, whole.start));
      continue;
    }

    // In a terminal's session, the lines without a prompt are output.
    const commands = [...code.matchAll(PROMPTED)].map((found) => spanOf(found, 1, whole.start));
    const loose = [...code.matchAll(UNFENCED)].filter(([, , line]) => /^[^$]/.test(line ?? ''));
    if (commands.length === 0) parts.push(whole);
    else parts.push(...commands, ...loose.map((found) => spanOf(found, 2, whole.start)));
  }

  for (const found of prose.matchAll(UNFENCED)) {
    parts.push(spanOf(found, found[1] === undefined ? 2 : 1, 0));
  }

  const text = markdown
    .replace(PLACEHOLDER, asVariable)
    .replace(TABLE_PIPE, ' |')
    .replace(QUOTATION, (mark) => ' '.repeat(mark.length));
  return { text, parts: parts.toSorted((a, b) => a.start - b.start) };
}

/** The span of a match's group. `offset` is where the searched text begins. */
function spanOf(found: RegExpExecArray, group: number, offset: number): Span {
  const [start = 0, end = 0] = found.indices?.[group] ?? [];
  return { start: offset + start, end: offset + end };
}
