/** Quick fixes for common mistakes in field selectors. */
import { editDistance, nearest } from '#common/input/nearest';
import { parseFieldSelectorDetailed, SelectorError } from '#engine/kube/selectors/index';
import { findRepairs, removeFlag, replaceAll, type Repair } from './findRepairs';
import type { KnownSelectableFields } from './selectableFields';

/** Repairs that make the selector valid for the resource; the best first. */
export function proposeFieldRepairs(text: string, fields?: KnownSelectableFields): Repair[] {
  return findRepairs(text, (current) => {
    const { error, requirements } = parseFieldSelectorDetailed(current, fields?.transform);
    const isClean = requirements.every(({ value }) => !isDecorated(value?.text ?? ''));
    if (error === null && isClean) return 'valid';

    const names = error?.cause instanceof SelectorError ? (fields?.names ?? []) : [];
    const renamed = error === null ? [] : renames(current, error, names);
    return [...removeFlag(current), ...punctuation(current), ...renamed];
  });
}

/** Whether a value has quotes or blanks around it. Unlike a shell, a field selector keeps them. */
export function isDecorated(value: string): boolean {
  return /^\s|\s$|^(["'\u2018\u201c]).*["'\u2019\u201d]$/.test(value);
}

/** Proposes repairs of spaces, quotes, operators and separators. */
function punctuation(text: string): Repair[] {
  // Each pattern looks at a run of spaces only once: `(?<!\s)` keeps it from starting within one.
  return [
    ...replaceAll('Remove spaces', text, /(?<!\s)\s+(?=[=!,]|$)|(?<=[=,])\s+|^\s+/g, ''),
    ...replaceAll('Remove quotes', text, /^[\u2018\u201c](.*)[\u2019\u201d]$/g, '$1'),
    ...replaceAll(
      'Remove quotes',
      text,
      /["'\u2018\u201c](?<==\s*.)([^"',]*)["'\u2019\u201d]/g,
      '$1',
    ),
    ...replaceAll(
      'Write =',
      text,
      /===|(?<!\s)\s*:(?![:/])(?<=(?:^|,)\s*[A-Za-z][\w.]*\s*:)\s*/g,
      '=',
    ),
    ...replaceAll(
      'Separate with commas',
      text,
      /(?:(?<!\s)\s+)?(?:&&?|;|(?<=\s)and(?=\s))\s*/gi,
      ',',
    ),
  ];
}

/** The selectable fields of which `written` may be a typo. */
export function similarFields(written: string, names: readonly string[]): string[] {
  // A shared `metadata.` does not make `metadata.uid` a typo of `metadata.name`.
  const isTypo = (name: string): boolean =>
    nearest(lastPart(written), [lastPart(name)]).length > 0 ||
    lastPart(name).startsWith(lastPart(written)) ||
    editDistance(written, name) <= 2;
  return nearest(written, names).filter(isTypo);
}

function renames(text: string, { span }: SelectorError, names: readonly string[]): Repair[] {
  return similarFields(text.slice(span.start, span.end), names).map((name) => ({
    title: `Change to ${name}`,
    edits: [{ span, text: name }],
    isRenaming: true,
  }));
}

function lastPart(field: string): string {
  return field.slice(field.lastIndexOf('.') + 1).toLowerCase();
}
