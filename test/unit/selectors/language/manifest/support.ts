import { expect } from 'vitest';
import type { Diagnostic, DiagnosticCode } from '#selectors/language/diagnostics';
import type { SelectorInfo } from '#selectors/language/model';
import { applyEdits } from '#common/sourceText/mappedText';
import type { ManifestOptions } from '#selectors/language/manifest/prefilter';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';
import type { DocumentAnalysis } from '#selectors/language/documentAnalysis';
import { runRules } from '#selectors/language/across/runRules';

export function analyseYaml(text: string, options?: ManifestOptions): DocumentAnalysis {
  return runRules(new ManifestFile(text, options).analyze());
}

/** Each diagnostic as its code, the text that it covers and its message. */
export function found(text: string, options?: ManifestOptions): [DiagnosticCode, string, string][] {
  return analyseYaml(text, options).diagnostics.map(({ code, span, message }) => [
    code,
    text.slice(span.start, span.end),
    message,
  ]);
}

/** Like `found`, without the messages. */
export function marks(text: string, options?: ManifestOptions): [DiagnosticCode, string][] {
  return found(text, options).map(([code, covered]) => [code, covered]);
}

export function only(text: string, code: DiagnosticCode, options?: ManifestOptions): Diagnostic {
  const findings = analyseYaml(text, options).diagnostics.filter((each) => each.code === code);
  expect(findings).toHaveLength(1);
  return findings[0]!;
}

/** Applies the preferred or else the first fix of the only diagnostic with this code, and checks that it is gone. */
export function fixed(text: string, code: DiagnosticCode, options?: ManifestOptions): string {
  const { fixes } = only(text, code, options);
  const fix = fixes.find(({ isPreferred }) => isPreferred) ?? fixes[0];
  expect(fix, 'a fix').toBeDefined();
  const after = applyEdits(text, fix!.edits);
  expect(marks(after, options).map(([each]) => each)).not.toContain(code);
  return after;
}

export function sites(text: string, options?: ManifestOptions): readonly SelectorInfo[] {
  return analyseYaml(text, options).selectors;
}

/** Each selector as `resource namespace: labels; fields`, with `-` for an unknown part. */
export function selects(text: string, options?: ManifestOptions): string[] {
  return sites(text, options).map(({ target, alternatives }) => {
    const where = `${target.resource ?? '-'} ${target.namespace ?? '-'}`;
    const what = alternatives?.map(({ labels, fields }) =>
      fields === '' ? labels : `${labels}; ${fields}`,
    );
    return `${where}: ${what === undefined ? '-' : what.join(' | ')}`;
  });
}

/** Removes the common indent and the leading newline. */
export function yaml(strings: TemplateStringsArray, ...values: readonly string[]): string {
  const text = String.raw(strings, ...values).replace(/^\n/, '');
  const indent = /^ */.exec(text)?.[0] ?? '';
  return text
    .split('\n')
    .map((line) => (line.startsWith(indent) ? line.slice(indent.length) : line.trimStart()))
    .join('\n');
}
