import type { CompletionList } from 'vscode-languageserver/node';
import type { Matcher } from './rows.mjs';

export interface TypistServer {
  readonly triggers: readonly string[];
  /** `marked` is the whole text, with `‸` at the cursor. */
  list(marked: string, trigger?: string): Promise<CompletionList>;
  readonly match: Matcher;
}

export interface Typed {
  /** What Enter does, and the line after it. */
  readonly outcome: 'new line' | 'swallowed' | 'word';
  readonly result: string;
  /** The text behind the cursor. */
  readonly rest: string;
  /** The line, with `‸` at the cursor, after accepting each row instead. */
  readonly offers: readonly string[];
}

export function pressKeys(
  server: TypistServer,
  typing: Readonly<Record<'above' | 'before' | 'keys' | 'behind' | 'below', string>>,
): Promise<Typed>;
