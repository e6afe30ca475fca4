/** What `kubectl get` and `list` share: flags, shell diagnostics and the word at the cursor. */
import { FILTERS } from '#common/text/listFilters';
import type { Span } from '#engine/kube/selectors/index';
import {
  diagnostic,
  type Diagnostic,
  type CodeAction,
  spanFix,
  withReason,
} from '../../diagnostics';
import { goParseBool } from '#engine/kube/goNumbers';
import type { CompletionChoice } from '../../model';
import {
  flagChoices,
  flagNames,
  type ShellFlag,
  parseFlags,
  type FlagUse,
  type ParsedFlags,
  OUTPUT_HAS_NO_EFFECT,
} from '../../shell/flags';
import { RUNS_FIRST_LIST } from '../../shell/kubectlFlags';
import { findPlaceholder, pastedTextDiagnostics } from '../../shell/pastedText';
import { parseScript } from '../../shell/script';
import {
  type ShellCommand,
  type ShellProblem,
  type ShellProblemKind,
  splitShell,
} from '#common/shell/splitCommand';
import { wordEncodingOf, wordPart, type ShellWord } from '#common/shell/words';
import { encodeText } from '#common/sourceText/encodeText';
import { isBlank } from '#common/sourceText/lines';
import { verbatimText, documentSpan, offsetInText } from '#common/sourceText/mappedText';
import { MATCH_CHOICES, STREAM_CHOICES } from '../choices';
import type { SemanticToken, SemanticTokenType } from '../model';
import type { QueryOptions, WordAtCursor, OptionValue } from '../parsedRequest';
import type { NamedCluster } from '../../model';
import { referenceEncoding, joinReferences } from '../references';
import { contains } from '#common/sourceText/span';

export interface ParsedCommand extends Pick<ParsedFlags, 'operands'> {
  readonly shell: ShellCommand;
  /** The shell problems that keep the command from running. Those after a pipe or in a file's name do not. */
  readonly problems: readonly ShellProblem[];
  /** False if an operator or a typographic character makes a shell split the command wrongly. */
  readonly splitsCleanly: boolean;
  readonly flags: readonly ShellFlag[];
  readonly uses: FlagUses;
  /** The caller adds its own diagnostics to this list. */
  readonly diagnostics: Diagnostic[];
  readonly span: Span;
  readonly anchor: Span;
  /** The offset after the command and its comment. */
  readonly end: number;
  /** The program's name and its verb. */
  readonly keywords: readonly ShellWord[];
  /** The words that may follow the program's name; absent for a command without verbs. */
  readonly verbs?: readonly CompletionChoice[];
}

export function parseCommand(
  text: string,
  { start, end: limit }: Span,
  program: string,
  flags: readonly ShellFlag[],
): ParsedCommand {
  const { shell, diagnostics: split } = joinReferences(text, splitShell(text, start, limit));
  const { words, comment } = shell;
  const end = commandEnd(text, shell);
  const own = end === undefined ? shell : ownPart(text, shell, end.start);
  const { uses: all, operands, diagnostics } = parseFlags(own.words.slice(1), flags);
  const uses = new FlagUses(all, program);
  const pasted = pastedTextDiagnostics(text, own.words);
  const problems =
    end === undefined ? own.problems : blockingProblems(own.problems, all, end.start);
  const hasStrayOperator = problems.some(({ kind }) => kind === 'operator');
  const hasSecondCommand = end !== undefined && !takesOutput(text, end.start);

  // A placeholder cuts the command off, so other diagnostics would only follow from it.
  const placeholder = findPlaceholder(text, end ? [...problems, { span: end }] : problems);
  return {
    shell,
    problems,
    splitsCleanly: !hasStrayOperator && !hasSecondCommand && pasted.length === 0,
    flags,
    uses,
    operands,
    diagnostics: placeholder
      ? [placeholder]
      : [
          ...problems.map((problem) => problemDiagnostic(text, problem, words)),
          ...(end === undefined ? [] : [textAfterCommand(text, end, words, own.words)]),
          ...pasted,
          ...split,
          ...diagnostics,
          ...uses.diagnostics,
          ...uses.effectDiagnostics(),
        ],
    span: { start, end: words.at(-1)?.span.end ?? start },
    anchor: words[0]?.span ?? { start, end: start },
    end: comment?.end ?? shell.end,
    keywords: words.slice(0, 1),
  };
}

