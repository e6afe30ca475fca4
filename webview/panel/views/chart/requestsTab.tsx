/** The chart's numbers as a table, with a waterfall of the times. Only the visible rows are in the document. */
import type { VNode } from 'preact';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { counted, thousands } from '#common/text/numbers';
import { duration } from '#common/text/time';
import { h, setText } from '../controls/dom';
import { apiServerTable, etcdTable, type RequestTable } from '../../run/requestColumns';
import { layoutRequests, type RequestGrid } from '../../run/requestGrid';
import { REQUEST_STAGES, timesOf, waterfallOf, type Timed } from '../../chart/requestTimes';
import { requestsMade } from '../../run/runPages';
import { listsEveryKind, requestsOf, type Run } from '../../run/run';
import { ownReadsText } from '../../run/totalsText';
import { TimeStrip } from './timeStrip';
import type { ViewProps } from '../view';
import { VirtualRows, type VirtualRow } from '../controls/virtualRows';
import { addOverflowTooltips } from '../controls/overflowTooltips';
import type { PanelState } from '../../state/panelState';

const ONLY_TOTALS =
  'This list sends a request for each kind, several at a time, and keeps only their totals. List one resource to see its requests.';

/** The Requests tab's note on what it lacks. History keeps only the first and last requests of a long run. */
function hintOf(run: Run | null): string {
  const kept = run ? requestsOf(run).length : 0;
  const all = run && requestsMade(run);
  if (all !== null) {
    return kept === 0
      ? 'History no longer has the requests of this run.'
      : `History keeps only the start and end of a long run: ${thousands(kept)} of ${counted(all, 'request')}.`;
  }

  if (kept === 0) return 'Run a list to see each request that it sends.';

  if (!run?.served) return '';

  const source = run.pages.some(({ servedBy }) => servedBy)
    ? "A page's continue token shows who served it. The last page has none."
    : 'It does not report its requests to etcd.';
  return `Our requests to the API server. ${source} ${ownReadsText(run)}`.trim();
}

export function RequestsTab({ state }: ViewProps): VNode {
  if (state.run && listsEveryKind(state.run)) {
    return (
      <div class="trips-box">
        <p class="quiet hint">{ONLY_TOTALS}</p>
      </div>
    );
  }

  const hint = hintOf(state.run);
  return (
    <div class="trips-box">
      {hint !== '' && <p class="quiet hint">{hint}</p>}
      {state.run && <TimeStrip run={state.run} />}
      {state.run?.served ? (
        <TripsTable key="apiServer" kind={apiServerTable} state={state} />
      ) : (
        <TripsTable key="etcd" kind={etcdTable} state={state} />
      )}
    </div>
  );
}

interface TripsProps<R> {
  readonly kind: RequestTable<R>;
  readonly state: PanelState;
}

