/** Checks a label or field selector written as text. */
import { thousands } from '#common/text/numbers';
import {
  parseLabelSelectorDetailed,
  type DetailedLabelSelector,
  type Span,
  parseFieldSelectorDetailed,
  SelectorError,
  type DetailedFieldSelector,
} from '#engine/kube/selectors/index';
import { diagnostic, type Diagnostic, type CodeAction, optionalFix } from '../diagnostics';
import type { TextLocation, SelectorInfo, SelectorRequirement } from '../model';
import { type MappedText, editsInDocument, wordEncoding } from '#common/sourceText/mappedText';
import {
  type PlacedRequirement,
  findContradictions,
  findDuplicates,
  type Contradiction,
} from './contradictions';
import { fieldAsLabelAdvice, unknownFieldAdvice } from './fieldAdvice';
import { impossibleValues } from './impossibleValues';
import { proposeFieldRepairs } from './fieldSelectorFixes';
import type { Repair } from './findRepairs';
import { proposeRepairs } from './labelSelectorFixes';
import { flagMistake } from './mistakes';
import type { KnownSelectableFields } from './selectableFields';
import { valueListAdvice } from './valueLists';

export interface CheckedSelector extends Pick<SelectorInfo, 'requirements' | 'alternatives'> {
  readonly diagnostics: readonly Diagnostic[];
  readonly isSound: boolean;
}

export function checkSelectorText(
  kind: 'label' | 'field',
  text: MappedText,
  selectable?: KnownSelectableFields,
): CheckedSelector {
  if (kind === 'label') {
    const { parsed, diagnostics } = checkLabelText(text, selectable);
    const requirements = labelRequirements(text, parsed);
    const labels = parsed.selector?.toString();
    const alternatives = labels === undefined ? undefined : [{ labels, fields: '' }];
    return { diagnostics, requirements, alternatives, isSound: parsed.error === null };
  }

  const { parsed, diagnostics } = checkFieldText(text, selectable);
  const requirements = fieldRequirements(text, parsed);
  const fields = parsed.selector?.toString();
  const alternatives = fields === undefined ? undefined : [{ labels: '', fields }];
  return { diagnostics, requirements, alternatives, isSound: parsed.error === null };
}

export interface CheckedText<Parsed> {
  readonly parsed: Parsed;
  readonly diagnostics: readonly Diagnostic[];
}

export function checkLabelText(
  text: MappedText,
  fields?: KnownSelectableFields,
): CheckedText<DetailedLabelSelector> {
  const parsed = parseLabelSelectorDetailed(text.text);
  const { error } = parsed;
  if (error === null) {
    const requirements = parsed.requirements
      .slice(0, MAX_REQUIREMENTS)
      .flatMap(({ requirement, span }) => (requirement ? { ...requirement, span } : []));
    return {
      parsed,
      diagnostics: [
        ...(fields ? fieldsAsLabels(text, requirements, fields) : []),
        ...checkRequirements(text, requirements, 'label'),
        ...tooManyRequirements(text, parsed.requirements),
      ],
    };
  }

  const repairs = proposeRepairs(text.text);
  const span = text.toDocument(visibleSpan(error.span, text.text));
  const found = diagnostic('label-selector', error.message, span, repairFixes(repairs, text));
  const advice = flagMistake(text.text) ?? repairs[0]?.mistake;
  return { parsed, diagnostics: [advice === undefined ? found : { ...found, advice }] };
}

function fieldsAsLabels(
  text: MappedText,
  requirements: readonly PlacedRequirement[],
  fields: KnownSelectableFields,
): Diagnostic[] {
  return requirements.flatMap(({ key, span }) => {
    const advice = fieldAsLabelAdvice(key, fields);
    return advice === undefined
      ? []
      : [diagnostic('field-as-label', advice, text.toDocument(span))];
  });
}

/** The span to underline for an error. An empty one moves to the last character of the token before it. */
function visibleSpan(span: Span, text: string): Span {
  if (span.end > span.start) return span;

  let end = span.start;
  while (end > 0 && ' \t\r\n\0'.includes(text.charAt(end - 1))) end--;
  if (end === 0) return span;

  const isPair = /[\ud800-\udbff][\udc00-\udfff]/.test(text.slice(Math.max(0, end - 2), end));
  return { start: end - (isPair ? 2 : 1), end };
}

function repairFixes(repairs: readonly Repair[], text: MappedText): CodeAction[] {
  return repairs.flatMap(({ title, edits }, i) =>
    optionalFix(title, editsInDocument(text, edits), i === 0),
  );
}

// Field selectors.

export function checkFieldText(
  text: MappedText,
  fields?: KnownSelectableFields,
): CheckedText<DetailedFieldSelector> {
  const parsed = parseFieldSelectorDetailed(text.text, fields?.transform);
  const { error } = parsed;
  if (error === null) {
    const together = checkRequirements(text, placedFieldRequirements(parsed), 'field');
    return {
      parsed,
      diagnostics: [
        ...together,
        ...impossibleValues(text, parsed.requirements.slice(0, MAX_REQUIREMENTS), fields),
        ...tooManyRequirements(text, parsed.requirements),
      ],
    };
  }

  // The error has such a cause if the syntax is right, but the resource refuses the field.
  const code = error.cause instanceof SelectorError ? 'unsupported-field' : 'field-selector';
  const repairs = proposeFieldRepairs(text.text, fields);
  const found = diagnostic(
    code,
    error.message,
    text.toDocument(error.span),
    repairFixes(repairs, text),
  );
  const advice =
    flagMistake(text.text) ?? error.advice ?? fieldAdvice(text.text, error, repairs[0], fields);
  return { parsed, diagnostics: [advice === undefined ? found : { ...found, advice }] };
}