/** The first operator, if it is meant to end the command or to redirect it. */
function commandEnd(text: string, { problems }: ShellCommand): Span | undefined {
  const operators = problems.filter(({ kind }) => kind === 'operator');
  return operators.find(({ span }) => endsCommand(text, span.start))?.span;
}

/** The words that a shell gives the program, and their problems. `operator` is the offset of the first one. */
function ownPart(
  text: string,
  shell: ShellCommand,
  operator: number,
): Pick<ShellCommand, 'words' | 'problems'> {
  const isRedirection = text.charAt(operator) === '>';
  const behind = isRedirection ? wordsBehindRedirection(text, shell, operator) : [];
  return {
    words: [
      ...wordsBefore(shell.words, operatorStart(text, operator)),
      ...behind.flatMap(({ words }) => words),
    ],
    problems: [
      ...shell.problems.filter(({ span }) => span.start < operator),
      ...behind.flatMap(({ problems }) => problems),
    ],
  };
}

/** Of the problems behind the operator, keeps only the first that may change the request. */
function blockingProblems(
  problems: readonly ShellProblem[],
  uses: readonly FlagUse[],
  operator: number,
): ShellProblem[] {
  // The request is the same whatever `-o "$FORMAT"` stands for.
  const idleValues = uses.flatMap(({ flag, valueWord }) =>
    flag.effect !== 'request' && valueWord ? valueWord.span : [],
  );
  const isHarmless = ({ kind, span }: ShellProblem): boolean =>
    kind === 'expansion' && idleValues.some((value) => contains(value, span.start));

  const before = problems.filter(({ span }) => span.start < operator);
  const behind = problems.filter((each) => each.span.start >= operator && !isHarmless(each));
  return [...before, ...behind.slice(0, 1)];
}

/** A runbook's `<output file>` or `[output file]`, or a name in a word processor's quotes. */
const SPACED_NAME = /<[A-Za-z][\w -]{0,60}>|\[[A-Za-z][\w -]{0,60}\]|“[^“”\n]{0,200}”/g;

/** Finds the words that still belong to the command, as `-A` in `2>/dev/null -A`, and splits each by itself. */
function wordsBehindRedirection(text: string, shell: ShellCommand, at: number): ShellCommand[] {
  const start = shell.words[0]?.span.start;

  // A shell would split such a file name, and its rest would be taken for an object's name.
  const rest = text.slice(at, shell.end).replace(SPACED_NAME, (name) => '_'.repeat(name.length));
  const { commands } = parseScript(text.slice(0, at) + rest, start);
  const whole = commands.find(([first]) => first?.span.start === start) ?? [];
  return whole
    .filter(({ span }) => span.start > at)
    .map(({ span }) => splitShell(text, span.start, span.end));
}

/** The words before an offset. The last may be cut in the middle, as in `app=web|wc`. */
function wordsBefore(words: readonly ShellWord[], at: number): ShellWord[] {
  return words
    .filter(({ span }) => span.start < at)
    .map((word) => {
      if (word.span.end <= at) return word;

      const { text } = word.text;
      let length = 0;
      while (length < text.length && startOf(word, length) < at) length++;
      const span = { start: word.span.start, end: at };
      return { ...word, text: wordPart(word, 0, length), span };
    });
}

function startOf({ text }: ShellWord, index: number): number {
  return text.toDocument({ start: index, end: index + 1 }).start;
}

