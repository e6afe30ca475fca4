/** What the user can do with a row, and with the table of rows. */
import type { LinkName } from '#protocol/messages/links';
import type { PanelRequests } from '#protocol/messages/panel';
import type { PanelClient } from '#protocol/messages/panelRpc';
import type { ColumnChoice } from '#protocol/model';
import type { RowView } from '#protocol/queries/panelList';
import { attempt, reportOtherConnection, send } from '../host/failures';
import { handleOfRun, indexOfRow, revisionAt } from '../run/run';
import type { Store } from '../state/store';
import type { WatchedRow } from '../watch/watchState';
import { choiceFor, columnsResource, NO_CHOICE } from './labelColumns';
import { RowSummaries } from './rowSummaries';
import type { Trail } from './trail';

export class RowActions {
  readonly summaries: RowSummaries;

  constructor(
    private readonly store: Store,
    private readonly rpc: PanelClient,
    private readonly trail: Trail,
  ) {
    this.summaries = new RowSummaries(rpc);
  }

  open(row: WatchedRow): void {
    const object = this.listedObject(row);
    if (object) send(this.store, this.rpc, 'openObject', object);
  }

  showRecovery(row: WatchedRow): void {
    const object = this.listedObject(row);
    if (object) send(this.store, this.rpc, 'showRecovery', object);
  }

  async followLink(name: LinkName, row: WatchedRow): Promise<void> {
    const object = this.listedObject(row);
    if (object) await this.trail.follow(name, object);
  }

  summarize(row: WatchedRow, isAsked = false): void {
    const object = this.listedObject(row);
    if (object) this.summaries.select(object, isAsked);
  }

  /**
   * Identifies a row's object at the revision shown. Shows an error and returns undefined if the
   * row came from another connection.
   */
  private listedObject(row: WatchedRow): PanelRequests['openObject']['params'] | undefined {
    const { run, watch } = this.store.state;
    if (!run || reportOtherConnection(this.store)) return undefined;

    return {
      row,
      revision: row.change
        ? row.version
        : (watch.listRevision ?? revisionAt(run, indexOfRow(run, row))),
      resource: run.query.resource,
      handle: handleOfRun(run),
    };
  }

  showNamespaceUsage({ name: namespace }: WatchedRow): void {
    const { run } = this.store.state;
    if (!run || reportOtherConnection(this.store)) return;

    send(this.store, this.rpc, 'showNamespaceUsage', { namespace, handle: handleOfRun(run) });
  }

  showHistory({ key }: WatchedRow): void {
    const { run } = this.store.state;
    if (!run || reportOtherConnection(this.store)) return;

    send(this.store, this.rpc, 'showHistory', {
      resource: run.query.resource,
      key,
      handle: handleOfRun(run),
    });
  }

  /** Adds the label to the selector, and lists again. Back returns. */
  filterByLabel(label: string): void {
    const { run } = this.store.state;
    if (!run) return;

    const { query, extent, view } = this.trail.listOf(run);
    const labelSelector =
      query.labelSelector.trim() === '' ? label : `${query.labelSelector},${label}`;
    this.trail.goTo(
      { ...query, labelSelector, continueToken: '', named: undefined },
      { extent, view },
    );
  }

  /** Notes the filter or the sort that the user chose. */
  arrange(patch: Partial<RowView>): void {
    this.store.dispatch({ type: 'view', patch });
  }

  /** Adds or removes a label's column, and remembers that for the resource. */
  showLabel(key: string, isShown: boolean): void {
    const { state } = this.store;
    const resource = columnsResource(state);
    const choice = choiceFor(state.columnChoices, resource) ?? NO_CHOICE;
    const others = choice.labels?.filter((each) => each !== key) ?? [];
    this.store.dispatch({ type: 'dropPastedLabel', key });
    this.chooseColumns(resource, { ...choice, labels: isShown ? [...others, key] : others });
  }

  /** Lets the user search the label keys of the rows for one to show. */
  async pickLabel(counts: ReadonlyMap<string, number>): Promise<void> {
    const key = await attempt(this.store, () => this.rpc.call('pickLabel', { keys: [...counts] }));
    if (typeof key === 'string') this.showLabel(key, true);
  }

  chooseColumns(resource: string, chosen: ColumnChoice): void {
    const isDefault = !chosen.shown && !chosen.labels?.length && chosen.widths.length === 0;
    const choice = isDefault ? null : chosen;
    this.store.dispatch({ type: 'columnChoice', resource, choice });
    send(this.store, this.rpc, 'keepColumns', { resource, choice });
  }
}
