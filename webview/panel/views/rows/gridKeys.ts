/** Keyboard and pointer in the grid: which row is active, which are selected, and what is done with them. */
import type { ListRow } from '#protocol/model';
import type { GridColumn } from '#protocol/rows/columns';
import { setAttribute } from '../controls/dom';
import type { RowModel } from '../../rows/rowModel';
import { RowSelection } from '../../rows/selection';
import { addOverflowTooltips } from '../controls/overflowTooltips';

interface GridActions {
  columns(): readonly GridColumn[];
  pageRows(): number;
  move(position: number, cell: number, reveal: boolean): void;
  open(row: ListRow): void;
  copyCell(column: GridColumn, row: ListRow): void;
  copyRows(rows: readonly ListRow[]): void;
  /** Opens the menu at this point of the page. */
  showMenu(x: number, y: number): void;
}

type Modifiers = Pick<MouseEvent, 'shiftKey' | 'ctrlKey' | 'metaKey'>;

const isToggling = ({ ctrlKey, metaKey }: Modifiers): boolean => ctrlKey || metaKey;

/** The letter of a shortcut, also with Caps Lock on or a non-Latin keyboard layout. */
export const letterOf = ({ key, code }: KeyboardEvent): string =>
  (/^\p{ASCII}/u.test(key) ? key : code.replace('Key', '')).toLowerCase();

export class GridKeys {
  readonly selection = new RowSelection();
  private position = -1;
  /** Column within the row; -1 for the row as a whole. */
  private cell = -1;

  constructor(
    private readonly grid: HTMLElement,
    private readonly body: HTMLElement,
    private readonly model: RowModel,
    private readonly actions: GridActions,
  ) {
    grid.addEventListener('keydown', (event) => {
      if (event.target === grid && this.onKey(event)) event.preventDefault();
    });
    grid.addEventListener('focus', () => {
      if (this.position < 0 && model.length > 0) this.go(0, -1);
    });
    grid.addEventListener('contextmenu', (event) => this.onMenu(event));
    this.listenToPointer();
    addOverflowTooltips(grid);
  }

  reset(): void {
    this.position = -1;
    this.cell = -1;
    this.selection.clear();
    setAttribute(this.grid, 'aria-activedescendant', undefined);
    this.actions.move(-1, -1, false);
  }

  /** Stays on the same rows after they moved. If the active one is gone, the next takes over. */
  follow(moved: (position: number) => number | undefined): void {
    if (this.model.length === 0) this.reset();
    if (this.position < 0) return;

    const { position } = this;
    this.selection.follow(moved);
    this.position =
      moved(position) ?? moved(position + 1) ?? Math.min(position, this.model.length - 1);
    this.showActive(false);
  }

  get activeRow(): ListRow | undefined {
    return this.rowAt(this.position);
  }

  /** Selects the row with this key, or else the first, unless the user has chosen one. */
  start(key: string | undefined): void {
    if (this.position >= 0) return;

    const position = [...this.model.shown()].findIndex((row) => row.key === key);
    this.go(position, -1);
  }

  /** The selected rows, in the order of the grid. */
  selectedRows(): readonly ListRow[] {
    return this.selection.inOrder().flatMap((position) => this.rowAt(position) ?? []);
  }

  private listenToPointer(): void {
    const { grid, body } = this;
    body.addEventListener('click', (event) => this.onClick(event));
    body.addEventListener('dblclick', ({ target }) => {
      // The first click on a name has opened it.
      if (!isName(target)) this.openActive();
    });
    body.addEventListener('mousedown', (event) => {
      // Prevent Shift+click from selecting text.
      if (!event.shiftKey) return;

      event.preventDefault();
      grid.focus({ preventScroll: true });
    });
  }

  go(position: number, cell: number, reveal = true, modifiers?: Modifiers): void {
    const last = this.model.length - 1;
    if (last < 0) return;

    this.position = Math.max(0, Math.min(position, last));
    this.cell = Math.max(-1, Math.min(cell, this.actions.columns().length - 1));
    const item = this.model.at(this.position);
    if (item?.kind === 'divider') this.cell = -1;
    if (modifiers?.shiftKey) this.selection.upTo(this.position);
    else if (!modifiers || !isToggling(modifiers)) this.selection.only(this.position);
    this.showActive(reveal);
  }

