/** The same numbers as the chart, as a table; of its rows only those in sight are in the document. */
import { counted, thousands } from '../../server/common/text/numbers';
import { h, setAttribute, setHidden, setText } from '../dom';
import { apiServerColumns, etcdColumns, type RequestColumns } from '../requestColumns';
import { requestsMade } from '../runPages';
import { requestsOf, type Run } from '../run';
import type { PanelState } from '../state';
import type { View } from './view';
import { VirtualRows, type VirtualRow } from './virtualRows';
import { addOverflowTooltips } from './overflowTooltips';

function tableHead<R>({ columns }: RequestColumns<R>): HTMLElement {
  const titles = columns.map(([title, className]) =>
    h('div', { role: 'columnheader', class: `cell ${className}` }, title),
  );
  const row = h('div', { role: 'row', class: 'row head', 'aria-rowindex': 1 }, ...titles);
  return h('div', { role: 'rowgroup', class: 'grid-head' }, row);
}

/** History keeps only the first and last requests of a long run. */
function hintOf(run: Run | null): string {
  const kept = run ? requestsOf(run).length : 0;
  const all = run && requestsMade(run);
  if (all !== null) {
    return kept === 0
      ? 'History no longer has the requests of this run.'
      : `History keeps only the start and end of a long run: ${thousands(kept)} of ${counted(all, 'request')}.`;
  }
  if (kept === 0) return 'Run a list to see each request that it sends.';
  return run?.served
    ? 'Our requests to the API server. It does not report each of its own reads.'
    : '';
}

export function tripsTableView(): View {
  const hint = h('p', { class: 'quiet hint' });
  const toEtcd = new TripsTable(etcdColumns);
  const toApiServer = new TripsTable(apiServerColumns);
  let shown: View = toEtcd;
  return {
    element: h('div', { class: 'trips-box' }, hint, shown.element),
    update(state, previous) {
      const text = hintOf(state.run);
      setText(hint, text);
      setHidden(hint, text === '');
      const table = state.run?.served ? toApiServer : toEtcd;
      if (table !== shown) shown.element.replaceWith(table.element);
      shown = table;
      shown.update(state, previous);
    },
  };
}

class TripsTable<R extends { readonly n: number }> implements View {
  readonly element: HTMLElement;
  private readonly body = h('div', { role: 'rowgroup', class: 'grid-body' });
  private readonly table: HTMLElement;
  private rows: VirtualRows<R> | undefined;
  private requests: readonly R[] = [];
  private chosen: PanelState['request'] = null;

  constructor(private readonly kind: RequestColumns<R>) {
    const attributes = { role: 'table', class: kind.className, 'aria-label': kind.label };
    this.table = h('div', attributes, tableHead(kind), this.body);
    this.element = h(
      'div',
      { class: 'trips-scroller', tabindex: 0, role: 'region', 'aria-label': 'Request table' },
      this.table,
    );
    addOverflowTooltips(this.body);
  }

  update({ run, tab, request }: PanelState): void {
    const requests = run ? this.kind.requestsOf(run) : [];
    setHidden(this.element, requests.length === 0);
    if (tab !== 'roundTrips' || requests.length === 0) return;
    this.rows ??= this.createRows();
    this.take(requests);
    if (request === this.chosen) return;
    this.chosen = request;
    const at = requests.findIndex(({ n }) => n === request?.n);
    this.rows.setActive(at, -1, true);
  }

  private take(requests: readonly R[]): void {
    if (requests === this.requests) return;
    const isOther = requests[0] !== this.requests[0];
    this.requests = requests;
    setAttribute(this.table, 'aria-rowcount', requests.length + 1);
    if (isOther) this.rows?.toStart();
    this.rows?.refresh();
  }

  private createRows(): VirtualRows<R> {
    const requests = (): readonly R[] => this.requests;
    const source = {
      get length(): number {
        return requests().length;
      },
      at: (position: number) => requests()[position],
    };
    const { element: scroller, body, kind } = this;
    return new VirtualRows({ scroller, body, source, createRow: () => new TripsRow(kind) });
  }
}

class TripsRow<R> implements VirtualRow<R> {
  readonly element: HTMLElement;
  private readonly cells: readonly HTMLElement[];
  private shown: R | undefined;

  constructor(private readonly kind: RequestColumns<R>) {
    this.cells = kind.columns.map(([, className]) =>
      h('div', { role: 'cell', class: `cell ${className}` }),
    );
    this.element = h('div', { role: 'row', class: 'row' }, ...this.cells);
  }

  show(request: R, position: number, top: number): void {
    const { element, kind } = this;
    element.setAttribute('aria-rowindex', String(position + 2));
    element.classList.toggle('odd', position % 2 === 1);
    element.style.setProperty('transform', `translateY(${top}px)`);
    if (this.shown === request) return;
    this.shown = request;
    element.classList.toggle('quiet', kind.isQuiet?.(request) ?? false);
    element.classList.toggle('failed', kind.hasFailed?.(request) ?? false);
    kind.cellTexts(request).forEach((text, index) => {
      const cell = this.cells[index];
      if (cell) setText(cell, text);
    });
  }

  setActive(cell: number | undefined): void {
    this.element.classList.toggle('selected', cell !== undefined);
  }
}
