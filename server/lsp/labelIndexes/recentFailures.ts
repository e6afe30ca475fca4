/** What failed lately, so that it is not tried again at once. */
import type { Clock } from '#common/time/clock';
import { automaticFailure, isUnreachable } from '../editor/failures';

/** How long a failure is remembered, unless the connection recovers first. */
const REMEMBERED_MS = 30_000;

interface Remembered {
  readonly sentence: string;
  readonly until: number;
  readonly recoveries: number;
}

export class RecentFailures {
  private readonly byId = new Map<string, Remembered>();
  /** An etcd that cannot be reached fails everything. */
  private forAll: Remembered | undefined;

  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly connection: { readonly recoveries: number },
  ) {}

  /** One sentence about the recent failure; undefined if the read may be tried again. */
  sentence(id: string): string | undefined {
    const now = this.clock.monotonic();
    const { recoveries } = this.connection;
    return [this.forAll, this.byId.get(id)].find(
      (each) => each?.recoveries === recoveries && now < each.until,
    )?.sentence;
  }

  note(id: string, error: unknown): void {
    const now = this.clock.monotonic();
    for (const [other, { until }] of [...this.byId]) if (now >= until) this.byId.delete(other);
    const { recoveries } = this.connection;
    const failure = { sentence: automaticFailure(error), until: now + REMEMBERED_MS, recoveries };
    if (isUnreachable(error)) this.forAll = failure;
    else this.byId.set(id, failure);
  }

  forget(id: string): void {
    this.byId.delete(id);
    this.forAll = undefined;
  }
}
