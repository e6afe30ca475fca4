/**
 * Keeps our label samples out of a list's cost. An API server counts all lists of a resource together,
 * so samples wait for running lists, and a list waits for the sample's page that is under way.
 */
export class ReadTurns {
  private readonly lists = new Set<Promise<unknown>>();
  private readonly samples = new Set<Promise<unknown>>();

  list<T>(run: () => Promise<T>, signal: AbortSignal): Promise<T> {
    return track(this.lists, settled(this.samples, signal).then(run));
  }

  async sample<T>(read: () => Promise<T>, signal: AbortSignal): Promise<T> {
    while (this.lists.size > 0 && !signal.aborted) await settled(this.lists, signal);
    return track(this.samples, read());
  }
}

function track<T>(running: Set<Promise<unknown>>, work: Promise<T>): Promise<T> {
  const tracked = work.finally(() => running.delete(tracked));
  running.add(tracked);
  return tracked;
}

/** Also resolves when the signal aborts: the work that follows then fails by itself. */
function settled(running: Set<Promise<unknown>>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      signal.removeEventListener('abort', end);
      resolve();
    };
    signal.addEventListener('abort', end);
    if (signal.aborted) end();
    void Promise.allSettled([...running]).then(end);
  });
}
