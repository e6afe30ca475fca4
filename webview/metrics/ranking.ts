/** Resources as ranked bars, and the choice of what ranks them. */
import {
  LOAD_RANKS,
  type LoadRank,
  type MetricsRead,
  type ResourceFigures,
} from '../../server/protocol/metrics';
import { h, setHidden, setText } from '../dom';
import { LoadGrid, TITLES, type RowAction } from './loadGrid';

const HINTS: Readonly<Record<RowAction, string>> = {
  list: 'Select a resource to list it on this context.',
  explain: 'Select a resource to explain a list of it.',
};

export class Ranking {
  private readonly choices = LOAD_RANKS.map((rank) => ({ rank, input: this.radio(rank) }));
  private readonly hint = h('p', { class: 'muted' });
  private readonly group = h(
    'div',
    { role: 'radiogroup', 'aria-labelledby': 'rank-by' },
    h('span', { id: 'rank-by' }, 'Rank by'),
    ...this.choices.map(({ rank, input }) => h('label', {}, input, TITLES[rank])),
  );
  private readonly first: LoadGrid;
  private readonly rest: LoadGrid;
  /** The rows that a finding names, and the longest bar. */
  readonly element = h('div');
  /** The other rows; all of them if nothing stands out. */
  readonly others = h('div');
  private resources: readonly ResourceFigures[] = [];
  private action: RowAction = 'explain';
  /** The user's choice; it stays after a refresh. */
  private chosen: LoadRank | undefined;

  constructor(onSelect: (resource: string) => void) {
    this.first = new LoadGrid('Resources', onSelect);
    this.rest = new LoadGrid('Other resources', onSelect);
    this.element.append(this.first.element);
    this.others.append(this.rest.element);
  }

  show({ resources, rank: suggested }: MetricsRead, action: RowAction): void {
    this.resources = resources;
    this.action = action;
    const isKnown = (rank: LoadRank | undefined): boolean =>
      rank !== undefined && resources.some(({ figures }) => figures[rank].value !== null);
    const ranked = [this.chosen, suggested, ...LOAD_RANKS].find(isKnown) ?? suggested;
    for (const { rank, input } of this.choices) {
      input.checked = rank === ranked;
      input.disabled = !isKnown(rank);
    }
    setText(this.hint, HINTS[action]);
    for (const each of [this.group, this.hint]) setHidden(each, resources.length === 0);
    const home = resources.some(({ matters }) => matters) ? this.element : this.others;
    // Moving an element takes its focus away.
    if (this.group.parentElement !== home) {
      home.prepend(this.group);
      home.append(this.hint);
    }
    this.render(ranked);
  }

  private radio(rank: LoadRank): HTMLInputElement {
    const input = h('input', { type: 'radio', name: 'rank' });
    input.addEventListener('change', () => {
      this.chosen = rank;
      this.render(rank);
    });
    return input;
  }

  private render(rank: LoadRank): void {
    // Unknown figures come last, after 0.
    const valueOf = ({ figures }: ResourceFigures): number => figures[rank].value ?? -1;
    const sorted = this.resources.toSorted((a, b) => valueOf(b) - valueOf(a));
    const hasFindings = sorted.some(({ matters }) => matters);
    const isFirst = (row: ResourceFigures, index: number): boolean =>
      row.matters || (hasFindings && index === 0 && valueOf(row) > 0);
    const layout = {
      rank,
      scale: Math.max(Number.MIN_VALUE, ...sorted.map(valueOf)),
      action: this.action,
    };
    this.first.show(sorted.filter(isFirst), layout);
    this.rest.show(
      sorted.filter((row, index) => !isFirst(row, index)),
      layout,
    );
  }
}
