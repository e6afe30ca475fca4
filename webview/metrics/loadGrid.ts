/** One bar and the figures of each resource. */
import type { LoadColumn, LoadRank, ResourceFigures } from '../../server/protocol/metrics';
import { h, replaceChildren, setAttribute, setHidden } from '../dom';
import { bar } from '../report/bar';
import { RowFocus } from '../report/rowFocus';
import { figureView } from './figureView';

export const TITLES: Readonly<Record<LoadColumn, string>> = {
  lists: 'Lists',
  sent: 'Bytes sent',
  time: 'Time',
  rejected: 'Rejected (429)',
  initialEvents: 'Initial watch events',
  scanned: 'Objects scanned',
  keys: 'Keys from etcd',
};

export type RowAction = 'list' | 'explain';

interface Layout {
  readonly rank: LoadRank;
  /** The value of a full bar. */
  readonly scale: number;
  readonly action: RowAction;
}

/** The ranked figure stands next to its bar. */
function columnsOf(rank: LoadRank): LoadColumn[] {
  return [rank, ...(Object.keys(TITLES) as LoadColumn[]).filter((column) => column !== rank)];
}

export class LoadGrid {
  private readonly head = h('tr');
  private readonly body = h('tbody');
  private readonly focus = new RowFocus(this.body);
  readonly element = h('table', { role: 'grid' }, h('thead', {}, this.head), this.body);

  constructor(
    private readonly label: string,
    private readonly onSelect: (resource: string) => void,
  ) {}

  show(rows: readonly ResourceFigures[], layout: Layout): void {
    const { element } = this;
    const { rank, action } = layout;
    const hadFocus = this.body.matches(':focus-within');
    const headers = columnsOf(rank).map((column) =>
      h('th', { 'aria-sort': column === rank && 'descending' }, TITLES[column]),
    );
    setAttribute(element, 'aria-label', `${this.label} by ${TITLES[rank].toLowerCase()}`);
    setAttribute(element, 'aria-description', `Press Enter to ${action} the resource of a row.`);
    replaceChildren(this.head, h('th', { class: 'name' }, 'Resource'), ...headers);
    replaceChildren(this.body, ...rows.map((row, index) => this.rowOf(row, index, layout)));
    setHidden(element, rows.length === 0);
    this.focus.select(this.focus.current, hadFocus);
  }

  private rowOf(row: ResourceFigures, index: number, { rank, scale, action }: Layout): HTMLElement {
    const { name, resource, figures } = row;
    const canSelect = resource !== null;
    const label = h('span', { class: canSelect && 'link' }, name);
    const chart = bar(scale, ['fill', 0, figures[rank].value ?? 0]);
    const title = canSelect && `${action === 'list' ? 'List' : 'Explain a list of'} ${resource}`;
    const cells = columnsOf(rank).map((column) => {
      const { text, value } = figures[column];
      const attributes = { class: value === 0 && 'zero', 'data-title': TITLES[column] };
      return h('td', attributes, figureView(text));
    });
    const element = h(
      'tr',
      { tabindex: -1 },
      h('td', { class: 'name', title }, h('div', {}, label, chart)),
      ...cells,
    );
    const select = (): void => {
      if (canSelect) this.onSelect(resource);
    };
    element.addEventListener('click', () => {
      this.focus.select(index);
      select();
    });
    element.addEventListener('keydown', (event) => {
      if (event.altKey || event.ctrlKey || event.metaKey) return;
      const target = this.focus.targetOf(event.key, index);
      if (event.key === 'Enter') select();
      else if (target === undefined) return;
      else this.focus.select(target);
      event.preventDefault();
    });
    return element;
  }
}
