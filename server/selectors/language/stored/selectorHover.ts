/** Hover, lens and inlay hints of a selector, with the counts of stored objects. */
import { dirname, relative } from 'node:path';
import { isBelow } from '#common/files/localPath';
import { thousands } from '#common/text/numbers';
import { upperFirst } from '#common/text/sentences';
import { findResource } from '#engine/kube/resources/resources';
import {
  parseFieldSelector,
  parseLabelSelector,
  type FieldRequirement,
  type LabelRequirement,
} from '#engine/kube/selectors/index';
import { MAX_SELECTED } from '../across/checkAcross';
import { describeFile } from '../across/places';
import type { RelatedPlace } from '../diagnostics';
import { EMPTY_SPREAD } from '../manifest/checks/checkSpread';
import type { EmptyMeaning, SelectorInfo, SelectorRequirement } from '../model';
import { escapeMarkdown } from '../tokenMarkdown';
import { internalFieldName } from './completionItems';
import {
  countWithNoun,
  coverageText,
  exactText,
  inlayText,
  isCountKnown,
  matchText,
  missingObjects,
  placeText,
  shortShare,
} from './countText';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import { resourceNoun, OBJECTS, type ResourceNoun } from '#engine/labelIndex/resourceNoun';
import { findMisspellings, type Misspelling } from './similarLabels';
import { unlessInvalid } from '../selectors/copySelector';

/** What a lens above the selector says; undefined where nothing is known. Plain text. */
export function selectorLensTitle(
  selector: SelectorInfo,
  index: LabelIndex | undefined,
  counts: (selector: SelectorInfo, index: LabelIndex) => number | undefined = countMatches,
): string | undefined {
  if (index === undefined || !selector.isComplete) return undefined;

  // An empty selector may still select from only some of the index's namespaces.
  const { namespace, namespaces } = selector.target;
  const isNarrowed = namespace === undefined && namespaces !== undefined;
  const alone = selector.countsOnly ? `, by the ${selector.countsOnly} alone` : '';
  if (selector.requirements.length === 0 && !isNarrowed) {
    const title = emptyLens(selector.emptyMeaning, index);
    return title && title + alone;
  }

  const count = counts(selector, index);
  return count === undefined ? undefined : upperFirst(matchText(count, index)) + alone;
}

function emptyLens(meaning: EmptyMeaning, index: LabelIndex): string | undefined {
  switch (meaning) {
    case 'all':
      return index.coverage.total === 0
        ? `Empty: selects all ${missingObjects(index)}, but there are none${placeText(index)}`
        : `Empty: ${exactText(index.coverage.total, index)}`;
    case 'none':
      return 'Empty: selects nothing';
    case 'own':
      return 'Absent: selects its own namespace';
    default:
      return undefined;
  }
}

/** The number of indexed objects that match; undefined if unknown. */
export function countMatches(
  selector: Pick<SelectorInfo, 'alternatives'>,
  index: LabelIndex,
): number | undefined {
  const selections = unlessInvalid(() =>
    selector.alternatives?.map(({ labels, fields }) => ({
      label: parseLabelSelector(labels),
      field: parseFieldSelector(fields, index.resource.fieldTransform),
    })),
  );
  return selections === undefined ? undefined : index.countMatches(selections);
}

/** Requirements shown; more are generated. */
const MAX_SHOWN = 50;

const COUNTED_ALONE = {
  labels: 'The count is for the labels alone. The command also has a field selector.',
  fields: 'The count is for the fields alone. The command also has a label selector.',
} as const;

