/** What the lines of a pasted script or runbook mean for the queries around them. */
import { splitShell } from '#common/shell/splitCommand';
import type { ShellWord } from '#common/shell/words';
import { isBlank, linesBetween } from '#common/sourceText/lines';
import type { Span } from '#common/sourceText/span';
import { hereDocumentAt } from '../../shell/hereDocument';
import { parseScript } from '../../shell/script';

/** In a chat, a command may follow the fence on its line. That must not vanish without a mark. */
const MARKDOWN_FRAMING =
  /^(?:(?:`{3,}|~{3,})(?!~* ?(?:kube\w+|oc|list|GET) )[^`]*|[-=*_]{3,}|<!--.*-->)$/;
const SHELL_FRAMING = /^(?:then|else|fi|do|done|esac|;;|[{}()]);?(?:[ \t]+#.*)?$/;

/** Whether a trimmed line only frames other lines, as a fence or `fi` does. */
export const isFraming = (line: string): boolean =>
  MARKDOWN_FRAMING.test(line) || SHELL_FRAMING.test(line);

/** Whether a line that is no request has a list all the same, such as `PODS=$(kubectl get pods)`. */
export const mentionsList = (line: string): boolean =>
  /(?:kubectl|\boc|\bk|\$\{?k\w*)\b(?:.{0,200}\s)?get\s+\S/i.test(line);

/** `app=web` or `tier in (a, b)`. */
const REQUIREMENT = /^[\w./-]+(?: ?(?:==?|!=) ?[\w.-]+| (?:not)?in ?\([\w., -]*\))(?: ?,|$)/;
/** Scripts name their variables in capitals, which labels rarely are. */
const SHELL_VARIABLE = /^[A-Z_\d]+=/;

/** Whether a line is a selector that has lost its request. */
export const looksLikeSelector = (line: string): boolean =>
  REQUIREMENT.test(line.trimEnd()) && !SHELL_VARIABLE.test(line);

/** What people paste before a command: a shell's prompt, or Markdown's quote, bullet, number or box. */
const PROMPTS_AND_BULLETS =
  /^(?:(?:[$%>❯➜*+-]|\d+[.)]|\[[ x]\]|PS [^>\n]*>|\[[^\]\n]*\][$#%]|[\w.-]+@\S+ ?[$#%])[ \t]+)+/;

/** Code within a sentence. An apostrophe before it opens no quote. */
const INLINE_CODE = /`([^`\n]+)`/g;
const APOSTROPHE = /\p{L}'\p{L}/u;

/** A keyword, a variable, or a program that runs the rest of the command, with its flags and numbers. */
const BEFORE_PROGRAM =
  /^(?:(?:!|if|then|elif|else|while|until|do|\w+=\S*|command|exec|eval|k3s|rke2|microk8s|(?:sudo|env|time|timeout|retry|run|xargs)(?: -u \w+| -\S+| \d+\w?)*) )*(?:\S*[\\/])?/;

/** Matched against the whole command, since `KUBECONFIG=x helm list` sets it for one program only. */
const SETS_KUBECONFIG = [
  /^(?:(?:then|else|do|\w+=\S*) )*KUBECONFIG\+?=\S*(?: \w+=\S*)*$/,
  /^(?:(?:then|else|do) )?(?:export|unset|set|setenv|declare|typeset|local|readonly) (?:\S+ )*KUBECONFIG(?:\+?=| |$)/,
  // PowerShell's `$env:KUBECONFIG`.
  /^:KUBECONFIG ?=/,
];

const SWITCHES = [
  // Scripts call kubectl by many names, such as `$KC` or a function of their own.
  /\bconfig (?:-\S+ (?:[^\s-]\S* )?)*(?:use-context|use|set-context|(?:un)?set current-context|set contexts\.\S+)(?: |$)/,
  /^(?:kubectx|kubens|kctx|kns|(?:kubectl|k|kubie) (?:ctx|ns))(?:\.exe)?(?! (?:-c|--current)$)(?: |$)/,
  /^oc(?:\.exe)? (?:-\S+ (?:[^\s-]\S* )?)*(?:project (?!-q$|--short$)|(?:new-project|login)(?: |$))/,
  /^alias kubectl=.*_(?:-n|--(?:namespace|context|kubeconfig))/,
  // These write a context, and make it the current one.
  /^(?:aws|gcloud|az|eksctl|oci) .*\b(?:(?:update|write|create)-kubeconfig|get-credentials)\b/,
  /^(?:kind export kubeconfig|doctl .* kubeconfig save|tsh kube login|vcluster connect(?!.* -- ))\b/,
  /^(?:cp|mv|ln|scp) .* [^ :]*\.kube\/config$/,
];

/** A command that only prints its words, or its help. */
const ONLY_PRINTS = /^(?:echo|printf) | (?:-h|--help)$/;

/** No command that switches is longer. The limit keeps the patterns fast. */
const MAX_SWITCH_LENGTH = 500;

/** Whether a line of a script or runbook makes the commands after it read another cluster or namespace. */
export function changesTarget(line: string): boolean {
  const script = line.replace(PROMPTS_AND_BULLETS, '');
  const [sentence = ''] = script.split('\n', 1);
  const inlineCode = APOSTROPHE.test(sentence) ? [...sentence.matchAll(INLINE_CODE)] : [];
  return [script, ...inlineCode.map(([, code = '']) => code)]
    .flatMap((text) => parseScript(text).commands)
    .some(isSwitch);
}

/** Whether a command makes the later ones read another cluster or namespace. */
export function isSwitch(words: readonly ShellWord[]): boolean {
  // A word that the shell replaces has no text, and a quoted one may have blanks.
  const texts = words.map(({ text }) => text.text.replaceAll(/\s/g, '_') || '_');
  const command = texts.join(' ').slice(0, MAX_SWITCH_LENGTH);
  if (SETS_KUBECONFIG.some((pattern) => pattern.test(command))) return true;

  const program = command.replace(BEFORE_PROGRAM, '');
  return !ONLY_PRINTS.test(program) && SWITCHES.some((pattern) => pattern.test(program));
}

/** A program that sends its text to another machine, or only prints it. */
const SENDS_OR_PRINTS = /(?:^|[\s(])(?:ssh|echo|printf)\s/;
/** A text up to its closing quote, which must end a word. An apostrophe rarely does. */
const QUOTED_TEXT = /^(?:'[^']*'|"(?:[^"\\]|\\[^])*")(?![^\s;&|)>])/;
/** A text up to a `$(` that ends its line. The shell itself runs the commands below it. */
const BEFORE_SUBSTITUTION = /^"(?:[^\\]|\\[^])*?\$\([ \t]*[\r\n]/;

/** Finds the end of a quoted text that `ssh` or `echo` opens, and that a later line closes. */
export function findQuotedTextEnd(text: string, start: number, limit: number): number | undefined {
  const { problems } = splitShell(text, start, limit);
  const quote = problems.find(({ kind }) => kind === 'unclosed')?.span.start;
  if (quote === undefined) return undefined;

  const startsWord = isBlank(text.charAt(quote - 1));
  if (!startsWord || !SENDS_OR_PRINTS.test(text.slice(start, quote))) return undefined;

  const quoted = QUOTED_TEXT.exec(text.slice(quote, limit))?.[0];
  if (quoted === undefined) return undefined;

  return quote + (BEFORE_SUBSTITUTION.exec(quoted)?.[0] ?? quoted).length;
}

/** Quoted texts, which may mention `<<`, a here-string, or the operator itself. */
const QUOTES_OR_OPERATOR = /'[^'\n]*'|"[^"\n$]*"|<{3,}|<</g;

/** A delimiter as scripts write it, unlike the word after `<<` in a sentence or a sum. */
const USUAL_DELIMITER = /^[A-Z_]{3,}$/;

/** Finds the here-documents of a file, whose lines are no queries. */
export class HereDocuments {
  /** Where each trimmed line last starts, so that a missing delimiter needs no search. */
  private lastLines: Map<string, number> | undefined;

  constructor(private readonly text: string) {}

  /** Returns the end of a command with its here-documents. An unclosed one ends with its block. */
  endOf(command: Span, blockEnd: number): number {
    let { end } = command;
    for (const delimiter of this.delimiters(command)) {
      const closed = this.endOfLine(delimiter, end);
      if (closed !== undefined) end = closed;
      else if (USUAL_DELIMITER.test(delimiter)) return Math.max(end, blockEnd);
    }

    return end;
  }

  private delimiters({ start, end }: Span): string[] {
    if (!this.text.slice(start, end).includes('<<')) return [];

    const code = this.text.slice(start, splitShell(this.text, start, end).comment?.start ?? end);
    return [...code.matchAll(QUOTES_OR_OPERATOR)].flatMap(({ 0: found, index }) => {
      const here = found === '<<' ? hereDocumentAt(code, index) : undefined;

      // A runbook's placeholder looks like `<<NAME>>`.
      return here === undefined || code.startsWith('>>', here.operatorEnd) ? [] : [here.delimiter];
    });
  }

  private endOfLine(delimiter: string, from: number): number | undefined {
    const { text } = this;

    // Markdown indents a script, a terminal adds `> `, and a quote or substitution may close on the line.
    const wordOf = ({ start, end }: Span): string =>
      text
        .slice(start, end)
        .trim()
        .replaceAll(/^> |[)'"]{1,2}$/g, '');
    const lines = (start: number) => linesBetween(text, start, text.length);
    this.lastLines ??= new Map(Array.from(lines(0), (line) => [wordOf(line), line.start]));
    if ((this.lastLines.get(delimiter) ?? -1) < from) return undefined;

    for (const line of lines(from)) if (wordOf(line) === delimiter) return line.end;
    return undefined;
  }
}
