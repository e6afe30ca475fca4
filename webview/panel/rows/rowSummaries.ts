/** Reads the links and problems of the selected row, and spares a slow link while it does. */
import type { ListRow, ObjectSummary } from '#protocol/model';
import type { PanelRequests } from '#protocol/messages/panel';
import type { PanelClient } from '#protocol/messages/panelRpc';
import { failureOfError } from '../host/failures';
import { Latest } from '../host/latest';

type ListedObject = PanelRequests['summary']['params'];

/** Longer than the pause between two presses of an arrow key. */
const READ_DELAY_MS = 250;

/** The user must ask for a larger object. This takes a second at 2 Mbit/s. */
const MAX_UNASKED_BYTES = 256_000;

export interface ShownSummary extends ObjectSummary {
  readonly key?: string;
  readonly failure?: string;
  readonly isLarge?: true;
}

export class RowSummaries {
  shown: ShownSummary = {};
  onChange: (() => void) | undefined;
  private readonly known = new WeakMap<ListRow, ObjectSummary>();
  private readonly reads: Latest<ListedObject, ObjectSummary>;

  constructor(rpc: PanelClient) {
    this.reads = new Latest(
      READ_DELAY_MS,
      (object, token) => rpc.call('summary', object, token),
      ({ row }, summary) => {
        this.known.set(row, summary);
        this.show({ key: row.key, ...summary });
      },
      (error) => this.show({ key: this.shown.key ?? '', failure: failureOfError(error).sentence }),
    );
  }

  /** Cancels the read of the row that was selected before. */
  select(object: ListedObject, isAsked = false): void {
    const { row } = object;
    const { key } = row;
    const known = this.known.get(row);
    this.cancel();
    if (known) this.show({ key, ...known });
    else if (row.size > MAX_UNASKED_BYTES && !isAsked) this.show({ key, isLarge: true });
    else {
      // A row that a watch has changed keeps its links until the new ones arrive.
      if (key !== this.shown.key || isAsked) this.show({ key });
      this.reads.request(object, isAsked);
    }
  }

  cancel(): void {
    this.reads.cancel();
  }

  private show(shown: ShownSummary): void {
    this.shown = shown;
    this.onChange?.();
  }
}
