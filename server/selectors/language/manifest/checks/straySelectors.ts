/**
 * Selectors outside the fields of the table. In a built-in kind they are misplaced. Anywhere else, as in
 * Helm values, their shape is all that says what they are.
 */
import { isMap, isScalar, isSeq } from 'yaml';
import type { YamlEntry, YamlTree } from '../../yaml/yamlTree';
import type { DiagnosticCollector } from '../diagnosticCollector';
import { type KubeObject, plainDocument } from '../fields/kubeObject';
import {
  intendedField,
  parseFieldRules,
  type SelectorForm,
  type SelectorRule,
  type FieldTree,
  type ManifestSelectorField,
} from '../fields/selectorFields';
import { LABEL_SELECTOR_MEMBERS, unknownFieldText } from './unknownFields';
import type { LintDocument } from '../lintDocument';
import { FieldChecker } from './checkField';
import { checkWellKnownKeys } from './checkWellKnownKeys';

export function checkStraySelectors(
  collector: DiagnosticCollector,
  { objects, fields }: LintDocument,
): void {
  const objectNodes = new Set(objects.map(({ value }) => value.node));
  for (const object of objects.length > 0 ? objects : [plainDocument(collector.tree)]) {
    if (object.isBuiltIn && isInTable(object)) reportMisplacedFields(collector, object);
    else if (object.resource === undefined && HAS_SELECTOR_SHAPE.test(collector.tree.text)) {
      const checker = new FieldChecker(collector, object, fields);
      const before = collector.selectors.length;
      collector.guess(() => {
        for (const field of findSelectorsByShape(collector.tree, object, objectNodes)) {
          checker.check(field);
        }
      });
      checkWellKnownKeys(collector, collector.selectors.slice(before));
    }
  }
}

/** A map or list that is not a selector of the table. */
interface Place extends Omit<ManifestSelectorField, 'rule'> {
  /** The place's key; for an item, the key of its list. */
  readonly name: string;
  /** The known selector fields at or below this place. */
  readonly fields: FieldTree | undefined;
  readonly above?: Place;
}

/** Walks the maps and lists below `above`, except known selector fields. Descends where `visit` returns true. */
function visitPlaces(tree: YamlTree, above: Place, visit: (place: Place) => boolean): void {
  const { value: parent, name, path, fields } = above;
  const entries = tree.entries(parent).map((value): Place => {
    const key = String(value.key.value);
    const at = path === '' ? key : `${path}.${key}`;
    const below = fields?.fields.get(key);
    return { value, name: key, anchor: value.keySpan, path: at, fields: below, parent, above };
  });
  const items = tree.items(parent).map((value, i): Place => {
    const at = `${path}[${i}]`;
    return { value, name, anchor: value.span, path: at, fields: fields?.items, parent, above };
  });
  for (const each of [...entries, ...items]) {
    const { node, isEditable } = each.value;
    if ((isScalar(node) && !isTemplatedBlock(each)) || each.fields?.rule !== undefined) continue;
    if (each.anchor.start > tree.validUntil) return;

    // Aliases can form cycles. What they lead to is visited where it is written.
    if (visit(each) && isEditable) visitPlaces(tree, each, visit);
  }
}

/** Whether a template writes all lines below the key. False in maps of free text, such as `annotations`. */
function isTemplatedBlock({ above, value: { span, isBesideTemplate } }: Place): boolean {
  const isText = /^(?:annotations|volumeAttributes|options)$/.test(above?.name ?? '');
  return isBesideTemplate && span.start === span.end && !isText;
}

function rootPlace({ value, selectorFields: fields }: KubeObject): Place {
  return { value, parent: value, name: '', anchor: value.span, path: '', fields };
}

// Built-in kinds.

/** In built-in kinds, every field with such a name is in the table. */
const SELECTOR_FIELD_NAME =
  /^(?:(?:node|label|pod|namespace|object)Selector|nodeSelectorTerms|selector|labels|match(?:Labels|Expressions)|(?:a|nodeA|podA|podAntiA)ffinity|topologySpreadConstraints|\w+DuringExecution)$/;

/** Fields that hold data of any form, or are ignored in a manifest. */
const OPAQUE_FIELD = /^(?:parameters|status|managedFields)$/;