function TripsTable<R extends Timed & { readonly n: number }>({
  kind,
  state,
}: TripsProps<R>): VNode {
  const { run, tab, request } = state;
  const requests = run ? kind.requestsOf(run) : [];
  const isShown = tab === 'roundTrips' && requests.length > 0;
  const grid = useMemo(
    () => layoutRequests(kind.columns, isShown ? requests : []),
    [isShown, requests],
  );
  const { starts, spanMs } = useMemo(
    () => waterfallOf(isShown ? requests : []),
    [isShown, requests],
  );
  const [scroller, body] = [useRef<HTMLDivElement>(null), useRef<HTMLDivElement>(null)];
  const rows = useRef<VirtualRows<R> | undefined>(undefined);
  const shown = useRef({
    requests: [] as readonly R[],
    starts,
    grid,
    request: null as typeof request,
  }).current;
  useLayoutEffect(() => {
    if (!isShown || !scroller.current || !body.current) return;

    if (!rows.current) addOverflowTooltips(body.current);
    rows.current ??= new VirtualRows({
      scroller: scroller.current,
      body: body.current,
      source: {
        get length(): number {
          return shown.requests.length;
        },
        at: (position) => shown.requests[position],
      },
      createRow: () => new TripsRow(kind, shown),
    });
    const before = { ...shown };
    Object.assign(shown, { requests, starts, grid, request });
    if (requests[0] !== before.requests[0]) rows.current.toStart();
    rows.current.refresh();
    if (request !== before.request) {
      rows.current.setActive(
        requests.findIndex(({ n }) => n === request?.n),
        -1,
        true,
      );
    }
  }, [isShown, requests, request]);
  return (
    <div
      ref={scroller}
      class="trips-scroller"
      tabIndex={0}
      role="region"
      aria-label="Request table"
      hidden={requests.length === 0}
    >
      <div
        role="table"
        class="trips"
        style={{ ...grid.variables, '--span': spanMs || 1 }}
        aria-label={kind.label}
        aria-rowcount={requests.length + 1}
      >
        <div role="rowgroup" class="grid-head">
          <div role="row" class="row head" aria-rowindex={1}>
            {headersOf(kind, grid)}
          </div>
        </div>
        <div ref={body} role="rowgroup" class="grid-body" />
      </div>
    </div>
  );
}

function headersOf<R>({ columns }: RequestTable<R>, { hidden }: RequestGrid): VNode[] {
  const legend = REQUEST_STAGES.map((stage) => (
    <span>
      <span class={`swatch ${stage}`} />
      {stage}
    </span>
  ));
  return columns.map(({ look, title }, index) => (
    <div role="columnheader" class={`cell ${look}`} hidden={hidden.has(index)}>
      {look === 'waterfall' ? legend : title}
    </div>
  ));
}

/** Draws a request's Time as a bar of its stages. The gap before the next bar is its decoding. */
function waterfallBar(request: Timed): HTMLElement {
  const times = timesOf(request);
  const stages = REQUEST_STAGES.filter((stage) => times[stage] > 0);
  const parts = stages.map((stage) => {
    const part = h('span', { class: `swatch ${stage}` });
    part.style.setProperty('--ms', String(times[stage]));
    return part;
  });
  const texts = stages.map((stage) => `${stage} ${duration(times[stage])}`);
  const title = texts.join(', ') || 'no reply yet';
  return h('div', { class: 'waterfall-bar', role: 'img', title }, ...parts);
}

class TripsRow<R extends Timed> implements VirtualRow<R> {
  readonly element: HTMLElement;
  private readonly cells: readonly HTMLElement[];
  private shown: R | undefined;

  constructor(
    private readonly kind: RequestTable<R>,
    private readonly layout: { readonly starts: readonly number[]; readonly grid: RequestGrid },
  ) {
    this.cells = kind.columns.map(({ look }) => h('div', { role: 'cell', class: `cell ${look}` }));
    this.element = h('div', { role: 'row', class: 'row' }, ...this.cells);
  }

  show(request: R, position: number, top: number): void {
    const { element, kind, layout } = this;

    // ARIA counts rows from 1, and the header is the first.
    element.setAttribute('aria-rowindex', String(position + 2));
    element.classList.toggle('odd', position % 2 === 1);
    element.style.setProperty('transform', `translateY(${top}px)`);
    element.style.setProperty('--start', String(layout.starts[position] ?? 0));
    for (const [index, cell] of this.cells.entries()) cell.hidden = layout.grid.hidden.has(index);
    if (this.shown === request) return;

    this.shown = request;
    element.classList.toggle('quiet', kind.isQuiet?.(request) ?? false);
    element.classList.toggle('failed', kind.hasFailed?.(request) ?? false);
    kind.columns.forEach(({ look, text }, index) => {
      const cell = this.cells[index];
      if (look === 'waterfall') cell?.replaceChildren(waterfallBar(request));
      else if (cell) setText(cell, text(request));
    });
  }

  setActive(cell: number | undefined): void {
    this.element.classList.toggle('selected', cell !== undefined);
  }
}
