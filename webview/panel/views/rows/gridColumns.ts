/** Which columns the grid has, how wide they are, and the menu entries that choose them. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import type { ColumnChoice, ListColumns, ListRow } from '#protocol/model';
import {
  allColumns,
  askedColumns,
  columnText,
  isLabelColumn,
  labelColumn,
  layoutColumns,
  wantedColumns,
  withChangedColumn,
  withFoundInColumn,
  withLabelColumns,
  withLeaseColumn,
  withoutSizeColumn,
  withValueColumn,
  type ColumnsLayout,
  type GridColumn,
} from '#protocol/rows/columns';
import type { Controller } from '../../controller';
import { choiceFor, NO_CHOICE, shownLabels } from '../../rows/labelColumns';
import { listsEveryKind, type Run } from '../../run/run';
import type { MenuEntry } from '../controls/menuList';
import { TextWidth } from '../controls/textWidth';
import type { PanelState } from '../../state/panelState';

/** Number of rows measured for the column widths. */
const sampleSize = 200;
/** Padding of a cell, and the arrow that a head has when it sorts. */
const paddingPx = 18;
const arrowPx = 14;
/** The mark before a failing, waiting or unready state. */
const markPx = 16;
/** The badge before the name of an object that is being deleted. */
const deletingPx = 64;

const ONE_OBJECT = /^involvedObject\.kind=[^,]+,involvedObject\.name=/;

export class GridColumns {
  columns: readonly GridColumn[] = [];
  /** Values may be passwords, so this is never saved, and ends with the prefix or the connection. */
  showsValues = false;
  private readonly textWidth: TextWidth;
  private all: readonly GridColumn[] = allColumns(null);
  labelKeys: readonly string[] = [];
  private labels: readonly GridColumn[] = [];
  private run: Run | null = null;
  private list: ListColumns | null = null;
  private sample: readonly ListRow[] = [];
  /** The sample of a list that was empty until a watch added rows. */
  private watched: readonly ListRow[] = [];
  /** A watch has reported a change of these rows. */
  private hasChanges = false;
  /** Of all rows, since a name after the sample may be the longest. */
  private nameWidth = 0;
  private readonly needs = new Map<string, number>();
  private choices: PanelState['columnChoices'] = {};
  /** While an edge is dragged. */
  private dragged: ColumnChoice | undefined;
  private tracks = '';

  constructor(
    private readonly controller: Controller,
    private readonly grid: HTMLElement,
    private readonly changed: () => void,
    private readonly allRows: () => readonly ListRow[],
  ) {
    this.textWidth = new TextWidth(grid);
    new ResizeObserver(() => this.layOut()).observe(grid);
  }

  update(state: PanelState): void {
    const { run, columnChoices: choices } = state;
    const isAsked = run?.query !== this.run?.query;
    if (isAsked) this.watched = [];
    const sample = this.watched.length > 0 ? this.watched : sampleOf(run);
    const isGrown = sample.length !== this.sample.length || sample[0] !== this.sample[0];
    const isOther = this.takeList(run);
    this.run = run;
    const hasOtherLabels = this.takeLabels(shownLabels(state, this.resource));
    if (!isOther && !isAsked && !isGrown && !hasOtherLabels && choices === this.choices) return;

    this.sample = sample;
    this.choices = choices;
    this.needs.clear();
    this.layOut();
  }

  /** Widens the columns for rows that a watch brought. They never shrink, so that they keep still. */
  fit(changed: readonly ListRow[]): void {
    const rows = changed.slice(0, sampleSize);
    if (this.sample.length === 0) this.sample = this.watched = rows;
    this.hasChanges ||= changed.some(({ changes }) => changes !== undefined);
    this.widen(withChangedColumn(this.all), rows);
    this.fitNames(changed);
  }

  private widen(columns: readonly GridColumn[], rows: readonly ListRow[]): void {
    for (const column of columns) {
      const need = this.cellsWidth(column, rows) + paddingPx;
      this.needs.set(column.id, Math.max(this.needOf(column), need));
    }
  }

  /** Widens NAME and the label columns for further rows of the list. */
  fitNames(rows: readonly ListRow[]): void {
    this.widen(this.labels, rows);
    const badge = rows.some((row) => row.isBeingDeleted) ? deletingPx : 0;
    const width = this.textWidth.of(rows.map(({ name }) => name)) + badge + paddingPx;
    this.nameWidth = Math.max(this.nameWidth, width);
    this.layOut();
  }

  /** Forgets the longest name and a watch's changes, when a new list replaces the rows. */
  forgetRows(): void {
    this.nameWidth = 0;
    this.hasChanges = false;
    this.layOut();
  }

  /** Keeps the previous columns of the same resource until the new ones arrive. */
  private takeList(run: Run | null): boolean {
    const isSameResource = run?.query.resource === this.run?.query.resource;
    if (!isSameResource || run?.connectionNumber !== this.run?.connectionNumber) {
      this.showsValues = false;
    }

    const list = run?.columns ?? (isSameResource ? this.list : null);
    const isSameSource = run?.served === this.run?.served;
    if (isSameResource && isSameSource && isSameList(list, this.list)) return false;

    this.list = list;
    const all = allColumns(list, run?.served);
    if (run && listsEveryKind(run)) this.all = withoutSizeColumn(all);
    else this.all = isKeyPrefix(run?.query.resource ?? '') ? withLeaseColumn(all) : all;

    return true;
  }

  /** True if the label columns have changed. */
  private takeLabels(keys: readonly string[]): boolean {
    if (JSON.stringify(keys) === JSON.stringify(this.labelKeys)) return false;

    this.labelKeys = keys;
    this.labels = keys.map(labelColumn);
    return true;
  }