/** Describes each requirement of the selector in Markdown. Escapes all text that comes from the document. */
export function selectorHover(selector: SelectorInfo, index: LabelIndex | undefined): string {
  const noun = index?.resource.noun ?? nounOfSite(selector);
  if (selector.requirements.length === 0) {
    const words = selector.isComplete ? emptyWords(selector.emptyMeaning, noun) : NOT_READ;
    return `Selects ${escapeMarkdown(noun.plural)}. ${words}`;
  }

  const misspellings = index ? findMisspellings(selector, index) : [];
  const count = index && countMatches(selector, index);
  const selected = index && count !== undefined ? matchText(count, index) : noun.plural;
  // Without any object, `selected` ends with a clause that "by" cannot follow.
  const hasNoObjects = count !== undefined && index?.coverage.total === 0;
  const shown = selector.requirements.slice(0, MAX_SHOWN);
  const hidden = selector.requirements.length - shown.length;
  const isEstimate = index !== undefined && !index.isExact && hasCount(selector, index);
  return [
    `Selects ${escapeMarkdown(selected)}${hasNoObjects ? '. It would select' : ''} by:`,
    '',
    ...shown.flatMap((requirement) => [
      `- ${requirementText(requirement, selector, index)}`,
      ...misspellings.flatMap((each) =>
        index && each.requirement === requirement ? `    - ${nearText(each, index)}` : [],
      ),
    ]),
    ...(hidden > 0 ? [`- and ${thousands(hidden)} more`] : []),
    ...(selector.isComplete ? [] : ['', LEFT_OUT]),
    ...(selector.countsOnly && count !== undefined ? ['', COUNTED_ALONE[selector.countsOnly]] : []),
    ...(isEstimate ? ['', escapeMarkdown(coverageText(index))] : []),
  ].join('\n');
}

/** Whether the selector's hover has a count, of the whole selector or of one requirement. */
export function hasCount(selector: SelectorInfo, index: LabelIndex): boolean {
  return selector.requirements.some(
    (each) => countRequirement(each, selector, index) !== undefined,
  );
}

/** Objects that one line names. */
const MAX_NAMED = 5;

/** Lists places in Markdown, such as `Service web (../web.yaml:7)`, as seen from the file at `from`. */
export function placesText(
  places: readonly RelatedPlace[],
  from: string,
  folders: readonly string[] = [],
): string {
  const names = places.slice(0, MAX_NAMED).map(({ message, path, start }) => {
    const file = relative(folders.find((each) => isBelow(each, path)) ?? dirname(from), path);
    const place = path === from ? `line ${start.line}` : describeFile(file, start.line);
    return escapeMarkdown(`${message} (${place})`);
  });
  const more = places.length - names.length;
  const count = places.length < MAX_SELECTED ? more : 'many';
  return names.join(', ') + (more > 0 ? ` and ${count} more` : '');
}

/** Names the selected objects of a workspace or chart. */
export function selectsText(...named: Parameters<typeof placesText>): string {
  return `Selects ${placesText(...named)}.`;
}

/** Whether the selector uses only `=`, `==` and `in`, so that a hover without counts would just repeat it. */
export function isPlainSelector({ requirements }: SelectorInfo): boolean {
  const isPlain = ({ operator, isNull }: SelectorRequirement): boolean =>
    ['=', '==', 'in'].includes(operator) && isNull !== true;
  return requirements.length > 0 && requirements.every(isPlain);
}

const NOT_READ = 'Contains errors or template expressions.';
const LEFT_OUT = 'Parts with errors or template expressions are not shown.';

/** One sentence on what an empty selector means in this field. */
function emptyWords(meaning: EmptyMeaning, noun: ResourceNoun): string {
  const many = escapeMarkdown(noun.plural);
  switch (meaning) {
    case 'all':
      return `Here an empty selector selects all ${many}.`;
    case 'none':
      return 'Here an empty selector selects nothing.';
    case 'own':
      return 'Here a missing selector selects the namespace of this object.';
    case 'refused':
      return 'The API server refuses an empty selector here.';
    case 'filled':
      return 'It is empty, and the API server fills it in here.';
    case 'spread':
      return EMPTY_SPREAD;
    case 'unknown':
      return 'An empty selector selects all or nothing, depending on the resource.';
  }
}

function nounOfSite({ target }: SelectorInfo): ResourceNoun {
  const found = findResource(target.resource ?? '')?.resource;
  return found === undefined ? OBJECTS : resourceNoun(found.kind, found.resource);
}

/** How many objects one requirement alone matches, in a few words; undefined if a sample cannot tell. */
export function requirementInlayHint(
  requirement: SelectorRequirement,
  selector: SelectorInfo,
  index: LabelIndex,
): string | undefined {
  const count = countRequirement(requirement, selector, index);
  return count !== undefined && isCountKnown(count, index) ? inlayText(count, index) : undefined;
}

/** The number of indexed objects that one requirement alone matches; undefined if unknown. */
export function countRequirement(
  requirement: SelectorRequirement,
  { target }: SelectorInfo,
  index: LabelIndex,
): number | undefined {
  const { kind, key, operator, values } = requirement;
  if (kind === 'label') return index.countLabelMatches({ key, operator, values });

  const field = internalFieldName(key, target.resource, index);
  if (field === undefined) return undefined;
  return index.countFieldMatches({ ...fieldRequirementOf(requirement), field });
}

