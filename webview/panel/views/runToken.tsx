/** The continue tokens of the run, one page at a time. */
import type { VNode } from 'preact';
import { thousands } from '#common/text/numbers';
import { tokenPosition } from '#common/text/tokenPosition';
import type { TokenFacts } from '#protocol/token';
import { afterPageTexts } from '../afterPage';
import { hasNextPage, isRunning, type Run } from '../run';
import { checkTitle, shownIndex, type CheckedToken, type RunTokenAnswer } from '../tokenState';
import { Button } from '../toolkit';
import type { ViewProps } from './view';

function positionText({ verdict, start, resourceVersion }: TokenFacts): string {
  // Other servers may have tokens of their own.
  if (verdict !== 'ok') return 'This token is not in the format of kube-apiserver.';
  const { where, key } = tokenPosition(start);
  const isLatest = resourceVersion.startsWith('-');
  const revision = isLatest ? 'the latest revision' : `revision ${resourceVersion}`;
  return `The next page starts ${where} ${key}, at ${revision}.`;
}

function validityText(facts: CheckedToken, run: Run): string {
  const { verdict, resourceVersion, onEtcd, checkedAt } = facts;
  if (verdict !== 'ok' || resourceVersion.startsWith('-') || isRunning(run)) return '';
  if (!onEtcd) return `Not checked whether it has expired: this run is from ${run.connection}.`;
  // The details are about tokens from elsewhere, which this is not.
  const hasVerdict = onEtcd.kind === 'available' || onEtcd.kind === 'compacted';
  return `${checkTitle(onEtcd, checkedAt)}. ${hasVerdict ? '' : onEtcd.detail}`;
}

function answerText(answer: RunTokenAnswer, run: Run): string {
  if ('failure' in answer) return answer.failure.sentence;
  return `${positionText(answer.facts)} ${validityText(answer.facts, run)}`.trim();
}

export function RunToken({ state, controller }: ViewProps): VNode | null {
  const { run, token, status, watch } = state;
  if (!run) return null;
  const index = shownIndex(run, token);
  const text = run.tokens[index]?.token;
  if (text === undefined && run.past && run.total?.continue)
    return <p class="quiet">The token of this run was not stored. Run it again for a new one.</p>;
  if (text === undefined)
    return run.phase === 'done' ? (
      <p class="quiet">This list has ended, so it has no continue token.</p>
    ) : null;
  const answer = token.ofRun?.token === text ? token.ofRun : null;
  const stepButton = (sign: string, label: string, by: number): VNode => {
    const step = (): void => {
      const to = shownIndex(run, controller.store.state.token) + by;
      if (to in run.tokens)
        controller.store.dispatch({ type: 'tokenStep', step: { listId: run.listId, index: to } });
    };
    // Unlike `disabled`, `aria-disabled` keeps the focus on the button at either end.
    return (
      <button
        type="button"
        class="menu-button"
        aria-label={label}
        aria-disabled={!(index + by in run.tokens)}
        onClick={step}
      >
        {sign}
      </button>
    );
  };
  const isExpired = answer && 'facts' in answer && answer.facts.onEtcd?.kind === 'compacted';
  const soFar = run.complete?.continue === '' ? '' : ' so far';
  const isLast = index + 1 === run.tokens.length;
  return (
    <section class="run-token" aria-label="Token of this run">
      <div class="actions">
        <h2>{run.past ? 'This run ended here.' : `Page ${thousands(index + 1)} ends here.`}</h2>
        <Button onClick={() => controller.outputs.copy(text, 'token')}>Copy token</Button>
        <Button
          disabled={!isLast || !hasNextPage(run, status, watch)}
          onClick={() => controller.nextPage(false)}
        >
          Next page
        </Button>
        <div class="token-steps">
          {stepButton('‹', 'Earlier token', -1)}
          <span>{`Token ${thousands(index + 1)} of ${thousands(run.tokens.length)}${soFar}`}</span>
          {stepButton('›', 'Later token', 1)}
        </div>
      </div>
      <p role="status">{answer ? answerText(answer, run) : 'Decoding…'}</p>
      {!isExpired && afterPageTexts(run, index).map((paragraph) => <p>{paragraph}</p>)}
      <table class="facts">
        <tr>
          <th scope="row">Token</th>
          <td>
            <code>{text}</code>
          </td>
        </tr>
        <tr>
          <th scope="row">Decoded JSON</th>
          <td>
            <code>{answer && 'facts' in answer && answer.facts.json}</code>
          </td>
        </tr>
      </table>
    </section>
  );
}
