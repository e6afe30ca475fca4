// Runs before each test file. Switches the trial's condition off, skips the tests that cannot
// notice it, and records in which tests each condition is true.
import { afterEach, beforeAll, beforeEach, expect, inject, vi } from 'vitest';

const trialNumber = /\?trial=(\d+)$/.exec(expect.getState().testPath)[1];
const { off, tests, testTimeout } = inject('trials')[trialNumber];

// A switched-off condition often makes a test wait in vain, which `npm test` would allow for a minute.
vi.setConfig({ testTimeout, hookTimeout: testTimeout });

/** By condition, the places of tests in the file. `load` and `hook` stand for code outside a test. */
const wasTrue = {};
const running = new Set();
let outside = 'load';

globalThis.conditionSwitch = (id, value) => {
  if (!value) return false;
  const places = (wasTrue[id] ??= {});
  for (const place of running) places[place] = true;
  if (running.size === 0) places[outside] = true;
  return id !== off;
};

const placeOf = (task) => task.id.slice(task.file.id.length);

function skipUnless(suite, isKept) {
  for (const task of suite.tasks) {
    if (task.tasks) skipUnless(task, isKept);
    const isNeeded = task.tasks?.some(({ mode }) => mode !== 'skip') ?? isKept(task);
    if (!isNeeded) task.mode = 'skip';
  }
}

// oxlint-disable-next-line no-empty-pattern -- Vitest reads the names of fixtures from this pattern.
beforeAll(({}, file) => {
  outside = 'hook';
  file.meta.wasTrue = wasTrue;
  if (tests) skipUnless(file, (test) => tests.includes(placeOf(test)));
});

beforeEach(({ task }) => {
  running.add(placeOf(task));
});

afterEach(({ task }) => {
  running.delete(placeOf(task));

  // One failure is enough.
  if (task.result.state === 'fail') skipUnless(task.file, (test) => test.result !== undefined);
});
