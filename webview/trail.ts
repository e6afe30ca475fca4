/** Follows a row's links to other lists, and goes back. */
import { linkTitles, type LinkName } from '../server/protocol/links';
import type { ListQuery } from '../server/protocol/model';
import type { PanelRequests } from '../server/protocol/panel';
import type { PanelClient } from '../server/protocol/panelRpc';
import { attempt } from './failures';
import type { TrailStep } from './panelState';
import { isElsewhere } from './run';
import type { Store } from './store';

const MAX_STEPS = 50;

interface RowFilter {
  readonly typedFilter: string;
  setFilter(text: string): void;
  applyFilter(): void;
}

export class Trail {
  /** Set once the page has a grid. */
  filter: RowFilter | undefined;

  constructor(
    private readonly store: Store,
    private readonly rpc: PanelClient,
    private readonly run: (query: ListQuery, follow: boolean) => void,
  ) {}

  /** Reads the row's object, since a row has neither its selector nor its owner. */
  async follow(name: LinkName, object: PanelRequests['links']['params']): Promise<void> {
    const { store } = this;
    const { run, connectionNumber } = store.state;
    const links = await attempt(store, () => this.rpc.call('links', object));
    const hasMovedOn =
      store.state.run?.query !== run?.query || store.state.connectionNumber !== connectionNumber;
    if (!links || hasMovedOn) return;
    const link = links[name] ?? { whyNot: `${linkTitles[name]} is not available for this object.` };
    if ('query' in link) this.goTo(link.query);
    else
      store.dispatch({ type: 'trouble', failure: { code: 'badRequest', sentence: link.whyNot } });
  }

  goTo(query: ListQuery): void {
    const { run, status, trail } = this.store.state;
    const filter = this.filter?.typedFilter ?? '';
    const canReturn = run && !isElsewhere(run, status);
    const steps = canReturn ? [...trail, { query: run.query, follow: run.follow, filter }] : trail;
    this.show({ query, follow: false, filter: '' }, steps.slice(-MAX_STEPS));
  }

  back(): void {
    const { trail } = this.store.state;
    const step = trail.at(-1);
    if (step) this.show(step, trail.slice(0, -1));
  }

  private show({ query, follow, filter }: TrailStep, trail: readonly TrailStep[]): void {
    this.store.dispatch({ type: 'trail', trail });
    this.filter?.setFilter(filter);
    this.filter?.applyFilter();
    this.run(query, follow);
  }
}
