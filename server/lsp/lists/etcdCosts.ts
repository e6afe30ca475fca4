/** Works out what a list costs the user's API server after it was answered, so that its rows and its watch need not wait. */
import type { PageEnds } from '#engine/lists/pageEnds';
import type { PreparedList } from '#engine/lists/prepare';
import { addServed } from '#protocol/costs/addTotals';
import { joinEtcdPages, type EtcdCost } from '#protocol/costs/etcdCost';
import type { ListParams } from '#protocol/model';
import type { ServedTotal, WorkedOut } from '#protocol/costs/served';
import { connectionFacts, servingFacts } from '../connectionFacts';
import type { OpenConnection } from '../connections/openConnection';
import type { Services } from '../services';
import type { ServerSettings } from '../settings';

const KEPT_LISTS = 100;

const INTERRUPTED: EtcdCost = {
  lists: [],
  summary: "etcd's pages are not worked out: an earlier page was interrupted, or is too old.",
};

interface FinishedList {
  readonly connection: OpenConnection;
  readonly prepared: PreparedList;
  readonly total: ServedTotal;
  readonly workOutPages: (signal: AbortSignal) => Promise<WorkedOut>;
}

/** A list with those that it continues. `prepared` is the first one's. */
interface ServedRun extends Omit<FinishedList, 'workOutPages'> {
  readonly workOut: () => Promise<WorkedOut[]>;
}

interface CostDeps extends Pick<Services, 'holder'> {
  readonly settings: Pick<ServerSettings, 'current'>;
}

/** A list that our own engine ran. */
interface OwnRun extends Pick<FinishedList, 'connection' | 'prepared'> {
  readonly pageEnds: PageEnds;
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

  /** Keeps a list on etcd or a snapshot that succeeded. */
  addOwn({ listId }: ListParams, run: OwnRun): void {
    if (run.connection.closed.aborted) return;

    run.connection.closed.addEventListener('abort', this.forget);
    keep(this.ownRuns, listId, run);
  }

  /** Keeps a list through an API server that succeeded. Sends nothing. */
  add({ listId, position }: ListParams, { workOutPages, ...list }: FinishedList): void {
    if (list.connection.closed.aborted) return;

    list.connection.closed.addEventListener('abort', this.forget);
    const before = position && this.runs.get(position.listId);

    // Without the earlier pages, the cost of this one would pass for that of the whole run.
    if (position && !before) return;

    // In order, since a page begins where the last one was counted.
    const inOrder = async (): Promise<WorkedOut[]> => {
      const earlier = (await before?.workOut()) ?? [];
      return [...earlier, await workOutPages(list.connection.closed)];
    };

    let lists: Promise<WorkedOut[]> | undefined;
    const run = before ? { ...before, total: addServed(before.total, list.total) } : list;
    keep(this.runs, listId, { ...run, workOut: () => (lists ??= inOrder()) });
  }

  /** The cost of the run up to the end of this list. Without a chart, the summary states the figures. */
  async workOut(listId: string, hasChart = true): Promise<EtcdCost> {
    const ownRun = this.ownRuns.get(listId);
    if (ownRun) return this.ofOwnRun(ownRun);

    const run = this.runs.get(listId);
    if (run === undefined) return INTERRUPTED;

    const working = run.workOut();
    this.idle = Promise.allSettled([this.idle, working]).then(() => undefined);
    const lists = await working;
    const { whoServes } = await import('#explain/answer/whoServes');
    const etcd = joinEtcdPages(lists);
    const { prepared, connection, total } = run;

    // The server's metrics may show that its cache is off. A ranking waits for them, but a chart does not.
    if (!hasChart) await connection.scrapedOrLate;

    const facts = servingFacts(connection, this.deps.settings.current);
    const who = whoServes(prepared, facts, total, etcd, { why: lists[0]?.why, hasChart });
    return { lists, ...who, isMetricsForbidden: connection.isMetricsForbidden };
  }

  private async ofOwnRun({ connection, prepared, pageEnds }: OwnRun): Promise<EtcdCost> {
    const none = { lists: [], summary: '' };
    if (connection.id.kind === 'demo') return none;

    await this.deps.holder.describing;
    const { costOnEtcd } = await import('#explain/answer/costOnEtcd');
    const facts = connectionFacts(this.deps.holder, this.deps.settings.current);
    return { ...none, ...costOnEtcd(prepared, facts, pageEnds) };
  }
}

function keep<T>(runs: Map<string, T>, listId: string, run: T): void {
  runs.set(listId, run);
  const [oldest = ''] = runs.keys();
  if (runs.size > KEPT_LISTS) runs.delete(oldest);
}
