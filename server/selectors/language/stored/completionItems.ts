/** Makes completion items from a completion context and the stored labels. */
import { qualifiedName } from '#common/cluster/groupResource';
import { cellText, truncate } from '#common/text/escape';
import { counted, thousands } from '#common/text/numbers';
import { BUILT_IN } from '#engine/kube/resources/resources';
import { displayName } from '#engine/kube/resources/suggest';
import {
  escapeFieldValue,
  labelKeyErrors,
  labelValueErrors,
  parseFieldSelector,
  parseLabelSelector,
} from '#engine/kube/selectors/index';
import type { Edit } from '#common/sourceText/span';
import type { CompletionContext, CompletionChoice } from '../model';
import type { KnownCustomResource } from '../query/options';
import { fieldValues, builtInSelectableFields } from '../selectors/selectableFields';
import { encodeText } from '#common/sourceText/encodeText';
import { matchShareText } from './countText';
import type { CountedTexts } from '#engine/labelIndex/countedTexts';
import { FuzzySearch } from '#engine/labelIndex/fuzzySearch';
import type { LabelIndex, SelectorPair } from '#engine/labelIndex/labelIndex';
import { cached } from '../cached';
import { unlessInvalid } from '../selectors/copySelector';

export interface CompletionItem {
  /** The text to show: one line, without hidden characters. */
  readonly label: string;
  /** How many objects have this value, or what it means. May be empty. */
  readonly detail: string;
  readonly edit: Edit;
  /** The text as a user would type it. Editors filter by it. */
  readonly filterText: string;
  /** Offers are in the order of these texts. */
  readonly sortText: string;
  /** An object has this value, and matches the rest of the selector. */
  readonly fitsRest?: boolean;
}

/** The stored names that completion can offer. */
export interface StoredNames {
  /** The index for the resource and namespace at the cursor. */
  readonly index: LabelIndex | undefined;
  readonly namespaces: readonly string[];
  readonly customResources: readonly KnownCustomResource[];
  /** The built-in resources that the cluster lacks, as `PLURAL.GROUP`. */
  readonly unservedBuiltIns?: ReadonlySet<string> | undefined;
  /** The fields that the definition of the custom resource at the cursor makes selectable. */
  readonly customFields?: readonly string[] | undefined;
  /** The Nodes, if their labels were read already. */
  readonly nodes?: LabelIndex | undefined;
}

/** Nobody reads a longer list, and typing more narrows it. */
const MAX_ITEMS = 200;
/** The most extra candidates to fetch in place of the values that the selector already has. */
const MAX_EXCLUDED = 1000;
/** In UTF-16 units. Longer texts are not names or labels, and are not offered. */
const MAX_LENGTH = 1000;

export function completionItems(context: CompletionContext, known: StoredNames): CompletionItem[] {
  const given = new Set(context.alreadyUsed);
  const candidates = findCandidates(context, known, MAX_ITEMS + Math.min(given.size, MAX_EXCLUDED));
  const left = candidates.filter(({ text }) => !given.has(text) && isValid(context, text));
  const { isScopeUnknown, isOnSomeNodes } = context.target;
  const isUncounted = (isScopeUnknown ?? isOnSomeNodes) && known.index !== undefined;
  return left
    .slice(0, MAX_ITEMS)
    .map((candidate) => (isUncounted ? { ...candidate, detail: 'not counted' } : candidate))
    .flatMap((candidate, i) => toCompletionItem(candidate, context, i));
}

function findCandidates(context: CompletionContext, known: StoredNames, most: number): Candidates {
  const { typed, key, choices } = context;
  const { index } = known;
  const among = (all: readonly StoredCandidate[]): Candidates => filterCandidates(all, typed, most);
  switch (context.kind) {
    case 'labelKey':
      return storedCandidates(index?.labelKeys, index, typed, most);
    case 'labelValue':
      return valueCandidates((among) => index?.labelValues(key, among), context, index, most);
    case 'fieldValue':
      return fieldValueCandidates(context, known, most);
    case 'fieldName':
      return among(fieldCandidates(context, index, known.customFields));
    case 'labelOperator':
      return among(choices.length > 0 ? choices : LABEL_OPERATORS);
    case 'fieldOperator':
      return among(choices.length > 0 ? choices : FIELD_OPERATORS);
    case 'resource':
      return among(resourceCandidates(known));
    case 'namespace':
      return among(known.namespaces.map((text) => ({ text, detail: '' })));
    default:
      return among(choices);
  }
}

type ValuesOf = (among?: SelectorPair) => CountedTexts | undefined;

/** The stored values to offer. Those that match together with the rest of the selector come first. */
function valueCandidates(
  valuesOf: ValuesOf,
  context: CompletionContext,
  index: LabelIndex | undefined,
  most: number,
): Candidates {
  const values = valuesOf();
  const all = storedCandidates(values, index, context.typed, most);
  const rest = index && parseRest(context, index);
  const fitting = rest && valuesOf(rest);
  if (!index || !values || !fitting?.size) return all;

  const first = fitting.find(context.typed, most).map(({ text }) => ({
    text,
    detail: matchShareText(values.countOf(text), index),
    fitsRest: true,
  }));

  // A sample cannot show that there is no such object.
  const why = index.isExact ? ', none matching the rest' : '';
  const others = all
    .filter(({ text }) => fitting.indexOf(text) < 0)
    .map(({ text, detail }) => ({ text, detail: detail + why }));
  return [...first, ...others];
}

