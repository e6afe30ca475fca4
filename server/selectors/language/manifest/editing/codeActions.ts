/** Offers other ways to write the selector at the cursor. */
import { isSeq, isMap } from 'yaml';
import {
  parseLabelSelectorDetailed,
  labelKeyErrors,
  labelValueErrors,
} from '#engine/kube/selectors/index';
import { type CodeAction, optionalFix } from '../../diagnostics';
import { type Edit, contains, type Span } from '#common/sourceText/span';
import type { SelectorInfo } from '../../model';
import { expressionToYaml, selectorLines } from '../../selectors/copySelector';
import { textActions } from '../../selectors/rewriteSelector';
import { columnOf } from '#common/sourceText/lines';
import { encodeText } from '#common/sourceText/encodeText';
import {
  documentSpan,
  editsInDocument,
  applyEdits,
  type MappedText,
  offsetInText,
} from '#common/sourceText/mappedText';
import {
  indentLines,
  hasSpecialSyntax,
  findDash,
  hasNoAnchorOrTag,
  itemSpan,
  insertFirst,
  removeItem,
  appendComment,
  type YamlSnippet,
  type Removal,
} from '../../yaml/editYaml';
import { tryParseYaml } from '../../yaml/parseYaml';
import {
  type YamlTree,
  scalarValue,
  stringValue,
  type YamlEntry,
  type YamlValue,
} from '../../yaml/yamlTree';
import { mayRewrite } from './immutableSelectors';
import { findKubeObjects } from '../fields/kubeObject';
import { withoutLongBody, type ManifestOptions } from '../prefilter';
import { replaceScalarFix } from './scalarFixes';
import { visitSelectorFields, type ManifestSelectorField } from '../fields/selectorFields';
import {
  findTextSelectors,
  mayContainTextSelectors,
  type TextSelector,
} from '../checks/textSelectors';

/** The actions that rewrite the selector at the cursor. `selectors`, `at` and the edits use offsets in `text`. */
export function codeActionsInDocument(
  text: string,
  at: number,
  selectors: readonly SelectorInfo[],
  options: ManifestOptions,
): CodeAction[] {
  const near = selectors.filter(({ span }) => contains(span, at));
  if (near.length === 0) return [];

  const trees = tryParseYaml(withoutLongBody(text), options.throwIfCancelled) ?? [];
  return trees.flatMap((tree) => new ActionFinder(tree, at, near).find(options));
}

export class ActionFinder {
  private readonly found: CodeAction[] = [];
  /** Offsets of the text selectors that the table of kinds covers. */
  private readonly visited = new Set<number>();

  constructor(
    private readonly tree: YamlTree,
    private readonly at: number,
    private readonly sites: readonly SelectorInfo[],
  ) {}

  find({ fileName }: ManifestOptions): CodeAction[] {
    const { tree } = this;
    for (const object of findKubeObjects(tree, fileName)) {
      visitSelectorFields(tree, object.selectorFields, object.value, {
        visitField: (field) => {
          if (contains(field.value.region, this.at) && mayRewrite(tree, object, field)) {
            this.inField(field);
          }
        },
      });
    }

    if (mayContainTextSelectors(tree.text)) findTextSelectors(tree, (text) => this.inText(text));
    return this.found;
  }

  private inField(field: ManifestSelectorField): void {
    const { tree, at } = this;
    const { rule, value, anchor } = field;
    const selector = this.sites.find((each) => each.anchor.start === anchor.start);
    if (selector !== undefined) this.found.push(...alternativeForm(tree, field, selector));
    if (rule.form === 'object') this.found.push(...objectActions(tree, value, at));
    if (rule.form !== 'labelText' && rule.form !== 'fieldText') return;

    const text = value.isEditable ? tree.mappedText(value.node) : undefined;
    if (text === undefined || tree.isTemplated(text.text, documentSpan(text))) return;

    this.visited.add(documentSpan(text).start);
    const kind = rule.form === 'labelText' ? 'label' : 'field';
    this.found.push(...textActions({ kind, text }, tree.text, at));
  }

