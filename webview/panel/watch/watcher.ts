/** Turns the watch of the shown run on and off, and fetches its updates. */
import { CancellationTokenSource, type CancellationToken } from 'vscode-jsonrpc';
import type { PanelClient } from '#protocol/messages/panelRpc';
import { failureOfError } from '../host/failures';
import { handleOfRun, type Run } from '../run/run';
import type { Store } from '../state/store';
import { afterUpdate, isOn, noWatch, type WatchState } from './watchState';

/** A watch from this revision begins with a list of its own. */
const LIST_FIRST = '0';

export class Watcher {
  private watching: CancellationTokenSource | undefined;

  constructor(
    private readonly store: Store,
    private readonly rpc: PanelClient,
    private readonly fetchAllPages: () => Promise<void>,
  ) {}

  async start(): Promise<void> {
    this.watching = new CancellationTokenSource();
    const { token } = this.watching;
    const isWanted = (): boolean => !token.isCancellationRequested;
    this.change({ ...noWatch, status: { kind: 'starting' } });
    const { run: before, watch } = this.store.state;

    // A watch changes the rows of the whole list, so first fetch the pages that are missing.
    if (before?.total?.continue && !watch.rows) await this.fetchAllPages();
    if (!isWanted()) return;

    const { run } = this.store.state;
    try {
      if (before && run?.failure?.status === 410) {
        // The watch lists again, so the run goes back to the pages that it had.
        const status = { kind: 'expired', retryInMs: 0 } as const;
        const patch = { status, expiredAt: Date.now(), resumeAfter: LIST_FIRST };
        this.store.dispatch({ type: 'watch', patch, run: before });
        await this.follow(before, token);
      } else if (run?.phase === 'done' && (watch.rows || run.total?.continue === '')) {
        // The user may decline a watch's own list, and the run must then look as it did.
        const startsFromRows = this.startRevision(run) !== LIST_FIRST;
        if (startsFromRows) this.change({ rows: watch.rows ?? run.rowChunks.flat() });
        await this.follow(run, token);
      }

      // The run is incomplete, or the user has declined the watch's list.
      if (isWanted()) this.stop();
    } catch (error) {
      if (isWanted()) this.stop({ kind: 'failed', reason: failureOfError(error).sentence });
    }
  }

  stop(status: WatchState['status'] = { kind: 'off' }): void {
    this.watching?.cancel();
    if (isOn(this.store.state.watch)) this.change({ status, incoming: [] });
  }

  private startRevision(run: Run): string {
    // Rows of several revisions, or with gaps, must be listed again.
    const isConsistent = run.snapshots.length === 0 && run.lost === 0;
    const listed = isConsistent ? run.total?.resourceVersion : undefined;
    return this.store.state.watch.resumeAfter ?? listed ?? LIST_FIRST;
  }

  private async follow(run: Run, token: CancellationToken): Promise<void> {
    const watchId = crypto.randomUUID();
    const revision = this.startRevision(run);
    const params = { watchId, query: run.query, revision, handle: handleOfRun(run), asks: true };
    await Promise.all([this.rpc.call('watch', params, token), this.fetchUpdates(watchId, token)]);
  }

  private async fetchUpdates(watchId: string, token: CancellationToken): Promise<void> {
    for (;;) {
      const update = await this.rpc.call('watchUpdate', { watchId });
      if (!update || token.isCancellationRequested) return;

      const { watch, status } = this.store.state;

      // In an outage, a quiet watch does not prove that the rows are current.
      const isCutOff = status.state === 'connected' && status.unreachable;
      if (update.steps.length > 0 || !isCutOff) this.change(afterUpdate(watch, update, Date.now()));
    }
  }

  private change(patch: Partial<WatchState>): void {
    this.store.dispatch({ type: 'watch', patch });
  }
}