/** Parses the requirements beside the one being completed. Undefined if there are none, or one is invalid. */
function parseRest(context: CompletionContext, index: LabelIndex): SelectorPair | undefined {
  const text = context.rest ?? context.otherLabels?.map((label) => label.join('=')).join();
  if (!text) return undefined;

  return unlessInvalid(() =>
    context.kind === 'labelValue'
      ? { label: parseLabelSelector(text), field: undefined }
      : { label: undefined, field: parseFieldSelector(text, index.resource.fieldTransform) },
  );
}

/** Says that the stored offers come from a sample. Undefined if they do not. */
export function sampleNote(
  context: CompletionContext,
  index: LabelIndex | undefined,
): string | undefined {
  if (index === undefined || index.isExact || context.kind === 'fieldName') return undefined;

  if (context.kind === 'fieldValue' && !storedFieldValues(context.key, context, index)) {
    return undefined;
  }

  const { namespaced, namespace } = index.resource;
  const advice = namespaced && namespace === undefined ? '; a namespace gives more' : '';
  return `Only a sample was read${advice}`;
}

/** Stored values first, then the other values that Kubernetes defines, or the names of Nodes. */
function fieldValueCandidates(
  context: CompletionContext,
  { index, nodes }: StoredNames,
  most: number,
): Candidates {
  const { key, typed, target } = context;

  // An index of metadata has no counts for other fields.
  const indexed = internalFieldName(key, target.resource, index);
  const valuesOf: ValuesOf = (among) => index?.fieldValues(indexed ?? '', among);
  const [values, known] = [valuesOf(), valueCandidates(valuesOf, context, index, most)];
  const field = indexed ?? internalFieldName(key, target.resource, undefined);
  const detail = index === undefined || indexed === undefined ? '' : matchShareText(0, index);
  const nodeNames = field === 'spec.nodeName' ? nodes?.fieldValues('metadata.name')?.all : [];
  const fixed = [...fieldValues(target.resource ?? '', field ?? ''), ...(nodeNames ?? [])]
    .filter((text) => (values?.indexOf(text) ?? -1) < 0)
    .map((text) => ({ text, detail }));
  return [...known, ...filterCandidates(fixed, typed, most)];
}

/** Whether a stored text may be offered. An invalid label, which is stored only by accident, may not. */
function isValid({ kind }: CompletionContext, text: string): boolean {
  if (text.length > MAX_LENGTH) return false;
  if (kind === 'labelKey') return labelKeyErrors(text).length === 0;
  return kind !== 'labelValue' || labelValueErrors(text).length === 0;
}

function toCompletionItem(
  { text, detail, fitsRest, aliases, suffix }: StoredCandidate,
  context: CompletionContext,
  place: number,
): CompletionItem[] {
  const { kind, typed, encoding } = context;
  const put = encodeText(kind === 'fieldValue' ? escapeFieldValue(text) : text, encoding);

  // An empty value can be inserted only if it is written with quotes.
  if (put === undefined || put === '') return [];

  const isQuoted = (encoding === 'yaml' || encoding === 'json') && text !== '';

  // In a URL, people type a slash as it is or as %2F.
  const spellings = encoding === 'percent' && put !== text ? `${text} ${put}` : put;
  const written = isQuoted ? text : spellings;

  // Editors rank by the filter, in which `cm` would fit other resources better than `configmaps`.
  // A longer name, such as `deployments.apps`, needs no completion.
  const isAbbreviated = typed.length <= text.length && aliases?.includes(typed.toLowerCase());
  return [
    {
      label: cellText(text === '' ? put : text),
      detail,
      edit: editFor(put + (suffix ?? context.suffix ?? ''), context),
      filterText: isAbbreviated ? typed : written,
      ...(fitsRest && { fitsRest }),
      sortText: String(place).padStart(4, '0'),
    },
  ];
}

/** Writes a completion without repeating the closing text that follows the cursor. */
function editFor(text: string, { span, closing = '' }: CompletionContext): Edit {
  if (text.endsWith(closing)) return { span, text: text.slice(0, text.length - closing.length) };

  // The completion's quote belongs behind that text, so it writes the text again.
  return { span: { start: span.start, end: span.end + closing.length }, text };
}

// Candidates.

export interface StoredCandidate extends CompletionChoice {
  /** Other names for the candidate, such as `po` for pods. */
  readonly aliases?: readonly string[];
  readonly fitsRest?: boolean;
}

/** Best first. */
type Candidates = readonly StoredCandidate[];

