/** Suggests stored labels that are similar to misspelled ones. */
import { editDistance, nearest } from '#common/input/nearest';
import { cellText } from '#common/text/escape';
import { escapeFieldValue } from '#engine/kube/selectors/index';
import { ADVICE } from '../advice';
import type { CodeAction } from '../diagnostics';
import type { SelectorInfo, TextLocation, SelectorRequirement } from '../model';
import { internalFieldName } from './completionItems';
import { inlayText } from './countText';
import type { CountedText, CountedTexts } from '#engine/labelIndex/countedTexts';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import { isSlip, replaceFix } from '../selectors/typos';

export interface Misspelling {
  readonly requirement: SelectorRequirement;
  readonly part: 'key' | 'value';
  /** As written in the document. */
  readonly text: string;
  /** Similar stored keys or values, best first; at least one. */
  readonly similar: readonly CountedText[];
  readonly place: TextLocation | undefined;
}

/** Searching for what is near takes some time for each. */
const MAX_MISSPELLINGS = 10;

export function findMisspellings(selector: SelectorInfo, index: LabelIndex): Misspelling[] {
  const found: Misspelling[] = [];
  for (const { all, ...written } of unstored(selector, index)) {
    if (found.length >= MAX_MISSPELLINGS) break;

    const { part, text } = written;
    const alike = part === 'key' ? similarKeys(text, all) : similarValues(text, all);

    // If no key is spelled alike, the objects may have the value under a different key.
    const isRenamed = part === 'key' && alike.length === 0;
    const near = isRenamed ? keysWithValue(written.requirement, index) : alike;
    const similar = near.filter((each) => maySuggest(selector, written, each.text));
    if (similar.length > 0) found.push({ ...written, similar });
  }

  return found;
}

function maySuggest(
  { form, target }: SelectorInfo,
  { part, text }: Pick<Misspelling, 'part' | 'text'>,
  stored: string,
): boolean {
  // A pool of Nodes may be scaled to zero.
  if (target.resource === 'nodes' && part === 'value') return false;

  // Someone who types a query is searching, so any similar label helps.
  if (form === 'text') return true;

  // A word such as `app` is too short for `isSlip`, which also decides on a warning.
  return isSlip(text, stored) || (/^[a-z]{3}$/.test(stored) && editDistance(text, stored) === 1);
}

/** Fixes that replace an unknown key or value with a similar stored one, where the document can be edited. */
export function similarLabelFixes(selector: SelectorInfo, index: LabelIndex): CodeAction[] {
  return findMisspellings(selector, index).flatMap((each) =>
    misspellingFixes(each, selector, index),
  );
}

export function misspellingFixes(
  { similar, place, part, requirement }: Misspelling,
  selector: SelectorInfo,
  index: LabelIndex,
): CodeAction[] {
  if (selector.isOfWorkload) return [];

  return similar.flatMap((each) => {
    const isEscaped = selector.form === 'text' && requirement.kind === 'field' && part === 'value';
    const put = isEscaped ? escapeFieldValue(each.text) : each.text;
    const title = `${ADVICE.spelling(cellText(each.text))} ${inlayText(each.count, index)}`;
    return replaceFix(place, put).map((fix) => ({ ...fix, title }));
  });
}

interface Unstored extends Omit<Misspelling, 'similar'> {
  /** The stored alternatives. */
  readonly all: CountedTexts;
}

/** Yields the selector's keys and values that no indexed object has. Lazy, since callers need only the first few. */
function* unstored(selector: SelectorInfo, index: LabelIndex): Generator<Unstored> {
  for (const requirement of selector.requirements) {
    const { kind, key, keyLocation } = requirement;
    const all = index.labelKeys;
    const isUnknownLabel = kind === 'label' && all.indexOf(key) < 0;
    if (isUnknownLabel) yield { requirement, part: 'key', text: key, all, place: keyLocation };
    else yield* unstoredValues(requirement, selector, index);
  }
}

function* unstoredValues(
  requirement: SelectorRequirement,
  { target }: SelectorInfo,
  index: LabelIndex,
): Generator<Unstored> {
  const { kind, key, operator, values, valueLocations } = requirement;
  if (operator === 'gt' || operator === 'lt') return;

  const field = kind === 'field' ? internalFieldName(key, target.resource, index) : undefined;
  const all = kind === 'label' ? index.labelValues(key) : index.fieldValues(field ?? '');
  if (all === undefined) return;

  for (const [i, text] of values.entries()) {
    if (all.indexOf(text) < 0) {
      yield { requirement, part: 'value', text, all, place: valueLocations?.[i] };
    }
  }
}

// Similar keys and values.

const MAX_SIMILAR = 3;
/** No valid key is longer: 253 for its prefix, a slash, 63 for its name. */
const MAX_KEY_LENGTH = 317;
const MAX_COMPARED = 100;