  private inText(text: TextSelector): void {
    const { tree, at } = this;
    const { text: mapped, command, kind, unquoted, isInFlow } = text;
    const span = documentSpan(mapped);
    if (unquoted !== undefined || !contains(span, at) || this.visited.has(span.start)) return;
    if (tree.isTemplated(mapped.text, span)) return;

    this.visited.add(span.start);
    if (command === undefined) this.found.push(...textActions(text, tree.text, at));
    else {
      const { shell, text: inShell } = command;
      for (const fix of textActions({ kind, text: inShell }, shell.text, offsetInText(shell, at))) {
        this.found.push(
          ...optionalFix(fix.title, shellEdits(tree, shell, fix.edits, isInFlow), false),
        );
      }
    }

    if (kind === 'label' && text.mayBeProse === true) this.found.push(...textToObject(tree, text));
  }
}

// Selectors written as text.

/** Edits of a shell's text as those of the document; undefined where they cannot be written there. */
export function shellEdits(
  tree: YamlTree,
  shell: MappedText,
  edits: readonly Edit[],
  isInFlow: boolean,
): Edit[] | undefined {
  const { start, end } = documentSpan(shell);
  const wasPlain = shell.encoding === 'yaml' && tree.text.slice(start, end) === shell.text;

  // A scalar that stays plain needs no quotes, and so is not rewritten as a whole.
  return wasPlain && isPlainScalar(applyEdits(shell.text, edits), isInFlow)
    ? edits.map(({ span, text }) => ({ span: shell.toDocument(span), text }))
    : editsInDocument(shell, edits);
}

function isPlainScalar(text: string, isInFlow: boolean): boolean {
  if (isInFlow && /[[\]{},]/.test(text)) return false;
  return /^[A-Za-z]/.test(text) && !/: | #|:$|[\t\r\n]/.test(text);
}

/** The action that converts a text selector to a structured one. Not offered for fields known to take only text. */
function textToObject(tree: YamlTree, found: TextSelector): CodeAction[] {
  const key = tree.text.slice(found.anchor.start, found.anchor.end);
  const edit = replaceEntry(tree, found, key, selectorLines(found.text.text) ?? []);
  return action('Convert to matchLabels and matchExpressions', [edit]);
}

/** Replaces an entry with a key and the lines below it; undefined if it has a comment or shares a line. */
function replaceEntry(
  tree: YamlTree,
  { text, anchor }: Pick<TextSelector, 'text' | 'anchor'>,
  key: string,
  below: readonly string[],
): Edit | undefined {
  if (below.length === 0) return undefined;

  const { start, end } = valueSpan(text);
  const between = tree.text.slice(anchor.end, start);

  // Neither a comment nor braces.
  if (!/^ *:\s+$/.test(between) || !isAloneOnLines(tree, anchor.start, end)) return undefined;

  const lines = [`${key}:`, ...below.map((line) => `  ${line}`)];
  return { span: { start: anchor.start, end }, text: indentLines(tree, lines, anchor.start) };
}

/** The value's span, including its quotes. */
function valueSpan(mapped: MappedText): Span {
  const { start, end } = documentSpan(mapped);
  const isQuoted = mapped.encoding === 'yamlSingle' || mapped.encoding === 'yamlDouble';
  return isQuoted ? { start: start - 1, end: end + 1 } : { start, end };
}