/** Operators of a label selector that is written as one text. */
export const LABEL_OPERATORS: readonly StoredCandidate[] = [
  { text: '=', detail: 'label has this value' },
  { text: '!=', detail: 'label is missing or has another value' },
  { text: 'in', detail: 'label has one of these values' },
  { text: 'notin', detail: 'label is missing or has another value' },
  { text: '==', detail: 'same as =' },
  { text: '>', detail: 'label is a greater number' },
  { text: '<', detail: 'label is a smaller number' },
];

export const FIELD_OPERATORS: readonly StoredCandidate[] = [
  { text: '=', detail: 'field has this value' },
  { text: '!=', detail: 'field is empty or has another value' },
  { text: '==', detail: 'same as =' },
];

/** A candidate whose short name was typed, such as `po`, ranks before the other matches. */
const ALIAS_RANK = -1;

/** The candidates that match the typed text, best first. Ties keep their order. */
export function filterCandidates(
  all: readonly StoredCandidate[],
  typed: string,
  most: number,
): Candidates {
  const wanted = typed.toLowerCase();
  const ranks = new Map<number, number>();
  new FuzzySearch(all.map(({ text }) => text)).forEachMatch(typed, (text, how) =>
    ranks.set(text, how),
  );
  const ranked = all.flatMap((candidate, i) => {
    const isAlias = candidate.aliases?.includes(wanted) === true;
    const rank = isAlias ? ALIAS_RANK : ranks.get(i);
    return rank === undefined ? [] : [{ candidate, rank }];
  });
  ranked.sort((a, b) => a.rank - b.rank);
  return ranked.slice(0, most).map(({ candidate }) => candidate);
}

/** Stored texts that fit what was typed, each with its share; none where nothing is known. */
export function storedCandidates(
  texts: CountedTexts | undefined,
  index: LabelIndex | undefined,
  typed: string,
  most: number,
): Candidates {
  if (texts === undefined || index === undefined) return [];

  // Many have the same count.
  const shares = new Map<number, string>();
  const shareOf = (count: number): string =>
    cached(shares, count, () => matchShareText(count, index));
  return texts.find(typed, most).map(({ text, count }) => ({ text, detail: shareOf(count) }));
}

/** The cluster's built-in resources as kubectl names them, then custom ones. */
function resourceCandidates({ customResources, unservedBuiltIns }: StoredNames): StoredCandidate[] {
  const served = BUILT_IN.filter((resource) => !unservedBuiltIns?.has(qualifiedName(resource)));
  const builtIn = served.map((resource): StoredCandidate => {
    const { kind, group, versions, shortNames, singular } = resource;
    const version = versions[0] ?? '';
    const detail = `${kind}, ${group === '' ? version : `${group}/${version}`}`;
    const aliases = [...shortNames, singular, qualifiedName(resource)];
    return { text: displayName(resource), detail, aliases };
  });
  const known = new Set(builtIn.map(({ text }) => text));
  const custom = customResources.map(({ group, plural, otherNames }) => ({
    text: qualifiedName({ group, resource: plural }),
    detail: 'custom resource',
    aliases: otherNames,
  }));
  return [...builtIn, ...custom.filter(({ text }) => !known.has(text))];
}

/** Fields that the resource can be selected by, as they are written. */
export function fieldCandidates(
  context: CompletionContext,
  index: LabelIndex | undefined,
  customFields?: readonly string[],
): StoredCandidate[] {
  return (customFields ?? writtenFields(context, index)).map((text) => {
    const values = storedFieldValues(text, context, index);
    return { text, detail: values ? valuesText(values, index?.isExact === true) : '' };
  });
}

function writtenFields(
  { target, choices }: CompletionContext,
  index: LabelIndex | undefined,
): readonly string[] {
  if (choices.length > 0) return choices.map(({ text }) => text);

  const known = builtInSelectableFields(target.resource ?? '');
  if (known !== undefined) return known.names;
  if (index !== undefined && index.fieldNames.size > 0) return index.fieldNames.all;
  return ['metadata.name', 'metadata.namespace'];
}

function valuesText(values: CountedTexts, isExact: boolean): string {
  const [first] = values.find('', 1);
  if (first === undefined) return '';
  if (!isExact) return `${counted(values.size, 'value')} in a sample`;

  if (values.size === 1) {
    return first.text === '' ? 'always empty' : `always ${shorten(first.text)}`;
  }

  const often = first.count > 1 && first.text !== '' ? `, most often ${shorten(first.text)}` : '';
  return `${thousands(values.size)} values${often}`;
}

function shorten(text: string): string {
  return cellText(truncate(text, 60));
}

/** Stored values of a field as it is written; undefined where none are known. */
export function storedFieldValues(
  field: string,
  { target }: CompletionContext,
  index: LabelIndex | undefined,
): CountedTexts | undefined {
  const name = internalFieldName(field, target.resource, index);
  return name === undefined ? undefined : index?.fieldValues(name);
}

/** The internal name of a field; undefined where the resource has no such field. */
export function internalFieldName(
  field: string,
  resource: string | undefined,
  index: LabelIndex | undefined,
): string | undefined {
  const transform =
    index?.resource.fieldTransform ?? builtInSelectableFields(resource ?? '')?.transform;
  return transform ? unlessInvalid(() => transform(field, '')[0]) : field;
}
