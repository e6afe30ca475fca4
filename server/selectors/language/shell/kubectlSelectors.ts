/** Finds the selectors in a `kubectl` or `oc` command. */
import { qualifiedName } from '#common/cluster/groupResource';
import { findResource } from '#engine/kube/resources/resources';
import { type Span, labelKeyErrors } from '#engine/kube/selectors/index';
import type { Edit } from '#common/sourceText/span';
import type { SelectorInfo, SelectorTarget } from '../model';
import { type MappedText, trimText, documentSpan } from '#common/sourceText/mappedText';
import { type FlagValue, parseFlags, type FlagUse } from './flags';
import { flagsOfVerb } from './kubectlFlags';
import type { ShellWord } from '#common/shell/words';

export interface CommandSelector extends Pick<SelectorInfo, 'countsOnly'> {
  readonly kind: 'label' | 'field';
  /** The selector's text as kubectl trims it, in places of what the words are in. */
  readonly text: MappedText;
  readonly anchor: Span;
  readonly target: SelectorTarget;
  /** No shell or placeholder can change any part of the selector. */
  readonly isCertain: boolean;
  /** The flag is repeated later, and kubectl uses the last one. */
  readonly isOverridden: boolean;
  /** The resource as it is written; undefined if unknown. */
  readonly word: string | undefined;
}

const PROGRAM = /(?:^|[\\/])(?:kubectl|oc)(?:\.exe)?$/;

/** Commands for which what follows is a text and no command. */
const PRINTS = /(?:^|\/)(?:echo|printf|:|alias)$/;

/** A capitalized word: it starts a sentence, but hardly ever a command. */
const SENTENCE = /^[A-Z][a-z]*[,:]?$/;

/** Whether the words before kubectl show that it is mentioned, not run. */
function isMentionOnly(before: readonly ShellWord[]): boolean {
  const [first] = before;
  return (
    before.some(({ text }) => PRINTS.test(text.text)) ||
    (first !== undefined && SENTENCE.test(first.text.text))
  );
}

/** Trailing punctuation suggests prose that only mentions kubectl. */
const PUNCTUATION = /[.,:;!…]$/;

/** Programs that give what follows to another shell, which takes quotes away. */
const HAS_SHELL = /(?:^|\/)(?:eval|parallel|ssh|su|watch)$/;