function reportMisplacedFields(collector: DiagnosticCollector, object: KubeObject): void {
  const { tree } = collector;
  visitPlaces(tree, rootPlace(object), (place) => {
    const { name, path, fields } = place;
    if (OPAQUE_FIELD.test(name) || holdsAnchors(place) || !hasCertainPath(tree, place)) {
      return false;
    }

    if (fields !== undefined || path.endsWith(']')) return true;

    // Where a template chooses the kind, the table has only the fields that all choices share.
    if (!SELECTOR_FIELD_NAME.test(name)) {
      return object.resource !== undefined || path !== `spec.${name}`;
    }

    const all = [...pathsOf(object.selectorFields, name)];

    // A volume's selector is meant only within a volume.
    const likely = all.filter((home) => path.includes('.volume') || !home.includes('.volume'));
    const homes = nearestPaths(path, likely.length > 0 ? likely : all);
    if (homes.length > 0) reportMisplaced(collector, place, homes);
    return homes.length === 0;
  });
}

/** Whether this is an extra top-level key, such as `x-defaults`, that seems to exist only to hold YAML anchors. */
function holdsAnchors({ name, path, fields, value: { node } }: Place): boolean {
  if (fields !== undefined || path !== name) return false;
  return node?.anchor !== undefined || /^(?:x-|[._])/.test(name);
}

function isInTable({ selectorFields }: KubeObject): boolean {
  return [...selectorFields.fields.keys()].some((name) => name !== 'metadata');
}

/** Whether we know the key's path. We do not if it is misspelled, or a template may write it or its parent. */
function hasCertainPath(tree: YamlTree, { parent, anchor, name, fields, above }: Place): boolean {
  if (fields !== undefined || !isMap(parent.node)) return true;
  if (above?.fields !== undefined && intendedField(above.fields, name) !== undefined) return false;
  return !tree.isTemplated(name, anchor) && tree.hasCertainParent(parent, anchor);
}

/** Says where a misplaced field belongs. Marks the outermost key to move, such as the `to` around a `podSelector`. */
function reportMisplaced(
  collector: DiagnosticCollector,
  place: Place,
  homes: readonly string[],
): void {
  const owner = place.above?.path.endsWith(']') === true ? place.above.above : place.above;
  const outer = homes
    .map((home) => home.replace(/(?:\[\])?\.\w+$/, ''))
    .filter((home) => home.endsWith(`.${owner?.name ?? ''}`));
  if (owner !== undefined && owner.fields === undefined && outer.length > 0) {
    reportMisplaced(collector, owner, outer);
    return;
  }

  const advice = `Move it to ${homes.join(' or ')}.`;
  collector.add(place.anchor, 'request', unknownFieldText(place.path), [], advice);
}

/** The fields within a selector, which the table does not list. */
const MEMBERS: Readonly<Partial<Record<SelectorForm, readonly string[]>>> = {
  object: LABEL_SELECTOR_MEMBERS,
  nodes: ['nodeSelectorTerms', 'nodeSelectorTerms[].matchExpressions'],
  term: ['matchExpressions'],
};

/** The paths at which the table has a field of this name. */
function* pathsOf({ rule, fields, items }: FieldTree, name: string, path = ''): Generator<string> {
  // A Service has its labels directly in the selector.
  if (rule?.form === 'map' && name === 'matchLabels' && path.endsWith('.selector')) {
    yield path.slice(1);
  }

  const members = (rule && MEMBERS[rule.form]) ?? [];
  for (const key of [...members, ...fields.keys()]) {
    if (`.${key}`.endsWith(`.${name}`)) yield `${path}.${key}`.slice(1);
  }

  for (const [key, below] of fields) yield* pathsOf(below, name, `${path}.${key}`);
  if (items !== undefined) yield* pathsOf(items, name, `${path}[]`);
}

/**
 * The paths that have most of the keys of `path`. Of these, it picks those that share the longest
 * start with it, and then the least deep.
 */
function nearestPaths(path: string, others: readonly string[]): string[] {
  const steps = path.replace(/\[\d+\]/g, '[]').split('.');
  const shared = (other: string): number =>
    other.split('.').findIndex((step, i) => step !== steps[i]);

  // A block that is indented too little has lost its start, but not its own keys.
  const keys = new Set(path.split(/[.[\]]/));
  const sharedKeys = (other: string): number =>
    new Set(other.split(/[.[\]]/).filter((key) => key !== '' && keys.has(key))).size;
  const compare = (a: string, b: string): number =>
    sharedKeys(b) - sharedKeys(a) ||
    shared(b) - shared(a) ||
    a.split('.').length - b.split('.').length;
  const [nearest = ''] = others.toSorted(compare);
  return others.filter((other) => compare(other, nearest) === 0);
}

// Other documents.

/** Every shape has one of these keys. */
const HAS_SELECTOR_SHAPE = /matchLabels|matchExpressions|nodeSelector/;

