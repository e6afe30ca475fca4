import type { VNode } from 'preact';
import { counted, thousands } from '#common/text/numbers';
import type { AuditReport } from '#protocol/reports/audit';
import { Bullets, Paragraphs } from '../textViews';

/** Further warnings are behind a fold. */
const MAX_WARNINGS = 3;

/** Shows a report's warnings. They name the first few skipped files of each kind; the last fold has all. */
export function Warnings({ report }: { readonly report: AuditReport }): VNode | null {
  const { warnings, skipped } = report;
  if (warnings.length === 0) return null;

  const fold = (label: string, texts: readonly string[]): VNode => (
    <details>
      <summary>{label}</summary>
      <Bullets texts={texts} />
    </details>
  );
  const more = warnings.slice(MAX_WARNINGS);
  const files = skipped.map(
    ({ file, reason, count }) => `${file}: ${reason.replaceAll('-', ' ')} (${thousands(count)})`,
  );
  return (
    <section class="warnings" aria-label="Warnings">
      <Paragraphs texts={warnings.slice(0, MAX_WARNINGS).map((text) => `Warning: ${text}`)} />
      {more.length > 0 && fold(counted(more.length, 'more warning'), more)}
      {files.length > MAX_WARNINGS && fold('All skipped input', files)}
    </section>
  );
}
