/** Finds the fields of an object that hold selectors or labels, by the table in `selectorFieldTable.ts`. */
import { isMap, isSeq } from 'yaml';
import type { Span } from '#engine/kube/selectors/index';
import type { EmptyMeaning } from '../../model';
import type { YamlEntry, YamlTree, YamlValue } from '../../yaml/yamlTree';
import { BUILT_IN_KINDS, CUSTOM_FRAGMENTS, CUSTOM_KINDS, FRAGMENTS } from './selectorFieldTable';
import { cached } from '../../cached';

/** How labels are written in a place. */
const FORMS = [
  'object', // `metav1.LabelSelector`
  'map', // labels as a map, all of which are required
  'nodes', // `core/v1.NodeSelector`: alternatives
  'term', // a single `core/v1.NodeSelectorTerm`
  'requirements', // a list of requirements
  'topology', // `core/v1.TopologySelectorTerm`
  'labels', // the labels of an object
  'labelText',
  'fieldText',
  'annotationText', // a label selector that is matched against annotations
  'members', // an object with no other members than those that the option names
  'key', // the key of a label
  'keys',
] as const;

export type SelectorForm = (typeof FORMS)[number];

/** Operators that are known beside `In`, `NotIn`, `Exists` and `DoesNotExist`, or fewer than these. */
const OPERATOR_SETS = ['label', 'node', 'review', 'karpenter', 'inOnly'] as const;

export type OperatorSet = (typeof OPERATOR_SETS)[number];

/** What a selector is for. It decides which objects may be meant, and which other checks run. */
const PURPOSES = [
  'service', // sends traffic to Pods, which often have its name
  'budget',
  'monitor', // scrapes objects that often have its name; may have `spec.namespaceSelector`
  'policy', // applies to objects that may have its name, and are often in another folder
  'peer', // the other end of the traffic in a policy
  'reference', // any other: its owner's name says nothing about the objects
] as const;

export type Purpose = (typeof PURPOSES)[number];

export interface SelectorRule {
  /** The field's path, with `[]` for the items of a list. */
  readonly path: string;
  readonly form: SelectorForm;
  /** The resource whose labels are meant, as kubectl names it. */
  readonly resource: string | undefined;
  readonly isOwnNamespace: boolean;
  readonly emptyMeaning: EmptyMeaning;
  readonly absentMeaning: EmptyMeaning;
  readonly options: FieldOptions;
}

export interface FieldOptions {
  /** Absent if the selector is not compared with other objects. */
  readonly purpose?: Purpose;
  /** A sentence about what goes wrong if the selector misses. */
  readonly effect?: string;
  /** The labels of the `template` beside it have to match. */
  readonly hasTemplate?: boolean;
  /** The kind's name in upstream's error for an empty selector. */
  readonly kindInError?: string;
  /** The Go type that has the field, which its decoder names. */
  readonly goType?: string;
  /** Paths beside it that lead into other namespaces, unless they are null, false or an empty list. */
  readonly namespaceFields?: readonly string[];
  /** What upstream calls the field in its errors. */
  readonly errorPath?: string;
  readonly operators?: OperatorSet;
  /** An empty selector means what people may not expect. */
  readonly isSurprising?: boolean;
  /** Labels may be patterns: see `LABEL_PATTERN`. */
  readonly hasWildcards?: boolean;
  /** Keys may have a source, and some are Cilium's own: see `ciliumSelector.ts`. */
  readonly isCilium?: boolean;
  /** In Istio's root namespace, it selects from all namespaces. */
  readonly isMeshWide?: boolean;
  /** The program that reads this field converts numbers to strings. */
  readonly isTyped?: boolean;
  readonly isDeprecated?: boolean;
  /** The API server takes it as it is; what is wrong with it shows later. */
  readonly isUnchecked?: boolean;
  /** The API server does not validate the values. */
  readonly isLenient?: boolean;
  /** The API server warns of old keys, with the key after the field or without it. */
  readonly warns?: 'key' | 'whole';
  /** The field beside it that takes the same in the other form, in place of this one. */
  readonly alternativeField?: string;
  /** All the members that the object may have. */
  readonly members?: readonly string[];
  /** A sibling field names the kind of the selected objects. */
  readonly isKindBeside?: boolean;
  /** Whose selector Kubernetes makes. */
  readonly generated?: 'job' | 'cronJob';
}