/** Sets off a user's text in bold, because a code span would show Markdown's escapes. */
const quote = (text: string): string => `**${escapeMarkdown(text)}**`;

function requirementText(
  requirement: SelectorRequirement,
  selector: SelectorInfo,
  index: LabelIndex | undefined,
): string {
  if (requirement.isNull === true) {
    return `label ${quote(requirement.key)} has no value: kubectl apply drops it; kubectl create stores an empty value`;
  }

  const words =
    requirement.kind === 'field'
      ? describeFieldRequirement(fieldRequirementOf(requirement))
      : describeLabelRequirement(requirement);
  if (index === undefined) return words;

  // For a single requirement, the first line of the hover already has the count.
  const isAlone = selector.requirements.length === 1 && countMatches(selector, index) !== undefined;
  const count = isAlone ? undefined : countRequirement(requirement, selector, index);
  const share = count === undefined ? undefined : `matches ${countWithNoun(count, index)}`;
  const counts = [share, missingLabelText(requirement, index)].filter((each) => each !== undefined);
  return counts.length === 0 ? words : `${words}: ${escapeMarkdown(counts.join(', '))}`;
}

/** How many matches of a negative requirement lack the label. */
function missingLabelText(
  { kind, key, operator }: SelectorRequirement,
  index: LabelIndex,
): string | undefined {
  if (kind === 'field' || (operator !== '!=' && operator !== 'notin')) return undefined;
  if (!index.isExact && !index.isFair) return undefined;

  const absent = index.countLabelMatches({ key, operator: '!', values: [] });
  return `${absent === 0 && index.isExact ? 'none' : shortShare(absent, index)} without the label`;
}

const fieldRequirementOf = ({ key, operator, values }: SelectorRequirement): FieldRequirement => ({
  field: key,
  operator: operator === '!=' ? '!=' : '=',
  value: values[0] ?? '',
});

function nearText({ part, text, similar }: Misspelling, index: LabelIndex): string {
  const what = part === 'key' ? 'Nothing read carries' : 'Nothing read has the value';
  const names = similar.map(
    ({ text: name, count }) => `${quote(name)} (${escapeMarkdown(shortShare(count, index))})`,
  );
  return `${what} ${quote(text)}; near it: ${names.join(', ')}`;
}

// Requirements in words.

/** One requirement as a sentence without its full stop. Absent labels are spelled out. */
export function describeLabelRequirement({ key, operator, values }: LabelRequirement): string {
  const label = `label ${quote(key)}`;
  switch (operator) {
    case '=':
    case '==':
    case 'in':
      return `${label} is ${list(values, 'or')}`;
    case '!=':
    case 'notin':
      return `${label} is ${noneOf(values)}; objects without the label match too`;
    case 'exists':
      return `${label} exists`;
    case '!':
      return `${label} is missing`;
    case 'gt':
      return `${label} is a whole number greater than ${boundWords(values)}`;
    case 'lt':
      return `${label} is a whole number less than ${boundWords(values)}`;
  }
}

function noneOf(values: readonly string[]): string {
  if (values.length === 1) return `anything but ${list(values, 'or')}`;
  return `neither ${list(values, 'nor')}`;
}

function boundWords([bound = '']: readonly string[]): string {
  return `${quote(bound)}; objects without the label, or with other text in it, do not match`;
}

/** One field requirement as a sentence without its full stop. A missing field counts as empty. */
export function describeFieldRequirement({
  field,
  operator,
  value: asked,
}: FieldRequirement): string {
  const name = `field ${quote(field)}`;
  if (asked === '') {
    return operator === '=' ? `${name} is empty or missing` : `${name} is set and not empty`;
  }

  if (operator === '=') return `${name} is ${quote(asked)}`;
  return `${name} is anything but ${quote(asked)}; objects where it is empty match too`;
}

function list(values: readonly string[], word: 'or' | 'nor'): string {
  const quoted = values.map((each) => (each === '' ? 'the empty text' : quote(each)));
  const last = quoted.pop() ?? '';
  return quoted.length === 0 ? last : `${quoted.join(', ')} ${word} ${last}`;
}
