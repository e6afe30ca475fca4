/** Finds out what can be completed at the cursor in a manifest. */
import { isScalar } from 'yaml';
import { contains, type Span } from '#common/sourceText/span';
import type { CompletionContext, SelectorTarget, CompletionKind } from '../../model';
import { fieldCursorAt, labelCursorAt } from '../../selectors/completion';
import { type MappedText, documentSpan, wordEncoding } from '#common/sourceText/mappedText';
import type { TextEncoding } from '#common/sourceText/encodeText';
import { columnOf } from '#common/sourceText/lines';
import { findControlCharacter, tryParseYaml } from '../../yaml/parseYaml';
import { maskTemplates } from '../../yaml/templates';
import {
  stringValue,
  type YamlNode,
  type YamlEntry,
  type YamlTree,
  type YamlValue,
} from '../../yaml/yamlTree';
import { NODE_FIELDS, operatorChoices, type RequirementKind } from '../checks/checkExpressions';
import { findKubeObjects, isKustomization, type KubeObject } from '../fields/kubeObject';
import { callsIn, ownFieldOf, OwnLabels, type LabelSource } from './ownLabels';
import { withoutLongBody, type ManifestOptions } from '../prefilter';
import {
  visitSelectorFields,
  type ManifestSelectorField,
  type SelectorRule,
} from '../fields/selectorFields';
import { selectorTarget } from '../fields/selectorInfo';
import { summarizeObject, untemplatedTextAt } from '../summaries/summarizeObjects';
import type { DocumentObject, PodLabels } from '../summaries/summary';
import { findTextSelectors, mayContainTextSelectors } from '../checks/textSelectors';

/** A completion context, with what is needed to offer the labels of the workspace. */
export interface ManifestCompletionContext extends CompletionContext {
  /**
   * Set in a manifest's field: `own` if it may select only the Pods of its own workload, `nothing` if it
   * defines labels. Absent in a query or a command.
   */
  readonly selects?: 'own' | 'any' | 'nothing';
  /** The selector is in a kustomization, and selects from all that it builds. */
  readonly isPatchTarget?: boolean;
  /** The object that has the selector, if it has labels that others may select. */
  readonly owner?: DocumentObject | undefined;
  readonly ownerName?: string | undefined;
  /** The path of the field, such as `spec.ingress[0].from[1].podSelector`. */
  readonly field?: string;
  /** What the object's own text suggests, the best first. */
  readonly own?: readonly LabelSource[] | undefined;
  /** Neither the object's name nor its place tells what it selects, as with a policy's peer. */
  readonly isAboutOthers?: boolean;
  /** In a peer, the labels of the Pods that the policy applies to. */
  readonly policyLabels?: PodLabels | undefined;
  /** A chart's helper writes some labels of the selector. */
  readonly hasCall?: boolean;
  /** Set if the selector is still empty. */
  readonly layout?: LabelsLayout | undefined;
}

/** How to write several labels at the cursor. `before` holds `matchLabels`, if that is missing. */
interface LabelsLayout {
  readonly before: string;
  readonly separator: string;
  readonly after: string;
}

/** Finds what can be completed at the cursor. `at` and the spans of the result are offsets in `text`. */
export function completionContextInDocument(
  text: string,
  at: number,
  options: ManifestOptions,
): ManifestCompletionContext | undefined {
  if (findControlCharacter(text) >= 0) return undefined;

  const { templates } = maskTemplates(text);
  if (templates.some(({ start, end }) => start < at && at < end)) return undefined;

  const head = withoutLongBody(text);
  if (at > head.length) return undefined;

  const lacking = missingColon(head, at);
  const whole = lacking === undefined ? head : `${head.slice(0, lacking)}:${head.slice(lacking)}`;
  const marked = whole.slice(0, at) + CURSOR_MARK + whole.slice(at);
  for (const tree of tryParseYaml(marked, options.throwIfCancelled) ?? []) {
    const context = new CompletionFinder(tree, at, lacking !== undefined, marked).find(options);
    if (context !== undefined) return context;
  }

  return undefined;
}

