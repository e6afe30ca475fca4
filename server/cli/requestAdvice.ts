/** Gives a request from flags the advice that `lint` gives a query of a file. */
import { shellWord } from '#common/shellWord';
import { hasWebToken } from '#common/webTokens';
import type { Diagnostic } from '#selectors/language/diagnostics';
import { DIAGNOSTICS } from '#selectors/language/rules';
import { firstSentence, shownMessage } from '#selectors/language/firstSentence';
import { checkListOptions } from '#selectors/language/query/checkListOptions';
import { repairToken, tokenAdvice } from '#selectors/language/query/repairToken';
import { checkSelectorText } from '#selectors/language/selectors/checkSelector';
import { builtInSelectableFields } from '#selectors/language/selectors/selectableFields';
import { applyEdits, verbatimText } from '#common/sourceText/mappedText';
import type { ListRequest } from '#engine/lists/request';

type SelectorName = 'labelSelector' | 'fieldSelector';
type AdvisedRequest = Pick<ListRequest, SelectorName | 'resource' | 'continueToken'>;

export const SELECTOR_FLAGS = {
  labelSelector: '--selector',
  fieldSelector: '--field-selector',
} as const;

const MAX_WARNINGS = 5;

function check(name: SelectorName, text: string, resource: string): readonly Diagnostic[] {
  // Advice quotes parts of the text, which would get a credential past the masking of whole ones.
  if (hasWebToken(text)) return [];
  const kind = name === 'labelSelector' ? 'label' : 'field';
  return checkSelectorText(kind, verbatimText(text, 0), builtInSelectableFields(resource))
    .diagnostics;
}

function withFix(
  sentence: string,
  { fixes }: Diagnostic,
  name: SelectorName,
  text: string,
): string {
  const fix = fixes.find(({ isPreferred }) => isPreferred);
  if (fix === undefined) return sentence;
  return `${sentence} Try ${SELECTOR_FLAGS[name]} ${shellWord(applyEdits(text, fix.edits))}`;
}

/** The likely mistake in a selector that the API server refuses, without the server's own text. */
export function refusalAdvice(
  name: SelectorName,
  text: string,
  resource: string,
): string | undefined {
  const error = check(name, text, resource).find(isError);
  if (error === undefined) return undefined;
  const joined = text.replaceAll(' ', ',');
  if (hasLostCommas(text) && !check(name, joined, resource).some(isError)) {
    return `A comma is missing. PowerShell drops commas unless you put the selector in quotes: ${SELECTOR_FLAGS[name]} ${shellWord(joined)}`;
  }
  const sentence = error.advice ?? firstSentence(error, text);
  return sentence && withFix(sentence, error, name, text);
}

const isError = ({ code }: Diagnostic): boolean => DIAGNOSTICS[code].severity === 'error';

/** npm's PowerShell shim passes `a=b,c=d` on as `a=b c=d`. */
function hasLostCommas(text: string): boolean {
  const terms = text.split(' ');
  const isRequirement = (term: string): boolean =>
    /^!?[\w./-]+(?:[!=]?=[\w.:/-]*)?$/.test(term) && !/^(?:in|notin|and|or)$/i.test(term);
  return terms.length > 1 && terms.every(isRequirement);
}

function selectorWarnings(name: SelectorName, text: string, resource: string): string[] {
  return check(name, text, resource)
    .filter(({ code }) => DIAGNOSTICS[code].severity === 'warning')
    .slice(0, MAX_WARNINGS)
    .map((found) => shownMessage(found, text));
}

function tokenWarnings(token: string): string[] {
  const advice = token === '' ? undefined : tokenAdvice(token);
  if (advice === undefined) return [];
  const repaired = repairToken(token);
  return [repaired === undefined ? advice : `${advice} Try --continue=${repaired}`];
}

/** Mistakes that a list would not report by itself, or not in plain words. */
export const requestWarnings = (request: AdvisedRequest): string[] => [
  ...selectorWarnings('labelSelector', request.labelSelector, request.resource),
  ...selectorWarnings('fieldSelector', request.fieldSelector, request.resource),
  ...tokenWarnings(request.continueToken),
];

/** Options that Kubernetes accepts, but that do not do what they seem to. */
export const optionWarnings = ({ namespace, limit }: ListRequest): string[] =>
  checkListOptions({ namespace, limit: String(limit) }).map(({ message }) => message);

/** Advice on a request that is not sent. No error will report a refused selector, so this does. */
export function requestAdvice(request: AdvisedRequest): string[] {
  const refusals = (['labelSelector', 'fieldSelector'] as const).flatMap((name) => {
    const advice = refusalAdvice(name, request[name], request.resource);
    return advice === undefined ? [] : [`${SELECTOR_FLAGS[name]}: ${advice}`];
  });
  return [...refusals, ...requestWarnings(request)];
}
