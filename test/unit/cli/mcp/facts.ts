/** Finds the sentences of a terminal that another form of the answer lacks. */
import { sep } from 'node:path';

/** A shorter piece of a line is a heading, a name or a figure. */
const MIN_WORDS = 3;
/** The ends of a cell, a figure or a sentence, and the words that join two fields. */
const BOUNDARY = / {2,}| · |[.:;] |\bsaves | \[(?=[\w-]+\]$)/;
/** A mark such as `→` or `-` at the start, and punctuation at the end. */
const DECORATION = /^[^\w"/(-]+|^- |[\s.,:;…\]]+$/g;
/** Two runs measure different times and sizes. */
const FIGURE = /\d[\d.,]*(?: (?:[kMG]?B|ms|µs|s|min)\b)?/g;

/** Lines that hold no sentence. */
const CHART = /[▁-█^]{3}/;
const HEADING = /^(?:[A-Z]|API)[a-z ]{1,25}:$/;
const TABLE_ROW = /^(?![✓✕?⚠ℹ]) *\S.*(?: {2}\S.*){3}/;

/** A tool names files by their whole path. */
const comparable = (text: string): string =>
  text
    .replaceAll(process.cwd() + sep, '')
    .replaceAll(/(?<=^| )\.[/\\]/g, '')
    .replaceAll(/\s+/g, ' ')
    .replaceAll(FIGURE, '#')
    .toLowerCase();

/** Every string in a JSON value. */
export function textsIn(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

/** The printed lines with a piece that is in none of the texts. A wrapped line is a part of its sentence. */
export function missingLines(printed: string, texts: readonly string[]): string[] {
  const known = comparable(texts.join(' '));
  const isMissing = (piece: string): boolean => {
    const text = comparable(piece.replaceAll(DECORATION, ''));
    const words = text.split(' ').filter((word) => /[a-z]/.test(word));
    return words.length >= MIN_WORDS && !known.includes(text);
  };

  return printed
    .split('\n')
    .filter((line) => ![CHART, HEADING, TABLE_ROW].some((form) => form.test(line)))
    .filter((line) => line.split(BOUNDARY).some(isMissing));
}

/** The path of each field, such as `findings.title`. A figure's bounds and a count of cut rows have none. */
export function fieldsIn(value: unknown, parent = ''): string[] {
  if (Array.isArray(value)) return value.flatMap((each) => fieldsIn(each, parent));
  if (typeof value !== 'object' || value === null) return [];

  const isFigure = 'likely' in value && 'low' in value;
  const isImplied = (name: string): boolean =>
    name.endsWith('LeftOut') || (isFigure && ['likely', 'low', 'high', 'doubt'].includes(name));
  return Object.entries(value)
    .filter(([name]) => !isImplied(name))
    .flatMap(([name, field]) => [parent + name, ...fieldsIn(field, `${parent}${name}.`)]);
}
