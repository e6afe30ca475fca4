/** Runs of the panel, with the records that the language server would write. */
import type { ListDone } from '#protocol/model';
import { continuedRun, type Run, type RunCause } from '../../../webview/panel/run/run';
import { afterDone, afterEvents } from '../../../webview/panel/run/runEvents';
import { scriptedAnswer, type ScriptedBody } from './scriptedRun';

/** Ends a run that has begun or goes on, after one list. `bodies` and `list` count from zero. */
export function answered(run: Run, bodies: readonly ScriptedBody[], list: ListDone): Run {
  const more = run.record
    ? { run: run.record, atLatest: run.cause === 'laterSnapshot' }
    : undefined;
  const { events, done } = scriptedAnswer({ ...run, more }, bodies, list);
  return afterDone(afterEvents(run, events), run.listId, done);
}

/** Asks for one more page. */
export const goingOn = (run: Run, cause: RunCause): Run =>
  continuedRun(run, { listId: `${run.listId}+`, extent: 1, cause });
