/** Resources and their namespaces as sorted bars, with the keys of a tree. */
import { cellText } from '../../server/common/text/escape';
import type { RowList, StorageUsage, UsageRow } from '../../server/protocol/usage';
import { h, replaceChildren, setHidden } from '../dom';
import { bar } from '../report/bar';
import { RowFocus } from '../report/rowFocus';
import { cellTexts } from './texts';

const COLUMNS = [
  ['size', 'Size'],
  ['margin', 'Margin'],
  ['share', 'Share'],
  ['objects', 'Objects'],
  ['average', 'Average'],
  ['largest', 'Largest'],
] as const;
type Column = (typeof COLUMNS)[number];

interface Line {
  readonly row: UsageRow;
  /** The resource of a namespace. */
  readonly parent?: UsageRow;
}

export class UsageGrid {
  private readonly head = h('tr');
  private readonly body = h('tbody');
  readonly element = h(
    'table',
    {
      role: 'treegrid',
      'aria-label': 'Resources by size',
      'aria-description': 'Press Enter to list the objects of a row.',
      hidden: true,
    },
    h('thead', {}, this.head),
    this.body,
  );
  private usage: Pick<StorageUsage, 'resources' | 'total'> = { resources: [], total: { keys: 0 } };
  private lines: readonly Line[] = [];
  /** Names of resources; they stay expanded after a refresh. */
  private readonly expanded = new Set<string>();
  private readonly focus = new RowFocus(this.body);

  constructor(private readonly onList: (list: RowList) => void) {}

  show(usage: StorageUsage): void {
    this.usage = usage;
    this.render();
  }

  private render(): void {
    const { resources, total } = this.usage;
    const hadFocus = this.body.matches(':focus-within');
    const totals = cellTexts(total, total);
    const columns = COLUMNS.filter(([name]) => totals[name] !== '');
    const scale = resources.reduce(
      (most, row) => Math.max(most, this.lengthOf(row) + (row.marginBytes ?? 0)),
      1,
    );
    this.lines = resources.flatMap((parent) => [
      { row: parent },
      ...(this.expanded.has(parent.name) ? parent.namespaces.map((row) => ({ row, parent })) : []),
    ]);
    const headers = columns.map(([name, title]) => h('th', { class: name }, title));
    replaceChildren(this.head, h('th', { class: 'name' }, 'Resource'), ...headers);
    replaceChildren(this.body, ...this.lines.map((line, i) => this.rowOf(line, i, columns, scale)));
    setHidden(this.element, resources.length === 0);
    this.focus.select(this.focus.current, hadFocus);
  }

  /** Bars show counts if no size is known. */
  private lengthOf({ keys, bytes = 0 }: UsageRow): number {
    return this.usage.total.bytes === undefined ? keys : bytes;
  }

  private rowOf(line: Line, index: number, columns: readonly Column[], scale: number): HTMLElement {
    const { row, parent } = line;
    const [length, margin] = [this.lengthOf(row), row.marginBytes ?? 0];
    const texts = cellTexts(row, this.usage.total);
    const name = cellText(row.name);
    const twistie = h('span', { class: 'twistie' });
    const label = h('span', { class: 'label' }, twistie, h('span', { class: 'link' }, name));
    const chart = bar(scale, ['fill', 0, length], ['range', length - margin, length + margin]);
    const canExpand = row.namespaces.length > 0;
    const element = h(
      'tr',
      {
        tabindex: -1,
        'aria-level': parent === undefined ? 1 : 2,
        'aria-expanded': canExpand && String(this.expanded.has(row.name)),
      },
      h('td', { class: 'name', title: `List ${name}` }, h('div', {}, label, chart)),
      ...columns.map(([column]) => h('td', { class: column }, texts[column])),
    );
    element.addEventListener('click', ({ target }) => {
      this.focus.select(index);
      if (canExpand && target === twistie) this.toggle(row);
      else this.onList(row.list);
    });
    element.addEventListener('keydown', (event) => {
      if (event.altKey || event.ctrlKey || event.metaKey) return;
      if (this.press(event.key, line, index)) event.preventDefault();
    });
    return element;
  }

  /** False for keys that the grid does not use. */
  private press(key: string, line: Line, index: number): boolean {
    const { row } = line;
    const toggleKey = this.expanded.has(row.name) ? 'ArrowLeft' : 'ArrowRight';
    const target = this.targetOf(key, line, index);
    if (key === 'Enter') this.onList(row.list);
    else if (row.namespaces.length > 0 && (key === ' ' || key === toggleKey)) this.toggle(row);
    else if (target === undefined) return false;
    else this.focus.select(target);
    return true;
  }

  private targetOf(key: string, { row, parent = row }: Line, index: number): number | undefined {
    if (key === 'ArrowLeft') return this.lines.findIndex((line) => line.row === parent);
    if (key === 'ArrowRight') return row.namespaces.length > 0 ? index + 1 : index;
    return this.focus.targetOf(key, index);
  }

  private toggle(row: UsageRow): void {
    if (!this.expanded.delete(row.name)) this.expanded.add(row.name);
    this.focus.current = this.lines.findIndex((line) => line.row === row);
    this.render();
  }
}
