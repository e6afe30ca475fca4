/** A table of a report. If its rows open or have an action, it is one tab stop with a tree's keys. */
import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { cellText } from '#common/text/escape';
import { counted, thousands } from '#common/text/numbers';
import type { Cell, Row, Table } from '#protocol/reports/report';
import { useFittingColumns } from './fittingColumns';

export interface RowAction {
  readonly title: string;
  readonly run: () => void;
}

interface TableProps<Item> {
  readonly table: Table<Item>;
  /** Tells a screen reader what Enter does. */
  readonly description?: string;
  /** The index of the column that orders the rows. */
  readonly rankedColumn?: number;
  /** Drawn in a column beside the names. `parents` starts with the topmost row. */
  readonly bar?: (row: Row<Item>, parents: readonly Row<Item>[]) => ComponentChildren;
  /** What a click or Enter does. A row without an action opens or closes. */
  readonly action?: (row: Row<Item>) => RowAction | undefined;
  /** Shown after a row's name. */
  readonly buttons?: (row: Row<Item>) => ComponentChildren;
  /** Highlights the rows of the selected finding. */
  readonly isMarked?: (row: Row<Item>) => boolean;
  /** Shows the row's note even if the row is neither open nor focused. */
  readonly keepsNote?: (row: Row<Item>) => boolean;
  /** Applies until the user opens or closes the row. */
  readonly startsOpen?: (row: Row<Item>) => boolean;
  /** Called for the open rows after each change, to read their children. */
  readonly onOpen?: (row: Row<Item>) => void;
  /** For each level, how many rows come before "Show more". */
  readonly firstRows?: readonly number[];
}

interface Line<Item> {
  /** The names down to this row, so it stays the same in the next report. */
  readonly id: string;
  readonly row: Row<Item>;
  readonly parents: readonly Row<Item>[];
  /** Undefined if the row has no children. */
  readonly isOpen?: boolean;
  /** Stands for the rows that are not shown yet. */
  readonly isMore?: boolean;
}

const PAGE_ROWS = 10;

function visibleLines<Item>(
  { table, startsOpen, firstRows }: TableProps<Item>,
  toggled: ReadonlyMap<string, boolean>,
): Line<Item>[] {
  const below = (rows: readonly Row<Item>[], parents: Row<Item>[], path: string): Line<Item>[] => {
    const first = firstRows?.[parents.length] ?? Infinity;
    const moreId = `${path} more`;

    // "Show more" takes a row itself, so it never stands for a single one.
    const isCut = rows.length > first + 1 && !toggled.has(moreId);
    const seen = new Map<string, number>();
    const lines = (isCut ? rows.slice(0, first) : rows).flatMap((row): Line<Item>[] => {
      const name = JSON.stringify(row.cells[0]?.text ?? '');

      // Rows may have the same name, so a count keeps their ids apart.
      seen.set(name, (seen.get(name) ?? 0) + 1);
      const id = `${path}${name}${seen.get(name) ?? ''}`;
      const { children = [] } = row;
      if (children.length === 0) return [{ id, row, parents }];

      const isOpen = toggled.get(id) ?? startsOpen?.(row) ?? false;
      return [
        { id, row, parents, isOpen },
        ...(isOpen ? below(children, [...parents, row], id) : []),
      ];
    });
    if (!isCut) return lines;

    const text = `Show ${thousands(rows.length - first)} more`;
    const row: Row<Item> = { cells: [{ value: text, text, certainty: 'measured' }] };
    return [...lines, { id: moreId, row, parents, isMore: true }];
  };

  return below(table.rows, [], '');
}

/** The line that a key moves to; undefined for other keys. */
function targetOf<Item>(key: string, lines: Line<Item>[], index: number): number | undefined {
  const parent = lines.findIndex(({ row }) => row === lines[index]?.parents.at(-1));
  const targets: Readonly<Record<string, number>> = {
    ArrowUp: index - 1,
    ArrowDown: index + 1,
    ArrowLeft: parent < 0 ? index : parent,
    ArrowRight: lines[index]?.isOpen === true ? index + 1 : index,
    PageUp: index - PAGE_ROWS,
    PageDown: index + PAGE_ROWS,
    Home: 0,
    End: lines.length - 1,
  };
  const target = targets[key];
  return target === undefined ? undefined : Math.max(0, Math.min(target, lines.length - 1));
}

function tableRole(isTree: boolean, isGrid: boolean): 'treegrid' | 'grid' | undefined {
  if (isTree) return 'treegrid';
  return isGrid ? 'grid' : undefined;
}

