import { expect, it } from 'vitest';
import { cellState } from '#protocol/rows/cellStates';

it.each<[string, Record<string, string>, string | undefined]>([
  ['STATUS', { STATUS: 'CrashLoopBackOff' }, 'failing'],
  ['STATUS', { STATUS: 'Init:ImagePullBackOff' }, 'failing'],
  ['STATUS', { STATUS: 'ExitCode:2' }, 'failing'],
  ['STATUS', { STATUS: 'ExitCode:0' }, undefined],
  ['STATUS', { STATUS: 'OutOfcpu' }, 'failing'],
  ['STATUS', { STATUS: 'Init:0/2' }, 'waiting'],
  ['PHASE', { PHASE: 'Pending' }, 'waiting'],
  ['STATUS', { STATUS: 'NotReady,SchedulingDisabled' }, 'unready'],
  ['STATUS', { STATUS: 'Running' }, undefined],
  ['STATUS', { STATUS: 'Unknown' }, undefined],
  ['STATUS', { STATUS: 'ErrorBudgetMet' }, undefined],
  ['READY', { READY: '2/10' }, 'unready'],
  ['READY', { READY: '0/0' }, undefined],
  ['READY', { READY: '0/1', STATUS: 'Completed' }, undefined],
  ['READY', { READY: '1', DESIRED: '3' }, 'unready'],
  ['READY', { READY: '', DESIRED: '3' }, undefined],
  ['READY', { READY: 'False' }, 'unready'],
  ['AVAILABLE', { AVAILABLE: '0' }, undefined],
  ['AVAILABLE', { AVAILABLE: 'False (MissingEndpoints)' }, 'unready'],
  ['REASON', { TYPE: 'Warning', REASON: 'BackOff' }, 'failing'],
  ['REASON', { TYPE: 'Normal', REASON: 'BackOff' }, undefined],
  ['NODE', { NODE: 'Error' }, undefined],
])('marks %s of %j as %s', (header, cells, state) => {
  expect(cellState(header, (name) => cells[name] ?? '')).toBe(state);
});