const EMPTY_MEANINGS: readonly EmptyMeaning[] = [
  'all',
  'none',
  'own',
  'refused',
  'filled',
  'spread',
];

function parseSections(table: string): { title: string; lines: string[] }[] {
  const sections: { title: string; lines: string[] }[] = [];
  for (const line of table.split('\n').filter((each) => each.trim() !== '')) {
    if (line.startsWith(' ')) sections.at(-1)?.lines.push(line.trim());
    else sections.push({ title: line, lines: [] });
  }

  return sections;
}

/** Parses lines of the table of selector fields into rules with whole paths, and expands the fragments. */
export function parseFieldRules(
  lines: readonly string[],
  fragments: ReadonlyMap<string, readonly string[]>,
  above = '',
): SelectorRule[] {
  return lines.flatMap((line) => {
    const [field = '', miss] = line.split(' => ');
    const words = field.split(' ');
    const included = words.at(-1)?.startsWith('+') === true ? words.pop()?.slice(1) : undefined;
    if (included === undefined) return [parseFieldRule(words, above, parseMiss(miss))];
    if (miss !== undefined) throw new Error(`a fragment takes no purpose in ${line}`);

    const path = joinPath(above, words[0] ?? '');
    const found = fragments.get(included.replace(/@all$/, ''));
    if (found === undefined) throw new Error(`no fragment ${included}`);

    const rules = parseFieldRules(found, fragments, path);
    return included.endsWith('@all')
      ? rules.map((it) => ({ ...it, isOwnNamespace: false }))
      : rules;
  });
}

function joinPath(above: string, path: string): string {
  if (path === '.') return above;
  return above === '' || path === '' ? above + path : `${above}.${path}`;
}

function parseMiss(text: string | undefined): FieldOptions {
  if (text === undefined) return {};

  const [name, effect] = text.split(/: (.*)/);
  const purpose = PURPOSES.find((each) => each === name);
  if (purpose === undefined) throw new Error(`no purpose in ${text}`);
  return effect === undefined ? { purpose } : { purpose, effect };
}

function parseFieldRule(words: readonly string[], above: string, miss: FieldOptions): SelectorRule {
  const [path = '', formText = '', selects = '-', meanings = '-', ...optionTexts] = words;
  const form = FORMS.find((each) => each === formText);
  if (form === undefined) throw new Error(`no form ${formText} in ${words.join(' ')}`);

  const [empty = '', absent = ''] = meanings.split('/');
  const [resource = '', namespace] = selects.split('@');
  return {
    path: joinPath(above, path),
    form,
    resource: resource === '-' ? undefined : resource,
    isOwnNamespace: namespace === 'own',
    emptyMeaning: EMPTY_MEANINGS.find((each) => each === empty) ?? 'unknown',
    absentMeaning: EMPTY_MEANINGS.find((each) => each === absent) ?? 'unknown',
    options: optionTexts.reduce((all, text) => ({ ...all, ...parseOption(text) }), miss),
  };
}

function parseOption(text: string): FieldOptions {
  const [name = '', value = ''] = text.split('=');
  switch (name) {
    case 'namespaceFields':
      return { namespaceFields: value.split(',') };
    case 'members':
      return { members: value.split(',') };
    case 'operators':
      return { operators: OPERATOR_SETS.find((each) => each === value) ?? 'label' };
    case 'warns':
      return { warns: value === 'whole' ? 'whole' : 'key' };
    case 'kindInError':
    case 'goType':
    case 'errorPath':
    case 'alternativeField':
      return { [name]: value };
  }

  const options = FLAGS.get(name);
  if (options === undefined) throw new Error(`no option ${name}`);
  return options;
}

