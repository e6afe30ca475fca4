/** An explained error, as the hover and the panel show it. */
import { commands, type Command } from '../names';

export interface ErrorAdvice {
  /** May contain a name from the user's text. */
  readonly summary: string;
  readonly meaning: string;
  readonly advice: string;
  /** The request got 403, 410 or 429, so the Explain tab offers no cheaper one beside this. */
  readonly hidesCheaper?: boolean;
}

/** What the extension's host finds in a text by itself, without the language server. */
export interface TextFindings {
  readonly errors: readonly ErrorAdvice[];
  /** `errors`, or else those of a status or a part of an error. Show them only if the user asked to explain the text. */
  readonly typedErrors?: readonly ErrorAdvice[];
  /** A short quotation of the text, without credentials. */
  readonly quote?: string;
  readonly mayHaveToken: boolean;
  /** Of a log: its last token, and its last path as a query. `notes` are sentences about the others. */
  readonly lastToken?: { readonly token: string; readonly notes: readonly string[] } | undefined;
  readonly lastRequest?: { readonly query: string; readonly notes: readonly string[] } | undefined;
}

/** The page that does the job of each `etcd-list` command. Links in advice run only these. */
export const ADVICE_PAGES: ReadonlyMap<string, Command> = new Map([
  ['audit', commands.analyzeAuditLog],
  ['doctor', commands.diagnoseConnection],
  ['explain', commands.listResources],
  ['get', commands.listResources],
  ['metrics', commands.readMetrics],
  ['overview', commands.showOverview],
  ['usage', commands.showUsage],
]);

export interface AdvicePart {
  readonly text: string;
  /** Set if the text is a link. */
  readonly command?: Command;
}

/** Splits advice at the command lines that it quotes, such as `"etcd-list usage"`. */
export function adviceParts(advice: string): AdvicePart[] {
  return advice.split(/("etcd-list [^"]+")/).map((text) => {
    const command = ADVICE_PAGES.get(/^"etcd-list (\w+)/.exec(text)?.[1] ?? '');
    return command === undefined ? { text } : { text: text.slice(1, -1), command };
  });
}
