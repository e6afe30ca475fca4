/** Finds and checks selectors written as text anywhere in YAML, also in shell commands. */
import { isMap, isScalar, isSeq, type Scalar, type YAMLMap } from 'yaml';
import type { Span } from '#engine/kube/selectors/index';
import type { EmptyMeaning, SelectorInfo, SelectorTarget } from '../../model';
import { checkSelectorText } from '../../selectors/checkSelector';
import type { KnownSelectableFields } from '../../selectors/selectableFields';
import {
  commandSelectors,
  type CommandSelector,
  findUnquotedSelector,
  innerScript,
  kubectlIndex,
  type UnquotedSelector,
} from '../../shell/kubectlSelectors';
import { pastedTextDiagnostics } from '../../shell/pastedText';
import { parseScript } from '../../shell/script';
import { literalWord, type ShellWord } from '#common/shell/words';
import { type MappedText, documentSpan } from '#common/sourceText/mappedText';
import { findUnknownTag, type UnknownTag } from '../../yaml/unknownTag';
import { contains } from '#common/sourceText/span';
import { scalarValue, nodeSpan, type YamlTree } from '../../yaml/yamlTree';
import type { DiagnosticCollector } from '../diagnosticCollector';
import { SCRIPT_TOO_DEEP, SCRIPT_TOO_LONG, SELECTOR_TOO_LONG } from '../limits';
import { apiGroup } from '../fields/selectorFields';
import { targetOfKind } from '../fields/selectorInfo';

export interface TextSelector extends TextSelectorPlace {
  readonly text: MappedText;
  /** For a selector in a command: the command, and the selector mapped into it. */
  readonly command?: { readonly shell: MappedText; readonly text: MappedText };
  /** The shell takes it apart, so that this is not what is meant. */
  readonly unquoted?: UnquotedSelector;
  /** The flag is repeated later, and kubectl uses the last one. */
  readonly isOverridden?: boolean;
  /** The selector is inside braces or brackets. */
  readonly isInFlow: boolean;
}

const SELECTOR_KEY = /^(?:extra[-_]?)?(?:label|field)[-_]?selectors?$/i;
const SHELL_KEY =
  /^(?:run|scripts?|commands?|cmds?|args|before_script|after_script|shell|inline|exec|entrypoint|bash|sh|source|content)$/;
/** These keys hold schemas and examples, not selectors. */
const SCHEMA_KEY =
  /^(?:properties|patternProperties|definitions|components|schemas?|openAPIV3Schema|description)$/;
