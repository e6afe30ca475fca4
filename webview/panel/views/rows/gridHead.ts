/** The grid's head: one tab stop, arrows between its columns, Enter sorts. */
import type { GridSort } from '#protocol/model';
import { columnClass, type GridColumn } from '#protocol/rows/columns';
import { h, setAttribute } from '../controls/dom';

export interface GridHeadActions {
  readonly sort: (column: GridColumn) => void;
  /** Null for the width that its texts need. `isDone` is false while it is dragged. */
  readonly resize: (column: GridColumn, width: number | null, isDone: boolean) => void;
}

/** Pixels that a key makes a column wider or narrower. */
const keyStep = 16;
const leastWidth = 32;

interface HeadCell {
  readonly column: GridColumn;
  readonly element: HTMLElement;
  readonly button: HTMLButtonElement;
}

export class GridHead {
  readonly element: HTMLElement;
  private readonly row = h('div', { role: 'row', class: 'row head', 'aria-rowindex': 1 });
  private cells: readonly HeadCell[] = [];
  private sort: GridSort | null = null;

  constructor(private readonly actions: GridHeadActions) {
    this.element = h('div', { role: 'rowgroup', class: 'grid-head' }, this.row);
    this.row.addEventListener('keydown', (event) => this.onKey(event));
  }

  setColumns(columns: readonly GridColumn[]): void {
    const held = this.cells.find(({ button }) => button === document.activeElement);
    this.cells = columns.map((column) => this.cellOf(column));
    this.row.replaceChildren(...this.cells.map(({ element }) => element));
    const again = this.cells.find(({ column }) => column.id === held?.column.id);
    this.stopAt(again ?? this.cells[0]);
    if (held) (again ?? this.cells[0])?.button.focus();
    this.show(this.sort);
  }

  show(sort: GridSort | null): void {
    this.sort = sort;
    const direction = sort?.descending ? 'descending' : 'ascending';
    for (const { column, element } of this.cells) {
      element.setAttribute('aria-sort', sort?.column === column.id ? direction : 'none');
    }
  }

  private cellOf(column: GridColumn): HeadCell {
    const { id, title } = column;
    const button = h(
      'button',
      { type: 'button', class: 'head-button', tabindex: -1, title },
      h('span', { class: 'head-title' }, title),
      h('span', { class: 'sort-mark', 'aria-hidden': 'true' }),
    );
    button.addEventListener('click', () => this.actions.sort(column));
    const edge = h('div', { class: 'head-edge', 'aria-hidden': 'true' });
    const attributes = { role: 'columnheader', class: columnClass(column), 'data-column': id };
    const element = h('div', attributes, button, edge);
    this.listenAt(edge, element, column);
    return { column, element, button };
  }

  /** Dragging the edge sets the width; a double click gives the column what its texts need. */
  private listenAt(edge: HTMLElement, element: HTMLElement, column: GridColumn): void {
    const drag = ({ pointerId, clientX, type }: PointerEvent): void => {
      if (!edge.hasPointerCapture(pointerId)) return;

      const width = Math.round(clientX - element.getBoundingClientRect().left);
      this.actions.resize(column, Math.max(leastWidth, width), type === 'pointerup');
    };

    edge.addEventListener('pointerdown', (event) => {
      event.preventDefault();
      edge.setPointerCapture(event.pointerId);
    });
    edge.addEventListener('pointermove', drag);
    edge.addEventListener('pointerup', drag);
    edge.addEventListener('dblclick', () => this.actions.resize(column, null, true));
  }

  /** Moves the focus to the next column with an arrow key, or resizes the column if Shift is held. */
  private onKey(event: KeyboardEvent): void {
    if (event.key !== 'ArrowRight' && event.key !== 'ArrowLeft') return;

    const step = event.key === 'ArrowRight' ? 1 : -1;
    const at = this.cells.findIndex(({ button }) => button === event.target);
    const cell = this.cells[at];
    if (!cell) return;

    event.preventDefault();
    event.stopPropagation();
    if (event.shiftKey) {
      const width = Math.round(cell.element.getBoundingClientRect().width) + step * keyStep;
      this.actions.resize(cell.column, Math.max(leastWidth, width), true);
      return;
    }

    const next = this.cells[at + step];
    if (!next) return;

    this.stopAt(next);
    next.button.focus();
  }

  private stopAt(stop: HeadCell | undefined): void {
    for (const cell of this.cells) setAttribute(cell.button, 'tabindex', cell === stop ? 0 : -1);
  }
}
