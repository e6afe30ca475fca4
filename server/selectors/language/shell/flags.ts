/** Describes the flags of a command, and parses them as pflag does. */
import { goQuote } from '#common/go/goText';
import { nearest } from '#common/input/nearest';
import { cellText } from '#common/text/escape';
import type { Span } from '#engine/kube/selectors/index';
import { diagnostic, type Diagnostic, changeFixes } from '../diagnostics';
import { goParseBool, goParseIntLiteral } from '#engine/kube/goNumbers';
import type { CompletionChoice } from '../model';
import { encodeText } from '#common/sourceText/encodeText';
import { type MappedText, documentSpan } from '#common/sourceText/mappedText';
import { wordPart, wordEncodingOf, type ShellWord } from '#common/shell/words';

/**
 * What a flag's value is. A `switch` has none, or a truth behind `=`; `optional` has none, or any
 * text there. An `int` is read by pflag itself.
 */
export type FlagValue =
  | 'switch'
  | 'optional'
  | 'labels'
  | 'fields'
  | 'namespace'
  | 'int'
  | 'whole'
  | 'version'
  | 'match'
  | 'token'
  | 'stream'
  | 'url'
  | 'text';

export interface ShellFlag {
  readonly name: string;
  /** One letter, or empty. */
  readonly short: string;
  readonly value: FlagValue;
  /** One short line for completion, which offers only `request` flags. */
  readonly about: string;
  /**
   * `request` flags are part of the request. `ignored` ones are accepted silently. `noEffect` and
   * `refused` ones get a diagnostic with `why`. A `callerOnly` flag gets a warning and must never
   * work, since the query may be a stranger's.
   */
  readonly effect: 'request' | 'ignored' | 'noEffect' | 'callerOnly' | 'refused';
  /** The message for `noEffect` and `refused`. */
  readonly why: string;
}

/** `-n, --namespace` as pflag names a flag in errors. */
export function flagNames({ name, short }: ShellFlag): string {
  return short === '' ? `--${name}` : `-${short}, --${name}`;
}

export type FlagNames = `--${string}` | `-${string} --${string}`;

export function requestFlag(names: FlagNames, value: FlagValue, about: string): ShellFlag {
  const [first = '', second] = names.split(' ');
  const long = second ?? first;
  const short = second === undefined ? '' : first.slice(1);
  return { name: long.slice(2), short, value, about, effect: 'request', why: '' };
}

export function otherFlag(
  names: FlagNames,
  value: FlagValue,
  effect: ShellFlag['effect'],
  why: string,
): ShellFlag {
  return { ...requestFlag(names, value, ''), effect, why };
}

export const OUTPUT_HAS_NO_EFFECT = 'The command or view that runs it chooses the output.';

/** Flags to offer: those that are part of a request. */
export function flagChoices(flags: readonly ShellFlag[], hasValue: boolean): CompletionChoice[] {
  return flags
    .filter(({ effect }) => effect === 'request')
    .flatMap(({ name, short, about, value }) => [
      { text: `--${name}`, detail: about, suffix: hasValue || value === 'switch' ? '' : '=' },
      ...(short === '' ? [] : [{ text: `-${short}`, detail: about }]),
    ]);
}

// Parses flags and arguments as pflag does.

export interface FlagUse {
  readonly flag: ShellFlag;
  readonly name: Span;
  /** The word that holds the value; undefined where there is none. */
  readonly valueWord: ShellWord | undefined;
  readonly value: MappedText | undefined;
}

export interface ParsedFlags {
  readonly uses: readonly FlagUse[];
  readonly operands: readonly ShellWord[];
  readonly diagnostics: readonly Diagnostic[];
}

/** Splits words into flags and operands. An unknown flag counts as a switch, so that the rest is still understood. */
export function parseFlags(words: readonly ShellWord[], flags: readonly ShellFlag[]): ParsedFlags {
  const reader = new FlagReader(words, flags);
  reader.read();
  return reader;
}

class FlagReader implements ParsedFlags {
  readonly uses: FlagUse[] = [];
  readonly operands: ShellWord[] = [];
  /** Lazy, because finding similar names is slow. */
  private readonly diagnosticsLater: (() => Diagnostic)[] = [];
  private at = 0;

  constructor(
    private readonly words: readonly ShellWord[],
    private readonly flags: readonly ShellFlag[],
  ) {}

  get diagnostics(): readonly Diagnostic[] {
    return this.diagnosticsLater.map((tell) => tell());
  }

  read(): void {
    for (let word = this.take(); word !== undefined; word = this.take()) {
      const { text } = word.text;
      if (!text.startsWith('-') || text === '-') this.operands.push(word);
      else if (text === '--') this.takeRest();
      else if (text.startsWith('--')) this.readLong(word, text);
      else this.readShorts(word, text);
    }
  }

  private take(): ShellWord | undefined {
    const word = this.words[this.at];
    this.at++;
    return word;
  }

  private takeRest(): void {
    for (const word of this.words.slice(this.at)) this.operands.push(word);
    this.at = this.words.length;
  }

