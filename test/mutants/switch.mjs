// Runs before each test file. Switches one condition off, and records which ones were true.
import { beforeEach, inject } from 'vitest';

const switchedOff = inject('switchedOff');
const wasTrue = {};

globalThis.conditionSwitch = (id, value) => {
  if (!value) return false;
  wasTrue[id] = true;
  return id !== switchedOff;
};

beforeEach(({ task }) => {
  task.file.meta.wasTrue = wasTrue;
});
