/** Accounts for every list that kubectl sends for a script, a Makefile or a Markdown file. Runs nothing. */
import type { ShellWord } from '#common/shell/words';
import { LineIndex } from '#common/sourceText/lines';
import { contains, type Span } from '#common/sourceText/span';
import { isSwitch } from '../query/blocks/scriptLines';
import { parseFlags, type FlagUse, type ParsedFlags } from '../shell/flags';
import { EVENTS_FLAGS, flagsOfVerb, KUBECTL_GET_FLAGS } from '../shell/kubectlFlags';
import { kubectlIndex, placeholderTest } from '../shell/kubectlSelectors';
import { normalizeLineBreaks } from '../yaml/templates';
import { queriesOfGet, type GetQueries } from './getQueries';
import { commandWords, findOtherList, isKnownVerb, type OtherList } from './otherLists';
import { findCommands, textOf, wordAt, type ScriptCommand } from './scriptCommands';
import { findShell, type ScriptKind, type ScriptShell } from './scriptShell';
import { findVariables, SOME_VALUE } from './scriptVariables';
import { findWrappedList, Wrappers } from './scriptWrappers';

/** Why a command may read another cluster or namespace than the first line of its script. */
export type Elsewhere =
  /** Such as `ssh`, `KUBECONFIG=` or `--server`. */
  | { readonly by: 'word'; readonly word: string }
  | { readonly by: 'switch'; readonly line: number }
  | { readonly by: 'context'; readonly name: string };

/** Lines count from 1. */
export interface ScriptPlace {
  readonly line: number;
  /** The command as the file has it, in one line. */
  readonly written: string;
  /** The line of the innermost loop that repeats it. */
  readonly loop?: number | undefined;
  /** That loop goes through a list, and does not wait for a change. */
  readonly isForEach?: boolean;
  readonly elsewhere?: Elsewhere | undefined;
}

export type ScriptGet = ScriptPlace & GetQueries;

interface OtherCommand extends ScriptPlace {
  readonly lastLine: number;
  /** Set for a `kubectl delete` that lists first. */
  readonly list: OtherList | undefined;
}

interface UnpricedList extends OtherList {
  readonly line: number;
}

interface Mention {
  readonly line: number;
  /** Absent if the script does not show it: a function from another file may run the command. */
  readonly whyNot?: string;
  readonly isComment?: true;
}

/** A command that runs kubectl, with the variables that the script sets. */
export interface KubectlCall {
  readonly span: Span;
  readonly flags: ParsedFlags;
  readonly elsewhere: Elsewhere | undefined;
}

export interface ScriptContent {
  /** In the order of their starts, whatever their verb. Without those of functions and arrays that wrap kubectl. */
  readonly calls: readonly KubectlCall[];
  /** Each `kubectl get` and `kubectl events`. */
  readonly gets: readonly ScriptGet[];
  /** The other commands that list, and the calls of functions and arrays that run kubectl. */
  readonly otherLists: readonly UnpricedList[];
  /** The lines that mention `kubectl get`, and do not run it as far as we can see. */
  readonly mentions: readonly Mention[];
  /** The commands that may send a request in another way: `curl` and `kubectl delete`. */
  readonly others: readonly OtherCommand[];
}

