/** The last runs of a workspace with their receipts, never with the values read. */
import { withAddress } from '#protocol/connections/sources';
import { headAndTail } from '#protocol/messages/keptRequests';
import { HistoryEntry } from '#protocol/model';
import { fits } from '#protocol/messages/schema';
import { listOfEntry } from '#protocol/queries/panelList';
import type { Memory } from '../common/memory';
import type { Connections } from '../connections/connections';
import { recordedSource } from '../connections/knownSource';

export const maxRuns = 50;
/** Maximum size of all runs together, in UTF-16 units of JSON. */
export const maxSize = 512 * 1024;

export const historyKey = 'etcdList.history';

/** Equal for runs of one query on one connection. */
function repeatKey(entry: HistoryEntry): string {
  const { connection, source, query, extent } = listOfEntry(entry);
  const where = [connection, source?.kubeconfig, source?.address];
  return JSON.stringify([where, extent, Object.entries(query).toSorted()]);
}

export class History {
  constructor(
    private readonly memory: Memory,
    private readonly connections?: Pick<Connections, 'all' | 'formerNames'>,
  ) {}

  /** Newest first. An earlier version may have kept another form, and a user may have edited the file. */
  entries(): readonly HistoryEntry[] {
    const kept = this.memory.get(historyKey);
    if (!Array.isArray(kept)) return [];

    const entries = kept.filter((entry) => fits(HistoryEntry, entry));
    if (!this.connections) return entries;

    const known = this.connections.all();
    const formerNames = this.connections.formerNames();
    return entries.map((entry) => {
      const source = recordedSource(entry, known);
      return source ? { ...entry, source: withAddress(source, known, formerNames) } : entry;
    });
  }

  /** The newest run of each query. */
  withoutRepeats(): readonly HistoryEntry[] {
    const entries = this.entries();
    const keys = entries.map(repeatKey);
    return entries.filter((entry, index) => keys.indexOf(repeatKey(entry)) === index);
  }

  /** A run that was continued replaces its earlier entry, which has the same start time. */
  async add(entry: HistoryEntry): Promise<void> {
    const others = this.entries().filter(({ at }) => !(entry.isContinued && at === entry.at));
    await this.memory.update(historyKey, bounded([entry, ...others]));
  }

  /** Sets an entry's view or plan in place. Does nothing if the run was removed or continued since. */
  async update(listId: string, change: Pick<HistoryEntry, 'view' | 'etcdCost'>): Promise<void> {
    const entries = this.entries().map((each) =>
      each.listId === listId ? { ...each, ...change } : each,
    );
    await this.memory.update(historyKey, bounded(entries));
  }

  /** Also removes the query's earlier runs, one of which would take its row in Recent. */
  async remove(entry: HistoryEntry): Promise<void> {
    const others = this.entries().filter((each) => repeatKey(each) !== repeatKey(entry));
    await this.memory.update(historyKey, others);
  }

  async clear(): Promise<void> {
    await this.memory.update(historyKey, []);
  }
}

/** Trims the history to its size limits: first drops requests of long runs, then the receipts and notes of the oldest runs. */
export function bounded(entries: readonly HistoryEntry[]): readonly HistoryEntry[] {
  let size = 0;
  return entries.slice(0, maxRuns).map((entry) => {
    const kept = withRequests(entry, headAndTail);
    const length = JSON.stringify(kept).length;
    const fits = size + length <= maxSize;
    const smaller = fits ? kept : { ...withRequests(kept, () => []), notes: [] };
    size += fits ? length : JSON.stringify(smaller).length;
    return smaller;
  });
}

function withRequests(entry: HistoryEntry, keep: typeof headAndTail): HistoryEntry {
  const { requests, pages } = entry;
  return { ...entry, requests: keep(requests), ...(pages && { pages: keep(pages) }) };
}