/** The stored keys that may be meant: misspelt names, then the same name under another prefix, or else any alike. */
export function similarKeys(key: string, keys: CountedTexts): CountedText[] {
  const [prefix, name] = split(key);
  const names: string[] = [];
  const named: string[] = [];
  const others: string[] = [];
  for (const each of keys.all) {
    const [itsPrefix, itsName] = split(each);
    if (itsPrefix === prefix) names.push(itsName);
    else if (itsName === name) named.push(each);
    else others.push(each);
  }

  const misspelt = similarTexts(name, names).map((each) => prefix + each);
  const best = [...misspelt, ...named];
  return counted(best.length > 0 ? best : similarTexts(key, others), keys);
}

/** Many unrelated labels have these values. */
const COMMON_VALUE = /^(?:|true|false|yes|no|on|off|enabled|disabled|default|v?[\d.]+)$/i;

/** The keys under which objects have the value that the requirement asks for, the most used first. */
function keysWithValue(
  { operator, values }: SelectorRequirement,
  index: LabelIndex,
): CountedText[] {
  const [value = ''] = ['=', '==', 'in'].includes(operator) ? values : [];
  if (COMMON_VALUE.test(value)) return [];

  return index.labelKeys.all
    .map((text) => ({ text, count: index.labelValues(text)?.countOf(value) ?? 0 }))
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.count - a.count)
    .slice(0, MAX_SIMILAR);
}

export function similarValues(value: string, values: CountedTexts): CountedText[] {
  return counted(similarTexts(value, values.all), values);
}

function counted(texts: readonly string[], all: CountedTexts): CountedText[] {
  return texts.slice(0, MAX_SIMILAR).map((text) => ({ text, count: all.countOf(text) }));
}

/** A key's prefix with its slash, perhaps empty, and its name. */
function split(key: string): readonly [prefix: string, name: string] {
  const slash = key.indexOf('/');
  return [key.slice(0, slash + 1), key.slice(slash + 1)];
}

/** `isSlip` allows no more edits. */
const MAX_SLIP_EDITS = 2;

/** For completion, the texts of which a word looks like a typo. A warning needs more evidence than two swapped letters. */
export function slipsOf(word: string, texts: readonly string[]): string[] {
  const letters = new LetterCounts(word.toLowerCase());
  const mayBeNear = (text: string): boolean => letters.least(text.toLowerCase()) <= MAX_SLIP_EDITS;
  return texts.filter((text) => mayBeNear(text) && (isSlip(word, text) || isSwap(word, text)));
}

/** Whether two texts differ only in the order of two neighboring letters, as `wbe` and `web` do. */
function isSwap(a: string, b: string): boolean {
  const at = a.split('').findIndex((letter, i) => letter !== b[i]);
  const [first, second] = [a.charAt(at), a.charAt(at + 1)];
  const swapped = a.slice(0, at) + second + first + a.slice(at + 2);
  return /^[a-z]{2}$/i.test(first + second) && swapped === b;
}

function similarTexts(word: string, texts: readonly string[]): string[] {
  if (word === '' || word.length > MAX_KEY_LENGTH) return [];
  return nearest(word, preselect(word, texts), MAX_SIMILAR);
}

/** Narrows many texts down to those most likely to resemble the word, in linear time. */
function preselect(word: string, texts: readonly string[]): readonly string[] {
  if (texts.length <= MAX_COMPARED) return texts;

  const reach = Math.max(2, Math.floor(word.length / 3));
  const letters = new LetterCounts(word);
  const byDistance: string[][] = Array.from({ length: reach + 1 }, () => []);
  for (const text of texts) {
    const list = byDistance[letters.least(text)];
    if (list !== undefined && list.length < MAX_COMPARED) list.push(text);
  }

  return byDistance.flat().slice(0, MAX_COMPARED);
}

/** Counts the letters of a word, to rule out distant texts quickly. */
class LetterCounts {
  /** How often each letter occurs; some letters share a slot. */
  private readonly counts = new Int16Array(128);

  constructor(private readonly word: string) {
    this.add(word);
  }

  /** A lower bound on the edit distance to `text`: each edit fixes at most one letter. */
  least(text: string): number {
    const longest = Math.max(text.length, this.word.length);
    const shortest = Math.min(text.length, this.word.length);

    // Compare longer texts only by length.
    if (longest > MAX_KEY_LENGTH) return longest - shortest;

    const { counts } = this;
    let shared = 0;
    for (let i = 0; i < text.length; i++) {
      const place = text.charCodeAt(i) & 127;
      const count = counts[place] ?? 0;
      if (count > 0) shared++;
      counts[place] = count - 1;
    }

    this.add(text);
    return longest - shared;
  }

  private add(text: string): void {
    for (let i = 0; i < text.length; i++) {
      const place = text.charCodeAt(i) & 127;
      this.counts[place] = (this.counts[place] ?? 0) + 1;
    }
  }
}
