/** How often, and how soon, a language server that ended is started again. */
const windowMs = 3 * 60_000;
const firstDelayMs = 200;

export const maxRestarts = 5;

export class RestartPolicy {
  private ends: readonly number[] = [];

  /** `now` returns monotonic milliseconds. */
  constructor(private readonly now: () => number) {}

  /**
   * Records an exit. Returns the restart delay in milliseconds, which doubles each time, or
   * undefined if the server has exited too often.
   */
  ended(): number | undefined {
    this.ends = [...this.recent(), this.now()];
    const count = this.ends.length;
    return count > maxRestarts ? undefined : firstDelayMs * 2 ** (count - 1);
  }

  /** Whether a user's request may start the server. */
  mayStart(): boolean {
    return this.recent().length <= maxRestarts;
  }

  private recent(): readonly number[] {
    const oldest = this.now() - windowMs;
    return this.ends.filter((time) => time > oldest);
  }
}
