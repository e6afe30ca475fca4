/** A clock that jumps to the next timer whenever the process has nothing else to do. */
import { syncBuiltinESMExports } from 'node:module';
import timers, { setImmediate as nextTurn } from 'node:timers/promises';
import { vi } from 'vitest';
import { seeded } from '#test/seeded';
import { vitestWorker } from '#test/vitestWorker';

const START = Date.UTC(2027, 0, 1, 12);
const FAKED = ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] as const;

interface TimeOptions {
  /** Work that takes longer on this clock has never ended. */
  readonly limitMs: number;
  /** Holds the clock, such as while bytes are on their way through a real socket. */
  readonly isBusy?: () => boolean;
}

/** Resolves with undefined if the work has not ended within the limit. */
export async function inVirtualTime<T>(
  work: () => Promise<T>,
  { limitMs, isBusy }: TimeOptions,
): Promise<T | undefined> {
  const restore = fakeTime();
  try {
    const state = { hasEnded: false };
    const isImporting = followImports();
    const limit = new Promise<undefined>((resolve) => setTimeout(resolve, limitMs, undefined));
    const result = Promise.race([work(), limit]);
    void Promise.allSettled([result]).then(() => (state.hasEnded = true));
    for (;;) {
      await nextTurn();
      if (state.hasEnded) break;
      if (hasWork() || isBusy?.() === true) continue;
      if (isImporting()) await vi.dynamicImportSettled();
      else vi.advanceTimersToNextTimer();
    }
    return await result;
  } finally {
    restore();
  }
}

const hasWork = (): boolean =>
  process.getActiveResourcesInfo().some((name) => /^(?:Immediate|FSReq)|CloseReq$/.test(name));

/**
 * Returns a function that says whether a module is loading. `vi.dynamicImportSettled` reads the same
 * state, but waits a millisecond, too long for each timer.
 */
function followImports(): () => boolean {
  const worker = vitestWorker();
  const modules = worker.evaluatedModules.idToModuleMap;
  let settledCount = 0;
  return () => {
    if (worker.resolvingModules.size > 0) return true;

    // A shared process has thousands of modules, so we look at them only if one is new.
    if (modules.size === settledCount) return false;
    for (const { promise, evaluated } of modules.values()) {
      if (promise !== undefined && !evaluated) return true;
    }
    settledCount = modules.size;
    return false;
  };
}

/** Also makes random pauses the same in each run. Returns a function that undoes it all. */
function fakeTime(): () => void {
  const real = [
    [timers, { setTimeout: timers.setTimeout }],
    [AbortSignal, { timeout: Reflect.get(AbortSignal, 'timeout') }],
    [Math, { random: Math.random }],
  ] as const;
  vi.useFakeTimers({ now: START, toFake: [...FAKED, 'Date', 'performance'] });
  Object.assign(timers, { setTimeout: pause });
  AbortSignal.timeout = timeoutSignal;
  Math.random = seeded(1);
  syncBuiltinESMExports();
  return () => {
    for (const [owner, members] of real) Object.assign(owner, members);
    vi.useRealTimers();
    syncBuiltinESMExports();
  };
}

function pause<T>(ms: number, value: T, { signal }: { signal?: AbortSignal } = {}): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      clearTimeout(timer);
      reject(new DOMException('The operation was aborted', 'AbortError'));
    };
    const timer = setTimeout(() => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    }, ms);
    if (signal?.aborted === true) abort();
    else signal?.addEventListener('abort', abort, { once: true });
  });
}

function timeoutSignal(ms: number): AbortSignal {
  const expiry = new AbortController();
  const reason = new DOMException('The operation was aborted due to timeout', 'TimeoutError');
  setTimeout(() => expiry.abort(reason), ms);
  return expiry.signal;
}
