import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import type { FromWorker } from '#selectors/language/worker/messages';
import type { StartThread, ThreadEnd } from '#lsp/language/worker/documentWorker';
import { startEarly, workerStarter } from '#lsp/language/worker/workerThread';
import { tempFolder } from '#test/tempFolder';

const folder = tempFolder();

function program(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

const LITTLE_MIB = 16;

function endOf(path: string): Promise<ThreadEnd> {
  return new Promise((resolve) => {
    workerStarter(path, LITTLE_MIB)({ received: () => undefined, ended: resolve });
  });
}

it('reports no fault for a thread that runs out of memory', async () => {
  const path = program('large.js', 'const all = []; for (;;) all.push({ all: [all.length] });');
  expect(await endOf(path)).toEqual({});
});

it('reports a fault for a script that is missing, throws or exits', async () => {
  expect((await endOf(join(folder, 'missing.js'))).fault).toMatch(
    /Cannot find module.*missing\.js/,
  );
  const thrown = await endOf(program('throws.js', 'throw new Error("out of order");'));
  expect(thrown.fault).toMatch(/Error: out of order/);
  const left = await endOf(program('leaves.js', 'process.exit(3);'));
  expect(left.fault).toBe('The analysis thread ended: exit code 3');
});

it("forwards a thread's answer, and reports no end when we end it ourselves", async () => {
  const path = program(
    'echo.js',
    `const { parentPort } = require('node:worker_threads');
    parentPort.on('message', ({ id }) => parentPort.postMessage({ id, result: 7 }));`,
  );
  const ends: ThreadEnd[] = [];
  const exited = new Promise<void>((resolve) => {
    process.once('worker', (worker) => {
      worker.once('exit', () => {
        setImmediate(resolve);
      });
    });
  });
  const received = await new Promise<FromWorker>((resolve) => {
    const thread = workerStarter(path)({
      received: (message) => {
        thread.end();
        resolve(message);
      },
      ended: (end) => ends.push(end),
    });
    thread.send({ kind: 'request', id: 5, uri: 'a', method: 'analyze', params: null });
  });
  expect(received).toEqual({ id: 5, result: 7 });
  // By then, all other exit listeners have run.
  await exited;
  expect(ends).toEqual([]);
});

const fakeStart = () =>
  vi.fn<StartThread>(() => ({ send: vi.fn(), cancel: vi.fn(), end: vi.fn() }));

it('a thread that started early goes to the first caller only', () => {
  const start = fakeStart();
  const take = startEarly(start);
  const hooks = { received: vi.fn(), ended: vi.fn() };
  expect(start).toHaveBeenCalledOnce();
  expect(take(hooks)).toBe(start.mock.results[0]?.value);
  expect(take(hooks)).toBe(start.mock.results[1]?.value);
  start.mock.calls[0]?.[0].ended({});
  expect(hooks.ended).toHaveBeenCalledExactlyOnceWith({});
});

it('a thread that started early is replaced if it ended unused', () => {
  const start = fakeStart();
  const take = startEarly(start);
  start.mock.calls[0]?.[0].ended({ fault: 'cannot start' });
  expect(take({ received: vi.fn(), ended: vi.fn() })).toBe(start.mock.results[1]?.value);
});
