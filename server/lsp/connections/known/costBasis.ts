/** The data for a run's cost plan that its JSON record cannot hold. Each list of the run adds to it. */
import { PageEnds } from '#engine/lists/pageEnds';
import type { PreparedList } from '#engine/lists/prepare';
import type { ServedList } from '#explain/answer/plan/planOfRun';
import type { WorkedOut } from '#protocol/costs/served';
import type { RunRecord } from '#protocol/model';

export type Figures = Pick<RunRecord, 'total' | 'bytes' | 'isContinued'>;

interface CountedServer {
  readonly closed: AbortSignal;
  rereadVersion?(): Promise<unknown>;
}

export class CostBasis {
  /** Undefined unless the run has succeeded. */
  figures: Figures | undefined;
  /** The run's first list. */
  prepared: PreparedList | undefined;
  /** Of our own engine's pages. */
  pageEnds = new PageEnds();
  /** Counts the keys of the lists through an API server, once. Undefined if it has none to count. */
  workOut: (() => Promise<ServedList[]>) | undefined;

  /** A copy, for a request that continues the run. */
  continued(): CostBasis {
    return Object.assign(new CostBasis(), this, { pageEnds: this.pageEnds.continued() });
  }

  /** Adds the whole pages of a list through an API server. Sends nothing. */
  addServed(
    pages: Omit<ServedList, 'workedOut'>,
    workOutPages: (signal: AbortSignal) => Promise<WorkedOut>,
    connection: CountedServer,
  ): void {
    const before = this.workOut;

    // In order, since a page begins where the last one was counted.
    const inOrder = async (): Promise<ServedList[]> => {
      if (!before) await connection.rereadVersion?.();

      const earlier = (await before?.()) ?? [];
      return [...earlier, { ...pages, workedOut: await workOutPages(connection.closed) }];
    };

    let lists: Promise<ServedList[]> | undefined;
    this.workOut = () => (lists ??= inOrder());
  }
}
