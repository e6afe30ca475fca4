/** The rows of a list in kubectl's columns, with sorting and filtering. */
import { counted, thousands } from '../../server/common/text/numbers';
import type { Row } from '../../server/protocol/model';
import { arrange, type Sort } from '../arrange';
import type { GridColumn } from '../columns';
import { h, replaceChildren, setAttribute, setHidden, setText } from '../dom';
import type { Controller } from '../controller';
import { RowModel, type Item } from '../rowModel';
import { hasEnded, isRunning, type Run } from '../run';
import type { PanelState } from '../state';
import { button, textField } from '../toolkit';
import { rootAction } from './failure';
import { copiedTable } from '../tableText';
import { GridColumns } from './gridColumns';
import { GridHead } from './gridHead';
import { GridKeys } from './gridKeys';
import { GridRow, laterText, type GridLook } from './gridRow';
import { RowMenu } from './rowMenu';
import { VirtualRows } from './virtualRows';
import type { View } from './view';

/** Longest piece of arranging work between two frames, in milliseconds. */
const sliceMs = 8;
const filterDelayMs = 120;

export class Grid implements View {
  readonly element: HTMLElement;
  private readonly model = new RowModel();
  private readonly body = h('div', { role: 'rowgroup', class: 'grid-body' });
  private readonly grid: HTMLElement;
  private readonly head: GridHead;
  private readonly filterField;
  private readonly filterCount = h('span', { class: 'quiet count' });
  private readonly tools: HTMLElement;
  /** Sorted rows have no divider between revisions, so a caption explains their marks. */
  private readonly caption = h('p', { class: 'later-caption', hidden: true });
  private readonly none = h('p', { class: 'quiet hint none', hidden: true });
  private readonly roots = h('div', { class: 'actions', hidden: true });
  private offeredRoots: readonly string[] = [];
  private rows: VirtualRows<Item> | undefined;
  private readonly keys: GridKeys;
  private readonly columns: GridColumns;
  private look: GridLook;
  private run: Run | null = null;
  private chunksTaken = 0;
  private filter = '';
  private sort: Sort | null = null;
  private arranging = 0;
  private filterTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly controller: Controller) {
    this.head = new GridHead({
      sort: (column) => {
        this.sortBy(column);
      },
      resize: (column, width, isDone) => {
        this.columns.resize(column, width, isDone);
      },
    });
    this.grid = h(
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
    this.columns = new GridColumns(controller, this.grid, () => {
      this.takeColumns();
    });
    this.filterField = textField('Filter', 'name, status, label…', (text) => {
      clearTimeout(this.filterTimer);
      this.filterTimer = setTimeout(() => {
        this.setFilter(text);
      }, filterDelayMs);
    });
    this.filterField.element.classList.add('field', 'filter');
    this.tools = h(
      'div',
      { class: 'grid-tools' },
      this.filterField.element,
      this.filterCount,
      this.columns.menu,
    );
    const menu = this.createMenu();
    this.element = h(
      'div',
      { class: 'grid-box' },
      this.tools,
      this.caption,
      this.grid,
      this.none,
      this.roots,
      menu.element,
    );
    this.keys = this.createKeys(menu);
    this.look = { columns: [], isSelected: this.keys.selection.has };
  }

  private createMenu(): RowMenu {
    return new RowMenu(
      this.controller,
      () => this.keys.selectedRows(),
      (rows) => {
        this.copyRows(rows, true);
      },
      () => {
        this.grid.focus({ preventScroll: true });
      },
    );
  }

  private createKeys(menu: RowMenu): GridKeys {
    const { controller } = this;
    return new GridKeys(this.grid, this.body, this.model, {
      pageRows: () => this.rows?.pageRows ?? 1,
      move: (position, cell, reveal) => this.rows?.setActive(position, cell, reveal),
      open: (row) => {
        controller.open(row);
      },
      columns: () => this.look.columns,
      copyCell: ({ copy, title }, row) => {
        controller.outputs.copy(copy(row), title.toLowerCase());
      },
      copyRows: (rows) => {
        this.copyRows(rows, rows.length > 1);
      },
      showMenu: (x, y) => {
        menu.show(x, y);
      },
    });
  }

  private copyRows(rows: readonly Row[], withHeaders: boolean): void {
    const table = copiedTable(this.look.columns, rows, withHeaders);
    const what = rows.length > 1 ? counted(rows.length, 'row') : 'row';
    this.controller.outputs.copyTable(table, what);
  }

  private takeColumns(): void {
    const { columns } = this.columns;
    if (columns === this.look.columns) return;
    this.look = { ...this.look, columns };
    this.head.setColumns(columns);
    setAttribute(this.grid, 'aria-colcount', columns.length);
    this.rows?.refresh();
  }

  /** The rows as filtered and sorted. */
  shownRows(): Iterable<Row> {
    return this.model.shown();
  }

  update({ run, tab, columnChoices }: PanelState): void {
    setHidden(this.element, run === null);
    if (run && tab === 'rows') this.rows ??= this.createRows();
    this.columns.update(run, columnChoices);
    if (run === this.run) return;
    const previous = this.run;
    this.run = run;
    if (!run) return;
    // Next page and the like keep the query; a list of its own begins in its own order.
    if (run.query !== previous?.query) this.unsort();
    this.offerRoots(run.otherRoots);
    this.takeRows(run, previous);
    if (this.sort && hasEnded(run, previous)) this.arrange();
    this.refresh();
  }

  private offerRoots(roots: readonly string[]): void {
    if (roots === this.offeredRoots) return;
    this.offeredRoots = roots;
    const buttons = roots.map((root) => {
      const { text, act } = rootAction(this.controller, root);
      return button(text, act, 'primary').element;
    });
    replaceChildren(this.roots, ...buttons);
    setHidden(this.roots, buttons.length === 0);
  }

  /**
   * Chunks are appended. Where the first is another, the run is another; where the last that was taken
   * is another, the run goes on from an earlier place.
   */
  private takeRows(run: Run, previous: Run | null): void {
    const isTaken = (at: number): boolean =>
      at >= 0 && run.rowChunks[at] !== undefined && run.rowChunks[at] === previous?.rowChunks[at];
    const isSame = this.chunksTaken > 0 && isTaken(0);
    const isContinued = isSame && isTaken(this.chunksTaken - 1);
    if (!isContinued) this.restart(isSame);
    for (const chunk of run.rowChunks.slice(this.chunksTaken)) {
      this.model.append(chunk, this.filter);
    }
    this.chunksTaken = run.rowChunks.length;
    if (!isContinued || run.snapshots !== previous?.snapshots) {
      this.model.setSnapshots(run.snapshots);
    }
  }

  private createRows(): VirtualRows<Item> {
    const { grid: scroller, body, model: source } = this;
    return new VirtualRows({
      scroller,
      body,
      source,
      createRow: () => new GridRow(() => this.look),
    });
  }

  private restart(keepPlace: boolean): void {
    this.arranging += 1;
    this.model.clear();
    this.chunksTaken = 0;
    this.keys.reset();
    if (!keepPlace) this.rows?.toStart();
    if (this.filter !== '' || this.sort)
      this.model.setOrder(new Uint32Array(), 0, this.filter, this.sort === null);
  }

  private setFilter(text: string): void {
    this.filter = text.trim();
    this.arrange();
  }

  private sortBy({ id, cell }: GridColumn): void {
    const same = this.sort?.column === id ? this.sort : null;
    // Up, down, and back to the order of the list.
    if (same?.descending) this.sort = null;
    else this.sort = { column: id, descending: same !== null, ...(cell !== undefined && { cell }) };
    this.head.show(this.sort);
    this.arrange();
  }

  private unsort(): void {
    if (!this.sort) return;
    this.sort = null;
    this.head.show(null);
    this.model.setOrder(null, 0, '', true);
  }

  /** Sorts and filters in slices between frames. A newer call cancels an older one. */
  private arrange(): void {
    const number = ++this.arranging;
    const covered = this.model.rows.length;
    const { filter, sort } = this;
    const work = arrange(this.model.rows.slice(), filter, sort);
    const go = (): void => {
      if (number !== this.arranging) return;
      const until = performance.now() + sliceMs;
      let step = work.next();
      while (!step.done && performance.now() < until) step = work.next();
      if (!step.done) {
        setTimeout(go);
        return;
      }
      this.model.setOrder(step.value, covered, filter, sort === null);
      this.keys.reset();
      this.rows?.toStart();
      this.refresh();
    };
    go();
  }

  private showCaption(): void {
    const snapshots = this.run?.snapshots ?? [];
    const isShown = this.sort !== null && snapshots.length > 0;
    setHidden(this.caption, !isShown);
    const revisions = snapshots.map(({ revision }) => revision);
    const text = `Marked rows were ${laterText(revisions)}`;
    setText(this.caption, isShown ? text : '');
  }

  private refresh(): void {
    const { model, run } = this;
    setAttribute(this.grid, 'aria-rowcount', model.length + 1);
    this.rows?.refresh();
    const total = model.rows.length;
    const filtered = this.filter !== '';
    setText(
      this.filterCount,
      filtered ? `${thousands(model.rowCount)} of ${counted(total, 'row')}` : '',
    );
    this.showCaption();
    const text = model.rowCount > 0 ? '' : emptyText(run, total, filtered);
    setHidden(this.none, text === '' || run === null || (isRunning(run) && !filtered));
    setText(this.none, text);
  }
}

const matchedIn = (run: Run): number => run.requests.reduce((sum, { matched }) => sum + matched, 0);

function emptyText(run: Run | null, total: number, filtered: boolean): string {
  if (run?.past) return "History doesn't store rows. Select Run to list again.";
  if (filtered && total > 0) return 'No rows match the filter.';
  if (!run || (!run.failure && run.phase !== 'stopped')) return 'No resources found';
  const matched = matchedIn(run);
  if (matched > 0)
    return `${counted(matched, 'object')} matched, but rows appear only after a page is complete.`;
  // The error is shown above.
  return run.failure ? '' : 'Stopped before the first row arrived.';
}
