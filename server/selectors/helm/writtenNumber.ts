/** Helm prints `1.0` from the values as `1`. The advice to quote it must name what the user wrote. */
import { lineStart } from '#common/sourceText/lines';
import type { Diagnostic } from '#selectors/language/diagnostics';
import { parseScalar } from '#selectors/language/yaml/scalarValue';
import type { Output } from './output';
import { lineOf, type Template } from './template';

const PLAIN_ENTRY = /#.*|(?<![\w./-])([\w./-]+)["']?: +([\w.+-]+)(?= *(?:[#,}]|\r?$))/gm;

function valueOf(text: string): number | boolean | undefined {
  const read = parseScalar({ text, isPlain: true, tag: '' });
  if (read.as === 'int') return Number(read.value);
  return 'value' in read ? read.value : undefined;
}

/**
 * Adds advice on where to quote a label value that Helm prints as a number or a boolean. `found` is in
 * the rendered text. `values` are the texts of the values files and of Chart.yaml.
 */
export function withWrittenNumber(
  found: Diagnostic,
  output: Output,
  all: readonly Template[],
  values: readonly string[],
): Diagnostic {
  if (found.code !== 'not-a-string' || output.literal(found.span)) return found;

  const line = output.text.slice(lineStart(output.text, found.span.start), found.span.end);
  const [, label, printed = ''] = [...line.matchAll(PLAIN_ENTRY)].at(-1) ?? [];
  const lines = all.flatMap(({ text, keys }) =>
    keys.filter(({ name }) => name === label).map((key) => lineOf(text, key)),
  );
  const words = [label, ...lines.join().split(/\W+/)].map((word) => word?.toLowerCase());
  const texts = [...values.join('\n').matchAll(PLAIN_ENTRY)].flatMap(([, key = '', text = '']) =>
    key && words.includes(key.toLowerCase()) && valueOf(text) === valueOf(printed) ? text : [],
  );
  if (valueOf(printed) === undefined) return found;

  if (texts.every((text) => text === printed)) {
    return { ...found, advice: 'Add | quote where the template prints this value.' };
  }

  const written = [...new Set(texts)].map((text) => `"${text}"`).join(' or ');
  const advice = `Helm prints the value as ${printed}, so quote it first where it is set.`;
  return { ...found, advice, message: found.message.replace(`"${printed}"`, written) };
}
