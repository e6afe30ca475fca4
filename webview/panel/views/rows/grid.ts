/** The rows of a list in kubectl's columns, with sorting and filtering. */
import { counted } from '#common/text/numbers';
import type { GridSort, ListRow } from '#protocol/model';
import type { RowView } from '#protocol/queries/panelList';
import { arrange } from '../../rows/arrange';
import type { GridColumn } from '#protocol/rows/columns';
import { h, setAttribute } from '../controls/dom';
import type { Controller } from '../../controller';
import type { ShownTable } from '../../export/exporters';
import { RowModel, type GridItem } from '../../rows/rowModel';
import { hasEnded, isRunning, type Run } from '../../run/run';
import { startRow } from '../../rows/startRow';
import { copiedTable } from '../../export/tableText';
import { GridColumns } from './gridColumns';
import { GridHead } from './gridHead';
import { GridKeys } from './gridKeys';
import { GridRow, type GridLook } from './gridRow';
import { VirtualRows } from '../controls/virtualRows';
import type { PanelState } from '../../state/panelState';
import { isOn, noWatch, type WatchState } from '../../watch/watchState';

/** Longest piece of arranging work between two frames, in milliseconds. */
const sliceMs = 8;
const filterDelayMs = 120;

/** A point of the page. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

/** Builds its own elements, and reuses them while 20,000 rows scroll by. `Results` shows it. */
export class Grid {
  readonly element: HTMLElement;
  readonly model = new RowModel(() => this.columns);
  readonly keys: GridKeys;
  readonly columns: GridColumns;
  filter = '';
  /** The text in the Filter field, which becomes the filter after a pause. */
  typedFilter = '';
  sort: GridSort | null = null;
  /** The rows of the watch that the model has. */
  watchedRows: WatchState['rows'];
  /** Called when the rows, the filter, the order or the selection have changed. */
  onChange: (() => void) | undefined;
  onMenu: ((at: Point) => void) | undefined;
  private readonly body = h('div', { role: 'rowgroup', class: 'grid-body' });
  private readonly head: GridHead;
  private rows: VirtualRows<GridItem> | undefined;
  private look: GridLook;
  private run: Run | null = null;
  private chunksTaken = 0;
  private arranging = 0;
  private isArranging = false;
  private watch = noWatch;
  /** The rows that Next page brought, until the first of them is shown. */
  private newRows: ReadonlySet<ListRow> | undefined;
  /** The view of a new list, until its row is selected. */
  private startView: RowView | undefined;
  private filterTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly controller: Controller) {
    this.head = new GridHead({
      sort: (column) => this.sortBy(column),
      resize: (column, width, isDone) => this.columns.resize(column, width, isDone),
    });
    this.element = h(
      'div',
      {
        role: 'grid',
        class: 'grid',
        tabindex: 0,
        'aria-label': 'Rows',
        'aria-multiselectable': 'true',
        'aria-readonly': 'true',
      },
      this.head.element,
      this.body,
    );
    this.columns = new GridColumns(
      controller,
      this.element,
      () => this.takeColumns(),
      () => this.model.rows,
    );
    this.keys = this.createKeys();
    this.look = { columns: [], isSelected: this.keys.selection.has, isWatching: false };
  }

  private createKeys(): GridKeys {
    const { controller } = this;
    return new GridKeys(this.element, this.body, this.model, {
      pageRows: () => this.rows?.pageRows ?? 1,
      move: (position, cell, reveal) => {
        this.rows?.setActive(position, cell, reveal);
        this.onChange?.();
      },
      open: (row) => controller.rows.open(row),
      columns: () => this.look.columns,
      copyCell: ({ copy, title }, row) => controller.outputs.copy(copy(row), title.toLowerCase()),
      copyRows: (rows) => this.copyRows(rows, rows.length > 1),
      showMenu: (x, y) => this.onMenu?.({ x, y }),
    });
  }

  copyRows(rows: readonly ListRow[], withHeaders: boolean): void {
    const table = copiedTable(this.look.columns, rows, withHeaders);
    const what = rows.length > 1 ? counted(rows.length, 'row') : 'row';
    this.controller.outputs.copyTable(table, what);
  }

  private takeColumns(): void {
    const { columns } = this.columns;
    if (columns === this.look.columns) return;

    this.look = { ...this.look, columns };
    this.head.setColumns(columns);
    setAttribute(this.element, 'aria-colcount', columns.length);
    this.rows?.refresh();
  }

  /** The rows as filtered and sorted. */
  shownTable(): ShownTable {
    return { rows: this.model.shown(), columns: this.columns.exported() };
  }

  update(state: PanelState): void {
    this.takeState(state);
    this.endSortWithoutColumn();
  }

  private takeState(state: PanelState): void {
    const { run, view, watch, tab } = state;
    if (run && tab === 'rows') this.rows ??= this.createRows();
    const { labelKeys } = this.columns;
    this.columns.update(state);

    // The filter finds a missing label only while its column is shown.
    const searchesOtherLabels = this.filter !== '' && labelKeys !== this.columns.labelKeys;
    const isOtherView = this.takeView(view) || searchesOtherLabels;
    if (run === this.run && watch === this.watch && !isOtherView) return;

    this.watch = watch;
    this.look = { ...this.look, isWatching: isOn(watch) };

    // Next page and the like keep the query.
    if (run?.query !== this.run?.query) this.startView = view;
    const isOnePage = run?.follow === false && (run.cause === 'nextPage' || run.cause === 'resume');
    const isPaged = isOnePage && !this.startView && hasEnded(run, this.run);
    const hasJustEnded = run !== null && hasEnded(run, this.run);
    if (run !== this.run) this.takeRun(run);

    // Rows are appended unsorted while the list runs, so sort them once it has ended.
    if (isOtherView || (this.sort && hasJustEnded)) this.arrange(isOn(watch) && !isOtherView);
    if (isPaged && tab === 'rows') this.newRows = new Set(this.model.rows.slice(run.rowsBefore));
    this.takeWatchedRows();
    this.refresh();
  }

  /** Takes the filter and the sort of another list. True if they differ from those shown. */
  private takeView({ filter, sort }: RowView): boolean {
    if (filter === this.filter && sort === this.sort) return false;

    if (filter !== this.filter) this.typedFilter = filter;
    this.filter = filter;
    this.sort = sort;
    this.head.show(sort);
    return true;
  }

  /** Selects the row that was selected before or, after a link, the most telling one. */
  private selectStartRow(): void {
    const { run, startView } = this;
    if (!run || !startView || isRunning(run) || this.isArranging) return;

    this.startView = undefined;
    if (startView.selected !== undefined) this.keys.start(startView.selected);
    else if (this.controller.trail.stepOf(run.query)) {
      this.keys.start(startRow([...this.model.shown()], run.columns)?.key);
    }
  }

  /** Waits for the order, since a sorted page is spread among the earlier rows. */
  private showFirstNewRow(): void {
    const { newRows, rows } = this;
    if (!newRows || !rows || this.isArranging) return;

    this.newRows = undefined;
    for (let position = 0; position < this.model.length; position++) {
      const item = this.model.at(position);
      if (item?.kind !== 'row' || !newRows.has(item.row)) continue;

      rows.top = position;
      this.keys.go(position, -1, false);
      return;
    }
  }

  private takeRun(run: Run | null): void {
    const previous = this.run;
    this.run = run;
    if (run) this.takeRows(run, previous);
  }

  /** Waits while the rows are being arranged: that order would not fit the new rows. */
  private takeWatchedRows(): void {
    const { rows } = this.watch;
    if (rows === this.watchedRows || this.isArranging) return;

    this.watchedRows = rows;
    if (!rows) return;

    this.keepingPlace(() => this.columns.fit(this.model.replace(rows, this.filter, this.sort)));
  }

  /** Keeps the same rows in view, active and selected. At the very top, new rows come into view. */
  private keepingPlace(change: () => void): void {
    const before = [...this.model.shown()];
    const top = this.rows?.top ?? 0;
    change();
    const after = [...this.model.shown()];
    const positions = new Map(after.map(({ key }, position) => [key, position]));
    const moved = (position: number): number | undefined =>
      positions.get(before[position]?.key ?? '');

    // A changed row may have been sorted far away, so the view follows one that has not changed.
    const anchor = before.findIndex(
      ({ version }, at) => at >= top && version === after[moved(at) ?? -1]?.version,
    );
    const shift = (moved(anchor) ?? anchor) - anchor;
    if (this.rows && top > 0 && shift !== 0) this.rows.top = top + shift;
    this.keys.follow(moved);
  }

  /**
   * Appends the run's new chunks of rows. Starts over if a chunk that was taken has changed: the first
   * for a new run, or the last for a run that goes on from an earlier page.
   */
  private takeRows(run: Run, previous: Run | null): void {
    const isTaken = (at: number): boolean =>
      at >= 0 && run.rowChunks[at] !== undefined && run.rowChunks[at] === previous?.rowChunks[at];
    const isSame = this.chunksTaken > 0 && isTaken(0);
    const isContinued = isSame && isTaken(this.chunksTaken - 1);
    if (!isContinued) this.restart(isSame);
    for (const chunk of run.rowChunks.slice(this.chunksTaken)) {
      this.model.append(chunk, this.filter);
      this.columns.fitNames(chunk);
    }

    this.chunksTaken = run.rowChunks.length;
    if (!isContinued || run.snapshots !== previous?.snapshots) {
      this.model.setSnapshots(run.snapshots);
    }
  }

  private createRows(): VirtualRows<GridItem> {
    const { element: scroller, body, model: source } = this;
    return new VirtualRows({
      scroller,
      body,
      source,
      createRow: () => new GridRow(() => this.look),
    });
  }

  private restart(keepPlace: boolean): void {
    this.arranging += 1;
    this.isArranging = false;
    this.watchedRows = undefined;
    this.columns.forgetRows();
    this.model.clear();
    this.chunksTaken = 0;
    this.keys.reset();
    if (!keepPlace) this.rows?.toStart();

    // Without an order, the model would show appended rows unfiltered.
    if (this.filter !== '' || this.sort) {
      this.model.setOrder(new Uint32Array(), 0, this.filter, this.sort === null);
    }
  }

  setFilter(text: string): void {
    this.typedFilter = text;
    clearTimeout(this.filterTimer);
    this.filterTimer = setTimeout(() => this.applyFilter(), filterDelayMs);
  }

  applyFilter(): void {
    const filter = this.typedFilter.trim();
    if (filter === this.filter) return;

    this.filter = filter;
    this.controller.rows.arrange({ filter });
    this.arrange();
  }

  toggleValues(): void {
    this.columns.toggleValues();

    // The filter searches values only while they are shown.
    if (this.filter !== '') this.arrange();
    this.endSortWithoutColumn();
    this.onChange?.();
  }

  /** Ends a sort whose column is gone, since no header would show it or turn it off. */
  private endSortWithoutColumn(): void {
    const { run, sort } = this;

    // Some columns come only with the rows of the list, or with those of its watch.
    const hasAllRows = !isRunning(run) && this.watchedRows === this.watch.rows;
    const hasAllColumns = this.model.rows.length > 0 && hasAllRows;
    if (sort && hasAllColumns && !this.columns.has(sort.column)) {
      this.controller.rows.arrange({ sort: null });
    }
  }

  private sortBy({ id, cell }: GridColumn): void {
    const same = this.sort?.column === id ? this.sort : null;

    // Up, down, and back to the order of the list.
    if (same?.descending) this.sort = null;
    else this.sort = { column: id, descending: same !== null, ...(cell !== undefined && { cell }) };
    this.head.show(this.sort);
    this.controller.rows.arrange({ sort: this.sort });
    this.arrange();
  }

  /** Sorts and filters in slices between frames. A newer call cancels an older one. */
  private arrange(keepsPlace = false): void {
    this.isArranging = true;
    const number = ++this.arranging;
    const covered = this.model.rows.length;
    const { filter, sort } = this;
    const work = arrange(this.model.rows.slice(), filter, sort, this.columns);
    const go = (): void => {
      if (number !== this.arranging) return;

      const until = performance.now() + sliceMs;
      let step = work.next();
      while (!step.done && performance.now() < until) step = work.next();
      if (!step.done) {
        setTimeout(go);
        return;
      }

      const order = step.value;
      const setOrder = (): void => this.model.setOrder(order, covered, filter, sort === null);
      if (keepsPlace) this.keepingPlace(setOrder);
      else {
        setOrder();
        this.keys.reset();
        this.rows?.toStart();
      }

      this.isArranging = false;
      this.takeWatchedRows();
      this.refresh();
    };

    go();
  }

  private refresh(): void {
    setAttribute(this.element, 'aria-rowcount', this.model.length + 1);
    this.element.style.setProperty('--rows', String(this.model.length + 1));
    this.rows?.refresh();
    this.showFirstNewRow();
    this.selectStartRow();
    this.onChange?.();
  }
}