/** Returns a test of whether the commands in `before` may change a selector's text before kubectl gets it. */
function mayChangeLater(before: readonly ShellWord[]): (text: string) => boolean {
  const hasShell = before.some(({ text }) => HAS_SHELL.test(text.text));
  return (text) =>
    (before.length > 0 && PUNCTUATION.test(text)) || (hasShell && /['"\\]/.test(text));
}

/** The first word that is known not to be a flag. */
function verbOf(words: readonly ShellWord[]): string {
  return parseFlags(words, flagsOfVerb('')).operands.find(isKnown)?.text.text ?? '';
}

const isKnown = ({ isCertain }: ShellWord): boolean => isCertain;

/** A variable may stand for the program's folder, as in `"$dir"/bin/kubectl`, but not for a part of its name. */
function isKubectl({ text, span, isCertain }: ShellWord): boolean {
  const found = PROGRAM.exec(text.text);
  if (found === null || isCertain) return found !== null;

  // An assignment runs nothing.
  if (!found[0].startsWith('/') || /^[\w-]+=/.test(text.text)) return false;

  const name = text.toDocument({ start: found.index, end: text.text.length });
  return span.end - name.start <= `${found[0]}"`.length;
}

/** The word that runs kubectl; -1 if it is absent or only mentioned. */
export function kubectlIndex(words: readonly ShellWord[]): number {
  // In `docker run $REGISTRY/kubectl kubectl get`, the word with a variable is no program.
  const certain = words.findIndex((word) => word.isCertain && isKubectl(word));
  const at = certain < 0 ? words.findIndex(isKubectl) : certain;
  return at < 0 || isMentionOnly(words.slice(0, at)) ? -1 : at;
}

/** The script of `sh -c SCRIPT`, unless a variable or a placeholder may change it. */
export function innerScript(words: readonly ShellWord[]): MappedText | undefined {
  const at = words.findIndex(({ text }) => /(?:^|\/)(?:ba|da|z)?sh$/.test(text.text));
  const [flags, script] = words.slice(at + 1);
  if (at < 0 || !script?.isCertain || !/^-[eluvx]*c[eluvx]*$/.test(flags?.text.text ?? '')) return;

  const before = words.slice(0, at);
  const { text } = script.text;
  const mayChange = placeholderTest(before)(text) || mayChangeLater(before)(text);
  return mayChange || isMentionOnly(before) ? undefined : script.text;
}

/** The selectors of the first kubectl command. Empty if kubectl is only mentioned. */
export function commandSelectors(words: readonly ShellWord[]): CommandSelector[] {
  const at = kubectlIndex(words);
  if (at < 0) return [];

  const before = words.slice(0, at);
  const isPlaceholder = placeholderTest(before);
  const mayChange = mayChangeLater(before);
  const own = words
    .slice(at + 1)
    .map((word) => (isPlaceholder(word.text.text) ? { ...word, isCertain: false } : word));
  const verb = verbOf(own);
  const { uses, operands: all } = parseFlags(own, flagsOfVerb(verb));

  // Drop the verb, and any variables before it.
  const operands = all.slice(all.findIndex(isKnown) + 1);
  if (!hasSelectorFlag(verb, operands[0]?.text.text ?? '')) return [];

  const from = fromOf(verb, operands, uses);
  const hasBothKinds = ['labels', 'fields'].every((it) =>
    uses.some(({ flag }) => flag.value === it),
  );
  return uses.flatMap(({ flag, name, value, valueWord }, i) => {
    const kind = KINDS[flag.value];
    if (kind === undefined || value === undefined || valueWord === undefined) return [];

    const resource = flag.name === 'pod-selector' ? 'pods' : from.resource;
    const text = trimText(value);
    const isCertain = valueWord.isCertain && !mayChange(text.text);
    const isOverridden = uses.slice(i + 1).some((later) => later.flag.name === flag.name);
    const target = { namespace: from.namespace, resource };
    const found = { kind, text, isCertain, isOverridden, anchor: name, target, word: from.word };
    return hasBothKinds ? { ...found, countsOnly: `${kind}s` as const } : found;
  });
}

const KINDS: Readonly<Partial<Record<FlagValue, CommandSelector['kind']>>> = {
  labels: 'label',
  fields: 'field',
};

/** Verbs that always act on one resource. */
const RESOURCES: ReadonlyMap<string, string> = new Map([
  ['logs', 'pods'],
  ['drain', 'nodes'],
  ['cordon', 'nodes'],
  ['uncordon', 'nodes'],
]);

const WITH_SUBCOMMAND: ReadonlySet<string> = new Set(['rollout', 'set']);

function fromOf(
  verb: string,
  operands: readonly ShellWord[],
  uses: readonly FlagUse[],
): SelectorTarget & { readonly word: string | undefined } {
  const named = operands[WITH_SUBCOMMAND.has(verb) ? 1 : 0];
  const resource = RESOURCES.get(verb) ?? (named?.isCertain === true ? named.text.text : undefined);
  const isAll = uses.some(({ flag }) => flag.name === 'all-namespaces');
  const namespace = uses.findLast(({ flag }) => flag.value === 'namespace');
  const isKnown = !isAll && namespace?.valueWord?.isCertain === true;
  return {
    resource: resource === undefined ? undefined : resourceName(resource),
    namespace: isKnown ? namespace.value?.text : undefined,
    word: resource,
  };
}

/** kubectl's name for the resource, whatever short form was written; undefined for several. */
function resourceName(written: string): string | undefined {
  const found = findResource(written.replace(/\/.*$/, ''));
  return found && qualifiedName(found.resource);
}

// Which of kubectl's and oc's commands take a label selector behind `-l` or `--selector`. Others have
// labels to give, a flag of their own, or no such flag there, and plugins have what they like.
//
// Upstream (Kubernetes 1.37): `AddLabelSelectorFlagVar` and flags of that name in `kubectl/pkg/cmd`;
// those of oc in `openshift/oc/pkg/cli`.
//

const SELECTING_VERBS: ReadonlySet<string> = new Set([
  ...['annotate', 'apply', 'cordon', 'delete', 'describe', 'diff', 'drain', 'expose', 'get'],
  ...['idle', 'label', 'logs', 'rollout', 'scale', 'taint', 'top', 'uncordon', 'wait'],
]);

const SELECTING_SUBCOMMANDS: ReadonlyMap<string, readonly string[]> = new Map([
  // The subcommands of `create` make one object by name, and take no selector.
  ['create', ['']],
  [
    'set',
    [
      ...['env', 'image', 'resources', 'subject', 'volume', 'volumes', 'probe', 'triggers'],
      ...['build-hook', 'build-secret', 'deployment-hook', 'image-lookup'],
    ],
  ],
  ['adm', ['cordon', 'drain', 'node-logs', 'pod-network', 'taint', 'top', 'uncordon']],
]);

/** Whether this kubectl command takes a selector. `operand` is the word after the verb, or empty. */
export function hasSelectorFlag(verb: string, operand: string): boolean {
  return SELECTING_VERBS.has(verb) || SELECTING_SUBCOMMANDS.get(verb)?.includes(operand) === true;
}

// Placeholders of `xargs`, `parallel`, `printf` and others.

/** Braces of `xargs`, `parallel`, `find` and formats, and the verbs of `printf`; no label has either. */
const USUAL = /\{[\w.:/#%+-]*\}|%(?:\d+\$)?[-#0 +]*\d*[sdvqi]|%\(\w+\)s/;

const TAKES_A_NAME = /(?:^|\/)(?:xargs|parallel)$/;

/** Returns a test for the placeholders that the words before the command define. */
export function placeholderTest(before: readonly ShellWord[]): (text: string) => boolean {
  const taker = before.findIndex(({ text }) => TAKES_A_NAME.test(text.text));
  const options = taker < 0 ? [] : before.slice(taker + 1);
  const named = options.flatMap((word, i) => namedBy(word, options[i + 1]));
  return (text) => USUAL.test(text) || named.some((name) => text.includes(name));
}

/** The placeholder that an option defines, as in `-I %`, `-I%` or `--replace=%`. */
function namedBy({ text }: ShellWord, next: ShellWord | undefined): string[] {
  const name = /^(?:-[A-Za-z\d]*[Ii]|--replace=?)(.*)$/.exec(text.text)?.[1];
  const named = name === '' ? next?.text.text : name;
  return named === undefined || named === '' ? [] : [named];
}

// Selectors that a shell splits because they are not quoted.

/** Places are those of the shell's text. */
export interface UnquotedSelector {
  /** The character that the shell interprets. */
  readonly span: Span;
  /** The shell refuses it; else it makes another command of it. */
  readonly isRefused: boolean;
  /** Quotes around what was meant; undefined if unknown how far it goes. */
  readonly quotes: Edit | undefined;
}

/** Only generated selectors are longer than this. */
const MAX_SELECTOR_LENGTH = 1000;

/** Finds a selector that the shell cuts for lack of quotes, such as `a in (b)`. `value` is the part that is left. */
export function findUnquotedSelector(
  shell: string,
  value: MappedText,
): UnquotedSelector | undefined {
  if (value.encoding !== 'shell') return undefined;

  const { start, end } = documentSpan(value);
  const behind = shell.slice(end, end + MAX_SELECTOR_LENGTH);
  const list = /^[ \t]+(?:not)?in[ \t]*(?=\()/.exec(behind);
  const bound =
    labelKeyErrors(value.text).length === 0 ? /^(?=[<>]\d+(?:\s|$))/.exec(behind) : null;
  const before = list ?? bound;
  if (before === null) return undefined;

  const at = end + before[0].length;
  const pattern = list === null ? /^[<>]\d+/ : /^\([\w., \t/-]*\)(?:,[^\s'"\\$`();&|<>]+)?/;
  const rest = pattern.exec(shell.slice(at, at + MAX_SELECTOR_LENGTH))?.[0];
  const whole = rest === undefined ? undefined : { start, end: at + rest.length };
  const quotes = whole && { span: whole, text: `'${shell.slice(whole.start, whole.end)}'` };
  return { span: { start: at, end: at + 1 }, isRefused: list !== null, quotes };
}
