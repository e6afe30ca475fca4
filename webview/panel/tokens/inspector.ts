/** Decodes the run's tokens and pasted ones, and encodes edited fields. */
import type { CancellationToken } from 'vscode-jsonrpc';
import type {
  DecodeTokenParams,
  TokenFacts,
  TokenOrigin,
  TokenToInspect,
} from '#protocol/messages/token';
import { failureOfError } from '../host/failures';
import type { PanelClient } from '#protocol/messages/panelRpc';
import { Latest } from '../host/latest';
import { isElsewhere, isRunning } from '../run/run';
import type { Store } from '../state/store';
import { requestOfToken } from './continuedQuery';
import { shownIndex, type CheckedToken, type RunTokenAnswer, type TokenForm } from './tokenState';
import type { PanelState } from '../state/panelState';

/** The request to decode the run's shown token. Undefined if none is on the screen, so a hidden tab reads nothing. */
function shownTokenParams({ tab, run, token, status }: PanelState): DecodeTokenParams | undefined {
  const text = run?.tokens[shownIndex(run, token)]?.token;
  if (tab !== 'token' || !run || text === undefined) return undefined;

  // An API server would count a check during the list as part of the list.
  const askEtcd = status.state === 'connected' && !isElsewhere(run, status) && !isRunning(run);
  return { text, resource: run.query.resource, namespace: run.query.namespace, askEtcd };
}

const canCheck = ({ tab, run }: PanelState): boolean => tab === 'token' && !isRunning(run);

const checkedNow = (facts: TokenFacts): CheckedToken => ({ ...facts, checkedAt: Date.now() });

export class TokenInspector {
  private readonly questions: Latest<TokenForm | string, TokenFacts>;
  private readonly runQuestions: Latest<DecodeTokenParams, RunTokenAnswer>;
  private wantsFocus = false;

  constructor(
    private readonly store: Store,
    private readonly rpc: PanelClient,
    delayMs: number,
  ) {
    this.questions = new Latest<TokenForm | string, TokenFacts>(
      delayMs,
      (question, cancellation) => this.ask(question, cancellation),
      (_, facts) => store.dispatch({ type: 'tokenFacts', facts: checkedNow(facts) }),
      (error) => store.dispatch({ type: 'tokenFailed', failure: failureOfError(error) }),
    );
    this.runQuestions = new Latest<DecodeTokenParams, RunTokenAnswer>(
      delayMs,
      (params, cancellation) =>
        rpc.call('decodeToken', params, cancellation).then(
          (facts) => ({ token: params.text, facts: checkedNow(facts) }),
          (error: unknown) => ({ token: params.text, failure: failureOfError(error) }),
        ),
      (_, answer) => store.dispatch({ type: 'runToken', answer }),
      // No error handler is needed: failures arrive as answers.
      () => undefined,
    );
  }

  /** Checks a token each time it comes into view, because it may have expired since. */
  changed(state: PanelState, previous: PanelState): void {
    if (canCheck(state) && !canCheck(previous)) this.askAgain();
    const question = shownTokenParams(state);
    if (JSON.stringify(question) === JSON.stringify(shownTokenParams(previous))) return;

    this.store.dispatch({ type: 'runToken', answer: null });
    if (question) this.runQuestions.request(question, !isRunning(state.run));
    else this.runQuestions.cancel();
  }

  /** Call this when the panel is shown. The last verdicts stay until the new ones arrive. */
  checkAgain(): void {
    const { state } = this.store;
    if (!canCheck(state)) return;

    const question = shownTokenParams(state);
    if (question) this.runQuestions.request(question, true);
    this.askAgain();
  }

  dispose(): void {
    this.runQuestions.cancel();
    this.questions.cancel();
  }

  /** Brings the inspector to the front, with this text. */
  inspect({ text, origin }: TokenToInspect): void {
    this.wantsFocus = true;
    this.store.dispatch({ type: 'tab', tab: 'token' });
    this.paste(text, origin);
  }

  /** True once after each `inspect()`. */
  takeFocusRequest(): boolean {
    const { wantsFocus } = this;
    this.wantsFocus = false;
    return wantsFocus;
  }

  paste(text: string, origin: TokenOrigin | null = null): void {
    this.store.dispatch({ type: 'tokenText', text, origin });
    if (text.trim() === '') this.questions.cancel();
    else this.questions.request(text);
  }

  edit(fields: TokenForm): void {
    const request = requestOfToken(this.store.state) ?? null;
    this.store.dispatch({ type: 'tokenEdited', fields, request });
    this.questions.request(fields);
  }

  /** Call this after the resource, namespace or connection changes. */
  askAgain(): void {
    const { text, edited } = this.store.state.token;
    if (edited) this.questions.request(edited);
    else if (text.trim() !== '') this.questions.request(text);
  }

  private async ask(
    question: TokenForm | string,
    cancellation: CancellationToken,
  ): Promise<TokenFacts> {
    const { query, run, status, token } = this.store.state;

    // An edit replaces the pasted text, and so the URL that named the token's list.
    const request = typeof question === 'string' ? null : token.request;
    const { resource, namespace } = { ...query, ...request, ...token.origin };
    const askEtcd = status.state === 'connected' && !isRunning(run);
    const decode = (text: string): Promise<TokenFacts> =>
      this.rpc.call('decodeToken', { text, resource, namespace, askEtcd }, cancellation);
    if (typeof question === 'string') return decode(question);

    const facts = await this.rpc.call('encodeToken', { ...question, resource, namespace });
    if (!askEtcd || facts.verdict !== 'ok') return facts;

    const { onEtcd } = await decode(facts.token);
    return { ...facts, ...(onEtcd && { onEtcd }) };
  }
}
