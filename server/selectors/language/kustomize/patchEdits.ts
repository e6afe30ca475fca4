/** Reads which fields of which objects a patch or a replacement changes. */
import { isCollection, isMap, isSeq } from 'yaml';
import {
  labelKeyErrors,
  labelValueErrors,
  textOperators,
  validateLabelExpression,
  type LabelSelectorExpression,
  type Span,
} from '#engine/kube/selectors/index';
import type { SelectorRequirement } from '../model';
import { checkSelectorText } from '../selectors/checkSelector';
import { tryParseYaml } from '../yaml/parseYaml';
import { scalarValue, stringValue, type YamlTree, type YamlValue } from '../yaml/yamlTree';
import { normalizeKeys } from './kustomizationKeys';

/** Keys and list indexes. `*` stands for any item. */
export type FieldPath = readonly string[];

export const ID_PARTS = ['kind', 'group', 'version', 'name', 'namespace'] as const;

export const NAME_PATH: FieldPath = ['metadata', 'name'];

/** Upstream: `Selector` (`sigs.k8s.io/kustomize/api/types`). The parts of the id are patterns. */
export interface PatchTarget extends Partial<Record<(typeof ID_PARTS)[number], string>> {
  readonly requirements?: readonly SelectorRequirement[];
  /** It has conditions that we do not evaluate. */
  readonly isUnsure?: boolean;
  /** It may use any name that the object has had. The `target` of a patch uses the first or the last. */
  readonly usesAnyName?: boolean;
}

export interface FieldEdit {
  readonly target: PatchTarget;
  readonly path: FieldPath;
  /** What it writes is invalid or unknown. */
  readonly mayBeInvalid?: boolean;
  /** The string that it writes. Undefined for a removal, null for anything else. */
  readonly text?: string | null | undefined;
  /** It writes a list that is not empty. */
  readonly hasItems?: boolean;
  readonly isJsonPatch?: boolean;
  /** Where it is written. */
  readonly span?: Span | undefined;
  /** The requirements that it writes into the selectors of spread constraints. */
  readonly spreads?: readonly SelectorRequirement[] | undefined;
}

/** A patch or replacement in a file of its own. */
export interface EditFile {
  readonly file: string;
  readonly target: PatchTarget | undefined;
  /** It is a configuration or a transformer. */
  readonly isSetting?: boolean;
}

export const UNKNOWN_EDIT: FieldEdit = { target: { isUnsure: true }, path: [], text: null };

const LABEL_FIELD = /^(?:labels|\w*[sS]elector|affinity|topologySpreadConstraints|ingress|egress)$/;
const LABEL_PARENT = /^(?:metadata|spec|template|jobTemplate)$/;

export function mayChangeLabels({ path, text }: FieldEdit): boolean {
  if (path.length === 0) return text !== undefined;
  return path.some((step) => LABEL_FIELD.test(step)) || LABEL_PARENT.test(path.at(-1) ?? '');
}

export function splitApiVersion(apiVersion = ''): { group: string; version: string } {
  const [version = '', group = ''] = apiVersion.split('/').reverse();
  return { group, version };
}

export function parseTarget(tree: YamlTree, value: YamlValue): PatchTarget {
  const selector = tree.mappedText(tree.field(value, 'labelSelector')?.node);
  const checked = selector && checkSelectorText('label', selector);
  const isTemplated = (at: YamlValue): boolean => tree.isTemplated(stringValue(at) ?? '', at.span);
  const patternAt = (at?: YamlValue): string => (at && !isTemplated(at) && stringValue(at)) || '';
  const isUnsure =
    checked?.isSound === false ||
    tree.field(value, 'annotationSelector') !== undefined ||
    tree.entries(value).some(isTemplated);
  const id = ID_PARTS.map((part) => [part, patternAt(tree.field(value, part))] as const);
  return { ...Object.fromEntries(id), requirements: checked?.requirements ?? [], isUnsure };
}

/** Lists the fields that a text of strategic merge patches, a JSON patch or replacements changes. */
export function parseEdits(
  text: string,
  target: PatchTarget | undefined,
  readItem = editsOf,
): FieldEdit[] {
  const trees = tryParseYaml(text);
  const edits = trees?.flatMap((tree) => {
    const root = tree.root();
    const items = isSeq(root.node) ? tree.items(root) : [root];
    const found = items.flatMap((item) => readItem(tree, item, target));
    return tree.syntaxFault || tree.isExhausted ? [UNKNOWN_EDIT] : found;
  });
  return edits ?? [UNKNOWN_EDIT];
}

