/** Counts the objects and bytes of each writer, within a fixed number of names. */
import type { WriterCount } from '#protocol/reports/etcdUsage';

const MAX_WRITERS = 32;

interface Entry extends WriterCount {
  objects: number;
  bytes: number;
  /** Decides which entry stays. It starts at the score of the entry that this one replaced. */
  score: number;
}

/**
 * A full tally replaces its lowest entry (the Space-Saving algorithm). So a writer with much of the
 * objects or of the bytes stays, however many others come between its objects.
 */
export class WriterTally {
  private readonly entries: Entry[] = [];
  private objects = 0;
  private bytes = 0;

  /** `bytes` are those of all these objects. */
  add(writer: string, objects: number, bytes: number): void {
    this.objects += objects;
    this.bytes += bytes;

    const entry = this.entries.find((each) => each.writer === writer) ?? this.start(writer);
    entry.objects += objects;
    entry.bytes += bytes;

    // The bytes count as objects of the mean size, so that both weigh the same.
    entry.score += objects + (bytes * this.objects) / this.bytes;
  }

  /** The most bytes first. */
  get counts(): WriterCount[] {
    return this.entries
      .map(({ score: _score, ...count }) => count)
      .sort((a, b) => b.bytes - a.bytes);
  }

  private start(writer: string): Entry {
    const isFull = this.entries.length === MAX_WRITERS;
    const replaced = isFull
      ? this.entries.reduce((a, b) => (b.score < a.score ? b : a))
      : undefined;

    // This writer may have had an entry before.
    const entry = {
      writer,
      objects: 0,
      bytes: 0,
      score: replaced?.score ?? 0,
      isLowerBound: isFull,
    };
    if (replaced) this.entries[this.entries.indexOf(replaced)] = entry;
    else this.entries.push(entry);
    return entry;
  }
}
