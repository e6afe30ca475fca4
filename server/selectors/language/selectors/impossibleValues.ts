/** Reports values that a field never has, so that `=` matches nothing and `!=` everything. */
import { nearest } from '#common/input/nearest';
import { typographic } from '#common/input/typography';
import { BUILT_IN } from '#engine/kube/resources/resources';
import { escapeFieldValue, type WrittenFieldRequirement } from '#engine/kube/selectors/index';
import { ADVICE } from '../advice';
import { diagnostic, type Diagnostic, optionalFix } from '../diagnostics';
import { editsInDocument, type MappedText } from '#common/sourceText/mappedText';
import { isDecorated } from './fieldSelectorFixes';
import type { KnownSelectableFields } from './selectableFields';

export function impossibleValues(
  text: MappedText,
  requirements: readonly WrittenFieldRequirement[],
  fields: KnownSelectableFields | undefined,
): Diagnostic[] {
  return requirements.flatMap(({ field, operator, value }) => {
    const written = value?.text ?? '';
    if (operator === null || value === null || written === '') return [];

    const { message, likely } = whyImpossible(field.text, written, fields) ?? {};
    if (message === undefined) return [];

    const code = operator.text === '!=' ? 'no-effect' : 'contradiction';
    const span = text.toDocument(value.span);
    if (!likely) return [diagnostic(code, message, span)];

    const question = ADVICE.spelling(likely);
    const edits = editsInDocument(text, [{ span: value.span, text: escapeFieldValue(likely) }]);
    return [diagnostic(code, `${message} ${question}`, span, optionalFix(question, edits, false))];
  });
}

interface Reason {
  readonly message: string;
  /** The same word, spelled correctly. */
  readonly likely?: string | undefined;
}

function whyImpossible(
  field: string,
  value: string,
  fields: KnownSelectableFields | undefined,
): Reason | undefined {
  if (isDecorated(value)) return decorated(value);

  if (field === 'status.podIPs') {
    return { message: 'The API server never matches status.podIPs, only status.podIP.' };
  }

  const known = fields?.values?.(field) ?? [];
  if (known.length > 0) return known.includes(value) ? undefined : notInList(field, value, known);
  return wrongCase(field, value, fields) ?? notAName(field, value);
}

function decorated(value: string): Reason {
  const likely = value.trim().replace(/^["'\u2018\u201c](.*)["'\u2019\u201d]$/, '$1');
  const quotes = /^["']/.test(value) ? 'quotes' : 'curly quotes';
  const spaces = value.includes('\u00a0') ? 'no-break spaces' : 'spaces';
  const what = value.trim() === value ? quotes : spaces;
  return { message: `The ${what} are compared as part of the value.`, likely };
}

function wrongCase(
  field: string,
  value: string,
  fields?: KnownSelectableFields,
): Reason | undefined {
  const common = /^(?:involvedObject|regarding)\.kind$/.test(field)
    ? BUILT_IN.map(({ kind }) => kind)
    : (fields?.commonValues?.(field) ?? []);
  const likely = common.find((each) => each.toLowerCase() === value.toLowerCase());
  if (likely === undefined || likely === value) return undefined;
  return { message: 'Values are compared exactly.', likely };
}

const NAME_FIELD = /^(?:(?:metadata|involvedObject|regarding)\.name(?:space)?|spec\.nodeName)$/;

function notAName(field: string, value: string): Reason | undefined {
  if (!NAME_FIELD.test(field)) return undefined;

  if (value.includes('*')) {
    return { message: 'Field selectors have no wildcards.' };
  }

  const pasted = typographic(value);
  return pasted && { message: `This name contains ${pasted.name}.` };
}

function notInList(field: string, value: string, known: readonly string[]): Reason {
  const isDeletion = value.toLowerCase() === 'terminating' && !known.includes('Terminating');
  if (field === 'status.phase' && isDeletion) {
    return { message: 'Terminating is not a phase: such a Pod has metadata.deletionTimestamp.' };
  }

  const message = `${field} is never ${value}, only ${known.join(', ')}.`;
  const small = value.toLowerCase();
  const phase = PHASES.get(small);

  // A phase is no fix: with Running for CrashLoopBackOff, a script would delete healthy Pods.
  if (phase !== undefined && known.includes(phase)) {
    return { message: `${message} Such Pods are ${phase}, as others may be.` };
  }

  const likely = known.find((each) => each.toLowerCase() === small) ?? nearest(value, known)[0];
  return { message, likely };
}

/** What `kubectl get pods` shows as the status, and the phase that such Pods are in. */
const PHASES: ReadonlyMap<string, string> = new Map([
  ['evicted', 'Failed'],
  ['error', 'Failed'],
  ['oomkilled', 'Failed'],
  ['completed', 'Succeeded'],
  ['crashloopbackoff', 'Running'],
  ['containercreating', 'Pending'],
  ['imagepullbackoff', 'Pending'],
  ['errimagepull', 'Pending'],
]);
