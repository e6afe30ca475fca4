import type { CompletionList } from 'vscode-languageserver/node';
import type { Matcher } from './rows.mjs';

export interface TypistServer {
  readonly triggers: readonly string[];
  /** `marked` is the whole text, with `‸` at the cursor. */
  list(marked: string): Promise<CompletionList>;
  readonly match: Matcher;
}

export interface Typed {
  readonly outcome: 'new line' | 'second Enter' | 'swallowed' | 'changed' | 'word';
  readonly result: string;
}

/** The characters of `line` before `from` are there already. */
export function typeLine(
  server: TypistServer,
  above: string,
  line: string,
  below: string,
  from?: number,
): Promise<Typed>;
