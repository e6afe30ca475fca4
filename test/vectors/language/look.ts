/**
 * Analyzes a selector written in a form, and maps the results back to the selector's characters.
 */
import { compareUtf8 } from '#common/go/goText';
import {
  fieldSelectorOf,
  labelSelectorOf,
  sortRequirements,
  type FieldRequirement,
  type LabelRequirement,
  type Span,
} from '#engine/kube/selectors/index';
import type { Diagnostic } from '#selectors/language/diagnostics';
import { DIAGNOSTICS } from '#selectors/language/rules';
import type { SelectorInfo, SelectorRequirement } from '#selectors/language/model';
import { openDocument } from '#selectors/language/openDocument';
import type { Form, SelectorKind } from './forms';
import { charactersAt, placeOf, scalarOf, Unwritten, type Encoded } from './pieces';
import { fieldErrorPlace, labelErrorPlace } from './places';
import type { LanguageDocument } from '#selectors/language/languageDocument';

export interface Seen {
  /** The message of the only error. */
  readonly error: string | undefined;
  readonly site: SelectorInfo;
}

export interface SeenLabels extends Seen {
  /** Sorted as upstream sorts them. */
  readonly requirements: readonly LabelRequirement[];
  readonly canonical: string;
}

export interface SeenFields extends Seen {
  readonly requirements: readonly FieldRequirement[];
  readonly canonical: string;
}

/** A span is on the wrong characters. */
export class Misplaced extends Error {
  override readonly name = 'Misplaced';
}

export function openedIn(form: Pick<Form, 'uri'>, text: string): LanguageDocument {
  const file = openDocument({ uri: form.uri, languageId: '', text });
  if (file === undefined) throw new Error(`${form.uri} is no document of ours`);
  return file;
}

/** Throws `Misplaced` if the error or a part of a requirement has the wrong span. */
export function labelsIn(form: Form, selector: string): SeenLabels | Unwritten {
  const seen = look(form, 'label', selector);
  if (seen instanceof Unwritten) return seen;
  const labels = seen.site.requirements.map(({ key, operator, values }) => ({
    key,
    operator,
    values,
  }));
  const requirements = sortRequirements<LabelRequirement>(labels);
  const canonical = labelSelectorOf(requirements).toString();
  if (seen.error === undefined) checkSelects(form, seen, { labels: canonical, fields: '' });
  return { ...seen, requirements, canonical };
}

export function fieldsIn(form: Form, selector: string): SeenFields | Unwritten {
  const seen = look(form, 'field', selector);
  if (seen instanceof Unwritten) return seen;
  const { written, site, error } = seen;
  const terms = site.requirements.map((requirement) => ({
    raw: part(written, selector, requirement.span),
    requirement,
  }));
  terms.sort((a, b) => compareUtf8(a.raw, b.raw));
  const requirements = terms.flatMap(({ requirement: { key, operator, values } }) => {
    const [value = ''] = values;
    if (key === '' && value === '') return [];
    return [{ field: key, operator: operator === '!=' ? '!=' : '=', value } as const];
  });
  const canonical = fieldSelectorOf(requirements).toString();
  if (error === undefined) checkSelects(form, seen, { labels: '', fields: canonical });
  return { error, site, requirements, canonical };
}

interface Looked extends Seen {
  readonly written: Encoded;
  readonly file: LanguageDocument;
  /** The selector after the form's trimming. */
  readonly given: string;
}

function look(form: Form, kind: SelectorKind, selector: string): Looked | Unwritten {
  const written = form.write(kind, selector);
  if (written instanceof Unwritten) return written;
  const trimmed = form.isTrimmed ? trimmedSpan(selector) : { start: 0, end: selector.length };
  const given = selector.slice(trimmed.start, trimmed.end);
  if (given !== selector && (kind === 'field' || given !== selector.replace(BLANK_ENDS, ''))) {
    return new Unwritten('kubectl takes something at its ends away');
  }
  const file = openedIn(form, written.text);
  const { diagnostics, selectors } = file.analyze();
  const [site, ...more] = selectors;
  if (site === undefined || more.length > 0) throw new Error(`${selectors.length} selectors`);
  const error = errorOf(diagnostics);
  const request = file.queryDocument?.queries()[0]?.request;
  if (form.isQuery && (request === undefined) !== (error !== undefined)) {
    throw new Error(`${error === undefined ? 'no' : 'a'} request of it is made`);
  }
  const at = error === undefined ? undefined : placed(kind, given, error.message);
  for (const each of diagnostics) checkWithin(written, each);
  if (error !== undefined && at !== undefined) {
    const wanted = { start: at.start + trimmed.start, end: at.end + trimmed.start };
    checkPlace(written, selector, error, wanted);
  }
  for (const requirement of site.requirements) checkParts(written, selector, requirement);
  return { error: error?.message, site, written, file, given };
}

