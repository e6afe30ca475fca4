import { Uri, type Diagnostic } from 'vscode';
import { commands } from '../../server/protocol/names';

/** Makes the code a link to its text in the manual, in the Problems view and in hovers. */
export function withRuleLink(diagnostic: Diagnostic): Diagnostic {
  const { code } = diagnostic;
  if (typeof code !== 'string') return diagnostic;
  const query = JSON.stringify([code]);
  const target = Uri.from({ scheme: 'command', path: commands.openDocumentation, query });
  diagnostic.code = { value: code, target };
  return diagnostic;
}