export function editsOf(tree: YamlTree, item: YamlValue, target?: PatchTarget): FieldEdit[] {
  const text = (path: string): string => stringValue(tree.fieldAt(item, path)) ?? '';
  if (text('op') !== '') return jsonPatchEdits(tree, item, target ?? {});

  if (tree.entries(item, (key) => /^targets$/i.test(String(key))).length > 0) {
    normalizeKeys(tree, item);
    return tree.itemsAt(item, 'targets').flatMap((each) => replacementEdits(tree, each));
  }

  const [name, namespace] = [text('metadata.name'), text('metadata.namespace')];
  const id = { ...splitApiVersion(text('apiVersion')), kind: text('kind'), name, namespace };
  const own = { ...id, usesAnyName: true };

  // Custom kinds have no schema, so their lists are replaced.
  const mergesLists = !text('apiVersion').includes('.');
  return mergedFields(tree, item, mergesLists, [])
    .filter(([path]) => !/^(?:apiVersion|kind|metadata\.name(?:space)?)$/.test(path.join('.')))
    .flatMap((field) => fieldEdits(tree, target ?? own, field));
}

/** The edits that set or remove one field. A map of valid labels removes the field, and then sets each label. */
function fieldEdits(
  tree: YamlTree,
  target: PatchTarget,
  [path, at]: Field,
  span = at?.span,
): FieldEdit[] {
  const mayBeInvalid = !isValid(tree, at, path);
  const isOpen = at && (isCollection(at.node) || tree.isTemplated(stringValue(at) ?? '', at.span));
  const text = mayBeInvalid || isOpen ? null : stringValue(at);
  const spreads = at && path.includes(SPREADS) ? spreadRequirements(tree, at, path) : [];
  const edit = { target, path, mayBeInvalid, text, span, ...(spreads.length > 0 && { spreads }) };
  if (at && tree.items(at).length > 0) return [{ ...edit, hasItems: true }];

  const isLabelMap = /^(?:labels|matchLabels|\w*[sS]elector)$/.test(path.at(-1) ?? '');
  if (!at || !isMap(at.node) || !isLabelMap || mayBeInvalid) return [edit];

  const labels = tree.entries(at, (key) => key !== '$patch');
  const parts = labels.flatMap((it) =>
    fieldEdits(tree, target, [[...path, String(it.key.value)], it]),
  );
  return [{ ...edit, text: undefined }, ...parts];
}

const SPREADS = 'topologySpreadConstraints';

/** The known requirements in what a patch writes to a spread constraint, or to their list. */
function spreadRequirements(
  tree: YamlTree,
  value: YamlValue,
  path: FieldPath,
): SelectorRequirement[] {
  return mergedFields(tree, value, true, path).flatMap(([steps, at]): SelectorRequirement[] => {
    if (at === undefined) return [];

    if (steps.at(-1) === 'matchExpressions') {
      return tree
        .items(at)
        .flatMap((item) => knownRequirement(tree, expressionAt(tree, item), item.span));
    }

    const [key = '', text = '?'] = [steps.at(-1), stringValue(at)];
    if (steps.at(-2) !== 'matchLabels') return [];

    const span = { start: at.isEditable ? at.region.start : at.span.start, end: at.span.end };
    const label = knownRequirement(tree, { key, operator: 'In', values: [text] }, span);
    return label.map((it) => ({ ...it, operator: '=' }));
  });
}

/** The requirement of an expression. None if it is invalid or templated. */
function knownRequirement(
  tree: YamlTree,
  expression: LabelSelectorExpression,
  span: Span,
): SelectorRequirement[] {
  const [key, values] = [expression.key, expression.values ?? []];
  const operator = textOperators.get(expression.operator);
  const isKnown =
    validateLabelExpression(expression, '').length === 0 && !tree.isTemplated(values.join(), span);
  return operator && isKnown ? [{ kind: 'label', key, operator, values, span }] : [];
}

