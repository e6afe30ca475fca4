import { Hover, MarkdownString } from 'vscode';
import { explainLoggedError } from '../../server/reports/errorLines/explainErrors';

/** Escapes dots too, or a name such as `www.example.com` would become a link. */
const asText = (text: string): string => text.replace(/[!-/:-@[-`{-~]/g, '\\$&');

/** Explains the error that a line states, without the language server. */
export function errorHover(line: string): Hover | undefined {
  const error = explainLoggedError(line);
  if (error === undefined) return undefined;
  const { summary, meaning, advice } = error;
  return new Hover(
    new MarkdownString(`**${asText(summary)}** ${asText(meaning)}\n\n${asText(advice)}`),
  );
}
