/** Puts a sentence that people can act on in front of Kubernetes' own error text. */
import { parseJson } from '#common/input/parseJson';
import { truncate } from '#common/text/escape';
import { typographic } from '#common/input/typography';
import { withoutWebTokens } from '#common/secrets/webTokens';
import type { Diagnostic } from './diagnostics';
import { tokenAdvice, VARIABLE } from './query/checks/repairToken';

/** The message as it is shown. `document` is the text that the span belongs to. */
export function shownMessage(shown: Diagnostic, document: string): string {
  const sentence = shown.advice ?? firstSentence(shown, document);
  const cluster = shown.cluster && `Cluster: ${shown.cluster}.`;
  return withoutWebTokens(
    [shown.caveat, sentence, shown.message, cluster].filter(Boolean).join(' '),
  );
}

const MAX_COVERED = 4096;
/** Kubernetes quotes the whole value before it gives the reason. */
const MAX_MESSAGE = 10_000;
const MAX_SHOWN_VALUE = 60;

type Rule = readonly [RegExp, (captured: string, covered: string, message: string) => string];

const VALUE = String.raw`"((?:[^"\\]|\\.)*)"`;

/** The first rule that matches wins. Each captures at most one text. */
const RULES: readonly Rule[] = [
  [/^invalid continue token: /, (_, covered) => tokenSentence(covered)],
  [new RegExp(`Invalid value: ${VALUE}: a valid label must`), labelValueSentence],
  [new RegExp(`Invalid value: ${VALUE}: must be no more than 63`), tooLong],
  [
    new RegExp(
      `Invalid value: ${VALUE}: (?:name part|prefix part|a valid label key|a qualified name)`,
    ),
    (key) => (key === '' ? 'The label key is missing.' : labelKeySentence(key)),
  ],
  [new RegExp(`Invalid value: ${VALUE}: not a valid selector operator`), operatorSentence],
  [
    /Forbidden: may not be specified when `operator` is 'Exists'/,
    () => 'Remove the values: Exists and DoesNotExist take none.',
  ],
  [
    /Required value: must be specified when `operator` is 'In'/,
    () => 'Add a value: In and NotIn need at least one.',
  ],
  [/`selector` not auto-generated$/, () => 'Remove the selector, or set manualSelector: true.'],
  [/`selector` will be auto-generated$/, () => 'Remove the selector.'],
  [/: empty selector is invalid for \w+$/, () => 'Add matchLabels or matchExpressions.'],
  [/must not be specified when labelSelector is not set$/, () => 'Add a labelSelector.'],
  [/: exists in both (\w+ and \w+)$/, (both) => `Use this key in only one of ${both}.`],
  [
    /: not a valid field selector key$/,
    () => 'Use metadata.name: matchFields supports no other key.',
  ],
  [/topologyKey: Required value/, () => 'Name a node label, such as kubernetes.io/hostname.'],
  [/Required value: must be only one value/, () => 'Give exactly one value.'],
  [/must have at least one node selector term$/, () => 'Add a term to nodeSelectorTerms.'],
  [
    new RegExp(`operator: Unsupported value: ${VALUE}`),
    (name) => `${quoted(name)} is not an operator here.`,
  ],
  [/\]: (.*) is invalid, a valid label must/, labelValueSentence],
  [/deprecated since v[\d.]+; use "[^"]+" instead$/, () => 'The API server warns of this label.'],
  [/Required value: must be specified single value/, () => 'Give exactly one value for Gt and Lt.'],
  [new RegExp(`^(?:.*: )?strconv\\.Parse\\w+: parsing ${VALUE}`), notANumber],
  [/, the value must be an integer$/, () => '">" and "<" compare only with whole numbers.'],
  [
    /^found '(?:or|\|\|?)', expected: /i,
    () => 'Selectors have no OR: write key in (a,b), or run two lists.',
  ],
  [/(?:^|: )found '',? expected: /, () => 'The selector is not complete.'],
  [/(?:^|: )found '([^']+)',? expected: /, (found) => `Unexpected ${quoted(found)}.`],
  [
    /^invalid field selector: unescaped character in value: (\d+)$/,
    (code) => escapeSentence(String.fromCodePoint(Number(code))),
  ],
  [
    /invalid escape sequence: /,
    () => String.raw`The backslash starts no escape: only \\, \, and \= exist.`,
  ],
  [
    /^invalid selector: '[^']*? (?:not)?in ?\(/i,
    () =>
      'Field selectors have no sets: run one list for each value, or exclude values with field!=a,field!=b.',
  ],
  [
    /^invalid selector: .*; can't understand '(.*)'$/s,
    (term) => `${quoted(term)} has no "=" or "!=": write field=value or field!=value.`,
  ],
];

