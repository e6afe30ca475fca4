/** A value of the project file. Each method checks its type, and reports a wrong one at its place. */
import { isAlias, isMap, isScalar, isSeq, parseDocument } from 'yaml';
import { isUnmarkedUtf16, UNMARKED_UTF16 } from '#common/files/decodedText';
import { nearest } from '#common/input/nearest';
import { clipped } from '#common/text/shorten';
import { changeFixes, diagnostic, type Diagnostic } from '#selectors/language/diagnostics';
import { explainSyntaxError } from '#selectors/language/yaml/syntaxErrors';
import { normalizeLineBreaks } from '#selectors/language/yaml/templates';
import { nodeSpan } from '#selectors/language/yaml/yamlTree';

export const MAX_PROJECT_BYTES = 64 * 1024;

export class YamlField {
  private constructor(
    private readonly node: unknown,
    private readonly problems: Diagnostic[],
  ) {}

  /** A text that cannot be parsed counts as empty. */
  static parse(written: string, problems: Diagnostic[]): YamlField {
    const empty = new YamlField(null, problems);
    if (written.length > MAX_PROJECT_BYTES) {
      empty.report('This file is too large.');
      return empty;
    }

    if (isUnmarkedUtf16(written)) {
      empty.report(`This file ${UNMARKED_UTF16}.`);
      return empty;
    }

    const text = normalizeLineBreaks(written);

    // With this schema, a namespace such as 007 stays text.
    const document = parseDocument(text, { schema: 'failsafe', customTags: ['null'] });
    const [error] = document.errors;
    if (error === undefined) return new YamlField(document.contents, problems);

    const { message, span, fixes } = explainSyntaxError(text, document, error);
    problems.push(diagnostic('project-file', message, span, fixes));
    return empty;
  }

  /** `meant` are the texts that a fix offers instead. */
  report(message: string, meant: readonly string[] = []): void {
    const span = nodeSpan(this.node) ?? { start: 0, end: 0 };
    const fixes = changeFixes(meant, (text) => [{ span, text }]);
    this.problems.push(diagnostic('project-file', message, span, fixes));
  }

  entries(): [YamlField, YamlField][] {
    if (isMap(this.node)) {
      return this.node.items.map(({ key, value }) => [this.child(key), this.child(value)]);
    }

    if (isScalar(this.node) && String(this.node.value).includes(':\u00a0')) {
      this.report('Replace the no-break space after the colon with a plain one.');
    } else if (!this.isEmpty) this.reportType('keys with values, such as "key: value",');
    return [];
  }

  /** The values of the known keys. */
  fields<T extends string>(known: readonly T[], noun = 'key'): Map<T, YamlField> {
    const fields = new Map<T, YamlField>();
    for (const [key, value] of this.entries()) {
      const name = key.oneOf(known, noun);
      if (name !== undefined) fields.set(name, value);
    }

    return fields;
  }

  /** A single text counts as a list of one. */
  items(): YamlField[] {
    if (isSeq(this.node)) return this.node.items.map((item) => this.child(item));
    return this.isEmpty ? [] : [this];
  }

  text(problemOf?: (text: string) => string | undefined): string | undefined {
    const value = isScalar(this.node) ? this.node.value : undefined;
    if (typeof value !== 'string' || value === '') {
      this.reportType('a text');
      return undefined;
    }

    const problem = problemOf?.(value);
    if (problem === undefined) return value;

    this.report(problem);
    return undefined;
  }

  oneOf<T extends string>(allowed: readonly T[], noun = 'level'): T | undefined {
    const text = this.text();
    const found = allowed.find((each) => each === text);
    if (text === undefined || found !== undefined) return found;

    const meant = nearest(text, allowed, 1);
    const choices = noun === 'code' ? 'the code that a finding shows' : allowed.join(', ');
    const advice = meant.length > 0 ? `change it to ${meant.join('')}` : `use ${choices}`;
    this.report(`Unknown ${noun} "${clipped(text)}": ${advice}.`, meant);
    return undefined;
  }

  private get isEmpty(): boolean {
    return this.node === null || (isScalar(this.node) && this.node.value === null);
  }

  private child(node: unknown): YamlField {
    return new YamlField(node, this.problems);
  }

  private reportType(expected: string): void {
    this.report(
      isAlias(this.node)
        ? 'Put a text that starts with "*" in quotes. This file cannot use aliases.'
        : `Expected ${expected} here.`,
    );
  }
}
