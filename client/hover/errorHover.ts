import { Hover, MarkdownString, type TextDocument } from 'vscode';
import { traceIdOf } from '#engine/kube/logLines/traceLine';
import { adviceParts, ADVICE_PAGES, type ErrorAdvice } from '#protocol/wording/errorAdvice';
import {
  explainLoggedError,
  explainPaste,
  looksLogged,
  paragraphsOf,
} from '#diagnosis/errorLines/explainErrors';
import { isOfOtherProgram } from '#diagnosis/errorLines/isOfOtherProgram';
import { lineOrTrace } from './lineOrTrace';

/** `Log` is the language of the Output view. */
const LOG_LANGUAGES: ReadonlySet<string> = new Set(['log', 'Log', 'plaintext', 'jsonl']);

/** Escapes punctuation for Markdown. That includes dots, or `www.example.com` would become a link. */
const asText = (text: string): string => text.replace(/[!-/:-@[-`{-~]/g, '\\$&');

/** Explains what a line measured and the errors that it states, without the language server. */
export function errorHover(document: TextDocument, line: number): Hover | undefined {
  const text = lineOrTrace(document, line);

  // Source code and prose may have an error's words, so there the line must look logged.
  const isLog = LOG_LANGUAGES.has(document.languageId) || traceIdOf(text) !== undefined;
  const paste = explainPaste(text);
  if (paste.status && !isLog && !looksLogged(text)) return undefined;

  const takesAll = (isLog || paste.status !== undefined) && paste.errors.length > 0;
  const logged = takesAll ? paste.errors : (explainLoggedError(text) ?? []);
  const ours = [logged].flat().filter((error) => !isOfOtherProgram(error, text));
  const errors = paragraphsOf({ ...paste, errors: ours });
  if (errors.length === 0) return undefined;

  const markdown = new MarkdownString(errors.map(errorMarkdown).join('\n\n'));
  markdown.isTrusted = { enabledCommands: [...ADVICE_PAGES.values()] };
  return new Hover(markdown);
}

function errorMarkdown({ summary, meaning, advice }: ErrorAdvice): string {
  const parts = adviceParts(advice).map(({ text, command }) =>
    command === undefined ? asText(text) : `[${asText(text)}](command:${command})`,
  );
  return `**${asText(summary)}** ${asText(meaning)}\n\n${parts.join('')}`;
}