/** Reads an item of `matchExpressions`. A value that is no string becomes an invalid one. */
function expressionAt(tree: YamlTree, item: YamlValue): LabelSelectorExpression {
  const [key = '', operator = ''] = ['key', 'operator'].map((it) =>
    stringValue(tree.field(item, it)),
  );
  const values = tree.itemsAt(item, 'values').map((it) => stringValue(it) ?? '?');
  return { key, operator, values };
}

function jsonPatchEdits(tree: YamlTree, item: YamlValue, target: PatchTarget): FieldEdit[] {
  const field = (name: string): string => stringValue(tree.field(item, name)) ?? '';
  if (field('op') === 'test') return [];

  return (field('op') === 'move' ? ['path', 'from'] : ['path']).flatMap((name) => {
    const steps = field(name).split('/').slice(1);
    const path = steps.map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~'));

    // Later operations reach the other items of the list by new indexes.
    const shifts = field('op') !== 'replace' && /^\d+$/.test(path.at(-1) ?? '');
    const value = tree.field(item, 'value');
    const edits = fieldEdits(tree, target, [path, value], (value ?? tree.field(item, name))?.span);
    const unknown = field('from') === '' ? {} : { mayBeInvalid: true, text: null };
    const list = shifts && { target: { ...target, isUnsure: true }, path: path.slice(0, -1) };
    return edits.map((edit) => ({ ...edit, ...unknown, ...list, isJsonPatch: true }));
  });
}

function replacementEdits(tree: YamlTree, item: YamlValue): FieldEdit[] {
  const target = { ...parseTarget(tree, tree.field(item, 'select') ?? item), usesAnyName: true };
  const paths = tree.itemsAt(item, 'fieldPaths').flatMap((each) => stringValue(each) ?? []);
  return (paths.length > 0 ? paths : ['metadata.name']).map((text) => {
    const steps = text.match(/\[[^[\]]*\]|(?:\\\.|[^.])+/g) ?? [];
    const path = steps.map((step) => (step.includes('=') ? '*' : step.replace(/[[\]\\]/g, '')));
    return { target, path, mayBeInvalid: true, text: null };
  });
}

/** The lists of a Pod that may hold selectors, and whose items a patch merges by a key. */
const MERGED_LIST = /^(?:containers|initContainers|volumes|topologySpreadConstraints)$/;

/** No selector is nested deeper. Aliases may form a cycle. */
const MAX_STEPS = 20;

type Field = readonly [FieldPath, (YamlValue | undefined)?];

/** The fields that a strategic merge patch sets or deletes. */
function mergedFields(tree: YamlTree, at: YamlValue, lists: boolean, path: FieldPath): Field[] {
  if (isSeq(at.node) && lists && MERGED_LIST.test(path.at(-1) ?? '')) {
    return tree.items(at).flatMap((item) => mergedFields(tree, item, lists, [...path, '*']));
  }

  const directive = stringValue(tree.field(at, '$patch'));
  if (directive === 'delete') return [[path]];
  if (directive === 'replace' || path.length > MAX_STEPS) return [[path, at]];
  if (!isMap(at.node)) return path.length > 0 ? [[path, at]] : [];

  return tree
    .entries(at)
    .flatMap((entry) => mergedFields(tree, entry, lists, [...path, String(entry.key.value)]));
}

/** Whether what a patch writes is certainly valid: a removal, or valid labels and expressions. */
function isValid(tree: YamlTree, at: YamlValue | undefined, path: FieldPath): boolean {
  const [name, text] = [path.at(-1) ?? '', stringValue(at)];
  if (name === 'operator') return text === 'In' || text === 'NotIn';
  if (name === 'key' || path.at(-2) === 'values' || path.length > MAX_STEPS) return false;
  if (path.at(-2) === 'matchExpressions') return at === undefined;
  if (!at || name === '$patch' || scalarValue(at.node)?.as === 'null') return true;

  if (isMap(at.node)) {
    return tree.entries(at).every((it) => isValid(tree, it, [...path, String(it.key.value)]));
  }

  if (name !== 'matchExpressions') {
    return text !== undefined && labelKeyErrors(name).length + labelValueErrors(text).length === 0;
  }

  return tree
    .items(at)
    .every((item) => validateLabelExpression(expressionAt(tree, item), '').length === 0);
}