const FLAGS: ReadonlyMap<string, FieldOptions> = new Map<string, FieldOptions>([
  ['template', { hasTemplate: true }],
  ['surprising', { isSurprising: true }],
  ['wildcards', { hasWildcards: true }],
  ['cilium', { isCilium: true, isUnchecked: true }],
  ['meshWide', { isMeshWide: true }],
  ['typed', { isTyped: true }],
  ['deprecated', { isDeprecated: true }],
  ['unchecked', { isUnchecked: true }],
  ['lenient', { isLenient: true }],
  ['kindBeside', { isKindBeside: true }],
  ['job', { generated: 'job' }],
  ['cronJob', { generated: 'cronJob' }],
]);

/** The rules that both lists have, each reduced to what both agree on. */
function commonRules(
  some: readonly SelectorRule[],
  others: readonly SelectorRule[],
): SelectorRule[] {
  return some.flatMap((rule) => {
    const other = others.find(({ path, form }) => path === rule.path && form === rule.form);
    return other === undefined ? [] : [commonRule(rule, other)];
  });
}

function commonRule(rule: SelectorRule, other: SelectorRule): SelectorRule {
  const otherOptions = new Map(Object.entries(other.options));
  const options = Object.entries(rule.options).filter(
    ([name, value]) => String(value) === String(otherOptions.get(name)),
  );
  return {
    ...rule,
    resource: rule.resource === other.resource ? rule.resource : undefined,
    isOwnNamespace: rule.isOwnNamespace && other.isOwnNamespace,
    emptyMeaning: rule.emptyMeaning === other.emptyMeaning ? rule.emptyMeaning : 'unknown',
    absentMeaning: rule.absentMeaning === other.absentMeaning ? rule.absentMeaning : 'unknown',
    options: Object.fromEntries(options),
  };
}

// The rules of one kind as a tree, in the shape of its objects.

export interface FieldTree {
  readonly rule: SelectorRule | undefined;
  readonly fields: ReadonlyMap<string, FieldTree>;
  /** The names of `fields`, by their `looseName`. */
  readonly names: ReadonlyMap<string, string>;
  readonly items: FieldTree | undefined;
}

const fragments: ReadonlyMap<string, readonly string[]> = new Map(
  parseSections(FRAGMENTS + CUSTOM_FRAGMENTS).map(({ title, lines }) => [title, lines]),
);

/** The rules of one kind. They are parsed when an object has that kind. */
export class KindRules {
  private parsed: readonly SelectorRule[] | undefined;
  private tree: FieldTree | undefined;

  constructor(
    /** `apps`, or `policy/v1` where the version matters; `core` for the empty group. */
    readonly group: string,
    /** `*` for all of the group. */
    readonly kind: string,
    /** The same array for all kinds of one section of the table. */
    readonly lines: readonly string[],
  ) {}

  get rules(): readonly SelectorRule[] {
    return (this.parsed ??= parseFieldRules(this.lines, fragments));
  }

  get node(): FieldTree {
    return (this.tree ??= buildTree([...METADATA_LABELS, ...this.rules]));
  }
}

function parseKinds(table: string): KindRules[] {
  return parseSections(table).flatMap(({ title, lines }) => {
    const [groups = '', kinds = ''] = title.split(' ');
    return groups
      .split(',')
      .flatMap((group) => kinds.split(',').map((kind) => new KindRules(group, kind, lines)));
  });
}

/** @internal For tests. */
export const BUILT_IN_TABLE = parseKinds(BUILT_IN_KINDS);
/** @internal For tests. */
export const CUSTOM_TABLE = parseKinds(CUSTOM_KINDS);

/** The custom kinds that have a selector which is compared with other objects. */
export const comparedKinds = (): KindRules[] =>
  CUSTOM_TABLE.filter(({ rules }) => rules.some(({ options }) => options.purpose));

const METADATA_LABELS = parseFieldRules(['metadata.labels labels'], fragments);

const tables: readonly KindRules[] = [...BUILT_IN_TABLE, ...CUSTOM_TABLE];

const byGroupAndKind: ReadonlyMap<string, KindRules> = new Map(
  tables.map((each) => [`${each.group} ${each.kind}`, each]),
);

