/** The text and example of each rule, for docs/checks.md. */
import { SEVERITIES, severityOf } from '../../server/selectors/language/diagnostics';
import { DIAGNOSTICS, type DiagnosticCode } from '../../server/selectors/language/rules';
import { ruleMarkdown } from '../../server/selectors/language/ruleMarkdown';

/** A message names a section in words, since a terminal has no links. */
const SECTION = /"([^"]+)" in the manual \(docs\/([\w-]+\.md)\)/g;

const link = (_all: string, title: string, page: string): string =>
  `[${title}](${page}#${title.toLowerCase().replaceAll(' ', '-')})`;

function section(code: DiagnosticCode): string {
  return `## ${code}\n\n${ruleMarkdown(code).replace(SECTION, link)}`;
}

/** The most severe rules come first. */
export function checks(): string {
  const codes = Object.keys(DIAGNOSTICS) as DiagnosticCode[];
  return SEVERITIES.flatMap((level) => codes.filter((each) => severityOf(each) === level))
    .map(section)
    .join('\n\n');
}
