/** The continue tokens of the run, one page at a time. */
import type { VNode } from 'preact';
import { thousands } from '#common/text/numbers';
import { isFromWatchCache, tokenPosition } from '#common/text/tokenPosition';
import { afterPageTexts } from '../../run/afterPage';
import { hasNextPage, isRunning, type Run } from '../../run/run';
import {
  checkTitle,
  shownIndex,
  type CheckedToken,
  type RunTokenAnswer,
} from '../../tokens/tokenState';
import { Button } from '../controls/toolkit';
import { factsTable, type Fact } from './factsTable';
import { NextPage } from '../rows/nextPage';
import type { ViewProps } from '../view';

function validityText({ resourceVersion, onEtcd, checkedAt }: CheckedToken, run: Run): string {
  // A negative revision means the latest one, which is never compacted.
  if (resourceVersion.startsWith('-')) return 'Never expires';
  if (isRunning(run)) return 'Not checked while the list runs';
  if (!onEtcd) return `Not checked: this run is from ${run.connection}`;

  if (onEtcd.kind === 'available' && run.source?.kind === 'snapshot') {
    return 'Never expires in this snapshot';
  }

  // The details are about tokens from elsewhere, which this is not.
  const hasVerdict = onEtcd.kind === 'available' || onEtcd.kind === 'compacted';
  return hasVerdict ? checkTitle(onEtcd, checkedAt) : `${onEtcd.title}. ${onEtcd.detail}`;
}

/** Has no text, and so is left out, unless the start key shows where the token came from. */
export const originRow = (start: string): Fact => [
  'From',
  isFromWatchCache(start) ? 'A watch cache' : '',
];

function answerRows(answer: RunTokenAnswer | null, run: Run): Fact[] {
  if (!answer) return [['Validity', 'Checking…']];
  if ('failure' in answer) return [['Not decoded', answer.failure.sentence]];

  const { verdict, start, resourceVersion } = answer.facts;

  // Other servers may have tokens of their own.
  if (verdict !== 'ok') return [['Not decoded', 'It is not in the format of kube-apiserver.']];

  const { where, key } = tokenPosition(start);
  return [
    [`Continues ${where}`, key],
    ['resourceVersion', resourceVersion.startsWith('-') ? 'Latest' : resourceVersion],
    originRow(start),
    ['Validity', validityText(answer.facts, run)],
  ];
}

export function RunToken({ state, controller }: ViewProps): VNode | null {
  const { run, token, status, watch } = state;
  if (!run) return null;

  const index = shownIndex(run, token);
  const text = run.tokens[index]?.token;
  if (text === undefined && run.past && run.total?.continue) {
    return <p class="quiet">The token of this run was not stored. Run it again for a new one.</p>;
  }

  if (text === undefined) {
    return run.phase === 'done' ? (
      <p class="quiet">This list has ended, so it has no continue token.</p>
    ) : null;
  }

  const answer = token.ofRun?.token === text ? token.ofRun : null;
  const stepButton = (sign: string, label: string, by: number): VNode => {
    const step = (): void => {
      const to = shownIndex(run, controller.store.state.token) + by;
      if (to in run.tokens) {
        controller.store.dispatch({ type: 'tokenStep', step: { listId: run.listId, index: to } });
      }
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

  const facts = answer && 'facts' in answer ? answer.facts : null;
  const isExpired = facts?.onEtcd?.kind === 'compacted';
  const [remaining = '', ...expiry] = isExpired ? [] : afterPageTexts(run, index);
  const soFar = run.complete?.continue === '' ? '' : ' so far';
  const isLast = index + 1 === run.tokens.length;
  return (
    <section class="run-token" aria-label="Token of this run">
      <div class="actions">
        <h2>{run.past ? 'This run ended here.' : `Page ${thousands(index + 1)} ends here.`}</h2>
        <Button onClick={() => controller.outputs.copy(text, 'token')}>Copy token</Button>
        <NextPage controller={controller} disabled={!isLast || !hasNextPage(run, status, watch)} />
        <div class="token-steps">
          {stepButton('‹', 'Earlier token', -1)}
          <span>{`Token ${thousands(index + 1)} of ${thousands(run.tokens.length)}${soFar}`}</span>
          {stepButton('›', 'Later token', 1)}
        </div>
      </div>
      <div role="status">
        {factsTable('Position', [...answerRows(answer, run), ['Remaining', remaining]])}
      </div>
      {factsTable('Contents', [
        ['Token', text, true],
        ['Decoded JSON', facts?.json ?? '', true],
      ])}
      <details hidden={expiry.length === 0}>
        <summary>When it expires</summary>
        {expiry.map((paragraph) => (
          <p>{paragraph}</p>
        ))}
      </details>
    </section>
  );
}