const PROBLEMS: Readonly<Record<ShellProblemKind, (text: string) => string>> = {
  operator: (text) =>
    /[&;]/.test(text)
      ? `${text} is a shell operator: put the word in single quotes.`
      : `${text} is a shell operator: put the selector in single quotes.`,
  expansion: (text) =>
    `A query does not replace ${text} as a shell does: write the value, or put it in single quotes.`,
  unclosed: (text) => `The quote ${text} is not closed on its line.`,
};

/** A shell variable, or an argument of a script. */
const VARIABLE = /^\$(?:[A-Za-z_]\w*|[\d@*]|\{\w+\})/;
const MAX_VARIABLE_LENGTH = 100;

function problemDiagnostic(
  text: string,
  { kind, span }: ShellProblem,
  words: readonly ShellWord[],
): Diagnostic {
  const message = PROBLEMS[kind](text.charAt(span.start));
  if (kind === 'operator') return diagnostic('query', message, span, quotingFix(text, span, words));
  if (kind === 'unclosed') return diagnostic('query', message, span);

  const variable = VARIABLE.exec(text.slice(span.start, span.start + MAX_VARIABLE_LENGTH))?.[0];
  const named = variable && `Replace ${variable} with its value: a query has no variables.`;
  return withReason('variable', diagnostic('query', named ?? message, span));
}

/** Whether a shell operator is meant to end the command, and is not part of an unquoted selector such as `a>1`. */
function endsCommand(text: string, at: number): boolean {
  const operator = text.charAt(at);
  if (operator === '(' || operator === ')') return false;

  const isApart = [at - 1, at + 1].some((each) => /^\s?$/.test(text.charAt(each)));
  return operator === '|' || isApart || operatorStart(text, at) < at;
}

/** Where an operator starts, including a redirection's file number and the blanks before it. */
export function operatorStart(text: string, at: number): number {
  let start = at;
  const isNumbered = /[<>]/.test(text.charAt(at)) && /^[ \t]\d$/.test(text.slice(at - 2, at));
  if (isNumbered) start--;
  while (isBlank(text.charAt(start - 1))) start--;
  return start;
}

/** Whether the operator sends the output to a pipe or a file, and does not just start another command. */
function takesOutput(text: string, at: number): boolean {
  return /^(?:>|\|(?!\|))/.test(text.slice(at, at + 2));
}

export const restHasNoEffect = (operator: string): string =>
  `Only the command before ${operator} is run: the rest has no effect.`;

/** The diagnostic for a pipe, a redirection or another command after the request. */
function textAfterCommand(
  text: string,
  span: Span,
  words: readonly ShellWord[],
  own: readonly ShellWord[],
): Diagnostic {
  // Removing the rest would remove a part of the request.
  if (own.some((word) => word.span.start > span.start)) {
    return diagnostic('no-effect', 'A redirection has no effect in a query.', span);
  }

  const shown = text.slice(span.start, span.start + 1);

  // A pipe or a file does not change the request, so the query can still run.
  const code = takesOutput(text, span.start) ? 'no-effect' : 'query';
  const message =
    code === 'query'
      ? `This text does not run, since a query is one command: remove everything from ${shown} on.`
      : restHasNoEffect(shown);
  const end = words.at(-1)?.span.end ?? span.end;
  const rest = { start: operatorStart(text, span.start), end };
  return diagnostic(code, message, span, [spanFix('Remove', rest, '')]);
}