function fieldAdvice(
  text: string,
  { cause, span }: SelectorError,
  repair: Repair | undefined,
  fields: KnownSelectableFields | undefined,
): string | undefined {
  if (repair?.mistake !== undefined) return repair.mistake;
  if (!(cause instanceof SelectorError) || fields === undefined) return undefined;

  const near = repair?.edits.find((edit) => fields.names.includes(edit.text))?.text;
  return unknownFieldAdvice(text.slice(span.start, span.end), fields, near);
}

function placedFieldRequirements({ requirements }: DetailedFieldSelector): PlacedRequirement[] {
  return requirements
    .slice(0, MAX_REQUIREMENTS)
    .flatMap(({ span, field, operator, value }): PlacedRequirement[] => {
      if (operator === null || value === null || value.text === null) return [];
      return [{ key: field.text, operator: operator.text, values: [value.text], span }];
    });
}

// Contradictions and duplicates.

/** Reports conflicts and duplicates among valid requirements. Their spans refer to `text`. */
export function checkRequirements(
  text: MappedText,
  requirements: readonly PlacedRequirement[],
  kind: 'label' | 'field',
): Diagnostic[] {
  // Field selectors have no `in`.
  const lists = kind === 'label' ? valueListAdvice(requirements) : undefined;
  return [
    ...findContradictions(requirements, kind).map((each) => {
      const message = [contradictionText(each), lists?.get(each.key)].filter(Boolean).join(' ');
      return diagnostic('contradiction', message, text.toDocument(each.at.span));
    }),
    ...findDuplicates(requirements).map(({ span }, i) => {
      const fixes = i < MAX_FIXED ? removeRequirementFix(text, span) : [];
      return diagnostic('duplicate-requirement', DUPLICATE, text.toDocument(span), fixes);
    }),
  ];
}

/** Marks the first requirement that is not checked for conflicts. */
export function tooManyRequirements(
  text: MappedText,
  requirements: readonly { readonly span: Span }[],
): Diagnostic[] {
  const next = requirements[MAX_REQUIREMENTS];
  if (next === undefined) return [];

  const message = `Checked only the first ${thousands(MAX_REQUIREMENTS)} requirements of this selector for conflicts.`;
  return [diagnostic('not-checked', message, text.toDocument(next.span))];
}

/** Each fix may copy the whole selector, so only the first duplicates get one. */
const MAX_FIXED = 20;

export function contradictionText({ key, why }: Pick<Contradiction, 'key' | 'why'>): string {
  return `This selector matches nothing: for "${key}" ${why}.`;
}

export const DUPLICATE = 'Duplicate requirement.';

/** Takes the requirement away with the comma before it. */
function removeRequirementFix(text: MappedText, span: Span): CodeAction[] {
  const before = text.text.lastIndexOf(',', span.start);
  if (before < 0) return [];

  const edits = editsInDocument(text, [{ span: { start: before, end: span.end }, text: '' }]);
  return optionalFix('Remove', edits);
}

// Requirements with their positions in the document.

export const MAX_REQUIREMENTS = 10_000;

/** The valid requirements, with sorted and unique values. */
export function labelRequirements(
  mapped: MappedText,
  { requirements }: DetailedLabelSelector,
): SelectorRequirement[] {
  const first = requirements.slice(0, MAX_REQUIREMENTS);
  return first.flatMap(({ requirement, span, key, values }): SelectorRequirement[] => {
    if (requirement === null || key === null) return [];

    const placed = { kind: 'label', span: mapped.toDocument(span), ...requirement } as const;
    const keyPart = locationOf(mapped, key.span);

    // The first of duplicate values wins.
    const parts = new Map([...values].reverse().map(({ text, span: at }) => [text, at]));
    const valueParts = requirement.values.flatMap((text) => {
      const at = parts.get(text);
      return (at && locationOf(mapped, at)) ?? [];
    });
    return [withLocations(placed, keyPart, valueParts)];
  });
}

/** The complete requirements of a parsed field selector, with their places in the document. */
export function fieldRequirements(
  mapped: MappedText,
  { requirements }: DetailedFieldSelector,
): SelectorRequirement[] {
  const first = requirements.slice(0, MAX_REQUIREMENTS);
  return first.flatMap(({ span, field, operator, value }): SelectorRequirement[] => {
    if (operator === null || value === null || value.text === null) return [];

    const placed = {
      kind: 'field',
      span: mapped.toDocument(span),
      key: field.text,
      operator: operator.text,
      values: [value.text],
    } as const;
    const valuePart = locationOf(mapped, value.span);
    return [withLocations(placed, locationOf(mapped, field.span), valuePart ? [valuePart] : [])];
  });
}

/** Adds the places at which a fix can replace a requirement's key and values. Either all values get one, or none. */
export function withLocations(
  requirement: SelectorRequirement,
  keyLocation: TextLocation | undefined,
  valueLocations: readonly TextLocation[],
): SelectorRequirement {
  const isWhole = valueLocations.length === requirement.values.length;
  return {
    ...requirement,
    ...(keyLocation === undefined ? {} : { keyLocation }),
    ...(isWhole ? { valueLocations } : {}),
  };
}

/** Where and how a fix can replace a span. The whole text keeps its encoding, and a part is encoded as a word. */
function locationOf(mapped: MappedText, span: Span): TextLocation | undefined {
  const isAll = span.end - span.start === mapped.text.length;
  const placed = mapped.toDocument(span);

  // A script in YAML is escaped twice, but a plain word can replace one that has no escapes.
  const isPlain = span.end > span.start && placed.end - placed.start === span.end - span.start;
  const encoding =
    (isAll ? mapped.encoding : wordEncoding(mapped)) ?? (isPlain ? 'word' : undefined);
  return encoding && { span: placed, encoding };
}
