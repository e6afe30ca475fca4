/** Works out a list's cost plan after it was answered, so that its rows and its watch need not wait. */
import { PageEnds } from '#engine/lists/pageEnds';
import type { PreparedList } from '#engine/lists/prepare';
import { kindNames } from '#engine/lists/targets/kindNames';
import type { ServedList } from '#explain/answer/planOfRun';
import { addServed, addTotals } from '#protocol/costs/addTotals';
import type { CostPlan } from '#protocol/costs/costPlan';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import { measuredPlan } from '#protocol/costs/measuredPlan';
import type { ListParams, ListTotal } from '#protocol/model';
import type { ServedTotal, WorkedOut } from '#protocol/costs/served';
import { connectionFacts, servingFacts } from '../connectionFacts';
import type { OpenConnection } from '../connections/openConnection';
import type { Services } from '../services';
import type { ServerSettings } from '../settings';

const KEPT_LISTS = 100;

interface FinishedList {
  readonly connection: OpenConnection;
  readonly prepared: PreparedList;
  readonly total: ServedTotal;
  readonly workOutPages: (signal: AbortSignal) => Promise<WorkedOut>;
}

/** A list with those that it continues. `prepared` is the first one's. */
interface ServedRun extends Omit<FinishedList, 'workOutPages'> {
  readonly workOut: () => Promise<ServedList[]>;
}

interface CostDeps extends Pick<Services, 'holder'> {
  readonly settings: Pick<ServerSettings, 'current'>;
}

/** A list that our own engine ran, with those that it continues. */
interface OwnRun extends Pick<FinishedList, 'connection' | 'prepared'> {
  readonly total: ListTotal;
  readonly pageEnds: PageEnds;
  readonly isContinued?: boolean;
}

export class EtcdCosts {
  private readonly runs = new Map<string, ServedRun>();
  private readonly ownRuns = new Map<string, OwnRun>();
  /** Frees a closed connection. All runs belong to it, since only one is open at a time. */
  private readonly forget = (): void => {
    this.runs.clear();
    this.ownRuns.clear();
  };
  /** Settles when our own requests have ended. The server's counters would include them. */
  idle: Promise<unknown> = Promise.resolve();

  constructor(private readonly deps: CostDeps) {}

  /** Where a list collects the ends of its pages: after those of the run that it continues, if any. */
  pageEndsFor({ position }: ListParams): PageEnds {
    const before = position && this.ownRuns.get(position.listId);
    return before?.pageEnds.continued() ?? new PageEnds();
  }

  /** Keeps a list on etcd or a snapshot that succeeded. */
  addOwn({ listId, position, query }: ListParams, list: OwnRun): void {
    if (list.connection.closed.aborted) return;

    list.connection.closed.addEventListener('abort', this.forget);
    const before = position && this.ownRuns.get(position.listId);

    // Without the earlier pages, the cost of this one would pass for that of the whole run.
    if (position && !before) return;

    const total = addTotals(before?.total ?? null, list.total, query.limit);
    const run = before ? { ...before, isContinued: true } : list;
    keep(this.ownRuns, listId, { ...run, total, pageEnds: list.pageEnds });
  }

  /** Keeps a list through an API server that succeeded. Sends nothing. */
  add({ listId, position }: ListParams, { workOutPages, ...list }: FinishedList): void {
    if (list.connection.closed.aborted) return;

    list.connection.closed.addEventListener('abort', this.forget);
    const before = position && this.runs.get(position.listId);

    // Without the earlier pages, the cost of this one would pass for that of the whole run.
    if (position && !before) return;

    // In order, since a page begins where the last one was counted.
    const inOrder = async (): Promise<ServedList[]> => {
      if (!before) await list.connection.rereadVersion?.();

      const earlier = (await before?.workOut()) ?? [];
      const workedOut = await workOutPages(list.connection.closed);
      return [...earlier, { ...list.total, workedOut }];
    };

    let lists: Promise<ServedList[]> | undefined;
    const run = before ? { ...before, total: addServed(before.total, list.total) } : list;
    keep(this.runs, listId, { ...run, workOut: () => (lists ??= inOrder()) });
  }

  /** The cost of the run up to the end of this list. It has no plan if an earlier page is lost. */
  async workOut(listId: string, hasChart = true): Promise<EtcdCost> {
    const ownRun = this.ownRuns.get(listId);
    if (ownRun) return { lists: [], plan: await this.planOfOwnRun(ownRun) };

    const run = this.runs.get(listId);
    if (run === undefined) return { lists: [] };

    const working = run.workOut();
    this.idle = Promise.allSettled([this.idle, working]).then(() => undefined);
    const lists = await working;
    const { lanesOfServedRun } = await import('#explain/answer/planOfRun');
    const { prepared, connection, total } = run;

    // The server's metrics may show that its cache is off. A ranking waits for them, but a chart does not.
    if (!hasChart) await connection.scrapedOrLate;

    const facts = servingFacts(connection, this.deps.settings.current);
    const measured = measuredPlan({ total, state: 'done', kind: kindNames(prepared.target) });
    return {
      lists: lists.map(({ workedOut }) => workedOut),
      plan: { ...measured, ...lanesOfServedRun(prepared, facts, { total, lists }) },
      isMetricsForbidden: connection.isMetricsForbidden,
    };
  }

  private async planOfOwnRun(run: OwnRun): Promise<CostPlan> {
    const { connection, prepared, total, pageEnds, isContinued } = run;
    const { pages, bytes } = pageEnds;
    const kind = kindNames(prepared.target);
    const isDirect = prepared.target.kind === 'values';
    const measured = measuredPlan({ total, state: 'done', pages, bytes, kind, isDirect });
    if (connection.id.kind === 'demo' || isDirect) return measured;

    // The cluster may have been upgraded since the last run.
    const { holder } = this.deps;
    await (isContinued ? holder.describing : holder.describe(connection, connection.closed));
    const { serverOfOwnRun } = await import('#explain/answer/planOfRun');
    const facts = connectionFacts(holder, this.deps.settings.current);
    const etcd = connection.requireEtcd('receipt').reader;
    const yours = await serverOfOwnRun(prepared, facts, {
      pageEnds,
      etcd,
      signal: connection.closed,
    });
    return { ...measured, ...(yours && { yours }) };
  }
}

function keep<T>(runs: Map<string, T>, listId: string, run: T): void {
  runs.set(listId, run);
  const [oldest = ''] = runs.keys();
  if (runs.size > KEPT_LISTS) runs.delete(oldest);
}
