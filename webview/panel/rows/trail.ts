/** Follows a row's links to other lists, and goes back. */
import { selectorFields } from '#protocol/queries/check';
import { linkTitles, type LinkName } from '#protocol/messages/links';
import type { ListQuery, ListRow, ObjectLinks } from '#protocol/model';
import type { PanelRequests } from '#protocol/messages/panel';
import type { PanelClient } from '#protocol/messages/panelRpc';
import { attempt } from '../failures';
import type { TrailStep } from '../panelState';
import { sameSelection } from '../query/query';
import { isElsewhere } from '../run/run';
import type { Store } from '../store';
import { isOn } from '../watch/watchState';

const MAX_STEPS = 50;

interface TrailGrid {
  readonly keys: { readonly activeRow: ListRow | undefined };
  readonly typedFilter: string;
  setFilter(text: string): void;
  applyFilter(): void;
}

export class Trail {
  /** Set once the page has a grid. */
  grid: TrailGrid | undefined;
  private last: TrailStep | undefined;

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
    if (links && !hasMovedOn) this.followLink(name, links);
  }

  followLink(name: LinkName, links: ObjectLinks): void {
    const link = links[name] ?? { whyNot: `${linkTitles[name]} is not available for this object.` };

    // If Pods were never created, an Event of their owner says why.
    const nextName = links.replicaSets ? 'replicaSets' : 'events';
    const next = name === 'pods' ? links[nextName] : undefined;
    const offer = next && 'query' in next ? ({ name: nextName, ...next } as const) : undefined;
    if ('query' in link) {
      this.goTo(link.query, { isLink: true, next: offer, filter: link.filter ?? '' });
    } else {
      this.store.dispatch({
        type: 'trouble',
        failure: { code: 'badRequest', sentence: link.whyNot },
      });
    }
  }

  goTo(query: ListQuery, how: Partial<TrailStep> = { isLink: true }): void {
    const { run, status, trail, watch } = this.store.state;
    const { grid } = this;
    const place = {
      filter: grid?.typedFilter ?? '',
      selected: grid?.keys.activeRow?.key,
      wasWatched: isOn(watch),
    };
    const steps = [...trail];

    // After a list that the user declined, the run that is still shown has its step already.
    if (run && !isElsewhere(run, status) && trail.at(-1)?.query !== run.query) {
      steps.push({ ...this.stepOf(run.query), ...place, query: run.query, follow: run.follow });
    }

    this.show({ query, follow: false, filter: '', ...how }, steps.slice(-MAX_STEPS));
  }

  /** Undefined unless a link or Back led to this query. */
  stepOf(query: ListQuery): TrailStep | undefined {
    return this.last && sameSelection(this.last.query, query) ? this.last : undefined;
  }

  /** True once, after Back has returned to a list that was watched. */
  takeWatch(query: ListQuery): boolean {
    const step = this.stepOf(query);
    if (!step?.wasWatched) return false;

    this.last = { ...step, wasWatched: false };
    return true;
  }

  /** A query that the user chose in another way ends the trail: Back would skip a list. */
  endUnlessAt(query: ListQuery): void {
    if (this.stepOf(query)) return;

    this.last = undefined;
    this.store.dispatch({ type: 'trail', trail: [] });
  }

  /** The edit that clears the selectors that a link filled in, since they fit only its resource. */
  clearSelectors(): Partial<ListQuery> {
    const { last, store } = this;
    if (!last?.isLink) return {};

    this.last = { ...last, isLink: false };
    const filled = selectorFields.filter((name) => store.state.query[name] === last.query[name]);
    return Object.fromEntries(filled.map((name) => [name, '']));
  }

  back(): void {
    const { trail } = this.store.state;
    const step = trail.at(-1);
    if (step) this.show(step, trail.slice(0, -1));
  }

  private show(step: TrailStep, trail: readonly TrailStep[]): void {
    this.last = step;
    this.store.dispatch({ type: 'trail', trail });
    this.store.dispatch({ type: 'tab', tab: 'rows' });
    this.grid?.setFilter(step.filter);
    this.grid?.applyFilter();
    this.run(step.query, step.follow);
  }
}