/** The fields of a kind that is not in the table. */
const PLAIN_OBJECT = buildTree(METADATA_LABELS);

interface MutableFieldTree {
  rule: SelectorRule | undefined;
  fields: Map<string, MutableFieldTree>;
  names: Map<string, string>;
  items: MutableFieldTree | undefined;
}

export function emptyTree(): MutableFieldTree {
  return { rule: undefined, fields: new Map(), names: new Map(), items: undefined };
}

function buildTree(rows: readonly SelectorRule[]): FieldTree {
  const root = emptyTree();
  for (const rule of rows) {
    let at = root;
    for (const step of rule.path.split(/\.|(?=\[\])/)) at = childTree(at, step);
    at.rule = rule;
  }

  return root;
}

function childTree(at: MutableFieldTree, step: string): MutableFieldTree {
  if (step === '[]') return (at.items ??= emptyTree());

  at.names.set(looseName(step), step);
  return cached(at.fields, step, emptyTree);
}

/** Looks up the rules for a kind's selector fields. Undefined for a kind that is not in the table. */
export function findKind(apiVersion: string, kind: string): KindRules | undefined {
  const group = apiGroup(apiVersion);
  return (
    byGroupAndKind.get(`${apiVersion} ${kind}`) ??
    byGroupAndKind.get(`${group} ${kind}`) ??
    byGroupAndKind.get(`${group} *`)
  );
}

/** An object's versions and kinds. A template may choose among several. */
export interface WrittenKind {
  readonly versions: readonly WrittenVersion[];
  /** Empty if a template fills in the kind. */
  readonly kinds: readonly string[];
}

/** A member is undefined if a template fills it in. */
export interface WrittenVersion {
  readonly apiVersion: string | undefined;
  readonly group: string | undefined;
}

/** The selector fields of a kind. If several kinds may be meant, only what they all agree on. */
export function fieldsOfWrittenKind({ versions, kinds }: WrittenKind): FieldTree {
  const meant = versions.flatMap((version) =>
    kinds.flatMap((kind) => possibleKinds(version, kind)),
  );
  const [first, ...others] = meant;
  if (first === undefined || others.includes(undefined)) return PLAIN_OBJECT;

  const known = others.flatMap((each) => each ?? []);
  if (known.every(({ lines }) => lines === first.lines)) return first.node;

  const shared = known.reduce((rows, each) => commonRules(rows, each.rules), first.rules);
  return buildTree([...METADATA_LABELS, ...shared]);
}

/** The kinds that may be meant; undefined stands for a kind that is in no table. */
function possibleKinds(
  { apiVersion, group }: WrittenVersion,
  kind: string,
): (KindRules | undefined)[] {
  if (apiVersion !== undefined) return [findKind(apiVersion, kind)];

  const mayBe = (each: KindRules): boolean =>
    group === undefined || each.group.replace(/\/.*/, '') === group;
  const named = tables.filter((each) => each.kind === kind && mayBe(each));
  return named.length > 0 ? named : [byGroupAndKind.get(`${group ?? ''} *`)];
}

/** The group of an `apiVersion`, with `core` for the empty group, as in the table. */
export function apiGroup(apiVersion: string): string {
  const slash = apiVersion.indexOf('/');
  return slash < 0 ? 'core' : apiVersion.slice(0, slash);
}

export const KUSTOMIZATION = 'kustomize.config.k8s.io/v1beta1';

// Visits the fields of an object that have a rule.

export interface ManifestSelectorField {
  readonly rule: SelectorRule;
  readonly value: YamlValue;
  /** The key that begins it; in a list the item itself. */
  readonly anchor: Span;
  /** As Kubernetes writes it in its errors, such as `spec.ingress[0].from[1].podSelector`. */
  readonly path: string;
  /** The map that holds it, or the list. */
  readonly parent: YamlValue;
}