/** Matches a selector key whose value is not an object, or a mention of kubectl or oc. */
const HAS_TEXT_SELECTOR =
  /(?:label|field)[-_]?selectors?["']?[ \t]*:(?:[ \t]*[^ \t\r\n{#]|[ \t]*(?:#.*)?\r?\n[ \t\r\n]*(?![\w"'-]+:)[^ \t\r\n#])|kubectl|\boc\b/i;

/** False if the text certainly has no text selectors. */
export function mayContainTextSelectors(text: string): boolean {
  return HAS_TEXT_SELECTOR.test(text);
}

interface Visitors {
  readonly visit: (found: Omit<TextSelector, 'isInFlow'>) => void;
  /** Called for each part that is not fully checked. */
  readonly notChecked?: (span: Span, message: string) => void;
  /** Called for a typographic dash or space in a kubectl command. */
  readonly pasted?: (span: Span, message: string) => void;
  /** Called for each argument of kubectl in a script, unless a variable or a template may change it. */
  readonly argument?: (span: Span) => void;
}

export function findTextSelectors(
  tree: YamlTree,
  visit: (found: TextSelector) => void,
  others: Omit<Visitors, 'visit'> = {},
): void {
  const ahead: { readonly node: unknown; readonly isInFlow: boolean }[] = [
    { node: tree.root().node, isInFlow: false },
  ];
  for (let next = ahead.pop(); next !== undefined; next = ahead.pop()) {
    const { node } = next;
    if (!isMap(node) && !isSeq(node)) continue;

    const isInFlow = next.isInFlow || node.flow === true;
    const visitors = (value: unknown): Visitors => ({
      visit: (found) =>
        visit({ ...found, isInFlow: isInFlow || (isSeq(value) && value.flow === true) }),
      ...others,
    });
    const below = isMap(node) ? visitMap(tree, node, visitors) : node.items;
    for (const each of below) ahead.push({ node: each, isInFlow });
  }
}

/** Visits the text selectors and shell commands in a map. Returns the nodes to visit next. */
function visitMap(tree: YamlTree, map: YAMLMap, visitors: (value: unknown) => Visitors): unknown[] {
  const beside = new Siblings(tree, map);
  return map.items.flatMap(({ key, value }) => {
    const name = stringIn(key) ?? '';
    if (SCHEMA_KEY.test(name)) return [];

    const anchor = SELECTOR_KEY.test(name) ? nodeSpan(key) : undefined;
    if (anchor !== undefined) {
      const kind = /field/i.test(name) ? 'field' : 'label';
      const place = {
        kind,
        anchor,
        target: beside.read().target,
        emptyMeaning: 'unknown',
      } as const;
      for (const found of stringsIn(tree, value)) {
        visitors(value).visit({ ...place, ...found, mayBeProse: true });
      }
    } else if (SHELL_KEY.test(name)) visitShell(tree, beside, { name, value }, visitors(value));
    return isMap(value) || isSeq(value) ? [value] : [];
  });
}

/** Caches lookups of other keys in the same map. */
class Siblings {
  private known: { readonly target: SelectorTarget; readonly command: unknown } | undefined;
  private readonly taken = new Set<string>();

  constructor(
    private readonly tree: YamlTree,
    private readonly map: YAMLMap,
  ) {}

  /** What the command beside these arguments begins with; for each key once, since one may be repeated. */
  takeCommand(name: string, given: unknown): readonly unknown[] {
    const { command } = this.read();
    if (!isSeq(command) || command === given || this.taken.has(name)) return [];

    this.taken.add(name);
    return command.items;
  }

  /** `target` is the kind and namespace to select from, which sibling fields often name. */
  read() {
    if (this.known !== undefined) return this.known;

    const fact = (name: string): string | undefined =>
      untemplatedStringIn(this.tree, this.field(name));
    const version = fact('apiVersion');
    const group = fact('group') ?? (version && apiGroup(version));
    const isGroupOpen =
      group === undefined && ['group', 'apiVersion'].some((name) => stringIn(this.field(name)));
    const kind = isGroupOpen ? undefined : fact('kind');
    const target = targetOfKind(kind ?? '', group, fact('namespace'));
    this.known = { target, command: this.field('command') };
    return this.known;
  }

  private field(name: string): unknown {
    return this.map.items.find(({ key }) => isScalar(key) && key.value === name)?.value;
  }
}

function stringIn(node: unknown): string | undefined {
  return isScalar(node) && typeof node.value === 'string' ? node.value : undefined;
}

/** The node's string, unless a template or a placeholder replaces a part of it. */
function untemplatedStringIn(tree: YamlTree, node: unknown): string | undefined {
  const text = stringIn(node);
  const span = nodeSpan(node);
  const isOpen = text === undefined || span === undefined || tree.isTemplated(text, span);
  return isOpen ? undefined : text;
}

/** A scalar, or each of a list of scalars. Skips one that another program computes, as with `!Ref name`. */
function stringsIn(tree: YamlTree, value: unknown): Pick<TextSelector, 'text' | 'tag'>[] {
  const nodes = isSeq(value) ? value.items : [value];
  return nodes.flatMap((node) => {
    const isText = isScalar(node) && scalarValue(node)?.as === 'string';
    const text = isText ? tree.mappedText(node) : undefined;
    const tag = findUnknownTag(tree.text, node);
    return text === undefined || tag?.isFunction ? [] : { text, tag };
  });
}

function visitShell(
  tree: YamlTree,
  beside: Siblings,
  { name, value }: { readonly name: string; readonly value: unknown },
  visitors: Visitors,
): void {
  if (isScalar(value)) visitScript(tree, value, visitors);
  if (!isSeq(value)) return;

  const words = wordsOf(tree, value.items);
  const before = wordsOf(tree, beside.takeCommand(name, value));

  const tags = value.items.flatMap((item) => findUnknownTag(tree.text, item) ?? []);

  // The command's own words were already visited.
  const start = words[0]?.text.toDocument({ start: 0, end: 0 }).start ?? 0;
  for (const found of commandSelectors([...before, ...words])) {
    if (found.isCertain && found.anchor.start >= start && !tree.overlapsTemplate(found.anchor)) {
      const at = documentSpan(found.text).start;
      const tag = tags.find(({ span, isFunction }) => !isFunction && contains(span, at));
      visitors.visit({ ...locateSelector(found), tag });
    }
  }

  for (const item of value.items) if (isScalar(item)) visitScript(tree, item, visitors);
}

/** Turns a list of arguments into literal words, since no shell sees them. */
function wordsOf(tree: YamlTree, items: readonly unknown[]): ShellWord[] {
  return items.flatMap((item) => {
    const text = isScalar(item) ? tree.mappedText(item) : undefined;
    const word = text && literalWord(text);
    return word ? markTemplated(tree, word, word.span) : [];
  });
}

/** Marks a word as uncertain if a template or a placeholder replaces a part of it. */
function markTemplated(tree: YamlTree, word: ShellWord, inDocument: Span): ShellWord {
  return { ...word, isCertain: word.isCertain && !tree.isTemplated(word.text.text, inDocument) };
}

/** Longer scripts are generated. */
export const MAX_SCRIPT_LENGTH = 200_000;

function visitScript(tree: YamlTree, node: Scalar, visitors: Visitors): void {
  const { visit, notChecked, pasted, argument } = visitors;
  const { value } = node;
  if (typeof value !== 'string' || !/(?:kubectl|\boc)"?\s|\$\{?KUBECTL\b/.test(value)) return;

  const span = nodeSpan(node) ?? { start: 0, end: 0 };
  if (value.length > MAX_SCRIPT_LENGTH) {
    notChecked?.(span, SCRIPT_TOO_LONG);
    return;
  }

  const mapped = tree.mappedText(node);
  if (mapped === undefined) return;

  const { commands, isWhole } = parseScript(mapped.text);
  const mark = (word: ShellWord) => markTemplated(tree, word, mapped.toDocument(word.span));
  const read = commands.map((words) => words.map(mark));
  for (const found of read.flatMap(commandSelectors)) {
    if (found.isCertain) visit(locateSelector(found, mapped));
  }

  for (const inner of read.flatMap((words) => innerScript(words) ?? [])) {
    const { start, end } = inner.toDocument({ start: 0, end: inner.text.length });

    // A step may run in PowerShell, which reads a doubled quote as one.
    if (/''|""/.test(mapped.text.slice(start, end))) continue;

    const toDocument = (part: Span): Span => mapped.toDocument(inner.toDocument(part));
    const shell = { text: inner.text, encoding: undefined, toDocument };
    for (const found of parseScript(inner.text).commands.flatMap(commandSelectors)) {
      if (found.isCertain) visit(locateSelector(found, shell));
    }
  }

  for (const words of read) {
    const at = kubectlIndex(words);
    if (at < 0) continue;

    for (const found of pastedTextDiagnostics(mapped.text, words.slice(at))) {
      pasted?.(mapped.toDocument(found.span), found.message);
    }

    for (const word of words.slice(at + 1)) {
      if (word.isCertain) argument?.(mapped.toDocument(word.span));
    }
  }

  if (!isWhole) notChecked?.(span, SCRIPT_TOO_DEEP);
}

/** Maps spans in the shell's text to the document; without `shell`, they need no mapping. */
function locateSelector(
  { kind, text, anchor, target, isOverridden, word, countsOnly }: CommandSelector,
  shell?: MappedText,
): Omit<TextSelector, 'isInFlow'> {
  const rest = { kind, target, word, emptyMeaning: 'all', isOverridden, countsOnly } as const;
  if (shell === undefined) return { ...rest, text, anchor };

  const toDocument = (span: Span): Span => shell.toDocument(text.toDocument(span));

  // Inside YAML quotes, a replacement would need two kinds of quoting at once.
  const isInShell = text.encoding === undefined || text.encoding === 'shell';
  const nested = isInShell ? undefined : 'word';
  const encoding = shell.encoding === 'plain' ? text.encoding : nested;
  const inDocument = { text: text.text, encoding, toDocument };
  const unquoted = kind === 'label' ? findUnquotedSelector(shell.text, text) : undefined;
  const found = { ...rest, text: inDocument, anchor: shell.toDocument(anchor) };
  return { ...found, command: { shell, text }, ...(unquoted && { unquoted }) };
}

// Checks.

/** What a resource can be selected by; undefined if unknown. */
export type SelectableFieldLookup = (resource: string) => KnownSelectableFields | undefined;

export interface TextSelectorPlace extends Pick<SelectorInfo, 'countsOnly'> {
  readonly kind: 'label' | 'field';
  readonly anchor: Span;
  readonly target: SelectorTarget;
  /** The resource as a command names it, which may be a custom one. */
  readonly word?: string | undefined;
  readonly emptyMeaning: EmptyMeaning;
  /** Only the key suggests a selector, so the value may be prose about one. */
  readonly mayBeProse?: boolean;
  /** The selector matches annotations, so it cannot be used in a list. */
  readonly isOfAnnotations?: boolean;
  /** YAML has taken this tag from the selector's start. */
  readonly tag?: UnknownTag | undefined;
}

/** Longer ones were written by no person, and would have a site for each of their parts. */
export const MAX_SELECTOR_LENGTH = 100_000;

export function checkTextSelector(
  collector: DiagnosticCollector,
  mapped: MappedText,
  field: TextSelectorPlace,
  fieldsOf: SelectableFieldLookup,
): void {
  const { text } = mapped;
  const span = documentSpan(mapped);
  if (field.tag !== undefined) {
    reportTag(collector, field.tag, field);
    return;
  }

  if (collector.tree.isTemplated(text, span)) return;

  if (text.length > MAX_SELECTOR_LENGTH) {
    collector.addNotChecked(span, SELECTOR_TOO_LONG);
    return;
  }

  const resource = field.kind === 'field' ? (field.target.resource ?? field.word) : undefined;
  const fields = resource === undefined ? undefined : fieldsOf(resource);
  const checked = checkSelectorText(field.kind, mapped, fields);
  if (field.mayBeProse === true && !checked.isSound && isProse(text)) return;

  for (const found of checked.diagnostics) collector.push(found);
  if (field.isOfAnnotations === true) return;

  collector.addSelector({
    form: 'text',
    span,
    anchor: field.anchor,
    target: field.target,
    requirements: checked.requirements,
    alternatives: checked.alternatives,
    isComplete: checked.alternatives !== undefined,
    emptyMeaning: field.emptyMeaning,
    ...(field.countsOnly && { countsOnly: field.countsOnly }),
  });
}

/** Reports a negation that YAML drops, and says what the program selects without it. */
function reportTag(
  collector: DiagnosticCollector,
  { span, name, value, fixes }: UnknownTag,
  { anchor, target, emptyMeaning, isOfAnnotations }: TextSelectorPlace,
): void {
  const selectsAll = emptyMeaning === 'all' ? ', which selects everything' : '';
  const effect = value === '' ? `gets an empty selector${selectsAll}` : `selects by ${value}`;
  const message = `Quote this selector: YAML reads ${name} as a tag, so the program ${effect}.`;
  collector.add(span, 'read-as-other', message, fixes);
  if (isOfAnnotations === true) return;

  const unread = { requirements: [], alternatives: undefined, isComplete: false };
  collector.addSelector({ form: 'text', span, anchor, target, emptyMeaning, ...unread });
}

/** `app in web`, which lacks its parentheses; a caption begins with a capital. */
const BARE_LIST = /^\s*[a-z\d][\w./-]*\s+(?:not)?in\s+\S+\s*$/;

/** A key and what is asked of it, or nearly so: `app:web`. */
const LOOKS_LIKE_REQUIREMENT =
  /^\s*(?:!\s*|not\s+)?[A-Za-z\d][\w./-]*(?:\s*(?:[=!<>,]|(?:not)?in\s*\(|$)|:[^\s/])/i;
const OPERATOR = /[=!<>]|\w:\w|\b(?:not)?in\s*\(/i;
const FIELD = /^\s*(?:metadata|spec|status)\.\w+\s*$/;

/** A selector of CSS: a class, an id, a state, or an attribute of an element. */
const CSS =
  /(?:^|[\s,>+~])[.#][A-Za-z_]|\w\[[\w-]{1,100}[~|^$*]?=|\w:(?:active|checked|disabled|empty|enabled|focus|hover|not\(|(?:first|last|nth|only)-)|\w::\w/;
const FUNCTION = /^\s*(?:\w+|\([\w, ]{0,100}\))\s*=>/;
/** Matches prose that follows a requirement. */
const SENTENCE_END = /(?:\s[A-Za-z]+){3}[.!]?$/;

/** Whether the text is no Kubernetes selector, but a caption or another language, such as CSS. */
export function isProse(text: string): boolean {
  if (BARE_LIST.test(text) || FIELD.test(text)) return false;
  if (CSS.test(text) || FUNCTION.test(text) || SENTENCE_END.test(text.trimEnd())) return true;
  return !OPERATOR.test(text) || !LOOKS_LIKE_REQUIREMENT.test(text);
}
