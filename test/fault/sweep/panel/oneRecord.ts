/** The screen, History and a reload show the same run. */
import { expect } from 'vitest';
import type { RunRecord } from '#protocol/model';
import { planText } from '#test/planText';
import { keyRangeOf } from '../../../../webview/panel/chart/keyRange';
import { pastRun, progressOf, type Run } from '../../../../webview/panel/run/run';
import { runDetails } from '../../../../webview/panel/run/runDetails';
import { restoredRun, savedRun } from '../../../../webview/panel/run/savedRun';
import type { Editor } from './editor';

/** The members that serve to read on, or that name objects which could not be read. */
const NEVER_STORED = [
  'tokens',
  'resume',
  'complete',
  'seenRows',
  'unreadable',
] satisfies (keyof RunRecord)[];
/** The panel adds these to a stored run afterwards. `promises.ts` checks the view. */
const ADDED_LATER = ['view', 'etcdCost'];
/** The tab's state also has no keys, tokens or error texts, at any depth. */
const NOT_IN_TAB = ['notes', 'failure', 'startKey', 'endKey', 'endpoint', 'continue', 'message'];

function without(record: RunRecord | null, names: readonly string[]): unknown {
  const keep = (name: string, value: unknown) => (names.includes(name) ? undefined : value);
  return JSON.parse(JSON.stringify(record, keep));
}

/** The whole record, and what the panel makes of it. */
const factsOf = (run: Run, leftOut: readonly string[] = []) => ({
  record: without(run.record, [...NEVER_STORED, ...ADDED_LATER, ...leftOut]),
  phase: run.phase,
  extent: run.extent,
  plan: planText(run),
  details: runDetails(run),
  bytes: progressOf(run).bytes,
  keyRange: run.phase === 'done' && keyRangeOf(run),
  isComplete: run.total?.continue === '',
  hasDamage: run.damage !== undefined,
});

export function expectOneRecord({ state: { run, history } }: Editor): void {
  // A list that was stopped before it began has left the record as it was.
  if (!run?.record || run.past || run.record.listId !== run.listId) return;

  // The query is the panel's own, so anything that a paste has added to it would show here.
  expect(run.query, 'the query in the record').toEqual(run.record.query);

  const entries = history.filter(({ at }) => at === run.at);
  expect(entries, 'one entry in History').toHaveLength(1);
  const inHistory = pastRun(entries[0]!);

  // A watch that lists again brings back the pages from before a 410, which History has seen.
  if (inHistory.record?.listId === run.listId) {
    expect(factsOf(inHistory), 'the run in History').toEqual(factsOf(run));
    expect(run.notes).toEqual(expect.arrayContaining([...inHistory.notes]));
  } else expect(inHistory.failure?.status).toBe(410);

  if (run.failure) return;

  const saved = JSON.parse(JSON.stringify(savedRun(run))) as NonNullable<
    ReturnType<typeof savedRun>
  >;
  expect(factsOf(restoredRun(saved), NOT_IN_TAB), 'the run after a reload').toEqual(
    factsOf(run, NOT_IN_TAB),
  );
}