/** A longer line cannot be a key. */
const MAX_LINE_LENGTH = 1000;

/**
 * Finds where a half-typed key lacks its colon. Without one, the parser joins it with the key on
 * the next line.
 */
function missingColon(text: string, at: number): number | undefined {
  const before = /(?:^|\n)( *)["']?[^\s"'#:,[\]{}-]?[^\s"'#:,[\]{}]*$/.exec(
    text.slice(Math.max(0, at - MAX_LINE_LENGTH), at),
  );
  const behind = /^[^\s"'#:,[\]{}]*["']?(?=[ \t]*(?:#.*)?\r?(?:\n|$))/.exec(
    text.slice(at, at + MAX_LINE_LENGTH),
  );
  if (before === null || behind === null) return undefined;

  const end = at + behind[0].length;
  const below = /^[^\n]*\n(?:[ \t]*(?:#[^\n]*)?\r?\n)*( *)["']?[\w./-]+["']?[ \t]*:/.exec(
    text.slice(end, end + MAX_LINE_LENGTH),
  );
  return below !== null && below[1] === before[1] ? end : undefined;
}

interface Completion extends Partial<ManifestCompletionContext> {
  readonly kind: CompletionKind;
  readonly target: SelectorTarget;
  /** A key of a map, which needs a colon. */
  readonly isKey?: boolean;
}

/** How many of a list's items we keep from being offered again. Only generated lists have more. */
const MAX_USED = 1_000;

function usedIn(values: readonly YamlValue[]): string[] {
  return withoutCursor(values.flatMap((value) => stringValue(value) ?? []));
}

/** Drops the text that is being typed. */
function withoutCursor(texts: readonly string[]): string[] {
  return texts.filter((text) => !text.includes(CURSOR_MARK)).slice(0, MAX_USED);
}

export class CompletionFinder {
  private found: ManifestCompletionContext | undefined;

  constructor(
    private readonly tree: YamlTree,
    private readonly at: number,
    /** A colon was inserted after the word at the cursor. */
    private readonly isColonAdded: boolean,
    /** The tree's text with its templates. */
    private readonly text = tree.text,
  ) {}

  find({ fileName }: ManifestOptions): ManifestCompletionContext | undefined {
    const { tree } = this;
    for (const object of findKubeObjects(tree, fileName)) {
      visitSelectorFields(tree, object.selectorFields, object.value, {
        triesTemplatedKeys: true,
        visitField: (field) => {
          if (this.found !== undefined || !this.isIn(field.value.region)) return;

          this.inField(field, selectorTarget(tree, object, field));
          this.addOwner(object, field, fileName);
        },
      });
    }

    if (this.found === undefined && mayContainTextSelectors(tree.text)) this.inTexts();
    return this.found;
  }

  /** Looks at the selectors that are written as text, and at kubectl's other arguments. */
  private inTexts(): void {
    const args: Span[] = [];
    findTextSelectors(
      this.tree,
      ({ kind, text, target, unquoted }) => {
        if (unquoted === undefined) this.inText(kind, text, target);
      },
      { argument: (span) => args.push(span) },
    );

    // Enter must not turn `-n prod` into a longer word of the file.
    if (args.some((span) => this.isIn(span))) this.offerNothing();
  }

  /**
   * Adds facts about the object around the cursor to the completion context. The index may lack that
   * object, whose text is invalid until the key has its colon.
   */
  private addOwner(object: KubeObject, { rule, path }: ManifestSelectorField, fileName = ''): void {
    if (this.found === undefined) return;

    const { form, resource, options } = rule;
    const owner = summarizeObject(this.tree, object, []);
    const written = new OwnLabels(this.tree, this.text, object.value);
    const ownField = owner?.role === 'pods' ? ownFieldOf(rule) : undefined;
    const isPeer = options.purpose === 'peer';
    const policy = ['podSelector', 'endpointSelector'].map((it) => `spec.${it}.matchLabels`);
    this.found = {
      ...this.found,
      selects: selectionScope(rule),
      field: path,
      owner,
      ownerName: untemplatedTextAt(this.tree, object.value, 'metadata.name'),
      own: ownField && written.sourcesFor(ownField, owner?.kind ?? ''),
      isAboutOthers: isPeer || resource === 'namespaces' || path.includes('.podAffinity.'),
      policyLabels: isPeer ? policy.flatMap((it) => written.at(it) ?? [])[0]?.labels : undefined,
      ...(isKustomization(fileName) && form !== 'labels' && { isPatchTarget: true }),
    };
  }

  private inField({ value, rule, anchor }: ManifestSelectorField, target: SelectorTarget): void {
    switch (rule.form) {
      case 'map':
      case 'labels':
        this.inLabels(value, anchor, target);
        break;
      case 'object':
        this.inObject(value, anchor, target);
        break;
      case 'requirements':
        this.inExpressions(value, rule.options.operators ?? 'label', target);
        break;
      case 'nodes':
        for (const term of this.tree.itemsAt(value, 'nodeSelectorTerms')) this.inTerm(term, target);
        break;
      case 'term':
        this.inTerm(value, target);
        break;
      case 'topology':
        this.inExpressions(this.tree.field(value, 'matchLabelExpressions'), 'label', target);
        break;
      case 'key':
        this.complete(value.node, { kind: 'labelKey', target });
        break;
      case 'keys':
        this.inKeys(value, target);
        break;
      case 'labelText':
        this.inTextField('label', value, target);
        break;
      case 'fieldText':
        this.inTextField('field', value, target);
        break;
      default:
        break;
    }
  }

  /** A map of labels; one that has no entry yet is a scalar on a line of its own. */
  private inLabels(value: YamlValue, anchor: Span, target: SelectorTarget): void {
    const block = this.layoutIn(value, anchor);
    const hasCall = callsIn(this.tree, this.text, anchor, value).length > 0;
    const layout = hasCall ? undefined : block;
    const map = { target, layout, hasCall };
    if (isScalar(value.node) && block !== undefined) {
      this.complete(value.node, { ...map, kind: 'labelKey', isKey: true });
    }

    const entries = this.tree.entries(value);
    const alreadyUsed = withoutCursor(entries.map(({ key }) => String(key.value)));
    const otherLabels = entries
      .filter(({ keySpan, span }) => !this.isIn(keySpan) && !this.isIn(span))
      .filter(({ span }) => !this.tree.overlapsTemplate(span))
      .map((entry) => [String(entry.key.value), stringValue(entry) ?? ''] as const);
    const known = { ...map, otherLabels };
    for (const entry of entries) {
      if (this.isIn(entry.keySpan)) {
        const isKey = this.isColonAdded || (entry.isMissingColon && this.isImplicit(entry));
        this.complete(entry.key, { ...known, kind: 'labelKey', alreadyUsed, isKey });
      } else {
        this.complete(entry.node, { ...known, kind: 'labelValue', key: String(entry.key.value) });
      }
    }
  }

  /** Undefined unless the map holds nothing but the word at the cursor. `key` is inserted above the labels. */
  private layoutIn(value: YamlValue, anchor: Span, key = ''): LabelsLayout | undefined {
    const { text, lineEnd, isJson } = this.tree;
    const { node, span } = value;
    if (!isJson && isScalar(node) && text.slice(anchor.end, span.start).includes('\n')) {
      const separator = lineEnd + ' '.repeat(columnOf(text, span.start) + (key === '' ? 0 : 2));
      return { before: key && `${key}:${separator}`, separator, after: '' };
    }

    const [only, ...others] = this.tree.entries(value);
    if (only?.isMissingColon !== true || others.length > 0) return undefined;
    return { before: key && `${key}: {`, separator: ', ', after: key && '}' };
  }

  private inObject(value: YamlValue, anchor: Span, target: SelectorTarget): void {
    const layout = this.layoutIn(value, anchor, 'matchLabels');
    const word = this.tree.entries(value)[0]?.key ?? value.node;
    if (layout !== undefined) this.complete(word, { kind: 'choice', target, layout });
    const labels = this.tree.field(value, 'matchLabels');
    if (labels !== undefined && this.isIn(labels.region)) {
      this.inLabels(labels, labels.keySpan, target);
    }

    this.inExpressions(this.tree.field(value, 'matchExpressions'), 'label', target);
  }

  private inTerm(term: YamlValue, target: SelectorTarget): void {
    this.inExpressions(this.tree.field(term, 'matchExpressions'), 'node', target);
    this.inExpressions(this.tree.field(term, 'matchFields'), 'nodeField', target);
  }

  private inExpressions(
    list: YamlValue | undefined,
    kind: RequirementKind,
    target: SelectorTarget,
  ): void {
    if (list === undefined || !this.isIn(list.region)) return;

    const items = this.tree.items(list).filter((item) => this.isIn(item.region));
    for (const item of items) this.inExpression(item, kind, target);
  }

  private inExpression(item: YamlValue, kind: RequirementKind, target: SelectorTarget): void {
    const isField = kind === 'nodeField';
    const key = this.tree.field(item, 'key');
    const fields = isField ? NODE_FIELDS : [];
    this.complete(key?.node, { kind: isField ? 'fieldName' : 'labelKey', target, choices: fields });
    const choices = operatorChoices(kind);
    this.complete(this.tree.field(item, 'operator')?.node, { kind: 'choice', target, choices });
    const values = this.tree.itemsAt(item, 'values');

    // A field requirement takes only one value.
    if (isField && values.length > 1) return;

    const wanted: Completion = {
      kind: isField ? 'fieldValue' : 'labelValue',
      target,
      key: stringValue(key) ?? '',
      alreadyUsed: usedIn(values),
    };
    for (const { node } of values) this.complete(node, wanted);
  }

  private inKeys(list: YamlValue, target: SelectorTarget): void {
    const items = this.tree.items(list);
    const alreadyUsed = usedIn(items);
    for (const { node } of items) this.complete(node, { kind: 'labelKey', target, alreadyUsed });
  }

  private inTextField(kind: 'label' | 'field', { node }: YamlValue, target: SelectorTarget): void {
    // Without quotes, YAML reads a negation as a tag, so no completion would be valid.
    if (isScalar(node) && node.tag !== undefined) this.offerNothing();
    else this.inText(kind, this.tree.mappedText(node), target);
  }

  private inText(
    kind: 'label' | 'field',
    mapped: MappedText | undefined,
    target: SelectorTarget,
  ): void {
    const plain = mapped && this.textAtCursor(mapped);
    this.besideTemplate(mapped);
    if (mapped === undefined || plain === undefined) return;

    // In JSON, a part of a selector cannot bring the quotes of the whole.
    if (this.tree.isJson && mapped.encoding === 'yaml') {
      this.offerNothing();
      return;
    }

    const cursorAt = kind === 'label' ? labelCursorAt : fieldCursorAt;
    const context = cursorAt(plain.text, plain.cursor);
    if (context === undefined) return;

    const span = plain.place(context.span);

    // There is nothing to replace after a closing quote.
    if (!this.isIn(span)) return;

    const encoding = wordEncoding(mapped) ?? 'word';
    this.found ??= { ...context, span, target, choices: [], encoding };
  }

  /** The whole scalar, where the cursor is in it. */
  private complete(node: YamlNode | undefined, { isKey, layout, ...wanted }: Completion): void {
    const mapped = this.tree.mappedText(node);
    const plain = mapped && this.textAtCursor(mapped);
    if (wanted.kind === 'labelValue') this.besideTemplate(mapped);
    if (mapped === undefined || plain === undefined) return;

    // A value needs a space after its key's colon.
    if (this.text.charAt(this.at - 1) === ':') return;

    // A completion would become a part of the tag that `!` begins.
    if (isScalar(node) && node.tag !== undefined) return;

    const span = plain.place({ start: 0, end: plain.text.length });

    // The parser joined two lines by mistake.
    if (this.tree.text.slice(span.start, span.end + CURSOR_MARK.length).includes('\n')) return;

    const encoding = this.scalarEncoding(mapped, plain);
    if (encoding === undefined) {
      this.offerNothing();
      return;
    }

    this.found ??= {
      key: '',
      alreadyUsed: [],
      choices: [],
      ...wanted,
      span,
      // The colon of a quoted key belongs behind the quote, where no completion writes.
      ...(isKey === true &&
        !/["']/.test(this.tree.text.charAt(span.start - 1)) && { suffix: ': ' }),
      ...(layout && encoding === 'yaml' && { layout }),
      typed: plain.text.slice(0, plain.cursor),
      encoding,
    };
  }

  /** How to write a completion into a scalar. Undefined if none would be valid. */
  private scalarEncoding({ encoding }: MappedText, plain: MarkedText): TextEncoding | undefined {
    if (encoding !== 'yaml') return encoding ?? 'word';

    // The rest of the scalar stays, and must not follow a closing quote.
    const isAtEnd = plain.cursor === plain.text.length;
    if (this.tree.isJson) return isAtEnd ? 'json' : undefined;
    return isAtEnd ? 'yaml' : 'word';
  }

  /** Offers nothing in a value that a template partly writes. */
  private besideTemplate(mapped: MappedText | undefined): void {
    if (!mapped?.text.includes(CURSOR_MARK)) return;

    if (this.tree.overlapsTemplate(documentSpan(mapped))) this.offerNothing();
  }

  /** Sets a context without choices. Without any context, the editor would offer the file's words. */
  private offerNothing(): void {
    const target = { resource: undefined, namespace: undefined };
    const nothing = { typed: '', key: '', alreadyUsed: [], choices: [] };
    const span = { start: this.at, end: this.at };
    this.found ??= { ...nothing, kind: 'choice', span, target, encoding: 'word' };
  }

  /** False for a `? key`, whose colon is on another line. */
  private isImplicit({ keySpan }: YamlEntry): boolean {
    const before = this.tree.text.slice(Math.max(0, keySpan.start - 100), keySpan.start);
    return !/(?:^|[\s{,])\?\s+$/.test(before);
  }

  /** Undefined if the cursor is outside the text, or the text has a template. */
  private textAtCursor(mapped: MappedText) {
    const whole = documentSpan(mapped);
    return this.tree.overlapsTemplate(whole) ? undefined : removeCursorMark(mapped, this.at);
  }

  private isIn(span: Span): boolean {
    return contains(span, this.at);
  }
}

// A mark is inserted at the cursor before parsing. So even an empty value has a scalar to find.

/** A private-use character: users do not type it, and YAML treats it as a letter. */
export const CURSOR_MARK = '\ue000';

interface MarkedText {
  /** The text without the cursor mark. */
  readonly text: string;
  /** The offset at which the mark was. */
  readonly cursor: number;
  /** A part of the text in the document without the mark. */
  place(span: Span): Span;
}

/** Takes the cursor's mark out of a text, and keeps its position. Undefined if the text lacks the mark. */
function removeCursorMark(mapped: MappedText, at: number): MarkedText | undefined {
  const cursor = mapped.text.indexOf(CURSOR_MARK);
  if (cursor < 0) return undefined;

  const text = mapped.text.slice(0, cursor) + mapped.text.slice(cursor + 1);
  const place = ({ start, end }: Span): Span => {
    // The mark represents an empty part at the cursor.
    if (start === end && start === cursor) return { start: at, end: at };

    const from = start < cursor ? start : start + 1;
    const to = end <= cursor ? end : end + 1;
    const marked = mapped.toDocument({ start: from, end: Math.max(from, to) });
    const unmarked = (offset: number): number => (offset > at ? offset - 1 : offset);
    return { start: unmarked(marked.start), end: unmarked(marked.end) };
  };

  return { text, cursor, place };
}

/** Says what a field may select: nothing if it defines labels, its own workload's Pods, or any object. */
function selectionScope({ form, options }: SelectorRule): 'own' | 'any' | 'nothing' {
  if (form === 'labels') return 'nothing';

  const selectsOwnPods = options.hasTemplate === true || form === 'keys';
  return selectsOwnPods ? 'own' : 'any';
}
