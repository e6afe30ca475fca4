/** Accounts for every `kubectl get` of a script, a Makefile or a Markdown file. Runs nothing. */
import type { ShellWord } from '#common/shell/words';
import { LineIndex } from '#common/sourceText/lines';
import { contains } from '#common/sourceText/span';
import { parseFlags, type FlagUse } from '../shell/flags';
import { KUBECTL_GET_FLAGS } from '../shell/kubectlFlags';
import { kubectlIndex, placeholderTest } from '../shell/kubectlSelectors';
import { normalizeLineBreaks } from '../yaml/templates';
import { queriesOfGet, type GetQueries } from './getQueries';
import { findCommands, textOf, wordAt, type ScriptCommand } from './scriptCommands';
import { findShell, type ScriptKind, type ScriptShell } from './scriptShell';
import { findVariables, hasUnknown, SOME_VALUE } from './scriptVariables';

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
  readonly elsewhere?: Elsewhere | undefined;
}

export type ScriptGet = ScriptPlace & GetQueries;

interface OtherCommand extends ScriptPlace {
  readonly lastLine: number;
}

export interface ScriptContent {
  readonly gets: readonly ScriptGet[];
  /** The lines that mention `kubectl get`, and do not run it as far as we can see. */
  readonly mentions: readonly { readonly line: number; readonly whyNot: string }[];
  /** The commands that may send a request in another way: `curl` and `kubectl delete`. */
  readonly others: readonly OtherCommand[];
}

export function readScript(file: string, kind: ScriptKind): ScriptContent {
  const text = normalizeLineBreaks(file);
  const shell = findShell(text, kind);
  const standIn = findVariables(shell, kind === 'makefile' ? text : undefined);
  const lines = new LineIndex(text);
  const lineOf = (offset: number): number => lines.positionAt(offset).line;

  // make exports a variable to all recipes, wherever it is set.
  const exported = kind === 'makefile' ? text.search(/^export +KUBECONFIG\b/m) : -1;

  const gets: ScriptGet[] = [];
  const others: OtherCommand[] = [];
  const verbs = new Set<number>();
  for (const command of findCommands(shell, standIn)) {
    const { words, outer, lastSwitch = exported < 0 ? undefined : exported } = command;
    const curl = words.findIndex((word) => textOf(word) === 'curl');
    const kubectl = kubectlIndex(words);
    const at = kubectl < 0 ? curl : kubectl;
    const program = words[at];
    if (program === undefined) continue;

    const before = [...outer, ...words.slice(0, at)];
    const flags = parseFlags(argumentsOf(words.slice(at + 1), before), KUBECTL_GET_FLAGS);
    const verb = flags.operands.find((word) => !hasUnknown(textOf(word)));
    const span = { start: program.span.start, end: words.at(-1)?.span.end ?? 0 };
    const loop = loopOf(command, before);
    const switched = lastSwitch === undefined ? undefined : lineOf(lastSwitch);
    const place = {
      line: lineOf(span.start),
      written: text
        .slice(span.start, span.end)
        .replace(/\\?\r?\n\s*/g, ' ')
        .replace(/ +/g, ' '),
      loop: loop === undefined ? undefined : lineOf(loop),
      elsewhere: findElsewhere(before, kubectl < 0 ? [] : flags.uses, switched),
    };
    if (kubectl < 0 || textOf(verb) === 'delete') {
      others.push({ ...place, lastLine: lineOf(span.end) });
    } else if (verb !== undefined && textOf(verb) === 'get') {
      gets.push({ ...place, ...queriesOfGet(flags) });
      verbs.add(verb.span.start);
    }
  }

  const mentions = findMentions(text, verbs).map((start) => ({
    line: lineOf(start),
    whyNot: whyOnlyMentioned(start, lines, shell),
  }));
  return { gets, mentions, others };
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

/** kubectl by any of its usual names, up to a `get` of the same command. */
const MENTION =
  /(?:kubectl|KUBECTL|(?<![\w-])(?:oc|k)(?= )|\$[({]?(?:[kK]|OC|oc))(?:(?!kubectl)[^|;&\n]|(?<=\\\r?)\n){0,300}?\sget(?![\w-])/g;

/** Where each mention begins, unless its `get` is at one of the offsets in `verbs`. */
function findMentions(text: string, verbs: ReadonlySet<number>): number[] {
  return [...text.matchAll(MENTION)]
    .filter(({ 0: found, index }) => !verbs.has(index + found.length - 'get'.length))
    .map(({ index }) => index);
}

function whyOnlyMentioned(offset: number, lines: LineIndex, { parts }: ScriptShell): string {
  if (!parts.some((part) => contains(part, offset))) return 'it is not in a block of shell';

  const { text, start } = lines.lineAround(offset);
  const isComment = /(?:^|[\s@])#/.test(text.slice(0, offset - start));
  return isComment ? 'it is in a comment' : 'it is only text, or another program runs it';
}
