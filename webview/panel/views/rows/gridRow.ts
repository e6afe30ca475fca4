/** One row element of the grid. Elements are used again for other rows as the grid scrolls. */
import { columnText, columnClass, type GridColumn } from '#protocol/rows/columns';
import { h, setAttribute, setText } from '../controls/dom';
import type { GridItem } from '../../rows/rowModel';
import type { VirtualRow } from '../controls/virtualRows';

/** What all rows of a grid have in common. */
export interface GridLook {
  readonly columns: readonly GridColumn[];
  readonly isSelected: (position: number) => boolean;
  readonly isWatching: boolean;
}

/** How long a changed row stays marked. */
const MARK_MS = 3000;

type RowItem = Extract<GridItem, { readonly kind: 'row' }>;

/** The label for rows of later revisions, such as `read at a later revision (90117)`. */
export function laterText(revisions: readonly (string | null)[]): string {
  const known = revisions.flatMap((each) => each ?? []);
  const several = revisions.length > 1;
  const what = several ? 'read at later revisions' : 'read at a later revision';
  if (known.length === 0) return what;
  return `${what} (${known.join(' and ')})`;
}

function isSame(a: GridItem, b: GridItem): boolean {
  if (a.kind === 'row' && b.kind === 'row') {
    return a.row === b.row && a.later === b.later && a.revision === b.revision;
  }

  return a.kind === 'divider' && b.kind === 'divider' && a.revision === b.revision;
}

export class GridRow implements VirtualRow<GridItem> {
  readonly element = h('div', { role: 'row', class: 'row' });
  private columns: readonly GridColumn[] = [];
  private cells: readonly HTMLElement[] = [];
  private readonly divider = h('div', { role: 'gridcell', class: 'cell divider-text' });
  private shown: GridItem | undefined;
  /** Ages and marks depend on the time. Undefined without a watch. */
  private shownSecond: number | undefined;
  position = -1;

  constructor(private readonly look: () => GridLook) {}

  show(item: GridItem, position: number, top: number, now: number): void {
    const { element } = this;
    if (this.position !== position) {
      this.position = position;
      element.id = `row-${position}`;
      element.setAttribute('aria-rowindex', String(position + 2));
      element.classList.toggle('odd', position % 2 === 1);
    }

    element.style.setProperty('transform', `translateY(${top}px)`);
    this.takeColumns();
    const second = this.look().isWatching ? Math.floor(now / 1000) : undefined;
    if (this.shown && isSame(this.shown, item) && second === this.shownSecond) return;

    this.shownSecond = second;
    const kindChanged = this.shown?.kind !== item.kind;
    this.shown = item;
    if (kindChanged) {
      element.replaceChildren(...(item.kind === 'row' ? this.cells : [this.divider]));
      element.classList.toggle('divider', item.kind === 'divider');
    }

    if (item.kind === 'row') this.fillRow(item, now);
    else this.fillDivider(item.revision);
  }

  /** @param cell Undefined where another row is active. */
  setActive(cell: number | undefined): void {
    const { element, position } = this;
    const isSelected = this.look().isSelected(position);
    element.classList.toggle('active', cell !== undefined);
    element.classList.toggle('selected', isSelected);
    setAttribute(element, 'aria-selected', isSelected ? 'true' : undefined);
    this.cells.forEach((each, index) => {
      const isActive = index === cell;
      if (each.classList.contains('active') !== isActive) each.classList.toggle('active', isActive);
      setAttribute(each, 'id', isActive ? `row-${position}-cell-${index}` : undefined);
    });
  }

  private takeColumns(): void {
    const { columns } = this.look();
    if (columns === this.columns) return;

    this.columns = columns;
    this.cells = columns.map((column) =>
      h('div', { role: 'gridcell', class: columnClass(column), 'data-column': column.id }),
    );
    this.divider.setAttribute('aria-colspan', String(columns.length));
    this.shown = undefined;
  }

  private fillRow({ row, later, revision }: RowItem, now: number): void {
    this.columns.forEach((column, index) => {
      const cell = this.cells[index];
      if (!cell) return;

      setText(cell, columnText(column, row, now));
      setAttribute(cell, 'data-state', column.state?.(row));
    });
    this.element.classList.toggle('later', later);
    const { change } = row;
    const mark =
      change && this.look().isWatching && now - change.at < MARK_MS ? change.kind : undefined;
    setAttribute(this.element, 'data-change', mark);
    this.element.classList.toggle('being-deleted', row.isBeingDeleted === true);
    const event = later ? laterText([revision]) : mark && `just ${mark}`;
    const texts = [row.isBeingDeleted && 'being deleted', event].filter(Boolean);
    this.setMark(texts.join(', ') || undefined);
  }

  /** Explains the row's mark in a tooltip and to screen readers. */
  private setMark(text: string | undefined): void {
    setAttribute(this.element, 'title', text);
    setAttribute(this.element, 'aria-description', text);
  }

  private fillDivider(revision: string | null): void {
    setText(this.divider, `Rows below were ${laterText([revision])}`);
    this.element.classList.remove('later', 'being-deleted');
    this.element.removeAttribute('data-change');
    this.setMark(undefined);
  }
}