export function TableView<Item>(props: TableProps<Item>): VNode | null {
  const { table, description, rankedColumn, bar, action, buttons, onOpen } = props;
  const { title, columns, rows, more } = table;
  const [toggled, setToggled] = useState<ReadonlyMap<string, boolean>>(new Map());
  const [current, setCurrent] = useState({ id: '', index: 0 });
  const body = useRef<HTMLTableSectionElement>(null);
  const lines = visibleLines(props, toggled);
  const found = lines.findIndex(({ id }) => id === current.id);
  const tabStop = found < 0 ? Math.min(current.index, lines.length - 1) : found;
  const hadFocus = body.current?.matches(':focus-within') === true;
  useLayoutEffect(() => {
    // The focused row may have moved or gone.
    if (hadFocus && !body.current?.matches(':focus-within')) body.current?.rows[tabStop]?.focus();
  });
  useLayoutEffect(() => {
    for (const { row, isOpen } of lines) if (isOpen) onOpen?.(row);
  }, [table, toggled]);
  const container = useFittingColumns();
  if (rows.length === 0) return null;

  const isTree = rows.some(({ children = [] }) => children.length > 0);
  const isGrid = isTree || action !== undefined || props.firstRows !== undefined;
  const classOf = (index: number): string =>
    (columns[index]?.isNumber ? 'number' : 'text') + (index === rankedColumn ? ' ranked' : '');

  const figureCells = ({ cells }: Line<Item>['row']): VNode[] => {
    // A narrow page drops columns, so the tooltip of a row's figures has them all.
    const figures = cells.flatMap(({ text }, i) =>
      i > 0 && text ? [`${columns[i]?.header ?? ''}: ${cellText(text)}`] : [],
    );
    return columns.slice(1).map(({ header }, i) => {
      const cell = cells[i + 1];
      const isZero = cell?.value === 0;
      return (
        <td
          class={classOf(i + 1) + (isZero ? ' zero' : '')}
          data-title={header}
          title={figures.join('\n')}
        >
          <CellView cell={cell} />
        </td>
      );
    });
  };

  const lineView = ({ id, row, parents, isOpen, isMore }: Line<Item>, index: number): VNode => {
    const toggle = (): void => setToggled((before) => new Map(before).set(id, !isOpen));
    const own = isMore ? { title: '', run: toggle } : action?.(row);
    const activate = own?.run ?? (isOpen === undefined ? undefined : toggle);
    const onClick = ({ target }: MouseEvent): void => {
      if (!(target instanceof Element) || target.closest('button')) return;

      if (isOpen !== undefined && target.matches('.twistie')) toggle();
      else activate?.();
    };

    const onKeyDown = (event: KeyboardEvent): void => {
      const { key, altKey, ctrlKey, metaKey } = event;
      if (altKey || ctrlKey || metaKey || event.target !== event.currentTarget) return;

      const target = targetOf(key, lines, index);
      const toggles = key === ' ' || key === (isOpen ? 'ArrowLeft' : 'ArrowRight');
      if (key === 'Enter') activate?.();
      else if (isOpen !== undefined && toggles) toggle();
      else if (target === undefined) return;
      else body.current?.rows[target]?.focus();
      event.preventDefault();
    };

    const note = cellText(row.note ?? '');
    const tooltip = [row.cells[0]?.text, row.note, own?.title].flatMap((text) => text || []);
    const gridRow = isGrid && {
      tabIndex: index === tabStop ? 0 : -1,
      onFocusIn: () => setCurrent({ id, index }),
      onClick,
      onKeyDown,
    };
    return (
      <tr
        key={id}
        aria-level={isTree ? parents.length + 1 : undefined}
        aria-expanded={isOpen}
        class={props.isMarked?.(row) ? 'marked' : undefined}
        {...gridRow}
      >
        <th scope="row" class="name" title={tooltip.map(cellText).join('\n')}>
          <div class="line">
            {isTree && <span class="twistie" />}
            <span class={own ? 'link' : 'plain'}>
              <CellView cell={row.cells[0]} />
            </span>
            {!isMore && buttons?.(row)}
            {bar && <div class="bar-column">{!isMore && bar(row, parents)}</div>}
          </div>
          {note !== '' && <p class={props.keepsNote?.(row) ? 'note kept' : 'note'}>{note}</p>}
        </th>
        {figureCells(row)}
      </tr>
    );
  };

  // A keyboard must be able to scroll a table whose rows take no focus.
  const scroller = !isGrid && { tabIndex: 0, role: 'group' as const, 'aria-label': title };
  return (
    <div ref={container} class={isGrid || bar ? 'cells one-line' : 'cells'} {...scroller}>
      <table role={tableRole(isTree, isGrid)} aria-label={title} aria-description={description}>
        <thead>
          <tr>
            {columns.map(({ header, hint }, i) => (
              <th
                scope="col"
                title={hint}
                class={i === 0 ? 'name' : classOf(i)}
                aria-sort={i === rankedColumn ? 'descending' : undefined}
              >
                {header}
              </th>
            ))}
          </tr>
        </thead>
        <tbody ref={body}>{lines.map(lineView)}</tbody>
      </table>
      {more > 0 && <p class="muted">{counted(more, 'more row')} not shown</p>}
    </div>
  );
}

export function CellView({ cell }: { readonly cell: Cell | undefined }): VNode | null {
  if (cell === undefined) return null;

  const text = cellText(cell.text);
  if (cell.certainty === 'estimated') return <i title="Estimated">{text}</i>;

  // Screen readers skip a bare dash, so it gets a name.
  if (cell.certainty === 'unknown') {
    return (
      <span role="img" aria-label="unknown" title="Unknown">
        {text}
      </span>
    );
  }

  return <>{text}</>;
}