export function readScript(file: string, kind: ScriptKind): ScriptContent {
  const text = normalizeLineBreaks(file);
  const shell = findShell(text, kind);
  const standIn = findVariables(shell, kind === 'makefile' ? text : undefined);
  const lines = new LineIndex(text);
  const lineOf = (offset: number): number => lines.positionAt(offset).line;
  const lineIfAny = (offset?: number): number | undefined =>
    offset === undefined ? undefined : lineOf(offset);

  const calls: KubectlCall[] = [];
  const gets: ScriptGet[] = [];
  const others: OtherCommand[] = [];
  const otherLists: UnpricedList[] = [];
  const verbs = new Set<number>();
  const commands = findCommands(shell, standIn);
  const fileSwitch = kind === 'makefile' ? findMakefileSwitch(text, commands) : undefined;
  const wrappers = new Wrappers(commands, shell.text);
  for (const command of commands) {
    if (wrappers.isDefinition(command)) continue;

    const { words, outer, lastSwitch = fileSwitch } = command;
    const call = wrappers.callIn(command);
    if (call !== undefined) {
      const list = findWrappedList(call);
      if (list === undefined) continue;

      otherLists.push({ line: lineOf(call.callee.span.start), ...list });
      for (const word of words) verbs.add(word.span.start);
      continue;
    }

    const { at, isKubectl } = findClient(words);
    const program = words[at];
    if (program === undefined) continue;

    const before = [...outer, ...words.slice(0, at)];
    const own = argumentsOf(words.slice(at + 1), before);
    const [verbText] = isKubectl ? commandWords(own) : [];
    const flags = parseFlags(own, verbText === 'events' ? EVENTS_FLAGS : KUBECTL_GET_FLAGS);
    const span = { start: program.span.start, end: (words.at(-1) ?? program).span.end };
    const loop = loopOf(command, before);
    const switched = lineIfAny(lastSwitch);

    // A letter such as `-f` takes a value only with some verbs.
    const ownFlags = parseFlags(isKubectl ? own : [], flagsOfVerb(verbText ?? ''));
    const elsewhere = findElsewhere(before, ownFlags.uses, switched);
    if (isKubectl) calls.push({ span, flags: ownFlags, elsewhere });

    const place = {
      line: lineOf(span.start),
      written: onOneLine(text.slice(span.start, span.end)),
      loop: lineIfAny(loop),
      isForEach: loop !== undefined && isForEach(text, loop, span.end),
      elsewhere,
    };
    const verb = flags.operands.find((word) => textOf(word) === verbText);
    if (verb !== undefined) verbs.add(verb.span.start);

    if (verbText === 'get' || verbText === 'events') {
      gets.push({ ...place, ...queriesOfGet(flags) });
    } else if (!isKubectl || verbText === 'delete') {
      const list = isKubectl ? findOtherList(own) : undefined;
      others.push({ ...place, lastLine: lineOf(span.end), list });
    } else {
      const list = findOtherList(own) ?? findUnknownCommand(words.slice(0, at), flags, verbText);
      if (list) otherLists.push({ line: place.line, ...list });
    }
  }

  const mentions = findMentions(text, verbs).map((start) => ({
    line: lineOf(start),
    ...whyOnlyMentioned(start, lines, shell),
  }));
  return { calls, gets, otherLists, mentions, others };
}

/** The position of kubectl among a command's words, or else that of curl. -1 if it has neither. */
function findClient(words: readonly ShellWord[]): { at: number; isKubectl: boolean } {
  const kubectl = kubectlIndex(words);
  if (kubectl >= 0) return { at: kubectl, isKubectl: true };
  return { at: words.findIndex((word) => textOf(word) === 'curl'), isKubectl: false };
}

const onOneLine = (command: string): string =>
  command.replace(/\\?\r?\n\s*/g, ' ').replace(/ +/g, ' ');

/**
 * Matches a Makefile's line that sets KUBECONFIG, even for one target or without `export`: a plain
 * assignment reaches the recipes if the environment has the variable.
 */