export interface FieldVisitor {
  /** Receives each selector, and the labels of the object and its templates. */
  readonly visitField: (field: ManifestSelectorField) => void;
  /** Receives a field that a later one of the same name replaces. */
  readonly visitRepeated?: (entry: YamlEntry, later: YamlEntry) => void;
  /** Receives a key that is almost the name of a field, such as `nodeselector`. */
  readonly visitMisspelled?: (entry: YamlEntry, path: string, meant: string) => void;
  /** Receives each map and list around them, whatever is written in its place. */
  readonly visitContainer?: (value: YamlValue, anchor: Span, type: 'map' | 'list') => void;
  /** Takes a templated key in an affinity for both the required and the preferred terms. */
  readonly triesTemplatedKeys?: boolean;
}

const REQUIRED_TERMS = 'requiredDuringSchedulingIgnoredDuringExecution';

/** Calls the visitor for each selector field of an object. Goes no deeper than the table does. */
export function visitSelectorFields(
  tree: YamlTree,
  node: FieldTree,
  object: YamlValue,
  visitor: FieldVisitor,
  path = '',
): void {
  if (node.fields.size > 0 && isMap(object.node)) {
    for (const entry of entriesWithRules(tree, node, object, visitor)) {
      const name = String(entry.key.value);
      const below = node.fields.get(name);
      const at = path === '' ? name : `${path}.${name}`;
      if (below === undefined) {
        visitor.visitMisspelled?.(entry, at, intendedField(node, name) ?? name);
        continue;
      }

      const place = { value: entry, anchor: entry.keySpan, path: at, parent: object };
      visitValue(tree, below, place, visitor);
    }
  }

  if (visitor.triesTemplatedKeys && node.fields.has(REQUIRED_TERMS)) {
    for (const value of tree.entries(object).filter((it) => tree.overlapsTemplate(it.keySpan))) {
      for (const [name, below] of node.fields) {
        const place = { value, anchor: value.keySpan, path: `${path}.${name}`, parent: object };
        visitValue(tree, below, place, visitor);
      }
    }
  }

  const { items } = node;
  if (items === undefined || !isSeq(object.node)) return;

  tree.items(object).forEach((value, i) => {
    const place = { value, anchor: value.span, path: `${path}[${i}]`, parent: object };
    visitValue(tree, items, place, visitor);
  });
}

function visitValue(
  tree: YamlTree,
  node: FieldTree,
  place: Omit<ManifestSelectorField, 'rule'>,
  visitor: FieldVisitor,
): void {
  const { value, anchor, path } = place;
  if (node.rule !== undefined) visitor.visitField({ ...place, rule: node.rule });
  else if (node.fields.size === 0) visitor.visitContainer?.(value, anchor, 'list');
  else if (node.items === undefined) visitor.visitContainer?.(value, anchor, 'map');
  visitSelectorFields(tree, node, value, visitor, path);
}

/** The entries of a map that the table knows, even if misspelled. Skips keys that have no colon yet. */
function entriesWithRules(
  tree: YamlTree,
  node: FieldTree,
  object: YamlValue,
  { visitRepeated }: FieldVisitor,
): YamlEntry[] {
  const found = new Map<string, YamlEntry>();
  const alternatives: YamlEntry[] = [];
  const isKnown = (key: unknown): boolean =>
    typeof key === 'string' && intendedField(node, key) !== undefined;
  for (const entry of tree.entries(object, isKnown)) {
    if (entry.isMissingColon) continue;

    const name = String(entry.key.value);
    const earlier = found.get(name);
    found.set(name, entry);
    if (earlier === undefined) continue;

    // The last of duplicate keys wins, unless a template chooses one of them.
    if (tree.isSameBranch(earlier.keySpan, entry.keySpan)) visitRepeated?.(earlier, entry);
    else alternatives.push(earlier);
  }

  return [...alternatives, ...found.values()];
}

/** The field that a key means, even if it is misspelled. */
export function intendedField({ fields, names }: FieldTree, key: string): string | undefined {
  if (fields.has(key)) return key;

  // YAML takes an indentation of no-break spaces as part of the key.
  return key.startsWith('\u00a0') ? key.trim() : names.get(looseName(key));
}

/** Normalizes a field name, so that case, separators and a plural do not count. */
function looseName(name: string): string {
  return name.toLowerCase().replace(/[\s_-]|s$/g, '');
}
