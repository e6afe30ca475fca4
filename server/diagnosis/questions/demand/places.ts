/** Compares the namespaces of a write with those of the controllers' work that may follow from it. */
import { sum } from '#common/collections/sum';
import type { RateChange } from './changes';
import type { ByNamespace, CountedInput, Period, Traffic } from '../model';
import { widened } from '../traffic/periods';
import { countOf, wasServed } from '../traffic/rows';
import { REACTION_MS } from '../tuning';

type Counts = ReadonlyMap<string, number>;

/** The namespaces of the requests in one episode. Where those are unknown, the whole input's stand in. */
export class Places {
  private readonly ofWork: ((traffic: Traffic) => ByNamespace | undefined) | undefined;
  private readonly ofWrites: typeof this.ofWork;

  constructor(namespacesDuring: CountedInput['namespacesDuring'], episode: Period) {
    this.ofWork = namespacesDuring?.(episode);
    this.ofWrites = namespacesDuring?.(widened(episode, REACTION_MS, 0));
  }

  /** The share of the controllers' requests that is in the writer's namespaces. */
  overlap(work: Traffic, writer: Traffic): number {
    // The change of a Node can cause work in any namespace.
    if (writer.namespaces.has('')) return 1;

    const counts = this.ofWork?.(work)?.sent ?? work.namespaces;
    return this.countInside(counts, writer) / Math.max(1, sum(counts.values()));
  }

  /** The requests that were served in the writer's namespaces; 0 if they cannot be told from the others. */
  countServed({ traffic, rows }: RateChange, writer: Traffic): number {
    const served = countOf(rows.filter(wasServed));
    if (this.overlap(traffic, writer) === 1) return served;
    return this.countInside(this.ofWork?.(traffic)?.served ?? new Map(), writer);
  }

  private countInside(counts: Counts, writer: Traffic): number {
    // The change of a Namespace also causes work outside all namespaces, but none in another one.
    if (writer.resource === 'namespaces') {
      const inside = [...counts].filter(([name]) => name === '' || writer.namespaces.has(name));
      return sum(inside.map(([, count]) => count));
    }

    const written = this.ofWrites?.(writer)?.served ?? writer.namespaces;
    const [fewer, more] = counts.size < written.size ? [counts, written] : [written, counts];
    return sum([...fewer.keys()].map((name) => (more.has(name) ? (counts.get(name) ?? 0) : 0)));
  }
}