export function firstSentence(shown: Diagnostic, document: string): string | undefined {
  const isSelector = shown.code === 'label-selector' || shown.code === 'field-selector';
  const ofSelector = isSelector ? variableSentence(shown, document) : undefined;
  if (ofSelector !== undefined) return ofSelector;

  const { start, end } = shown.span;
  const covered = document.slice(start, Math.min(end, start + MAX_COVERED));
  const message = shown.message.slice(0, MAX_MESSAGE);
  for (const [pattern, sentence] of RULES) {
    const found = pattern.exec(message);
    const [, captured = ''] = found ?? [];
    const text = pattern.source.includes(VALUE) ? unquoted(captured) : captured;
    if (found) return sentence(text, covered, message);
  }

  return undefined;
}

/** Names a variable that was left in the selector. */
function variableSentence({ span: { start } }: Diagnostic, document: string): string | undefined {
  const variable = /^\$\([A-Za-z_]\w*\)/.exec(document.slice(start, start + MAX_SHOWN_VALUE))?.[0];
  return variable && `\`${variable}\` was not replaced before this selector was used.`;
}

/** A Go-quoted text, as far as JSON reads it. */
function unquoted(text: string): string {
  const value = parseJson(`"${text}"`);
  return typeof value === 'string' ? value : text;
}

function quoted(text: string): string {
  return `"${truncate(text, MAX_SHOWN_VALUE)}"`;
}

function labelValueSentence(value: string): string {
  return VARIABLE.test(value)
    ? `${quoted(value)} was not replaced before this label was used.`
    : `${quoted(value)} is not a valid label value: ${whyInvalid(value, /[^A-Za-z0-9._-]/u)}.`;
}

function labelKeySentence(key: string): string {
  if (VARIABLE.test(key)) return `${quoted(key)} was not replaced before this label was used.`;

  const name = key.slice(key.lastIndexOf('/') + 1);
  return name.length > 63
    ? tooLong(name)
    : `${quoted(key)} is not a valid label key: ${whyInvalidKey(key, name)}.`;
}

function whyInvalidKey(key: string, name: string): string {
  const [prefix = '', ...rest] = key.split('/');
  if (rest.length > 1) return 'it has more than one "/"';
  if (name === '') return 'it ends at the "/"';
  if (key.startsWith('/')) return 'it begins with a "/"';

  return /^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?$/.test(name)
    ? `${quoted(prefix)} is not a lowercase domain name`
    : whyInvalid(name, /[^A-Za-z0-9._-]/u);
}

function whyInvalid(text: string, forbidden: RegExp): string {
  const [character] = forbidden.exec(text) ?? [];
  if (character === undefined) return 'it must start and end with a letter or digit';

  const name = typographic(character)?.name ?? (/\s/.test(character) ? 'a space' : undefined);
  return `it contains ${name ?? quoted(character)}`;
}

function tooLong(text: string): string {
  return `${quoted(text)} is too long: at most 63 characters are allowed.`;
}

function operatorSentence(operator: string, _: string, message: string): string {
  return `${quoted(operator)} is not an operator: use ${allowedOperators(message)}.`;
}

/** Lists the operators of the field whose path is in Kubernetes' error message. */
function allowedOperators(message: string): string {
  if (message.includes('matchFields')) return 'In or NotIn';

  const isNode = /nodeSelector|nodeAffinity|preference/.test(message);
  return isNode ? 'In, NotIn, Exists, DoesNotExist, Gt or Lt' : 'In, NotIn, Exists or DoesNotExist';
}

function escapeSentence(character: string): string {
  return `A value cannot contain a plain ${quoted(character)}: write \\${character}.`;
}

function notANumber(text: string, _: string, message: string): string {
  return message.includes('value out of range')
    ? `${quoted(text)} is too large.`
    : `${quoted(text)} is not a whole number.`;
}

function tokenSentence(covered: string): string {
  return tokenAdvice(covered) ?? 'This is not a token of the API server.';
}