/** Whether the entry is alone on its lines, apart from a trailing comment. */
function isAloneOnLines(tree: YamlTree, start: number, end: number): boolean {
  const { text } = tree;
  const before = text.slice(text.lastIndexOf('\n', start - 1) + 1, start);
  const behind = /^[^\n]*/.exec(text.slice(end, end + 1000))?.[0] ?? '';
  return /^ *(?:- +)*$/.test(before) && /^[ \t\r]*(?:#|$)/.test(behind);
}

// Selectors that can be in one of two fields: as text or as requirements.

/** Actions that convert a selector between its two forms, such as `rawSelector` and `requirements`. */
function alternativeForm(
  tree: YamlTree,
  field: ManifestSelectorField,
  selector: SelectorInfo,
): CodeAction[] {
  const { alternativeField } = field.rule.options;
  if (alternativeField === undefined || !field.value.isEditable) return [];

  // Setting both fields is an error.
  if (tree.field(field.parent, alternativeField) !== undefined) return [];

  return isSeq(field.value.node)
    ? toText(tree, field, selector, alternativeField)
    : toRequirements(tree, field, alternativeField);
}

function toText(
  tree: YamlTree,
  { anchor, value }: ManifestSelectorField,
  selector: SelectorInfo,
  other: string,
): CodeAction[] {
  const span = { start: anchor.start, end: value.span.end };
  const [labels] = (selector.alternatives ?? []).map((each) => each.labels);
  if (labels === undefined || labels === '' || hasSpecialSyntax(tree, span)) return [];

  const text = tree.isJson ? JSON.stringify(labels) : encodeText(labels, 'yaml');
  if (text === undefined) return [];

  // The quotes of the key stay.
  const start = tree.isJson ? span.start + 1 : span.start;
  const put = tree.isJson ? `${other}": ${text}` : `${other}: ${text}`;
  return action(`Convert to ${other}`, [{ span: { start, end: span.end }, text: put }]);
}

const OPERATOR_NAMES: ReadonlyMap<string, string> = new Map([
  ['=', 'In'],
  ['==', 'In'],
  ['in', 'In'],
  ['!=', 'NotIn'],
  ['notin', 'NotIn'],
  ['exists', 'Exists'],
  ['!', 'DoesNotExist'],
]);

function toRequirements(
  tree: YamlTree,
  { anchor, value }: ManifestSelectorField,
  other: string,
): CodeAction[] {
  const text = tree.mappedText(value.node);
  const edit = text && replaceEntry(tree, { text, anchor }, other, requirementLines(text.text));
  return action(`Convert to ${other}`, [edit]);
}

/** The requirements as YAML lines; empty if one of them cannot be written as an expression. */
function requirementLines(text: string): string[] {
  const { error, requirements } = parseLabelSelectorDetailed(text);
  if (error !== null) return [];

  const items = requirements.map(({ requirement }) => {
    const operator = OPERATOR_NAMES.get(requirement?.operator ?? '');
    if (requirement === null || operator === undefined) return undefined;
    return expressionToYaml({ ...requirement, operator });
  });
  return items.includes(undefined) ? [] : items.flatMap((lines) => lines ?? []);
}

// Selectors written as `matchLabels` and `matchExpressions`.

/** A list of one action with these edits, or of none if an edit is undefined because it cannot be made. */
function action(title: string, edits: readonly (Edit | undefined)[]): CodeAction[] {
  const whole = edits.flatMap((edit) => edit ?? []);
  if (whole.length < edits.length || whole.length === 0) return [];

  const inOrder = whole.sort((a, b) => a.span.start - b.span.start);
  return [{ title, edits: inOrder, isPreferred: false }];
}

/** Actions for the part of a structured selector at an offset. */
function objectActions(tree: YamlTree, selector: YamlValue, at: number): CodeAction[] {
  if (!selector.isEditable || !isMap(selector.node) || !tree.isCertain(selector)) return [];

  const parts = new SelectorRewriter(tree, selector);
  const { labels, list } = parts;
  if ([labels, list].some((field) => field !== undefined && !isMovable(field))) return [];

  return [
    ...(labels === undefined ? [] : labelToExpression(parts, labels, at)),
    ...(list === undefined ? [] : expressionToLabel(parts, list, at)),
  ];
}

/** A label and its value as they are written, which is the same in every place. */
interface LabelText {
  readonly key: string;
  readonly value: string;
}

class SelectorRewriter {
  readonly labels: YamlEntry | undefined;
  readonly list: YamlEntry | undefined;

  constructor(
    readonly tree: YamlTree,
    readonly selector: YamlValue,
  ) {
    this.labels = tree.field(selector, 'matchLabels');
    this.list = tree.field(selector, 'matchExpressions');
  }

  /** Removes one of the selector's own fields. */
  without({ keySpan }: YamlEntry): Removal | undefined {
    const { node } = this.selector;
    if (!isMap(node)) return undefined;

    const index = node.items.findIndex((pair) => itemSpan(pair)?.start === keySpan.start);
    return removeItem(this.tree, this.selector, index);
  }

  expression({ key, value }: LabelText): YamlSnippet {
    return {
      lines: [`- key: ${key}`, '  operator: In', `  values: [${value}]`],
      inFlow: `{${this.word('key')}: ${key}, ${this.word('operator')}: ${this.word('In')}, ${this.word('values')}: [${value}]}`,
    };
  }

  /** A part below a key of its own; a list between brackets. */
  below(key: string, part: YamlSnippet): YamlSnippet {
    const value = key === 'matchLabels' ? `{${part.inFlow}}` : `[${part.inFlow}]`;
    return {
      lines: [`${key}:`, ...part.lines.map((line) => `  ${line}`)],
      inFlow: `${this.word(key)}: ${value}`,
    };
  }

  rename(field: YamlEntry, name: string): Edit | undefined {
    const [fix] = replaceScalarFix(this.tree, field.key, name);
    return fix?.edits[0];
  }

  private word(text: string): string {
    return this.tree.isJson ? JSON.stringify(text) : text;
  }
}

function labelSnippet({ key, value }: LabelText): YamlSnippet {
  const text = `${key}: ${value}`;
  return { lines: [text], inFlow: text };
}

/** Whether the field is written here and no alias refers to it. */
function isMovable(field: YamlEntry | undefined): field is YamlEntry {
  return field?.isEditable === true && hasNoAnchorOrTag(field.node) && hasNoAnchorOrTag(field.key);
}

function labelToExpression(parts: SelectorRewriter, labels: YamlEntry, at: number): CodeAction[] {
  const { tree } = parts;
  if (!isMap(labels.node)) return [];

  const index = labels.node.items.findIndex((pair) => contains(itemSpan(pair) ?? labels.span, at));
  const pair = labelTextAt(tree, labels, index);
  if (pair === undefined) return [];

  const move = { from: labels, index, part: parts.expression(pair) };
  return moveRequirement(parts, move, () => labelsToList(parts, labels, pair));
}

/** A part that goes from one field of the selector to the other. */
interface RequirementMove {
  readonly from: YamlEntry;
  readonly index: number;
  readonly part: YamlSnippet;
}

/**
 * The action that moves a requirement between `matchLabels` and `matchExpressions`. `turned` converts
 * the whole field, if this is its only entry and the other field is missing.
 */
function moveRequirement(
  parts: SelectorRewriter,
  { from: target, index, part }: RequirementMove,
  turned: () => readonly (Edit | undefined)[],
): CodeAction[] {
  const { tree, selector, labels, list } = parts;
  const [key, to] = target === labels ? ['matchExpressions', list] : ['matchLabels', labels];
  const title = `Convert to ${key}`;
  const isOnly = (isMap(target.node) || isSeq(target.node)) && target.node.items.length === 1;
  if (isOnly && to === undefined) return action(title, turned());

  const gone = isOnly ? parts.without(target) : removeItem(tree, target, index);
  if (gone === undefined || (gone.comment !== '' && isFlow(to ?? selector))) return [];

  const put = appendComment(part, gone.comment);
  const added =
    to === undefined
      ? insertFirst(tree, selector, parts.below(key, put))
      : insertFirst(tree, to, put);
  return action(title, [gone.edit, added]);
}

function isFlow({ node }: YamlValue): boolean {
  return (isMap(node) || isSeq(node)) && node.flow === true;
}

/** The key and value of a label as they are written. Undefined unless the label is valid, unique and written here. */
function labelTextAt(tree: YamlTree, labels: YamlEntry, index: number): LabelText | undefined {
  const entries = tree.entries(labels);
  const start = isMap(labels.node) ? itemSpan(labels.node.items[index])?.start : undefined;
  const entry = entries.find(({ keySpan, isEditable }) => isEditable && keySpan.start === start);
  const read = entry && scalarValue(entry.key);
  if (!isMovable(entry) || read?.as !== 'string') return undefined;

  const others = entries.filter(({ key }) => key.value === entry.key.value);
  const [key, value] = [asWritten(tree, entry.keySpan), writtenValue(tree, entry)];
  const isValid = labelKeyErrors(read.text).length === 0;
  if (others.length > 1 || !isValid || key === undefined || value === undefined) return undefined;
  return { key, value };
}

/** A label's value that is valid, with its quotes. */
function writtenValue(tree: YamlTree, value: YamlValue): string | undefined {
  const text = stringValue(value);
  if (text === undefined || labelValueErrors(text).length > 0) return undefined;
  return hasNoAnchorOrTag(value.node) && value.isEditable ? asWritten(tree, value.span) : undefined;
}

/** The source text of a span. Undefined if it is empty, has several lines or may hold a comment. */
function asWritten(tree: YamlTree, { start, end }: Span): string | undefined {
  const text = tree.text.slice(start, end);
  return text === '' || /[\r\n#]/.test(text) ? undefined : text;
}

/** Converts a `matchLabels` with one label into `matchExpressions`, in place. */
function labelsToList(
  parts: SelectorRewriter,
  labels: YamlEntry,
  pair: LabelText,
): (Edit | undefined)[] {
  const { tree } = parts;
  const { lines, inFlow } = parts.expression(pair);
  const { span } = labels;
  if (hasSpecialSyntax(tree, span)) return [];

  const text = isFlow(labels) ? `[${inFlow}]` : indentLines(tree, lines, span.start);
  return [parts.rename(labels, 'matchExpressions'), { span, text }];
}

function expressionToLabel(parts: SelectorRewriter, list: YamlEntry, at: number): CodeAction[] {
  const { tree, labels } = parts;
  const items = tree.items(list);
  const index = items.findIndex(({ span }) => contains(span, at));
  const item = items[index];
  const found = item && expressionLabel(tree, item);
  if (item === undefined || found === undefined) return [];

  const { pair, key } = found;
  const known = labels === undefined ? [] : tree.entries(labels);
  if (known.some((each) => each.key.value === key)) return [];

  const move = { from: list, index, part: labelSnippet(pair) };
  return moveRequirement(parts, move, () => listToLabels(parts, list, item, pair));
}

/** The label that an expression asks for, where it asks for one value. */
function expressionLabel(
  tree: YamlTree,
  item: YamlValue,
): { readonly pair: LabelText; readonly key: string } | undefined {
  if (!item.isEditable || !hasNoAnchorOrTag(item.node) || hasSpecialSyntax(tree, item.span)) {
    return undefined;
  }

  const [value, ...others] = tree.itemsAt(item, 'values');
  const isIn = stringValue(tree.field(item, 'operator')) === 'In';
  const key = labelKey(tree, tree.field(item, 'key'));
  if (!isIn || key === undefined || value === undefined || others.length > 0) return undefined;

  const written = writtenValue(tree, value);
  return written === undefined
    ? undefined
    : { pair: { key: key.written, value: written }, key: key.text };
}

/** A valid key of a label that is written as a value. */
function labelKey(tree: YamlTree, field: YamlEntry | undefined) {
  const text = stringValue(field);
  const written = field && asWritten(tree, field.span);
  const isValid = text !== undefined && labelKeyErrors(text).length === 0;
  return isValid && written !== undefined ? { text, written } : undefined;
}

/** Converts a `matchExpressions` with one expression into `matchLabels`, in place. */
function listToLabels(
  parts: SelectorRewriter,
  list: YamlEntry,
  item: YamlValue,
  pair: LabelText,
): (Edit | undefined)[] {
  const { tree } = parts;
  const { inFlow } = labelSnippet(pair);
  const name = parts.rename(list, 'matchLabels');
  if (isFlow(list)) {
    if (hasSpecialSyntax(tree, list.span)) return [];
    return [name, { span: list.span, text: `{${inFlow}}` }];
  }

  const dash = findDash(tree.text, item.span.start);
  if (dash === undefined) return [];

  // An item may begin below the first letter of its list's key, a label may not.
  const missing = columnOf(tree.text, list.keySpan.start) + 2 - columnOf(tree.text, dash);
  const pad = ' '.repeat(Math.max(0, missing));
  return [name, { span: { start: dash, end: item.span.end }, text: pad + inFlow }];
}
