/** State changes when the language server stops or restarts. */
import type { Failure } from '#protocol/messages/errors';
import { isRunning, type Run } from '../run/run';
import { afterRefusal } from '../run/runEvents';
import type { PanelState } from './panelState';

/** Whether the list's error already says that the language server stopped, so that no banner is needed. */
export function saysServerGone({ run, serverFailure }: PanelState): boolean {
  if (!run || run.past || !run.failure) return false;

  // A message copies its failure, so a list that was sent after the stop has its own.
  return run.failure === serverFailure || (serverFailure !== null && wasUnanswered(run));
}

const runsAgain: Failure = {
  code: 'internal',
  sentence: 'The language server restarted during this list. The rows shown are still valid.',
};

/** Whether the list failed without an answer, which may happen before the `serverGone` notification arrives. */
const wasUnanswered = (run: Run | null): boolean =>
  run !== null && !run.past && run.failure?.isUnanswered === true;

export function afterServer(state: PanelState, recovered: boolean, failure?: Failure): PanelState {
  // A new list may already be running when this notification arrives.
  if (recovered) return state.server === 'gone' ? afterRecovery(state) : state;

  const ended: Failure = failure ?? {
    code: 'internal',
    sentence: 'The language server stopped during this list. Restarting…',
  };
  const { run } = state;
  const brokeOff = isRunning(run) || saysServerGone(state) || wasUnanswered(run);
  const failed = isRunning(run) ? afterRefusal(run, run.listId, ended) : run;
  return {
    ...state,
    server: 'gone',
    serverFailure: brokeOff ? ended : (failure ?? null),
    counting: false,
    run: failed && brokeOff ? { ...failed, failure: ended } : run,
  };
}

export function afterRecovery(state: PanelState): PanelState {
  const { run } = state;
  const next = { ...state, serverFailure: null };

  // If the list's error reports the restart, the banner for `recovered` would repeat it.
  return run && saysServerGone(state)
    ? { ...next, server: 'up', run: { ...run, failure: runsAgain } }
    : { ...next, server: 'recovered' };
}
