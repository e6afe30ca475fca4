import { QueryFile } from '#selectors/language/query/queryFile';
import { YamlQueryFile } from '#selectors/language/query/yamlQueryFile';
import type { QueryDocument, QueryRequest } from '#selectors/language/query/model';
import type { QueryFileOptions } from '#selectors/language/query/options';
import type { CompletionContext } from '#selectors/language/model';
import { applyEdits } from '#common/sourceText/mappedText';

/** Each diagnostic as its code, the text that it covers and its message. */
export function found(text: string, options: QueryFileOptions = {}, yaml = false): string[][] {
  return open(text, options, yaml)
    .analyze()
    .diagnostics.map(({ code, message, span }) => [
      code,
      text.slice(span.start, span.end),
      message,
    ]);
}

/** Drops the messages. */
export function brief(findings: string[][]): string[][] {
  return findings.map((each) => each.slice(0, 2));
}

/** Like `found`, without the assumed-namespace hint. */
export function faults(text: string, options: QueryFileOptions = {}): string[][] {
  return found(text, options).filter(([code]) => code !== 'assumed-namespace');
}

export function open(text: string, options: QueryFileOptions = {}, yaml = false): QueryDocument {
  return yaml ? new YamlQueryFile(text, options) : new QueryFile(text, options);
}

/** The request of the only query. */
export function request(
  text: string,
  options: QueryFileOptions = {},
  yaml = false,
): QueryRequest | undefined {
  const queries = open(text, options, yaml).queries();
  if (queries.length !== 1) throw new Error(`${queries.length} queries`);
  return queries[0]?.request;
}

/** The defaults of a request. */
export const nothing: QueryRequest = {
  resource: '',
  namespace: '',
  labelSelector: '',
  fieldSelector: '',
  limit: '',
  resourceVersion: '',
  resourceVersionMatch: '',
  continue: { kind: 'none' },
  paging: 'one',
  readMode: 'auto',
  skipUnreadable: false,
  named: false,
  watch: false,
};

/** The text after applying the first fix with this title. */
export function fixed(text: string, title: string, yaml = false): string {
  for (const { fixes } of open(text, {}, yaml).analyze().diagnostics) {
    const fix = fixes.find((each) => each.title === title);
    if (fix !== undefined) return applyEdits(text, fix.edits);
  }
  throw new Error(`no fix is called ${title}`);
}

/** The completion context at `|`, with the replaced text instead of its span. */
export function spot(
  marked: string,
  options: QueryFileOptions = {},
  yaml = false,
):
  | (Omit<CompletionContext, 'span' | 'choices'> & { replaced: string; choices: string[] })
  | undefined {
  const offset = marked.indexOf('|');
  const text = marked.slice(0, offset) + marked.slice(offset + 1);
  const at = open(text, options, yaml).completionContextAt(offset);
  if (at === undefined) return undefined;
  const { span, choices, ...rest } = at;
  if (span.start > offset || span.end < offset) {
    throw new Error('the span does not hold the cursor');
  }
  const replaced = text.slice(span.start, span.end);
  return { ...rest, replaced, choices: choices.map((choice) => choice.text) };
}

/** Replaces lone surrogates with U+FFFD. */
export function wellFormed(text: string): string {
  return Buffer.from(text, 'utf8').toString('utf8');
}
