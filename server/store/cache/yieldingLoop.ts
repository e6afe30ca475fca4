/** Lets a loop over many objects yield to other work, and end when its signal aborts. */
import type { Clock } from '../../common/clock';
import { Turns } from '../../common/turns';
import { cancelledError } from './errors';

export interface LoopParts {
  readonly clock: Clock;
  readonly signal: AbortSignal | undefined;
}

/** Objects between clock checks. */
const checkInterval = 64;

export class YieldingLoop {
  private readonly turns: Turns;
  private seen = 0;

  constructor(private readonly parts: LoopParts) {
    this.turns = new Turns(parts.clock);
  }

  /** Call it once for each object. */
  shouldYield(): boolean {
    return ++this.seen % checkInterval === 0 && this.turns.due();
  }

  /** Rejects with `StoreError` `cancelled` or `timeout` once the signal aborts. */
  async yield(): Promise<void> {
    await this.turns.give();
    const { signal } = this.parts;
    if (signal?.aborted === true) throw cancelledError(signal);
  }
}
