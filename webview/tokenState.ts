/** The token inspector's part of the state, and how each message changes it. */
import type { Failure } from '../server/protocol/errors';
import type { TokenFacts } from '../server/protocol/token';

export interface TokenFields {
  readonly version: string;
  readonly resourceVersion: string;
  readonly start: string;
}

export interface TokenState {
  /** The pasted text, or the token encoded from the edited fields; empty if they are invalid. */
  readonly text: string;
  readonly facts: TokenFacts | null;
  /** The fields as edited; null while they are those of the pasted token. */
  readonly edited: TokenFields | null;
  readonly failure: Failure | null;
}

export type TokenMessage =
  | { readonly type: 'tokenText'; readonly text: string }
  | { readonly type: 'tokenEdited'; readonly fields: TokenFields }
  | { readonly type: 'tokenFacts'; readonly facts: TokenFacts }
  | { readonly type: 'tokenFailed'; readonly failure: Failure };

export const emptyToken = (text = ''): TokenState => ({
  text,
  facts: null,
  edited: null,
  failure: null,
});

export function reduceToken(token: TokenState, message: TokenMessage): TokenState {
  switch (message.type) {
    case 'tokenText':
      return {
        text: message.text,
        facts: message.text.trim() === '' ? null : token.facts,
        edited: null,
        failure: null,
      };
    case 'tokenEdited':
      return { ...token, edited: message.fields };
    case 'tokenFacts':
      // The text is on the screen, and VS Code saves it to disk.
      if (message.facts.verdict === 'credential') return { ...emptyToken(), facts: message.facts };
      return {
        ...token,
        text: token.edited || message.facts.besideCredential ? message.facts.token : token.text,
        facts: message.facts,
        failure: null,
      };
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

const types: ReadonlySet<string> = new Set<TokenMessage['type']>([
  'tokenText',
  'tokenEdited',
  'tokenFacts',
  'tokenFailed',
]);

export const isTokenMessage = (message: { readonly type: string }): message is TokenMessage =>
  types.has(message.type);