/** Schemas describe selectors with the same keys. */
const SCHEMA_FIELD = /^(?:properties|patternProperties|definitions|\$defs|openAPIV3Schema)$/;

/** Finds selectors that the table does not list. Skips `objectNodes`: an object in a wrapper is checked by itself. */
function findSelectorsByShape(
  tree: YamlTree,
  object: KubeObject,
  objectNodes: ReadonlySet<unknown>,
): ManifestSelectorField[] {
  const found: ManifestSelectorField[] = [];
  const isKnown = isInTable(object);
  visitPlaces(tree, rootPlace(object), (place) => {
    if (SCHEMA_FIELD.test(place.name) || objectNodes.has(place.value.node)) return false;

    // The table leaves out some selectors of its kinds on purpose.
    if (isKnown && !/\bvalues/.test(place.path)) return true;

    const { name, above } = place;
    if (OTHER_SELECTOR.test(name)) return false;
    if (hasOtherExpressions(tree, place)) return true;

    const isLabels = name === 'matchLabels' && above && hasOtherExpressions(tree, above);
    const rule = isLabels ? shapeRule('map -') : ruleByShape(place, tree.entries(place.value));
    if (rule !== undefined) found.push({ ...place, rule });
    return rule === undefined;
  });
  return found;
}

/** The name says that the field selects by something other than labels. */
const OTHER_SELECTOR = /(?:field|annotation)s?Selectors?$/i;

/** A path into an object, such as `.spec.nodeName`. */
const OBJECT_PATH = /^[$({]*\.[a-z]\w*[.[]/;

/** Whether `matchExpressions` has a quota's scopes, paths as keys, or items of another form. */
function hasOtherExpressions(tree: YamlTree, { name, value }: Place): boolean {
  return tree.itemsAt(value, 'matchExpressions').some((item) => {
    const key = tree.field(item, 'key')?.node;
    if (key === undefined && /scopes?Selectors?$/i.test(name)) return true;

    // Policies list CEL expressions here. In a selector, a text is a mistake.
    if (isScalar(item.node)) return !/selector|affinity|preference/i.test(name);
    if (isScalar(key)) return OBJECT_PATH.test(String(key.value));

    const members = tree.entries(item);

    // `- app: web` is a mistake in a label selector, but no label has a map as its value.
    return members.some((member) => member.key.value === 'scopeName' || isMap(member.node));
  });
}

function ruleByShape(
  { name, path }: Place,
  entries: readonly YamlEntry[],
): SelectorRule | undefined {
  const keys = entries.map(({ key }) => String(key.value));
  const [labels, list] = LABEL_SELECTOR_MEMBERS.map((key) => entries[keys.lastIndexOf(key)]?.node);
  if (isSeq(labels) || isMap(list)) return undefined;

  const hasLabels = isFlatMap(labels);
  if (!hasLabels && !isSeq(list)) return nodeLabelsRule(name, entries);
  if (!hasLabels && /^(?:node|preference)/i.test(name)) return shapeRule('term nodes');

  // Other tools add members of their own. Only a near miss of ours is reported.
  const own = keys.filter((key) => !/^match(?:label|expression)/i.test(key));
  const rule = shapeRule(`object ${selectedResource(path)}`);
  const members = [...LABEL_SELECTOR_MEMBERS, ...own];
  return rule && { ...rule, options: { ...rule.options, members } };
}

function nodeLabelsRule(name: string, entries: readonly YamlEntry[]): SelectorRule | undefined {
  const isLabel = ({ key, node }: YamlEntry): boolean =>
    isScalar(node) && !SETTING.test(String(key.value));
  const isLabels = name === 'nodeSelector' && entries.length > 0 && entries.every(isLabel);
  return isLabels ? shapeRule('map nodes') : undefined;
}

/** Some charts have settings under `nodeSelector` in place of labels. */
const SETTING = /^(?:enabled?|key|value|operator)$/;

function isFlatMap(node: unknown): boolean {
  return isMap(node) && !node.items.some(({ value }) => isMap(value) || isSeq(value));
}

function selectedResource(path: string): string {
  if (path.endsWith('amespaceSelector')) return 'namespaces';
  if (path.endsWith('odeSelector')) return 'nodes';

  return /podSelector$|(?:ffinity|topologySpreadConstraints)\b.*labelSelector$/.test(path)
    ? 'pods'
    : '-';
}

function shapeRule(formAndResource: string): SelectorRule | undefined {
  return parseFieldRules([`. ${formAndResource} - wildcards`], new Map())[0];
}
