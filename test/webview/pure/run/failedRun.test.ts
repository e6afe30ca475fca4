import { expect, it } from 'vitest';
import { answered, goingOn } from '#test/lists/answeredRun';
import { defaultQuery } from '#protocol/model';
import { freshRun, pastRun } from '../../../../webview/panel/run/run';
import * as data from '../../support/data';

it('shows why a run of the history failed', () => {
  expect(pastRun({ ...data.history[0]!, failure: data.expired }).failure).toEqual(data.expired);
});

it('keeps the rows that came before a 410 when it goes on at the latest revision', () => {
  const rows = { kind: 'rows', rows: data.rows(0, 3) } as const;
  const ended = data.done({ total: data.total({ returned: 3 }), failure: data.expired });
  const gone = answered(freshRun('a', defaultQuery, false), [rows], ended);
  expect(goingOn(gone, 'laterSnapshot').rowCount).toBe(3);
});
