/** The screen, History and a reload show the same run. */
import { expect } from 'vitest';
import { planText } from '#test/planText';
import { pastRun, progressOf, type Run } from '../../../../webview/panel/run/run';
import { runDetails } from '../../../../webview/panel/run/runDetails';
import { restoredRun, savedRun } from '../../../../webview/panel/run/savedRun';
import type { Editor } from './editor';

const shown = (run: Run) => ({
  phase: run.phase,
  at: run.at,
  extent: run.extent,
  plan: planText(run),
  details: runDetails(run),
  bytes: progressOf(run).bytes,
  revisions: [run.revisionsNote, run.snapshots],
});

export function expectOneRecord({ state: { run, history } }: Editor): void {
  // A list that was stopped before it began has left the record as it was.
  if (!run?.record || run.past || run.record.listId !== run.listId) return;

  const entries = history.filter(({ at }) => at === run.at);
  expect(entries, 'one entry in History').toHaveLength(1);
  const inHistory = pastRun(entries[0]!);

  // A watch that lists again brings back the pages from before a 410, which History has seen.
  if (inHistory.record?.listId === run.listId) {
    expect(shown(inHistory), 'the run in History').toEqual(shown(run));
    expect(run.notes).toEqual(expect.arrayContaining([...inHistory.notes]));
    expect(inHistory.notes).toEqual(run.record.notes);
  } else expect(inHistory.failure?.status).toBe(410);

  if (run.failure) return;

  const saved = JSON.parse(JSON.stringify(savedRun(run))) as NonNullable<
    ReturnType<typeof savedRun>
  >;
  expect(shown(restoredRun(saved)), 'the run after a reload').toEqual(shown(run));
}
