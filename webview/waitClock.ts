/** Counts the time that a running list has waited for its current request. */
import { isRunning, requestsOf, type Run } from './run';

const TICK_MS = 100;

/** Names the wait, so that each new measurement starts another; empty if the run does not wait. */
function waitOf(run: Run | null): string {
  if (!isRunning(run)) return '';
  const last = requestsOf(run).at(-1);
  const hasBegun = last !== undefined && last.n > run.requestOffset;
  return hasBegun && last.ended ? '' : `${run.listId} ${last?.n} ${last?.durationMs}`;
}

export class WaitClock {
  private wait = '';
  private since = 0;
  private timer: ReturnType<typeof setInterval> | undefined;

  constructor(private readonly onTick: () => void) {}

  get waitedMs(): number {
    return this.wait === '' ? 0 : performance.now() - this.since;
  }

  follow(run: Run | null): void {
    const wait = waitOf(run);
    if (wait === this.wait) return;
    this.wait = wait;
    this.since = performance.now();
    clearInterval(this.timer);
    if (wait !== '') this.timer = setInterval(this.onTick, TICK_MS);
  }
}