  private readLong(word: ShellWord, text: string): void {
    if (text.startsWith('---') || text.startsWith('--=')) {
      this.fail(`bad flag syntax: ${cellText(text)}`, word.span);
      return;
    }

    const equals = text.indexOf('=');
    const nameEnd = equals < 0 ? text.length : equals;
    const label = text.slice(0, nameEnd);
    const name = word.text.toDocument({ start: 0, end: nameEnd });
    const flag = this.flags.find((each) => `--${each.name}` === label);
    if (flag === undefined) this.diagnosticsLater.push(() => this.unknown(word, label, name));
    else if (equals >= 0) this.use(flag, name, word, wordPart(word, equals + 1));
    else this.useNextWord(flag, name, `flag needs an argument: ${label}`);
  }

  private readShorts(word: ShellWord, text: string): void {
    for (let i = 1; i < text.length; i++) {
      const letter = text.charAt(i);
      const name = word.text.toDocument({ start: i === 1 ? 0 : i, end: i + 1 });
      const flag = this.flags.find(({ short }) => short === letter);
      if (flag === undefined) {
        this.fail(
          `unknown shorthand flag: ${quotedLetter(letter)} in -${cellText(text.slice(i))}`,
          name,
        );
        return;
      }

      const rest = text.slice(i + 1);
      if (rest.length > 1 && rest.startsWith('=')) {
        this.use(flag, name, word, wordPart(word, i + 2));
        return;
      }

      if (flag.value !== 'switch') {
        if (rest !== '') this.use(flag, name, word, wordPart(word, i + 1));
        else this.useNextWord(flag, name, needsArgument(letter, text.slice(i)));
        return;
      }

      this.use(flag, name, undefined, undefined);
    }
  }

  /** The next word is the value, whatever it looks like. */
  private useNextWord(flag: ShellFlag, name: Span, missing: string): void {
    if (flag.value === 'switch' || flag.value === 'optional') {
      this.use(flag, name, undefined, undefined);
      return;
    }

    const word = this.take();
    if (word === undefined) this.fail(missing, name);
    this.use(flag, name, word, word && wordPart(word, 0));
  }

  private use(
    flag: ShellFlag,
    name: Span,
    valueWord: ShellWord | undefined,
    value: MappedText | undefined,
  ): void {
    this.uses.push({ flag, name, valueWord, value });
    if (value === undefined) return;

    const problem = problemOf(flag, value.text);
    if (problem === undefined) return;

    // Upstream: pflag's `InvalidValueError`.
    const message = `invalid argument ${goQuote(value.text)} for ${goQuote(flagNames(flag))} flag: ${problem}`;
    this.fail(message, value.text === '' ? name : documentSpan(value));
  }

  private fail(message: string, span: Span): void {
    this.diagnosticsLater.push(() => diagnostic('query', message, span));
  }

  private unknown(word: ShellWord, label: string, name: Span): Diagnostic {
    const names = similarFlags(label, this.flags);
    const hint = names[0] === undefined ? '' : `; did you mean ${names[0]}?`;
    const writing = wordEncodingOf(word, name);
    const fixes = changeFixes(names, (meant) => {
      const text = writing && encodeText(meant, writing);
      return text === undefined ? undefined : [{ span: name, text }];
    });
    return diagnostic('query', `unknown flag: ${cellText(label)}${hint}`, name, fixes);
  }
}

function problemOf({ value: type }: ShellFlag, text: string): string | undefined {
  if (type !== 'switch' && type !== 'int') return undefined;

  const parsed = type === 'switch' ? goParseBool(text) : goParseIntLiteral(text);
  return 'problem' in parsed ? parsed.problem : undefined;
}

/** Names that other tools use for kubectl's flags. */
const OTHER_NAMES: ReadonlyMap<string, string> = new Map([
  ['label-selector', 'selector'],
  ['labels', 'selector'],
  ['label', 'selector'],
  ['selectors', 'selector'],
  ['fields', 'field-selector'],
  ['field', 'field-selector'],
  ['match', 'resource-version-match'],
]);

/** The flags to suggest for an unknown one: an alias, else similar spellings, else flags that end with the word. */
function similarFlags(label: string, flags: readonly ShellFlag[]): string[] {
  const known = flags.map(({ name }) => `--${name}`);
  const meant = canonicalFlag(label);
  if (known.includes(meant)) return [meant];

  const spelled = nearest(label, known);
  if (spelled.length > 0 || label.length < 5) return spelled;
  return known.filter((name) => name.endsWith(label.slice(1)));
}

/** Converts `--fieldSelector` and `--field_selector` to kubectl's spelling. */
function canonicalFlag(label: string): string {
  const words = label
    .slice(2)
    .replace(/_/g, '-')
    .replace(/(?<=[a-z])[A-Z]/g, (letter) => `-${letter}`)
    .toLowerCase();
  return `--${OTHER_NAMES.get(words) ?? words}`;
}

/** Upstream's `%q` of one character. */
function quotedLetter(letter: string): string {
  return `'${goQuote(letter).slice(1, -1)}'`;
}

function needsArgument(letter: string, rest: string): string {
  return `flag needs an argument: ${quotedLetter(letter)} in -${rest}`;
}
