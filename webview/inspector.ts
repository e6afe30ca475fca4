/** Decodes pasted tokens and encodes edited fields. */
import type { CancellationToken } from 'vscode-jsonrpc';
import type { TokenFacts } from '../server/protocol/token';
import { failureOf } from './failures';
import type { PanelClient } from '../server/protocol/panelRpc';
import { Latest } from './latest';
import type { Store } from './store';
import type { TokenFields } from './tokenState';

export class Inspector {
  private readonly questions: Latest<TokenFields | string, TokenFacts>;
  private wantsFocus = false;

  constructor(
    private readonly store: Store,
    private readonly rpc: PanelClient,
    delayMs: number,
  ) {
    this.questions = new Latest<TokenFields | string, TokenFacts>(
      delayMs,
      (question, cancellation) => this.ask(question, cancellation),
      (_, facts) => {
        store.dispatch({ type: 'tokenFacts', facts });
      },
      (error) => {
        store.dispatch({ type: 'tokenFailed', failure: failureOf(error) });
      },
    );
  }

  dispose(): void {
    this.questions.cancel();
  }

  /** Brings the inspector to the front, with this text. */
  inspect(text: string): void {
    this.wantsFocus = true;
    this.store.dispatch({ type: 'tab', tab: 'token' });
    this.paste(text);
  }

  /** True once after each `inspect()`. */
  takeFocusRequest(): boolean {
    const { wantsFocus } = this;
    this.wantsFocus = false;
    return wantsFocus;
  }

  paste(text: string): void {
    this.store.dispatch({ type: 'tokenText', text });
    if (text.trim() === '') this.questions.cancel();
    else this.questions.request(text);
  }

  edit(fields: TokenFields): void {
    this.store.dispatch({ type: 'tokenEdited', fields });
    this.questions.request(fields);
  }

  /** Call this after the resource, namespace or connection changes. */
  askAgain(): void {
    const { text, edited } = this.store.state.token;
    if (edited) this.questions.request(edited);
    else if (text.trim() !== '') this.questions.request(text);
  }

  private ask(
    question: TokenFields | string,
    cancellation: CancellationToken,
  ): Promise<TokenFacts> {
    const { query, status } = this.store.state;
    const { resource, namespace } = query;
    if (typeof question !== 'string')
      return this.rpc.call('encodeToken', { ...question, resource, namespace });
    const askEtcd = status.state === 'connected';
    return this.rpc.call(
      'decodeToken',
      { text: question, resource, namespace, askEtcd },
      cancellation,
    );
  }
}
