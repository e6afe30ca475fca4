/** The token inspector's part of the state, and how each message changes it. */
import { timeText } from '#common/text/time';
import type { Failure } from '#protocol/messages/errors';
import type { RevisionCheck, TokenFacts, TokenOrigin } from '#protocol/messages/token';
import type { ListQuery } from '#protocol/model';
import type { Run } from '../run/run';

export type TokenForm = Pick<TokenFacts, 'version' | 'resourceVersion' | 'start'>;

export interface CheckedToken extends TokenFacts {
  /** When the answer arrived, in milliseconds since 1970. */
  readonly checkedAt: number;
}

/** The heading for the source's verdict on a token. Only a valid token can change, so only it gets the time. */
export const checkTitle = ({ kind, title }: RevisionCheck, checkedAt: number): string =>
  kind === 'available' ? `${title} when checked at ${timeText(checkedAt, Date.now())}` : title;

/** What the language server said about a token of the run. */
export type RunTokenAnswer =
  | { readonly token: string; readonly facts: CheckedToken }
  | { readonly token: string; readonly failure: Failure };

/** The token that the user stepped to. It holds until the next list starts. */
interface TokenStep {
  readonly listId: string;
  readonly index: number;
}

export interface TokenState {
  readonly step: TokenStep | null;
  readonly ofRun: RunTokenAnswer | null;
  /** The pasted text, or the token encoded from the edited fields; empty if they are invalid. */
  readonly text: string;
  /** Takes the place of the query's resource and namespace. */
  readonly origin: TokenOrigin | null;
  /** The request that the token came with. It outlasts the pasted text, which an edit replaces. */
  readonly request: ListQuery | null;
  readonly facts: CheckedToken | null;
  /** The fields as edited; null while they are those of the pasted token. */
  readonly edited: TokenForm | null;
  readonly failure: Failure | null;
}

export type TokenMessage =
  | { readonly type: 'tokenStep'; readonly step: TokenStep }
  | { readonly type: 'runToken'; readonly answer: RunTokenAnswer | null }
  | { readonly type: 'tokenText'; readonly text: string; readonly origin: TokenOrigin | null }
  | { readonly type: 'tokenEdited'; readonly fields: TokenForm; readonly request: ListQuery | null }
  | { readonly type: 'tokenFacts'; readonly facts: CheckedToken }
  | { readonly type: 'tokenFailed'; readonly failure: Failure };

export const emptyToken = (saved?: {
  readonly tokenText: string;
  readonly tokenOrigin?: TokenOrigin;
}): TokenState => ({
  step: null,
  ofRun: null,
  text: saved?.tokenText ?? '',
  origin: saved?.tokenOrigin ?? null,
  request: saved?.tokenOrigin?.request ?? null,
  facts: null,
  edited: null,
  failure: null,
});

/** The index in `run.tokens` of the token on show: the newest, unless the user stepped back. */
export const shownIndex = (run: Run, { step }: TokenState): number =>
  step?.listId === run.listId ? step.index : run.tokens.length - 1;

export function reduceToken(token: TokenState, message: TokenMessage): TokenState {
  switch (message.type) {
    case 'tokenStep':
      return { ...token, step: message.step };
    case 'runToken':
      return { ...token, ofRun: message.answer };
    case 'tokenText':
      return {
        ...token,
        text: message.text,
        origin: message.origin,
        request: message.origin?.request ?? null,
        facts: message.text.trim() === '' ? null : token.facts,
        edited: null,
        failure: null,
      };
    case 'tokenEdited':
      return { ...token, edited: message.fields, request: message.request };
    case 'tokenFacts':
      return withFacts(token, message.facts);
    case 'tokenFailed':
      // The fields that are being typed in stay.
      return {
        ...token,
        text: token.edited === null ? token.text : '',
        facts: token.edited === null ? null : token.facts,
        failure: message.failure,
      };
  }
}

function withFacts(token: TokenState, facts: CheckedToken): TokenState {
  const known = { ...token, facts, request: facts.request ?? token.request, failure: null };

  // The text is on the screen, and VS Code saves it to disk.
  if (facts.verdict === 'credential') return { ...known, text: '', origin: null, edited: null };

  // Show the token made from the edited fields, or the token without the credential beside it.
  return token.edited || facts.besideCredential ? { ...known, text: facts.token } : known;
}

const types: ReadonlySet<string> = new Set<TokenMessage['type']>([
  'tokenStep',
  'runToken',
  'tokenText',
  'tokenEdited',
  'tokenFacts',
  'tokenFailed',
]);

export const isTokenMessage = (message: { readonly type: string }): message is TokenMessage =>
  types.has(message.type);