  toggleValues(): void {
    this.showsValues = !this.showsValues;
    this.layOut();
  }

  /** Null for the width that the texts need. */
  resize({ id }: GridColumn, width: number | null, isDone: boolean): void {
    const before = this.choice ?? NO_CHOICE;
    const others = before.widths.filter((each) => each.id !== id);
    const widths = width === null ? others : [...others, { id, width }];
    this.dragged = isDone ? undefined : { ...before, widths };
    if (isDone) this.choose({ ...before, widths });
    else this.layOut();
  }

  private get resource(): string {
    return this.list?.resource ?? this.run?.query.resource ?? '';
  }

  private get choice(): ColumnChoice | undefined {
    return this.dragged ?? choiceFor(this.choices, this.resource);
  }

  /** Shown at once: the menu that is open shows what was chosen. */
  private choose(choice: ColumnChoice): void {
    const { resource } = this;
    this.controller.rows.chooseColumns(resource, choice);
    this.choices = { ...this.choices, [resource]: choice };
    this.layOut();
  }

  reset(): void {
    this.controller.store.dispatch({ type: 'pastedLabels', keys: [] });
    this.choose(NO_CHOICE);
  }

  entries(): readonly MenuEntry[] {
    const shown = this.columns
      .map(({ id }) => id)
      .filter((id) => !askedColumns.includes(id) && !isLabelColumn(id));
    return this.all.map(({ id, title }): MenuEntry => {
      const isShown = shown.includes(id);
      const others = shown.filter((each) => each !== id);
      return {
        text: title,
        ...(id === 'version' && { detail: 'resourceVersion' }),
        checked: isShown,
        isCheckbox: true,
        act: () => {
          // Never hide the last column: there would be no header left to bring one back with.
          const next = isShown ? others : [...shown, id];
          if (next.length === 0) return;

          const wasAutomatic = this.choice?.isNamespaceAutomatic ?? !this.choice?.shown;
          const isNamespaceAutomatic = wasAutomatic && id !== 'namespace';
          this.choose({ widths: [], ...this.choice, shown: next, isNamespaceAutomatic });
        },
      };
    });
  }

  /** Whether the grid has this column, even if it lacks the room for it now. */
  has(id: string): boolean {
    return this.layoutAt(Number.MAX_SAFE_INTEGER).columns.some((column) => column.id === id);
  }

  /** Export is also offered on another tab, where the grid has no width. */
  exported(): readonly GridColumn[] {
    return this.layoutAt(this.grid.clientWidth || document.documentElement.clientWidth).columns;
  }

  private layOut(): void {
    const { clientWidth } = this.grid;
    if (clientWidth > 0) this.take(this.layoutAt(clientWidth));
  }

  private layoutAt(width: number): ColumnsLayout {
    const { sample, run, choice } = this;
    const labelled = withLabelColumns(this.all, this.labels);
    const watched = this.hasChanges ? withChangedColumn(labelled) : labelled;
    const listed = run?.query.contains ? withFoundInColumn(watched) : watched;
    const all = this.showsValues ? withValueColumn(listed) : listed;
    const wanted = wantedColumns(all, sample, (run?.query.namespace ?? '') !== '');
    const room = { width, needs: (column: GridColumn) => this.needOf(column) };

    // The Events of one object would all repeat its name.
    const isOneObject = !choice?.shown && ONE_OBJECT.test(run?.query.fieldSelector ?? '');
    const offered = isOneObject ? all.filter(({ id }) => id !== '=OBJECT') : all;
    return layoutColumns(offered, wanted, choice, room);
  }

  private take({ columns, tracks, width }: ColumnsLayout): void {
    if (tracks !== this.tracks) {
      this.tracks = tracks;
      this.grid.style.setProperty('--columns', tracks);
      this.grid.style.setProperty('--grid-width', `${width}px`);
    }

    const isSame =
      columns.length === this.columns.length &&
      columns.every((column, index) => column === this.columns[index]);
    if (isSame) return;

    this.columns = columns;
    this.changed();
  }

  private needOf(column: GridColumn): number {
    const need = this.needs.get(column.id) ?? this.measure(column);
    this.needs.set(column.id, need);
    return column.id === 'name' ? Math.max(need, this.nameWidth) : need;
  }

  private measure(column: GridColumn): number {
    const head = this.textWidth.of([column.title], true) + arrowPx;

    // The rows of the sample may all lack a label.
    const rows = isLabelColumn(column.id) ? this.allRows() : this.sample;
    return Math.max(head, this.cellsWidth(column, rows)) + paddingPx;
  }

  private cellsWidth(column: GridColumn, rows: readonly ListRow[]): number {
    const now = Date.now();
    const hasMark = rows.some((row) => column.state?.(row) !== undefined);
    const texts = rows.map((row) => columnText(column, row, now));
    return this.textWidth.of(texts) + (hasMark ? markPx : 0);
  }
}

const isSameList = (a: ListColumns | null, b: ListColumns | null): boolean =>
  a?.resource === b?.resource && a?.headers.join('\n') === b?.headers.join('\n');

/** The run's first rows, by which the columns are chosen and sized. There may be few while a list begins. */
function sampleOf(run: Run | null): readonly ListRow[] {
  const sample: ListRow[] = [];
  for (const chunk of run?.rowChunks ?? []) {
    if (sample.length >= sampleSize) break;

    sample.push(...chunk.slice(0, sampleSize - sample.length));
  }

  return sample;
}