/** Whitespace that the lexer skips. */
const BLANK_ENDS = /^[ \t\r\n]+|[ \t\r\n]+$/g;

/** Like Go's `strings.TrimSpace`. */
function trimmedSpan(text: string): Span {
  const blank =
    '[\\t-\\r \\u0085\\u00a0\\u1680\\u2000-\\u200a\\u2028\\u2029\\u202f\\u205f\\u3000]*';
  const start = new RegExp(`^${blank}`).exec(text)![0].length;
  const end = text.length - new RegExp(`${blank}$`).exec(text)![0].length;
  return { start: Math.min(start, end), end };
}

function errorOf(findings: readonly Diagnostic[]): Diagnostic | undefined {
  const errors = findings.filter(({ code }) => DIAGNOSTICS[code].severity === 'error');
  const odd = errors.find(({ code }) => code !== 'label-selector' && code !== 'field-selector');
  if (odd !== undefined) throw new Error(`${odd.code}: ${odd.message}`);
  if (errors.length > 1) throw new Error(`${errors.length} errors`);
  return errors[0];
}

function placed(kind: SelectorKind, selector: string, message: string): Span {
  return kind === 'label' ? labelErrorPlace(selector, message) : fieldErrorPlace(selector, message);
}

function checkPlace(written: Encoded, selector: string, { span }: Diagnostic, wanted: Span): void {
  const right = placeOf(written, wanted);
  if (span.start === right.start && span.end === right.end) return;
  const shown = ({ start, end }: Span): string => JSON.stringify(written.text.slice(start, end));
  const what = JSON.stringify(selector.slice(wanted.start, wanted.end));
  throw new Misplaced(
    `stands on ${shown(span)} at ${span.start} in place of ${shown(right)} at ${right.start}, which is ${what} of ${JSON.stringify(selector)}, in ${JSON.stringify(written.text)}`,
  );
}

const ABOUT_SELECTORS = [
  'label-selector',
  'field-selector',
  'contradiction',
  'duplicate-requirement',
];

function checkWithin(written: Encoded, { code, span }: Diagnostic): void {
  if (!ABOUT_SELECTORS.includes(code)) return;
  const scalar = scalarOf(written);
  if (scalar === undefined || span.start < scalar.start || span.end > scalar.end) {
    throw new Misplaced(`${code} at ${span.start} to ${span.end}, outside of the selector`);
  }
}

function part(written: Encoded, selector: string, span: Span): string {
  const characters = charactersAt(written, span);
  if (characters === undefined) {
    throw new Misplaced(
      `${span.start} to ${span.end} of ${JSON.stringify(written.text)} are no characters of ${JSON.stringify(selector)}`,
    );
  }
  return selector.slice(characters.start, characters.end);
}

/** Reads keys and values back from their spans. Empty ones have no characters to check. */
function checkParts(written: Encoded, selector: string, requirement: SelectorRequirement): void {
  const { span, key, kind, keyLocation, valueLocations = [], values } = requirement;
  if (!part(written, selector, span).includes(key)) {
    throw new Misplaced(`${key} is not in its span`);
  }
  const texts = [
    keyLocation && [keyLocation, key],
    ...valueLocations.map((each, i) => [each, values[i]]),
  ];
  for (const each of texts) {
    if (each === undefined) continue;
    const [at, text] = each as [NonNullable<typeof keyLocation>, string];
    if (text === '') continue;
    const there = part(written, selector, at.span);
    const plain =
      kind === 'field' && at !== keyLocation ? there.replace(/\\([\\,=])/g, '$1') : there;
    if (plain !== text) throw new Misplaced(`${text} is written as ${there}`);
  }
}

function checkSelects(
  form: Form,
  { site, file, given }: Looked,
  canonical: { readonly labels: string; readonly fields: string },
): void {
  if (!form.isQuery) {
    const [selects, ...more] = site.alternatives ?? [];
    const isSame = selects?.labels === canonical.labels && selects.fields === canonical.fields;
    if (!isSame || more.length > 0) {
      throw new Error(`it selects ${JSON.stringify(site.alternatives)}`);
    }
    return;
  }
  const request = file.queryDocument?.queries()[0]?.request;
  const asked = request && [request.labelSelector, request.fieldSelector];
  if (!(asked?.includes(given) === true && asked.includes(''))) {
    throw new Error(`it asks ${JSON.stringify(asked)}`);
  }
}
