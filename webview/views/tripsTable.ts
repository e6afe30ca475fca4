/** The same numbers as the chart, as a table; of its rows only those in sight are in the document. */
import { bytesText, counted, thousands } from '../../server/common/text/numbers';
import { receiptKeyText } from '../../server/common/text/rows';
import { duration } from '../../server/common/text/time';
import { h, setAttribute, setHidden, setText } from '../dom';
import { isOwnRead } from '../../server/protocol/listCost';
import { requestsMade } from '../runPages';
import type { Run, RunRequest } from '../run';
import type { PanelState } from '../state';
import type { View } from './view';
import { VirtualRows, type VirtualRow } from './virtualRows';
import { addOverflowTooltips } from './overflowTooltips';

function tableHead(): HTMLElement {
  const titles = tripColumns.map(([title, className]) =>
    h('div', { role: 'columnheader', class: `cell ${className}` }, title),
  );
  const row = h('div', { role: 'row', class: 'row head', 'aria-rowindex': 1 }, ...titles);
  return h('div', { role: 'rowgroup', class: 'grid-head' }, row);
}

/** History keeps only the first and last requests of a long run. */
function hintOf(run: Run | null): string {
  const all = run && requestsMade(run);
  if (!run || all === null) {
    return run?.requests.length ? '' : 'Run a list to see each request it sends to etcd.';
  }
  if (run.requests.length === 0) return 'History no longer has the requests of this run.';
  return `History keeps only the start and end of a long run: ${thousands(run.requests.length)} of ${counted(all, 'request')}.`;
}

export class TripsTable implements View {
  readonly element: HTMLElement;
  private readonly body = h('div', { role: 'rowgroup', class: 'grid-body' });
  private readonly table: HTMLElement;
  private readonly scroller: HTMLElement;
  private readonly hint = h('p', { class: 'quiet hint' });
  private rows: VirtualRows<RunRequest> | undefined;
  private requests: readonly RunRequest[] = [];
  private chosen: PanelState['request'] = null;

  constructor() {
    const attributes = { role: 'table', class: 'trips', 'aria-label': 'Requests to etcd' };
    this.table = h('div', attributes, tableHead(), this.body);
    this.scroller = h(
      'div',
      { class: 'trips-scroller', tabindex: 0, role: 'region', 'aria-label': 'Request table' },
      this.table,
    );
    addOverflowTooltips(this.body);
    this.element = h('div', { class: 'trips-box' }, this.hint, this.scroller);
  }

  update({ run, tab, request }: PanelState): void {
    const requests = run?.requests ?? [];
    const hint = hintOf(run);
    setText(this.hint, hint);
    setHidden(this.hint, hint === '');
    setHidden(this.scroller, requests.length === 0);
    if (tab !== 'roundTrips' || requests.length === 0) return;
    this.rows ??= this.createRows();
    this.take(requests);
    if (request === this.chosen) return;
    this.chosen = request;
    const at = requests.findIndex(({ n }) => n === request?.n);
    this.rows.setActive(at, -1, true);
  }

  private take(requests: readonly RunRequest[]): void {
    if (requests === this.requests) return;
    const isOther = requests[0] !== this.requests[0];
    this.requests = requests;
    setAttribute(this.table, 'aria-rowcount', requests.length + 1);
    if (isOther) this.rows?.toStart();
    this.rows?.refresh();
  }

  private createRows(): VirtualRows<RunRequest> {
    const requests = (): readonly RunRequest[] => this.requests;
    const source = {
      get length(): number {
        return requests().length;
      },
      at: (position: number) => requests()[position],
    };
    const { scroller, body } = this;
    return new VirtualRows({ scroller, body, source, createRow: () => new TripsRow() });
  }
}

export const tripsTableView = (): View => new TripsTable();

/** Titles and alignment classes. */
const tripColumns: readonly (readonly [title: string, className: string])[] = [
  ['#', 'number'],
  ['Operation', 'text'],
  ['Page size', 'number'],
  ['Keys', 'number'],
  ['Matched', 'number'],
  ['Bytes', 'number'],
  ['Time', 'number'],
  ['Start key', 'text key'],
];

const sampleOutcome = ({ error, operation }: RunRequest): string =>
  `sample, not counted (${error?.message ?? operation})`;

function outcome(request: RunRequest): string {
  if (request.refused) return `${request.operation} (not supported; reading pages instead)`;
  const tooLarge = /larger than max \((\d+) /.exec(request.error?.message ?? '')?.[1];
  if (tooLarge !== undefined && request.limit > 1 && request.chunks === undefined) {
    const size = bytesText(Number(tooLarge));
    return `${request.operation} (an API server would read ${size} at once; retrying with smaller pages)`;
  }
  if (request.error) return `${request.operation} (${request.error.message})`;
  return request.chunks === undefined
    ? request.operation
    : `${request.operation} (${thousands(request.chunks)} chunks)`;
}

function cellTexts(request: RunRequest): readonly string[] {
  return [
    thousands(request.n),
    request.sample ? sampleOutcome(request) : outcome(request),
    request.limit === 0 ? 'all' : thousands(request.limit),
    thousands(request.keys),
    request.sample ? '–' : thousands(request.matched),
    bytesText(request.bytes),
    request.ended ? duration(request.durationMs) : '…',
    receiptKeyText(request.startKey),
  ];
}

class TripsRow implements VirtualRow<RunRequest> {
  readonly element: HTMLElement;
  private readonly cells = tripColumns.map(([, className]) =>
    h('div', { role: 'cell', class: `cell ${className}` }),
  );
  private shown: RunRequest | undefined;

  constructor() {
    this.element = h('div', { role: 'row', class: 'row' }, ...this.cells);
  }

  show(request: RunRequest, position: number, top: number): void {
    const { element } = this;
    element.setAttribute('aria-rowindex', String(position + 2));
    element.classList.toggle('odd', position % 2 === 1);
    element.style.setProperty('transform', `translateY(${top}px)`);
    if (this.shown === request) return;
    this.shown = request;
    element.classList.toggle('quiet', isOwnRead(request));
    element.classList.toggle('failed', request.error !== undefined);
    cellTexts(request).forEach((text, index) => {
      const cell = this.cells[index];
      if (cell) setText(cell, text);
    });
  }

  setActive(cell: number | undefined): void {
    this.element.classList.toggle('selected', cell !== undefined);
  }
}
