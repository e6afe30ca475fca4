/** Checks selectors in strings, such as a kubectl command in a container's arguments. */
import { shellEdits } from '../editing/codeActions';
import type { DiagnosticCollector } from '../diagnosticCollector';
import type { LintDocument } from '../lintDocument';
import { checkTextSelector, findTextSelectors, type TextSelector } from './textSelectors';
import { optionalFix } from '../../diagnostics';

export function checkTextSelectors(collector: DiagnosticCollector, document: LintDocument): void {
  if (!document.mayHaveTextSelectors) return;

  findTextSelectors(
    collector.tree,
    (found) => {
      if (found.isOverridden === true) reportRepeatedFlag(collector, found);
      if (found.unquoted === undefined) {
        checkTextSelector(collector, found.text, found, document.fields);
      } else reportUnquotedSelector(collector, found);
    },
    {
      notChecked: (span, message) => collector.addNotChecked(span, message),
      pasted: (span, message) => collector.add(span, 'no-effect', message),
    },
  );
}

function reportRepeatedFlag(collector: DiagnosticCollector, { kind, anchor }: TextSelector): void {
  const flag = kind === 'label' ? '-l, --selector' : '--field-selector';
  const message = `Join the selectors with a comma: kubectl uses only the last ${flag}.`;
  collector.add(anchor, 'no-effect', message);
}

function reportUnquotedSelector(
  collector: DiagnosticCollector,
  { command, unquoted, isInFlow }: TextSelector,
): void {
  if (command === undefined || unquoted === undefined) return;

  const { tree } = collector;
  const { shell } = command;
  const span = shell.toDocument(unquoted.span);
  const edits = unquoted.quotes && shellEdits(tree, shell, [unquoted.quotes], isInFlow);
  const fixes = optionalFix('Add quotes', edits);
  const sign = shell.text.slice(unquoted.span.start, unquoted.span.end);
  const message = `${sign} is a shell operator: put the selector in single quotes.`;
  collector.add(span, unquoted.isRefused ? 'label-selector' : 'no-effect', message, fixes);
}
