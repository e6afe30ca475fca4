import { counted } from '#common/text/numbers';
import { unlessAborted } from '../../editor/failures';

/**
 * Keeps our label samples out of a list's cost. An API server counts all lists of a resource together,
 * so samples wait for running lists, and a list waits for the sample's page that is under way.
 */
export class ReadTurns {
  private readonly lists = new Set<Promise<unknown>>();
  private readonly samples = new Set<Promise<unknown>>();
  /** What our label samples have added to the server's counters, by resource. */
  private readonly sampled = new Map<string, { lists: number; objects: number }>();

  countSample(resource: string, objects: number): void {
    const sum = this.sampled.get(resource) ?? { lists: 0, objects: 0 };
    this.sampled.set(resource, { lists: sum.lists + 1, objects: sum.objects + objects });
  }

  /** A note on our samples, for figures since the server started; empty without samples. */
  get sampleNotes(): string[] {
    const reads = [...this.sampled].map(
      ([resource, { lists, objects }]) =>
        `${counted(lists, 'list')} of ${resource} (${counted(objects, 'object')})`,
    );
    return reads.length === 0
      ? []
      : [
          `The counters include the lists that this VS Code window sent for suggestions and selector checks: ${reads.join(', ')}.`,
        ];
  }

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

/** Waits for all promises, or for an abort: the work that follows then fails by itself. */
async function settled(running: Set<Promise<unknown>>, signal: AbortSignal): Promise<void> {
  await unlessAborted(Promise.allSettled([...running]), signal).catch(() => undefined);
}
