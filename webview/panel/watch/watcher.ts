/** Turns the watch of the shown run on and off, and fetches its updates. */
import { CancellationTokenSource, type CancellationToken } from 'vscode-jsonrpc';
import { SERVER_FILTERS } from '#common/text/listFilters';
import type { PanelClient } from '#protocol/messages/panelRpc';
import { MAX_LIGHT_BYTES } from '#protocol/queries/unlimited';
import { failureOfError } from '../failures';
import { handleOfRun, progressOf, type Run } from '../run/run';
import type { Store } from '../store';
import { afterUpdate, isOn, noWatch, type WatchState } from './watchState';

interface WatchedLists {
  fetchAllPages(): Promise<void>;
  /** False if the list is large, and the user declines it. */
  mayListAgain(run: Run, isWatched: () => boolean): Promise<boolean>;
}

/** A watch from this revision begins with a list of its own. */
const LIST_FIRST = '0';
/** An API server's watch cache keeps the changes of at least this long, and sends them one by one. */
const RECENT_MS = 60_000;

/**
 * Whether to measure a list again before its watch catches up. That reads all changes since the
 * rows were current, or the whole list if their revision has expired.
 */
function mayHaveBecomeLarge(run: Run, currentAt = run.at): boolean {
  const wasLarge = progressOf(run).bytes > MAX_LIGHT_BYTES;
  if (wasLarge) return false;
  if (!run.served) return true;

  // A sample cannot tell how much of a resource a selector matches.
  const hasSelector = SERVER_FILTERS.some(({ name }) => run.query[name]?.trim());
  return !hasSelector && Date.now() - currentAt > RECENT_MS;
}

export class Watcher {
  private watching: CancellationTokenSource | undefined;

  constructor(
    private readonly store: Store,
    private readonly rpc: PanelClient,
    private readonly lists: WatchedLists,
  ) {}

  async start(): Promise<void> {
    this.watching = new CancellationTokenSource();
    const { token } = this.watching;
    const isWanted = (): boolean => !token.isCancellationRequested;
    this.change({ ...noWatch, status: { kind: 'starting' } });
    const { run: before, watch } = this.store.state;

    // A watch changes the rows of the whole list, so first fetch the pages that are missing.
    if (before?.total?.continue && !watch.rows) await this.lists.fetchAllPages();
    if (!isWanted()) return;

    const { run } = this.store.state;
    try {
      if (before && run?.failure?.status === 410) {
        // The watch lists again, so the run goes back to the pages that it had.
        const status = { kind: 'expired', retryInMs: 0 } as const;
        const patch = { status, expiredAt: Date.now(), resumeAfter: LIST_FIRST };
        this.store.dispatch({ type: 'watch', patch, run: before });
        if (await this.mayListAgain(before, isWanted)) await this.follow(before, token);
      } else if (run?.phase === 'done' && (watch.rows || run.total?.continue === '')) {
        if (!(await this.mayBegin(run, isWanted))) return;

        this.change({ rows: watch.rows ?? run.rowChunks.flat() });
        await this.follow(run, token);
      } else this.stop();
    } catch (error) {
      if (isWanted()) this.stop({ kind: 'failed', reason: failureOfError(error).sentence });
    }
  }

  stop(status: WatchState['status'] = { kind: 'off' }): void {
    this.watching?.cancel();
    if (isOn(this.store.state.watch)) this.change({ status, incoming: [] });
  }

  /** Asks if the watch of a complete run is likely to begin with a large read. */
  private async mayBegin(run: Run, isWanted: () => boolean): Promise<boolean> {
    if (this.startRevision(run) === LIST_FIRST) return this.mayListAgain(run, isWanted);
    if (!mayHaveBecomeLarge(run, this.store.state.watch.currentAt)) return true;

    // If the sample fails, the watch reports the reason itself, and keeps trying.
    return this.mayListAgain(run, isWanted).catch(isWanted);
  }

  /** Turns the watch off if the user declines its list. */
  private async mayListAgain(run: Run, isWanted: () => boolean): Promise<boolean> {
    const isAgreed = await this.lists.mayListAgain(run, isWanted);
    if (!isWanted()) return false;

    if (!isAgreed) this.stop();
    return isAgreed;
  }

  private startRevision(run: Run): string {
    // Rows of several revisions, or with gaps, must be listed again.
    const isConsistent = run.snapshots.length === 0 && run.lost === 0;
    const listed = isConsistent ? run.total?.resourceVersion : undefined;
    return this.store.state.watch.resumeAfter ?? listed ?? LIST_FIRST;
  }

  private async follow(run: Run, token: CancellationToken): Promise<void> {
    const watchId = crypto.randomUUID();
    const handle = handleOfRun(run);
    const params = { watchId, query: run.query, revision: this.startRevision(run), handle };
    await Promise.all([this.rpc.call('watch', params, token), this.fetchUpdates(watchId, token)]);
  }

  private async fetchUpdates(watchId: string, token: CancellationToken): Promise<void> {
    for (;;) {
      const update = await this.rpc.call('watchUpdate', { watchId });
      if (!update || token.isCancellationRequested) return;

      const { watch, status } = this.store.state;

      // In an outage, a quiet watch does not prove that the rows are current.
      if (update.steps.length === 0 && status.state === 'connected' && status.unreachable) continue;

      this.change(afterUpdate(watch, update, Date.now()));
    }
  }

  private change(patch: Partial<WatchState>): void {
    this.store.dispatch({ type: 'watch', patch });
  }
}