  private showActive(reveal: boolean): void {
    this.actions.move(this.position, this.cell, reveal);
    const row = `row-${this.position}`;
    const id = this.cell < 0 ? row : `${row}-cell-${this.cell}`;
    setAttribute(this.grid, 'aria-activedescendant', id);
  }

  /** Whether the key was one of the grid's. */
  private onKey(event: KeyboardEvent): boolean {
    const { position, cell, model } = this;
    const page = this.actions.pageRows();
    const moves: Readonly<Record<string, readonly [number, number]>> = {
      ArrowDown: [position + 1, cell],
      ArrowUp: [position - 1, cell],
      ArrowRight: [position, cell + 1],
      ArrowLeft: [position, cell - 1],
      PageDown: [position + page, cell],
      PageUp: [position - page, cell],
      Home: [0, cell],
      End: [model.length - 1, cell],
    };
    const move = Object.hasOwn(moves, event.key) ? moves[event.key] : undefined;
    if (move) {
      this.go(...move, true, event);
      return true;
    }

    return this.onCommand(event);
  }

  private onCommand(event: KeyboardEvent): boolean {
    if (event.key === 'Enter') return this.openActive();

    if (event.key === 'ContextMenu' || (event.key === 'F10' && event.shiftKey)) {
      return this.showMenuAt(this.position);
    }

    if (event.key === ' ') return this.select((selection) => selection.toggle(this.position));

    if (event.key === 'Escape' && this.selection.size > 1) {
      return this.select((selection) => selection.only(this.position));
    }

    return (
      isToggling(event) && !event.shiftKey && !event.altKey && this.onShortcut(letterOf(event))
    );
  }

  private onShortcut(key: string): boolean {
    if (key !== 'a') return key === 'c' && this.copy();

    // Otherwise Ctrl+C would copy the text that was selected before.
    getSelection()?.removeAllRanges();
    return this.select((selection) => selection.all(this.model.length));
  }

  private select(change: (selection: RowSelection) => void): boolean {
    if (this.position < 0) return false;

    change(this.selection);
    this.actions.move(this.position, this.cell, false);
    return true;
  }

  private rowAt(position: number): ListRow | undefined {
    const item = this.model.at(position);
    return item?.kind === 'row' ? item.row : undefined;
  }

  private openActive(): boolean {
    const row = this.activeRow;
    if (row) this.actions.open(row);
    return row !== undefined;
  }

  /** A selection of text made with the pointer is the browser's to copy. */
  private copy(): boolean {
    const rows = this.selectedRows();
    if (rows.length === 0 || getSelection()?.isCollapsed === false) return false;

    const [row] = rows;
    const column = this.actions.columns()[this.cell];
    if (rows.length === 1 && row && column) this.actions.copyCell(column, row);
    else this.actions.copyRows(rows);
    return true;
  }

  /** The second click of two changes nothing: it would open the object once more. */
  private onClick(event: MouseEvent): void {
    const position = positionOf(event.target);
    if (position === undefined || event.detail > 1) return;

    this.go(position, -1, false, event);
    if (isToggling(event)) this.select((selection) => selection.toggle(position));
    else if (isName(event.target) && !event.shiftKey) this.openActive();
  }

  /** A right click outside the selection selects the clicked row first. */
  private onMenu(event: MouseEvent): void {
    event.preventDefault();
    const position = positionOf(event.target);
    if (position === undefined || !this.rowAt(position)) return;

    if (!this.selection.has(position)) this.go(position, -1, false);
    this.actions.showMenu(event.clientX, event.clientY);
  }

  private showMenuAt(position: number): boolean {
    const row = this.body.querySelector(`#row-${position}`)?.getBoundingClientRect();
    if (row && this.rowAt(position)) this.actions.showMenu(row.left + 24, row.bottom);
    return row !== undefined;
  }
}

function positionOf(target: EventTarget | null): number | undefined {
  const row = target instanceof Element ? target.closest('.grid-body .row') : null;

  // ARIA counts rows from 1, and the header is the first.
  return row ? Number(row.getAttribute('aria-rowindex')) - 2 : undefined;
}

const isName = (target: EventTarget | null): boolean =>
  target instanceof Element && target.classList.contains('name');