/** Quotes the words around the operator, between two flags. */
function quotingFix(text: string, { start }: Span, words: readonly ShellWord[]): CodeAction[] {
  const isFlag = (word: ShellWord | undefined): boolean =>
    word?.text.text.startsWith('-') !== false;
  const at = words.findIndex((word) => start < word.span.end);
  let first = at;
  while (!isFlag(words[first - 1])) first--;
  let last = at;
  while (!isFlag(words[last + 1])) last++;
  const span = { start: words[first]?.span.start ?? 0, end: words[last]?.span.end ?? 0 };
  const raw = text.slice(span.start, span.end);
  const put = encodeText(raw, 'shell');

  // The words are a value only if a flag comes before them.
  if (first < 1 || put === undefined || /^-|['"\\$`|&;]/.test(raw)) return [];
  return [spanFix('Add quotes', span, put)];
}

/** Drops filters that a shell would expand or cut off, because their real text is unknown. Such a query has an error. */
export function withoutUncertain(options: QueryOptions, { problems }: ParsedCommand): QueryOptions {
  const known = new Map(options);
  for (const { name } of FILTERS) {
    const end = documentSpan(options.get(name)?.text ?? NO_TEXT).end;
    const isUnsure = problems.some(
      ({ kind, span }) => kind === 'expansion' || (kind === 'operator' && span.start < end),
    );
    if (isUnsure) known.delete(name);
  }

  return known;
}

const NO_TEXT = verbatimText('', 0);

/** kubectl adds up the values of these flags. */
const LIST_FLAGS: ReadonlySet<string> = new Set(['label-columns', 'as-group', 'as-user-extra']);

/** The last use of each flag counts, as pflag has it. */
export class FlagUses {
  readonly diagnostics: Diagnostic[] = [];
  private readonly last = new Map<string, FlagUse>();

  constructor(
    readonly all: readonly FlagUse[],
    command: string,
  ) {
    for (const use of all) {
      const earlier = this.last.get(use.flag.name);
      const mayRepeat = use.flag.value === 'switch' || LIST_FLAGS.has(use.flag.name);
      if (earlier !== undefined && !mayRepeat) {
        const message = `Duplicate flag: ${command} uses the last ${flagNames(use.flag)}.`;
        this.diagnostics.push(diagnostic('no-effect', message, earlier.name));
      }

      this.last.set(use.flag.name, use);
    }
  }

  get(name: string): FlagUse | undefined {
    return this.last.get(name);
  }

  stated(name: string): OptionValue | undefined {
    const use = this.last.get(name);
    if (use?.value === undefined) return undefined;
    return { text: use.value, anchor: use.name };
  }

  /** kubectl takes an empty `--context` for none. */
  cluster(): NamedCluster | undefined {
    const context = this.last.get('context')?.value?.text;
    const kubeconfig = this.last.get('kubeconfig')?.value?.text;
    return context ? { context, ...(kubeconfig && { kubeconfig }) } : undefined;
  }

  isOn(name: string): boolean {
    const use = this.last.get(name);
    if (use === undefined) return false;
    if (use.value === undefined) return true;

    const parsed = goParseBool(use.value.text);
    return 'value' in parsed && parsed.value;
  }

  /** Diagnostics for refused flags and those without effect, unless they are set to false. */
  effectDiagnostics(): Diagnostic[] {
    return [...this.last.values()].flatMap((use) => {
      if (use.flag.value === 'switch' && !this.isOn(use.flag.name)) return [];

      const { effect, name, why } = use.flag;
      if (effect === 'refused') return [diagnostic('query', why, use.name)];

      const fact = `--${name} has no effect in a query.`;
      if (effect === 'callerOnly') {
        return [withReason('callerOnly', diagnostic('no-effect', fact, use.name))];
      }

      if (effect !== 'noEffect') return [];

      if (why === RUNS_FIRST_LIST) {
        return [withReason('watchFlag', diagnostic('no-effect', why, use.name))];
      }

      const reason = why === OUTPUT_HAS_NO_EFFECT ? 'outputFlag' : 'ignoredFlag';
      return [withReason(reason, diagnostic('idle-flag', `${fact} ${why}`, use.name))];
    });
  }
}

const VALUE_TOKEN_TYPES: Readonly<Partial<Record<ShellFlag['value'], SemanticTokenType>>> = {
  int: 'number',
  whole: 'number',
  version: 'number',
  namespace: 'string',
  match: 'keyword',
  stream: 'keyword',
  text: 'string',
};

/** The semantic tokens of a command, apart from selectors and continue tokens, which get theirs when checked. */
export function commandTokens(command: ParsedCommand): SemanticToken[] {
  const { keywords, shell } = command;
  const uses = command.uses.all;
  return [
    ...keywords.map(({ span }): SemanticToken => ({ span, type: 'keyword' })),
    ...uses.map(({ name }): SemanticToken => ({ span: name, type: 'parameter' })),
    ...uses.flatMap(({ flag, value }): SemanticToken[] => {
      const type = VALUE_TOKEN_TYPES[flag.value];
      return type === undefined || value === undefined ? [] : [{ span: documentSpan(value), type }];
    }),
    ...(shell.comment === undefined ? [] : [{ span: shell.comment, type: 'comment' } as const]),
  ];
}

/** What may be completed at an offset of the command. */
export function wordInCommand(command: ParsedCommand, offset: number): WordAtCursor | undefined {
  const { words, comment } = command.shell;
  if (comment !== undefined && offset > comment.start) return undefined;

  const word = words.find(({ span }) => contains(span, offset));
  if (word === undefined) return wordInGap(command, offset);
  if (command.keywords[0] === word) return undefined;

  const at: CursorWord = { text: word.text, encodingOf: (span) => wordEncodingOf(word, span) };
  const isFlag = word.text.text.startsWith('-');
  if (command.keywords.includes(word) && !isFlag) return verbWord(command, at);

  const use = command.uses.all.find(
    ({ valueWord, value }) =>
      valueWord === word && value !== undefined && offset >= documentSpan(value).start,
  );
  if (use?.value !== undefined) return valueWord(use.flag, { ...at, text: use.value });
  if (isFlag) return flagWord(command, at, offset);
  return command.operands[0] === word ? { ...at, kind: 'resource' } : undefined;
}

type CursorWord = Pick<WordAtCursor, 'text' | 'encodingOf'>;

function wordInGap(command: ParsedCommand, offset: number): WordAtCursor | undefined {
  const before = command.shell.words.findLast(({ span }) => span.end < offset);
  if (before === undefined || offset > command.shell.end) return undefined;

  const at: CursorWord = { text: verbatimText('', offset, 'shell'), encodingOf: () => 'shell' };
  const pending = command.flags.find((flag) => flag.value !== 'switch' && isBare(before, flag));
  if (pending !== undefined) return valueWord(pending, at);
  if (command.verbs && command.keywords.length < 2) return verbWord(command, at);
  return command.operands.length > 0 ? flagWord(command, at, offset) : { ...at, kind: 'resource' };
}

function isBare({ text }: ShellWord, { name, short }: ShellFlag): boolean {
  return text.text === `--${name}` || (short !== '' && text.text === `-${short}`);
}

function verbWord({ verbs = [] }: ParsedCommand, at: CursorWord): WordAtCursor {
  return { ...at, kind: 'choice', choices: verbs };
}

function flagWord(
  { flags, uses, shell }: ParsedCommand,
  at: CursorWord,
  offset: number,
): WordAtCursor {
  const alreadyUsed = uses.all.map(({ flag }) => `--${flag.name}`);

  // A value may follow the cursor already, after `=` or as the next word.
  const behind = at.text.text.slice(offsetInText(at.text, offset));
  const next = shell.words.find(({ span }) => span.start > offset)?.text.text;
  const hasValue = behind === '' ? /^[^-|>]/.test(next ?? '') : behind.startsWith('=');
  return { ...at, kind: 'flag', choices: flagChoices(flags, hasValue), alreadyUsed };
}

function valueWord({ value }: ShellFlag, at: CursorWord): WordAtCursor | undefined {
  switch (value) {
    case 'labels':
    case 'fields':
    case 'namespace':
      return { ...at, kind: value };
    case 'token':
      return { ...at, kind: value, encodingOf: (span) => referenceEncoding(at.encodingOf(span)) };
    case 'match':
      return { ...at, kind: 'choice', choices: MATCH_CHOICES };
    case 'stream':
      return { ...at, kind: 'choice', choices: STREAM_CHOICES };
    default:
      return undefined;
  }
}