const MAKE_SETS_KUBECONFIG =
  /^(?:[^\s#][^#=\n]*[ \t:])?(?:export[ \t]+KUBECONFIG\b|KUBECONFIG[ \t]*:*=)/m;

/**
 * Finds where a Makefile changes the cluster or namespace. That may affect any recipe, since make
 * exports a variable to all of them, and runs rules in any order.
 */
function findMakefileSwitch(text: string, commands: readonly ScriptCommand[]): number | undefined {
  const exported = MAKE_SETS_KUBECONFIG.exec(text)?.index;
  return exported ?? commands.find(({ words }) => isSwitch(words))?.words[0]?.span.start;
}

/** What may stand before a program that runs. In `cp kubectl "$dir"`, kubectl is only a file. */
const RUNS_PROGRAM =
  /^(?:if|then|elif|else|do|while|until|!|time|timeout|sudo|env|exec|eval|command|xargs|minikube|microk8s|k3s|\w+=.*|\d+\w?)$/s;

/** Names a kubectl whose verb is a variable or a plugin, since either may list. */
function findUnknownCommand(
  before: readonly ShellWord[],
  { operands }: ParsedFlags,
  verb: string | undefined,
): OtherList | undefined {
  const isRun = before.every((word) => RUNS_PROGRAM.test(textOf(word)));
  if (!isRun || operands.length === 0) return undefined;
  if (verb === undefined) return { whyNot: 'its command is a variable' };

  // `kubectl = …` is an assignment in another language.
  if (isKnownVerb(verb) || !/^\w/.test(verb)) return undefined;
  return { whyNot: 'its command may be a plugin, whose requests we do not know' };
}

const PASSES_WORDS = /(?:^|\/)(?:xargs|parallel)$/;
/** What a text or another tool replaces: `{name}` or `[name]`. */
const PLACEHOLDER = /\{[\w-]*\}|^\[[\w-]+\]$/g;

/** The arguments of kubectl, with a mark for each placeholder, and for the word that `xargs` appends. */
function argumentsOf(words: readonly ShellWord[], before: readonly ShellWord[]): ShellWord[] {
  // `minikube kubectl -- get` drops the hyphens.
  const own = textOf(words[0]) === '--' ? words.slice(1) : words;
  const isPlaceholder = placeholderTest(before);
  const passesWords = before.some((word) => PASSES_WORDS.test(textOf(word)));
  const marked = own.map((word) => {
    const text = textOf(word).replace(PLACEHOLDER, SOME_VALUE);
    const isNamed = passesWords && isPlaceholder(text);
    return wordAt(isNamed ? text.replace(/[^=]*$/, SOME_VALUE) : text, word.span);
  });

  const last = own.at(-1);
  const isRunByShell = before.some((word) => textOf(word) === '-c');
  const appends = passesWords && !isRunByShell && !own.map(textOf).some(isPlaceholder);
  return appends && last ? [...marked, wordAt(SOME_VALUE, last.span)] : marked;
}

/** The offset of what repeats a command. `xargs` and `watch` are loops too. */
function loopOf({ loop }: ScriptCommand, before: readonly ShellWord[]): number | undefined {
  const repeats = (word: ShellWord): boolean =>
    PASSES_WORDS.test(textOf(word)) || textOf(word) === 'watch';
  const start = before.findLast(repeats)?.span.start;
  return start === undefined ? loop : Math.max(start, loop ?? 0);
}

const FOR_EACH = /^(?:(?:do|then|else) +)?(?:for +\w+ +in |while +(?:IFS=\S* +)?read )/;
const WAITS = /\b(?:sleep|break|return)\b/;
/** A longer loop is read only up to here. */
const MAX_LOOP_LENGTH = 10_000;

/** Whether the loop at an offset goes through a list. `for i in $(seq 9)` with a `sleep` only counts its tries. */
function isForEach(text: string, loop: number, commandEnd: number): boolean {
  const rest = text.slice(loop, loop + MAX_LOOP_LENGTH);
  const end = rest.indexOf('done', commandEnd - loop);
  return end >= 0 && FOR_EACH.test(rest) && !WAITS.test(rest.slice(0, end));
}

const OTHER_MACHINE = /^KUBECONFIG=|(?<=^|\/)(?:ssh|docker|podman|multipass|vcluster)$/;
const CLUSTER_FLAGS: ReadonlySet<string> = new Set(['kubeconfig', 'server', 'cluster']);

function findElsewhere(
  before: readonly ShellWord[],
  uses: readonly FlagUse[],
  switchLine: number | undefined,
): Elsewhere | undefined {
  const [word] = [
    ...before.flatMap((each) => OTHER_MACHINE.exec(textOf(each)) ?? []),
    ...uses.flatMap(({ flag }) => (CLUSTER_FLAGS.has(flag.name) ? `--${flag.name}` : [])),
  ];
  if (word !== undefined) return { by: 'word', word };
  if (switchLine !== undefined) return { by: 'switch', line: switchLine };

  const name = uses.findLast(({ flag }) => flag.name === 'context')?.value?.text;
  return name ? { by: 'context', name } : undefined;
}

/** kubectl by any of its usual names, up to a verb of the same command that lists. */
const MENTION =
  /(?:kubectl|KUBECTL|(?<![\w-])(?:oc|k|kc|kctl)(?= )|\$[({]?(?:[kK]|OC|oc))(?:(?!kubectl)[^|;&\n]|(?<=\\\r?)\n){0,300}?\s(get(?![\w-])|describe(?= )|(?:delete|logs|wait)(?= .{0,200} (?:-l|--all) )|(?<=(?:kubectl|\boc|\bk) )events\b)/g;

/** Where each mention begins, unless its verb is at one of the offsets in `verbs`. */
function findMentions(text: string, verbs: ReadonlySet<number>): number[] {
  return [...text.matchAll(MENTION)]
    .filter(({ 0: found, 1: verb = '', index }) => !verbs.has(index + found.length - verb.length))
    .map(({ index }) => index);
}

function whyOnlyMentioned(
  offset: number,
  lines: LineIndex,
  { parts }: ScriptShell,
): Omit<Mention, 'line'> {
  if (!parts.some((part) => contains(part, offset))) {
    return { whyNot: 'it is not in a block of shell' };
  }

  const { text, start } = lines.lineAround(offset);
  const isComment = /(?:^|[\s@])#/.test(text.slice(0, offset - start));
  return isComment ? { whyNot: 'it is in a comment', isComment } : {};
}
